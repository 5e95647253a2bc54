/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The protocol of a replica, without input, output, clocks or threads.  PROTOCOL.md explains it.
 * A host feeds in the events of a process group and the time.  Then it calls core_tick(), sends
 * what core_output() makes, and has the program carry out what core_job() returns.
 */
#ifndef REPLICA_CORE_H
#define REPLICA_CORE_H
#include <sys/queue.h>

#include <corosync/util/units.h>
#include "lib/replica/log.h"

#define NEVER		UINT64_MAX
#define LEASE_MS_MAX	60000u
#define WHY_WAITING	"The replica waits for answers from a majority."

struct voter {
	uint64_t id, nodeid;
	uint64_t seen[3];		/* in this view, by enum seen */
};
enum seen { SEEN_ACK, SEEN_ECHO, SEEN_TIME };

/* A majority is more than half of `size`, and more than half of `count`. */
struct voters {
	uint32_t size, count;
	struct voter voter[REPLICA_COUNT_MAX];
};

/* While the voters change, each decision needs a majority of both sets.  Otherwise OLD is empty. */
enum { NEW, OLD };
struct electorate {
	struct voters set[2];
	bool founding;			/* a voter may be empty, so nothing is committed */
};

struct hello {
	uint64_t id, nodeid;
	struct wire_hello says;
	struct electorate electorate;
};

struct round {
	uint64_t term, opener;		/* 0: none since the members changed */
	bool open;
	bool joined;			/* this replica has promised the term to this round */
	bool hello_due, close_due;
	uint64_t close_ns;
	uint32_t hello_count;
	struct hello *hello[REPLICA_COUNT_MAX];
};

struct view {
	bool active;
	bool synced;			/* the log of this replica is that of the view */
	bool votes;			/* and it is one of the new voters */
	bool may_ask_vote;
	uint64_t origin;
	uint64_t start;			/* the length of the log when the view began */
	struct electorate electorate;
	uint64_t ack_ns;		/* when an acknowledgement is due */
	uint64_t last_ack;
	uint32_t flight_count;		/* own messages with commands that have not come back */
	bool batch_was_full;
};

struct lease {
	/* No replica but `holder` leads before holder_ns, and that one not before others_ns. */
	uint64_t holder, holder_ns, others_ns;
	uint64_t length_ns;		/* of the present leader's lease */
	uint64_t echo, beat_ns, silent_ns;
	uint64_t until_ns, term;	/* of this replica as the leader */
	uint32_t leader_nodeid;
};

struct snapshot {
	uint8_t *data;			/* NULL: there is none */
	uint64_t serial, index, total, filled;
};

struct fetch {				/* this replica catches up */
	uint64_t origin, donor, attempt;
	uint64_t term;			/* of the view whose entries `fill` has */
	uint64_t ask_ns, heard_ns, progress_ns;
	struct snapshot snapshot;
	struct log fill, live;		/* the entries before and since the start of the view */
};

struct offer {				/* others catch up */
	enum { OFFER_NONE, OFFER_WANTED, OFFER_MAKING, OFFER_MADE, OFFER_FAILED } state;
	struct snapshot snapshot;
	uint64_t used_ns, made_count;
	uint32_t want_count;
	struct wire_transfer want[REPLICA_COUNT_MAX];	/* `to` is the asker */
};

struct request {
	STAILQ_ENTRY(request) link;
	struct wire_entry head;
	uint64_t deadline_ns;
	void *cookie;
	bool sent;
	uint8_t data[];
};
STAILQ_HEAD(request_list, request);

struct requests {
	struct request_list open, ended;
	struct request *unsent;		/* the first open one that the view has not got */
	uint64_t seq, earliest_ns;
	uint64_t spared;		/* no own entry before this index has a deadline */
	size_t bytes;
};

struct core_settings {
	uint64_t id;			/* random, and never used again */
	uint64_t first_term;		/* above the terms of earlier histories, if possible */
	uint64_t lease_ns;
	size_t piece_bytes;		/* of a transfer */
	size_t keep_bytes;		/* of applied commands, for replicas that return */
	size_t log_bytes_max;
	void *(*snapshot_alloc)(size_t bytes);
	void (*snapshot_free)(void *data, size_t bytes);
};

struct core {
	struct core_settings settings;
	uint32_t count, member_count;	/* member_count 0: not in the group */
	bool each_node, whole, restart, stopped;
	bool round_due;
	uint64_t promised, proposed;

	/* The log, with the history and the view that it belongs to, and that view's voters. */
	uint64_t origin, log_term;
	struct electorate electorate;
	struct log log;
	uint64_t commit, applied;
	struct snapshot restore;	/* the program takes it before it applies more */
	bool restoring;
	uint32_t applying;		/* jobs that `applied` counts, and that have not ended */

	struct round round;
	struct view view;
	struct lease lease;
	struct fetch fetch;
	struct offer offer;
	struct requests requests;

	uint64_t ready_index, ready_ns;
	const char *why, *why_waiting, *why_absent;
	struct replica_status status;
	bool status_changed;
};

struct job {
	enum { JOB_APPLY, JOB_DONE, JOB_SNAPSHOT, JOB_RESTORE, JOB_CHANGED } kind;
	const void *data;		/* APPLY (NULL: a barrier) and RESTORE */
	size_t len;
	bool requested;			/* APPLY and DONE: report the outcome */
	void *cookie;
	replica_outcome_t outcome;
	struct entry *entry;
	struct snapshot snapshot;
};

static inline uint64_t
least(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static inline uint64_t
most(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* --- for hosts --- */

void core_init(struct core *core, const struct core_settings *settings);
void core_free(struct core *core);
/* `each_node`: `count` is the number of the cluster's nodes, and the program has stated none. */
void core_connected(struct core *core, uint32_t nodeid, uint32_t count, bool each_node);
/* `why` is a static text. */
void core_disconnected(struct core *core, const char *why, uint64_t now_ns);
void core_members(struct core *core, uint32_t member_count, uint64_t now_ns);
/* `whole`: the ring has quorum and all nodes of the cluster. */
void core_cluster(struct core *core, bool whole);
void core_deliver(struct core *core, uint32_t nodeid, uint32_t pid, const void *message,
    size_t len, uint64_t now_ns);
/* Also brings `status` up to date.  Returns when it must be called again. */
uint64_t core_tick(struct core *core, uint64_t now_ns);
/* Make the next message in a buffer of WIRE_BYTES_MAX; 0: there is none.  The host must send each
 * one, in this order, unless its connection ends. */
size_t core_output(struct core *core, uint8_t *buffer, uint64_t now_ns);
/* `len` is WIRE_BARRIER for a barrier. */
cs_error_t core_submit(struct core *core, const void *data, uint64_t len, uint64_t deadline_ns,
    void *cookie);
void core_restart(struct core *core);
void core_stop(struct core *core, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Jobs also arise when the time `requests.earliest_ns` has come. */
bool core_has_job(const struct core *core);
/* Other calls may be made before core_job_end().  Only behind JOB_APPLY may the host take the next
 * job before that. */
bool core_job(struct core *core, struct job *job, uint64_t now_ns);
void core_job_end(struct core *core, struct job *job, bool failed);
/* The result of JOB_SNAPSHOT, at any later time.  snapshot_free() gets `data`; NULL: failure. */
void core_snapshot_made(struct core *core, void *data, size_t len, uint64_t now_ns);

/* --- between the parts --- */

struct voter *voters_find(struct voters *voters, uint64_t id);
bool voters_are_majority(const struct voters *voters, uint32_t count);
/* The highest value that a majority of each set has reached. */
uint64_t electorate_reached(const struct electorate *electorate, enum seen what);
void electorate_note(struct electorate *electorate, uint64_t id, enum seen what, uint64_t value);
void electorate_copy(struct electorate *to, const struct electorate *from);

/* The result of a round. */
struct verdict {
	const struct hello *source;	/* has the log of the view */
	bool founds;			/* a new history begins */
	const char *why_not;
};
bool election_decide(const struct core *core, struct verdict *verdict);
bool election_is_synced(const struct verdict *verdict, const struct hello *hello);
/* False: an earlier change of the voters is still under way. */
bool election_voters(const struct round *round, const struct verdict *verdict,
    struct electorate *electorate);

void round_forget(struct core *core, uint64_t now_ns);
bool round_deliver(struct core *core, const struct wire_head *head, uint32_t nodeid,
    struct reader body, uint64_t now_ns);
uint64_t round_tick(struct core *core, uint64_t now_ns);
uint8_t *round_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns);

void view_begin(struct core *core, const struct verdict *verdict, uint64_t now_ns);
void view_end(struct core *core, uint64_t now_ns);
void view_adopt(struct core *core);
void view_commit(struct core *core);

void lease_begin(struct core *core, const struct verdict *verdict, uint64_t now_ns);
void lease_deliver(struct core *core, uint64_t sender, uint32_t nodeid,
    const struct wire_beat *beat, uint64_t now_ns);
uint64_t lease_tick(struct core *core, uint64_t now_ns);
uint8_t *lease_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns);

void snapshot_drop(const struct core *core, struct snapshot *snapshot);
void fetch_begin(struct core *core, const struct verdict *verdict, uint64_t now_ns);
void fetch_deliver(struct core *core, const struct wire_head *head, uint32_t nodeid,
    const struct wire_transfer *transfer, struct reader data, uint64_t now_ns);
uint64_t fetch_tick(struct core *core, uint64_t now_ns);
uint8_t *fetch_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns);
void offer_deliver(struct core *core, uint64_t asker, const struct wire_transfer *want,
    uint64_t now_ns);
uint64_t offer_tick(struct core *core, uint64_t now_ns);
uint8_t *offer_output(struct core *core, struct wire_head *head, uint8_t *at);

/* End the requests whose deadline is at most `now_ns`, and with `sent` all that were sent. */
void requests_end(struct core *core, uint64_t now_ns, bool sent);
void requests_rewind(struct core *core);
uint8_t *requests_output(struct core *core, struct wire_head *head, uint8_t *at);
#endif

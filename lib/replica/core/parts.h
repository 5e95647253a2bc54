/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the parts of the protocol call in each other.  state.h has their state.
 */
#ifndef REPLICA_PARTS_H
#define REPLICA_PARTS_H
#include "lib/replica/core/stored.h"

static inline uint32_t
voter_weight(const struct voters *voters, const struct voter *voter)
{
	return voters->weighted_nodes != 0 ? voter->weight : 1;
}

static inline void
voters_clear(struct voters *voters)
{
	voters->count = voters->weighted_nodes = 0;
}

struct voter *voters_find(struct voters *voters, uint64_t id);
void voters_add(struct voters *voters, uint64_t id, uint64_t nodeid, uint64_t traits);
void voters_copy(struct voters *to, const struct voters *from);
/* Returns 0 for a replica that is no voter. */
uint32_t voters_weight_of(const struct voters *voters, uint64_t id);
uint32_t voters_total(const struct voters *voters);
bool voters_are_majority(const struct voters *voters, uint32_t weight);
/* Among more voters than places, the half that wins the tie is one too. */
bool voters_are_quorum(const struct voters *voters, uint32_t weight, bool wins_tie);
/* The subset has the first voter and, if the voters are weighted, voters on most nodes. */
bool voters_win_tie(const struct voters *voters, const bool is_in[]);
bool voters_all_have(const struct voters *voters, uint64_t trait);
bool voters_have_node(const struct voters *voters, uint64_t nodeid);
uint32_t voters_node_count(const struct voters *voters);
/* Gives each node the same weight, and divides that among its voters. */
void voters_weigh(struct voters *voters);
/* They are weighted, or would be as soon as a node had a second one. */
bool voters_count_by_nodes(const struct voters *voters);
/* Converts weighted voters to the form of VOTER_MASKED, or back.  Other sets stay as they are. */
void voters_mask(struct voters *voters, bool masks);
/* The weight of those that have adopted the view. */
uint32_t voters_adopted(const struct voters *voters);
/* The highest value that a majority of each set has reached. */
uint64_t electorate_reached(const struct electorate *electorate, enum seen what);
void electorate_note(struct electorate *electorate, uint64_t id, enum seen what, uint64_t value);
void electorate_copy(struct electorate *to, const struct electorate *from);

/* The result of a round. */
struct verdict {
	const struct hello *source;	/* has the log of the view */
	const struct hello *elected;	/* has its last voters; NULL: there are none */
	bool contested;			/* a member does not fit that log */
	bool founds;			/* a new history begins */
	bool replaces;			/* with the backup of the source */
	enum { LACKS_ANSWERS, LACKS_VOTERS, LACKS_DIRECTORY, LACKS_MAJORITY, LACKS_EACH_NODE,
	    LACKS_REPLICAS, LACKS_MEMBER, LACKS_NODES, LACKS_STATE, LACKS_CHOICE,
	    LACKS_RECORD, LACKS_HISTORY, LACKS_UPGRADE
	} lacks;			/* without a source */
	const struct hello *best;
	bool is_outvoted;		/* only outvoted replicas have the log of `best` */
	uint32_t older_nodeid;		/* with LACKS_UPGRADE */
};
[[nodiscard]] bool election_decide(const struct core *core, struct verdict *verdict);
bool election_is_synced(const struct verdict *verdict, const struct hello *hello);
/* The answer whose voters the view continues, or would. */
const struct hello *election_base(const struct verdict *verdict);
/* The restore of this verdict needs no more than a majority to adopt it. */
bool election_is_swift(const struct verdict *verdict);
/* False: an earlier change of the voters is still under way. */
bool election_voters(const struct round *round, const struct verdict *verdict,
    struct electorate *electorate);

/* The members have changed since the request, so it waits until a round has shown who they are. */
static inline bool
restart_is_suspended(const struct core *core)
{
	return core->restart != RESTART_NONE && core->restart_serial != 0
	    && core->restart_serial != core->members_serial;
}

/* Another thread reads a view of the state, so the program must not replace that state. */
static inline bool
state_is_pinned(const struct core *core)
{
	return core->offer.is_pinned || core->check.is_pinned;
}

static inline bool
hello_has(const struct hello *hello, uint64_t flags)
{
	return (hello->says.flags & flags) != 0;
}

uint64_t hello_traits(const struct core *core);
uint8_t *preface_write(const struct core *core, uint8_t *at);
[[nodiscard]] bool preface_read(struct hello *hello, struct reader *body);
uint8_t *annex_write(const struct core *core, uint8_t *at, uint64_t now_ns);
/* A directory of version 0.2.0 has none, so `body` may be empty. */
[[nodiscard]] bool annex_read(struct hello *hello, struct reader *body);
/* The message before a HELLO: the preface and annex, and any recorded skip or former holder. */
uint8_t *preface_note_write(const struct core *core, uint8_t *at, uint64_t now_ns);
[[nodiscard]] bool preface_note_read(struct hello *hello, struct reader body);
/* What a HELLO of this replica would say of its log. */
void hello_own(const struct core *core, struct hello *hello);
uint8_t *hello_write(const struct core *core, uint8_t *at, uint64_t now_ns);
uint8_t *hello_store(const struct core *core, uint8_t *at);
[[nodiscard]] bool hello_read(struct hello *hello, struct reader body);

/* A lineage without runs gets one of unknown views up to `term`. */
void lineage_end_at(struct lineage *lineage, uint64_t end, uint64_t term);
/* The view `id` appends the entries from `start` on. */
void lineage_continue(struct lineage *lineage, uint64_t start, uint64_t id, uint64_t term);
/* A skip has changed the entry `index`, so a run with an even id begins there. */
void lineage_skip(struct lineage *lineage, uint64_t index, uint64_t id, uint64_t term);
/* The position of the first such entry from a round after `term`, or NEVER. */
uint64_t lineage_skipped(const struct lineage *lineage, uint64_t term);
struct overlap lineage_compare(const struct lineage *a, const struct lineage *b);

bool hello_is_better(const struct hello *a, const struct hello *b);
bool hello_is_among(const struct hello *hello, const struct voters *voters);
bool hello_is_void(const struct hello *hello);
bool hello_precedes(const struct hello *hello, const struct hello *log);
bool hello_fits(const struct hello *hello, const struct hello *log, bool answered);
bool hello_follows(const struct hello *hello, const struct hello *log);
/* Returns the answer that has this log and further committed entries, or else `log`. */
const struct hello *rivals_extend(const struct round *round, const struct hello *log);
const struct hello *rival_find(const struct round *round, const struct hello *log);
bool rivals_are_ancestors(const struct round *round, const struct hello *log);
/* The elected history has a majority, and no rival one has. */
bool rivals_yield(const struct round *round, const struct verdict *verdict);
/* After a round without a result. */
void rivals_vouch(struct core *core);
void rivals_note(const struct core *core, const struct verdict *verdict);
void rival_stop(struct core *core, const struct hello *own, const struct hello *log);

/* The daemon has recorded a history with another origin. */
bool node_knows_other(const struct core *core, uint64_t origin);
/* A restart or restore has begun another history on this node since the directory was used. */
bool state_is_replaced(const struct core *core);
/* False: this replica stays out of the view that begins. */
[[nodiscard]] bool node_history_admits(struct core *core, const struct verdict *verdict,
    uint64_t now_ns);
/* A member has a state of this history. */
void node_history_witness(struct core *core, uint64_t origin);
/* Records the history of the view, once the directory has it. */
void node_history_follow(struct core *core);
/* Records it at once, although this replica lacks its state. */
void node_history_concede(struct core *core, const struct verdict *verdict);

const struct hello *round_hello(const struct round *round, uint64_t id);
/* How many answers have one of the flags. */
uint32_t round_count(const struct round *round, uint64_t flags);
/* The highest count of replicas that an answer states. */
uint32_t round_size(const struct round *round);
void round_forget(struct core *core, uint64_t now_ns);
[[nodiscard]] bool round_deliver(struct core *core, const struct wire_head *head, uint32_t nodeid,
    struct reader body, uint64_t now_ns);
void round_late_notice(struct core *core, const struct wire_head *head, uint64_t now_ns);
uint64_t round_tick(struct core *core, uint64_t now_ns);
uint8_t *round_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns);

void view_begin(struct core *core, const struct verdict *verdict, uint64_t now_ns);
void view_end(struct core *core, uint64_t now_ns);
void view_adopt(struct core *core);
void view_commit(struct core *core);
void view_ask_round(struct core *core);
void view_tick(struct core *core);

/* Takes over the state and its annex.  False: they are not valid, and nothing has changed. */
[[nodiscard]] bool durable_read(struct core *core, const struct stored_replica *from);
bool durable_has(const struct core *core, uint64_t serial);
/* Returns the position that this replica may acknowledge, as in the head of a message. */
uint64_t durable_ack(const struct core *core);
void durable_promise(struct core *core);
void durable_lease(struct core *core, uint64_t now_ns);

bool close_is_leaving(const struct core *core);
uint64_t close_tick(struct core *core, uint64_t now_ns);
/* Appends a command of corosync-replicatool for the replica `name`, or with a placeholder for "".
 * False: the name cannot be shown or the command does not fit, and the text is unchanged. */
bool reason_command_add(char text[REASON_BYTES], const char *verb, const char *name,
    const char *options);
void status_explain(struct core *core, const struct verdict *verdict);
bool status_warns(const struct core *core);	/* it is READY, and the reason has a warning */
uint64_t status_tick(struct core *core, uint64_t now_ns);

void skips_gather(struct core *core, const struct verdict *verdict);
/* The last position that a program may have applied without a failure. */
uint64_t skips_doubt(const struct core *core);
void skips_tick(struct core *core);
void check_begin(struct core *core, const struct verdict *verdict, const struct hello *own);
/* False: the replica has stopped, because the snapshot might replace the last correct state. */
[[nodiscard]] bool check_admits_snapshot(struct core *core);
/* Whether the replica may give its snapshot to another one. */
bool check_allows_copy(const struct core *core);
bool check_thread_is_overdue(const struct core *core);
/* The state is a copy whose digest has never been that of a confirmed voter. */
bool check_suspects_digest(const struct core *core);
void check_fail(struct core *core, const char *what);
void check_stop_follow(struct core *core);
void check_deliver(struct core *core, uint64_t sender, const struct wire_note *note,
    uint64_t now_ns);
uint64_t check_tick(const struct core *core, uint64_t now_ns);
uint8_t *check_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns);

uint64_t health_flags(const struct core *core);
void health_begin(struct core *core, uint64_t now_ns);
void health_deliver(struct core *core, uint64_t sender, uint64_t flags, uint64_t now_ns);
void health_dispatched(struct core *core);
uint64_t health_tick(struct core *core, uint64_t now_ns);
uint8_t *health_output(struct core *core, struct wire_head *head, uint8_t *at);
/* A voter with one of the flags, or NULL. */
const struct voter *health_find(const struct core *core, uint64_t flags);
/* Another voter that has the log of the view and a complete snapshot, or NULL. */
const struct voter *health_offerer(const struct core *core, uint64_t now_ns);
/* That snapshot is new, so the askers of this replica may be about to take it instead. */
bool health_askers_may_switch(const struct core *core, uint64_t now_ns);
/* A voter that cannot sync, if the others are no majority; otherwise NULL. */
const struct voter *health_blocker(const struct core *core, uint64_t now_ns);
/* For a snapshot that the caller has claimed.  One that `can_wait` lets the others go first. */
bool health_has_turn(struct core *core, bool can_wait, uint64_t now_ns);

void backlog_begin(struct core *core);
/* True: the request may be sent, and counts as sent. */
[[nodiscard]] bool backlog_admits(struct core *core, struct request *request);
void backlog_deliver(struct core *core, uint64_t sender, const struct wire_note *note);
uint64_t backlog_tick(struct core *core, uint64_t now_ns);
/* Makes the note if that is due by `due_ns`. */
uint8_t *backlog_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t due_ns,
    uint64_t now_ns);
void backlog_snapshot_note(struct core *core, size_t bytes, uint64_t took_ns);
/* A start from the stored snapshot, which has this index, would take too long. */
bool backlog_replay_is_long(struct core *core, uint64_t snapshot_index);

/* The holder may lead from this time on. */
uint64_t promises_end_ns(const struct lease *lease);
struct promises promises_left(const struct lease *lease, uint64_t now_ns);
struct wire_former promises_former(const struct lease *lease, uint64_t now_ns);
/* When the replica joins the group, the promises from its directory begin to run. */
void promises_resume(struct core *core, uint64_t now_ns);
/* At the end of a round, after the choice of the holder.  `own` describes this replica. */
void promises_inherit(struct core *core, const struct verdict *verdict, const struct hello *own,
    uint64_t last_holder, uint64_t now_ns);

/* The program has stopped leading for good, and knows it. */
bool lease_has_ended(const struct core *core);
bool lease_is_declined(const struct core *core);
/* The lead has ended, and the program has not been told. */
bool lease_notice_is_due(const struct core *core);
/* At the start and the end of JOB_CHANGED. */
void lease_notice_begin(struct core *core);
void lease_notice_end(struct core *core);
/* Until when a round that this node opens now should wait for the leader; 0: it should not. */
uint64_t lease_answer_deadline_ns(struct core *core, uint32_t nodeid, uint64_t now_ns);
void lease_begin(struct core *core, const struct verdict *verdict, const struct hello *own,
    uint64_t now_ns);
void lease_deliver(struct core *core, uint64_t sender, uint32_t nodeid,
    const struct wire_beat *beat, uint64_t now_ns);
uint64_t lease_tick(struct core *core, uint64_t now_ns);
uint8_t *lease_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns);

void snapshot_drop(const struct core *core, struct snapshot *snapshot);
/* It takes the place of the state and the log. */
void snapshot_install(struct core *core, struct snapshot *snapshot);
void fetch_begin(struct core *core, const struct verdict *verdict, uint64_t now_ns);
void fetch_deliver(struct core *core, const struct wire_head *head, uint32_t nodeid,
    const struct transfer *transfer, struct reader data, uint64_t now_ns);
uint64_t fetch_tick(struct core *core, uint64_t now_ns);
uint8_t *fetch_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns);
void fetch_free(struct core *core);
void offer_forget(struct core *core);
void offer_deliver(struct core *core, uint64_t sender, const struct transfer *want,
    uint64_t now_ns);
/* An own answer has come back from the group. */
void offer_delivered(struct core *core, uint64_t id);
void offer_asker_remove(struct core *core, uint64_t id);
/* Unlike a child, a thread that writes a snapshot cannot be ended. */
bool offer_thread_is_overdue(const struct core *core);
uint64_t offer_tick(struct core *core, uint64_t now_ns);
uint8_t *offer_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns);

void pace_begin(struct pace *pace);
/* By so much may a transfer delay other messages. */
uint64_t pace_delay_ns(const struct core *core);
size_t pace_piece_bytes(const struct core *core, const struct pace *pace);
/* Times the round trip of the message that ends at `end`, unless another one is being timed. */
void pace_sent(const struct core *core, struct pace *pace, uint64_t flight_bytes, uint64_t end,
    uint64_t now_ns);
/* Sets the window from the round trip of `flight_bytes`, and the commands sent during it. */
void pace_adjust(struct pace *pace, uint64_t took_ns, uint64_t lease_ns, uint64_t command_bytes);
void pace_acknowledged(const struct core *core, struct pace *pace, uint64_t end, uint64_t now_ns);

/* End the requests whose deadline is at most `now_ns`, and with `sent` all that were sent.
 * Returns how many stay open. */
size_t requests_end(struct core *core, uint64_t now_ns, bool sent);
void requests_rewind(struct core *core);
uint8_t *requests_output(struct core *core, struct wire_head *head, uint8_t *at);
#endif

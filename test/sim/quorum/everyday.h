/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Everyday histories (SIM_QUORUM=progress), in which healthy nodes must go on.
 *
 *     everyday.c         chooses and plays the events
 *     everyday_acts.c    does, records and replays the acts of which they consist
 *     everyday_files.c   writes the configuration files
 *     everyday_missed.c  chooses the events in which nodes miss a change of these files
 *     outdated.c         follows which nodes have been refused for their files
 *     qdevice.c          plays corosync-qdevice and its witness
 *     observer.c         plays programs that ask for quorum and send messages
 *     patience.c         finds out what requests for patience have promised
 *     forecast.c         compares what the tools say about a witness with what happens
 *     progress.c         compares what these programs see with the events
 *
 * A set of hosts is a mask with one bit for each.
 */
#ifndef SIM_CPG_EVERYDAY_H
#define SIM_CPG_EVERYDAY_H
#include "test/sim/cpg/cpg.h"

#define DAY_NODES_MAX	9u
#define DAY_STEPS_MAX	128u
#define DAY_LOOK_NS	(100 * MS_NS)
#define DAY_REPAIR_NS	(1500 * MS_NS)	/* Healthy nodes need at most this time to go on. */

#define EACH_HOST(i, set) \
	for (uint32_t i = 0; (set) >> i != 0; i++) \
		if (((set) >> i & 1) != 0)

enum day_client { DAY_LISTENER, DAY_ASKER, DAY_DEVICE, DAY_ADMIN, DAY_CLIENT_COUNT };
enum day_end { DAY_STOP, DAY_KILL, DAY_SHUTDOWN, DAY_POWER_OFF, DAY_END_COUNT };
enum day_word { WORD_NONE, WORD_YES, WORD_NO };

struct day_file {
	uint32_t listed;		/* the hosts in its node list */
	uint32_t votes[DAY_NODES_MAX];
	uint32_t version, token_ms, silence_ms;	/* 0: the file has no such line */
	uint64_t tolerance_ns, long_ns;	/* the silences that are survived, by the manual */
	struct totem_timing timing, long_timing;	/* what the daemon makes of the file */
};

struct day_seen {			/* by the programs of the daemon that runs */
	bool quorate, was_quorate;	/* in the last event, and in any */
	bool had_company;		/* An event has named another member. */
	uint32_t newest_file;		/* that such a member has used then */
	uint32_t members;		/* of the last event */
	uint32_t quorate_members;	/* of the last event with quorum */
	bool gave_way;			/* Since then, an inquorate member has refused it. */
	uint64_t ring_seq;		/* of the last event */
	uint64_t asked_ns, info_ns;	/* since when these two calls wait; 0: they do not */
	uint64_t sent_ns[DAY_NODES_MAX];	/* when the last message from each host was sent */
};

struct day_seat {			/* what the witness knows of a device */
	bool connected;
	bool may_vote;			/* It has not confirmed a refusal since its last vote. */
	bool asks;
	enum day_word word;		/* the last answer */
	uint32_t members;
	uint64_t ring_seq, heard_ns;
};

struct day_flaps {			/* of another host, while both daemons run */
	bool was_reached, has_broken;
	uint32_t count;			/* outages that a ring without it has followed */
	uint64_t broken_ns;		/* when it last was not reached */
};

struct day_node {
	struct day_flaps flaps[DAY_NODES_MAX];
	size_t flaps_periods;		/* its rings that flapping.c has seen */
	uint32_t votes;			/* in the newest file */
	bool frozen;			/* Its programs are paused with the daemon. */
	bool witness_cut, wants_reload, wants_patience, wants_force;
	uint32_t patience_s;
	uint32_t witness_ms;		/* With witness_cut, requests succeed after this time. */
	bool device_known;		/* The device of this daemon has reached the witness. */
	bool device_waits;		/* for its heuristics or for the witness */
	uint32_t blocked_reach;		/* These hosts could have quorum, but none has it, */
	uint64_t blocked_ns;		/* since then. */
	struct day_seat seat;
	struct day_seen seen;
};

struct day_step {
	uint64_t at_ns;
	enum act_kind kind;
	uint32_t hosts, value;
};

struct day_patience {
	uint32_t hosts;			/* whose daemons surely have it, */
	uint64_t until_ns;		/* until then */
	uint32_t first_file;		/* the oldest one that any of them may use */
	uint64_t left_ns;		/* the calm time after which it surely has ended */
	uint32_t cancels;		/* requests for 0 that may still take effect */
	uint64_t asked_ns, ended_ns;	/* when the last command returned, and the last with 0 */
	uint64_t rough_ns;		/* when the nodes last were not calm, or had unlike files */
};

struct day {
	uint32_t all;
	uint32_t listed, listed_before;	/* These differ while the node list is being changed. */
	bool two_node, wait_for_all, tie_breaker;
	bool has_blocks;		/* a witness on a disk, which is a device without votes */
	uint32_t device_votes;		/* 0: there is no device */
	uint64_t device_ns, heuristics_ns;	/* its timeout, and the time of its heuristics */
	struct day_node node[DAY_NODES_MAX];
	struct day_file file[FILES_MAX];
	uint32_t file_count;
	struct day_step step[DAY_STEPS_MAX];	/* those to come, the next one last */
	uint32_t step_count;
	uint32_t spared;		/* Faults of single nodes do not hit these. */
	uint32_t island_last;
	uint32_t hiccups;		/* that the present event may still have */
	struct day_patience patience;
	struct progress *progress;
	struct forecast *forecast;
	struct plan *record;		/* gets the acts; NULL */
	uint64_t act_ns, act_before_ns;	/* the times of the last two that it got */
};

static inline struct day *
day_of(const struct sim *sim)
{
	return cpg_of(sim)->day;
}

static inline struct client *
day_client(const struct sim *sim, uint32_t host, enum day_client index)
{
	return &cpg_of(sim)->client[host * CPG_CLIENTS_MAX + index];
}

/* everyday.c */
void day_init(struct sim *sim);
void day_run(struct sim *sim);
void day_finish(struct sim *sim);	/* goes on until no reason to wait is left */
void day_done(struct sim *sim);
uint32_t day_hosts_behind(struct sim *sim);	/* those that do not use the newest file */
void day_reload_complete(struct sim *sim);
/* These plan a step, and the end of daemons in any way. */
void later(struct sim *sim, uint64_t span_ns, enum act_kind kind, uint32_t hosts, uint32_t value);
void end_later(struct sim *sim, uint64_t span_ns, uint32_t hosts);
void play_for(struct sim *sim, uint64_t span_ns);
void play_out(struct sim *sim);

/* everyday_missed.c */
void missed_run(struct sim *sim);
void added_run(struct sim *sim);

/* outdated.c */
/* Whether unlike files excuse this host, which reaches those, from joining a quorum. */
bool refusals_excuse(struct sim *sim, uint32_t host, uint32_t reach);
/* Call it with each look.  `has_tie`: the first host surely is the tie breaker. */
void refusals_look(struct sim *sim, uint32_t host, uint32_t reach, bool has_tie);
void refusals_force(struct client *client);	/* in a program */

/* everyday_acts.c */
void day_act(struct sim *sim, const struct act *act);
void day_play(struct sim *sim);

/* everyday_files.c */
void day_files_init(struct sim *sim);
/* Chooses a new file, which may differ from the newest in version and token. */
void day_file_edit(struct sim *sim);
void day_file_add(struct sim *sim, uint32_t token_ms);
void day_file_take(struct cpg_node *node);
/* Whether the files give these hosts quorum, with or without the votes of the device. */
bool day_holds(const struct day *day, uint32_t hosts, bool device);
/* Whether they have half of the votes, and the files have a tie breaker. */
bool day_is_tie(const struct day *day, uint32_t hosts);
/* Whether they may have quorum, depending on the tie breaker and on the list that applies. */
bool day_may_hold(const struct day *day, uint32_t hosts, bool device);

/* qdevice.c */
void qdevice_life(struct client *client);
void witness_turn(struct sim *sim);

/* observer.c */
void listener_life(struct client *client);
void asker_life(struct client *client);
void admin_life(struct client *client);
/* Waits like link_wait(), and while the machine is paused.  Returns false if the daemon is gone. */
bool day_wait(struct client *client, uint64_t span_ns);
uint32_t day_hosts(struct sim *sim, const uint32_t *node_ids, uint32_t count);

/* patience.c */
void patience_day_ask(struct sim *sim, uint32_t host, uint32_t seconds);	/* in a program */
void patience_look(struct sim *sim, uint64_t span_ns);	/* since the last look */
/* The silence that holds for an outage that begins now; 0: there is no such promise. */
uint64_t patience_promised_ns(const struct sim *sim);

/* forecast.c */
struct forecast *forecast_new(void);
void forecast_look(struct sim *sim);		/* with each look of progress.c */
void forecast_end(struct sim *sim, uint32_t host);	/* before a daemon ends */
void forecast_storage(struct sim *sim, uint32_t host);	/* after its storage has changed */
void forecast_denied(struct sim *sim, uint32_t host, const char *what);

/* progress.c */
struct progress *progress_new(const struct day *day);
void progress_sides_find(struct progress *progress, const struct day *day);	/* for a new list */
/* Call it before and after each event, and often between them. */
void progress_look(struct sim *sim);
void progress_end(struct sim *sim, uint32_t host, enum day_end how);	/* before a daemon ends */
/* A program was told "no quorum" by `what`.  `at_once`: that call cannot wait for a result. */
void progress_denied(struct sim *sim, uint32_t host, const char *what, bool at_once);
/* The first event of a ring with these members comes when the next ring has formed. */
void progress_ring_late(struct sim *sim, uint32_t host, uint32_t members);
/* The first event of a ring with these members has taken quorum away. */
void progress_ring_denied(struct sim *sim, uint32_t host, uint32_t members);
/* Whether the last look has checked all nodes that may have quorum. */
bool progress_is_checked(const struct sim *sim);

/* flapping.c.  Returns the hosts that the keeper reaches, and may keep out. */
uint32_t flapping_look(struct sim *sim, uint32_t keeper, uint32_t reach);
void flapping_ring_denied(struct sim *sim, uint32_t keeper, uint32_t members);
#endif

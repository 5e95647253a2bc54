/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A plan describes a run as text: the simulated cluster, and all acts.  Each fault and each message
 * is an act.  The run of a seed can be recorded as a plan, and the plan gives the same run again.
 * Acts can be left out one by one (shrink.c), kept in a file, or written by hand:
 *
 *     # comment
 *     nodes 3
 *     1000.000000 crash 2
 *     3000.000000 when 1 COMMIT 0.500000 pause 3
 *
 * Times are milliseconds from the start, and hosts are counted from 1.  Values that the file does
 * not mention are those of a calm cluster.  An act with `when` happens once: it waits from its time
 * on until the host enters the state, and then for the given delay.  An act of a client process
 * (vc) names the host and the number of the process there.  The process does its acts one after the
 * other, and leaves out those that are impossible at that moment.
 * README.md describes the plans of runs about quorum.
 */
#ifndef SIM_PLAN_H
#define SIM_PLAN_H
#include <stdio.h>

#include "test/sim/ring/util.h"

struct sim;

enum act_kind {
	ACT_START,		/* host; value: enum host_storage */
	ACT_CRASH,
	ACT_CRASH_HOST,		/* the machine dies as well */
	ACT_LEAVE,
	ACT_ISLAND,	/* the host goes to island `value`; islands do not hear each other */
	ACT_CUT,		/* the host's frames no longer reach `other` */
	ACT_CUT_FOREVER,
	ACT_WHOLE,
	ACT_SLOW_PATH,		/* the host's frames reach `other` later by `value` ns */
	ACT_DEAF,		/* it receives no frames; value: 1 or 0 */
	ACT_MUTE,
	ACT_PAUSE,
	ACT_RESUME,
	ACT_CLOCK_JUMP,		/* value: ns */
	ACT_WALL_CLOCK,		/* value: ns, signed */
	ACT_LOSS,		/* value: ppm */
	ACT_DELAY,		/* value: ns */
	ACT_CORRUPTION,		/* value: ppm */
	ACT_USUAL,		/* the network is as at the start */
	ACT_LOSE_TYPE,		/* to host: frames of type `other` get lost; value: ppm */
	ACT_LOSE_BIG,		/* to host: frames above `value` bytes get lost; 0: none */
	ACT_HOLES,		/* from host: data frames get lost; value: ppm */
	ACT_STRAGGLERS,		/* to host: data frames that were lost lately arrive after all */
	ACT_COST,		/* value: ns that the host needs for a datagram */
	ACT_BUFFER,		/* value: bytes of the receive buffer */
	ACT_GARBAGE,		/* value: seed of the random choices */
	ACT_REPLAY,
	ACT_FORGE,
	ACT_FORGING,		/* forged frames accompany real ones; value: ppm */
	ACT_BRAKE,
	ACT_RECONFIGURE,
	ACT_DISK,		/* value: ns for each write; 0: short and random */
	/* host: 0: the double, 1: the stranger; other: its node id; value: exclusive or with the
	 * cluster hash */
	ACT_INTRUDER,
	ACT_INTRUDER_OFF,
	/* The host is removed from the node list.  The list is in a message of `other`; value: 0:
	 * AGREED, 1: SAFE, 2: there is no message */
	ACT_REMOVE_NODE,
	ACT_ADD_NODE,
	ACT_SEND,		/* value: bytes; other: 1: SAFE */
	ACT_HEAL,		/* all faults end */
	ACT_JOIN,		/* a client process joins group `value` */
	ACT_SAY,		/* value: bytes; other: 1: SAFE */
	ACT_LEAVE_GROUP,
	ACT_JOIN_AGAIN,		/* a member joins again; value: 1: by another handle */
	ACT_NAP,		/* the process does not read for `value` ns */
	ACT_STOP_READING,	/* the process stops reading and dies after `value` ns */
	ACT_DIE,		/* the process dies after `value` ns */
	ACT_FINALIZE,
	ACT_WITNESS_FAILS,	/* These belong to SIM_QUORUM=only (cpg/files.c). */
	ACT_FILE_WRITE,		/* hosts: the node list; value: chooses the settings */
	ACT_FILE_COPY,
	ACT_FILES_END,
	ACT_RETIRE,
	ACT_LOSE_DISK,
	ACT_DAY_START,		/* These are steps of everyday histories (cpg/everyday_acts.c). */
	ACT_DAY_STOP,		/* The next four have the order of enum day_end. */
	ACT_DAY_KILL,
	ACT_DAY_SHUTDOWN,
	ACT_DAY_POWER_OFF,
	ACT_DAY_PAUSE,
	ACT_DAY_FREEZE,
	ACT_DAY_RESUME,
	ACT_DAY_ISLAND,
	ACT_DAY_ISOLATE,
	ACT_DAY_DEAF,
	ACT_DAY_MUTE,
	ACT_DAY_TWO_WAY,
	ACT_DAY_LOSE_WITNESS,
	ACT_DAY_SLOW_WITNESS,	/* value: the milliseconds that each request takes */
	ACT_DAY_REACH_WITNESS,
	ACT_DAY_TURN,
	ACT_DAY_LOOK,
	ACT_DAY_SLEW,		/* These are the orders of everyday histories. */
	ACT_DAY_EDIT,
	ACT_DAY_COPY,
	ACT_DAY_RELOAD,
	ACT_DAY_PATIENCE,
	ACT_DAY_VOTES,
	ACT_DAY_FORCE,
	ACT_DAY_DELETE,
	ACT_DAY_ADD,
	ACT_DAY_LIST_DONE,
	ACT_DAY_END,
	ACT_COUNT
};

#define ACT_HOSTS_MAX		32u	/* in a set */
#define PLAN_EDITS_MAX		31u
#define PLAN_REACHES_MAX	8u
#define PLAN_TEXT_BYTES		128u

/* These choose the kind of a run, and no seed draws them. */
enum plan_setup {
	SETUP_QUORUM = 1,
	SETUP_ONLY = 2,
	SETUP_PROGRESS = 4,
	SETUP_WITNESS = 8,
	SETUP_BYPASS = 16,
	SETUP_NO_BYPASS = 32,
	SETUP_SBD = 64,
};

struct act {
	uint64_t at_ns;
	enum act_kind kind;
	uint32_t host, other;
	uint32_t hosts;			/* a set, with one bit for each host */
	uint32_t process;		/* number of the process on that host */
	uint64_t value;
	/* the act waits until `when_host` enters this state; 0: it does not wait */
	uint32_t when_state;
	uint32_t when_host;
	uint64_t when_delay_ns;
};

struct plan_host {
	uint64_t node_id, frame_bytes, queue_bytes, cost_ns, clock_ns;
	uint64_t wall_ns;		/* signed */
	uint64_t votes;			/* in an everyday history; 0: all nodes have one */
	uint64_t unlisted;		/* The first file lacks this host. */
};

struct plan_world {	/* all members are uint64_t, because a table reads and writes them */
	uint64_t nodes, seed, modes, setup;
	uint64_t draw;				/* changes only the random numbers of the network */
	uint64_t loss, duplicate, reorder, corrupt, delay_ns, jitter_ns, bytes_per_us, fifo;
	uint64_t port_bytes;
	uint64_t seq_first, window_frames, learn_peers, icmp_filtered, last_words, no_bridges;
	uint64_t safe_ppm, message_bytes_max;
	uint64_t after_each, after_extra;	/* messages that are sent after all faults */
	uint64_t trial;				/* enum sim_trial */
	uint64_t groups, processes, bank;	/* process groups; `processes`: on each host */
	uint64_t ring_bytes, backlog_bytes, grace_ns, parts;
	uint64_t files, config_version, loses_disks;	/* the files of runs about quorum */
	uint64_t token_ms, two_node, wait_for_all, device_ms, heuristics_ms;
};

struct plan {
	struct plan_world world;
	struct plan_host *host;		/* by index, including the double and the stranger */
	struct act *act;		/* in ascending order of time */
	size_t count, room;
	char reaches[PLAN_REACHES_MAX][PLAN_TEXT_BYTES];
	size_t reaches_count;
};

static inline bool
plan_is_of_quorum(const struct plan *plan)
{
	return (plan->world.setup & (SETUP_ONLY | SETUP_PROGRESS)) != 0;
}

/* Makes a plan of a calm cluster with so many nodes and without acts. */
void plan_init(struct plan *plan, uint32_t nodes);
void plan_done(struct plan *plan);
void plan_copy(struct plan *to, const struct plan *from);
void plan_add(struct plan *plan, const struct act *act);
/* Returns 0, or -EINVAL after it printed on stderr which line is wrong. */
int plan_read(struct plan *plan, FILE *in, const char *name);
/* Returns NULL, or a text that says which parts of the plan contradict each other. */
const char *plan_problem(const struct plan *plan);
/* Sets the variables of the environment that the plan stores.  Call it before the first run. */
void plan_to_environment(const struct plan *plan);
void plan_write(const struct plan *plan, FILE *out);
uint64_t plan_end_ns(const struct plan *plan);		/* when all faults end */
/* Makes a plan of what the seed has chosen for a run that begins. */
void plan_of_seed(struct plan *plan, const struct sim *sim);
/* Gives the plan's cluster and network to `sim`. */
void plan_to_world(const struct plan *plan, struct sim *sim);

/* act.c */
/* Does the act now, and adds it to the plan if the run is being recorded. */
void act_do(struct sim *sim, struct act act);
/* Records and prints an act that a client process is about to do itself. */
void act_tell(struct sim *sim, struct act act);
bool act_is_of_process(const struct act *act);
bool act_is_of_app(const struct act *act);
bool act_sends(const struct act *act);
void act_write(const struct act *act, FILE *out);	/* without its time */
/* Reads an act from the words of a line without the time.  Returns false if they are not
 * understood. */
bool act_read(struct act *ret_act, char **words, size_t count, bool everyday);
uint64_t act_host_count(const struct act *act);	/* the number of hosts that it needs */
/* act_names() returns whether the act concerns that host.  act_renumber() is for a host that was
 * removed: the hosts above it move down by one. */
bool act_names(const struct act *act, uint32_t host);
void act_renumber(struct act *act, uint32_t host);

/* play.c */
void play_start(struct sim *sim);
void play_in_turn(struct sim *sim);	/* after play_start(), for a plan about quorum */
struct happening;
void play_happening(struct sim *sim, const struct happening *happening);
void play_state_entered(struct sim *sim, uint32_t host, uint32_t state);
/* Returns the next act of that process from number `*at` on, and moves `*at` there.  Returns NULL
 * if there is none. */
const struct act *play_of_process(const struct sim *sim, uint32_t host, uint32_t process,
    size_t *at);

/* reach.c */
/* Returns the stream for the trace of a run of this plan.  `copy` gets it, too, or is NULL. */
FILE *reach_begin(const struct plan *plan, FILE *copy);
/* Closes the stream.  Returns the first text that the run has not reached, or NULL. */
const char *reach_end(FILE *story);

/* shrink.c */
struct sim_app;
struct lie;
struct shrink {
	const struct sim_app *app;	/* the application that the plan is for; NULL: none */
	const struct lie *lie;		/* the false report that makes it fail; NULL: none */
	uint64_t limit_seconds;		/* of real time */
	bool quiet;
};
/* Removes everything from the plan that its failure does not need.  Returns false if it does not
 * fail. */
bool shrink_plan(struct plan *plan, const struct shrink *shrink);
/* Records the run of a seed as a plan, even if it ends in an assertion.  Returns false if no plan
 * was recorded. */
struct sim_options;
bool shrink_record(struct plan *plan, const struct sim_options *options);
#endif

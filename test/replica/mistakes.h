/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The parts of the simulator with an operator.
 */
#ifndef TEST_REPLICA_MISTAKES_H
#define TEST_REPLICA_MISTAKES_H
#include "test/replica/sim.h"
#include "tools/replicatool/replicatool.h"

/* The mistakes since the replicas last agreed.  Each exemption of the checks ends with them. */
extern struct episode {
	bool forgets;		/* a directory is set back, or has lost its last write */
	bool has_outsider;	/* a replica has had a cluster of its own */
	bool is_ordered;	/* the replicas have got a restart or a restore */
	bool begins_empty;	/* they have said that their state is LOST */
	bool has_skipped;
	uint64_t origin;	/* of the replicas when they agreed */
	unsigned int outsiders;	/* a bit for each process that has had another history */
	unsigned int advised;	/* and for each that should move its directory away */
	struct object acknowledged;
} episode;
extern uint64_t hold_count, choice_count, order_count;

/* watcher.c */
extern const struct watcher watcher;
void watcher_reset(void);
/* The replicas agree on this state. */
void episode_begin(const struct process *p);
bool is_held(const struct process *p);
/* Whether a backup has all that the process knows to be committed. */
bool backup_is_whole(const struct process *p, struct object saved);
void backup_note(struct object saved);
/* Whether any program has applied the command that led to this state without a failure. */
bool was_applied(struct object state);

/* orders.c: the tool runs on the node of `at`.  False: it has refused, or found no replica. */
const struct group *survey(const struct process *at);
bool backup_order(const struct process *at, bool chosen, struct object *ret_saved);
bool restore_order(const struct process *at, struct object saved, bool force,
    struct member *ret_taker);
bool restart_order(const struct process *at, bool chosen, bool force);
bool skip_order(const struct process *at, bool force);
#endif

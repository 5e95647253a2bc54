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
	bool is_ordered;	/* the replicas have got a restart or a restore */
	bool has_skipped;
	uint64_t skipped;	/* the position of a recorded skip; 0: there is none */
	struct object dropped;	/* the state behind its command, if a program has applied that */
	uint64_t origin;	/* of the replicas when they agreed */
	unsigned int outsiders;	/* a bit for each process that has had another history */
	unsigned int advised;	/* and for each that should move its directory away */
	unsigned int set_back;	/* whose directory has forgotten something, until it catches up */
	unsigned int replaced;	/* that has got another directory since its last start */
	struct object acknowledged;
} episode;
extern uint64_t mistake_count, hold_count, choice_count, order_count;

#define SET_MAX	256

struct set {
	size_t count;
	uint64_t origin[SET_MAX];
};

/* mistakes.c */
/* `name` chooses a mistake, an episode or a script, or is NULL.  Returns the failure, or NULL. */
const char *seed_run(const char *name, uint64_t seed, bool tracing);
void steps_run(uint64_t count);
void program_end(struct process *p, const char *text);
void require(bool holds, const char *failure);

/* crashes.c */
void crash_episode(void);

/* scripts.c */
#define SCRIPT_REPLICAS	3

struct script {
	const char *name;
	void (*run)(void);
	bool durable;
};

/* NULL: no script has this name. */
const struct script *script_find(const char *name);

/* watcher.c */
bool set_has(const struct set *set, uint64_t origin);
void set_add(struct set *set, uint64_t origin);
/* Whether `late` has all commands of `early`. */
bool precedes(struct object early, struct object late);
/* The number of commands that both states have. */
uint64_t shared_length(struct object a, struct object b);
/* The state that the whole log of this replica leads to, also its part that is not committed. */
struct object log_state(const struct process *p);
/* Writes a FACT_APPLY for each command of this state.  Returns their number. */
size_t path_write(struct fact *path, struct object state);
/* Whether the journal or one of its copies has all commands of this state. */
bool directory_has(struct process *p, struct object state);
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

/* losses.c */
void losses_reset(void);
void losses_episode_begin(const struct process *p);
void losses_start(const struct process *p);
void losses_reinstall(const struct process *p);
void losses_observe(const struct process *p);
void losses_outcome(const struct process *p, const struct fact *fact);
/* Returns the violated rule, or NULL. */
const char *losses_history_check(void);

/* orders.c: the tool runs on the node of `at`.  False: it has refused, or found no replica. */
const struct group *survey(const struct process *at);
bool backup_order(const struct process *at, bool chosen, struct object *ret_saved);
bool restore_order(const struct process *at, struct object saved, bool force,
    struct member *ret_taker);
bool restart_order(const struct process *at, bool chosen, bool force);
bool skip_order(const struct process *at, bool force);
#endif

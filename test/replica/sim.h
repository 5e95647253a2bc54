/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the two simulators of replicas share: the model of a process group, programs, and faults.
 */
#ifndef TEST_REPLICA_SIM_H
#define TEST_REPLICA_SIM_H
#include "lib/replica/core/parts.h"
#include "lib/replica/disk/store.h"
#include "test/replica/history.h"
#include "test/replica/simdisk.h"
#include "test/support/tally.h"

#define PROCESSES_MAX	32
#define PROCESSES_FEW	7		/* at most so many run unless the group is large */
#define QUEUE_MAX	16384
#define STEP_NS		MS_NS
#define LEASE_NS	(100 * MS_NS)
#define LARGE_LEASE_NS	SEC_NS
#define STATE_COPIES	64		/* so that a snapshot has several pieces */
#define REPAIR_STEPS	(run.is_large ? 15000 : 5000)	/* its lease and its pauses are longer */
#define FLAW		(UINT64_C(1) << 40)	/* in `place`, so that snapshots carry it */

struct event {
	uint64_t number, at_ns;		/* the number is its place in the order of the group */
	uint32_t member_count;		/* not 0: a change of the members */
	bool whole;			/* its ring has all nodes */
	uint32_t sender, len;
	const uint8_t *data;
};

struct queue {
	size_t first, end;
	struct event event[QUEUE_MAX];
};

struct process {
	uint32_t node, ring;
	bool alive, joined, has_voted, in_job, making;
	uint64_t back_ns, paused_ns, slow_ns, frozen_ns, wake_ns, made_ns;
	uint64_t offset_ns, rate;	/* of its clock; the rate in thousandths */
	uint64_t lag_ns;		/* each event reaches it so much later */
	uint64_t taken;			/* the number of its last event */
	uint64_t id, led_ns, acknowledged;
	size_t open_count;
	struct object object, snapshot, digest;
	bool pins;			/* threads make its snapshots and digests */
	uint64_t digest_ns, digest_took_ns;	/* the end of that thread; 0: none runs */
	struct job job;
	struct core core;
	bool on_disk, was_damaged;
	bool is_older;			/* it sends and understands only the messages of 0.4.0 */
	bool is_released;		/* under released.sh it runs the code of the last release */
	/* The program acts as the leader until changed() has told it otherwise. */
	enum { LEAD_NONE, LEAD_ACTIVE, LEAD_ENDING } lead;
	bool steps_down;
	bool alone;			/* its node is a cluster of its own */
	bool knows_bad, disk_hangs;
	uint64_t apply_ns;		/* each command takes so long */
	uint64_t snapshot_ns;		/* not 0: a snapshot stops the program for so long */
	uint64_t restore_ns, changed_ns;	/* and these callbacks */
	enum { DISK_IDLE, DISK_TAKEN, DISK_WRITTEN } writing;
	uint64_t disk_ns, birth;
	struct store store;
	struct simdisk disk;
	struct queue in, out;
};

/* Checks a run in the place of the history, which allows no mistakes. */
struct watcher {
	void (*start)(struct process *p);
	void (*job)(struct process *p, bool works);	/* after its effect */
	void (*outcome)(struct process *p, const struct fact *fact);
	void (*write)(struct process *p);		/* calls store_write() */
	bool (*observe)(struct process *p);		/* false: it has dealt with a stop */
};

struct run {
	const struct watcher *watcher;
	bool (*crashes)(struct process *p);	/* whether its job ends the program; may be NULL */
	uint32_t sides[PROCESSES_MAX];
	uint64_t step_ns;
	uint64_t lease_ns;		/* of programs that start; 0: the usual one */
	bool waits_if_lost;
	bool each_node;			/* the programs state no count */
	bool checks_nodes;		/* and no fault leaves a node without a voter */
	bool downgrades;		/* a program may start with the library of 0.4.0 */
	uint32_t node_history[PROCESSES_MAX];	/* as the daemon of each node has recorded it */
	uint32_t node_ended[PROCESSES_MAX];	/* and the one that was closed cleanly */
	bool node_is_marked[PROCESSES_MAX];	/* it knows that there has been a state */
	bool obeys_close;		/* a program ends with its close, whatever the result */
	bool hoards;			/* the operator removes no copy of a replaced state */
	bool lacks_release;		/* programs that start run the present code */
	uint64_t node_logged[PROCESSES_MAX];	/* the longest log that each node has had */
	uint64_t byte_ns, link_free_ns;	/* all messages share one link; 0: it has no limit */
	size_t piece_bytes;		/* of transfers and stores; 0: each process draws them */
	size_t extra_copies;		/* of the object in a snapshot, beyond STATE_COPIES */
	bool is_large;			/* many replicas, some of which are slow */
	uint64_t random, now_ns, number, serial, delay_ns, term, voters;
	uint32_t process_count, count, ring_serial, load;
	enum { IN_MEMORY, WITH_OLDER, TO_DISK, ON_DISK } kind;
	bool loses_majority, founded, restarted, closes, tracing;
	bool has_lost_majority;		/* too many have ended, and are not replaced yet */
	bool durable;			/* all have a directory, and a status has said so */
	uint64_t bad_places[2];		/* the commands at these places fail */
	bool has_skipped;		/* the operator has ordered a skip in this seed */
	bool skips_late;		/* so that replicas come and go meanwhile */
	size_t fact_count, arena_used, keep_bytes;
	struct process *flawed;		/* it must stop because of its digest */
	struct process *replayer;	/* its restored state gets `replayed_flaw` */
	uint64_t replayed_flaw;
	bool has_absences;		/* in a dispute; a replica that is behind may stop */
	const char *failure;
};

extern struct process processes[PROCESSES_MAX];
extern struct run run;
extern struct fact facts[];
extern uint64_t totals[], restore_count, close_count, blackout_count, damage_count, skip_count;

#define EACH(p)	for (struct process *p = processes; p < processes + run.process_count; p++)

uint64_t below(uint64_t limit);
uint64_t some_time_ns(void);

struct event *queue_at(struct queue *queue, size_t index);
void queue_add(struct queue *queue, struct event event);
void ring_send(uint32_t ring, struct event event, uint64_t at_ns);
void ring_change(uint32_t ring, uint64_t at_ns);
void network_set(const uint32_t side_of_node[]);
void daemon_send(struct process *p);
void group_leave(struct process *p);
/* Takes out of a message what version 0.4.0 does not know. */
void message_make_older(uint8_t *message, size_t len);
void trace(const struct process *p, const char *text);

void *arena_take(size_t bytes);
uint64_t clock_of(const struct process *p);
bool closes(const struct process *p);
bool is_blocked(const struct process *p);
bool process_may_close(const struct process *p);
void process_end(struct process *p);
/* The program resigns or closes.  Unless it `waits` for changed(), it stops leading at once. */
void lead_give_up(struct process *p, bool waits);
void power_fail(struct process *p);
void blackout(void);
void request_submit(struct process *p, bool reads, uint64_t timeout_ns);
void step(void);
bool replicas_recover(int step_count);

/* Whether the processes that run and do not close, without `victim`, are a majority. */
bool voters_survive(struct voters *voters, const struct process *victim);
bool process_may_end(const struct process *victim);
void network_split(uint64_t side_count);
void node_isolate(const struct process *p);
bool voters_have_changed(void);
void fault_make(void);
/* The replicas must be at rest, and all must be READY. */
void overload_run(void);

/* trials.c: all replicas must be READY voters, and at least three. */
void deployment_trial(void);
void thin_link_trial(void);
void idle_hang_trial(void);
void slow_state_trial(void);
void handover_trial(void);
void dispute_trial(void);
void absence_trial(void);
/* endings.c: the same, in memory. */
void ending_trial(void);

/* released.sh makes this header.  It sends each call to the code that the process runs. */
#ifdef RELEASED_CALLS
#include RELEASED_CALLS
#define HAS_RELEASE	true
#else
#define HAS_RELEASE	false
#endif
#endif

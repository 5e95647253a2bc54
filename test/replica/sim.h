/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the simulator of replicas shares with its model of a process group.
 */
#ifndef TEST_REPLICA_SIM_H
#define TEST_REPLICA_SIM_H
#include "lib/replica/store.h"
#include "test/replica/history.h"
#include "test/replica/simdisk.h"

#define PROCESSES_MAX	7
#define QUEUE_MAX	16384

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
	uint64_t taken;			/* the number of its last event */
	uint64_t id, led_ns, acknowledged;
	size_t open_count;
	struct object object, snapshot;
	struct job job;
	struct core core;
	bool old, on_disk, was_damaged;
	enum { DISK_IDLE, DISK_TAKEN, DISK_WRITTEN } writing;
	uint64_t disk_ns, birth;
	struct store store;
	struct simdisk disk;
	struct queue in, out;
};

struct run {
	uint64_t random, now_ns, number, serial, delay_ns, term, voters;
	uint32_t process_count, count, ring_serial, load;
	enum { IN_MEMORY, WITH_OLD, TO_DISK, ON_DISK } kind;
	bool loses_majority, founded, restarted, closes, tracing;
	bool durable;			/* all have a directory, and a status has said so */
	uint64_t bad_places[2];		/* the commands at these places fail */
	bool skips_late;		/* so that replicas come and go meanwhile */
	size_t fact_count, arena_used, keep_bytes;
	const char *failure;
};

extern struct process processes[PROCESSES_MAX];
extern struct run run;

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
/* Take out of a message what the first release does not know.  Returns the new length. */
size_t message_make_old(uint8_t *message, size_t len);
void trace(const struct process *p, const char *text);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Replicas on a scripted network and clock, for the scenarios of scenes.c.
 */
#ifndef TEST_REPLICA_STAGE_H
#define TEST_REPLICA_STAGE_H
#include "lib/replica/core/operator.h"
#include "lib/replica/core/parts.h"

#define REPLICAS	6
#define LEASE_MS	1000

extern struct node {
	struct core core;
	const char *group;		/* NULL: it is cut off, or has not started */
	uint64_t misses;		/* a type of message that does not reach it; 0: none */
	unsigned int acknowledged, restored;
	unsigned int lag_ms;		/* it sends only so often */
	uint64_t state;			/* counts the commands */
	bool hangs, knows_bad;		/* the command "!" fails unless it is known */
	enum { SNAPSHOT_WORKS, SNAPSHOT_FAILS, SNAPSHOT_HANGS } snapshots;
	uint64_t restore_flaw;		/* each restore adds it to the digest, not to the state */
	unsigned int digest_ms, snapshot_ms;	/* so long do these take */
	bool pins;			/* in a thread */
	unsigned int digest_count;
	struct slow_job {
		struct job job;
		uint64_t value, end_ns;	/* 0: none is under way */
	} callback, thread;
} nodes[REPLICAS];
extern uint64_t now_ns;
extern const char *scene;
extern bool two_have_led;
extern int count, failed;

#define EACH(n)	for (struct node *n = nodes; n < nodes + REPLICAS; n++)

void check(bool holds, const char *text);
void *state_copy(uint64_t state);
void messages_send(struct node *node);
void time_pass(unsigned int ms, bool with_jobs);
void meet(const char *group, bool whole);
void nodes_count(uint32_t node_count);
bool acknowledges(int index);
void scene_begin(const char *name, const char *starved);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Runs the replicas of a scenario, one millisecond at a time.
 */
#include <stdio.h>
#include <stdlib.h>

#include "test/replica/stage.h"

struct node nodes[REPLICAS];
uint64_t now_ns;
const char *scene;
bool two_have_led;
int count, failed;

void
check(bool holds, const char *text)
{
	printf("%sok %d - %s: %s\n", holds ? "" : "not ", ++count, scene, text);
	failed |= !holds;
}

static void
memory_free(void *data, size_t)
{
	free(data);
}

void *
state_copy(uint64_t state)
{
	uint64_t *copy = malloc(sizeof *copy);

	if (copy == nullptr)
		abort();
	*copy = state;
	return copy;
}

static uint64_t
digest_of(const struct node *node)
{
	return node->state + node->restored * node->restore_flaw;
}

/* False: the job takes no time. */
static bool
slow_begin(struct node *node, struct job *job)
{
	const bool is_digest = job->kind == JOB_DIGEST;
	const unsigned int ms = is_digest ? node->digest_ms : node->snapshot_ms;
	const bool pins = node->pins && node->thread.end_ns == 0;

	if ((!is_digest && job->kind != JOB_SNAPSHOT) || ms == 0)
		return false;
	*(pins ? &node->thread : &node->callback) = (struct slow_job) { *job,
	    is_digest ? digest_of(node) : node->state, now_ns + ms * MS_NS };
	if (pins && is_digest)
		core_on_digest_return(&node->core, true, 0, now_ns);
	if (pins || !is_digest)
		core_job_end(&node->core, job, false);
	if (!is_digest)
		core_on_snapshot_call(&node->core);
	if (pins && !is_digest)
		core_on_snapshot_return(&node->core, WRITER_THREAD);
	return true;
}

static void
slow_end(struct node *node, struct slow_job *slow)
{
	if (slow->end_ns == 0 || now_ns < slow->end_ns)
		return;
	slow->end_ns = 0;
	if (slow->job.kind == JOB_SNAPSHOT) {
		if (slow == &node->callback)
			core_on_snapshot_return(&node->core, WRITER_CALLBACK);
		core_snapshot_made(&node->core, state_copy(slow->value), sizeof slow->value,
		    now_ns);
		return;
	}
	core_digest_made(&node->core, &slow->value, sizeof slow->value);
	if (slow == &node->thread) {
		core_on_digest_thread_end(&node->core, node->digest_ms * MS_NS, now_ns);
		return;
	}
	core_on_digest_return(&node->core, false, node->digest_ms * MS_NS, now_ns);
	core_job_end(&node->core, &slow->job, false);
}

static void
jobs_run(struct node *node)
{
	struct job job;

	slow_end(node, &node->callback);
	slow_end(node, &node->thread);
	while (!node->hangs && node->callback.end_ns == 0 && core_job(&node->core, &job, now_ns)) {
		const bool fails = job.kind == JOB_APPLY && *(const char *) job.data == '!'
		    && !node->knows_bad;

		node->digest_count += job.kind == JOB_DIGEST;
		if (slow_begin(node, &job))
			continue;
		node->acknowledged += job.requested && job.outcome == REPLICA_APPLIED;
		node->state += job.kind == JOB_APPLY;
		node->restored += job.kind == JOB_RESTORE;
		if (job.kind == JOB_RESTORE)
			memcpy(&node->state, job.data, sizeof node->state);
		if (job.kind == JOB_DIGEST)
			core_digest_made(&node->core, &(uint64_t) { digest_of(node) },
			    sizeof(uint64_t));
		core_job_end(&node->core, &job, fails);
		if (job.kind == JOB_SNAPSHOT && node->snapshots != SNAPSHOT_HANGS)
			core_snapshot_made(&node->core, node->snapshots == SNAPSHOT_FAILS ? nullptr
			    : state_copy(node->state), sizeof node->state, now_ns);
	}
}

void
messages_send(struct node *node)
{
	static uint8_t message[WIRE_BYTES_MAX];
	size_t len;

	while ((len = core_output(&node->core, message, now_ns)) > 0) {
		struct wire_head head;

		wire_copy(&head, message, sizeof head);
		EACH(to)
			if (to->group != nullptr && to->group == node->group
			    && to->misses != head.type)
				core_deliver(&to->core, node->core.status.nodeid, 1, message, len,
				    now_ns);
	}
}

void
time_pass(unsigned int ms, bool with_jobs)
{
	for (unsigned int i = 0; i < ms; i++) {
		unsigned int leaders = 0;

		now_ns += MS_NS;
		EACH(node) {
			if (with_jobs)
				jobs_run(node);
			(void) core_tick(&node->core, now_ns);
			if (node->lag_ms == 0 || now_ns / MS_NS % node->lag_ms == 0)
				messages_send(node);
			leaders += node->core.status.leader_until_ns > now_ns;
		}
		two_have_led |= leaders > 1;
	}
}

/* The replicas outside this set are cut off.  `whole`: the ring has all nodes.  Then 50 ms pass. */
void
meet(const char *group, bool whole)
{
	for (const char *digit = group; *digit != '\0'; digit++) {
		const char *before = nodes[*digit - '0'].group;

		EACH(node)
			if (node->group == before)
				node->group = nullptr;
	}
	for (const char *digit = group; *digit != '\0'; digit++) {
		struct node *node = &nodes[*digit - '0'];

		node->group = group;
		core_members(&node->core, (uint32_t) strlen(group), now_ns);
		core_cluster(&node->core, whole);
	}
	time_pass(50, true);
}

void
nodes_count(uint32_t node_count)
{
	EACH(node)
		core_connected(&node->core, node->core.status.nodeid, node_count, true);
	time_pass(50, true);
}

bool
acknowledges(int index)
{
	struct node *node = &nodes[index];
	const unsigned int before = node->acknowledged;

	(void) core_submit(&node->core, "x", 1, now_ns + 500 * MS_NS, nullptr);
	time_pass(600, true);
	return node->acknowledged > before;
}

/* The replicas 0, 1 and 2 begin a history with the state of 0, which `starved` do not get. */
void
scene_begin(const char *name, const char *starved)
{
	scene = name;
	two_have_led = false;
	EACH(node) {
		const uint32_t index = (uint32_t) (node - nodes);
		const struct core_settings settings = { .id = index + 1,
		    .lease_ns = LEASE_MS * MS_NS, .piece_bytes = 256, .log_bytes_max = 1 << 20,
		    .version = index + 1, .digests = true,
		    .snapshot_alloc = malloc, .snapshot_free = memory_free };

		core_free(&node->core);
		*node = (struct node) {};
		if (strchr(starved, (int) ('0' + index)) != nullptr)
			node->misses = WIRE_PIECE;
		core_init(&node->core, &settings);
		core_connected(&node->core, index + 1, 3, false);
	}
	meet("012", true);
	if (nodes[0].core.origin == 0)
		abort();
}

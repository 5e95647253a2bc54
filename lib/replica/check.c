/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds a replica whose state differs.  A note in the order of the group names a place in the log.
 * Each replica sends a hash of its digest at that place, and judges only itself.
 */
#include "lib/replica/parts.h"

#define CHECK_PAUSE_NS	(3 * SEC_NS)	/* after the last note of a check */

void
core_digest_made(struct core *core, const void *digest, size_t len)
{
	uint64_t hash = UINT64_C(0xcbf29ce484222325);	/* FNV-1a */

	if (core->check.state != CHECK_MAKING)
		return;
	for (size_t i = 0; i < len; i++)
		hash = (hash ^ ((const uint8_t *) digest)[i]) * UINT64_C(0x100000001b3);
	core->check.hash = most(hash, 1);
	core->check.state = CHECK_MADE;
}

void
check_fail(struct core *core, const char *what)
{
	core_stop(core, "The state of this replica differs from that of the others: %s. %s", what,
	    core->settings.durable ? "Move its directory away, and start it again."
	    : "Start it again.");
	core->status.cause = REPLICA_CAUSE_DIFFERS;
}

static void
check_judge(struct core *core)
{
	const struct voters *voters = &core->view.electorate.set[NEW];
	uint32_t other_count = 0, count = 0;

	for (uint32_t i = 0; i < voters->count; i++) {
		const uint64_t hash = voters->voter[i].hash;
		uint32_t equal_count = 0;

		for (uint32_t k = 0; k < voters->count && hash != 0; k++)
			if (voters->voter[k].hash == hash)
				equal_count += voter_weight(voters, &voters->voter[k]);
		if (hash == core->check.hash)
			count = equal_count;
		else
			other_count = (uint32_t) most(other_count, equal_count);
	}
	if (2 * other_count > voters_total(voters))
		check_fail(core, "the majority has another digest");
	else if (2 * count > voters_total(voters) || other_count > 0)
		core->check.disputed = 2 * count <= voters_total(voters);
}

/* A program that lags finishes its check, and misses the next ones. */
void
check_deliver(struct core *core, uint64_t sender, const struct wire_note *note, uint64_t now_ns)
{
	struct voters *voters = &core->view.electorate.set[NEW];
	struct check *check = &core->check;

	if (note->kind == NOTE_CHECK && note->check == check->count + 1) {
		check->count++;
		check->next_ns = now_ns + CHECK_PAUSE_NS;
		if (!core->settings.digests || !core->view.synced || check->state != CHECK_NONE)
			return;
		check->state = CHECK_WANTED;
		check->number = check->count;
		check->index = core->log.end;
		check->hash = 0;
		for (uint32_t i = 0; i < voters->count; i++)
			voters->voter[i].hash = 0;
	} else if (note->kind == NOTE_DIGEST && note->check == check->number) {
		struct voter *voter = voters_find(voters, sender);

		check->next_ns = now_ns + CHECK_PAUSE_NS;
		if (voter != NULL)
			voter->hash = note->value;
		if (check->hash != 0)
			check_judge(core);
	}
}

uint64_t
check_tick(const struct core *core, uint64_t now_ns)
{
	return core->settings.digests && core->check.next_ns > now_ns ? core->check.next_ns : NEVER;
}

uint8_t *
check_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns)
{
	struct check *check = &core->check;
	struct wire_note note = { NOTE_DIGEST, check->number, check->hash };

	if (check->state != CHECK_MADE) {
		if (!core->settings.digests || check->state != CHECK_NONE || now_ns < check->next_ns
		    || core->status.state != REPLICA_READY)
			return NULL;
		note = (struct wire_note) { NOTE_CHECK, check->count + 1, 0 };
	}
	check->state = CHECK_NONE;
	check->next_ns = now_ns + CHECK_PAUSE_NS;
	head->type = WIRE_ACK;
	return wire_put(at, &note, sizeof note);
}

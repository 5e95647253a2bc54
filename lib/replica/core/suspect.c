/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Recorded skips.  A round replaces the command by a barrier, and gives the log another lineage
 * from there on.  So each replica that may have applied the command is a rival, and each other one
 * fetches the new entries.
 */
#include <inttypes.h>

#include "lib/replica/core/suspect.h"

uint64_t
suspect_sum(const struct wire_entry *head, const uint8_t *data)
{
	const size_t len = wire_data_bytes(head->len), whole = len - len % sizeof(uint64_t);
	uint8_t rest[sizeof *head + sizeof(uint64_t)] = {};

	memcpy(wire_put(rest, head, sizeof *head), data + whole, len - whole);
	return wire_sum(wire_sum(0, rest, sizeof rest), data, whole);
}

bool
suspect_is_logged(const struct core *core, const struct wire_suspect *suspect)
{
	const struct entry *entry;

	if (suspect->origin != core->origin || suspect->position <= core->log.base
	    || suspect->position > core->log.end)
		return false;
	entry = log_at(&core->log, suspect->position - 1);
	return suspect_sum(&entry->head, entry->data) == suspect->sum;
}

bool
suspect_waits(const struct core *core)
{
	return core->commit < core->recorded.position && suspect_is_logged(core, &core->recorded);
}

uint64_t
suspect_commit(struct core *core, uint64_t end)
{
	if (end < core->recorded.position || !suspect_waits(core))
		return end;
	core->round_due |= !core->recorded_is_committed;
	core->recorded_is_committed = true;
	return core->recorded.position - 1;
}

static bool
hello_records(const struct hello *hello, const struct wire_suspect *recorded)
{
	return recorded->position != 0 && memcmp(&hello->recorded, recorded, sizeof *recorded) == 0;
}

/* Whether a majority has answered with this record.  With `synced` it must have the elected log. */
static bool
majority_records(const struct round *round, const struct verdict *verdict,
    const struct wire_suspect *recorded, bool synced)
{
	const struct voters *voters = &verdict->elected->electorate.set[NEW];
	uint32_t count = 0;

	for (uint32_t i = 0; i < round->hello_count; i++)
		if (hello_records(round->hello[i], recorded)
		    && (!synced || election_is_synced(verdict, round->hello[i])))
			count += voters_weight_of(voters, round->hello[i]->id);
	return voters_are_majority(voters, count);
}

/* A silent member, or an absent voter that a directory names, may be too old to know of skips. */
static bool
round_may_skip(const struct core *core, const struct verdict *verdict)
{
	const struct electorate *electorate = &verdict->elected->electorate;

	if (core->round.hello_count < core->member_count)
		return false;
	if (electorate->founding || electorate->set[OLD].count != 0)
		return false;
	return voters_all_have(&electorate->set[NEW], TRAIT_SUSPECTS);
}

/* Those who have the record and the elected log change that in place.  They adopt the view at once,
 * so their directories get the barrier, the lineage and the term in one step. */
static void
command_drop(struct core *core, struct verdict *verdict, const struct hello *backer)
{
	const struct round *round = &core->round;
	const uint64_t index = backer->recorded.position - 1;
	struct lineage lineage = backer->lineage;
	bool drops[REPLICA_COUNT_MAX];

	lineage_skip(&lineage, index, round->opener ^ backer->annex.nonce, round->term);
	lineage_end_at(&lineage, backer->says.length, round->term);
	for (uint32_t i = 0; i < round->hello_count; i++)
		drops[i] = hello_records(round->hello[i], &backer->recorded)
		    && election_is_synced(verdict, round->hello[i]);
	for (uint32_t i = 0; i < round->hello_count; i++) {
		if (!drops[i])
			continue;
		round->hello[i]->lineage = lineage;
		verdict->source = round->hello[i];
		if (round->hello[i]->id != core->settings.id || !suspect_waits(core))
			continue;
		log_blank(&core->log, core->recorded.position - 1);
		core->disk.taken = least(core->disk.taken, core->commit);
		core->lineage = lineage;
	}
	verdict->contested = rival_find(round, verdict->source) != nullptr;
	core_note(core, "The command at position %" PRIu64 " is skipped, as a majority of the "
	    "directories has recorded.", index + 1);
}

void
suspect_decide(struct core *core, struct verdict *verdict, uint64_t now_ns)
{
	const struct round *round = &core->round;

	if (verdict->founds)
		return;
	for (uint32_t i = 0; i < round->hello_count; i++) {
		const struct hello *hello = round->hello[i];

		if (hello->recorded.position != 0 && election_is_synced(verdict, hello)
		    && majority_records(round, verdict, &hello->recorded, true)
		    && round_may_skip(core, verdict)) {
			command_drop(core, verdict, hello);
			return;
		}
	}
	/* The next round may succeed if a member was late, or if this view lets one catch up. */
	if (suspect_waits(core) && (round->hello_count < core->member_count
	    || majority_records(round, verdict, &core->recorded, false)))
		core->round.again_ns = now_ns + core->settings.lease_ns;
}

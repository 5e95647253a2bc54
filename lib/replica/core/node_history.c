/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The daemon records the last history of its node.  A restart or restore needs a majority of the
 * replicas, so each later majority has a node that knows of it.  That node keeps the others from
 * resuming the history that was replaced.
 *
 * The daemons also record that a history in memory was closed cleanly.  Its marks then tell of no
 * loss.  An end names one history, so it says nothing about any other.
 */
#include "lib/replica/core/parts.h"

#define RECORD_UNFORCED	1u	/* no restart or restore has begun the history */

static uint32_t
record_make(uint64_t origin, uint64_t start)
{
	const uint32_t record = (uint32_t) origin | RECORD_UNFORCED;

	return start == REPLICA_START_OPERATOR ? record ^ RECORD_UNFORCED : record;
}

static bool
records_match(uint32_t a, uint32_t b)
{
	return a != 0 && b != 0 && (a | RECORD_UNFORCED) == (b | RECORD_UNFORCED);
}

bool
node_knows_other(const struct core *core, uint64_t origin)
{
	return core->marks_history && core->node_history != 0
	    && !records_match(core->node_history, record_make(origin, REPLICA_START_NONE));
}

static void
record_set(struct core *core, uint32_t record)
{
	if (!core->marks_history || core->node_history == record)
		return;
	core->node_history = record;
	core->unmarked = true;
}

/* The daemon may have missed its last write, so the directory says which record it has seen. */
bool
state_is_replaced(const struct core *core)
{
	const bool is_forced = (core->node_history & RECORD_UNFORCED) == 0;
	const bool is_news = core->node_history != core->disk.seen_history;

	return core->settings.durable && core->origin != 0 && node_knows_other(core, core->origin)
	    && is_forced && is_news;
}

static void
witness_note(struct core *core, uint32_t record)
{
	if (records_match(record, core->ended))
		return;
	core->witnessed = !core->witness || records_match(record, core->witnessed) ? record : 0;
	core->witness = true;
}

void
node_history_witness(struct core *core, uint64_t origin)
{
	witness_note(core, record_make(origin, REPLICA_START_NONE));
}

bool
core_awaits_end(const struct core *core)
{
	return core->origin == 0 && core->witnessed != 0 && !core->view.active;
}

void
core_on_end(struct core *core, uint32_t history)
{
	core->ended = history;
	if (!core_awaits_end(core) || !records_match(core->witnessed, history))
		return;
	assert(core->witness);
	core->witness = false;
	core->witnessed = 0;
	core->disk.serial++;
	core->round_due = true;
}

/* The only voter is the only quorum, so the history cannot continue without it. */
bool
core_ends_history(const struct core *core)
{
	const struct voters *set = core->electorate.set;
	const bool is_only_voter = set[NEW].count == 1 && set[OLD].count == 0
	    && set[NEW].voter[0].id == core->settings.id;
	const bool is_recorded = core->marks_history
	    && records_match(core->node_history, record_make(core->origin, REPLICA_START_NONE));

	if (core->settings.durable || core->stopped)
		return false;
	return core->close.is_last && is_only_voter && is_recorded;
}

void
core_on_mark(struct core *core, enum core_mark mark, uint32_t history, bool overflows)
{
	if (mark == MARK_UNSYNCED || mark == MARK_STORED)
		witness_note(core, history);
	core->unsure = mark == MARK_UNKNOWN;
	core->overflows = overflows;
	core->unmarked = mark != MARK_STORED;
}

void
core_node_history(struct core *core, bool is_recorded, uint32_t history, uint64_t new_id)
{
	const bool knows_better = core->origin != 0 && core->node_history != 0;

	core->marks_history = is_recorded;
	if (is_recorded && knows_better)
		core->unmarked |= core->node_history != history;
	else if (is_recorded)
		core->node_history = history;
	if (state_is_replaced(core) && !core->disk.is_copy)
		core_renew(core, new_id);
}

/* Returns whether the daemon should record now that there is a state.  Until its first snapshot is
 * made and stored, a first start has no state that could be lost. */
bool
core_mark_is_due(const struct core *core)
{
	const bool is_first_start = core->start != REPLICA_START_OPERATOR && !core->is_rival;
	const bool is_unstored = core->electorate.founding
	    && !durable_has(core, core->disk.ack_serial);
	const bool lacks_first_state = is_first_start
	    && (core->restoring == RESTORE_OWN || is_unstored);

	return core->unmarked && core->origin != 0 && !lacks_first_state;
}

void
core_marked(struct core *core)
{
	core->unmarked = false;
	core->view.ack_ns = 0;
}

/* The record follows the directory, because the program may still reject a backup. */
void
node_history_follow(struct core *core)
{
	if (core->view.synced && !core->stopped && durable_has(core, core->disk.ack_serial))
		record_set(core, record_make(core->view.origin, core->start));
}

void
node_history_concede(struct core *core, const struct verdict *verdict)
{
	record_set(core, record_make(core->view.origin,
	    verdict->founds ? REPLICA_START_OPERATOR : verdict->source->preface.start));
}

static bool
majority_has_answered(const struct voters *voters)
{
	uint32_t weight = 0;

	for (uint32_t i = 0; i < voters->count; i++)
		if (voters->voter[i].answered)
			weight += voter_weight(voters, &voters->voter[i]);
	return voters_are_majority(voters, weight);
}

/* A restart or restore may have left out the last voters of a history.  So a node that has had
 * another history since does not help them to a majority. */
static bool
would_revive(const struct core *core, const struct verdict *verdict)
{
	const struct view *view = &core->view;
	const bool lacks_state = core->origin != view->origin || state_is_replaced(core);
	const bool is_newcomer = !verdict->founds && !view->counts_me && lacks_state;

	return is_newcomer && node_knows_other(core, view->origin)
	    && !majority_has_answered(&view->electorate.set[NEW]);
}

bool
node_history_admits(struct core *core, const struct verdict *verdict, uint64_t now_ns)
{
	const bool revives = would_revive(core, verdict);
	const bool is_ordered = round_count(&core->round, HELLO_RESTART) > 0;

	if (revives && !is_ordered) {
		if (core->round.hello_count < core->member_count)
			core->round.again_ns = now_ns + core->settings.lease_ns;
		status_explain(core, &(struct verdict) { .lacks = LACKS_HISTORY });
		return false;
	}
	if (!core->unmarked)
		core->disk.seen_history = core->node_history;
	if (revives)
		node_history_concede(core, verdict);
	return true;
}

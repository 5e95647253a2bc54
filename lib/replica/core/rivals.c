/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Rivals.  Mistakes of an operator can leave replicas with different histories, or with different
 * logs of one history.  A replica fits a log if it can take that and lose nothing.  Otherwise it is
 * a rival, and one side must keep its state and stop.
 */
#include <inttypes.h>
#include <stdio.h>

#include "lib/replica/core/parts.h"

static bool
log_is_better(const struct wire_hello *a, const struct wire_hello *b)
{
	return a->log_term != b->log_term ? a->log_term > b->log_term : a->length > b->length;
}

/* Of two equal logs, the one is better whose replica knows more about the voters. */
bool
hello_is_better(const struct hello *a, const struct hello *b)
{
	if (a->says.log_term != b->says.log_term || a->says.length != b->says.length)
		return log_is_better(&a->says, &b->says);
	if (a->electorate.set[OLD].count != b->electorate.set[OLD].count)
		return a->electorate.set[OLD].count < b->electorate.set[OLD].count;
	return !a->electorate.founding && b->electorate.founding;
}

bool
hello_is_among(const struct hello *hello, const struct voters *voters)
{
	for (uint32_t i = 0; i < voters->count; i++)
		if (voters->voter[i].id == hello->id)
			return true;
	return false;
}

/* A start that was interrupted has left nothing to lose. */
bool
hello_is_void(const struct hello *hello)
{
	return hello->says.origin == 0 || (hello->electorate.founding && hello->says.length == 0
	    && hello->preface.start != REPLICA_START_OPERATOR);
}

/* It took part in the restore that began the other history, and has adopted no view since. */
bool
hello_precedes(const struct hello *hello, const struct hello *log)
{
	return (hello->says.origin == 0 || hello->says.origin == log->lineage.replaced)
	    && hello->says.log_term < log->lineage.restored
	    && hello_is_among(hello, &log->electorate.set[NEW]);
}

/* One of the two histories has not begun in full, and the replica is a voter of the other one. */
static bool
founder_fits(const struct hello *hello, const struct hello *log)
{
	const bool founding = hello->electorate.founding;

	if (!hello_is_among(hello, &log->electorate.set[NEW]))
		return false;
	return (founding && hello->lineage.restored != 0) || ((founding || log->electorate.founding)
	    && lineage_compare(&hello->lineage, &log->lineage).proven >= hello->annex.commit);
}

/* A round never elects a log beside a better one that belongs to it.  So all entries of a better
 * one that has `answered` may be acknowledged. */
bool
hello_fits(const struct hello *hello, const struct hello *log, bool answered)
{
	const uint64_t stake = answered && log_is_better(&hello->says, &log->says)
	    ? hello->says.length : hello->annex.commit;

	if (hello->says.origin != log->says.origin)
		return hello_is_void(hello) || hello_precedes(hello, log)
		    || founder_fits(hello, log);
	return stake <= lineage_compare(&hello->lineage, &log->lineage).possible;
}

/* It has a state of that history, and nothing beyond that log. */
bool
hello_follows(const struct hello *hello, const struct hello *log)
{
	return hello->says.origin == log->says.origin && !log_is_better(&hello->says, &log->says)
	    && hello_fits(hello, log, true);
}

/* Voters that have forgotten commands, and have taken no others since, can get them back. */
const struct hello *
rivals_extend(const struct round *round, const struct hello *log)
{
	const struct hello *longer = nullptr;

	for (uint32_t i = 0; i < round->hello_count; i++) {
		const struct hello *hello = round->hello[i];

		if (hello->says.origin == log->says.origin && hello->annex.commit > log->says.length
		    && lineage_compare(&hello->lineage, &log->lineage).proven >= log->says.length
		    && (longer == nullptr || hello_is_better(hello, longer)))
			longer = hello;
	}
	return longer != nullptr ? longer : log;
}

const struct hello *
rival_find(const struct round *round, const struct hello *log)
{
	for (uint32_t i = 0; i < round->hello_count; i++)
		if (!hello_fits(round->hello[i], log, true))
			return round->hello[i];
	return nullptr;
}

/* Notes how many entries of the own log other members have committed.  If the operator then chooses
 * this replica, the chosen history must have them, because they may have been acknowledged. */
void
rivals_vouch(struct core *core)
{
	struct hello own;

	hello_own(core, &own);
	for (uint32_t i = 0; i < core->round.hello_count; i++) {
		const struct hello *hello = core->round.hello[i];
		const uint64_t shared = lineage_compare(&own.lineage, &hello->lineage).proven;

		if (hello->says.origin == core->origin)
			core->vouched = most(core->vouched, least(shared, hello->annex.commit));
	}
}

/* One of the histories has a voter on each node of the present cluster. */
static bool
rivals_count_by_nodes(const struct round *round)
{
	for (uint32_t i = 0; i < round->hello_count; i++) {
		const struct voters *voters = &round->hello[i]->electorate.set[NEW];

		if (voters->size >= round_size(round) && voters_count_by_nodes(voters))
			return true;
	}
	return false;
}

static bool
hello_backs(const struct hello *hello, const struct hello *log)
{
	if (hello_has(hello, HELLO_OUTDATED))
		return false;
	return hello_follows(hello, log) || hello_precedes(hello, log);
}

/* Its own voters may be those of a smaller cluster, so the present count decides. */
static bool
history_has_majority(const struct round *round, const struct hello *log)
{
	const bool by_nodes = rivals_count_by_nodes(round);
	struct voters backers;

	backers.count = 0;
	for (uint32_t i = 0; i < round->hello_count; i++)
		if (hello_backs(round->hello[i], log))
			voters_add(&backers, by_nodes ? round->hello[i]->nodeid : i, 0, 0);
	return 2 * backers.count > round_size(round);
}

bool
rivals_yield(const struct round *round, const struct verdict *verdict)
{
	for (uint32_t i = 0; i < round->hello_count; i++)
		if (!hello_fits(round->hello[i], verdict->source, true)
		    && history_has_majority(round, round->hello[i]))
			return false;
	return history_has_majority(round, verdict->elected);
}

/* A restart has left it behind, and has kept all its entries.  An empty log proves nothing. */
static bool
hello_is_ancestor(const struct hello *hello, const struct hello *log)
{
	return hello->says.origin != log->says.origin && hello->says.log_term < log->says.log_term
	    && hello->says.length > 0
	    && lineage_compare(&hello->lineage, &log->lineage).proven >= hello->says.length;
}

bool
rivals_are_ancestors(const struct round *round, const struct hello *log)
{
	for (uint32_t i = 0; i < round->hello_count; i++)
		if (!hello_fits(round->hello[i], log, true)
		    && !hello_is_ancestor(round->hello[i], log))
			return false;
	return log->preface.start == REPLICA_START_OPERATOR && !log->electorate.founding;
}

/* The log of each side tells of the loss, because the program of a rival may end. */
void
rivals_note(const struct core *core, const struct verdict *verdict)
{
	for (uint32_t i = 0; i < core->round.hello_count && verdict->contested; i++) {
		const struct hello *hello = core->round.hello[i];

		if (!hello_fits(hello, verdict->source, true))
			core_note(core, "The replica on node %" PRIu64
			    " does not join, because its state at position %" PRIu64
			    " conflicts with the history of the group.",
			    hello->nodeid, hello->annex.commit);
	}
}

static const char *
rivalry_explain(const struct hello *own, const struct hello *log)
{
	if (own->says.origin == log->says.origin)
		return lineage_skipped(&log->lineage, own->says.log_term) <= own->annex.commit
		    ? "The others have skipped a command of this state."
		    : "The others have lost acknowledged commands.";
	if (log->preface.start == REPLICA_START_LOST)
		return "The others began empty, with the state LOST.";
	return log->preface.start == REPLICA_START_OPERATOR
	    ? "A restart or restore began another history." : "The others have another history.";
}

/* A backup has only the committed entries. */
static void
rival_hold(struct core *core, const char *cause, uint64_t first, uint64_t last)
{
	char text[REASON_BYTES];

	(void) snprintf(text, sizeof text, "%s The group lacks positions %" PRIu64 " to %" PRIu64
	    "%s", cause, first, last, last > core->commit ? "" : ". Keep this replica, and run");
	if (last > core->commit)
		core_hold(core, REPLICA_CAUSE_CONFLICT, "%s, which may be acknowledged. No backup "
		    "of node %u has them, so keep this replica.", text, core->status.nodeid);
	else
		core_hold_for_backup(core, REPLICA_CAUSE_CONFLICT, text);
}

void
rival_stop(struct core *core, const struct hello *own, const struct hello *log)
{
	const struct overlap overlap = lineage_compare(&own->lineage, &log->lineage);
	const uint64_t shared = own->says.origin == log->says.origin ? overlap.possible
	    : overlap.proven;
	const uint64_t last = core->commit > shared ? core->commit : core->log.end;

	if (shared >= last && (last > 0 || core->start != REPLICA_START_OPERATOR))
		core_stop(core, "The state of this replica belongs to another history than that of "
		    "the others, who lack none of its commands. %s", core->settings.durable
		    ? "Move its directory away, and start it again." : "Start it again.");
	else
		rival_hold(core, rivalry_explain(own, log), least(shared + 1, last), last);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The orderly end of a replica.  It gives up the lead, and serves those that catch up.  Without a
 * directory it then gives up its vote, and leaves when a view does without it.
 */
#include "lib/replica/core/parts.h"

#define SUCCESSOR_PART		3	/* of the time, for a program that starts again */
#define SUCCESSOR_NS_MAX	(60 * SEC_NS)

void
core_close(struct core *core, uint64_t deadline_ns, uint64_t now_ns)
{
	struct closing *close = &core->close;
	const uint64_t time_ns = most(deadline_ns, now_ns) - now_ns;

	if (close->state != CLOSE_NONE)
		return;
	close->state = CLOSE_BEGUN;
	close->deadline_ns = deadline_ns;
	close->hurry_ns = now_ns + time_ns / 2;
	close->linger_ns = least(time_ns / SUCCESSOR_PART, SUCCESSOR_NS_MAX);
	close->heard_ns = now_ns;
	core_resign(core);
	(void) close_tick(core, now_ns);
}

bool
core_has_closed(const struct core *core)
{
	return core->close.state >= CLOSE_DONE;
}

bool
close_is_leaving(const struct core *core)
{
	return core->close.state == CLOSE_LEAVING || core->close.state == CLOSE_LEFT;
}

static replica_closed_t
result_find(struct core *core)
{
	struct voters *set = core->electorate.set;
	const bool votes = voters_find(&set[NEW], core->settings.id) != nullptr;
	bool alone = core->member_count == 1 && core->whole;

	if (core->status.cause == REPLICA_CAUSE_VANISHED)
		return REPLICA_CLOSED_UNKNOWN;
	if (core->settings.durable || core->origin == 0)
		return REPLICA_CLOSED_KEPT;
	for (uint32_t i = 0; i < set[NEW].count; i++)
		alone &= (set[NEW].voter[i].traits & TRAIT_DISK) == 0;
	return alone || (votes && set[NEW].count == 1 && !core->stopped) ? REPLICA_CLOSED_ENDED
	    : REPLICA_CLOSED_UNKNOWN;
}

/* The others have the log, but cannot apply it. */
static bool
lacks_heir(const struct core *core)
{
	return core->view.heirs_failed && core->failed == 0 && !core->settings.durable;
}

/* The others fill all places, but might be no quorum beside an absent voter. */
static bool
is_surplus(const struct core *core)
{
	return close_is_leaving(core) || core->view.is_replaced;
}

static bool
others_catch_up(const struct core *core)
{
	const struct voters *voters = &core->view.electorate.set[NEW];
	bool lag = core->view.newcomers || lacks_heir(core);

	for (uint32_t i = 0; i < voters->count; i++)
		lag |= voters->voter[i].answered && voters->voter[i].seen[SEEN_ACK] == 0;
	return lag;
}

/* In a settled view whose members know of the close.  Returns the end of the wait; 0: now. */
static uint64_t
close_step(struct core *core, uint64_t now_ns)
{
	struct closing *close = &core->close;
	const struct view *view = &core->view;
	const struct voters *voters = &view->electorate.set[NEW];

	if (!view->counts_me) {
		close->result = lacks_heir(core) ? REPLICA_CLOSED_UNKNOWN : REPLICA_CLOSED_KEPT;
		return 0;
	}
	if (close->result == REPLICA_CLOSED_ENDED && !view->deferred) {
		if (core->member_count > view->closer_count)
			return NEVER;
		return close->parted_ns != 0 ? close->parted_ns + close->linger_ns : 0;
	}
	if (others_catch_up(core) && now_ns < close->hurry_ns && close->state == CLOSE_BEGUN)
		return close->hurry_ns;
	if (core->settings.durable && !is_surplus(core))
		return 0;
	/* A directory may name an absent voter of the first release, which needs a majority. */
	if (!voters_all_have(voters, TRAIT_MODERN)) {
		if (voters_are_majority(voters, voters_adopted(voters) - view->votes))
			close->result = REPLICA_CLOSED_KEPT;
		return 0;
	}
	close->state = CLOSE_LEAVING;
	view_ask_round(core);
	return NEVER;
}

uint64_t
close_tick(struct core *core, uint64_t now_ns)
{
	struct closing *close = &core->close;
	const struct view *view = &core->view;
	const uint64_t flags = HELLO_CLOSING | HELLO_DECLINES;
	const bool hands_over = view->active && !core->lease.awaits_notice;
	uint64_t end_ns = close->deadline_ns;

	if (close->state == CLOSE_NONE || core_has_closed(core))
		return NEVER;
	close->result = result_find(core);
	close->is_last = core->member_count == 1
	    || (view->active && core->member_count <= view->closer_count);
	/* A silent daemon ends the wait only if nobody needs the vote or the state. */
	if (close->result == REPLICA_CLOSED_KEPT
	    || (core->member_count == 1 && close->parted_ns == 0))
		end_ns = least(end_ns, close->heard_ns + most(core->lease.length_ns / 4, SEC_NS));
	if (core->stopped || core->member_count == 0 || core->round.refused
	    || (core->origin == 0 && !view->counts_me && !core->round.open))
		end_ns = 0;
	else if (hands_over && (view->said & flags) != flags)
		view_ask_round(core);
	else if (hands_over && view->settled)
		end_ns = least(end_ns, close_step(core, now_ns));
	if (now_ns < end_ns)
		return end_ns;
	close->state = close->state == CLOSE_LEAVING ? CLOSE_LEFT : CLOSE_DONE;
	return NEVER;
}

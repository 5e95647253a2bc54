/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Views.  A view lasts from the end of a round to the next round or change of the members.  Its log
 * is the best one of the round, followed by the commands in the order of the group.  An entry is
 * committed when a majority of the voters has said in this view that it has the entry.
 */
#include "lib/replica/core.h"

#define READY_GRACE_NS	(200 * MS_NS)	/* a program does not notice a round that is shorter */

void
view_end(struct core *core, uint64_t now_ns)
{
	core->view.active = core->view.synced = core->view.votes = false;
	core->offer.want_count = 0;
	core->ready_ns = least(core->ready_ns, now_ns + READY_GRACE_NS);
	log_reset(&core->fetch.live, 0);
}

static bool
voters_have_adopted(const struct voters *voters)
{
	for (uint32_t i = 0; i < voters->count; i++)
		if (voters->voter[i].seen[SEEN_ACK] == 0)
			return false;
	return true;
}

void
view_commit(struct core *core)
{
	struct view *view = &core->view;
	uint64_t reached;

	if (!view->synced)
		return;
	electorate_note(&view->electorate, core->settings.id, SEEN_ACK, core->log.end + 1);
	reached = electorate_reached(&view->electorate, SEEN_ACK);
	if (reached == 0)
		return;
	if (view->electorate.founding && voters_have_adopted(&view->electorate.set[NEW]))
		view->electorate.founding = core->electorate.founding = false;
	if (!view->electorate.founding)
		core->commit = most(core->commit, least(reached - 1, core->log.end));
	/* A majority of the old voters knows the new ones, so every later round finds these. */
	view->electorate.set[OLD].count = core->electorate.set[OLD].count = 0;
	if (view->may_ask_vote && !view->votes)
		core->round_due = true;
	view->may_ask_vote = false;
}

/* The log of this replica is now that of the view. */
void
view_adopt(struct core *core)
{
	core->view.synced = true;
	core->view.votes = voters_find(&core->view.electorate.set[NEW], core->settings.id) != NULL;
	core->view.ack_ns = 0;
	core->log_term = core->round.term;
	electorate_copy(&core->electorate, &core->view.electorate);
	snapshot_drop(core, &core->fetch.snapshot);
	log_reset(&core->fetch.fill, 0);
	requests_rewind(core);
	view_commit(core);
}

static bool
round_has_hello(const struct round *round, uint64_t id)
{
	for (uint32_t i = 0; i < round->hello_count; i++)
		if (round->hello[i]->id == id)
			return true;
	return false;
}

/* A member whose answer came too late has seen the same messages, and takes part all the same. */
void
view_begin(struct core *core, const struct verdict *verdict, uint64_t now_ns)
{
	const struct round *round = &core->round;
	const struct wire_hello *source = &verdict->source->says;
	struct view *view = &core->view;
	const struct hello own = { .id = core->settings.id, .says = {
	    .origin = core->origin, .log_term = core->log_term, .length = core->log.end } };
	const bool synced = election_is_synced(verdict, &own);

	if (!round->joined)
		return;
	if (core->origin != 0 && core->origin != source->origin) {
		core_stop(core, "The other replicas have started again without this one, so its "
		    "state belongs to another history.");
		return;
	}
	if (synced && source->length != core->log.end) {
		core_stop(core, "Another member of the group has answered in the name of this "
		    "replica.");
		return;
	}
	view->origin = verdict->founds ? (round->opener ^ round->term << 1) | 1 : source->origin;
	if (synced || core->origin != 0)
		core->origin = view->origin;
	view->may_ask_vote = !election_voters(round, verdict, &view->electorate) || !synced
	    || !round_has_hello(round, own.id);
	view->active = true;
	view->start = source->length;
	view->ack_ns = NEVER;
	view->flight_count = 0;
	core->restart = false;
	core->why_waiting = WHY_WAITING;
	lease_begin(core, verdict, now_ns);
	if (synced)
		view_adopt(core);
	else
		fetch_begin(core, verdict, now_ns);
}

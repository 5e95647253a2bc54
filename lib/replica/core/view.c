/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Views.  A view lasts from the end of a round to the next round or change of the members.  Its log
 * is the best one of the round, followed by the commands in the order of the group.  An entry is
 * committed when a majority of the voters has said in this view that it has the entry.
 */
#include <inttypes.h>

#include "lib/replica/core/parts.h"
#include "lib/replica/core/suspect.h"

#define READY_GRACE_NS	(200 * MS_NS)	/* a program does not notice a round that is shorter */

void
view_end(struct core *core, uint64_t now_ns)
{
	core->view.active = core->view.synced = core->view.votes = false;
	core->offer.want_count = 0;
	core->offer.awaits_turn = false;
	core->check.state = CHECK_NONE;
	core->check.count = core->check.number = core->check.hash = 0;
	core->ready_ns = least(core->ready_ns, now_ns + READY_GRACE_NS);
}

uint32_t
voters_adopted(const struct voters *voters)
{
	uint32_t weight = 0;

	for (uint32_t i = 0; i < voters->count; i++)
		if (voters->voter[i].seen[SEEN_ACK] != 0)
			weight += voter_weight(voters, &voters->voter[i]);
	return weight;
}

static bool
quorum_has_adopted(const struct voters *voters)
{
	bool has_adopted[REPLICA_COUNT_MAX] = { false };

	for (uint32_t i = 0; i < voters->count; i++)
		has_adopted[i] = voters->voter[i].seen[SEEN_ACK] != 0;
	return voters_are_quorum(voters, voters_adopted(voters),
	    voters_win_tie(voters, has_adopted));
}

static bool
founders_have_adopted(const struct view *view)
{
	const struct voters *voters = &view->electorate.set[NEW];

	return voters_adopted(voters) == voters_total(voters)
	    || (view->lineage.restored != 0 && voters_are_majority(voters, voters_adopted(voters)));
}

void
view_commit(struct core *core)
{
	struct view *view = &core->view;
	struct voters *set = view->electorate.set;
	uint64_t reached;

	electorate_note(&view->electorate, core->settings.id, SEEN_ACK, durable_ack(core));
	view->settled = view->settled || (quorum_has_adopted(&set[NEW])
	    && (set[OLD].count == 0 || quorum_has_adopted(&set[OLD])));
	if (!view->synced || !view->settled)
		return;
	/* A quorum of the old voters knows the new ones, so every later round finds these. */
	core->disk.serial += set[OLD].count != 0;
	voters_clear(&set[OLD]);
	voters_clear(&core->electorate.set[OLD]);
	if (view->electorate.founding) {
		if (!founders_have_adopted(view))
			return;
		view->electorate.founding = core->electorate.founding = false;
		core->disk.serial++;
	}
	core->is_durable = view->electorate.durable_from != 0;
	reached = electorate_reached(&view->electorate, SEEN_ACK);
	if (reached != 0)
		core->commit = most(core->commit,
		    suspect_commit(core, least(reached - 1, core->log.end)));
}

void
view_ask_round(struct core *core)
{
	core->round_due |= !core->view.asked;
	core->view.asked = true;
}

/* Asks for a round if that would improve the voters. */
void
view_tick(struct core *core)
{
	struct view *view = &core->view;
	struct voters *voters = &view->electorate.set[NEW];
	const struct voter *own = voters_find(voters, core->settings.id);

	if (durable_ack(core) == 0 || !view->settled || core->close.state != CLOSE_NONE)
		return;
	if (own == nullptr ? core->restoring == RESTORE_NONE
	    : view->deferred || own->traits != hello_traits(core)
	    || core->skip_untold || view->is_interim
	    || (view->electorate.durable_from == 0 && voters_all_have(voters, TRAIT_DISK)))
		view_ask_round(core);
}

/* The log of this replica is now that of the view. */
void
view_adopt(struct core *core)
{
	core->view.synced = true;
	core->view.votes = voters_find(&core->view.electorate.set[NEW],
	    core->settings.id) != nullptr;
	core->view.ack_ns = 0;
	core->log_term = core->round.term;
	core->vouched = 0;
	core->disk.ack_serial = ++core->disk.serial;
	core->is_durable &= core->view.electorate.durable_from != 0;
	electorate_copy(&core->electorate, &core->view.electorate);
	core->lineage = core->view.lineage;
	core->disk.is_copy &= !core->view.votes;
	fetch_free(core);
	requests_rewind(core);
	node_history_follow(core);
	view_commit(core);
}

/* False: this replica does not fit the log of the view.  It loses only in a round that has counted
 * its answer. */
static bool
history_admits(struct core *core, const struct verdict *verdict, const struct hello *own,
    uint64_t now_ns)
{
	const struct hello *source = verdict->source;
	const bool answered = round_hello(&core->round, own->id) != nullptr;
	const uint64_t pause_ns = core->is_rival ? core->lease.length_ns : 1;

	core->is_rival = !verdict->replaces && !hello_fits(own, source, answered);
	if (core->is_rival && !answered) {
		core->round.again_ns = now_ns + pause_ns;
	} else if (core->is_rival) {
		node_history_concede(core, verdict);
		rival_stop(core, own, source);
	}
	return !core->is_rival;
}

/* The last voter without TRAIT_BY_NODES has just gone. */
static bool
view_is_interim(const struct core *core, const struct verdict *verdict)
{
	const struct voters *last = &election_base(verdict)->electorate.set[NEW];
	const struct voters *next = &core->view.electorate.set[NEW];

	return !voters_all_have(last, TRAIT_BY_NODES) && voters_all_have(next, TRAIT_BY_NODES)
	    && voters_node_count(next) < next->count;
}

/* Of another history all entries count, and a state without any may be that of a backup. */
static bool
view_is_descendant(const struct verdict *verdict, const struct hello *own)
{
	const uint64_t proven = lineage_compare(&own->lineage, &verdict->source->lineage).proven;

	if (hello_is_void(own))
		return true;
	if (verdict->replaces)
		return false;
	if (own->says.origin == verdict->source->says.origin)
		return proven >= own->annex.commit;
	return proven >= most(own->says.length, 1);
}

static void
lineage_inherit(struct core *core, const struct verdict *verdict)
{
	const struct round *round = &core->round;
	struct view *view = &core->view;
	const struct voters *voters = &view->electorate.set[NEW];
	const bool begins = verdict->replaces || verdict->source->says.origin == 0;
	uint64_t id = round->opener + round->term, met = view->start;

	for (uint32_t i = 0; i < round->hello_count; i++) {
		id = (id ^ id >> 32 ^ round->hello[i]->annex.nonce) * WIRE_SUM_STEP;
		met = least(met, round->hello[i]->annex.commit);
	}
	for (uint32_t i = 0; i < voters->count; i++)
		met = voters->voter[i].answered ? met : 0;
	if (!begins)
		view->lineage = verdict->source->lineage;
	if (verdict->founds) {
		view->lineage.restored = election_is_swift(verdict) ? round->term : 0;
		view->lineage.replaced = election_base(verdict)->says.origin;
	}
	if (voters->count >= voters->size)
		view->lineage.met = most(view->lineage.met, met);
	lineage_continue(&view->lineage, begins ? 0 : view->start, id | 1, round->term);
}

/* Notes how the history began, and takes the state that a new one begins with. */
static void
history_enter(struct core *core, const struct verdict *verdict)
{
	const struct round *round = &core->round;
	const bool gives = verdict->source->id == core->settings.id;

	for (uint32_t i = 0; i < round->hello_count; i++)
		if (round->hello[i]->says.origin == core->view.origin
		    && round->hello[i]->preface.start != REPLICA_START_NONE)
			core->start = (replica_start_t) round->hello[i]->preface.start;
	core->restart_ignored |= core->restart != RESTART_NONE && core->origin == 0
	    && !verdict->founds;
	core->restart = RESTART_NONE;
	core->restart_is_forced = false;
	if (verdict->founds || round_count(round, HELLO_FORCED) > 0)
		core->gives_outvoted = round_count(round, HELLO_FORCED) > 0;
	if (!verdict->founds)
		return;
	core->start = round_count(round, HELLO_RESTART | HELLO_REPLACES) > 0
	    ? REPLICA_START_OPERATOR
	    : round_count(round, HELLO_WITNESS) > 0 ? REPLICA_START_LOST
	    : round_count(round, HELLO_SURE) < round->hello_count ? REPLICA_START_UNKNOWN
	    : REPLICA_START_FIRST;
	core->restart_ignored = core->disk.is_stand_in = false;
	if (core->start == REPLICA_START_LOST)
		core_note(core, "An earlier state is LOST, and the replicas begin empty, because "
		    "their option wait_if_lost is off.");
	else if (core->start == REPLICA_START_OPERATOR && !verdict->replaces)
		core_note(core, "A restart continues from position %" PRIu64 " of node %" PRIu64
		    ". Commands that only absent replicas have are dropped.", core->view.start,
		    verdict->source->nodeid);
	if (gives && verdict->replaces) {
		core->backup.index = core->log.end;
		core->backup_is_used = true;
		snapshot_install(core, &core->backup);
		/* The program may refuse the backup, so the store waits for its next snapshot. */
		core->disk.snapshot_due = false;
		core->disk.replaced = core->settings.durable;
	} else if (gives && core->origin == 0
	    && (round->hello_count > 1 || core->settings.durable)) {
		core->restoring = RESTORE_OWN;
		core->offer.state = OFFER_WANTED;
	}
}

static bool
heirs_have_failed(const struct round *round, const struct verdict *verdict)
{
	for (uint32_t i = 0; i < round->hello_count; i++)
		if (election_is_synced(verdict, round->hello[i])
		    && !hello_has(round->hello[i], HELLO_FAILED | HELLO_CLOSING))
			return false;
	return round_count(round, HELLO_FAILED) > 0;
}

/* An absent voter may return with its version. */
static void
members_note(struct core *core, uint64_t now_ns)
{
	struct view *view = &core->view;
	struct voters *voters = &view->electorate.set[NEW];
	uint64_t version = core->settings.version;
	uint32_t backer_weight = 0, stayer_count = 0;
	bool node_has_stayer = false;

	for (uint32_t i = 0; i < voters->count; i++)
		version = least(version, (uint32_t) voters->voter[i].traits);
	for (uint32_t i = 0; i < core->round.hello_count; i++) {
		const struct hello *hello = core->round.hello[i];
		const bool stays = !hello_has(hello, HELLO_CLOSING)
		    && hello_is_among(hello, voters);

		version = least(version, (uint32_t) hello->preface.traits);
		if ((hello->preface.traits & TRAIT_DISK) != 0 && !hello_has(hello, HELLO_STAND_IN))
			backer_weight += voters_weight_of(voters, hello->id);
		stayer_count += stays;
		node_has_stayer |= stays && hello->nodeid == core->status.nodeid;
		if (hello->id == core->settings.id)
			view->said = hello->says.flags;
		else if (hello_has(hello, HELLO_CLOSING))
			core->close.parted_ns = now_ns;
		else
			view->newcomers |= voters_find(voters, hello->id) == nullptr;
	}
	core->disk.is_backed = voters_are_majority(voters, backer_weight);
	view->closer_count = round_count(&core->round, HELLO_CLOSING);
	view->is_replaced = voters->weighted_nodes != 0 ? node_has_stayer
	    : stayer_count >= voters->size;
	core->lowest_version = (uint32_t) version;
}

/* A member whose answer came too late has seen the same messages, and takes part all the same. */
void
view_begin(struct core *core, const struct verdict *verdict, uint64_t now_ns)
{
	const struct round *round = &core->round;
	const struct wire_hello *source = &verdict->source->says;
	struct view *view = &core->view;
	const bool foreign = core->origin != 0
	    && (core->origin != source->origin || verdict->replaces);
	struct hello own;
	bool synced;

	if (!round->joined)
		return;
	hello_own(core, &own);
	synced = election_is_synced(verdict, &own);
	*view = (struct view) { .start = source->length, .ack_ns = NEVER,
	    .origin = verdict->founds ? (round->opener ^ round->term << 1) | 1 : source->origin };
	view->deferred = !election_voters(round, verdict, &view->electorate);
	view->counts_me = voters_find(&view->electorate.set[NEW], own.id) != nullptr
	    || voters_find(&view->electorate.set[OLD], own.id) != nullptr;
	view->is_interim = view_is_interim(core, verdict);
	view->is_descendant = view_is_descendant(verdict, &own);
	if (!history_admits(core, verdict, &own, now_ns)
	    || !node_history_admits(core, verdict, now_ns))
		return;
	if (synced && (source->length != core->log.end
	    || (verdict->replaces && core->backup.data == nullptr))) {
		core_stop(core, "Another member of the group has answered with the id of this "
		    "replica.");
		return;
	}
	lineage_inherit(core, verdict);
	rivals_note(core, verdict);
	check_begin(core, verdict, &own);
	health_begin(core, now_ns);
	members_note(core, now_ns);
	view->heirs_failed = heirs_have_failed(round, verdict);
	history_enter(core, verdict);
	if ((view->said & HELLO_REPLACES) != 0 && round->hello_count >= core->member_count)
		snapshot_drop(core, &core->backup);
	core->round_due |= core->backup.data != nullptr;
	core->skip_untold &= view->said == 0;
	if (!foreign)
		skips_gather(core, verdict);
	if (synced || (core->origin != 0 && !foreign))
		core->origin = view->origin;
	core->ready_index = least(core->ready_index, view->start);
	core->close.heard_ns = now_ns;
	view->active = true;
	status_explain(core, verdict);
	lease_begin(core, verdict, &own, now_ns);
	if (synced)
		view_adopt(core);
	else
		fetch_begin(core, verdict, now_ns);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Chooses the histories of SIM_MISSED.  In each event some nodes are off or cut off while the
 * others load a new file.  They return with the old one, and further faults and commands follow.
 * At last the administrator gives all nodes the new file.
 *
 * With SIM_MISSED=added the votes are unequal, and the absent nodes miss the addition of one or two
 * nodes.  They rejoin while those are off, so both groups later compete for the other members.
 */
#include "test/sim/quorum/everyday.h"

#define EVENT_SECONDS	10u	/* --seconds gives one event for each of these */
#define TRIES_MAX	20u

struct change {
	uint32_t absent;		/* the hosts that miss it */
	uint32_t added, deleted;	/* sets of hosts */
	uint32_t voter, votes;		/* This host gets so many votes; 0: all keep theirs. */
};

static uint32_t
one_of(struct sim *sim, uint32_t hosts)
{
	for (uint64_t n = dice(&sim->chance, 1, (uint64_t) __builtin_popcount(hosts)); n > 1; n--)
		hosts &= hosts - 1;
	return (uint32_t) __builtin_ctz(hosts);
}

/* The result is not empty. */
static uint32_t
some_of(struct sim *sim, uint32_t hosts)
{
	const uint32_t one = 1u << one_of(sim, hosts);

	return one | (hosts & (uint32_t) prng_u64(&sim->chance));
}

static void
order(struct sim *sim, enum act_kind kind, uint32_t host, uint32_t value)
{
	day_act(sim, &(struct act) { .kind = kind, .host = host, .value = value });
}

static void
file_copy(struct sim *sim, uint32_t hosts)
{
	day_act(sim, &(struct act) { .kind = ACT_DAY_COPY, .hosts = hosts });
}

/* Outlasts all leases, refusals and votes of devices. */
static void
settle(struct sim *sim)
{
	const struct day *day = day_of(sim);

	play_for(sim, day->file[day->file_count - 1].tolerance_ns + 2 * DAY_REPAIR_NS
	    + 2 * day->device_ns);
	/* The checker would wait for a device that has no witness. */
	EACH_HOST(i, day->all) {
		if (day->node[i].witness_cut)
			return;
	}
	play_out(sim);
}

/* --- the change --- */

static bool
keeps_quorum(const struct day *day, const struct change *change)
{
	const uint32_t present = day->listed & ~change->absent & ~change->deleted;
	struct day next = *day;

	next.listed = next.listed_before = day->listed ^ change->added ^ change->deleted;
	if (change->votes != 0)
		next.node[change->voter].votes = change->votes;
	return day_holds(day, present, /* device= */ true)
	    && day_holds(&next, present | change->added, /* device= */ true);
}

/* A device, a witness and two_node depend on the nodes and their votes.  The first host stays,
 * because it breaks ties. */
static struct change
change_draw(struct sim *sim)
{
	const struct day *day = day_of(sim);
	const bool is_complete = day->listed == day->all;
	struct prng *prng = &sim->chance;
	struct change change = { .absent = 0 };

	if (day->device_ns == 0 && sim->node_count > 2) {
		if (dice_ppm(prng, 800000))
			change.added = day->all & ~day->listed;
		if ((is_complete || change.added != 0) && dice_ppm(prng, 650000))
			change.deleted = 1u << one_of(sim, day->listed & ~1u);
		change.voter = one_of(sim, day->listed);
		change.votes = dice_ppm(prng, 300000) ? (uint32_t) dice(prng, 1, 3) : 0;
	}
	for (uint32_t tries = 0; tries < TRIES_MAX; tries++) {
		change.absent = some_of(sim, day->listed & ~change.deleted);
		if (keeps_quorum(day, &change))
			return change;
	}
	change.absent = 0;
	return keeps_quorum(day, &change) ? change : (struct change) { .absent = 0 };
}

/* Returns when these hosts use the newest file and have stored its voters. */
static void
file_load(struct sim *sim, uint32_t hosts)
{
	for (uint32_t tries = 0; tries < TRIES_MAX && sim->check.failed == 0; tries++) {
		const uint32_t behind = hosts & day_hosts_behind(sim);
		bool is_storing = false;

		if (behind != 0)
			order(sim, ACT_DAY_RELOAD, one_of(sim, behind), 0);
		play_for(sim, DAY_REPAIR_NS);
		EACH_HOST(i, hosts)
			is_storing |= cpg_node_of(sim, i)->disk.due_ns != 0;
		if (behind == 0 && !is_storing)
			return;
	}
	judge_fail(sim, C17_PROGRESS, "the hosts %x do not take the new file",
	    hosts & day_hosts_behind(sim));
}

static void
absence_begin(struct sim *sim, uint32_t hosts)
{
	struct prng *prng = &sim->chance;

	/* This comes first, because the checker takes a half with a witness to have won at once. */
	later(sim, 0, ACT_DAY_LOSE_WITNESS, hosts, 0);
	if (hosts != 0 && dice_ppm(prng, 500000))
		end_later(sim, 0, some_of(sim, hosts));
	if (dice_ppm(prng, 500000))
		later(sim, 0, ACT_DAY_ISOLATE, hosts, 0);
	else
		later(sim, 0, ACT_DAY_ISLAND, hosts, ++day_of(sim)->island_last);
}

static void
absence_end(struct sim *sim, uint64_t span_ns, uint32_t hosts)
{
	later(sim, span_ns, ACT_DAY_ISLAND, hosts, 0);
	later(sim, span_ns, ACT_DAY_REACH_WITNESS, hosts, 0);
	later(sim, span_ns, ACT_DAY_START, hosts, HOST_INTACT);
}

static void
change_make(struct sim *sim, const struct change *change)
{
	const struct day *day = day_of(sim);

	end_later(sim, 0, change->deleted);
	absence_begin(sim, change->absent);
	settle(sim);
	EACH_HOST(i, change->added)
		order(sim, ACT_DAY_ADD, i, 0);
	EACH_HOST(i, change->deleted)
		order(sim, ACT_DAY_DELETE, i, 0);
	if (change->votes != 0)
		order(sim, ACT_DAY_VOTES, change->voter, change->votes);
	order(sim, ACT_DAY_EDIT, 0, day->file[0].token_ms);
	file_copy(sim, day->listed & ~change->absent);
	later(sim, 0, ACT_DAY_START, change->added, HOST_INTACT);
	play_for(sim, dice(&sim->chance, MS_NS, SEC_NS));
	file_load(sim, day->listed & ~change->absent);
	order(sim, ACT_DAY_LIST_DONE, 0, 0);
	play_for(sim, 2 * DAY_REPAIR_NS);
}

/* --- what follows --- */

/* The administrator may force quorum only when the other nodes are off, or still refuse this one.
 * The checker knows no forced voters, so the event ends then. */
static void
force_try(struct sim *sim, uint32_t host)
{
	const struct day *day = day_of(sim);

	if (cpg_node_of(sim, host)->refusals.version == 0)
		return;
	settle(sim);
	if (sim->now_ns < cpg_node_of(sim, host)->refusals.last_ns + SEC_NS)
		order(sim, ACT_DAY_FORCE, host, 0);
	play_for(sim, 2 * DAY_REPAIR_NS);
	later(sim, 0, ACT_DAY_POWER_OFF, day->listed & ~day->node[host].seen.members, 0);
	settle(sim);
	order(sim, ACT_DAY_FORCE, host, 0);
	play_for(sim, 2 * DAY_REPAIR_NS);
}

static void
fault_begin(struct sim *sim, uint32_t older)
{
	struct day *day = day_of(sim);
	const uint32_t newer = day->listed & ~older, some = some_of(sim, day->listed);

	switch (prng_below(&sim->chance, 8)) {
	case 0:
		later(sim, 0, ACT_DAY_POWER_OFF, newer, 0);
		break;
	case 1:
		end_later(sim, 0, newer);
		break;
	case 2:
		end_later(sim, 0, some);
		break;
	case 3:
		absence_begin(sim, some);
		settle(sim);
		break;
	case 4:
		end_later(sim, 0, some);
		later(sim, SEC_NS, ACT_DAY_START, some, HOST_INTACT);
		break;
	case 5:
		file_copy(sim, some_of(sim, older));
		break;
	default:
		absence_end(sim, 0, some);
	}
}

static void
return_play(struct sim *sim, const struct change *change)
{
	struct prng *prng = &sim->chance;

	if (change->added != 0 && dice_ppm(prng, 400000)) {
		end_later(sim, 0, change->added);
		settle(sim);
	}
	EACH_HOST(i, change->absent)
		absence_end(sim, dice_scaled(prng, MS_NS, SEC_NS), 1u << i);
	for (uint64_t left = dice(prng, 0, 4); left > 0; left--) {
		if (dice_ppm(prng, 300000))
			play_for(sim, dice_scaled(prng, MS_NS, 3 * SEC_NS));
		else
			settle(sim);
		fault_begin(sim, change->absent);
	}
	settle(sim);
	if (dice_ppm(prng, 500000))
		force_try(sim, one_of(sim, change->absent));
}

void
missed_run(struct sim *sim)
{
	const struct day *day = day_of(sim);

	for (uint64_t s = 0; s < sim->options.seconds; s += EVENT_SECONDS) {
		const struct change change = change_draw(sim);

		if (sim->check.failed != 0 || day->file_count == FILES_MAX)
			break;
		change_make(sim, &change);
		if (change.absent != 0)
			return_play(sim, &change);
		file_copy(sim, day->listed);
		absence_end(sim, 0, day->listed);
		file_load(sim, day->listed);
		settle(sim);
	}
	if (sim->check.failed == 0)
		order(sim, ACT_DAY_END, 0, 0);
}

/* --- SIM_MISSED=added --- */

/* Deletes up to two hosts, which the event then adds again. */
static void
list_shorten(struct sim *sim)
{
	const struct day *day = day_of(sim);
	uint64_t left = dice(&sim->chance, 1, 2);

	for (uint32_t tries = 0; tries < TRIES_MAX && left > 0; tries++) {
		const struct change change = { .deleted = 1u << one_of(sim, day->listed & ~1u) };

		if (__builtin_popcount(day->listed) <= 2 || !keeps_quorum(day, &change))
			continue;
		change_make(sim, &change);
		left--;
	}
}

static struct change
addition_draw(struct sim *sim)
{
	const struct day *day = day_of(sim);
	struct change change = { .added = day->all & ~day->listed };

	for (uint32_t tries = 0; tries < TRIES_MAX; tries++) {
		change.absent = some_of(sim, day->listed & ~1u);
		if (keeps_quorum(day, &change))
			return change;
	}
	change.absent = 0;
	return change;
}

/* Outlasts the limit of refusals_look(). */
static void
rivals_settle(struct sim *sim)
{
	settle(sim);
	play_for(sim, DAY_REPAIR_NS);
}

/* Each round takes some hosts away, and brings some back.  Hosts with the older file are only cut
 * off, because they would be refused after a restart. */
static void
rivals_play(struct sim *sim, const struct change *change)
{
	const struct day *day = day_of(sim);
	struct prng *prng = &sim->chance;

	for (uint64_t left = dice(prng, 1, 3); left > 0; left--) {
		const uint32_t lost = some_of(sim, day->listed & ~change->added);
		const uint32_t ended = dice_ppm(prng, 500000) ? lost & ~change->absent : 0;

		absence_end(sim, dice_scaled(prng, MS_NS, 6 * SEC_NS), change->added);
		end_later(sim, 0, ended);
		later(sim, 0, ACT_DAY_ISOLATE, lost & ~ended, 0);
		rivals_settle(sim);
		absence_end(sim, 0, some_of(sim, lost));
		rivals_settle(sim);
	}
}

void
added_run(struct sim *sim)
{
	const struct day *day = day_of(sim);
	struct change change;

	list_shorten(sim);
	change = addition_draw(sim);
	change_make(sim, &change);
	settle(sim);
	end_later(sim, 0, change.added);
	settle(sim);
	absence_end(sim, 0, change.absent);
	settle(sim);
	rivals_play(sim, &change);
	file_copy(sim, day->listed);
	absence_end(sim, 0, day->listed);
	file_load(sim, day->listed);
	settle(sim);
	if (sim->check.failed == 0)
		order(sim, ACT_DAY_END, 0, 0);
}

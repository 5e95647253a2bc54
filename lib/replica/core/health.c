/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Disks and programs that hang, and the turns for snapshots.  Each replica tells the others of its
 * health.  A claim to the turn is part of that, and the order of the group ranks the claims.
 */
#include "lib/replica/core/parts.h"

#define LOOK_NS		SEC_NS
#define DISK_HANG_NS	(5 * SEC_NS)
#define PROGRAM_HANG_NS	(10 * SEC_NS)
#define PROBE_NS	(3 * SEC_NS)	/* between two wake-ups of a leader's program */
#define PROBE_LEASES	2
#define DISPATCH_NS	(2 * SEC_NS)	/* then the status reports a missing dispatch */
#define SWITCH_NS_MAX	SEC_NS		/* for an asker to turn to another donor */

/* A thread that may never end must not keep the others from their compactions. */
static uint64_t
claims_find(const struct core *core)
{
	if (offer_thread_is_overdue(core))
		return 0;
	if (core->offer.state == OFFER_WANTED || core->offer.state == OFFER_MAKING
	    || core->disk.compaction == COMPACTION_RUNS)
		return HEALTH_CLAIMS | HEALTH_HAS_TURN;
	return core->offer.awaits_turn || core->disk.compaction == COMPACTION_WAITS
	    ? HEALTH_CLAIMS : 0;
}

static bool
has_lasted(const struct health *health, uint64_t begin_ns, uint64_t limit_ns)
{
	return begin_ns != 0 && health->look_ns >= most(begin_ns, health->awake_ns) + limit_ns;
}

uint64_t
health_flags(const struct core *core)
{
	const struct health *health = &core->health;
	const bool offers = core->offer.state == OFFER_MADE && !core->offer.snapshot.failed
	    && core->failed == 0;
	const uint64_t limit_ns = health->in_changed ? PROGRAM_HANG_NS : DISPATCH_NS;

	return health->hangs | claims_find(core) | (core->failed != 0 ? HEALTH_FAILED : 0)
	    | (offers ? HEALTH_OFFERS : 0) | (core->offer.in_callback ? HEALTH_IN_SNAPSHOT : 0)
	    | (has_lasted(health, health->due_ns, limit_ns) ? HEALTH_NO_DISPATCH : 0);
}

/* A program that returns after the timeout may just dispatch rarely, and could then never use the
 * lead.  So it gets twice as long as it took, until it answers promptly again. */
void
health_dispatched(struct core *core)
{
	struct health *health = &core->health;
	const uint64_t took_ns = health->look_ns - health->probe_ns;

	health->due_ns = 0;
	if (health->probe_ns == 0)
		return;
	if (health->unresponsive)
		health->patience_ns = 2 * took_ns;
	else if (took_ns < LOOK_NS)
		health->patience_ns = 0;
	health->unresponsive = false;
	health->probe_ns = 0;
	health->next_probe_ns = health->look_ns + PROBE_NS;
}

/* An idle program has no jobs that would show a hang.  Beats call this often enough. */
static void
program_probe(struct core *core, uint64_t now_ns)
{
	struct health *health = &core->health;
	const uint64_t usual_ns = most(PROGRAM_HANG_NS, PROBE_LEASES * core->settings.lease_ns);
	const uint64_t limit_ns = most(usual_ns, health->patience_ns);
	const bool is_watched = core->lease.until_ns > now_ns || health->patience_ns != 0;

	if (is_watched && health->probe_ns == 0 && now_ns >= health->next_probe_ns)
		health->probe_ns = now_ns;
	health->unresponsive = has_lasted(health, health->probe_ns, limit_ns);
}

/* Notes since when a snapshot or restore has waited for the program to dispatch.  Time that it
 * waits for the store or for other work on the state does not count. */
static void
dispatch_watch(struct core *core, uint64_t now_ns)
{
	const bool is_wanted = core->restoring == RESTORE_DUE || core->offer.state == OFFER_WANTED;
	const bool is_busy = core->applying > 0 || core->offer.in_callback
	    || core->restoring == RESTORE_RUNS || core->check.state == CHECK_MAKING
	    || state_is_pinned(core);

	if (!is_wanted || is_busy || core->disk.snapshot_due)
		core->health.due_ns = 0;
	else if (core->health.due_ns == 0)
		core->health.due_ns = now_ns;
}

/* A pause of the whole process is no fault of the disk or of a callback. */
uint64_t
health_tick(struct core *core, uint64_t now_ns)
{
	struct health *health = &core->health;

	if (now_ns > health->look_ns + 3 * LOOK_NS && health->hangs == 0)
		health->awake_ns = now_ns;
	health->look_ns = now_ns;
	health->hangs = has_lasted(health, core->disk.write_ns, DISK_HANG_NS) ? HEALTH_DISK_HANGS
	    : 0;
	program_probe(core, now_ns);
	dispatch_watch(core, now_ns);
	if (health->unresponsive || has_lasted(health, core->lease.busy_ns, PROGRAM_HANG_NS))
		health->hangs |= HEALTH_PROGRAM_HANGS;
	/* After a skip or a restore, the store writes nothing until it has a snapshot. */
	if (core->disk.replaced
	    && (core->offer.has_failed || health->hangs != 0 || offer_thread_is_overdue(core)))
		health->hangs |= HEALTH_NO_SYNC;
	if (core->disk.write_ns == 0 && core->lease.busy_ns == 0 && health->probe_ns == 0
	    && health->due_ns == 0)
		return NEVER;
	return now_ns + LOOK_NS;
}

void
health_deliver(struct core *core, uint64_t sender, uint64_t flags, uint64_t now_ns)
{
	struct voter *voter = voters_find(&core->view.electorate.set[NEW], sender);

	if (voter == nullptr)
		return;
	if (sender != core->settings.id && (flags & ~voter->health & HEALTH_OFFERS) != 0)
		core->health.offered_ns = now_ns;
	voter->health = flags;
	if ((flags & HEALTH_CLAIMS) == 0)
		voter->claim = 0;
	else if (voter->claim == 0)
		voter->claim = ++core->health.claim_count;
}

void
health_begin(struct core *core, uint64_t now_ns)
{
	const struct hello *own = round_hello(&core->round, core->settings.id);

	core->health.view_ns = now_ns;
	core->health.late_ns = core->round.hello_count < core->member_count
	    ? now_ns + core->lease.length_ns : 0;
	core->health.told = own != nullptr ? own->annex.health : 0;
	for (uint32_t i = 0; i < core->round.hello_count; i++)
		health_deliver(core, core->round.hello[i]->id, core->round.hello[i]->annex.health,
		    now_ns);
}

uint8_t *
health_output(struct core *core, struct wire_head *head, uint8_t *at)
{
	const struct wire_note note = { NOTE_HEALTH, .value = health_flags(core) };

	if (note.value == core->health.told)
		return nullptr;
	core->health.told = note.value;
	head->type = WIRE_ACK;
	return wire_put(at, &note, sizeof note);
}

static bool
voter_is_heard(const struct core *core, const struct voter *voter, uint64_t now_ns)
{
	const uint64_t heard_ns = most(voter->seen[SEEN_TIME],
	    voter->answered ? core->health.view_ns : 0);

	return heard_ns != 0 && now_ns < heard_ns + core->lease.length_ns;
}

const struct voter *
health_find(const struct core *core, uint64_t flags)
{
	const struct voters *voters = &core->view.electorate.set[NEW];

	for (uint32_t i = 0; i < voters->count && core->view.active; i++)
		if ((voters->voter[i].health & flags) != 0)
			return &voters->voter[i];
	return nullptr;
}

const struct voter *
health_offerer(const struct core *core, uint64_t now_ns)
{
	const struct voters *voters = &core->view.electorate.set[NEW];

	for (const struct voter *v = voters->voter; v < voters->voter + voters->count; v++) {
		const bool has_log = v->seen[SEEN_ACK] != 0 && v->id != core->settings.id;

		if ((v->health & HEALTH_OFFERS) != 0 && has_log && voter_is_heard(core, v, now_ns))
			return v;
	}
	return nullptr;
}

bool
health_askers_may_switch(const struct core *core, uint64_t now_ns)
{
	const uint64_t switch_ns = least(core->lease.length_ns, SWITCH_NS_MAX);

	return now_ns < core->health.offered_ns + switch_ns
	    && health_offerer(core, now_ns) != nullptr;
}

const struct voter *
health_blocker(const struct core *core, uint64_t now_ns)
{
	const uint64_t flags = HEALTH_DISK_HANGS | HEALTH_NO_SYNC;
	const struct voters *voters = &core->view.electorate.set[NEW];
	const struct voter *slow = health_find(core, flags);
	uint32_t count = 0;

	for (const struct voter *v = voters->voter; slow && v < voters->voter + voters->count; v++)
		if ((v->health & flags) == 0 && voter_is_heard(core, v, now_ns))
			count += voter_weight(voters, v);
	return voters_are_majority(voters, count) ? nullptr : slow;
}

/* A snapshot without a child process may stop this program for good.  So it begins beside another
 * one only while a further replica works. */
bool
health_has_turn(struct core *core, bool can_wait, uint64_t now_ns)
{
	struct voters *voters = &core->view.electorate.set[NEW];
	const struct voter *own = voters_find(voters, core->settings.id);
	bool is_first = true, has_spare = false;

	if (!core->view.active)
		return core->disk.rotten && (core->round.refused || core->member_count == 0);
	if (own == nullptr)
		return true;
	if (own->claim == 0)
		return false;
	for (const struct voter *v = voters->voter; v < voters->voter + voters->count; v++) {
		const bool ahead = v->claim != 0
		    && (v->claim < own->claim || (v->health & HEALTH_HAS_TURN) != 0);
		const bool works = (v->health & (HEALTH_PROGRAM_HANGS | HEALTH_FAILED)) == 0;

		if (v == own || !voter_is_heard(core, v, now_ns)) {
			is_first &= v == own || now_ns >= core->health.late_ns;
			continue;
		}
		if (ahead && can_wait && works && (v->health & HEALTH_DISK_HANGS) == 0)
			return false;
		is_first &= !ahead;
		has_spare |= !ahead && works && v->seen[SEEN_ACK] != 0;
	}
	return is_first || has_spare || core->offer.forks;
}

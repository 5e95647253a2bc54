/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The leader.  It sends beats with the time of its own clock.  Who sees a beat promises to let no
 * other replica lead for the length of the lease, and echoes the time.  So the leader may lead for
 * that length from the time that a majority has echoed.  promises.c hands them on.
 */
#include "lib/replica/core/parts.h"
#include "lib/replica/core/suspect.h"

#define BEATS_PER_LEASE	4
#define BEAT_RARE_NS	(SEC_NS / 2)	/* from this interval on, up to twice as many are sent */
#define DRIFT_SHARE	64	/* the leader stops earlier by this part, because clocks differ */
#define STALL_LEASES	2	/* so long may commands wait without the end of a job */

static bool
is_ineligible(const struct core *core)
{
	return core->lease.resigns || core->lease.stalled || core->close.state != CLOSE_NONE
	    || core->failed != 0 || core->backlog.declines || suspect_waits(core)
	    || core->is_outvoted;
}

/* A round that chose another leader before the release would make that wait for the whole lease.
 * In a new history all replicas restore, so none of them would be a better leader. */
bool
lease_is_declined(const struct core *core)
{
	const bool restores = core->restoring != RESTORE_NONE && !core->electorate.founding;

	if (core->lease.awaits_notice)
		return false;
	return is_ineligible(core) || core->health.unresponsive || restores;
}

static bool
may_lead(const struct core *core)
{
	if (core->lease.awaits_notice || is_ineligible(core))
		return false;
	/* Programs that dispatch only for their own commands would otherwise have no leader. */
	return !core->health.unresponsive || core->lease.vacant;
}

/* Only a program that steps down gives up the deadlines that it has read. */
static void
lease_release(struct core *core)
{
	struct lease *lease = &core->lease;

	if (!lease->awaits_notice)
		return;
	assert(lease->until_ns == 0);
	lease->awaits_notice = false;
	lease->given_ns = 0;
	if (lease_has_ended(core))
		core->disk.serial++;
}

bool
lease_has_ended(const struct core *core)
{
	return core->close.state != CLOSE_NONE && core->lease.given_ns == 0 && !core->stopped
	    && !core->disk.may_have_led;
}

void
core_notice_waive(struct core *core)
{
	core->lease.notice = NOTICE_NONE;
	lease_release(core);
}

void
core_notice_cancel(struct core *core)
{
	assert(core->close.state != CLOSE_NONE && core->lease.until_ns == 0);
	core->lease.awaits_notice = false;
}

bool
lease_notice_is_due(const struct core *core)
{
	return core->lease.notice == NOTICE_OWED && core->status.leader_until_ns == 0;
}

void
lease_notice_begin(struct core *core)
{
	if (lease_notice_is_due(core))
		core->lease.notice = NOTICE_RUNS;
}

void
lease_notice_end(struct core *core)
{
	if (core->lease.notice == NOTICE_RUNS)
		core_notice_waive(core);
}

void
core_resign(struct core *core)
{
	struct lease *lease = &core->lease;

	lease->resigns = lease->holder == core->settings.id;
	lease->until_ns = lease->ask_ns = 0;
	lease->awaits_notice = true;
	if (lease->notice == NOTICE_NONE)
		lease_release(core);
}

/* A leader that opens a round is alive.  Its answer may have a release, which no later round could
 * make up for. */
uint64_t
lease_answer_deadline_ns(struct core *core, uint32_t nodeid, uint64_t now_ns)
{
	const struct lease *lease = &core->lease;
	const struct voter *leader = voters_find(&core->view.electorate.set[NEW], lease->holder);

	if (!core->view.active)
		return 0;
	if (leader == nullptr || leader->nodeid != nodeid)
		return 0;
	return least(lease->holder_ns, now_ns + least(lease->length_ns / BEATS_PER_LEASE, SEC_NS));
}

static bool
hello_may_lead(const struct verdict *verdict, const struct hello *hello)
{
	return hello != nullptr && election_is_synced(verdict, hello)
	    && !hello_has(hello, HELLO_DECLINES);
}

/* The leader stays if it has answered and has the log.  NULL: all decline. */
static const struct hello *
leader_choose(const struct round *round, const struct verdict *verdict)
{
	const struct hello *hello = round_hello(round, verdict->source->says.holder);

	/* A replica that has come back from its disk knows no leader. */
	for (uint32_t i = 0; i < round->hello_count && hello == nullptr; i++)
		if (round->hello[i]->says.holder == round->hello[i]->id)
			hello = round->hello[i];
	if (!hello_may_lead(verdict, hello))
		hello = verdict->source;
	for (uint32_t i = 0; i < round->hello_count && !hello_may_lead(verdict, hello); i++)
		hello = round->hello[i];
	return hello_may_lead(verdict, hello) ? hello : nullptr;
}

void
lease_begin(struct core *core, const struct verdict *verdict, const struct hello *own,
    uint64_t now_ns)
{
	const struct round *round = &core->round;
	struct lease *lease = &core->lease;
	const uint64_t last_holder = lease->holder;
	const struct hello *leader = leader_choose(round, verdict);

	lease->vacant = leader == nullptr;
	lease->holder = lease->vacant ? verdict->source->id : leader->id;
	lease->is_idle = lease->vacant && hello_has(verdict->source, HELLO_CLOSING)
	    && hello_has(verdict->source, HELLO_RELEASES);
	lease->resigns &= lease->holder == core->settings.id
	    && (core->view.said & HELLO_DECLINES) == 0;
	lease->echo = lease->beat_ns = 0;
	lease->silent_ns = now_ns + lease->length_ns;
	promises_inherit(core, verdict, own, last_holder, now_ns);
	if (lease->holder != last_holder)
		lease->leader_nodeid = 0;
	if (lease->holder != core->settings.id)
		lease->until_ns = 0;
	durable_lease(core, now_ns);
}

void
lease_deliver(struct core *core, uint64_t sender, uint32_t nodeid, const struct wire_beat *beat,
    uint64_t now_ns)
{
	struct lease *lease = &core->lease;

	if (sender != lease->holder)
		return;
	lease->length_ns = beat->lease_ns;
	lease->silent_ns = now_ns + beat->lease_ns;
	if (!lease->is_idle)
		lease->holder_ns = most(lease->holder_ns, lease->silent_ns);
	lease->echo = beat->time_ns;
	lease->leader_nodeid = beat->term != 0 ? nodeid : 0;
	lease->term = most(lease->term, beat->term);
	durable_lease(core, now_ns);
	/* Only the leader counts echoes, so it need not send its own. */
	if (sender == core->settings.id && durable_ack(core) != 0)
		electorate_note(&core->view.electorate, sender, SEEN_ECHO, lease->echo);
	else
		core->view.ack_ns = 0;
}

/* Beats are due at multiples of their interval.  So the leaders of one node send at the same
 * moment, and the token of the ring rests in between.  A replica that closes takes a quarter of a
 * long lease without a message for a frozen daemon. */
static uint64_t
beat_next_ns(const struct core *core, uint64_t now_ns)
{
	const uint64_t usual_ns = core->settings.lease_ns / BEATS_PER_LEASE;
	const uint64_t interval_ns = least(usual_ns, most(usual_ns / 2, BEAT_RARE_NS));

	return now_ns - now_ns % interval_ns + interval_ns;
}

/* A new leader has applied all commands of earlier views.  Its term lasts as long as its lease. */
static void
lease_renew(struct core *core, uint64_t now_ns)
{
	struct lease *lease = &core->lease;
	const uint64_t length_ns = core->settings.lease_ns;
	const uint64_t echo = electorate_reached(&core->view.electorate, SEEN_ECHO);
	const uint64_t until_ns = echo + length_ns - length_ns / DRIFT_SHARE;

	if (echo == 0 || until_ns <= now_ns || core->view.electorate.founding
	    || !may_lead(core) || core->backlog.yields)
		return;
	if (lease->until_ns <= now_ns) {
		if (now_ns < promises_end_ns(lease) || core->restoring != RESTORE_NONE
		    || core->applied < core->view.start + core->applying)
			return;
		lease->term = core->round.term;
		lease->beat_ns = 0;
	}
	lease->until_ns = most(lease->until_ns, until_ns);
	lease->given_ns = most(lease->given_ns, until_ns);
	lease->notice = NOTICE_OWED;
}

/* A replica that closes needs the rest of its time to hand over its vote.  It then declines the
 * lead without a release, and the others wait for the lease. */
static uint64_t
notice_deadline_ns(const struct core *core)
{
	if (!core->lease.awaits_notice)
		return NEVER;
	if (core->close.state != CLOSE_NONE)
		return least(core->lease.given_ns, core->close.hurry_ns);
	return core->lease.given_ns;
}

/* Beats call it often enough.  It asks for a round if that would bring a better leader. */
static void
leader_watch(struct core *core, uint64_t now_ns)
{
	struct lease *lease = &core->lease;

	if (core->applying == 0 && (core->applied == core->commit || core->failed != 0)
	    && !core->offer.in_callback && core->check.state != CHECK_MAKING)
		lease->busy_ns = 0;
	else if (lease->busy_ns == 0)
		lease->busy_ns = now_ns;
	/* All replicas compute a digest at the same time, so none would be a better leader. */
	lease->stalled = lease->busy_ns != 0 && core->check.state != CHECK_MAKING
	    && now_ns >= lease->busy_ns + STALL_LEASES * core->settings.lease_ns;
	if (now_ns >= notice_deadline_ns(core))
		lease->awaits_notice = false;
	if (!may_lead(core))
		lease->until_ns = 0;
	if (lease->awaits_notice)
		return;
	/* A new history needs no leader yet, and another round could undo a restore. */
	if (!core->view.synced || core->view.electorate.founding || now_ns < lease->ask_ns
	    || core->close.state != CLOSE_NONE)
		return;
	if (lease->vacant ? !lease_is_declined(core) || lease->resigns
	    : lease->holder == core->settings.id && lease_is_declined(core)) {
		lease->ask_ns = now_ns + core->settings.lease_ns;
		view_ask_round(core);
	}
}

static uint64_t
beats_tick(struct core *core, uint64_t now_ns)
{
	struct lease *lease = &core->lease;

	if (!core->view.active)
		return NEVER;
	if (lease->holder == core->settings.id) {
		lease_renew(core, now_ns);
		return least(lease->beat_ns > now_ns ? lease->beat_ns : beat_next_ns(core, now_ns),
		    promises_end_ns(lease) > now_ns ? promises_end_ns(lease) : NEVER);
	}
	if (now_ns >= lease->silent_ns) {
		core->round_due = true;
		lease->silent_ns = NEVER;
		lease->leader_nodeid = 0;
	}
	return lease->silent_ns;
}

uint64_t
lease_tick(struct core *core, uint64_t now_ns)
{
	leader_watch(core, now_ns);
	return least(beats_tick(core, now_ns), notice_deadline_ns(core));
}

uint8_t *
lease_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns)
{
	struct lease *lease = &core->lease;
	const struct wire_beat beat = { .time_ns = now_ns, .lease_ns = core->settings.lease_ns,
	    .term = lease->until_ns > now_ns ? lease->term : 0 };

	if (lease->holder != core->settings.id || now_ns < lease->beat_ns)
		return nullptr;
	lease->beat_ns = beat_next_ns(core, now_ns);
	head->type = WIRE_BEAT;
	return wire_put(at, &beat, sizeof beat);
}

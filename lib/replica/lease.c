/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The leader.  It sends beats with the time of its own clock.  Who sees a beat promises to let no
 * other replica lead for the length of the lease, and echoes the time.  So the leader may lead for
 * that length from the time that a majority has echoed.  Rounds hand the promises on.
 */
#include "lib/replica/core.h"

#define BEATS_PER_LEASE	8
#define DRIFT_SHARE	64	/* the leader stops earlier by this part, because clocks differ */

static void
lease_inherit(struct lease *lease, uint64_t holder, uint64_t until_ns)
{
	if (holder == lease->holder)
		lease->holder_ns = most(lease->holder_ns, until_ns);
	else
		lease->others_ns = most(lease->others_ns, until_ns);
}

/* The leader stays if it has answered and has the log. */
static uint64_t
leader_choose(const struct round *round, const struct verdict *verdict)
{
	for (uint32_t i = 0; i < round->hello_count; i++)
		if (round->hello[i]->id == verdict->source->says.holder
		    && election_is_synced(verdict, round->hello[i]))
			return round->hello[i]->id;
	return verdict->source->id;
}

void
lease_begin(struct core *core, const struct verdict *verdict, uint64_t now_ns)
{
	const struct round *round = &core->round;
	struct lease *lease = &core->lease;
	const struct lease last = *lease;

	lease->holder = leader_choose(round, verdict);
	lease->holder_ns = lease->echo = lease->beat_ns = 0;
	lease->silent_ns = now_ns + lease->length_ns;
	lease_inherit(lease, last.holder, last.holder_ns);
	for (uint32_t i = 0; i < round->hello_count; i++) {
		const struct wire_hello *says = &round->hello[i]->says;

		lease_inherit(lease, says->holder, now_ns + says->holder_ns);
		lease->others_ns = most(lease->others_ns, now_ns + says->others_ns);
	}
	if (lease->holder != last.holder)
		lease->leader_nodeid = 0;
	if (lease->holder != core->settings.id)
		lease->until_ns = 0;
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
	lease->holder_ns = most(lease->holder_ns, lease->silent_ns);
	lease->echo = beat->time_ns;
	lease->leader_nodeid = beat->term != 0 ? nodeid : 0;
	lease->term = most(lease->term, beat->term);
	core->view.ack_ns = 0;
}

/* A new leader has applied all commands of earlier views.  Its term lasts as long as its lease. */
static void
lease_renew(struct core *core, uint64_t now_ns)
{
	struct lease *lease = &core->lease;
	const uint64_t length_ns = core->settings.lease_ns;
	const uint64_t echo = electorate_reached(&core->view.electorate, SEEN_ECHO);
	const uint64_t until_ns = echo + length_ns - length_ns / DRIFT_SHARE;

	if (echo == 0 || until_ns <= now_ns || core->view.electorate.founding)
		return;
	if (lease->until_ns <= now_ns) {
		if (now_ns < lease->others_ns || core->restoring
		    || core->applied < core->view.start + core->applying)
			return;
		lease->term = core->round.term;
		lease->beat_ns = 0;
	}
	lease->until_ns = most(lease->until_ns, until_ns);
}

uint64_t
lease_tick(struct core *core, uint64_t now_ns)
{
	struct lease *lease = &core->lease;

	if (!core->view.active)
		return NEVER;
	if (lease->holder == core->settings.id) {
		lease_renew(core, now_ns);
		return least(lease->beat_ns > now_ns ? lease->beat_ns
		    : now_ns + core->settings.lease_ns / BEATS_PER_LEASE,
		    lease->others_ns > now_ns ? lease->others_ns : NEVER);
	}
	if (now_ns >= lease->silent_ns) {
		core->round_due = true;
		lease->silent_ns = NEVER;
		lease->leader_nodeid = 0;
	}
	return lease->silent_ns;
}

uint8_t *
lease_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns)
{
	struct lease *lease = &core->lease;
	const struct wire_beat beat = { .time_ns = now_ns, .lease_ns = core->settings.lease_ns,
	    .term = lease->until_ns > now_ns ? lease->term : 0 };

	if (lease->holder != core->settings.id || now_ns < lease->beat_ns)
		return NULL;
	lease->beat_ns = now_ns + beat.lease_ns / BEATS_PER_LEASE;
	head->type = WIRE_BEAT;
	return wire_put(at, &beat, sizeof beat);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks that a partial fault costs a node its membership or its quorum no sooner than a total
 * outage would, and never while the others need it.  Also checks that the ring does not go on
 * delivering past a member that it keeps.
 */
#include <inttypes.h>

#include "test/sim/degraded/bounds_run.h"

#define RELAPSE_NS	(60 * SEC_NS)	/* after the end of a quarantine */
#define LACK_NS		(2 * SEC_NS)	/* for which a member may lack a frame */
#define LACK_SLOW_NS	(4 * SEC_NS)
#define LACK_ROTATIONS	2500u		/* take longer than LACK_NS on a slow ring */
#define LACK_NOTICE_NS	(100 * MS_NS)	/* until the token has told all members */

/* --- which node may be excluded --- */

/* A verdict stands if the votes change between it and the next ring.  That ring comes later if it
 * has to wait for a dead host. */
static bool
is_recent(const struct run *run, uint64_t at_ns)
{
	const bool waits_for_host = run->partial.vanished_ns != 0
	    && run->partial.vanished_ns + SEC_NS >= at_ns;

	return at_ns != 0
	    && run->sim->now_ns <= at_ns + SEC_NS + (waits_for_host ? run->day->silence_ns : 0);
}

static bool
is_unheard(const struct episode *episode)
{
	return episode != nullptr && (episode->lost_kinds & KINDS_HEARING) != 0;
}

static bool
has_relapsed(const struct run *run, const struct episode *episode)
{
	return episode->earlier_ns != 0 && run->sim->now_ns <= episode->earlier_ns + RELAPSE_NS;
}

/* The other nodes could last be quorate without this one at `dispensable_ns`. */
static bool
may_be_excluded(struct run *run, uint32_t node, uint64_t dispensable_ns)
{
	const struct episode *episode = partial_episode(run, node);

	if (episode == nullptr)
		return false;
	if (episode->has_lasted && is_unheard(episode))
		return EXCUSED("partial: a node is silent or unheard for the failure timeout");
	if (!is_recent(run, dispensable_ns))
		return false;
	if (episode->has_lasted)
		return EXCUSED("partial: a fault outlasts the timeout, and the node is not needed");
	return has_relapsed(run, episode)
	    && EXCUSED("partial: a node fails again within a minute of its quarantine");
}

/* Bound 1 counts an overlapping outage of the waiting node. */
static bool
outages_add_up(struct run *run, uint32_t node, uint32_t other)
{
	const struct episode *a = partial_episode(run, node), *b = partial_episode(run, other);

	if (!is_unheard(a) || !is_unheard(b))
		return false;
	return ns_later(a->active_ns, b->active_ns)
	    >= ns_sooner(a->since_ns, b->since_ns) + run->day->silence_ns
	    && EXCUSED("partial: two nodes do not hear each other for the failure timeout");
}

static bool
may_be_apart(struct run *run, uint32_t node, uint32_t other)
{
	return may_be_excluded(run, other, run->partial.node[other].dispensable_ns)
	    || may_be_excluded(run, node, run->partial.node[node].dispensable_ns)
	    || outages_add_up(run, node, other);
}

/* --- exclusions and quarantines --- */

/* Whether the ring lacks two nodes whose faults are both active. */
static bool
lacks_two(const struct run *run, uint32_t ring)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < run->day->sick_count; i++)
		count += run->partial.episode[i].is_active
		    && (ring >> run->day->sick[i].node & 1) == 0;
	return count > 1;
}

static bool
separation_is_excused(struct run *run, uint32_t node, uint32_t lost, uint32_t old, uint32_t ring)
{
	const bool is_healthy = partial_episode(run, node) == nullptr;

	if (is_healthy && partial_episode(run, lost) == nullptr)
		return !day_has_quorum(run->day, old)
		    && EXCUSED("partial: healthy nodes part, and neither ring has quorum");
	if (is_healthy && lacks_two(run, ring))
		return may_be_excluded(run, lost, run->partial.dispensable_ns);
	return may_be_apart(run, node, lost);
}

static void
separation_fail(struct run *run, uint32_t node, uint32_t lost, bool is_inquorate_merge)
{
	const bool is_own = partial_episode(run, lost) == nullptr
	    && partial_episode(run, node) != nullptr;
	const uint32_t excluded = is_own ? node : lost;
	const struct episode *episode = partial_episode(run, excluded);
	enum violation_kind kind = VIOLATION_SICK_EXCLUDED;
	int bound = 1;

	if (episode == nullptr) {
		kind = VIOLATION_HEALTHY_EXCLUDED;
		bound = 3;
	} else if (is_inquorate_merge) {
		kind = VIOLATION_SICK_DROPPED;
	} else if (episode->has_lasted || has_relapsed(run, episode)) {
		kind = VIOLATION_NEEDED_EXCLUDED;
		bound = 0;
	}
	violation_note(run, kind, bound, 1u << excluded, "node %u goes on without node %u",
	    node + 1, lost + 1);
}

static void
exclusion_note(struct run *run, uint32_t node, uint32_t other, bool is_excused)
{
	struct episode *episode = partial_episode(run, node);

	run->partial.node[node].apart |= 1u << other;
	if (episode == nullptr)
		return;
	episode->was_excluded = true;
	episode->may_be_outside |= is_excused;
}

/* The side that notices a separation later may do so long after the verdict, so only the first one
 * is judged.  In a pair, the faulty node cannot be told from the healthy one. */
static void
separation_check(struct run *run, uint32_t node, uint32_t lost, const struct ring *old,
    const struct ring *ring)
{
	const uint32_t nodes = run_ring_nodes(run, ring, false);
	const bool is_judged = (run->partial.node[node].apart >> lost & 1) != 0;
	const bool is_excused = !is_judged
	    && separation_is_excused(run, node, lost, run_ring_nodes(run, old, false), nodes);

	REACHED("partial: a node is excluded");
	if (day_has_quorum(run->day, nodes))
		run->figures.excluded |= 1u << lost;
	if (partial_episode(run, lost) == nullptr && run->day->nodes > 2
	    && run_is_quorum(run, nodes))
		violation_note(run, VIOLATION_HEALTHY_EXCLUDED, 3, 1u << lost,
		    "node %u has quorum without node %u", node + 1, lost + 1);
	else if (!is_judged && !is_excused)
		separation_fail(run, node, lost,
		    run->client[node].lacks_quorum && ring_is_merge(&run->sim->history, old, ring));
	exclusion_note(run, node, lost, is_excused);
	exclusion_note(run, lost, node, is_excused);
}

/* A node that returns regains quorum, and sbd then feeds its watchdog although it is being fenced.
 * So a ring that does not need the node must not readmit it while it loses data frames. */
static void
return_check(struct run *run, uint32_t node, uint32_t old, uint32_t gained)
{
	const struct episode *episode = partial_episode(run, gained);

	if (episode == nullptr || !episode->must_stay_out)
		return;
	if ((old & ~run_healthy(run)) != 0 || !day_has_quorum(run->day, old & run_running(run)))
		return;
	violation_note(run, VIOLATION_FAULTY_RETURN, 0, 1u << gained, "node %u readmits node %u",
	    node + 1, gained + 1);
}

static void
rings_check(struct run *run, uint32_t node)
{
	const struct history *h = &run->sim->history;
	const struct proc *proc = &h->proc[run->sim->host[node].proc];

	for (size_t *at = &run->client[node].periods; *at < proc->period_count; ++*at) {
		const struct ring *ring = &h->ring[proc->period[*at].ring];
		const struct ring *old = &h->ring[proc->period[*at - (*at > 0)].ring];
		const uint32_t members = run_ring_nodes(run, ring, true);
		const uint32_t former = run_ring_nodes(run, old, true);

		for (uint32_t lost = former & ~members; lost != 0; lost &= lost - 1)
			separation_check(run, node, (uint32_t) __builtin_ctz(lost), old, ring);
		for (uint32_t gained = members & ~former; gained != 0; gained &= gained - 1)
			return_check(run, node, former & members, (uint32_t) __builtin_ctz(gained));
		run->partial.node[node].apart &= ~members;
	}
}

void
partial_quarantine_check(struct run *run, uint32_t keeper, uint32_t node, uint64_t span_ns)
{
	const struct episode *episode = partial_episode(run, node);
	const bool is_retry = episode != nullptr && span_ns <= SEC_NS;

	if (is_recent(run, run->partial.node[node].dispensable_ns))
		return;
	if (is_unheard(episode) && episode->has_lasted
	    && EXCUSED("partial: a node is silent or unheard for the failure timeout"))
		return;
	if (is_unheard(episode) && (run->partial.started >> keeper & 1) != 0
	    && EXCUSED("partial: a daemon that starts during the fault never hears the node"))
		return;
	if (is_retry && EXCUSED("partial: a faulty node that is no member waits a second"))
		return;
	violation_note(run, VIOLATION_NEEDED_QUARANTINED, 0, 1u << node,
	    "node %u begins a quarantine that keeps node %u out", keeper + 1, node + 1);
}

/* --- quorum --- */

static bool
lease_is_excused(struct run *run, uint32_t holder, uint32_t giver)
{
	const struct episode *a = partial_episode(run, holder), *b = partial_episode(run, giver);

	if ((a != nullptr && a->may_be_outside) || (b != nullptr && b->may_be_outside))
		return EXCUSED("partial: an excluded node lacks leases until it is back");
	if (a != nullptr && b != nullptr && a != b)
		return EXCUSED("two sick nodes lack leases from each other");
	return may_be_apart(run, holder, giver);
}

static void
lease_fail(struct run *run, uint32_t holder, uint32_t giver)
{
	enum violation_kind kind = VIOLATION_HEALTHY_LEASE;
	uint32_t node = holder;

	if (partial_episode(run, holder) != nullptr) {
		kind = VIOLATION_LEASE_FOR_SICK;
	} else if (partial_episode(run, giver) != nullptr) {
		kind = VIOLATION_LEASE_FROM_SICK;
		node = giver;
	}
	violation_tick(run, violation_note(run, kind, kind == VIOLATION_HEALTHY_LEASE ? 3 : 1,
	    1u << node, "node %u has no quorum without a lease from node %u", holder + 1,
	    giver + 1));
}

/* A daemon owes a lease to another from when it has first granted a full one in their ring. */
static void
leases_check(struct run *run, const struct host *host)
{
	struct witness *holder = &run->partial.node[host->index];
	const uint64_t now_ns = host_clock(run->sim, host);
	const uint32_t ring = partial_ring(run, host->index);
	uint32_t held = 0, owed = 0;

	for (uint32_t i = 0; i < run->day->nodes; i++) {
		const uint64_t until_ns = totem_lease_ns(host->totem, i + 1);

		if (until_ns > now_ns + run->day->silence_ns / 2)
			holder->givers |= ring & 1u << i;
		if (until_ns > now_ns)
			held |= 1u << i;
		else if ((holder->givers >> i & 1) != 0 && !lease_is_excused(run, host->index, i))
			owed |= 1u << i;
	}
	if (day_leases_suffice(run->day, held) || !day_has_quorum(run->day, held | owed))
		return;
	for (; owed != 0; owed &= owed - 1)
		lease_fail(run, host->index, (uint32_t) __builtin_ctz(owed));
}

/* --- delivery --- */

static uint64_t
lack_limit_ns(const struct run *run)
{
	/* The estimate of a rotation leaves out the time for its frames. */
	const bool is_slow = sim_rotation_ns(run->sim) * 5 / 4 * LACK_ROTATIONS > LACK_NS;

	return (is_slow ? LACK_SLOW_NS : LACK_NS) + LACK_NOTICE_NS;
}

/* Returns the furthest place up to which a node that is still in that ring has delivered. */
static uint32_t
ring_front(const struct run *run, uint32_t ring)
{
	uint32_t front = 0;

	for (uint32_t rest = run_running(run); rest != 0; rest &= rest - 1) {
		const struct period *period = history_period(&run->sim->history,
		    run->sim->host[__builtin_ctz(rest)].proc);

		if (period != nullptr && period->ring == ring && period->order_next > front)
			front = period->order_next;
	}
	return front;
}

/* All messages here are AGREED, so a member that has not delivered one lacks a frame.  When a fault
 * ends, the first token may be faster than the repeated frame, as it is after a total outage. */
static void
delivery_check(struct run *run, const struct host *host)
{
	const struct history *h = &run->sim->history;
	const struct period *period = history_period(h, host->proc);
	struct lag *lag = &run->partial.node[host->index].lag;
	const uint32_t front = period != nullptr ? ring_front(run, period->ring) : 0;
	uint64_t limit_ns;

	if (period == nullptr || front == period->order_next) {
		lag->since_ns = 0;
		return;
	}
	if (lag->since_ns == 0 || lag->ring != period->ring || lag->place != period->order_next)
		*lag = (struct lag) { run->sim->now_ns, period->ring, period->order_next, front };
	limit_ns = lag->since_ns + lack_limit_ns(run);
	if (run->sim->now_ns <= limit_ns || run->partial.active_ns != run->sim->now_ns)
		return;
	CHECKED("partial: no delivery passes a member that lacks a frame");
	for (; lag->checked < front; lag->checked++) {
		const struct message *m = &h->message[h->ring[lag->ring].order[lag->checked]];

		if (m->submitted_ns > limit_ns)
			violation_note(run, VIOLATION_OVERTAKEN, 0, 1u << host->index,
			    "node %u has lacked a frame since %" PRIu64 " ms", host->node_id,
			    lag->since_ns / MS_NS);
	}
}

static void
checks_count(const struct run *run, uint32_t index)
{
	const struct episode *episode = &run->partial.episode[index];
	const struct witness *node = &run->partial.node[run->day->sick[index].node];

	if (!episode->is_active || episode->felt_ns == 0)
		return;
	if (!episode->has_lasted && !has_relapsed(run, episode))
		CHECKED("partial: a short fault costs neither membership nor quorum");
	if (episode->has_lasted && !is_unheard(episode) && !is_recent(run, node->dispensable_ns))
		CHECKED("partial: a needed member stays");
	if (episode->must_stay_out && run->sim->now_ns > node->quarantine_end_ns)
		CHECKED("partial: a node stays out while it loses data frames");
}

void
partial_members_check(struct run *run)
{
	for (uint32_t i = 0; i < run->day->sick_count; i++)
		checks_count(run, i);
	for (uint32_t i = 0; i < run->day->nodes; i++) {
		const struct host *host = &run->sim->host[i];

		if (host->totem == nullptr)
			continue;
		rings_check(run, i);
		leases_check(run, host);
		members_promises_check(run, host);
		if (!run->day->bypass)
			delivery_check(run, host);
	}
}

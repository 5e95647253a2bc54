/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Overload.  While nodes gather or look for each other, each of them sends to all.  If they repeat
 * that faster than their processors can follow, no ring forms, and so the load never ends.  A node
 * whose timers are late again and again therefore doubles all its intervals and waits.  It halves
 * them when it has been in time for a while.  In a ring that runs it does not double them, because
 * the others would wait that much longer if its host then failed.  A large ring is the exception
 * if it tolerates so little silence that the probes of the detector exceed their budget.
 */
#include "exec/totem/internal.h"

#define LATE_NS		(25 * MS_NS)	/* half of the interval of JOINs */
#define LATE_COUNT	4u		/* so often in a row; fewer are pauses */
#define ASK_NODE_NS	(8 * MS_NS)	/* for each member, between two rounds of probes */
#define CALM_NS		SEC_NS
#define DOUBLINGS_MAX	5u

uint64_t
paced_ns(const struct totem *t, uint64_t span_ns)
{
	return span_ns << t->pace.doublings;
}

/* The time between two probes of a member that is not suspected yet.  A round costs the square of
 * the members, so large rings ask less often. */
uint64_t
paced_ask_ns(const struct totem *t)
{
	const uint64_t large_ns = ns_later(ASK_NODE_NS * t->ours->member_count,
	    2 * budget_sweep_ns(&t->routing));

	return ns_later(ns_sooner(large_ns, t->timing.silence_ns / 4), t->timing.heartbeat_ns);
}

static void
stretch(const struct totem *t, uint64_t *span_ns, uint64_t usual_ns)
{
	if (t->pace.doublings > 0 && *span_ns < paced_ns(t, usual_ns))
		*span_ns = paced_ns(t, usual_ns);
}

void
pace_apply(struct totem *t)
{
	const struct totem_timing usual = totem_timing_default(0);

	t->timing = t->config.timing;
	stretch(t, &t->timing.join_ns, usual.join_ns);
	stretch(t, &t->timing.merge_ns, usual.merge_ns);
	stretch(t, &t->timing.heartbeat_ns, usual.heartbeat_ns);
	stretch(t, &t->timing.silence_ns, usual.silence_ns);
	stretch(t, &t->timing.probe_ns, usual.probe_ns);
	stretch(t, &t->timing.token_ns, usual.token_ns);
	t->routing.heartbeat_ns = t->timing.heartbeat_ns;
	t->routing.silence_ns = t->timing.silence_ns;
	t->routing.doublings = t->pace.doublings;
}

/* A delay for which a running ring excludes a member is a pause. */
static bool
may_be_own_load(const struct totem *t, uint64_t late_ns)
{
	return t->state != TOTEM_OPERATIONAL || (t->ours->is_large && late_ns < t->timing.silence_ns
	    && t->config.timing.silence_ns < 8 * budget_sweep_ns(&t->routing));
}

void
pace_look(struct totem *t, uint64_t now_ns, uint64_t late_ns)
{
	struct pace *pace = &t->pace;
	const uint32_t before = pace->doublings;

	if (late_ns > paced_ns(t, LATE_NS)) {
		/* Was it late for at least half of the time? */
		pace->late_count = now_ns - pace->late_at_ns < 2 * late_ns ? pace->late_count + 1
		    : 1;
		pace->late_at_ns = now_ns;
		if (pace->late_count >= LATE_COUNT && pace->doublings < DOUBLINGS_MAX
		    && may_be_own_load(t, late_ns))
			pace->doublings++;
	} else if (pace->doublings > 0 && now_ns > pace->late_at_ns + paced_ns(t, CALM_NS) / 2) {
		pace->late_at_ns = now_ns;
		pace->doublings--;
	}
	if (pace->doublings == before)
		return;
	pace->late_count = 0;
	pace_apply(t);
	if (before == 0)
		totem_notify(t, TOTEM_NOTICE_PACE, t->config.node_id, 0);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * C4, the point of leaving: after the change in which a member leaves, it gets no more callbacks.
 * The others get the true reason: the member left, its process died, or its node went.  It left if
 * it called cpg_leave().  Its process died if the process or its connection ended, also through
 * cpg_finalize().  A node goes at a transitional configuration that does not contain it.  A process
 * of such a node may still join in that configuration, and then goes at the same place.
 */
#include <inttypes.h>

#include "test/sim/cpg/cpg.h"

static bool
c04_did(const struct session *s, uint32_t reason)
{
	if (reason == CPG_REASON_LEAVE)
		return s->leave_called;
	/* The end of a daemon closes its connections, too, and the others may still hear of
	 * that. */
	return reason == CPG_REASON_PROCDOWN
	    && (s->cut || s->joined_again || (s->end != SESSION_LIVE && s->end != SESSION_NEVER));
}

/* Whether the process did what the reason says.  If the receiver has not seen it join, any
 * membership of that process may be meant, because the process may have left and come back. */
static bool
c04_true(const struct sim *sim, const struct cpg_event *event, const struct place *left)
{
	const struct trace *trace = &cpg_of(sim)->trace;
	const struct session *seen = trace_seen_joining(trace, event->session, left->node,
	    left->pid);

	if (seen != nullptr)
		return c04_did(seen, left->reason);
	for (size_t i = 0; i < trace->session_count; i++) {
		const struct session *s = &trace->session[i];

		if (s->node == left->node && s->pid == left->pid && s->group == event->group
		    && c04_did(s, left->reason))
			return true;
	}
	return false;
}

/* Whether the node went at this transitional configuration.  If the change comes later, the process
 * must have joined in that configuration just before. */
static bool
c04_node_gone(const struct sim *sim, const struct cpg_event *event, const struct session *s,
    uint32_t node)
{
	const struct trace *trace = &cpg_of(sim)->trace;
	const struct move_of *move = trace_move_at(trace, s->host, event->tag.place);
	struct cpg_event joining = *event;

	if (!event->tag.boundary) {
		joining.left_count = 0;
		if (!event->tag.transitional || s->view_at != trace_place_key(&joining))
			return false;
		move = trace_move_last(trace, s->host, event->tag.ring);
	}
	return move != nullptr && !trace_moves(move, node);
}

static void
c04_event(struct sim *sim, const struct cpg_event *event)
{
	const struct session *s;

	if (event->kind != CPG_CONFCHG && event->kind != CPG_DELIVER)
		return;
	if (event->session == NONE) {
		judge_fail(sim, C4_LEAVE_POINT, "a process in no group gets a callback");
		return;
	}
	s = &cpg_of(sim)->trace.session[event->session];
	CHECKED("C4 no callback after a leave");
	if (s->seen_leave)
		judge_fail(sim, C4_LEAVE_POINT, "%s gets a callback after it has left",
		    judge_session(sim, event->session));
	for (size_t i = 0; event->kind == CPG_CONFCHG && i < event->left_count; i++) {
		const struct place *left = &event->left[i];
		bool gone = left->reason == CPG_REASON_NODEDOWN;

		CHECKED("C4 the reason of a leave");
		if (gone ? !c04_node_gone(sim, event, s, left->node) : event->tag.boundary
		    || !c04_true(sim, event, left))
			judge_fail(sim, C4_LEAVE_POINT, "%s is told that %" PRIu32 ":%" PRIu32
			    " left for reason %" PRIu32 ", which is not so",
			    judge_session(sim, event->session), left->node, left->pid,
			    left->reason);
	}
}

/* A process that left and can still get callbacks must have seen its own leave. */
static void
c04_final(struct sim *sim)
{
	const struct trace *trace = &cpg_of(sim)->trace;

	for (uint32_t i = 0; i < trace->session_count; i++) {
		const struct session *s = &trace->session[i];

		if (s->end == SESSION_LIVE && s->leave_ok && !s->seen_leave
		    && !judge_is_stuck(sim, s))
			judge_fail(sim, C4_LEAVE_POINT, "%s has left and never saw that change",
			    judge_session(sim, i));
	}
}

const struct cpg_checker check_c04_leave_point = {
	.property = C4_LEAVE_POINT, .name = "point of leaving", .event = c04_event,
	.final = c04_final,
};

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * C5, members only: the sender of a message is a member when the message is delivered.  There is
 * one exception: in the transitional configuration, SAFE messages are delivered although the
 * sender's node has just gone, and so are the AGREED messages that it sent before them.
 */
#include <inttypes.h>

#include "test/sim/cpg/cpg.h"

static bool
c05_leads_to_safe(const struct trace *trace, const struct cpg_message *m)
{
	const struct session *from = &trace->session[m->session];

	for (size_t i = m->number; i < from->sent_count; i++)
		if (trace->message[from->sent[i]].safe)
			return true;
	return false;
}

/* Whether the sender was a member when the transitional configuration came. */
static bool
c05_just_gone(const struct sim *sim, const struct cpg_event *event, const struct session *s)
{
	const struct trace *trace = &cpg_of(sim)->trace;
	const struct cpg_message *m;
	const struct move_of *move;

	if (!event->tag.transitional || event->message == NONE)
		return false;
	m = &trace->message[event->message];
	/* A node that moves with us is still there. */
	move = trace_move_last(trace, s->host, event->tag.ring);
	return c05_leads_to_safe(trace, m) && move != nullptr && !trace_moves(move, event->node);
}

static void
c05_event(struct sim *sim, const struct cpg_event *event)
{
	const struct session *s;

	if (event->kind != CPG_DELIVER || event->session == NONE)
		return;
	s = &cpg_of(sim)->trace.session[event->session];
	CHECKED("C5 members only");
	if (s->view_place == 0 || trace_view_has(s, event->node, event->pid))
		return;
	if (c05_just_gone(sim, event, s) && EXCUSED("C5 SAFE messages of a node that has gone"))
		return;
	judge_fail(sim, C5_MEMBERS_ONLY, "%s gets %s from %" PRIu32 ":%" PRIu32 ", no member",
	    judge_session(sim, event->session), judge_message(sim, event->message), event->node,
	    event->pid);
}

const struct cpg_checker check_c05_members_only = {
	.property = C5_MEMBERS_ONLY, .name = "members only", .event = c05_event,
};

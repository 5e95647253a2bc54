/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * No holes: what a member gets from one sender is a prefix of what that one has sent since the two
 * came together.  This also holds for messages that arrive after the sender's node has gone.
 */
#include "test/sim/cpg/cpg.h"

/* Messages are numbered in the order in which they are sent.  From this number on, the session must
 * not pass over a message of that process. */
static uint64_t *
prefix_start(struct sim *sim, uint32_t session, uint32_t node, uint32_t pid)
{
	bool fresh;
	uint64_t *start = hash_map_at(cpg_of(sim)->trace.prefixes,
	    trace_mix(trace_mix(trace_mix(9, session), node), pid), &fresh);

	if (fresh)
		*start = UINT64_MAX;	/* The session has joined after that process had gone. */
	return start;
}

static void
prefix_change(struct sim *sim, const struct cpg_event *event)
{
	const struct trace *trace = &cpg_of(sim)->trace;
	const bool is_first = trace->session[event->session].view_place == 0;

	for (size_t i = 0; is_first && i < event->member_count; i++)
		*prefix_start(sim, event->session, event->members[i].node, event->members[i].pid) =
		    trace->message_count;
	for (size_t i = 0; i < event->joined_count; i++)
		*prefix_start(sim, event->session, event->joined[i].node, event->joined[i].pid) =
		    event->joined[i].reason == CPG_REASON_JOIN ? 0 : trace->message_count;
}

static void
prefix_deliver(struct sim *sim, const struct cpg_event *event)
{
	const struct trace *trace = &cpg_of(sim)->trace;
	const struct cpg_message *m = &trace->message[event->message];
	const uint32_t *sent = trace->session[m->session].sent;
	uint64_t *start = prefix_start(sim, event->session, event->node, event->pid);

	CHECKED("C18 prefix");
	for (uint32_t i = m->number; i-- > 0 && sent[i] >= *start;)
		if (trace->message[sent[i]].sent == SENT_OK)
			judge_fail(sim, C18_PREFIX, "%s gets %s without the earlier %s",
			    judge_session(sim, event->session), judge_message(sim, event->message),
			    judge_message(sim, sent[i]));
	*start = event->message + 1;
}

static void
prefix_event(struct sim *sim, const struct cpg_event *event)
{
	if (event->session == NONE)
		return;
	if (event->kind == CPG_CONFCHG)
		prefix_change(sim, event);
	if (event->kind == CPG_DELIVER && event->message != NONE)
		prefix_deliver(sim, event);
}

const struct cpg_checker check_prefix = {
	.property = C18_PREFIX, .name = "prefix", .event = prefix_event,
};

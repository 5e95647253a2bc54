/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The lowest layer: the state, the time, and what goes to the host.  All other files may call this
 * one, and it calls none of them.
 */
#include "exec/totem/internal.h"

void
totem_trace(struct totem *t, enum totem_trace_kind kind, uint32_t node, uint64_t a, uint64_t b,
    uint64_t c)
{
	struct totem_trace event = { .now_ns = t->now_ns, .kind = kind, .node = node,
		.a = a, .b = b, .c = c };

	if (t->config.trace != nullptr)
		t->config.trace(t->config.trace_host, &event);
}

/* When the clock goes back, our time stands still. */
void
totem_time_set(struct totem *t, uint64_t now_ns)
{
	t->now_ns = t->routing.now_ns = ns_later(t->now_ns, now_ns);
}

/* For a call that is no input.  It must not hide a pause from the next one (pause_check()). */
void
totem_time_peek(struct totem *t, uint64_t now_ns)
{
	totem_time_set(t, t->state == TOTEM_IDLE ? now_ns : ns_sooner(now_ns, t->deadline_told_ns));
}

struct totem_output *
send_output(struct totem *t, enum totem_output_kind kind)
{
	struct totem_output *output;

	if (t->out_head + t->out_count == TOTEM_OUTPUT_MAX)
		return &t->lost;
	output = &t->out[t->out_head + t->out_count++];
	if (kind == TOTEM_SEND)
		memset(output, 0, SEND_OUTPUT_BYTES);
	else
		memset(output, 0, sizeof *output);
	output->kind = kind;
	return output;
}

struct totem_output *
totem_notify(struct totem *t, enum totem_notice notice, uint32_t node, uint64_t value)
{
	struct totem_output *output = send_output(t, TOTEM_NOTICE);

	output->notice = notice;
	output->node = node;
	output->value = value;
	return output;
}

/* The link layer gets the members in the order of `ring->to`. */
void
totem_members_route(struct totem *t)
{
	struct ring *ring = t->current;
	struct routing *r = &t->routing;

	r->member_count = 0;
	r->first = ring->my_index;
	for (size_t i = 0; i < ring->member_count; i++) {
		const size_t at = ring->out == WIRE_NOBODY ? i
		    : (ring->out + 1 + i) % ring->member_count;

		if (ring->slot[at] == SELF)
			continue;
		ring->to[r->member_count] = ring->member[at].node_id;
		r->member[r->member_count++] = &t->peer[ring->slot[at]].paths;
	}
}

void
totem_enter(struct totem *t, enum totem_state state, enum totem_cause cause, uint32_t node)
{
	cs_assert(cause != TOTEM_CAUSE_NONE);
	cs_assert(state == TOTEM_IDLE || state != t->state);
	totem_trace(t, TOTEM_TRACE_STATE, node, t->state, state, cause);
	t->stats.entered[state]++;
	t->stats.entered_for[cause]++;
	t->state = state;
	t->current = state == TOTEM_RECOVERY ? t->forming : t->ours;
	totem_members_route(t);
}

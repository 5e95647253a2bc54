/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Sends REPORT frames.  Each tells the sender's term, the decision that began it, and how far the
 * sender has come.  So any of them acknowledges frames, and brings a member to the present term.
 */
#include "exec/totem/internal.h"

struct wire_report
report_of(const struct totem *t, enum wire_report_kind kind, uint32_t number)
{
	const struct bypass *b = &t->bypass;

	return (struct wire_report) {
		.ring = t->ours->id, .term = t->ours->term, .last = b->last, .kind = (uint8_t) kind,
		.flags = (uint8_t) ((t->state == TOTEM_OPERATIONAL ? WIRE_REPORT_RUNNING : 0)
		    | (b->fixed ? WIRE_REPORT_FIXED : 0)
		    | (nodebits_count(&b->knowing) == t->ours->member_count ? WIRE_REPORT_KNOWN : 0)
		    | (t->ours->out == WIRE_NOBODY ? WIRE_REPORT_WHOLE : 0)),
		.aru = t->ours->store.aru, .line = t->ours->line, .safe = t->ours->safe,
		.number = number, .promised = b->vote.promised, .value.out = WIRE_NOBODY,
	};
}

static struct totem_output *
report_send_to(struct totem *t, const struct wire_report *report, const uint32_t *ids, size_t count)
{
	struct control control = send_begin(t, WIRE_REPORT, WIRE_REPORT_BYTES_MAX);

	wire_report_put(&control.body, report);
	return send_to(t, &control, ids, count);
}

struct totem_output *
report_send(struct totem *t, const struct wire_report *report, size_t to)
{
	return report_send_to(t, report, &t->ours->member[to].node_id, 1);
}

void
report_send_all(struct totem *t, const struct wire_report *report, struct nodebits but)
{
	uint32_t ids[TOTEM_NODES_MAX] = {};
	size_t count = 0;

	for (size_t i = 0; i < t->ours->member_count; i++)
		if (i != t->ours->my_index && !nodebits_has(&but, i))
			ids[count++] = t->ours->member[i].node_id;
	(void) report_send_to(t, report, ids, count);
}

/* Returns the index of this node if it is a member that may lack our term. */
static uint8_t
lacking(const struct totem *t, uint32_t slot)
{
	const uint8_t index = t->ours->term == 0 ? WIRE_NOBODY : circuit_index(t->ours, slot);

	return index == WIRE_NOBODY || nodebits_has(&t->bypass.knowing, index) ? WIRE_NOBODY
	    : index;
}

static void
tell_send(struct totem *t, size_t to)
{
	const struct wire_report report = report_of(t, WIRE_TELL, 0);

	t->bypass.told_ns[to] = t->now_ns;
	if (t->bypass.owed_ns[to] == 0)
		t->bypass.owed_ns[to] = t->now_ns;
	(void) report_send(t, &report, to);
}

/* The member has answered a probe that we sent well after a TELL, but not that TELL. */
static bool
loses_reports(const struct totem *t, size_t index)
{
	const struct answers *answers = answers_of(t, index);
	const uint64_t owed_ns = t->bypass.owed_ns[index];

	return owed_ns != 0 && circuit_hears(t, index)
	    && answers->sound_ns > owed_ns + answers->steady_ns + probing_ns(t) / 2;
}

/* Only one path may lose reports, and the other members then know the term at its far end. */
static void
others_ask(struct totem *t)
{
	if (t->now_ns < t->bypass.asked_all_ns + paced_ask_ns(t))
		return;
	t->bypass.asked_all_ns = t->now_ns;
	for (size_t i = 0; i < t->ours->member_count; i++)
		if (i != t->ours->my_index && t->bypass.told_ns[i] < t->now_ns)
			tell_send(t, i);
}

/* Whether B8 would allow no ring with this member while its term is unknown. */
static bool
blocks_commit(const struct totem *t, size_t index)
{
	const uint32_t slot = t->ours->slot[index];

	if (t->state != TOTEM_OPERATIONAL && t->state != TOTEM_GATHER)
		return false;
	/* A daemon that has restarted comes from no ring, so its term does not matter. */
	if (t->peer[slot].incarnation != t->ours->member[index].incarnation)
		return false;
	return missing_concerns(t, slot) && t->peer[slot].row.ring.seq <= t->ours->id.seq
	    && !nodebits_has(&t->bypass.apart, index);
}

/* The fault may be ours.  So the evidence begins when the other members have had time to answer
 * others_ask(), and names all that have not. */
static void
evidence_give(struct totem *t, size_t unknown)
{
	struct nodebits mute = { { 0, 0 } };

	if (!blocks_commit(t, unknown))
		return;
	if (t->now_ns < t->bypass.owed_ns[unknown] + probing_ns(t) * 3 / 2)
		return;
	for (size_t i = 0; i < t->ours->member_count; i++)
		if (loses_reports(t, i) && blocks_commit(t, i))
			nodebits_add(&mute, t->ours->slot[i]);
	missing_observe(t, MISSING_REPORT, mute, t->ours->set, t->now_ns);
}

bool
report_is_missing(const struct totem *t)
{
	return t->ours->out != WIRE_NOBODY && loses_reports(t, t->ours->out);
}

void
report_term_tell(struct totem *t, uint32_t slot)
{
	const uint8_t to = lacking(t, slot);

	if (to == WIRE_NOBODY || t->now_ns < t->bypass.told_ns[to] + paced_ns(t, REPEAT_NS))
		return;
	tell_send(t, to);
	if (!loses_reports(t, to))
		return;
	others_ask(t);
	evidence_give(t, to);
}

/* With a collector, the members send us no JOINs that would say so. */
static bool
is_from_our_ring(const struct totem *t, uint32_t slot)
{
	if (t->gather.collects && !totem_is_running(t))
		return nodebits_has(&t->ours->set, slot);
	return wire_ring_id_equal(&t->peer[slot].row.ring, &t->ours->id);
}

bool
report_term_is_common(struct totem *t, const struct nodebits *set)
{
	bool common = true;

	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		if (!nodebits_has(set, slot) || lacking(t, slot) == WIRE_NOBODY
		    || !is_from_our_ring(t, slot))
			continue;
		report_term_tell(t, slot);
		common = false;
	}
	return common;
}

bool
report_keeps_apart(const struct totem *t, uint32_t slot)
{
	return !nodebits_empty(&t->bypass.apart) && is_from_our_ring(t, slot)
	    && lacking(t, slot) != WIRE_NOBODY && nodebits_has(&t->bypass.apart, lacking(t, slot));
}

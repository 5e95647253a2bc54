/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The representative measures for how long nodes do not answer its commit messages, and passes
 * that to missing.c as evidence.
 */
#include "exec/totem/internal.h"

#define UNANSWERED_NS		(700 * MS_NS)	/* in all; silence counts for as long */
#define UNANSWERED_ROUND_TRIPS	3u
#define UNANSWERED_FORGOTTEN_NS	(2000 * MS_NS)	/* since the last attempt */

/* Add up how long a member has not answered.  An attempt long ago does not count any more. */
static void
unanswered_add(struct peer *peer, uint64_t now_ns, uint64_t span_ns)
{
	if (now_ns - peer->unanswered_at_ns > UNANSWERED_FORGOTTEN_NS)
		peer->unanswered_ns = 0;
	peer->unanswered_ns += span_ns;
	peer->unanswered_at_ns = now_ns;
}

/* Whether the peer is outside our ring and has never answered a probe.  We cannot exchange evidence
 * with it, because receipts need unicast too. */
static bool
is_unreachable(const struct totem *t, uint32_t slot)
{
	return t->peer[slot].paths.answers.trip_until_ns == 0 && !nodebits_has(&t->ours->set, slot);
}

/* Whether a node of the forming ring loses or delays answers, and so may make other nodes change
 * their proposals. */
static bool
may_disturb(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	const bool counts = nodebits_has(&t->forming->set, slot);

	if (!counts || peer->ended || t->now_ns >= peer->heard_ns + UNANSWERED_FORGOTTEN_NS)
		return false;
	return peer->paths.answers.points > 0 || !peer_is_sound(t, slot);
}

/* A prompt node gets two round trips for a probe, or the time would pass only between probes.  A
 * slow one owes each answer at once, because its reply to the commit message may be as late. */
static bool
owes_answer(const struct totem *t, const struct answers *answers)
{
	const uint64_t grace_ns = answer_was_prompt(answers) ? 2 * answers->trip_ns : 0;

	return answers->answered != answers->asked && t->now_ns >= answers->owed_ns + grace_ns;
}

/* Losses and delays are the matter of stall.c.  A fault of another member changes proposals, which
 * is a good reason not to answer.  A newcomer that only multicast reaches answers no probe. */
static bool
has_no_excuse(const struct totem *t, uint32_t slot)
{
	if (is_unreachable(t, slot))
		return peer_mutual(t, slot);
	for (uint32_t other = 1; other < t->peer_count; other++)
		if (may_disturb(t, other))
			return false;
	return !owes_answer(t, &t->peer[slot].paths.answers);
}

/* In the first attempt only JOINs count, because the node may have answered another representative.
 * The same holds while it answers no probe, because this node may be unable to send. */
static uint64_t
last_heard_ns(const struct totem *t, uint32_t slot)
{
	const bool needs_joins = t->gather.abandoned == 0 || peer_grade(t, slot) == GRADE_SILENT;

	return needs_joins ? t->peer[slot].row.received_ns : t->peer[slot].heard_ns;
}

/* Measure how long members do not answer although they are heard.  Time in which a member was
 * silent, or in which this process did not run, does not count. */
void
unanswered_look(struct totem *t)
{
	struct commit *commit = &t->commit;
	const uint64_t most_ns = 2 * paced_ns(t, COMMIT_RESEND_MAX_NS);
	const uint64_t span_ns = ns_sooner(t->now_ns - commit->looked_ns, most_ns);
	const uint64_t alive_ns = ns_later(most_ns, 2 * t->timing.join_ns);

	commit->looked_ns = t->now_ns;
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (nodebits_has(&commit->waiting, slot) && has_no_excuse(t, slot)
		    && t->now_ns - last_heard_ns(t, slot) <= alive_ns)
			unanswered_add(&t->peer[slot], t->now_ns, span_ns);
}

uint64_t
unanswered_limit_ns(struct totem *t)
{
	return distance_wait_ns(t, &t->forming->set, UNANSWERED_ROUND_TRIPS, UNANSWERED_NS);
}

/* A member of another ring keeps its deadline, which the others learn from our receipts.  They
 * get none if most of them are unreachable, and this node must then continue alone. */
bool
unanswered_has_no_deadline(const struct totem *t, uint32_t slot)
{
	size_t unreachable_count = 0;

	if (!is_unreachable(t, slot))
		return false;
	for (uint32_t other = 1; other < t->peer_count; other++)
		if (nodebits_has(&t->forming->set, other) && is_unreachable(t, other))
			unreachable_count++;
	return peer_is_newcomer(t, slot) || 2 * unreachable_count >= t->forming->member_count;
}

/* Whether all other nodes still send JOINs, and answer neither probes nor the commit message. */
static bool
is_answered_by_nobody(const struct totem *t)
{
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const struct row *row = &t->peer[slot].row;

		if (!nodebits_has(&t->forming->set, slot))
			continue;
		if (!nodebits_has(&t->commit.waiting, slot) || row_is_overdue(t, row))
			return false;
		if (!peer_was_silent_at(t, slot, row->received_ns, 2 * probing_ns(t)))
			return false;
	}
	return t->forming->member_count > 2;
}

void
unanswered_observe(struct totem *t)
{
	const struct commit *commit = &t->commit;
	const uint64_t limit_ns = unanswered_limit_ns(t);
	uint64_t waited_ns = limit_ns;

	if (t->now_ns < commit->since_ns + limit_ns / 3)
		return;
	if (is_answered_by_nobody(t)) {
		missing_observe_node(t, SELF, MISSING_COMMIT, commit->since_ns + limit_ns);
		return;
	}
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		if (!nodebits_has(&commit->waiting, slot))
			continue;
		if (unanswered_has_no_deadline(t, slot) || !has_no_excuse(t, slot))
			return;
		waited_ns = ns_sooner(waited_ns, t->peer[slot].unanswered_ns);
	}
	missing_observe(t, MISSING_COMMIT, commit->waiting, t->forming->set,
	    t->now_ns + limit_ns - waited_ns);
}

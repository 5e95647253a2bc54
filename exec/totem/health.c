/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Names the member that holds up the ring, for the administrator.  No rule uses this verdict.
 *
 * A repeated token, an unanswered probe and a bypass are reasons to probe that member.  It gets
 * points when its record shows a miss, and is probed in each round while it has any.  Each
 * such round also probes a *witness*.  If that one misses, the fault may be ours, and all others
 * lose points.  So a sick node names nobody.  One more probe of each round tells another member
 * whom we doubt.  Thus all look at the sick node, and can tell it from a fault of a single path.
 *
 * The probes are those of the failure detector with another stamp, so all versions answer them.
 */
#include "exec/totem/internal.h"

#define ROUND_NS	(50 * MS_NS)	/* at least, because all may probe the same member */
#define LATE_NS		(100 * MS_NS)	/* a shorter delay is usual on a busy machine */
#define SECONDED_NS	(10 * SEC_NS)
#define MISS		12u		/* points; an answer takes one away, so 7 % add none */
#define SURE		(5 * MISS)
#define SICK		(16 * MISS)
#define CURED_NS	(3 * SEC_NS)	/* without a miss */

/* The lower half of a stamp is the id of a node that the sender doubts, or 0. */
#define STAMP		(UINT64_C(0x7369636a) << 32)
#define STAMP_SURE	(UINT64_C(1) << 32)

static struct score *
score_of(struct totem *t, size_t index)
{
	return &t->peer[t->ours->slot[index]].score;
}

/* --- the verdict --- */

/* Returns the last question before that time, unless it has been judged.  The others of a round do
 * not count, so that the points do not depend on how often anybody asks. */
static uint64_t
question_of(struct totem *t, size_t index, uint64_t until_ns)
{
	const struct answers *answers = answers_of(t, index);

	return (answers_since(answers, until_ns) + 1) & answers_since(answers, t->health.judged_ns);
}

static void
score_count(struct score *score, uint64_t at_ns, bool missed)
{
	if (!missed) {
		score->points -= score->points > 0;
		return;
	}
	if (score->points == 0)
		score->shown.first_ns = at_ns;
	score->shown.last_ns = at_ns;
	score->points = least(score->points + MISS, SICK);
}

/* A node that misses most of the ring is itself cut off. */
static void
round_judge(struct totem *t, uint64_t until_ns)
{
	const size_t count = t->ours->member_count;
	size_t missing = 0, witness = count;	/* one that has missed */
	bool is_witnessed = false;

	for (size_t i = 0; i < count; i++) {
		if (score_of(t, i)->witness_ns < t->health.judged_ns)
			continue;
		is_witnessed |= question_of(t, i, until_ns) != 0;
		if ((question_of(t, i, until_ns) & answers_of(t, i)->missed) != 0)
			witness = i;
	}
	for (size_t i = 0; i < count; i++) {
		const uint64_t question = question_of(t, i, until_ns);
		struct score *score = score_of(t, i);

		if (witness < count && i != witness)
			score->points -= least(score->points, SURE);
		else if (question != 0 && (is_witnessed || score->points < SURE))
			score_count(score, until_ns, (question & answers_of(t, i)->missed) != 0);
		if (t->now_ns >= score->shown.last_ns + CURED_NS && answers_of(t, i)->owed_ns == 0)
			score->points = 0;
		missing += score->points >= SURE;
	}
	for (size_t i = 0; i < count; i++) {
		struct score *score = score_of(t, i);

		if (score->points == 0)
			score->shown.verdict = TOTEM_SOUND;
		else if (score->points == SICK && 2 * missing <= count)
			score->shown.verdict = t->now_ns < score->seconded_ns ? TOTEM_SICK
			    : TOTEM_SICK_OR_PATH;
	}
}

static uint64_t
patience_ns(const struct totem *t)
{
	uint64_t trip_ns = 0;

	for (size_t i = 0; i < t->routing.member_count; i++) {
		const struct paths *paths = t->routing.member[i];

		trip_ns = ns_later(trip_ns, paths->distance.round_trip_ns);
		for (size_t link = 0; link < TOTEM_LINKS_MAX; link++)
			trip_ns = ns_later(trip_ns, paths->link[link].round_trip_ns);
	}
	return paced_ns(t, budget_wait_ns(&t->routing, LATE_NS)) + 2 * trip_ns;
}

/* --- probes --- */

static void
probe_send(struct totem *t, size_t index, uint64_t stamp)
{
	const uint32_t slot = t->ours->slot[index];
	struct wire_probe probe = { .stamp = stamp, .sent_ns = t->now_ns };

	cs_assert(slot != SELF);
	t->health.asked_ns = t->now_ns;
	if (answers_are_queued(&t->routing, answers_of(t, index)))
		return;		/* More probes would take a slow line from the data. */
	probe_put(t, slot, WIRE_PROBE, &probe);
	answers_ask(&t->routing, answers_of(t, index));
	budget_spend(&t->routing, t->routing.open, RANK_HEALTH);
	t->stats.probe_tx++;
}

/* Returns the other member at this distance.  The distance 0 is the successor. */
static size_t
other(const struct ring *ring, size_t distance)
{
	return (ring->my_index + 1 + distance % (ring->member_count - 1)) % ring->member_count;
}

/* The witness has the fewest points.  The doubt that is told is any sure one, or else the
 * strongest. */
static void
round_send(struct totem *t)
{
	struct health *h = &t->health;
	const size_t others = t->ours->member_count - 1, told = other(t->ours, ++h->turn);
	size_t worst = told;
	uint32_t points = 0, sure_count = 0;

	if (h->witness == t->ours->my_index)
		h->witness = told;
	for (size_t i = 0; i < others; i++) {
		const size_t index = other(t->ours, h->turn + i);
		const uint32_t its = score_of(t, index)->points;

		if (its < score_of(t, h->witness)->points)
			h->witness = index;
		if (its >= SURE ? prng_below(&t->prng, ++sure_count) == 0 : its > points) {
			points = its;
			worst = index;
		}
	}
	score_of(t, h->witness)->witness_ns = t->now_ns;
	for (size_t i = 0; i <= others; i++) {
		struct score *score = score_of(t, i);

		if (points > 0 && i == told)
			probe_send(t, i, STAMP | (points >= SURE ? STAMP_SURE : 0)
			    | t->ours->member[worst].node_id);
		else if (t->now_ns < score->doubted_ns || score->points > 0
		    || (points > 0 && i == h->witness))
			probe_send(t, i, STAMP);
		score->doubted_ns = 0;
	}
}

/* After a pause of this process, answers may still wait in its socket. */
void
health_timer(struct totem *t)
{
	const size_t count = t->ours->member_count;
	const uint64_t until_ns = t->now_ns - ns_sooner(t->now_ns, patience_ns(t));
	const bool may_ask = budget_due_ns(&t->routing, RANK_HEALTH) <= t->now_ns;
	struct health *h = &t->health;

	cs_assert(t->state == TOTEM_OPERATIONAL && h->witness < count);
	if (t->now_ns > h->due_ns + LATE_NS / 2)
		h->judged_ns = t->now_ns;
	round_judge(t, until_ns);
	h->judged_ns = ns_later(h->judged_ns, until_ns);
	if (count > 1 && may_ask)
		round_send(t);
	h->due_ns = t->now_ns + paced_ns(t, 4 * budget_wait_ns(&t->routing, ROUND_NS / 4));
	if (h->asked_ns >= h->judged_ns || !may_ask)
		t->timer[TIMER_HEALTH] = h->due_ns;
}

void
health_doubt(struct totem *t, uint32_t slot)
{
	if (!t->health.on || t->state != TOTEM_OPERATIONAL || slot == SELF)
		return;
	t->peer[slot].score.doubted_ns = t->now_ns + paced_ns(t, SEC_NS);
	if (t->timer[TIMER_HEALTH] == NEVER)
		t->timer[TIMER_HEALTH] = t->now_ns;
}

/* A node that has stayed with us keeps its points. */
void
health_begin(struct totem *t)
{
	t->health.judged_ns = t->now_ns;
	t->health.witness = t->ours->my_index;
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (!nodebits_has(&t->recovery.transitional, slot))
			t->peer[slot].score = (struct score) { .points = 0 };
		else if (t->peer[slot].score.points > 0)
			health_doubt(t, slot);
}

/* A sender that is not sure may be the sick one itself. */
void
health_on_probe(struct totem *t, uint32_t slot, const struct wire_probe *probe)
{
	const uint32_t doubted = peer_slot(t, (uint32_t) probe->stamp);

	if ((probe->stamp & ~(STAMP_SURE | UINT32_MAX)) != STAMP || doubted == NO_SLOT)
		return;
	health_doubt(t, doubted);
	if ((probe->stamp & STAMP_SURE) != 0 && doubted != SELF)
		t->peer[doubted].score.seconded_ns = t->now_ns + SECONDED_NS;
	else
		health_doubt(t, slot);
}

/* --- the host --- */

void
totem_health_watch(struct totem *t)
{
	t->health.on = true;
}

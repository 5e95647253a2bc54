/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Names the member that holds up the ring, for the administrator.  No rule of the ring uses this.
 *
 * A repeated token, an unanswered probe and a bypass are reasons to probe that member.  It gets
 * points for each answer that is lost or late, and is probed in each round while it has any.  Each
 * such round also probes a *witness*.  If that one misses, the fault may be ours, and all others
 * lose points.  So a sick node names nobody.  One more probe of each round tells another member
 * whom we doubt.  Thus all look at the sick node, and can tell it from a fault of a single path.
 *
 * The probes are those of the failure detector with another stamp, so all versions answer them.
 */
#include "exec/totem/internal.h"

#define ROUND_NS	(50 * MS_NS)	/* at least, and longer in a large ring: */
#define NODE_NS		(2 * MS_NS)	/* for each member, which may all probe the same one */
#define PROBE_NS	(10 * MS_NS)	/* for each of our probes */
#define LATE_NS		(100 * MS_NS)	/* a shorter delay is usual on a busy machine */
#define SECONDED_NS	(10 * SEC_NS)
#define MISS		12u		/* points; an answer takes one away, so 7 % add none */
#define SURE		(5 * MISS)
#define SICK		(16 * MISS)
#define CURED_ANSWERS	60u

/* The lower half of a stamp is the id of a node that the sender doubts, or 0. */
#define STAMP		(UINT64_C(0x7369636a) << 32)
#define STAMP_SURE	(UINT64_C(1) << 32)

static struct score *
score_of(struct totem *t, size_t index)
{
	return &t->peer[totem_installed(t)->slot[index]].score;
}

/* --- the verdict --- */

static void
score_count(struct score *score, const struct health_round *round, bool answered)
{
	if (answered) {
		score->points -= least(score->points, ++score->answers < CURED_ANSWERS ? 1 : SICK);
		return;
	}
	if (score->points == 0)
		score->shown.first_ns = round->sent_ns;
	score->shown.last_ns = round->sent_ns;
	score->points = least(score->points + MISS, SICK);
	score->answers = 0;
}

/* A node that misses most of the ring is itself cut off. */
static void
round_judge(struct totem *t, const struct health_round *round)
{
	const size_t count = totem_installed(t)->member_count;
	const bool is_ours = nodebits_has(&round->asked, round->witness)
	    && !nodebits_has(&round->answered, round->witness);
	size_t missing = 0;

	for (size_t i = 0; i < count; i++) {
		struct score *score = score_of(t, i);

		if (is_ours && i != round->witness)
			score->points -= least(score->points, SURE);
		else if (nodebits_has(&round->asked, i))
			score_count(score, round, nodebits_has(&round->answered, i));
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
	return paced_ns(t, LATE_NS) + 2 * trip_ns;
}

/* After a pause of this process, answers may still wait in its socket. */
static void
rounds_judge(struct totem *t)
{
	const uint64_t wait_ns = patience_ns(t);
	struct health *h = &t->health;

	if (t->now_ns > h->due_ns + LATE_NS / 2)
		h->judged = h->begun;
	while (h->judged != h->begun
	    && t->now_ns >= h->round[h->judged % HEALTH_ROUNDS].sent_ns + wait_ns)
		round_judge(t, &h->round[h->judged++ % HEALTH_ROUNDS]);
}

/* --- probes --- */

static void
probe_send(struct totem *t, struct health_round *round, size_t index, uint64_t stamp)
{
	const uint32_t slot = totem_installed(t)->slot[index];
	struct wire_probe probe = { .stamp = stamp, .sent_ns = round->sent_ns };
	struct control control = send_begin(t, WIRE_PROBE, WIRE_PROBE_BYTES);

	cs_assert(slot != SELF);
	lease_tell(t, slot, &probe);
	outdated_tell(t, slot, &probe);
	wire_probe_put(&control.body, &probe);
	(void) send_to_one(t, &control, t->peer[slot].node_id);
	nodebits_add(&round->asked, index);
	t->stats.probe_tx++;
}

/* Returns the other member at this distance.  The distance 0 is the successor. */
static size_t
other(const struct ring *ring, size_t distance)
{
	return (ring->my_index + 1 + distance % (ring->member_count - 1)) % ring->member_count;
}

/* The witness has the fewest points.  The doubt that is told is any sure one, or else the
 * strongest.  Returns the number of probes. */
static size_t
round_send(struct totem *t)
{
	const struct ring *ring = totem_installed(t);
	struct health *h = &t->health;
	struct health_round *round = &h->round[h->begun % HEALTH_ROUNDS];
	const size_t others = ring->member_count - 1, told = other(ring, h->begun);
	size_t worst = told;
	uint32_t points = 0, sure_count = 0;

	if (h->witness > others || h->witness == ring->my_index)
		h->witness = told;
	for (size_t i = 0; i < others; i++) {
		const size_t index = other(ring, h->begun + i);
		const uint32_t its = score_of(t, index)->points;

		if (its < score_of(t, h->witness)->points)
			h->witness = index;
		if (its >= SURE ? prng_below(&t->prng, ++sure_count) == 0 : its > points) {
			points = its;
			worst = index;
		}
	}
	*round = (struct health_round) { .sent_ns = t->now_ns, .witness = h->witness };
	for (size_t i = 0; i <= others; i++) {
		struct score *score = score_of(t, i);

		if (points > 0 && i == told)
			probe_send(t, round, i, STAMP | (points >= SURE ? STAMP_SURE : 0)
			    | ring->member[worst].node_id);
		else if (score->doubted || score->points > 0 || (points > 0 && i == h->witness))
			probe_send(t, round, i, STAMP);
		score->doubted = false;
	}
	h->begun += !nodebits_empty(&round->asked);
	return nodebits_count(&round->asked);
}

void
health_timer(struct totem *t)
{
	const size_t count = totem_installed(t)->member_count;
	struct health *h = &t->health;
	size_t probes = 0;

	cs_assert(t->state == TOTEM_OPERATIONAL && h->begun - h->judged <= HEALTH_ROUNDS);
	rounds_judge(t);
	if (count > 1 && h->begun - h->judged < HEALTH_ROUNDS)
		probes = round_send(t);
	h->due_ns = t->now_ns + paced_ns(t, ns_later(ROUND_NS,
	    ns_later(NODE_NS * count, PROBE_NS * probes)));
	if (h->judged != h->begun)
		totem_timer_set(t, TIMER_HEALTH, h->due_ns);
}

void
health_doubt(struct totem *t, uint32_t slot)
{
	if (!t->health.on || t->state != TOTEM_OPERATIONAL || slot == SELF)
		return;
	t->peer[slot].score.doubted = true;
	if (t->timer[TIMER_HEALTH] == NEVER)
		totem_timer_set(t, TIMER_HEALTH, t->now_ns);
}

/* A node that has stayed with us keeps its points. */
void
health_begin(struct totem *t)
{
	t->health.judged = t->health.begun;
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

void
health_on_answer(struct totem *t, uint32_t slot, const struct wire_probe *answer)
{
	struct health *h = &t->health;
	const uint8_t index = h->judged == h->begun ? WIRE_NOBODY
	    : circuit_index(totem_installed(t), slot);

	for (uint32_t i = h->judged; i != h->begun && index != WIRE_NOBODY; i++)
		if (h->round[i % HEALTH_ROUNDS].sent_ns == answer->sent_ns)
			nodebits_add(&h->round[i % HEALTH_ROUNDS].answered, index);
}

/* --- the host --- */

void
totem_health_watch(struct totem *t)
{
	t->health.on = true;
}

struct totem_health
totem_health(const struct totem *t, uint32_t node_id)
{
	const uint32_t slot = peer_slot(t, node_id);

	if (slot == NO_SLOT)
		return (struct totem_health) { .verdict = TOTEM_SOUND };
	return t->peer[slot].score.shown;
}

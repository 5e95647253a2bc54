/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Draws the faults of a bad day from their ranges.  The first seeds are days that real clusters
 * have had.
 */
#include "test/sim/degraded/bounds_run.h"

#define LONG_NS		(100 * SEC_NS)

static const struct bad_day known[] = {
	/* A backup fills the queue towards a node. */
	{ .nodes = 3, .bypass = true, .sick = { { .node = 2, .in.shared_ns = 250 * MS_NS } } },
	/* The representative is lossy, and another node restarts. */
	{ .nodes = 5, .other = 4, .bypass = true, .sick = { { .out.loss_ppm = 920000 } },
	  .change = CHANGE_STOP, .change_at_ns = 2 * SEC_NS, .down_ns = SEC_NS },
	/* A node cannot send for a moment, and another one stops. */
	{ .nodes = 5, .other = 4, .bypass = true, .change = CHANGE_STOP,
	  .change_at_ns = 600 * MS_NS, .sick = { { .node = 2, .outage = OUTAGE_OUT, .outages = 1,
	  .outage_ns = 1500 * MS_NS } } },
	/* A node has 4 Mbit/s beside a heavy sender. */
	{ .nodes = 3, .bypass = true, .bulk_bytes = 100000, .gap_ns = 20 * MS_NS,
	  .sick = { { .node = 2, .in = { .bytes_per_ms = 500, .queue_ns = 400 * MS_NS } } } },
	/* A node is lossy, and the bypass is off. */
	{ .nodes = 5, .sick = { { .node = 2, .out.loss_ppm = 920000 } } },
	/* A node sends more than its own line carries, and another host dies. */
	{ .nodes = 5, .other = 1, .bulk_bytes = 40000, .gap_ns = 20 * MS_NS,
	  .sick = { { .in = { .bytes_per_ms = 140, .queue_ns = 340 * MS_NS },
	  .out = { .bytes_per_ms = 140, .queue_ns = 340 * MS_NS } } },
	  .change = CHANGE_POWER, .change_at_ns = 16 * SEC_NS },
};

/* Half of the rates are near 100 %, where a member only just answers. */
static uint64_t
loss_draw(struct prng *prng)
{
	return dice_ppm(prng, 500000) ? dice(prng, 0, 100) * 10000
	    : MILLION - dice_scaled(prng, 2000, 400000);
}

/* A round trip stays below the tolerated silence. */
static void
cable_draw(struct prng *prng, const struct bad_day *day, struct cable *cable, uint64_t kind)
{
	const uint64_t most_ns = day->silence_ns < 5 * SEC_NS ? day->silence_ns / 5 : SEC_NS;

	if (kind < 3) {
		cable->loss_ppm = loss_draw(prng);
	} else if (kind == 3) {
		cable->delay_ns = (dice_ppm(prng, 500000) ? dice : dice_scaled)(prng, MS_NS,
		    most_ns);
	} else if (kind == 4) {
		cable->bytes_per_ms = dice_scaled(prng, 40 * day->nodes, 12500);
		cable->queue_ns = dice_scaled(prng, 20 * MS_NS, most_ns);
	} else {
		cable->shared_ns = dice_scaled(prng, 10 * MS_NS, most_ns);
	}
}

/* The round trip takes up to nearly all of the tolerated silence. */
static void
long_delay_draw(struct prng *prng, const struct bad_day *day, struct sickness *sick, uint64_t ways)
{
	const uint64_t most_ns = day->silence_ns - 50 * MS_NS;
	const uint64_t trip_ns = dice_ppm(prng, 150000) ? most_ns
	    : dice(prng, day->silence_ns / 5, most_ns);

	sick->in.delay_ns = ways == OUTAGE_IN ? trip_ns : 0;
	if (ways == OUTAGE_BOTH)
		sick->in.delay_ns = trip_ns / 2;
	sick->out.delay_ns = trip_ns - sick->in.delay_ns;
}

static void
outages_draw(struct prng *prng, const struct bad_day *day, struct sickness *sick)
{
	sick->outage = (enum outage) dice(prng, OUTAGE_IN, OUTAGE_PAUSE);
	sick->outage_ns = dice_ppm(prng, 200000) ? day->silence_ns - 5 * MS_NS
	    : dice(prng, 10 * MS_NS, day->silence_ns / 4 * 5);
	sick->outage_at_ns = dice_ppm(prng, 700000) ? 0 : dice(prng, 0, day->silence_ns);
	sick->between_ns = dice_scaled(prng, 250 * MS_NS, 3 * SEC_NS);
	sick->outages = dice_ppm(prng, 300000) ? 1 : dice(prng, 2, 5);
	if (dice_ppm(prng, 100000)) {
		sick->outages = dice(prng, LONG_NS / 4, LONG_NS)
		    / (sick->outage_ns + sick->between_ns);
	} else if (dice_ppm(prng, 50000)) {
		sick->outages = 1;
		sick->outage_ns = dice(prng, day->silence_ns, LONG_NS);
	}
}

static void
fault_draw(struct prng *prng, const struct bad_day *day, struct sickness *sick)
{
	const uint64_t kind = prng_below(prng, 12), ways = dice(prng, OUTAGE_IN, OUTAGE_BOTH);

	if (kind < 6 && ways != OUTAGE_OUT)
		cable_draw(prng, day, &sick->in, kind);
	if (kind < 6 && ways != OUTAGE_IN)
		cable_draw(prng, day, &sick->out, kind);
	if (kind == 6)
		sick->cost_ns = dice_scaled(prng, 10 * US_NS, 3 * MS_NS / day->nodes);
	if (kind == 7)
		long_delay_draw(prng, day, sick, ways);
	if (kind > 7)
		outages_draw(prng, day, sick);
}

static uint32_t
healthy_draw(struct prng *prng, const struct bad_day *day)
{
	uint32_t node = (uint32_t) prng_below(prng, day->nodes);

	while (bad_day_sickness(day, node) != nullptr)
		node = (node + 1) % day->nodes;
	return node;
}

static void
sickness_add(struct prng *prng, struct bad_day *day)
{
	struct sickness sick = { .node = healthy_draw(prng, day) };

	if (day->sick_count == 0 && dice_ppm(prng, 200000))
		sick.node = 0;
	if (day->sick_count > 0 && dice_ppm(prng, 800000))
		sick.at_ns = dice(prng, 0, 2 * day->silence_ns);
	sick.is_quiet = dice_ppm(prng, 150000);
	fault_draw(prng, day, &sick);
	if (dice_ppm(prng, 200000))
		fault_draw(prng, day, &sick);
	day->sick[day->sick_count++] = sick;
}

static void
change_draw(struct prng *prng, struct bad_day *day)
{
	const uint32_t listener = healthy_draw(prng, day);

	day->other = healthy_draw(prng, day);
	day->change = (enum change) dice(prng, CHANGE_STOP, CHANGE_RELOAD);
	day->change_at_ns = (dice_ppm(prng, 500000) ? dice : dice_scaled)(prng, MS_NS,
	    2 * day->silence_ns);
	if (day->change <= CHANGE_POWER && dice_ppm(prng, 600000))
		day->down_ns = dice_scaled(prng, 20 * MS_NS, 2 * day->silence_ns);
	if (day->change <= CHANGE_KILL && listener != day->other && dice_ppm(prng, 500000))
		day->listener_id = listener + 1;
	if (day->sick_count > 0 && dice_ppm(prng, 250000)) {
		day->ambush = (enum totem_state) dice(prng, TOTEM_GATHER, TOTEM_RECOVERY);
		day->change_at_ns = 0;
	}
}

/* No node has half of the votes by itself, except in a pair. */
void
bad_quorum_draw(struct prng *prng, struct bad_day *day)
{
	if (day->nodes > 3 && dice_ppm(prng, 150000)) {
		day->heavy = (uint32_t) prng_below(prng, day->nodes);
		day->extra_votes = (uint32_t) dice(prng, 1, day->nodes - 3);
	}
	if (dice_ppm(prng, (day->nodes + day->extra_votes) % 2 == 0 ? 200000 : 850000))
		return;
	day->quorum = (enum bad_quorum) dice(prng, BAD_TWO_NODE, BAD_LOST_DEVICE);
	if (day->quorum == BAD_TWO_NODE && day->nodes > 2)
		day->quorum = BAD_DEVICE;
	if (day->quorum == BAD_TIE_BREAKER && dice_ppm(prng, 500000))
		day->breaker = (uint32_t) prng_below(prng, day->nodes);
}

/* A day lasts until its last fault has had its effect.  Some days with loss last much longer. */
static uint64_t
span_draw(struct prng *prng, const struct bad_day *day)
{
	uint64_t last_ns = day->change_at_ns + day->down_ns;
	bool has_loss = day->loss_ppm != 0;

	for (const struct sickness *sick = day->sick; sick < day->sick + day->sick_count; sick++) {
		last_ns = ns_later(last_ns, sick->at_ns + sick->outage_at_ns
		    + sick->outages * (sick->outage_ns + sick->between_ns) - sick->between_ns);
		has_loss |= sickness_answered_ppm(sick) < MILLION;
	}
	if (has_loss && day->bulk_bytes == 0 && dice_ppm(prng, 400000 / day->nodes))
		return LONG_NS;
	if (has_loss)
		last_ns += day->silence_ns;
	return ns_sooner(LONG_NS, last_ns + 2 * SEC_NS
	    + ns_sooner(day_deadline_ns(day) + day_change_ns(day), SLOW_NS + SEC_NS));
}

static void
faults_draw(struct prng *prng, struct bad_day *day)
{
	uint64_t count = ns_sooner(dice(prng, 1, day->nodes / 2), BAD_SICK_MAX);
	bool has_slow_line = false;

	if (dice_ppm(prng, 80000))
		day->loss_ppm = dice_ppm(prng, 300000) ? 500000 : dice(prng, 1, 100) * 5000;
	else if (day->nodes > 9 || dice_ppm(prng, 300000))
		day->silence_ns = dice(prng, 1500, 6000) * MS_NS;
	if (dice_ppm(prng, day->loss_ppm != 0 ? 600000 : 20000))
		count = 0;
	while (day->sick_count < count)
		sickness_add(prng, day);
	if (day->nodes > count + 1 && dice_ppm(prng, count + day->loss_ppm == 0 ? MILLION : 600000))
		change_draw(prng, day);
	for (const struct sickness *sick = day->sick; sick < day->sick + count; sick++)
		has_slow_line |= sick->in.bytes_per_ms + sick->out.bytes_per_ms != 0;
	if (dice_ppm(prng, has_slow_line ? 600000 : 80000))
		day->bulk_bytes = (uint32_t) dice_scaled(prng, 2000, 100000);
	day->bulk = dice_ppm(prng, 300000) ? day->sick->node
	    : (uint32_t) prng_below(prng, day->nodes);
}

/* Bound 5 needs a loss that has cost little for some seconds when another node's fault begins. */
static void
bystander_draw(struct prng *prng, struct bad_day *day)
{
	const uint64_t at_ns = dice(prng, 3 * SEC_NS, 8 * SEC_NS);
	struct sickness sick = { .node = healthy_draw(prng, day) };

	sick.in.loss_ppm = dice(prng, 30, 60) * 10000;
	sick.out.loss_ppm = dice(prng, 30, 60) * 10000;
	day->sick[day->sick_count++] = sick;
	if (day->nodes < 4 || dice_ppm(prng, 400000)) {
		change_draw(prng, day);
		day->ambush = TOTEM_IDLE;
		day->change_at_ns = at_ns;
		return;
	}
	sick = (struct sickness) { .node = healthy_draw(prng, day), .at_ns = at_ns };
	outages_draw(prng, day, &sick);
	sick.outages = 1;
	day->sick[day->sick_count++] = sick;
}

/* Bound 6 needs a short outage just when another node ends. */
static void
farewell_draw(struct prng *prng, struct bad_day *day)
{
	struct sickness sick = { .node = healthy_draw(prng, day), .outages = 1 };

	sick.outage = (enum outage) dice(prng, OUTAGE_IN, OUTAGE_PAUSE);
	sick.outage_ns = dice_scaled(prng, 50 * MS_NS, day->silence_ns / 2);
	day->sick[day->sick_count++] = sick;
	day->change = (enum change) dice(prng, CHANGE_STOP, CHANGE_KILL);
	day->other = healthy_draw(prng, day);
	day->change_at_ns = dice(prng, 0, sick.outage_ns);
}

struct bad_day
bad_day_draw(uint64_t seed)
{
	static const uint32_t nodes[] = {
		2, 2, 2, 3, 3, 3, 3, 3, 3, 4, 4, 4, 4, 4, 5, 5, 5, 5, 5, 5, 6, 7, 8, 9
	};
	struct prng prng = { seed * UINT64_C(0xa0761d6478bd642f) };
	struct bad_day day = { .nodes = nodes[prng_below(&prng, sizeof nodes / sizeof nodes[0])] };
	const bool is_known = seed - 1 < sizeof known / sizeof known[0];

	if (is_known)
		day = known[seed - 1];
	else if (dice_ppm(&prng, 3000))
		day.nodes = (uint32_t) dice(&prng, 16, BAD_NODES_MAX);
	day.seed = seed;
	day.links = !is_known && dice_ppm(&prng, 200000) ? 2 : 1;
	day.delay_ns = dice_scaled(&prng, 20 * US_NS, 500 * US_NS);
	day.silence_ns = totem_timing_default(day.nodes).token_ns * 3 / 2;
	if (day.gap_ns == 0)
		day.gap_ns = dice(&prng, 100, 400) * MS_NS;
	if (is_known) {
		day.sick_count = 1;
		day.span_ns = LONG_NS;
		return day;
	}
	day.bypass = dice_ppm(&prng, 600000);
	bad_quorum_draw(&prng, &day);
	if (day.nodes > 2 && dice_ppm(&prng, 70000))
		bystander_draw(&prng, &day);
	else if (day.nodes > 2 && dice_ppm(&prng, 50000))
		farewell_draw(&prng, &day);
	else
		faults_draw(&prng, &day);
	day.span_ns = span_draw(&prng, &day);
	return day;
}

/* One node flaps for a minute.  Another one may be slightly slow, and a third one may change. */
struct bad_day
bad_day_draw_flapping(uint64_t seed)
{
	struct prng prng = { seed * UINT64_C(0xe7037ed1a0b428db) };
	struct bad_day day = { .seed = seed, .links = 1, .delay_ns = 100 * US_NS,
	    .gap_ns = 300 * MS_NS, .nodes = (uint32_t) dice(&prng, 2, 5) };
	struct sickness sick = { .node = healthy_draw(&prng, &day) };

	day.silence_ns = dice(&prng, 2000, 7500) * MS_NS;
	day.bypass = dice_ppm(&prng, 300000);
	bad_quorum_draw(&prng, &day);
	day.has_no_provider = day.quorum == BAD_MAJORITY && seed % 8 == 0;
	sick.outage = (enum outage) dice(&prng, OUTAGE_IN, OUTAGE_PAUSE);
	sick.outage_ns = dice(&prng, 80, 160) * day.silence_ns / 100;
	sick.between_ns = dice_scaled(&prng, 300, 12000) * MS_NS;
	sick.outages = 1 + 45 * SEC_NS / (sick.outage_ns + sick.between_ns);
	day.sick[day.sick_count++] = sick;
	day.span_ns = sick.outages * (sick.outage_ns + sick.between_ns) + PROBATION_NS + 4 * SEC_NS;
	if (day.nodes > 3 && dice_ppm(&prng, 600000)) {
		sick = (struct sickness) { .node = healthy_draw(&prng, &day) };
		sick.in.delay_ns = sick.out.delay_ns = dice(&prng, 30, 200) * MS_NS;
		day.sick[day.sick_count++] = sick;
	}
	if (day.nodes > 2 && dice_ppm(&prng, 500000)) {
		change_draw(&prng, &day);
		day.ambush = TOTEM_IDLE;
		day.change_at_ns = dice_scaled(&prng, 500, 45000) * MS_NS;
	}
	return day;
}

/* Such outages get no node marked, but they cost it most answers of the slow one. */
static void
outages_shorten(struct prng *prng, struct bad_day *day)
{
	struct sickness *slow = &day->sick[0], *flapping = &day->sick[1];

	slow->in.delay_ns = slow->out.delay_ns = dice(prng, 60, 400) * MS_NS;
	flapping->at_ns /= 3;
	flapping->outage_ns = dice(prng, 60, 450) * MS_NS;
	flapping->between_ns = dice(prng, 200, 700) * MS_NS;
	flapping->outages = dice(prng, 12, 18);
	day->span_ns = 25 * SEC_NS;
}

/* One node has short outages while a very slow one prolongs the restart of a third.  The two often
 * make a half that wins the tie, so each side could exclude the other. */
struct bad_day
bad_day_draw_overlap(uint64_t seed)
{
	struct prng prng = { seed * UINT64_C(0x8ebc6af09c88c6e3) };
	struct bad_day day = { .seed = seed, .links = 1, .delay_ns = 50 * US_NS,
	    .gap_ns = 300 * MS_NS, .span_ns = 45 * SEC_NS, .nodes = seed % 4 == 0 ? 5 : 4 };
	struct sickness sick = { .node = healthy_draw(&prng, &day) };

	day.silence_ns = dice_scaled(&prng, 2000, 7500) * MS_NS;
	day.bypass = dice_ppm(&prng, 300000);
	sick.in.delay_ns = sick.out.delay_ns = dice(&prng, 200, 1200) * MS_NS;
	day.sick[day.sick_count++] = sick;
	sick = (struct sickness) { .node = healthy_draw(&prng, &day) };
	sick.at_ns = dice(&prng, 1000, 8000) * MS_NS;
	sick.outage = (enum outage) dice(&prng, OUTAGE_IN, OUTAGE_PAUSE);
	sick.outage_ns = dice(&prng, 20, 90) * day.silence_ns / 100;
	sick.between_ns = dice(&prng, 500, 2500) * MS_NS;
	sick.outages = dice(&prng, 3, 8);
	day.sick[day.sick_count++] = sick;
	if (day.nodes == 4 && dice_ppm(&prng, 800000)) {
		day.quorum = BAD_TIE_BREAKER;
		day.breaker = dice_ppm(&prng, 500000) ? sick.node : 0;
	}
	day.other = healthy_draw(&prng, &day);
	day.change = (enum change) dice(&prng, CHANGE_STOP, CHANGE_KILL);
	day.change_at_ns = dice(&prng, 1, 3000) * MS_NS;
	day.down_ns = dice(&prng, 300, 4000) * MS_NS;
	if (seed % 3 == 2)
		outages_shorten(&prng, &day);
	return day;
}

/* One node is down, and starts when a member fails.  That member returns just after the verdict,
 * while a slow one prolongs the change.  Three rings then merge, and often none has quorum. */
struct bad_day
bad_day_draw_return(uint64_t seed)
{
	struct prng prng = { seed * UINT64_C(0x589965cc75374cc3) };
	struct bad_day day = { .seed = seed, .links = 1, .delay_ns = 100 * US_NS,
	    .gap_ns = 300 * MS_NS, .nodes = seed % 4 == 0 ? 5 : 4, .change = CHANGE_STOP };
	struct sickness sick = { .node = healthy_draw(&prng, &day) };
	const uint64_t delay_ms = dice(&prng, 60, 400);

	day.silence_ns = dice(&prng, 3000, 7000) * MS_NS;
	day.bypass = dice_ppm(&prng, 300000);
	sick.in.delay_ns = sick.out.delay_ns = delay_ms * MS_NS;
	day.sick[day.sick_count++] = sick;
	day.change_at_ns = 3 * SEC_NS;
	day.down_ns = (1000 + 20 * delay_ms) * MS_NS;
	sick = (struct sickness) { .node = healthy_draw(&prng, &day), .outages = 1 };
	sick.outage = (enum outage) dice(&prng, OUTAGE_IN, OUTAGE_PAUSE);
	sick.outage_at_ns = day.change_at_ns + day.down_ns + dice(&prng, 0, 300) * MS_NS
	    - 200 * MS_NS;
	sick.outage_ns = day.silence_ns + dice(&prng, 100, 300 + 3 * delay_ms) * MS_NS;
	day.sick[day.sick_count++] = sick;
	day.other = healthy_draw(&prng, &day);
	day.span_ns = sick.outage_at_ns + sick.outage_ns + day.down_ns;
	return day;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Draws the faults of a bad day from their ranges.  The first seeds are days that real clusters
 * have had.
 */
#include <inttypes.h>

#include "test/sim/bounds.h"

#define LONG_NS		(105 * SEC_NS)

static const struct bad_day known[] = {
	/* A backup fills the queue towards a node. */
	{ .nodes = 3, .sick = 2, .bypass = true, .in.shared_ns = 250 * MS_NS },
	/* The representative is lossy, and another node restarts. */
	{ .nodes = 5, .sick = 0, .other = 4, .bypass = true, .out.loss_ppm = 920000,
	  .change = CHANGE_STOP, .change_at_ns = 2 * SEC_NS, .down_ns = SEC_NS },
	/* A node cannot send for a moment, and another one stops. */
	{ .nodes = 5, .sick = 2, .other = 4, .bypass = true, .outage = OUTAGE_OUT, .outages = 1,
	  .outage_ns = 1500 * MS_NS, .change = CHANGE_STOP, .change_at_ns = 600 * MS_NS },
	/* A node has 4 Mbit/s beside a heavy sender. */
	{ .nodes = 3, .sick = 2, .bypass = true, .bulk_bytes = 100000, .gap_ns = 20 * MS_NS,
	  .in = { .bytes_per_ms = 500, .queue_ns = 400 * MS_NS } },
	/* A node is lossy, and the bypass is off. */
	{ .nodes = 5, .sick = 2, .out.loss_ppm = 920000 },
	/* A node sends more than its own line carries, and another host dies. */
	{ .nodes = 5, .sick = 0, .other = 1, .bulk_bytes = 40000, .gap_ns = 20 * MS_NS,
	  .in = { .bytes_per_ms = 140, .queue_ns = 340 * MS_NS },
	  .out = { .bytes_per_ms = 140, .queue_ns = 340 * MS_NS },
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

static void
sickness_draw(struct prng *prng, struct bad_day *day)
{
	const uint64_t kind = prng_below(prng, 10), ways = dice(prng, OUTAGE_IN, OUTAGE_BOTH);

	if (kind < 6 && ways != OUTAGE_OUT)
		cable_draw(prng, day, &day->in, kind);
	if (kind < 6 && ways != OUTAGE_IN)
		cable_draw(prng, day, &day->out, kind);
	if (kind == 6)
		day->cost_ns = dice_scaled(prng, 10 * US_NS, 3 * MS_NS / day->nodes);
	if (kind < 7)
		return;
	day->outage = (enum outage) dice(prng, OUTAGE_IN, OUTAGE_PAUSE);
	day->outage_ns = dice_ppm(prng, 200000) ? day->silence_ns - 5 * MS_NS
	    : dice(prng, 10 * MS_NS, day->silence_ns / 4 * 5);
	day->outage_at_ns = dice_ppm(prng, 700000) ? 0 : dice(prng, 0, day->silence_ns);
	day->between_ns = dice_scaled(prng, 250 * MS_NS, 3 * SEC_NS);
	day->outages = dice(prng, 1, 5);
}

static void
change_draw(struct prng *prng, struct bad_day *day)
{
	day->change = (enum change) dice(prng, CHANGE_STOP, CHANGE_RELOAD);
	day->change_at_ns = (dice_ppm(prng, 500000) ? dice : dice_scaled)(prng, MS_NS,
	    2 * day->silence_ns);
	if (day->change <= CHANGE_POWER && dice_ppm(prng, 600000))
		day->down_ns = dice_scaled(prng, 20 * MS_NS, 2 * day->silence_ns);
	if (dice_ppm(prng, 250000)) {
		day->ambush = (enum totem_state) dice(prng, TOTEM_GATHER, TOTEM_RECOVERY);
		day->change_at_ns = 0;
	}
}

static uint64_t
silence_default_ns(uint32_t nodes)
{
	return totem_timing_default(nodes).token_ns * 3 / 2;
}

struct bad_day
bad_day_draw(uint64_t seed)
{
	static const uint32_t nodes[] = { 2, 3, 3, 3, 4, 5, 5, 5, 5, 6, 7, 9 };
	struct prng prng = { seed * UINT64_C(0xa0761d6478bd642f) };
	struct bad_day day = { .nodes = nodes[prng_below(&prng, sizeof nodes / sizeof nodes[0])] };
	const bool is_known = seed - 1 < sizeof known / sizeof known[0];

	if (is_known)
		day = known[seed - 1];
	else if (dice_ppm(&prng, 5000))
		day.nodes = (uint32_t) dice(&prng, 16, BAD_NODES_MAX);
	day.seed = seed;
	day.links = !is_known && dice_ppm(&prng, 200000) ? 2 : 1;
	day.delay_ns = dice_scaled(&prng, 20 * US_NS, 500 * US_NS);
	day.silence_ns = silence_default_ns(day.nodes);
	day.span_ns = LONG_NS;
	if (day.gap_ns == 0)
		day.gap_ns = dice(&prng, 100, 400) * MS_NS;
	if (is_known)
		return day;
	if (day.nodes > 9 || dice_ppm(&prng, 300000))
		day.silence_ns = dice(&prng, 1500, 6000) * MS_NS;
	day.bypass = dice_ppm(&prng, 600000);
	day.sick = dice_ppm(&prng, 300000) ? 0 : (uint32_t) prng_below(&prng, day.nodes);
	day.other = (day.sick + (uint32_t) dice(&prng, 1, day.nodes - 1)) % day.nodes;
	day.is_quiet = dice_ppm(&prng, 150000);
	sickness_draw(&prng, &day);
	if (dice_ppm(&prng, 250000))
		sickness_draw(&prng, &day);
	if (day.nodes > 2 && dice_ppm(&prng, 700000))
		change_draw(&prng, &day);
	if (dice_ppm(&prng, day.in.bytes_per_ms + day.out.bytes_per_ms != 0 ? 600000 : 80000))
		day.bulk_bytes = (uint32_t) dice_scaled(&prng, 2000, 100000);
	day.bulk = dice_ppm(&prng, 300000) ? day.sick : (uint32_t) prng_below(&prng, day.nodes);
	if (day.in.loss_ppm + day.out.loss_ppm == 0 || day.nodes != 5 || day.bulk_bytes != 0)
		day.span_ns = day.change_at_ns + day.down_ns + 3 * day.silence_ns
		    + day.outages * day.outage_ns;
	return day;
}

static void
time_print(const char *name, uint64_t ns)
{
	if (ns != 0)
		printf(", %s %.4g s", name, (double) ns / SEC_NS);
}

static void
cable_print(const char *name, const struct cable *cable)
{
	printf("; %s: loss %.1f %%", name, (double) cable->loss_ppm / 10000);
	if (cable->bytes_per_ms != 0)
		printf(", %" PRIu64 " kB/s", cable->bytes_per_ms);
	time_print("queue", cable->queue_ns);
	time_print("delay", cable->delay_ns);
	time_print("shared queue", cable->shared_ns);
}

void
bad_day_print(const struct bad_day *day)
{
	static const char *const outage[] = { "", "deaf", "mute", "cut off", "paused" };
	static const char *const change[] = { "", "stops", "is killed", "loses power", "starts",
	    "reloads" };

	printf("  %u nodes, %u links, bypass %s, %u sends %u", day->nodes, day->links,
	    day->bypass ? "yes" : "no", day->bulk + 1, day->bulk_bytes);
	time_print("S", day->silence_ns);
	printf("; %u is sick%s", day->sick + 1, day->is_quiet ? " and quiet" : "");
	if (day->ambush != TOTEM_IDLE)
		printf(" from %s on", totem_state_name(day->ambush));
	time_print("each frame", day->cost_ns);
	time_print(outage[day->outage], day->outage_ns);
	time_print("from", day->outage_at_ns);
	time_print("again after", day->outages > 1 ? day->between_ns : 0);
	cable_print("in", &day->in);
	cable_print("out", &day->out);
	if (day->change != CHANGE_NONE)
		printf("; %u %s", day->other + 1, change[day->change]);
	time_print("at", day->change_at_ns);
	time_print("down for", day->down_ns);
	printf("\n");
}

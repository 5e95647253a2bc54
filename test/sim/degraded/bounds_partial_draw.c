/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Draws days with partial faults: filters for the frames of a member or of the multicast, and slow
 * disks.
 */
#include "test/sim/degraded/bounds_run.h"

#define FRAME_BYTES	1400u

static uint32_t
running_count(const struct bad_day *day)
{
	return day->nodes - day->off_count;
}

/* The day must have a running node that is neither sick nor changes. */
static uint32_t
free_node_draw(struct prng *prng, const struct bad_day *day)
{
	uint32_t node = (uint32_t) prng_below(prng, running_count(day));

	while (bad_day_sickness(day, node) != nullptr
	    || (day->change != CHANGE_NONE && node == day->other))
		node = (node + 1) % running_count(day);
	return node;
}

/* So many nodes are off that the others only just have quorum. */
static void
nodes_switch_off(struct bad_day *day)
{
	while (running_count(day) > 2 && day_has_quorum(day, (1u << (running_count(day) - 1)) - 1))
		day->off_count++;
}

/* Most subsets spare the frames by which nodes hear each other, or the member would only look
 * silent. */
static uint32_t
kinds_draw(struct prng *prng)
{
	static const uint32_t single[] = {
		KINDS_DATA, KINDS_DATA, KINDS_DATA, KIND(WIRE_TOKEN), KIND(WIRE_JOIN),
		KIND(WIRE_COMMIT_ASK) | KIND(WIRE_COMMIT_ACK), KIND(WIRE_REPORT),
		KIND(WIRE_COMMIT_INFO) | KIND(WIRE_INFO_ACK),
	};
	uint32_t kinds = (uint32_t) prng_u64(prng) & KINDS_ALL;

	if (dice_ppm(prng, 400000))
		return single[prng_below(prng, sizeof single / sizeof single[0])];
	if (dice_ppm(prng, 700000))
		kinds &= ~KINDS_HEARING;
	if (dice_ppm(prng, 500000))
		kinds &= ~KIND(WIRE_TOKEN);
	return kinds;
}

static void
sizes_draw(struct prng *prng, struct filter *filter)
{
	filter->bytes_min = (uint32_t) (dice_ppm(prng, 500000) ? dice(prng, 130, 500)
	    : dice_scaled(prng, TOTEM_HEADER_BYTES, FRAME_BYTES));
	if (dice_ppm(prng, 350000))
		filter->bytes_max = filter->bytes_min
		    + (uint32_t) dice_scaled(prng, 8, FRAME_BYTES);
}

/* A pair uses no multicast. */
static void
filter_draw(struct prng *prng, const struct bad_day *day, struct sickness *sick)
{
	const uint64_t kind = prng_below(prng, day->nodes > 2 ? 10 : 8);

	sick->outage = (enum outage) dice(prng, OUTAGE_IN, OUTAGE_BOTH);
	if (kind < 5)
		sick->filter.kinds = kinds_draw(prng);
	if (kind >= 4 && kind < 8)
		sizes_draw(prng, &sick->filter);
	if (kind >= 8)
		sick->filter.scope = kind == 9 && day->sick_count == 0 ? SCOPE_NETWORK
		    : SCOPE_MULTICAST;
}

/* A long fault mostly outlasts even the worst limit of a wait. */
static uint64_t
length_draw(struct prng *prng, const struct bad_day *day, bool is_long)
{
	if (is_long)
		return day->silence_ns / 100
		    * (dice_ppm(prng, 300000) ? dice(prng, 100, 200) : dice(prng, 300, 420));
	return dice_ppm(prng, 150000) ? day->silence_ns - TICK_NS
	    : day->silence_ns / 100 * dice(prng, 10, 99);
}

static void
sickness_add(struct prng *prng, struct bad_day *day, uint64_t at_ns)
{
	struct sickness sick = { .node = free_node_draw(prng, day), .at_ns = at_ns, .outages = 1 };

	sick.outage_ns = length_draw(prng, day, dice_ppm(prng, 550000));
	filter_draw(prng, day, &sick);
	day->sick[day->sick_count++] = sick;
}

static uint64_t
sickness_end_ns(const struct sickness *sick)
{
	return sick->at_ns + sick->outage_ns + sick->between_ns + sick->second_ns;
}

static void
change_draw(struct prng *prng, struct bad_day *day)
{
	const uint64_t end_ns = day->sick->at_ns + day->sick->outage_ns;

	day->other = free_node_draw(prng, day);
	day->change = (enum change) dice(prng, CHANGE_STOP, CHANGE_RELOAD);
	day->change_at_ns = dice(prng, 0, end_ns / MS_NS + 2000) * MS_NS;
	if (day->change <= CHANGE_POWER && dice_ppm(prng, 500000))
		day->down_ns = dice_scaled(prng, 20, 2 * day->silence_ns / MS_NS) * MS_NS;
	if (dice_ppm(prng, 150000)) {
		day->ambush = (enum totem_state) dice(prng, TOTEM_GATHER, TOTEM_RECOVERY);
		day->change_at_ns = day->sick->at_ns = 0;
	}
}

static void
restart_draw(struct prng *prng, struct bad_day *day, uint32_t node, uint64_t at_ns)
{
	day->restart_id = node + 1;
	day->restart_at_ns = at_ns;
	day->restart_down_ns = dice(prng, 50, 1000) * MS_NS;
}

/* A node that starts again brings a ring number that all members must write.  A further node then
 * stops, so that the ring ends before the write does. */
static void
disk_draw(struct prng *prng, struct bad_day *day)
{
	struct sickness *sick = day->sick;

	sick->outage = OUTAGE_DISK;
	sick->filter = (struct filter) { .kinds = 0 };
	day->other = free_node_draw(prng, day);
	day->change = (enum change) dice(prng, CHANGE_STOP, CHANGE_KILL);
	day->change_at_ns = sick->at_ns;
	day->down_ns = dice(prng, 50, 500) * MS_NS;
	if (running_count(day) > day->sick_count + 1) {
		restart_draw(prng, day, free_node_draw(prng, day),
		    day->change_at_ns + day->down_ns + dice_scaled(prng, 50, 2000) * MS_NS);
		if (dice_ppm(prng, 300000))
			day->restart_down_ns = 0;
	}
	if (dice_ppm(prng, 400000))
		sick->write_ns = length_draw(prng, day, /* is_long= */ false);
	sick->outage_ns += day->down_ns + sick->write_ns;
}

/* Lost data frames are the surest way to a quarantine. */
static void
quarantine_prepare(struct prng *prng, struct sickness *sick)
{
	if (dice_ppm(prng, 600000))
		sick->filter = (struct filter) { .kinds = KINDS_DATA };
}

/* Another node ends during the quarantine, so that the others may need the excluded one. */
static void
need_draw(struct prng *prng, struct bad_day *day)
{
	struct sickness *sick = day->sick;

	quarantine_prepare(prng, sick);
	sick->outage_ns = day_deadline_ns(day) + dice(prng, 0, 4000) * MS_NS;
	day->other = free_node_draw(prng, day);
	day->change = (enum change) dice(prng, CHANGE_STOP, CHANGE_POWER);
	day->change_at_ns = sick->at_ns + day_deadline_ns(day) + dice(prng, 0, 2000) * MS_NS;
	if (dice_ppm(prng, 300000))
		day->down_ns = dice_scaled(prng, 50, 8000) * MS_NS;
}

/* The first fault mostly leads to a quarantine.  A restart or a quiet minute ends its effect. */
static void
relapse_draw(struct prng *prng, struct bad_day *day)
{
	struct sickness *sick = day->sick;

	quarantine_prepare(prng, sick);
	sick->outage_ns = dice_ppm(prng, 800000) ? 2 * day_deadline_ns(day) - day->silence_ns / 2
	    : length_draw(prng, day, /* is_long= */ false);
	sick->outages = 2;
	sick->between_ns = (dice_ppm(prng, 50000) ? dice(prng, 75000, 85000)
	    : dice(prng, 3000, 14000)) * MS_NS;
	sick->second_ns = length_draw(prng, day, dice_ppm(prng, 200000));
	if (dice_ppm(prng, 400000))
		restart_draw(prng, day, sick->node, sick->at_ns + sick->outage_ns + RESUME_NS);
}

static void
faults_draw(struct prng *prng, struct bad_day *day)
{
	const uint64_t theme = prng_below(prng, 100);
	bool is_of_member;

	sickness_add(prng, day, dice(prng, 200, 1000) * MS_NS);
	is_of_member = theme < 18 || day->sick->filter.scope != SCOPE_NETWORK;
	if (is_of_member && running_count(day) > 3 && dice_ppm(prng, 300000))
		sickness_add(prng, day, dice(prng, 200, 2 * day->silence_ns / MS_NS) * MS_NS);
	if (theme < 18) {
		disk_draw(prng, day);
		return;
	}
	if (theme >= 90) {
		need_draw(prng, day);
		return;
	}
	if (dice_ppm(prng, 600000))
		change_draw(prng, day);
	if (is_of_member && theme < 33)
		relapse_draw(prng, day);
	else if (running_count(day) > day->sick_count + 2 && theme < 48)
		restart_draw(prng, day, free_node_draw(prng, day),
		    dice(prng, 0, sickness_end_ns(day->sick) / MS_NS) * MS_NS);
}

static void
messages_draw(struct prng *prng, struct bad_day *day)
{
	const uint32_t bytes = (uint32_t) dice_scaled(prng, 200, 6000);

	day->gap_ns = dice(prng, 100, 400) * MS_NS;
	if (dice_ppm(prng, 500000)) {
		day->message_bytes = bytes;
	} else if (dice_ppm(prng, 700000)) {
		day->bulk = (uint32_t) prng_below(prng, running_count(day));
		day->bulk_bytes = dice_ppm(prng, 100000) ? 10 * bytes : bytes;
	}
}

struct bad_day
bad_day_draw_partial(uint64_t seed)
{
	static const uint32_t nodes[] = { 2, 2, 3, 3, 3, 3, 3, 4, 4, 4, 4, 5, 5, 5, 6, 7 };
	struct prng prng = { seed * UINT64_C(0x1d8e4e27c47d124f) };
	struct bad_day day = { .seed = seed, .is_partial = true,
	    .nodes = nodes[prng_below(&prng, sizeof nodes / sizeof nodes[0])] };

	day.links = dice_ppm(&prng, 100000) ? 2 : 1;
	day.delay_ns = dice(&prng, 50, 900) * US_NS;
	day.silence_ns = dice_ppm(&prng, 500000) ? dice(&prng, 3000, 6000) * MS_NS
	    : totem_timing_default(day.nodes).token_ns * 3 / 2;
	day.bypass = dice_ppm(&prng, 400000);
	bad_quorum_draw(&prng, &day);
	if (dice_ppm(&prng, 200000))
		nodes_switch_off(&day);
	messages_draw(&prng, &day);
	faults_draw(&prng, &day);
	day.span_ns = ns_later(day.change_at_ns + day.down_ns,
	    day.restart_at_ns + day.restart_down_ns);
	for (uint32_t i = 0; i < day.sick_count; i++)
		day.span_ns = ns_later(day.span_ns, sickness_end_ns(&day.sick[i]));
	day.span_ns += 3 * SEC_NS;
	return day;
}

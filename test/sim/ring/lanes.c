/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Gives the hosts of a third of the seeds several links.  In the mode SIM_LINKS=yes they always
 * have several, and these fail beside the other faults.
 *
 * With SIM_LINKS=only nothing else fails, and each ordered pair of nodes keeps one sound path. Then
 * no member may leave, and on a local network each message is delivered within 100 ms.  If the
 * size of packets falls on all links, that may take a second.  A pause must fail no path.
 */
#include <inttypes.h>

#include "test/sim/ring/sim.h"

#define OVERHEAD_BYTES	28u
#define FLAP_NS		(300 * MS_NS)
#define DELIVERY_NS	(100 * MS_NS)
#define PAUSE_NS	(500 * MS_NS)
#define NARROW_NS	SEC_NS

static void
lanes_later(struct sim *sim, uint64_t span_ns)
{
	heap_push(&sim->heap, (struct happening) { .at_ns = sim->now_ns + span_ns,
	    .kind = HAPPEN_LINKS });
}

static void
profile_local(struct sim *sim)
{
	struct prng *prng = &sim->links.chance;
	const uint32_t frame_bytes = dice_ppm(prng, 500000) ? 1472 : 8972;

	sim->network = sim->usual = (struct network) { .delay_ns = dice(prng, 10, 100) * US_NS,
	    .jitter_ns = 10 * US_NS, .bytes_per_us = 1000, .fifo = true };
	sim->window_frames_max = 0;
	sim->message_bytes_max = 50000;
	sim->trial = TRIAL_NONE;
	for (uint32_t i = 0; i < sim->host_count; i++) {
		sim->host[i].frame_bytes = frame_bytes;
		sim->host[i].queue_bytes_max = 8u << 20;
	}
	if (dice_ppm(prng, 150000)) {
		sim->links.extra_ns[prng_below(prng, sim->links.count)] = dice(prng, 2, 40) * MS_NS;
		sim->links.excused_ns = NEVER;
	}
}

void
lanes_init(struct sim *sim)
{
	struct lanes *links = &sim->links;
	const bool fail = (sim->modes & (MODE_LINKS | MODE_LINKS_ONLY)) != 0;

	links->chance.state = sim->options.seed * UINT64_C(0xd6e8feb86659fd93) + 3;
	links->count = 1;
	sim->no_bridges |= !sim->options.calm && sim->options.plan == nullptr
	    && sim->options.seed % 4 == 2;
	if (sim->options.calm || (!dice_ppm(&links->chance, 333333) && !fail))
		return;
	links->count = dice_ppm(&links->chance, 700000) ? 2
	    : (uint32_t) dice(&links->chance, 3, SIM_LINKS_MAX);
	links->local.mode = (enum totem_link_mode) prng_below(&links->chance, 3);
	links->local.multicast = dice_ppm(&links->chance, 250000);
	for (uint32_t link = 0; link < links->count; link++)
		links->local.link[link].priority = (uint8_t) prng_below(&links->chance, 2);
	links->only = (sim->modes & MODE_LINKS_ONLY) != 0;
	links->faults = fail && !links->only;
	if (links->only)
		profile_local(sim);
	if (links->faults)
		lanes_later(sim, 0);
	record_note(sim, "%u links in mode %u", links->count, links->local.mode);
}

struct totem_links
lanes_of(const struct sim *sim, const struct host *host)
{
	struct totem_links local = sim->links.local;

	for (uint32_t link = 0; link < sim->links.count; link++) {
		local.link[link].overhead = OVERHEAD_BYTES;
		local.link[link].mtu = (host->links_closed >> link & 1) != 0 ? 0
		    : host->frame_bytes + OVERHEAD_BYTES;
	}
	return local;
}

static struct lane *
lane_of(struct sim *sim, uint32_t from, uint32_t to, uint32_t link)
{
	return &network_link(sim, from, to)->lane[link];
}

static bool
lane_drops(struct sim *sim, enum lane_fault fault, const struct frame *frame, bool by_group)
{
	return fault == LANE_CUT || fault == LANE_REJECTS
	    || (fault == LANE_LOSSY && dice_ppm(&sim->prng, sim->links.loss_ppm))
	    || (fault == LANE_FLAPS && sim->now_ns / FLAP_NS % 2 == 0)
	    || (fault == LANE_NO_GROUP && by_group && sim->links.local.multicast)
	    || (fault == LANE_NARROW && frame->len > sim->links.narrow_bytes);
}

void
lanes_send(struct sim *sim, struct host *from, struct host *to, struct frame *frame, uint8_t links,
    bool by_group)
{
	for (uint32_t link = 0; link < sim->links.count; link++) {
		const enum lane_fault fault = (to->links_closed >> link & 1) != 0 ? LANE_REJECTS
		    : lane_of(sim, from->index, to->index, link)->fault;

		if (((links & ~from->links_closed) >> link & 1) == 0)
			continue;
		if (!lane_drops(sim, fault, frame, by_group))
			network_send(sim, from, to, frame, link);
		else if (fault == LANE_REJECTS)
			network_refuse(sim, to, from, link);
	}
}

/* --- faults --- */

static void
host_links_close(struct sim *sim, struct host *host, uint8_t closed)
{
	struct totem_links local;

	if (host->links_closed == closed || host->paused)
		return;
	host->links_closed = closed;
	local = lanes_of(sim, host);
	if (host->totem == nullptr)
		return;
	host->flow.repeat_ns = 0;
	totem_links_set(host->totem, host_clock(sim, host), &local);
	host_follow_up(sim, host);
}

static void
lanes_mend(struct sim *sim)
{
	if (sim->links.narrow_ns == NEVER)
		sim->links.narrow_ns = sim->now_ns;
	for (uint32_t from = 0; from < sim->node_count; from++) {
		host_links_close(sim, &sim->host[from], 0);
		for (uint32_t to = 0; to < sim->node_count; to++)
			for (uint32_t link = 0; link < sim->links.count; link++)
				lane_of(sim, from, to, link)->fault = LANE_SOUND;
	}
}

enum reach { REACH_LINK, REACH_NODE, REACH_FROM, REACH_TO, REACH_PATH, REACH_SCATTERED, REACHES };

static bool
is_reached(enum reach reach, uint32_t from, uint32_t to, uint32_t a, uint32_t b)
{
	return reach == REACH_LINK || reach == REACH_SCATTERED
	    || (from == a && (reach == REACH_NODE || reach == REACH_FROM))
	    || (to == a && (reach == REACH_NODE || reach == REACH_TO))
	    || (from == a && to == b && reach == REACH_PATH);
}

/* The earlier fault ends, and another one hits all links but one.  A lower size may hit all. */
static void
lanes_break(struct sim *sim)
{
	struct lanes *links = &sim->links;
	struct prng *prng = &links->chance;
	const enum lane_fault fault = dice_ppm(prng, 400000) ? LANE_CUT
	    : (enum lane_fault) prng_below(prng, LANE_FAULT_COUNT);
	const enum reach reach = (enum reach) prng_below(prng, REACHES);
	const uint32_t a = (uint32_t) prng_below(prng, sim->node_count);
	const uint32_t b = (uint32_t) prng_below(prng, sim->node_count);
	uint32_t spared = (uint32_t) prng_below(prng, links->count + (fault == LANE_NARROW));

	lanes_mend(sim);
	links->loss_ppm = (uint32_t) dice(prng, 20000, 600000);
	links->narrow_bytes = (uint32_t) dice(prng, TOTEM_FRAME_BYTES_NARROW, 1471);
	record_note(sim, "links: fault %u, reach %u, hosts %u and %u, spared %u, %u ppm, %u bytes",
	    fault, reach, a, b, spared, links->loss_ppm, links->narrow_bytes);
	sim->result.count[COUNT_LINK_FAULTS]++;
	if (spared == links->count)
		links->narrow_ns = NEVER;
	if (fault == LANE_SOUND && reach == REACH_NODE)
		host_links_close(sim, &sim->host[a], (uint8_t) ~(1u << spared));
	for (uint32_t i = 0; i < sim->node_count * sim->node_count; i++) {
		const uint32_t from = i / sim->node_count, to = i % sim->node_count;

		if (reach == REACH_SCATTERED)
			spared = (uint32_t) prng_below(prng, links->count);
		for (uint32_t link = 0; link < links->count; link++)
			if (link != spared && is_reached(reach, from, to, a, b))
				lane_of(sim, from, to, link)->fault = fault;
	}
}

void
lanes_happening(struct sim *sim)
{
	if (sim->healed_ns != 0)
		return;
	lanes_break(sim);
	if (sim->links.faults)
		lanes_later(sim, dice_scaled(&sim->links.chance, 20 * MS_NS, 4 * SEC_NS));
}

void
lanes_state_entered(struct sim *sim, enum totem_state state)
{
	if (state != sim->links.ambush || state == TOTEM_IDLE)
		return;
	sim->links.ambush = TOTEM_IDLE;
	lanes_later(sim, dice(&sim->links.chance, 0, 200) * US_NS);
}

void
lanes_heal(struct sim *sim)
{
	if (sim->links.faults || sim->links.only)
		lanes_mend(sim);
}

/* --- SIM_LINKS=only --- */

void
lanes_delivered(struct sim *sim, const struct host *host, uint32_t message)
{
	const uint64_t submitted_ns = sim->history.message[message].submitted_ns;
	const uint64_t took_ns = sim->now_ns - submitted_ns;

	if (!sim->links.only || !sim->load_on)
		return;
	if (submitted_ns >= sim->links.excused_ns)
		CHECKED("links: a message is delivered in time");
	if (took_ns <= DELIVERY_NS)
		return;
	if (sim->links.excused_ns == NEVER && EXCUSED("links: one link is slow"))
		return;
	if (submitted_ns < sim->links.excused_ns && EXCUSED("links: a node pauses"))
		return;
	if (submitted_ns < sim->links.narrow_ns && took_ns <= NARROW_NS
	    && EXCUSED("links: the size of packets falls on all links"))
		return;
	check_fail(&sim->check, V14_LIVENESS, "%s: a message took %" PRIu64 " ms although each "
	    "pair had a sound path", check_proc(&sim->history, host->proc), took_ns / MS_NS);
	sim->check.failed_at_ns = sim->now_ns;
}

static void
load_run(struct sim *sim, uint64_t span_ns)
{
	struct prng *prng = &sim->links.chance;
	const uint64_t end_ns = sim->now_ns + span_ns;
	const uint64_t gap_ns = dice_scaled(prng, 5 * MS_NS, 500 * MS_NS);

	while (sim->now_ns < end_ns && sim->check.failed == 0) {
		sim_run_for(sim, dice(prng, 0, gap_ns));
		workload_add(sim, &sim->host[prng_below(prng, sim->node_count)], 1);
	}
}

static uint64_t
paths_down(const struct sim *sim)
{
	uint64_t count = 0;

	for (uint32_t i = 0; i < sim->node_count * sim->node_count; i++)
		for (uint32_t link = 0; link < sim->links.count; link++)
			count += totem_path(sim->host[i / sim->node_count].totem,
			    sim->node_ids[i % sim->node_count], link).down_count;
	return count;
}

static void
pause_run(struct sim *sim, struct host *host)
{
	uint64_t before;

	lanes_mend(sim);
	load_run(sim, 2 * SEC_NS);
	before = paths_down(sim);
	if (sim->links.excused_ns != NEVER)
		sim->links.excused_ns = sim->now_ns + PAUSE_NS;
	host_pause(sim, host);
	sim_run_for(sim, PAUSE_NS);
	host_resume(sim, host);
	load_run(sim, SEC_NS);
	CHECKED("links: a pause fails no path");
	if (paths_down(sim) != before)
		check_fail(&sim->check, V14_LIVENESS, "the pause of a node has failed a path");
}

/* A node begins two calm rounds a second, and the next one for each member finds the full size. */
static void
widening_run(struct sim *sim)
{
	const uint32_t count = sim->node_count;

	lanes_mend(sim);
	load_run(sim, 2 * SEC_NS + count * SEC_NS / 2);
	CHECKED("links: a sound path regains its size");
	for (uint32_t i = 0; i < count * count * sim->links.count && sim->check.failed == 0; i++) {
		const struct host *from = &sim->host[i % count];
		const struct totem_path path = totem_path(from->totem,
		    sim->node_ids[i / count % count], i / count / count);

		if (path.state != TOTEM_PATH_NONE && path.mtu != from->frame_bytes + OVERHEAD_BYTES)
			check_fail(&sim->check, V14_LIVENESS, "a sound path has only %u bytes",
			    path.mtu);
	}
}

void
lanes_run(struct sim *sim)
{
	struct prng *prng = &sim->links.chance;
	uint64_t shrunk, end_ns;

	if (dice_ppm(prng, 500000))
		lanes_break(sim);
	sim_start_hosts(sim);
	if (!sim_run_until(sim, sim_settled, 10 * SEC_NS))
		check_fail(&sim->check, V14_LIVENESS, "no ring forms on the sound paths");
	shrunk = sim->result.count[COUNT_SHRUNK];
	sim->load_on = true;
	for (end_ns = sim->now_ns + sim->options.seconds * SEC_NS; sim->now_ns < end_ns
	    && sim->check.failed == 0;) {
		struct host *host = &sim->host[prng_below(prng, sim->node_count)];
		const uint64_t kind = prng_below(prng, 20);

		if (kind == 0) {
			pause_run(sim, host);
		} else if (kind < 5 && check_v14_unsettled(&sim->history, false) == nullptr) {
			sim->links.ambush = kind < 3 ? TOTEM_COMMIT : TOTEM_RECOVERY;
			totem_gather(host->totem, host_clock(sim, host));
			host_follow_up(sim, host);
		} else {
			lanes_break(sim);
		}
		load_run(sim, dice_scaled(prng, 200 * MS_NS, 3 * SEC_NS));
		CHECKED("links: no member leaves");
		if (sim->result.count[COUNT_SHRUNK] != shrunk)
			check_fail(&sim->check, V14_LIVENESS, "a member has left although each "
			    "pair had a sound path");
	}
	widening_run(sim);
	sim->load_on = false;
	fault_heal(sim);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Seeds for the bypass.  The hosts allow it in four of five seeds, or as SIM_BYPASS=yes or no says.
 *
 *   SIM_SICK=lasting   One member has one lasting fault, with the timing of a default file.  No
 *                      message of a healthy member may wait long, and none of them is excluded.
 *   SIM_SICK=storm     Short faults follow each other quickly, so that votes meet each other,
 *                      crashes, recoveries and hosts that change their mind.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "exec/totem/wire/wire.h"
#include "test/sim/ring/sim.h"

#define FRAME_TYPE_AT	5u
#define SILENCE_NS	(5500 * MS_NS)
#define LASTING_NS	(9 * SEC_NS)

static const struct ailment {
	const char *name;
	enum { PAUSED, CUT, LOSSY } kind;
	uint32_t on_ms, period_ms, ppm, wait_ms;
} ailments[] = {
	{ "a pause", PAUSED, 3000, 10000, 0, 100 },
	{ "a dead host", CUT, 10000, 10000, 1000000, 100 },
	{ "many pauses", PAUSED, 300, 400, 0, 100 },
	{ "30 % loss", LOSSY, 10000, 10000, 300000, 300 },
	{ "70 % loss", LOSSY, 10000, 10000, 700000, 300 },
	{ "outages", CUT, 6000, 8000, 1000000, 300 },
};

void
sick_allow(struct sim *sim, struct host *host, bool allowed)
{
	struct period *period = history_period(&sim->history, host->proc);

	if (period != nullptr)
		period->spares |= allowed;
	totem_spare_set(host->totem, sim->node_ids, allowed ? sim->node_count : 0);
}

void
sick_trace(struct sim *sim, struct host *host, const struct totem_trace *trace)
{
	if (trace->kind == TOTEM_TRACE_RETURN) {
		record_note(sim, "%u sees %u return", host->node_id, trace->node);
		return;
	}
	sim->result.count[COUNT_TERMS]++;
	record_event(sim, &(struct event) { .at_ns = sim->now_ns, .kind = EVENT_TERM,
	    .proc = host->proc, .message = NONE, .seq = (uint32_t) trace->b, .node = trace->node });
}

void
sick_sent(struct sim *sim, const struct host *host, const uint8_t *data, size_t len)
{
	struct wire_report report;

	if (host->watched && data[FRAME_TYPE_AT] == WIRE_REPORT
	    && wire_report_get(data + TOTEM_HEADER_BYTES, len - TOTEM_HEADER_BYTES, &report))
		history_period(&sim->history, host->proc)->stopped = report.promised != 0;
}

static enum sim_verdict
filter(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	struct sick *sick = &sim->sick;
	const uint8_t type = len > FRAME_TYPE_AT ? data[FRAME_TYPE_AT] : 0;

	return (to == sick->host && dice_ppm(&sick->chance, sick->in_ppm))
	    || (from == sick->host && dice_ppm(&sick->chance, sick->out_ppm))
	    || (type == WIRE_REPORT && dice_ppm(&sick->chance, sick->report_ppm))
	    || (type == WIRE_DATA && dice_ppm(&sick->chance, sick->data_ppm))
	    ? FRAME_DROP : FRAME_PASS;
}

void
sick_lose(struct sim *sim, uint32_t host, uint32_t in_ppm, uint32_t out_ppm)
{
	sim->sick.host = host;
	sim->sick.in_ppm = in_ppm;
	sim->sick.out_ppm = out_ppm;
	sim->filter = filter;
}

static void
pause_set(struct sim *sim, struct host *host, bool on)
{
	if (host->totem != nullptr && host->paused != on)
		(on ? host_pause : host_resume)(sim, host);
}

static void
cluster_start(struct sim *sim)
{
	sim_start_hosts(sim);
	if (!sim_run_until(sim, sim_settled, 10 * SEC_NS))
		check_fail(&sim->check, V14_LIVENESS, "no ring forms");
	sim_run_for(sim, dice(&sim->sick.chance, 300, 400) * MS_NS);
}

static void
faults_end(struct sim *sim)
{
	sim->filter = nullptr;
	fault_heal(sim);
}

/* The host sends one message after the other.  Returns how long the last one has waited. */
static uint64_t
sender_step(struct sim *sim, struct host *host, uint64_t *sent_ns, uint64_t gap_ms)
{
	const struct proc *proc = &sim->history.proc[host->proc];
	struct prng *prng = &sim->sick.chance;

	if (host->pending_count > 0 || proc->own_delivered != proc->submit_count)
		return sim->now_ns - *sent_ns;
	*sent_ns = sim->now_ns;
	if (prng_below(prng, gap_ms) == 0) {
		workload_want(sim, host, (uint32_t) dice_scaled(prng, 30, 3000), false);
		host_flush(sim, host);
	}
	return 0;
}

/* Only a member that is cut off for longer than the tolerated silence may leave. */
static void
members_check(struct sim *sim, const struct ailment *ailment, size_t first_ring, uint32_t proc)
{
	CHECKED("sick: no healthy member is excluded");
	for (size_t i = first_ring; i < sim->history.ring_count; i++) {
		const struct ring *ring = &sim->history.ring[i];
		const size_t healthy = ring->member_count
		    - procs_have(ring->member, ring->member_count, proc);

		if (ailment->kind != CUT || (healthy != 0 && healthy + 1 != sim->node_count))
			check_fail(&sim->check, V14_LIVENESS, "%s leads to a ring of %zu members",
			    ailment->name, ring->member_count);
		else
			(void) EXCUSED("sick: a member that is cut off leaves");
	}
}

static void
lasting_run(struct sim *sim)
{
	struct prng *prng = &sim->sick.chance;
	const struct ailment *ailment = &ailments[sim->options.seed % 6];
	const uint32_t count = sim->node_count, sick = (uint32_t) prng_below(prng, count);
	const uint32_t first = (sick + (uint32_t) dice(prng, 1, count - 1)) % count;
	const uint32_t senders = dice_ppm(prng, 500000) ? 1 : (uint32_t) dice(prng, 2, count);
	const uint64_t ways = ailment->kind == LOSSY ? dice(prng, 1, 3) : 3;
	const uint64_t gap_ms = senders * dice_scaled(prng, 3, 200);
	uint64_t sent_ns[TOTEM_NODES_MAX] = {};
	size_t rings;

	cluster_start(sim);
	CHECKED("sick: no healthy member waits long");
	rings = sim->history.ring_count;
	record_note(sim, "%u has %s, ways %" PRIu64, sim->node_ids[sick], ailment->name, ways);
	for (uint32_t ms = 0; ms < LASTING_NS / MS_NS && sim->check.failed == 0; ms++) {
		const bool on = ms % ailment->period_ms < ailment->on_ms;

		pause_set(sim, &sim->host[sick], on && ailment->kind == PAUSED);
		sick_lose(sim, sick, on && ways != 2 ? ailment->ppm : 0,
		    on && ways != 1 ? ailment->ppm : 0);
		for (uint32_t k = 0, i = first; k < senders; k++, i = (i + 1) % count) {
			if (sender_step(sim, &sim->host[i], &sent_ns[i], gap_ms)
			    > ailment->wait_ms * MS_NS && i != sick)
				check_fail(&sim->check, V14_LIVENESS, "%s of %u holds up %u for"
				    " %u ms", ailment->name, sim->node_ids[sick], sim->node_ids[i],
				    ailment->wait_ms);
		}
		sim_run_for(sim, MS_NS);
	}
	members_check(sim, ailment, rings, sim->host[sick].proc);
	faults_end(sim);
}

static void
storm_mend(struct sim *sim)
{
	sick_lose(sim, 0, 0, 0);
	for (struct host *host = sim->host; host < sim->host + sim->node_count; host++) {
		host->island = 0;
		pause_set(sim, host, false);
		if (host->totem == nullptr)
			host_start(sim, host, HOST_INTACT);
		sick_allow(sim, host, true);
		for (uint32_t to = 0; to < sim->node_count; to++)
			network_link(sim, host->index, to)->extra_ns = 0;
	}
}

static void
storm_strike(struct sim *sim, struct host *host)
{
	static const uint32_t ppm[] = { 0, 500000, 1000000, 1000000 };
	struct prng *prng = &sim->sick.chance;
	const uint64_t kind = prng_below(prng, 100);

	if (kind < 30) {
		pause_set(sim, host, true);
	} else if (kind < 70) {
		sick_lose(sim, host->index, ppm[prng_below(prng, 4)], 0);
		sim->sick.out_ppm = ppm[prng_below(prng, 4)];
	} else if (kind < 82) {
		for (uint32_t to = 0; to < sim->node_count; to++)
			network_link(sim, host->index, to)->extra_ns = prng_below(prng, 80) * MS_NS;
	} else if (kind < 90) {
		sick_allow(sim, host, false);
	} else if (kind < 93 && !host->paused) {
		totem_gather(host->totem, host_clock(sim, host));
		host_follow_up(sim, host);
	} else if (kind < 97) {
		host_last_words(sim, host);
		host_kill(sim, host);
	} else {
		for (uint32_t i = 0; i < sim->node_count; i++)
			sim->host[i].island = (uint32_t) prng_below(prng, 2);
		sim_run_for(sim, SEC_NS);
	}
}

static void
storm_run(struct sim *sim)
{
	struct prng *prng = &sim->sick.chance;
	const uint64_t safe_ppm = sim->safe_ppm;

	cluster_start(sim);
	sim->safe_ppm = dice_ppm(prng, 500000) ? 0 : 30000;
	sim->sick.report_ppm = (uint32_t) prng_below(prng, 4) * 50000;
	sim->sick.data_ppm = (uint32_t) prng_below(prng, 3) * 200000;
	for (uint32_t step = 0; step < 200 && sim->check.failed == 0; step++) {
		struct host *host = &sim->host[prng_below(prng, sim->node_count)];

		for (uint32_t i = 0; i < sim->node_count; i++)
			if (sim->host[i].totem != nullptr && dice_ppm(prng, 600000))
				workload_add(sim, &sim->host[i], (uint32_t) dice(prng, 1, 3));
		sim_run_for(sim, dice(prng, 0, 3 * sim_rotation_ns(sim)));
		if (dice_ppm(prng, 500000))
			storm_mend(sim);
		else if (host->totem != nullptr)
			storm_strike(sim, host);
		sim_run_for(sim, dice(prng, 0, 90 * MS_NS));
	}
	storm_mend(sim);
	sim->safe_ppm = safe_ppm;
	faults_end(sim);
}

void
sick_init(struct sim *sim)
{
	const char *bypass = getenv("SIM_BYPASS");
	const uint32_t kind = sim->modes & (MODE_LASTING | MODE_STORM);
	struct sick *sick = &sim->sick;

	sick->chance.state = sim->options.seed * UINT64_C(0xd1342543de82ef95) + 5;
	sick->bypass = bypass != nullptr ? strcmp(bypass, "yes") == 0
	    : !sim->options.calm && (kind != 0 || sim->options.seed % 5 != 0);
	if (kind == 0 || sim->options.calm)
		return;
	sick->run = kind == MODE_STORM ? storm_run : lasting_run;
	sim->network.delay_ns = dice(&sick->chance, 10, 100) * US_NS;
	sim->network.jitter_ns = sim->network.delay_ns / 2;
	sim->network.loss = sim->network.corrupt = 0;
	sim->usual = sim->network;
	sim->message_bytes_max = 8000;
	sim->trial = TRIAL_NONE;
	if (sick->run == lasting_run) {
		sim->timing.silence_ns = SILENCE_NS;
		sim->timing_default = false;
	}
}

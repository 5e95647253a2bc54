/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks each quarantine, in which a node, the *keeper*, keeps another one out of its ring.  The
 * checks of liveness wait for its end.  So it needs a recent fault that can cause what the keeper
 * reports, and it may be only as long as exec/totem/PROTOCOL.md says.
 *
 * A crash, a pause, a partition and a node that cannot send justify no quarantine by themselves.
 * Everyday histories have only such faults, so cpg/progress.c waits for none.
 */
#include <inttypes.h>
#include <sys/param.h>

#include "exec/totem/wire/wire.h"
#include "test/sim/ring/sim.h"

#define LOOK_NS		(50 * MS_NS)	/* A shorter fault justifies nothing. */
#define RECENT_NS	(2 * SEC_NS)
#define LEARN_NS	(700 * MS_NS)	/* A keeper hears a new daemon for at least this long. */
#define REPLAY_NS	SEC_NS		/* in which replayed frames arrive */
#define FIRST_NS	(5 * SEC_NS)
#define LONGEST_NS	(160 * SEC_NS)
#define RELAPSE_NS	(60 * SEC_NS)	/* from the end of one quarantine to a doubled one */

enum hit {			/* what a fault does to a host */
	HIT_DATA = 1 << 0,	/* Data frames do not reach it. */
	HIT_CONTROL = 1 << 1,	/* Frames of one other type do not. */
	HIT_LARGE = 1 << 2,	/* Large frames do not. */
	HIT_PATH = 1 << 3,	/* It has no sound path to or from some node. */
	HIT_LOSS = 1 << 4,	/* It loses any frames, in the network or in its socket. */
	HIT_SLOW = 1 << 5,	/* It works or is reached slowly. */
	HIT_DISK = 1 << 6,	/* It waits for its disk. */
	HIT_LIST = 1 << 7,	/* Its node list lacks a node. */
	HIT_DEAF = 1 << 8,	/* It is heard, and hears nothing. */
	HIT_ANY = 1 << 9,	/* Forged frames, a double or a trial's filter may do anything. */
	HIT_AWAY = 1 << 10,	/* It pauses, is not heard, or is cut off from some node. */
	HIT_TOKEN = 1 << 11,	/* Tokens do not reach it.  That is also HIT_CONTROL. */
};

#define HIT_COUNT	12u

/* The faults that can cause one kind of quarantine. */
struct causes {
	const char *name;	/* of that kind; NULL: the notice begins no quarantine */
	uint32_t at_other, at_keeper;
};

struct quarantine {
	uint64_t began_ns, span_ns;
};

struct quarantines {		/* of one host */
	uint64_t hit_until_ns[HIT_COUNT];	/* until then each fault counts as recent */
	uint64_t replayed, replay_until_ns;	/* all replayed frames; when the last arrives */
	uint32_t generation;
	uint64_t born_ns;			/* when its daemon last started or ended */
	struct quarantine last[TOTEM_NODES_MAX];	/* in which it kept each host out */
};

/* --- the faults --- */

static uint32_t
hit_if(bool applies, enum hit hit)
{
	return applies ? hit : 0;
}

static uint32_t
network_hits(const struct sim *sim)
{
	const struct network *n = &sim->network, *usual = &sim->usual;
	const bool has_double = sim->host[sim->node_count].totem != nullptr;
	uint32_t hits = hit_if(sim->filter != nullptr || n->forge != 0 || has_double, HIT_ANY)
	    | hit_if(n->loss > usual->loss || n->corrupt > usual->corrupt, HIT_LOSS)
	    | hit_if(n->delay_ns > usual->delay_ns, HIT_SLOW);

	/* The holes of one sender are missing at all others. */
	for (uint32_t i = 0; i < sim->node_count; i++)
		hits |= hit_if(sim->host[i].holes_ppm != 0, HIT_DATA);
	return hits;
}

static uint32_t
link_hits(const struct sim *sim, const struct link *link)
{
	uint32_t sound = 0;

	for (uint32_t i = 0; i < sim->links.count; i++)
		sound += link->lane[i].fault == LANE_SOUND;
	return hit_if(sound == 0 || link->cut || link->cut_forever, HIT_PATH)
	    | hit_if(link->extra_ns != 0, HIT_SLOW);
}

static uint32_t
host_hits(struct sim *sim, const struct host *host)
{
	const bool loses_data = host->type_lost == WIRE_DATA || host->type_lost == WIRE_BUNDLE;
	uint32_t hits = hit_if(host->type_lost != 0, loses_data ? HIT_DATA : HIT_CONTROL)
	    | hit_if(host->type_lost == WIRE_TOKEN, HIT_TOKEN)
	    | hit_if(host->bytes_max != 0, HIT_LARGE)
	    | hit_if(host->queue_bytes_max <= 100000, HIT_LOSS)
	    | hit_if(host->cost_ns >= 50 * US_NS, HIT_SLOW)
	    | hit_if(host->storage.written_ns > sim->now_ns + LOOK_NS, HIT_DISK)
	    | hit_if(host->deaf, HIT_DEAF) | hit_if(host->paused || host->mute, HIT_AWAY);

	for (uint32_t i = 0; i < sim->node_count; i++)
		hits |= link_hits(sim, network_link(sim, host->index, i))
		    | link_hits(sim, network_link(sim, i, host->index))
		    | hit_if(!nodebits_has(&host->list, i), HIT_LIST)
		    | hit_if(sim->host[i].island != host->island, HIT_AWAY);
	return hits;
}

/* Replayed answers make a silent host look like one that loses most probes. */
static uint32_t
replay_hits(const struct sim *sim, const struct host *host, struct quarantines *q)
{
	bool is_silent = host->totem == nullptr || host->paused || host->deaf || host->mute;

	if (q->replayed != sim->result.count[COUNT_REPLAYED])
		q->replay_until_ns = sim->now_ns + REPLAY_NS;
	q->replayed = sim->result.count[COUNT_REPLAYED];
	for (uint32_t i = 0; i < sim->node_count; i++)
		is_silent |= sim->host[i].island != host->island;
	return hit_if(is_silent && sim->now_ns < q->replay_until_ns, HIT_LOSS);
}

void
quarantine_look(struct sim *sim)
{
	const uint32_t common = network_hits(sim);

	if (sim->quarantines == nullptr)
		sim->quarantines = util_alloc(sim->node_count * sizeof *sim->quarantines);
	sim->look_ns = sim->now_ns + LOOK_NS;
	for (uint32_t i = 0; i < sim->node_count; i++) {
		struct quarantines *q = &sim->quarantines[i];
		const uint32_t hits = common | host_hits(sim, &sim->host[i])
		    | replay_hits(sim, &sim->host[i], q);

		for (uint32_t k = 0; k < HIT_COUNT; k++)
			if ((hits >> k & 1) != 0)
				q->hit_until_ns[k] = sim->now_ns + RECENT_NS;
		if (q->generation != sim->host[i].generation)
			q->born_ns = sim->now_ns;
		q->generation = sim->host[i].generation;
	}
}

static uint32_t
recent_hits(const struct sim *sim, const struct host *host)
{
	uint32_t hits = 0;

	for (uint32_t k = 0; k < HIT_COUNT; k++)
		if (sim->quarantines[host->index].hit_until_ns[k] > sim->now_ns)
			hits |= 1u << k;
	return hits;
}

/* --- the rules --- */

static struct causes
causes_of(const struct sim *sim, enum totem_notice notice)
{
	const uint32_t probes = HIT_CONTROL | HIT_PATH | HIT_LOSS | HIT_SLOW | HIT_ANY;
	const uint32_t frames = HIT_DATA | HIT_LARGE | HIT_PATH | HIT_LOSS | HIT_SLOW | HIT_ANY;
	const uint32_t stalls = probes | HIT_DEAF | HIT_AWAY;
	const uint32_t commits = HIT_CONTROL | HIT_LARGE | HIT_PATH | HIT_LIST | HIT_ANY;

	/* A majority calls a node lossy, so a fault of the keeper alone is no cause. */
	if (notice == TOTEM_NOTICE_LOSSY)
		return (struct causes) { "lossy", .at_other = probes };
	/* Repeated outages count as well.  In a pair, the keeper may be the sick node. */
	if (notice == TOTEM_NOTICE_HELD_UP)
		return (struct causes) { "held up", .at_other = stalls,
		    .at_keeper = sim->node_count == 2 ? stalls : 0 };
	/* A keeper that adopts a verdict is not told whether the missing frame is the token. */
	if (notice == TOTEM_NOTICE_FAILED_TO_RECEIVE)
		return (struct causes) { "missing frames", .at_other = frames | HIT_TOKEN };
	if (notice == TOTEM_NOTICE_NOT_RECEIVED || notice == TOTEM_NOTICE_NOT_SENT)
		return (struct causes) { "missing frames", .at_other = frames };
	if (notice != TOTEM_NOTICE_UNANSWERED)
		return (struct causes) { .name = nullptr };
	return (struct causes) { "unanswered commit", .at_other = commits | HIT_DISK,
	    .at_keeper = commits };
}

/* Returns the longest quarantine that the keeper may now give the host, and notes its start. */
static uint64_t
span_allow(struct sim *sim, const struct host *keeper, uint32_t host)
{
	struct quarantines *q = &sim->quarantines[keeper->index];
	struct quarantine *last = &q->last[host];
	const uint64_t born_ns = sim->quarantines[host].born_ns;
	/* A new daemon has a clean record, as soon as the keeper knows of it. */
	const bool is_forgotten = last->began_ns < q->born_ns
	    || (last->began_ns < born_ns && sim->now_ns > born_ns + LEARN_NS)
	    || sim->now_ns > last->began_ns + last->span_ns + RELAPSE_NS;

	last->span_ns = is_forgotten ? FIRST_NS : MIN(MAX(2 * last->span_ns, FIRST_NS), LONGEST_NS);
	last->began_ns = sim->now_ns;
	return last->span_ns;
}

static void
quarantine_fail(struct sim *sim, const struct host *keeper, const struct totem_output *output,
    const char *why)
{
	check_fail(&sim->check, V14_LIVENESS, "node %" PRIu32 " keeps node %" PRIu32 " out for %"
	    PRIu64 " ms (%s), %s", keeper->node_id, output->node, output->value / MS_NS,
	    causes_of(sim, output->notice).name, why);
	sim->check.failed_at_ns = sim->now_ns;
}

/* A keeper that names itself keeps all others out. */
static void
quarantine_check(struct sim *sim, const struct host *keeper, const struct host *other,
    const struct totem_output *output)
{
	const struct causes causes = causes_of(sim, output->notice);
	uint32_t hits = recent_hits(sim, keeper) & causes.at_keeper;
	uint64_t span_ns, most_ns = 0;

	for (uint32_t i = 0; i < sim->node_count; i++) {
		if (other != keeper && other->index != i)
			continue;
		hits |= recent_hits(sim, &sim->host[i]) & causes.at_other;
		span_ns = span_allow(sim, keeper, i);
		most_ns = MAX(span_ns, most_ns);
	}
	CHECKED("V14 a quarantine has a cause, and its length");
	/* A crash can be the relapse in a stall, and the next daemon has a clean record. */
	if (hits == 0 && output->notice == TOTEM_NOTICE_HELD_UP && other->totem == nullptr
	    && EXCUSED("V14 a dead node has held up the ring"))
		return;
	if (hits == 0)
		quarantine_fail(sim, keeper, output, "and no fault can cause that");
	if (output->value > most_ns)
		quarantine_fail(sim, keeper, output, "which is too long");
}

/* bounds_flapping.c and cpg/flapping.c check the cause. */
static void
probation_note(struct sim *sim, struct host *keeper, const struct totem_output *output)
{
	record_note(sim, "%u puts %u on probation for %" PRIu64 " ms", keeper->node_id,
	    output->node, output->value / MS_NS);
	keeper->apart_until_ns = MAX(keeper->apart_until_ns,
	    sim->now_ns + MIN(output->value, PROBATION_NS));
}

void
quarantine_notice(struct sim *sim, struct host *host, const struct totem_output *output)
{
	const struct host *other;

	if (output->notice == TOTEM_NOTICE_PROBATION)
		probation_note(sim, host, output);
	/* Without a length, the node only logs the verdict of another one. */
	if (causes_of(sim, output->notice).name == nullptr || output->value == 0)
		return;
	host->apart_until_ns = MAX(host->apart_until_ns, sim->now_ns + output->value);
	if (output->value > FIRST_NS)
		host->backoff_until_ns = sim->now_ns + output->value;
	other = network_find(sim, output->node);
	/* The caller of a calm run brings its own faults and checks. */
	if (sim->options.calm || other == nullptr || host->index >= sim->node_count)
		return;
	record_note(sim, "%u keeps %u out for %" PRIu64 " ms", host->node_id, output->node,
	    output->value / MS_NS);
	quarantine_check(sim, host, other, output);
}

void
quarantine_wait(struct sim *sim)
{
	if (sim_apart_ns(sim) != 0)
		(void) EXCUSED("V14 a justified quarantine outlasts the faults");
	sim_run_for(sim, sim_apart_ns(sim));
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks what the tools promise about a witness on a disk.  They print the keys "protects" and
 * "able", and the checker reads nothing else of the daemons.
 *
 *  1. If a node of a half says that this half could go on, and nodes of the other half then end,
 *     no program of the half hears "no quorum".  That lasts until another fault hits the half.
 *  2. "Protected" is not said while a node is absent.
 *  3. A healthy cluster on quick storage says "Protected".
 */
#include <inttypes.h>
#include <stdlib.h>

#include "exec/store/store.h"
#include "test/sim/quorum/everyday.h"

#define KEY(name)	"runtime.votequorum.witness." name
#define NOTICE_NS	(14 * SEC_NS)	/* the time between two reads, and witness_timeout */
#define RETRY_NS	(30 * SEC_NS)	/* Slow writes are tried again after this time. */

struct forecast {
	bool is_promised[1u << DAY_NODES_MAX];	/* by the hosts of a half */
	uint64_t worse_ns[DAY_NODES_MAX];	/* until when a host may not know of a fault */
	uint64_t storage_ns;		/* until when earlier faults of the storage may show */
	uint64_t rough_ns;		/* when a node last was paused or cut off */
	uint64_t partial_ns;		/* when a program last missed a node or quorum */
	uint64_t true_ns[DAY_NODES_MAX];	/* when a host last did not say too much */
};

struct forecast *
forecast_new(void)
{
	return util_alloc(sizeof(struct forecast));
}

static bool
protects(struct sim *sim, uint32_t host)
{
	struct cs_value value;

	return kv_get(cpg_node_of(sim, host)->store, KEY("protects"), &value) == 0
	    && *(const uint8_t *) value.data != 0;
}

/* The ids of the nodes are the numbers of their hosts, from 1. */
static uint32_t
able_of(struct sim *sim, uint32_t host)
{
	struct cs_value value;
	uint32_t hosts = 0;
	char *end;

	if (kv_get(cpg_node_of(sim, host)->store, KEY("able"), &value) < 0)
		return 0;
	for (const char *at = value.data; *at != '\0'; at = end)
		hosts |= 1u << (strtoul(at, &end, 10) - 1);
	return hosts;
}

static void
promises_end(const struct day *day, uint32_t hosts)
{
	for (uint32_t half = 1; half < day->all; half++)
		day->forecast->is_promised[half] &= (half & hosts) == 0;
}

/* Returns whether a node of the half says "Each half", or "Only a half with" one of its nodes. */
static bool
half_gets_yes(struct sim *sim, uint32_t half)
{
	const struct day *day = day_of(sim);
	bool is_yes = false;

	EACH_HOST(i, half) {
		const struct day_seen *seen = &day->node[i].seen;

		if (!seen->quorate || (half & ~seen->members) != 0 || seen->members == half)
			return false;
		is_yes |= protects(sim, i) || (able_of(sim, i) & half) != 0;
	}
	return is_yes;
}

static void
promise_take(struct sim *sim, uint32_t half)
{
	const struct day *day = day_of(sim);
	struct forecast *f = day->forecast;

	if (sim->now_ns < f->rough_ns + DAY_REPAIR_NS
	    && EXCUSED("forecast: a pause or an outage comes with the death"))
		return;
	EACH_HOST(i, half) {
		if (sim->now_ns < f->worse_ns[i]
		    && EXCUSED("forecast: the storage has just failed"))
			return;
	}
	CHECKED("forecast: a half that could go on keeps quorum");
	EACH_HOST(i, half) {
		if (day->node[i].witness_ms != 0)
			REACHED("forecast: a half with a delayed witness gets yes");
	}
	f->is_promised[half] = true;
}

void
forecast_end(struct sim *sim, uint32_t host)
{
	const struct day *day = day_of(sim);

	promises_end(day, 1u << host);
	for (uint32_t half = 1; day->has_blocks && half < day->all; half++) {
		const bool is_half = 2 * (uint32_t) __builtin_popcount(half) == sim->node_count;

		if (!is_half || (half >> host & 1) != 0 || day->forecast->is_promised[half])
			continue;
		if (half_gets_yes(sim, half))
			promise_take(sim, half);
		else if (day->node[__builtin_ctz(half)].witness_ms != 0)
			REACHED("forecast: a half with a delayed witness gets no");
	}
}

void
forecast_storage(struct sim *sim, uint32_t host)
{
	const struct day *day = day_of(sim);

	promises_end(day, 1u << host);
	if (day->node[host].witness_cut)
		day->forecast->worse_ns[host] = sim->now_ns + NOTICE_NS;
}

void
forecast_denied(struct sim *sim, uint32_t host, const char *what)
{
	const struct day *day = day_of(sim);

	for (uint32_t half = 1; half < day->all; half++) {
		if (day->forecast->is_promised[half] && (half >> host & 1) != 0)
			judge_fail(sim, C17_PROGRESS, "%s denies quorum on node %" PRIu32
			    ", although the tools said that the hosts %" PRIx32 " could go on",
			    what, host + 1, half);
	}
}

static void
faults_look(struct sim *sim)
{
	const struct day *day = day_of(sim);
	struct forecast *f = day->forecast;

	EACH_HOST(i, day->all) {
		const struct host *host = &sim->host[i];
		const struct day_node *node = &day->node[i];
		const uint64_t shows_ns = sim->now_ns + NOTICE_NS
		    + (node->witness_ms != 0 ? RETRY_NS : 0);

		if (node->witness_cut && shows_ns > f->storage_ns)
			f->storage_ns = shows_ns;
		if (host->paused || host->deaf || host->mute || host->island != 0) {
			f->rough_ns = sim->now_ns;
			promises_end(day, day->all);
		}
		if (!node->seen.quorate || node->seen.members != day->all)
			f->partial_ns = sim->now_ns;
	}
}

static void
answer_check(struct sim *sim, uint32_t host)
{
	const struct day *day = day_of(sim);
	struct forecast *f = day->forecast;
	const bool is_yes = protects(sim, host);
	const bool misses_node = day->node[host].seen.members != day->all;

	if (misses_node)
		CHECKED("forecast: no protection while a node is absent");
	if (!is_yes || !misses_node || f->rough_ns == sim->now_ns)
		f->true_ns[host] = sim->now_ns;
	if (sim->now_ns > f->true_ns[host] + DAY_REPAIR_NS)
		judge_fail(sim, C17_PROGRESS, "node %" PRIu32 " is protected without all nodes",
		    host + 1);
	if (sim->now_ns < f->rough_ns + 3 * DAY_REPAIR_NS
	    || sim->now_ns < f->partial_ns + 3 * DAY_REPAIR_NS)
		return;
	if (sim->now_ns < f->storage_ns && EXCUSED("forecast: the storage is or was faulty"))
		return;
	CHECKED("forecast: a healthy cluster is protected");
	if (!is_yes)
		judge_fail(sim, C17_PROGRESS, "node %" PRIu32 " is not protected, although all "
		    "nodes and the storage are healthy", host + 1);
}

void
forecast_look(struct sim *sim)
{
	const struct day *day = day_of(sim);

	if (!day->has_blocks)
		return;
	faults_look(sim);
	EACH_HOST(i, day->all) {
		if (sim->host[i].totem != nullptr)
			answer_check(sim, i);
		else
			day->forecast->true_ns[i] = sim->now_ns;
	}
}

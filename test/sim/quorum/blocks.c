/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The storage of witnesses, in place of exec/services/host_blocks.c (SIM_WITNESS=yes).  A read sees
 * each block as it was at its beginning or at its end.  Among random faults, requests are slow,
 * hang, fail or return garbage.  A write may land after its error, after the end of its daemon, or
 * twice.  In everyday histories the storage is quick, except for the nodes that are cut off from
 * it or have a delay to it.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/base/witness.h"
#include "exec/services/engines_internal.h"
#include "exec/store/store.h"
#include "test/sim/quorum/everyday.h"

#define LATE_MAX	64u
#define LOOK_NS		(50 * MS_NS)
#define DISK_BYTES(count)	((size_t) WITNESS_BLOCKS(count) * WITNESS_DATA_BYTES)

enum mishap { MISHAP_HANGS, MISHAP_FAILS, MISHAP_GARBAGE, MISHAP_NONE };

struct disk {
	struct witness_head head;
	uint8_t *blocks;
};

struct write {
	struct disk *disk;
	uint32_t block;
	uint8_t data[WITNESS_DATA_BYTES];
	uint64_t due_ns;
};

struct request {
	struct cs_host *engine;		/* NULL: there is none */
	void (*done)(void *instance, int error, const void *data);
	struct write write;		/* the block 0: it reads */
	uint8_t before[DISK_BYTES(WITNESS_NODES_MAX)];
};

struct shelf {				/* all witnesses of a run */
	struct disk disk[FILES_MAX];
	uint32_t disk_count;
	struct write late[LATE_MAX];
	uint32_t late_count;
	struct prng prng;
	uint64_t slow_ns;		/* of most requests, at most */
	uint32_t mishap_ppm;
	struct request request[];	/* by host */
};

bool
blocks_are_wished(void)
{
	static int known = -1;

	if (known < 0)
		known = getenv("SIM_WITNESS") != nullptr && quorum_alone();
	return known != 0;
}

static struct shelf *
shelf_of(const struct sim *sim)
{
	struct shelf *s = cpg_of(sim)->shelf;

	if (s != nullptr)
		return s;
	s = util_alloc(sizeof *s + sim->host_count * sizeof s->request[0]);
	s->prng.state = trace_mix(79, sim->options.seed);
	s->slow_ns = dice_scaled(&s->prng, 200 * US_NS,
	    (day_of(sim) != nullptr ? 10 : 200) * MS_NS);
	s->mishap_ppm = day_of(sim) != nullptr
	    ? 0 : (uint32_t) dice_scaled(&s->prng, 10000, 200000);
	return cpg_of(sim)->shelf = s;
}

void
blocks_done(struct sim *sim)
{
	for (uint32_t i = 0; cpg_of(sim)->shelf != nullptr && i < FILES_MAX; i++)
		free(cpg_of(sim)->shelf->disk[i].blocks);
	free(cpg_of(sim)->shelf);
}

static int
id_compare(const void *a, const void *b)
{
	return *(const uint32_t *) a < *(const uint32_t *) b ? -1 : 1;
}

static void
disk_make(struct disk *disk, const struct witness_head *head)
{
	disk->head = *head;
	disk->blocks = util_alloc(DISK_BYTES(head->count));
	witness_head_encode(head, disk->blocks);
	for (uint32_t i = 1; i < WITNESS_BLOCKS(head->count); i++)
		witness_entry_encode(head->id, i, &(struct witness_entry) {},
		    disk->blocks + (size_t) i * WITNESS_DATA_BYTES);
}

void
blocks_configure(const struct sim *sim, uint32_t hosts, uint32_t edition, struct kv *store)
{
	struct shelf *s = shelf_of(sim);
	struct witness_head head = {};
	uint32_t at = 0;
	char text[32];

	EACH_HOST(i, hosts & ((1u << sim->node_count) - 1))
		head.node_id[head.count++] = sim->host[i].node_id;
	qsort(head.node_id, head.count, sizeof head.node_id[0], id_compare);
	head.id = witness_id_make(trace_mix(hosts, edition), head.node_id, head.count);
	while (at < s->disk_count && s->disk[at].head.id != head.id)
		at++;
	if (at == s->disk_count)
		disk_make(&s->disk[s->disk_count++], &head);
	(void) snprintf(text, sizeof text, "/%" PRIu32, at);
	(void) kv_set_text(store, "quorum.witness", text);
	(void) snprintf(text, sizeof text, "%016" PRIx64, head.id);
	(void) kv_set_text(store, "quorum.witness_id", text);
	/* Without a preferred half, both claim at the same time. */
	(void) kv_set_u32(store, "quorum.witness_preferred", day_of(sim) == nullptr
	    && trace_mix(81, sim->options.seed) % 3 != 0 ? UINT32_MAX
	    : head.node_id[trace_mix(80, sim->options.seed) % head.count]);
}

static void
land(const struct write *write)
{
	memcpy(write->disk->blocks + (size_t) write->block * WITNESS_DATA_BYTES, write->data,
	    WITNESS_DATA_BYTES);
}

static uint64_t
writes_of(const struct write *write, const uint8_t *data)
{
	struct witness_entry entry;

	cs_assert(witness_entry_decode(write->disk->head.id, write->block, data, &entry));
	return entry.writes;
}

/* The manual excepts a write that lands after its block was used again. */
static void
late_land(struct sim *sim, struct shelf *s)
{
	for (uint32_t i = s->late_count; i > 0; i--) {
		const struct write *write = &s->late[i - 1];

		if (write->due_ns > sim->now_ns)
			continue;
		if (writes_of(write, write->disk->blocks + (size_t) write->block
		    * WITNESS_DATA_BYTES) <= writes_of(write, write->data)) {
			land(write);
			cpg_counted(sim, CPG_COUNT_LATE_WRITES);
		} else {
			(void) EXCUSED("two quorums: a very late write is dropped");
		}
		s->late[i - 1] = s->late[--s->late_count];
	}
}

static void
late_add(const struct sim *sim, struct shelf *s, const struct write *write)
{
	if (write->block == 0 || s->late_count == LATE_MAX || day_of(sim) != nullptr)
		return;
	s->late[s->late_count] = *write;
	s->late[s->late_count++].due_ns = sim->now_ns + dice_scaled(&s->prng, MS_NS, 5 * SEC_NS);
}

void
blocks_end(struct cpg_node *node)
{
	struct shelf *s = cpg_of(node->sim)->shelf;

	if (s == nullptr || s->request[node->host->index].engine == nullptr)
		return;
	late_add(node->sim, s, &s->request[node->host->index].write);
	s->request[node->host->index].engine = nullptr;
}

static void
request_delay(struct cpg_node *node, struct request *request, uint64_t span_ns)
{
	request->write.due_ns = host_clock(node->sim, node->host) + span_ns;
	host_later(node->sim, node->host, HAPPEN_APP, span_ns, 0);
}

static uint64_t
delay_ns(const struct cpg_node *node)
{
	const struct day *day = day_of(node->sim);

	return day != nullptr ? day->node[node->host->index].witness_ms * MS_NS : 0;
}

int
host_blocks(struct cs_host *host, const struct cs_blocks *blocks)
{
	struct cpg_node *node = cpg_now_acting;
	struct request *request;
	struct shelf *s;

	if (blocks == nullptr) {
		if (strcmp(host->engine.name, "votequorum") == 0)
			blocks_end(node);
		return 0;
	}
	s = shelf_of(node->sim);
	request = &s->request[node->host->index];
	cs_assert(request->engine == nullptr);
	/* W3.  The first write after a read must not come from a node that is still bound. */
	cs_assert(blocks->data == nullptr || request->write.block != 0
	    || totem_promised_ns(node->host->totem) <= host_clock(node->sim, node->host));
	request->engine = host;
	request->done = blocks->done;
	if (blocks->path != nullptr)
		request->write.disk = &s->disk[strtoul(blocks->path + 1, nullptr, 10)];
	request->write.block = blocks->first;
	late_land(node->sim, s);
	if (blocks->data != nullptr)
		memcpy(request->write.data, blocks->data, WITNESS_DATA_BYTES);
	else
		memcpy(request->before, request->write.disk->blocks,
		    DISK_BYTES(request->write.disk->head.count));
	request_delay(node, request, dice(&s->prng, 1, s->slow_ns) + delay_ns(node));
	return 0;
}

static enum mishap
mishap_choose(const struct cpg_node *node, struct shelf *s)
{
	const struct day *day = day_of(node->sim);

	if (day != nullptr && day->node[node->host->index].witness_cut && delay_ns(node) == 0)
		return trace_mix(day->island_last, node->sim->options.seed) % MISHAP_NONE;
	return node->sim->faults_on && dice_ppm(&s->prng, s->mishap_ppm)
	    ? (enum mishap) prng_below(&s->prng, MISHAP_NONE) : MISHAP_NONE;
}

static void
read_end(struct shelf *s, struct request *request, enum mishap mishap)
{
	const struct disk *disk = request->write.disk;

	for (size_t at = 0; at < DISK_BYTES(disk->head.count); at += WITNESS_DATA_BYTES) {
		if (dice_ppm(&s->prng, 500000))
			memcpy(request->before + at, disk->blocks + at, WITNESS_DATA_BYTES);
	}
	if (mishap == MISHAP_GARBAGE)
		request->before[prng_below(&s->prng, DISK_BYTES(disk->head.count))] ^= 1;
}

void
blocks_turn(struct cpg_node *node)
{
	struct sim *sim = node->sim;
	struct shelf *s = cpg_of(sim)->shelf;
	struct request *request = s == nullptr ? nullptr : &s->request[node->host->index];
	const struct cs_host *engine = s == nullptr ? nullptr : request->engine;
	enum mishap mishap;

	if (engine == nullptr || request->write.due_ns > host_clock(sim, node->host))
		return;
	mishap = mishap_choose(node, s);
	sim->result.app[CPG_COUNT_MISHAPS] += mishap != MISHAP_NONE;
	late_land(sim, s);
	if (mishap == MISHAP_HANGS) {
		request_delay(node, request, day_of(sim) != nullptr ? LOOK_NS
		    : dice_scaled(&s->prng, LOOK_NS, 5 * SEC_NS));
		return;
	}
	if (request->write.block == 0)
		read_end(s, request, mishap);
	else if (mishap != MISHAP_FAILS)
		land(&request->write);
	if (mishap != MISHAP_NONE)
		late_add(sim, s, &request->write);
	request->engine = nullptr;
	request->done(engine->instance, mishap == MISHAP_FAILS ? -EIO : 0, request->before);
	engines_report(node->engines);
}

/* Everyday histories have one witness, and the ids of their hosts ascend. */
uint32_t
blocks_heirs(const struct sim *sim)
{
	static struct witness_entry top;
	static uint8_t judged[DISK_BYTES(DAY_NODES_MAX)];
	const struct disk *disk = &shelf_of(sim)->disk[0];

	if (disk->blocks == nullptr)
		return 0;
	if (memcmp(judged, disk->blocks, DISK_BYTES(disk->head.count)) != 0) {
		memcpy(judged, disk->blocks, DISK_BYTES(disk->head.count));
		cs_assert(witness_highest(&disk->head, judged, 0, disk->head.count, &top));
	}
	return top.heirs;
}

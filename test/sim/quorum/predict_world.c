/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/assert.h"
#include "test/sim/quorum/predict.h"

#define CLAIM_STEPS	40u
#define CLAIM_STEP_NS	(250 * MS_NS)

extern const struct cs_engine cs_engine_descriptor;
static const struct cs_engine *const engine = &cs_engine_descriptor;
static const struct cs_host_ops *plain_ops;
struct world world;

/* --- the hosts --- */

static void
host_reply(struct cs_host *host, struct cs_conn *conn, const void *data, size_t len)
{
	if (len == sizeof world.reply)
		memcpy(&world.reply, data, len);
	plain_ops->reply(host, conn, data, len);
}

static void
host_quorum_set(struct cs_host *host, const struct cs_quorum *quorum)
{
	world.was_inquorate |= !quorum->quorate;
	plain_ops->quorum_set(host, quorum);
}

static int
host_blocks(struct cs_host *host, const struct cs_blocks *request)
{
	return world.helps || request == nullptr ? witness_blocks(host, request) : -EIO;
}

struct cs_host *
node_of(uint32_t id)
{
	static struct cs_host_ops ops;
	struct cs_host *node = cluster_node(&world.cluster, id, true);

	cs_assert(node != nullptr);
	if (plain_ops == nullptr) {
		plain_ops = node->head.ops;
		ops = *plain_ops;
		ops.reply = host_reply;
		ops.quorum_set = host_quorum_set;
		ops.blocks = host_blocks;
	}
	node->head.ops = &ops;
	return node;
}

const struct vq *
engine_of(uint32_t id)
{
	return node_of(id)->instance;
}

uint32_t
world_members(void)
{
	uint32_t members = 0;

	EACH(id, world.ids)
		members |= (uint32_t) node_of(id)->up << id;
	return members;
}

void
world_begin(uint64_t seed, bool verbose)
{
	memset(&world, 0, sizeof world);
	world.prng.state = seed;
	world.cluster.keys = world.key;
	world.cluster.verbose = verbose;
	world.cluster.now_ns = SEC_NS;
	world.cluster.has_witness = true;	/* A ring may take time to synchronise. */
}

void
world_end(void)
{
	world_stop(world.ids, /* is_clean= */ false);
	for (size_t i = 0; i < world.cluster.node_count; i++)
		free(world.cluster.node[i]);
}

/* --- files --- */

uint32_t
file_nodes(const struct vq_keys *file)
{
	uint32_t ids = 0;

	for (size_t i = 0; i < file->node_count; i++)
		ids |= 1u << file->node[i].node_id;
	return ids != 0 ? ids : world.ids;
}

static void
key_add(bool is_set, const char *name, uint32_t number, const char *text)
{
	const size_t at = world.cluster.key_count;

	if (!is_set)
		return;
	(void) snprintf(world.name[at], sizeof world.name[at], "%s", name);
	(void) snprintf(world.text[at], sizeof world.text[at], "%.31s",
	    text != nullptr ? text : "");
	world.key[world.cluster.key_count++] = (struct key) { .name = world.name[at],
	    .type = text != nullptr ? CS_VALUE_STRING : CS_VALUE_UINT32, .number = number,
	    .text = world.text[at] };
}

/* The nodes share one store, but read it only at a start and a reload. */
static void
file_show(const struct vq_keys *file)
{
	char name[48];

	world.cluster.key_count = 0;
	key_add(true, "quorum.provider", 0, "corosync_votequorum");
	for (size_t i = 0; i < VQ_KEY_COUNT; i++)
		key_add(file->number[i].is_set, vq_key_names[i], file->number[i].value, nullptr);
	key_add(file->tie_nodes[0] != '\0', VQ_KEY_TIE_NODES, 0, file->tie_nodes);
	key_add(file->has_device, VQ_KEY_DEVICE_MODEL, 0, "net");
	key_add(file->has_witness, VQ_KEY_WITNESS, 0, "/witness");
	key_add(file->has_witness, VQ_KEY_WITNESS_ID, 0, file->witness_id);
	for (uint32_t i = 0; i < file->node_count; i++) {
		(void) snprintf(name, sizeof name, "nodelist.node.%u.nodeid", i);
		key_add(true, name, file->node[i].node_id, nullptr);
		(void) snprintf(name, sizeof name, "nodelist.node.%u.quorum_votes", i);
		key_add(file->node[i].votes.is_set, name, file->node[i].votes.value, nullptr);
	}
}

/* A new witness overwrites the one before. */
static void
witness_provide(const struct vq_keys *file)
{
	struct vq_settings settings;
	const bool is_new = vq_settings_make(file, &settings) && settings.witness.id != 0
	    && settings.witness.id != world.witness_id;

	if (!is_new)
		return;
	world.witness_id = settings.witness.id;
	witness_head_encode(&settings.witness, world.cluster.witness[0]);
	for (uint32_t block = 1; block < WITNESS_BLOCKS(settings.witness.count); block++)
		witness_entry_encode(world.witness_id, block, &(struct witness_entry) {},
		    world.cluster.witness[block]);
}

/* --- events --- */

/* The engine refuses this command, and then all messages are delivered. */
static void
messages_deliver(void)
{
	if (world_members() != 0)
		(void) cluster_expect(node_of((uint32_t) __builtin_ctz(world_members())), 0);
}

static bool
awaits_witness(void)
{
	bool awaits = false;

	EACH(id, world_members())
		awaits |= world.helps && engine_of(id)->claim.head.id != 0
		    && !vq_witness_has_vote(engine_of(id)) && vq_witness_lead(engine_of(id)) >= 0;
	return awaits;
}

static void
votes_compare(const struct vq *a, const struct vq *b)
{
	for (size_t i = 0; i < a->ring.count; i++)
		world.votes_differed |= a->ring.member[i].votes != b->ring.member[i].votes
		    || a->ring.member[i].removed != b->ring.member[i].removed;
}

void
world_settle(void)
{
	struct cluster *cluster = &world.cluster;

	messages_deliver();
	EACH(id, world_members()) {
		const bool votes = world.helps && engine_of(id)->settings.file.device_votes > 0;

		if (votes == node_of(id)->device)
			continue;
		file_show(&world.file[id]);
		(void) cluster_device(node_of(id), votes);
	}
	for (uint32_t i = 0; i < CLAIM_STEPS && (cluster->forms[0] || awaits_witness()); i++) {
		cluster_wait(cluster, CLAIM_STEP_NS);
		messages_deliver();
		cluster_activate(cluster, 0);
	}
	cs_assert(!cluster->forms[0]);
	EACH(id, world_members()) {
		const struct vq *vq = engine_of(id);

		votes_compare(vq, engine_of(vq->ring.member[0].node_id));
		world.half_won |= vq_witness_has_vote(vq);
		world.half_lost |= vq_witness_file(vq) != 0 && vq_witness_lead(vq) == 0
		    && !vq_witness_has_vote(vq);
	}
}

void
world_request(uint32_t id, uint32_t function, const void *data, size_t len)
{
	void *instance = node_of(id)->instance;
	struct cs_conn conn = { nullptr };
	const int r = engine->conn_open(instance, &conn);

	cs_assert(r == 0);
	world.reply.reply.error = CS_ERR_LIBRARY;
	engine->request(instance, &conn, &(struct cs_request) { function, data, len });
	engine->conn_close(instance, &conn);
	world_settle();
}

void
world_stop(uint32_t ids, bool is_clean)
{
	ids &= world_members();
	if (ids == 0)
		return;
	EACH(id, ids) {
		node_of(id)->partition = is_clean ? 0 : 1;	/* A crash sends no LEAVE. */
		cluster_down(node_of(id), is_clean);
	}
	cluster_settle(&world.cluster, 0);
	world_settle();
}

void
world_start(uint32_t ids, const struct vq_keys *file)
{
	ids &= ~world_members();
	if (ids == 0)
		return;
	file_show(file);
	witness_provide(file);
	EACH(id, ids) {
		world.file[id] = *file;
		node_of(id)->partition = 0;
		(void) cluster_up(node_of(id));
	}
	cluster_settle(&world.cluster, 0);
	world_settle();
}

static void
reload_tell(uint8_t begins)
{
	const struct cs_store_change change = { .size = sizeof change,
	    .key = "config.reload_in_progress",
	    .new_value = { CS_VALUE_UINT8, &begins, sizeof begins } };

	EACH(id, world_members())
		engine->changed(node_of(id)->instance, &change);
}

void
world_load(const struct vq_keys *file)
{
	file_show(file);
	witness_provide(file);
	EACH(id, world_members())
		world.file[id] = *file;
	reload_tell(1);
	reload_tell(0);
	world_settle();
	world_stop(~file_nodes(file), /* is_clean= */ true);
}

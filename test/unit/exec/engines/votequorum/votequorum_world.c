/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/ipc/votequorum_wire.h>

#include "test/support/libcheck.h"
#include "test/unit/exec/engines/votequorum/votequorum_world.h"

void
key_add(struct world *world, const char *name, uint32_t number, const char *text)
{
	size_t at = world->cluster.key_count++;

	ck_assert_uint_lt(at, KEYS_MAX);
	(void) snprintf(world->name[at], sizeof world->name[at], "%s", name);
	world->key[at] = (struct key) { .name = world->name[at], .number = number,
	    .type = text != nullptr ? CS_VALUE_STRING : CS_VALUE_UINT32 };
	if (text != nullptr)
		world->key[at].text = strdup(text);
}

struct world *
world_new(const char *votes, const char *setting, uint32_t number)
{
	struct world *world = calloc(1, sizeof *world);
	char name[48];

	ck_assert_ptr_nonnull(world);
	world->cluster.keys = world->key;
	key_add(world, "quorum.provider", 0, "corosync_votequorum");
	for (uint32_t i = 0; votes[i] != '\0'; i++) {
		(void) snprintf(name, sizeof name, "nodelist.node.%u.nodeid", i);
		key_add(world, name, i + 1, nullptr);
		(void) snprintf(name, sizeof name, "nodelist.node.%u.quorum_votes", i);
		key_add(world, name, (uint32_t) (votes[i] - '0'), nullptr);
	}
	key_add(world, setting, number, nullptr);
	if (strstr(setting, "device") != nullptr)
		key_add(world, "quorum.device.model", 0, "net");
	for (uint32_t i = 0; votes[i] != '\0'; i++)
		ck_assert(cluster_up(cluster_node(&world->cluster, i + 1, true)));
	cluster_settle(&world->cluster, 0);
	return world;
}

void
world_free(struct world *world)
{
	struct cluster *cluster = &world->cluster;

	for (size_t i = 0; i < cluster->node_count; i++)
		cluster_down(cluster->node[i], /* clean= */ false);
	for (size_t i = 0; i < cluster->node_count; i++)
		free(cluster->node[i]);
	for (size_t i = 0; i < KEYS_MAX; i++)
		free(world->key[i].text);
	free(world);
}

struct cs_host *
node_of(struct world *world, uint32_t id)
{
	return cluster_node(&world->cluster, id, false);
}

void
messages_deliver(struct world *world)
{
	for (size_t i = 0; i < world->cluster.node_count; i++) {
		if (world->cluster.node[i]->up)
			(void) cluster_expect(world->cluster.node[i], 0);
	}
}

void
separate(struct world *world, const char *ids, unsigned int partition)
{
	for (; *ids != '\0'; ids++)
		node_of(world, (uint32_t) (*ids - '0'))->partition = partition;
	cluster_settle(&world->cluster, 0);
	cluster_settle(&world->cluster, partition);
}

cs_error_t
device_call(struct cs_host *node, struct cs_conn *conn, uint32_t function, uint32_t value)
{
	const struct vq_wire_device device = { .ring_seq = node->ring.seq,
	    .ring_rep = node->ring.rep, .value = value, .name = "vqsim" };
	const struct cs_request request = { function, &device, sizeof device };

	cs_engine_descriptor.request(node->instance, conn, &request);
	return (cs_error_t) node->error;
}

void
reload_without(struct world *world, size_t count)
{
	world->cluster.key_count -= count;
	for (size_t i = 0; i < 2 * world->cluster.node_count; i++) {
		const struct cs_host *node = world->cluster.node[i % world->cluster.node_count];
		const uint8_t begins = i < world->cluster.node_count;
		const struct cs_store_change change = { .size = sizeof change,
		    .key = "config.reload_in_progress",
		    .new_value = { CS_VALUE_UINT8, &begins, sizeof begins } };

		if (node->up)
			cs_engine_descriptor.changed(node->instance, &change);
	}
	messages_deliver(world);
}

cs_error_t
votes_set(struct world *world, uint32_t id, uint32_t votes)
{
	struct cs_host *node = cluster_node(&world->cluster, 1, false);
	const struct vq_wire_node ask = { .node_id = id, .votes = votes };
	const struct cs_request request = { VQ_CALL_VOTES, &ask, sizeof ask };
	struct cs_conn conn = { nullptr };

	ck_assert_int_eq(cs_engine_descriptor.conn_open(node->instance, &conn), 0);
	cs_engine_descriptor.request(node->instance, &conn, &request);
	messages_deliver(world);
	cs_engine_descriptor.conn_close(node->instance, &conn);
	return (cs_error_t) node->error;
}

bool
votes_set_beside(struct world *world, uint32_t votes, uint32_t expected)
{
	struct cs_host *node = node_of(world, 2);
	const struct vq_wire_number ask = { .number = expected };
	const struct cs_request request = { VQ_CALL_EXPECTED, &ask, sizeof ask };
	struct cs_conn conn = { nullptr };
	struct message *late;

	ck_assert_int_eq(cs_engine_descriptor.conn_open(node->instance, &conn), 0);
	cs_engine_descriptor.request(node->instance, &conn, &request);
	late = world->cluster.first;
	ck_assert(late != nullptr && late == world->cluster.last);
	world->cluster.first = world->cluster.last = nullptr;
	ck_assert_int_eq(votes_set(world, 1, votes), CS_OK);
	world->cluster.first = world->cluster.last = late;
	messages_deliver(world);
	cs_engine_descriptor.conn_close(node->instance, &conn);
	return node->quorum.quorate;
}

struct cs_host_ops *
ops_own(struct world *world, uint32_t id)
{
	static struct cs_host_ops ops;
	struct cs_host *node = node_of(world, id);

	cluster_down(node, /* clean= */ false);
	ops = *node->head.ops;
	node->head.ops = &ops;
	ck_assert(cluster_up(node));
	cluster_settle(&world->cluster, 0);
	return &ops;
}

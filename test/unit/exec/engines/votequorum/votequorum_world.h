/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A small cluster of corosync-vqsim, and what tests do with it.
 */
#ifndef UNIT_VOTEQUORUM_WORLD_H
#define UNIT_VOTEQUORUM_WORLD_H
#include <corosync/corotypes.h>
#include <corosync/util/units.h>

#include "exec/vqsim/cluster.h"

#define NODES_MAX	4u
#define KEYS_MAX	(2u * NODES_MAX + 4u)

extern const struct cs_engine cs_engine_descriptor;

struct world {
	struct cluster cluster;
	struct key key[KEYS_MAX];
	char name[KEYS_MAX][48];
};

void key_add(struct world *world, const char *name, uint32_t number, const char *text);
/* Nodes with these votes, all in one ring. */
struct world *world_new(const char *votes, const char *setting, uint32_t number);
void world_free(struct world *world);
struct cs_host *node_of(struct world *world, uint32_t id);
/* A command that the engine refuses: all messages are delivered. */
void messages_deliver(struct world *world);
/* These nodes are in a ring of their own from now on. */
void separate(struct world *world, const char *ids, unsigned int partition);
cs_error_t device_call(struct cs_host *node, struct cs_conn *conn, uint32_t function,
    uint32_t value);
/* All nodes apply a file without the last `count` keys. */
void reload_without(struct world *world, size_t count);
cs_error_t votes_set(struct world *world, uint32_t id, uint32_t votes);
/* Node 1 sets its votes just when node 2 sets the expected ones.  Returns whether quorum stays. */
bool votes_set_beside(struct world *world, uint32_t votes, uint32_t expected);
/* Starts a node again with a copy of the host's calls, which the test may then change. */
struct cs_host_ops *ops_own(struct world *world, uint32_t id);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A witness in memory, which all nodes always reach.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/units.h>

#include "exec/base/witness.h"
#include "exec/vqsim/cluster.h"

#define DECIDED_NS	(60 * SEC_NS)
#define STEP_NS		(50 * MS_NS)

void
witness_make(struct cluster *cluster)
{
	struct witness_head head = {};

	for (size_t i = 0; i < cluster->key_count; i++) {
		if (strcmp(cluster->keys[i].name, "quorum.witness_id") == 0)
			head.id = strtoull(cluster->keys[i].text, nullptr, 16);
	}
	for (; head.count < cluster->node_count && head.count < WITNESS_NODES_MAX; head.count++)
		head.node_id[head.count] = cluster->node[head.count]->id;
	witness_head_encode(&head, cluster->witness[0]);
	for (uint32_t block = 1; block < WITNESS_BLOCKS(head.count); block++)
		witness_entry_encode(head.id, block, &(struct witness_entry) {},
		    cluster->witness[block]);
	cluster->has_witness = witness_head_decode(cluster->witness[0], &head);
}

void
witness_wait(struct cluster *cluster)
{
	for (uint64_t ns = 0; cluster->has_witness && ns < DECIDED_NS; ns += STEP_NS) {
		cluster_wait(cluster, STEP_NS);
		for (unsigned int i = 0; i < CLUSTER_PARTITIONS_MAX; i++)
			cluster_activate(cluster, i);
	}
}

int
witness_blocks(struct cs_host *host, const struct cs_blocks *request)
{
	if (request != nullptr && host->blocks.done != nullptr)
		return -EBUSY;
	host->blocks = request != nullptr ? *request : (struct cs_blocks) { .done = nullptr };
	host->blocks_ns = host->cluster->now_ns
	    + (host->blocks.data != nullptr ? host->cluster->write_ns : host->cluster->read_ns);
	if (host->blocks.data != nullptr)
		memcpy(host->cluster->witness[host->blocks.first], host->blocks.data,
		    CS_BLOCK_DATA_BYTES);
	return 0;
}

bool
witness_answer(struct cs_host *node)
{
	const struct cs_blocks request = node->blocks;

	if (node->cluster->now_ns < node->blocks_ns)
		return false;
	node->blocks.done = nullptr;
	if (request.done != nullptr)
		request.done(node->instance, 0, node->cluster->witness[request.first]);
	return request.done != nullptr;
}

bool
witness_has_carrier(const struct cs_host *)
{
	return true;
}

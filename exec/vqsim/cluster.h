/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A cluster in one process: each node runs the votequorum engine of the daemon.  Partitions are
 * rings whose changes and messages arrive at once.  Time passes only when cluster_wait() says so.
 */
#ifndef VQSIM_CLUSTER_H
#define VQSIM_CLUSTER_H
#include <stddef.h>
#include <stdint.h>

#include <corosync/engine/engine.h>

#define CLUSTER_NODES_MAX	128u
#define CLUSTER_PARTITIONS_MAX	16u

struct key {				/* of the configuration */
	char *name;
	uint32_t type;			/* enum cs_value_type */
	uint32_t number;
	uint8_t byte;
	char *text;
};

struct kept_file {
	char name[64];
	uint8_t data[CS_ENGINE_KEEP_MAX];
	size_t len;			/* 0: the entry is free */
};

struct message;

struct cs_conn {			/* the quorum device's */
	void *engine_private;
};

struct cs_host {			/* a node */
	struct cs_host_head head;
	struct cluster *cluster;
	uint32_t id;
	bool up;
	unsigned int partition;
	void *instance;			/* of the engine; NULL: there is no quorum provider */
	uint64_t timer_ns;
	struct cs_ring_id ring;
	uint64_t first_ring_seq;	/* since its start */
	struct cs_quorum quorum;
	char rules[128];		/* that decided last, as the engine has recorded them */
	bool synchronises;		/* sync_process() has not returned 0 yet */
	const char *storing;		/* the name of the file that is being written; or NULL */
	struct kept_file file[2];	/* They survive a restart. */
	struct cs_blocks blocks;	/* the open request to the witness; no `done`: none */
	uint64_t blocks_ns;		/* when it is answered */
	bool device;
	struct cs_conn conn;
	uint32_t error;			/* of the device's last call */
};

struct cluster {
	struct key *keys;
	size_t key_count;
	struct cs_host *node[CLUSTER_NODES_MAX];	/* ascending ids */
	size_t node_count;
	struct message *first, *last;	/* on their way */
	uint64_t now_ns, ring_seq;
	bool forms[CLUSTER_PARTITIONS_MAX];	/* the ring is not active yet */
	bool has_witness;
	uint64_t read_ns, write_ns;	/* that a request to it takes */
	uint8_t witness[CS_BLOCKS_MAX][CS_BLOCK_DATA_BYTES];	/* all nodes reach it */
	bool verbose;			/* print what the engines log */
};

/* The node with this id; it is made if `wanted`.  NULL: there is none, or there are too many. */
struct cs_host *cluster_node(struct cluster *cluster, uint32_t id, bool wanted);
/* Start a node's daemon.  When the engine refuses the configuration, the node runs without a quorum
 * provider, as a real one does.  False: there is no memory. */
bool cluster_up(struct cs_host *node);
/* End it; `clean`: it leaves in good order. */
void cluster_down(struct cs_host *node, bool clean);
/* Form the ring of one partition. */
void cluster_settle(struct cluster *cluster, unsigned int partition);
/* Goes on with a ring that waits for the witness. */
void cluster_activate(struct cluster *cluster, unsigned int partition);
void cluster_wait(struct cluster *cluster, uint64_t ns);
/* Connect a quorum device that votes for the node's partition, or end it.  False: the configuration
 * has none, or does not allow it. */
bool cluster_device(struct cs_host *node, bool on);
/* An administrator sets the expected votes on this node.  Returns a cs_error_t. */
uint32_t cluster_expect(struct cs_host *node, uint32_t expected_votes);
/* Any node of the partition that is up, or NULL.  All are alike. */
const struct cs_host *cluster_member(const struct cluster *cluster, unsigned int partition);

/* keys.c */
const struct cs_store_ops *keys_store(struct cs_host *host);

/* witness.c: makes the witness of the configuration, if it has one. */
void witness_make(struct cluster *cluster);
/* Lets the time pass in which a witness decides. */
void witness_wait(struct cluster *cluster);
/* Ends the open request of a node.  False: it has none. */
bool witness_answer(struct cs_host *node);
/* For struct cs_host_ops. */
int witness_blocks(struct cs_host *host, const struct cs_blocks *request);
bool witness_has_carrier(const struct cs_host *host);
#endif

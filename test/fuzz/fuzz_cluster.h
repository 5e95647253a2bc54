/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Runs a few ring cores on simulated time with a simple network between them, for the fuzzers.  It
 * can keep the frames that pass as material for mutations, and it checks that each core counts
 * every datagram.  This is no proof of the protocol, which is the task of the simulator in
 * test/sim.
 */
#ifndef FUZZ_CLUSTER_H
#define FUZZ_CLUSTER_H
#include <stddef.h>
#include <stdint.h>

#include <corosync/util/units.h>

#include "exec/base/prng.h"
#include "exec/totem/totem.h"
#include "exec/totem/wire/wire.h"

#define FUZZ_NODES_MAX		5u
#define FUZZ_PACKETS_MAX	16384u
#define FUZZ_KEPT_PER_TYPE	32u
#define FUZZ_OUTPUTS_MAX	200000u	/* for one input; more outputs mean an endless loop */

/* Prints the failed expression and its place, and ends the process with a failure. */
[[noreturn]] void fuzz_fail(const char *expression, const char *file, int line);
#define FUZZ_CHECK(expression) \
	((expression) ? (void) 0 : fuzz_fail(#expression, __FILE__, __LINE__))

struct fuzz_packet {
	uint64_t at_ns;
	size_t node;		/* index of the receiver */
	uint8_t *data;
	size_t len;
};

struct fuzz_node {
	struct totem *totem;	/* NULL: the node does not run */
	uint64_t starts;	/* number of incarnations until now */
	uint64_t submitted;	/* by this incarnation */
	uint64_t fed, accepted;
	uint64_t reserve;	/* ring number that the node wants to reserve; 0: none */
	bool deaf;		/* it gets no packets */
	bool open_wanted;	/* a regular configuration was delivered */
	/* The last message that this node has delivered from each origin: its incarnation and its
	 * number. */
	uint64_t last_starts[FUZZ_NODES_MAX], last_number[FUZZ_NODES_MAX];
	uint64_t delivered_count, delivered_hash;
};

struct fuzz_frame {
	uint8_t *data;
	size_t len;
};

struct fuzz_cluster {
	struct prng prng;
	uint64_t now_ns;
	size_t node_count;
	uint32_t frame_bytes_max, seq_first, loss_permille;
	bool learn_peers;
	bool endless;		/* the forged messages never end */
	bool genuine;	/* nothing is forged, so each delivered message must have been submitted */
	bool keeps;		/* keep sent frames for fuzz_kept() */
	struct fuzz_node node[FUZZ_NODES_MAX];
	size_t packet_head, packet_count;
	struct fuzz_frame kept[WIRE_TYPE_END][FUZZ_KEPT_PER_TYPE];
	size_t kept_count[WIRE_TYPE_END];
	/* A ring buffer.  All packets take equally long.  It is the last member because it is not
	 * cleared. */
	struct fuzz_packet packet[FUZZ_PACKETS_MAX];
};

struct fuzz_cluster *fuzz_cluster_new(uint64_t seed, bool genuine, bool keeps);
struct fuzz_cluster *fuzz_cluster_free(struct fuzz_cluster *cluster);

void fuzz_node_start(struct fuzz_cluster *cluster, size_t index);
void fuzz_node_kill(struct fuzz_cluster *cluster, size_t index);
/* Lets simulated time pass while no node runs. */
void fuzz_pause(struct fuzz_cluster *cluster, uint64_t span_ns);
/* Tells the node that the port of the other node is closed. */
void fuzz_refused(struct fuzz_cluster *cluster, size_t index, size_t other);
void fuzz_leave(struct fuzz_cluster *cluster, size_t index);
void fuzz_brake(struct fuzz_cluster *cluster, size_t index, bool on);
/* A node allows a bypass from its start. */
void fuzz_allow(struct fuzz_cluster *cluster, size_t index, bool on);
/* Cuts the node off until the others bypass it and have sent some messages, but for at most so many
 * steps.  Returns whether it is bypassed. */
bool fuzz_bypass(struct fuzz_cluster *cluster, size_t index, size_t steps);
void fuzz_submit(struct fuzz_cluster *cluster, size_t index, size_t len_max);

/* Feeds one datagram to a node, checks its counters, and carries out its outputs. */
enum totem_drop fuzz_feed(struct fuzz_cluster *cluster, size_t index, const uint8_t *data,
    size_t len);
/* Goes on to the next event. */
void fuzz_step(struct fuzz_cluster *cluster);
/* Returns a random kept frame of any type, or NULL if there is none yet. */
const struct fuzz_frame *fuzz_kept(struct fuzz_cluster *cluster);
/* Whether all nodes run and are operational in the same ring. */
bool fuzz_together(const struct fuzz_cluster *cluster);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The cluster of test/sim/predict: the real engines of corosync-vqsim, each with its own file.
 */
#ifndef SIM_PREDICT_H
#define SIM_PREDICT_H
#include "exec/base/prng.h"
#include "exec/engines/votequorum/votequorum_engine.h"
#include "exec/vqsim/cluster.h"

#define IDS_MAX		12u		/* Sets of nodes have bit 1 for node 1, and so on. */
#define KEYS_MAX	(2u * IDS_MAX + VQ_KEY_COUNT + 5u)
#define WINDOW_MS	200000u		/* of last_man_standing */
#define EACH(id, set)	for (uint32_t id = 1; id <= IDS_MAX; id++) if (((set) >> id & 1) != 0)

struct world {
	struct cluster cluster;
	struct prng prng;
	uint32_t ids;			/* all machines */
	struct vq_keys newest;		/* the file that was loaded last */
	struct vq_keys file[IDS_MAX + 1];
	bool helps;			/* devices vote, and the witness can be reached */
	bool half_won, half_lost;	/* the vote of a witness, since the last question */
	bool was_inquorate;		/* some member, since then */
	bool votes_differed;		/* the members disagreed on a member's votes, since then */
	uint64_t witness_id;
	struct key key[KEYS_MAX];
	char name[KEYS_MAX][48], text[KEYS_MAX][32];
	struct vq_wire_prediction reply;
};

extern struct world world;

void world_begin(uint64_t seed, bool verbose);
void world_end(void);
struct cs_host *node_of(uint32_t id);
const struct vq *engine_of(uint32_t id);
uint32_t world_members(void);
uint32_t file_nodes(const struct vq_keys *file);	/* without a list: all machines */

/* The ring has settled when these return.  A request sets `reply`. */
void world_settle(void);
void world_request(uint32_t id, uint32_t function, const void *data, size_t len);
void world_stop(uint32_t ids, bool is_clean);
void world_start(uint32_t ids, const struct vq_keys *file);
void world_load(const struct vq_keys *file);
#endif

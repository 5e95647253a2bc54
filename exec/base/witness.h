/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The blocks of a witness, format 1.  Block 0 is the head, and each node has the next WITNESS_TURN
 * ones in the order of the head.  Only the first WITNESS_DATA_BYTES of a block count, so a torn
 * write does no harm.  Numbers are little-endian, and the rest of these bytes is zero.
 *
 *   head    "WITNESS1", u64 id, u32 0, u32 count, count times: u32 node id
 *   other   "WITNESS1", u64 id, u32 number of the block, u32 heirs, u64 writes, u64 bid, u64 record
 *
 * The last 8 of these bytes are the FNV-1a hash of all before them.
 */
#ifndef BASE_WITNESS_H
#define BASE_WITNESS_H
#include <stddef.h>
#include <stdint.h>

#define WITNESS_NODES_MAX	16u
#define WITNESS_TURN		31u
#define WITNESS_BLOCK_BYTES	4096u
#define WITNESS_DATA_BYTES	512u
#define WITNESS_BLOCKS(nodes)	(1u + WITNESS_TURN * (nodes))
#define WITNESS_ID_NODES	UINT64_C(0xffffff)	/* the bits of an id for its nodes */

struct witness_head {
	uint64_t id;
	uint32_t count;
	uint32_t node_id[WITNESS_NODES_MAX];	/* ascending */
};

struct witness_entry {			/* all 0: the block is empty */
	uint64_t writes;		/* of its node so far */
	uint64_t bid;
	uint64_t record;		/* the number of that node's last record, */
	uint32_t heirs;			/* which names these nodes, by their places in the head */
};

/* Returns `random` with the bits WITNESS_ID_NODES of these nodes, and never 0. */
uint64_t witness_id_make(uint64_t random, const uint32_t *node_ids, size_t count);
void witness_head_encode(const struct witness_head *head, uint8_t data[WITNESS_DATA_BYTES]);
/* False: this is no valid head. */
[[nodiscard]] bool witness_head_decode(const uint8_t data[WITNESS_DATA_BYTES],
    struct witness_head *ret_head);
void witness_entry_encode(uint64_t id, uint32_t block, const struct witness_entry *entry,
    uint8_t data[WITNESS_DATA_BYTES]);
/* False: this is no valid block of that witness and number. */
[[nodiscard]] bool witness_entry_decode(uint64_t id, uint32_t block,
    const uint8_t data[WITNESS_DATA_BYTES], struct witness_entry *ret_entry);
/* The highest values in the blocks of `count` nodes from the place `first` on.  `blocks` has the
 * data of all blocks, with the head.  False: one of these blocks is not valid. */
bool witness_highest(const struct witness_head *head, const uint8_t *blocks, uint32_t first,
    uint32_t count, struct witness_entry *ret_top);
#endif

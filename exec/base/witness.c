/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <string.h>

#include <corosync/util/hash.h>
#include "exec/base/buf.h"
#include "exec/base/witness.h"

#define MAGIC		UINT64_C(0x315353454e544957)	/* "WITNESS1" */
#define SUMMED_BYTES	(WITNESS_DATA_BYTES - sizeof(uint64_t))
#define NUMBER_MAX	(UINT64_MAX / 2)		/* so that no next number overflows */

uint64_t
witness_id_make(uint64_t random, const uint32_t *node_ids, size_t count)
{
	uint64_t hash = HASH_START;

	for (size_t i = 0; i < count; i++)
		hash = hash_add(hash, node_ids[i]);
	return (random & ~WITNESS_ID_NODES) | (hash % WITNESS_ID_NODES + 1);
}

static struct buf_writer
block_begin(uint8_t *data, uint64_t id, uint32_t block)
{
	struct buf_writer out = buf_writer(data, SUMMED_BYTES);

	memset(data, 0, SUMMED_BYTES);
	buf_put_u64(&out, MAGIC);
	buf_put_u64(&out, id);
	buf_put_u32(&out, block);
	return out;
}

static void
block_end(uint8_t *data)
{
	struct buf_writer out = buf_writer(data + SUMMED_BYTES, sizeof(uint64_t));

	buf_put_u64(&out, hash_bytes(data, SUMMED_BYTES));
}

static bool
block_open(const uint8_t *data, uint32_t block, struct buf_reader *ret_in, uint64_t *ret_id)
{
	struct buf_reader sum = buf_reader(data + SUMMED_BYTES, sizeof(uint64_t));
	bool has_magic;

	*ret_in = buf_reader(data, SUMMED_BYTES);
	has_magic = buf_get_u64(ret_in) == MAGIC;
	*ret_id = buf_get_u64(ret_in);
	return has_magic && buf_get_u32(ret_in) == block
	    && buf_get_u64(&sum) == hash_bytes(data, SUMMED_BYTES);
}

void
witness_head_encode(const struct witness_head *head, uint8_t data[WITNESS_DATA_BYTES])
{
	struct buf_writer out = block_begin(data, head->id, 0);

	buf_put_u32(&out, head->count);
	for (uint32_t i = 0; i < head->count; i++)
		buf_put_u32(&out, head->node_id[i]);
	block_end(data);
}

bool
witness_head_decode(const uint8_t data[WITNESS_DATA_BYTES], struct witness_head *ret_head)
{
	struct witness_head head = {};
	struct buf_reader in;

	if (!block_open(data, 0, &in, &head.id))
		return false;
	head.count = buf_get_u32(&in);
	if (head.count == 0 || head.count > WITNESS_NODES_MAX)
		return false;
	for (uint32_t i = 0; i < head.count; i++) {
		head.node_id[i] = buf_get_u32(&in);
		if (head.node_id[i] <= (i > 0 ? head.node_id[i - 1] : 0))
			return false;
	}
	*ret_head = head;
	return witness_id_make(head.id, head.node_id, head.count) == head.id;
}

void
witness_entry_encode(uint64_t id, uint32_t block, const struct witness_entry *entry,
    uint8_t data[WITNESS_DATA_BYTES])
{
	struct buf_writer out = block_begin(data, id, block);

	buf_put_u32(&out, entry->heirs);
	buf_put_u64(&out, entry->writes);
	buf_put_u64(&out, entry->bid);
	buf_put_u64(&out, entry->record);
	block_end(data);
}

bool
witness_entry_decode(uint64_t id, uint32_t block, const uint8_t data[WITNESS_DATA_BYTES],
    struct witness_entry *ret_entry)
{
	struct buf_reader in;
	uint64_t own_id;

	if (!block_open(data, block, &in, &own_id) || own_id != id)
		return false;
	ret_entry->heirs = buf_get_u32(&in);
	ret_entry->writes = buf_get_u64(&in);
	ret_entry->bid = buf_get_u64(&in);
	ret_entry->record = buf_get_u64(&in);
	return ret_entry->writes <= NUMBER_MAX && ret_entry->bid <= NUMBER_MAX
	    && ret_entry->record <= ret_entry->bid;
}

bool
witness_highest(const struct witness_head *head, const uint8_t *blocks, uint32_t first,
    uint32_t count, struct witness_entry *ret_top)
{
	struct witness_entry top = {}, entry;

	for (uint32_t block = WITNESS_BLOCKS(first); block
	    < WITNESS_BLOCKS(first + count); block++) {
		if (!witness_entry_decode(head->id, block,
		    blocks + (size_t) block * WITNESS_DATA_BYTES, &entry)
		    || entry.heirs >> head->count != 0)
			return false;
		top.writes = entry.writes > top.writes ? entry.writes : top.writes;
		top.bid = entry.bid > top.bid ? entry.bid : top.bid;
		if (entry.record > top.record) {
			top.record = entry.record;
			top.heirs = entry.heirs;
		}
	}
	*ret_top = top;
	return true;
}

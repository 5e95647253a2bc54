/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>

#include <corosync/ipc/votequorum_wire.h>

#include "exec/base/assert.h"
#include "exec/base/buf.h"
#include "exec/engines/votequorum/votequorum_message.h"

#define MAGIC_1	UINT64_C(0x3130535245544f56)	/* "VOTERS01" in the file */
#define MAGIC_2	UINT64_C(0x3230535245544f56)
#define MAGIC_HEIRS	UINT64_C(0x3130305352494548)	/* "HEIRS001" */
#define RUN_SHIFT	24u

static_assert(VQ_NODE_VOTES_MAX >> RUN_SHIFT == 0 && VQ_NODES_MAX <= 256, "a run fits a byte");
static_assert(11 + VQ_WIRE_EXTRA_BYTES <= VQ_MESSAGE_BYTES_MAX, "EXTRA fits a message");

static void
put_voters(struct buf_writer *out, const struct vq_voters *voters, bool runs)
{
	buf_put_u64(out, voters->epoch);
	buf_put_u64(out, voters->ring_seq);
	buf_put_u64(out, voters->config);
	buf_put_u32(out, voters->expected_votes);
	buf_put_u32(out, voters->tie_node);
	buf_put_u16(out, (uint16_t) voters->count);
	for (size_t i = 0; i < voters->count; i++) {
		const struct vq_voter *first = &voters->voter[i];
		uint32_t more = 0;

		while (runs && i + more + 1 < voters->count && first[more + 1].votes == first->votes
		    && first[more + 1].node_id == first[more].node_id + 1)
			more++;
		buf_put_u32(out, first->node_id);
		buf_put_u32(out, first->votes | more << RUN_SHIFT);
		i += more;
	}
}

/* With these limits the sum of the votes does not overflow, also when it is doubled. */
static bool
get_voters(struct buf_reader *in, struct vq_voters *voters)
{
	uint32_t last = 0, word = 0;

	voters->epoch = buf_get_u64(in);
	voters->ring_seq = buf_get_u64(in);
	voters->config = buf_get_u64(in);
	voters->expected_votes = buf_get_u32(in);
	voters->tie_node = buf_get_u32(in);
	voters->count = buf_get_u16(in);
	if (voters->count > VQ_NODES_MAX || voters->expected_votes > VQ_EXPECTED_MAX)
		return false;
	for (size_t i = 0; i < voters->count; i++) {
		const bool follows = word >> RUN_SHIFT != 0;

		voters->voter[i].node_id = follows ? last + 1 : buf_get_u32(in);
		word = follows ? word - (1u << RUN_SHIFT) : buf_get_u32(in);
		voters->voter[i].votes = word % (1u << RUN_SHIFT);
		if (voters->voter[i].node_id <= last || voters->voter[i].votes > VQ_NODE_VOTES_MAX)
			return false;
		last = voters->voter[i].node_id;
	}
	return word >> RUN_SHIFT == 0 && buf_reader_ok(in);
}

static void
put_set(struct buf_writer *out, const struct vq_voters *voters, bool runs)
{
	put_voters(out, voters, runs);
	buf_put_u64(out, voters->file);
	buf_put_u32(out, voters->device_votes);
	buf_put_u32(out, voters->flags);
}

static bool
get_set(struct buf_reader *in, struct vq_voters *voters)
{
	if (!get_voters(in, voters))
		return false;
	voters->file = buf_get_u64(in);
	voters->device_votes = buf_get_u32(in);
	voters->flags = buf_get_u32(in);
	return voters->device_votes <= VQ_NODE_VOTES_MAX;
}

static void
put_ring(struct buf_writer *out, const struct cs_ring_id *ring)
{
	buf_put_u32(out, ring->rep);
	buf_put_u64(out, ring->seq);
	buf_put_u64(out, ring->nonce);
}

static void
get_ring(struct buf_reader *in, struct cs_ring_id *ring)
{
	ring->rep = buf_get_u32(in);
	ring->seq = buf_get_u64(in);
	ring->nonce = buf_get_u64(in);
}

static void
put_heirs(struct buf_writer *out, const struct vq_heirs *heirs)
{
	buf_put_u64(out, heirs->id);
	buf_put_u64(out, heirs->number);
	buf_put_u32(out, heirs->heirs);
}

static bool
get_heirs(struct buf_reader *in, struct vq_heirs *heirs)
{
	heirs->id = buf_get_u64(in);
	heirs->number = buf_get_u64(in);
	heirs->heirs = buf_get_u32(in);
	return heirs->heirs >> WITNESS_NODES_MAX == 0;
}

size_t
vq_message_encode(const struct vq_message *message, uint8_t data[VQ_MESSAGE_BYTES_MAX])
{
	struct buf_writer out = buf_writer(data, VQ_MESSAGE_BYTES_MAX);

	buf_put_u8(&out, (uint8_t) message->type);
	switch (message->type) {
	case VQ_MESSAGE_INFO:
		put_ring(&out, &message->ring);
		buf_put_u32(&out, message->votes);
		buf_put_u32(&out, message->expected_votes);
		buf_put_u32(&out, message->flags);
		buf_put_u64(&out, message->config);
		put_voters(&out, &message->record.current, /* runs= */ true);
		put_voters(&out, &message->record.next, /* runs= */ true);
		break;
	case VQ_MESSAGE_CONFIRM:
		buf_put_u64(&out, message->epoch);
		buf_put_u64(&out, message->ring_seq);
		break;
	case VQ_MESSAGE_STATE:
		buf_put_u32(&out, message->flags);
		buf_put_u64(&out, message->ring_seq);
		break;
	case VQ_MESSAGE_CANCEL:
	case VQ_MESSAGE_LEAVE:
		break;
	case VQ_MESSAGE_SETS:
		put_ring(&out, &message->ring);
		buf_put_u32(&out, message->expected_votes);
		buf_put_u8(&out, message->stale);
		put_set(&out, &message->file, /* runs= */ true);
		put_set(&out, &message->record.current, /* runs= */ true);
		put_set(&out, &message->record.next, /* runs= */ true);
		put_voters(&out, &message->ended, /* runs= */ true);
		break;
	case VQ_MESSAGE_PROPOSE_SET:
		put_set(&out, &message->record.next, /* runs= */ false);
		break;
	case VQ_MESSAGE_RAISE:
		buf_put_u32(&out, message->expected_votes);
		break;
	case VQ_MESSAGE_STAND:
		put_ring(&out, &message->ring);
		buf_put_u32(&out, message->flags);
		buf_put_u64(&out, message->config);
		put_heirs(&out, &message->heirs);
		break;
	case VQ_MESSAGE_EXTRA:
		buf_put_u64(&out, message->serial);
		buf_put_u16(&out, (uint16_t) message->extra_len);
		buf_put_bytes(&out, message->extra, message->extra_len);
		break;
	}
	cs_assert(buf_writer_ok(&out));
	return buf_written(&out);
}

int
vq_message_decode(const void *data, size_t len, struct vq_message *ret_message)
{
	struct buf_reader in = buf_reader(data, len);
	struct vq_message message = { .type = (enum vq_message_type) buf_get_u8(&in) };
	bool valid = true;

	switch ((uint32_t) message.type) {
	case VQ_MESSAGE_INFO:
		get_ring(&in, &message.ring);
		message.votes = buf_get_u32(&in);
		message.expected_votes = buf_get_u32(&in);
		message.flags = buf_get_u32(&in);
		message.config = buf_get_u64(&in);
		valid = message.votes <= VQ_NODE_VOTES_MAX
		    && get_voters(&in, &message.record.current)
		    && get_voters(&in, &message.record.next);
		break;
	case VQ_MESSAGE_CONFIRM:
		message.epoch = buf_get_u64(&in);
		message.ring_seq = buf_get_u64(&in);
		break;
	case VQ_MESSAGE_STATE:
		message.flags = buf_get_u32(&in);
		message.ring_seq = buf_get_u64(&in);
		break;
	case VQ_MESSAGE_CANCEL:
	case VQ_MESSAGE_LEAVE:
		break;
	case VQ_MESSAGE_SETS:
		get_ring(&in, &message.ring);
		message.expected_votes = buf_get_u32(&in);
		message.stale = buf_get_u8(&in) != 0;
		valid = get_set(&in, &message.file) && get_set(&in, &message.record.current)
		    && get_set(&in, &message.record.next) && get_voters(&in, &message.ended);
		break;
	case VQ_MESSAGE_PROPOSE_SET:
		valid = get_set(&in, &message.record.next) && message.record.next.epoch > 0;
		break;
	case VQ_MESSAGE_RAISE:
		message.expected_votes = buf_get_u32(&in);
		break;
	case VQ_MESSAGE_STAND:
		get_ring(&in, &message.ring);
		message.flags = buf_get_u32(&in);
		message.config = buf_get_u64(&in);
		valid = get_heirs(&in, &message.heirs);
		break;
	case VQ_MESSAGE_EXTRA:
		message.serial = buf_get_u64(&in);
		message.extra_len = buf_get_u16(&in);
		message.extra = buf_get_bytes(&in, message.extra_len);
		valid = message.extra_len <= VQ_WIRE_EXTRA_BYTES;
		break;
	default:	/* tidy: open set: a later version may have more */
		return -EBADMSG;
	}
	if (!valid || !buf_done(&in))
		return -EBADMSG;
	*ret_message = message;
	return 0;
}

size_t
vq_stored_encode(const struct vq_stored *stored, uint8_t data[VQ_STORED_BYTES_MAX])
{
	struct buf_writer out = buf_writer(data, VQ_STORED_BYTES_MAX);

	buf_put_u64(&out, MAGIC_2);
	buf_put_u64(&out, stored->cluster);
	buf_put_u64(&out, stored->uuid);
	buf_put_u64(&out, stored->stale_file);
	put_set(&out, &stored->record.current, /* runs= */ false);
	put_set(&out, &stored->record.next, /* runs= */ false);
	cs_assert(buf_writer_ok(&out));
	return buf_written(&out);
}

int
vq_stored_decode(const void *data, size_t len, struct vq_stored *ret_stored)
{
	struct buf_reader in = buf_reader(data, len);
	const uint64_t magic = buf_get_u64(&in);
	struct vq_stored stored = { .has_settings = magic == MAGIC_2 };
	bool (*const get)(struct buf_reader *, struct vq_voters *) = stored.has_settings ? get_set
	    : get_voters;

	if (stored.has_settings) {
		stored.cluster = buf_get_u64(&in);
		stored.uuid = buf_get_u64(&in);
		stored.stale_file = buf_get_u64(&in);
	} else {
		stored.config = buf_get_u64(&in);
	}
	if ((magic != MAGIC_1 && magic != MAGIC_2) || !get(&in, &stored.record.current)
	    || !get(&in, &stored.record.next) || !buf_done(&in))
		return -EBADMSG;
	*ret_stored = stored;
	return 0;
}

void
vq_heirs_encode(const struct vq_heirs *heirs, uint8_t data[VQ_HEIRS_BYTES])
{
	struct buf_writer out = buf_writer(data, VQ_HEIRS_BYTES);

	buf_put_u64(&out, MAGIC_HEIRS);
	put_heirs(&out, heirs);
	cs_assert(buf_writer_ok(&out));
}

int
vq_heirs_decode(const void *data, size_t len, struct vq_heirs *ret_heirs)
{
	struct buf_reader in = buf_reader(data, len);
	struct vq_heirs heirs;

	if (buf_get_u64(&in) != MAGIC_HEIRS || !get_heirs(&in, &heirs) || !buf_done(&in))
		return -EBADMSG;
	*ret_heirs = heirs;
	return 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The members of a packed commit message.  Neighbours have nearly the same numbers, so each member
 * has only its differences from the one before it.  128 members then usually fit into one segment.
 */
#include "exec/totem/wire/wire.h"

enum field { NODE_ID, EPOCH, GROUP, ARU, HIGH, FIELD_COUNT };

/* The sign is the lowest bit.  Each byte has seven bits, and says whether another one follows. */
static void
step_put(struct buf_writer *out, uint64_t step)
{
	uint64_t rest = step >> 63 != 0 ? ~(step << 1) : step << 1;

	for (; rest > 0x7f; rest >>= 7)
		buf_put_u8(out, (uint8_t) (rest | 0x80));
	buf_put_u8(out, (uint8_t) rest);
}

static uint64_t
step_get(struct buf_reader *in)
{
	uint64_t value = 0, byte = 0x80;

	for (unsigned int shift = 0; shift < 64 && byte > 0x7f; shift += 7) {
		byte = buf_get_u8(in);
		value |= (byte & 0x7f) << shift;
	}
	return (value & 1) != 0 ? ~(value >> 1) : value >> 1;
}

void
wire_packed_pass(struct buf_writer *out, struct buf_reader *in, struct wire_commit_member *m,
    const struct wire_commit_member *before)
{
	uint64_t step[FIELD_COUNT] = { (uint64_t) m->node_id - before->node_id - 1,
		m->epoch - before->epoch, (uint64_t) m->group - before->group,
		(uint64_t) m->aru - before->aru, (uint64_t) m->high - before->high };
	uint8_t mask = in != nullptr ? buf_get_u8(in) : 0;

	for (enum field i = 0; i < FIELD_COUNT && out != nullptr; i++)
		mask |= (uint8_t) ((step[i] != 0) << i);
	if (out != nullptr)
		buf_put_u8(out, mask);
	for (enum field i = 0; i < FIELD_COUNT; i++)
		if ((mask >> i & 1) == 0)
			step[i] = 0;
		else if (out != nullptr)
			step_put(out, step[i]);
		else
			step[i] = step_get(in);
	m->node_id = (uint32_t) (before->node_id + step[NODE_ID] + 1);
	m->epoch = before->epoch + step[EPOCH];
	m->group = (uint8_t) (before->group + step[GROUP]);
	m->aru = (uint32_t) (before->aru + step[ARU]);
	m->high = (uint32_t) (before->high + step[HIGH]);
}

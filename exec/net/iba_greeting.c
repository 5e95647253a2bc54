/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "exec/net/iba_greeting.h"

#include "exec/base/assert.h"
#include "exec/base/buf.h"

#define MAGIC		UINT32_C(0x47545343)	/* "CSTG" */
#define VERSION		1u

void
iba_greeting_encode(const struct iba_greeting *greeting, uint8_t data[IBA_GREETING_BYTES])
{
	struct buf_writer out = buf_writer(data, IBA_GREETING_BYTES);

	buf_put_u32(&out, MAGIC);
	buf_put_u8(&out, VERSION);
	buf_put_u8(&out, (uint8_t) greeting->way);
	buf_put_u16(&out, greeting->place.lid);
	buf_put_u64(&out, greeting->session);
	buf_put_u32(&out, greeting->question);
	buf_put_u32(&out, greeting->place.queue_pair);
	buf_put_u32(&out, greeting->place.key);
	buf_put_bytes(&out, greeting->place.gid, sizeof greeting->place.gid);
	buf_put_u64(&out, greeting->to);
	buf_put_u32(&out, greeting->heard_direct);
	buf_put_u32(&out, greeting->heard_group);
	buf_put_u32(&out, greeting->frame_bytes_max);
	cs_assert(buf_writer_ok(&out) && buf_written(&out) == IBA_GREETING_BYTES);
}

bool
iba_greeting_is(const uint8_t *data, size_t len)
{
	struct buf_reader in = buf_reader(data, len);

	return buf_get_u32(&in) == MAGIC && buf_reader_ok(&in);
}

bool
iba_greeting_decode(const uint8_t *data, size_t len, struct iba_greeting *ret_greeting)
{
	struct buf_reader in = buf_reader(data, len);
	struct iba_greeting greeting = {};
	const uint8_t *gid;
	uint32_t magic = buf_get_u32(&in);
	uint8_t version = buf_get_u8(&in), way = buf_get_u8(&in);

	greeting.place.lid = buf_get_u16(&in);
	greeting.session = buf_get_u64(&in);
	greeting.question = buf_get_u32(&in);
	greeting.place.queue_pair = buf_get_u32(&in);
	greeting.place.key = buf_get_u32(&in);
	gid = buf_get_bytes(&in, sizeof greeting.place.gid);
	greeting.to = buf_get_u64(&in);
	greeting.heard_direct = buf_get_u32(&in);
	greeting.heard_group = buf_get_u32(&in);
	greeting.frame_bytes_max = buf_get_u32(&in);
	if (!buf_reader_ok(&in) || magic != MAGIC || version != VERSION || way > IBA_WAY_GROUP)
		return false;
	memcpy(greeting.place.gid, gid, sizeof greeting.place.gid);
	greeting.way = (enum iba_way) way;
	*ret_greeting = greeting;
	return true;
}

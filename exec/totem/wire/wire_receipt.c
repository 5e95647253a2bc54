/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Encodes and decodes receipts (receipt.c), which are padded to the size of a probe.
 */
#include "exec/totem/wire/wire.h"

#define FIXED_BYTES	30u
#define FINDING_BYTES	13u
#define FLAG_QUERY	1u

static_assert(FIXED_BYTES + WIRE_FINDINGS_MAX * FINDING_BYTES <= WIRE_PROBE_WISH_BYTES,
    "a receipt is no larger than a probe");

void
wire_receipt_put(struct buf_writer *out, const struct wire_receipt *receipt)
{
	size_t len = FIXED_BYTES;

	buf_put_u8(out, receipt->is_query ? FLAG_QUERY : 0);
	buf_put_u64(out, receipt->tested_counter);
	buf_put_u64(out, receipt->token_counter);
	buf_put_u64(out, receipt->ring_nonce);
	buf_put_u32(out, receipt->aru);
	buf_put_u8(out, receipt->finding_count);
	for (size_t i = 0; i < receipt->finding_count; i++, len += FINDING_BYTES) {
		buf_put_u32(out, receipt->finding[i].node_id);
		buf_put_u8(out, receipt->finding[i].kind);
		buf_put_u32(out, receipt->finding[i].age_ms);
		buf_put_u32(out, receipt->finding[i].wait_ms);
	}
	for (; len < WIRE_PROBE_WISH_BYTES; len++)
		buf_put_u8(out, 0);
}

bool
wire_receipt_get(const uint8_t *body, size_t len, struct wire_receipt *receipt)
{
	struct buf_reader in = buf_reader(body, len);

	*receipt = (struct wire_receipt) { .is_query = (buf_get_u8(&in) & FLAG_QUERY) != 0 };
	receipt->tested_counter = buf_get_u64(&in);
	receipt->token_counter = buf_get_u64(&in);
	receipt->ring_nonce = buf_get_u64(&in);
	receipt->aru = buf_get_u32(&in);
	receipt->finding_count = buf_get_u8(&in);
	if (receipt->finding_count > WIRE_FINDINGS_MAX)
		return false;
	for (size_t i = 0; i < receipt->finding_count; i++) {
		receipt->finding[i].node_id = buf_get_u32(&in);
		receipt->finding[i].kind = buf_get_u8(&in);
		receipt->finding[i].age_ms = buf_get_u32(&in);
		receipt->finding[i].wait_ms = buf_get_u32(&in);
	}
	return buf_reader_ok(&in);
}

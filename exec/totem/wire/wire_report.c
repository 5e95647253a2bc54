/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Encodes and decodes REPORT frames.  BYPASS.md shows them.
 */
#include "exec/totem/wire/wire.h"

_Static_assert(TOTEM_HEADER_BYTES + WIRE_REPORT_BYTES_MAX <= TOTEM_FRAME_BYTES_NARROW,
    "a report passes a narrow path");

static void
cut_put(struct buf_writer *out, const struct wire_cut *cut)
{
	buf_put_u32(out, cut->seq);
	buf_put_u8(out, cut->out);
	buf_put_u8(out, cut->starter);
	buf_put_u8(out, cut->ready);
}

static struct wire_cut
cut_get(struct buf_reader *in)
{
	struct wire_cut cut = { .seq = buf_get_u32(in) };

	cut.out = buf_get_u8(in);
	cut.starter = buf_get_u8(in);
	cut.ready = buf_get_u8(in) != 0;
	return cut;
}

void
wire_report_put(struct buf_writer *out, const struct wire_report *report)
{
	wire_ring_id_put(out, &report->ring);
	buf_put_u32(out, report->term);
	cut_put(out, &report->last);
	buf_put_u8(out, report->kind);
	buf_put_u8(out, report->flags);
	buf_put_u32(out, report->aru);
	buf_put_u32(out, report->line);
	buf_put_u32(out, report->safe);
	buf_put_u32(out, report->number);
	buf_put_u32(out, report->promised);
	buf_put_u32(out, report->amount);
	cut_put(out, &report->value);
	buf_put_u64(out, report->spare.word[0]);
	buf_put_u64(out, report->spare.word[1]);
	buf_put_u8(out, report->run_count);
	for (size_t i = 0; i < report->run_count; i++) {
		buf_put_u32(out, report->run[i].first);
		buf_put_u32(out, report->run[i].count);
	}
}

/* Later versions may append more. */
bool
wire_report_get(const uint8_t *body, size_t len, struct wire_report *report)
{
	struct buf_reader in = buf_reader(body, len);

	*report = (struct wire_report) { .ring = wire_ring_id_get(&in) };
	report->term = buf_get_u32(&in);
	report->last = cut_get(&in);
	report->kind = buf_get_u8(&in);
	report->flags = buf_get_u8(&in);
	report->aru = buf_get_u32(&in);
	report->line = buf_get_u32(&in);
	report->safe = buf_get_u32(&in);
	report->number = buf_get_u32(&in);
	report->promised = buf_get_u32(&in);
	report->amount = buf_get_u32(&in);
	report->value = cut_get(&in);
	report->spare.word[0] = buf_get_u64(&in);
	report->spare.word[1] = buf_get_u64(&in);
	report->run_count = buf_get_u8(&in);
	if (report->run_count > WIRE_RUNS_MAX || report->promised > INT32_MAX)
		return false;
	for (size_t i = 0; i < report->run_count; i++) {
		report->run[i].first = buf_get_u32(&in);
		report->run[i].count = buf_get_u32(&in);
		if (report->run[i].count > TOTEM_STORE_FRAMES_MAX)
			return false;
	}
	return buf_reader_ok(&in);
}

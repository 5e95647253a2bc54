/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the decoders of wire.c.  The first byte selects a decoder.  When the decoder accepts the
 * input, the encoder must produce a message that is accepted again and encoded to the same bytes.
 * Each input is also taken as a lease, as a probe of a path, as segments of a commit message, as a
 * report, and as a frame with the wide checksum.
 */
#include "exec/totem/internal.h"
#include "test/fuzz/input.h"

#define BYTES_MAX	(128u * 1024u)
#define PROBE_FLAGS_AT	50u

union body {
	struct wire_data data;
	struct wire_token token;
	struct wire_status status;
	struct wire_commit commit;
	struct wire_ack ack;
	struct wire_segment segment;
};

static bool
body_get(uint32_t kind, const uint8_t *bytes, size_t len, union body *ret)
{
	switch (kind) {
	case 0:
		return wire_data_get(bytes, len, &ret->data);
	case 1:
		return wire_token_get(bytes, len, &ret->token);
	case 2:
		return wire_status_get(bytes, len, &ret->status);
	case 3:
		return wire_commit_get(bytes, len, &ret->commit);
	case 4:
		return wire_ack_get(bytes, len, &ret->ack);
	default:	/* tidy: open set */
		return wire_segment_get(bytes, len, &ret->segment);
	}
}

static void
data_walk(const struct wire_data *data)
{
	struct wire_chunk chunk;
	volatile uint8_t sum = 0;
	size_t offset = 0;

	while (wire_chunk_next(data->chunks, data->chunks_len, &offset, &chunk)) {
		FUZZ_REQUIRE(offset <= data->chunks_len);
		for (size_t i = 0; i < chunk.len; i++)
			sum = (uint8_t) (sum + chunk.data[i]);
	}
	FUZZ_REQUIRE(offset == data->chunks_len || data->chunks[offset] == WIRE_CHUNK_PAD);
}

static void
body_put(uint32_t kind, struct buf_writer *out, union body *body)
{
	switch (kind) {
	case 0:
		data_walk(&body->data);
		wire_data_head_put(out, &body->data.ring, body->data.origin, body->data.seq);
		buf_put_bytes(out, body->data.chunks, body->data.chunks_len);
		break;
	case 1:
		wire_token_put(out, &body->token);
		break;
	case 2:
		wire_status_put(out, &body->status);
		break;
	case 3:
		wire_commit_put(out, &body->commit);
		break;
	case 4:
		wire_ack_put(out, &body->ack);
		break;
	default:	/* tidy: open set */
		wire_segment_put(out, &body->segment);
		break;
	}
}

static void
header_check(const uint8_t *bytes, size_t len)
{
	struct wire_header header = {}, again;
	uint8_t *copy;

	if (wire_open(bytes, len, false, &header) != TOTEM_ACCEPTED)
		return;
	copy = malloc(len);
	FUZZ_REQUIRE(copy != nullptr);
	memcpy(copy, bytes, len);
	wire_seal(copy, len, &header);
	FUZZ_REQUIRE(wire_open(copy, len, false, &again) == TOTEM_ACCEPTED);
	FUZZ_REQUIRE(again.sender == header.sender && again.counter == header.counter);
	free(copy);
}

/* A fuzzer does not guess a checksum.  So this function seals the input with a header, and checks
 * that wire_open() returns the same header. */
static void
header_sealed(struct input *in, uint8_t *bytes, size_t len)
{
	struct wire_header header = { .version = WIRE_VERSION }, opened;

	header.type = (uint8_t) input_number(in, 1);
	header.sender = input_number(in, 4);
	header.counter = input_number(in, 4);
	if (len < TOTEM_HEADER_BYTES)
		return;
	wire_seal(bytes, len, &header);
	if (wire_open(bytes, len, false, &opened) == TOTEM_ACCEPTED)
		FUZZ_REQUIRE(opened.type == header.type && opened.sender == header.sender
		    && opened.counter == header.counter);
	bytes[len - 1] ^= 1;
	FUZZ_REQUIRE(wire_open(bytes, len, false, &opened) != TOTEM_ACCEPTED);
}

static void
probes_check(const uint8_t *bytes, size_t len)
{
	uint8_t copy[WIRE_PROBE_BYTES];
	struct buf_writer out = buf_writer(copy, sizeof copy);
	struct wire_probe probe;
	struct wire_receipt receipt;
	struct wire_path path;

	if (wire_probe_get(bytes, len, &probe)) {
		const size_t size = probe.sick_node != 0 ? WIRE_PROBE_BYTES : WIRE_PROBE_WISH_BYTES;

		wire_probe_put(&out, &probe);
		/* The unknown bits of the flags are dropped. */
		for (size_t i = 0; i < size; i++)
			FUZZ_REQUIRE(copy[i] == bytes[i] || i == PROBE_FLAGS_AT);
	}
	out = buf_writer(copy, sizeof copy);
	if (wire_receipt_get(bytes, len, &receipt)) {
		wire_receipt_put(&out, &receipt);
		FUZZ_REQUIRE(memcmp(copy + 1, bytes + 1, 29 + 13u * receipt.finding_count) == 0);
	}
	out = buf_writer(copy, sizeof copy);
	if (wire_path_get(bytes, len, &path)) {
		wire_path_put(&out, &path);
		FUZZ_REQUIRE(path.link < TOTEM_LINKS_MAX && memcmp(copy, bytes, 15) == 0);
	}
}

/* A report may have more bytes than this version reads. */
static void
report_check(const uint8_t *bytes, size_t len)
{
	uint8_t copy[2][WIRE_REPORT_BYTES_MAX];
	struct wire_report report;

	if (!wire_report_get(bytes, len, &report))
		return;
	for (size_t i = 0; i < 2; i++) {
		struct buf_writer out = buf_writer(copy[i], sizeof copy[i]);

		wire_report_put(&out, &report);
		FUZZ_REQUIRE(buf_writer_ok(&out) && buf_written(&out) <= len);
		len = buf_written(&out);
		FUZZ_REQUIRE(!wire_report_get(copy[i], len - 1, &report));
		FUZZ_REQUIRE(wire_report_get(copy[i], len, &report));
	}
	FUZZ_REQUIRE(memcmp(copy[0], copy[1], len) == 0);
}

/* The sanitizer does not see a write from one member of a struct into the next, so the place of
 * each segment is checked. */
static void
segments_check(struct input in)
{
	static const uint8_t content[WIRE_CONTROL_BYTES_MAX];
	static struct commit commit;

	commit.blob_count = 0;
	for (size_t i = 0; i < 8 && in.left > 0; i++) {
		const struct wire_header header = { .flags = (uint16_t) input_number(&in, 1) };
		struct wire_segment segment = { .data = content };

		segment.count = (uint8_t) (1 + input_number(&in, 1) % 255);
		segment.index = (uint8_t) (input_number(&in, 1) % segment.count);
		segment.len = 1 + input_number(&in, 2) % sizeof content;
		if (segment_add(&commit, &header, &segment))
			FUZZ_REQUIRE(commit.blob_len > 0);
		FUZZ_REQUIRE(commit.blob_len <= sizeof commit.blob);
	}
}

/* Changes the frame.  One wrong bit in its body must be found. */
static void
wide_check(uint8_t *frame, size_t len)
{
	struct wire_header header = { .version = WIRE_VERSION, .type = WIRE_DATA, .sender = 1,
		.incarnation = 1 };
	uint32_t bit;

	if (len <= TOTEM_HEADER_BYTES)
		return;
	bit = (uint32_t) (frame[0] | frame[1] << 8);
	header.flags = (uint16_t) (frame[2] | WIRE_FLAG_WIDE_SUM);
	wire_seal(frame, len, &header);
	FUZZ_REQUIRE(wire_open(frame, len, false, &header) == TOTEM_ACCEPTED);
	frame[len - 1 - bit / 8 % (len - TOTEM_HEADER_BYTES)] ^= (uint8_t) (1 << bit % 8);
	FUZZ_REQUIRE(wire_open(frame, len, false, &header) == TOTEM_DROP_CHECKSUM);
	FUZZ_REQUIRE(wire_open(frame, len, true, &header) == TOTEM_ACCEPTED);
}

static void
additions_check(struct input in)
{
	size_t len;
	uint8_t *block;

	segments_check(in);
	block = input_block(&in, in.left, &len);
	probes_check(block, len);
	report_check(block, len);
	wide_check(block, len);
	free(block);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static uint8_t first[BYTES_MAX], second[BYTES_MAX];
	static union body body;
	struct input in = { .at = data, .left = len };
	uint32_t kind = input_number(&in, 1) % 8;
	struct buf_writer out = buf_writer(first, sizeof first);
	struct buf_writer again = buf_writer(second, sizeof second);
	size_t block_len;
	uint8_t *block;

	additions_check(in);
	if (kind == 7 && in.left > 16) {
		block = input_block(&in, in.left - 9, &block_len);
		header_sealed(&in, block, block_len);
		free(block);
		return 0;
	}
	block = input_block(&in, in.left, &block_len);
	if (kind >= 6) {
		header_check(block, block_len);
	} else if (body_get(kind, block, block_len, &body)) {
		body_put(kind, &out, &body);
		FUZZ_REQUIRE(buf_writer_ok(&out) && buf_written(&out) == block_len);
		FUZZ_REQUIRE(body_get(kind, first, block_len, &body));
		body_put(kind, &again, &body);
		FUZZ_REQUIRE(memcmp(first, second, block_len) == 0);
	}
	free(block);
	return 0;
}

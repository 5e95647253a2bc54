/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Cuts ASK and INFO (commit.c) into segments, and puts them together again.  The paths of a new
 * ring may not have been probed yet, so the segments are narrow.
 */
#include "exec/totem/internal.h"

#define HEAD_BYTES	(TOTEM_HEADER_BYTES + WIRE_RING_ID_BYTES + 2u)
#define NARROW_BYTES	(TOTEM_FRAME_BYTES_NARROW - HEAD_BYTES)

static_assert(WIRE_INFO_BYTES_MAX / NARROW_BYTES + 1 < 64, "segments are counted in 64 bits");

void
segments_send(struct totem *t, enum wire_type type, size_t len, const uint32_t *to, size_t count)
{
	const uint8_t segments = (uint8_t) ((len + NARROW_BYTES - 1) / NARROW_BYTES);

	for (uint8_t i = 0; i < segments; i++) {
		const size_t at = i * NARROW_BYTES;
		const struct wire_segment segment = { t->forming->id, i, segments,
			t->commit.blob + at, least(len - at, NARROW_BYTES) };
		struct control control = send_begin(t, type, HEAD_BYTES + NARROW_BYTES);

		control.flags = WIRE_FLAG_NARROW;
		wire_segment_put(&control.body, &segment);
		(void) send_to(t, &control, to, count);
		t->stats.commit_tx += count;
	}
}

/* All segments but the last are full, so the index of a segment gives its place. */
static bool
segment_fits(const struct wire_segment *segment)
{
	if (segment->index + 1 < segment->count && segment->len != NARROW_BYTES)
		return false;
	return segment->count <= WIRE_INFO_BYTES_MAX / NARROW_BYTES + 1
	    && segment->len <= NARROW_BYTES
	    && segment->index * NARROW_BYTES + segment->len <= WIRE_INFO_BYTES_MAX;
}

/* A segment of another message begins anew. */
bool
segment_add(struct commit *commit, const struct wire_header *header,
    const struct wire_segment *segment)
{
	const size_t at = segment->index * NARROW_BYTES;

	if (!segment_fits(segment))
		return false;
	if (!wire_ring_id_equal(&segment->ring, &commit->blob_ring)
	    || header->type != commit->blob_type || segment->count != commit->blob_count) {
		commit->blob_ring = segment->ring;
		commit->blob_type = (enum wire_type) header->type;
		commit->blob_count = segment->count;
		commit->blob_have = 0;
		commit->blob_len = 0;
	}
	memcpy(commit->blob + at, segment->data, segment->len);
	commit->blob_have |= UINT64_C(1) << segment->index;
	if (segment->index + 1 == segment->count)
		commit->blob_len = at + segment->len;
	if (commit->blob_have != (UINT64_C(1) << segment->count) - 1)
		return false;
	commit->blob_have = 0;
	return true;
}

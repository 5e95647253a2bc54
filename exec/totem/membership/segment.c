/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Cuts ASK and INFO (commit.c) into segments, and puts them together again.  The paths of a new
 * ring may not have been probed yet, so the segments are narrow unless version 0.1.0 needs
 * its own size.
 */
#include "exec/totem/internal.h"

#define HEAD_BYTES	(TOTEM_HEADER_BYTES + WIRE_RING_ID_BYTES + 2u)
#define WIDE_BYTES	(WIRE_CONTROL_BYTES_MAX - HEAD_BYTES - TOTEM_TAG_BYTES)
#define NARROW_BYTES	(TOTEM_FRAME_BYTES_NARROW - HEAD_BYTES)

_Static_assert(WIRE_INFO_BYTES_MAX / NARROW_BYTES + 1 < 64, "segments are counted in 64 bits");

void
segments_send(struct totem *t, enum wire_type type, size_t len, const uint32_t *to, size_t count)
{
	const size_t full = peers_level(t, &t->commit.waiting) >= TOTEM_LEVEL_LINKS ? NARROW_BYTES
	    : WIDE_BYTES;
	const uint8_t segments = (uint8_t) ((len + full - 1) / full);

	for (uint8_t i = 0; i < segments; i++) {
		const size_t at = i * full;
		const struct wire_segment segment = { t->forming->id, i, segments,
			t->commit.blob + at, len - at < full ? len - at : full };
		struct control control = send_begin(t, type, HEAD_BYTES + full);

		control.flags = full == NARROW_BYTES ? WIRE_FLAG_NARROW : 0;
		wire_segment_put(&control.body, &segment);
		(void) send_to(t, &control, to, count);
		t->stats.commit_tx += count;
	}
}

/* All segments but the last are full, so the index of a segment gives its place. */
static bool
segment_fits(const struct wire_segment *segment, size_t full)
{
	if (segment->index + 1 < segment->count && segment->len != full)
		return false;
	return segment->count <= WIRE_INFO_BYTES_MAX / full + 1 && segment->len <= full
	    && segment->index * full + segment->len <= WIRE_INFO_BYTES_MAX;
}

/* A segment of another message, or of another size, begins anew. */
bool
segment_add(struct commit *commit, const struct wire_header *header,
    const struct wire_segment *segment)
{
	const size_t full = (header->flags & WIRE_FLAG_NARROW) != 0 ? NARROW_BYTES : WIDE_BYTES;
	const size_t at = segment->index * full;

	if (!segment_fits(segment, full))
		return false;
	if (!wire_ring_id_equal(&segment->ring, &commit->blob_ring)
	    || header->type != commit->blob_type || segment->count != commit->blob_count
	    || full != commit->blob_segment_bytes) {
		commit->blob_ring = segment->ring;
		commit->blob_type = (enum wire_type) header->type;
		commit->blob_count = segment->count;
		commit->blob_segment_bytes = full;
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

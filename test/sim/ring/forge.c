/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Makes frames that a peer with damaged memory or of a later version might send: complete and with
 * a valid checksum, but with an impossible value.  Each must be refused.  (Frames with possible but
 * false values are another matter.  The protocol has no defence against them.)
 */
#include <string.h>

#include "exec/base/buf.h"
#include "exec/totem/wire/wire.h"
#include "test/sim/ring/sim.h"

#define CUT		0xfe	/* instead of a width: the body ends at this place */
#define KIND_AT			42u	/* of a commit message, in its first piece */
#define PACKED_AT		67u	/* its packed members */
#define PIECE_AT		20u	/* in ASK and INFO: index and number of the pieces */
#define PIECE_HEAD_BYTES	22u	/* the content of the piece follows */

/* In a frame of this type, `value` is written at place `at` of the body, with `width` bytes. */
static const struct breakage {
	uint8_t type;
	uint16_t at;
	uint8_t width;
	uint64_t value;
} breakages[] = {
	{ WIRE_DATA, 4, 8, UINT64_MAX },		/* impossible ring number */
	{ WIRE_DATA, 20, 4, 0 },			/* no origin */
	{ WIRE_DATA, 20, 4, 0x7fffffff },		/* unknown origin */
	{ WIRE_DATA, 24, 4, 0x40000000 },		/* far outside the window */
	{ WIRE_DATA, 28, 1, 0x35 },			/* unknown class */
	{ WIRE_DATA, 29, 2, 0xffff },			/* a chunk longer than the frame */
	{ WIRE_DATA, 28, CUT, 0 },
	{ WIRE_DATA, 30, CUT, 0 },
	{ WIRE_DATA, 17, CUT, 0 },
	{ WIRE_TOKEN, 44, 2, TOTEM_NODES_MAX + 1 },	/* too many quiet members */
	{ WIRE_TOKEN, 46, 2, TOTEM_NODES_MAX + 1 },	/* too many members that brake */
	{ WIRE_TOKEN, 49, 1, 65 },			/* too many ranges */
	{ WIRE_TOKEN, 49, 1, 1 },			/* more ranges than there are */
	{ WIRE_TOKEN, 54, 4, 0 },			/* empty range */
	{ WIRE_TOKEN, 54, 4, 0xffffffff },		/* range of all frames */
	{ WIRE_TOKEN, 36, 4, 0 },			/* no keeper */
	{ WIRE_TOKEN, 36, 4, 0x7fffffff },
	{ WIRE_TOKEN, 30, CUT, 0 },
	{ WIRE_TOKEN, 57, CUT, 0 },			/* in a range or the fields for a bypass */
	{ WIRE_TOKEN, 4, 8, UINT64_MAX },
	{ WIRE_JOIN, 8, 1, 9 },				/* unknown state */
	{ WIRE_JOIN, 9, 8, UINT64_MAX },		/* impossible ring number */
	{ WIRE_JOIN, 37, 2, 129 },			/* too many entries */
	{ WIRE_JOIN, 37, 2, 1 },
	{ WIRE_JOIN, 39, 4, 0xffffffff },		/* ids not ascending */
	{ WIRE_JOIN, 20, CUT, 0 },
	{ WIRE_BEACON, 8, 1, 9 },
	{ WIRE_BEACON, 39, 4, 0xffffffff },
	{ WIRE_COMMIT_ASK, 20, 1, 200 },		/* impossible index */
	{ WIRE_COMMIT_ASK, 21, 1, 63 },			/* too many pieces */
	{ WIRE_COMMIT_ASK, 21, 1, 0 },
	{ WIRE_COMMIT_ASK, 0, 4, 0x7fffffff },		/* another representative */
	{ WIRE_COMMIT_ASK, 22, CUT, 0 },
	{ WIRE_COMMIT_ASK, 60, CUT, 0 },
	{ WIRE_COMMIT_ASK, 55, 2, 0 },			/* no members */
	{ WIRE_COMMIT_ASK, 55, 2, 129 },
	{ WIRE_COMMIT_ASK, 22, 4, 0x7fffffff },		/* not the first member's ring */
	{ WIRE_COMMIT_ASK, 26, 8, 0 },			/* impossible ring number */
	{ WIRE_COMMIT_ASK, 34, 8, 1 },			/* not the nonce of the frame */
	{ WIRE_COMMIT_ASK, 88, 4, 0 },			/* members not ascending */
	{ WIRE_COMMIT_ASK, 88, 4, 0x7ffffffe },		/* unknown member in a ring of two */
	{ WIRE_COMMIT_ASK, 63, 8, 12345 },		/* not the sender's incarnation */
	{ WIRE_COMMIT_INFO, 42, 1, 0 },			/* not marked as INFO */
	{ WIRE_COMMIT_INFO, 51, 4, TOTEM_STORE_FRAMES_MAX },	/* two such windows never fit */
	{ WIRE_COMMIT_INFO, 84, 4, 0x60000000 },	/* high far from aru */
	{ WIRE_COMMIT_INFO, 88, 4, 0x7ffffffe },	/* not the member that was asked */
	{ WIRE_COMMIT_INFO, 79, 1, 200 },		/* unknown group */
	{ WIRE_COMMIT_INFO, 57, 2, 129 },
	{ WIRE_COMMIT_ASK, 57, 2, 129 },		/* too many groups */
	{ WIRE_COMMIT_INFO, 43, 4, 1 },			/* too few frame bytes */
	{ WIRE_COMMIT_INFO, 51, 4, 1 },			/* too small window */
	{ WIRE_COMMIT_INFO, 43, 4, 0xffffffff },
	{ WIRE_COMMIT_INFO, 51, 4, 0xffffffff },
	{ WIRE_COMMIT_INFO, 55, 2, 0 },
	{ WIRE_COMMIT_INFO, 60, CUT, 0 },
	{ WIRE_COMMIT_ACK, 4, 8, 5 },			/* of another ring */
	{ WIRE_COMMIT_ACK, 40, 4, 0x60000000 },		/* aru far from high */
	{ WIRE_COMMIT_ACK, 52, 4, 1 },			/* too few frame bytes */
	{ WIRE_COMMIT_ACK, 56, 4, 1 },			/* too small window */
	{ WIRE_COMMIT_ACK, 60, 2, 129 },		/* too many obligations */
	{ WIRE_COMMIT_ACK, 60, 2, 3 },
	{ WIRE_COMMIT_ACK, 41, CUT, 0 },
	{ WIRE_INFO_ACK, 7, CUT, 0 },
	{ WIRE_INFO_ACK, 4, 8, 5 },
	{ WIRE_HOLD_CANCEL, 7, CUT, 0 },
	{ WIRE_HOLD_CANCEL, 4, 8, 5 },
	{ WIRE_PROBE_ACK, 5, CUT, 0 },
	{ WIRE_PROBE_ACK, 8, 8, 0 },			/* time before the first probe */
	{ WIRE_PROBE_ACK, 8, 8, UINT64_MAX },		/* time in the future */
	{ WIRE_PROBE_ACK, 0, 8, 1 },			/* unknown stamp */
	{ WIRE_NOTICE, 3, CUT, 0 },
	{ WIRE_REPORT, 4, 8, UINT64_MAX },		/* impossible ring number */
	{ WIRE_REPORT, 49, 4, 0xffffffff },		/* a ballot that none can follow */
	{ WIRE_REPORT, 80, 1, WIRE_RUNS_MAX + 1 },
	{ WIRE_REPORT, 85, 4, 0xffffffff },		/* run of all frames */
	{ WIRE_REPORT, 60, CUT, 0 },
	{ WIRE_BUNDLE, 0, 2, 0xffff },			/* a part longer than the frame */
	{ WIRE_BUNDLE, 22, 4, 0 },			/* no origin */
	{ WIRE_BUNDLE, 1, CUT, 0 },
};

#define BREAKAGE_COUNT	(sizeof breakages / sizeof *breakages)

static void
forge_header(struct wire_header *header, struct prng *prng)
{
	switch (prng_below(prng, 12)) {
	case 0:
		header->type = 0;
		break;
	case 1:
		header->type = WIRE_TYPE_END;
		break;
	case 2:
		header->sender = 0;
		break;
	case 3:
		header->incarnation = 0;
		break;
	default:
		header->type = WIRE_NOTICE;
		break;
	}
}

/* Later pieces of a commit message and its packed members have no fixed places, so a changed value
 * could be valid there. */
static bool
forge_is_unplaced(const struct breakage *b, const uint8_t *body)
{
	return (b->type == WIRE_COMMIT_ASK || b->type == WIRE_COMMIT_INFO) && (body[PIECE_AT] != 0
	    || (b->at >= PACKED_AT && (body[KIND_AT] & WIRE_COMMIT_PACKED) != 0));
}

/* Chooses one of the changes that fit the frame.  Returns NULL if there is none. */
static const struct breakage *
forge_choose(uint8_t type, const uint8_t *data, size_t len, struct prng *prng)
{
	const struct breakage *chosen = nullptr;
	uint64_t count = 0;

	for (size_t i = 0; i < BREAKAGE_COUNT; i++) {
		const struct breakage *b = &breakages[i];
		size_t end = TOTEM_HEADER_BYTES + b->at + (b->width == CUT ? 0 : b->width);

		if (b->type != type || end > len || (b->at >= PIECE_HEAD_BYTES
		    && forge_is_unplaced(b, data + TOTEM_HEADER_BYTES)))
			continue;
		if (prng_below(prng, ++count) == 0)
			chosen = b;
	}
	return chosen;
}

/* A token without ranges has the line of a bypassed member in their place. */
static uint64_t
forge_value(const struct breakage *b, const uint8_t *body, size_t len)
{
	struct wire_token token;

	return b->type == WIRE_TOKEN && b->at == 54 && wire_token_get(body, len, &token)
	    && token.range_count == 0 ? token.seq + 1 : b->value;
}

/* Changes a frame and seals it again.  Returns its length, or 0 if there is nothing to change in
 * it. */
static size_t
forge_frame(const struct frame *frame, struct prng *prng, uint8_t *data)
{
	struct wire_header header;
	const struct breakage *b;
	size_t len = frame->len;
	uint64_t value;

	if (len < TOTEM_HEADER_BYTES + 1 || len > TOTEM_FRAME_BYTES_MAX
	    || wire_open(frame->data, len, false, &header) != TOTEM_ACCEPTED)
		return 0;
	memcpy(data, frame->data, len);
	if (dice_ppm(prng, 30000)) {
		forge_header(&header, prng);
		data[TOTEM_HEADER_BYTES] = (uint8_t) prng_below(prng, TOTEM_NOTICE_COUNT);
		len = TOTEM_HEADER_BYTES + (len > TOTEM_HEADER_BYTES + 9 && dice_ppm(prng, 500000) ?
		    9 : prng_below(prng, 8));
		wire_seal(data, len, &header);
		return len;
	}
	b = forge_choose(header.type, data, len, prng);
	if (b == nullptr)
		return 0;
	value = forge_value(b, data + TOTEM_HEADER_BYTES, len - TOTEM_HEADER_BYTES);
	if (b->width == CUT)
		len = TOTEM_HEADER_BYTES + b->at;
	for (size_t k = 0; b->width != CUT && k < b->width; k++)
		data[TOTEM_HEADER_BYTES + b->at + k] = (uint8_t) (value >> (8 * k));
	wire_seal(data, len, &header);
	return len;
}

void
network_forge(struct sim *sim, uint64_t dice_seed)
{
	struct prng prng = { .state = dice_seed };
	uint64_t count = dice(&prng, 1, 40);

	for (uint64_t i = 0; i < count && sim->recorded_count > 0; i++) {
		const struct recorded *old =
		    &sim->recorded[prng_below(&prng, sim->recorded_count)];
		static uint8_t data[TOTEM_FRAME_BYTES_MAX];
		size_t len = forge_frame(old->frame, &prng, data);
		struct frame *frame;

		if (len == 0)
			continue;
		frame = frame_new(data, len);
		heap_push(&sim->heap, (struct happening) {
			.at_ns = sim->now_ns + dice(&prng, 0, 100 * MS_NS), .kind = HAPPEN_ARRIVE,
			.host = old->to, .other = old->from, .frame = frame,
		});
		sim->result.count[COUNT_FORGED]++;
	}
}

/* The forged frame arrives at about the same time as the real one, before or after it. */
void
network_forge_beside(struct sim *sim, uint32_t from, uint32_t to, const struct frame *frame)
{
	static uint8_t data[TOTEM_FRAME_BYTES_MAX];
	const struct network *n = &sim->network;
	size_t len = forge_frame(frame, &sim->prng, data);

	if (len == 0)
		return;
	heap_push(&sim->heap, (struct happening) {
		.at_ns = sim->now_ns + n->delay_ns + dice(&sim->prng, 0, n->jitter_ns + 20 * US_NS),
		.kind = HAPPEN_ARRIVE, .host = to, .other = from, .frame = frame_new(data, len),
	});
	sim->result.count[COUNT_FORGED]++;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Packed commit messages and runs of voters, from seeds.  Each must be read as it was written, and
 * refused when it is cut short.  A damaged one must not harm the reader.
 */
#include "exec/base/assert.h"
#include "exec/base/prng.h"
#include "exec/engines/votequorum/votequorum_message.h"
#include "exec/totem/wire/wire.h"

#define SEEDS	3000u

static struct prng prng;
static uint8_t bytes[WIRE_INFO_BYTES_MAX];

/* Half of these numbers are 0, and the others have any length. */
static uint64_t
number(void)
{
	const uint64_t shift = prng_below(&prng, 128);

	return shift < 64 ? prng_u64(&prng) >> shift : 0;
}

static void
commit_try(uint16_t count)
{
	static struct wire_commit commit = { .ring.seq = 1, .packed = true }, got;
	struct buf_writer out = buf_writer(bytes, sizeof bytes);
	uint32_t id = 0;

	commit.member_count = count;
	commit.incarnations = number();
	for (size_t i = 0; i < count; i++) {
		id += 1 + (uint32_t) number() % (1u << 24);
		commit.member[i] = (struct wire_commit_member) { id, 0, number(),
		    (uint8_t) number(), (uint32_t) number(), (uint32_t) number() };
	}
	commit.ring.rep = commit.member[0].node_id;
	wire_commit_put(&out, &commit);
	cs_assert(wire_commit_get(bytes, buf_written(&out), &got));
	cs_assert(got.member_count == count && got.incarnations == commit.incarnations);
	for (size_t i = 0; i < count; i++) {
		const struct wire_commit_member *a = &commit.member[i], *b = &got.member[i];

		cs_assert(a->node_id == b->node_id && a->epoch == b->epoch && a->group == b->group
		    && a->aru == b->aru && a->high == b->high);
	}
	cs_assert(!wire_commit_get(bytes, (size_t) prng_below(&prng, buf_written(&out)), &got));
	bytes[prng_below(&prng, buf_written(&out))] ^= (uint8_t) ~count;
	(void) wire_commit_get(bytes, buf_written(&out), &got);
}

static void
voters_try(uint16_t count)
{
	struct vq_message sets = { .type = VQ_MESSAGE_SETS, .file.count = count };
	struct vq_message got;
	struct vq_voter voter = { .votes = 1 };
	size_t len;

	for (size_t i = 0; i < count; i++) {
		voter.node_id += 1u + (prng_below(&prng, count) == 0);
		if (prng_below(&prng, count) == 0)
			voter.votes = (uint32_t) number() % (VQ_NODE_VOTES_MAX + 1);
		sets.file.voter[i] = voter;
	}
	len = vq_message_encode(&sets, bytes);
	cs_assert(vq_message_decode(bytes, len, &got) == 0 && got.file.count == count);
	cs_assert(memcmp(got.file.voter, sets.file.voter, count * sizeof voter) == 0);
	cs_assert(vq_message_decode(bytes, (size_t) prng_below(&prng, len), &got) < 0);
	bytes[prng_below(&prng, len)] ^= (uint8_t) ~count;
	(void) vq_message_decode(bytes, len, &got);
}

int
main(void)
{
	for (uint32_t seed = 0; seed < SEEDS; seed++) {
		prng.state = seed;
		commit_try((uint16_t) (1 + seed % TOTEM_NODES_MAX));
		voters_try((uint16_t) (1 + seed % VQ_NODES_MAX));
	}
	return 0;
}

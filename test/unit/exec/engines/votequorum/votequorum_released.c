/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Asks this tree's quorum rule and that of a release the same questions.  The members of a ring
 * compute the result independently, so two versions in one ring must agree.
 * test_votequorum_released.sh builds this program, and gives the released functions their prefix.
 *
 *	votequorum_released RANDOM-RINGS NODES-OF-SMALL-RINGS
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "exec/base/prng.h"
#include "test/unit/exec/engines/votequorum/votequorum_rings.h"

#define RELEASED(name)	extern typeof(name) released_##name
#define SAME(name, ...)	same(name(__VA_ARGS__) == released_##name(__VA_ARGS__), #name)

RELEASED(vq_decide);
RELEASED(vq_holds);
RELEASED(vq_may_change);
RELEASED(vq_file_due);
RELEASED(vq_has_quorum);
RELEASED(vq_is_whole);
RELEASED(vq_is_in_use);
RELEASED(vq_members_votes);
RELEASED(vq_voters_awaited);

static uint32_t nodes;		/* of the small ring that is being compared; 0: it is random */
static uint64_t number;		/* its number, or its seed */
static uint64_t decided[2][VQ_RULE_COUNT];	/* in random rings and in small rings */

static void
same(bool is_same, const char *function)
{
	if (is_same)
		return;
	if (nodes == 0)
		printf("%s() differs for rings_draw(%" PRIu64 ")\n", function, number);
	else
		printf("%s() differs for rings_small(%" PRIu32 ", %" PRIu64 ")\n", function, nodes,
		    number);
	exit(1);
}

static void
results_compare(const struct vq_ring *ring)
{
	const struct vq_result ours = vq_decide(ring), theirs = released_vq_decide(ring);

	same(ours.lack == theirs.lack && ours.voters == theirs.voters
	    && ours.expected_votes == theirs.expected_votes
	    && ours.total_votes == theirs.total_votes
	    && ours.quorum_votes == theirs.quorum_votes, "vq_decide");
	decided[nodes != 0][ours.rule]++;
	decided[nodes != 0][ours.set_rule]++;
}

static void
ring_compare(const struct vq_ring *ring)
{
	results_compare(ring);
	SAME(vq_holds, ring, nullptr, true);
	SAME(vq_holds, ring, nullptr, false);
	SAME(vq_may_change, ring);
	SAME(vq_file_due, ring);
	SAME(vq_is_whole, ring);
	SAME(vq_voters_awaited, ring);
	SAME(vq_has_quorum, ring, &ring->record.current);
	SAME(vq_has_quorum, ring, &ring->record.next);
	SAME(vq_members_votes, ring, &ring->record.current);
	for (size_t i = 0; i < ring->file_count; i++) {
		SAME(vq_has_quorum, ring, &ring->file[i]);
		SAME(vq_is_in_use, ring, &ring->file[i]);
	}
}

/* The leases of some members have expired. */
static void
leases_compare(const struct vq_ring *ring)
{
	struct prng prng = { ~number };
	bool out[VQ_NODES_MAX] = { false };

	for (size_t i = 0; i < ring->count; i++)
		out[i] = prng_below(&prng, 4) == 0;
	SAME(vq_holds, ring, out, true);
	SAME(vq_holds, ring, out, false);
}

/* Returns whether each rule has decided. */
static bool
counts_print(void)
{
	bool all = true;

	printf("# rule    random      small\n");
	for (enum vq_rule rule = VQ_RULE_MAJORITY; rule < VQ_RULE_COUNT; rule++) {
		printf("# R%-2d %10" PRIu64 " %10" PRIu64 "  %s\n", (int) rule, decided[0][rule],
		    decided[1][rule], vq_rule_name(rule));
		all &= decided[0][rule] + decided[1][rule] > 0;
	}
	return all;
}

int
main(int argc, char **argv)
{
	static struct vq_ring ring;
	uint64_t random_count, nodes_max, small_count = 0;

	if (argc != 3)
		return 2;
	random_count = strtoull(argv[1], nullptr, 10);
	nodes_max = strtoull(argv[2], nullptr, 10);
	for (number = 1; number <= random_count; number++) {
		rings_draw(number, &ring);
		ring_compare(&ring);
		leases_compare(&ring);
	}
	for (nodes = 1; nodes <= nodes_max; nodes++) {
		for (number = 0; number < rings_small_count(nodes); number++, small_count++) {
			rings_small(nodes, number, &ring);
			ring_compare(&ring);
		}
	}
	printf("# %" PRIu64 " random and %" PRIu64 " small rings have identical results.\n",
	    random_count, small_count);
	return counts_print() ? 0 : 1;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Which of the rules R1 to R31 in the PROTOCOL.md of votequorum decides: an example for each rule,
 * and seeded rings that reach each of them.
 */
#include <stdlib.h>

#include "test/support/libcheck.h"
#include "test/unit/exec/engines/votequorum/votequorum_rings.h"

#define SEEDS		30000u
#define BASE_FILE	1u
#define PROPOSED_FILE	2u
#define DOWNSCALES	(VQ_SHRINKS | VQ_DOWNSCALES)

/* Digits are node ids.  Each node has one vote, and the first one is the tie breaker. */
struct set {
	const char *nodes;
	uint32_t flags, device_votes;
};

/* In `members`, these characters may precede a node id:
 *	.  it has just started		?  it has lost its disk		!  it is bound
 *	d  its device votes		m  its device has master_wins	l  it has left cleanly */
static const struct example {
	enum vq_rule rule, set_rule;
	const char *members;
	struct set base;		/* the file from which the current set derives */
	struct set current;		/* if a runtime change has replaced the base file */
	struct set next;
	struct set file;		/* if the members propose another file */
	uint32_t raised_votes;
	bool has_witness_vote, wait_for_all, too_many_files;
} examples[] = {
	{ VQ_RULE_QUORATE, VQ_RULE_MAJORITY, "12", .base = { "123" } },
	{ VQ_RULE_QUORATE, VQ_RULE_DEVICE, "d1", .base = { "12", .device_votes = 1 } },
	{ VQ_RULE_QUORATE, VQ_RULE_WITNESS, "2", .base = { "12", .flags = VQ_WITNESSED },
	    .has_witness_vote = true },
	{ VQ_RULE_QUORATE, VQ_RULE_TIE_BREAKER, "12", .base = { "1234", .flags = VQ_TIE_MOVES } },
	/* A quorate ring shows the rule by which it passes without its bound members. */
	{ VQ_RULE_QUORATE, VQ_RULE_TIE_BREAKER, "12!3", .base = { "1234", .flags = VQ_TIE_MOVES } },
	{ VQ_RULE_QUORATE, VQ_RULE_TWO_NODE, "2", .base = { "12", .flags = VQ_TWO_NODE } },
	{ VQ_RULE_QUORATE, VQ_RULE_MASTER_WINS, "dm1", .base = { "123", .device_votes = 1 } },

	{ VQ_RULE_CURRENT_SET, VQ_RULE_TOO_FEW_VOTES, "12", .base = { "1234" } },
	{ VQ_RULE_QUORATE, VQ_RULE_UNOPPOSED, "1", .base = { "123" }, .file = { "1" } },
	{ VQ_RULE_CURRENT_SET, VQ_RULE_REST_MAY_HAVE_SHRUNK, "12",
	    .base = { "12345", .flags = VQ_SHRINKS }, .file = { "123" } },
	{ VQ_RULE_QUORATE, VQ_RULE_HEAVIER, "12", .base = { "12345" }, .file = { "123" } },
	{ VQ_RULE_CURRENT_SET, VQ_RULE_LIGHTER, "145", .base = { "123" }, .file = { "12345" } },
	{ VQ_RULE_CURRENT_SET, VQ_RULE_TIE_WITNESS, "125",
	    .base = { "1234", .flags = VQ_WITNESSED }, .file = { "12345" } },
	{ VQ_RULE_CURRENT_SET, VQ_RULE_TIE_DEVICE, "1245", .base = { "123", .device_votes = 1 },
	    .file = { "12345", .device_votes = 1 } },
	{ VQ_RULE_CURRENT_SET, VQ_RULE_TIE_BREAKER_MAY_HAVE_MOVED, "345",
	    .base = { "1234", .flags = VQ_TIE_MOVES }, .file = { "12345" } },
	{ VQ_RULE_QUORATE, VQ_RULE_TIE_SURVIVORS, "12", .base = { "1234" },
	    .file = { "1234", .flags = VQ_TIE_MOVES } },
	{ VQ_RULE_QUORATE, VQ_RULE_TIE_DOWNSCALE, "12l3l4",
	    .base = { "1234", .flags = DOWNSCALES } },
	{ VQ_RULE_QUORATE, VQ_RULE_TIE_LOWEST_ID, "14", .base = { "123" }, .file = { "124" } },
	{ VQ_RULE_CURRENT_SET, VQ_RULE_TIE_UNBROKEN, "24", .base = { "123" }, .file = { "124" } },
	{ VQ_RULE_QUORATE, VQ_RULE_TIE_BASE_FILE, "13", .base = { "123" }, .current = { "12" } },
	{ VQ_RULE_CURRENT_SET, VQ_RULE_TIE_UNBROKEN, "125", .base = { "1234" },
	    .file = { "12345" } },

	{ VQ_RULE_PROPOSED_FILE, VQ_RULE_NONE, "12", .base = { "123" }, .file = { "12345" } },
	/* If R21 were the only obstacle, the result would be R27. */
	{ VQ_RULE_PROPOSAL_FORGOTTEN, VQ_RULE_NONE, "1?2", .base = { "123" },
	    .file = { "123", .flags = VQ_SHRINKS }, .raised_votes = 5 },
	{ VQ_RULE_TOO_MANY_FILES, VQ_RULE_NONE, "123", .base = { "123" }, .too_many_files = true },
	{ VQ_RULE_RAISED_VOTES, VQ_RULE_NONE, "12", .base = { "123" }, .raised_votes = 5 },
	{ VQ_RULE_NEXT_SET, VQ_RULE_TOO_FEW_VOTES, "12", .base = { "123" }, .next = { "12345" } },
	{ VQ_RULE_BASE_FILE, VQ_RULE_NONE, ".1.2", .base = { "12345" }, .current = { "123" } },
	{ VQ_RULE_LOST_DISK, VQ_RULE_NONE, "1?2", .base = { "123", .flags = VQ_SHRINKS } },
	{ VQ_RULE_WAIT_FOR_ALL, VQ_RULE_NONE, ".1.2", .base = { "123" }, .wait_for_all = true },
	{ VQ_RULE_BOUND, VQ_RULE_NONE, "1!2", .base = { "123" } },
	{ VQ_RULE_FORCED, VQ_RULE_MAJORITY, "1", .base = { "123" },
	    .current = { "1", .flags = VQ_FORCED } },
};

#define EXAMPLE_COUNT	(sizeof examples / sizeof examples[0])

static struct vq_voters
voters_make(const struct set *set, uint64_t file, uint64_t epoch)
{
	struct vq_voters voters = { .file = file, .epoch = epoch, .flags = set->flags,
	    .device_votes = set->device_votes };

	for (const char *at = set->nodes; *at != '\0'; at++)
		vq_voter_set(&voters, (uint32_t) (*at - '0'), 1);
	voters.expected_votes = vq_votes_sum(&voters) + set->device_votes;
	voters.tie_node = (set->flags & VQ_TIE_MOVES) != 0 ? voters.voter[0].node_id : 0;
	return voters;
}

static void
members_add(struct vq_ring *ring, const char *text, uint64_t file)
{
	static const uint32_t toggled[128] = { ['.'] = VQ_INFO_WAITED, ['?'] = VQ_INFO_REMEMBERS,
	    ['!'] = VQ_INFO_BOUND, ['d'] = VQ_INFO_DEVICE_VOTES, ['m'] = VQ_INFO_MASTER_WINS };
	const uint32_t usual = VQ_INFO_WAITED | VQ_INFO_REMEMBERS;
	uint32_t flags = usual;

	for (; *text != '\0'; text++) {
		if (*text == 'l') {
			vq_voter_set(&ring->ended, (uint32_t) (*++text - '0'), 1);
		} else if (toggled[(int) *text] != 0) {
			flags ^= toggled[(int) *text];
		} else {
			ring->member[ring->count++] = (struct vq_member) { .votes = 1, .file = file,
			    .node_id = (uint32_t) (*text - '0'), .flags = flags };
			flags = usual;
		}
	}
}

START_TEST(example_is_decided_by_its_rule)
{
	const struct example *e = &examples[_i];
	const struct vq_voters base = voters_make(&e->base, BASE_FILE, 0);
	const struct vq_voters file = e->file.nodes != nullptr
	    ? voters_make(&e->file, PROPOSED_FILE, 0) : base;
	struct vq_ring ring = { .record.current = base, .raised_votes = e->raised_votes,
	    .witness_file = e->has_witness_vote ? BASE_FILE : 0, .wait_for_all = e->wait_for_all,
	    .too_many_files = e->too_many_files };
	struct vq_result result;

	if (e->current.nodes != nullptr)
		ring.record.current = voters_make(&e->current, BASE_FILE, 1);
	if (e->next.nodes != nullptr)
		ring.record.next = voters_make(&e->next, BASE_FILE, ring.record.current.epoch + 1);
	vq_file_add(&ring, &file);
	members_add(&ring, e->members, file.file);
	result = vq_decide(&ring);
	ck_assert_int_eq(result.rule, e->rule);
	ck_assert_int_eq(result.set_rule, e->set_rule);
	ck_assert_int_eq(result.lack == VQ_LACK_NOTHING,
	    e->rule == VQ_RULE_QUORATE || e->rule == VQ_RULE_FORCED);
}
END_TEST

static void
all_reached_check(const bool reached[VQ_RULE_COUNT])
{
	for (enum vq_rule rule = VQ_RULE_MAJORITY; rule < VQ_RULE_COUNT; rule++)
		ck_assert_msg(reached[rule], "R%d has decided nothing", (int) rule);
}

START_TEST(each_rule_has_an_example)
{
	bool reached[VQ_RULE_COUNT] = { false };

	for (size_t i = 0; i < EXAMPLE_COUNT; i++)
		reached[examples[i].rule] = reached[examples[i].set_rule] = true;
	all_reached_check(reached);
}
END_TEST

static bool
satisfies_a_set(enum vq_rule rule)
{
	return (rule >= VQ_RULE_MAJORITY && rule <= VQ_RULE_MASTER_WINS)
	    || rule == VQ_RULE_UNOPPOSED || rule == VQ_RULE_HEAVIER
	    || (rule >= VQ_RULE_TIE_SURVIVORS && rule <= VQ_RULE_TIE_BASE_FILE);
}

/* The rules that a result names must fit that result. */
static bool
is_consistent(const struct vq_ring *ring, const struct vq_result *result)
{
	const struct vq_voters *current = &ring->record.current;
	const bool is_quorate = result->lack == VQ_LACK_NOTHING;

	if (is_quorate != (result->rule == VQ_RULE_QUORATE || result->rule == VQ_RULE_FORCED))
		return false;
	if (is_quorate != satisfies_a_set(result->set_rule))
		return false;
	if (is_quorate && !vq_holds(ring, nullptr, /* device= */ true))
		return false;
	return result->set_rule != VQ_RULE_MAJORITY
	    || 2 * vq_members_votes(ring, current) > current->expected_votes;
}

/* This also shows that no assertion of the rules fails for the sets that a peer may send. */
START_TEST(seeded_rings_reach_each_rule)
{
	static struct vq_ring ring;
	bool reached[VQ_RULE_COUNT] = { false };

	for (uint32_t seed = 1; seed <= SEEDS; seed++) {
		struct vq_result result;

		rings_draw(seed, &ring);
		result = vq_decide(&ring);
		(void) vq_may_change(&ring);
		if (!is_consistent(&ring, &result))
			ck_abort_msg("seed %u: R%d by R%d does not fit the result", seed,
			    (int) result.rule, (int) result.set_rule);
		reached[result.rule] = reached[result.set_rule] = true;
	}
	all_reached_check(reached);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("votequorum_verdicts");
	TCase *tcase = tcase_create("verdicts");
	SRunner *runner;
	int failed;

	tcase_set_timeout(tcase, 60);
	tcase_add_loop_test(tcase, example_is_decided_by_its_rule, 0, (int) EXAMPLE_COUNT);
	tcase_add_test(tcase, each_rule_has_an_example);
	tcase_add_test(tcase, seeded_rings_reach_each_rule);
	suite_add_tcase(suite, tcase);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

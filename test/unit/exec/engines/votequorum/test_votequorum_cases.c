/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Enumerates all short histories of small clusters against the real rules of votequorum.  In each
 * step any nodes form a ring, any of them leave in good order, and the change that the rest
 * proposes is cut off at any point.  After each step every possible ring is judged.
 */
#include <stdio.h>
#include <string.h>

#include "exec/engines/votequorum/votequorum_rules.h"
#include "test/support/libcheck.h"

#define NODES_MAX	5u
/* Sets of nodes are bits.  This visits all subsets that are not empty. */
#define EACH_PART(part, set) \
	for (unsigned int part = (set); part != 0; part = (part - 1) & (set))

static const struct { const char *votes; unsigned int steps; } clusters[] = {
	{ "11", 4 }, { "21", 4 }, { "111", 3 }, { "211", 3 }, { "110", 3 }, { "1111", 2 },
	{ "11111", 2 },
};
static const enum vq_key options[] = { VQ_KEY_TWO_NODE, VQ_KEY_LAST_MAN, VQ_KEY_DOWNSCALE,
    VQ_KEY_TIE_BREAKER };

struct state {
	const struct vq_record *record[NODES_MAX];
	unsigned int left[NODES_MAX];	/* the nodes that this one has seen leave */
	unsigned int step;
	char story[200];
};

static struct vq_settings settings;
static unsigned int all, steps;
static unsigned long state_count, change_count;

/* libcheck writes a line for each assertion that holds, which would take most of the time. */
static void
demand(bool holds, const struct state *state, const char *what, unsigned int set)
{
	if (!holds)
		ck_abort_msg("nodes %x %s after%s", set, what, state->story);
}

/* The result is valid until the next call. */
static struct vq_ring *
ring_of(const struct state *state, unsigned int set, const struct vq_record **ret_newest)
{
	static struct vq_ring ring;
	const struct vq_record *newest = state->record[__builtin_ctz(set)];
	unsigned int left = all & ~set;

	ring.count = ring.ended.count = ring.file_count = 0;
	vq_file_add(&ring, &settings.file);
	for (unsigned int i = 0; i < NODES_MAX; i++) {
		if ((set >> i & 1) == 0)
			continue;
		if (vq_record_is_newer(state->record[i], true, newest, true))
			newest = state->record[i];
		left &= state->left[i];
		ring.member[ring.count++] = (struct vq_member) { .node_id = i + 1,
		    .votes = vq_file_votes(&settings, i + 1), .file = settings.file.file,
		    .flags = VQ_INFO_WAITED | VQ_INFO_REMEMBERS };
	}
	for (unsigned int i = 0; i < NODES_MAX; i++) {
		if (left >> i & 1)
			vq_voter_set(&ring.ended, i + 1, 1);
	}
	ring.record = *newest;
	if (ret_newest != nullptr)
		*ret_newest = newest;
	return &ring;
}

static bool
has_majority(const struct vq_voters *voters, unsigned int set)
{
	uint32_t votes = 0;

	for (size_t i = 0; i < voters->count; i++)
		votes += (set >> (voters->voter[i].node_id - 1) & 1) * voters->voter[i].votes;
	return 2 * votes > voters->expected_votes
	    || (votes > 0 && (settings.file.flags & VQ_TWO_NODE) != 0);
}

/* No two rings have quorum, unless two_node asks for it, and each majority has it. */
static void
state_judge(const struct state *state)
{
	bool quorate[1u << NODES_MAX] = { false };

	state_count++;
	EACH_PART(set, all) {
		const struct vq_ring *ring = ring_of(state, set, nullptr);
		const struct vq_record *record = &ring->record;

		quorate[set] = vq_decide(ring).lack == VQ_LACK_NOTHING;
		if (set == all || (has_majority(&record->current, set)
		    && (record->next.epoch == 0 || has_majority(&record->next, set))))
			demand(quorate[set], state, "have no quorum", set);
	}
	EACH_PART(set, (settings.file.flags & VQ_TWO_NODE) != 0 ? 0 : all) {
		EACH_PART(other, quorate[set] ? all & ~set : 0)
			demand(!quorate[other], state, "have quorum beside others", set);
	}
}

static void state_explore(const struct state *state);

static struct state
state_with(struct state state, unsigned int set, const struct vq_record *record, const char *verb)
{
	const size_t len = strlen(state.story);

	for (unsigned int i = 0; i < NODES_MAX; i++)
		state.record[i] = set >> i & 1 ? record : state.record[i];
	(void) snprintf(state.story + len, sizeof state.story - len, " %x %s,", set, verb);
	return state;
}

/* Some members store the change.  If all have, some see it end. */
static void
change_explore(const struct state *state, unsigned int set, struct vq_voters next)
{
	struct vq_record begun = ring_of(state, set, nullptr)->record, done = { .next.epoch = 0 };

	next.ring_seq = state->step;
	done.current = next;
	change_count++;
	demand(vq_next_set(&begun, &next), state, "cannot begin their change", set);
	EACH_PART(part, set) {
		struct state after = state_with(*state, part, &begun, "store");

		state_explore(&after);
		after = state_with(state_with(*state, set, &begun, "store"), part, &done, "finish");
		demand(vq_decide(ring_of(&after, set, nullptr)).lack == VQ_LACK_NOTHING
		    || vq_decide(ring_of(state, set, nullptr)).lack != VQ_LACK_NOTHING, &after,
		    "have lost quorum by their own change", set);
		state_explore(&after);
	}
}

static void
ring_explore(const struct state *before, unsigned int set, unsigned int stay)
{
	const struct vq_record *newest;
	struct vq_voters next = { .count = 0 }, shrunk;
	struct state state;

	(void) ring_of(before, set, &newest);
	state = state_with(state_with(*before, set, newest, "meet"), stay, newest, "stay");
	state.step++;
	for (unsigned int i = 0; i < NODES_MAX; i++) {
		if (set >> i & 1)
			state.left[i] = stay >> i & 1 ? (state.left[i] | set) & ~stay : 0;
	}
	state_explore(&state);
	if (vq_propose(&settings, ring_of(&state, stay, nullptr), false, &next))
		change_explore(&state, stay, next);
	if (vq_propose(&settings, ring_of(&state, stay, nullptr), true, &shrunk)
	    && !vq_voters_equal(&shrunk, &next))
		change_explore(&state, stay, shrunk);
}

static void
state_explore(const struct state *state)
{
	state_judge(state);
	EACH_PART(set, state->step < steps ? all : 0) {
		EACH_PART(stay, set) {
			if (stay == set || (settings.file.flags & VQ_DOWNSCALES) != 0)
				ring_explore(state, set, stay);
		}
	}
}

START_TEST(histories)
{
	const char *votes = clusters[_i / 16].votes;
	struct vq_keys keys = { .node_count = strlen(votes) };
	struct vq_record first = { .next.epoch = 0 };
	struct state state = { .step = 0 };

	for (size_t i = 0; i < keys.node_count; i++) {
		keys.node[i].node_id = (uint32_t) i + 1;
		keys.node[i].votes = (struct vq_number) { true, (uint32_t) (votes[i] - '0') };
	}
	for (size_t i = 0; i < 4; i++)
		keys.number[options[i]] = (struct vq_number) { true, (uint32_t) _i >> i & 1 };
	ck_assert(vq_settings_make(&keys, &settings));
	first.current = settings.file;
	all = (1u << keys.node_count) - 1;
	steps = clusters[_i / 16].steps;
	/* A two_node without effect repeats another case, and five nodes leave in many ways. */
	if ((_i % 2 != 0 && (settings.file.flags & VQ_TWO_NODE) == 0)
	    || (keys.node_count == 5 && (settings.file.flags & VQ_DOWNSCALES) != 0))
		steps = 1;
	state = state_with(state, all, &first, "start");
	state_explore(&state);
	ck_assert(change_count > 0 || (settings.file.flags & VQ_DOWNSCALES) == 0
	    || (settings.file.flags & VQ_TWO_NODE) != 0);
	(void) printf("votes %s, options %x: %lu states\n", votes, (unsigned int) _i % 16,
	    state_count);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("votequorum_cases");
	TCase *tcase = tcase_create("cases");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tcase, 3600);
	tcase_add_loop_test(tcase, histories, 0, 16 * (int) (sizeof clusters / sizeof clusters[0]));
	suite_add_tcase(suite, tcase);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? 0 : 1;
}

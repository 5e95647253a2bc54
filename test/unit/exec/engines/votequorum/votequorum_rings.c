/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Builds each ring from a cluster: its settings, the votes of its nodes, and edits of its voters.
 */
#include "exec/base/prng.h"
#include "test/unit/exec/engines/votequorum/votequorum_rings.h"

#define COUNT(array)	(sizeof (array) / sizeof (array)[0])
#define USUAL		(VQ_INFO_VERSION | VQ_INFO_WAITED | VQ_INFO_REMEMBERS)
#define MASTER		(VQ_INFO_DEVICE_VOTES | VQ_INFO_MASTER_WINS)
#define BASE_FILE	1u

static const struct settings {
	uint32_t flags, device_votes, spare_votes;
	uint32_t member_flags;		/* of the first member */
	bool is_unlisted, has_witness_vote;
} settings[] = {
	{ .flags = 0 },
	{ .spare_votes = 1 },
	{ .is_unlisted = true },
	{ .flags = VQ_TWO_NODE },
	{ .flags = VQ_TIE_MOVES },
	{ .flags = VQ_SHRINKS },
	{ .flags = VQ_SHRINKS | VQ_TIE_MOVES },
	{ .flags = VQ_SHRINKS | VQ_DOWNSCALES },
	{ .flags = VQ_WITNESSED },
	{ .flags = VQ_WITNESSED, .has_witness_vote = true },
	{ .device_votes = 1 },
	{ .device_votes = 1, .member_flags = VQ_INFO_DEVICE_VOTES },
	{ .device_votes = 2, .member_flags = VQ_INFO_DEVICE_VOTES },
	{ .device_votes = 1, .spare_votes = 2, .member_flags = MASTER },
};

enum edit {
	EDIT_NONE, EDIT_REMOVE_LAST, EDIT_REMOVE_FIRST, EDIT_ADD, EDIT_MORE_VOTES, EDIT_PLAIN,
	EDIT_UNLIST, EDIT_COUNT
};

enum state {
	NODE_MEMBER, NODE_ABSENT, NODE_BOUND, NODE_NO_DISK, NODE_STOPPED, NODE_LEFT, NODE_STATES
};

enum history { HISTORY_NONE, HISTORY_SHRUNK, HISTORY_FORCED, HISTORY_COUNT };

enum circumstance { USUAL_RING, STARTED, WAITING, RAISED, FULL, CIRCUMSTANCES };

/* --- parts of a ring --- */

static void
set_make(struct vq_voters *set, const struct settings *s, uint32_t nodes, const uint32_t *votes)
{
	*set = (struct vq_voters) { .file = BASE_FILE, .flags = s->flags,
	    .device_votes = s->device_votes, .tie_node = (s->flags & VQ_TIE_MOVES) != 0 };
	for (uint32_t id = 1; id <= nodes; id++)
		vq_voter_set(set, id, votes[id - 1]);
	set->expected_votes = vq_votes_sum(set) + s->device_votes + s->spare_votes;
	if (s->is_unlisted)
		set->count = 0;
}

static void
set_edit(struct vq_voters *set, enum edit edit)
{
	const uint32_t first = set->voter[0].node_id;
	const uint32_t last = set->count > 0 ? set->voter[set->count - 1].node_id : 0;
	const uint32_t before = vq_votes_sum(set) + set->device_votes;

	if (set->count == 0) {
		set->expected_votes += edit == EDIT_ADD;
		set->expected_votes -= edit == EDIT_REMOVE_LAST && set->expected_votes > 0;
		return;
	}
	if (edit == EDIT_REMOVE_LAST || edit == EDIT_REMOVE_FIRST)
		vq_voter_remove(set, edit == EDIT_REMOVE_LAST ? last : first);
	if (edit == EDIT_ADD && set->count < VQ_NODES_MAX)
		vq_voter_set(set, last + 1, 1);
	if (edit == EDIT_MORE_VOTES)
		vq_voter_set(set, last, 3);
	if (edit == EDIT_PLAIN)
		set->flags = set->device_votes = set->tie_node = 0;
	set->expected_votes += vq_votes_sum(set) + set->device_votes - before;
	if (edit == EDIT_UNLIST) {
		set->expected_votes -= set->expected_votes > 0;
		set->count = 0;
	}
	if (set->tie_node != 0 && vq_voter_find(set, set->tie_node) == nullptr)
		set->tie_node = set->count > 0 ? set->voter[0].node_id : 0;
}

/* Adds the base file with this edit to the ring, and returns what stands for that file. */
static uint64_t
file_add(struct vq_ring *ring, const struct vq_voters *base, enum edit edit)
{
	struct vq_voters file = *base;

	set_edit(&file, edit);
	file.file = BASE_FILE + edit;
	vq_file_add(ring, &file);
	return file.file;
}

static void
record_make(struct vq_record *record, const struct vq_voters *base, enum history history,
    enum edit next)
{
	record->current = *base;
	if (history != HISTORY_NONE) {
		set_edit(&record->current, EDIT_REMOVE_LAST);
		record->current.epoch = history == HISTORY_FORCED ? vq_epoch_forced(0) : 1;
		record->current.flags |= history == HISTORY_FORCED ? VQ_FORCED : 0;
	}
	if (next != EDIT_NONE) {
		record->next = record->current;
		record->next.epoch++;
		set_edit(&record->next, next);
	}
}

static void
node_add(struct vq_ring *ring, uint32_t id, uint32_t votes, enum state state, uint64_t file)
{
	if (state == NODE_STOPPED || state == NODE_LEFT)
		vq_voter_set(&ring->ended, id, state == NODE_LEFT);
	if (state != NODE_MEMBER && state != NODE_BOUND && state != NODE_NO_DISK)
		return;
	ring->member[ring->count++] = (struct vq_member) { .node_id = id, .votes = votes,
	    .file = file, .flags = (USUAL | (state == NODE_BOUND ? VQ_INFO_BOUND : 0))
	    & ~(state == NODE_NO_DISK ? VQ_INFO_REMEMBERS : 0) };
}

static void
ring_finish(struct vq_ring *ring, const struct settings *s, enum circumstance circumstance)
{
	const bool has_started = circumstance == STARTED || circumstance == WAITING;

	ring->member[0].flags |= s->member_flags;
	ring->witness_file = s->has_witness_vote ? BASE_FILE : 0;
	ring->wait_for_all = circumstance == WAITING;
	ring->too_many_files = circumstance == FULL;
	if (circumstance == RAISED)
		ring->raised_votes = ring->record.current.expected_votes + 1;
	for (size_t i = 0; has_started && i < ring->count; i++)
		ring->member[i].flags &= ~VQ_INFO_WAITED;
}

/* --- all small rings --- */

static const uint32_t first_votes[] = { 1, 0, 2 };
static const enum edit next_edits[] = { EDIT_NONE, EDIT_REMOVE_FIRST, EDIT_ADD };

uint64_t
rings_small_count(uint32_t nodes)
{
	uint64_t count = COUNT(settings) * COUNT(first_votes) * COUNT(next_edits) * HISTORY_COUNT
	    * EDIT_COUNT * CIRCUMSTANCES;

	for (uint32_t i = 0; i < nodes; i++)
		count *= NODE_STATES;
	return count;
}

/* Takes the next digit from a number whose digits have different bases. */
static uint32_t
digit_take(uint64_t *number, uint64_t base)
{
	const uint32_t digit = (uint32_t) (*number % base);

	*number /= base;
	return digit;
}

void
rings_small(uint32_t nodes, uint64_t number, struct vq_ring *ret_ring)
{
	const struct settings *s = &settings[digit_take(&number, COUNT(settings))];
	const enum history history = digit_take(&number, HISTORY_COUNT);
	uint32_t votes[VQ_NODES_MAX] = { first_votes[digit_take(&number, COUNT(first_votes))] };
	struct vq_voters base;
	uint64_t file;

	*ret_ring = (struct vq_ring) { .count = 0 };
	for (uint32_t i = 1; i < nodes; i++)
		votes[i] = 1;
	set_make(&base, s, nodes, votes);
	record_make(&ret_ring->record, &base, history,
	    next_edits[digit_take(&number, COUNT(next_edits))]);
	file = file_add(ret_ring, &base, digit_take(&number, EDIT_COUNT));
	for (uint32_t id = 1; id <= nodes; id++)
		node_add(ret_ring, id, votes[id - 1], digit_take(&number, NODE_STATES), file);
	ring_finish(ret_ring, s, digit_take(&number, CIRCUMSTANCES));
}

/* --- random rings --- */

static uint32_t
below(struct prng *prng, uint64_t limit)
{
	return (uint32_t) prng_below(prng, limit);
}

/* Returns 0, which is the usual case, except once in `rarity` calls. */
static uint32_t
rarely(struct prng *prng, uint32_t rarity, uint64_t limit)
{
	return below(prng, rarity) == 0 ? below(prng, limit) : 0;
}

/* Changes the fields independently of each other, within the limits of the decoder. */
static void
set_disturb(struct prng *prng, struct vq_voters *set)
{
	set->flags ^= rarely(prng, 3, 2 * VQ_WITNESSED);
	set->tie_node ^= rarely(prng, 3, 8);
	set->device_votes ^= rarely(prng, 4, 4);
	set->epoch ^= rarely(prng, 4, 2);
	if (below(prng, 3) == 0)
		set->expected_votes = below(prng, 8) == 0 ? VQ_EXPECTED_MAX : below(prng, 12);
}

static void
ring_disturb(struct prng *prng, struct vq_ring *ring)
{
	set_disturb(prng, &ring->record.current);
	set_disturb(prng, &ring->record.next);
	for (size_t i = 0; i < ring->file_count; i++)
		set_disturb(prng, &ring->file[i]);
	for (size_t i = 0; i < ring->count; i++) {
		ring->member[i].flags ^= rarely(prng, 4, 1u << 16) & ~VQ_INFO_VERSION;
		ring->member[i].votes ^= rarely(prng, 8, 2);
		ring->member[i].removed = below(prng, 8) == 0;
	}
	ring->record.current.file ^= rarely(prng, 4, 4);
	ring->witness_file ^= rarely(prng, 4, 4);
	ring->least_votes = rarely(prng, 2, 5);
	ring->raised_votes = below(prng, 16) == 0 ? UINT32_MAX : rarely(prng, 4, 12);
}

void
rings_draw(uint64_t seed, struct vq_ring *ret_ring)
{
	struct prng prng = { seed };
	const struct settings *s = &settings[below(&prng, COUNT(settings))];
	const uint32_t nodes = 1 + below(&prng, below(&prng, 200) == 0 ? VQ_NODES_MAX - 1 : 8);
	const uint32_t unit = below(&prng, 50) == 0 ? VQ_NODE_VOTES_MAX / 3 - 1 : 1;
	const enum edit edit = below(&prng, 3) == 0 ? EDIT_NONE : below(&prng, EDIT_COUNT);
	const bool files_differ = below(&prng, 5) == 0;
	const enum state absence = below(&prng, 2) == 0 ? NODE_ABSENT : NODE_LEFT;
	const enum history history = rarely(&prng, 2, HISTORY_COUNT);
	uint32_t votes[VQ_NODES_MAX];
	struct vq_voters base;

	*ret_ring = (struct vq_ring) { .count = 0 };
	/* The last of these nodes is in no list, unless an edit adds it. */
	for (uint32_t i = 0; i <= nodes; i++)
		votes[i] = unit * (1 ^ rarely(&prng, 5, 4));
	set_make(&base, s, nodes, votes);
	record_make(&ret_ring->record, &base, history, rarely(&prng, 4, EDIT_COUNT));
	for (uint32_t id = 1; id <= nodes + 1; id++) {
		const bool is_absent = below(&prng, 10) < (id <= nodes ? 3 : 7);
		const enum state state = is_absent ? absence : rarely(&prng, 3, NODE_STATES);
		const enum edit own = files_differ ? below(&prng, EDIT_COUNT) : edit;
		const size_t index = ret_ring->count;

		node_add(ret_ring, id, votes[id - 1], state, file_add(ret_ring, &base, own));
		ret_ring->member[index].stale = files_differ && below(&prng, 2) == 0;
	}
	ring_finish(ret_ring, s, rarely(&prng, 3, CIRCUMSTANCES));
	if (below(&prng, 4) == 0)
		ring_disturb(&prng, ret_ring);
}

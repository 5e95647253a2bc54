/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_ring.h"

/* --- a new ring --- */

/* All members get these messages in the same order, so they choose the same one of two records that
 * are equally new. */
static void
record_offer(struct vq_ring *ring, struct vq_offers *offers, const struct vq_record *record,
    bool stored, bool first)
{
	if (!first && !vq_record_is_newer(record, stored, &ring->record, offers->is_stored))
		return;
	ring->record = *record;
	offers->is_stored = stored;
}

struct vq_member *
vq_ring_info(struct vq_ring *ring, struct vq_offers *offers, uint32_t node_id,
    const struct vq_message *info)
{
	record_offer(ring, offers, &info->record, /* stored= */ false, ring->count == 0);
	cs_assert(ring->count < VQ_NODES_MAX);
	offers->file_epoch[ring->count] = 0;
	ring->member[ring->count] = (struct vq_member) { .node_id = node_id, .votes = info->votes,
	    .flags = info->flags };
	return &ring->member[ring->count++];
}

/* Keeps the nodes that both lists have. */
static void
ended_intersect(struct vq_voters *ended, const struct vq_voters *other)
{
	for (size_t i = ended->count; i > 0; i--) {
		const struct vq_voter *voter = vq_voter_find(other, ended->voter[i - 1].node_id);

		if (voter == nullptr)
			vq_voter_remove(ended, ended->voter[i - 1].node_id);
		else
			ended->voter[i - 1].votes &= voter->votes;
	}
}

void
vq_ring_sets(struct vq_ring *ring, struct vq_offers *offers, uint32_t node_id,
    const struct vq_message *sets)
{
	const struct vq_voters *current = &sets->record.current;
	const struct vq_member *sender = vq_member_find(ring, node_id);
	bool remembers;
	size_t place;

	cs_assert(sender != nullptr);
	place = (size_t) (sender - ring->member);
	remembers = (sender->flags & VQ_INFO_REMEMBERS) != 0;
	record_offer(ring, offers, &sets->record, remembers, offers->sets_count == 0);
	if (offers->sets_count++ == 0)
		ring->ended = sets->ended;
	ended_intersect(&ring->ended, &sets->ended);
	/* A node that returns to a ring with quorum may have missed the end of its raised votes. */
	if (sets->expected_votes > ring->raised_votes
	    && ((sender->flags & VQ_INFO_SERVES) != 0 || !vq_any_has(ring, VQ_INFO_SERVES)))
		ring->raised_votes = sets->expected_votes;
	vq_file_add(ring, &sets->file);
	offers->file_epoch[place] = remembers && current->file == sets->file.file
	    ? current->epoch + 1 : 0;
	ring->member[place].file = sets->file.file;
	ring->member[place].stale = sets->stale;
	ring->member[place].raised_votes = sets->expected_votes;
}

void
vq_ring_localise(struct vq_ring *ring, const struct vq_settings *settings)
{
	ring->wait_for_all = settings->wait_for_all;
	ring->least_votes = settings->least_votes;
}

/* A file is stale if its node has used it for voters that others have replaced since.  Forced
 * voters were agreed upon with no other node, so they make no file stale. */
void
vq_ring_activate(struct vq_ring *ring, const struct vq_offers *offers,
    const struct vq_settings *settings)
{
	const struct vq_voters *current = &ring->record.current;

	vq_ring_localise(ring, settings);
	for (size_t i = 0; i < ring->count; i++) {
		struct vq_member *member = &ring->member[i];
		const uint64_t epoch = offers->file_epoch[i];

		member->stale = (member->stale || (epoch != 0 && epoch <= current->epoch))
		    && member->file != current->file && (current->flags & VQ_FORCED) == 0;
		if (member->raised_votes > ring->raised_votes)
			member->raised_votes = 0;
	}
}

/* --- changes --- */

void
vq_ring_flag(struct vq_ring *ring, uint32_t flags)
{
	for (size_t i = 0; i < ring->count; i++)
		ring->member[i].flags |= flags;
}

/* Do the members know all that a node must remember?  Where the voters change by themselves, only a
 * ring that may change them does. */
static bool
knows_all(const struct vq_ring *ring)
{
	const uint32_t flags = ring->record.current.flags;

	return (flags & VQ_FORCED) == 0
	    && ((flags & (VQ_TIE_MOVES | VQ_SHRINKS)) == 0 || vq_may_change(ring));
}

uint32_t
vq_ring_quorate(struct vq_ring *ring)
{
	const uint32_t flags = VQ_INFO_WAITED | (knows_all(ring) ? VQ_INFO_REMEMBERS : 0);

	vq_ring_flag(ring, flags);
	return flags;
}

void
vq_ring_raise(struct vq_ring *ring, uint32_t raised_votes)
{
	ring->raised_votes = raised_votes;
	for (size_t i = 0; i < ring->count; i++)
		ring->member[i].raised_votes = raised_votes;
}

/* Raised votes outlast the changes that only add votes or move the tie breaker. */
static bool
keeps_raised(const struct vq_ring *ring, const struct vq_voters *next)
{
	const struct vq_voters *current = &ring->record.current;

	return (next->flags & VQ_FORCED) == 0 && next->expected_votes < ring->raised_votes
	    && next->expected_votes >= current->expected_votes && !vq_voters_equal(next, current);
}

bool
vq_ring_missed_lowering(const struct vq_ring *ring, const struct vq_voters *newest)
{
	return newest->epoch > ring->record.current.epoch && !keeps_raised(ring, newest);
}

bool
vq_ring_replace(struct vq_ring *ring, const struct vq_voters *voters)
{
	const bool keeps = keeps_raised(ring, voters);

	cs_assert(voters->epoch > ring->record.current.epoch);	/* Q7 */
	if (!keeps)
		vq_ring_raise(ring, 0);
	for (size_t i = 0; i < ring->count; i++)
		ring->member[i].stale &= ring->member[i].file != voters->file;
	ring->record.current = *voters;
	ring->record.next = (struct vq_voters) { .epoch = 0 };
	return keeps;
}

/* --- a reload --- */

/* Version f4ec21d5 stored raised votes as a change of the voters. */
static bool
is_raised_file(const struct vq_voters *voters, const struct vq_voters *file)
{
	struct vq_voters lowered = *voters;

	lowered.expected_votes = file->expected_votes;
	return voters->expected_votes > file->expected_votes && vq_voters_equal(&lowered, file);
}

static bool
ends_with_reload(const struct vq_ring *ring, const struct vq_settings *settings,
    const struct vq_voters *voters)
{
	if ((voters->flags & VQ_FORCED) != 0 || vq_allows_two_sides(settings, voters))
		return true;
	return is_raised_file(voters, &settings->file) && !vq_any_has(ring, VQ_INFO_MASTER_WINS);
}

bool
vq_reload_keeps_votes(const struct vq_settings *before, const struct vq_settings *after,
    uint32_t node_id)
{
	return after->file.file == before->file.file
	    && vq_file_votes(after, node_id) == vq_file_votes(before, node_id);
}

void
vq_member_reload(struct vq_member *member, const struct vq_settings *settings, uint32_t votes)
{
	member->votes = votes;
	member->file = settings->file.file;
	member->stale = false;
	member->removed = vq_is_deleted(settings, member->node_id);
}

void
vq_ring_reload(struct vq_ring *ring, const struct vq_settings *settings)
{
	vq_ring_raise(ring, 0);
	ring->file_count = 0;
	ring->too_many_files = false;
	vq_file_add(ring, &settings->file);
	vq_ring_localise(ring, settings);
	if (ends_with_reload(ring, settings, &ring->record.current))
		ring->record.current.file = 0;
}

/* --- what a node keeps --- */

/* Remember the votes that an administrator gave to a node: the others may remove it from the
 * voters while it is absent. */
uint32_t
vq_votes_learned(const struct vq_settings *settings, const struct vq_voters *voters,
    uint32_t node_id, uint32_t votes)
{
	const struct vq_voter *own = vq_voter_find(voters, node_id);

	return own != nullptr && voters->file == settings->file.file && vq_is_storable(voters)
	    ? own->votes : votes;
}

/* Other voters of the same epoch come from nodes that got quorum apart from this one.  Its file is
 * older than they are too, so it must not declare their nodes to be off. */
bool
vq_file_is_stale(uint64_t file, bool was_stale, const struct vq_voters *current,
    const struct vq_voters *voters)
{
	const bool is_replaced = current != nullptr && current->file == file
	    && voters->epoch >= current->epoch && vq_is_storable(voters);

	return voters->file != file && (was_stale || is_replaced);
}

bool
vq_start_discards(const struct vq_settings *settings, const struct vq_record *stored)
{
	return stored->current.config == settings->file.config
	    && (vq_allows_two_sides(settings, &stored->current)
	    || vq_allows_two_sides(settings, &stored->next));
}

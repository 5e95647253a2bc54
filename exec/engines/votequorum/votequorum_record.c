/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The replicated record of the voters: which one is newer, and how ordered messages change it.
 */
#include <string.h>

#include "exec/engines/votequorum/votequorum_rules.h"

bool
vq_record_is_newer(const struct vq_record *a, bool a_is_stored, const struct vq_record *b,
    bool b_is_stored)
{
	/* An epoch has one result, so a ring that knows it needs no proposal of the same epoch. */
	if (a->current.epoch != b->current.epoch)
		return a->current.epoch > b->current.epoch;
	if (a->next.epoch != b->next.epoch)
		return a->next.epoch > b->next.epoch;
	if (a->next.ring_seq != b->next.ring_seq)
		return a->next.ring_seq > b->next.ring_seq;
	/* Files that differ: one that has had quorum counts, and the others remain proposals. */
	if (a_is_stored != b_is_stored)
		return a_is_stored;
	if (a->current.expected_votes != b->current.expected_votes)
		return a->current.expected_votes > b->current.expected_votes;
	return a->current.count > b->current.count;
}

bool
vq_voters_equal(const struct vq_voters *a, const struct vq_voters *b)
{
	return a->file == b->file && a->expected_votes == b->expected_votes
	    && a->device_votes == b->device_votes && a->flags == b->flags
	    && a->tie_node == b->tie_node && a->count == b->count
	    && memcmp(a->voter, b->voter, a->count * sizeof a->voter[0]) == 0;
}

bool
vq_next_set(struct vq_record *record, const struct vq_voters *next)
{
	if (next->epoch != record->current.epoch + 1)
		return false;
	if (record->next.epoch != 0
	    && (next->ring_seq <= record->next.ring_seq || !vq_voters_equal(&record->next, next)))
		return false;
	record->next = *next;
	return true;
}

uint64_t
vq_epoch_forced(uint64_t epoch)
{
	return ((epoch >> 32) + 1) << 32;
}

void
vq_file_add(struct vq_ring *ring, const struct vq_voters *file)
{
	for (size_t i = 0; i < ring->file_count; i++) {
		if (ring->file[i].file == file->file)
			return;
	}
	if (ring->file_count < VQ_FILES_MAX)
		ring->file[ring->file_count++] = *file;
	else
		ring->too_many_files = true;
}

/* A set of a forced epoch is still the forced one as long as it lacks a node. */
static bool
seems_forced(const struct vq_voters *voters, const struct vq_voters *file)
{
	bool lacks = voters->expected_votes < file->expected_votes;

	for (size_t i = 0; i < file->count; i++)
		lacks |= vq_voter_find(voters, file->voter[i].node_id) == nullptr;
	return lacks && voters->epoch >= vq_epoch_forced(0);
}

void
vq_voters_complete(struct vq_voters *voters, const struct vq_voters *file,
    const struct vq_record *known)
{
	const uint32_t sum = vq_votes_sum(voters);
	const uint32_t spare = voters->expected_votes > sum ? voters->expected_votes - sum : 0;
	const struct vq_voters *like = voters->config == known->current.config ? &known->current
	    : file;

	if (voters->epoch == known->next.epoch && voters->config == known->next.config)
		like = &known->next;
	else if (voters->epoch != like->epoch && voters->config == file->config)
		like = file;
	voters->file = voters->config == like->config ? like->file : voters->config;
	voters->device_votes = like->device_votes < spare ? like->device_votes : spare;
	voters->flags = like->flags;
	if (voters->epoch != like->epoch)
		voters->flags = (like->flags & ~VQ_FORCED)
		    | (seems_forced(voters, file) ? VQ_FORCED : 0);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Looks up the members of a ring, and compares their configuration files.
 */
#include "exec/engines/votequorum/votequorum_side.h"

const struct vq_member *
vq_member_find(const struct vq_ring *ring, uint32_t node_id)
{
	for (size_t i = 0; i < ring->count; i++) {
		if (ring->member[i].node_id == node_id)
			return &ring->member[i];
	}
	return nullptr;
}

bool
vq_any_has(const struct vq_ring *ring, uint32_t flag)
{
	for (size_t i = 0; i < ring->count; i++) {
		if ((ring->member[i].flags & flag) != 0)
			return true;
	}
	return false;
}

bool
vq_is_in_use(const struct vq_ring *ring, const struct vq_voters *file)
{
	for (size_t i = 0; i < ring->count; i++) {
		if (ring->member[i].file == file->file && !ring->member[i].stale)
			return true;
	}
	return false;
}

static bool
is_only_file(const struct vq_ring *ring, const struct vq_voters *file)
{
	for (size_t i = 0; i < ring->count; i++) {
		if (ring->member[i].file != file->file && !ring->member[i].stale)
			return false;
	}
	return vq_is_in_use(ring, file);
}

const struct vq_voters *
vq_file_common(const struct vq_ring *ring)
{
	for (size_t i = 0; i < ring->file_count; i++) {
		if (is_only_file(ring, &ring->file[i]))
			return &ring->file[i];
	}
	return nullptr;
}

bool
vq_is_proposal(const struct vq_ring *ring, const struct vq_voters *file)
{
	return file != nullptr && file->file != ring->record.current.file;
}

/* When the whole cluster starts, nodes that were removed from the voters are likely to start too,
 * so wait_for_all then uses the list of the file. */
const struct vq_voters *
vq_voters_awaited(const struct vq_ring *ring)
{
	const struct vq_voters *file = vq_file_common(ring);
	const bool may_list_more = file != nullptr && file->count > 0
	    && (file->flags & VQ_SHRINKS) != 0;

	return vq_is_proposal(ring, file) || may_list_more ? file : &ring->record.current;
}

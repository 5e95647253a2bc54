/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The voters on disk.  A node stores them from its first ring with quorum on, so that it still
 * respects them when its file was changed while it was off.  Forced voters are never stored.
 */
#include <errno.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/hash.h>
#include "exec/engines/votequorum/votequorum_engine.h"

#define FILE_NAME	"votequorum"
#define HEIRS_NAME	"votequorum.witness"
#define NO_NAME		UINT64_MAX
#define AGAIN_NS	SEC_NS

/* Begins to write the record, unless the disk has it.  Returns whether it has. */
static bool
is_stored(struct vq *vq)
{
	struct vq_disk *disk = &vq->disk;
	const struct vq_stored stored = { .cluster = vq->names_differ ? NO_NAME : disk->cluster,
	    .uuid = disk->uuid, .stale_file = vq->stale_file, .record = vq->ring.record };
	uint8_t data[VQ_STORED_BYTES_MAX];
	const size_t len = vq_stored_encode(&stored, data);

	if (disk->writing || vq->timer[VQ_TIMER_STORE] != 0)
		return false;
	if (len == disk->len && memcmp(data, disk->data, len) == 0)
		return true;
	memcpy(disk->data, data, len);
	disk->writing = vq->ops->keep(vq->host, FILE_NAME, data, len) == 0;
	disk->len = disk->writing ? len : 0;
	if (!disk->writing)
		vq_timer_set(vq, VQ_TIMER_STORE, vq_now_ns(vq) + AGAIN_NS);
	return false;
}

/* Nothing waits for this file.  If a write fails, the next record gets its turn. */
static void
heirs_store(struct vq *vq)
{
	uint8_t data[VQ_HEIRS_BYTES];

	if (!vq->claim.unstored || vq->disk.writing)
		return;
	vq_heirs_encode(&vq->claim.known, data);
	vq->disk.writing = vq->ops->keep(vq->host, HEIRS_NAME, data, sizeof data) == 0;
	vq->claim.unstored = false;
}

void
vq_store(struct vq *vq)
{
	const bool is_kept = !vq->remembers || !vq_is_storable(&vq->ring.record.current)
	    || is_stored(vq);

	if (is_kept && vq->confirm_due) {
		vq_unsent_add(vq, VQ_UNSENT_CONFIRM);
		vq->confirm_due = false;
	}
	heirs_store(vq);
}

void
vq_kept(void *instance, const char *name, int error)
{
	struct vq *vq = instance;
	struct vq_disk *disk = &vq->disk;

	disk->writing = false;
	if (strcmp(name, HEIRS_NAME) == 0) {
		vq_store(vq);
		return;
	}
	if (error < 0 && !disk->failed)
		vq->ops->log(vq->host, LOG_WARNING, "Changes of the votes are delayed, because "
		    "this node cannot store them in its state directory: %s", strerror(-error));
	if (error == 0 && disk->failed)
		vq->ops->log(vq->host, LOG_NOTICE, "This node can store changes of votes again.");
	disk->failed = error < 0;
	if (disk->failed) {
		disk->len = 0;
		vq_timer_set(vq, VQ_TIMER_STORE, vq_now_ns(vq) + AGAIN_NS);
	}
	vq_store(vq);
}

void
vq_file_judge(struct vq *vq, const struct vq_voters *voters)
{
	vq->stale_file = vq_file_is_stale(vq->settings.file.file,
	    vq->stale_file == vq->settings.file.file,
	    vq->remembers ? &vq->ring.record.current : nullptr, voters)
	    ? vq->settings.file.file : 0;
}

/* Debian's packages start the daemon as the only node of the cluster "debian", with the id 1.
 * Under another id this machine would wait for its former self.  A list that has shrunk to that
 * node has a later epoch. */
static bool
is_of_example(const struct vq *vq, const struct vq_stored *stored)
{
	const struct vq_voters *voters = &stored->record.current;
	const bool has_its_name = stored->cluster == hash_text("debian") && stored->uuid == 0;
	const bool has_its_node = voters->count == 1 && voters->voter[0].node_id == 1
	    && voters->expected_votes == 1;
	const bool is_unchanged = voters->epoch == 0 && stored->record.next.epoch == 0
	    && stored->stale_file == 0;

	return has_its_name && has_its_node && is_unchanged && vq->own_id != 1;
}

/* Format 1 has no identity of the cluster, so it counts only with the same votes in the file.  The
 * same tells a renamed cluster from another one, where there is no cluster_uuid. */
static bool
is_ours(const struct vq *vq, const struct vq_stored *stored)
{
	const uint64_t file = vq->settings.file.file;

	if (!stored->has_settings)
		return stored->config == vq->settings.file.config;
	if (is_of_example(vq, stored))
		return false;
	if (stored->uuid != 0 && vq->disk.uuid != 0)
		return stored->uuid == vq->disk.uuid;
	return stored->cluster == vq->disk.cluster || stored->record.current.file == file
	    || stored->record.next.file == file || stored->stale_file == file;
}

static void
voters_restore(struct vq *vq)
{
	struct vq_disk *disk = &vq->disk;
	const ssize_t len = vq->ops->kept_before(vq->host, FILE_NAME, disk->data,
	    sizeof disk->data);
	struct vq_stored stored;

	if (len == -ENOENT)
		return;
	if (len < 0 || vq_stored_decode(disk->data, (size_t) len, &stored) < 0) {
		vq->ops->log(vq->host, LOG_WARNING, "The votes in the state directory cannot be "
		    "read, so those of corosync.conf are used.");
		return;
	}
	if (!is_ours(vq, &stored)) {
		vq->ops->log(vq->host, LOG_NOTICE, "The votes in the state directory are ignored, "
		    "because they belong to another %s.",
		    stored.has_settings ? "cluster" : "configuration");
		return;
	}
	vq->renamed = vq->names_differ = stored.has_settings && stored.cluster != disk->cluster;
	if (!stored.has_settings) {
		vq_voters_complete(&stored.record.current, &vq->settings.file, &vq->ring.record);
		vq_voters_complete(&stored.record.next, &vq->settings.file, &vq->ring.record);
	}
	/* Only format 1 has such voters.  They would bind all nodes that this one meets. */
	if ((stored.record.current.flags & VQ_FORCED) != 0) {
		vq->ops->log(vq->host, LOG_NOTICE, "The votes in the state directory are ignored, "
		    "because they were forced. Forced quorum ends when the daemon restarts.");
		return;
	}
	if (vq_start_discards(&vq->settings, &stored.record)) {
		vq->ops->log(vq->host, LOG_WARNING, "quorum.expected_votes is so low that two "
		    "partitions can have quorum at once. It replaces the votes in the state "
		    "directory.");
		return;
	}
	vq->ring.record = stored.record;
	vq->stale_file = stored.stale_file;
	vq->remembers = true;
	disk->len = (size_t) len;
}

void
vq_restore(struct vq *vq)
{
	uint8_t data[VQ_HEIRS_BYTES];
	const ssize_t len = vq->ops->kept_before(vq->host, HEIRS_NAME, data, sizeof data);

	if (len > 0)
		(void) vq_heirs_decode(data, (size_t) len, &vq->claim.known);
	voters_restore(vq);
}

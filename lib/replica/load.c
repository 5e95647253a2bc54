/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads the journal of a store into a new core.
 */
#include <errno.h>

#include "lib/replica/store.h"

#define COMPACT_BYTES	(8u << 20)
#define PIECE_BYTES	(1u << 20)

struct loading {
	struct store_batch last;	/* kind 0: no batch has come */
	uint8_t state[CORE_STATE_BYTES_MAX];
	size_t state_len;
};

static int
piece_load(struct store *store, struct core *core, struct reader body)
{
	struct snapshot *snapshot = &core->restore;
	struct store_piece head;
	size_t len;

	if (!wire_get(&body, &head, sizeof head) || head.kind != STORE_PIECE
	    || head.total > store->journal.size || head.index > INT64_MAX / 2)
		return -EBADMSG;
	if (snapshot->data == NULL) {
		*snapshot = (struct snapshot) { .index = head.index, .total = head.total };
		if (head.total < SIZE_MAX / 2)
			snapshot->data = core->settings.snapshot_alloc((size_t) head.total);
		if (snapshot->data == NULL)
			return -ENOMEM;
		log_reset(&core->log, head.index);
	}
	len = (size_t) least(body.left, snapshot->total - snapshot->filled);
	memcpy(snapshot->data + snapshot->filled, body.at, len);
	snapshot->filled += len;
	store->base_bytes = store->journal.end;
	return 0;
}

static int
batch_load(struct loading *loading, struct core *core, struct reader body)
{
	struct store_batch *head = &loading->last;

	if (!wire_get(&body, head, sizeof *head) || head->kind != STORE_BATCH
	    || head->index < core->log.base || head->index > core->log.end
	    || head->state_bytes > least(body.left, sizeof loading->state))
		return -EBADMSG;
	if (head->state_bytes > 0) {
		loading->state_len = (size_t) head->state_bytes;
		memcpy(loading->state, body.at, loading->state_len);
		body.at += loading->state_len;
		body.left -= loading->state_len;
	}
	log_truncate(&core->log, head->index);
	if (!log_read(&core->log, body))
		return -ENOMEM;
	return head->commit >= core->log.base && head->commit <= core->log.end ? 0 : -EBADMSG;
}

static int
records_load(struct store *store, struct loading *loading, struct core *core)
{
	struct buffer record = { 0 };
	int result = journal_open(&store->journal, store->name);

	while (result == 0 && (result = journal_next(&store->journal, &record)) > 0) {
		const struct reader body = { record.data, record.len };

		result = loading->last.kind == 0 && record.data[0] == STORE_PIECE
		    ? piece_load(store, core, body) : batch_load(loading, core, body);
	}
	buffer_free(&record);
	return result;
}

/* A copy may be older than its original, and so may have forgotten promises. */
static int
core_load(struct store *store, struct core *core)
{
	const uint64_t new_id = core->settings.id;
	struct loading loading = { 0 };
	const int error = records_load(store, &loading, core);
	const bool has_snapshot = core->restore.data != NULL;

	core->restoring = has_snapshot ? RESTORE_DUE : RESTORE_NONE;
	if (error != 0 || (loading.last.kind == 0 && !has_snapshot))
		return error;
	core->commit = loading.last.commit;
	core->applied = core->log.base;
	core->disk.taken = core->log.end;
	if ((has_snapshot ? core->restore.filled != core->restore.total : core->log.end != 0)
	    || !core_state_read(core, (struct reader) { loading.state, loading.state_len }))
		return -EBADMSG;
	store->has_snapshot = has_snapshot;
	store->snapshot_index = core->log.base;
	store->end = core->log.end;
	store->nodeid = loading.last.nodeid;
	if (least(loading.last.birth, store->birth) != 0 && loading.last.birth != store->birth)
		core_renew(core, new_id);
	return 0;
}

static int
damage_set_aside(struct store *store, struct core *core)
{
	const struct files *files = store->journal.files;

	snapshot_drop(core, &core->restore);
	log_reset(&core->log, 0);
	core->restoring = RESTORE_NONE;
	core->commit = core->applied = core->disk.taken = store->base_bytes = 0;
	return files->rename(files->context, STORE_FILE, STORE_DAMAGED_FILE);
}

static int
journal_begin(struct store *store, uint64_t salt)
{
	const int error = journal_create(&store->next.journal, store->name, salt);

	store->journal = store->next.journal;
	return error != 0 ? error : journal_publish(&store->journal, STORE_FILE);
}

bool
store_open(struct store *store, const struct files *files, const char *name, uint64_t birth,
    struct core *core)
{
	uint64_t size;
	int error;

	*store = (struct store) { .name = name, .birth = birth, .compact_bytes = COMPACT_BYTES,
	    .piece_bytes = PIECE_BYTES, .serial = NEVER, .seal_ns = NEVER, .compact_index = NEVER,
	    .journal = { .files = files, .file = STORE_FILE },
	    .next.journal = { .files = files, .file = STORE_NEXT_FILE } };
	error = core_load(store, core);
	if (error == 0)
		(void) files->remove(files->context, STORE_NEXT_FILE);
	if (error == -ENOENT || (error == -EBADMSG && (error = damage_set_aside(store, core)) == 0))
		error = journal_begin(store, core->settings.id);
	store->used = files->size(files->context, STORE_USED_FILE, &size) == 0;
	core->disk.damaged = store->used && !store->has_snapshot;
	store->error = error;
	return error == 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads the journal of a store into a new core.
 */
#include <errno.h>

#include "lib/replica/disk/store.h"
#include "lib/replica/disk/suspect_files.h"

#define COMPACT_BYTES	(8u << 20)
#define PIECE_BYTES	(1u << 20)

struct loading {
	struct stored_replica stored;
	struct store_batch last;	/* kind 0: no batch has come */
	uint8_t state[CORE_STATE_BYTES_MAX], annex[CORE_STATE_BYTES_MAX];
	size_t state_len, annex_len;
	bool is_cut;			/* the journal is damaged behind the last record */
	bool takes_part;		/* of such a journal */
};

static int
piece_load(struct store *store, struct loading *loading, const struct core *core,
    struct reader body)
{
	struct snapshot *snapshot = &loading->stored.snapshot;
	struct store_piece head;
	size_t len;

	if (!wire_get(&body, &head, sizeof head) || head.kind != STORE_PIECE
	    || head.total > store->journal.size || head.index > INT64_MAX / 2)
		return -EBADMSG;
	if (snapshot->data == nullptr) {
		*snapshot = (struct snapshot) { .index = head.index, .total = head.total };
		if (head.total < SIZE_MAX / 2)
			snapshot->data = core->settings.snapshot_alloc((size_t) head.total);
		if (snapshot->data == nullptr)
			return -ENOMEM;
		log_reset(&loading->stored.log, head.index);
	}
	len = (size_t) least(body.left, snapshot->total - snapshot->filled);
	memcpy(snapshot->data + snapshot->filled, body.at, len);
	snapshot->filled += len;
	store->base_bytes = store->journal.end;
	return 0;
}

/* A directory of version 0.2.0 has none. */
static void
annex_load(struct loading *loading, struct reader body)
{
	struct wire_entry entry = {};

	while (wire_entry_get(&body, &entry) != nullptr)
		continue;
	loading->annex_len = entry.len == STORE_ANNEX_LEN && body.left <= sizeof loading->annex
	    ? body.left : 0;
	memcpy(loading->annex, body.at, loading->annex_len);
}

static int
batch_load(struct loading *loading, struct reader body)
{
	struct store_batch *head = &loading->last;
	struct log *log = &loading->stored.log;

	if (!wire_get(&body, head, sizeof *head) || head->kind != STORE_BATCH
	    || head->index < log->base || head->index > log->end
	    || head->state_bytes > least(body.left, sizeof loading->state))
		return -EBADMSG;
	if (head->state_bytes > 0) {
		loading->state_len = (size_t) head->state_bytes;
		memcpy(loading->state, body.at, loading->state_len);
		body.at += loading->state_len;
		body.left -= loading->state_len;
		annex_load(loading, body);
	}
	log_truncate(log, head->index);
	if (!log_read(log, body))
		return -ENOMEM;
	return head->commit >= log->base && head->commit <= log->end ? 0 : -EBADMSG;
}

static int
records_load(struct store *store, struct loading *loading, const struct core *core)
{
	struct buffer record = {};
	int result = 0, found = 0;

	while (result == 0 && (found = journal_next(&store->journal, &record)) > 0) {
		const struct reader body = { record.data, record.len };

		result = loading->last.kind == 0 && record.data[0] == STORE_PIECE
		    ? piece_load(store, loading, core, body) : batch_load(loading, body);
	}
	buffer_free(&record);
	loading->is_cut = result == 0 && found == -EBADMSG;
	return result != 0 || loading->is_cut ? result : found;
}

static int
loading_hand_over(struct store *store, struct loading *loading, struct core *core)
{
	struct stored_replica *stored = &loading->stored;
	const bool has_snapshot = stored->snapshot.data != nullptr;

	if (loading->last.kind == 0 && !has_snapshot)
		return 0;
	stored->commit = loading->last.commit;
	stored->state = (struct reader) { loading->state, loading->state_len };
	stored->annex = (struct reader) { loading->annex, loading->annex_len };
	if ((loading->is_cut && !loading->takes_part) || !core_on_load(core, stored))
		return -EBADMSG;
	store->has_snapshot = has_snapshot;
	store->snapshot_index = core->log.base;
	store->commit = core->commit;
	store->end = core->log.end;
	store->nodeid = loading->last.nodeid;
	return 0;
}

/* Loads the records of an open journal up to the first bad one.  An error leaves the core empty. */
static int
core_load(struct store *store, struct loading *loading, struct core *core)
{
	const struct snapshot *snapshot = &loading->stored.snapshot;
	int error = records_load(store, loading, core);

	if (error == 0)
		error = loading_hand_over(store, loading, core);
	if (snapshot->data != nullptr)
		core->settings.snapshot_free(snapshot->data, (size_t) snapshot->total);
	log_reset(&loading->stored.log, 0);
	return error;
}

/* A copy may be older than its original, and so may have forgotten promises. */
static int
store_load(struct store *store, struct core *core)
{
	const uint64_t new_id = core->settings.id;
	struct loading loading = {};
	int error = journal_open(&store->journal, store->name);

	if (error != 0 || (error = core_load(store, &loading, core)) != 0 || loading.is_cut)
		return error != 0 ? error : -EBADMSG;
	if (least(loading.last.birth, store->birth) != 0 && loading.last.birth != store->birth)
		core_renew(core, new_id);
	suspects_load(store->journal.files, core);
	if (store->journal.mended > 0 && store->has_snapshot)
		core_on_rot(core);
	return 0;
}

/* The replica may be running, so the size is read again after the marks, which it must cover. */
int
store_salvage(struct store *store, const struct files *files, const char *file, char *name,
    struct core *core, bool *ret_damaged)
{
	struct loading loading = { .takes_part = true };
	bool has_marks = false;
	int error;

	*store = (struct store) { .journal = { .files = files, .file = file } };
	if ((error = files->size(files->context, file, &store->journal.size)) == 0
	    && (error = journal_rewind(&store->journal, name)) == 0
	    && (error = files->size(files->context, file, &store->journal.size)) == 0) {
		has_marks = store->journal.synced != 0;
		error = core_load(store, &loading, core);
	}
	*ret_damaged = error == -EBADMSG || loading.is_cut || !has_marks;
	return error;
}

/* An earlier damaged file may have the only state, so it stays too. */
static int
damage_set_aside(struct store *store, const struct core *core)
{
	const struct files *files = store->journal.files;
	uint64_t size;
	int number = files->size(files->context, STORE_DAMAGED_FILE, &size);

	if (number == 0)
		number = kept_add(files, STORE_DAMAGED_FILE);
	if (number < 0 && number != -ENOENT)
		return number;
	if (number > 0)
		core_note(core, "The earlier " STORE_DAMAGED_FILE " is kept as %s.",
		    kept_name((unsigned int) number));
	store->base_bytes = 0;
	core_note(core, "The directory is damaged. Its file is kept as " STORE_DAMAGED_FILE
	    ", which corosync-replicatool inspect and salvage can read.");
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
	error = store_load(store, core);
	if (error == 0)
		(void) files->remove(files->context, STORE_NEXT_FILE);
	if (error == -ENOENT || (error == -EBADMSG && (error = damage_set_aside(store, core)) == 0))
		error = journal_begin(store, core->settings.id);
	store->used = files->size(files->context, STORE_USED_FILE, &size) == 0;
	core_on_directory(core, store->used);
	kept_look(store);
	core_on_kept(core, store->kept_number, store->kept_is_full);
	store->error = error;
	return error == 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides what goes into the journals, and writes it.
 */
#include <assert.h>
#include <errno.h>

#include "lib/replica/disk/store.h"

#define SEAL_NS			(100 * MS_NS)
#define COMPACT_AGAIN_NS	SEC_NS		/* after a snapshot has failed */
#define FAILURE_PAUSE_NS	(5 * SEC_NS)	/* after a failed write; it doubles 6 times */
#define LOG_PART		4		/* of the core's limit, because a start loads it */
#define KEPT_BYTES_MAX		(4u << 20)	/* of a buffer between two writes */

/* The log of the core does not continue the snapshot of the journal, or a start from it would meet
 * a command that was skipped. */
static bool
snapshot_is_needed(const struct store *store, const struct core *core)
{
	return core->disk.snapshot_due || (core->origin != 0 && !store->has_snapshot)
	    || core->disk.replaced;
}

static bool
log_is_long(const struct store *store, const struct core *core)
{
	const uint64_t limit = most(store->compact_bytes,
	    least(store->base_bytes, core->settings.log_bytes_max / LOG_PART));

	return store->journal.end - store->base_bytes > limit
	    && core->applied > store->snapshot_index;
}

/* False: none is due, or another replica has the turn. */
static bool
compaction_runs(const struct store *store, struct core *core, uint64_t now_ns)
{
	const bool is_wanted = core_wants_compaction(core, store->snapshot_index)
	    && store->has_snapshot;

	return core_compaction_claim(core,
	    now_ns >= store->compact_ns && (is_wanted || log_is_long(store, core)), now_ns);
}

/* The snapshot of the next journal.  One from a donor is written while it arrives. */
static const struct snapshot *
source_find(struct store *store, struct core *core, uint64_t now_ns)
{
	const bool needed = snapshot_is_needed(store, core);
	const bool runs = compaction_runs(store, core, now_ns);
	const struct snapshot *snapshot;

	if (core->disk.snapshot_due)
		return &core->restore;
	assert(core->failed == 0 || store->snapshot_index >= core->skipped);
	if (now_ns < store->compact_ns && !(needed && store->failure_count > 0))
		return nullptr;
	if (core->fetch.snapshot.data != nullptr && !needed)
		return &core->fetch.snapshot;
	if (!needed && !runs)
		return nullptr;
	store->compact_index = least(store->compact_index, core->applied);
	snapshot = core_snapshot_lend(core, store->compact_index, now_ns);
	if (core->offer.state == OFFER_FAILED) {
		store->compact_ns = now_ns + COMPACT_AGAIN_NS;
		store->failure_count = 0;
	}
	return snapshot != nullptr && snapshot->index >= core->log.base ? snapshot : nullptr;
}

static bool
next_is_due(const struct store *store, const struct core *core, const struct snapshot *source)
{
	if (source == nullptr)
		return store->next.serial != 0;
	return source != &core->fetch.snapshot || source->filled >= store->piece_bytes
	    + (source->serial == store->next.serial ? store->next.copied : 0);
}

static bool
core_has_news(const struct store *store, const struct core *core)
{
	return core->disk.serial != store->serial || core->disk.taken != store->end
	    || core->log.end != store->end;
}

/* A replica that returns shows by its `commit` that others have lost acknowledged commands. */
static bool
batch_is_due(const struct store *store, const struct core *core, uint64_t now_ns)
{
	return !snapshot_is_needed(store, core)
	    && (now_ns >= core->disk.rest_ns || core->disk.serial != store->serial)
	    && (core_has_news(store, core) || now_ns >= store->seal_ns
	    || (core->commit > store->commit && now_ns >= store->written_ns + SEAL_NS));
}

bool
store_is_due(struct store *store, struct core *core, uint64_t now_ns)
{
	return store->error == 0 && !core->stopped && (batch_is_due(store, core, now_ns)
	    || next_is_due(store, core, source_find(store, core, now_ns))
	    || now_ns >= store->upkeep.look_ns);
}

/* --- records ------------------------------------------------------------------------------- */

/* Returns the place of the `len` bytes behind the head; NULL: there is no memory. */
static uint8_t *
record_begin(struct store *store, struct buffer *record, const void *head, size_t head_len,
    size_t len)
{
	uint8_t *at = buffer_extend(record, JOURNAL_FRAME_BYTES + head_len + len);

	if (at != nullptr)
		return wire_put(at + JOURNAL_FRAME_BYTES, head, head_len);
	store->error = -ENOMEM;
	return nullptr;
}

static size_t
entry_size(const struct core *core, uint64_t index)
{
	return sizeof(struct wire_entry) + wire_padded(log_at(&core->log, index)->head.len);
}

static void
batch_make(struct store *store, const struct core *core, struct buffer *record, uint64_t index,
    uint64_t end, bool with_state)
{
	static const struct wire_entry annex_mark = { .len = STORE_ANNEX_LEN };
	uint8_t state[CORE_STATE_BYTES_MAX], annex[CORE_STATE_BYTES_MAX], *at;
	const size_t annex_len = with_state ? core_annex_write(core, annex) : 0;
	size_t len = with_state ? core_state_write(core, state) : 0;
	const struct store_batch head = { STORE_BATCH, index, least(core->commit, end),
	    store->birth, store->nodeid, len };

	assert(core->log.base <= index && index <= end && end <= core->log.end);
	for (uint64_t i = index; i < end; i++)
		len += entry_size(core, i);
	at = record_begin(store, record, &head, sizeof head,
	    len + (with_state ? sizeof annex_mark + annex_len : 0));
	if (at == nullptr)
		return;
	if (with_state)
		at = mempcpy(at, state, (size_t) head.state_bytes);
	for (uint64_t i = index; i < end; i++)
		at = wire_entry_put(at, &log_at(&core->log, i)->head, log_at(&core->log, i)->data);
	if (with_state)
		memcpy(wire_put(at, &annex_mark, sizeof annex_mark), annex, annex_len);
}

static void
piece_make(struct store *store, const struct snapshot *source, size_t len)
{
	const struct store_piece head = { STORE_PIECE, source->index, source->total };
	uint8_t *at = record_begin(store, &store->work.piece, &head, sizeof head, wire_padded(len));

	if (at != nullptr)
		memset(mempcpy(at, source->data + store->next.copied, len), 0,
		    wire_padded(len) - len);
	store->next.copied += len;
}

/* Committed entries never change, so they may go ahead.  The others go with the last batch. */
static void
tail_make(struct store *store, const struct core *core, uint64_t budget)
{
	const uint64_t index = store->next.index;

	for (size_t len = 0; store->next.index < core->commit && len < budget; store->next.index++)
		len += entry_size(core, store->next.index);
	store->work.publishes = store->next.index >= core->commit;
	batch_make(store, core, &store->work.tail, index,
	    store->work.publishes ? core->log.end : store->next.index, store->work.publishes);
}

/* The next journal grows faster than the present one, so it catches up. */
static void
next_take(struct store *store, struct core *core, const struct snapshot *source)
{
	const uint64_t budget = (store->piece_bytes + 2 * store->work.batch.len) & ~UINT64_C(7);
	const bool arrives = source == &core->fetch.snapshot;
	const uint64_t there = arrives ? source->filled & ~UINT64_C(7) : source->total;

	store->work.begins = source->serial != store->next.serial;
	if (store->work.begins) {
		store->next.serial = store->work.salt = source->serial;
		store->next.index = source->index;
		store->next.copied = 0;
	}
	if (store->work.begins || store->next.copied < there)
		piece_make(store, source, (size_t) least(there - store->next.copied, budget));
	if (!arrives && store->next.copied == source->total)
		tail_make(store, core, budget);
	if (!store->work.publishes)
		return;
	/* The present journal stays complete, in case the next one fails. */
	if (store->work.is_optional && store->work.batch.len == 0)
		batch_make(store, core, &store->work.batch, core->disk.taken, core->log.end, true);
	store->work.snapshot_index = source->index;
	if (!store->work.is_optional)
		store->snapshot_index = source->index;
	store->work.keeps = core->disk.keeps_journal && store->has_snapshot;
	assert(!store->work.keeps || !store->work.is_optional);
	store->has_snapshot = true;
	store->compact_index = NEVER;
	store->next.serial = 0;
	core_on_snapshot_taken(core);
}

bool
store_take(struct store *store, struct core *core, uint64_t now_ns)
{
	const struct snapshot *source;

	if (!store_is_due(store, core, now_ns))
		return false;
	if (core->status.nodeid != 0)
		store->nodeid = core->status.nodeid;
	if (batch_is_due(store, core, now_ns))
		batch_make(store, core, &store->work.batch, core->disk.taken, core->log.end,
		    core->disk.serial != store->serial);
	source = source_find(store, core, now_ns);
	store->work.is_optional = !snapshot_is_needed(store, core);
	store->work.drops = source == nullptr && store->next.serial != 0;
	if (source == nullptr)
		store->next.serial = 0;
	else if (next_is_due(store, core, source))
		next_take(store, core, source);
	if (store->work.batch.len > 0 || store->work.publishes) {
		store->seal_ns = core_has_news(store, core) ? now_ns + SEAL_NS : NEVER;
		store->serial = core->disk.serial;
		store->end = core->log.end;
		core_on_log_taken(core);
		store->commit = core->commit;
		store->written_ns = now_ns;
	}
	upkeep_take(store, now_ns);
	core_on_write_begin(core, now_ns);
	return true;
}

/* --- writing ------------------------------------------------------------------------------- */

static int
journal_keep(struct store *store)
{
	const int number = kept_add(store->journal.files, STORE_FILE);

	if (number < 0)
		return number;
	store->work.kept_number = (unsigned int) number;
	kept_look(store);
	return 0;
}

static int
next_write(struct store *store)
{
	struct journal *next = &store->next.journal;
	int error = store->work.begins ? journal_create(next, store->name, store->work.salt) : 0;

	if (error == 0 && store->work.piece.len > 0)
		error = journal_append(next, &store->work.piece);
	if (error == 0 && store->work.tail.len > 0)
		error = journal_append(next, &store->work.tail);
	if (error == 0 && store->work.keeps)
		error = journal_keep(store);
	if (error == 0 && store->work.publishes)
		error = journal_publish(next, STORE_FILE);
	if (strcmp(next->file, STORE_FILE) == 0) {
		store->journal = *next;
		store->base_bytes = next->end;
		next->file = STORE_NEXT_FILE;
	} else if (store->work.is_optional) {
		store->work.next_error = error;
		error = 0;
	}
	return error;
}

/* On a full disk the commands take the room of the next journal. */
static int
batch_append(struct store *store)
{
	const struct journal before = store->journal;
	const int error = journal_append(&store->journal, &store->work.batch);

	if ((error != -ENOSPC && error != -EDQUOT)
	    || before.files->remove(before.files->context, STORE_NEXT_FILE) != 0)
		return error;
	store->work.next_error = error;
	store->journal = before;
	return journal_append(&store->journal, &store->work.batch);
}

/* A sync that has failed is never repeated, because the next one would succeed without the data. */
void
store_write(struct store *store)
{
	const struct files *files = store->journal.files;
	int error = store->error != 0 ? store->error : upkeep_run(store);

	if (error == 0 && store->work.batch.len > 0 && (error = batch_append(store)) == 0)
		error = journal_sync(&store->journal);
	if (error == 0 && store->work.next_error == 0)
		error = next_write(store);
	if (error == 0 && store->has_snapshot && !store->used) {
		store->used = true;
		if ((error = files->write(files->context, STORE_USED_FILE, 0, "", 0)) == 0)
			error = files->sync(files->context, nullptr);
	}
	if (error != 0 || store->work.drops || store->work.next_error != 0)
		(void) files->remove(files->context, STORE_NEXT_FILE);
	store->error = error != 0 && files->check(files->context, STORE_FILE) == -ESTALE
	    ? -ESTALE : error;
}

static void
record_clear(struct buffer *record, bool keep)
{
	record->len = 0;
	if (!keep || record->room > KEPT_BYTES_MAX)
		buffer_free(record);
}

static void
next_done(struct store *store, struct core *core, uint64_t now_ns)
{
	if (store->work.next_error != 0) {
		store->next.serial = 0;
		store->compact_index = NEVER;
		store->compact_ns = now_ns + (FAILURE_PAUSE_NS << least(store->failure_count++, 6));
	} else if (store->work.publishes) {
		store->snapshot_index = store->work.snapshot_index;
		store->failure_count = 0;
	} else {
		return;
	}
	core_on_compaction_end(core, -store->work.next_error);
}

void
store_done(struct store *store, struct core *core, uint64_t now_ns)
{
	core_on_write_end(core);
	if (store->error == 0) {
		upkeep_done(store, core, now_ns);
		next_done(store, core, now_ns);
		core_on_kept(core, store->kept_number, store->kept_is_full);
	}
	if (store->error == 0 && store->work.keeps)
		core_note(core, "The replaced state is kept as %s in the directory, where "
		    "corosync-replicatool inspect and salvage can read it.",
		    kept_name(store->work.kept_number));
	if (store->error == 0 && (store->work.batch.len > 0 || store->work.publishes))
		core_synced(core, store->serial, store->end, now_ns);
	record_clear(&store->work.batch, true);
	record_clear(&store->work.piece, store->next.serial != 0);
	record_clear(&store->work.tail, store->next.serial != 0);
	store->work.begins = store->work.publishes = store->work.keeps = false;
	store->work.next_error = 0;
}

void
store_vanish(struct core *core)
{
	core_hold_for_backup(core, REPLICA_CAUSE_VANISHED, "The directory was deleted, moved or "
	    "covered, so this replica has left. Unless others have the state, keep it, and run");
}

void
store_close(struct store *store)
{
	buffer_free(&store->work.batch);
	buffer_free(&store->work.piece);
	buffer_free(&store->work.tail);
}

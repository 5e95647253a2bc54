/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What follows for the protocol from the reports of a store.  durable.c encodes the stored state.
 */
#include "lib/replica/core/parts.h"

/* --- loading ------------------------------------------------------------------------------- */

static bool
stored_is_whole(const struct stored_replica *stored)
{
	if (stored->snapshot.data == nullptr)
		return stored->log.end == 0;
	return stored->snapshot.filled == stored->snapshot.total;
}

bool
core_on_load(struct core *core, struct stored_replica *stored)
{
	assert(core->member_count == 0 && core->log.end == 0 && core->restore.data == nullptr);
	if (!stored_is_whole(stored) || !durable_read(core, stored))
		return false;
	assert(stored->log.base <= stored->commit && stored->commit <= stored->log.end);
	core->restore = stored->snapshot;
	core->restoring = core->restore.data != nullptr ? RESTORE_DUE : RESTORE_NONE;
	core->log = stored->log;
	core->commit = stored->commit;
	core->applied = core->log.base;
	core->disk.taken = core->disk.synced_end = core->log.end;
	/* The log has grown for as long as no compaction has worked. */
	core->settings.log_bytes_max += (size_t) least(core->log.bytes,
	    SIZE_MAX - core->settings.log_bytes_max);
	*stored = (struct stored_replica) {};
	return true;
}

void
core_on_directory(struct core *core, bool was_used)
{
	core->disk.damaged = was_used && core->origin == 0;
	core->disk.is_stand_in = !was_used;
}

/* After a crash the program gets the command only in a view, because the others may have skipped
 * it. */
void
core_on_suspects(struct core *core, const struct wire_suspect *crash,
    const struct wire_suspect *recorded)
{
	assert(core->member_count == 0 && core->applied == core->log.base);
	core->crash = *crash;
	core->recorded = *recorded;
	if (suspect_is_logged(core, crash))
		core->commit = least(core->commit, crash->position - 1);
	if (suspect_is_logged(core, recorded))
		core->commit = least(core->commit, recorded->position - 1);
	assert(core->applied <= core->commit);
}

void
core_on_salvage(struct core *core)
{
	assert(core->restoring == RESTORE_DUE);
	core_renew(core, core->run_id);
	core->disk.snapshot_due = true;
	core->restore.serial = core->run_id;
}

/* --- writing ------------------------------------------------------------------------------- */

void
core_state_touch(struct core *core)
{
	core->disk.serial++;
}

void
core_flush(struct core *core)
{
	core->disk.rest_ns = 0;
}

void
core_on_log_taken(struct core *core)
{
	assert(!core->disk.snapshot_due && !core->disk.replaced);
	core->disk.taken = core->log.end;
}

void
core_on_snapshot_taken(struct core *core)
{
	core->disk.snapshot_due = core->disk.replaced = core->disk.keeps_journal = false;
}

void
core_on_kept(struct core *core, unsigned int number, bool is_full)
{
	core->disk.kept_number = number;
	core->disk.kept_is_full = is_full;
}

void
core_on_write_begin(struct core *core, uint64_t now_ns)
{
	assert(core->disk.write_ns == 0);
	core->disk.write_ns = now_ns;
}

void
core_on_write_end(struct core *core)
{
	core->disk.write_ns = 0;
}

/* --- compaction ---------------------------------------------------------------------------- */

void
core_on_rot(struct core *core)
{
	core->disk.rotten = true;
}

bool
core_wants_compaction(struct core *core, uint64_t snapshot_index)
{
	return backlog_replay_is_long(core, snapshot_index) || core->disk.rotten;
}

/* A failed command may have left half of its change in the state. */
bool
core_compaction_claim(struct core *core, bool is_due, uint64_t now_ns)
{
	struct durability *disk = &core->disk;

	if (!is_due || core->failed != 0)
		disk->compaction = COMPACTION_NONE;
	else if (disk->compaction != COMPACTION_RUNS)
		disk->compaction = health_has_turn(core, true, now_ns) ? COMPACTION_RUNS
		    : COMPACTION_WAITS;
	return disk->compaction == COMPACTION_RUNS;
}

void
core_on_compaction_end(struct core *core, int error)
{
	struct durability *disk = &core->disk;

	disk->compaction_error = error;
	disk->compaction = COMPACTION_NONE;
	if (error != 0 || !disk->rotten)
		return;
	core_note(core, "The directory was damaged, and is being rewritten.");
	disk->rotten = false;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Looks after the directory while the replica runs: that it is still there, that its disk still
 * syncs, and that the journal still has what was written.
 */
#include <errno.h>

#include "lib/replica/disk/store.h"

#define LOOK_NS		SEC_NS
#define PROBE_NS	(4 * SEC_NS)	/* an idle replica syncs after so long */
#define PASS_PAUSE_NS	(10 * SEC_NS)
#define LOOK_BYTES	(256u << 10)

void
upkeep_take(struct store *store, uint64_t now_ns)
{
	struct upkeep *upkeep = &store->upkeep;

	if (upkeep->look_ns == 0 || store->work.publishes) {
		upkeep->reader.files = nullptr;
		upkeep->read_ns = now_ns + PASS_PAUSE_NS;
	}
	store->work.looks = now_ns >= upkeep->look_ns;
	store->work.probes = store->work.looks && now_ns >= store->written_ns + PROBE_NS;
	store->work.reads = store->work.looks && store->has_snapshot && now_ns >= upkeep->read_ns;
	if (store->work.looks)
		upkeep->look_ns = now_ns + LOOK_NS;
	if (store->work.probes)
		store->written_ns = now_ns;
}

/* The cache would hide what the disk has. */
static bool
pass_begin(struct store *store)
{
	struct journal *reader = &store->upkeep.reader;
	char name[REPLICA_NAME_MAX + 1];

	*reader = store->journal;
	reader->mended = 0;
	reader->files->uncache(reader->files->context, reader->file, reader->end);
	return journal_rewind(reader, name) == 0 && reader->salt == store->journal.salt;
}

/* False: the journal is damaged. */
static bool
pass_continue(struct store *store)
{
	const struct journal *journal = &store->journal;
	struct journal *reader = &store->upkeep.reader;
	const uint64_t start = reader->end;
	struct buffer record = {};
	int result = 1;

	reader->size = journal->size;
	while (result > 0 && reader->end < least(journal->end, start + LOOK_BYTES))
		result = journal_next(reader, &record);
	buffer_free(&record);
	store->upkeep.read_bytes = reader->end - start;
	return result == -ENOMEM || (result > 0 && reader->mended == 0
	    && (reader->end < journal->end || reader->sum == journal->sum));
}

int
upkeep_run(struct store *store)
{
	const struct files *files = store->journal.files;
	int error = store->work.looks ? files->check(files->context, store->journal.file) : 0;

	if (store->work.looks && store->kept_number != 0)
		kept_look(store);
	if (error == 0 && store->work.probes)
		error = journal_sync(&store->journal);
	if (error == 0 && store->work.reads)
		store->work.is_rotten =
		    !((store->upkeep.reader.files != nullptr || pass_begin(store))
		    && pass_continue(store));
	return error;
}

/* A large record takes the time of several looks. */
void
upkeep_done(struct store *store, struct core *core, uint64_t now_ns)
{
	struct upkeep *upkeep = &store->upkeep;

	if (!store->work.reads)
		return;
	if (store->work.is_rotten)
		core_on_rot(core);
	upkeep->read_ns = now_ns + (most(upkeep->read_bytes / LOOK_BYTES, 1) - 1) * LOOK_NS;
	if (store->work.is_rotten || upkeep->reader.end >= store->journal.end) {
		upkeep->reader.files = nullptr;
		upkeep->read_ns += PASS_PAUSE_NS;
	}
}

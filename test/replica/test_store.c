/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * test_store [SEEDS]: fuzzes the directory of a single replica that counts its commands.  Power
 * failures and one wrong bit must lose nothing, other damage must be noticed, and wrong records
 * with right checksums must not hurt the reader.  A disk that is too full for a compaction stops
 * nothing.  A state that a backup replaces, and each damaged file, stays.  A real directory is
 * sound for a reader while its replica writes.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "lib/replica/disk/directory.h"
#include "lib/replica/disk/store.h"
#include "test/replica/simdisk.h"

static struct simdisk disk;
static struct store store;
static struct core core;
static uint64_t seed, now_ns, count, acknowledged, full_count;
static size_t ballast_bytes;
static bool restores;

static void
require(bool holds, const char *text)
{
	if (holds)
		return;
	printf("not ok 1 - seed %lu: %s\n1..1\n", (unsigned long) seed, text);
	exit(1);
}

static void *
bytes_alloc(size_t bytes)
{
	return calloc(1, bytes + 1);
}

static void
bytes_free(void *data, size_t)
{
	free(data);
}

static void
core_prepare(void)
{
	core_init(&core, &(struct core_settings) { .id = now_ns += SEC_NS, .lease_ns = SEC_NS,
	    .piece_bytes = 64, .log_bytes_max = 1u << 20, .snapshot_alloc = bytes_alloc,
	    .snapshot_free = bytes_free, .durable = true });
}

static bool
replica_begin(uint64_t birth)
{
	core_prepare();
	count = 0;
	return store_open(&store, &disk.files, "test", birth, &core);
}

static void
replica_end(void)
{
	store_close(&store);
	core_free(&core);
}

static void
snapshot_make(void)
{
	const size_t len = sizeof count + ballast_bytes + (size_t) simdisk_below(&disk, 300);
	void *data = bytes_alloc(len);

	if (data != nullptr)
		memcpy(data, &count, sizeof count);
	core_snapshot_made(&core, data, len, now_ns);
}

static void
jobs_run(void)
{
	struct job job;

	while (core_job(&core, &job, now_ns)) {
		count += job.kind == JOB_APPLY && job.data != nullptr;
		if (job.kind == JOB_RESTORE)
			memcpy(&count, job.data, sizeof count);
		if (job.requested && job.outcome == REPLICA_APPLIED) {
			require(count > acknowledged, "An acknowledged command is lost.");
			acknowledged = count;
		}
		core_job_end(&core, &job, false);
		if (job.kind == JOB_SNAPSHOT)
			snapshot_make();
	}
}

/* The backup has a higher count than any state before it. */
static void
backup_restore(void)
{
	const uint64_t saved = acknowledged + 1000;
	void *data = bytes_alloc(sizeof saved);

	require(data != nullptr, "Memory.");
	memcpy(data, &saved, sizeof saved);
	require(core_replace(&core, data, sizeof saved) == CS_OK, "A backup is refused.");
}

static void
steps_run(uint64_t step_count)
{
	static uint8_t message[WIRE_BYTES_MAX];
	size_t len;

	for (uint64_t step = 0; step < step_count && store.error == 0; step++) {
		const bool writes = store_take(&store, &core, now_ns += 10 * MS_NS);

		(void) core_submit(&core, message, simdisk_below(&disk, 60), NEVER, nullptr);
		(void) core_tick(&core, now_ns);
		while ((len = core_output(&core, message, now_ns)) > 0)
			core_deliver(&core, 1, 1, message, len, now_ns);
		jobs_run();
		if (writes) {
			store_write(&store);
			store_done(&store, &core, now_ns);
		}
	}
}

static void
replica_run(void)
{
	store.compact_bytes = 1000;
	store.piece_bytes = 64 + ballast_bytes / 8;
	core_connected(&core, 1, 1, true);
	core_cluster(&core, true);
	core_members(&core, 1, now_ns);
	if (restores)
		backup_restore();
	steps_run(80);
}

/* Writes the journal again with a few wrong words, and with records that are cut or missing. */
static void
records_mutate(void)
{
	struct journal from = { .files = &disk.files, .file = STORE_FILE };
	struct journal to = { .files = &disk.files, .file = STORE_NEXT_FILE };
	struct buffer body = {}, record = {};

	require(journal_open(&from, "test") == 0 && journal_create(&to, "test", seed) == 0,
	    "The journal cannot be copied.");
	while (journal_next(&from, &body) > 0) {
		const size_t at = 8 * (size_t) simdisk_below(&disk, body.len / 8);
		const uint64_t kind = simdisk_below(&disk, 16);

		if (kind == 0)
			memset(body.data + at, (int) simdisk_below(&disk, 2) * 255, 8);
		body.data[at] ^= (uint8_t) (kind == 1 ? simdisk_below(&disk, 256) : 0);
		body.len = kind == 2 ? at + 8 : body.len;
		record.len = 0;
		require(buffer_extend(&record, JOURNAL_FRAME_BYTES + body.len) != nullptr,
		    "Memory.");
		memcpy(record.data + JOURNAL_FRAME_BYTES, body.data, body.len);
		if (kind != 3)
			(void) journal_append(&to, &record);
	}
	(void) journal_publish(&to, STORE_FILE);
	buffer_free(&body);
	buffer_free(&record);
}

/* The last life has no failure.  Before the others, sometimes only the process ends. */
static void
lives_run(void)
{
	for (int left = 6; left >= 0; left--) {
		const uint64_t before = acknowledged;

		disk.calls_left = left > 0 ? 1 + (long) simdisk_below(&disk, 120) : 0;
		if (replica_begin(1))
			replica_run();
		require(left > 0 || acknowledged > before, "The replica does not go on.");
		replica_end();
		disk.failed = false;
		if (simdisk_below(&disk, 3) != 0)
			simdisk_crash(&disk);
	}
}

/* Returns the end of the sound log. */
static uint64_t
salvage_try(bool *ret_damaged)
{
	char name[REPLICA_NAME_MAX + 1];
	uint64_t end = 0;
	int error;

	core_prepare();
	error = store_salvage(&store, &disk.files, STORE_FILE, name, &core, ret_damaged);
	require(error == 0 || error == -EBADMSG || error == -ENOENT || error == -EPROTO,
	    "A salvage fails.");
	if (error == 0) {
		require(core.commit <= core.log.end && core.log.base <= core.commit,
		    "A bad salvage.");
		end = core.log.end;
	}
	replica_end();
	return end;
}

/* Any bit may be wrong, also in the last write, which a power failure has left without a mark. */
static void
flip_try(void)
{
	bool damaged;
	const uint64_t end = salvage_try(&damaged);

	require(!damaged && end > 0, "A sound directory counts as damaged.");
	simdisk_flip(&disk, store.journal.end, (uint8_t) (1u << simdisk_below(&disk, 8)));
	require(replica_begin(1) && core.log.end == end && core.disk.rotten,
	    "A bit is not mended.");
	replica_run();
	require(!core.disk.rotten, "The file is not written anew.");
	replica_end();
	require(replica_begin(1) && !core.disk.rotten, "The new file is not sound.");
	replica_end();
}

/* The room is enough for all commands, but not for a second snapshot. */
static void
full_disk_try(void)
{
	const uint64_t before = acknowledged;

	require(replica_begin(1), "The directory cannot be used.");
	ballast_bytes = 30000;
	disk.room = store.journal.size + 20000 + simdisk_below(&disk, 9000);
	replica_run();
	require(store.error == 0 && acknowledged > before + 30, "A compaction stops the replica.");
	ballast_bytes = disk.room = 0;
	full_count += strstr(core.status.reason, "compacted: No space") != nullptr;
	replica_end();
	simdisk_crash(&disk);
	require(replica_begin(1), "The directory cannot be used after that.");
	replica_run();
	replica_end();
}

/* Returns the history of a sound file, or 0. */
static uint64_t
file_origin(const char *file, uint64_t *ret_end)
{
	char name[REPLICA_NAME_MAX + 1];
	uint64_t origin = 0;
	bool damaged;

	core_prepare();
	if (store_salvage(&store, &disk.files, file, name, &core, &damaged) == 0 && !damaged)
		origin = core.origin;
	*ret_end = core.log.end;
	replica_end();
	return origin;
}

/* The power fails at each call of a restore, until one gets through. */
static void
restore_try(void)
{
	uint64_t end, kept_end;
	const uint64_t origin = file_origin(STORE_FILE, &end);

	restores = true;
	for (long calls = 1; file_origin(STORE_FILE, &kept_end) == origin; calls++) {
		require(calls < 200 && kept_end >= end, "A restore loses the state, or hangs.");
		disk.calls_left = calls;
		if (replica_begin(1))
			replica_run();
		replica_end();
		simdisk_crash(&disk);
	}
	restores = false;
	require(file_origin(STORE_FILE, &kept_end) != 0, "A restore damages the directory.");
	require(file_origin(kept_name(1), &kept_end) == origin && kept_end >= end,
	    "The replaced state is not kept.");
	require(kept_find(&disk.files) == 1, "An interrupted restore leaves a second copy.");
}

/* Each start finds a file that is no journal.  Its size tells it from the others. */
static void
damages_try(void)
{
	static const uint8_t garbage[STORE_KEPT_MAX + 2];
	uint64_t size;

	simdisk_init(&disk, 1);
	for (unsigned int i = 1; i <= sizeof garbage; i++) {
		simdisk_unlink(&disk, STORE_FILE);
		require(disk.files.write(&disk, STORE_FILE, 0, garbage, i) == 0, "A write fails.");
		require(replica_begin(1) == (i < sizeof garbage), "The limit of copies is wrong.");
		replica_end();
	}
	require(store.error == -EMLINK, "The lack of a name is not reported.");
	for (unsigned int i = 1; i <= sizeof garbage; i++) {
		const char *file = i <= STORE_KEPT_MAX ? kept_name(i)
		    : i < sizeof garbage ? STORE_DAMAGED_FILE : STORE_FILE;

		require(disk.files.size(&disk, file, &size) == 0 && size == i,
		    "A damaged file is lost.");
	}
	simdisk_free(&disk);
}

static struct files reader_files;

static int
interleaved_size(void *context, const char *name, uint64_t *size)
{
	steps_run(simdisk_below(&disk, 6));
	return reader_files.size(context, name, size);
}

static int
interleaved_read(void *context, const char *name, uint64_t offset, void *data, size_t len)
{
	steps_run(simdisk_below(&disk, 6));
	return reader_files.read(context, name, offset, data, len);
}

static void
live_read(const char *path)
{
	static struct store read_store;
	static struct core read_core;
	const uint64_t commit = store.commit;
	char name[REPLICA_NAME_MAX + 1];
	struct directory reader;
	bool damaged;

	require(directory_peek(&reader, path) == 0, "The directory cannot be read.");
	reader_files = reader.files;
	reader.files.size = interleaved_size;
	reader.files.read = interleaved_read;
	core_init(&read_core, &core.settings);
	require(store_salvage(&read_store, &reader.files, STORE_FILE, name, &read_core,
	    &damaged) == 0 && !damaged, "The directory of a running replica counts as damaged.");
	require(read_core.log.end >= commit, "A reader misses committed commands.");
	core_free(&read_core);
	directory_close(&reader);
}

/* The replica appends and compacts between the system calls of the reader. */
static void
live_try(void)
{
	static const char *const names[] = { STORE_FILE, STORE_NEXT_FILE, STORE_USED_FILE,
	    DIRECTORY_LOCK_FILE };
	char path[] = "/dev/shm/test_store.XXXXXX";
	struct directory writer;

	simdisk_init(&disk, seed);
	acknowledged = count = 0;
	core_prepare();
	require(mkdtemp(path) != nullptr && directory_open(&writer, path) == 0
	    && store_open(&store, &writer.files, "test", 1, &core), "There is no directory.");
	replica_run();
	for (int i = 0; i < 200; i++)
		live_read(path);
	require(store.error == 0 && core.log.base > 1000, "A reader stops the replica.");
	replica_end();
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		(void) unlinkat(writer.fd, names[i], 0);
	directory_close(&writer);
	require(rmdir(path) == 0, "The directory has an unknown file.");
	simdisk_free(&disk);
}

int
main(int argc, char **argv)
{
	const uint64_t seeds = argc > 1 ? strtoul(argv[1], nullptr, 10) : 1000;
	bool damaged;

	for (seed = 1; seed <= seeds; seed++) {
		simdisk_init(&disk, seed);
		acknowledged = 0;
		lives_run();
		flip_try();
		if (seed % 4 == 0)
			full_disk_try();
		if (seed % 8 == 1)
			restore_try();
		require(replica_begin(2) && core.origin != 0 && core.settings.id == now_ns,
		    "A copy does not keep its state under a new id.");
		replica_end();
		if (seed % 2 == 0)
			simdisk_damage(&disk);
		else
			records_mutate();
		(void) salvage_try(&damaged);
		require(seed % 2 != 0 || damaged || store.journal.size == 0,
		    "A salvage misses damage.");
		for (int start = 0; start < 2; start++) {
			require(replica_begin(1), "A damaged directory cannot be used again.");
			require(seed % 2 != 0 || (core.disk.damaged && core.origin == 0),
			    "Damage is not noticed.");
			replica_end();
		}
		simdisk_free(&disk);
	}
	damages_try();
	live_try();
	require(full_count >= seeds / 8, "A full disk is not reported.");
	printf("ok 1 - %lu seeds\n1..1\n", (unsigned long) seeds);
	return 0;
}

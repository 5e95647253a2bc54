/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The thread that writes a replica's directory.  Beats and messages go on while it waits.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <unistd.h>

#include "lib/replica/driver/shell.h"

#define PATH_SHOWN_MAX	80u
#define JOBS_LOOK_NS	(10 * MS_NS)

static const char *
error_explain(int error)
{
	if (error == -EWOULDBLOCK)
		return "Another replica uses it";
	if (error == -EMLINK)
		return "It has too many copies of replaced states. Move " STORE_KEPT_PREFIX "* "
		    "away";
	if (error == -EXDEV)
		return "It belongs to replicas of another name, which corosync-replicatool inspect "
		    "shows";
	return error == -EPROTO ? "A later version has written it" : strerror(-error);
}

/* Of a long path the reason has only the end, which begins with a whole character. */
static void
disk_fail(struct replica *replica, int error)
{
	const char *path = replica->directory, *file = replica->disk.directory.denied;
	char advice[REASON_BYTES] = "";

	while (strnlen(path, PATH_SHOWN_MAX + 1) > PATH_SHOWN_MAX || (*path & 0xc0) == 0x80)
		path++;
	if (replica->core.stopped)
		return;
	if (error == -EACCES)
		(void) snprintf(advice, sizeof advice, " User %u must own %s%s.",
		    (unsigned int) geteuid(), file != nullptr ? "it and " : "it and its files",
		    file != nullptr ? file : "");
	core_fail(&replica->core, REPLICA_CAUSE_DISK, "The directory %s%s cannot be used: %s.%s",
	    path != replica->directory ? "..." : "", path, error_explain(error), advice);
}

/* A program that waits for its volume may have been filled by those whose volumes came first.
 * These then have all that it has. */
static bool
may_reopen(const struct replica *replica)
{
	const struct core *core = &replica->core;

	return core->origin == 0 || (core->settings.waits_if_lost && core->disk.is_stand_in
	    && core->disk.is_backed && replica->disk.finds_state);
}

static bool
path_has_state(const char *path)
{
	struct directory directory;
	uint64_t size;
	const bool has = directory_peek(&directory, path) == 0
	    && directory.files.size(&directory, STORE_USED_FILE, &size) == 0;

	directory_close(&directory);
	return has;
}

static bool
disk_turn(struct replica *replica)
{
	struct store *store = &replica->disk.store;

	if (!store_take(store, &replica->core, shell_now_ns(replica)))
		return false;
	(void) pthread_mutex_unlock(&replica->lock);
	store_write(store);
	if (store->error == -ESTALE)
		replica->disk.finds_state = path_has_state(replica->disk.directory.path);
	(void) pthread_mutex_lock(&replica->lock);
	store_done(store, &replica->core, shell_now_ns(replica));
	if (store->error == -ESTALE && may_reopen(replica))
		replica->disk.has_moved = true;
	else if (store->error == -ESTALE)
		store_vanish(&replica->core);
	else if (store->error != 0)
		disk_fail(replica, store->error);
	/* The replica has forgotten nothing, although its lock file is a new one. */
	if (store->birth != replica->disk.directory.birth)
		core_state_touch(&replica->core);
	store->birth = replica->disk.directory.birth;
	shell_settle(replica);
	return true;
}

static void
disk_sleep(struct replica *replica)
{
	struct writer *disk = &replica->disk;
	const uint64_t now_ns = shell_now_ns(replica);

	/* The store may have asked for a snapshot. */
	shell_announce(replica);
	disk->sleeps = true;
	shell_wait(replica, &disk->wake, least(most(disk->store.upkeep.look_ns, now_ns) - now_ns,
	    disk->store.seal_ns > now_ns ? disk->store.seal_ns - now_ns : NEVER));
	disk->sleeps = false;
}

/* A close waits for that callback or thread anyway. */
static bool
snapshot_is_coming(const struct core *core)
{
	const bool is_awaited = core->disk.compaction == COMPACTION_RUNS || core->disk.replaced;

	return is_awaited && !core->stopped && (core->offer.in_callback || core->offer.is_pinned);
}

/* Otherwise a program that is restarted often would never get its snapshot stored. */
static void
disk_finish(struct replica *replica)
{
	while (shell_now_ns(replica) < replica->core.close.deadline_ns) {
		if (disk_turn(replica))
			continue;
		if (!snapshot_is_coming(&replica->core))
			return;
		shell_wait(replica, &replica->ended, JOBS_LOOK_NS);
	}
}

/* At the end one turn writes what is left, and another one seals it. */
static void *
disk_run(void *argument)
{
	struct replica *replica = argument;
	struct writer *disk = &replica->disk;

	(void) pthread_mutex_lock(&replica->lock);
	while (!replica->closed && !replica->core.stopped && !disk->has_moved)
		if (!disk_turn(replica))
			disk_sleep(replica);
	core_flush(&replica->core);
	disk_finish(replica);
	(void) disk_turn(replica);
	disk->store.seal_ns = 0;
	(void) disk_turn(replica);
	store_close(&disk->store);
	directory_close(&disk->directory);
	disk->runs = false;
	(void) pthread_cond_broadcast(&replica->ended);
	(void) pthread_mutex_unlock(&replica->lock);
	shell_put(replica);
	return nullptr;
}

void
disk_wake(struct replica *replica, uint64_t now_ns)
{
	struct writer *disk = &replica->disk;

	if (disk->sleeps && (replica->closed || replica->core.stopped
	    || store_is_due(&disk->store, &replica->core, now_ns))) {
		disk->sleeps = false;
		(void) pthread_cond_signal(&disk->wake);
	}
}

/* The program may change its working directory later. */
static const char *
path_find(struct writer *disk, const char *path)
{
	char *here = disk->path == nullptr && path[0] != '/' ? get_current_dir_name() : nullptr;

	if (here != nullptr && asprintf(&disk->path, "%s/%s", here, path) < 0)
		disk->path = nullptr;
	free(here);
	return disk->path != nullptr ? disk->path : path;
}

static int
disk_load(struct replica *replica, struct core *core)
{
	struct writer *disk = &replica->disk;
	const int error = directory_open(&disk->directory, path_find(disk, replica->directory));

	disk->new_id = core->settings.id;
	if (error == 0 && !store_open(&disk->store, &disk->directory.files, replica->name,
	    disk->directory.birth, core))
		return disk->store.error;
	disk->nodeid = disk->store.nodeid;
	return error;
}

static void
disk_begin(struct replica *replica, int error)
{
	struct writer *disk = &replica->disk;

	disk->has_moved = disk->is_placed = false;
	disk->runs = error == 0 && process_thread_start(disk_run, replica);
	if (disk->runs) {
		crash_prepare(replica);
		(void) __atomic_add_fetch(&replica->users, 1, __ATOMIC_RELAXED);
		return;
	}
	directory_close(&disk->directory);
	disk_fail(replica, error != 0 ? error : -ENOMEM);
}

void
disk_start(struct replica *replica)
{
	SAM_SUSPEND;

	disk_begin(replica, disk_load(replica, &replica->core));
}

/* The program goes on while the directory is read. */
void
disk_reopen(struct replica *replica)
{
	struct core_settings settings = replica->core.settings;
	struct core *loaded = may_reopen(replica) ? malloc(sizeof *loaded) : nullptr;
	int error;

	if (loaded == nullptr || getrandom(&settings.id, sizeof settings.id, 0) < 0) {
		free(loaded);
		store_vanish(&replica->core);
		return;
	}
	core_note(&replica->core, "The path now leads to another directory, which the replica "
	    "reads instead. The earlier directory stays at position %" PRIu64 ".",
	    replica->core.commit);
	settings.note = nullptr;
	core_init(loaded, &settings);
	(void) pthread_mutex_unlock(&replica->lock);
	error = disk_load(replica, loaded);
	(void) pthread_mutex_lock(&replica->lock);
	while (replica->in_jobs)
		shell_wait(replica, &replica->ended, JOBS_LOOK_NS);
	core_reload(&replica->core, loaded);
	free(loaded);
	disk_begin(replica, error);
}

/* A directory on another node is a copy too, for example in the clone of a virtual machine. */
void
disk_place(struct replica *replica, uint32_t nodeid)
{
	struct writer *disk = &replica->disk;

	if (!disk->is_placed && disk->nodeid != 0 && disk->nodeid != nodeid)
		core_renew(&replica->core, disk->new_id);
	disk->is_placed = true;
}

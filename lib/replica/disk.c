/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The thread that writes a replica's directory.  Beats and messages go on while it waits.
 */
#include <errno.h>
#include <stdlib.h>

#include "lib/replica/shell.h"

#define PATH_SHOWN_MAX	80u

static const char *
error_explain(int error)
{
	if (error == -EWOULDBLOCK)
		return "Another replica uses it";
	if (error == -EXDEV)
		return "It belongs to replicas of another name";
	return error == -EPROTO ? "A later version has written it" : strerror(-error);
}

/* Of a long path the reason has only the end, which begins with a whole character. */
static void
disk_fail(struct replica *replica, int error)
{
	const char *path = replica->directory;

	while (strnlen(path, PATH_SHOWN_MAX + 1) > PATH_SHOWN_MAX || (*path & 0xc0) == 0x80)
		path++;
	if (replica->core.stopped)
		return;
	core_stop(&replica->core, "The directory %s%s cannot be used: %s.",
	    path != replica->directory ? "..." : "", path, error_explain(error));
	replica->core.status.cause = REPLICA_CAUSE_DISK;
}

static bool
disk_turn(struct replica *replica)
{
	struct store *store = &replica->disk.store;

	if (!store_take(store, &replica->core, shell_now_ns(replica)))
		return false;
	(void) pthread_mutex_unlock(&replica->lock);
	store_write(store);
	(void) pthread_mutex_lock(&replica->lock);
	store_done(store, &replica->core, shell_now_ns(replica));
	if (store->error != 0)
		disk_fail(replica, store->error);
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
	shell_wait(replica, &disk->wake,
	    least(disk->store.seal_ns > now_ns ? disk->store.seal_ns - now_ns : NEVER, SEC_NS));
	disk->sleeps = false;
}

/* At the end one turn writes what is left, and another one seals it. */
static void *
disk_run(void *argument)
{
	struct replica *replica = argument;
	struct writer *disk = &replica->disk;

	(void) pthread_mutex_lock(&replica->lock);
	while (!replica->closed && !replica->core.stopped)
		if (!disk_turn(replica))
			disk_sleep(replica);
	replica->core.disk.rest_ns = 0;
	(void) disk_turn(replica);
	disk->store.seal_ns = 0;
	(void) disk_turn(replica);
	store_close(&disk->store);
	directory_close(&disk->directory);
	disk->runs = false;
	(void) pthread_cond_broadcast(&replica->ended);
	(void) pthread_mutex_unlock(&replica->lock);
	shell_put(replica);
	return NULL;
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

void
disk_start(struct replica *replica)
{
	struct writer *disk = &replica->disk;
	int error = directory_open(&disk->directory, replica->directory);

	disk->new_id = replica->core.settings.id;
	if (error == 0 && !store_open(&disk->store, &disk->directory.files, replica->name,
	    disk->directory.birth, &replica->core))
		error = disk->store.error;
	disk->runs = error == 0 && shell_thread_start(disk_run, replica);
	if (disk->runs) {
		(void) __atomic_add_fetch(&replica->users, 1, __ATOMIC_RELAXED);
		return;
	}
	directory_close(&disk->directory);
	disk_fail(replica, error != 0 ? error : -ENOMEM);
}

/* A directory on another node is a copy too, for example in the clone of a virtual machine. */
void
disk_place(struct replica *replica, uint32_t nodeid)
{
	const struct writer *disk = &replica->disk;

	if (replica->core.status.nodeid == 0 && disk->store.nodeid != 0
	    && disk->store.nodeid != nodeid)
		core_renew(&replica->core, disk->new_id);
}

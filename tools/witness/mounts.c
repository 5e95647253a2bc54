/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 *
 * A request to a mount that hangs never learns that the path leads to a new mount.  So a thread of
 * the child watches the mounts, and hangs up on the daemon, which then starts a new child.  Storage
 * that is only slow keeps its child, and children that cannot be killed do not pile up.
 */
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <corosync/util/hash.h>
#include "exec/base/witness_path.h"
#include "tools/witness/tool.h"

#define STUCK_MS	1000

static char watched[WITNESS_PATH_BYTES];
static FILE *table;			/* NULL: nothing is watched yet */
static uint64_t table_hash;
static atomic_uint steps;		/* odd while the child works on a request */
static atomic_uint changes;		/* of the mounts above the path */
static atomic_uint followed;		/* so many of them came before the path was looked up */

static bool
is_above(const char *mount_point)
{
	const size_t len = strlen(mount_point);

	return strncmp(watched, mount_point, len) == 0
	    && (len == 1 || watched[len] == '/' || watched[len] == '\0');
}

/* Stands for the mounts on the way to the path.  This touches none of them. */
static uint64_t
table_read(void)
{
	char *line = nullptr, id[16], mount_point[WITNESS_PATH_BYTES + 1];
	uint64_t hash = 0;
	size_t size = 0;

	rewind(table);
	while (getline(&line, &size, table) > 0) {
		if (sscanf(line, "%15s %*s %*s %*s %256s", id, mount_point) != 2)
			continue;
		if (is_above(mount_point))
			hash += hash_text(id);
	}
	free(line);
	return hash;
}

/* Returns after STUCK_MS, or later if all changes have been followed. */
static void
table_await(void)
{
	struct pollfd change = { .fd = fileno(table), .events = POLLPRI };
	const uint64_t before = table_hash;

	if (changes == followed)
		(void) poll(&change, 1, -1);
	else
		(void) poll(nullptr, 0, STUCK_MS);
	table_hash = table_read();
	if (table_hash != before)
		changes++;
}

static void *
watch(void *argument)
{
	bool is_stuck = false;

	while (!is_stuck) {
		const bool was_behind = changes != followed;
		const unsigned int step = steps;

		table_await();
		is_stuck = was_behind && step % 2 == 1 && step == steps;
	}
	/* A closed descriptor could become that of the witness, and would then get the answer. */
	(void) dup2(STDIN_FILENO, STDOUT_FILENO);
	return argument;
}

/* Without /proc or a thread, the child works as well, but is not replaced. */
static void
watch_start(const char *path)
{
	pthread_t thread;

	(void) snprintf(watched, sizeof watched, "%s", path);
	table = fopen("/proc/self/mountinfo", "re");
	if (table == nullptr)
		return;
	table_hash = table_read();
	/* The thread inherits the mask, and must not take the signal during a write. */
	writer_shield(true);
	if (pthread_create(&thread, nullptr, watch, nullptr) == 0)
		(void) pthread_detach(thread);
	writer_shield(false);
}

unsigned int
mounts_request_begin(const char *path)
{
	if (table == nullptr)
		watch_start(path);
	steps++;
	return changes;
}

void
mounts_request_end(unsigned int changes_before, bool has_looked_up)
{
	if (has_looked_up)
		followed = changes_before;
	steps++;
}

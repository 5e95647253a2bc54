/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What engines keep on disk, a few bytes each.  All accepted data is written, also when its engine
 * or the daemon ends meanwhile.
 */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/services/engines_internal.h"
#include "exec/os/state_file.h"
#include "exec/os/work.h"

#define NAME_BYTES	64u

struct keeping {
	struct work_job job;
	const char *dir;
	char name[NAME_BYTES];
	uint8_t data[CS_ENGINE_KEEP_MAX];
	size_t len;
	int error;
};

static struct work_queue queue = { .threads_max = 1, .stays = true, .finish_ms = UINT_MAX };

/* Engines must not use hidden names, nor the names of the daemon's own files: ring numbers, flight
 * records and their copy. */
static bool
name_is_valid(const char *name)
{
	size_t len = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789._-");

	return len > 0 && len < NAME_BYTES && name[len] == '\0' && name[0] != '.'
	    && strncmp(name, "ring", 4) != 0 && strncmp(name, "flight", 6) != 0
	    && strncmp(name, "fdata", 5) != 0;
}

static void
keeping_write(void *job)
{
	struct keeping *k = job;

	k->error = state_file_write(k->dir, k->name, k->data, k->len, true);
}

static void
keeping_done(void *owner, void *job)
{
	const struct keeping *k = job;
	struct cs_host *host = owner;

	if (host->engine.kept != nullptr)
		host->engine.kept(host->instance, k->name, k->error);
	engines_report(host->set);
	host->set->config.turned(host->set->config.host);
}

void
host_keep_forget(const struct cs_host *host)
{
	work_abandon(host);
}

int
host_keep(struct cs_host *host, const char *name, const void *data, size_t len)
{
	struct keeping *k = nullptr;

	if (!name_is_valid(name) || len == 0 || len > CS_ENGINE_KEEP_MAX)
		return -EINVAL;
	while ((k = work_next(&queue, k)) != nullptr)
		if (k->job.owner == host)
			return -EBUSY;
	k = calloc(1, sizeof *k);
	if (k == nullptr)
		return -ENOMEM;
	k->job = (struct work_job) { .run = keeping_write, .done = keeping_done, .release = free,
	    .owner = host };
	k->dir = host->set->config.state_dir;
	(void) snprintf(k->name, sizeof k->name, "%s", name);
	memcpy(k->data, data, len);
	k->len = len;
	return work_add(&queue, &k->job);
}

ssize_t
host_kept_before(struct cs_host *host, const char *name, void *data, size_t size)
{
	char path[STATE_PATH_MAX + NAME_BYTES];
	ssize_t len = -ENOENT;

	if (!name_is_valid(name))
		return -EINVAL;
	/* What the engine kept before it was unloaded may not be on the disk yet. */
	for (const struct keeping *k = nullptr; (k = work_next(&queue, k)) != nullptr;) {
		if (strcmp(k->name, name) != 0)
			continue;
		len = (ssize_t) (k->len < size ? k->len : size);
		memcpy(data, k->data, (size_t) len);
	}
	if (len >= 0)
		return len;
	(void) snprintf(path, sizeof path, "%s/%s", host->set->config.state_dir, name);
	return state_file_read(path, data, size);
}

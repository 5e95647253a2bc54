/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The watched time and the silences of that time are written together, so a crash loses both or
 * neither.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <corosync/util/units.h>
#include "exec/log/log.h"
#include "exec/os/state_file.h"
#include "exec/os/work.h"
#include "exec/state/silences_file.h"

#define NAME		"ring-silences"		/* Engines cannot use such a name. */
#define USUAL_MS	UINT64_C(3600000)	/* of watching between two writes */
#define LAST_MS		UINT64_C(60000)		/* less is not worth a write at the end */
#define APART_NS	(10 * SEC_NS)		/* between two writes, on average */
#define BURST		4u

struct silences_write {
	struct work_job job;
	bool runs;
	int error;
	uint8_t data[SILENCES_BYTES];
};

static struct work_queue queue = { .threads_max = 1, .finish_ms = 1000 };

static struct {
	const char *dir;
	struct silences table;
	struct silences_write usual, last;
	uint64_t full_ns;	/* from then on a whole burst may be written again */
	int error;		/* of the last write */
} disk;

struct silences *
silences_file_open(const char *dir)
{
	char path[STATE_PATH_MAX + 64];
	uint8_t data[SILENCES_BYTES + 1];
	ssize_t n;

	disk.dir = dir;
	(void) snprintf(path, sizeof path, "%s/" NAME, dir);
	n = state_file_read(path, data, sizeof data);
	/* Another line of the log reports a state directory that cannot be used. */
	if (n == -ENOENT || n == -ENOTDIR || n == -EACCES
	    || (n >= 0 && silences_decode(data, (size_t) n, &disk.table)))
		return &disk.table;
	log_line(LOG_SUBSYS_STATE, LOG_WARNING, "%s is damaged or has another format.  Only the "
	    "statistics of how long nodes were unresponsive are lost.", path);
	silences_clear(&disk.table);
	return &disk.table;
}

void
silences_file_own(uint64_t owner)
{
	if (disk.table.owner != 0 && disk.table.owner != owner) {
		log_line(LOG_SUBSYS_STATE, LOG_NOTICE, "%s/" NAME " belongs to another node id or "
		    "cluster name.  The statistics of how long nodes were unresponsive are reset.",
		    disk.dir);
		silences_clear(&disk.table);
	}
	disk.table.owner = owner;
}

static void
write_run(void *job)
{
	struct silences_write *w = job;

	w->error = state_file_write(disk.dir, NAME, w->data, sizeof w->data, /* durable= */ true);
}

/* The next write repeats one that has failed. */
static void
write_release(void *job)
{
	struct silences_write *w = job;

	if (w->error < 0 && disk.error == 0)
		log_line(LOG_SUBSYS_STATE, LOG_NOTICE, "%s/" NAME " cannot be written: %s.  A "
		    "restart would lose the latest statistics of how long nodes were unresponsive.",
		    disk.dir, strerror(-w->error));
	disk.error = w->error;
	w->runs = false;
}

static void
write_begin(struct silences_write *w)
{
	*w = (struct silences_write) { .job = { .run = write_run, .release = write_release },
	    .runs = true, .error = -EAGAIN };
	silences_encode(&disk.table, w->data);
	disk.table.unsaved_ms = 0;
	disk.table.is_urgent = false;
	(void) work_add(&queue, &w->job);
}

void
silences_file_look(uint64_t now_ns)
{
	if (disk.usual.runs || disk.full_ns > now_ns + (BURST - 1) * APART_NS
	    || !(disk.table.is_urgent || disk.table.unsaved_ms >= USUAL_MS))
		return;
	disk.full_ns = (disk.full_ns > now_ns ? disk.full_ns : now_ns) + APART_NS;
	write_begin(&disk.usual);
}

void
silences_file_end(void)
{
	if (disk.table.is_urgent || disk.table.unsaved_ms >= LAST_MS || disk.error < 0)
		write_begin(&disk.last);
}

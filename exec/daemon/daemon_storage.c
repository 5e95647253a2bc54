/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The ring's number on disk: opened at the start, and what the log says when the disk fails.  The
 * ring runs without it.
 */
#include <errno.h>
#include <string.h>
#include <time.h>

#include "exec/daemon/daemon.h"
#include "exec/log/log.h"
#include "exec/ring/shell.h"
#include "exec/state/silences_file.h"
#include "exec/state/state.h"
#include "exec/state/storage.h"

/* How numbers stay unique without what the disk should know. */
#define FROM_CLOCK	"Ring ids continue from the system clock, so none is used twice."

void
daemon_on_storage(void *host, int error)
{
	const struct daemon *d = host;

	if (error == -EINPROGRESS)
		log_line(LOG_SUBSYS_STATE, LOG_WARNING, "Writing the ring id to %s has taken more "
		    "than %u s: the disk is slow or hangs.  Meanwhile this node cannot join a new "
		    "membership, and nodes that start may have to wait.", d->instance.state_dir,
		    (unsigned int) (STORAGE_SLOW_NS / 1000000000));
	else if (error == -ETIME)
		log_line(LOG_SUBSYS_STATE, LOG_ERR, "Writing the ring id to %s has timed out: the "
		    "disk is slow or hangs.  This node joins new memberships without waiting for "
		    "it.", d->instance.state_dir);
	else if (error < 0)
		log_line(LOG_SUBSYS_STATE, LOG_ERR, "The ring id cannot be written to %s: %s.  The "
		    "cluster is not affected, and the daemon keeps trying.", d->instance.state_dir,
		    strerror(-error));
	else
		log_line(LOG_SUBSYS_STATE, LOG_NOTICE, "The ring id is stored in %s again.",
		    d->instance.state_dir);
}

int
daemon_state_begin(struct daemon *d)
{
	struct state_found found;
	const char *dir = d->instance.state_dir;
	int r = storage_open(dir), error;

	if (r < 0)
		return r;
	state_find(dir, time(nullptr), &found);
	error = found.write_error;
	d->ring_seq_floor = found.ring_seq_floor;
	if (found.damaged)
		log_line(LOG_SUBSYS_STATE, LOG_WARNING, "%s/%s is damaged.  " FROM_CLOCK, dir,
		    STATE_FILE_NAME);
	/* Said once, by what is wrong with the directory, if that is it. */
	if (found.read_error < 0 && found.write_error >= 0)
		log_line(LOG_SUBSYS_STATE, LOG_ERR, "%s/%s cannot be read: %s.  It should be a "
		    "small regular file.  Move it away, and restart the daemon.  "
		    FROM_CLOCK, dir, STATE_FILE_NAME, strerror(-found.read_error));
	if (found.foreign_error < 0 && found.write_error >= 0)
		log_line(LOG_SUBSYS_STATE, LOG_WARNING, "The files ringid_* in %s cannot be read: "
		    "%s.  " FROM_CLOCK, dir, strerror(-found.foreign_error));
	if (found.foreign)
		log_line(LOG_SUBSYS_STATE, LOG_NOTICE, "Ring ids continue from those in the files "
		    "ringid_* in %s.", dir);
	/* That it is missing is only what followed from why it could not be made. */
	if (error == -ENOENT && d->state_dir_error < 0)
		error = d->state_dir_error;
	if (error < 0)
		log_line(LOG_SUBSYS_STATE, LOG_ERR, "The state directory %s cannot be written: %s."
		    "  %sThe node runs without it.  " FROM_CLOCK, dir, strerror(-error),
		    error == -ENOTDIR
		    ? "Move away the file that is in its place, or give another system.state_dir.  "
		    : "");
	else if (d->state_dir_error == -EPERM)
		log_line(LOG_SUBSYS_STATE, LOG_WARNING, "The state directory %s belongs to or can "
		    "be written by another user.", dir);
	d->silences = silences_file_open(dir);
	return silences_provide(d->silences, d->store);
}

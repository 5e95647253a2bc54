/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Writes the ring number and the list of holders in another thread, for the main loop.  The process
 * has one such writer, whose last writes outlive the ring.
 */
#ifndef STATE_STORAGE_H
#define STATE_STORAGE_H
#include <qb/qbloop.h>

#include <corosync/util/units.h>
#include "exec/state/holders_file.h"

#define STORAGE_SLOW_NS	(2 * SEC_NS)

struct storage_user {
	qb_loop_t *loop;
	const struct totem_timing *timing;
	/* The ring may use the numbers up to this one, although the write may have failed. */
	void (*reserved)(void *context, uint64_t ring_seq);
	void (*holders_stored)(void *context, bool is_stored);
	/* Ring numbers could not be stored, or can be stored again (0).  -EINPROGRESS: the disk has
	 * not answered for STORAGE_SLOW_NS.  -ETIME: the ring no longer waits for it. */
	void (*error_changed)(void *context, int error);
	void *context;
};

/* Names the state directory.  The string must stay valid.  0 or -errno. */
int storage_open(const char *dir);
void storage_begin(const struct storage_user *user);
void storage_reserve(uint64_t ring_seq);
void storage_holders(const struct holders_file *holders);
/* The last value for error_changed(). */
int storage_error(void);
/* No callback follows.  work_finish() completes the last write. */
void storage_end(void);
#endif

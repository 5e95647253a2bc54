/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * One archive with what a bug report needs, and without secrets.
 */
#ifndef TOOLS_FPLAY_REPORT_H
#define TOOLS_FPLAY_REPORT_H
#include <stddef.h>

struct fplay_report {
	const char *instance;		/* NULL: that of COROSYNC_INSTANCE */
	const char *archive;		/* NULL: a name with host and time, in this directory */
	const char *const *path;	/* flight records; none: all of this machine */
	size_t path_count;
};

/* Returns the exit status. */
[[nodiscard]] int fplay_report_write(const struct fplay_report *report);
#endif

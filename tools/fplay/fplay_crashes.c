/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "tools/fplay/fplay_crashes.h"
#include "tools/fplay/fplay_find.h"

#define RECENT_NS	(30 * 86400 * SEC_NS)

static bool
is_recent_crash(const char *path)
{
	struct fplay_file *file;
	const char *why;
	bool is_crash, is_recent;

	if (fplay_file_open(path, &file, &why) < 0)
		return false;
	is_crash = fplay_file_head(file)->end != CS_RECORD_STOPPED;
	is_recent = fplay_file_last_ns(file) + RECENT_NS > clock_read_ns(CLOCK_REALTIME);
	(void) fplay_file_close(file);
	return is_crash && is_recent;
}

bool
fplay_crashes_print(const char *instance)
{
	char present[PATH_MAX], path[PATH_MAX];
	unsigned int count = 0;

	if (!fplay_find(instance, 0, present)) {
		(void) fprintf(stderr, "corosync-fplay: the name of the instance is not allowed\n");
		return false;
	}
	if (access(present, R_OK) != 0 && errno != ENOENT) {
		(void) fprintf(stderr, "corosync-fplay: %s: %s\n", present, strerror(errno));
		return false;
	}
	while (count < FPLAY_LIVES_MAX && fplay_find(instance, count + 1, path)
	    && access(path, F_OK) == 0)
		count++;
	for (unsigned int life = count; life > 0; life--) {
		(void) fplay_find(instance, life, path);
		/* After a reboot, corosync-fplay prints the newest earlier run by default. */
		if (strcmp(path, present) != 0 && is_recent_crash(path))
			(void) printf("%u\n", life);
	}
	return fflush(stdout) == 0;
}

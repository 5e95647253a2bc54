/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What /proc tells about a process.
 */
#ifndef COROSYNC_UTIL_PROC_H
#define COROSYNC_UTIL_PROC_H
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* Gets the beginning of /proc/PID/NAME as a string, which is empty when the file cannot be read. */
static inline void
proc_read(pid_t pid, const char *name, char *ret_text, size_t size)
{
	char path[64];
	ssize_t len = 0;
	int fd;

	(void) snprintf(path, sizeof path, "/proc/%d/%s", (int) pid, name);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd >= 0) {
		len = read(fd, ret_text, size - 1);
		(void) close(fd);
	}
	ret_text[len > 0 ? len : 0] = '\0';
}

/* Gets the path of `name` in the directory of this program.  False: it is unknown or too long. */
static inline bool
proc_path_beside(const char *name, char *ret_path, size_t size)
{
	const ssize_t len = readlink("/proc/self/exe", ret_path, size);
	char *slash = len > 0 && (size_t) len < size
	    ? memrchr(ret_path, '/', (size_t) len) : nullptr;

	if (slash == nullptr || size - (size_t) (slash + 1 - ret_path) <= strlen(name))
		return false;
	memcpy(slash + 1, name, strlen(name) + 1);
	return true;
}
#endif

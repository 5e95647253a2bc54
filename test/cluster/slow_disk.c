/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A library for LD_PRELOAD that imitates disks that hang.  While the file in SLOW_DISK exists,
 * no sync returns.  While the file in SLOW_LOG_DISK exists, log files can neither be opened
 * nor written.  The library recognises log files by O_APPEND, which the daemon uses only for them.
 * With SLOW_DISK_MS the disk is only slow, and each of these calls waits for at most that time.
 */
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define PAUSE_MS	20

static long long
now_ms(void)
{
	struct timespec now;

	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

static void
disk_wait(const char *variable)
{
	const struct timespec pause = { 0, PAUSE_MS * 1000000 };
	const char *path = getenv(variable), *limit = getenv("SLOW_DISK_MS");
	const long long until_ms = limit != nullptr
	    ? now_ms() + strtoll(limit, nullptr, 10) : LLONG_MAX;

	while (path != nullptr && access(path, F_OK) == 0 && now_ms() < until_ms)
		(void) nanosleep(&pause, nullptr);
}

int __attribute__((visibility("default")))
fsync(int fd)
{
	int (*real)(int);

	disk_wait("SLOW_DISK");
	*(void **) &real = dlsym(RTLD_NEXT, "fsync");
	return real(fd);
}

int __attribute__((visibility("default")))
fdatasync(int fd)
{
	return fsync(fd);
}

int __attribute__((visibility("default")))
open(const char *path, int flags, ...)
{
	int (*real)(const char *, int, ...);
	unsigned int mode;
	va_list args;

	va_start(args, flags);
	mode = (flags & O_CREAT) != 0 ? va_arg(args, unsigned int) : 0;
	va_end(args);
	if ((flags & O_APPEND) != 0)
		disk_wait("SLOW_LOG_DISK");
	*(void **) &real = dlsym(RTLD_NEXT, "open");
	return real(path, flags, mode);
}

ssize_t __attribute__((visibility("default")))
write(int fd, const void *bytes, size_t len)
{
	ssize_t (*real)(int, const void *, size_t);
	struct stat st;

	if (fd != STDERR_FILENO && (fcntl(fd, F_GETFL) & O_APPEND) != 0 && fstat(fd, &st) == 0
	    && S_ISREG(st.st_mode))
		disk_wait("SLOW_LOG_DISK");
	*(void **) &real = dlsym(RTLD_NEXT, "write");
	return real(fd, bytes, len);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A library for LD_PRELOAD that imitates disks that hang.  While the file in SLOW_DISK exists,
 * no sync returns.  While the file in SLOW_LOG_DISK exists, log files can neither be opened
 * nor written.  The library recognises log files by O_APPEND, which the daemon uses only for them.
 */
#include <dlfcn.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static void
disk_wait(const char *variable)
{
	const struct timespec pause = { 0, 20000000 };
	const char *path = getenv(variable);

	while (path != NULL && access(path, F_OK) == 0)
		(void) nanosleep(&pause, NULL);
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

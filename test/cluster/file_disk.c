/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Preloaded into sbd, so that a plain file can be its disk and the machines need no device.  While
 * /run/no-disk exists, the machine has lost that disk.
 */
#include <errno.h>
#include <linux/fs.h>
#include <sys/syscall.h>
#include <unistd.h>

#define SECTOR_BYTES	4096

int ioctl(int fd, unsigned long request, void *argument);
int io_submit(void *context, long count, void *requests);

__attribute__((visibility("default"))) int
ioctl(int fd, unsigned long request, void *argument)
{
	if (request != BLKSSZGET)
		return (int) syscall(SYS_ioctl, fd, request, argument);
	*(int *) argument = SECTOR_BYTES;
	return 0;
}

__attribute__((visibility("default"))) int
io_submit(void *context, long count, void *requests)
{
	long result;

	if (access("/run/no-disk", F_OK) == 0)
		return -EIO;
	result = syscall(SYS_io_submit, context, count, requests);
	return result < 0 ? -errno : (int) result;
}

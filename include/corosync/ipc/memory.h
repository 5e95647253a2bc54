/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Creating and passing the memory of a connection.  Both sides can do it: see link.h.
 */
#ifndef COROSYNC_IPC_MEMORY_H
#define COROSYNC_IPC_MEMORY_H
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#ifndef MFD_NOEXEC_SEAL
#define MFD_NOEXEC_SEAL	8u	/* Linux 6.3 */
#endif

union ipc_memory_control {	/* room for one descriptor in a message */
	struct cmsghdr align;
	char bytes[CMSG_SPACE(sizeof(int))];
};

/* Creates anonymous memory whose size is sealed.  Returns its descriptor, or -errno. */
static inline int
ipc_memory_new(size_t size)
{
	int fd = memfd_create("corosync", MFD_CLOEXEC | MFD_ALLOW_SEALING | MFD_NOEXEC_SEAL), r;

	if (fd < 0 && errno == EINVAL)
		fd = memfd_create("corosync", MFD_CLOEXEC | MFD_ALLOW_SEALING);
	if (fd < 0)
		return -errno;
	if (ftruncate(fd, (off_t) size) == 0
	    && fcntl(fd, F_ADD_SEALS, F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_SEAL) == 0)
		return fd;
	r = -errno;
	(void) close(fd);
	return r;
}

/* Sends the data, and with it `memory_fd` unless that is negative.  0 or -errno. */
static inline int
ipc_memory_send(int fd, void *data, size_t len, int memory_fd, int flags)
{
	union ipc_memory_control control = { .bytes = {} };
	struct iovec iov = { .iov_base = data, .iov_len = len };
	struct msghdr message = { .msg_iov = &iov, .msg_iovlen = 1 };
	ssize_t n;

	if (memory_fd >= 0) {
		message.msg_control = control.bytes;
		message.msg_controllen = sizeof control.bytes;
		control.align.cmsg_level = SOL_SOCKET;
		control.align.cmsg_type = SCM_RIGHTS;
		control.align.cmsg_len = CMSG_LEN(sizeof memory_fd);
		memcpy(control.bytes + CMSG_LEN(0), &memory_fd, sizeof memory_fd);
	}
	do {
		n = sendmsg(fd, &message, flags | MSG_NOSIGNAL);
	} while (n < 0 && errno == EINTR);
	return n < 0 ? -errno : 0;
}
#endif

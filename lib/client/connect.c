/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Connecting to the daemon: find its socket, send the hello, wait for the welcome.
 */
#include "config.h"
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <corosync/ipc/instance_pin.h>
#include <corosync/ipc/link.h>
#include <corosync/ipc/memory.h>
#include <corosync/ipc/socket_file.h>
#include <corosync/util/clock.h>
#include "lib/client/descriptors.h"
#include "lib/client/private.h"

#define UID_UNKNOWN	65534u	/* the usual value of kernel.overflowuid */
#define LOCK_PAUSE_NS	100000
#define LOCK_TRIES	2000u	/* the daemon needs a millisecond, unless it is stopped or dead */

int
connect_memory(size_t size, int *ret_fd)
{
	int r;

	/* The lock prevents a fork() before `*ret_fd` is set; the child closes what is there. */
	client_lock();
	r = ipc_memory_new(size);
	*ret_fd = r < 0 ? -1 : descriptor_lift(r);
	if (r >= 0 && *ret_fd < 0)
		r = -errno;
	client_unlock();
	return r < 0 ? r : 0;
}

static int
hello_send(int fd, const struct ipc_hello *hello, int memory_fd)
{
	uint8_t bytes[sizeof *hello + 1];
	int r;

	memcpy(bytes, hello, sizeof *hello);
	bytes[sizeof *hello] = IPC_ASK_MEMORY;
	r = ipc_memory_send(fd, bytes, sizeof bytes, memory_fd, MSG_DONTWAIT);
	/* EPIPE, ECONNRESET, or since Linux 6.16 EPERM, because the daemon takes no descriptor any
	 * more: it has refused us, and its reason can still be read. */
	return r == -EPIPE || r == -ECONNRESET || r == -EPERM ? 0 : r;
}

int
connect_wait(int fd, uint64_t wait_ns)
{
	struct pollfd poller = { .fd = fd, .events = POLLIN };
	const uint64_t end = cs_timestamp_get() + wait_ns;
	int r;

	/* A signal does not extend the time limit. */
	do {
		uint64_t now = cs_timestamp_get(), left_ns = now < end ? end - now : 0;

		r = poll(&poller, 1, (int) (left_ns / CS_TIME_NS_IN_MSEC));
	} while (r < 0 && errno == EINTR);
	if (r < 0)
		return -errno;
	return r == 0 ? -ETIME : 0;
}

bool
connect_lock_wait(uint32_t *lock)
{
	for (unsigned int i = 0; i < LOCK_TRIES; i++) {
		clock_sleep(LOCK_PAUSE_NS);
		if (ipc_wish_change(lock, IPC_LOCK_FREE, IPC_LOCK_TAKEN))
			return true;
	}
	return false;
}

/* The kernel has dropped a descriptor that came with a message, and does not say why.  Either this
 * process has no free one, or a security policy forbids it. */
static int
loss_reason(int fd)
{
	int copy = fcntl(fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);

	if (copy < 0)
		return -EMFILE;
	(void) close(copy);
	return -EACCES;
}

int
connect_end(int fd, int *ret_memory_fd)
{
	union ipc_memory_control control;
	struct ipc_welcome welcome = { .magic = 0 };
	struct iovec iov = { .iov_base = &welcome, .iov_len = sizeof welcome };
	struct msghdr message = {
		.msg_iov = &iov, .msg_iovlen = 1,
		.msg_control = control.bytes, .msg_controllen = CMSG_LEN(sizeof(int)),
	};
	const ssize_t n = recvmsg(fd, &message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
	const struct cmsghdr *cmsg = n < 0 ? nullptr : CMSG_FIRSTHDR(&message);

	*ret_memory_fd = -1;
	if (cmsg != nullptr && cmsg->cmsg_type == SCM_RIGHTS
	    && cmsg->cmsg_len >= CMSG_LEN(sizeof(int))) {
		memcpy(ret_memory_fd, control.bytes + CMSG_LEN(0), sizeof(int));
		*ret_memory_fd = descriptor_lift(*ret_memory_fd);
		if (*ret_memory_fd < 0)
			return -errno;
	}
	if (n < 0 && errno != ECONNRESET)
		return -errno;
	if (n != sizeof welcome || welcome.magic != IPC_MAGIC || welcome.error > 0)
		return -ECONNREFUSED;	/* the daemon ended, or another program listens there */
	if (*ret_memory_fd < 0 && (message.msg_flags & MSG_CTRUNC) != 0)
		return loss_reason(fd);
	return welcome.error;
}

/* Does each user of the machine have a number in this user namespace?  Users without one appear as
 * UID_UNKNOWN.  When this cannot be found out, UID_UNKNOWN counts as an ordinary user. */
static bool
users_all_mapped(void)
{
	SIGNALS_DEFER;		/* the stream allocates memory */
	unsigned int here, outside, count;
	FILE *file = descriptor_fopen("/proc/self/uid_map");
	bool all = true;

	if (file == nullptr)
		return true;
	if (fscanf(file, "%u %u %u", &here, &outside, &count) == 3)
		all = here == 0 && outside == 0 && count == UINT32_MAX;
	(void) fclose(file);
	return all;
}

/* Any process can listen at the daemon's name while no daemon runs.  So only a process of root or
 * of this user may get the shared memory. */
static bool
peer_is_trusted(int fd)
{
	struct ucred peer;
	socklen_t len = sizeof peer;

	if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &len) < 0)
		return false;
	if (peer.uid == 0 || peer.uid == geteuid())
		return true;
	/* In a container, root of the host cannot be distinguished from other users of the host. */
	return peer.uid == UID_UNKNOWN && !users_all_mapped();
}

static void
connect_close(int *fd)
{
	client_lock();
	(void) close(*fd);
	*fd = -1;
	client_unlock();
}

/* False: this process must not use socket files. */
static bool
file_find(int fd, const char *instance, const char *name, struct sockaddr_un *ret_address)
{
	const char *directory = secure_getenv("COROSYNC_SOCKET_DIR");
	char path[2 * sizeof ret_address->sun_path];

	if (directory != nullptr)
		return directory[0] != '\0' && ipc_file_address(ret_address, directory, name);
	if (ipc_marker_path(path, sizeof path, CS_RUNSTATEDIR, instance, fd)
	    && access(path, F_OK) == 0)
		return false;
	return ipc_run_path(path, sizeof path, CS_RUNSTATEDIR, instance, IPC_SOCKET_DIR)
	    && ipc_file_address(ret_address, path, name);
}

/* A daemon in this network namespace takes precedence over socket files.  0 or -errno. */
static int
socket_connect(int fd, const char *service, const char *instance)
{
	char name[IPC_NAME_BYTES_MAX];
	struct sockaddr_un address;
	socklen_t len;

	if (ipc_name(name, sizeof name, service, instance) < 0)
		return -ECONNREFUSED;
	len = ipc_address(&address, name);
	if (connect(fd, (const struct sockaddr *) &address, len) == 0)
		return 0;
	if (errno != ECONNREFUSED)
		return -errno;
	/* The distribution's daemon has no instances. */
	if (instance[0] == '\0' && foreign_daemon_listens(service))
		return -EPROTONOSUPPORT;
	if (!file_find(fd, instance, name, &address))
		return -ECONNREFUSED;
	if (connect(fd, (const struct sockaddr *) &address, sizeof address) == 0)
		return 0;
	/* An inaccessible directory must not look like a refusal by a daemon that is down. */
	return errno == EAGAIN ? -EAGAIN : -ECONNREFUSED;
}

int
connect_begin(const char *service, const struct ipc_hello *hello, int memory_fd, int *ret_fd)
{
	int fd, r;

	client_lock();		/* against a fork() before `*ret_fd` is set */
	fd = descriptor_lift(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
	r = fd < 0 ? -errno : 0;
	*ret_fd = fd;
	client_unlock();
	if (r < 0)
		return r;
	r = socket_connect(fd, service, corosync_instance_name());
	if (r == 0)
		r = peer_is_trusted(fd) ? hello_send(fd, hello, memory_fd) : -EACCES;
	if (r < 0)
		connect_close(ret_fd);
	return r;
}

uint32_t
client_own_pid(void)
{
	return (uint32_t) getpid();
}

cs_error_t
connect_error(int r)
{
	switch (-r) {
	case EAGAIN:
	case ETOOMANYREFS:	/* many clients of this user wait for the daemon */
		return CS_ERR_TRY_AGAIN;
	case ETIME:
		return CS_ERR_TIMEOUT;
	case EPROTONOSUPPORT:
		return CS_ERR_VERSION;
	case EACCES:
	case EPERM:
		return CS_ERR_ACCESS;
	case ENOMEM:
		return CS_ERR_NO_MEMORY;
	case EMFILE:
	case ENFILE:
	case ENOBUFS:
		return CS_ERR_NO_RESOURCES;
	default:	/* tidy: open set */
		return CS_ERR_LIBRARY;
	}
}

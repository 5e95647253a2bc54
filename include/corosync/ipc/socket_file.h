/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * An abstract socket is visible only in its own network namespace, so each service also listens on
 * a file.  The files are below the daemon's run directory, whose lock keeps other daemons out.
 *
 * Clients look in the default run directory of their instance.  A second daemon with that instance
 * name may run in another network namespace, with another run directory.  While it is down, its
 * clients must not reach the first one.  It therefore leaves a marker for its namespace in the
 * default run directory.
 */
#ifndef COROSYNC_IPC_SOCKET_FILE_H
#define COROSYNC_IPC_SOCKET_FILE_H
#include <inttypes.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>

#define IPC_SOCKET_DIR		"/sockets"	/* in the run directory */
#define IPC_FILE_PREFIX		"/corosync.ipc."

/* The default run directory of root's daemon, followed by `below`.  `top` is CS_RUNSTATEDIR.
 * False: it is too long. */
static inline bool
ipc_run_path(char *ret_path, size_t size, const char *top, const char *instance, const char *below)
{
	const int len = snprintf(ret_path, size, "%s/corosync%s%s%s", top,
	    instance[0] != '\0' ? "-" : "", instance, below);

	return len > 0 && (size_t) len < size;
}

/* `name` comes from ipc_name().  False: the path is too long for a socket. */
static inline bool
ipc_file_address(struct sockaddr_un *ret_address, const char *directory, const char *name)
{
	int len;

	*ret_address = (struct sockaddr_un) { .sun_family = AF_UNIX };
	len = snprintf(ret_address->sun_path, sizeof ret_address->sun_path,
	    "%s" IPC_FILE_PREFIX "%s", directory, name);
	return len > 0 && (size_t) len < sizeof ret_address->sun_path;
}

/* The marker for the network namespace of a socket.  The kernel reuses the inode numbers of
 * namespaces, but not their cookies.  False: there are no cookies, as before Linux 5.14. */
static inline bool
ipc_marker_path(char *ret_path, size_t size, const char *top, const char *instance, int fd)
{
#ifdef SO_NETNS_COOKIE
	uint64_t cookie;
	socklen_t len = sizeof cookie;
	char name[32];

	if (getsockopt(fd, SOL_SOCKET, SO_NETNS_COOKIE, &cookie, &len) < 0)
		return false;
	(void) snprintf(name, sizeof name, "/netns.%" PRIu64, cookie);
	return ipc_run_path(ret_path, size, top, instance, name);
#else
	(void) ret_path;
	(void) size;
	(void) top;
	(void) instance;
	(void) fd;
	return false;
#endif
}
#endif

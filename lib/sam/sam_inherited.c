/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Ends the connections to the daemon that the supervisor has inherited from the program.
 */
#include "config.h"
#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <corosync/ipc/socket_file.h>
#include "lib/sam/sam_supervisor.h"

static bool
is_connection(int fd)
{
	static const char prefix[] = "\0corosync.ipc/";
	struct sockaddr_un peer;
	socklen_t len = sizeof peer;

	memset(&peer, 0, sizeof peer);
	if (getpeername(fd, (struct sockaddr *) &peer, &len) < 0 || peer.sun_family != AF_UNIX)
		return false;
	peer.sun_path[sizeof peer.sun_path - 1] = '\0';
	return memcmp(peer.sun_path, prefix, sizeof prefix - 1) == 0
	    || strstr(peer.sun_path, IPC_SOCKET_DIR IPC_FILE_PREFIX) != nullptr;
}

/* The descriptors stay open: the library that made them replaces them in each instance. */
void
sam_inherited_hang_up(void)
{
	DIR *directory = opendir("/proc/self/fd");
	const struct dirent *entry;

	if (directory == nullptr)
		return;
	while ((entry = readdir(directory)) != nullptr) {
		char *end;
		int fd = (int) strtol(entry->d_name, &end, 10);

		if (*end == '\0' && is_connection(fd))
			(void) shutdown(fd, SHUT_RDWR);
	}
	(void) closedir(directory);
}

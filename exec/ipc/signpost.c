/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A program that has loaded the libraries of the distribution connects to the address of the
 * distribution's daemon.  This daemon listens there, too.  It closes the connection, so the program
 * behaves as if no daemon ran, and it logs which program has the wrong library.
 */
#include "config.h"
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <syslog.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include <corosync/util/proc.h>
#include "exec/ipc/internal.h"

#define SIGNPOST_BACKLOG	16
#define SIGNPOST_TURN		4	/* connections at once */
#define SIGNPOST_QUIET_NS	(60 * SEC_NS)	/* between two lines in the log */

static void
program_tell(struct ipc_server *server, pid_t pid)
{
	char program[17];	/* the kernel's limit is 15 characters */

	proc_read(pid, "comm", program, sizeof program);
	for (char *p = program; *p != '\0'; p++)
		if (*p < ' ' || *p == 0x7f)
			*p = *p == '\n' ? '\0' : '?';
	ipc_log(server, LOG_WARNING, "%s: process %d (%s) uses the lib%s of Corosync, which cannot "
	    "connect to the cluster executive: reinstall the libraries of the cluster executive, "
	    "and run ldconfig",
	    server->name, (int) pid, program[0] != '\0' ? program : "ended", server->name);
}

static void
signpost_close(struct ipc_server *server)
{
	(void) qb_loop_poll_del(server->loop, server->signpost_fd);
	(void) close(server->signpost_fd);
	server->signpost_fd = -1;
}

static int32_t
signpost_ready(int32_t listen_fd, int32_t, void *data)
{
	struct ipc_server *server = data;
	struct ucred peer;
	socklen_t len = sizeof peer;
	int fd;

	for (int i = 0; i < SIGNPOST_TURN; i++) {
		fd = accept4(listen_fd, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
		if (fd < 0 && (errno == EMFILE || errno == ENFILE))
			signpost_close(server);	/* otherwise the main loop would spin */
		if (fd < 0)
			return 0;
		if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &len) == 0
		    && limiter_due(&server->signpost_limiter, clock_now_ns(), SIGNPOST_QUIET_NS))
			program_tell(server, peer.pid);
		ipc_socket_close(server, fd);
	}
	return 0;
}

void
ipc_signpost_open(struct ipc_server *server)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	int fd;

	/* That daemon has no instances.  Its address is the name, filled up with NULs. */
	if (strchr(server->name, '.') != nullptr)
		return;
	memcpy(address.sun_path + 1, server->name, strlen(server->name));
	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd >= 0 && bind(fd, (const struct sockaddr *) &address, sizeof address) == 0
	    && listen(fd, SIGNPOST_BACKLOG) == 0
	    && qb_loop_poll_add(server->loop, QB_LOOP_LOW, fd, POLLIN, server,
	    signpost_ready) == 0) {
		server->signpost_fd = fd;
		return;
	}
	if (errno == EADDRINUSE)
		ipc_log(server, LOG_WARNING, "%s: a Corosync daemon also runs on this machine; "
		    "programs that use its lib%s connect to that daemon",
		    server->name, server->name);
	if (fd >= 0)
		(void) close(fd);
}

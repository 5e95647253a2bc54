/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A systemd service that uses SAM.  It reports its readiness, and when it is stopped, it writes to
 * $STATE_DIRECTORY/signals how often it got SIGTERM.
 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <corosync/sam.h>

int
main(void)
{
	const char *manager = getenv("NOTIFY_SOCKET"), *directory = getenv("STATE_DIRECTORY");
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	struct timespec limit = { .tv_sec = 600 };
	unsigned int instance, count = 0;
	sigset_t term;

	if (manager == nullptr || directory == nullptr || chdir(directory) < 0)
		return 2;
	if (sam_initialize(0, SAM_RECOVERY_POLICY_QUORUM_RESTART) != CS_OK
	    || sam_register(&instance) != CS_OK || sam_start() != CS_OK)
		return 1;
	(void) sigemptyset(&term);
	(void) sigaddset(&term, SIGTERM);
	(void) sigprocmask(SIG_BLOCK, &term, nullptr);
	(void) snprintf(address.sun_path, sizeof address.sun_path, "%s", manager);
	(void) sendto(socket(AF_UNIX, SOCK_DGRAM, 0), "READY=1", 7, 0,
	    (const struct sockaddr *) &address, sizeof address);
	for (; sigtimedwait(&term, nullptr, &limit) == SIGTERM; limit.tv_sec = 1)
		count++;
	if (freopen("signals", "w", stdout) == nullptr)
		return 2;
	printf("%u\n", count);
	return 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The client: it sends one request to the server of this node, and prints the answer.
 */
#include <err.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define TIMEOUT_MS 15000

int
main(int argc, char **argv)
{
	const struct sockaddr_un server = { .sun_family = AF_UNIX, .sun_path = "socket" };
	struct pollfd poller = { .events = POLLIN };
	char answer[128] = "";

	if (argc != 3)
		errx(2, "usage: ledger-ask DIRECTORY REQUEST");
	/* With an address that has no name, the kernel chooses one for the answer. */
	poller.fd = socket(AF_UNIX, SOCK_DGRAM, 0);
	if (poller.fd < 0 || chdir(argv[1]) != 0
	    || bind(poller.fd, (const struct sockaddr *) &server, sizeof server.sun_family) != 0
	    || connect(poller.fd, (const struct sockaddr *) &server, sizeof server) != 0
	    || send(poller.fd, argv[2], strlen(argv[2]), 0) < 0)
		err(1, "cannot reach the server in %s", argv[1]);
	if (poll(&poller, 1, TIMEOUT_MS) <= 0 || recv(poller.fd, answer, sizeof answer - 1, 0) < 0)
		errx(1, "the server has not answered; repeat the request");
	puts(answer);
	return strncmp(answer, "ok", 2) == 0 ? 0 : 1;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A clerk of the savings bank: pays 1.00 into one account after the other, until so many payments
 * were confirmed.
 *	usage: teller COUNT
 * COROSYNC_INSTANCE chooses the replica.  For each payment it prints what the replica answered,
 * "done: ... id ID", or "unknown" if the replica ended before it had answered.  A payment that was
 * not done is tried again.
 */
#include <errno.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define ACCOUNT_COUNT	50ul
#define PAUSE_US	2000	/* so that the payments last as long as the faults */
#define RETRIES_MAX	30000	/* a minute */

enum { DONE, NOT_DONE, UNKNOWN };

/* The reply is a digit, the exit status of the program "savings", and a text. */
static int
pay(unsigned long number)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const char *instance = getenv("COROSYNC_INSTANCE");
	char text[256];
	size_t len = 0;
	ssize_t n = 0;
	int fd = socket(AF_UNIX, SOCK_STREAM, 0);

	len = (size_t) snprintf(address.sun_path + 1, sizeof address.sun_path - 1, "savings/%s",
	    instance != nullptr ? instance : "");
	if (connect(fd, (const struct sockaddr *) &address,
	    (socklen_t) (offsetof(struct sockaddr_un, sun_path) + 1 + len)) < 0) {
		(void) close(fd);
		return NOT_DONE;
	}
	len = (size_t) snprintf(text, sizeof text, "deposit account%lu 100\n",
	    number % ACCOUNT_COUNT);
	n = send(fd, text, len, MSG_NOSIGNAL);
	len = 0;
	while (n >= 0 && len < sizeof text - 1
	    && (n = read(fd, text + len, sizeof text - 1 - len)) > 0)
		len += (size_t) n;
	(void) close(fd);
	text[len] = '\0';
	if (text[0] == '1')
		return NOT_DONE;
	(void) fputs(text[0] == '0' ? text + 1 : "unknown\n", stdout);
	return text[0] == '0' ? DONE : UNKNOWN;
}

int
main(int argc, char **argv)
{
	const unsigned long wanted = argc == 2 ? strtoul(argv[1], nullptr, 10) : 0;
	unsigned long done = 0, retries = 0;

	for (unsigned long i = 0; done < wanted && retries < RETRIES_MAX; i++) {
		int result = pay(i);

		done += result == DONE;
		(void) usleep(PAUSE_US);
		retries += result == NOT_DONE;
	}
	return done == wanted && wanted > 0 ? 0 : 1;
}

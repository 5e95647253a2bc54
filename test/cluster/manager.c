/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A mock of the service manager at the notify socket, and a program that occupies a port.
 *
 *	manager listen NAME		bind a datagram socket to a path, or to an abstract name
 *					that begins with '@'; print "PID LINE|LINE..." for each
 *					message
 *	manager hold ADDRESS PORT MS	bind a UDP socket, print "held", and close it after MS
 */
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#define LISTEN_SECONDS	60	/* ends when no message has come for so long */

[[noreturn]] static void
die(const char *what)
{
	perror(what);
	exit(1);
}

static int
socket_bound(const char *name)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const struct timeval wait = { .tv_sec = LISTEN_SECONDS };
	const int on = 1;
	size_t len = strlen(name);
	int fd = socket(AF_UNIX, SOCK_DGRAM, 0);

	if (fd < 0 || len >= sizeof address.sun_path)
		die(name);
	memcpy(address.sun_path, name, len);
	if (name[0] == '@')
		address.sun_path[0] = '\0';
	else
		len++;
	if (bind(fd, (const struct sockaddr *) &address,
	    (socklen_t) (offsetof(struct sockaddr_un, sun_path) + len)) < 0
	    || setsockopt(fd, SOL_SOCKET, SO_PASSCRED, &on, sizeof on) < 0
	    || setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof wait) < 0)
		die(name);
	return fd;
}

static int
sender(struct msghdr *message)
{
	const struct cmsghdr *cmsg = CMSG_FIRSTHDR(message);
	struct ucred credentials;

	if (cmsg == nullptr || cmsg->cmsg_type != SCM_CREDENTIALS)
		return 0;
	memcpy(&credentials, CMSG_DATA(cmsg), sizeof credentials);
	return (int) credentials.pid;
}

static void
listen_print(const char *name)
{
	int fd = socket_bound(name);

	for (;;) {
		char text[4096];
		union {
			struct cmsghdr align;
			char bytes[CMSG_SPACE(sizeof(struct ucred))];
		} control;
		struct iovec iov = { .iov_base = text, .iov_len = sizeof text - 1 };
		struct msghdr message = { .msg_iov = &iov, .msg_iovlen = 1,
		    .msg_control = control.bytes, .msg_controllen = sizeof control.bytes };
		ssize_t n = recvmsg(fd, &message, 0);

		if (n < 0 && errno == EINTR)
			continue;	/* the process was stopped for a while */
		if (n < 0)
			return;
		text[n] = '\0';
		for (char *c = text; (c = strchr(c, '\n')) != nullptr;)
			*c = '|';
		printf("%d %s\n", sender(&message), text);
		(void) fflush(stdout);
	}
}

static void
port_hold(const char *host, const char *port, const char *ms)
{
	struct sockaddr_in address = { .sin_family = AF_INET,
	    .sin_port = htons((uint16_t) strtol(port, nullptr, 10)) };
	const long ms_number = strtol(ms, nullptr, 10);
	const struct timespec time = { .tv_sec = ms_number / 1000,
	    .tv_nsec = ms_number % 1000 * 1000000L };
	int fd = socket(AF_INET, SOCK_DGRAM, 0);

	if (fd < 0 || inet_pton(AF_INET, host, &address.sin_addr) != 1
	    || bind(fd, (const struct sockaddr *) &address, sizeof address) < 0)
		die(port);
	printf("held\n");
	(void) fflush(stdout);
	(void) nanosleep(&time, nullptr);
	(void) close(fd);
}

int
main(int argc, char **argv)
{
	if (argc == 3 && strcmp(argv[1], "listen") == 0) {
		listen_print(argv[2]);
	} else if (argc == 5 && strcmp(argv[1], "hold") == 0) {
		port_hold(argv[2], argv[3], argv[4]);
	} else {
		fprintf(stderr, "usage: manager listen NAME | hold ADDRESS PORT MS\n");
		return 2;
	}
	return 0;
}

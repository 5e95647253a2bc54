/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The program `lastword`.  The daemon starts it, and it sleeps until the daemon dies.  Then it
 * sends the other nodes the message that the daemon has prepared, and ends.  A second process
 * of it tells the service manager when the daemon hangs.
 */
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "exec/lastword/last_words_shared.h"

#define COPIES		2	/* The network may lose one. */
#define PAUSE_NS	1000000
#define WATCH_STEPS	30u

static int released_fd = -1;	/* an eventfd, readable when the daemon has released the mutex */

/* The kernel chooses the port: a new daemon may use the old one already. */
static int
socket_open(const struct net_address *from, uint8_t dscp)
{
	struct net_address local = *from;
	int fd = socket(local.sa.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	int class = dscp << 2, priority = NET_PRIORITY;

	if (fd < 0)
		return fd;
	if (local.sa.any.sa_family == AF_INET) {
		local.sa.v4.sin_port = 0;
		(void) setsockopt(fd, IPPROTO_IP, IP_TOS, &class, sizeof class);
	} else {
		local.sa.v6.sin6_port = 0;
		(void) setsockopt(fd, IPPROTO_IPV6, IPV6_TCLASS, &class, sizeof class);
	}
	(void) setsockopt(fd, SOL_SOCKET, SO_PRIORITY, &priority, sizeof priority);
	(void) bind(fd, &local.sa.any, local.len);
	return fd;
}

/* A daemon that crashes may have overwritten the page. */
static bool
link_is_usable(const struct last_words_link *link)
{
	bool fits = link->to_count <= NET_PEERS_MAX && link->from.len <= sizeof link->from.sa;

	for (size_t i = 0; fits && i < link->to_count; i++)
		fits = link->to[i].len <= sizeof link->to[i].sa;
	return fits && link->to_count > 0;
}

static void
link_send(const struct last_words_message *message, size_t number)
{
	const struct last_words_link *link = &message->link[number];
	int fd = link_is_usable(link) ? socket_open(&link->from, message->dscp[number]) : -1;

	if (fd < 0)
		return;
	for (size_t i = 0; i < link->to_count; i++)
		(void) sendto(fd, message->frame, message->len, MSG_DONTWAIT, &link->to[i].sa.any,
		    link->to[i].len);
	(void) close(fd);
}

static void
message_send(const struct last_words_message *message)
{
	for (int copy = 0; copy < COPIES && message->len <= sizeof message->frame; copy++) {
		if (copy > 0)
			clock_sleep(PAUSE_NS);
		for (size_t i = 0; i < NET_LINKS_MAX; i++)
			link_send(message, i);
	}
}

static const struct last_words_message *
message_find(const struct last_words_head *head)
{
	const struct last_words_page *page = (const void *) head;

	return &page->message[__atomic_load_n(&page->current, __ATOMIC_ACQUIRE) % 2];
}

/* Waits until the daemon's main thread releases the mutex, which is when it dies or ends. */
static void *
owner_wait(void *argument)
{
	struct last_words_head *page = argument;

	(void) pthread_mutex_lock(&page->alive);
	(void) eventfd_write(released_fd, 1);
	return nullptr;
}

/* Returns false if it cannot wait. */
static bool
death_wait(void)
{
	struct pollfd daemon = { .fd = LASTWORD_FD_DAEMON, .events = POLLIN };
	struct pollfd bell = { .fd = LASTWORD_FD_BELL, .events = POLLIN };
	struct pollfd released = { .fd = released_fd, .events = POLLIN };
	struct pollfd pollers[] = { daemon, bell, released };

	while (((pollers[0].revents | pollers[1].revents | pollers[2].revents) & POLLIN) == 0) {
		if (poll(pollers, 3, -1) < 0 && errno != EINTR)
			return false;
		/* The kernel closes the daemon's end of the pipe before it reports the death. */
		if ((pollers[1].revents & POLLIN) == 0 && pollers[1].revents != 0)
			pollers[1].fd = -1;
	}
	return true;
}

static struct last_words_head *
page_map(void)
{
	struct last_words_head *page;
	struct stat status;
	size_t size;

	if (fstat(LASTWORD_FD_PAGE, &status) < 0 || status.st_size < (off_t) sizeof *page)
		return nullptr;
	size = (size_t) status.st_size;
	page = mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, LASTWORD_FD_PAGE, 0);
	if (page == MAP_FAILED)
		return nullptr;
	if (page->format == LASTWORD_FORMAT && page->size == size
	    && size == sizeof(struct last_words_page))
		return page;
	(void) munmap(page, size);
	return nullptr;
}

/* With the daemon's priority the message is also sent in time on a busy machine. */
static void
priority_take(const struct last_words_head *page)
{
	const struct sched_param priority = { .sched_priority = page->priority };

	(void) sched_setscheduler(0, page->policy, &priority);
	(void) mlockall(MCL_CURRENT);
}

/* Each report of the daemon has the microseconds within which the next one must come.  They are
 * counted in steps and not by a clock, so a pause of the whole machine is only one step. */
static int
hang_watch(void)
{
	static const char trigger[] = "WATCHDOG=trigger";
	struct pollfd reports = { .fd = LASTWORD_FD_REPORTS, .events = POLLIN };
	unsigned int steps = 0;
	int step_ms = -1;
	uint64_t usec;

	(void) mlockall(MCL_CURRENT);
	for (;;) {
		const int r = poll(&reports, 1, step_ms);

		if (r < 0 && errno != EINTR)
			return 1;
		if (r == 0 && ++steps % WATCH_STEPS == 0)
			(void) send(LASTWORD_FD_MANAGER, trigger, sizeof trigger - 1, 0);
		if (r <= 0)
			continue;
		if (read(reports.fd, &usec, sizeof usec) != sizeof usec)
			return 0;
		step_ms = (int) (usec / 1000 / WATCH_STEPS) + 1;
		steps = 0;
	}
}

int
main(int argc, char **argv)
{
	struct last_words_head *page;
	pthread_t thread;

	if (argc == 2 && strcmp(argv[1], LASTWORD_WATCH_ARGUMENT) == 0)
		return hang_watch();
	if (argc != 2 || strcmp(argv[1], LASTWORD_ARGUMENT) != 0) {
		(void) fprintf(stderr, "%s: The daemon corosync starts this program, which informs "
		    "the other nodes when the daemon dies.\n", LASTWORD_NAME);
		return 2;
	}
	page = page_map();
	if (page == nullptr)
		return 1;
	/* The thread inherits the priority.  Without it the death is known by the pidfd. */
	priority_take(page);
	released_fd = eventfd(0, EFD_CLOEXEC);
	(void) pthread_create(&thread, nullptr, owner_wait, page);
	if (!death_wait())
		return 1;
	message_send(message_find(page));
	return 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <corosync/util/clock.h>
#include "exec/net/iba_keeper.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/random.h>
#include <unistd.h>

#define OPEN_AGAIN_NS		(100 * MS_NS)	/* after an error; many devices are back by then */
#define OPEN_AGAIN_NS_MAX	SEC_NS
#define STABLE_NS		(10000 * MS_NS)	/* A port that lived longer is replaced at once. */
#define FAILED_AGAIN_NS_MAX	(60000 * MS_NS)	/* after many that lived shorter */
#define JOIN_AGAIN_NS		(10000 * MS_NS)
#define JOIN_AGAIN_NS_MAX	(600000 * MS_NS)
#define END_WAIT_S		2	/* for a driver that hangs, when the daemon ends */

struct iba_keeper {
	struct iba_keeper_config config;
	pthread_t thread;
	int main_fd, thread_fd;
	unsigned int waiting;		/* atomic: reports that the main thread has not read */
	/* of the thread */
	struct verbs_port *port;
	bool lost;			/* the main thread was asked to give it back */
	bool stopped;
	uint64_t opened_ns, open_at_ns, open_wait_ns;
	uint64_t failed_wait_ns;	/* after a port that failed soon; grows */
	uint64_t join_at_ns, join_wait_ns;	/* 0: the group is joined, or there is none */
	char said[VERBS_WHY_MAX];	/* the last reason for having no port */
};

/* --- the thread --- */

static void
report(struct iba_keeper *keeper, const struct iba_keeper_report *what)
{
	/* The main thread reads this long before the socket is full. */
	__atomic_add_fetch(&keeper->waiting, 1, __ATOMIC_RELEASE);
	if (send(keeper->thread_fd, what, sizeof *what, MSG_NOSIGNAL) < 0)
		__atomic_sub_fetch(&keeper->waiting, 1, __ATOMIC_RELEASE);
}

static void
lose(struct iba_keeper *keeper, const char *why)
{
	struct iba_keeper_report lost = { .event = KEEPER_LOST };

	if (keeper->port == nullptr || keeper->lost)
		return;
	keeper->lost = true;
	(void) snprintf(lost.why, sizeof lost.why, "%s", why);
	report(keeper, &lost);
}

/* The subnet manager refuses a group when all nodes ask at once, and accepts it later. */
static void
alone(struct iba_keeper *keeper, struct iba_keeper_report *of)
{
	keeper->join_at_ns = clock_now_ns() + keeper->join_wait_ns;
	of->event = KEEPER_ALONE;
	if (keeper->join_wait_ns == JOIN_AGAIN_NS)
		report(keeper, of);
	if (keeper->join_wait_ns < JOIN_AGAIN_NS_MAX)
		keeper->join_wait_ns *= 2;
}

static void
news_take(struct iba_keeper *keeper)
{
	struct iba_keeper_report of = {};
	enum verbs_news news;

	do {
		of = (struct iba_keeper_report) {};
		news = keeper->config.module->news(keeper->port, &of.route, of.why);
		if (news == VERBS_LOST) {
			lose(keeper, of.why);
			return;
		}
		if (news == VERBS_ALONE) {
			alone(keeper, &of);
		} else if (news == VERBS_JOINED) {
			of.event = KEEPER_GROUP;
			keeper->join_at_ns = 0;
			report(keeper, &of);
		}
	} while (news != VERBS_NOTHING);
}

static void
port_open(struct iba_keeper *keeper)
{
	struct iba_keeper_report of = { .event = KEEPER_PORT };
	struct verbs_config config = {
		.local = &keeper->config.local,
		.group = keeper->config.group.len == 0 ? nullptr : &keeper->config.group,
		.traffic_class = (uint8_t) (keeper->config.dscp << 2),
		.service_level = keeper->config.service_level,
	};
	int r;

	while (config.session == 0)
		if (getrandom(&config.session, sizeof config.session, 0) < 0)
			config.session = (uint64_t) time(nullptr) << 32 | (uint32_t) getpid();
	r = keeper->config.module->open(&config, &keeper->port, of.why);
	if (r < 0) {
		keeper->port = nullptr;
		of.event = KEEPER_ABSENT;
		if (r != -EAGAIN && strcmp(of.why, keeper->said) != 0) {
			report(keeper, &of);
			memcpy(keeper->said, of.why, sizeof keeper->said);
		}
		keeper->open_at_ns = clock_now_ns() + keeper->open_wait_ns;
		keeper->open_wait_ns = MIN(2 * keeper->open_wait_ns, OPEN_AGAIN_NS_MAX);
		return;
	}
	keeper->said[0] = '\0';
	keeper->lost = false;
	keeper->open_wait_ns = OPEN_AGAIN_NS;
	keeper->opened_ns = clock_now_ns();
	keeper->join_at_ns = 0;
	keeper->join_wait_ns = JOIN_AGAIN_NS;
	of.session = config.session;
	of.port = keeper->port;
	report(keeper, &of);
	news_take(keeper);
}

/* Another port is opened at once, unless this one failed soon after it was opened.  Each port costs
 * registered memory, greetings to all nodes and log lines. */
static void
port_close(struct iba_keeper *keeper)
{
	uint64_t now_ns = clock_now_ns();

	if (keeper->port == nullptr)
		return;
	keeper->config.module->close(keeper->port);
	keeper->port = nullptr;
	keeper->open_at_ns = now_ns;
	if (now_ns - keeper->opened_ns >= STABLE_NS) {
		keeper->failed_wait_ns = OPEN_AGAIN_NS;
		return;
	}
	keeper->open_at_ns += keeper->failed_wait_ns;
	keeper->failed_wait_ns = MIN(2 * keeper->failed_wait_ns, FAILED_AGAIN_NS_MAX);
}

static void
route_make(struct iba_keeper *keeper, const struct iba_keeper_order *order)
{
	struct iba_keeper_report of = {
		.event = KEEPER_ROUTE, .slot = order->slot, .session = order->session,
	};

	if (keeper->port == nullptr || keeper->lost)
		return;
	of.route = keeper->config.module->route(keeper->port, &order->place);
	if (of.route == nullptr)
		(void) snprintf(of.why, sizeof of.why, "%s", strerror(errno));
	report(keeper, &of);
}

static void
obey(struct iba_keeper *keeper, const struct iba_keeper_order *order)
{
	switch (order->request) {
	case KEEPER_MAKE_ROUTE:
		route_make(keeper, order);
		break;
	case KEEPER_FAILED:
		lose(keeper, "the device stopped accepting requests");
		break;
	case KEEPER_CLOSE:
		port_close(keeper);
		break;
	case KEEPER_MOVE:
		keeper->config.local = order->local;
		keeper->config.dscp = order->dscp;
		keeper->open_at_ns = keeper->opened_ns = 0;	/* The port itself did not fail. */
		lose(keeper, "the address of this node or its ip_dscp changed");
		break;
	case KEEPER_STOP:
		keeper->stopped = true;
		break;
	}
}

/* The time until something is due, for poll(); -1: nothing is. */
static int
wait_ms(const struct iba_keeper *keeper)
{
	uint64_t now_ns = clock_now_ns();
	uint64_t due_ns = keeper->port == nullptr ? keeper->open_at_ns : keeper->join_at_ns;

	if (keeper->port != nullptr && (keeper->lost || due_ns == 0))
		return -1;
	return now_ns >= due_ns ? 0 : (int) ((due_ns - now_ns + MS_NS - 1) / MS_NS);
}

/* Waits for an order, for news of the port, and for what is due. */
static void
turn(struct iba_keeper *keeper)
{
	struct pollfd look[3] = { { .fd = keeper->thread_fd, .events = POLLIN } };
	struct iba_keeper_order order;
	size_t count = 0;
	int fds[2];

	if (keeper->port != nullptr && !keeper->lost)
		count = keeper->config.module->news_fds(keeper->port, fds);
	for (size_t i = 0; i < count; i++)
		look[i + 1] = (struct pollfd) { .fd = fds[i], .events = POLLIN };
	if (poll(look, (nfds_t) count + 1, wait_ms(keeper)) < 0)
		return;
	if (look[1].revents != 0 || look[2].revents != 0)
		news_take(keeper);
	if (look[0].revents == 0)
		return;
	if (recv(keeper->thread_fd, &order, sizeof order, MSG_DONTWAIT) == (ssize_t) sizeof order)
		obey(keeper, &order);
	else if (errno != EAGAIN && errno != EINTR)
		keeper->stopped = true;
}

static void
due_do(struct iba_keeper *keeper)
{
	uint64_t now_ns = clock_now_ns();

	if (keeper->port == nullptr) {
		if (now_ns >= keeper->open_at_ns)
			port_open(keeper);
	} else if (!keeper->lost && keeper->join_at_ns != 0 && now_ns >= keeper->join_at_ns) {
		keeper->join_at_ns = 0;
		keeper->config.module->join(keeper->port);
		news_take(keeper);
	}
}

static void *
run(void *argument)
{
	struct iba_keeper *keeper = argument;

	while (!keeper->stopped) {
		due_do(keeper);
		turn(keeper);
	}
	return nullptr;
}

/* --- the main thread --- */

int
iba_keeper_new(const struct iba_keeper_config *config, struct iba_keeper **ret_keeper)
{
	struct iba_keeper *keeper = calloc(1, sizeof *keeper);
	int fds[2], r;

	if (keeper == nullptr)
		return -ENOMEM;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds) < 0) {
		r = -errno;
		free(keeper);
		return r;
	}
	keeper->config = *config;
	keeper->open_wait_ns = keeper->failed_wait_ns = OPEN_AGAIN_NS;
	keeper->main_fd = fds[0];
	keeper->thread_fd = fds[1];
	r = config->thread_start(&keeper->thread, run, keeper);
	if (r < 0) {
		(void) close(fds[0]);
		(void) close(fds[1]);
		free(keeper);
		return r;
	}
	*ret_keeper = keeper;
	return 0;
}

struct iba_keeper *
iba_keeper_free(struct iba_keeper *keeper)
{
	const struct iba_keeper_order stop = { .request = KEEPER_STOP };
	struct iba_keeper_report report;
	struct timespec until;

	if (keeper == nullptr)
		return nullptr;
	(void) iba_keeper_tell(keeper, &stop);
	until = clock_timespec(clock_read_ns(CLOCK_REALTIME) + END_WAIT_S * SEC_NS);
	/* The thread of a driver that hangs keeps its memory.  The daemon ends anyway. */
	if (pthread_timedjoin_np(keeper->thread, nullptr, &until) != 0)
		return nullptr;
	while (keeper->port != nullptr && iba_keeper_hear(keeper, &report))
		if (report.route != nullptr)
			keeper->config.module->route_free(keeper->port, report.route);
	port_close(keeper);
	(void) close(keeper->main_fd);
	(void) close(keeper->thread_fd);
	free(keeper);
	return nullptr;
}

int
iba_keeper_fd(const struct iba_keeper *keeper)
{
	return keeper->main_fd;
}

bool
iba_keeper_tell(struct iba_keeper *keeper, const struct iba_keeper_order *order)
{
	return send(keeper->main_fd, order, sizeof *order, MSG_DONTWAIT | MSG_NOSIGNAL)
	    == (ssize_t) sizeof *order;
}

bool
iba_keeper_hear(struct iba_keeper *keeper, struct iba_keeper_report *ret_report)
{
	if (__atomic_load_n(&keeper->waiting, __ATOMIC_ACQUIRE) == 0)
		return false;
	if (recv(keeper->main_fd, ret_report, sizeof *ret_report, MSG_DONTWAIT)
	    != (ssize_t) sizeof *ret_report)
		return false;
	__atomic_sub_fetch(&keeper->waiting, 1, __ATOMIC_RELEASE);
	return true;
}

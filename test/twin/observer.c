/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Prints what the programs of one node are told, with either daemon, and ends with that daemon.
 * Each line begins with CLOCK_MONOTONIC in seconds.
 *
 *	view RING QUORATE NODE...	an event of libquorum
 *	ask				quorum_getquorate() is called
 *	answer QUORATE RING		RING is 0 if an event has come with the answer
 *	send				a message is sent to a process group
 *	delivered			it has come back
 *	end
 *
 * Events, questions and messages have a thread each, because each of them may have to wait.
 *
 * `observer BYTES` is a load instead.  It only sends messages of that size, one after the other.
 */
#include <inttypes.h>
#include <poll.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include <corosync/cpg.h>
#include <corosync/quorum.h>

#include "test/support/bypassing.h"

#define ASK_MS		250
#define SEND_MS		500
#define LOAD_MS		50
#define RETRY_MS	100
#define CONNECT_TRIES	600

static uint64_t asked_ring, asked_events;
static size_t load_bytes;
static bool is_delivered;

static uint64_t
now_ms(void)
{
	struct timespec now;

	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t) now.tv_sec * 1000 + (uint64_t) now.tv_nsec / 1000000;
}

/* All observers wake at the same moments, which saves processor time. */
static int
until_tick_ms(unsigned int period_ms)
{
	return (int) (period_ms - now_ms() % period_ms);
}

static void __attribute__((format(printf, 1, 2)))
say(const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	flockfile(stdout);
	printf("%.3f ", (double) now_ms() / 1000);
	vprintf(format, arguments);
	putchar('\n');
	(void) fflush(stdout);
	funlockfile(stdout);
	va_end(arguments);
}

/* Returns whether the call has to be repeated, and ends the program after any other error. */
static bool
is_refused(cs_error_t error)
{
	if (error == CS_OK)
		return false;
	if (error != CS_ERR_TRY_AGAIN) {
		say("end");
		_exit(0);
	}
	(void) poll(nullptr, 0, RETRY_MS);
	return true;
}

/* Like is_refused(), for a daemon that may still be starting. */
static bool
is_absent(cs_error_t error, int tries)
{
	return is_refused(error != CS_OK && tries < CONNECT_TRIES ? CS_ERR_TRY_AGAIN : error);
}

static quorum_handle_t
quorum_follow(quorum_notification_fn_t notify)
{
	quorum_callbacks_t calls = { .quorum_notify_fn = notify };
	quorum_handle_t handle;
	uint32_t type;

	for (int tries = 0; is_absent(quorum_initialize(&handle, &calls, &type), tries); tries++)
		continue;
	while (is_refused(quorum_trackstart(handle, CS_TRACK_CURRENT | CS_TRACK_CHANGES)))
		continue;
	return handle;
}

static void
on_view(quorum_handle_t, uint32_t quorate, uint64_t ring, uint32_t count, uint32_t *nodes)
{
	char list[128] = "";
	size_t used = 0;

	for (uint32_t i = 0; i < count && used < sizeof list; i++)
		used += (size_t) snprintf(list + used, sizeof list - used, " %" PRIu32, nodes[i]);
	say("view %" PRIu64 " %" PRIu32 "%s", ring, quorate, list);
}

static void
on_ring(quorum_handle_t handle, uint32_t quorate, uint64_t ring, uint32_t count, uint32_t *nodes)
{
	(void) handle, (void) quorate, (void) count, (void) nodes;
	asked_ring = ring;
	asked_events++;
}

static void *
questions_run(void *unused)
{
	const quorum_handle_t handle = quorum_follow(on_ring);
	struct pollfd fd = { .events = POLLIN };

	while (!is_refused(quorum_fd_get(handle, &fd.fd))) {
		const uint64_t events = asked_events;
		int quorate = 0;

		say("ask");
		while (is_refused(quorum_getquorate(handle, &quorate)))
			continue;
		(void) is_refused(quorum_dispatch(handle, CS_DISPATCH_ALL));
		say("answer %d %" PRIu64, quorate, events == asked_events ? asked_ring : 0);
		if (events == asked_events)
			(void) poll(&fd, 1, until_tick_ms(ASK_MS));
	}
	return unused;
}

static void
on_message(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid,
    void *data, size_t len)
{
	(void) handle, (void) group, (void) node, (void) pid, (void) data, (void) len;
	is_delivered = true;
}

/* Each node has a group of its own, so a message passes all daemons but wakes only its sender. */
static void *
messages_run(void *unused)
{
	const cpg_model_v1_data_t calls = { .cpg_deliver_fn = on_message };
	static char text[1 << 20];
	struct cpg_name name = {};
	const struct iovec iov = { text, load_bytes > 0 ? MIN(load_bytes, sizeof text) : 8 };
	unsigned int node = 0;
	cpg_handle_t handle;

	for (int tries = 0; is_absent(bypassing_initialize(&handle, calls), tries); tries++)
		continue;
	while (is_refused(cpg_local_get(handle, &node)))
		continue;
	name.length = (uint32_t) snprintf(name.value, sizeof name.value, "%u.%zu",
	    node, load_bytes);
	while (is_refused(cpg_join(handle, &name)))
		continue;
	do {
		say("send");
		while (is_refused(cpg_mcast_joined(handle, CPG_TYPE_AGREED, &iov, 1)))
			continue;
		for (is_delivered = false; !is_delivered;)
			(void) is_refused(cpg_dispatch(handle, CS_DISPATCH_ONE));
		say("delivered");
	} while (poll(nullptr, 0, until_tick_ms(load_bytes > 0 ? LOAD_MS : SEND_MS)) == 0);
	return unused;
}

int
main(int argc, char **argv)
{
	quorum_handle_t handle;
	pthread_t thread;

	if (argc > 1) {
		load_bytes = strtoul(argv[1], nullptr, 10);
		(void) messages_run(nullptr);
		return 0;
	}
	handle = quorum_follow(on_view);
	if (pthread_create(&thread, nullptr, questions_run, nullptr) != 0
	    || pthread_create(&thread, nullptr, messages_run, nullptr) != 0)
		return 1;
	while (is_refused(quorum_dispatch(handle, CS_DISPATCH_BLOCKING)))
		continue;
	return 0;
}

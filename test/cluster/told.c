/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Prints all that a program is told about quorum, for scenes.bash.  Each kind of call has a thread
 * and a connection of its own, because quorum_getquorate() may wait.  The program also runs on the
 * libraries of the releases and of the distribution, and ends when a call fails.
 *
 *	MS event 0|1 MEMBERS	a notification, with the number of members
 *	MS answer 0|1 YES_MS	quorum_getquorate() has a new answer; YES_MS is the time of the last
 *				question that got a yes
 *	MS waited MS		quorum_getquorate() has taken so long
 *	MS info MS		votequorum_getinfo() has taken longer than ever before
 *	MS failed CALL ERROR
 */
#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include <corosync/quorum.h>
#include <corosync/votequorum.h>

#define ASK_US		20000
#define INFO_US		200000
#define WAITED_MS	500

static double
now_ms(void)
{
	struct timespec now;

	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return (double) now.tv_sec * 1e3 + (double) now.tv_nsec / 1e6;
}

static void
must(const char *call, cs_error_t error)
{
	if (error == CS_OK)
		return;
	printf("%.3f failed %s %d\n", now_ms(), call, (int) error);
	_exit(1);
}

[[noreturn]] static void *
answers_follow(void *connection)
{
	const quorum_handle_t handle = *(quorum_handle_t *) connection;
	double yes_ms = 0;
	int before = -1, quorate;

	for (;; (void) usleep(ASK_US)) {
		const double asked_ms = now_ms();

		must("quorum_getquorate", quorum_getquorate(handle, &quorate));
		if (now_ms() - asked_ms > WAITED_MS)
			printf("%.3f waited %.0f\n", now_ms(), now_ms() - asked_ms);
		if (quorate != 0)
			yes_ms = asked_ms;
		if (quorate != before)
			printf("%.3f answer %d %.3f\n", now_ms(), quorate, yes_ms);
		before = quorate;
	}
}

[[noreturn]] static void *
info_follow(void *connection)
{
	const votequorum_handle_t handle = *(votequorum_handle_t *) connection;
	struct votequorum_info info;
	double longest_ms = -1;

	for (;; (void) usleep(INFO_US)) {
		const double asked_ms = now_ms();

		must("votequorum_getinfo", votequorum_getinfo(handle, 0, &info));
		if (now_ms() - asked_ms < longest_ms + 1)
			continue;
		longest_ms = now_ms() - asked_ms;
		printf("%.3f info %.0f\n", now_ms(), longest_ms);
	}
}

static void
on_quorum(quorum_handle_t handle, uint32_t quorate, struct quorum_ring_id ring, uint32_t count,
    const uint32_t *members)
{
	(void) handle, (void) ring, (void) members;
	printf("%.3f event %" PRIu32 " %" PRIu32 "\n", now_ms(), quorate, count);
}

int
main(void)
{
	quorum_model_v1_data_t calls = { .quorum_notify_fn = on_quorum };
	quorum_handle_t handle, asking;
	votequorum_handle_t votes;
	pthread_t answers, info;
	uint32_t type;

	setlinebuf(stdout);
	/* The libraries of the distribution can fail when threads connect at the same time. */
	must("quorum_initialize", quorum_initialize(&asking, nullptr, &type));
	must("votequorum_initialize", votequorum_initialize(&votes, nullptr));
	must("quorum_model_initialize", quorum_model_initialize(&handle, QUORUM_MODEL_V1,
	    (quorum_model_data_t *) &calls, &type, nullptr));
	if (pthread_create(&answers, nullptr, answers_follow, &asking) != 0
	    || pthread_create(&info, nullptr, info_follow, &votes) != 0)
		return 1;
	must("quorum_trackstart", quorum_trackstart(handle, CS_TRACK_CURRENT | CS_TRACK_CHANGES));
	must("quorum_dispatch", quorum_dispatch(handle, CS_DISPATCH_BLOCKING));
	return 0;
}

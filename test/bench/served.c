/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shows when a cluster gives service.  While its node has quorum, this program sends the time to a
 * process group every 5 ms.  There is service when such a message arrives without much delay at
 * another node that has quorum too.  The program uses only calls that the distribution's libraries
 * have, and ends with its daemon.
 *
 * Standard output has these lines, where MS is CLOCK_MONOTONIC in ms:
 *	MS served		a message of another node has arrived
 *	MS config COUNT		the group has this many members
 *	MS ring COUNT		the ring has this many members
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <corosync/cpg.h>
#include <corosync/quorum.h>

#include "test/support/bypassing.h"

#define PERIOD_MS	5
#define DELAY_MS_MAX	50	/* a message that waited longer shows no service of now */

static unsigned node_id;
static int quorate;

static double
now_ms(void)
{
	struct timespec now;

	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return (double) now.tv_sec * 1e3 + (double) now.tv_nsec / 1e6;
}

static void
on_deliver(cpg_handle_t handle, const struct cpg_name *group, uint32_t from, uint32_t pid,
    void *data, size_t len)
{
	double sent_ms;

	(void) handle, (void) group, (void) pid;
	if (from == node_id || len != sizeof sent_ms || !quorate)
		return;
	memcpy(&sent_ms, data, sizeof sent_ms);
	if (now_ms() - sent_ms <= DELAY_MS_MAX)
		printf("%.3f served\n", now_ms());
}

static void
on_config(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members,
    size_t count, const struct cpg_address *left, size_t left_count,
    const struct cpg_address *joined, size_t joined_count)
{
	(void) handle, (void) group, (void) members;
	(void) left, (void) left_count, (void) joined, (void) joined_count;
	printf("%.3f config %zu\n", now_ms(), count);
}

static void
on_ring(cpg_handle_t handle, struct cpg_ring_id ring, uint32_t count, const uint32_t *members)
{
	(void) handle, (void) ring, (void) members;
	printf("%.3f ring %u\n", now_ms(), count);
}

/* Repeats a call for up to 30 s, because the daemon has just been started. */
#define PATIENTLY(call) do { \
	for (int tries = 0; (call) != CS_OK; (void) poll(nullptr, 0, 10)) { \
		if (++tries == 3000) { \
			fprintf(stderr, "served: %s fails.\n", #call); \
			exit(EXIT_FAILURE); \
		} \
	} \
} while (0)

int
main(void)
{
	cpg_model_v1_data_t model = { .model = CPG_MODEL_V1, .cpg_deliver_fn = on_deliver,
		.cpg_confchg_fn = on_config, .cpg_totem_confchg_fn = on_ring };
	struct cpg_name name = { .length = 6, .value = "served" };
	struct pollfd events = { .events = POLLIN };
	quorum_callbacks_t none = {};
	quorum_handle_t quorum;
	cpg_handle_t group;
	uint32_t type;
	double sent_ms = 0;
	struct iovec message = { .iov_base = &sent_ms, .iov_len = sizeof sent_ms };

	(void) setvbuf(stdout, nullptr, _IOLBF, 0);
	PATIENTLY(bypassing_initialize(&group, model));
	PATIENTLY(quorum_initialize(&quorum, &none, &type));
	PATIENTLY(cpg_local_get(group, &node_id));
	PATIENTLY(cpg_fd_get(group, &events.fd));
	PATIENTLY(cpg_join(group, &name));
	while (cpg_dispatch(group, CS_DISPATCH_ALL) == CS_OK) {
		if (now_ms() - sent_ms >= PERIOD_MS) {
			if (quorum_getquorate(quorum, &quorate) != CS_OK)
				quorate = 0;
			sent_ms = now_ms();
			if (quorate)
				(void) cpg_mcast_joined(group, CPG_TYPE_AGREED, &message, 1);
		}
		(void) poll(&events, 1, PERIOD_MS);
	}
	return EXIT_FAILURE;
}

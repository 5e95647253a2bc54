/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * witness FIRST [MS]: sends messages with numbers from FIRST on, asks for quorum all the time, and
 * prints all that it is told, for chaos_check.py.  With MS it asks at least so often, and sends
 * after ten times that.  It ends with its daemon.  MEMBER is NODE:PID, and times are
 * CLOCK_MONOTONIC in us.
 *
 *	self MEMBER
 *	message MEMBER NUMBER
 *	damaged MEMBER
 *	group MEMBER... -MEMBER... +MEMBER...	the members, those that left, and those that joined
 *	ring NODE.SEQUENCE NODE...
 *	quorate SEQUENCE FROM UNTIL NODE...	all answers in this time and this ring were "yes"
 */
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/cpg.h>
#include <corosync/quorum.h>

#include "exec/base/prng.h"
#include "test/support/bypassing.h"

#define ASK_MS		5
#define REPORT_US	500000
#define WORDS_MAX	2048
#define NODES_MAX	128

static cpg_handle_t cpg;
static quorum_handle_t quorum;
static bool joined_group;

static struct {
	uint64_t ring, events;
	uint64_t from_us, until_us;	/* from_us is 0 until the first yes */
	uint32_t nodes[NODES_MAX], count;
} yes;

static uint64_t
now_us(void)
{
	return cs_timestamp_get() / 1000;
}

static void
nodes_print(const uint32_t *nodes, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		printf(" %" PRIu32, nodes[i]);
	putchar('\n');
}

/* The size and the content follow from the number.  Returns the size in bytes. */
static size_t
message_make(uint64_t *words, uint64_t number)
{
	struct prng prng = { .state = number };
	const size_t count = 1 + prng_below(&prng, number % 8 == 0 ? WORDS_MAX : WORDS_MAX / 16);

	words[0] = number;
	for (size_t i = 1; i < count; i++)
		words[i] = prng_u64(&prng);
	return count * sizeof *words;
}

static void
on_message(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid,
    void *data, size_t len)
{
	uint64_t number = 0, words[WORDS_MAX];

	(void) handle, (void) group;
	memcpy(&number, data, len < sizeof number ? len : sizeof number);
	if (message_make(words, number) == len && memcmp(words, data, len) == 0)
		printf("message %" PRIu32 ":%" PRIu32 " %" PRIu64 "\n", node, pid, number);
	else
		printf("damaged %" PRIu32 ":%" PRIu32 "\n", node, pid);
}

static void
members_print(const char *sign, const struct cpg_address *members, size_t count)
{
	for (size_t i = 0; i < count; i++)
		printf(" %s%" PRIu32 ":%" PRIu32, sign, members[i].nodeid, members[i].pid);
}

static void
on_group(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members,
    size_t count, const struct cpg_address *left, size_t left_count,
    const struct cpg_address *joined, size_t joined_count)
{
	(void) handle, (void) group;
	joined_group = true;
	printf("group");
	members_print("", members, count);
	members_print("-", left, left_count);
	members_print("+", joined, joined_count);
	putchar('\n');
}

static void
on_ring(cpg_handle_t, struct cpg_ring_id ring, uint32_t count, const uint32_t *nodes)
{
	printf("ring %" PRIu32 ".%" PRIu64, ring.nodeid, ring.seq);
	nodes_print(nodes, count);
}

static void
yes_print(void)
{
	if (yes.from_us == 0)
		return;
	printf("quorate %" PRIu64 " %" PRIu64 " %" PRIu64, yes.ring, yes.from_us, yes.until_us);
	nodes_print(yes.nodes, yes.count);
}

static void
yes_end(void)
{
	yes_print();
	yes.from_us = 0;
}

static void
on_quorum(quorum_handle_t handle, uint32_t quorate, struct quorum_ring_id ring, uint32_t count,
    const uint32_t *nodes)
{
	(void) handle, (void) quorate;
	yes_end();
	yes.events++;
	yes.ring = ring.seq;
	yes.count = count < NODES_MAX ? count : NODES_MAX;
	memcpy(yes.nodes, nodes, yes.count * sizeof *nodes);
}

static bool
is_alive(cs_error_t error)
{
	return error == CS_OK || error == CS_ERR_TRY_AGAIN;
}

/* An answer belongs to the last known ring if no event has come with it.  The printed time begins
 * after the first answer and ends before the last question, so delays can only shorten it. */
static bool
quorum_ask(void)
{
	const uint64_t events = yes.events, asked_us = now_us();
	int quorate = 0;
	const cs_error_t error = quorum_getquorate(quorum, &quorate);
	const uint64_t answered_us = now_us();

	if (!is_alive(error) || !is_alive(quorum_dispatch(quorum, CS_DISPATCH_ALL)))
		return false;
	if (error != CS_OK || quorate == 0 || events == 0 || events != yes.events) {
		yes_end();
		return true;
	}
	yes.until_us = asked_us;
	if (yes.from_us == 0)
		yes.from_us = answered_us;
	if (yes.until_us > yes.from_us + REPORT_US) {
		yes_print();
		yes.from_us = answered_us;
	}
	return true;
}

static bool
daemon_connect(void)
{
	cpg_model_v1_data_t group_calls = { .cpg_deliver_fn = on_message,
	    .cpg_confchg_fn = on_group, .cpg_totem_confchg_fn = on_ring,
	    .flags = CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF };
	quorum_model_v1_data_t quorum_calls = { .quorum_notify_fn = on_quorum };
	const struct cpg_name name = { .length = 7, .value = "witness" };
	unsigned int node;
	uint32_t type;

	if (bypassing_initialize(&cpg, group_calls) != CS_OK)
		return false;
	if (quorum_model_initialize(&quorum, QUORUM_MODEL_V1, (quorum_model_data_t *) &quorum_calls,
	    &type, nullptr) == CS_OK) {
		if (quorum_trackstart(quorum, CS_TRACK_CURRENT | CS_TRACK_CHANGES) == CS_OK
		    && cpg_local_get(cpg, &node) == CS_OK && cpg_join(cpg, &name) == CS_OK)
			return printf("self %u:%d\n", node, (int) getpid()) > 0;
		(void) quorum_finalize(quorum);
	}
	(void) cpg_finalize(cpg);
	return false;
}

int
main(int argc, char **argv)
{
	uint64_t number, send_us = 0, words[WORDS_MAX] = {};
	struct pollfd fd = { .events = POLLIN };
	const int ask_ms = argc > 2 ? (int) strtol(argv[2], nullptr, 10) : ASK_MS;

	if (argc < 2)
		return 2;
	number = strtoull(argv[1], nullptr, 10);
	for (int tries = 0; !daemon_connect(); tries++)
		if (tries > 6000 || poll(nullptr, 0, 20) < 0)
			return 1;
	if (cpg_fd_get(cpg, &fd.fd) != CS_OK)
		return 1;
	while (is_alive(cpg_dispatch(cpg, CS_DISPATCH_ALL)) && fflush(stdout) == 0
	    && quorum_ask()) {
		if (joined_group && now_us() >= send_us) {
			const struct iovec iov = { words, message_make(words, number) };

			number += cpg_mcast_joined(cpg, number % 3 == 0 ? CPG_TYPE_SAFE
			    : CPG_TYPE_AGREED, &iov, 1) == CS_OK;
			send_us = now_us() + (uint64_t) ask_ms * 10000;
		}
		(void) poll(&fd, 1, ask_ms);
	}
	yes_end();
	return 0;
}

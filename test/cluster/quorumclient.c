/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A program that uses quorum, for libquorum.test.
 *
 *	quorumclient watch		join a group, and print a line for each event:
 *					    MS group COUNT		a view of the group
 *					    MS nodes RING MEMBERS +JOINED -LEFT
 *					    MS quorum RING 0|1
 *					It sends a message in each ring, and ends with an error when
 *					one of a new ring comes before the quorum event of that ring
 *					can be read.
 *	quorumclient listen		the same, but send nothing
 *	quorumclient ask		ask for quorum all the time, and print each new answer:
 *					    MS answer 0|1 MS_OF_THE_LAST_YES
 *	quorumclient device NAME MS	be a quorum device that votes MS after each new ring
 *	quorumclient calls		try all calls of libvotequorum on a ring of three nodes
 */
#include <endian.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>

#include "test/support/bypassing.h"

#define POLL_MS	1000

static uint64_t group_ring, quorum_ring;	/* sequence numbers; the first is little-endian */
static quorum_handle_t quorum;
static bool sends;
static cpg_handle_t cpg;

static double
now_ms(void)
{
	struct timespec now;

	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return (double) now.tv_sec * 1e3 + (double) now.tv_nsec / 1e6;
}

static void
must(const char *what, cs_error_t error)
{
	if (error == CS_OK)
		return;
	(void) fprintf(stderr, "%s: %s\n", what, cs_strerror(error));
	exit(1);
}

/* --- watch --- */

static void
print_list(const char *sign, const uint32_t *list, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		(void) printf(" %s%" PRIu32, sign, list[i]);
}

static void
on_nodes(quorum_handle_t, struct quorum_ring_id ring, uint32_t count, const uint32_t *list,
    uint32_t joined_count, const uint32_t *joined, uint32_t left_count, const uint32_t *left)
{
	(void) printf("%.3f nodes %" PRIu64, now_ms(), ring.seq);
	print_list("", list, count);
	print_list("+", joined, joined_count);
	print_list("-", left, left_count);
	(void) printf("\n");
}

static void
on_quorum(quorum_handle_t, uint32_t quorate, struct quorum_ring_id ring, uint32_t,
    const uint32_t *)
{
	quorum_ring = ring.seq;
	(void) printf("%.3f quorum %" PRIu64 " %" PRIu32 "\n", now_ms(), ring.seq, quorate);
}

static void
on_message(cpg_handle_t, const struct cpg_name *, uint32_t node, uint32_t,
    void *data, size_t len)
{
	uint64_t ring;

	memcpy(&ring, data, len < sizeof ring ? len : sizeof ring);
	ring = le64toh(ring);
	if (ring > quorum_ring)
		must("quorum_dispatch", quorum_dispatch(quorum, CS_DISPATCH_ALL));
	if (ring <= quorum_ring)
		return;
	(void) fprintf(stderr, "node %" PRIu32 " has sent a message in ring %" PRIu64
	    ", but the last quorum event is of ring %" PRIu64 "\n", node, ring, quorum_ring);
	exit(1);
}

static void
on_view(cpg_handle_t, const struct cpg_name *, const struct cpg_address *,
    size_t count, const struct cpg_address *, size_t,
    const struct cpg_address *, size_t)
{
	(void) printf("%.3f group %zu\n", now_ms(), count);
}

static void
on_ring(cpg_handle_t handle, struct cpg_ring_id ring, uint32_t, const uint32_t *)
{
	struct iovec iov = { .iov_base = &group_ring, .iov_len = sizeof group_ring };

	group_ring = htole64(ring.seq);
	while (sends && cpg_mcast_joined(handle, CPG_TYPE_AGREED, &iov, 1) == CS_ERR_TRY_AGAIN)
		(void) usleep(1000);
}

[[noreturn]] static void
watch(void)
{
	cpg_model_v1_data_t group_calls = { .cpg_deliver_fn = on_message,
	    .cpg_confchg_fn = on_view, .cpg_totem_confchg_fn = on_ring };
	quorum_model_v1_data_t quorum_calls = { .quorum_notify_fn = on_quorum,
	    .nodelist_notify_fn = on_nodes };
	struct cpg_name name = { .length = 6, .value = "quorum" };
	struct pollfd fds[2] = { { .events = POLLIN }, { .events = POLLIN } };
	uint32_t type;

	must("quorum_model_initialize", quorum_model_initialize(&quorum, QUORUM_MODEL_V1,
	    (quorum_model_data_t *) &quorum_calls, &type, nullptr));
	must("cpg_model_initialize", bypassing_initialize(&cpg, group_calls));
	must("quorum_fd_get", quorum_fd_get(quorum, &fds[0].fd));
	must("cpg_fd_get", cpg_fd_get(cpg, &fds[1].fd));
	must("quorum_trackstart", quorum_trackstart(quorum, CS_TRACK_CHANGES));
	must("cpg_join", cpg_join(cpg, &name));
	for (;;) {
		(void) fflush(stdout);
		(void) poll(fds, 2, -1);
		/* The group first, so that a quorum event which is late would be found. */
		must("cpg_dispatch", cpg_dispatch(cpg, CS_DISPATCH_ALL));
		must("quorum_dispatch", quorum_dispatch(quorum, CS_DISPATCH_ALL));
	}
}

/* The time of a yes is taken after the answer, so it is never too early. */
[[noreturn]] static void
ask(void)
{
	double yes_ms = 0;
	uint32_t type;
	int before = -1, quorate;

	must("quorum_initialize", quorum_initialize(&quorum, nullptr, &type));
	for (;; (void) usleep(500)) {
		must("quorum_getquorate", quorum_getquorate(quorum, &quorate));
		yes_ms = quorate != 0 ? now_ms() : yes_ms;
		if (quorate != before)
			(void) printf("%.3f answer %d %.3f\n", now_ms(), quorate, yes_ms);
		(void) fflush(stdout);
		before = quorate;
	}
}

/* --- device --- */

static votequorum_ring_id_t device_ring;
static double device_due_ms;
static double device_delay_ms;

static void
on_device_nodes(votequorum_handle_t, uint64_t context, votequorum_ring_id_t ring,
    uint32_t, uint32_t *)
{
	(void) printf("%.3f ring %" PRIu64 " context %" PRIu64 "\n", now_ms(), ring.seq, context);
	device_ring = ring;
	device_due_ms = now_ms() + device_delay_ms;
}

static void
on_device_quorum(votequorum_handle_t, uint64_t, uint32_t quorate, uint32_t count,
    votequorum_node_t *list)
{
	(void) printf("%.3f quorum %" PRIu32, now_ms(), quorate);
	for (uint32_t i = 0; i < count; i++)
		(void) printf(" %" PRIu32 ":%" PRIu32, list[i].nodeid, list[i].state);
	(void) printf("\n");
}

[[noreturn]] static void
device(const char *name, const char *delay)
{
	votequorum_callbacks_t calls = { .votequorum_nodelist_notify_fn = on_device_nodes,
	    .votequorum_quorum_notify_fn = on_device_quorum };
	struct pollfd fd = { .events = POLLIN };
	struct votequorum_info info;
	votequorum_handle_t handle;
	cs_error_t error;

	device_delay_ms = (double) strtoul(delay, nullptr, 10);
	must("votequorum_initialize", votequorum_initialize(&handle, &calls));
	must("votequorum_fd_get", votequorum_fd_get(handle, &fd.fd));
	must("votequorum_qdevice_register", votequorum_qdevice_register(handle, name));
	must("votequorum_getinfo", votequorum_getinfo(handle, 0, &info));
	if ((info.flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED) == 0)
		must("the flag of the registered device", CS_ERR_NOT_EXIST);
	must("votequorum_trackstart", votequorum_trackstart(handle, 42, CS_TRACK_CHANGES));
	for (;;) {
		double left_ms = device_due_ms - now_ms();

		(void) fflush(stdout);
		(void) poll(&fd, 1, left_ms > 0 ? (int) left_ms + 1 : 0);
		must("votequorum_dispatch", votequorum_dispatch(handle, CS_DISPATCH_ALL));
		if (now_ms() < device_due_ms)
			continue;
		error = votequorum_qdevice_poll(handle, name, 1, device_ring);
		if (error != CS_ERR_MESSAGE_ERROR)	/* the next ring is there already */
			must("votequorum_qdevice_poll", error);
		device_due_ms = now_ms() + POLL_MS;
	}
}

/* --- calls --- */

static int failed;

static void
check(const char *call, cs_error_t error, cs_error_t wanted)
{
	if (error == wanted)
		return;
	(void) printf("%s: %s instead of %s\n", call, cs_strerror(error), cs_strerror(wanted));
	failed = 1;
}
#define CHECK(call, wanted)	check(#call, call, wanted)

static void
check_number(const char *what, unsigned int number, unsigned int wanted)
{
	if (number == wanted)
		return;
	(void) printf("%s: %u instead of %u\n", what, number, wanted);
	failed = 1;
}
#define CHECK_NUMBER(what, wanted)	check_number(#what, what, wanted)

static void
calls_change(votequorum_handle_t handle)
{
	struct votequorum_info info;

	CHECK(votequorum_setexpected(handle, 0), CS_ERR_INVALID_PARAM);
	CHECK(votequorum_setexpected(handle, 2), CS_ERR_INVALID_PARAM);	/* three are present */
	CHECK(votequorum_setexpected(handle, 99), CS_ERR_INVALID_PARAM);
	CHECK(votequorum_setexpected(handle, 4), CS_OK);
	CHECK(votequorum_getinfo(handle, 0, &info), CS_OK);
	CHECK_NUMBER(info.highest_expected, 4);
	CHECK_NUMBER(info.quorum, 3);
	CHECK(votequorum_setexpected(handle, 3), CS_OK);
	CHECK(votequorum_setvotes(handle, 77, 1), CS_ERR_NAME_NOT_FOUND);
	CHECK(votequorum_setvotes(handle, 2, 2), CS_OK);
	CHECK(votequorum_getinfo(handle, 2, &info), CS_OK);
	CHECK_NUMBER(info.total_votes, 4);
	CHECK(votequorum_setvotes(handle, 2, 1), CS_OK);
}

static char order[8];			/* of the callbacks */

static void
order_add(char callback)
{
	size_t count = strlen(order);

	if (count + 1 < sizeof order)
		order[count] = callback;
}

static void
on_order_quorum(votequorum_handle_t, uint64_t, uint32_t, uint32_t,
    votequorum_node_t *)
{
	order_add('q');
}

static void
on_order_expected(votequorum_handle_t, uint64_t, uint32_t)
{
	order_add('e');
}

/* A change of the votes that keeps quorum causes only the callback for the expected votes. */
static void
calls_order(void)
{
	votequorum_callbacks_t callbacks = { .votequorum_quorum_notify_fn = on_order_quorum,
	    .votequorum_expectedvotes_notify_fn = on_order_expected };
	votequorum_handle_t handle;

	must("votequorum_initialize", votequorum_initialize(&handle, &callbacks));
	CHECK(votequorum_trackstart(handle, 1, CS_TRACK_CHANGES_ONLY), CS_OK);
	CHECK(votequorum_setexpected(handle, 4), CS_OK);
	CHECK(votequorum_setexpected(handle, 3), CS_OK);
	for (int i = 0; i < 200 && strlen(order) < 2; i++) {
		(void) usleep(10000);
		CHECK(votequorum_dispatch(handle, CS_DISPATCH_ALL), CS_OK);
	}
	CHECK_NUMBER(strcmp(order, "ee") == 0, 1);
	CHECK(votequorum_finalize(handle), CS_OK);
}

/* No device is configured. */
static void
calls_device(votequorum_handle_t handle)
{
	const votequorum_ring_id_t ring = { 1, 1 };
	char name[VOTEQUORUM_QDEVICE_MAX_NAME_LEN + 1];

	memset(name, 'n', sizeof name - 1);
	name[sizeof name - 1] = '\0';
	CHECK(votequorum_qdevice_register(handle, "d"), CS_OK);
	CHECK(votequorum_qdevice_unregister(handle, "d"), CS_OK);
	CHECK(votequorum_qdevice_register(handle, nullptr), CS_ERR_INVALID_PARAM);
	CHECK(votequorum_qdevice_register(handle, ""), CS_ERR_INVALID_PARAM);
	CHECK(votequorum_qdevice_register(handle, name), CS_ERR_INVALID_PARAM);
	CHECK(votequorum_qdevice_unregister(handle, "d"), CS_ERR_NOT_EXIST);
	CHECK(votequorum_qdevice_update(handle, "d", "e"), CS_ERR_NOT_EXIST);
	CHECK(votequorum_qdevice_update(handle, "d", nullptr), CS_ERR_INVALID_PARAM);
	CHECK(votequorum_qdevice_update(handle, "d", ""), CS_ERR_INVALID_PARAM);
	CHECK(votequorum_qdevice_poll(handle, "d", 1, ring), CS_ERR_NOT_EXIST);
	CHECK(votequorum_qdevice_master_wins(handle, "d", 1), CS_ERR_NOT_EXIST);
}

static int
calls(void)
{
	votequorum_handle_t handle;
	struct votequorum_info info;
	void *context;
	int fd;

	CHECK(votequorum_initialize(nullptr, nullptr), CS_ERR_INVALID_PARAM);
	must("votequorum_initialize", votequorum_initialize(&handle, nullptr));
	CHECK(votequorum_getinfo(handle, 0, nullptr), CS_ERR_INVALID_PARAM);
	CHECK(votequorum_getinfo(handle, 77, &info), CS_ERR_NOT_EXIST);
	CHECK(votequorum_getinfo(handle, 3, &info), CS_OK);
	CHECK_NUMBER(info.node_id, 3);
	CHECK_NUMBER(info.node_state, VOTEQUORUM_NODESTATE_MEMBER);
	CHECK_NUMBER(info.total_votes, 3);
	CHECK_NUMBER(info.quorum, 2);
	CHECK_NUMBER(info.flags, VOTEQUORUM_INFO_QUORATE);
	calls_change(handle);
	calls_order();
	calls_device(handle);
	CHECK(votequorum_context_set(handle, &fd), CS_OK);
	CHECK(votequorum_context_get(handle, &context), CS_OK);
	CHECK_NUMBER(context == &fd, 1);
	CHECK(votequorum_trackstart(handle, 1, 0), CS_OK);
	CHECK(votequorum_trackstop(handle), CS_ERR_NOT_EXIST);
	CHECK(votequorum_trackstart(handle, 1, CS_TRACK_CHANGES), CS_OK);
	CHECK(votequorum_trackstart(handle, 1, CS_TRACK_CHANGES), CS_ERR_EXIST);
	CHECK(votequorum_trackstop(handle), CS_OK);
	CHECK(votequorum_dispatch(handle, CS_DISPATCH_ALL), CS_OK);
	CHECK(votequorum_trackstart(handle, 1, CS_TRACK_CHANGES_ONLY), CS_OK);
	CHECK(votequorum_dispatch(handle, CS_DISPATCH_ONE_NONBLOCKING), CS_ERR_TRY_AGAIN);
	CHECK(votequorum_finalize(handle), CS_OK);
	CHECK(votequorum_finalize(handle), CS_ERR_BAD_HANDLE);
	CHECK(votequorum_getinfo(handle, 0, &info), CS_ERR_BAD_HANDLE);
	CHECK(votequorum_fd_get(handle, &fd), CS_ERR_BAD_HANDLE);
	return failed;
}

int
main(int argc, char **argv)
{
	sends = argc == 2 && strcmp(argv[1], "watch") == 0;
	if (sends || (argc == 2 && strcmp(argv[1], "listen") == 0))
		watch();
	if (argc == 2 && strcmp(argv[1], "ask") == 0)
		ask();
	if (argc == 2 && strcmp(argv[1], "calls") == 0)
		return calls();
	if (argc == 4 && strcmp(argv[1], "device") == 0)
		device(argv[2], argv[3]);
	(void) fprintf(stderr, "usage: quorumclient watch|listen|ask|calls|device NAME MS\n");
	return 2;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests how the module for InfiniBand sends when the queue of the device is full, and which
 * routes it asks for.  The device is a few functions.
 */
#include <errno.h>
#include <stdlib.h>
#include <time.h>

#include "exec/net/verbs/port.h"
#include "test/support/libcheck.h"

#define FRAMES		(2 * SEND_SLOTS)
#define SLOT_BYTES	128u
#define MS		UINT64_C(1000000)

static struct {
	struct verbs_port *port;
	struct ibv_context context;
	struct ibv_qp queue_pair;
	struct ibv_cq completions;
	struct rdma_cm_id id;
	struct ibv_mr region;
	struct verbs_route route, *routes[1];
	uint64_t posted, completed, now_ns;
	bool paused;
	struct ibv_ah handle;
	struct ibv_ah_attr way;		/* of the last route */
} device;

/* The port has IBV_QPF_GRH_REQUIRED, as a virtual function has.  See ibv_create_ah(3). */
struct ibv_ah *
ibv_create_ah(struct ibv_pd *, struct ibv_ah_attr *way)
{
	device.way = *way;
	if (way->is_global && way->grh.hop_limit > 0 && way->port_num == 1 && way->sl < 16)
		return &device.handle;
	errno = EINVAL;
	return nullptr;
}

int
ibv_destroy_ah(struct ibv_ah *handle)
{
	ck_assert_ptr_eq(handle, &device.handle);
	return 0;
}

/* The port reads this clock.  Time passes only while it polls a paused device. */
int
clock_gettime(clockid_t, struct timespec *ret_now)
{
	ret_now->tv_sec = (time_t) (1 + device.now_ns / (1000 * MS));
	ret_now->tv_nsec = (long) (device.now_ns % (1000 * MS));
	return 0;
}

static int
device_post(struct ibv_qp *, struct ibv_send_wr *request, struct ibv_send_wr **)
{
	for (; request != nullptr; request = request->next)
		ck_assert_uint_eq(request->wr_id, ++device.posted);
	return 0;
}

/* Completes all requests that want it. */
static int
device_poll(struct ibv_cq *, int most, struct ibv_wc *ret_done)
{
	int count = 0;

	device.now_ns += device.paused ? 100 : 0;
	while (!device.paused && count < most
	    && device.completed + SEND_SIGNAL_EVERY <= device.posted) {
		device.completed += SEND_SIGNAL_EVERY;
		ret_done[count++] = (struct ibv_wc) { .wr_id = device.completed };
	}
	return count;
}

static void
device_begin(void)
{
	struct verbs_port *port = calloc(1, sizeof *port);

	ck_assert_ptr_nonnull(port);
	device.context.ops.post_send = device_post;
	device.context.ops.poll_cq = device_poll;
	device.queue_pair.context = device.completions.context = &device.context;
	device.id.port_num = 1;
	device.id.qp = &device.queue_pair;
	device.routes[0] = &device.route;
	port->id = &device.id;
	port->region = &device.region;
	port->slot_bytes = SLOT_BYTES;
	port->info.frame_bytes_max = SLOT_BYTES - SLOT_HEAD_BYTES;
	port->send.completions = &device.completions;
	port->send.memory = calloc(SEND_SLOTS, SLOT_BYTES);
	ck_assert_ptr_nonnull(port->send.memory);
	device.port = port;
}

static void
device_end(void)
{
	free(device.port->send.memory);
	free(device.port);
}

static void
frames_send(void)
{
	for (size_t i = 0; i < FRAMES; i++) {
		port_send(device.port, device.routes, 1, (const uint8_t *) "frame", 5);
		if (i % 16 == 0)
			port_flush(device.port);
	}
	port_flush(device.port);
}

/* The main thread waits once, not for each frame.  The port stays in use. */
START_TEST(a_paused_device_does_not_stop_the_daemon)
{
	const struct verbs_counts *counts;
	uint64_t begin_ns;

	device_begin();
	counts = &device.port->counts;
	frames_send();
	ck_assert_uint_eq(counts->tx_frames, FRAMES);
	device.paused = true;
	begin_ns = device.now_ns;
	frames_send();
	ck_assert_uint_lt(device.now_ns - begin_ns, 4 * MS);
	ck_assert_uint_ge(counts->tx_dropped, FRAMES - SEND_SLOTS);
	ck_assert_uint_eq(counts->failures, 0);
	device.paused = false;
	port_flush(device.port);
	frames_send();
	ck_assert_uint_eq(counts->tx_frames + counts->tx_dropped, 3 * FRAMES);
	ck_assert_uint_le(counts->tx_dropped, FRAMES);
	ck_assert_uint_eq(counts->failures, 0);
	device_end();
}
END_TEST

START_TEST(a_device_that_stays_paused_is_given_up)
{
	device_begin();
	device.paused = true;
	frames_send();
	ck_assert_uint_eq(device.port->counts.failures, 0);
	device.now_ns += 1100 * MS;
	frames_send();
	ck_assert_uint_gt(device.port->counts.failures, 0);
	device_end();
}
END_TEST

static void
route_check(struct verbs_route *route, uint8_t traffic_class, uint8_t service_level)
{
	ck_assert_ptr_nonnull(route);
	ck_assert_uint_eq(device.way.grh.traffic_class, traffic_class);
	ck_assert_uint_eq(device.way.sl, service_level);
	port_route_free(device.port, route);
	port_routes_destroy(device.port);
}

/* The first run is on InfiniBand within one subnet, and the second one on RoCE. */
START_TEST(routes_have_a_routing_header_and_the_class)
{
	const struct verbs_place to = { .gid = { [15] = 9 }, .lid = 4 };
	const struct rdma_ud_param group = { .ah_attr = {
		.is_global = 1, .port_num = 1, .sl = 1,
		.grh = { .hop_limit = 1, .traffic_class = 8 },
	} };
	bool roce = _i == 1;

	device_begin();
	device.port->ethernet = roce;
	device.port->gid_index = 5;
	device.port->traffic_class = 104;
	device.port->service_level = 3;
	route_check(port_route(device.port, &to), 104, 3);
	ck_assert_mem_eq(device.way.grh.dgid.raw, to.gid, sizeof to.gid);
	ck_assert_uint_eq(device.way.grh.sgid_index, 5);
	ck_assert_uint_eq(device.way.dlid, 4);
	route_check(port_group_route(device.port, &group), roce ? 104 : 8, roce ? 3 : 1);
	device.id.port_num = 2;
	ck_assert_ptr_null(port_route(device.port, &to));
	ck_assert_int_eq(errno, EINVAL);
	device_end();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("verbs");
	TCase *tcase = tcase_create("send");
	SRunner *runner;
	int failed;

	tcase_set_timeout(tcase, 60);
	tcase_add_test(tcase, a_paused_device_does_not_stop_the_daemon);
	tcase_add_test(tcase, a_device_that_stays_paused_is_given_up);
	tcase_add_loop_test(tcase, routes_have_a_routing_header_and_the_class, 0, 2);
	suite_add_tcase(suite, tcase);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

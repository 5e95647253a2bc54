/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A quorum device for the tests: it votes for each partition in which its node is, after a delay,
 * and polls again every 100 ms.  It asks the daemon something all the time, also while the engines
 * synchronise.
 *
 *	device NAME DELAY_MS [master]
 *
 * Prints a line for each quorum event: `quorate` or `inquorate`, the time in milliseconds of the
 * monotonic clock, and the longest call so far in milliseconds.
 */
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <corosync/client.h>
#include <corosync/ipc/votequorum_wire.h>
#include <corosync/util/units.h>

#define POLL_MS		100
#define TURN_MS		10

struct device {
	corosync_client_handle_t handle;
	char name[VQ_WIRE_NAME_BYTES];
	uint64_t delay_ns;
	struct vq_wire_nodes ring;	/* of the last event */
	uint64_t vote_ns;		/* when to poll next; 0: no ring yet */
	uint64_t call_ns_max;
};

static uint64_t
now_ns(void)
{
	struct timespec now;

	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t) now.tv_sec * 1000 * MS_NS + (uint64_t) now.tv_nsec;
}

static uint32_t
call(struct device *device, uint32_t function, const void *data, size_t len)
{
	union {
		struct vq_wire_reply reply;
		struct vq_wire_info info;
	} answer;
	uint64_t begin_ns = now_ns(), took_ns;
	cs_error_t error = corosync_client_call(device->handle, function, data, len, &answer,
	    sizeof answer, nullptr);

	took_ns = now_ns() - begin_ns;
	if (took_ns > device->call_ns_max)
		device->call_ns_max = took_ns;
	if (error != CS_OK) {
		printf("call %" PRIu32 ": error %d\n", function, (int) error);
		exit(1);
	}
	return answer.reply.error;
}

static uint32_t
device_call(struct device *device, uint32_t function, uint32_t value)
{
	struct vq_wire_device ask = {
		.ring_seq = device->ring.ring_seq, .ring_rep = device->ring.ring_rep,
		.value = value,
	};

	memcpy(ask.name, device->name, sizeof ask.name);
	return call(device, function, &ask, sizeof ask);
}

static void
on_event(corosync_client_handle_t, uint32_t function, const void *data, size_t len,
    void *context)
{
	struct device *device = context;
	struct vq_wire_quorum quorum;

	if (function == VQ_EVENT_NODES && len >= sizeof device->ring) {
		memcpy(&device->ring, data, sizeof device->ring);
		device->vote_ns = now_ns() + device->delay_ns;
	} else if (function == VQ_EVENT_QUORUM && len >= sizeof quorum) {
		memcpy(&quorum, data, sizeof quorum);
		printf("%s %.3f %.3f\n", quorum.quorate != 0 ? "quorate" : "inquorate",
		    (double) now_ns() / 1e6, (double) device->call_ns_max / 1e6);
	}
}

static void
turn(struct device *device)
{
	const struct vq_wire_node own = { .node_id = 0 };
	struct pollfd pollfd = { .events = POLLIN };

	if (corosync_client_fd_get(device->handle, &pollfd.fd) != CS_OK)
		exit(1);
	if (poll(&pollfd, 1, TURN_MS) > 0
	    && corosync_client_dispatch(device->handle, CS_DISPATCH_ALL) != CS_OK)
		exit(0);			/* the daemon has ended */
	(void) call(device, VQ_CALL_INFO, &own, sizeof own);
	if (device->vote_ns == 0 || device->vote_ns > now_ns())
		return;
	(void) device_call(device, VQ_CALL_DEVICE_POLL, 1);
	device->vote_ns = now_ns() + POLL_MS * MS_NS;
}

int
main(int argc, char **argv)
{
	static struct device device;
	static struct { struct vq_wire_device device; char name[VQ_WIRE_NAME_BYTES]; } rename;
	const struct vq_wire_track track = { .flags = CS_TRACK_CHANGES };
	uint32_t error;

	if (argc < 3)
		return 2;
	(void) setvbuf(stdout, nullptr, _IOLBF, 0);
	(void) snprintf(device.name, sizeof device.name, "%s", argv[1]);
	device.delay_ns = strtoull(argv[2], nullptr, 10) * MS_NS;
	if (corosync_client_connect(&device.handle, "votequorum", on_event, &device) != CS_OK)
		return 1;
	error = device_call(&device, VQ_CALL_DEVICE_REGISTER, 0);
	printf("registered %" PRIu32 "\n", error);
	if (error != CS_OK)
		return 1;
	if (argc > 3)
		(void) device_call(&device, VQ_CALL_DEVICE_MASTER_WINS, 1);
	/* An empty new name is refused, and so is a vote for a ring of the past. */
	memcpy(rename.device.name, device.name, sizeof device.name);
	printf("empty name %" PRIu32 "\n",
	    call(&device, VQ_CALL_DEVICE_RENAME, &rename, sizeof rename));
	device.ring.ring_seq = 1;
	printf("old ring %" PRIu32 "\n", device_call(&device, VQ_CALL_DEVICE_POLL, 1));
	if (call(&device, VQ_CALL_TRACK, &track, sizeof track) != CS_OK)
		return 1;
	for (;;)
		turn(&device);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the client libraries in this process, with a daemon that has no faults.  Each call returns
 * a suitable error and releases its resources, and cpg_finalize() works after any error.  Accepted
 * messages are delivered, or the connection reports an error.
 */
#include <malloc.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/cfg.h>
#include <corosync/cpg.h>

#include "test/fault/fault.h"

#define LARGE_BYTES	1500000u
#define ANSWERS		4u
#define PARTS		24u		/* more than the library stores on its stack */
#define WAIT_MS		10000u
#define TRIES_MAX	400

static unsigned int descriptors, maps;
static size_t heap_bytes;

static struct {
	uint32_t accepted, delivered;
	uint32_t answers;		/* number of messages to send in the next callback */
	bool member, told, broken;
} life;

static bool send_parts(cpg_handle_t handle, unsigned int parts, size_t len);

static void
on_deliver(cpg_handle_t handle, const struct cpg_name *, uint32_t, uint32_t,
    void *message, size_t len)
{
	uint32_t number;

	if (len < sizeof number)
		fault_fail("a message has only %zu bytes", len);
	memcpy(&number, message, sizeof number);
	if (number != life.delivered + 1)
		fault_fail("message %u was delivered, but %u was expected", number,
		    life.delivered + 1);
	life.delivered = number;
	/* These messages are larger than the free part of the ring, and must not overwrite the
	 * current one. */
	for (; life.answers > 0; life.answers--)
		life.broken |= !send_parts(handle, 1, LARGE_BYTES);
	if (memcmp(message, &number, sizeof number) != 0)
		fault_fail("message %u changed during its callback", number);
}

static void
on_config(cpg_handle_t, const struct cpg_name *, const struct cpg_address *,
    size_t member_count, const struct cpg_address *, size_t,
    const struct cpg_address *, size_t)
{
	life.member = member_count > 0;
}

/* Whether the call succeeded.  After an error that fits a fault, the client must end its
 * connection. */
static bool
done(const char *call, cs_error_t error)
{
	if (error == CS_OK)
		return true;
	if (error != CS_ERR_LIBRARY && error != CS_ERR_TRY_AGAIN && error != CS_ERR_NO_MEMORY
	    && error != CS_ERR_NO_RESOURCES)
		fault_fail("%s: error %d", call, (int) error);
	if (fault_own->fired == 0)
		fault_fail("%s: error %d without a fault", call, (int) error);
	life.told = true;
	return false;
}

static bool
send_parts(cpg_handle_t handle, unsigned int parts, size_t len)
{
	static uint8_t text[LARGE_BYTES];
	struct iovec iov[PARTS];
	uint32_t number = life.accepted + 1;
	cs_error_t error;
	int tries = 0;

	fault_step("sending %zu bytes in %u parts", len, parts);
	memcpy(text, &number, sizeof number);
	for (unsigned int i = 0; i < parts; i++)
		iov[i] = (struct iovec) { text + i * (len / parts), len / parts };
	/* An allocation may succeed at the next call, and the connection still works. */
	do
		error = cpg_mcast_joined(handle, CPG_TYPE_AGREED, iov, parts);
	while ((error == CS_ERR_TRY_AGAIN || (error == CS_ERR_NO_MEMORY
	    && fault_own->fired > 0)) && ++tries < TRIES_MAX && poll(nullptr, 0, 1) == 0);
	life.told |= error == CS_OK && tries > 0;
	life.accepted += error == CS_OK;
	return done("cpg_mcast_joined", error);
}

static bool
dispatch_until(cpg_handle_t handle, bool left)
{
	uint64_t end_ms = fault_now_ms() + WAIT_MS;

	fault_step("dispatching");
	while (left ? life.member : !life.member || life.delivered < life.accepted) {
		if (fault_now_ms() > end_ms)
			fault_fail("accepted %u, delivered %u, member %d", life.accepted,
			    life.delivered, life.member);
		if (!done("cpg_dispatch", cpg_dispatch(handle, CS_DISPATCH_ALL)))
			return false;
		(void) poll(nullptr, 0, 1);
	}
	return true;
}

static bool
send_buffer(cpg_handle_t handle)
{
	uint32_t number = life.accepted + 1;
	cs_error_t error;
	void *buffer;

	fault_step("sending a lent buffer");
	if (!done("cpg_zcb_alloc", cpg_zcb_alloc(handle, 2000, &buffer)))
		return true;	/* no message is lost */
	memcpy(buffer, &number, sizeof number);
	error = cpg_zcb_mcast_joined(handle, CPG_TYPE_AGREED, buffer, 2000);
	life.accepted += error == CS_OK;
	(void) cpg_zcb_free(handle, buffer);
	return done("cpg_zcb_mcast_joined", error);
}

static void
ask(cpg_handle_t handle, const struct cpg_name *name)
{
	struct cpg_iteration_description_t entry;
	struct cpg_address members[CPG_MEMBERS_MAX];
	cpg_iteration_handle_t iteration;
	corosync_cfg_node_t nodes[NODES_MAX];
	corosync_cfg_handle_t cfg;
	struct cpg_name copy = *name;
	size_t node_count;
	int count;

	fault_step("asking");
	(void) done("cpg_membership_get", cpg_membership_get(handle, &copy, members, &count));
	if (done("cpg_iteration_initialize", cpg_iteration_initialize(handle,
	    CPG_ITERATION_NAME_ONLY, nullptr, &iteration))) {
		while (cpg_iteration_next(iteration, &entry) == CS_OK)
			;
		(void) cpg_iteration_finalize(iteration);
	}
	if (done("corosync_cfg_initialize", corosync_cfg_initialize(&cfg, nullptr))) {
		(void) done("corosync_cfg_nodes_get", corosync_cfg_nodes_get(cfg, nullptr,
		    NODES_MAX, &node_count, nodes));
		(void) corosync_cfg_finalize(cfg);
	}
}

static bool
live_on(cpg_handle_t handle)
{
	struct cpg_name name = { .length = 4, .value = "life" };
	cs_error_t error;
	int tries = 0;

	/* After a fault, the previous handle of this process may still be leaving the group. */
	do
		error = cpg_join(handle, &name);
	while (error == CS_ERR_TRY_AGAIN && fault_own->fired > 0 && ++tries < TRIES_MAX
	    && poll(nullptr, 0, 1) == 0);
	if (!done("cpg_join", error))
		return false;
	for (int i = 0; i < 3; i++)
		if (!send_parts(handle, 1, 300))
			return false;
	if (!send_parts(handle, PARTS, 4800) || !dispatch_until(handle, false)
	    || !send_parts(handle, 1, LARGE_BYTES) || !send_buffer(handle)
	    || !dispatch_until(handle, false))
		return false;
	life.answers = ANSWERS;
	if (!send_parts(handle, 1, 300) || !dispatch_until(handle, false) || life.broken)
		return false;
	ask(handle, &name);
	if (!send_parts(handle, 1, 300) || !dispatch_until(handle, false))
		return false;
	fault_step("leaving");
	return done("cpg_leave", cpg_leave(handle, &name)) && dispatch_until(handle, true);
}

/* Runs a client from cpg_initialize() to cpg_finalize().  Returns whether all its calls
 * succeeded. */
static bool
live(void)
{
	cpg_callbacks_t callbacks = { .cpg_deliver_fn = on_deliver, .cpg_confchg_fn = on_config };
	cpg_handle_t handle;
	bool whole;

	life.accepted = life.delivered = life.answers = 0;
	life.member = life.broken = false;
	fault_step("initialising");
	if (!done("cpg_initialize", cpg_initialize(&handle, &callbacks)))
		return false;
	whole = live_on(handle);
	fault_step("finalising");
	if (cpg_finalize(handle) != CS_OK)
		fault_fail("cpg_finalize() failed");
	return whole;
}

static void
begin(void)
{
	uint64_t end_ms = fault_now_ms() + WAIT_MS;
	cpg_handle_t handle;

	daemons_configure(1);
	daemon_start(1, nullptr);
	daemon_choose(1);
	while (cpg_initialize(&handle, nullptr) != CS_OK) {
		if (fault_now_ms() > end_ms)
			fault_fail("the daemon serves no client");
		fault_sleep_ms(5);
	}
	(void) cpg_finalize(handle);
	/* Run the client twice, because the C library keeps some memory after the first run. */
	for (int i = 0; i < 2; i++)
		if (!live())
			fault_fail("the client failed before any fault");
	descriptors = fault_entries("/proc/self/fd");
	maps = fault_entries("/proc/self/map_files");
	heap_bytes = mallinfo2().uordblks;
}

static enum outcome
run(const struct fault *fault)
{
	bool whole;

	life.told = false;
	fault_arm(fault_own, fault);
	whole = live();
	fault_disarm(fault_own);
	if (!whole && fault_own->fired == 0)
		fault_fail("the client failed without a fault");
	fault_step("counting what is left");
	if (mallinfo2().uordblks != heap_bytes)
		fault_fail("%zu bytes of memory are in use, but before the fault there were %zu",
		    mallinfo2().uordblks, heap_bytes);
	if (fault_entries("/proc/self/fd") != descriptors)
		fault_fail("%u descriptors are open, but before the fault there were %u",
		    fault_entries("/proc/self/fd"), descriptors);
	if (fault_entries("/proc/self/map_files") != maps)
		fault_fail("there are %u mappings, but before the fault there were %u",
		    fault_entries("/proc/self/map_files"), maps);
	/* After the fault everything must work as before. */
	if (!live())
		fault_fail("the client still fails after the fault");
	return life.told ? OUTCOME_TOLD : OUTCOME_UNSEEN;
}

const struct subject subject_client = {
	.name = "client", .what = "the libraries", .begin = begin, .run = run,
	.classes = 1u << INJECT_ALLOC | 1u << INJECT_SEND | 1u << INJECT_OPEN | 1u << INJECT_MMAP,
};

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps a small table of files equal in a group, in the way of Proxmox's file system.  At each
 * change the first member sends START, and all members answer with their STATE.  Each then takes
 * the newest state, and applies the writes that have come since START.  SIGUSR1 makes a write.
 * Members that were in step together must have sent equal states, or the exit status is 4.
 *
 * After each exchange and each write it prints:	MEMBERS WRITES HASH
 */
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <corosync/cpg.h>

#include <corosync/util/hash.h>

#include "test/support/bypassing.h"

#define FILES		512u
#define QUEUED_MAX	4096u

enum kind { START, STATE, WRITE, KIND_COUNT };

struct state {
	uint64_t round;		/* the last complete exchange */
	uint64_t writes, file[FILES];
};

struct message {
	uint64_t kind, round;
	struct state state;	/* only in STATE */
};

static struct state own, newest;
static uint64_t round_now;	/* 0: START has not come yet */
static size_t member_count, state_count, queued_count;
static uint32_t queued[QUEUED_MAX], first_node;
static unsigned int own_node, changes;
static volatile sig_atomic_t due[KIND_COUNT];

static void
require(bool holds, const char *text)
{
	if (holds)
		return;
	fprintf(stderr, "exchange: %s\n", text);
	exit(4);
}

static void
writes_apply(void)
{
	for (size_t i = 0; i < queued_count; i++) {
		uint64_t *file = &own.file[own.writes++ % FILES];

		*file = hash_add(*file, queued[i]);
	}
	queued_count = 0;
	printf("%zu %" PRIu64 " %016" PRIx64 "\n", member_count, own.writes,
	    hash_bytes(&own, sizeof own));
	fflush(stdout);
}

static void
state_take(const struct state *state)
{
	require(state_count < member_count, "There are more states than members.");
	require(state->round != own.round || memcmp(state, &own, sizeof own) == 0,
	    "Two members were in step, and have different states.");
	if (state_count++ == 0 || state->writes > newest.writes)
		newest = *state;
	if (state_count < member_count)
		return;
	own = newest;
	own.round = round_now;
}

static void
on_deliver(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid,
    void *data, size_t len)
{
	struct message message = { .kind = KIND_COUNT };

	(void) handle, (void) group, (void) pid;
	require(len <= sizeof message, "A message is too long.");
	memcpy(&message, data, len);
	if (message.kind == START && node == first_node) {
		round_now = message.round;
		for (size_t i = 0; i < queued_count; i++)
			if (queued[i] == own_node)
				due[WRITE] = true;	/* It was not applied. */
		state_count = queued_count = 0;
		due[STATE] = true;
	} else if (message.kind == STATE && message.round == round_now) {
		state_take(&message.state);
	} else if (message.kind == WRITE) {
		require(queued_count < QUEUED_MAX, "The exchange does not end.");
		queued[queued_count++] = node;
	}
	if (state_count == member_count)
		writes_apply();
}

static void
on_change(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members,
    size_t count, const struct cpg_address *left, size_t left_count,
    const struct cpg_address *joined, size_t joined_count)
{
	(void) handle, (void) group, (void) left, (void) left_count;
	(void) joined, (void) joined_count;
	require(count > 0, "The group is empty.");
	member_count = count;
	first_node = members[0].nodeid;
	round_now = state_count = 0;
	changes++;
	due[START] = first_node == own_node;
	due[STATE] = false;
}

static void
on_signal(int number)
{
	due[WRITE] = number == SIGUSR1;
}

/* Returns false if the message must be tried again. */
static bool
message_send(cpg_handle_t handle, enum kind kind)
{
	struct message message = { kind,
		kind == START ? (uint64_t) getpid() << 32 | changes : round_now, own };
	const struct iovec part = { &message, sizeof message - (kind == STATE ? 0 : sizeof own) };
	cs_error_t error;

	due[kind] = false;
	error = cpg_mcast_joined(handle, CPG_TYPE_AGREED, &part, 1);
	require(error == CS_OK || error == CS_ERR_TRY_AGAIN, "A message was refused.");
	return error == CS_OK;
}

int
main(void)
{
	const cpg_model_v1_data_t calls = { .cpg_deliver_fn = on_deliver,
	    .cpg_confchg_fn = on_change };
	const struct cpg_name group = { 8, "exchange" };
	struct pollfd events = { .events = POLLIN };
	cs_error_t error = CS_ERR_TRY_AGAIN;
	cpg_handle_t handle;

	(void) sigaction(SIGUSR1, &(struct sigaction) { .sa_handler = on_signal }, nullptr);
	/* A daemon accepts clients only when its first ring is synchronised. */
	for (int i = 0; i < 6000 && (error = bypassing_initialize(&handle, calls)) != CS_OK; i++)
		(void) poll(nullptr, 0, 10);
	require(error == CS_OK && cpg_local_get(handle, &own_node) == CS_OK
	    && cpg_fd_get(handle, &events.fd) == CS_OK, "There is no daemon.");
	for (int i = 0; i < 6000 && (error = cpg_join(handle, &group)) == CS_ERR_TRY_AGAIN; i++)
		(void) poll(nullptr, 0, 10);
	while (error == CS_OK) {
		for (enum kind kind = 0; kind < KIND_COUNT; kind++)
			if (due[kind] && !message_send(handle, kind))
				due[kind] = true;
		(void) poll(&events, 1, 100);
		error = cpg_dispatch(handle, CS_DISPATCH_ALL);
	}
	return EXIT_FAILURE;
}

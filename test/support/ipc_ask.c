/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/client/client_private.h"
#include "test/support/ipc_ask.h"
#include "test/support/libcheck.h"

struct client *
ask_open(void)
{
	struct client *client;

	ck_assert_int_eq(client_open("toy", true, &client), CS_OK);
	/* Each connection stands for a process of its own, so a waiting one must not read ahead for
	 * others. */
	client_lock();
	client->open = false;
	client_unlock();
	return client;
}

void
ask_call(struct client *client, uint32_t function, void *data, size_t len)
{
	struct iovec iov = { .iov_base = data, .iov_len = len };

	ck_assert_int_eq(client_call(client, function, &iov, 1, nullptr, 0, nullptr), CS_OK);
}

struct toy_state
ask_state(struct client *client)
{
	struct toy_state state;
	size_t len;

	ck_assert_int_eq(client_call(client, TOY_CALL_STATE, nullptr, 0, &state, sizeof state,
	    &len),
	    CS_OK);
	ck_assert_uint_eq(len, sizeof state);
	return state;
}

struct toy_state
ask_after(struct client *client, uint64_t span_ns)
{
	ask_call(client, TOY_CALL_TIME, &span_ns, sizeof span_ns);
	return ask_state(client);
}

struct toy_state
ask_active_wait(struct client *client, uint64_t count)
{
	uint64_t until = cs_timestamp_get() + 5000 * MS_NS;
	struct toy_state state;

	do {
		state = ask_state(client);
		if (state.active == count)
			return state;
		(void) poll(nullptr, 0, 1);
	} while (cs_timestamp_get() < until);
	ck_abort_msg("%" PRIu64 " connections after 5 s", state.active);
	return state;
}

static bool
has_memory_fd(pid_t pid)
{
	char path[64], target[8];

	for (int fd = 0; fd < 64; fd++) {
		(void) snprintf(path, sizeof path, "/proc/%d/fd/%d", (int) pid, fd);
		if (readlink(path, target, sizeof target) > 6 && memcmp(target, "/memfd", 6) == 0)
			return true;
	}
	return false;
}

struct toy_state
ask_state_settled(struct client *client, pid_t pid)
{
	for (int i = 0; i < 250 && has_memory_fd(pid); i++)
		(void) poll(nullptr, 0, 20);
	ck_assert(!has_memory_fd(pid));
	return ask_state(client);
}

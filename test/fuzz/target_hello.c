/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the hello of a client and the byte behind it, with or without a descriptor.  The target
 * ipc goes on from there, but it is much slower.
 */
#include "exec/ipc/server.c"

#include "test/fuzz/input.h"

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static struct ipc_conn conn;
	static int ends[2] = { -1, -1 };
	const size_t words = sizeof(struct ipc_hello);
	struct input in = { data, len };
	const bool offers = (input_number(&in, 1) & 1) != 0;
	struct hello hello = { .offered_fd = -1, .created_fd = -1 };
	uint8_t rest[64];
	int r;

	len = in.left < sizeof rest ? in.left : sizeof rest;
	if (len == 0)
		return 0;
	if (ends[0] < 0)
		FUZZ_REQUIRE(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends) == 0);
	conn.fd = ends[0];
	memcpy(rest, in.at, len);
	FUZZ_REQUIRE(ipc_memory_send(ends[1], rest, len, offers ? STDERR_FILENO : -1,
	    MSG_DONTWAIT) == 0);
	r = hello_receive(&conn, &hello);
	FUZZ_REQUIRE(hello.asks == (len > words && rest[words] == IPC_ASK_MEMORY));
	FUZZ_REQUIRE((r == 0) == (len >= words && (offers || hello.asks)));
	FUZZ_REQUIRE((hello.offered_fd >= 0) == offers);
	if (r == 0 && ipc_hello_check(&hello.words) == 0)
		FUZZ_REQUIRE(ipc_map_bytes(hello.words.to_daemon_bytes, hello.words.to_client_bytes)
		    <= ipc_map_bytes(IPC_RING_LARGE_BYTES, IPC_RING_LARGE_BYTES));
	if (offers)
		(void) close(hello.offered_fd);
	/* The bytes behind that one stay in the socket, as doorbells. */
	if (len > words + 1)
		FUZZ_REQUIRE(read(ends[0], rest, sizeof rest) == (ssize_t) (len - words - 1));
	return 0;
}

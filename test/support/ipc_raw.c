/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <corosync/ipc/memory.h>
#include "lib/client/private.h"
#include "test/support/ipc_raw.h"
#include "test/support/libcheck.h"

int
raw_connect(const struct ipc_hello *hello, int memory_fd, int *ret_fd)
{
	struct ipc_hello words = *hello;
	char name[IPC_NAME_BYTES_MAX];
	struct sockaddr_un address;
	socklen_t len;
	int other_fd, r;

	ck_assert_int_eq(ipc_name(name, sizeof name, "toy", getenv("COROSYNC_INSTANCE")), 0);
	len = ipc_address(&address, name);
	*ret_fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	ck_assert_int_eq(connect(*ret_fd, (struct sockaddr *) &address, len), 0);
	ck_assert_int_eq(ipc_memory_send(*ret_fd, &words, sizeof words, memory_fd,
	    MSG_DONTWAIT), 0);
	ck_assert_int_eq(connect_wait(*ret_fd, 10 * CS_TIME_NS_IN_SEC), 0);
	r = connect_end(*ret_fd, &other_fd);
	ck_assert_int_eq(other_fd, -1);
	if (r < 0)
		(void) close(*ret_fd);
	return r;
}

void
raw_open(struct raw *raw)
{
	struct ipc_hello hello = {
		.magic = IPC_MAGIC, .version = IPC_VERSION,
		.to_daemon_bytes = IPC_RING_SMALL_BYTES, .to_client_bytes = IPC_RING_SMALL_BYTES,
	};
	int memory_fd;

	raw->bytes = ipc_map_bytes(hello.to_daemon_bytes, hello.to_client_bytes);
	ck_assert_int_eq(connect_memory(raw->bytes, &memory_fd), 0);
	raw->map = mmap(nullptr, raw->bytes, PROT_READ | PROT_WRITE, MAP_SHARED, memory_fd, 0);
	ck_assert_ptr_ne(raw->map, MAP_FAILED);
	raw->page = (struct ipc_page *) (void *) raw->map;
	raw->to_daemon = (struct ipc_ring) {
		.shared = &raw->page->to_daemon,
		.data = raw->map + IPC_PAGE_BYTES + IPC_REPLY_BYTES_MAX,
		.size = hello.to_daemon_bytes,
	};
	ck_assert_int_eq(raw_connect(&hello, memory_fd, &raw->fd), 0);
	(void) close(memory_fd);
}

void
raw_close(struct raw *raw)
{
	(void) close(raw->fd);
	(void) munmap(raw->map, raw->bytes);
}

bool
word_becomes(const uint32_t *word, uint32_t value)
{
	for (int i = 0; i < 100000; i++) {
		if (__atomic_load_n(word, __ATOMIC_SEQ_CST) == value)
			return true;
		(void) usleep(50);
	}
	return false;
}

void
raw_bell(const struct raw *raw)
{
	(void) send(raw->fd, "", 1, MSG_NOSIGNAL | MSG_DONTWAIT);
}

void
raw_put(struct raw *raw, uint32_t function, const void *data, size_t len)
{
	uint8_t bytes[256];
	struct iovec iov = { .iov_base = bytes, .iov_len = len };

	memcpy(bytes, data, len);
	ck_assert_int_eq(ipc_ring_put(&raw->to_daemon, function, &iov, 1, 0), 0);
}

struct ipc_ring
raw_to_client(const struct raw *raw)
{
	return (struct ipc_ring) {
		.shared = &raw->page->to_client,
		.data = raw->to_daemon.data + raw->to_daemon.size,
		.size = raw->to_daemon.size,
	};
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A client of the test server in ipc_toy.c that does not use the library.  So it can break the
 * rules of the protocol, and examine each word in the shared memory.
 */
#ifndef TEST_SUPPORT_IPC_RAW_H
#define TEST_SUPPORT_IPC_RAW_H
#include <corosync/ipc/link.h>

struct raw {
	int fd;
	uint8_t *map;
	size_t bytes;
	struct ipc_page *page;
	struct ipc_ring to_daemon;
};

/* Connects as the libraries of 0.1.0 do, which use memory of their own.  Returns the daemon's
 * answer.  After an error the socket is closed. */
int raw_connect(const struct ipc_hello *hello, int memory_fd, int *ret_fd);
void raw_open(struct raw *raw);
void raw_close(struct raw *raw);
/* Returns the client's view of the ring with events. */
struct ipc_ring raw_to_client(const struct raw *raw);
/* Waits at least 5 s for a word of the shared memory. */
bool word_becomes(const uint32_t *word, uint32_t value);
void raw_bell(const struct raw *raw);
/* Appends a record of at most 256 bytes.  Does not wake the server. */
void raw_put(struct raw *raw, uint32_t function, const void *data, size_t len);
#endif

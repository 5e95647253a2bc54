/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Ends the connections of all clients when the daemon crashes.  The other nodes continue at once,
 * while the kernel closes the sockets only after the flight record and a core file are written.
 * The sockets are in a bitmap, because a crash may have damaged the lists of connections.
 */
#include <stdint.h>
#include <sys/socket.h>

#include "exec/ipc/internal.h"

#define FD_COUNT	131072		/* more than the highest client_limit needs */
#define WORD_BITS	32

static uint32_t clients[FD_COUNT / WORD_BITS];

void
ipc_hangup_note(int fd, bool is_client)
{
	uint32_t bit;

	if (fd < 0 || fd >= FD_COUNT)
		return;
	bit = UINT32_C(1) << fd % WORD_BITS;
	if (is_client)
		(void) __atomic_fetch_or(&clients[fd / WORD_BITS], bit, __ATOMIC_RELAXED);
	else
		(void) __atomic_fetch_and(&clients[fd / WORD_BITS], ~bit, __ATOMIC_RELAXED);
}

void
ipc_hangup_all(void)
{
	for (int word = 0; word < FD_COUNT / WORD_BITS; word++) {
		uint32_t bits = __atomic_exchange_n(&clients[word], 0, __ATOMIC_RELAXED);

		for (; bits != 0; bits &= bits - 1)
			(void) shutdown(word * WORD_BITS + __builtin_ctz(bits), SHUT_RDWR);
	}
}

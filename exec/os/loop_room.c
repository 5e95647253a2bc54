/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "exec/os/loop_room.h"

#define DESCRIPTORS	24u

static int32_t
on_nothing(int32_t, int32_t, void *)
{
	return 0;
}

void
loop_room_make(qb_loop_t *loop)
{
	int fds[DESCRIPTORS];
	size_t count = 0;

	while (count < DESCRIPTORS) {
		fds[count] = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
		if (fds[count] < 0)
			break;
		(void) qb_loop_poll_add(loop, QB_LOOP_LOW, fds[count++], POLLIN, nullptr,
		    on_nothing);
	}
	while (count > 0) {
		(void) qb_loop_poll_del(loop, fds[--count]);
		(void) close(fds[count]);
	}
}

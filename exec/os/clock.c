/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <corosync/ipc/steady.h>

#include "exec/os/clock.h"

static struct steady steady;

uint64_t
shell_now_ns(void)
{
	return steady_now_ns(&steady);
}

/* The offset must be set before any thread peeks. */
__attribute__((constructor)) static void
clock_begin(void)
{
	(void) shell_now_ns();
}

uint64_t
clock_peek_ns(void)
{
	return steady_peek_ns(&steady);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#ifndef OS_CLOCK_H
#define OS_CLOCK_H
#include <stdint.h>

/* The steady clock (<corosync/ipc/steady.h>), for the main thread.  The simulator and some tests
 * link their own function of this name. */
uint64_t shell_now_ns(void);
/* The same for the records of any thread. */
uint64_t clock_peek_ns(void);
#endif

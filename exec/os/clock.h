/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#ifndef OS_CLOCK_H
#define OS_CLOCK_H
#include <stdint.h>

/* CLOCK_MONOTONIC.  The simulator and some tests link their own function of this name. */
uint64_t shell_now_ns(void);
#endif

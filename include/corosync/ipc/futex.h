/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The futex system call.  The newer 32-bit architectures have only its variant with 64-bit times.
 */
#ifndef COROSYNC_IPC_FUTEX_H
#define COROSYNC_IPC_FUTEX_H
#include <linux/futex.h>
#include <stdint.h>
#include <sys/syscall.h>

/* The system call takes these types, whatever time_t is. */
#ifdef SYS_futex
struct futex_time { long s, ns; };
#else
#define SYS_futex	SYS_futex_time64
struct futex_time { int64_t s, ns; };
#endif
#endif

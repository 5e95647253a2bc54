/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Private functions of libsam, with which libcorosync_replica suspends the health check while a
 * callback works on the whole state.  Not installed.
 */
#ifndef COROSYNC_IPC_SAM_SUSPEND_H
#define COROSYNC_IPC_SAM_SUSPEND_H

/* The time between these two calls does not count towards the interval of the health check.  Pairs
 * may nest and overlap, also in different threads, and a suspension ends ten minutes after its
 * first call at the latest.  It delays neither a signal nor the kill after a loss of quorum.
 * In a process that SAM does not supervise, the functions do nothing. */
__attribute__((visibility("default"))) void corosync_sam_suspend(void);
__attribute__((visibility("default"))) void corosync_sam_resume(void);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Runs the cmap engine with the daemon's store in a process of its own, for tests of libraries and
 * tools.  In addition to the keys that clients set, the store contains:
 *
 *	totem.version (u32) = 2, totem.cluster_name (str) = test	read-only
 *	totem.interface.N.bindnetaddr, N = 0, 1				read-only
 *	runtime.config.totem.token (u32) = 1000				read-only
 *	engine.large (bin)	40,000 bytes: 7 at each multiple of 7, otherwise 0
 *	stats.test.calls (u64)	how often this key was read
 *	stats.test.fixed (str)	"fixed"
 */
#ifndef TEST_SUPPORT_CMAP_DAEMON_H
#define TEST_SUPPORT_CMAP_DAEMON_H
#include <stddef.h>

#define LARGE_BYTES	40000u

/* Starts the process and sets COROSYNC_INSTANCE.  Clients may store up to `client_bytes_max`
 * bytes. */
void cmap_daemon_start(size_t client_bytes_max);
void cmap_daemon_stop(void);
#endif

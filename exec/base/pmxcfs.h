/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The keys through which the daemon and its engines share the wait for Proxmox's file system
 * (exec/services/engines_pmxcfs.c).  All have the type u8, and exist only on Proxmox.
 */
#ifndef BASE_PMXCFS_H
#define BASE_PMXCFS_H

/* The cpg engine sets it while the group of pmxcfs has a member on this node. */
#define PMXCFS_KEY_JOINED	"runtime.pmxcfs.joined"
/* The cpg engine counts in it the nodes of the ring on which that group has a member. */
#define PMXCFS_KEY_NODES	"runtime.pmxcfs.nodes"
/* The daemon sets it while the votes of this node must not count. */
#define PMXCFS_KEY_AWAITED	"runtime.pmxcfs.awaited"
#endif

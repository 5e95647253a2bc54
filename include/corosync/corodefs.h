/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Constants for programs that were written for the Corosync Cluster Engine.  This project does not
 * use them.
 */
#ifndef CORODEFS_H_DEFINED
#define CORODEFS_H_DEFINED
#include <netinet/in.h>

/* The well-known service ids.  Some of them have no engine here. */
enum corosync_service_types {
	CMAP_SERVICE,
	CFG_SERVICE,
	CPG_SERVICE,
	QUORUM_SERVICE,
	PLOAD_SERVICE,
	VOTEQUORUM_SERVICE,
	MON_SERVICE,
	WD_SERVICE
};

/* For arrays with a place for each member of a cluster.  A ring has at most 128 members. */
#ifdef HAVE_SMALL_MEMORY_FOOTPRINT
#define PROCESSOR_COUNT_MAX	16
#else
#define PROCESSOR_COUNT_MAX	384
#endif

#define TOTEMIP_ADDRLEN		(sizeof(struct in6_addr))	/* bytes */
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Handles that are older than sam_register() stay valid in each instance of the program.  Every
 * library has its own copy of lib/client, so libsam finds the copies through their handlers of
 * fork(): each adds itself to a list that libsam exports.
 */
#ifndef LIB_CLIENT_INHERIT_H
#define LIB_CLIENT_INHERIT_H

struct client_heir {
	struct client_heir *next;
	void (*begin)(void);	/* the instance begins; this does not wait for the daemon */
};

/* Returns the list while this thread forks an instance, and otherwise NULL.  libsam defines it. */
__attribute__((visibility("default"))) struct client_heir **corosync_client_heirs(void);
#endif

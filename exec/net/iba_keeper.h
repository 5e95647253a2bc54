/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A thread that opens the port, watches it, and opens another one after an error.  Drivers may wait
 * for hardware, and the main thread must not.  The two threads share no lock: they exchange
 * messages over a socket.
 *
 *   main -> keeper   ROUTE    make a route to this place
 *                    FAILED   the port does not work any more
 *                    CLOSE    the port is not used any more: the answer to LOST
 *                    MOVE     the address or the class of traffic changed
 *   keeper -> main   PORT     a port is open, and now belongs to the main thread
 *                    GROUP    the route to the group
 *                    ROUTE    the route that was asked for; NULL: there is none, and a reason
 *                    LOST     the port must be given back; no route to it comes after this
 *                    ABSENT   a port cannot be opened, for a new reason
 *                    ALONE    the group cannot be joined
 */
#ifndef NET_IBA_KEEPER_H
#define NET_IBA_KEEPER_H
#include <pthread.h>

#include "exec/net/net.h"
#include "exec/net/verbs.h"

struct iba_keeper;

enum iba_keeper_request { KEEPER_MAKE_ROUTE = 1, KEEPER_FAILED, KEEPER_CLOSE, KEEPER_MOVE,
	KEEPER_STOP };

struct iba_keeper_order {
	enum iba_keeper_request request;
	uint16_t slot;
	uint64_t session;		/* of the peer's port */
	struct verbs_place place;
	struct net_address local;	/* MOVE */
	uint8_t dscp;			/* MOVE */
};

enum iba_keeper_event { KEEPER_PORT = 1, KEEPER_GROUP, KEEPER_ROUTE, KEEPER_LOST, KEEPER_ABSENT,
	KEEPER_ALONE };

struct iba_keeper_report {
	enum iba_keeper_event event;
	uint16_t slot;
	uint64_t session;		/* PORT: of the new port; ROUTE: as ordered */
	struct verbs_port *port;
	struct verbs_route *route;
	char why[VERBS_WHY_MAX];
};

struct iba_keeper_config {
	const struct verbs_module *module;
	struct net_address local, group;
	uint8_t dscp, service_level;
	net_thread_start_fn thread_start;
};

int iba_keeper_new(const struct iba_keeper_config *config, struct iba_keeper **ret_keeper);
/* Closes the port, too.  Nothing of it may be used any more. */
struct iba_keeper *iba_keeper_free(struct iba_keeper *keeper);
int iba_keeper_fd(const struct iba_keeper *keeper);
bool iba_keeper_tell(struct iba_keeper *keeper, const struct iba_keeper_order *order);
/* Never waits; false: there is no report.  Costs no system call then. */
bool iba_keeper_hear(struct iba_keeper *keeper, struct iba_keeper_report *ret_report);
#endif

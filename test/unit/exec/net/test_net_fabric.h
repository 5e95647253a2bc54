/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A module for the transport iba without hardware: the ports of one process, which exchange frames
 * through memory.  The helper threads open ports and make routes while the test sends, so
 * everything is under one lock.
 */
#ifndef TEST_NET_FABRIC_H
#define TEST_NET_FABRIC_H
#include "exec/net/verbs.h"

extern const struct verbs_module fabric_module;

struct fabric_state {
	bool absent;			/* no port can be opened */
	bool deaf;			/* frames do not arrive */
	bool group_deaf;		/* frames to the group do not */
	bool alone;			/* the group cannot be joined */
	bool failing;			/* each new port has an error at once */
	bool no_routes;			/* no route to a port can be made */
	uint32_t next_hop;		/* Routes that were made with another one lead nowhere. */
	uint32_t frame_bytes_max;	/* of ports that are opened from now on */
	/* counted */
	size_t ports, routes;		/* that exist */
	size_t opened, routes_ordered;
	uint8_t traffic_class, service_level;	/* of the last port */
	size_t requests, arrived;	/* frames, without greetings */
};

void fabric_reset(void);
/* Both take the lock. */
void fabric_set(const struct fabric_state *state);
struct fabric_state fabric_get(void);
/* Changes only these, while the helper threads may count. */
void fabric_routes_set(bool no_routes, uint32_t next_hop);
/* All ports have an error. */
void fabric_break(void);
#endif

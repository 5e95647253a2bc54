/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Routes to other ports.  The device reads a route until the last request that uses it is complete.
 * The main thread finds out when that is, and the helper thread frees the route, because a driver
 * may wait for the kernel then.
 */
#include "exec/net/verbs/port.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define HOPS	64u

static struct verbs_route *
route_make(struct verbs_port *port, struct ibv_ah_attr *way, uint32_t queue_pair, uint32_t key)
{
	struct verbs_route *route;

	port_routes_destroy(port);
	route = calloc(1, sizeof *route);
	if (route == nullptr)
		return nullptr;
	route->queue_pair = queue_pair;
	route->key = key;
	route->handle = ibv_create_ah(port->domain, way);
	if (route->handle == nullptr) {
		int error = errno;

		free(route);
		errno = error;
		return nullptr;
	}
	return route;
}

/* Each packet has a routing header (GRH).  RoCE and other subnets need it, and so does a port with
 * IBV_QPF_GRH_REQUIRED at either end.  We do not know the flags of the other port. */
struct verbs_route *
port_route(struct verbs_port *port, const struct verbs_place *to)
{
	struct ibv_ah_attr way = {
		.dlid = to->lid, .sl = port->service_level, .port_num = port->id->port_num,
		.is_global = 1,
		.grh = { .sgid_index = port->gid_index, .hop_limit = HOPS,
		    .traffic_class = port->traffic_class },
	};

	memcpy(way.grh.dgid.raw, to->gid, sizeof to->gid);
	return route_make(port, &way, to->queue_pair, to->key);
}

/* On InfiniBand the subnet manager gives a group its service level and traffic class. */
struct verbs_route *
port_group_route(struct verbs_port *port, const struct rdma_ud_param *group)
{
	struct ibv_ah_attr way = group->ah_attr;

	if (port->ethernet) {
		way.sl = port->service_level;
		way.grh.traffic_class = port->traffic_class;
	}
	return route_make(port, &way, group->qp_num, group->qkey);
}

void
port_routes_destroy(struct verbs_port *port)
{
	struct verbs_route *route = __atomic_exchange_n(&port->unused, nullptr, __ATOMIC_ACQUIRE);

	while (route != nullptr) {
		struct verbs_route *next = route->next;

		(void) ibv_destroy_ah(route->handle);
		free(route);
		route = next;
	}
}

static void
route_pass(struct verbs_port *port, struct verbs_route *route)
{
	route->next = __atomic_load_n(&port->unused, __ATOMIC_RELAXED);
	while (!__atomic_compare_exchange_n(&port->unused, &route->next, route, /* weak= */ true,
	    __ATOMIC_RELEASE, __ATOMIC_RELAXED))
		;
}

void
port_routes_clear(struct verbs_port *port, bool all)
{
	struct verbs_route **at = &port->retired;

	while (*at != nullptr) {
		struct verbs_route *route = *at;

		if (!all && route->free_after > port->send.completed) {
			at = &route->next;
			continue;
		}
		*at = route->next;
		route_pass(port, route);
	}
}

void
port_route_free(struct verbs_port *port, struct verbs_route *route)
{
	route->free_after = port->send.made;
	route->next = port->retired;
	port->retired = route;
	port_routes_clear(port, /* all= */ false);
}

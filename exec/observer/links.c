/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Log lines about this node's end of the links: their addresses, and the InfiniBand or RoCE port.
 */
#include <inttypes.h>
#include <string.h>
#include <syslog.h>

#include "exec/observer/internal.h"

#define NET_SUBSYSTEM	"NET"

void
observer_link_failed(const struct observer *o, uint32_t link, int error)
{
	const struct net_address *wanted = &observed_link(o, link).net->local;
	char address[INET6_ADDRSTRLEN];

	observer_log(o, "TOTEM", LOG_ERR, "Link %" PRIu32 " cannot use the address %s, port %u: %s."
	    " This node keeps trying.", link, net_address_text(wanted, address, sizeof address),
	    (unsigned int) ntohs(wanted->sa.v4.sin_port), strerror(-error));
}

void
observer_link_set(const struct observer *o, uint32_t link, const struct net_address *before,
    const struct net_address *now)
{
	const struct net_address *wanted = &observed_link(o, link).net->local;
	char address[INET6_ADDRSTRLEN];

	(void) net_address_text(wanted, address, sizeof address);
	if (before->len == 0 && now->len != 0)
		observer_log(o, "TOTEM", LOG_NOTICE, "Link %" PRIu32 " is open at %s, port %u.",
		    link, address, (unsigned int) ntohs(wanted->sa.v4.sin_port));
	else if (before->len != 0 && now->len == 0)
		observer_log(o, "TOTEM", LOG_NOTICE, "Link %" PRIu32 " is closed.", link);
	else if (now->len != 0 && !net_address_equal(before, now))
		observer_log(o, "TOTEM", LOG_NOTICE, "This node has the address %s now on link "
		    "%" PRIu32 ".", address, link);
}

void
observer_link_settled(const struct observer *o, uint32_t link)
{
	observer_log(o, "TOTEM", LOG_NOTICE, "All nodes have answered at the new addresses of link "
	    "%" PRIu32 ", so this node no longer uses the old ones.", link);
}

void
observer_name_moved(const struct observer *o, uint32_t node_id, const struct net_address *before,
    const struct net_address *now)
{
	char old_text[INET6_ADDRSTRLEN], new_text[INET6_ADDRSTRLEN];

	observer_log(o, "TOTEM", LOG_WARNING, "The name of node %" PRIu32 " now resolves to %s, but"
	    " it was a member at %s. This node tries both addresses.", node_id,
	    net_address_text(now, new_text, sizeof new_text),
	    net_address_text(before, old_text, sizeof old_text));
}

/* This is not an error, because this node may be the first.  But no other line would mention it. */
void
observer_multicast_look(const struct observer *o)
{
	size_t count;

	(void) totem_members(o->totem, &count);
	if (count <= 1 && links_stats(o->config.links)->rx_group == 0
	    && observed_net(o)->local.len != 0)
		observer_log(o, "TOTEM", LOG_NOTICE, "This node has received no multicast packet "
		    "from another node since its start. If other nodes are running, the network "
		    "does not forward multicast (IGMP snooping without a querier, a firewall, "
		    "another mcastaddr). With transport: udpu no multicast is needed.");
}

static void
port_opened(const struct observer *o, const char *name, uint32_t frame_bytes_max)
{
	uint32_t wanted = observed_net(o)->frame_bytes_max;

	observer_log(o, NET_SUBSYSTEM, LOG_NOTICE, "The InfiniBand port is open: %s. It carries "
	    "packets of up to %" PRIu32 " bytes.", name, frame_bytes_max);
	if (wanted > frame_bytes_max)
		observer_log(o, NET_SUBSYSTEM, LOG_WARNING, "The cluster uses packets of up to "
		    "%" PRIu32 " bytes, and those that exceed the MTU of InfiniBand are sent by "
		    "UDP. Restart corosync, or set a larger MTU for the network.", wanted);
}

void
observer_port_notice(void *argument, enum net_notice notice, const char *name_or_why,
    uint32_t frame_bytes_max)
{
	const struct observer *o = argument;
	const char *format = "This node uses UDP until an InfiniBand port is open: %s";

	if (notice == NET_PORT_OPEN) {
		port_opened(o, name_or_why, frame_bytes_max);
		return;
	}
	if (notice == NET_PORT_LOST)
		format = "The InfiniBand port is being reopened, and this node uses UDP meanwhile: "
		    "%s";
	if (notice == NET_PORT_ALONE)
		format = "InfiniBand multicast is unavailable, so this node sends a copy of each "
		    "packet to each node: %s";
	if (notice == NET_PORT_NO_ROUTE)
		format = "This node uses UDP, because InfiniBand has no route to %s";
	observer_log(o, NET_SUBSYSTEM, LOG_WARNING, format, name_or_why);
}

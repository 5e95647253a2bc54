/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps the links of the shell as the configuration and the addresses of this machine say.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "exec/address/address_watch.h"
#include "exec/address/local_why.h"
#include "exec/address/start.h"
#include "exec/config/schema.h"
#include "exec/daemon/daemon.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/log/log.h"
#include "exec/services/engines.h"

/* --- what the shell is told ------------------------------------------------------------------ */

/* Until the watch tells the MTU of an interface, it counts as Ethernet. */
static uint32_t
link_mtu(const struct daemon *d, uint32_t link)
{
	uint32_t limit = config_mtu(&d->config), mtu = d->interface_mtu[link];

	if (mtu == 0)
		mtu = machine_is_loopback(start_link(d->start, link)) ? limit : CONFIG_MTU_ETHERNET;
	return mtu < limit ? mtu : limit;
}

static void
link_fill(const struct daemon *d, uint32_t link, struct shell_link *ret_link)
{
	const struct net_address *local = start_link(d->start, link);

	memset(ret_link, 0, sizeof *ret_link);
	/* While no link has an address, the shell takes the transport and the keys from link 0. */
	if (link == 0 && daemon_links_address(d)->len == 0)
		daemon_transport_fill(d, config_first_link(&d->config), local, &ret_link->net);
	if (local->len == 0)
		return;
	daemon_transport_fill(d, link, local, &ret_link->net);
	ret_link->mtu = link_mtu(d, link);
	ret_link->priority = (uint8_t) d->config.link[link].priority;
}

void
daemon_links_fill(struct daemon *d, struct shell_config *config)
{
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		link_fill(d, link, &d->link[link]);
	memcpy(config->link, d->link, sizeof d->link);
	config->link_mode = config_link_mode(&d->config);
}

size_t
daemon_links_nodes(const struct daemon *d, struct shell_node nodes[CONFIG_NODES_MAX])
{
	struct net_peer peers[CONFIG_NODES_MAX];
	size_t count = 0;

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		count = start_peers(d->start, link, peers);
		for (size_t i = 0; i < count; i++) {
			size_t at = (size_t) config_node_index(&d->config, peers[i].node_id);
			struct net_address numeric;

			if (link == 0)
				nodes[i] = (struct shell_node) { .node_id = peers[i].node_id };
			nodes[i].links |= (uint8_t) (local_has_link(&d->config, at, link) << link);
			nodes[i].named |= (uint8_t) (!resolve_numeric(
			    d->config.nodes[at].address[link], CONFIG_IP_64, &numeric) << link);
			nodes[i].address[link] = peers[i].address;
		}
	}
	return count;
}

const char *
daemon_node_name(void *host, uint32_t node_id)
{
	const struct daemon *d = host;
	const int at = config_node_index(&d->config, node_id);

	return at < 0 ? NULL : d->config.nodes[at].name;
}

const struct net_address *
daemon_links_address(const struct daemon *d)
{
	uint32_t link = 0;

	while (link + 1 < CONFIG_LINKS_MAX && start_link(d->start, link)->len == 0)
		link++;
	return start_link(d->start, link);
}

void
daemon_links_apply(struct daemon *d)
{
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		struct shell_link wanted;

		link_fill(d, link, &wanted);
		if (memcmp(&wanted, &d->link[link], sizeof wanted) == 0)
			continue;
		memcpy(&d->link[link], &wanted, sizeof wanted);
		shell_link_set(d->shell, link, &wanted);
	}
	shell_link_mode_set(d->shell, config_link_mode(&d->config));
}

void
daemon_on_resolved(void *host, uint32_t link, const struct net_peer *peer)
{
	const struct daemon *d = host;
	int r = shell_peer_resolved(d->shell, link, peer);

	if (r < 0)
		log_line(LOG_SUBSYS_NET, LOG_ERR, "The address of node %" PRIu32 " on link %" PRIu32
		    " cannot be used: %s", peer->node_id, link, strerror(-r));
}

void
daemon_on_found(void *host)
{
	struct daemon *d = host;
	struct net_peer peers[CONFIG_NODES_MAX];

	daemon_links_apply(d);
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		size_t count = start_peers(d->start, link, peers);

		for (size_t i = 0; links_net(shell_links(d->shell), link) == NULL && i < count; i++)
			if (peers[i].address.len > 0)
				daemon_on_resolved(d, link, &peers[i]);
	}
	engines_nodes_changed(d->engines);
	(void) daemon_keys_local(d, d->store, &d->config);
	daemon_links_follow(d);
}

/* --- the interfaces -------------------------------------------------------------------------- */

static void
on_mtu(void *host, uint32_t link, uint32_t mtu)
{
	struct daemon *d = host;

	d->interface_mtu[link] = mtu;
	d->link[link].mtu = link_mtu(d, link);
	shell_link_mtu_set(d->shell, link, d->link[link].mtu);
}

static void
on_machine(void *host, const struct machine *machine)
{
	const struct daemon *d = host;

	start_machine_set(d->start, machine);
}

void
daemon_links_follow(struct daemon *d)
{
	struct address_watch_config config = { .loop = d->loop, .links = shell_links(d->shell),
	    .names_links = d->config.links != 1, .mtu = on_mtu, .host = d,
	    .machine = start_needs_machine(d->start) ? on_machine : NULL };
	bool needed = config.machine != NULL;
	int r;

	d->address_watch = address_watch_free(d->address_watch);
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		const struct net_address *local = start_link(d->start, link);

		if (local->len == 0 || machine_is_loopback(local)) {
			d->interface_mtu[link] = 0;
			continue;
		}
		config.local[link] = *local;
		needed = true;
	}
	r = needed ? address_watch_new(&config, &d->address_watch) : 0;
	if (r < 0)
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "Changes of this machine's addresses are not "
		    "followed: %s", strerror(-r));
}

/* --- the log --------------------------------------------------------------------------------- */

void
daemon_links_say(const struct daemon *d)
{
	static const char *const modes[] = { "passive", "active", "rr" };
	const struct config *config = &d->config;
	int at = config_node_index(config, (uint32_t) config->node_id);
	char places[LOCAL_WHY_MAX] = "", mode[40] = "", text[INET6_ADDRSTRLEN];

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		const struct net_address *local = start_link(d->start, link);

		if (!local_has_link(config, at < 0 ? 0 : (size_t) at, link))
			continue;
		why_add(places, "%s", places[0] != '\0' ? "; " : "");
		if (local->len > 0)
			why_add(places, "at %s, port %u",
			    net_address_text(local, text, sizeof text), resolve_port(local));
		else
			why_add(places, "without an address yet");
		if (config->links != 1)
			why_add(places, " on link %" PRIu32, link);
	}
	if ((config->links & (config->links - 1)) != 0)
		(void) snprintf(mode, sizeof mode, " The link mode is %s.",
		    modes[config_link_mode(config)]);
	log_line(LOG_SUBSYS_TOTEM, LOG_NOTICE, "This is node %" PRIu64 " %s. The transport is %s, "
	    "and the node list has %zu node%s.%s", config->node_id, places,
	    config_transport_name(config), config->node_count, config->node_count == 1 ? "" : "s",
	    mode);
}

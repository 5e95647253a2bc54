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
#include "exec/daemon/reload.h"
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

static size_t
paths_list(const void *source, uint32_t node_id, uint32_t link,
    struct net_path paths[NET_PATHS_MAX])
{
	const struct plan_view *view = source;

	return plan_paths(view->config, view->answers[link], &view->plan->link[link],
	    (size_t) config_node_index(view->config, node_id), paths);
}

void
daemon_links_plan(const struct daemon *d, const struct plan_view *view, struct shell_plan *plan)
{
	const struct config *config = view->config;
	const uint8_t own_moves = plan_moves(&d->config, config, view->plan->node_id);

	memset(plan, 0, sizeof *plan);
	plan->paths = paths_list;
	plan->source = view;
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		for (size_t i = 0; i < view->plan->link[link].count; i++)
			plan->local[link][i] = view->plan->link[link].local[i].address;
	for (size_t i = 0; i < config->node_count; i++) {
		struct shell_node node = { .node_id = view->plan->ids[i] };

		for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
			node.links |= (uint8_t) (local_has_link(config, i, link) << link);
		node.moved = node.links
		    & (own_moves | plan_moves(&d->config, config, node.node_id));
		if (i != view->plan->index)
			plan->node[plan->node_count++] = node;
	}
}

const char *
daemon_node_name(void *host, uint32_t node_id)
{
	const struct daemon *d = host;
	const int at = config_node_index(&d->config, node_id);

	return at < 0 ? nullptr : d->config.nodes[at].name;
}

const struct net_address *
daemon_links_address(const struct daemon *d)
{
	uint32_t link = 0;

	while (link + 1 < CONFIG_LINKS_MAX && start_link(d->start, link)->len == 0)
		link++;
	return start_link(d->start, link);
}

bool
daemon_links_apply(struct daemon *d)
{
	bool has_changed = false;

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		struct shell_link wanted;

		link_fill(d, link, &wanted);
		if (memcmp(&wanted, &d->link[link], sizeof wanted) == 0)
			continue;
		memcpy(&d->link[link], &wanted, sizeof wanted);
		shell_link_set(d->shell, link, &wanted);
		has_changed = true;
	}
	shell_link_mode_set(d->shell, config_link_mode(&d->config));
	return has_changed;
}

void
daemon_on_found(void *host)
{
	struct daemon *d = host;
	const struct plan_view view = start_view(d->start);
	const bool has_other_links = daemon_links_apply(d);
	struct shell_plan plan;
	int r;

	daemon_links_plan(d, &view, &plan);
	r = shell_nodes_set(d->shell, &plan);
	if (r < 0)
		log_line(LOG_SUBSYS_NET, LOG_ERR, "The addresses of the other nodes cannot be "
		    "used: %s", strerror(-r));
	reload_plan_write(d);
	if (!has_other_links)
		return;
	(void) daemon_keys_local(d, d->store, &d->config);
	daemon_links_follow(d);
}

void
daemon_on_moved(void *host)
{
	struct daemon *d = host;

	if (d->start == nullptr)
		return;		/* the daemon is ending */
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		const struct net_address local = shell_nodes_local(d->shell, link);

		start_link_prefer(d->start, link, &local);
	}
	engines_nodes_changed(d->engines);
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
	    .machine = start_needs_machine(d->start) ? on_machine : nullptr };
	bool needed = config.machine != nullptr;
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
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "The daemon cannot watch for changes of this "
		    "machine's addresses: %s", strerror(-r));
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
	log_line(LOG_SUBSYS_TOTEM, LOG_NOTICE, "This is node %" PRIu64 " %s. It sends with %s, "
	    "and the node list has %zu node%s.%s", config->node_id, places,
	    config->verbs ? "InfiniBand"
	    : config->transport == CONFIG_TRANSPORT_UDP ? "UDP multicast" : "UDP unicast",
	    config->node_count, config->node_count == 1 ? "" : "s", mode);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * How the frames of the ring travel, by the configuration.
 */
#include <inttypes.h>
#include <stdio.h>

#include "exec/config/schema.h"
#include "exec/daemon/daemon.h"
#include "exec/address/start.h"
#include "exec/log/log.h"
#include "exec/os/thread.h"

#define VERBS_MODULE		"libcorosync_verbs.so"
#define PATH_BYTES		(INSTANCE_PATH_MAX + 32u)

/* Totem chooses the sizes on each link, so this is the most for any family.  With InfiniBand the
 * size is fixed, and must fit the family of the port. */
static uint32_t
datagram_bytes(const struct daemon *d)
{
	bool v6 = d->config.verbs && daemon_links_address(d)->sa.any.sa_family != AF_INET;
	uint32_t bytes = config_mtu_most(&d->config)
	    - (v6 ? NET_HEADERS_IPV6_BYTES : NET_HEADERS_IPV4_BYTES);

	return bytes < TOTEM_FRAME_BYTES_MAX ? bytes : TOTEM_FRAME_BYTES_MAX;
}

/* The largest frame is that of the port, or less if the file says so.  A port that does not even
 * take the smallest frames of the ring gets only those that happen to fit. */
static void
verbs_frame_bytes(struct daemon *d)
{
	const struct net_address *local = start_link(d->start, config_first_link(&d->config));
	bool limited = config_key_line(&d->config, "totem", "netmtu") != 0;
	char why[256];
	uint32_t most = local->len == 0 ? 0
	    : net_verbs_frame_bytes(d->verbs, local, why, sizeof why);

	/* The size cannot change later.  While another program has the port, this is called again
	 * and again. */
	if (most == 0 && !limited && !d->port_told)
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "The InfiniBand port is not ready, so all "
		    "nodes limit their packets to %" PRIu32 " bytes. For larger ones, restart "
		    "corosync on this node when the port is open.", d->datagram_bytes_max);
	if (most >= TOTEM_FRAME_BYTES_MIN && !(limited && most > d->datagram_bytes_max))
		d->datagram_bytes_max = most;
}

static int
verbs_load(const struct daemon *d, const struct verbs_module **ret_verbs, char *why, size_t size)
{
	/* `corosync -t` ends before the directories are prepared. */
	const char *directory = d->engine_dir[0] != '\0' ? d->engine_dir : d->options->engine_dir;
	char path[PATH_BYTES], reason[256];

	(void) snprintf(path, sizeof path, "%s/" VERBS_MODULE, directory);
	if (net_verbs_load(path, ret_verbs, reason, sizeof reason) == 0)
		return 0;
	(void) snprintf(why, size, "transport iba needs the module for InfiniBand (package "
	    "corosync-iba) and the library libibverbs: %s", reason);
	return -1;
}

void
daemon_transport_check(struct daemon *d)
{
	const struct verbs_module *verbs;
	char why[LOCAL_WHY_MAX];

	if (d->config.verbs && verbs_load(d, &verbs, why, sizeof why) < 0)
		config_report(&d->reports, CONFIG_ERROR, d->options->config_file,
		    config_key_line(&d->config, "totem", "transport"), "%s", why);
}

int
daemon_transport_begin(struct daemon *d, char *why, size_t size)
{
	const uint32_t least = TOTEM_FRAME_BYTES_MIN + CRYPTO_HEADER_BYTES;

	d->datagram_bytes_max = datagram_bytes(d);
	if (d->config.verbs) {
		if (verbs_load(d, &d->verbs, why, size) < 0)
			return -1;
		verbs_frame_bytes(d);
	}
	/* The kernel cuts what is larger than the packets of the network.  A key may come later. */
	if (d->datagram_bytes_max < least)
		d->datagram_bytes_max = least;
	return 0;
}

static void
verbs_fill(const struct daemon *d, uint32_t link, struct net_config *net)
{
	const int family = net->local.sa.any.sa_family;

	net->verbs = d->verbs;
	local_multicast(&d->config, link, family, &net->verbs_group);
	/* Without a group, each node gets its own copy. */
	if (d->config.link[link].broadcast != 0 || net->verbs_group.sa.any.sa_family != family)
		net->verbs_group.len = 0;
	net->service_level = (uint8_t) d->config.iba_service_level;
	net->thread_start = thread_start;
}

void
daemon_transport_fill(const struct daemon *d, uint32_t link, const struct net_address *local,
    struct net_config *net)
{
	const struct config *config = &d->config;

	net->kind = config->transport == CONFIG_TRANSPORT_UDP ? NET_UDP : NET_UDPU;
	net->local = *local;
	net->frame_bytes_max = d->datagram_bytes_max;
	net->rcvbuf_bytes = net->sndbuf_bytes = (uint32_t) config->socket_buffer_bytes;
	net->gso = net->gro = config->udp_offload != 0;
	net->dscp = config_dscp(config, local->sa.any.sa_family);
	net->keys = d->keys;
	if (config->verbs && link == config_first_link(config))
		verbs_fill(d, link, net);
	if (net->kind != NET_UDP)
		return;
	local_multicast(config, link, local->sa.any.sa_family, &net->multicast);
	net->broadcast = config->link[link].broadcast != 0;
	net->ttl = (uint8_t) config->link[link].ttl;
}

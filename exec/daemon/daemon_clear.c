/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tells an administrator who may believe otherwise that frames are not encrypted.
 */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "exec/address/start.h"
#include "exec/config/schema.h"
#include "exec/daemon/daemon.h"
#include "exec/log/log.h"

/* Returns the key file that the daemon would use, or else one beside the configuration, because
 * people also check copies of /etc/corosync.  Returns NULL if there is none. */
static const char *
unused_key_find(const struct daemon *d, char beside[INSTANCE_PATH_MAX])
{
	const char *file = d->options->config_file, *slash = strrchr(file, '/');
	const char *path = daemon_key_path(&d->config);

	if (access(path, F_OK) == 0)
		return path;
	(void) snprintf(beside, INSTANCE_PATH_MAX, "%.*sauthkey",
	    slash != nullptr ? (int) (slash - file + 1) : 0, file);
	return access(beside, F_OK) == 0 ? beside : nullptr;
}

void
daemon_clear_check(struct daemon *d)
{
	const struct config_sealing *sealing = &d->config.sealing;
	const unsigned int line = config_key_line(&d->config, "totem", "version");
	const bool is_unspecified = sealing->secauth == CONFIG_CIPHER_UNSET
	    && sealing->cipher == CONFIG_CIPHER_UNSET && sealing->hash == CONFIG_CIPHER_UNSET;
	char beside[INSTANCE_PATH_MAX];
	const char *path;

	if (d->config.cipher != CONFIG_CIPHER_NONE || sealing->refused)
		return;
	path = unused_key_find(d, beside);
	if (path == nullptr)
		return;
	config_report(&d->reports, CONFIG_WARNING, d->options->config_file, line, "the key file %s "
	    "exists, but is not used: frames are sent in clear; crypto_cipher: aes256 and "
	    "crypto_hash: sha256 in the section totem would encrypt them%s", path,
	    is_unspecified ? ".  Without these keys, traffic is unencrypted here, although "
	    "versions of Corosync after 3.1.10 encrypt it" : "");
}

/* Without a node list any machine may listen.  So may a node whose address is not known yet. */
static bool
link_leaves_machine(const struct daemon *d, uint32_t link)
{
	const struct net_address *own = start_link(d->start, link);
	const struct plan_view view = start_view(d->start);
	struct net_path paths[NET_PATHS_MAX];
	size_t count;

	if (own->len == 0 || machine_is_loopback(own))
		return false;
	for (size_t i = 0; i < d->config.node_count; i++) {
		if (i == view.plan->index)
			continue;
		count = plan_paths(view.config, view.answers[link], &view.plan->link[link], i,
		    paths);
		if (count == 0 || !net_address_same_host(own, &paths[0].remote))
			return true;
	}
	return d->config.node_count == 0;
}

void
daemon_clear_say(const struct daemon *d)
{
	bool leaves = daemon_links_address(d)->len == 0;

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		leaves = leaves || link_leaves_machine(d, link);
	if (leaves && d->config.cipher == CONFIG_CIPHER_NONE)
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "Frames travel between the machines without "
		    "encryption, so anybody on the network can read and forge them.  To encrypt "
		    "them, see corosync-keygen(8).");
}

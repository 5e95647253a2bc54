/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * This node gets another address while the daemon runs.  All other nodes begin to send to the new
 * address at the same place in the order of messages.  Frames to the old address are lost, and are
 * repeated to the new one.
 */
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "exec/base/assert.h"
#include "exec/ring/shell_internal.h"

bool
shell_address_change(struct shell *shell, const struct net_address *local)
{
	if (net_address_equal(&shell->config.net.local, local))
		return false;
	shell->next_local = *local;
	shell->moves = true;	/* not now: a datagram is being handled */
	return true;
}

void
shell_move(struct shell *shell)
{
	struct net_config config = shell->config.net;
	char address[INET6_ADDRSTRLEN], text[256];
	int fds[NET_FDS_MAX], r;

	shell->moves = false;
	config.local = shell->next_local;
	(void) net_address_text(&config.local, address, sizeof address);
	(void) net_fds(shell->net, fds);
	(void) qb_loop_poll_del(shell->config.loop, fds[0]);
	r = net_rebind(shell->net, &config);
	if (r == 0) {
		shell->config.net.local = config.local;
		shell->words_old = true;
		(void) snprintf(text, sizeof text, "This node has the address %s now.", address);
	} else {
		(void) snprintf(text, sizeof text, "The new address %s of this node cannot be "
		    "used: %s. The other nodes send there: restart corosync here when it can.",
		    address, strerror(-r));
	}
	shell->config.log(shell->config.host, "TOTEM", r == 0 ? LOG_NOTICE : LOG_ERR, text);
	(void) net_fds(shell->net, fds);
	r = shell_poll(shell, fds[0]);
	cs_assert(r == 0);	/* there was room for the old one */
}

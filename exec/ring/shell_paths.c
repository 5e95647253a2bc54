/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Log lines about the path to a member over one link.  Totem reports only changes, and a later line
 * ends what an earlier one began, so none is left out.
 */
#include <inttypes.h>
#include <stdio.h>
#include <syslog.h>

#include "exec/ring/shell_internal.h"

#define WAY_BYTES	(64u + 2u * INET6_ADDRSTRLEN)

/* "(192.0.2.1 to 192.0.2.3)" */
static void
addresses_text(const struct shell *shell, const struct totem_output *output, char text[WAY_BYTES])
{
	char from[INET6_ADDRSTRLEN], to[INET6_ADDRSTRLEN];
	struct net_address address = { .len = 0 };

	(void) links_peer_address_on(shell->links, output->link, output->node, &address);
	(void) snprintf(text, WAY_BYTES, "(%s to %s)",
	    net_address_text(&shell->config.link[output->link].net.local, from, sizeof from),
	    net_address_text(&address, to, sizeof to));
}

/* "Link 1 still works." or "Links 1, 2 still work." */
static const char *
remaining_text(uint64_t links, char text[WAY_BYTES])
{
	bool several = (links & (links - 1)) != 0;
	struct text numbers = TEXT_NEW(3 * NET_LINKS_MAX + 1);

	for (uint32_t i = 0; i < NET_LINKS_MAX; i++)
		if ((links >> i & 1) != 0)
			text_add(&numbers, "%s %" PRIu32, numbers.len > 0 ? "," : "", i);
	(void) snprintf(text, WAY_BYTES, several ? "Links%s still work." : "Link%s still works.",
	    numbers.str);
	return numbers.len > 0 ? text : "No other link works.";
}

bool
shell_paths_notice(struct shell *shell, const struct totem_output *output)
{
	char way[WAY_BYTES], addresses[WAY_BYTES], remaining[WAY_BYTES];
	const uint32_t link = output->link;

	if (output->notice < TOTEM_NOTICE_PATH_DOWN || output->notice > TOTEM_NOTICE_PATH_MTU)
		return false;
	(void) snprintf(way, sizeof way, "from node %" PRIu32 " to node %" PRIu32,
	    shell->config.totem.node_id, output->node);
	addresses_text(shell, output, addresses);
	if (output->notice == TOTEM_NOTICE_PATH_DOWN)
		shell_log_named(shell, LOG_WARNING, "Link %" PRIu32 " %s is down %s. %s", link, way,
		    addresses, remaining_text(output->value, remaining));
	else if (output->notice == TOTEM_NOTICE_PATH_UP)
		shell_log_named(shell, LOG_NOTICE, "Link %" PRIu32 " %s is up again %s.", link, way,
		    addresses);
	else if (output->notice == TOTEM_NOTICE_PATH_LOSSY)
		shell_log_named(shell, LOG_WARNING, "Link %" PRIu32 " loses %" PRIu64 " %% of the "
		    "packets %s %s.", link, output->value < 10 ? 1 : (output->value + 5) / 10, way,
		    addresses);
	else if (output->notice == TOTEM_NOTICE_PATH_SOUND)
		shell_log_named(shell, LOG_NOTICE, "Link %" PRIu32 " %s no longer loses packets "
		    "%s.", link, way, addresses);
	else if (output->notice == TOTEM_NOTICE_PATH_BLOCKED)
		shell_log_named(shell, LOG_WARNING, "Link %" PRIu32 " %s does not carry packets of"
		    " %" PRIu64 " bytes %s. Raise the MTU of that path.", link, way, output->value,
		    addresses);
	else
		shell_log_named(shell, LOG_NOTICE, "Link %" PRIu32 " %s carries packets of up to %"
		    PRIu64 " bytes %s.", link, way, output->value, addresses);
	return true;
}

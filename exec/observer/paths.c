/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Log lines about the path to a member over one link.  Totem reports only changes, and a later line
 * ends what an earlier one began, so they are not rate-limited.
 *
 * An outage of all links also loses probes, which totem reports as packet loss some seconds later.
 * After an outage, the log therefore waits for a second measurement.
 */
#include <inttypes.h>
#include <stdio.h>
#include <syslog.h>

#include "exec/observer/internal.h"

#define WAY_BYTES	(64u + 2u * INET6_ADDRSTRLEN)
#define RETURN_NS	(3 * SEC_NS)	/* after an outage, until a dead link is reported */
#define MEASURE_NS	(30 * SEC_NS)	/* a measurement of loss ends within this time */

static bool
had_outage(const struct observer *o, uint32_t node_id, uint64_t within_ns)
{
	const struct heard *heard = &o->history.heard[node_id % HEARD_MAX];

	if (heard->node_id != node_id || heard->outage_ns == 0)
		return false;
	return shell_now_ns() < heard->outage_ns + within_ns;
}

/* "(192.0.2.1 to 192.0.2.3)" */
static void
addresses_text(const struct observer *o, const struct totem_output *output, char text[WAY_BYTES])
{
	char from[INET6_ADDRSTRLEN], to[INET6_ADDRSTRLEN];
	const struct net_address *local = links_peer_standby(o->config.links, output->link,
	    output->node);
	struct net_address address = { .len = 0 };

	if (local == nullptr)
		local = &observed_link(o, output->link).net->local;
	(void) links_peer_address_on(o->config.links, output->link, output->node, &address);
	(void) snprintf(text, WAY_BYTES, "(%s to %s)",
	    net_address_text(local, from, sizeof from),
	    net_address_text(&address, to, sizeof to));
}

/* "Link 1 still works." or "Links 1, 2 work again." */
static const char *
remaining_text(uint64_t links, bool were_down, char text[WAY_BYTES])
{
	bool several = (links & (links - 1)) != 0;
	struct text numbers = TEXT_NEW(3 * NET_LINKS_MAX + 1);

	for (uint32_t i = 0; i < NET_LINKS_MAX; i++)
		if ((links >> i & 1) != 0)
			text_add(&numbers, "%s %" PRIu32, numbers.len > 0 ? "," : "", i);
	(void) snprintf(text, WAY_BYTES, were_down ? "%s%s %s again." : "%s%s still %s.",
	    several ? "Links" : "Link", numbers.str, several ? "work" : "works");
	return numbers.len > 0 ? text : "No other link works.";
}

static void
path_say(struct observer *o, const struct totem_output *output)
{
	char way[WAY_BYTES], addresses[WAY_BYTES], remaining[WAY_BYTES];
	const uint32_t link = output->link;
	const bool all_were_down = had_outage(o, output->node, RETURN_NS);

	(void) snprintf(way, sizeof way, "from node %" PRIu32 " to node %" PRIu32,
	    o->config.ring->node_id, output->node);
	addresses_text(o, output, addresses);
	if (output->notice == TOTEM_NOTICE_PATH_DOWN)
		observer_say(o, LOG_WARNING, "Link %" PRIu32 " %s has failed %s. %s", link, way,
		    addresses, remaining_text(output->value, all_were_down, remaining));
	else if (output->notice == TOTEM_NOTICE_PATH_UP)
		observer_say(o, LOG_NOTICE, "Link %" PRIu32 " %s works again %s.", link, way,
		    addresses);
	else if (output->notice == TOTEM_NOTICE_PATH_LOSSY)
		observer_say(o, LOG_WARNING, "Link %" PRIu32 " loses %" PRIu64 " %% of the "
		    "packets %s %s.", link, output->value < 10 ? 1 : (output->value + 5) / 10, way,
		    addresses);
	else if (output->notice == TOTEM_NOTICE_PATH_SOUND)
		observer_say(o, LOG_NOTICE, "Link %" PRIu32 " %s no longer loses packets "
		    "%s.", link, way, addresses);
	else if (output->notice == TOTEM_NOTICE_PATH_BLOCKED)
		observer_say(o, LOG_WARNING, "Link %" PRIu32 " %s does not carry packets of"
		    " %" PRIu64 " bytes %s. Raise the MTU of that path.", link, way, output->value,
		    addresses);
	else
		observer_say(o, LOG_NOTICE, "Link %" PRIu32 " %s carries packets of up to %"
		    PRIu64 " bytes %s.", link, way, output->value, addresses);
}

/* Returns true if the notice begins or ends an unconfirmed loss. */
static bool
loss_defer(struct observer *o, const struct totem_output *output)
{
	struct heard *heard = &o->history.heard[output->node % HEARD_MAX];
	struct loss *loss = &heard->unconfirmed[output->link];

	if (heard->node_id != output->node)
		return false;
	if (output->notice == TOTEM_NOTICE_PATH_SOUND && loss->permille != 0) {
		loss->permille = 0;
		return true;
	}
	if (output->notice != TOTEM_NOTICE_PATH_LOSSY)
		return false;
	loss->permille = had_outage(o, output->node, MEASURE_NS) ? (uint32_t) output->value : 0;
	loss->at_ns = shell_now_ns();
	return loss->permille != 0;
}

bool
paths_notice(struct observer *o, const struct totem_output *output)
{
	if (output->notice < TOTEM_NOTICE_PATH_DOWN || output->notice > TOTEM_NOTICE_PATH_MTU)
		return false;
	if (!loss_defer(o, output))
		path_say(o, output);
	return true;
}

void
paths_loss_look(struct observer *o, struct heard *heard, uint64_t now_ns)
{
	for (uint8_t link = 0; link < TOTEM_LINKS_MAX; link++) {
		struct loss *loss = &heard->unconfirmed[link];
		struct totem_path path;
		bool is_measured_again;

		if (loss->permille == 0)
			continue;
		path = totem_path(o->totem, heard->node_id, link);
		/* Only a working path is measured. */
		if (path.state != TOTEM_PATH_UP)
			loss->at_ns = now_ns;
		is_measured_again = path.loss_permille != loss->permille
		    || now_ns >= loss->at_ns + MEASURE_NS;
		if (!is_measured_again || path.loss_permille == 0)
			continue;
		loss->permille = 0;
		path_say(o, &(struct totem_output) { .notice = TOTEM_NOTICE_PATH_LOSSY,
		    .node = heard->node_id, .link = link, .value = path.loss_permille });
	}
}

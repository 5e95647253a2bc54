/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The lines of Corosync 3 about links and their MTU, which have the subsystem KNET.
 *
 * Totem reports a link as down only while another one works.  The alerts also expect all links to
 * an unresponsive, failed or stopped node to be down.  A node that a reload has removed gives no
 * line.
 *
 * Each look logs the difference between the known state and the logged one.  So the rate limit may
 * omit changes, but the last line about a link is right in the end.
 */
#include <inttypes.h>
#include <sys/param.h>
#include <syslog.h>

#include "exec/base/assert.h"
#include "exec/observer/internal.h"

/* An MTU is logged once it has been stable this long, because discovery tries other sizes. */
#define MTU_STEADY_NS	(2 * SEC_NS)

static struct alert_peer *
peer_find(struct alerts *alerts, uint32_t node_id)
{
	for (size_t i = 0; i < TOTEM_NODES_MAX; i++)
		if (alerts->peer[i].node_id == node_id)
			return &alerts->peer[i];
	return nullptr;
}

/* If the table is full, this reuses the entry of a former member.  One exists, because the local
 * node needs no entry. */
static struct alert_peer *
peer_add(struct alerts *alerts, uint32_t node_id)
{
	struct alert_peer *peer = peer_find(alerts, 0);

	for (size_t i = 0; peer == nullptr && i < TOTEM_NODES_MAX; i++)
		if (!alerts->peer[i].is_member)
			peer = &alerts->peer[i];
	cs_assert(peer != nullptr);
	*peer = (struct alert_peer) { .node_id = node_id };
	return peer;
}

void
alerts_link_failed(struct observer *o, uint32_t node_id, uint32_t link)
{
	struct alert_peer *peer = peer_find(&o->alerts, node_id);

	if (peer != nullptr)
		peer->reported |= (uint8_t) (1u << link);
}

void
alerts_links_configuration(struct observer *o, const struct totem_configuration *config)
{
	struct alerts *alerts = &o->alerts;

	for (size_t i = 0; i < config->left_count; i++) {
		const enum totem_cause how = config->left[i].how;
		struct alert_peer *peer = peer_find(alerts, config->left[i].node_id);

		if (peer != nullptr)
			peer->has_failed = how == TOTEM_CAUSE_SILENT
			    || how == TOTEM_CAUSE_PORT_CLOSED;
	}
	for (size_t i = 0; i < TOTEM_NODES_MAX; i++)
		alerts->peer[i].is_member = configuration_has(config, alerts->peer[i].node_id);
	for (size_t i = 0; i < config->member_count; i++) {
		const uint32_t node_id = config->members[i].node_id;

		if (node_id != o->config.ring->node_id && peer_find(alerts, node_id) == nullptr)
			peer_add(alerts, node_id)->is_member = true;
	}
}

/* --- the state of the links --- */

/* Corosync 3 calls a link down after half of the token timeout. */
static uint64_t
silence_limit_ns(const struct observer *o)
{
	return MAX(o->config.ring->timing.token_ns / 2, o->history.probed_ns);
}

/* Receiving the token proves that every member is alive, except a bypassed one. */
static bool
member_is_silent(const struct observer *o, uint32_t node_id, uint64_t now_ns)
{
	const struct history *h = &o->history;
	const struct heard *heard = &h->heard[node_id % HEARD_MAX];
	const uint64_t vouched_ns = node_id == h->bypassed ? h->bypass_ns : h->token_ns;
	const uint64_t since_ns = MAX(MAX(heard->at_ns, vouched_ns), o->alerts.awake_ns);

	return heard->node_id == node_id && now_ns > since_ns + silence_limit_ns(o);
}

static bool
peer_is_unreachable(const struct observer *o, const struct alert_peer *peer, uint64_t now_ns)
{
	if (peer->is_member)
		return member_is_silent(o, peer->node_id, now_ns);
	return peer->has_failed || !totem_hears(o->totem, now_ns, peer->node_id);
}

/* Reports a link as up only after a new probe reply, because totem assumes that the links of a
 * returning node are up. */
static void
path_look(struct observer *o, struct alert_peer *peer, uint32_t link, uint64_t now_ns)
{
	const struct totem_path path = totem_path(o->totem, peer->node_id, link);
	const uint8_t bit = (uint8_t) (1u << link);
	struct alert_path *known = &peer->path[link];
	const bool has_answered = path.round_trips.count != known->answer_count;
	const uint32_t overhead_bytes = observed_link(o, link).overhead_bytes;

	known->answer_count = path.round_trips.count;
	if (!peer->is_member)
		return;
	if (path.state == TOTEM_PATH_DOWN && ((peer->reported & bit) != 0
	    || totem_peer(o->totem, peer->node_id).bridge != 0)) {
		peer->down |= bit;
		peer->up &= (uint8_t) ~bit;
	}
	if (path.state != TOTEM_PATH_UP || !has_answered)
		return;
	peer->up |= bit;
	peer->down &= (uint8_t) ~bit;
	peer->reported &= (uint8_t) ~bit;
	if (path.mtu > overhead_bytes && path.mtu - overhead_bytes != known->data_bytes) {
		known->data_bytes = path.mtu - overhead_bytes;
		o->alerts.mtu_due_ns = now_ns + MTU_STEADY_NS;
	}
}

static void
peer_look(struct observer *o, struct alert_peer *peer, uint8_t open, uint64_t now_ns)
{
	const uint8_t up_before = peer->up;

	for (uint32_t link = 0; open >> link != 0; link++)
		if ((open >> link & 1) != 0)
			path_look(o, peer, link, now_ns);
	if (peer_is_unreachable(o, peer, now_ns)) {
		peer->up = 0;
		peer->down = UINT8_MAX;
	}
	peer->up &= open;
	peer->down &= open;
	peer->said_up &= open;
	peer->said_down &= open;
	peer->reported &= open;
	if (peer->up != up_before)
		o->alerts.mtu_due_ns = now_ns + MTU_STEADY_NS;
}

/* --- lines --- */

static void
best_link_say(struct observer *o, const struct alert_peer *peer)
{
	if (*o->config.link_mode != TOTEM_PASSIVE)
		return;
	for (uint32_t link = 0; peer->up >> link != 0; link++)
		if ((peer->up >> link & 1) != 0
		    && totem_path(o->totem, peer->node_id, link).in_use)
			observer_log(o, "KNET", LOG_INFO, "host: host: %" PRIu32 " (passive) best "
			    "link: %" PRIu32 " (pri: %u)", peer->node_id, link,
			    (unsigned int) observed_link(o, link).priority);
}

static void
peer_say(struct observer *o, struct alert_peer *peer, uint8_t open, uint64_t now_ns)
{
	const uint8_t risen = peer->up & ~peer->said_up, fallen = peer->down & ~peer->said_down;
	const bool is_fault_or_repair = (fallen | (risen & peer->said_down)) != 0;

	if ((risen | fallen) == 0 || !alert_is_due(&peer->full_ns, now_ns))
		return;
	for (uint32_t link = 0; link < TOTEM_LINKS_MAX; link++) {
		if ((fallen >> link & 1) != 0)
			observer_log(o, "KNET", LOG_INFO, "link: host: %" PRIu32 " link: %" PRIu32
			    " is down", peer->node_id, link);
		if ((risen >> link & 1) != 0)
			observer_log(o, "KNET", LOG_INFO, "rx: host: %" PRIu32 " link: %" PRIu32
			    " is up", peer->node_id, link);
	}
	if (fallen != 0 && (peer->down | (uint8_t) ~open) == UINT8_MAX)
		observer_log(o, "KNET", LOG_WARNING, "host: host: %" PRIu32 " has no active links",
		    peer->node_id);
	else if (is_fault_or_repair)
		best_link_say(o, peer);
	peer->said_up = peer->up;
	peer->said_down = peer->down;
}

/* Returns the smallest data MTU of the working paths to this peer, or UINT32_MAX. */
static uint32_t
peer_mtu_say(struct observer *o, struct alert_peer *peer)
{
	uint32_t least_bytes = UINT32_MAX;

	for (uint32_t link = 0; peer->up >> link != 0; link++) {
		struct alert_path *path = &peer->path[link];

		if ((peer->up >> link & 1) == 0 || path->data_bytes == 0)
			continue;
		if (path->said_bytes != 0 && path->said_bytes != path->data_bytes)
			observer_log(o, "KNET", LOG_INFO, "pmtud: PMTUD link change for host: %"
			    PRIu32 " link: %" PRIu32 " from %" PRIu32 " to %" PRIu32, peer->node_id,
			    link, path->said_bytes, path->data_bytes);
		path->said_bytes = path->data_bytes;
		least_bytes = MIN(least_bytes, path->data_bytes);
	}
	return least_bytes;
}

static void
mtu_say(struct observer *o, uint64_t now_ns)
{
	struct alerts *alerts = &o->alerts;
	const bool is_steady = alerts->mtu_due_ns != 0 && now_ns >= alerts->mtu_due_ns;
	uint32_t least_bytes = UINT32_MAX;

	if (!is_steady || !alert_is_due(&alerts->mtu_full_ns, now_ns))
		return;
	alerts->mtu_due_ns = 0;
	for (size_t i = 0; i < TOTEM_NODES_MAX; i++) {
		const uint32_t bytes = peer_mtu_say(o, &alerts->peer[i]);

		least_bytes = MIN(least_bytes, bytes);
	}
	if (least_bytes == UINT32_MAX || least_bytes == alerts->said_mtu_bytes)
		return;
	alerts->said_mtu_bytes = least_bytes;
	observer_log(o, "KNET", LOG_INFO, "pmtud: Global data MTU changed to: %" PRIu32,
	    least_bytes);
}

static bool
is_removed(struct observer *o, uint32_t node_id)
{
	return !o->config.ring->learn_peers && lists_find(o, node_id) == nullptr;
}

void
alerts_links_turn(struct observer *o, uint64_t now_ns, uint64_t late_ns)
{
	struct alerts *alerts = &o->alerts;
	uint8_t open = 0;

	/* After this node has left the ring, its peers stop answering although the links work. */
	if (totem_state(o->totem) == TOTEM_IDLE)
		return;
	/* This process was paused and could not receive.  The silence timers restart, so that it
	 * does not report its peers' links as down. */
	if (late_ns > silence_limit_ns(o) / 4)
		alerts->awake_ns = now_ns;
	for (uint32_t link = 0; link < TOTEM_LINKS_MAX; link++)
		if (links_net(o->config.links, link) != nullptr)
			open |= (uint8_t) (1u << link);
	for (size_t i = 0; i < TOTEM_NODES_MAX; i++) {
		struct alert_peer *peer = &alerts->peer[i];

		if (peer->node_id == 0)
			continue;
		if (is_removed(o, peer->node_id)) {
			*peer = (struct alert_peer) { .node_id = 0 };
			continue;
		}
		peer_look(o, peer, open, now_ns);
		peer_say(o, peer, open, now_ns);
	}
	mtu_say(o, now_ns);
}

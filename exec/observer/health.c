/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tells the log and the flight recorder which member holds up the ring, and which one this node
 * reaches only through a third.  A fault that comes and goes is soon told only every few minutes.
 */
#include <inttypes.h>
#include <syslog.h>

#include "exec/log/recorder.h"
#include "exec/observer/internal.h"

#define LOOK_NS		(200 * MS_NS)
#define STEADY_NS	(500 * MS_NS)	/* of a bridge */
#define PROOF_NS	(3 * SEC_NS)	/* of delivery, until a member counts as cured */
#define BURST		8u		/* beginnings that are told at once */
#define REFILL_NS	(120 * SEC_NS)	/* until one more is */

/* Whether to tell this value now.  The value 0 is the end of the fault, which is always told. */
static bool
is_due(struct told *told, uint32_t value, uint64_t now_ns)
{
	if (value == told->value
	    || (value != 0 && told->full_ns > now_ns + (BURST - 1) * REFILL_NS))
		return false;
	if (value != 0)
		told->full_ns = (told->full_ns > now_ns ? told->full_ns : now_ns) + REFILL_NS;
	told->value = value;
	return true;
}

static void
verdict_look(struct observer *o, struct heard *heard, uint64_t now_ns)
{
	const uint32_t id = heard->node_id;
	const struct totem_health health = totem_peer(o->totem, id).health;
	const bool has_just_changed = now_ns < o->history.changing_ns + PROOF_NS;

	/* No answers are judged during a change, so a verdict may lapse in a long one. */
	if (health.verdict == TOTEM_SOUND && heard->member && has_just_changed)
		return;
	if (!is_due(&heard->verdict, health.verdict, now_ns))
		return;
	if (health.verdict != TOTEM_SOUND) {
		record_event(&recorder_history, SITE_SICK, now_ns, id, now_ns - health.first_ns,
		    health.verdict);
		observer_say(o, LOG_WARNING, "Node %" PRIu32 "%s is degraded and delays the "
		    "messages of the cluster: its replies are lost or late. Check its load and the "
		    "network.", id,
		    health.verdict == TOTEM_SICK ? "" : ", or the path between it and this node,");
		return;
	}
	record_event(&recorder_history, SITE_SICK_ENDED, now_ns, id,
	    health.last_ns == 0 ? 0 : now_ns - health.last_ns);
	if (heard->member)
		observer_say(o, LOG_NOTICE, "Node %" PRIu32 " is no longer degraded.", id);
}

/* Totem reports a dead link only beside one that works. */
static void
links_tell(struct observer *o, struct heard *heard, bool bridged)
{
	for (uint8_t link = 0; link < NET_LINKS_MAX; link++) {
		const struct totem_path path = totem_path(o->totem, heard->node_id, link);
		const uint8_t bit = (uint8_t) (1u << link);

		if (bridged == ((heard->bridged & bit) != 0) || (heard->down & bit) != 0
		    || path.state != (bridged ? TOTEM_PATH_DOWN : TOTEM_PATH_UP))
			continue;
		heard->bridged ^= bit;
		(void) paths_notice(o, &(struct totem_output) { .node = heard->node_id,
		    .notice = bridged ? TOTEM_NOTICE_PATH_DOWN : TOTEM_NOTICE_PATH_UP,
		    .link = link });
	}
}

static void
bridge_look(struct observer *o, struct heard *heard, uint64_t now_ns)
{
	const uint32_t id = heard->node_id, own = o->config.ring->node_id;
	const uint32_t bridge = heard->member ? totem_peer(o->totem, id).bridge : 0;

	if (bridge == heard->bridge.value || heard->bridge_ns == 0)
		heard->bridge_ns = now_ns;
	if (now_ns < heard->bridge_ns + STEADY_NS || !is_due(&heard->bridge, bridge, now_ns))
		return;
	record_event(&recorder_history, bridge != 0 ? SITE_BRIDGED : SITE_DIRECT, now_ns, id,
	    now_ns - heard->bridge_ns, bridge);
	heard->bridge_ns = now_ns;
	if (heard->member)
		links_tell(o, heard, bridge != 0);
	if (bridge != 0)
		observer_say(o, LOG_WARNING, "Packets from node %" PRIu32 " do not reach node "
		    "%" PRIu32 " directly. Node %" PRIu32 " relays them.", own, id, bridge);
	else if (heard->member)
		observer_say(o, LOG_NOTICE, "Packets from node %" PRIu32 " to node %" PRIu32
		    " take the direct path again.", own, id);
}

void
health_turn(struct observer *o, uint64_t now_ns)
{
	struct heard *heard = o->history.heard;

	o->health_ns = now_ns + LOOK_NS;
	if (!o->history.flows)
		o->history.changing_ns = now_ns;
	for (size_t i = 0; i < HEARD_MAX; i++) {
		if (heard[i].node_id == 0)
			continue;
		verdict_look(o, &heard[i], now_ns);
		bridge_look(o, &heard[i], now_ns);
		paths_loss_look(o, &heard[i], now_ns);
	}
}

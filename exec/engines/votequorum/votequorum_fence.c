/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Pacemaker fences a node with diskless sbd by waiting, and does not stop when the node returns.
 * sbd, however, would feed the watchdog again as soon as the node had quorum.  So a node that may
 * be the target of such a fence ends its daemon instead of rejoining (section 9 of PROTOCOL.md).
 *
 * In a new ring the node decides before it sends its barrier, so no member activates that ring.
 */
#include <string.h>
#include <sys/param.h>
#include <syslog.h>

#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_engine.h"

/* The names of all daemons of Pacemaker begin like this. */
#define PACEMAKER_CLIENTS	"runtime.connections.pacemaker"
#define SBD_FEEDS_NS		(5 * SEC_NS)	/* at most, after the end of quorum */
#define MARGIN_NS		SEC_NS

static bool
has_pacemaker(const struct vq *vq)
{
	struct cs_value value;
	const char *key;

	return vq->store->next(vq->host, PACEMAKER_CLIENTS, "", &key, &value) == 0;
}

/* Returns 0 unless a diskless sbd is connected. */
static uint64_t
watchdog_ns(const struct vq *vq)
{
	struct cs_value value;
	uint32_t watchdog_ms = 0;

	if (vq->store->get(vq->host, CS_KEY_PATIENCE_WATCHDOG, &value) == 0
	    && value.type == CS_VALUE_UINT32)
		memcpy(&watchdog_ms, value.data, sizeof watchdog_ms);
	return watchdog_ms * MS_NS;
}

/* F1.  Without Pacemaker, sbd would not reset a node whose daemon has ended. */
static bool
is_at_risk(const struct vq *vq)
{
	return vq->served_seq != 0 && !vq_is_sure(vq) && watchdog_ns(vq) != 0 && has_pacemaker(vq);
}

[[gnu::noreturn]] static void
daemon_end(const struct vq *vq, const char *why)
{
	cs_assert(!vq_is_sure(vq));	/* Q15 */
	vq->ops->log(vq->host, LOG_WARNING, "%s, so Pacemaker may be fencing it. The daemon exits "
	    "instead of rejoining, and sbd will reset this machine.", why);
	vq->ops->fail(vq->host, "Pacemaker may be fencing this node through sbd");
}

/* F2 */
int
vq_fence_announce(struct vq *vq)
{
	const struct vq_message message = { .type = VQ_MESSAGE_STATE, .flags = VQ_INFO_SERVED,
	    .ring_seq = vq->served_seq };
	const int r = vq->served_sent || !has_pacemaker(vq) ? 0 : vq_send(vq, CS_AGREED, &message);

	vq->served_sent = r == 0;
	return r;
}

/* Returns the number of the last ring of that node which cannot be fencing this one.  Two rings
 * that a device has made quorate may have no common member, so their numbers give no order. */
static uint64_t
harmless_seq(const struct vq *vq, const struct vq_node *node)
{
	if (vq_knows_device(&vq->ring, &vq->settings))
		return node->met_seq;
	return MAX(node->met_seq, vq->served_seq);
}

/* F3 */
void
vq_deliver_served(struct vq *vq, struct vq_node *node, uint64_t served_seq)
{
	node->is_cleared = true;
	if (!vq->active && served_seq > harmless_seq(vq, node) && is_at_risk(vq))
		daemon_end(vq, "Other nodes have had quorum without this one");
}

void
vq_fence_part(struct vq *vq, const struct cs_configuration *transitional)
{
	for (struct vq_node *node = vq->node; node < vq->node + vq->node_count; node++) {
		bool stays = false;

		for (size_t i = 0; i < transitional->member_count; i++)
			stays |= transitional->members[i].node_id == node->node_id;
		node->is_cleared &= stays;
	}
}

/* F4.  Do the members that have been apart from this node, and have not said when they last had
 * quorum, bring a quorum of their own? */
static bool
strangers_have_quorum(const struct vq *vq)
{
	struct vq_ring ring;
	bool out[VQ_NODES_MAX];
	size_t count = 0;

	vq_ring_hoped(vq, /* device= */ false, /* witness= */ false, &ring);
	for (const struct vq_node *node = vq->node; node < vq->node + vq->node_count; node++) {
		if (node->present)
			out[count++] = node->is_cleared || !node->heard
			    || (node->flags & VQ_INFO_SERVES) == 0;
	}
	cs_assert(count == ring.count);
	return vq_holds(&ring, out, /* device= */ false);
}

void
vq_fence_look(struct vq *vq)
{
	if (is_at_risk(vq) && strangers_have_quorum(vq))
		daemon_end(vq, "Other nodes have quorum without this one");
	for (struct vq_node *node = vq->node; node < vq->node + vq->node_count; node++)
		node->is_cleared |= node->present;
}

/* F5.  Pacemaker's wait exceeds the watchdog by at least `spare_ns`.  After an even longer pause
 * the watchdog has evidently been paused too.  `pause_ns` may be a quarter of a lease too long. */
void
vq_fence_pause(struct vq *vq, uint64_t now_ns, uint64_t pause_ns)
{
	const uint64_t dog_ns = watchdog_ns(vq), spare_ns = MAX(dog_ns, SBD_FEEDS_NS);
	const uint64_t end_ns = now_ns - pause_ns + vq->silence_ns + spare_ns - MARGIN_NS;

	if (dog_ns == 0 || pause_ns <= vq->silence_ns || !vq->told.quorate
	    || pause_ns > dog_ns + SBD_FEEDS_NS + vq->silence_ns / 4)
		return;
	if (vq->timer[VQ_TIMER_FENCE] == 0)
		vq_timer_set(vq, VQ_TIMER_FENCE, MAX(end_ns, now_ns + MARGIN_NS / 2));
}

void
vq_fence_expire(struct vq *vq)
{
	if (is_at_risk(vq))
		daemon_end(vq, "This node has not regained quorum after a long pause");
}

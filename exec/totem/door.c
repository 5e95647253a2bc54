/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The entrance for frames from the network.  Each frame is checked here first, and then given to
 * the file that handles its type.
 */
#include "exec/totem/internal.h"

#define NOTICE_RATE_NS	SEC_NS
/* A refused release logs only after so many notices with no other frame between them. */
#define REFUSAL_NOTICES	5u

/* Tells the sender of the current datagram why we cannot talk to each other.  Returns false when it
 * was told so a short time ago.  With one limit for all, the same sender could get every notice. */
static bool
notice_reply(struct totem *t, uint32_t node_id, enum totem_notice reason, uint64_t value)
{
	uint64_t *sent_ns = &t->notice_sent_ns[reason == TOTEM_NOTICE_UNLISTED ? 3
	    : (size_t) reason % 3][node_id % TOTEM_NODES_MAX];

	if (*sent_ns != 0 && t->now_ns - *sent_ns < NOTICE_RATE_NS)
		return false;
	*sent_ns = t->now_ns;
	send_notice(t, TO_SOURCE, (uint8_t) reason, value);
	return true;
}

/* Two daemons have the same node id.  Tells both which incarnation we listen to. */
static void
notice_duplicate(struct totem *t, uint32_t node_id)
{
	uint32_t slot = peer_slot(t, node_id);

	if (slot != NO_SLOT && notice_reply(t, node_id, TOTEM_NOTICE_DUPLICATE_ID,
	    t->peer[slot].incarnation) && slot != SELF)
		send_notice(t, node_id, TOTEM_NOTICE_DUPLICATE_ID, t->peer[slot].incarnation);
}

static enum totem_drop
on_notice(struct totem *t, const struct wire_header *header)
{
	struct buf_reader in = buf_reader(header->body, header->len);
	uint8_t reason = buf_get_u8(&in);
	uint64_t value = buf_get_u64(&in);

	if (!buf_done(&in))
		return TOTEM_DROP_MALFORMED;
	if (reason == TOTEM_NOTICE_DUPLICATE_ID)
		totem_notify(t, value == t->config.incarnation ? TOTEM_NOTICE_DUPLICATE_SEEN
		    : TOTEM_NOTICE_REFUSED_DUPLICATE, header->sender, value);
	else if (reason == TOTEM_NOTICE_CLUSTER)
		totem_notify(t, TOTEM_NOTICE_REFUSED_CLUSTER, header->sender, header->cluster);
	else if (reason == TOTEM_NOTICE_VERSION)
		totem_notify(t, TOTEM_NOTICE_REFUSED_VERSION, header->sender, value);
	else if (reason == WIRE_NOTICE_LISTED || reason == WIRE_NOTICE_LISTED_TOO)
		identity_on_listed(t, header, reason, value);
	else if (reason == TOTEM_NOTICE_UNLISTED && identity_judge(t, header) == TOTEM_ACCEPTED)
		nodes_on_unlisted(t, header->sender);
	return TOTEM_ACCEPTED;
}

void
door_after_leave(struct totem *t, const uint8_t *data, size_t len)
{
	struct wire_header header;
	struct wire_probe probe;
	uint32_t slot;

	if (wire_open(data, len, t->config.sealed, &header) != TOTEM_ACCEPTED
	    || (header.flags & WIRE_FLAG_RELAY) != 0)
		return;
	slot = peer_slot(t, header.sender);
	if (slot == NO_SLOT || slot == SELF || t->peer[slot].incarnation != header.incarnation)
		return;
	if (header.type == WIRE_LEAVE)
		lease_holder_end(t, slot, header.incarnation);
	else if (header.type == WIRE_PROBE && (header.flags & WIRE_FLAG_PATH) == 0
	    && wire_probe_get(header.body, header.len, &probe))
		lease_on_release(t, slot, &probe, /* is_answer= */ false);
}

/* The bridge has accepted the sender, so it vouches for another name.  A NOTICE would reach the
 * wrong node, and a report to the host would name the wrong address. */
static bool
bridge_vouches(const struct totem *t, const struct wire_header *header)
{
	const uint32_t via = peer_slot(t, header->third), slot = peer_slot(t, header->sender);

	return via != NO_SLOT && via != SELF && peer_was_heard(t, via) && slot != SELF
	    && slot != via && (slot != NO_SLOT || t->config.learn_peers)
	    && (header->cluster == t->cluster || identity_is_listed(t, via));
}

static enum totem_drop
cluster_refuse(struct totem *t, const struct wire_header *header)
{
	totem_notify(t, TOTEM_NOTICE_CLUSTER, header->sender, header->cluster);
	(void) notice_reply(t, header->sender, TOTEM_NOTICE_CLUSTER, 0);
	return TOTEM_DROP_CLUSTER;
}

/* The sender runs a release before 0.6.0.  Nothing of its frame is used, so it counts as unheard,
 * and no ring can contain both nodes.  A node of 0.6.0 may have relayed the frame, and an answer
 * would then reach that node.  An answer to a NOTICE could start an endless exchange. */
static enum totem_drop
release_refuse(struct totem *t, const struct wire_header *header)
{
	if (header->type == WIRE_NOTICE || (header->flags & WIRE_FLAG_BRIDGED) != 0)
		return TOTEM_DROP_VERSION;
	if (header->cluster != t->cluster && !identity_is_listed(t, peer_slot(t, header->sender)))
		return cluster_refuse(t, header);
	if (!notice_reply(t, header->sender, TOTEM_NOTICE_VERSION, TOTEM_LEVEL_OWN))
		return TOTEM_DROP_VERSION;
	for (uint32_t sent = 1; sent < REFUSAL_NOTICES; sent++)
		send_notice(t, TO_SOURCE, TOTEM_NOTICE_VERSION, TOTEM_LEVEL_OWN);
	totem_notify(t, TOTEM_NOTICE_OLD_RELEASE, header->sender, 0);
	return TOTEM_DROP_VERSION;
}

bool
totem_version_differs(const uint8_t *data, size_t len)
{
	struct wire_header header;

	return wire_open(data, len, /* sealed= */ true, &header) == TOTEM_DROP_VERSION;
}

enum totem_drop
door_admit(struct totem *t, const uint8_t *data, size_t len, struct wire_header *header,
    uint32_t *ret_slot)
{
	enum totem_drop drop = wire_open(data, len, t->config.sealed, header);

	if (drop == TOTEM_DROP_VERSION) {
		totem_notify(t, TOTEM_NOTICE_VERSION, 0, header->version);
		(void) notice_reply(t, 0, TOTEM_NOTICE_VERSION, WIRE_VERSION);
	}
	if (drop != TOTEM_ACCEPTED)
		return drop;
	if (wire_level(header) < TOTEM_LEVEL_OLDEST)
		return release_refuse(t, header);
	if (header->type == WIRE_NOTICE)
		return on_notice(t, header);
	if ((header->flags & WIRE_FLAG_BRIDGED) != 0)
		return bridge_vouches(t, header) ? peer_admit(t, header, ret_slot)
		    : TOTEM_DROP_STATE;
	if (header->cluster != t->cluster)
		drop = identity_judge(t, header);
	if (drop == TOTEM_ACCEPTED)
		drop = peer_admit(t, header, ret_slot);
	if (drop == TOTEM_DROP_CLUSTER)
		return cluster_refuse(t, header);
	if (drop == TOTEM_DROP_DUPLICATE_ID)
		notice_duplicate(t, header->sender);
	if (drop == TOTEM_DROP_UNKNOWN_NODE && !t->config.learn_peers
	    && (header->type == WIRE_JOIN || header->type == WIRE_BEACON))
		(void) notice_reply(t, header->sender, TOTEM_NOTICE_UNLISTED, 0);
	return drop;
}

/* A token is valid only from our predecessor; another one is a copy that was meant for another
 * node. */
static bool
takes_its_way(const struct ring *ring, uint32_t slot, const struct wire_token *token)
{
	const size_t count = ring->member_count;

	if (((token->flags & WIRE_TOKEN_TERMS) != 0) != ring->has_terms)
		return false;
	if ((token->flags & WIRE_TOKEN_BYPASS) == 0)
		return slot == ring->slot[(ring->my_index + count - 1) % count];
	return ring->out != WIRE_NOBODY && ring->out != ring->my_index
	    && slot == ring->slot[circuit_before(ring, ring->my_index)];
}

static enum totem_drop
on_token(struct totem *t, uint32_t slot, const uint8_t *body, size_t len)
{
	struct ring *ring = t->current;
	const struct totem_ring_id id = circuit_id(ring);
	struct wire_token token;
	uint32_t keeper;

	if (!wire_token_get(body, len, &token))
		return TOTEM_DROP_MALFORMED;
	if (!totem_is_running(t) || (t->state == TOTEM_OPERATIONAL && t->bypass.vote.promised != 0))
		return TOTEM_DROP_STATE;
	if (!wire_ring_id_equal(&token.ring, &id))
		return TOTEM_DROP_STALE_RING;
	if (!takes_its_way(ring, slot, &token))
		return ring->term > 0 ? TOTEM_DROP_STALE : TOTEM_DROP_MALFORMED;
	if (token.quiet > ring->member_count || token.brake > ring->member_count
	    || ((token.flags & WIRE_TOKEN_BYPASS) != 0 && seq_lt(token.seq, token.trail)))
		return TOTEM_DROP_MALFORMED;
	keeper = peer_slot(t, token.keeper);
	if (keeper == NO_SLOT || !nodebits_has(&ring->set, keeper))
		return TOTEM_DROP_MALFORMED;
	if (retransmit_take_copy(t, &token))
		return TOTEM_DROP_STALE;
	/* A new token cannot lower what an earlier one said, not even by leaps that wrap. */
	if (seq_lt(token.seq, t->order.seq_last)
	    || (ring->has_terms && token.seq - ring->safe > 2 * TOTEM_BACKLOG_FRAMES))
		return TOTEM_DROP_MALFORMED;
	order_on_token(t, &token);
	return TOTEM_ACCEPTED;
}

static enum totem_drop
bundle_take(struct totem *t, const uint8_t *body, size_t len, bool convoy)
{
	struct buf_reader in = buf_reader(body, len);

	if (!convoy)
		t->bypass.fetch.heard_ns = t->now_ns;
	while (in.left > 0) {
		const size_t data_len = buf_get_u16(&in);
		const uint8_t *data = buf_get_bytes(&in, data_len);
		struct wire_data frame;

		if (!buf_reader_ok(&in))
			return TOTEM_DROP_MALFORMED;
		if (order_on_data(t, data, data_len, /* flags= */ 0) == TOTEM_ACCEPTED
		    && convoy && wire_data_get(data, data_len, &frame))
			convoy_note(t, frame.seq);
	}
	return TOTEM_ACCEPTED;
}

enum totem_drop
door_dispatch(struct totem *t, const struct wire_header *header, uint32_t slot)
{
	const uint8_t *body = header->body;
	const size_t len = header->len;
	struct wire_probe probe;

	if ((header->flags & WIRE_FLAG_RELAY) != 0)
		return relay_pass(t, header, slot);
	if (header->third != 0)
		bridges_on_frame(t, slot, header);
	/* The store knows copies of data. */
	if (header->type != WIRE_DATA
	    && path_is_copy(&t->routing, &t->peer[slot].paths, header->counter))
		return TOTEM_ACCEPTED;
	if (header->type == WIRE_PROBE || header->type == WIRE_PROBE_ACK
	    || header->type == WIRE_JOIN)
		report_term_tell(t, slot);
	switch ((enum wire_type) header->type) {
	case WIRE_REPORT:
		return term_on_report(t, slot, body, len);
	case WIRE_BUNDLE:
		return bundle_take(t, body, len, (header->flags & WIRE_FLAG_FORWARD) != 0);
	case WIRE_DATA:
		return order_on_data(t, body, len, header->flags);
	case WIRE_TOKEN:
		watch_on_token(t, slot, header->counter);
		if ((header->flags & WIRE_FLAG_TEST) != 0)
			break;
		return on_token(t, slot, body, len);
	case WIRE_JOIN:
	case WIRE_BEACON:
		if (!wire_status_get(body, len, &t->scratch_status))
			return TOTEM_DROP_MALFORMED;
		gather_on_status(t, slot, header, &t->scratch_status);
		if (header->type == WIRE_JOIN)
			relay_on_join(t, slot);
		break;
	case WIRE_HEARTBEAT:
		t->stats.heartbeat_rx++;
		break;
	case WIRE_PROBE:
	case WIRE_PROBE_ACK:
		if ((header->flags & WIRE_FLAG_BRIDGE_PROBE) != 0)
			return bridges_probe_take(t, slot, header);
		if ((header->flags & WIRE_FLAG_RECEIPT) != 0)
			return receipt_take(t, slot, header);
		if ((header->flags & WIRE_FLAG_PATH) != 0) {
			path_probe_take(t, slot, header);
			break;
		}
		if (!wire_probe_get(body, len, &probe))
			return TOTEM_DROP_MALFORMED;
		if (header->type == WIRE_PROBE)
			detector_on_probe(t, slot, &probe);
		else
			detector_on_probe_ack(t, slot, &probe);
		break;
	case WIRE_LEAVE:
		relay_leave_keep(t, slot, header);
		detector_on_leave(t, slot, header);
		break;
	case WIRE_HOLD_CANCEL:
		rest_on_hold_cancel(t, body, len);
		break;
	case WIRE_COMMIT_ASK:
	case WIRE_COMMIT_INFO:
		commit_on_segment(t, slot, header);
		break;
	case WIRE_COMMIT_ACK:
		commit_on_ack(t, slot, body, len);
		break;
	case WIRE_INFO_ACK:
		commit_on_info_ack(t, slot, body, len);
		break;
	case WIRE_NOTICE:
	case WIRE_TYPE_END:
		return TOTEM_DROP_TYPE;
	}
	return TOTEM_ACCEPTED;
}

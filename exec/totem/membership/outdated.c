/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps nodes with an older configuration out.  Probes and their answers tell the version of the
 * sender's configuration, its node list, and the weight of its ring.  A node outside our ring is
 * outdated when its version is lower than that of all members, unless its ring weighs more than
 * ours.  Then that ring is the one that runs, and we are the newcomers who got the new file first.
 *
 * An outdated node is refused unless it belongs to us all the same (belongs()).  Quorum is safe
 * without any refusal, because the voters decide that.
 *
 * A node that is refused hears no other node, so it stays alone.  That ends when its version
 * changes, or when the refusals stop.  Version 0 means none: it neither refuses nor is refused.
 *
 * A ring with quorum may have changed data that the refused node lacks.  So the node remembers the
 * version of such a ring after the refusals have stopped, and votequorum does not count it.
 */
#include <corosync/util/hash.h>
#include "exec/totem/internal.h"

#define KNOWN_NS	SEC_NS		/* how long the content of a probe counts */

/* The lowest version in our ring. */
static uint64_t
ring_version(const struct totem *t)
{
	const struct ring *ring = t->ours;
	uint64_t version = t->peer[SELF].version;

	for (size_t i = 0; i < ring->member_count && version != 0; i++)
		if (t->peer[ring->slot[i]].version != 0 && t->peer[ring->slot[i]].version < version)
			version = t->peer[ring->slot[i]].version;
	return version;
}

/* Quorum counts first, then the members that still answer, and then whether we ever had any. */
static uint16_t
weight(const struct totem *t)
{
	uint32_t sum = (t->quorum == TOTEM_QUORATE ? WEIGHT_QUORATE : 0) + t->had_company;

	for (size_t i = 0; i < t->ours->member_count; i++)
		sum += t->peer[t->ours->slot[i]].lease.until_ns > t->now_ns ? 2 : 0;
	return totem_newer_version(t) != 0 ? 0 : (uint16_t) sum;
}

static bool
is_known(const struct totem *t, const struct peer *peer, uint64_t span_ns)
{
	return peer->version_ns != 0 && t->now_ns - peer->version_ns < paced_ns(t, span_ns);
}

/* Only the ids count, because addresses differ behind NAT.  The result is never 0. */
static uint64_t
list_hash(const struct totem *t)
{
	uint64_t hash = HASH_START;
	size_t count = 0;

	for (size_t i = 0; i < t->peer_count; i++) {
		if (!t->peer[t->sorted[i]].configured)
			continue;
		hash = hash_add(hash, t->peer[t->sorted[i]].node_id);
		count++;
	}
	return count == 1 ? 1 : hash << 1 | 1;	/* Without a list, each node knows only itself. */
}

/* Whether this daemon and that one have been in one ring with their present files. */
static bool
was_mate(const struct peer *peer)
{
	return peer->version != 0 && peer->mate_version == peer->version;
}

/* A fault of the network must not end a membership for good. */
static bool
belongs(const struct totem *t, const struct peer *peer)
{
	if (was_mate(peer))
		return !peer->row.ring_unknown;	/* see below */
	/* A ring without quorum also needs the nodes of its list that have just started. */
	if (peer->list_hash == list_hash(t))
		return peer->had_company || t->quorum == TOTEM_INQUORATE;
	/* It would ignore a node that we have added, and could take its place. */
	if (!peer->knows_our_peers)
		return false;
	/* The peer's ring contains a node that we have deleted.  Refusing the peer separates the
	 * two. */
	if (peer->row.ring_unknown)
		return false;
	return peer->had_company;
}

static bool
refuses(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];

	return peer->version != 0 && !peer_is_member(t, slot) && is_known(t, peer, KNOWN_NS)
	    && peer->version < ring_version(t) && peer->weight <= weight(t) && !belongs(t, peer);
}

/* Returns whether these nodes have a majority of the votes in our node list, or half of the votes
 * and the tie breaker. */
static bool
has_most_votes(const struct totem *t, struct nodebits set, uint32_t tie_node)
{
	uint64_t listed_votes = 0, votes = 0;
	bool breaks_tie = false;

	for (uint32_t slot = SELF; slot < t->peer_count; slot++) {
		const struct peer *peer = &t->peer[slot];

		if (!peer->configured)
			continue;
		listed_votes += peer->votes;
		if (!nodebits_has(&set, slot))
			continue;
		votes += peer->votes;
		breaks_tie |= peer->node_id == tie_node;
	}
	return 2 * votes > listed_votes || (2 * votes == listed_votes && breaks_tie);
}

static bool
ring_lacks_votes(const struct totem *t)
{
	return !has_most_votes(t, t->ours->set, t->stall.tie_node);
}

/* Returns whether the nodes that run with our config_version or a newer one have enough votes for
 * quorum.  Half of the votes does not suffice while our own ring could still win a tie, for example
 * by claiming a witness. */
static bool
most_are_current(const struct totem *t)
{
	struct nodebits current = { { 0, 0 } };

	for (uint32_t slot = SELF; slot < t->peer_count; slot++) {
		const struct peer *peer = &t->peer[slot];
		const bool runs = slot == SELF || is_known(t, peer, KNOWN_NS);

		if (runs && peer->version >= t->peer[SELF].version)
			nodebits_add(&current, slot);
	}
	return has_most_votes(t, current, ring_lacks_votes(t) ? t->stall.tie_node : 0);
}

static bool
has_older_list(const struct totem *t, const struct peer *peer)
{
	const bool is_older = was_mate(peer) && peer->version < t->peer[SELF].version;

	return is_older && peer->list_hash != list_hash(t);
}

/* A member with an older node list blocks the nodes that its list lacks.  Returns whether this peer
 * would thereby keep the up-to-date nodes from forming a majority. */
static bool
blocks_majority(const struct totem *t, const struct peer *peer)
{
	if (t->quorum != TOTEM_INQUORATE || peer->knows_our_peers)
		return false;
	return has_older_list(t, peer) && most_are_current(t);
}

/* Our ring may have grown since the sender weighed it.  The former members of an inquorate sender
 * must still be able to form a majority without it. */
static bool
obeys(const struct totem *t, const struct peer *peer)
{
	return peer->weight >= weight(t) && (peer->weight >= WEIGHT_QUORATE || !was_mate(peer));
}

/* We could join that ring only in the place of a member that our list lacks.  A refusal needs
 * versions, and may come too late for a change of members that is under way. */
static bool
would_displace(const struct totem *t, const struct peer *peer)
{
	if (!peer->row.ring_unknown || peer->weight < weight(t))
		return false;
	return peer->weight >= WEIGHT_QUORATE || peer->version > t->peer[SELF].version;
}

/* Until its first ring with others, such a node takes each newer version for a lasting refusal. */
static bool
is_strict(const struct totem *t)
{
	return t->has_strict_start && !t->had_company;
}

/* The version with which this probe refuses us.  One that is not above ours means nothing. */
static uint64_t
refusing_version(const struct totem *t, uint32_t slot, const struct wire_probe *probe)
{
	const struct peer *peer = &t->peer[slot];
	const bool lacks_its_peer = peer->row.hears_unknown || peer->row.ring_unknown;
	const bool is_in_the_way = t->quorum == TOTEM_INQUORATE && was_mate(peer) && lacks_its_peer;

	if (is_strict(t))
		return probe->version;
	if (is_in_the_way && probe->newer_version != 0)
		return probe->newer_version;
	if (peer_is_member(t, slot) || !obeys(t, peer))
		return 0;
	/* That ring would accept its former member, but we cannot join it. */
	if (was_mate(peer) && would_displace(t, peer))
		return probe->version;
	return probe->newer_version;
}

bool
outdated_keeps_apart(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	const bool started_outdated = is_strict(t) && t->missed_version != 0;

	if (totem_newer_version(t) != 0 || started_outdated)
		return true;
	if (t->stays_alone)
		return true;
	if (peer_is_member(t, slot))
		return false;
	if (would_displace(t, peer))
		return true;
	return t->peer[SELF].version != 0 && (!is_known(t, peer, KNOWN_NS) || refuses(t, slot));
}

struct totem_reason
outdated_reason(const struct totem *t, uint32_t slot)
{
	const uint64_t needed = is_strict(t) && t->missed_version != 0 ? t->missed_version
	    : totem_newer_version(t);

	if (needed != 0)
		return (struct totem_reason) { .rule = TOTEM_RULE_OWN_OUTDATED, .version = needed };
	if (refuses(t, slot))
		return (struct totem_reason) { .rule = TOTEM_RULE_OUTDATED,
		    .version = t->peer[slot].version };
	return (struct totem_reason) { .rule = TOTEM_RULE_NONE };
}

/* --- the memory of refusals --- */

static void
refusal_remember(struct totem *t, struct peer *peer, uint64_t version)
{
	if (version > peer->refused_version)
		peer->refused_version = version;
	if (version > t->missed_version)
		t->missed_version = version;
}

static void
refusals_forget(struct totem *t)
{
	t->missed_version = 0;
	for (size_t i = 0; i < t->peer_count; i++)
		t->peer[i].refused_version = 0;
}

/* This member has what we have missed, even if it has returned to an older file since. */
static void
member_meet(struct totem *t, const struct peer *member)
{
	if (t->missed_version == 0)
		return;
	if (member->version >= t->missed_version || member->refused_version == t->missed_version)
		refusals_forget(t);
}

/* The version of a member is unknown at the installation if it has just restarted. */
static bool
comes_from_our_ring(const struct totem *t, uint32_t slot, const struct wire_probe *probe)
{
	return t->state == TOTEM_OPERATIONAL && nodebits_has(&t->ours->set, slot)
	    && probe->ring_seq <= t->ours->id.seq;
}

uint64_t
totem_missed_version(const struct totem *t)
{
	return t->missed_version;
}

void
totem_outdated_override(struct totem *t)
{
	if (totem_newer_version(t) == 0)
		refusals_forget(t);
}

void
totem_strict_start_set(struct totem *t)
{
	t->has_strict_start = true;
}

void
totem_alone_set(struct totem *t, bool stays_alone)
{
	cs_assert(!stays_alone || t->state == TOTEM_IDLE);
	if (t->stays_alone && t->state == TOTEM_OPERATIONAL)
		t->timer[TIMER_BEACON] = t->now_ns;
	t->stays_alone = stays_alone;
}

bool
totem_hears_outsider(const struct totem *t, uint64_t now_ns)
{
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const struct peer *peer = &t->peer[slot];
		const bool is_older = peer->version != 0 && peer->version < t->peer[SELF].version;

		if (is_older || nodebits_has(&t->ours->set, slot))
			continue;
		if (totem_hears(t, now_ns, peer->node_id))
			return true;
	}
	return false;
}

bool
totem_has_quorate_member(const struct totem *t)
{
	for (size_t i = 0; i < t->ours->member_count; i++)
		if (t->ours->slot[i] != SELF && t->peer[t->ours->slot[i]].weight >= WEIGHT_QUORATE)
			return true;
	return false;
}

/* --- probes and rings --- */

/* Whether we should ask for that node's version again, before it ceases to count. */
bool
outdated_needs_probe(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];

	return t->peer[SELF].version != 0 && !is_known(t, peer, KNOWN_NS / 4)
	    && t->now_ns >= watch_asked_ns(t, slot) + paced_ns(t, RATE_LIMIT_NS);
}

/* Returns whether a member with an older node list may be preventing `outsider` from joining, while
 * our ring lacks the votes for quorum. */
bool
outdated_may_block(const struct totem *t, uint32_t outsider)
{
	if (t->quorum != TOTEM_INQUORATE || t->peer[outsider].version < t->peer[SELF].version)
		return false;
	for (size_t i = 0; i < t->ours->member_count; i++) {
		const uint32_t member = t->ours->slot[i];
		const bool is_mutual = nodebits_has(&t->peer[outsider].row.mutual, member);

		if (!is_mutual && has_older_list(t, &t->peer[member]))
			return ring_lacks_votes(t);
	}
	return false;
}

void
outdated_tell(const struct totem *t, uint32_t slot, struct wire_probe *probe)
{
	const struct row *row = &t->peer[slot].row;

	probe->version = t->peer[SELF].version;
	probe->weight = weight(t);
	probe->list_hash = probe->version != 0 ? list_hash(t) : 0;
	probe->had_company = t->had_company;
	probe->knows_peers = probe->version != 0 && !row->ring_unknown && !row->hears_unknown;
	probe->newer_version = refuses(t, slot) ? ring_version(t) : 0;
	if (blocks_majority(t, &t->peer[slot]))
		probe->newer_version = probe->version;
}

bool
outdated_on_probe(struct totem *t, uint32_t slot, const struct wire_probe *probe, bool is_answer)
{
	struct peer *peer = &t->peer[slot];
	const uint64_t own = t->peer[SELF].version;
	uint64_t newer;

	peer->version = probe->version;
	peer->weight = probe->weight;
	peer->list_hash = probe->list_hash;
	peer->had_company = probe->had_company;
	peer->knows_our_peers = probe->knows_peers;
	peer->version_ns = t->now_ns;
	if (comes_from_our_ring(t, slot, probe))
		member_meet(t, peer);
	if (refuses(t, slot))
		totem_notify(t, TOTEM_NOTICE_OUTDATED, peer->node_id, peer->version);
	newer = refusing_version(t, slot, probe);
	if (own != 0 && newer > own) {
		t->newer_version = newer;
		t->newer_node = peer->node_id;
		t->newer_until_ns = t->now_ns + paced_ns(t, 2 * KNOWN_NS);
		if (peer->weight >= WEIGHT_QUORATE || is_strict(t))
			refusal_remember(t, peer, newer);
		totem_notify(t, TOTEM_NOTICE_REFUSED_OUTDATED, peer->node_id, t->newer_version);
		return true;
	}
	if (peer->node_id == t->newer_node && t->quorum == TOTEM_INQUORATE
	    && peer->weight < WEIGHT_QUORATE && peer->list_hash == list_hash(t))
		t->newer_until_ns = 0;	/* That ring has lost its quorum, and needs us. */
	if (peer->node_id == t->newer_node && is_answer && probe->newer_version == 0)
		t->newer_until_ns = 0;	/* It has just heard us, and refuses us no more. */
	return false;
}

void
outdated_installed(struct totem *t)
{
	cs_assert(!t->stays_alone || t->ours->member_count == 1);
	t->had_company |= t->ours->member_count > 1;
	for (size_t i = 0; i < t->ours->member_count; i++) {
		struct peer *member = &t->peer[t->ours->slot[i]];

		member->mate_version = member->version;
		member_meet(t, member);
	}
}

void
totem_standing(struct totem *t, uint64_t version, enum totem_quorum quorum)
{
	t->quorum = quorum;
	t->had_company |= quorum == TOTEM_QUORATE;	/* A device is company, too. */
	if (version == t->peer[SELF].version)
		return;
	/* The members change their versions at the same place in the order. */
	for (size_t i = 0; i < t->peer_count; i++)
		t->peer[i].version = t->peer[i].version_ns = t->peer[i].mate_version = 0;
	t->peer[SELF].version = version;
	t->newer_until_ns = 0;
	if (version >= t->missed_version)
		refusals_forget(t);
}

uint64_t
totem_newer_version(const struct totem *t)
{
	return t->now_ns < t->newer_until_ns ? t->newer_version : 0;
}

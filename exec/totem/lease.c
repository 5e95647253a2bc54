/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Leases (Gray and Cheriton, SOSP 1989).  Each confirmation of a member (detector.c) is a promise:
 * until the lease ends, its host takes part in no quorum without the holder.  The holder counts the
 * time from before it asked, and the member from when it answered, so the promise outlasts the
 * lease.  PROTOCOL.md section 11 has the proof.
 *
 * The holder names the length in a probe, so nodes may have different settings.  The token renews
 * the lease by the length that was granted last.  A lease is a little longer than the detector's
 * verdict takes, so it does not end while the membership lasts.  The first verdict of any member
 * excludes a node, so all use the shortest length that a member wishes for.
 *
 * A promise ends early when the holder has ended, or has given the lease back.  It does that when
 * its host has told the programs of a ring without the member.  Promises are kept in memory of the
 * host, so that they also bind the next daemon.
 */
#include "exec/totem/internal.h"

#define LEASE_NS_MAX	(3600 * SEC_NS)
#define DRIFT_PART	1000u		/* by which the rates of two clocks may differ */
#define TELL_NS		(10 * MS_NS)	/* for the holder to tell its programs */
#define SPARE_PART	32u
#define SPARE_NS_MAX	(250 * MS_NS)
#define SHORT_ASKS	10u		/* intervals of probes until we ask for more again */
#define RELEASE_PROBES	3u		/* A node that hears nothing cannot be asked for it. */

/* --- lengths --- */

/* After the verdict, a ring with a new member must form before the lease ends. */
static uint64_t
spare_ns(const struct totem *t, uint64_t verdict_ns)
{
	return ns_later(t->timing.probe_ns, ns_sooner(verdict_ns / SPARE_PART, SPARE_NS_MAX));
}

static uint64_t
wish_ns(const struct totem *t)
{
	const uint64_t verdict_ns = totem_verdict_ns(&t->timing);

	return ns_sooner(verdict_ns + spare_ns(t, verdict_ns), LEASE_NS_MAX);
}

/* A member that has not learned yet of announced silences must not shorten the wait for them. */
void
leases_shortest_find(struct totem *t)
{
	t->shortest_lease_ns = 0;
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const uint64_t wish = t->peer[slot].lease.wish_ns;

		if (wish != 0 && (t->shortest_lease_ns == 0 || wish < t->shortest_lease_ns)
		    && peer_is_member(t, slot)
		    && (t->peer[slot].lease.patient || !t->timing.announced))
			t->shortest_lease_ns = wish;
	}
}

void
lease_on_wish(struct totem *t, uint32_t slot, const struct wire_probe *probe)
{
	t->peer[slot].lease.wish_ns = probe->wish_ns;
	t->peer[slot].lease.patient = probe->patient;
	leases_shortest_find(t);
}

/* A lease is not shortened before its peer has told its own wish. */
static uint64_t
common_ns(const struct totem *t, uint32_t slot)
{
	return t->peer[slot].lease.wish_ns == 0 || t->shortest_lease_ns == 0 ? wish_ns(t)
	    : ns_sooner(wish_ns(t), t->shortest_lease_ns);
}

/* The round trip is rounded down, because each new length needs a probe. */
uint64_t
lease_length_ns(const struct totem *t, uint32_t slot)
{
	return ns_sooner(common_ns(t, slot)
	    + 2 * t->peer[slot].paths.distance.round_trip_ns / TELL_NS * TELL_NS, LEASE_NS_MAX);
}

uint64_t
lease_longest_ns(const struct totem *t, uint32_t slot)
{
	const uint64_t more_ns = ns_later(t->timing.long_silence_ns, t->timing.silence_ns)
	    - t->timing.silence_ns;
	const uint64_t verdict_ns = totem_verdict_ns(&t->timing);

	return lease_length_ns(t, slot) + more_ns + spare_ns(t, verdict_ns + more_ns)
	    - spare_ns(t, verdict_ns);
}

/* A node keeps its own patience while most members confirm it.  Otherwise its leases would end long
 * before its membership, and it would wait without quorum for a ring that may have one. */
uint64_t
lease_silence_ns(const struct totem *t, uint32_t slot)
{
	const uint64_t length = common_ns(t, slot);
	uint64_t silence_ns;
	size_t silent = 0;

	if (length == wish_ns(t) || !t->config.stores_holders || t->pace.doublings > 0)
		return t->timing.silence_ns;
	silence_ns = length - ns_sooner(length / 2,
	    t->timing.probe_count * t->timing.probe_ns + spare_ns(t, length));
	for (size_t i = 0; i < t->ours->member_count; i++)
		silent += t->ours->slot[i] != SELF
		    && watch_confirmed_ns(t, t->ours->slot[i]) + silence_ns / 2 <= t->now_ns;
	return ns_sooner(2 * silent >= t->ours->member_count ? silence_ns : NEVER,
	    t->timing.silence_ns);
}

/* --- leases that we hold --- */

/* The rest of the lease only covers the last probe and the forming of the next ring. */
bool
lease_is_ending(const struct totem *t, uint32_t slot)
{
	const struct lease *lease = &t->peer[slot].lease;

	return lease->until_ns <= t->now_ns + t->timing.probe_ns + spare_ns(t, lease->granted_ns);
}

bool
lease_is_new(const struct totem *t, uint32_t slot)
{
	const struct lease *lease = &t->peer[slot].lease;
	const uint64_t patience_ns = lease->granted_ns == 0 ? t->timing.silence_ns : SEC_NS;

	return nodebits_has(&t->ours->set, slot)
	    && (lease->asked_ns != lease_length_ns(t, slot) || (lease->granted_ns != lease->asked_ns
	    && !lease->denied && t->now_ns < lease->since_ns + patience_ns));
}

/* Our heartbeat may be too slow for such a lease, and the reason for its length may have gone.  In
 * an overload all leases seem short, and more probes would keep it from ending. */
uint64_t
lease_short_due_ns(const struct totem *t, uint32_t slot, uint64_t ask_ns)
{
	const struct lease *lease = &t->peer[slot].lease;
	const uint64_t asked_ns = watch_asked_ns(t, slot);

	if (lease->granted_ns == 0 || lease->granted_ns >= wish_ns(t) || t->pace.doublings > 0)
		return NEVER;
	return ns_sooner(asked_ns + SHORT_ASKS * ask_ns,
	    ns_later(lease->renewed_ns + lease->granted_ns / 4,
	    asked_ns + ns_later(lease->granted_ns / 8, RENEW_NS)));
}

/* Answers to earlier probes do not count any more. */
void
lease_begin(struct totem *t, uint32_t slot)
{
	struct lease *lease = &t->peer[slot].lease;

	lease->since_ns = t->now_ns;
	lease->granted_ns = 0;
	lease->denied = false;
}

uint64_t
lease_ask(struct totem *t, uint32_t slot)
{
	struct lease *lease = &t->peer[slot].lease;

	if (!nodebits_has(&t->ours->set, slot))
		return 0;
	if (lease->asked_ns != lease_length_ns(t, slot))
		lease_begin(t, slot);
	lease->asked_ns = lease_length_ns(t, slot);
	return lease->asked_ns;
}

/* After a lease has ended, the member may have had quorum without us.  Then it promises something
 * for the next ring, but our host still decides for the old one.  That cannot be so if the member
 * has installed no ring after ours (`stayed`). */
static void
renew(const struct totem *t, struct lease *lease, uint64_t from_ns, bool stayed)
{
	lease->renewed_ns = ns_later(lease->renewed_ns, from_ns);
	if (t->state != TOTEM_OPERATIONAL && !stayed && lease->until_ns <= t->now_ns)
		return;
	if (lease->until_ns <= t->now_ns)
		lease->revived_ns = t->now_ns;
	lease->until_ns = ns_later(lease->until_ns, from_ns + lease->granted_ns);
}

void
lease_on_grant(struct totem *t, uint32_t slot, const struct wire_probe *answer)
{
	struct lease *lease = &t->peer[slot].lease;

	if (!nodebits_has(&t->ours->set, slot) || answer->sent_ns < lease->since_ns)
		return;
	lease->denied = answer->lease_ns == 0;
	if (lease->denied)
		return;
	lease->granted_ns = ns_sooner(lease->asked_ns, answer->lease_ns);
	renew(t, lease, answer->sent_ns, answer->ring_seq == t->ours->id.seq);
}

void
lease_tell(const struct totem *t, uint32_t slot, struct wire_probe *probe)
{
	probe->wish_ns = wish_ns(t);
	probe->patient = t->timing.announced;
	probe->settled = t->peer[slot].lease.earlier_ns <= t->now_ns;
	probe->ring_seq = t->ours->id.seq;
	probe->released = !nodebits_has(&t->ours->set, slot)
	    && t->peer[slot].lease.until_ns <= t->now_ns;
}

bool
lease_release(struct totem *t, uint32_t slot)
{
	if (nodebits_has(&t->ours->set, slot) || t->peer[slot].lease.until_ns == 0)
		return false;
	t->peer[slot].lease.until_ns = 0;
	t->peer[slot].lease.releases = t->peer[slot].ended ? 0 : RELEASE_PROBES;
	return true;
}

/* --- promises that we give --- */

/* The promise also covers the tokens that come too soon to renew it. */
uint64_t
lease_promise_ns(uint64_t length)
{
	return length == 0 ? 0 : length + length / DRIFT_PART + TELL_NS + RENEW_NS;
}

/* An old frame can make us take an earlier incarnation for the peer.  The later one may still live,
 * and its return would look like a restart that ends the promise.  So it stays the holder until its
 * own promise has run out. */
static uint64_t
holder_choose(struct totem *t, uint32_t slot)
{
	const struct totem_promise *entry = &t->promises->entry[slot];
	struct peer *peer = &t->peer[slot];

	if (entry->incarnation > peer->incarnation && peer->lease.later_ns == 0)
		peer->lease.later_ns = entry->until_ns;
	if (entry->incarnation > peer->incarnation && t->now_ns < peer->lease.later_ns)
		return entry->incarnation;
	peer->lease.later_ns = 0;
	return peer->incarnation;
}

static void
promise(struct totem *t, uint32_t slot, uint64_t ring_seq, uint64_t length)
{
	struct totem_promise *entry = &t->promises->entry[slot];
	const uint64_t until_ns = t->now_ns + lease_promise_ns(length);
	const uint64_t holder = holder_choose(t, slot);

	cs_assert(length > 0 && length <= LEASE_NS_MAX && !t->peer[slot].ended);
	entry->node_id = t->peer[slot].node_id;
	if (ring_seq > entry->ring_seq || entry->incarnation != holder)
		entry->ring_seq = ring_seq;
	entry->incarnation = holder;
	entry->until_ns = ns_later(entry->until_ns, until_ns);
	t->peer[slot].lease.given_ns = ns_later(t->peer[slot].lease.given_ns, until_ns);
	t->promises->changes++;
}

static void
promise_end(struct totem *t, uint32_t slot)
{
	t->promises->entry[slot].until_ns = 0;
	t->promises->changes++;
}

/* After a restart, the former members may gather with us for longer than their leases last.  We
 * have been in no ring yet, so we cannot have quorum without them. */
static bool
may_hold(const struct totem *t, uint32_t slot)
{
	return peer_is_member(t, slot) || (wire_ring_id_none(&t->ours->id)
	    && t->state == TOTEM_GATHER && nodebits_has(&t->gather.proposal, slot));
}

/* The token renews the lease by any length that the holder was granted for its present request.  So
 * only a newer request for less shortens the promise. */
uint64_t
lease_grant(struct totem *t, uint32_t slot, const struct wire_probe *probe, uint64_t most_ns)
{
	struct lease *lease = &t->peer[slot].lease;
	uint64_t length = probe->lease_ns;

	if (length == 0 || length > LEASE_NS_MAX || t->peer[slot].ended || !may_hold(t, slot)
	    || (probe->sent_ns < lease->request_ns && length != lease->promised_ns))
		return 0;
	if (probe->wish_ns > common_ns(t, slot))
		length = ns_sooner(length, lease_length_ns(t, slot));
	lease->due_ns = length;
	if (length > lease->listed_ns)
		holders_look(t);
	length = ns_sooner(ns_sooner(length, most_ns), holders_cover_ns(t, slot));
	if (length == 0)
		return 0;
	if (probe->sent_ns > lease->request_ns) {
		lease->request_ns = probe->sent_ns;
		lease->promised_ns = ns_sooner(lease->promised_ns, probe->lease_ns);
	}
	lease->promised_ns = ns_later(lease->promised_ns, length);
	lease->promised_to = ns_later(lease->promised_to, t->peer[slot].incarnation);
	promise(t, slot, probe->ring_seq, length);
	cs_assert(t->promises->entry[slot].until_ns > t->now_ns + length);
	return length;
}

/* The length of an earlier daemon may be a long one, of which the new daemon knows nothing. */
void
lease_on_token(struct totem *t, uint32_t slot, uint64_t passed_ns)
{
	struct lease *lease = &t->peer[slot].lease;

	if (lease->promised_ns != 0 && !t->peer[slot].ended && !t->order.withholds
	    && t->peer[slot].incarnation <= lease->promised_to)
		promise(t, slot, t->current->id.seq, lease->promised_ns);
	if (lease->granted_ns != 0 && passed_ns != 0 && nodebits_has(&t->ours->set, slot))
		renew(t, lease, passed_ns, /* stayed= */ false);
}

/* The length stays, because an old frame may have made us mistake a holder that lives. */
void
lease_holder_end(struct totem *t, uint32_t slot, uint64_t incarnation)
{
	const struct totem_promise *entry = &t->promises->entry[slot];

	if (entry->incarnation != 0 && entry->incarnation <= incarnation)
		promise_end(t, slot);
	t->peer[slot].lease.request_ns = 0;
}

/* A member that has installed our ring knows this daemon.  If it has no lease from an earlier one,
 * only our own promises remain. */
static void
assumption_end(struct totem *t, uint32_t slot, const struct wire_probe *probe)
{
	const struct ring *ring = t->ours;
	struct totem_promise *entry = &t->promises->entry[slot];

	if (!probe->settled || probe->ring_seq != ring->id.seq || !nodebits_has(&ring->set, slot)
	    || entry->until_ns <= t->peer[slot].lease.given_ns)
		return;
	entry->until_ns = t->peer[slot].lease.given_ns;
	t->promises->changes++;
}

/* The frame must be newer than our last promise.  If we do not know that one, only an answer is.
 * The holder's ring lacks us, so it forgets the granted length before the token can renew it. */
void
lease_on_release(struct totem *t, uint32_t slot, const struct wire_probe *probe, bool is_answer)
{
	const struct totem_promise *entry = &t->promises->entry[slot];
	const bool is_known = entry->incarnation == t->peer[slot].incarnation;

	assumption_end(t, slot, probe);
	if (!probe->released || !(is_known ? probe->ring_seq > entry->ring_seq
	    : is_answer && entry->incarnation == 0))
		return;
	promise_end(t, slot);
	if (is_known)
		t->peer[slot].lease.promised_ns = 0;
}

/* The daemon before us had other slots.  Our own slot stands for the holders that are not in our
 * list, because they may be in the lists of the other members. */
void
promises_inherit(struct totem *t)
{
	struct totem_promises *kept = t->config.promises != nullptr
	    ? t->config.promises : t->promises;
	struct totem_promises now = { .entry[SELF].until_ns = 0 };

	for (size_t i = 0; i < TOTEM_NODES_MAX; i++) {
		const struct totem_promise *entry = &kept->entry[i];
		uint32_t slot = peer_slot(t, entry->node_id);

		if (entry->until_ns <= t->now_ns || entry->node_id == 0)
			continue;
		if (slot == NO_SLOT && t->config.learn_peers)
			slot = peer_add(t, entry->node_id, false);
		if (slot != NO_SLOT && slot != SELF)
			now.entry[slot] = *entry;
		else if (entry->until_ns > now.entry[SELF].until_ns)
			now.entry[SELF] = *entry;
	}
	now.changes = kept->changes + 1;
	*kept = now;
	t->promises = kept;
	holders_assume(t);
}

/* --- the host's questions --- */

uint64_t
totem_lease_ns(const struct totem *t, uint32_t node_id)
{
	uint32_t slot = peer_slot(t, node_id);

	return slot == SELF ? NEVER : slot == NO_SLOT ? 0 : t->peer[slot].lease.until_ns;
}

uint64_t
totem_promised_ns(const struct totem *t)
{
	uint64_t until_ns = t->promises->entry[SELF].until_ns;

	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if ((t->state == TOTEM_IDLE || !nodebits_has(&t->ours->set, slot))
		    && t->promises->entry[slot].until_ns > until_ns)
			until_ns = t->promises->entry[slot].until_ns;
	return until_ns;
}

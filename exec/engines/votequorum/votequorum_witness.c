/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The ring and its witness: what the members tell each other, who claims when, and whether the ring
 * has the vote.  PROTOCOL.md has the rules W1 to W10.
 */
#include <errno.h>
#include <syslog.h>

#include <corosync/util/hash.h>
#include "exec/engines/votequorum/votequorum_engine.h"

#define AGAIN_NS	(100 * MS_NS)	/* after a read that has led to no claim */
#define APART_NS	(200 * MS_NS)	/* between the writers of a ring */
#define HEAD_START_NS	(450 * MS_NS)	/* of the preferred half; a lease ends at S + 0.5 s */
#define NO_CARRIER_NS	SEC_NS
#define START_NS	(2 * SEC_NS)	/* beside the tolerated silence */
#define WATCH_NS	(500 * MS_NS)	/* between the reads of a half that waits */
#define CHECK_NS	(10 * SEC_NS)	/* between the other reads */
#define RENEW_NS	(60 * SEC_NS)	/* between the claims of a majority */

/* --- the ring --- */

static bool
is_forced(const struct vq *vq)
{
	return (vq->ring.record.current.flags & VQ_FORCED) != 0;
}

static const struct vq_voters *
voters_of(const struct vq *vq)
{
	return vq_voters_claiming(&vq->ring, &vq->settings);
}

uint64_t
vq_witness_file(const struct vq *vq)
{
	return vq_is_witnessed(voters_of(vq)) ? voters_of(vq)->file : 0;
}

int
vq_witness_lead(const struct vq *vq)
{
	int lead = -(int) voters_of(vq)->expected_votes;

	for (size_t i = 0; i < vq->node_count; i++) {
		const struct vq_voter *voter = vq_voter_find(voters_of(vq), vq->node[i].node_id);

		lead += vq->node[i].present && voter != nullptr ? 2 * (int) voter->votes : 0;
	}
	return lead;
}

uint32_t
vq_witness_members(const struct vq *vq, uint32_t flags)
{
	uint32_t members = 0;

	for (size_t i = 0; i < vq->node_count; i++) {
		const struct vq_node *node = &vq->node[i];

		for (uint32_t place = 0; place < vq->claim.head.count; place++) {
			if (node->node_id == vq->claim.head.node_id[place] && node->present
			    && (node->stand & flags) == flags)
				members |= 1u << place;
		}
	}
	return members;
}

static uint64_t
members_hash(const struct vq *vq)
{
	uint64_t hash = HASH_START;

	for (size_t i = 0; i < vq->node_count; i++)
		hash = vq->node[i].present ? hash_add(hash, vq->node[i].node_id) : hash;
	return hash;
}

uint32_t
vq_witness_outsider(const struct vq *vq)
{
	for (size_t i = 0; vq->active && i < vq->node_count; i++) {
		const struct vq_node *node = &vq->node[i];

		if (node->present && !node->heard)
			return node->node_id;
	}
	return 0;
}

bool
vq_witness_has_vote(const struct vq *vq)
{
	return vq->witness.vote != 0 && vq->witness.vote == vq_witness_file(vq);
}

void
vq_witness_ring(struct vq *vq)
{
	struct vq_witness *w = &vq->witness;

	w->open = w->lost = w->won = false;
	w->sent = 0;
	w->vote = w->ready_ns = w->won_ns = vq->claim.again_ns = 0;
	vq->claim.abandoned = true;
	for (size_t i = 0; i < vq->node_count; i++)
		vq->node[i].stand = 0;
}

/* No ring can claim before all its members have done this.  So a vote that they have all kept is
 * still the last one. */
bool
vq_witness_open(struct vq *vq)
{
	struct vq_witness *w = &vq->witness;
	const bool is_half = vq_witness_file(vq) != 0 && vq_witness_lead(vq) == 0;

	if (w->open || !(vq->active || is_half))
		return false;
	w->open = w->read_due = true;
	w->open_ns = vq_now_ns(vq);
	w->bound_ns = vq->ops->promised_ns(vq->host);
	w->serves = vq->told.quorate;
	if (w->kept.members != members_hash(vq))
		w->kept.file = 0;
	if (vq->ring.witness_file != w->kept.file)
		vq->ring.witness_file = 0;
	if (is_half)
		vq->ops->record(vq->host, "witness: half", vq->ring_id.seq, w->serves);
	return true;
}

/* --- who claims when --- */

/* W3 */
static bool
is_ready(const struct vq *vq)
{
	const uint64_t now_ns = vq_now_ns(vq);

	for (size_t i = 0; i < vq->node_count; i++) {
		const struct vq_node *node = &vq->node[i];

		if (node->present && ((node->stand & VQ_STAND_OPEN) == 0
		    || vq->ops->lease_ns(vq->host, node->node_id) <= now_ns))
			return false;
	}
	return vq->witness.open && !vq->outdated && vq->ops->promised_ns(vq->host) <= now_ns;
}

/* W2: the members that may write if they are ready. */
static uint32_t
writers_of(const struct vq *vq, uint32_t heirs)
{
	const uint32_t members = vq_witness_members(vq, 0);

	return is_forced(vq) || members + 1 == 1u << vq->claim.head.count ? members
	    : members & heirs;
}

bool
vq_witness_may_write(const struct vq *vq, uint32_t heirs)
{
	return (writers_of(vq, heirs) >> vq->claim.place & 1) != 0 && is_ready(vq);
}

/* During a synchronisation the ring is only guessed, so that is for members with quorum to lose. */
static bool
half_claims(const struct vq *vq)
{
	struct vq_ring ring;

	if (vq->witness.stopping || !vq->remembers
	    || (!vq->active && vq_witness_members(vq, VQ_STAND_SERVES) == 0))
		return false;
	vq_ring_hoped(vq, /* device= */ false, /* witness= */ true, &ring);
	return vq_decide(&ring).lack == VQ_LACK_NOTHING;
}

/* W6: until when a half leaves the witness to the other one. */
static uint64_t
yield_ns(const struct vq *vq)
{
	const struct vq_claim *claim = &vq->claim;
	const uint32_t members = vq_witness_members(vq, 0);
	const uint64_t started_ns = vq->witness.started_ns + vq->silence_ns + START_NS;
	uint64_t at_ns = vq->witness.ready_ns;
	bool has_rival = false, is_preferred = false;

	for (uint32_t i = 0; i < claim->head.count; i++) {
		const uint32_t node_id = claim->head.node_id[i];

		has_rival |= ((claim->known.heirs & ~members) >> i & 1) != 0
		    && !vq->ops->has_ended(vq->host, node_id);
		is_preferred |= (members >> i & 1) != 0
		    && node_id == vq->settings.witness_preferred;
	}
	if (!has_rival)
		return at_ns;
	if (vq_witness_members(vq, VQ_STAND_SERVES) == 0 && at_ns < started_ns)
		at_ns = started_ns;
	return at_ns + (is_preferred ? 0 : HEAD_START_NS)
	    + (vq->ops->has_carrier(vq->host) ? 0 : NO_CARRIER_NS);
}

/* The writers take turns, beginning behind the last one. */
static uint64_t
turn_ns(const struct vq *vq)
{
	const struct vq_claim *claim = &vq->claim;
	const uint32_t writers = writers_of(vq, claim->known.heirs)
	    & vq_witness_members(vq, VQ_STAND_SOUND);
	const uint64_t apart_ns = claim->lasts_ns > APART_NS ? claim->lasts_ns : APART_NS;
	uint64_t span_ns = 0;

	for (uint64_t i = claim->known.number + 1; i % WITNESS_NODES_MAX != claim->place; i++)
		span_ns += (writers >> i % WITNESS_NODES_MAX & 1) * apart_ns;
	return span_ns;
}

/* In a majority, a node whose writes have failed tries them at each read until they work. */
uint64_t
vq_witness_claim_ns(const struct vq *vq)
{
	const struct vq_witness *w = &vq->witness;
	const int lead = vq_witness_lead(vq);
	uint64_t at_ns = w->ready_ns;

	if (at_ns == 0 || w->won || (writers_of(vq, vq->claim.known.heirs) >> vq->claim.place & 1)
	    == 0 || (lead <= 0 && (vq_witness_has_vote(vq)
	    || (!is_forced(vq) && (lead < 0 || !half_claims(vq))))))
		return 0;
	if (lead > 0 && w->won_ns != 0 && vq->claim.write_error == 0)
		at_ns = w->won_ns + RENEW_NS;
	if (lead == 0 && !is_forced(vq))
		at_ns = yield_ns(vq);
	at_ns += turn_ns(vq);
	return at_ns > vq->claim.again_ns ? at_ns : vq->claim.again_ns;
}

/* --- doubt --- */

bool
vq_witness_is_undecided(const struct vq *vq)
{
	return vq->witness.open && !vq->witness.lost && !vq_witness_has_vote(vq)
	    && vq_witness_file(vq) != 0 && vq_witness_lead(vq) == 0;
}

static bool
has_leased(const struct vq *vq, uint32_t places)
{
	for (uint32_t i = 0; i < vq->claim.head.count; i++) {
		if ((places >> i & 1) != 0
		    && vq->ops->lease_ns(vq->host, vq->claim.head.node_id[i]) > vq_now_ns(vq))
			return true;
	}
	return false;
}

void
vq_witness_seen(struct vq *vq, uint32_t heirs, uint64_t begun_ns)
{
	struct vq_witness *w = &vq->witness;

	if (vq->claim.health == VQ_HEALTH_OK && has_leased(vq, vq_witness_members(vq, 0) & heirs))
		w->hope_ns = begun_ns + vq->settings.witness_timeout_ns;
	if (writers_of(vq, heirs) != 0) {
		w->lost = false;
	} else if (vq_witness_is_undecided(vq)) {
		w->lost = true;
		vq->ops->record(vq->host, "witness: no heir", vq->claim.known.number, heirs);
		if (vq->active && !vq->told.quorate)
			vq_report(vq);
	}
}

/* --- messages --- */

/* W8 */
static bool
is_displaced(const struct vq *vq)
{
	const struct vq_heirs *known = &vq->claim.known;

	return vq->claim.head.id != 0 && vq->witness.kept.file == vq->settings.file.file
	    && known->number > vq->witness.kept.number
	    && (known->heirs & vq_witness_members(vq, 0)) == 0;
}

static uint32_t
stand_of(const struct vq *vq)
{
	const struct vq_witness *w = &vq->witness;
	const bool hopes = vq_witness_is_undecided(vq) && vq_now_ns(vq) < w->hope_ns;

	return VQ_STAND_OPEN | (w->serves ? VQ_STAND_SERVES : 0) | (w->won ? VQ_STAND_WON : 0)
	    | (is_displaced(vq) ? VQ_STAND_DROPS : w->vote == 0
	    && w->kept.file == vq_witness_file(vq) ? VQ_STAND_KEEPS : 0) | (hopes ? VQ_STAND_HOPES
	    : 0) | (vq->claim.health == VQ_HEALTH_OK && vq->remembers ? VQ_STAND_SOUND : 0)
	    | (vq_forecast_is_slow(vq) ? VQ_STAND_SLOW : 0);
}

static void
stand_send(struct vq *vq)
{
	const uint32_t stand = vq->witness.open && vq_witness_file(vq) != 0 ? stand_of(vq) : 0;

	if (stand == 0 || stand == vq->witness.sent || vq_witness_outsider(vq) != 0)
		return;
	if (vq_send(vq, CS_AGREED, &(struct vq_message) { .type = VQ_MESSAGE_STAND,
	    .ring = vq->ring_id, .flags = stand, .config = vq_witness_file(vq),
	    .heirs = vq->claim.known }) == 0)
		vq->witness.sent = stand;
}

static bool
all_keep(const struct vq *vq, uint64_t file)
{
	for (size_t i = 0; i < vq->node_count; i++) {
		const struct vq_node *node = &vq->node[i];

		if (node->present && ((node->stand & VQ_STAND_KEEPS) == 0
		    || node->stand_file != file))
			return false;
	}
	return true;
}

static void
vote_set(struct vq *vq, uint64_t file)
{
	vq->witness.vote = vq->witness.kept.file = file;
	vq->witness.kept.members = members_hash(vq);
	if (vq->active || file == 0)
		vq->ring.witness_file = file;
	vq_compute(vq);
}

static void
won_deliver(struct vq *vq, const struct vq_message *message)
{
	struct vq_witness *w = &vq->witness;

	w->kept.number = message->heirs.number;
	w->lost = false;
	if (message->config == vq_witness_file(vq)) {
		w->won_ns = vq_now_ns(vq);
		w->read_due = true;
		if (vq_witness_lead(vq) == 0 && !vq_witness_has_vote(vq)) {
			vq->ops->record(vq->host, "witness: won", w->kept.number, vq->ring_id.seq);
			vq->ops->log(vq->host, LOG_NOTICE, "This half of the nodes has won the "
			    "vote of the witness.");
		}
	}
	vote_set(vq, message->config);
}

void
vq_deliver_stand(struct vq *vq, struct vq_node *node, const struct vq_message *message)
{
	if (!vq_is_this_ring(vq, &message->ring) || !node->present || vq->ring_has_ended)
		return;
	node->stand = message->flags;
	node->stand_file = message->config;
	if (message->heirs.id == vq->claim.head.id)
		vq_claim_learn(vq, message->heirs.number, message->heirs.heirs);
	if ((node->stand & VQ_STAND_WON) != 0) {
		vq->witness.won &= node->node_id != vq->own_id;
		won_deliver(vq, message);
	} else if ((node->stand & VQ_STAND_DROPS) != 0 && vq->witness.kept.file != 0) {
		vq->ops->record(vq->host, "witness: dropped", 0, 0);
		vote_set(vq, 0);
	} else if (vq->witness.vote == 0 && all_keep(vq, message->config)) {
		vote_set(vq, message->config);
	}
	vq_lease_look(vq);
	vq_propose_due(vq);
}

/* --- time --- */

/* When the next attempt begins.  Only storage that seems to work is asked ahead of the checks. */
static uint64_t
attempt_ns(struct vq *vq, uint64_t now_ns)
{
	struct vq_witness *w = &vq->witness;
	const bool waits = vq_witness_is_undecided(vq) || (vq->doubt_ns != 0 && vq->told.quorate);
	const uint64_t check_ns = vq->claim.begun_ns + (waits ? WATCH_NS : CHECK_NS);
	const bool ready = is_ready(vq);
	uint64_t claim_ns;

	if (ready && w->ready_ns == 0)
		w->ready_ns = now_ns;
	if (w->read_due || vq->claim.health == VQ_HEALTH_UNKNOWN)
		return now_ns;
	claim_ns = vq->claim.health == VQ_HEALTH_OK ? vq_witness_claim_ns(vq) : 0;
	if (claim_ns != 0 && claim_ns <= vq->claim.begun_ns)
		claim_ns = vq->claim.begun_ns + AGAIN_NS;
	return vq_sooner(check_ns, ready ? claim_ns : 0);
}

/* The end of a promise and the arrival of a lease call no hook. */
static bool
awaits_readiness(const struct vq *vq)
{
	return vq->witness.open && !vq->outdated && !vq->witness.lost && vq->witness.won_ns == 0
	    && (vq_witness_lead(vq) >= 0 || is_forced(vq)) && vq_witness_outsider(vq) == 0
	    && !is_ready(vq);
}

static uint64_t
storage_look(struct vq *vq, uint64_t now_ns)
{
	struct vq_claim *claim = &vq->claim;
	const uint64_t due_ns = attempt_ns(vq, now_ns);
	uint64_t hangs_ns;

	if (claim->step == VQ_STEP_IDLE && due_ns > now_ns)
		return vq_sooner(due_ns, awaits_readiness(vq) ? now_ns + VQ_POLL_NS : 0);
	if (claim->step == VQ_STEP_IDLE) {
		vq->witness.read_due = false;
		vq_claim_begin(vq);
	}
	hangs_ns = claim->asked_ns + vq->settings.witness_timeout_ns;
	if (claim->step == VQ_STEP_IDLE)
		return now_ns + WATCH_NS;
	if (hangs_ns > now_ns)
		return hangs_ns;
	/* The answer may have come during a pause of this node. */
	if (now_ns >= vq->grace_ns)
		claim->health = VQ_HEALTH_HANGS;
	return claim->health == VQ_HEALTH_HANGS ? 0 : vq->grace_ns;
}

uint64_t
vq_witness_look(struct vq *vq)
{
	const uint64_t now_ns = vq_now_ns(vq), file = vq_witness_file(vq);
	uint64_t look_ns = 0;

	vq_claim_use(vq, file != 0 && file == vq->settings.file.file
	    && vq_voter_find(&vq->settings.file, vq->own_id) != nullptr);
	if (vq->claim.head.id != 0)
		look_ns = storage_look(vq, now_ns);
	stand_send(vq);
	vq_witness_report(vq);
	return vq_sooner(look_ns, vq->witness.hope_ns > now_ns ? vq->witness.hope_ns : 0);
}

/* W10 */
int
vq_witness_leave(struct vq *vq)
{
	const uint32_t heirs = vq->claim.known.heirs;

	vq->witness.stopping = true;
	return vq->claim.head.id != 0 && vq_witness_lead(vq) > 0 && vq_witness_outsider(vq) == 0
	    && (vq_witness_members(vq, 0) & ~heirs) != 0 && writers_of(vq, heirs) != 0
	    && vq->claim.health <= VQ_HEALTH_OK ? -EINPROGRESS : 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The requests of this node to the witness.  Each attempt begins with a read.  It ends there, or
 * goes on as a round of Disk Paxos (W4, W5 and W7 in PROTOCOL.md).
 */
#include <string.h>

#include <corosync/util/hash.h>
#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_engine.h"

#define PAUSE_NS	(500 * MS_NS)	/* after an attempt, beside twice its duration */
#define CLAIM_READS	8u		/* A claim has six requests, and writes take longer. */

static_assert(WITNESS_DATA_BYTES == CS_BLOCK_DATA_BYTES && WITNESS_BLOCK_BYTES == CS_BLOCK_BYTES
    && WITNESS_BLOCKS(WITNESS_NODES_MAX) <= CS_BLOCKS_MAX, "one request reads a witness");

static void request_done(void *instance, int error, const void *data);

void
vq_claim_use(struct vq *vq, bool uses)
{
	const struct witness_head *head = &vq->settings.witness;
	struct vq_claim *claim = &vq->claim;

	if (claim->head.id == (uses ? head->id : 0)
	    && (!uses || strcmp(claim->path, vq->witness.path) == 0))
		return;
	if (claim->head.id != 0)
		(void) vq->ops->blocks(vq->host, nullptr);
	*claim = (struct vq_claim) { .known = claim->known, .unstored = claim->unstored };
	vq->witness.ready_ns = vq->witness.won_ns = 0;
	vq->witness.won = vq->witness.lost = false;
	if (!uses)
		return;
	claim->head = *head;
	memcpy(claim->path, vq->witness.path, sizeof claim->path);
	while (head->node_id[claim->place] != vq->own_id)
		claim->place++;
	if (claim->known.id != head->id)
		claim->known = (struct vq_heirs) { .id = head->id };
}

void
vq_claim_learn(struct vq *vq, uint64_t number, uint32_t heirs)
{
	struct vq_claim *claim = &vq->claim;

	if (number <= claim->known.number)
		return;
	claim->known.number = number;
	claim->known.heirs = heirs;
	claim->unstored = true;
	vq_store(vq);
}

/* The pause is random and grows with the members, so that writers do not outbid each other for
 * ever.  The attempt may have lasted long only because this node has paused. */
static void
attempt_end(struct vq *vq)
{
	struct vq_claim *claim = &vq->claim;
	const uint64_t now_ns = vq_now_ns(vq), lot[] = { now_ns, vq->own_id };
	const uint64_t span_ns = vq_sooner(now_ns - claim->begun_ns + 1, SEC_NS + claim->lasts_ns);
	const uint64_t pairs = (uint64_t) __builtin_popcount(vq_witness_members(vq, 0)) / 2;

	if (!claim->abandoned && claim->step != VQ_STEP_READ)
		claim->again_ns = now_ns + (hash_bytes(lot, sizeof lot) >> 8)
		    % (2 * span_ns * (pairs > 1 ? pairs : 1) + PAUSE_NS);
	claim->step = VQ_STEP_IDLE;
}

static bool
is_write(enum vq_step step)
{
	return step == VQ_STEP_BID || step == VQ_STEP_BID_AGAIN || step == VQ_STEP_RECORD;
}

/* A write that has failed counts until one succeeds, because the storage may be read-only. */
static void
error_note(struct vq_claim *claim, int error)
{
	*(is_write(claim->step) ? &claim->write_error : &claim->read_error) = error;
	claim->health = claim->read_error < 0 || claim->write_error < 0 ? VQ_HEALTH_FAILS
	    : VQ_HEALTH_OK;
}

static void
request(struct vq *vq, enum vq_step step)
{
	struct vq_claim *claim = &vq->claim;
	struct cs_blocks blocks = { .path = step == VQ_STEP_READ ? claim->path : nullptr,
	    .count = WITNESS_BLOCKS(claim->head.count), .done = request_done };
	uint8_t data[WITNESS_DATA_BYTES];
	int r;

	if (is_write(step)) {
		cs_assert(!claim->abandoned && claim->own.record <= claim->own.bid);	/* Q9 */
		claim->own.writes++;
		blocks.first = WITNESS_BLOCKS(claim->place)
		    + (uint32_t) (claim->own.writes % WITNESS_TURN);
		blocks.count = 1;
		blocks.data = data;
		witness_entry_encode(claim->head.id, blocks.first, &claim->own, data);
	}
	claim->step = step;
	claim->least_bid = claim->known.number;
	claim->asked_ns = vq_now_ns(vq);
	r = vq->ops->blocks(vq->host, &blocks);
	if (r < 0) {
		error_note(claim, r);
		attempt_end(vq);
	}
}

void
vq_claim_begin(struct vq *vq)
{
	cs_assert(vq->claim.step == VQ_STEP_IDLE && vq->claim.head.id != 0);
	vq->claim.abandoned = false;
	vq->claim.begun_ns = vq_now_ns(vq);
	request(vq, VQ_STEP_READ);
}

/* False: these blocks forbid a claim. */
static bool
blocks_judge(struct vq *vq, const uint8_t *blocks, struct witness_entry *ret_top)
{
	struct vq_claim *claim = &vq->claim;
	struct witness_head head;

	if (!witness_head_decode(blocks, &head) || head.id != claim->head.id
	    || !witness_highest(&claim->head, blocks, 0, claim->head.count, ret_top)) {
		claim->health = VQ_HEALTH_INVALID;
		return false;
	}
	if (ret_top->bid < claim->least_bid) {
		claim->health = VQ_HEALTH_RESTORED;
		return false;
	}
	vq_claim_learn(vq, ret_top->record, ret_top->heirs);
	return true;
}

/* Returns the step after a read. */
static enum vq_step
read_follow(struct vq *vq, const uint8_t *blocks)
{
	struct vq_claim *claim = &vq->claim;
	struct witness_entry top;

	claim->lasts_ns = CLAIM_READS * vq_sooner(vq_now_ns(vq) - claim->asked_ns + 1, SEC_NS / 2);
	if (!blocks_judge(vq, blocks, &top) || claim->abandoned)
		return VQ_STEP_IDLE;
	vq_witness_seen(vq, top.heirs, claim->asked_ns);
	if (claim->step == VQ_STEP_READ_LAST) {
		vq->witness.won = top.bid == claim->own.bid && top.record == top.bid;
		return VQ_STEP_IDLE;
	}
	if (!vq_witness_may_write(vq, top.heirs))
		return VQ_STEP_IDLE;
	if (claim->step == VQ_STEP_READ) {
		const uint64_t due_ns = vq_witness_claim_ns(vq);

		(void) witness_highest(&claim->head, blocks, claim->place, 1, &claim->own);
		claim->own.bid = (top.bid / WITNESS_NODES_MAX + 1) * WITNESS_NODES_MAX
		    + claim->place;
		return due_ns != 0 && due_ns <= vq_now_ns(vq) ? VQ_STEP_BID : VQ_STEP_IDLE;
	}
	claim->own.record = claim->own.bid;
	claim->own.heirs = vq_witness_members(vq, 0);
	return top.bid == claim->own.bid ? VQ_STEP_RECORD : VQ_STEP_IDLE;
}

static void
request_done(void *instance, int error, const void *data)
{
	struct vq *vq = instance;
	struct vq_claim *claim = &vq->claim;
	enum vq_step next = VQ_STEP_IDLE;

	cs_assert(claim->step != VQ_STEP_IDLE);
	error_note(claim, error);
	if (error == 0)
		vq_forecast_measure(vq, is_write(claim->step));
	if (error == 0 && !is_write(claim->step))
		next = read_follow(vq, data);
	else if (error == 0 && !claim->abandoned)
		next = claim->step + 1;
	if (next == VQ_STEP_IDLE)
		attempt_end(vq);
	else
		request(vq, next);
	vq_lease_look(vq);
}

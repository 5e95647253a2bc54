/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The donor's side of catching up.  It keeps one snapshot for all askers, and the entries behind
 * it, until nobody has asked for a while.  A backup borrows that snapshot, and may keep it longer.
 */
#include "lib/replica/parts.h"

#define OFFER_IDLE_NS	(2000 * MS_NS)
#define DRAFT_LOOK_NS	(4 * MS_NS)
#define ENTRIES_PIECES	3	/* in one answer, because only one is on its way at a time */
#define LOAN_IDLE_NS	(10 * SEC_NS)

/* The last user frees the memory. */
static void
share_drop(struct core *core, struct snapshot *share)
{
	struct snapshot last = *share;
	bool is_shared;

	share->data = NULL;
	is_shared = core->offer.snapshot.data == last.data;
	for (int i = 0; i < LOANS_MAX; i++)
		is_shared |= core->offer.loan[i].snapshot.data == last.data;
	if (!is_shared)
		snapshot_drop(core, &last);
}

static void
offer_drop(struct core *core)
{
	share_drop(core, &core->offer.snapshot);
	core->offer.state = OFFER_NONE;
	core->offer.want_count = 0;
}

/* The state of the program no longer follows from the snapshot and the log. */
void
offer_forget(struct core *core)
{
	if (core->offer.state == OFFER_MAKING)
		core->offer.outdated = true;
	else
		offer_drop(core);
}

/* The group loses nothing within a view, so the pieces that are on their way are not sent again. */
void
offer_deliver(struct core *core, uint64_t asker, const struct transfer *want, uint64_t now_ns)
{
	struct offer *offer = &core->offer;
	uint64_t offset = want->offset;
	uint32_t i = 0;

	while (i < offer->want_count && offer->want[i].to != asker)
		i++;
	if (!core->view.synced || i == REPLICA_COUNT_MAX)
		return;
	if (i < offer->want_count && want->total != 0 && offer->want[i].serial == want->serial
	    && offer->want[i].stateless == want->stateless
	    && offer->want[i].drafted == want->drafted)
		offset = most(offset, offer->want[i].offset);
	offer->want_count += i == offer->want_count;
	offer->want[i] = *want;
	offer->want[i].to = asker;
	offer->want[i].offset = offset;
	offer->used_ns = offer->asked_ns = now_ns;
}

/* The donor keeps a snapshot while another replica fetches it. */
const struct snapshot *
core_snapshot_lend(struct core *core, uint64_t index_min, uint64_t now_ns)
{
	struct offer *offer = &core->offer;

	if (offer->state == OFFER_MADE && offer->snapshot.index >= index_min) {
		offer->used_ns = now_ns;
		return &offer->snapshot;
	}
	if (offer->state == OFFER_MADE && now_ns >= offer->asked_ns + OFFER_IDLE_NS)
		offer_drop(core);
	if (offer->state == OFFER_NONE && core->origin != 0 && core->applied >= index_min)
		offer->state = OFFER_WANTED;
	return NULL;
}

/* While all loans are taken no snapshot is made, but a tool that stands still loses its loan. */
cs_error_t
core_loan_begin(struct core *core, uint64_t tool, uint64_t index_min, uint64_t now_ns)
{
	struct loan *loan = core->offer.loan;

	core_loan_end(core, tool);
	for (int i = 1; i < LOANS_MAX; i++)
		if (core->offer.loan[i].kept_ns < loan->kept_ns)
			loan = &core->offer.loan[i];
	if (now_ns < loan->kept_ns)
		return CS_ERR_BUSY;
	core_loan_end(core, loan->tool);
	if (core_snapshot_lend(core, index_min, now_ns) != NULL)
		*loan = (struct loan) { core->offer.snapshot, tool, now_ns + LOAN_IDLE_NS };
	return core->offer.state == OFFER_FAILED ? CS_ERR_FAILED_OPERATION : CS_OK;
}

const struct snapshot *
core_loan_use(struct core *core, uint64_t tool, uint64_t now_ns)
{
	for (struct loan *loan = core->offer.loan; loan < core->offer.loan + LOANS_MAX; loan++)
		if (loan->snapshot.data != NULL && loan->tool == tool) {
			loan->kept_ns = now_ns + LOAN_IDLE_NS;
			return &loan->snapshot;
		}
	return NULL;
}

void
core_loan_end(struct core *core, uint64_t tool)
{
	for (struct loan *loan = core->offer.loan; loan < core->offer.loan + LOANS_MAX; loan++)
		if (tool == LOANS_ALL || loan->tool == tool) {
			share_drop(core, &loan->snapshot);
			loan->kept_ns = 0;
		}
}

/* A state may change on its way through snapshot() and restore(), so the founder's goes it too. */
static void
founder_reload(struct core *core)
{
	const struct snapshot *snapshot = &core->offer.snapshot;

	core->restore = *snapshot;
	core->restore.data = core->settings.snapshot_alloc((size_t) snapshot->total);
	if (core->restore.data == NULL) {
		core_stop(core, "There is no memory for the first state.");
		return;
	}
	memcpy(core->restore.data, snapshot->data, (size_t) snapshot->total);
	core->restoring = RESTORE_DUE;
}

void
core_snapshot_made(struct core *core, void *data, size_t len, uint64_t now_ns)
{
	struct offer *offer = &core->offer;
	const bool reloads = core->restoring == RESTORE_OWN;

	assert(offer->state == OFFER_MAKING);
	offer->state = data != NULL ? OFFER_MADE : OFFER_FAILED;
	offer->has_failed = data == NULL;
	offer->snapshot.data = data;
	offer->snapshot.total = len;
	/* The serial numbers of two donors differ, because their ids are random. */
	offer->snapshot.serial = core->run_id + ++offer->made_count;
	offer->used_ns = now_ns;
	if (offer->outdated)
		offer_drop(core);
	else if (reloads && data != NULL)
		founder_reload(core);
	else if (reloads && offer->overdue)
		offer->state = OFFER_WANTED;
	else if (reloads)
		core_stop(core, "The callback snapshot has failed.");
	offer->overdue_count += offer->overdue;
	offer->outdated = offer->overdue = false;
}

/* A snapshot is of no use without the entries behind it. */
uint64_t
offer_tick(struct core *core, uint64_t now_ns)
{
	struct offer *offer = &core->offer;
	const uint64_t limit_ns = offer->begun_ns
	    + (SNAPSHOT_PATIENCE_NS << least(offer->overdue_count, 8));

	if (offer->state == OFFER_MAKING) {
		offer->overdue = now_ns >= limit_ns;
		if (offer->want_count > 0)
			return now_ns + DRAFT_LOOK_NS;
		return offer->overdue ? NEVER : limit_ns;
	}
	if (offer->state != OFFER_MADE && offer->state != OFFER_FAILED)
		return NEVER;
	if (now_ns < offer->used_ns + OFFER_IDLE_NS && offer->snapshot.index >= core->log.base
	    && core->log.bytes < core->settings.log_bytes_max / 2)
		return offer->used_ns + OFFER_IDLE_NS;
	offer_drop(core);
	return NEVER;
}

static uint8_t *
entries_write(const struct core *core, const struct transfer *want, uint8_t *at)
{
	const uint8_t *start = at = transfer_put(at, want);

	assert(ENTRIES_PIECES * core->settings.piece_bytes <= REPLICA_COMMAND_MAX);
	for (uint64_t i = want->index; i < core->view.start; i++) {
		const struct entry *entry = log_at(&core->log, i);
		const size_t bytes = (size_t) (at - start) + wire_padded(entry->head.len);

		if (at > start && bytes > ENTRIES_PIECES * core->settings.piece_bytes)
			break;
		at = wire_entry_put(at, &entry->head, entry->data);
	}
	return at;
}

static uint8_t *
draft_write(const struct core *core, struct transfer *want, uint8_t *at)
{
	const struct transfer piece = { .to = want->to, .offset = want->offset };
	const size_t bytes = core->settings.piece_bytes;
	uint8_t *data = transfer_put(at, &piece);

	if (want->serial != 0 || want->offset >= want->total || core->settings.snapshot_peek == NULL
	    || !core->settings.snapshot_peek(core, want->offset, data, bytes))
		return NULL;
	want->offset += bytes;
	return data + bytes;
}

static uint8_t *
piece_write(const struct core *core, struct transfer *want, uint8_t *at)
{
	const struct snapshot *snapshot = &core->offer.snapshot;
	struct transfer piece = { .to = want->to, .index = snapshot->index,
	    .serial = snapshot->serial, .total = snapshot->total,
	    .offset = want->serial == snapshot->serial ? least(want->offset, snapshot->total) : 0 };
	const size_t bytes = (size_t) least(piece.total - piece.offset, core->settings.piece_bytes);
	uint64_t sum;

	if (want->serial != snapshot->serial)
		want->total = 0;
	else if (want->total != 0 && piece.offset >= least(want->total, piece.total))
		return NULL;
	want->offset = piece.offset + bytes;
	if (piece.offset > 0 && want->offset <= want->drafted && bytes % WIRE_PIECE_UNIT == 0)
		piece.summed = bytes;
	piece.after_failure = piece.offset == 0 && snapshot->failed;
	at = transfer_put(at, &piece);
	if (piece.summed == 0)
		return mempcpy(at, snapshot->data + piece.offset, bytes);
	sum = wire_piece_sum(snapshot->data + piece.offset, bytes);
	return wire_put(at, &sum, sizeof sum);
}

/* NULL: the asker must wait for the snapshot. */
static uint8_t *
want_answer(struct core *core, struct transfer *want, struct wire_head *head, uint8_t *at,
    uint64_t now_ns)
{
	struct offer *offer = &core->offer;

	if (!want->stateless && want->index >= most(core->log.base, core->skipped)) {
		head->type = WIRE_ENTRIES;
		return entries_write(core, want, at);
	}
	/* An asker chooses a donor that has announced a failure only if all donors have one. */
	if (core->failed != 0 && !(core->view.rules->wishes && (core->view.said & HELLO_FAILED)))
		return NULL;
	if (offer->state == OFFER_MADE || offer->state == OFFER_MAKING) {
		head->type = WIRE_PIECE;
		return (offer->state == OFFER_MADE ? piece_write : draft_write)(core, want, at);
	}
	if (offer->state == OFFER_FAILED) {
		offer->state = OFFER_NONE;
		head->type = WIRE_REFUSE;
		return transfer_put(at, want);
	}
	if (offer->state == OFFER_NONE && health_has_turn(core, false, now_ns))
		offer->state = OFFER_WANTED;
	offer->awaits_turn = offer->state == OFFER_NONE;
	return NULL;
}

uint8_t *
offer_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns)
{
	struct offer *offer = &core->offer;

	offer->awaits_turn = false;
	for (uint32_t i = 0; i < offer->want_count; i++) {
		uint8_t *end = want_answer(core, &offer->want[i], head, at, now_ns);

		if (end == NULL)
			continue;
		if (head->type != WIRE_PIECE || offer->want[i].total == 0)
			offer->want[i] = offer->want[--offer->want_count];
		return end;
	}
	return NULL;
}

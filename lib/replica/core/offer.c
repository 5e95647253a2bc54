/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The donor's side of catching up.  It keeps one snapshot for all askers, and the entries behind
 * it, until nobody has asked for a while.  A backup borrows that snapshot, and may keep it longer.
 */
#include "lib/replica/core/parts.h"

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

	share->data = nullptr;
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

static struct asker *
asker_find(struct offer *offer, uint64_t id)
{
	for (uint32_t i = 0; i < offer->want_count; i++)
		if (offer->asker[i].want.to == id)
			return &offer->asker[i];
	return nullptr;
}

/* The group loses nothing within a view, so the pieces that are on their way are not sent again. */
static void
asker_update(const struct core *core, struct asker *asker, const struct transfer *want,
    uint64_t now_ns)
{
	const struct transfer *last = &asker->want;
	const bool continues = last->serial == want->serial && last->stateless == want->stateless
	    && last->drafted == want->drafted;
	/* Acknowledgements of a draft may cross the first piece. */
	const bool is_draft = want->serial == 0 && asker->answer != ANSWER_DUE;
	const bool repeats = continues && last->index == want->index
	    && (last->offset == want->offset || is_draft);
	const bool streams = continues && asker->answer == ANSWER_DUE;

	if (repeats && (asker->answer == ANSWER_SENT || last->offset != want->offset)) {
		asker->want.offset = want->offset;
		return;
	}
	if (!repeats)
		pace_acknowledged(core, &asker->pace, streams ? want->offset : NEVER, now_ns);
	asker->offset = streams ? most(asker->offset, want->offset) : want->offset;
	asker->answer = ANSWER_DUE;
	asker->want = *want;
}

static bool
want_needs_snapshot(const struct core *core, const struct transfer *want)
{
	return want->stateless || want->index < most(core->log.base, core->skipped);
}

/* An asker chooses a donor that has announced a failure only if all donors have one. */
static bool
failure_is_unannounced(const struct core *core)
{
	return core->failed != 0 && (core->view.said & HELLO_FAILED) == 0;
}

static bool
want_is_served(const struct core *core, const struct transfer *want)
{
	return !want_needs_snapshot(core, want)
	    || (check_allows_copy(core) && !failure_is_unannounced(core));
}

/* A request that is not served must not keep the snapshot.  It is repeated without end, and a
 * backup or a compaction that needs a newer snapshot would wait as long. */
void
offer_deliver(struct core *core, uint64_t sender, const struct transfer *want, uint64_t now_ns)
{
	struct offer *offer = &core->offer;
	struct asker *asker = asker_find(offer, sender);

	if (!core->view.synced || (asker == nullptr && offer->want_count == REPLICA_COUNT_MAX))
		return;
	if (asker == nullptr) {
		asker = &offer->asker[offer->want_count++];
		*asker = (struct asker) { .want = *want };
		pace_begin(&asker->pace);
	}
	asker_update(core, asker, want, now_ns);
	asker->want.to = sender;
	if (want_is_served(core, want))
		offer->used_ns = offer->asked_ns = now_ns;
}

void
offer_delivered(struct core *core, uint64_t id)
{
	struct asker *asker = asker_find(&core->offer, id);

	if (asker != nullptr && asker->answer == ANSWER_SENT)
		asker->answer = ANSWER_DELIVERED;
}

void
offer_asker_remove(struct core *core, uint64_t id)
{
	struct asker *asker = asker_find(&core->offer, id);

	if (asker != nullptr)
		*asker = core->offer.asker[--core->offer.want_count];
}

/* A replica that has a part of the snapshot would have to start over. */
static uint64_t
offer_idle_ns(const struct offer *offer)
{
	for (uint32_t i = 0; i < offer->want_count; i++)
		if (offer->asker[i].want.serial == offer->snapshot.serial)
			return SNAPSHOT_PATIENCE_NS;
	return OFFER_IDLE_NS;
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
	if (offer->state == OFFER_MADE && now_ns >= offer->asked_ns + offer_idle_ns(offer))
		offer_drop(core);
	if (offer->state == OFFER_NONE && core->origin != 0 && core->applied >= index_min)
		offer->state = OFFER_WANTED;
	return nullptr;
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
	if (core_snapshot_lend(core, index_min, now_ns) != nullptr)
		*loan = (struct loan) { core->offer.snapshot, tool, now_ns + LOAN_IDLE_NS };
	return core->offer.state == OFFER_FAILED ? CS_ERR_FAILED_OPERATION : CS_OK;
}

const struct snapshot *
core_loan_use(struct core *core, uint64_t tool, uint64_t now_ns)
{
	for (struct loan *loan = core->offer.loan; loan < core->offer.loan + LOANS_MAX; loan++)
		if (loan->snapshot.data != nullptr && loan->tool == tool) {
			loan->kept_ns = now_ns + LOAN_IDLE_NS;
			return &loan->snapshot;
		}
	return nullptr;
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
	if (core->restore.data == nullptr) {
		core_stop(core, "There is no memory for the first state.");
		return;
	}
	memcpy(core->restore.data, snapshot->data, (size_t) snapshot->total);
	core->restoring = RESTORE_DUE;
}

void
core_on_snapshot_call(struct core *core)
{
	assert(core->offer.state == OFFER_MAKING && !core->offer.in_callback);
	core->offer.in_callback = true;
}

void
core_on_snapshot_return(struct core *core, enum snapshot_writer writer)
{
	assert(core->offer.in_callback);
	core->offer.in_callback = false;
	core->offer.forks = writer != WRITER_CALLBACK;
	core->offer.is_pinned = writer == WRITER_THREAD;
	core->lease.busy_ns = 0;
}

void
core_on_snapshot_size(struct core *core, size_t bytes, uint64_t now_ns)
{
	backlog_snapshot_note(core, bytes, now_ns - core->offer.begun_ns);
}

void
core_snapshot_made(struct core *core, void *data, size_t len, uint64_t now_ns)
{
	struct offer *offer = &core->offer;
	const bool reloads = core->restoring == RESTORE_OWN;

	assert(offer->state == OFFER_MAKING);
	offer->state = data != nullptr ? OFFER_MADE : OFFER_FAILED;
	offer->has_failed = data == nullptr;
	offer->was_killed = offer->has_failed && offer->overdue && offer->forks
	    && !offer->is_pinned;
	offer->is_pinned = false;
	offer->snapshot.data = data;
	offer->snapshot.total = len;
	/* The serial numbers of two donors differ, because their ids are random. */
	offer->snapshot.serial = core->run_id + ++offer->made_count;
	offer->used_ns = now_ns;
	if (offer->outdated)
		offer_drop(core);
	else if (reloads && data != nullptr)
		founder_reload(core);
	else if (reloads && offer->overdue)
		offer->state = OFFER_WANTED;
	else if (reloads)
		core_stop(core, "The callback snapshot has failed. The first start needs it, "
		    "so fix the program and start it again.");
	offer->overdue_count += offer->overdue;
	offer->outdated = offer->overdue = false;
}

bool
offer_thread_is_overdue(const struct core *core)
{
	return core->offer.is_pinned && core->offer.overdue;
}

/* A snapshot is of no use without the entries behind it. */
uint64_t
offer_tick(struct core *core, uint64_t now_ns)
{
	struct offer *offer = &core->offer;
	const uint64_t limit_ns = offer->begun_ns
	    + (SNAPSHOT_PATIENCE_NS << least(offer->overdue_count, PATIENCE_DOUBLINGS_MAX));

	if (offer->state == OFFER_MAKING) {
		offer->overdue = now_ns >= limit_ns;
		if (offer->want_count > 0)
			return now_ns + DRAFT_LOOK_NS;
		return offer->overdue ? NEVER : limit_ns;
	}
	if (offer->state != OFFER_MADE && offer->state != OFFER_FAILED)
		return NEVER;
	if (now_ns < offer->used_ns + offer_idle_ns(offer)
	    && offer->snapshot.index >= core->log.base
	    && core->log.bytes < core->settings.log_bytes_max / 2)
		return offer->used_ns + offer_idle_ns(offer);
	offer_drop(core);
	return NEVER;
}

static uint8_t *
entries_write(const struct core *core, struct asker *asker, uint8_t *at, uint64_t now_ns)
{
	const uint64_t room = least(ENTRIES_PIECES * core->settings.piece_bytes,
	    asker->pace.window);
	const uint8_t *start = at = transfer_put(at, &asker->want);

	assert(room <= REPLICA_COMMAND_MAX);
	for (uint64_t i = asker->want.index; i < core->view.start; i++) {
		const struct entry *entry = log_at(&core->log, i);
		const size_t bytes = (size_t) (at - start) + wire_padded(entry->head.len);

		if (at > start && bytes > room)
			break;
		at = wire_entry_put(at, &entry->head, entry->data);
	}
	asker->answer = ANSWER_SENT;
	pace_sent(core, &asker->pace, (uint64_t) (at - start), NEVER, now_ns);
	return at;
}

/* Only checksums travel for the part that the asker has as a draft. */
static uint64_t
flight_bytes(const struct asker *asker)
{
	return asker->offset - least(most(asker->want.offset, asker->want.drafted), asker->offset);
}

static bool
window_is_full(const struct core *core, const struct asker *asker)
{
	const uint64_t needed = flight_bytes(asker) + pace_piece_bytes(core, &asker->pace);

	return asker->offset >= asker->want.total || needed > asker->pace.window;
}

/* Only a full window shows how much the network carries. */
static void
stream_advance(const struct core *core, struct asker *asker, size_t bytes, uint64_t now_ns)
{
	asker->offset += bytes;
	if (window_is_full(core, asker))
		pace_sent(core, &asker->pace, flight_bytes(asker), asker->offset, now_ns);
}

static uint8_t *
draft_write(const struct core *core, struct asker *asker, uint8_t *at, uint64_t now_ns)
{
	const struct transfer piece = { .to = asker->want.to, .offset = asker->offset };
	const size_t bytes = pace_piece_bytes(core, &asker->pace);
	uint8_t *data = transfer_put(at, &piece);

	if (asker->want.serial != 0 || window_is_full(core, asker))
		return nullptr;
	if (core->settings.snapshot_peek == nullptr
	    || !core->settings.snapshot_peek(core, asker->offset, data, bytes))
		return nullptr;
	stream_advance(core, asker, bytes, now_ns);
	return data + bytes;
}

/* The first piece names the snapshot. */
static uint8_t *
first_piece_write(const struct core *core, struct asker *asker, struct transfer *piece, uint8_t *at,
    uint64_t now_ns)
{
	const bool follows_draft = asker->want.serial == 0 && asker->offset > 0;
	const uint64_t room = follows_draft ? PACE_BYTES_MIN : asker->pace.window;
	const size_t bytes = (size_t) least(piece->total, least(room, core->settings.piece_bytes));

	piece->after_failure = core->offer.snapshot.failed;
	asker->answer = ANSWER_SENT;
	if (!follows_draft)
		pace_sent(core, &asker->pace, bytes, NEVER, now_ns);
	return mempcpy(transfer_put(at, piece), core->offer.snapshot.data, bytes);
}

static uint8_t *
piece_write(const struct core *core, struct asker *asker, uint8_t *at, uint64_t now_ns)
{
	const struct snapshot *snapshot = &core->offer.snapshot;
	const bool has_begun = asker->want.serial == snapshot->serial;
	struct transfer piece = { .to = asker->want.to, .index = snapshot->index,
	    .serial = snapshot->serial, .total = snapshot->total,
	    .offset = has_begun ? least(asker->offset, snapshot->total) : 0 };
	const uint64_t drafted = most(least(asker->want.drafted, piece.total), piece.offset);
	size_t bytes = pace_piece_bytes(core, &asker->pace);
	uint64_t sum;

	if (piece.offset == 0)
		return first_piece_write(core, asker, &piece, at, now_ns);
	if (piece.offset == piece.total || window_is_full(core, asker))
		return nullptr;
	piece.summed = least(drafted - piece.offset, core->settings.piece_bytes)
	    / WIRE_PIECE_UNIT * WIRE_PIECE_UNIT;
	bytes = (size_t) (piece.summed != 0 ? piece.summed
	    : least(piece.total - piece.offset, bytes));
	stream_advance(core, asker, bytes, now_ns);
	at = transfer_put(at, &piece);
	if (piece.summed == 0)
		return mempcpy(at, snapshot->data + piece.offset, bytes);
	sum = wire_piece_sum(snapshot->data + piece.offset, bytes);
	return wire_put(at, &sum, sizeof sum);
}

static uint8_t *
refusal_write(struct asker *asker, struct wire_head *head, uint8_t *at)
{
	head->type = WIRE_REFUSE;
	asker->answer = ANSWER_SENT;
	return transfer_put(at, &asker->want);
}

/* NULL: the asker must wait for the snapshot, or for room in its window. */
static uint8_t *
want_answer(struct core *core, struct asker *asker, struct wire_head *head, uint8_t *at,
    uint64_t now_ns)
{
	struct offer *offer = &core->offer;

	if (!want_needs_snapshot(core, &asker->want)) {
		head->type = WIRE_ENTRIES;
		return entries_write(core, asker, at, now_ns);
	}
	if (!check_allows_copy(core))
		return refusal_write(asker, head, at);
	if (failure_is_unannounced(core))
		return nullptr;
	if (offer->state == OFFER_MADE || offer->state == OFFER_MAKING) {
		head->type = WIRE_PIECE;
		return (offer->state == OFFER_MADE ? piece_write : draft_write)(core, asker, at,
		    now_ns);
	}
	if (offer->state == OFFER_FAILED) {
		offer->state = OFFER_NONE;
		return refusal_write(asker, head, at);
	}
	if (offer->state == OFFER_NONE && !health_askers_may_switch(core, now_ns)
	    && health_has_turn(core, false, now_ns))
		offer->state = OFFER_WANTED;
	offer->awaits_turn = offer->state == OFFER_NONE;
	return nullptr;
}

uint8_t *
offer_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns)
{
	struct offer *offer = &core->offer;
	uint8_t *end = nullptr;

	offer->awaits_turn = false;
	for (uint32_t i = 0; i < offer->want_count && end == nullptr; i++)
		if (offer->asker[i].answer == ANSWER_DUE)
			end = want_answer(core, &offer->asker[i], head, at, now_ns);
	return end;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Catching up.  The replica asks a donor for a few pieces at a time, and the donor paces
 * them (pace.c).  It gets the entries that it lacks, after a snapshot if the donor has
 * dropped some of them.  Its own log and state stay until everything is there, because a later
 * round may need them.  A snapshot holds only committed entries, so it outlasts views.
 */
#include <inttypes.h>

#include "lib/replica/core/parts.h"

#define FETCH_REPEAT_NS		(250 * MS_NS)
#define FETCH_REFUSED_NS	SEC_NS
#define DRAFT_REST_NS		SEC_NS	/* then a complete snapshot is worth more */
#define FETCH_PIECES		16

void
snapshot_drop(const struct core *core, struct snapshot *snapshot)
{
	if (snapshot->data != nullptr)
		core->settings.snapshot_free(snapshot->data, (size_t) snapshot->total);
	snapshot->data = nullptr;
}

void
fetch_free(struct core *core)
{
	snapshot_drop(core, &core->fetch.snapshot);
	snapshot_drop(core, &core->fetch.draft);
	log_reset(&core->fetch.fill, 0);
	log_reset(&core->fetch.live, 0);
}

static bool
snapshot_is_whole(const struct snapshot *snapshot)
{
	return snapshot->data != nullptr && snapshot->filled == snapshot->total;
}

static bool
fetch_has_state(const struct core *core)
{
	return core->fetch.snapshot.data != nullptr ? snapshot_is_whole(&core->fetch.snapshot)
	    : core->origin == core->view.origin && !core->fetch.unproven;
}

/* How many of the own entries are surely those of the view. */
static uint64_t
fetch_common(const struct core *core)
{
	return core->origin == core->view.origin ? core->commit : 0;
}

/* All replicas begin with this state, so it belongs to no side of a dispute. */
static bool
snapshot_is_first(const struct view *view, const struct snapshot *snapshot)
{
	return view->electorate.founding && (snapshot->index == 0
	    || (view->lineage.restored != 0 && snapshot->index <= view->start));
}

void
snapshot_install(struct core *core, struct snapshot *snapshot)
{
	/* After a mismatch of digests, equal logs prove nothing about the states. */
	core->disk.keeps_journal |= !core->view.is_descendant || core->is_undecided
	    || core->is_outvoted;
	if (core->origin != 0 && core->origin != core->view.origin) {
		core_note(core, "The history %016" PRIx64 " replaces the state that this replica "
		    "had at position %" PRIu64 " of the history %016" PRIx64 ".", core->view.origin,
		    core->commit, core->origin);
		core->doubt = 0;
		core->is_undecided = false;
		memset(core->skips, 0, sizeof core->skips);
		core->skipped = core->requests.spared = 0;
	}
	snapshot_drop(core, &core->restore);
	core->restore = *snapshot;
	snapshot->data = nullptr;
	core->restoring = RESTORE_DUE;
	core->disk.snapshot_due = core->settings.durable;
	core->disk.state_serial = ++core->disk.serial;
	core->commit = core->applied = core->restored = core->disk.taken = snapshot->index;
	core->failed = 0;
	core->check.has_lost_vote = core->check.has_matched = core->is_outvoted = false;
	core->is_unconfirmed = !snapshot_is_first(&core->view, snapshot);
	log_reset(&core->log, core->commit);
	offer_forget(core);
	/* The snapshot does not tell which of the own commands it includes. */
	requests_end(core, 0, true);
}

static void
fetch_finish(struct core *core)
{
	struct fetch *fetch = &core->fetch;
	const bool fails = fetch->snapshot.data != nullptr && fetch->snapshot.failed;

	if (!fetch_has_state(core) || fetch->fill.end < fetch->live.base
	    || (fails && fetch->snapshot.index >= fetch->live.end))
		return;
	if (fetch->snapshot.data != nullptr && !check_admits_snapshot(core)) {
		fetch_free(core);
		return;
	}
	if (fetch->unproven && core->origin == core->view.origin)
		core_note(core, "The state at position %" PRIu64 " is too old for a comparison "
		    "with the log of the others, and is replaced by theirs.", core->commit);
	if (fetch->snapshot.data != nullptr)
		snapshot_install(core, &fetch->snapshot);
	core->disk.taken = least(core->disk.taken, core->commit);
	log_truncate(&core->log, core->commit);
	if (!log_extend(&core->log, &fetch->fill) || !log_extend(&core->log, &fetch->live)) {
		core_stop(core, "There is no memory for the commands of the other replicas.");
		return;
	}
	if (fails) {
		assert(!core->settings.durable && core->applied < core->log.end);
		core->commit = core->failed = core->applied + 1;
		requests_end(core, NEVER, true);
	}
	fetch->donor = fetch->turn = fetch->refuser_nodeid = 0;
	fetch->donor_failed = false;
	core->origin = core->view.origin;
	core->ready_index = core->log.end;
	view_adopt(core);
}

/* A replica that closes or hangs declines the lead. */
enum fitness { FIT, FIT_DECLINES, FIT_FAILED };

static enum fitness
donor_fitness(const struct hello *hello)
{
	return hello_has(hello, HELLO_FAILED) ? FIT_FAILED
	    : hello_has(hello, HELLO_DECLINES) ? FIT_DECLINES : FIT;
}

/* Returns whether the present donor is kept although a fitter one may exist.  A donor declines the
 * lead while its snapshot() is slow, so that is no reason to leave it.  fetch_tick() replaces one
 * that hangs. */
static bool
donor_stays(const struct core *core, const struct hello *donor, enum fitness best)
{
	const bool may_go = hello_has(donor, HELLO_CLOSING) && core->fetch.snapshot.data == nullptr;

	if (donor_fitness(donor) == best)
		return true;
	return donor_fitness(donor) != FIT_FAILED && !may_go;
}

/* Keeps the present donor if it may stay.  Otherwise it chooses among the fittest replicas, and the
 * choice differs between recipients and attempts.  Among those the leader comes last, because a
 * slow snapshot() would cost it the lead. */
static const struct hello *
donor_choose(const struct core *core, const struct verdict *verdict)
{
	const struct round *round = &core->round;
	const struct hello *last = round_hello(round, core->fetch.donor);
	const struct hello *able[REPLICA_COUNT_MAX], *leader = nullptr;
	enum fitness best = FIT_FAILED;
	uint64_t count = 0, synced_count = 0;
	bool others_were_tried;

	for (uint32_t i = 0; i < round->hello_count; i++)
		if (election_is_synced(verdict, round->hello[i]))
			best = (enum fitness) least(best, donor_fitness(round->hello[i]));
	if (last != nullptr && election_is_synced(verdict, last) && donor_stays(core, last, best))
		return last;
	for (uint32_t i = 0; i < round->hello_count; i++) {
		const struct hello *hello = round->hello[i];

		if (!election_is_synced(verdict, hello))
			continue;
		synced_count++;
		if (donor_fitness(hello) != best)
			continue;
		if (hello->id == core->lease.holder)
			leader = hello;
		else
			able[count++] = hello;
	}
	assert(count > 0 || leader != nullptr);
	others_were_tried = core->fetch.turn % synced_count == synced_count - 1;
	if (count == 0 || (leader != nullptr && others_were_tried))
		return leader;
	return able[(core->settings.id + core->fetch.turn % synced_count) % count];
}

void
fetch_begin(struct core *core, const struct verdict *verdict, uint64_t now_ns)
{
	struct fetch *fetch = &core->fetch;
	const struct hello *giver = donor_choose(core, verdict);
	const uint64_t donor = giver->id;
	const struct lineage *lineage = &verdict->source->lineage;
	const uint64_t valid = lineage_compare(&fetch->lineage, lineage).trusted;
	const bool continues = fetch->origin == core->view.origin
	    && fetch->term == verdict->source->says.log_term && valid >= core->view.start;
	uint64_t base;

	fetch->donor_failed = hello_has(giver, HELLO_FAILED);
	fetch->donor_is_outvoted = hello_has(giver, HELLO_OUTVOTED);
	fetch->unproven = core->lineage.count > 0
	    && lineage_compare(&core->lineage, lineage).trusted < core->commit;
	fetch->lineage = core->view.lineage;
	if (fetch->origin != core->view.origin || fetch->snapshot.index > valid
	    || (fetch->snapshot.failed && !fetch->donor_failed)
	    || (donor != fetch->donor && !snapshot_is_whole(&fetch->snapshot)))
		snapshot_drop(core, &fetch->snapshot);
	if (donor != fetch->donor) {
		snapshot_drop(core, &fetch->draft);
		fetch->progress_ns = now_ns;
	}
	base = fetch->snapshot.data != nullptr ? fetch->snapshot.index : fetch_common(core);
	/* Each log of a view is a beginning of the same one, so its entries outlast a round. */
	if (!continues || fetch->fill.base != base)
		log_reset(&fetch->fill, base);
	/* The new entries would grow without end while one donor after the other is given up. */
	if (continues && fetch->donor != 0 && fetch->live.base <= core->view.start
	    && core->view.start <= fetch->live.end)
		log_truncate(&fetch->live, core->view.start);
	else
		log_reset(&fetch->live, core->view.start);
	fetch->term = core->round.term;
	fetch->origin = core->view.origin;
	fetch->donor = donor;
	fetch->heard_ns = now_ns;
	fetch->ask_ns = 0;
	fetch_finish(core);
}

static uint64_t
draft_length(const struct fetch *fetch)
{
	return fetch->draft.data != nullptr ? fetch->draft.filled : 0;
}

static bool
draft_resize(struct core *core, uint64_t total)
{
	struct snapshot *draft = &core->fetch.draft;
	uint8_t *data = total >= SIZE_MAX / 2 ? nullptr
	    : draft->data == nullptr ? core->settings.snapshot_alloc((size_t) total)
	    : core->settings.snapshot_resize(draft->data, (size_t) draft->total, (size_t) total);

	if (data != nullptr)
		*draft = (struct snapshot) { .data = data, .total = total,
		    .filled = least(draft_length(&core->fetch), total) };
	return data != nullptr;
}

/* The room is one byte below a power of two, which lets the host move whole huge pages. */
static bool
draft_take(struct core *core, const struct transfer *piece, struct reader data)
{
	struct snapshot *draft = &core->fetch.draft;
	uint64_t room = 1;

	if (core->settings.snapshot_resize == nullptr || core->fetch.snapshot.data != nullptr
	    || piece->offset != draft_length(&core->fetch))
		return false;
	while (room < piece->offset + data.left)
		room = 2 * room + 1;
	if ((draft->data == nullptr || room > draft->total) && !draft_resize(core, room))
		return false;
	memcpy(draft->data + draft->filled, data.at, data.left);
	draft->filled += data.left;
	return true;
}

/* A program may write parts of its file again.  The draft then counts only up to this piece. */
static bool
draft_confirm(struct fetch *fetch, uint64_t len, struct reader data)
{
	struct snapshot *snapshot = &fetch->snapshot;
	uint64_t sum;

	assert(fetch->drafted <= snapshot->total);
	if (!wire_get(&data, &sum, sizeof sum) || len % WIRE_PIECE_UNIT != 0
	    || len > fetch->drafted - least(snapshot->filled, fetch->drafted))
		return false;
	if (sum == wire_piece_sum(snapshot->data + snapshot->filled, (size_t) len))
		snapshot->filled += len;
	else
		fetch->drafted = 0;
	return true;
}

static void
snapshot_begin(struct core *core, const struct transfer *piece)
{
	struct fetch *fetch = &core->fetch;

	snapshot_drop(core, &fetch->snapshot);
	if (!draft_resize(core, piece->total)) {
		core_stop(core, "There is no memory for the state of the other replicas.");
		return;
	}
	fetch->snapshot = (struct snapshot) { .data = fetch->draft.data, .serial = piece->serial,
	    .index = piece->index, .total = piece->total, .failed = piece->after_failure };
	fetch->drafted = fetch->draft.filled;
	fetch->draft.data = nullptr;
	log_reset(&fetch->fill, piece->index);
}

static bool
piece_take(struct core *core, const struct transfer *piece, struct reader data)
{
	struct snapshot *snapshot = &core->fetch.snapshot;

	if (piece->serial == 0)
		return draft_take(core, piece, data);
	if (piece->offset == 0
	    && (snapshot->data == nullptr || snapshot->serial != piece->serial)) {
		/* The donor no longer has the begun one, but it has the entries behind this one. */
		if (piece->index < fetch_common(core) && !fetch_has_state(core)) {
			snapshot_drop(core, snapshot);
			log_reset(&core->fetch.fill, fetch_common(core));
		}
		/* An answer to a repeated question may be older than what has come since. */
		if (piece->index < fetch_common(core) || piece->index > core->fetch.live.end)
			return false;
		/* A start from a directory would apply the failed command a second time. */
		if (piece->after_failure && core->settings.durable)
			return false;
		snapshot_begin(core, piece);
	}
	if (snapshot->data == nullptr || snapshot->serial != piece->serial
	    || snapshot->filled != piece->offset || data.left > snapshot->total - snapshot->filled)
		return false;
	if (piece->summed != 0)
		return draft_confirm(&core->fetch, piece->summed, data);
	memcpy(snapshot->data + snapshot->filled, data.at, data.left);
	snapshot->filled += data.left;
	return true;
}

static bool
entries_take(struct core *core, const struct transfer *entries, struct reader data)
{
	if (!fetch_has_state(core) || entries->index != core->fetch.fill.end)
		return false;
	if (!log_read(&core->fetch.fill, data))
		core_stop(core, "There is no memory for the commands of the other replicas.");
	return !core->stopped;
}

void
fetch_deliver(struct core *core, const struct wire_head *head, uint32_t nodeid,
    const struct transfer *transfer, struct reader data, uint64_t now_ns)
{
	if (core->view.synced || head->sender != core->fetch.donor)
		return;
	if (head->type == WIRE_REFUSE) {
		core->fetch.refuser_nodeid = nodeid;
		core->fetch.refuser_is_outvoted = core->fetch.donor_is_outvoted;
		core->fetch.ask_ns = core->fetch.refused_ns = now_ns + FETCH_REFUSED_NS;
	} else if (head->type == WIRE_PIECE ? piece_take(core, transfer, data)
	    : entries_take(core, transfer, data)) {
		core->fetch.progress_ns = now_ns;
		core->fetch.ask_ns = core->fetch.refused_ns = core->fetch.refuser_nodeid = 0;
		fetch_finish(core);
	}
}

/* If the donor is still busy and its draft is not growing, this switches to a replica that has
 * finished making a snapshot.  That may be a donor that was given up earlier. */
static void
donor_switch(struct core *core, uint64_t now_ns)
{
	struct fetch *fetch = &core->fetch;
	const struct voter *donor = voters_find(&core->view.electorate.set[NEW], fetch->donor);
	const bool donor_is_busy = donor != nullptr
	    && (donor->health & (HEALTH_CLAIMS | HEALTH_OFFERS)) == HEALTH_CLAIMS;
	const bool draft_grows = draft_length(fetch) > 0
	    && now_ns < fetch->progress_ns + DRAFT_REST_NS;
	const bool is_under_way = fetch->snapshot.data != nullptr || draft_grows;
	const struct voter *offerer = health_offerer(core, now_ns);

	if (!donor_is_busy || is_under_way || offerer == nullptr)
		return;
	snapshot_drop(core, &fetch->draft);
	fetch->donor = offerer->id;
	fetch->donor_failed = fetch->donor_is_outvoted = false;
	fetch->heard_ns = fetch->progress_ns = now_ns;
	fetch->ask_ns = fetch->refused_ns = fetch->refuser_nodeid = 0;
}

/* A donor that is silent, or whose program makes no snapshot, is replaced in a new round. */
uint64_t
fetch_tick(struct core *core, uint64_t now_ns)
{
	struct fetch *fetch = &core->fetch;
	const uint64_t doublings = least(fetch->attempt, PATIENCE_DOUBLINGS_MAX);
	bool late;

	if (!core->view.active || core->view.synced)
		return NEVER;
	donor_switch(core, now_ns);
	late = now_ns >= fetch->progress_ns + (SNAPSHOT_PATIENCE_NS << doublings);
	if (late || (fetch->refused_ns != 0 && now_ns >= fetch->refused_ns)) {
		fetch->attempt += late;
		fetch->turn++;
		fetch->donor = fetch->refused_ns = 0;
		fetch->progress_ns = now_ns;
		core->round_due = true;
	}
	if (now_ns >= fetch->heard_ns + core->lease.length_ns) {
		fetch->heard_ns = now_ns;
		core->round_due = true;
	}
	return fetch->ask_ns > now_ns ? fetch->ask_ns : now_ns + FETCH_REPEAT_NS;
}

uint8_t *
fetch_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns)
{
	struct fetch *fetch = &core->fetch;
	struct transfer want = { .to = fetch->donor, .index = fetch->fill.end,
	    .stateless = !fetch_has_state(core), .offset = draft_length(fetch) };

	if (core->view.synced || now_ns < fetch->ask_ns)
		return nullptr;
	if (fetch->snapshot.data != nullptr && want.stateless) {
		want.serial = fetch->snapshot.serial;
		want.offset = fetch->snapshot.filled;
		want.drafted = fetch->drafted;
	}
	want.total = want.offset + FETCH_PIECES * core->settings.piece_bytes;
	fetch->ask_ns = now_ns + FETCH_REPEAT_NS;
	head->type = WIRE_WANT;
	return transfer_put(at, &want);
}

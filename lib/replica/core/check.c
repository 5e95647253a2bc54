/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds a replica whose state differs.  A note in the order of the group names a place in the log.
 * Each replica sends a hash of its digest at that place, and judges only itself.
 *
 * A copy repeats the faults of its donor.  So its digest counts only after a check has confirmed
 * it.  Until then it travels as NOTE_COPY_DIGEST.  Nor may a copy replace one side of a dispute,
 * which may be the last correct state.
 *
 * A replay may repeat the fault.  So the directory of an outvoted replica records the verdict, and
 * the next process serves only after a check has confirmed it.
 *
 * After a digest a replica rests in proportion to its cost, and misses the checks of that time.  It
 * asks the others to begin none, so that all are ready for the same one.
 */
#include <inttypes.h>

#include <corosync/util/hash.h>
#include "lib/replica/core/parts.h"

#define CHECK_PAUSE_NS	(3 * SEC_NS)	/* after the last note of a check */
#define CALLBACK_REST	49		/* times the cost, so a callback takes 2 % of the time */
#define THREAD_REST	9		/* and a thread 10 % */
#define REST_NS_MAX	(86400 * SEC_NS)
#define DRIFT_SHARE	64		/* the others wait longer by this part, as clocks differ */
#define COSTLY_NS	(500 * MS_NS)	/* the log names a callback that takes so long */

/* --- the own digest ------------------------------------------------------------------------ */

void
core_digest_made(struct core *core, const void *digest, size_t len)
{
	if (core->check.state != CHECK_MAKING && core->check.state != CHECK_PINNED)
		return;
	core->check.hash = most(hash_bytes(digest, len), 1);
	core->check.state = CHECK_MADE;
}

static void
rest_extend(struct check *check, uint64_t end_ns)
{
	check->rest_ns = most(check->rest_ns, end_ns);
	check->next_ns = most(check->next_ns, end_ns);
	check->rest_is_untold = true;
}

void
core_on_digest_return(struct core *core, bool is_pinned, uint64_t took_ns, uint64_t now_ns)
{
	struct check *check = &core->check;

	assert(!check->is_pinned);
	check->is_pinned = is_pinned;
	check->pinned_ns = now_ns;
	if (is_pinned && check->state == CHECK_MAKING)
		check->state = CHECK_PINNED;
	rest_extend(check, now_ns + CALLBACK_REST * took_ns);
	if (took_ns < COSTLY_NS || check->has_noted_cost)
		return;
	check->has_noted_cost = true;
	core_note(core, "The callback digest has delayed commands for %" PRIu64 " ms, so the next "
	    "comparison waits %" PRIu64 " s. To avoid this delay, compute the digest from a pinned "
	    "view of the state.",
	    took_ns / MS_NS, CALLBACK_REST * took_ns / SEC_NS);
}

void
core_on_digest_thread_end(struct core *core, uint64_t took_ns, uint64_t now_ns)
{
	struct check *check = &core->check;

	assert(check->is_pinned);
	check->is_pinned = false;
	if (check->state == CHECK_PINNED)
		check->state = CHECK_NONE;
	rest_extend(check, now_ns + THREAD_REST * took_ns);
}

bool
check_thread_is_overdue(const struct core *core)
{
	return core->check.is_pinned
	    && core->health.look_ns >= core->check.pinned_ns + SNAPSHOT_PATIENCE_NS;
}

/* --- the verdict --------------------------------------------------------------------------- */

bool
check_suspects_digest(const struct core *core)
{
	return core->is_unconfirmed && !core->check.has_matched;
}

void
check_fail(struct core *core, const char *what)
{
	core_fail(core, REPLICA_CAUSE_DIFFERS,
	    "The state of this replica differs from that of the others: %s. %s", what,
	    core->settings.durable ? "Move its directory away, and start it again."
	    : "Start it again.");
}

static void
state_keep(struct core *core)
{
	core_hold_for_backup(core, REPLICA_CAUSE_CONFLICT, "The digests have differed, and the "
	    "others may have copied a wrong state. Keep this replica, and run");
}

void
check_stop_follow(struct core *core)
{
	if (core->check.stop_serial == 0 || !durable_has(core, core->check.stop_serial)
	    || core->stopped)
		return;
	if (core->check.has_lost_vote)
		state_keep(core);
	else if (check_suspects_digest(core))
		core_fail(core, REPLICA_CAUSE_DIFFERS, "This replica has just copied the state, "
		    "but its digest differs from the majority. The digest probably changes with a "
		    "snapshot and restore, so fix the program. Another copy would differ too.");
	else
		check_fail(core, "the majority has another digest");
}

/* The store writes nothing after a stop, so the stop waits for it. */
static void
check_lose(struct core *core)
{
	if (core->check.stop_serial != 0)
		return;
	core->is_outvoted = true;
	core->check.stop_serial = ++core->disk.serial;
	requests_end(core, NEVER, true);
	check_stop_follow(core);
}

/* Only better logs count, so that two replicas cannot each rely on the state of the other. */
void
check_begin(struct core *core, const struct verdict *verdict, const struct hello *own)
{
	const struct voters *voters = &election_base(verdict)->electorate.set[NEW];
	uint32_t weight = 0;

	for (uint32_t i = 0; i < core->round.hello_count; i++) {
		const struct hello *hello = core->round.hello[i];

		if (hello->id != own->id && hello_follows(hello, verdict->source)
		    && hello_is_better(hello, own) && !hello_has(hello, HELLO_UNCONFIRMED))
			weight += voters_weight_of(voters, hello->id);
	}
	core->check.majority_is_ahead = 2 * weight > voters_total(voters);
	core->check.has_lost_vote |= hello_is_among(own, &core->electorate.set[NEW])
	    && !hello_is_among(own, voters);
	/* No check could confirm a program that has dropped its digest. */
	core->is_outvoted &= core->settings.digests;
	/* In a new history all replicas restore one snapshot. */
	core->check.disputed &= !verdict->founds;
	core->check.rest_is_untold = true;
}

/* A majority of confirmed voters includes a correct one.  A restore is the operator's decision. */
bool
check_admits_snapshot(struct core *core)
{
	if (!core->is_undecided || !core->settings.digests || core->origin != core->view.origin
	    || (core->check.majority_is_ahead && !core->check.has_lost_vote))
		return true;
	state_keep(core);
	return false;
}

/* An outvoted replica gives no snapshot, because the recipient would serve the wrong state.  The
 * exception is the first view of a history, for which a forced restart has chosen it. */
bool
check_allows_copy(const struct core *core)
{
	return !core->is_outvoted || (core->view.electorate.founding && core->gives_outvoted);
}

static bool
hash_has_majority(const struct voters *voters, uint64_t hash, bool with_copies)
{
	uint32_t weight = 0;

	for (const struct voter *v = voters->voter; v < voters->voter + voters->count; v++)
		if (v->hash == hash && (with_copies || !v->is_unconfirmed))
			weight += voter_weight(voters, v);
	return hash != 0 && 2 * weight > voters_total(voters);
}

static uint32_t
hash_count(const struct voters *voters, uint64_t hash)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < voters->count; i++)
		count += voters->voter[i].hash == hash;
	return count;
}

static bool
hash_is_opposed(const struct voters *voters, uint64_t hash)
{
	return hash_count(voters, hash) + hash_count(voters, 0) < voters->count;
}

static bool
hash_is_vouched_for(const struct voters *voters, uint64_t hash)
{
	for (const struct voter *v = voters->voter; v < voters->voter + voters->count; v++)
		if (v->hash == hash && !v->is_unconfirmed)
			return true;
	return false;
}

static bool
hash_is_awaited(const struct voters *voters)
{
	for (const struct voter *v = voters->voter; v < voters->voter + voters->count; v++)
		if (v->answered && v->hash == 0)
			return true;
	return false;
}

/* An absent voter, or a member without a vote, may have the other side of a dispute. */
static void
check_judge(struct core *core)
{
	const struct voters *voters = &core->view.electorate.set[NEW];
	const uint64_t own = core->check.hash;
	const bool all_agree = hash_count(voters, own) >= most(voters->count, core->member_count);

	core->check.has_matched |= hash_is_vouched_for(voters, own);
	if (all_agree || hash_has_majority(voters, own, false)) {
		core->disk.serial += core->is_unconfirmed || core->is_undecided
		    || core->is_outvoted;
		core->is_undecided = core->is_outvoted = core->check.has_lost_vote = false;
		core->is_unconfirmed = core->check.disputed = false;
		return;
	}
	for (uint32_t i = 0; i < voters->count; i++)
		if (hash_has_majority(voters, voters->voter[i].hash, false)) {
			check_lose(core);
			return;
		}
	if (!hash_is_opposed(voters, own))
		return;
	core->disk.serial += !core->is_undecided;
	core->is_undecided = true;
	/* The health check of a correct replica must not fail while its majority still computes. */
	core->check.disputed |= !hash_is_awaited(voters);
}

/* Only the end of a check shows that a hash will not come, or that the other side has left. */
static void
check_end(struct core *core)
{
	const struct voters *voters = &core->view.electorate.set[NEW];
	struct check *check = &core->check;

	if (check->hash == 0)
		return;
	if (!hash_is_opposed(voters, check->hash))
		check->disputed &= !hash_has_majority(voters, check->hash, true);
	else if (core->is_undecided)
		check->disputed = true;
}

/* --- messages ------------------------------------------------------------------------------ */

/* A program that lags finishes its check, and misses the next ones. */
static bool
check_can_begin(const struct core *core, uint64_t now_ns)
{
	const struct check *check = &core->check;

	return core->settings.digests && check->state == CHECK_NONE && !check->is_pinned
	    && now_ns >= check->rest_ns;
}

static void
opening_deliver(struct core *core, uint64_t now_ns)
{
	struct voters *voters = &core->view.electorate.set[NEW];
	struct check *check = &core->check;

	check->count++;
	check->next_ns = most(check->next_ns, now_ns + CHECK_PAUSE_NS);
	if (!core->view.synced || !check_can_begin(core, now_ns))
		return;
	check_end(core);
	check->state = CHECK_WANTED;
	check->number = check->count;
	check->index = core->log.end;
	check->hash = 0;
	for (uint32_t i = 0; i < voters->count; i++)
		voters->voter[i].hash = 0;
}

static void
digest_deliver(struct core *core, uint64_t sender, const struct wire_note *note, uint64_t now_ns)
{
	struct voter *voter = voters_find(&core->view.electorate.set[NEW], sender);

	core->check.next_ns = most(core->check.next_ns, now_ns + CHECK_PAUSE_NS);
	if (voter != nullptr) {
		voter->hash = note->value;
		voter->is_unconfirmed = note->kind == NOTE_COPY_DIGEST;
	}
	if (core->check.hash != 0)
		check_judge(core);
}

void
check_deliver(struct core *core, uint64_t sender, const struct wire_note *note, uint64_t now_ns)
{
	struct check *check = &core->check;
	const bool is_digest = note->kind == NOTE_DIGEST || note->kind == NOTE_COPY_DIGEST;

	if (note->kind == NOTE_CHECK && note->check == check->count + 1)
		opening_deliver(core, now_ns);
	else if (is_digest && note->check == check->number)
		digest_deliver(core, sender, note, now_ns);
	else if (note->kind == NOTE_REST)
		check->next_ns = most(check->next_ns, now_ns + least(note->value, REST_NS_MAX));
}

uint64_t
check_tick(const struct core *core, uint64_t now_ns)
{
	return core->settings.digests && core->check.next_ns > now_ns ? core->check.next_ns : NEVER;
}

/* An outvoted replica begins checks although it is not READY, because no READY one may be left. */
static bool
check_may_open(const struct core *core, uint64_t now_ns)
{
	return core->is_outvoted ? now_ns < core->ready_ns : core->status.state == REPLICA_READY;
}

/* Returns the kind 0 if no note is due.  The usual pause covers a short rest. */
static struct wire_note
note_take(struct core *core, uint64_t now_ns)
{
	struct check *check = &core->check;
	const uint64_t rest_ns = most(check->rest_ns, now_ns) - now_ns;
	const bool tells_rest = check->rest_is_untold && rest_ns > CHECK_PAUSE_NS / 2;

	check->rest_is_untold = false;
	if (tells_rest)
		return (struct wire_note) { NOTE_REST, .value = rest_ns + rest_ns / DRIFT_SHARE };
	if (check->state == CHECK_MADE) {
		check->state = CHECK_NONE;
		return (struct wire_note) { core->is_unconfirmed ? NOTE_COPY_DIGEST : NOTE_DIGEST,
		    check->number, check->hash };
	}
	if (now_ns >= check->next_ns && check_can_begin(core, now_ns)
	    && check_may_open(core, now_ns))
		return (struct wire_note) { NOTE_CHECK, check->count + 1, 0 };
	return (struct wire_note) {};
}

uint8_t *
check_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns)
{
	const struct wire_note note = note_take(core, now_ns);

	if (note.kind == 0)
		return nullptr;
	core->check.next_ns = most(core->check.next_ns, now_ns + CHECK_PAUSE_NS);
	head->type = WIRE_ACK;
	return wire_put(at, &note, sizeof note);
}

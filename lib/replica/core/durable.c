/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A replica with a directory syncs its state before it sends certain messages.  It stores
 * bounds for its promises, so that most rounds and all beats need none.
 */
#include "lib/replica/core/parts.h"

#define TERMS_AHEAD	1024

struct stored {				/* followed by a preface and a HELLO */
	uint64_t id, term_max;
	uint64_t lease_ns;		/* bounds all promises, for readers without HELLO_BOUNDS */
	uint64_t skipped;
};

static_assert(sizeof(struct stored) + sizeof(struct wire_preface) + sizeof(struct wire_hello)
    + REPLICA_COUNT_MAX * (sizeof(uint64_t) + 2 * sizeof(struct wire_voter))
    <= CORE_STATE_BYTES_MAX, "The state fits into its buffer.");
static_assert(sizeof(struct wire_annex) + WIRE_RUNS * sizeof(struct wire_run)
    + sizeof(uint64_t) <= CORE_STATE_BYTES_MAX, "So does its annex.");

size_t
core_state_write(const struct core *core, uint8_t *buffer)
{
	const struct promises *bounds = &core->disk.bounds;
	const struct stored stored = { core->settings.id, core->disk.term_max,
	    most(most(bounds->holder_ns, bounds->others_ns), core->lease.length_ns),
	    core->skipped };
	uint8_t *at = preface_write(core, wire_put(buffer, &stored, sizeof stored));

	return (size_t) (hello_store(core, at) - buffer);
}

size_t
core_annex_write(const struct core *core, uint8_t *buffer)
{
	const uint64_t seen_history = core->disk.seen_history;
	uint8_t *at = annex_write(core, buffer, 0);

	return (size_t) (wire_put(at, &seen_history, sizeof seen_history) - buffer);
}

/* An older library has not stored whom its promises were for.  A promise to the last process of
 * this replica has ended if that process released it, and otherwise binds this one too. */
static void
promises_load(struct core *core, const struct hello *hello, const struct stored *stored)
{
	const struct wire_hello *says = &hello->says;
	struct durability *disk = &core->disk;

	disk->owes = true;
	disk->may_have_led = !hello_has(hello, HELLO_BOUNDS) || !hello_has(hello, HELLO_RELEASES);
	if (!hello_has(hello, HELLO_BOUNDS))
		disk->bounds = (struct promises) { .others_ns = stored->lease_ns };
	else if (says->holder != stored->id)
		disk->bounds = (struct promises) { says->holder, says->holder_ns, says->others_ns };
	else if (disk->may_have_led)
		disk->bounds.others_ns = most(says->holder_ns, says->others_ns);
	else
		disk->bounds.others_ns = says->others_ns;
}

bool
durable_read(struct core *core, const struct stored_replica *from)
{
	struct reader state = from->state, annex = from->annex;
	struct hello hello = {};
	struct stored stored;
	uint64_t seen_history = 0;

	if (!wire_get(&state, &stored, sizeof stored) || !preface_read(&hello, &state)
	    || !annex_read(&hello, &annex)
	    || !hello_read(&hello, state) || stored.term_max > INT64_MAX
	    || stored.lease_ns > LEASE_MS_MAX * MS_NS || stored.skipped > from->log.base
	    || (hello.says.origin != 0) != (from->snapshot.data != nullptr))
		return false;
	/* Version 0.4.0 may have written a wire_suspect there, which is longer. */
	if (annex.left == sizeof seen_history)
		(void) wire_get(&annex, &seen_history, sizeof seen_history);
	core->disk.seen_history = (uint32_t) seen_history;
	core->settings.id = stored.id;
	core->promised = most(core->promised, stored.term_max);
	core->disk.term_max = stored.term_max;
	promises_load(core, &hello, &stored);
	core->origin = hello.says.origin;
	core->log_term = hello.says.log_term;
	core->start = (replica_start_t) hello.preface.start;
	core->witness |= hello_has(&hello, HELLO_WITNESS);
	core->knows_stored |= hello_has(&hello, HELLO_KNOWS_STORED);
	core->disk.is_copy = hello_has(&hello, HELLO_COPY);
	core->is_unconfirmed = hello_has(&hello, HELLO_UNCONFIRMED);
	core->is_undecided = hello_has(&hello, HELLO_UNDECIDED);
	core->is_outvoted = hello_has(&hello, HELLO_OUTVOTED);
	core->lineage = hello.lineage;
	lineage_end_at(&core->lineage, INT64_MAX, core->log_term);
	/* Only a failure tells for certain where the last program stood. */
	core->doubt = (hello.annex.health & HEALTH_FAILED) != 0 ? hello.annex.doubt : from->log.end;
	core->skipped = stored.skipped;
	core->restored = from->log.base;
	core->ready_index = NEVER;
	memcpy(core->skips, hello.preface.skips, sizeof core->skips);
	electorate_copy(&core->electorate, &hello.electorate);
	core->is_durable = core->electorate.durable_from != 0 && !core->electorate.founding
	    && core->electorate.set[OLD].count == 0;
	return true;
}

void
core_renew(struct core *core, uint64_t id)
{
	assert(core->member_count == 0);
	core->settings.id = id;
	core->disk.is_copy = core->origin != 0;
	core->disk.hello_serial = ++core->disk.serial;
}

void
core_reload(struct core *core, const struct core *loaded)
{
	assert(core->member_count == 0 && core->applying == 0);
	fetch_free(core);
	offer_forget(core);
	requests_end(core, 0, true);
	snapshot_drop(core, &core->restore);
	snapshot_drop(core, &core->backup);
	log_reset(&core->log, 0);
	core->requests.spared = 0;
	core->settings.id = loaded->settings.id;
	core->settings.log_bytes_max = loaded->settings.log_bytes_max;
	core->promised = most(core->promised, loaded->promised);
	core->is_durable = loaded->is_durable;
	core->ready_index = loaded->ready_index;
	core->disk = loaded->disk;
	memcpy(&core->origin, &loaded->origin,
	    offsetof(struct core, round) - offsetof(struct core, origin));
}

void
core_synced(struct core *core, uint64_t serial, uint64_t end, uint64_t now_ns)
{
	const uint64_t ack = durable_ack(core);

	assert(core->disk.synced_serial <= serial && serial <= core->disk.serial);
	core->disk.synced_serial = serial;
	core->disk.synced_end = end;
	node_history_follow(core);
	check_stop_follow(core);
	if (core->stopped || durable_ack(core) == ack)
		return;
	core->view.ack_ns = least(core->view.ack_ns,
	    ack <= core->view.awaited_end ? now_ns : now_ns + LATE_ACK_NS);
	view_commit(core);
}

bool
durable_has(const struct core *core, uint64_t serial)
{
	return !core->settings.durable || core->disk.synced_serial >= serial;
}

/* The log has only grown since the adoption, which `ack_serial` includes. */
uint64_t
durable_ack(const struct core *core)
{
	if (!core->view.synced || !durable_has(core, core->disk.ack_serial)
	    || (core->unmarked && core->electorate.founding))
		return 0;
	assert(core->disk.synced_end <= core->log.end);
	return 1 + (core->settings.durable ? core->disk.synced_end : core->log.end);
}

void
durable_promise(struct core *core)
{
	if (core->promised <= core->disk.term_max)
		return;
	core->disk.term_max = core->promised + TERMS_AHEAD;
	core->disk.hello_serial = ++core->disk.serial;
}

/* A bound grows before the next acknowledgement.  It shrinks by at least half, to save writes. */
static void
bound_follow(struct durability *disk, uint64_t *bound_ns, uint64_t left_ns)
{
	if (left_ns > *bound_ns)
		disk->ack_serial = ++disk->serial;
	else if (left_ns < *bound_ns && left_ns <= *bound_ns / 2)
		disk->serial++;
	else
		return;
	*bound_ns = left_ns;
}

/* Called when the promises to leaders have changed.  The holder changes only with the view, whose
 * adoption is stored before an echo counts. */
void
durable_lease(struct core *core, uint64_t now_ns)
{
	const struct promises left = promises_left(&core->lease, now_ns);
	const uint64_t next_ns = core->lease.is_idle ? 0 : core->lease.length_ns;
	struct promises *bounds = &core->disk.bounds;

	assert(!core->disk.owes);
	bounds->holder = left.holder;
	bound_follow(&core->disk, &bounds->holder_ns, most(left.holder_ns, next_ns));
	bound_follow(&core->disk, &bounds->others_ns, left.others_ns);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A replica describes itself in each round.  Its directory stores the same fields.
 */
#include "lib/replica/core/parts.h"
#include "lib/replica/core/suspect.h"

uint64_t
hello_traits(const struct core *core)
{
	return core->settings.version | TRAIT_MODERN | TRAIT_SUSPECTS
	    | (core->settings.durable ? TRAIT_DISK : 0) | (core->each_node ? TRAIT_BY_NODES : 0);
}

uint8_t *
preface_write(const struct core *core, uint8_t *at)
{
	const struct voters *voters = &core->electorate.set[NEW];
	struct wire_preface preface = { .kind = NOTE_PREFACE, .traits = hello_traits(core),
	    .start = core->start, .durable_from = core->electorate.durable_from,
	    .voter_count = voters->count };

	memcpy(preface.skips, core->skips, sizeof preface.skips);
	at = wire_put(at, &preface, sizeof preface);
	for (uint32_t i = 0; i < voters->count; i++)
		at = wire_put(at, &voters->voter[i].traits, sizeof(uint64_t));
	return at;
}

bool
preface_read(struct hello *hello, struct reader *body)
{
	struct wire_preface *preface = &hello->preface;

	if (!wire_get(body, preface, sizeof *preface) || preface->voter_count > REPLICA_COUNT_MAX)
		return false;
	if (preface->start > REPLICA_START_UNKNOWN)
		preface->start = REPLICA_START_NONE;
	hello->electorate.durable_from = preface->durable_from;
	for (uint32_t i = 0; i < preface->voter_count; i++)
		if (!wire_get(body, &hello->electorate.set[NEW].voter[i].traits, sizeof(uint64_t)))
			return false;
	return true;
}

uint8_t *
annex_write(const struct core *core, uint8_t *at, uint64_t now_ns)
{
	const uint64_t vouched = core->restart == RESTART_OWN ? core->vouched : 0;
	const uint64_t commit = most(core->commit, least(vouched, core->log.end));
	struct lineage lineage = core->lineage;

	lineage_end_at(&lineage, core->log.end, core->log_term);
	at = wire_put(at, &(struct wire_annex) { commit, skips_doubt(core),
	    health_flags(core), core->run_id + now_ns, lineage.restored, lineage.replaced,
	    lineage.met, lineage.count }, sizeof(struct wire_annex));
	return wire_put(at, lineage.run, lineage.count * sizeof *lineage.run);
}

bool
annex_read(struct hello *hello, struct reader *body)
{
	struct wire_annex *annex = &hello->annex;
	struct lineage *lineage = &hello->lineage;

	if (body->left == 0)
		return true;
	if (!wire_get(body, annex, sizeof *annex) || annex->run_count > WIRE_RUNS)
		return false;
	*lineage = (struct lineage) { .restored = annex->restored, .replaced = annex->replaced,
	    .met = annex->met, .count = (uint32_t) annex->run_count };
	return wire_get(body, lineage->run, lineage->count * sizeof *lineage->run);
}

uint8_t *
preface_note_write(const struct core *core, uint8_t *at, uint64_t now_ns)
{
	static const struct wire_suspect no_skip;
	const struct wire_former former = promises_former(&core->lease, now_ns);
	const bool has_skip = core->recorded_is_committed && suspect_waits(core);

	at = annex_write(core, preface_write(core, at), now_ns);
	if (has_skip || former.id != 0)
		at = wire_put(at, has_skip ? &core->recorded : &no_skip, sizeof no_skip);
	return former.id != 0 ? wire_put(at, &former, sizeof former) : at;
}

bool
preface_note_read(struct hello *hello, struct reader body)
{
	if (!preface_read(hello, &body) || !annex_read(hello, &body))
		return false;
	(void) wire_get(&body, &hello->recorded, sizeof hello->recorded);
	(void) wire_get(&body, &hello->former, sizeof hello->former);
	return most(hello->former.left_ns, hello->former.unnamed_ns) <= LEASE_MS_MAX * MS_NS;
}

void
hello_own(const struct core *core, struct hello *hello)
{
	*hello = (struct hello) { .id = core->settings.id, .preface.start = core->start,
	    .says = { .origin = core->origin, .log_term = core->log_term, .length = core->log.end },
	    .annex.commit = core->commit, .lineage = core->lineage,
	    .electorate.founding = core->electorate.founding };
	lineage_end_at(&hello->lineage, core->log.end, core->log_term);
}

/* A replica that misses a directory omits HELLO_WHOLE, because that may have another history. */
static uint64_t
start_flags(const struct core *core)
{
	const bool may_be_lost = core->witness || (core->unsure && core->overflows);
	const bool awaits = core->knows_stored || (core->settings.waits_if_lost && may_be_lost);
	/* A first start must not overtake the restart, because it may take another state. */
	const uint64_t whole = core->whole && !restart_is_suspended(core) ? HELLO_WHOLE : 0u;

	if (core->origin != 0)
		return whole;
	if (core->disk.damaged)
		return HELLO_DAMAGED;
	if (!awaits)
		return whole;
	return core->knows_stored || core->settings.durable ? HELLO_AWAITS : HELLO_AWAITS | whole;
}

static uint64_t
hello_flags(const struct core *core)
{
	const bool restarts = core->restart != RESTART_NONE && !restart_is_suspended(core);
	const bool is_restoring = core->restoring != RESTORE_NONE
	    || !durable_has(core, core->disk.state_serial);

	return HELLO_PROTOCOL | HELLO_GUARDS | start_flags(core) | (restarts ? HELLO_RESTART : 0u)
	    | (restarts && core->restart_is_forced ? HELLO_FORCED : 0u)
	    | (restarts && core->restart == RESTART_OWN && core->origin != 0 ? HELLO_CHOSEN : 0u)
	    | (core->disk.is_copy ? HELLO_COPY : 0u)
	    | (core->disk.is_stand_in ? HELLO_STAND_IN : 0u)
	    | (core->is_unconfirmed ? HELLO_UNCONFIRMED : 0u)
	    | (core->is_undecided ? HELLO_UNDECIDED : 0u)
	    | (core->is_outvoted ? HELLO_OUTVOTED : 0u)
	    | (core->is_rival ? HELLO_RIVAL : 0u)
	    | (core->each_node ? HELLO_EACH_NODE : 0u)
	    | (core->electorate.founding ? HELLO_FOUNDING : 0u)
	    | (core->close.state != CLOSE_NONE ? HELLO_CLOSING : 0u)
	    | (close_is_leaving(core) ? HELLO_LEAVING : 0u)
	    | (lease_is_declined(core) ? HELLO_DECLINES : 0u)
	    | (is_restoring ? HELLO_RESTORING : 0u)
	    | (state_is_replaced(core) ? HELLO_OUTDATED | HELLO_RESTORING : 0u)
	    | (core->failed != 0 ? HELLO_FAILED : 0u)
	    | (core->witness ? HELLO_WITNESS : 0u)
	    | (core->knows_stored && core->origin == 0 ? HELLO_KNOWS_STORED : 0u)
	    | (core->unsure ? 0u : HELLO_SURE)
	    | (core->backup.data != nullptr ? HELLO_REPLACES : 0u);
}

static uint8_t *
hello_put(const struct core *core, uint8_t *at, struct promises promises, uint64_t flags)
{
	const struct voters *set = core->electorate.set;
	const struct wire_hello says = {
		.origin = core->origin, .log_term = core->log_term, .length = core->log.end,
		.count = core->count,
		.flags = hello_flags(core) | flags,
		.holder = promises.holder,
		.holder_ns = promises.holder_ns,
		.others_ns = promises.others_ns,
		.size = { set[NEW].size, set[OLD].size },
		.voter_count = { set[NEW].count, set[OLD].count },
	};

	at = wire_put(at, &says, sizeof says);
	for (int k = NEW; k <= OLD; k++) {
		struct voters masked;

		voters_copy(&masked, &set[k]);
		voters_mask(&masked, true);
		assert(masked.count == set[k].count);
		for (uint32_t i = 0; i < masked.count; i++) {
			const struct voter *voter = &masked.voter[i];
			const struct wire_voter wire = { voter->id, voter->nodeid };

			at = wire_put(at, &wire, sizeof wire);
		}
	}
	return at;
}

uint8_t *
hello_write(const struct core *core, uint8_t *at, uint64_t now_ns)
{
	const bool releases = core->lease.given_ns <= now_ns && !core->disk.may_have_led;

	return hello_put(core, at, promises_left(&core->lease, now_ns),
	    releases ? HELLO_RELEASES : 0u);
}

uint8_t *
hello_store(const struct core *core, uint8_t *at)
{
	return hello_put(core, at, core->disk.bounds,
	    HELLO_BOUNDS | (lease_has_ended(core) ? HELLO_RELEASES : 0u));
}

bool
hello_read(struct hello *hello, struct reader body)
{
	struct wire_hello *says = &hello->says;

	if (!wire_get(&body, says, sizeof *says) || says->count > REPLICA_COUNT_MAX
	    || says->length > INT64_MAX
	    || most(says->holder_ns, says->others_ns) > LEASE_MS_MAX * MS_NS)
		return false;
	lineage_end_at(&hello->lineage, says->length, says->log_term);
	hello->electorate.founding = (says->flags & HELLO_FOUNDING) != 0;
	for (int set = NEW; set <= OLD; set++) {
		struct voters *voters = &hello->electorate.set[set];
		struct wire_voter voter;

		if (most(says->size[set], says->voter_count[set]) > REPLICA_COUNT_MAX)
			return false;
		voters->size = (uint32_t) says->size[set];
		for (voters->count = 0; voters->count < says->voter_count[set]; voters->count++) {
			if (!wire_get(&body, &voter, sizeof voter))
				return false;
			voters->voter[voters->count].id = voter.id;
			voters->voter[voters->count].nodeid = voter.nodeid;
		}
		voters_mask(voters, false);
	}
	return body.left == 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks that no acknowledged request is lost.  Each loss needs a cause of its own: a mistake that
 * has left a majority without the request, or an order that discards it.  The requests that remain
 * must be linearizable.  README.md lists the exemptions.
 */
#include "test/replica/mistakes.h"

#define LEDGER_MAX	(1u << 17)
#define CENSUSES_MAX	1024
#define ORDERS_MAX	4096

/* The acknowledged requests that are not lost, in the order of their ends.  Their states all
 * precede that of `newest`. */
static struct acknowledgement {
	struct fact fact;
	uint64_t origin;
	uint64_t replaced;		/* by the restore that began this history; 0: none did */
	bool is_ordered;		/* a restart or restore began it */
} ledger[LEDGER_MAX], newest;
static struct fact refusals[LEDGER_MAX];	/* the requests that have ended as not applied */
static size_t ledger_count, refusal_count;

/* What the running replicas had when one of them started.  A changed directory has no effect before
 * that moment, and a replica that does not run has no vote. */
static struct census {
	uint64_t at_ns;
	uint32_t count;
	bool is_marked;			/* a daemon has noted that there was a state */
	bool has_own_cluster;		/* a directory is set back to a smaller cluster */
	struct holding {
		struct object state;
		uint64_t origin;
		bool was_set_back;
	} holding[PROCESSES_FEW];
} censuses[CENSUSES_MAX];
static size_t census_count;

/* A round in which a replica has answered with an order of the operator. */
static struct order {
	uint64_t origin;		/* of the history that the round begins, if it does */
	uint64_t at_ns;
	bool has_begun;
	unsigned int naming;		/* a bit for each process that has named a state */
	struct object state[PROCESSES_FEW];	/* that one, or else the state of the replica */
} orders[ORDERS_MAX];
static size_t ordered_count;

/* The histories that a mistake has brought into the cluster. */
static struct set imported;
/* The last history in which each node has acknowledged a request, and the earlier ones. */
static uint64_t last_served[PROCESSES_MAX];
static struct set served;

/* --- causes -------------------------------------------------------------------------------- */

static bool
is_majority(uint32_t count)
{
	return 2 * count > run.count;
}

static bool
is_own_cluster(const struct process *p)
{
	return set_has(&imported, p->core.origin)
	    && !is_majority(p->core.electorate.set[NEW].size);
}

void
losses_start(const struct process *p)
{
	struct census *census = &censuses[census_count++];
	const bool is_replaced = (episode.replaced >> p->node & 1) != 0;

	assert(census_count < CENSUSES_MAX);
	if (is_replaced && p->core.origin != 0)
		set_add(&imported, p->core.origin);
	episode.replaced &= ~(1u << p->node);
	*census = (struct census) { .at_ns = run.now_ns };
	EACH(q) {
		const bool was_set_back = (episode.set_back >> q->node & 1) != 0;

		census->is_marked |= run.node_is_marked[q->node];
		if (!q->alive)
			continue;
		census->holding[census->count++] = (struct holding) { log_state(q), q->core.origin,
		    was_set_back };
		census->has_own_cluster |= was_set_back && is_own_cluster(q);
	}
}

/* The daemon of a new machine knows no history. */
void
losses_reinstall(const struct process *p)
{
	last_served[p->node] = 0;
}

static struct order *
order_find(uint64_t origin)
{
	for (size_t i = ordered_count; i > 0; i--)
		if (orders[i - 1].origin == origin)
			return &orders[i - 1];
	return nullptr;
}

/* The origin of a history is made of the round that begins it. */
static uint64_t
round_origin(const struct round *round)
{
	return (round->opener ^ round->term << 1) | 1;
}

static void
round_observe(const struct process *p)
{
	const struct core *core = &p->core;
	const uint64_t origin = round_origin(&core->round);
	const bool restores = core->backup.data != nullptr;
	struct order *order = order_find(origin);

	if (order == nullptr && !restores && !core->restart)
		return;
	if (order == nullptr) {
		assert(ordered_count < ORDERS_MAX);
		order = &orders[ordered_count++];
		*order = (struct order) { .origin = origin };
	}
	order->at_ns = run.now_ns;
	if (restores || core->restart == RESTART_OWN) {
		order->naming |= 1u << p->node;
		order->state[p->node] = log_state(p);
	}
	if (restores)
		memcpy(&order->state[p->node], core->backup.data, sizeof(struct object));
	EACH(q) {
		const bool answers = q->alive && q->core.round.open
		    && round_origin(&q->core.round) == origin;

		if (answers && (order->naming >> q->node & 1) == 0)
			order->state[q->node] = log_state(q);
	}
}

/* A restart that finds an elected log begins no history.  It takes effect when it lets in a replica
 * whose node has had another history. */
static void
admission_observe(const struct process *p)
{
	const struct core *core = &p->core;
	const uint32_t recorded = run.node_history[p->node];
	struct order *order = order_find(round_origin(&core->round));
	const bool is_admitted = core->view.active && !core->view.synced
	    && core->node_history != recorded;

	if (order != nullptr && is_admitted)
		order->has_begun = true;
}

void
losses_observe(const struct process *p)
{
	const struct core *core = &p->core;
	struct order *order;

	if (p->alone && core->origin != 0)
		set_add(&imported, core->origin);
	if (p->alone)
		last_served[p->node] = 0;
	if (!episode.is_ordered)
		return;
	if (core->round.open)
		round_observe(p);
	admission_observe(p);
	order = order_find(core->origin);
	if (order != nullptr && !p->alone)
		order->has_begun = true;
}

/* --- exemptions ---------------------------------------------------------------------------- */

static bool
is_older(uint64_t origin, uint64_t than)
{
	for (size_t i = 0; i < served.count && served.origin[i] != than; i++)
		if (served.origin[i] == origin)
			return true;
	return false;
}

/* Old directories have undone an order, although each majority has a node that knows of it. */
static bool
undoes_order(const struct acknowledgement *lost, const struct acknowledgement *heir)
{
	uint32_t knowing_count = 0;

	EACH(p)
		knowing_count += last_served[p->node] == lost->origin;
	return lost->is_ordered && is_older(heir->origin, lost->origin)
	    && is_majority(knowing_count);
}

/* `heir` has been acknowledged without `lost`. */
static bool
census_explains(const struct census *census, const struct acknowledgement *lost,
    const struct acknowledgement *heir)
{
	const bool is_imported = set_has(&imported, heir->origin)
	    || set_has(&imported, heir->replaced);
	uint32_t lacking_count = 0, empty_count = 0, foreign_count = 0;
	bool has_forgotten = false;

	for (uint32_t i = 0; i < census->count; i++) {
		const struct holding *holding = &census->holding[i];

		if (precedes(lost->fact.object, holding->state))
			continue;
		empty_count += holding->origin == 0;
		foreign_count += holding->origin != lost->origin;
		lacking_count += holding->origin == heir->origin || holding->was_set_back
		    || (holding->origin == 0 && census->has_own_cluster);
		has_forgotten |= holding->was_set_back;
	}
	if (undoes_order(lost, heir))
		return false;
	/* A directory that is set back still votes.  Together with those that have never got the
	 * request, such directories are a majority, and that can go on without the others.
	 * The directory of a smaller cluster can admit the empty replicas, so they vote too. */
	if (has_forgotten && is_majority(lacking_count))
		return EXCUSED("a majority has forgotten the request, or has never got it");
	if (heir->origin == lost->origin)
		return false;
	/* No replica has a state, and the programs have turned wait_if_lost off. */
	if (empty_count == run.count && !run.waits_if_lost)
		return EXCUSED("all replicas have started empty");
	if (empty_count == run.count && !census->is_marked)
		return EXCUSED("all machines have been installed anew");
	/* A history from elsewhere can admit the empty replicas, and then has the majority. */
	if (is_imported && is_majority(foreign_count))
		return EXCUSED("a majority is empty, or has brought another history");
	return false;
}

/* Whether a majority has this history only because a directory was set back to it. */
static bool
census_revives(const struct census *census, uint64_t origin)
{
	uint32_t count = 0;
	bool has_forgotten = false;

	for (uint32_t i = 0; i < census->count; i++) {
		if (census->holding[i].origin != origin)
			continue;
		count++;
		has_forgotten |= census->holding[i].was_set_back;
	}
	return has_forgotten && is_majority(count);
}

static bool
order_explains(const struct order *order, struct object lost)
{
	bool is_present = false;

	EACH(p) {
		const bool has_it = precedes(lost, order->state[p->node]);

		if ((order->naming >> p->node & 1) != 0 && !has_it)
			return EXCUSED("the operator has named a state without the request");
		is_present |= has_it;
	}
	return !is_present && EXCUSED("no replica of a restart has the request");
}

/* A census or an order explains only the loss of requests that had begun before it. */
static bool
loss_is_excused(const struct acknowledgement *lost, const struct acknowledgement *heir)
{
	const uint64_t begin_ns = lost->fact.command.begin_ns;
	const bool is_skipped = episode.skipped != 0 && episode.dropped.place != 0
	    && precedes(episode.dropped, lost->fact.object)
	    && !precedes(episode.dropped, heir->fact.object);

	if (is_skipped)
		return EXCUSED("the state of the request has the command of a recorded skip");
	for (size_t i = census_count; i > 0 && censuses[i - 1].at_ns >= begin_ns; i--)
		if (census_explains(&censuses[i - 1], lost, heir))
			return true;
	if (lost->origin == heir->origin)
		return false;
	for (size_t i = 0; i < ordered_count; i++) {
		const struct order *order = &orders[i];

		if (order->has_begun && order->at_ns >= begin_ns
		    && order_explains(order, lost->fact.object))
			return true;
	}
	/* The voters have forgotten a restore, and have gone on with the history that it discards.
	 * The restore takes effect again when they meet a replica that knows it. */
	for (size_t i = 0; i < census_count && heir->replaced == lost->origin; i++)
		if (census_revives(&censuses[i], lost->origin))
			return EXCUSED("a majority has forgotten a restore");
	return false;
}

/* --- checks -------------------------------------------------------------------------------- */

/* `heir` has the first `shared` commands of the ledger.  If it has no others, it contradicts only
 * the requests that had ended before it began. */
static bool
is_lost(const struct acknowledgement *earlier, const struct acknowledgement *heir, uint64_t shared)
{
	if (earlier->fact.object.place <= shared)
		return false;
	return heir->fact.object.place > shared
	    || earlier->fact.end_ns < heir->fact.command.begin_ns;
}

/* Takes the requests that `heir` contradicts out of the ledger.  False: one has no cause. */
static bool
ledger_cut(const struct acknowledgement *heir)
{
	const uint64_t shared = shared_length(newest.fact.object, heir->fact.object);
	size_t first = ledger_count, kept;

	for (size_t i = ledger_count; i > 0; i--) {
		if (!is_lost(&ledger[i - 1], heir, shared))
			continue;
		if (!loss_is_excused(&ledger[i - 1], heir))
			return false;
		first = i - 1;
	}
	if (first == ledger_count)
		return true;
	for (size_t i = kept = first; i < ledger_count; i++)
		if (!is_lost(&ledger[i], heir, shared))
			ledger[kept++] = ledger[i];
	ledger_count = kept;
	newest = (struct acknowledgement) {};
	for (size_t i = 0; i < ledger_count; i++)
		if (ledger[i].fact.object.place >= newest.fact.object.place)
			newest = ledger[i];
	return true;
}

/* False: a request would be lost without a cause, and the ledger is unchanged. */
static bool
ledger_accept(const struct acknowledgement *next)
{
	const bool goes_on = precedes(newest.fact.object, next->fact.object);

	/* A slow program may report a request of the history that has lost. */
	if (!goes_on && !ledger_cut(next))
		return !precedes(next->fact.object, newest.fact.object)
		    && loss_is_excused(next, &newest);
	assert(ledger_count < LEDGER_MAX);
	ledger[ledger_count++] = *next;
	if (next->fact.object.place >= newest.fact.object.place)
		newest = *next;
	return true;
}

static void
ledger_add(const struct core *core, const struct fact *fact)
{
	const struct acknowledgement *next = &(struct acknowledgement) { *fact, core->origin,
	    core->lineage.restored != 0 ? core->lineage.replaced : 0,
	    core->start == REPLICA_START_OPERATOR };

	CHECKED("an acknowledged request stays");
	if (!ledger_accept(next))
		run.failure = "loss: an acknowledged command is gone";
	set_add(&served, core->origin);
}

void
losses_outcome(const struct process *p, const struct fact *fact)
{
	if (fact->kind == FACT_UNKNOWN)
		return;
	if (fact->kind == FACT_NOT_APPLIED) {
		assert(refusal_count < LEDGER_MAX);
		refusals[refusal_count++] = *fact;
		return;
	}
	if (is_own_cluster(p) && EXCUSED("a newcomer is a cluster of its own"))
		return;
	/* The replica has caught up, so its mistake is over. */
	episode.set_back &= ~(1u << p->node);
	ledger_add(&p->core, fact);
	last_served[p->node] = p->core.origin;
}

void
losses_episode_begin(const struct process *p)
{
	const struct fact agreed = { FACT_READ, .end_ns = run.now_ns, .object = p->object };

	if (run.failure == nullptr)
		ledger_add(&p->core, &agreed);
	census_count = ordered_count = imported.count = 0;
}

const char *
losses_history_check(void)
{
	static struct fact history[3 * LEDGER_MAX];
	size_t count = path_write(history, newest.fact.object);

	for (size_t i = 0; i < ledger_count; i++)
		history[count++] = ledger[i].fact;
	memcpy(history + count, refusals, refusal_count * sizeof *refusals);
	CHECKED("the requests that are not lost are linearizable");
	return history_check(history, count + refusal_count);
}

void
losses_reset(void)
{
	ledger_count = refusal_count = census_count = 0;
	ordered_count = imported.count = served.count = 0;
	memset(last_served, 0, sizeof last_served);
	newest = (struct acknowledgement) {};
}

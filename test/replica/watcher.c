/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks replicas whose histories may part.  It keeps the tree of all states that programs have
 * had, and knows nothing of the protocol's own comparison.
 */
#include "test/replica/mistakes.h"

#define NODES_MAX	(1u << 16)
#define SET_MAX		256

struct episode episode;
uint64_t hold_count;

static struct node {
	uint64_t generation, hash, parent;
	bool was_applied, is_backup;
} nodes[NODES_MAX];
static uint64_t generation, node_count;

static struct set {
	size_t count;
	uint64_t origin[SET_MAX];
} serving, dropped;			/* the histories that have acknowledged, or met a restore */

static struct knowledge {		/* the latest state that a process knows to be committed */
	struct object state;
	uint64_t origin;
} known[PROCESSES_MAX];

static bool
set_has(const struct set *set, uint64_t origin)
{
	for (size_t i = 0; i < set->count; i++)
		if (set->origin[i] == origin)
			return true;
	return false;
}

static void
set_add(struct set *set, uint64_t origin)
{
	assert(set->count < SET_MAX);
	if (!set_has(set, origin))
		set->origin[set->count++] = origin;
}

static struct node *
node_of(uint64_t hash)
{
	struct node *node = &nodes[(hash >> 32) % NODES_MAX];

	while (node->generation == generation && node->hash != hash)
		node = &nodes[(size_t) (node - nodes + 1) % NODES_MAX];
	if (node->generation != generation) {
		node_count++;
		assert(node_count < NODES_MAX);
		*node = (struct node) { .generation = generation, .hash = hash };
	}
	return node;
}

static bool
precedes(struct object early, struct object late)
{
	for (; late.place > early.place; late.place--)
		late.hash = node_of(late.hash)->parent;
	return late.hash == early.hash;
}

static bool
are_related(struct object a, struct object b)
{
	return precedes(a, b) || precedes(b, a);
}

static struct object
state_after(struct object state, const void *command)
{
	const uint64_t parent = state.hash;

	object_apply(&state, ((const struct command *) command)->id);
	node_of(state.hash)->parent = parent;
	return state;
}

static struct object states[PROCESSES_MAX];	/* before the last job */

static void
on_start(struct process *p)
{
	const struct core *core = &p->core;
	struct object state = { 0 };

	states[p->node] = state;
	if (core->restore.data != NULL)
		memcpy(&state, core->restore.data, sizeof state);
	for (uint64_t i = core->log.base; i < core->commit; i++)
		if (log_at(&core->log, i)->head.len != WIRE_BARRIER)
			state = state_after(state, log_at(&core->log, i)->data);
	known[p->node] = (struct knowledge) { state, core->origin };
}

/* Only a restore may take a state away.  One that is undone takes only the backup away. */
static void
change_check(const struct process *p)
{
	struct knowledge *own = &known[p->node];
	const bool replaced = p->job.kind == JOB_RESTORE && p->core.origin != own->origin
	    && (set_has(&dropped, own->origin)
	    || (node_of(own->state.hash)->is_backup && !set_has(&serving, own->origin)));

	if (!replaced && precedes(p->object, own->state))
		return;
	if (!replaced && !precedes(own->state, p->object))
		trace(p, run.failure = "silence: a replica has lost committed commands without an "
		    "order");
	*own = (struct knowledge) { p->object, p->core.origin };
}

static void
acknowledgement_check(const struct process *p)
{
	const struct core *core = &p->core;

	EACH(q)
		if (q->alive && core->view.synced && q->core.view.synced && !q->core.restoring
		    && !core->restoring && q->core.round.term == core->round.term
		    && q->core.round.opener == core->round.opener
		    && !are_related(p->object, q->object))
			run.failure = "fork: replicas that serve together have different states";
	set_add(&serving, core->origin);
	if (p->alone)
		return;
	episode.begins_empty |= core->start == REPLICA_START_LOST && !run.waits_if_lost
	    && core->origin != episode.origin;
	if (precedes(episode.acknowledged, p->object))
		episode.acknowledged = p->object;
	else if (!precedes(p->object, episode.acknowledged) && !episode.forgets
	    && !episode.has_outsider && !episode.is_ordered && !episode.begins_empty)
		run.failure = "loss: an acknowledged command is gone";
}

static void
on_job(struct process *p, bool works)
{
	const struct job *job = &p->job;
	const bool applies = job->kind == JOB_APPLY && job->data != NULL;

	if (applies)
		node_of(state_after(states[p->node], job->data).hash)->was_applied |= works;
	states[p->node] = p->object;
	if (applies || job->kind == JOB_RESTORE)
		change_check(p);
	if (job->requested && job->outcome == REPLICA_APPLIED && works)
		acknowledgement_check(p);
}

bool
is_held(const struct process *p)
{
	return p->alive && NEW_OR_RELEASED(p->core.holds, false);
}

/* An empty state is no loss, and a restart can keep all of another one. */
static void
stop_check(const struct process *p)
{
	const struct core *core = &p->core;

	if (core->status.cause == REPLICA_CAUSE_DIFFERS) {
		if (skip_count == 0 || strstr(core->status.reason, "skipped") == NULL)
			run.failure = "fork: a replica differs";
	} else if (core->origin == episode.origin && !episode.forgets && !episode.is_ordered
	    && !p->disk.is_covered
	    && 2 * (uint32_t) __builtin_popcount(episode.outsiders) <= run.count) {
		run.failure = "majority: a history with a majority has yielded to one without";
	} else if (!is_held(p) && known[p->node].state.place > 0 && !episode.is_ordered
	    && !episode.forgets) {
		run.failure = "advice: a replica with commands of its own does not keep them";
	}
}

static bool
on_observe(struct process *p)
{
	const struct core *core = &p->core;

	p->is_marked |= core->origin != 0;
	if (core->origin != 0 && core->origin != episode.origin)
		episode.outsiders |= 1u << p->node;
	EACH(q)
		if (q->alive && q->ring == p->ring && core->backup.data != NULL) {
			set_add(&dropped, q->core.origin);
			set_add(&dropped, known[q->node].origin);
		}
	if (!core->stopped)
		return true;
	if (p->joined) {
		trace(p, core->status.reason);
		stop_check(p);
		hold_count += is_held(p);
	}
	if (strstr(core->status.reason, "Move its directory away") != NULL)
		episode.advised |= 1u << p->node;
	if (!is_held(p) || closes(p))
		process_end(p);
	else if (p->joined)
		group_leave(p);
	return false;
}

const struct watcher watcher = { on_start, on_job, on_observe };

void
watcher_reset(void)
{
	generation++;
	node_count = serving.count = dropped.count = 0;
	episode = (struct episode) { 0 };
}

void
episode_begin(const struct process *p)
{
	episode = (struct episode) { .origin = p->core.origin, .acknowledged = p->object };
}

bool
backup_is_whole(const struct process *p, struct object saved)
{
	return precedes(known[p->node].state, saved);
}

void
backup_note(struct object saved)
{
	node_of(saved.hash)->is_backup = true;
}

bool
was_applied(struct object state)
{
	return node_of(state.hash)->was_applied;
}

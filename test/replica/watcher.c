/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks replicas whose histories may part.  It keeps the tree of all states that programs have
 * had, and knows nothing of the protocol's own comparison.
 */
#include "lib/replica/disk/suspect_files.h"
#include "test/replica/mistakes.h"

#define NODES_MAX	(1u << 16)

struct episode episode;
uint64_t hold_count;

static struct node {
	uint64_t generation, hash, parent;
	struct command command;		/* the last one */
	bool was_applied, is_backup;
} nodes[NODES_MAX];
static uint64_t generation, node_count;

static struct set serving, dropped;	/* the histories that have acknowledged, or met a restore */

static struct knowledge {		/* the latest state that a process knows to be committed */
	struct object state;
	uint64_t origin;
	bool is_founding;		/* its directory does not know that the history has begun */
} known[PROCESSES_MAX];

bool
set_has(const struct set *set, uint64_t origin)
{
	for (size_t i = 0; i < set->count; i++)
		if (set->origin[i] == origin)
			return true;
	return false;
}

void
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

bool
precedes(struct object early, struct object late)
{
	for (; late.place > early.place; late.place--)
		late.hash = node_of(late.hash)->parent;
	return late.hash == early.hash;
}

uint64_t
shared_length(struct object a, struct object b)
{
	while (a.hash != b.hash) {
		struct object *longer = a.place > b.place ? &a : &b;

		*longer = (struct object) { longer->place - 1, node_of(longer->hash)->parent };
	}
	return a.place;
}

size_t
path_write(struct fact *path, struct object state)
{
	const size_t count = (size_t) state.place;

	for (; state.place > 0; state.place--) {
		const struct node *node = node_of(state.hash);

		*path++ = (struct fact) { FACT_APPLY, node->command, .object = state };
		state.hash = node->parent;
	}
	return count;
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
	struct node *node;

	object_apply(&state, ((const struct command *) command)->id);
	node = node_of(state.hash);
	node->parent = parent;
	node->command = *(const struct command *) command;
	return state;
}

static struct object
entries_apply(struct object state, const struct log *log, uint64_t first, uint64_t end)
{
	for (uint64_t i = first; i < end; i++)
		if (log_at(log, i)->head.len != WIRE_BARRIER)
			state = state_after(state, log_at(log, i)->data);
	return state;
}

/* A command that has failed has made its change. */
struct object
log_state(const struct process *p)
{
	const struct core *core = &p->core;
	struct object state = p->object;

	if (core->restore.data != nullptr)
		memcpy(&state, core->restore.data, sizeof state);
	return entries_apply(state, &core->log, most(core->applied, core->failed), core->log.end);
}

static struct object states[PROCESSES_MAX];	/* before the last job */

static void
on_start(struct process *p)
{
	const struct core *core = &p->core;
	struct object state = {};

	states[p - processes] = state;
	if (core->restore.data != nullptr)
		memcpy(&state, core->restore.data, sizeof state);
	state = entries_apply(state, &core->log, core->log.base, core->commit);
	known[p - processes] = (struct knowledge) { state, core->origin,
	    core->electorate.founding };
	losses_start(p);
}

struct filed {
	bool is_sound;
	struct object committed, logged;
};

/* Reads a file as corosync-replicatool does. */
static struct filed
file_read(struct process *p, const char *file)
{
	static struct store store;
	static struct core core;
	char name[REPLICA_NAME_MAX + 1];
	struct filed filed = {};
	bool is_damaged;

	core_init(&core, &p->core.settings);
	if (store_salvage(&store, &p->disk.files, file, name, &core, &is_damaged) == 0
	    && !is_damaged && core.origin != 0) {
		suspects_load(&p->disk.files, &core);
		filed.is_sound = true;
		memcpy(&filed.committed, core.restore.data, sizeof filed.committed);
		filed.committed = entries_apply(filed.committed, &core.log, core.log.base,
		    core.commit);
		filed.logged = entries_apply(filed.committed, &core.log, core.commit, core.log.end);
	}
	core_free(&core);
	return filed;
}

bool
directory_has(struct process *p, struct object state)
{
	for (unsigned int number = 0; number <= STORE_KEPT_MAX; number++) {
		const char *file = number > 0 ? kept_name(number) : STORE_FILE;
		const struct filed filed = file_read(p, file);

		if (filed.is_sound && precedes(state, filed.logged))
			return true;
	}
	return false;
}

/* No exemption applies, so neither an order nor a mistake excuses such a loss. */
static void
on_write(struct process *p)
{
	const bool replaces = p->store.work.publishes && !p->store.work.is_optional
	    && !p->is_released;
	const struct filed before = replaces ? file_read(p, STORE_FILE) : (struct filed) {};

	store_write(&p->store);
	if (!before.is_sound)
		return;
	CHECKED("a stored state is replaced only by a descendant, or else is kept");
	if (!directory_has(p, before.committed))
		trace(p, run.failure = "discard: a stored state is replaced without a copy");
}

/* The lineages could not show the conflict.  on_write() checks that the state stays on disk. */
static bool
is_set_aside(struct process *p, const struct knowledge *own)
{
	return p->job.kind == JOB_RESTORE && p->on_disk && !p->is_released
	    && p->core.fetch.unproven && p->core.origin == own->origin
	    && directory_has(p, own->state);
}

/* Only a restore may take a state away.  One that is undone takes only the backup away. */
static bool
may_be_replaced(const struct knowledge *own)
{
	const bool is_backup = node_of(own->state.hash)->is_backup;
	const bool may_be_undone = !set_has(&serving, own->origin) || own->is_founding;

	return set_has(&dropped, own->origin) || (is_backup && may_be_undone);
}

static void
change_check(struct process *p)
{
	struct knowledge *own = &known[p - processes];
	const bool replaced = p->job.kind == JOB_RESTORE && p->core.origin != own->origin
	    && may_be_replaced(own);

	CHECKED("a replica keeps the commands that it knows to be committed");
	if (!replaced && precedes(p->object, own->state))
		return;
	if (!precedes(own->state, p->object) && !is_set_aside(p, own)
	    && !(replaced && EXCUSED("a restore replaces the state")))
		trace(p, run.failure = "silence: a replica has lost committed commands without an "
		    "order");
	*own = (struct knowledge) { p->object, p->core.origin, false };
}

static void
acknowledgement_check(const struct process *p)
{
	const struct core *core = &p->core;

	CHECKED("replicas that serve together have one history");
	EACH(q)
		if (q->alive && core->view.synced && q->core.view.synced && !q->core.restoring
		    && !core->restoring && q->core.round.term == core->round.term
		    && q->core.round.opener == core->round.opener
		    && !are_related(p->object, q->object))
			run.failure = "fork: replicas that serve together have different states";
	set_add(&serving, core->origin);
	if (!p->alone && precedes(episode.acknowledged, p->object))
		episode.acknowledged = p->object;
}

static void
on_outcome(struct process *p, const struct fact *fact)
{
	if (fact->kind == FACT_WRITE || fact->kind == FACT_READ)
		acknowledgement_check(p);
	losses_outcome(p, fact);
}

static void
on_job(struct process *p, bool works)
{
	const struct job *job = &p->job;
	const bool applies = job->kind == JOB_APPLY && job->data != nullptr;

	if (applies)
		node_of(state_after(states[p - processes], job->data).hash)->was_applied |= works;
	states[p - processes] = p->object;
	if (applies || job->kind == JOB_RESTORE)
		change_check(p);
}

bool
is_held(const struct process *p)
{
	return p->alive && p->core.holds;
}

static bool
yielding_is_excused(const struct process *p)
{
	if (p->disk.is_covered)
		return EXCUSED("a replica stops because its directory is deleted");
	if (episode.skipped != 0 && p->core.commit >= episode.skipped
	    && strstr(p->core.status.reason, "have skipped") != nullptr)
		return EXCUSED("a replica has committed the command of a recorded skip");
	if (2 * (uint32_t) __builtin_popcount(episode.outsiders) > run.count)
		return EXCUSED("a history yields after a majority has had another one");
	if (episode.is_ordered)
		return EXCUSED("a history yields after an order");
	return episode.forgets && EXCUSED("a history yields after a directory was set back");
}

static bool
dropping_is_excused(void)
{
	if (episode.is_ordered)
		return EXCUSED("a replica stops without its state after an order");
	return episode.forgets
	    && EXCUSED("a replica stops without its state after a directory was set back");
}

/* An empty state is no loss, and a restart can keep all of another one. */
static void
stop_check(const struct process *p)
{
	const struct core *core = &p->core;

	CHECKED("a replica stops only with a cause, and keeps its state");
	if (core->status.cause == REPLICA_CAUSE_DIFFERS) {
		const bool is_skipped = run.has_skipped
		    && strstr(core->status.reason, "skipped") != nullptr;

		if (!(is_skipped && EXCUSED("a replica has applied a command that was skipped")))
			run.failure = "fork: a replica differs";
	} else if (core->origin == episode.origin && !yielding_is_excused(p)) {
		run.failure = "majority: a history with a majority has yielded to one without";
	} else if (!is_held(p) && known[p - processes].state.place > 0 && !dropping_is_excused()) {
		run.failure = "advice: a replica with commands of its own does not keep them";
	}
}

static bool
on_observe(struct process *p)
{
	const struct core *core = &p->core;

	losses_observe(p);
	if (core->origin != 0 && core->origin != episode.origin)
		episode.outsiders |= 1u << p->node;
	EACH(q)
		if (q->alive && q->ring == p->ring && core->backup.data != nullptr) {
			set_add(&dropped, q->core.origin);
			set_add(&dropped, known[q - processes].origin);
		}
	if (!core->stopped)
		return true;
	if (p->joined) {
		trace(p, core->status.reason);
		stop_check(p);
		hold_count += is_held(p);
	}
	if (strstr(core->status.reason, "Move its directory away") != nullptr)
		episode.advised |= 1u << p->node;
	if (!is_held(p) || closes(p))
		process_end(p);
	else if (p->joined)
		group_leave(p);
	return false;
}

const struct watcher watcher = { on_start, on_job, on_outcome, on_write, on_observe };

void
watcher_reset(void)
{
	generation++;
	node_count = serving.count = dropped.count = 0;
	episode = (struct episode) {};
	losses_reset();
}

void
episode_begin(const struct process *p)
{
	losses_episode_begin(p);
	episode = (struct episode) { .origin = p->core.origin, .acknowledged = p->object };
}

bool
backup_is_whole(const struct process *p, struct object saved)
{
	return precedes(known[p - processes].state, saved);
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

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The cluster after each step of a prediction.  This file keeps what each daemon would announce and
 * store.  The rules are those of votequorum_ring.h and votequorum_rules.h.
 */
#include <errno.h>
#include <stdlib.h>

#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_predict.h"

#define KNOWN_MAX	(2 * VQ_NODES_MAX)
#define CHANGES_MAX	8u	/* after one step: an open one, the file, the members, and spare */
#define DEVICE_FLAGS	(VQ_INFO_DEVICE_VOTES | VQ_INFO_MASTER_WINS)

struct node {
	uint32_t id, votes;
	uint32_t flags;			/* while it is no member of the ring */
	bool runs, keys_used;
	struct vq_settings settings;
	uint64_t stale_file;
	struct vq_voters ended;
	struct vq_record start;		/* the record with which it has started */
	struct vq_stored disk;		/* empty without `has_settings` */
};

struct vq_future {
	const struct vq_present *present;
	uint32_t help, device_flags;
	bool was_helped, shrink_due;
	struct vq_settings settings;	/* of the members, or of the last ones */
	struct vq_ring ring, forming;
	struct node *member[VQ_NODES_MAX];	/* by their places in `ring` */
	struct node *node[KNOWN_MAX];	/* ascending ids */
	size_t node_count;
};

/* --- nodes --- */

static struct node *
node_find(const struct vq_future *f, uint32_t id)
{
	for (size_t i = 0; i < f->node_count; i++) {
		if (f->node[i]->id == id)
			return f->node[i];
	}
	return nullptr;
}

static struct node *
node_add(struct vq_future *f, uint32_t id)
{
	struct node *node = calloc(1, sizeof *node);
	size_t at;

	cs_assert(f->node_count < KNOWN_MAX);
	if (node == nullptr)
		return nullptr;
	node->id = id;
	for (at = f->node_count++; at > 0 && f->node[at - 1]->id > id; at--)
		f->node[at] = f->node[at - 1];
	f->node[at] = node;
	return node;
}

/* The running node with the lowest id, which proposes the changes; or NULL. */
static struct node *
proposer_of(const struct vq_future *f)
{
	for (size_t i = 0; i < f->node_count; i++) {
		if (f->node[i]->runs)
			return f->node[i];
	}
	return nullptr;
}

/* The node whose result is predicted: the asked one while it runs. */
static struct node *
observer_of(const struct vq_future *f)
{
	struct node *asked = f->present != nullptr ? node_find(f, f->present->own_id) : nullptr;

	return asked != nullptr && asked->runs ? asked : proposer_of(f);
}

static const struct vq_record *
record_of(const struct vq_future *f, const struct node *node)
{
	return vq_member_find(&f->ring, node->id) != nullptr ? &f->ring.record : &node->start;
}

/* The stale file of a running node when it learns of these voters. */
static uint64_t
stale_file_of(const struct vq_future *f, const struct node *node, const struct vq_voters *voters)
{
	const struct vq_member *member = vq_member_find(&f->ring, node->id);
	const struct vq_record *record = record_of(f, node);
	const uint32_t flags = member != nullptr ? member->flags : node->flags;
	const uint64_t file = node->settings.file.file;

	return vq_file_is_stale(file, node->stale_file == file,
	    (flags & VQ_INFO_REMEMBERS) != 0 ? &record->current : nullptr, voters) ? file : 0;
}

static void
files_judge(struct vq_future *f, const struct vq_voters *voters)
{
	for (size_t i = 0; i < f->node_count; i++) {
		if (f->node[i]->runs)
			f->node[i]->stale_file = stale_file_of(f, f->node[i], voters);
	}
}

/* --- a ring settles --- */

static uint64_t
witness_file_of(const struct vq_ring *ring, const struct vq_settings *settings)
{
	const struct vq_voters *voters = vq_voters_claiming(ring, settings);

	return vq_is_witnessed(voters) ? voters->file : 0;
}

static void
help_give(struct vq_future *f)
{
	struct vq_ring *ring = &f->ring;

	for (size_t i = 0; i < ring->count; i++) {
		const bool has_vote = (f->help & VQ_HELP_DEVICE) != 0
		    && f->member[i]->settings.file.device_votes > 0;

		ring->member[i].flags &= ~DEVICE_FLAGS;
		ring->member[i].flags |= has_vote ? f->device_flags : 0;
		f->was_helped |= has_vote;
	}
	ring->witness_file = (f->help & VQ_HELP_WITNESS) != 0 ? witness_file_of(ring, &f->settings)
	    : 0;
	f->was_helped |= ring->witness_file != 0;
}

static void
compute(struct vq_future *f)
{
	const struct vq_record *record = &f->ring.record;

	help_give(f);
	if (vq_decide(&f->ring).lack == VQ_LACK_NOTHING)
		(void) vq_ring_quorate(&f->ring);
	for (size_t i = 0; i < f->ring.count; i++) {
		struct node *node = f->member[i];
		const bool remembers = (f->ring.member[i].flags & VQ_INFO_REMEMBERS) != 0;

		node->votes = vq_votes_learned(&node->settings, &record->current, node->id,
		    node->votes);
		if (!remembers || !vq_is_storable(&record->current))
			continue;
		node->disk.has_settings = true;
		node->disk.record = *record;
		node->disk.stale_file = node->stale_file;
	}
}

static void
voters_change(struct vq_future *f, const struct vq_voters *next)
{
	vq_ring_flag(&f->ring, vq_is_storable(next) ? VQ_INFO_REMEMBERS : 0);
	files_judge(f, next);
	(void) vq_ring_replace(&f->ring, next);
	compute(f);
}

/* The proposer decides by its own view of what the members do not agree on. */
static bool
is_change_due(struct vq_future *f, const struct node *proposer, struct vq_voters *ret_next)
{
	struct vq_ring *view = &f->forming;

	*view = f->ring;
	vq_ring_localise(view, &proposer->settings);
	return vq_propose(&proposer->settings, view, f->shrink_due, ret_next)
	    && ret_next->epoch > view->record.current.epoch;
}

void
vq_future_settle(struct vq_future *f)
{
	const struct node *proposer = proposer_of(f);
	struct vq_voters next;

	if (proposer == nullptr)
		return;
	f->settings = observer_of(f)->settings;
	compute(f);
	for (size_t i = 0; i < CHANGES_MAX; i++) {
		if (!is_change_due(f, proposer, &next))
			return;
		voters_change(f, &next);
	}
}

/* --- a ring forms --- */

static void
info_announce(struct vq_future *f, struct vq_offers *offers, const struct node *node,
    const struct node *observer, struct vq_message *info)
{
	const struct vq_voters *file = &observer->settings.file;
	const struct vq_record *known = record_of(f, observer);
	const struct vq_member *member = vq_member_find(&f->ring, node->id);

	info->record = *record_of(f, node);
	/* Only the members of the old ring have raised votes, so it does not matter who serves. */
	info->flags = (member != nullptr ? member->flags : node->flags) & ~VQ_INFO_SERVES;
	info->votes = node->votes;
	vq_voters_complete(&info->record.current, file, known);
	vq_ring_info(&f->forming, offers, node->id, info)->removed = member != nullptr
	    && member->removed;
}

static void
sets_announce(struct vq_future *f, struct vq_offers *offers, const struct node *node,
    bool is_lowered, struct vq_message *sets)
{
	const struct vq_member *member = vq_member_find(&f->ring, node->id);

	sets->record = *record_of(f, node);
	sets->expected_votes = member != nullptr && !is_lowered ? member->raised_votes : 0;
	sets->file = node->settings.file;
	sets->stale = node->stale_file == sets->file.file;
	sets->ended = node->ended;
	vq_ring_sets(&f->forming, offers, node->id, sets);
}

/* Builds the ring of the running nodes in `forming`, and changes nothing else. */
static void
ring_form(struct vq_future *f)
{
	const struct node *observer = observer_of(f);
	struct vq_offers offers = { .sets_count = 0 };
	struct vq_message message = { .type = VQ_MESSAGE_INFO };
	bool is_lowered;

	f->forming = (struct vq_ring) { .record = f->ring.record };
	if (observer == nullptr)
		return;
	for (size_t i = 0; i < f->node_count; i++) {
		if (f->node[i]->runs)
			info_announce(f, &offers, f->node[i], observer, &message);
	}
	is_lowered = vq_ring_missed_lowering(&f->ring, &f->forming.record.current);
	for (size_t i = 0; i < f->node_count; i++) {
		if (f->node[i]->runs)
			sets_announce(f, &offers, f->node[i], is_lowered, &message);
	}
	vq_ring_activate(&f->forming, &offers, &observer->settings);
}

static void
ring_renew(struct vq_future *f)
{
	const uint32_t help = f->help;
	size_t count = 0;

	ring_form(f);
	if (f->forming.count == f->ring.count)
		return;			/* The step has named no node that it applies to. */
	files_judge(f, &f->forming.record.current);
	f->ring = f->forming;
	for (size_t i = 0; i < f->node_count; i++) {
		if (f->node[i]->runs)
			f->member[count++] = f->node[i];
	}
	cs_assert(count == f->ring.count);
	f->shrink_due = false;
	/* A claim of the witness takes longer than the changes that do not need its vote. */
	f->help &= ~VQ_HELP_WITNESS;
	vq_future_settle(f);
	f->help = help;
	if (witness_file_of(&f->ring, &f->settings) != 0)
		vq_future_settle(f);
}

/* --- the steps --- */

static void
nodes_leave(struct vq_future *f, const struct vq_voters *nodes)
{
	for (size_t i = 0; i < f->ring.count; i++)
		f->member[i]->runs = vq_voter_find(nodes, f->member[i]->id) == nullptr;
	for (size_t i = 0; i < f->ring.count; i++) {
		const struct node *node = f->member[i];
		const bool says_so = (node->settings.file.flags & VQ_DOWNSCALES) != 0;
		const bool is_noted = !node->runs && (says_so || !f->ring.member[i].removed);

		for (size_t k = 0; is_noted && k < f->ring.count; k++) {
			if (f->member[k]->runs && f->member[k]->ended.count < VQ_NODES_MAX)
				vq_voter_set(&f->member[k]->ended, node->id, says_so);
		}
	}
	ring_renew(f);
}

/* The disk of an absent node cannot be seen.  One that is known to store voters is assumed to have
 * those of the asked node.  For any other node, an empty disk is the cautious guess. */
static void
disk_assume(const struct vq_future *f, const struct vq_plan_step *step, struct node *node)
{
	if (step->action == VQ_DO_RESUME) {
		node->disk.has_settings = true;
		node->disk.record.current = step->settings.file;
	} else if (f->present != nullptr
	    && vq_voter_find(&f->present->storing, node->id) != nullptr) {
		node->disk = f->present->stored;
	}
}

static void
node_start(struct vq_future *f, struct node *node, const struct vq_settings *settings)
{
	const bool remembers = node->disk.has_settings
	    && !vq_start_discards(settings, &node->disk.record);

	node->runs = true;
	node->keys_used = false;
	node->settings = *settings;
	node->flags = remembers ? VQ_INFO_REMEMBERS : 0;
	node->start = remembers ? node->disk.record
	    : (struct vq_record) { .current = settings->file };
	node->stale_file = remembers ? node->disk.stale_file : 0;
	node->votes = vq_votes_learned(settings, &node->start.current, node->id,
	    vq_file_votes(settings, node->id));
	node->ended.count = 0;
	for (size_t i = 0; i < f->ring.count; i++)
		vq_voter_remove(&f->member[i]->ended, node->id);
}

static int
nodes_join(struct vq_future *f, const struct vq_plan_step *step)
{
	size_t count = f->ring.count;

	for (size_t i = 0; i < step->nodes.count; i++) {
		struct node *node = node_find(f, step->nodes.voter[i].node_id);

		if (node == nullptr) {
			if (f->node_count == KNOWN_MAX)
				return -E2BIG;
			node = node_add(f, step->nodes.voter[i].node_id);
			if (node == nullptr)
				return -ENOMEM;
			disk_assume(f, step, node);
		}
		if (node->runs)
			continue;
		if (++count > VQ_NODES_MAX)
			return -E2BIG;
		node_start(f, node, step->has_file ? &step->settings : &f->settings);
	}
	ring_renew(f);
	return 0;
}

/* A reload takes back the votes that were set in keys. */
static void
keys_revert(struct vq_future *f)
{
	const struct vq_voters *current = &f->ring.record.current;
	struct vq_voters next;

	if (current->file != f->settings.file.file)
		return;
	compute(f);
	if (vq_propose_file(&f->settings, &f->ring, &next) == 0 && !vq_voters_equal(&next, current))
		voters_change(f, &next);
}

static void
file_load(struct vq_future *f, const struct vq_plan_step *step)
{
	const struct node *proposer = proposer_of(f);
	const bool keeps_votes = proposer != nullptr
	    && vq_reload_keeps_votes(&proposer->settings, &step->settings, proposer->id);
	struct vq_voters deleted = { .count = 0 };
	bool keys_used = false;

	f->settings = step->settings;
	for (size_t i = 0; i < f->ring.count; i++) {
		struct vq_member *member = &f->ring.member[i];
		struct node *node = f->member[i];
		const uint32_t votes = vq_file_votes(&step->settings, node->id);

		if (!vq_reload_keeps_votes(&node->settings, &step->settings, node->id))
			node->votes = votes;
		node->settings = step->settings;
		node->stale_file = 0;
		keys_used |= node->keys_used;
		node->keys_used = false;
		vq_member_reload(member, &step->settings, keeps_votes ? member->votes : votes);
		if (member->removed)
			vq_voter_set(&deleted, node->id, 0);
	}
	vq_ring_reload(&f->ring, &step->settings);
	if (keys_used)
		keys_revert(f);
	vq_future_settle(f);
	nodes_leave(f, &deleted);
}

int
vq_future_step(struct vq_future *f, const struct vq_plan_step *step)
{
	if (step->action == VQ_DO_LEAVE)
		nodes_leave(f, &step->nodes);
	else if (step->action == VQ_DO_LOAD)
		file_load(f, step);
	else
		return nodes_join(f, step);
	return 0;
}

/* --- results --- */

static struct vq_result
result_of(const struct vq_future *f, const struct vq_ring *ring)
{
	const struct node *observer = observer_of(f);
	struct vq_result result = vq_decide(ring);
	const bool has_leases = observer != nullptr && (vq_knows_device(ring, &observer->settings)
	    || vq_holds(ring, nullptr, /* device= */ false));

	if (!has_leases)
		result.lack = VQ_LACK_VOTES;
	return result;
}

struct vq_result
vq_future_result(const struct vq_future *f)
{
	return result_of(f, &f->ring);
}

bool
vq_future_was_helped(const struct vq_future *f)
{
	return f->was_helped;
}

bool
vq_future_survives(struct vq_future *f, const bool failed[VQ_NODES_MAX])
{
	bool is_able = false;

	for (size_t i = 0; i < f->ring.count; i++) {
		f->member[i]->runs = !failed[i];
		is_able |= !failed[i]
		    && vq_voter_find(&f->present->able, f->member[i]->id) != nullptr;
	}
	ring_form(f);
	f->forming.witness_file = is_able ? witness_file_of(&f->forming, &f->settings) : 0;
	return result_of(f, &f->forming).lack == VQ_LACK_NOTHING;
}

/* --- the present --- */

/* Members announce the voters of their files.  Their other settings are assumed to be ours. */
static void
member_copy(const struct vq_present *present, const struct vq_member *member, struct node *node)
{
	const struct vq_ring *ring = present->ring;
	const bool is_asked = node->id == present->own_id;

	node->runs = true;
	node->flags = member->flags;
	node->keys_used = is_asked && present->keys_used;
	node->settings = *present->settings;
	if (member->file != node->settings.file.file)
		node->settings.file.file = node->settings.file.config = member->file;
	for (size_t i = 0; i < ring->file_count; i++) {
		if (ring->file[i].file == member->file)
			node->settings.file = ring->file[i];
	}
	node->votes = vq_votes_learned(&node->settings, &ring->record.current, node->id,
	    member->votes);
	node->stale_file = member->stale ? member->file : 0;
	node->ended = present->ended[member - ring->member];
	if ((member->flags & VQ_INFO_REMEMBERS) != 0)
		node->disk = present->stored;
}

struct vq_future *
vq_future_new(const struct vq_present *present, uint32_t help)
{
	struct vq_future *f = calloc(1, sizeof *f);

	if (f == nullptr)
		return nullptr;
	f->present = present;
	f->help = help;
	f->device_flags = VQ_INFO_DEVICE_VOTES;
	if (present == nullptr)
		return f;
	f->ring = *present->ring;
	f->settings = *present->settings;
	f->shrink_due = present->shrink_due;
	for (size_t i = 0; i < f->ring.count; i++) {
		struct vq_member *member = &f->ring.member[i];

		f->member[i] = node_add(f, member->node_id);
		if (f->member[i] == nullptr) {
			vq_future_free(f);
			return nullptr;
		}
		f->device_flags |= member->flags & DEVICE_FLAGS;
		member->flags = vq_flags_unbound(member->flags);
		member_copy(present, &present->ring->member[i], f->member[i]);
	}
	return f;
}

void
vq_future_free(struct vq_future *f)
{
	for (size_t i = 0; i < f->node_count; i++)
		free(f->node[i]);
	free(f);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-replicatool in the simulator.  Its refusals and the answers of the replicas are the real
 * ones, and its messages take no time.
 */
#include "lib/replica/core/operator.h"
#include "test/replica/mistakes.h"

uint64_t choice_count, order_count;
static struct answers answers;
static struct group group = { .name = "sim" };

static bool
ask(struct process *p, struct operator_head head, const void *data, size_t len)
{
	struct {
		struct operator_head head;
		struct object state[STATE_COPIES];
	} message;

	head.format = OPERATOR_FORMAT;
	head.replica = answers.id = p->id >> 32;
	head.origin = p->core.origin;
	operator_words_copy(&message.head, &head, sizeof head);
	if (len > 0)
		memcpy(message.state, data, len);
	p->wake_ns = head.type == OPERATOR_STATUS ? p->wake_ns : 0;
	return answer_make(&answers, &p->core, &message, sizeof head + len, clock_of(p))
	    && answers.head.error == CS_OK;
}

const struct group *
survey(const struct process *at)
{
	group.voters_term = group.count = group.voter_count = 0;
	EACH(p) {
		if (!p->alive || p->ring != at->ring || !(p->joined || p->core.stopped))
			continue;
		if (run.now_ns < most(p->paused_ns, p->frozen_ns))
			(void) group_add(&group, p->node + 1, p->node);
		else if (ask(p, (struct operator_head) { .type = OPERATOR_STATUS }, nullptr, 0))
			group_report_add(&group, p->node + 1, p->node, &answers.head,
			    (const uint8_t *) answers.data, answers.len);
	}
	return &group;
}

static const struct member *
member_choose(const struct process *at, bool chosen)
{
	const struct member *best = group_best(survey(at));

	MEMBERS_FOREACH(member, &group)
		if (chosen && member->pid == at->node && member->id != 0)
			return member;
	return chosen ? nullptr : best;
}

static bool
order(const struct member *member, const char *text, struct operator_head head, const void *data,
    size_t len)
{
	trace(&processes[member->pid], text);
	order_count++;
	return ask(&processes[member->pid], head, data, len);
}

/* The replicas go on while the snapshot is made. */
bool
backup_order(const struct process *at, bool chosen, struct object *ret_saved)
{
	const struct member *donor = member_choose(at, chosen);
	struct operator_head head = { .type = OPERATOR_READ };
	struct process *p;

	if (donor == nullptr || backup_refusal(&group, donor, chosen, false) != nullptr)
		return false;
	p = &processes[donor->pid];
	head.position = backup_position(&group, donor);
	for (int i = 0; i < (chosen ? REPAIR_STEPS : 10) && p->alive; i++) {
		if (ask(p, head, nullptr, 0)) {
			memcpy(ret_saved, answers.data, sizeof *ret_saved);
			backup_note(*ret_saved);
			return true;
		}
		step();
	}
	return false;
}

bool
restore_order(const struct process *at, struct object saved, bool force, struct member *ret_taker)
{
	const struct member *taker = member_choose(at, false);
	struct object state[STATE_COPIES];

	if (taker == nullptr || restore_refusal(&group, &(struct backup) { .name = "sim" }, force))
		return false;
	for (int i = 0; i < STATE_COPIES; i++)
		state[i] = saved;
	*ret_taker = *taker;
	episode.is_ordered = true;
	return order(taker, "The operator restores a backup.", (struct operator_head) {
	    .type = OPERATOR_WRITE, .total = sizeof state }, state, sizeof state);
}

bool
restart_order(const struct process *at, bool chosen, bool force)
{
	const struct member *survivor = member_choose(at, chosen);

	if (survivor == nullptr || restart_refusal(&group, survivor, chosen, force) != nullptr)
		return false;
	episode.is_ordered = true;
	choice_count += survivor->says[REPORT_RIVALLED];
	return order(survivor, chosen ? "The operator chooses this history."
	    : "The operator restarts the replicas.",
	    (struct operator_head) { .type = OPERATOR_RESTART, .position = chosen }, nullptr, 0);
}

/* After each of these, the replicas may not know that a program has applied the command. */
static bool
skip_is_excused(void)
{
	if (episode.has_skipped)
		return EXCUSED("a skip follows another one");
	if (episode.is_ordered)
		return EXCUSED("a skip follows an order");
	return episode.forgets && EXCUSED("a skip follows a directory that was set back");
}

bool
skip_order(const struct process *at, bool force)
{
	const struct member *first = failure_find(survey(at));

	if (first == nullptr || skip_refusal(&group, first, force) != nullptr)
		return false;
	if (!force)
		CHECKED("a skip without --force drops no applied command");
	if (!force && was_applied(processes[first->pid].object) && !skip_is_excused())
		run.failure = "skip: an applied command is dropped without --force";
	episode.has_skipped = run.has_skipped = true;
	skip_count++;
	return order(first, "The operator skips a command.", (struct operator_head) {
	    .type = OPERATOR_SKIP, .position = first->says[REPORT_FAILED] }, nullptr, 0);
}

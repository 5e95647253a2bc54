/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Parses the steps of a prediction.
 */
#include <string.h>

#include "exec/base/votes_spec.h"
#include "exec/engines/votequorum/votequorum_predict.h"

#define BLANKS	" \t\n"

static bool
has_more(const char **at)
{
	*at += strspn(*at, BLANKS);
	return **at != '\0';
}

static bool
action_read(const char **at, enum vq_action *ret_action)
{
	static const char *const words[] = { [VQ_DO_LEAVE] = "leave=", [VQ_DO_JOIN] = "join=",
	    [VQ_DO_LOAD] = "load=", [VQ_DO_START] = "start=", [VQ_DO_RESUME] = "resume=" };

	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
		*ret_action = (enum vq_action) i;
		if (vq_spec_skip(at, words[i]))
			return true;
	}
	return false;
}

static bool
nodes_read(const char **at, struct vq_voters *nodes)
{
	uint32_t node_id;

	do {
		const bool is_id = vq_spec_number(at, &node_id) && node_id != 0;

		if (!is_id || nodes->count == VQ_NODES_MAX)
			return false;
		vq_voter_set(nodes, node_id, 0);
	} while (vq_spec_skip(at, ","));
	return true;
}

static bool
file_read(const char **at, struct vq_plan_step *step)
{
	struct vq_keys keys;

	return vq_spec_read(at, &keys) && vq_settings_make(&keys, &step->settings);
}

static bool
starts_cluster(const struct vq_plan_step *step)
{
	return step->action == VQ_DO_START || step->action == VQ_DO_RESUME;
}

/* Returns what is wrong with the step, or NULL. */
static const char *
step_read(const char **at, struct vq_plan_step *step)
{
	step->nodes.count = 0;
	if (!action_read(at, &step->action))
		return "must begin with leave=, join=, load=, start= or resume=";
	if (step->action != VQ_DO_LOAD && !nodes_read(at, &step->nodes))
		return "needs 1 to 128 positive node ids, separated by commas";
	step->has_file = step->action == VQ_DO_LOAD
	    || (step->action != VQ_DO_LEAVE && vq_spec_skip(at, ":"));
	if (step->has_file ? !file_read(at, step) : starts_cluster(step))
		return "needs the \"spec\" that 'corosync -t --json' prints for a file";
	return strcspn(*at, BLANKS) == 0 ? nullptr : "has unexpected text at its end";
}

bool
vq_plan_next(const char **at, struct vq_plan_step *ret_step)
{
	return has_more(at) && step_read(at, ret_step) == nullptr;
}

struct vq_plan
vq_plan_check(const char *steps)
{
	struct vq_plan plan = { .needs_daemon = true };
	struct vq_plan_step step;

	for (; has_more(&steps); plan.count++) {
		plan.fault = plan.count < VQ_STEPS_MAX ? step_read(&steps, &step)
		    : "exceeds the limit on the number of steps";
		if (plan.fault == nullptr && plan.count > 0 && starts_cluster(&step))
			plan.fault = "starts the cluster, which only the first step can do";
		if (plan.fault != nullptr)
			break;
		plan.needs_daemon &= !starts_cluster(&step);
	}
	return plan;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Configures the bypass, and checks C19: a ring does not go on without a member that its quorum
 * needs, while a forbidding group has a member, beside a process that has not allowed it, or
 * against the key.  New messages need the token, so the check counts its visits.  A ring may finish
 * the rotations in which it learns the reason.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "exec/config/config.h"
#include "exec/engines/votequorum/votequorum_engine.h"
#include "exec/services/engines_internal.h"
#include "test/sim/quorum/everyday.h"
#include "test/sim/mixed/mixed.h"

#define VISITS_MAX	3u

static bool
first_group_forbids(const struct sim *sim)
{
	return sim->sick.bypass && trace_mix(78, sim->options.seed) % 4 == 0;
}

void
spare_configure(struct cpg_node *node)
{
	node->config->bypass = node->sim->sick.bypass;
	node->spare = (struct spare_watch) {};
	if (first_group_forbids(node->sim))
		(void) kv_set_text(node->store, "totem.bypass_forbidden_groups",
		    "stonith-ng, g0 dlm:controld");
}

bool
spare_process_stalls(uint32_t pid)
{
	static int is_wished = -1;

	if (is_wished < 0) {
		const char *value = getenv("SIM_STALL");

		is_wished = value != nullptr && strcmp(value, "yes") == 0;
	}
	return is_wished && trace_mix(79, pid) % 8 == 0;
}

cs_error_t
spare_initialize(cpg_handle_t *ret_handle, cpg_callbacks_t callbacks, bool stalls)
{
	cpg_model_v1_data_t model = {
		.model = CPG_MODEL_V1, .cpg_deliver_fn = callbacks.cpg_deliver_fn,
		.cpg_confchg_fn = callbacks.cpg_confchg_fn, .flags = CPG_MODEL_V1_ALLOW_BYPASS,
	};

	return stalls ? cpg_initialize(ret_handle, &callbacks) : cpg_model_initialize(ret_handle,
	    CPG_MODEL_V1, (cpg_model_data_t *) (void *) &model, nullptr);
}

/* The daemon knows of a leave or a death before the trace does. */
static bool
is_member(const struct cpg_node *node, const struct session *session, uint32_t group)
{
	return session->seen_join && !session->leave_called && !session->cut
	    && trace_present(node->sim, session, node->host->index, group);
}

static bool
process_objects(const struct cpg_node *node, uint32_t out)
{
	const struct trace *trace = &cpg_of(node->sim)->trace;

	for (size_t i = 0; i < trace->session_count; i++) {
		const struct session *session = &trace->session[i];

		if (!spare_process_stalls(session->pid)
		    || !is_member(node, session, session->group))
			continue;
		/* Its node may have lost the token that carried both its JOIN and its refusal. */
		if (session->node != out || !EXCUSED("C19 a bypassed node has not been heard"))
			return true;
	}
	return false;
}

static bool
group_forbids(const struct cpg_node *node)
{
	const struct cpg_sim *cpg = cpg_of(node->sim);

	for (size_t i = 0; i < cpg->trace.session_count && first_group_forbids(node->sim); i++)
		if (is_member(node, &cpg->trace.session[i], 0))
			return true;
	return false;
}

/* Where the voters change, the engine's present ones are counted without its rules.  Those let
 * some sides win a tie, and so does this. */
static bool
quorum_needs(const struct cpg_node *node, uint32_t node_id)
{
	const struct day *day = day_of(node->sim);
	/* A released engine has another struct vq. */
	const bool is_opaque = day == nullptr && mixed_is_released(node->host->totem);
	const struct vq *vq;
	uint32_t votes = 0;

	if (!cpg_of(node->sim)->quorum || !node->engines->quorum.quorate)
		return false;
	if (is_opaque && EXCUSED("C19 the votes of a released engine are unknown"))
		return false;
	if (day != nullptr)
		return !day_may_hold(day, node->members
		    & ~(1u << network_find(node->sim, node_id)->index), /* device= */ false);
	vq = engines_find(node->engines, "votequorum")->instance;
	for (const struct vq_member *m = vq->ring.member; m < vq->ring.member + vq->ring.count;
	    m++) {
		const struct vq_voter *voter = vq_voter_find(vq->result.voters, m->node_id);

		if (m->node_id != node_id)
			votes += voter != nullptr ? voter->votes : m->votes;
	}
	return 2 * votes < vq->result.voters->expected_votes;
}

void
spare_check(struct cpg_node *node)
{
	const uint64_t tokens = totem_stats(node->host->totem)->token_rx;
	const uint32_t out = totem_bypass(node->host->totem).node_id;
	const char *why;

	if (tokens == node->spare.tokens)
		return;
	node->spare.tokens = tokens;
	if (out == 0 || !engines_active(node->engines)
	    || totem_state(node->host->totem) != TOTEM_OPERATIONAL) {
		node->spare.visits = 0;
		return;
	}
	cpg_counted(node->sim, CPG_COUNT_BYPASSES);
	CHECKED("C19 a bypass is allowed");
	why = !node->sim->sick.bypass ? "the key forbids that"
	    : group_forbids(node) ? "a group forbids that"
	    : process_objects(node, out) ? "a process has not allowed that"
	    : quorum_needs(node, out) ? "quorum needs it" : nullptr;
	node->spare.visits = why == nullptr ? 0 : node->spare.visits + 1;
	if (node->spare.visits > 0 && node->spare.visits <= VISITS_MAX)
		(void) EXCUSED("C19 a forbidden bypass finishes its rotations");
	if (node->spare.visits > VISITS_MAX)
		judge_fail(node->sim, C19_SPARE, "node %" PRIu32 " goes on without node %" PRIu32
		    ", although %s", node->host->node_id, out, why);
}

const struct cpg_checker check_spare = { .property = C19_SPARE, .name = "spare" };

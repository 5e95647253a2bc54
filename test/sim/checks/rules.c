/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks that each member which leaves a ring has exactly one recorded rule, and that the rule
 * agrees with the cause in the configuration.
 */
#include <inttypes.h>

#include "exec/base/assert.h"
#include "test/sim/ring/sim.h"

#define RULE(name)	(UINT64_C(1) << TOTEM_RULE_##name)
#define STALL_RULES \
	(RULE(LOST_ANSWERS) | RULE(SLOW_ANSWERS) | RULE(REPEATED_STALLS) | RULE(ADOPTED_STALL))

static const uint64_t rules_of[TOTEM_CAUSE_COUNT] = {
	[TOTEM_CAUSE_SILENT] = RULE(SILENCE),
	[TOTEM_CAUSE_PORT_CLOSED] = RULE(PORT_CLOSED) | RULE(CRASH),
	[TOTEM_CAUSE_LEFT] = RULE(LEAVE) | RULE(REMOVAL),
	[TOTEM_CAUSE_RESTARTED] = RULE(RESTART),
	[TOTEM_CAUSE_LOSSY] = STALL_RULES,
	[TOTEM_CAUSE_HELD_UP] = STALL_RULES,
	[TOTEM_CAUSE_FAILED_TO_RECEIVE] = RULE(MISSING_DATA) | RULE(UNSENT_DATA)
	    | RULE(MISSING_TOKEN) | RULE(BACKLOG) | RULE(ADOPTED_MISSING),
	[TOTEM_CAUSE_COMMIT_FAILED] = RULE(MISSING_COMMIT) | RULE(MISSING_JOIN)
	    | RULE(MISSING_REPORT) | RULE(LATE_DISK) | RULE(LOST_ANSWERS) | RULE(ADOPTED_MISSING),
	[TOTEM_CAUSE_PARTITIONED] = RULE(MOVED_ON) | RULE(NO_AGREEMENT) | RULE(OUTDATED)
	    | RULE(OWN_OUTDATED),
};

void
rules_note(struct host *host, const struct totem_trace *trace)
{
	const struct totem_reason *reason = trace->reason;

	cs_assert(host->excluded_count < TOTEM_NODES_MAX);
	cs_assert(reason->observer_id != 0 && reason->loss_percent <= 100);
	cs_assert(reason->lasted_ns >= reason->limit_ns);
	host->excluded[host->excluded_count++] = (struct excluded) { trace->node, reason->rule };
}

void
rules_check(struct sim *sim, struct host *host, const struct totem_configuration *config)
{
	for (size_t i = 0; i < config->left_count; i++) {
		const struct totem_departure *left = &config->left[i];
		const bool is_noted = host->excluded_count == config->left_count
		    && host->excluded[i].node_id == left->node_id;
		const enum totem_rule rule = is_noted ? host->excluded[i].rule : TOTEM_RULE_NONE;

		if ((rules_of[left->how] >> rule & 1) != 0)
			continue;
		check_fail(&sim->check, V14_LIVENESS, "node %" PRIu32 " records the rule %s for"
		    " node %" PRIu32 ", which has left with the cause \"%s\"", host->node_id,
		    totem_rule_name(rule), left->node_id, totem_cause_name(left->how));
		sim->check.failed_at_ns = sim->now_ns;
	}
	host->excluded_count = 0;
}

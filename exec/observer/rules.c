/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Records and logs the rule and the evidence of each exclusion and each refusal.  The core reports
 * an exclusion just before the new configuration, so its line waits until that has been logged.
 */
#include <inttypes.h>
#include <syslog.h>

#include <corosync/util/hash.h>
#include "exec/log/recorder.h"
#include "exec/observer/internal.h"

#define LINE_BYTES		512u
#define REFUSAL_PAUSE_NS	(60 * SEC_NS)	/* between two lines for one rule and node */

void
rules_record(struct rules *rules, const struct totem_trace *trace)
{
	const struct totem_reason *r = trace->reason;
	const bool is_refusal = trace->kind == TOTEM_TRACE_REFUSED;
	const char *name = totem_rule_name(r->rule);
	const uint64_t excluded[CS_RECORD_VALUES] = { r->observer_id, r->lasted_ns, r->limit_ns,
	    r->round_trip_ns, r->loss_percent };
	const uint64_t refused[CS_RECORD_VALUES] = { r->observer_id, r->limit_ns, r->round_trip_ns,
	    r->loss_percent, r->version };

	record_text(&recorder_history, is_refusal ? SITE_REFUSED : SITE_EXCLUDED, trace->now_ns,
	    trace->node, is_refusal ? refused : excluded, name, strlen(name));
	if (rules->count < sizeof rules->waiting / sizeof rules->waiting[0])
		rules->waiting[rules->count++] = (struct rule) { .node_id = trace->node,
		    .is_refusal = is_refusal, .reason = *r };
}

static double
seconds(uint64_t span_ns)
{
	return (double) span_ns / (double) SEC_NS;
}

static void
evidence_add(struct text *line, const struct rule *one)
{
	const struct totem_reason *r = &one->reason;

	if (r->lasted_ns != 0)
		text_add(line, " it lasted %.1f s,", seconds(r->lasted_ns));
	if (r->limit_ns != 0)
		text_add(line, one->is_refusal ? " %.1f s remain," : " the limit is %.1f s,",
		    seconds(r->limit_ns));
	if (r->version != 0)
		text_add(line, r->rule == TOTEM_RULE_OUTDATED ? " its config_version is "
		    "%" PRIu64 ","
		    : " config_version %" PRIu64 " is needed,", r->version);
	if (r->round_trip_ns != 0)
		text_add(line, " round trip %.2f ms,", (double) r->round_trip_ns / (double) MS_NS);
	text_add(line, " %" PRIu32 " %% of the probes lost", r->loss_percent);
	if (!one->is_refusal)
		text_add(line, ", observed by node %" PRIu32, r->observer_id);
	else if (r->rule == TOTEM_RULE_UNHEARD)
		text_add(line, ", the member is node %" PRIu32, r->observer_id);
}

/* An outdated node refuses all others for the same reason, so one line is enough. */
static bool
refusal_is_due(struct rules *rules, const struct rule *one)
{
	const uint32_t node_id = one->reason.rule == TOTEM_RULE_OWN_OUTDATED ? 0 : one->node_id;
	const uint64_t key = hash_add(hash_add(HASH_START, one->reason.rule), node_id);

	return limiter_due(limiter_of(rules->refusals, NOTICES_MAX, key), shell_now_ns(),
	    REFUSAL_PAUSE_NS);
}

void
rules_log(struct observer *o)
{
	struct rules *rules = &o->rules;

	for (size_t i = 0; i < rules->count; i++) {
		const struct rule *one = &rules->waiting[i];
		struct text line = TEXT_NEW(LINE_BYTES);

		if (one->reason.rule == TOTEM_RULE_LEAVE)	/* "has left cleanly" says it all */
			continue;
		if (one->is_refusal && !refusal_is_due(rules, one))
			continue;
		text_add(&line, "Node %" PRIu32 " %s: %s (rule %s).", one->node_id,
		    one->is_refusal ? "cannot join" : "is excluded",
		    totem_rule_text(one->reason.rule), totem_rule_name(one->reason.rule));
		text_add(&line, " Evidence:");
		evidence_add(&line, one);
		observer_say(o, LOG_NOTICE, "%s.", line.str);
	}
	rules->count = 0;
}

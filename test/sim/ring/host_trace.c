/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Takes the trace events of a host's core, and passes them to the checkers and counters.
 */
#include <inttypes.h>

#include "test/sim/ring/sim.h"

#define COMMIT_CALM_NS		(1100 * MS_NS)	/* longer than COMMIT waits for answers */

/* Fails the run if a COMMIT times out although nothing was wrong any more.  A slow disk may delay
 * an answer for so long.  So may a dead node whose frames still arrive, because it counts as silent
 * only later. */
static void
host_commit_failed(struct sim *sim, const struct host *host)
{
	uint64_t calm_ns = sim->healed_ns;

	for (uint32_t i = 0; i < sim->host_count; i++)
		if (sim->host[i].storage.written_ns > calm_ns)
			calm_ns = sim->host[i].storage.written_ns;
	if (sim->ghost_ns > calm_ns)
		calm_ns = sim->ghost_ns;
	if (sim->healed_ns == 0 || sim->forever || sim->now_ns < sim->healed_ns + COMMIT_CALM_NS)
		return;
	if (sim->now_ns < calm_ns + COMMIT_CALM_NS
	    && EXCUSED("V14 a slow disk or a late frame delays a commit"))
		return;
	check_fail(&sim->check, V14_LIVENESS, "%s: COMMIT timed out although nothing was wrong for"
	    " %" PRIu64 " ms", check_proc(&sim->history, host->proc),
	    (sim->now_ns - calm_ns) / MS_NS);
	sim->check.failed_at_ns = sim->now_ns;
}

void
host_trace(void *context, const struct totem_trace *trace)
{
	struct host *host = context;
	struct sim *sim = host->sim;
	struct event event;

	switch (trace->kind) {
	case TOTEM_TRACE_STATE:
		if (!host->watched)
			break;
		event = host_event(sim, host, EVENT_STATE);
		event.from = (enum totem_state) trace->a;
		event.to = (enum totem_state) trace->b;
		event.cause = (enum totem_cause) trace->c;
		event.node = trace->node;
		record_event(sim, &event);
		if (event.cause == TOTEM_CAUSE_COMMIT_FAILED)
			host_commit_failed(sim, host);
		fault_state_entered(sim, host, event.to);
		lanes_state_entered(sim, event.to);
		play_state_entered(sim, host->index, event.to);
		break;
	case TOTEM_TRACE_ORIGINATE:
		if (!host->watched || sim->options.app != nullptr)
			break;
		event = host_event(sim, host, EVENT_ORIGINATE);
		event.message = history_submitted(&sim->history, host->proc, trace->a);
		event.seq = (uint32_t) trace->b;
		record_event(sim, &event);
		fault_originated(sim, host);
		break;
	case TOTEM_TRACE_CONDEMN:
		sim->result.count[COUNT_CONDEMNED]++;
		if (sim->tale != nullptr)
			tale_condemned(sim, trace->node, (enum totem_cause) trace->c);
		break;
	case TOTEM_TRACE_PATHS:
		record_note(sim, "%u reaches %u over the links %x", host->node_id, trace->node,
		    (unsigned int) trace->a);
		host->flow.repeat_ns = 0;	/* the token's path may have failed */
		break;
	case TOTEM_TRACE_TERM:
	case TOTEM_TRACE_RETURN:
		sick_trace(sim, host, trace);
		break;
	case TOTEM_TRACE_SUSPECT:
		sim->result.count[COUNT_SUSPECTED]++;
		break;
	case TOTEM_TRACE_RETRANSMIT:
		sim->result.count[COUNT_RETRANSMIT]++;
		break;
	case TOTEM_TRACE_EXCLUDED:
		rules_note(host, trace);
		break;
	case TOTEM_TRACE_REFUSED:
	case TOTEM_TRACE_TOKEN:
	case TOTEM_TRACE_DROP:
	case TOTEM_TRACE_REQUEST:
	case TOTEM_TRACE_DATA:
	case TOTEM_TRACE_RELEASE:
	case TOTEM_TRACE_EXPIRE: case TOTEM_TRACE_SILENCE:
	case TOTEM_TRACE_STANDING:
	case TOTEM_TRACE_COUNT:
		break;
	}
}

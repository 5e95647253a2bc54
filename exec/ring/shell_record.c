/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Records what the ring does, for the flight recorder and the statistics.  This may take only a few
 * nanoseconds for each message, so messages are counted, and a record is written for each frame.
 */
#include "exec/log/pause_watch.h"
#include "exec/log/recorder.h"
#include "exec/ring/shell_internal.h"
#include "exec/ring/silences_file.h"

#define IDS_BYTES	(TOTEM_NODES_MAX * 11u + 13u)
#define PATHS_BYTES	(TOTEM_LINKS_MAX * 16u)
#define SILENCES_LOOK_NS	(250 * MS_NS)

static void
sent_flush(struct shell_tally *tally)
{
	if (tally->sent_messages == 0)
		return;
	record_event(&recorder_traffic, SITE_SENT, tally->now_ns, 0, tally->sent_messages,
	    tally->sent_from, tally->sent_to);
	tally->sent_messages = 0;
}

static void
delivered_flush(struct shell_tally *tally)
{
	if (tally->messages == 0)
		return;
	recorder_idle();
	record_event(&recorder_traffic, SITE_DELIVERED, tally->now_ns, 0, tally->from, tally->to,
	    tally->messages, tally->bytes);
	tally->messages = tally->bytes = 0;
}

void
shell_record_flush(struct shell_tally *tally)
{
	sent_flush(tally);
	delivered_flush(tally);
}

/* The text is like "0 works, 1 is avoided". */
static void
paths_record(const struct totem_trace *trace)
{
	const uint64_t value[CS_RECORD_VALUES] = { trace->a, trace->b };
	struct text text = TEXT_NEW(PATHS_BYTES);

	for (unsigned int link = 0; link < TOTEM_LINKS_MAX; link++) {
		if ((trace->b >> link & 1) != 0)
			text_add(&text, "%s%u %s", text.len == 0 ? "" : ", ", link,
			    (trace->a >> link & 1) != 0 ? "works" : "is avoided");
	}
	record_text(&recorder_history, SITE_PATHS, trace->now_ns, trace->node, value, text.str,
	    text.len);
}

void
shell_record_trace(void *tally_argument, const struct totem_trace *trace)
{
	struct shell_tally *tally = tally_argument;
	struct record_ring *traffic = &recorder_traffic, *events = &recorder_history;
	const uint64_t now_ns = trace->now_ns;
	const uint32_t node = trace->node;

	tally->now_ns = now_ns;
	switch (trace->kind) {
	case TOTEM_TRACE_ORIGINATE:
		if (tally->sent_messages++ == 0)
			tally->sent_from = (uint32_t) trace->b;
		tally->sent_to = (uint32_t) trace->b;
		latency_numbered(&tally->latency, trace->a, tally->sent_to);
		break;
	case TOTEM_TRACE_DATA:
		record_event(traffic, SITE_RECEIVED, now_ns, node, trace->a, trace->b);
		break;
	case TOTEM_TRACE_TOKEN:
		record_event(traffic, SITE_TOKEN, now_ns, 0, trace->a, trace->b, trace->c);
		shell_history_token(&tally->history, now_ns, trace->b == trace->c);
		break;
	case TOTEM_TRACE_RELEASE:
		record_event(traffic, SITE_RELEASED, now_ns, 0, trace->a);
		break;
	case TOTEM_TRACE_EXPIRE:
		record_event(traffic, SITE_EXPIRED, now_ns, 0, trace->a);
		break;
	case TOTEM_TRACE_DROP:
		record_event(traffic, SITE_DROPPED, now_ns, node, trace->a, trace->c);
		break;
	case TOTEM_TRACE_RETRANSMIT:
		record_event(traffic, SITE_AGAIN, now_ns, node, trace->a);
		shell_alerts_retransmit(&tally->alerts, (uint32_t) trace->a);
		break;
	case TOTEM_TRACE_REQUEST:
		record_event(traffic, SITE_MISSING, now_ns, 0, trace->a);
		shell_alerts_retransmit(&tally->alerts, (uint32_t) trace->a);
		break;
	case TOTEM_TRACE_STATE:
		record_event(events, SITE_STATE, now_ns, node, trace->b, trace->a, trace->c);
		shell_history_state(&tally->history, now_ns);
		break;
	case TOTEM_TRACE_CONDEMN:
		record_event(events, SITE_CONDEMNED, now_ns, node, trace->c);
		if (trace->c == TOTEM_CAUSE_SILENT)
			shell_silences_given_up(&tally->silences, node, now_ns);
		break;
	case TOTEM_TRACE_SUSPECT:
		record_event(events, SITE_SUSPECTED, now_ns, node, trace->c);
		shell_silences_suspected(&tally->silences, node, now_ns);
		break;
	case TOTEM_TRACE_PATHS:
		paths_record(trace);
		break;
	case TOTEM_TRACE_TERM:
		record_event(traffic, SITE_TERM, now_ns, node, trace->a, trace->b);
		shell_history_bypass(&tally->history, node, now_ns);
		break;
	case TOTEM_TRACE_RETURN:
		record_event(traffic, SITE_RETURNED, now_ns, node, trace->a);
		shell_history_bypass(&tally->history, 0, now_ns);
		break;
	case TOTEM_TRACE_SILENCE:
		shell_silences_ended(&tally->silences, node, trace->a, trace->b);
		break;
	case TOTEM_TRACE_STANDING:
		record_event(traffic, SITE_STANDING, now_ns, node, trace->a, trace->b, trace->c);
		break;
	case TOTEM_TRACE_EXCLUDED:
	case TOTEM_TRACE_REFUSED:
		shell_rules_record(&tally->rules, trace);
		break;
	case TOTEM_TRACE_COUNT:
		break;
	}
}

void
shell_record_frame(struct shell_tally *tally, const struct totem_output *output)
{
	sent_flush(tally);
	if (tally->messages == 0)
		tally->from = output->seq;
	tally->to = output->seq;
	record_event(&recorder_traffic, SITE_FRAME_DELIVERED, tally->now_ns, output->origin,
	    output->seq);
	shell_history_flow(&tally->history, tally->now_ns);
}

/* The log limits how often it reports a path, but the timeline needs each change. */
void
shell_record_notice(struct shell *shell, const struct totem_output *output)
{
	static const enum record_site sites[TOTEM_NOTICE_COUNT] = {
		[TOTEM_NOTICE_PATH_DOWN] = SITE_PATH_DOWN, [TOTEM_NOTICE_PATH_UP] = SITE_PATH_UP,
		[TOTEM_NOTICE_PATH_LOSSY] = SITE_PATH_LOSSY,
		[TOTEM_NOTICE_PATH_SOUND] = SITE_PATH_SOUND,
		[TOTEM_NOTICE_PATH_BLOCKED] = SITE_PATH_BLOCKED,
		[TOTEM_NOTICE_PATH_MTU] = SITE_PATH_MTU,
	};

	if (sites[output->notice] == SITE_TEXT)
		return;
	record_event(&recorder_history, sites[output->notice], shell_now_ns(), output->node,
	    output->link, output->value, shell->config.link[output->link].mtu);
	shell_history_path(shell, output);
}

void
shell_record_configuration(const struct totem_configuration *config)
{
	const uint64_t value[CS_RECORD_VALUES] = { config->kind == TOTEM_REGULAR, config->ring.seq,
	    config->member_count };
	struct text ids = TEXT_NEW(IDS_BYTES);

	for (size_t i = 0; i < config->member_count && ids.len + 12 < ids.size; i++)
		text_add(&ids, i == 0 ? "%u" : " %u", config->members[i].node_id);
	record_text(&recorder_history, SITE_CONFIGURATION, shell_now_ns(), config->ring.rep, value,
	    ids.str, ids.len);
}

void
shell_record_turn(struct shell *shell, uint64_t now_ns, bool active)
{
	const struct shell_history *h = &shell->tally.history;
	struct shell_silences *silences = &shell->tally.silences;
	const uint64_t pause_ns = shell_history_turn(shell, now_ns, active);

	if (pause_ns != 0) {
		pause_watch_report(&(struct pause_report) { .end_ns = now_ns, .length_ns = pause_ns,
		    .tolerance_ns = h->silence_ns, .recorded = h->pauses.recorded_ns == now_ns });
		shell_silences_paused(silences, pause_ns, now_ns);
	}
	if (now_ns >= silences->look_ns + SILENCES_LOOK_NS) {
		shell_silences_look(silences, h->flows, now_ns);
		silences_file_look(now_ns);
	}
	shell_rules_log(shell);
	pause_watch_due(h->due_ns);
	recorder_history_look();
}

const struct token_watch *
shell_tokens(const struct shell *shell)
{
	return &shell->watch;
}

struct latency *
shell_latency(struct shell *shell)
{
	return &shell->tally.latency;
}

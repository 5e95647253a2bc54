/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Records what the ring does, for the flight recorder.  This may take only a few nanoseconds for
 * each message, so messages are counted, and a record is written for each frame.
 */
#include "exec/log/pause_watch.h"
#include "exec/log/recorder.h"
#include "exec/observer/internal.h"
#include "exec/state/silences_file.h"

#define IDS_BYTES	(TOTEM_NODES_MAX * 11u + 13u)
#define PATHS_BYTES	(TOTEM_LINKS_MAX * 16u)
#define SILENCES_LOOK_NS	(250 * MS_NS)

static void
sent_flush(struct observer *o)
{
	if (o->sent_messages == 0)
		return;
	record_event(&recorder_traffic, SITE_SENT, o->now_ns, 0, o->sent_messages,
	    o->sent_from, o->sent_to);
	o->sent_messages = 0;
}

void
observer_drained(struct observer *o, const struct observer_delivery *delivery)
{
	sent_flush(o);
	if (delivery->messages == 0)
		return;
	recorder_idle();
	record_event(&recorder_traffic, SITE_DELIVERED, o->now_ns, 0, delivery->from, delivery->to,
	    delivery->messages, delivery->bytes);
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
observer_trace(struct observer *o, const struct totem_trace *trace)
{
	struct record_ring *traffic = &recorder_traffic, *events = &recorder_history;
	const uint64_t now_ns = trace->now_ns;
	const uint32_t node = trace->node;

	o->now_ns = now_ns;
	switch (trace->kind) {
	case TOTEM_TRACE_ORIGINATE:
		if (o->sent_messages++ == 0)
			o->sent_from = (uint32_t) trace->b;
		o->sent_to = (uint32_t) trace->b;
		break;
	case TOTEM_TRACE_DATA:
		record_event(traffic, SITE_RECEIVED, now_ns, node, trace->a, trace->b);
		break;
	case TOTEM_TRACE_TOKEN:
		record_event(traffic, SITE_TOKEN, now_ns, 0, trace->a, trace->b, trace->c);
		history_token(&o->history, now_ns, trace->b == trace->c);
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
		alerts_retransmit(&o->alerts, (uint32_t) trace->a);
		break;
	case TOTEM_TRACE_REQUEST:
		record_event(traffic, SITE_MISSING, now_ns, 0, trace->a);
		alerts_retransmit(&o->alerts, (uint32_t) trace->a);
		break;
	case TOTEM_TRACE_STATE:
		record_event(events, SITE_STATE, now_ns, node, trace->b, trace->a, trace->c);
		history_state(&o->history, now_ns);
		break;
	case TOTEM_TRACE_CONDEMN:
		record_event(events, SITE_CONDEMNED, now_ns, node, trace->c);
		if (trace->c == TOTEM_CAUSE_SILENT)
			silence_watch_given_up(&o->silences, node, now_ns);
		break;
	case TOTEM_TRACE_SUSPECT:
		record_event(events, SITE_SUSPECTED, now_ns, node, trace->c);
		silence_watch_suspected(&o->silences, node, now_ns);
		break;
	case TOTEM_TRACE_PATHS:
		paths_record(trace);
		break;
	case TOTEM_TRACE_TERM:
		record_event(traffic, SITE_TERM, now_ns, node, trace->a, trace->b);
		history_bypass(&o->history, node, now_ns);
		break;
	case TOTEM_TRACE_RETURN:
		record_event(traffic, SITE_RETURNED, now_ns, node, trace->a);
		history_bypass(&o->history, 0, now_ns);
		break;
	case TOTEM_TRACE_SILENCE:
		silence_watch_ended(&o->silences, node, trace->a, trace->b);
		break;
	case TOTEM_TRACE_STANDING:
		record_event(traffic, SITE_STANDING, now_ns, node, trace->a, trace->b, trace->c);
		break;
	case TOTEM_TRACE_EXCLUDED:
	case TOTEM_TRACE_REFUSED:
		rules_record(&o->rules, trace);
		break;
	case TOTEM_TRACE_COUNT:
		break;
	}
}

void
observer_frame(struct observer *o, const struct totem_output *output)
{
	sent_flush(o);
	record_event(&recorder_traffic, SITE_FRAME_DELIVERED, o->now_ns, output->origin,
	    output->seq);
	history_flow(&o->history, o->now_ns);
}

/* The log limits how often it reports a path, but the timeline needs each change. */
void
record_notice(struct observer *o, const struct totem_output *output)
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
	    output->link, output->value, observed_link(o, output->link).mtu);
	history_path(o, output);
}

void
record_configuration(const struct totem_configuration *config)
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
record_turn(struct observer *o, uint64_t now_ns, uint64_t due_ns, bool active)
{
	const struct history *h = &o->history;
	struct silence_watch *silences = &o->silences;
	const uint64_t pause_ns = history_turn(o, now_ns, due_ns, active);

	if (pause_ns != 0) {
		pause_watch_report(&(struct pause_report) { .end_ns = now_ns, .length_ns = pause_ns,
		    .tolerance_ns = h->silence_ns, .recorded = h->pauses.recorded_ns == now_ns });
		silence_watch_paused(silences, pause_ns, now_ns);
	}
	if (now_ns >= silences->look_ns + SILENCES_LOOK_NS) {
		silence_watch_look(silences, h->flows, now_ns);
		silences_file_look(now_ns);
	}
	rules_log(o);
	pause_watch_due(h->due_ns);
	recorder_history_look();
}

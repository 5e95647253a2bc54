/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fills the table of the longest silences.  A silence is the time between two confirmations of a
 * member, which the failure detector compares with silence_timeout.  A node also enters its own
 * pauses, because only it knows their causes.
 */
#include <sys/param.h>

#include <corosync/util/clock.h>
#include "exec/log/pause_watch.h"
#include "exec/observer/silence_watch_internal.h"

#define RUN_NS		(100 * MS_NS)	/* a shorter run does not separate two pauses */
#define CAUSE_NS	(3 * SEC_NS)	/* so long a pause waits for its cause */
#define LOOK_NS_MAX	(2 * SEC_NS)	/* a longer time between two looks is not watched */

/* A new ring has at most TOTEM_NODES_MAX - 1 other members, so a former one can make room. */
static struct silent *
silent_of(struct silence_watch *s, uint32_t node_id, bool makes)
{
	struct silent *spare = nullptr;

	for (struct silent *each = s->node; each < s->node + TOTEM_NODES_MAX; each++) {
		if (each->node_id == node_id)
			return each;
		if (!each->member && (spare == nullptr || each->out_ns < spare->out_ns))
			spare = each;
	}
	if (!makes || spare == nullptr)
		return nullptr;
	*spare = (struct silent) { .node_id = node_id };
	return spare;
}

static void
enter(struct silence_watch *s, enum silence_kind kind, struct silence silence, uint64_t length_ns,
    uint64_t ago_ns)
{
	silence.length_ms = (uint32_t) MIN(length_ns / MS_NS, UINT32_MAX);
	silence.end_ms = (clock_read_ns(CLOCK_REALTIME) - ago_ns) / MS_NS;
	silences_add(s->table, kind, silence);
}

/* --- this node --- */

static void
own_note(struct silence_watch *s, uint64_t length_ns, uint64_t end_ns, bool announced)
{
	struct own_pause *paused = &s->paused;

	if (paused->length_ns == 0)
		paused->kind = announced ? SILENCE_ANNOUNCED : SILENCE_SURVIVED;
	if (length_ns > paused->length_ns) {
		paused->length_ns = length_ns;
		paused->end_ns = end_ns;
	}
}

/* The turn that ends a pause may already have ended patience. */
void
silence_watch_paused(struct silence_watch *s, uint64_t length_ns, uint64_t now_ns)
{
	if (now_ns - length_ns > s->awake_ns + RUN_NS)
		s->deaf_ns = now_ns - length_ns;
	s->awake_ns = now_ns;
	if (s->member_count < 2 || length_ns <= s->timing->heartbeat_ns)
		return;
	if (length_ns > s->paused.length_ns)
		s->paused.report_ns = now_ns;
	own_note(s, length_ns, now_ns, s->announced || s->timing->announced);
}

/* The next ring shows whether the pause was survived. */
static void
own_settle(struct silence_watch *s, bool flows, bool at_once, uint64_t now_ns)
{
	const struct own_pause *paused = &s->paused;
	enum pause_cause cause = PAUSE_UNKNOWN;
	const bool is_judged = pause_watch_cause(paused->report_ns, &cause);

	if (!at_once && !(flows && now_ns > paused->end_ns + (is_judged ? 2 * RUN_NS : CAUSE_NS)))
		return;
	enter(s, paused->kind, (struct silence) { .node_id = s->own_id, .cause = (uint8_t) cause },
	    paused->length_ns, now_ns - MIN(paused->end_ns, now_ns));
	s->paused = (struct own_pause) { .length_ns = 0 };
}

/* --- other members --- */

/* The caller does not know yet whether this node has just paused, so the next look decides. */
void
silence_watch_ended(struct silence_watch *s, uint32_t node_id, uint64_t length_ns,
    uint64_t end_ns)
{
	struct silent *silent = silent_of(s, node_id, /* makes= */ false);

	if (silent == nullptr || length_ns <= silent->length_ns)
		return;
	silent->length_ns = length_ns;
	silent->end_ns = end_ns;
	silent->announced = s->timing->announced;
}

/* A node that did not run for most of a silence has caused it. */
static void
other_settle(struct silence_watch *s, struct silent *silent, uint64_t now_ns)
{
	const uint64_t begin_ns = silent->end_ns - silent->length_ns;

	if (MIN(silent->end_ns, s->awake_ns) >= MAX(begin_ns, s->deaf_ns) + silent->length_ns / 2)
		own_note(s, silent->length_ns, silent->end_ns, silent->announced);
	else
		enter(s, silent->announced ? SILENCE_ANNOUNCED : SILENCE_SURVIVED,
		    (struct silence) { .node_id = silent->node_id }, silent->length_ns,
		    now_ns - MIN(silent->end_ns, now_ns));
	silent->length_ns = 0;
}

void
silence_watch_suspected(struct silence_watch *s, uint32_t node_id, uint64_t now_ns)
{
	struct silent *silent = silent_of(s, node_id, /* makes= */ false);

	if (silent != nullptr)
		silent->suspected_ns = now_ns;
}

/* The verdict may have waited for the end of a lease, so a recent suspicion dates the silence. */
void
silence_watch_given_up(struct silence_watch *s, uint32_t node_id, uint64_t now_ns)
{
	struct silent *silent = silent_of(s, node_id, /* makes= */ false);
	uint64_t length_ns = totem_verdict_ns(s->timing);

	if (silent == nullptr || !silent->member || silent->out_ns != 0)
		return;
	if (now_ns - silent->suspected_ns < length_ns)
		length_ns = MAX(length_ns, now_ns - silent->suspected_ns + s->timing->silence_ns);
	silent->out_ns = now_ns - MIN(length_ns, now_ns - 1);
	enter(s, SILENCE_EXCLUDED, (struct silence) { .node_id = node_id }, length_ns, 0);
}

static void
member_note(struct silence_watch *s, const struct totem_member *member, uint64_t now_ns)
{
	struct silent *silent = silent_of(s, member->node_id, /* makes= */ true);

	if (silent == nullptr)
		return;
	if (silent->out_ns != 0 && silent->incarnation == member->incarnation)
		enter(s, SILENCE_RETURNED, (struct silence) { .node_id = member->node_id },
		    now_ns - silent->out_ns, 0);
	silent->out_ns = 0;
	silent->incarnation = member->incarnation;
	silent->member = true;
}

void
silence_watch_configuration(struct silence_watch *s, const struct totem_configuration *config,
    uint64_t now_ns)
{
	if (config->kind == TOTEM_TRANSITIONAL) {
		if (config->member_count < s->member_count
		    && s->paused.length_ns + s->timing->heartbeat_ns > s->timing->silence_ns)
			s->paused.kind = SILENCE_RETURNED;
		return;
	}
	for (struct silent *each = s->node; each < s->node + TOTEM_NODES_MAX; each++)
		each->member = each->node_id != 0 && configuration_has(config, each->node_id);
	for (size_t i = 0; i < config->member_count; i++)
		if (config->members[i].node_id != s->own_id)
			member_note(s, &config->members[i], now_ns);
	s->member_count = config->member_count;
}

/* --- looks --- */

static void
settle(struct silence_watch *s, bool flows, bool at_once, uint64_t now_ns)
{
	for (size_t i = 0; i < TOTEM_NODES_MAX; i++)
		if (s->node[i].length_ns != 0)
			other_settle(s, &s->node[i], now_ns);
	if (s->paused.length_ns != 0)
		own_settle(s, flows, at_once, now_ns);
}

/* The silences during patience do not count, so that time must not count either. */
void
silence_watch_look(struct silence_watch *s, bool flows, uint64_t now_ns)
{
	if (flows && s->member_count > 1 && !s->timing->announced
	    && now_ns < s->look_ns + LOOK_NS_MAX + s->timing->heartbeat_ns)
		silences_watch(s->table, now_ns / MS_NS - s->look_ns / MS_NS);
	s->look_ns = now_ns;
	s->announced = s->timing->announced;
	settle(s, flows, /* at_once= */ false, now_ns);
}

void
silence_watch_end(struct silence_watch *s, uint64_t now_ns)
{
	settle(s, /* flows= */ false, /* at_once= */ true, now_ns);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Turns the events of one file into facts, with the times of its monotonic clock.  Versions that
 * do not record pauses, stops of delivery and quorum have log lines and tokens instead.
 */
#include <stdlib.h>
#include <string.h>

#include "tools/fplay/explain/reader.h"

static unsigned int
node_of(struct story *story, uint64_t id)
{
	unsigned int node = 0;

	while (node < story->node_count && story->node[node].id != id)
		node++;
	if (id == 0 || id > UINT32_MAX || node == STORY_NODES_MAX)
		return STORY_NOBODY;
	story->node_count += node == story->node_count;
	story->node[node].id = (uint32_t) id;
	return node;
}

static bool
is_named(const struct reader *r, const char *list, unsigned int index, const char *name)
{
	size_t len;
	const char *text = fplay_file_name(r->event->file, list, strlen(list),
	    r->event->value[index], &len);

	return text != nullptr && len == strlen(name) && memcmp(text, name, len) == 0;
}

struct fact *
fact_add(struct reader *r, enum fact_kind kind, int64_t length)
{
	struct story *s = r->story;

	if (s->fact_count == s->fact_room) {
		struct fact *more = reallocarray(s->fact, 2 * s->fact_room + 256, sizeof *more);

		s->failed |= more == nullptr;
		if (more == nullptr)
			return &r->spare;
		s->fact = more;
		s->fact_room = 2 * s->fact_room + 256;
	}
	s->fact[s->fact_count] = (struct fact) { .kind = kind, .life = r->life, .peer = r->peer,
	    .from = r->now - earlier(length, r->now), .to = r->now, .own = r->now };
	return &s->fact[s->fact_count++];
}

static struct fact *
change_add(struct reader *r, enum fact_kind kind, int64_t length, const struct change *change)
{
	struct fact *fact = fact_add(r, kind, length);

	fact->change = fact == &r->spare ? nullptr : malloc(sizeof *change);
	r->story->failed |= fact->change == nullptr;
	if (fact->change != nullptr)
		*fact->change = *change;
	return fact;
}

/* --- the ring -------------------------------------------------------------------------------- */

static void
stall_end(struct reader *r, int64_t length)
{
	r->change.after = r->members;
	r->change.spared = r->bypass_at == 0 ? 0 : later(r->now - r->bypass_at - length, 0);
	length += r->change.spared;
	if (length > 0)
		(void) change_add(r, FACT_STALL, length, &r->change);
	r->change = (struct change) { .before = r->members };
	r->change_at = r->bypass_at = r->quiet_until = 0;
}

static void
on_stalled(struct reader *r)
{
	stall_end(r, value(r, 0));
}

/* A bypass that a new ring ends is a part of that change.  A member that runs is heard about every
 * 100 ms. */
static void
on_bypassed(struct reader *r)
{
	r->bypass_at = r->now - earlier(value(r, 0), r->now);
	nodes_add(&r->change.bypassed, r->peer);
	if (value(r, 1) >= later(value(r, 0) / 2, 250 * MS))
		nodes_add(&r->change.silent, r->peer);
	if (!r->change.new_ring)
		stall_end(r, 0);
}

static void
on_sync_completed(struct reader *r)
{
	if (!r->life->sums)
		stall_end(r, r->change_at == 0 ? 0 : r->now - r->change_at);
}

/* Delivery stopped with the last token, if that is not overwritten. */
static void
on_trouble(struct reader *r)
{
	if (r->change_at != 0 || r->life->sums)
		return;
	r->change.at_least = r->token_at == 0;
	r->change_at = r->token_at == 0 || nodes_count(r->members) == 1 ? r->now : r->token_at;
}

static void
on_token(struct reader *r)
{
	r->token_at = r->now;
	if (!r->change.new_ring)
		r->change_at = 0;
}

static void
on_state(struct reader *r)
{
	r->life->whole |= is_named(r, "cause", 2, "start");
	r->change.oversized |= is_named(r, "cause", 2, "frame size");
	r->change.by_command |= is_named(r, "cause", 2, "by command");
	if (is_named(r, "cause", 2, "failed to receive"))
		nodes_add(&r->change.unreceived, r->peer);
	if (is_named(r, "ring_state", 1, "OPERATIONAL"))
		on_trouble(r);
	r->change.new_ring = true;
}

static void
on_condemned(struct reader *r)
{
	struct change *c = &r->change;

	nodes_add(is_named(r, "cause", 0, "left") ? &c->left
	    : is_named(r, "cause", 0, "port closed") ? &c->closed
	    : is_named(r, "cause", 0, "restarted") ? &c->restarted
	    : is_named(r, "cause", 0, "failed to receive") ? &c->unreceived : &c->accused, r->peer);
	if (is_named(r, "cause", 0, "lossy"))
		nodes_add(&c->lossy, r->peer);
	if (is_named(r, "cause", 0, "held up the ring"))
		nodes_add(&c->held_up, r->peer);
}

static struct rule *
rule_add(struct reader *r, enum fact_kind kind)
{
	struct rule *rule = &fact_add(r, kind, 0)->rule;

	(void) snprintf(rule->name, sizeof rule->name, "%s", r->event->text);
	rule->observer = node_of(r->story, r->event->value[0]);
	return rule;
}

static void
on_excluded(struct reader *r)
{
	struct rule *rule = rule_add(r, FACT_EXCLUDED);

	rule->lasted = value(r, 1);
	rule->limit = value(r, 2);
	rule->round_trip = value(r, 3);
	rule->loss_percent = r->event->value[4];
	if (strncmp(rule->name, "missing-", strlen("missing-")) == 0
	    || strcmp(rule->name, "unsent-data") == 0)
		nodes_add(&r->change.lacking, r->peer);
	if (strcmp(rule->name, "late-disk") == 0)
		nodes_add(&r->change.late_disk, r->peer);
}

static void
on_refused(struct reader *r)
{
	struct rule *rule = rule_add(r, FACT_REFUSED);

	rule->limit = value(r, 1);
	rule->round_trip = value(r, 2);
	rule->loss_percent = r->event->value[3];
	rule->version = r->event->value[4];
}

static void
on_silent(struct reader *r)
{
	nodes_add(&r->change.silent, r->peer);
}

static void
on_quiet(struct reader *r)
{
	if (r->now > r->quiet_until) {
		r->quiet = (struct nodes) { {} };
		r->quiet_at = r->now - value(r, 0);
		r->quiet_until = r->now + 2 * value(r, 1);
	}
	if (r->now - value(r, 0) < r->quiet_at + 2 * SLACK_NS && value(r, 0) > SLACK_NS)
		nodes_add(&r->quiet, r->peer);
}

/* The history on disk may end while members are silent. */
static void
stall_break(struct reader *r)
{
	if (!r->life->partial || r->now > r->quiet_until || nodes_count(r->quiet) == 0)
		return;
	r->change.silent = r->quiet;
	r->change.unfinished = r->change.at_least = true;
	stall_end(r, r->now - r->quiet_at);
}

static void
on_configuration(struct reader *r)
{
	struct change *c = &r->change;
	struct nodes ids = { {} }, before;
	char *end;

	for (const char *at = r->event->text; *at >= '0' && *at <= '9'; at = end + (*end == ' '))
		nodes_add(&ids, node_of(r->story, strtoull(at, &end, 10)));
	if (!is_named(r, "configuration_kind", 0, "regular")) {
		r->moved = ids;
		return;
	}
	if (nodes_count(r->moved) == 0)
		r->moved = nodes_or(nodes_and(r->members, ids), nodes_of(r->life->node));
	/* When the last ring is overwritten, it had at least the nodes that were given up. */
	if (nodes_count(r->members) == 0 && !r->life->whole)
		c->before = r->members = nodes_or(nodes_or(r->moved, c->accused),
		    nodes_or(c->left, c->closed));
	c->gone = nodes_or(c->gone, nodes_and(c->before, nodes_without(r->members, r->moved)));
	c->joined = nodes_or(c->joined, nodes_without(ids, r->moved));
	if (c->ring_at == 0 && nodes_count(c->gone) > 0)
		c->ring_at = r->now;
	change_add(r, FACT_RING, 0, &(struct change) { .after = ids,
	    .joined = nodes_without(ids, r->moved) })->value = r->event->value[1];
	before = r->members;
	r->members = ids;
	r->moved = (struct nodes) { {} };
	lasting_members(r, before);
}

/* The pause began between the last turn and the time of the next one. */
static void
on_paused(struct reader *r)
{
	fact_add(r, FACT_PAUSE, value(r, 0) + earlier(later(value(r, 1) - value(r, 0), 0) / 2,
	    50 * MS))->value = r->event->value[0];
}

static struct fact *
quorum_set(struct reader *r, bool quorate)
{
	const bool had = lasting_find(r, FACT_QUORUM, 0) != nullptr;
	struct fact *fact;

	lasting_end(r, quorate ? FACT_NO_QUORUM : FACT_QUORUM, 0, 0);
	fact = lasting_begin(r, quorate ? FACT_QUORUM : FACT_NO_QUORUM, 0, 0);
	fact->detail |= had && !quorate;
	return fact;
}

static void
on_quorum(struct reader *r)
{
	struct fact *fact = quorum_set(r, value(r, 0) != 0);

	if (fact->own == r->now)
		fact->value = r->event->value[1] % UINT32_MAX << 32 | (uint32_t) value(r, 2);
}

static void
on_witness(struct reader *r)
{
	const enum witness_event event = story_witness_event(r->event);
	struct fact *fact;

	if (event == WITNESS_NONE)
		return;
	fact = change_add(r, FACT_WITNESS, 0, &(struct change) { .after = r->members });
	fact->witness = event;
	fact->value = r->event->value[1];
	fact->detail = r->event->value[2] != 0;
}

static void
on_node_name(struct reader *r)
{
	story_name_add(r->story, r->life, r->now, r->peer, r->event->text);
}

static void
on_uptime(struct reader *r)
{
	fact_add(r, FACT_UPTIME, 0)->value = (uint64_t) value(r, 0);
}

/* --- paths and clients ----------------------------------------------------------------------- */

static void
on_bridged(struct reader *r)
{
	lasting_begin(r, FACT_BRIDGED, 0, value(r, 0))->value = node_of(r->story,
	    r->event->value[1]);
}

static void
on_link_closed(struct reader *r)
{
	lasting_link_close(r, link_of(r));
}

static void
slow_add(struct reader *r, uint64_t pid, bool disconnected)
{
	struct fact *fact = fact_add(r, FACT_SLOW, 0);

	fact->value = pid;
	fact->detail = disconnected;
}

static void
on_laggard(struct reader *r)
{
	slow_add(r, r->event->value[0], value(r, 1) != 0);
}

static void
leaving_set(struct reader *r, const char *by)
{
	r->life->stopped_at = r->now;
	(void) snprintf(r->life->stopped_by, sizeof r->life->stopped_by, "%s", by);
}

static void
on_leaving(struct reader *r)
{
	leaving_set(r, r->event->text);
}

/* Only a log line records this.  It names a link if the node has several. */
static void
address_loss_read(struct reader *r)
{
	const char *line = fplay_log_line(r->event);
	char address[sizeof r->spare.address] = "";
	struct fact *fact;

	if (sscanf(line, "No interface that is up has the address %47s", address) != 1)
		return;
	fact = fact_add(r, FACT_ADDRESS, 0);
	memcpy(fact->address, address, sizeof address);
	fact->detail = strstr(line, "cannot reach it until") != nullptr;
}

static void
on_log(struct reader *r)
{
	const struct old_line old = story_old_line(r->event, r->life->sums);

	address_loss_read(r);
	if (old.kind == OLD_LINK_CLOSED)
		lasting_link_close(r, (unsigned int) (old.value % LINKS_MAX));
	if (r->is_typed)
		return;
	if (old.kind == OLD_LAGGARD)
		slow_add(r, old.value, old.detail);
	else if (old.kind == OLD_LEAVING)
		leaving_set(r, old.by);
	else if (old.kind == OLD_PAUSED)
		(void) fact_add(r, FACT_PAUSE, (int64_t) (old.value % INT32_MAX) * MS);
	else if (old.kind == OLD_QUORUM)
		(void) quorum_set(r, old.detail);
	else if (old.kind == OLD_STRANGER)
		(void) fact_add(r, FACT_KEY, 0);
}

/* --- the file -------------------------------------------------------------------------------- */

/* Most events about paths only begin or end a fact, or report a whole one.  `link`, `value` and
 * `ago` say which value of the event has that, counted from 1.  `late` is added to `ago`. */
static const struct handler {
	const char *event;
	enum { MARK_BEGIN, MARK_END, MARK_WHOLE } mark;
	enum fact_kind kind;
	unsigned int link, value, ago;
	int64_t late;
	void (*take)(struct reader *r);		/* for all other events */
} handlers[] = {
	{ "token", .take = on_token }, { "engine", .take = on_witness },
	{ "key", .take = on_witness }, { "log", .take = on_log },
	{ "sync_completed", .take = on_sync_completed },
	/* The following ones are overwritten last. */
	{ "state", .take = on_state }, { "suspected", .take = on_trouble },
	{ "condemned", .take = on_condemned }, { "configuration", .take = on_configuration },
	{ "excluded", .take = on_excluded }, { "refused", .take = on_refused },
	{ "stalled", .take = on_stalled }, { "silent", .take = on_silent },
	{ "paused", .take = on_paused }, { "quorum", .take = on_quorum },
	{ "node_name", .take = on_node_name }, { "paths", .take = on_paths },
	{ "path_mtu", .take = on_path_size }, { "path_blocked", .take = on_path_size },
	{ "path_down", .take = on_path_down }, { "link_closed", .take = on_link_closed },
	{ "path_up", MARK_END, FACT_LINK, .link = 1 },
	/* A link that is down gets one probe in a second. */
	{ "path_answers", MARK_END, FACT_LINK, .link = 1, .late = 600 * MS },
	{ "path_lossy", .take = on_path_loss }, { "path_sound", .take = on_path_loss },
	/* The last frame came up to a second before the cut. */
	{ "unheard", MARK_BEGIN, FACT_UNHEARD, .ago = 1, .late = -300 * MS },
	{ "heard", MARK_END, FACT_UNHEARD, .late = 0 },
	{ "losing", MARK_BEGIN, FACT_LOSING, .late = 250 * MS },
	{ "losing_ended", MARK_END, FACT_LOSING, .ago = 1 },
	{ "stranger", MARK_BEGIN, FACT_KEY, .value = 1 },
	{ "slowed", MARK_WHOLE, FACT_SLOW, .ago = 1, .value = 2 },
	{ "laggard", .take = on_laggard }, { "leaving", .take = on_leaving },
	{ "quiet", .take = on_quiet }, { "last_heard", MARK_WHOLE, FACT_LAST_HEARD, .ago = 1 },
	{ "heard_again", MARK_WHOLE, FACT_HEARD_AGAIN, .late = 0 },
	{ "apart", MARK_WHOLE, FACT_APART, .ago = 1 },
	{ "bypassed", .take = on_bypassed }, { "bridged", .take = on_bridged },
	{ "direct", MARK_END, FACT_BRIDGED, .ago = 1 },
	{ "sick", MARK_BEGIN, FACT_SICK, .ago = 1, .value = 2 },
	{ "sick_ended", MARK_END, FACT_SICK, .ago = 1 },
	{ "removed", MARK_WHOLE, FACT_REMOVED, .late = 0 }, { "uptime", .take = on_uptime },
};

static void
handler_run(struct reader *r, const struct handler *h)
{
	const unsigned int link = h->link > 0 ? link_of(r) : 0;
	const int64_t ago = later((h->ago > 0 ? value(r, h->ago - 1) : 0) + h->late, 0);
	const uint64_t number = h->value > 0 ? r->event->value[h->value - 1] : 0;

	if (h->take != nullptr)
		h->take(r);
	else if (h->mark == MARK_BEGIN)
		lasting_begin(r, h->kind, link, ago)->value = number;
	else if (h->mark == MARK_END)
		lasting_end(r, h->kind, link, ago);
	else
		fact_add(r, h->kind, ago)->value = number;
}

/* Takes the events that are about the run, but do not show that its main thread worked. */
static bool
aside_take(struct reader *r, const char *name, int64_t at)
{
	struct life *life = r->life;
	struct fact *pause = life->watchdog ? &life->hang : &r->spare;

	if (strcmp(name, "saved") == 0) {
		life->previous = r->event->value[0];
		(void) snprintf(life->boot, sizeof life->boot, "%s", r->event->text);
	} else if (strcmp(name, "pause_cause") == 0) {
		for (size_t i = life->first; i < r->story->fact_count; i++)
			if (r->story->fact[i].kind == FACT_PAUSE
			    && r->story->fact[i].value == r->event->value[0])
				pause = &r->story->fact[i];
		pause->reason = (unsigned int) earlier(value(r, 1), UINT8_MAX);
	} else if (strcmp(name, "watchdog") == 0) {
		life->watchdog = r->dying = true;
		life->ran = later(life->ran, at - value(r, 0));
	} else if (strcmp(name, "result") == 0) {
		(void) snprintf(life->result, sizeof life->result, "%s", r->event->text);
		life->watchdog |= strcmp(life->result, "watchdog") == 0;
		life->end = life->watchdog && !r->dying ? at : 0;
	} else {
		return false;
	}
	return true;
}

static void
event_take(void *argument, const struct fplay_event *event)
{
	const int64_t at = (int64_t) (event->monotonic_ns % TIME_MAX);
	struct reader *r = argument;

	r->event = event;
	if (aside_take(r, event->site->name, at))
		return;
	r->now = later(r->now, at);
	r->dying |= strcmp(event->site->name, "crash") == 0;
	if (!r->dying && strcmp(event->thread, "helper") != 0)
		r->life->ran = r->now;
	for (size_t i = 0; i < sizeof handlers / sizeof handlers[0]; i++) {
		if (strcmp(handlers[i].event, event->site->name) != 0)
			continue;
		if (r->life->from == 0 && i >= (r->life->sums ? 5 : 3))
			r->life->from = r->now;
		r->peer = node_of(r->story, event->node);
		handler_run(r, &handlers[i]);
		return;
	}
}

void
story_read(struct story *story, struct life *life, struct fplay_file *file)
{
	const struct cs_record_head *h = fplay_file_head(file);
	const int64_t start = (int64_t) (h->start_monotonic_ns % TIME_MAX);
	struct reader *r = calloc(1, sizeof *r);
	const struct cs_record_site *site;

	*life = (struct life) { .file = file, .node = node_of(story, h->node_id),
	    .ending = story_ending(file), .first = story->fact_count, .start = start, .ran = start,
	    .partial = h->end == CS_RECORD_RUNNING && fplay_file_is_partial(file),
	    .offset = (int64_t) fplay_file_offset_ns(file) % (int64_t) (4 * TIME_MAX) };
	story->failed |= r == nullptr;
	if (r == nullptr)
		return;
	for (size_t i = 1; (site = fplay_file_site(file, i)) != nullptr; i++) {
		life->sums |= strcmp(site->name, "stalled") == 0;
		life->saves |= strcmp(site->name, "saved") == 0;
		r->is_typed |= strcmp(site->name, "laggard") == 0;
	}
	r->story = story;
	r->life = life;
	r->now = start;
	if (life->node != STORY_NOBODY)
		story->failed |= fplay_file_scan(file, event_take, r) < 0;
	r->now = life->partial ? life->ran : r->now;
	stall_break(r);
	life->from = life->whole ? start : life->from != 0 ? life->from : r->now;
	life->to = r->now;
	life->end = later(life->end, life->to);
	life->count = story->fact_count - life->first;
	lasting_finish(r);
	free(r);
}

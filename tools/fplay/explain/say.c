/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Puts nodes, times and paths into a sentence.
 */
#include <stdarg.h>
#include <string.h>

#include "tools/fplay/explain/words.h"

static void
time_put(struct fplay_out *out, int64_t ns)
{
	const long long s = (ns + 500 * MS) / (1000 * MS);
	char text[64];

	if (ns < 95 * MS)
		(void) snprintf(text, sizeof text, "%lld ms", (long long) later(ns / MS, 1));
	else if (s < 100)
		(void) snprintf(text, sizeof text, "%.1f s", (double) ns / 1e9);
	else if (s < 3600)
		(void) snprintf(text, sizeof text, "%lld min %lld s", s / 60, s % 60);
	else
		(void) snprintf(text, sizeof text, "%lld h %lld min", s / 3600, s / 60 % 60);
	fplay_put_text(out, text);
}

static void
nodes_put(struct words *w, struct nodes set)
{
	const struct story_node *node = w->story->node;
	const int64_t then = w->one->cause == CAUSE_START ? w->one->to : w->one->from;

	for (unsigned int left = nodes_count(set); left-- > 0;) {
		const char *at = w->out->at;
		unsigned int least = STORY_NOBODY;

		NODES_EACH(each, &set)
			least = least == STORY_NOBODY || node[each].id < node[least].id ? each
			    : least;
		set = nodes_without(set, nodes_of(least));
		fplay_put_plain(w->out, story_name(w->story, least, then));
		if (w->out->at == at) {
			fplay_put_text(w->out, at == w->start || at[-1] == '\n'
			    || (at > w->start + 1 && at[-2] == '.') ? "Node " : "node ");
			fplay_put_number(w->out, node[least].id, 10);
		}
		fplay_put_text(w->out, left > 1 ? ", " : left == 1 ? " and " : "");
	}
}

static void say_paths(struct words *w);

void
say(struct words *w, const char *format, ...)
{
	bool several = nodes_count(w->one->nodes) > 1;
	struct nodes set;
	va_list args;

	va_start(args, format);
	for (const char *at = format, *bar; *at != '\0'; at++) {
		if (*at != '$') {
			fplay_put(w->out, at, 1);
		} else if (*++at == 'n' || *at == 'N') {
			nodes_put(w, set = *at == 'N' ? w->one->nodes : va_arg(args, struct nodes));
			several = nodes_count(set) > 1;
		} else if (*at == 'P') {
			say_paths(w);
		} else if (*at == 'T') {
			say(w, w->one->open ? "$t until the end of the records"
			    : w->one->cut_short ? "$t or more" : "$t", w->one->to - w->one->from);
		} else if (*at == 't') {
			time_put(w->out, va_arg(args, int64_t));
		} else if (*at == 'd') {
			fplay_put_time(w->out, (uint64_t) va_arg(args, int64_t));
			w->out->at -= 3;	/* milliseconds are exact enough */
		} else if (*at == 'u') {
			fplay_put_number(w->out, va_arg(args, uint64_t), 10);
		} else if (*at == 's') {
			fplay_put_plain(w->out, va_arg(args, const char *));
		} else {
			bar = at + strcspn(at, "|");
			fplay_put(w->out, several ? bar + 1 : at + 1,
			    several ? strcspn(bar + 1, ")") : (size_t) (bar - at - 1));
			at = bar + strcspn(bar, ")");
		}
	}
	va_end(args);
}

/* "between A and B", or "from A to B" */
static void
say_paths(struct words *w)
{
	const struct incident *one = w->one;
	const struct nodes rest = nodes_without(nodes_or(one->senders, one->receivers), one->nodes);

	if (nodes_count(one->senders) == 0)
		say(w, "on the way to $n", one->receivers);
	else if (!nodes_meet(one->senders, one->receivers))
		say(w, "from $n to $n", one->senders, one->receivers);
	else if (nodes_count(rest) > 0)
		say(w, "between $n and the others ($n)", one->nodes, rest);
	else
		say(w, "between $n", one->nodes);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The page has three parts: the records as base64, a description of them as JSON, and the program
 * that shows them.  tools/fplay/timeline/data.js describes the bytes of a record.  The records are
 * written as they are read, so their number does not matter.
 *
 * Log lines, names of clients and the like come from users.  They are only in the base64 part and
 * in strings of JSON, where '<' is escaped, so none of them can be taken for a part of the page.
 */
#include <errno.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/fplay/explain/explain.h"
#include "tools/fplay/fplay_find.h"
#include "tools/fplay/fplay_print.h"
#include "tools/fplay/fplay_timeline.h"

#define RECORD_BYTES_MAX	(FPLAY_TEXT_BYTES_MAX + 128u)
#define PART_BYTES		(3u << 20)	/* a multiple of 3; browsers decode part by part */
#define SITES_MAX		65536u

/* What many records have in common.  Log lines differ in subsystem and level. */
struct site {
	const struct cs_record_site *site;
	const struct fplay_file *file;		/* has the names of its numbers */
	unsigned int level;
	char subsystem[24];
	uint32_t index;
	struct site *next;
};

struct timeline {
	FILE *to;
	struct fplay_merge *merge;
	const struct story *story;
	const struct fplay_select *select;
	void *tree;				/* of the sites, for tsearch() */
	struct site *first, **last;
	uint32_t site_count;
	uint64_t count, start_ns, time_ns;	/* wall clock of the first and of the last record */
	size_t len;
	uint8_t part[PART_BYTES + RECORD_BYTES_MAX];
};

/* --- base64 ---------------------------------------------------------------------------------- */

static void
part_write(struct timeline *t, size_t len)
{
	static const char letters[] =
	    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
	char line[4096];
	size_t at = 0;

	(void) fputs("<script type=\"text/plain\" class=\"records\">", t->to);
	for (size_t i = 0; i < len; i += 3) {
		const uint8_t *b = t->part + i;
		const uint32_t bits = (uint32_t) b[0] << 16
		    | (i + 1 < len ? (uint32_t) b[1] << 8 : 0) | (i + 2 < len ? b[2] : 0);

		line[at++] = letters[bits >> 18];
		line[at++] = letters[bits >> 12 & 63];
		line[at++] = i + 1 < len ? letters[bits >> 6 & 63] : '=';
		line[at++] = i + 2 < len ? letters[bits & 63] : '=';
		if (at == sizeof line || i + 3 >= len) {
			(void) fwrite(line, 1, at, t->to);
			at = 0;
		}
	}
	(void) fputs("</script>\n", t->to);
	t->len -= len;
	memmove(t->part, t->part + len, t->len);
}

static uint8_t *
number_put(uint8_t *at, uint64_t value)
{
	for (; value > 127; value >>= 7)
		*at++ = (uint8_t) (value & 127) | 128;
	*at++ = (uint8_t) value;
	return at;
}

/* --- sites ----------------------------------------------------------------------------------- */

static int
site_compare(const void *a, const void *b)
{
	const struct site *x = a, *y = b;

	if (x->site != y->site)
		return x->site < y->site ? -1 : 1;
	if (x->level != y->level)
		return x->level < y->level ? -1 : 1;
	return strcmp(x->subsystem, y->subsystem);
}

/* The number of the event's site, which is kept if it is new.  0 or -errno. */
static int
site_find(struct timeline *t, const struct fplay_event *event, uint32_t *ret_index)
{
	struct site key = { .site = event->site, .file = event->file, .level = fplay_level(event) };
	struct site **found, *site;

	(void) snprintf(key.subsystem, sizeof key.subsystem, "%s", fplay_subsystem(event));
	found = tfind(&key, &t->tree, site_compare);
	if (found != nullptr) {
		*ret_index = (*found)->index;
		return 0;
	}
	if (t->site_count == SITES_MAX)
		return -E2BIG;
	site = malloc(sizeof *site);
	if (site == nullptr)
		return -ENOMEM;
	*site = key;
	if (tsearch(site, &t->tree, site_compare) == nullptr) {
		free(site);
		return -ENOMEM;
	}
	*ret_index = site->index = t->site_count++;
	*t->last = site;
	t->last = &site->next;
	return 0;
}

/* --- records --------------------------------------------------------------------------------- */

static uint32_t
file_index(const struct fplay_merge *merge, const struct fplay_file *file)
{
	uint32_t i = 0;

	while (i + 1 < merge->count && merge->source[i].file != file)
		i++;
	return i;
}

/* What only some records have: the node that it is about, the values, and the text. */
static size_t
rest_make(uint8_t *rest, const struct fplay_event *event)
{
	const char *text = event->text;
	size_t values = CS_RECORD_VALUES, len = event->text_len;
	uint8_t *at = number_put(rest, event->node);

	while (values > 0 && event->value[values - 1] == 0)
		values--;
	if (event->site->kind == CS_RECORD_KIND_LOG) {
		values = 0;
		text = fplay_log_line(event);
		len = strlen(text);
	}
	at = number_put(at, values);
	for (size_t i = 0; i < values; i++)
		at = number_put(at, event->value[i]);
	if (len > 0)
		memcpy(at, text, len);
	return (size_t) (at - rest) + len;
}

static int
record_put(struct timeline *t, const struct fplay_event *event)
{
	const int64_t change_ns = (int64_t) (event->wall_ns - t->time_ns);
	uint8_t rest[RECORD_BYTES_MAX], *at = t->part + t->len;
	uint32_t site;
	size_t len;
	int r = site_find(t, event, &site);

	if (r < 0)
		return r;
	if (t->count++ == 0)
		t->start_ns = event->wall_ns;
	at = number_put(at, t->count == 1 ? 0 : change_ns < 0 ? (uint64_t) -change_ns * 2 - 1
	    : (uint64_t) change_ns * 2);
	at = number_put(at, site);
	at = number_put(at, file_index(t->merge, event->file));
	len = rest_make(rest, event);
	at = number_put(at, len);
	memcpy(at, rest, len);
	t->len = (size_t) (at - t->part) + len;
	t->time_ns = event->wall_ns;
	if (t->len >= PART_BYTES)
		part_write(t, PART_BYTES);
	return 0;
}

/* --- the description ------------------------------------------------------------------------- */

/* The names of the numbers that the site's text shows: "ring_state":["IDLE", ... */
static void
names_add(json_object *kinds, const struct site *site, bool as_phrases)
{
	const char *at = site->site->text, *name, *end;
	size_t len;

	while ((at = strchr(at, ':')) != nullptr && (end = strchr(++at, '}')) != nullptr) {
		const size_t kind_len = (size_t) (end - at);
		json_object *names;

		name = fplay_file_name(site->file, at, kind_len, 0, &len);
		if (kind_len < 2 || name == nullptr)
			continue;
		names = json_add_named(kinds, at, kind_len, json_checked(json_object_new_array()));
		for (uint64_t i = 1; name != nullptr; i++) {
			if (as_phrases)
				name = fplay_phrase(site->file, at, kind_len, i - 1, &len);
			json_append(names, json_new_text(name, len));
			name = fplay_file_name(site->file, at, kind_len, i, &len);
		}
	}
}

static json_object *
site_json(const struct site *site)
{
	const bool is_log = site->site->kind == CS_RECORD_KIND_LOG;
	json_object *object = json_new_object();

	json_add_string(object, "event", site->site->name);
	json_add_string(object, "subsystem", site->subsystem);
	json_add_uint(object, "level", site->level);
	json_add_string(object, "text", is_log ? "{line:s}" : site->site->text);
	names_add(json_add_object(object, "names"), site, /* as_phrases= */ false);
	names_add(json_add_object(object, "phrases"), site, /* as_phrases= */ true);
	return object;
}

/* The times of the page are in ns since the first record. */
static void
time_add(const struct timeline *t, json_object *object, const char *key, int64_t wall_ns)
{
	json_add_int(object, key, wall_ns - (int64_t) t->start_ns);
}

/* The losses of paths, without those that are only the result of an outage. */
static void
losses_add(const struct timeline *t, json_object *losses)
{
	const struct story *s = t->story;

	for (size_t i = 0; i < s->fact_count; i++) {
		const struct fact *f = &s->fact[i];
		json_object *loss;

		if (f->kind != FACT_LOSSY || f->incident == nullptr || f->peer == STORY_NOBODY)
			continue;
		loss = json_append(losses, json_new_object());
		json_add_int(loss, "file", f->life - s->life);
		json_add_uint(loss, "node", s->node[f->peer].id);
		json_add_uint(loss, "link", f->link);
		time_add(t, loss, "from", later(f->from, f->life->from));
		time_add(t, loss, "to", f->open ? s->end : earlier(f->to, f->life->end));
	}
}

/* What the lanes show of the incidents. */
static void
spans_add(const struct timeline *t, json_object *spans)
{
	static const char *const kinds[FACT_SLOW + 1] = { [FACT_STALL] = "stall",
	    [FACT_PAUSE] = "pause", [FACT_NO_QUORUM] = "inquorate" };
	const struct story *s = t->story;

	for (size_t i = 0; i < s->fact_count + s->life_count; i++) {
		const struct fact *f = i < s->fact_count ? &s->fact[i]
		    : &s->life[i - s->fact_count].hang;
		/* Delivery goes on while the token bypasses a member. */
		const int64_t spared = f->kind == FACT_STALL ? f->change->spared : 0;
		json_object *span;

		if (kinds[f->kind] == nullptr)
			continue;
		if (spared > 0 && f->to - f->from - spared < MS)
			continue;
		span = json_append(spans, json_new_object());
		json_add_string(span, "kind", kinds[f->kind]);
		json_add_int(span, "file", f->life - s->life);
		time_add(t, span, "from", f->from + spared);
		time_add(t, span, "to", f->open ? s->end : f->to);
	}
}

static void
incidents_add(const struct timeline *t, json_object *incidents)
{
	for (const struct incident *one = t->story->incidents; one != nullptr; one = one->next) {
		json_object *incident;

		if (!fplay_incident_selected(t->story, t->select, one))
			continue;
		incident = json_append(incidents, story_json(t->story, one));
		time_add(t, incident, "from", one->from);
		time_add(t, incident, "to", later(later(one->to, one->settled_at), one->back_at));
		time_add(t, incident, "settled", one->settled_at != 0 ? one->settled_at : one->to);
	}
}

/* What the main thread of a dead daemon was doing. */
static void
doing_add(json_object *object, const struct fplay_file *file)
{
	struct fplay_event event;

	if (fplay_file_head(file)->end == CS_RECORD_STOPPED || fplay_is_alive(file)
	    || !fplay_file_doing(file, 0, &event) || event.site == nullptr)
		return;
	json_add(object, "doing", fplay_json_text(&event));
}

static void
downtime_add(const struct timeline *t, json_object *object, const struct life *life)
{
	static const char *const causes[] = { [CAUSE_STOP] = "stop", [CAUSE_CRASH] = "crash",
	    [CAUSE_SILENCE] = "silence", [CAUSE_GAP] = "gap" };
	struct story_downtime down;
	json_object *downtime;

	if (!story_downtime(t->story, life, &down))
		return;
	downtime = json_add_object(object, "downtime");
	json_add_string(downtime, "cause", causes[down.cause]);
	json_add_int(downtime, "fenced", down.fenced);
	json_add_int(downtime, "skipsRuns", life->skips);
	time_add(t, downtime, "from", down.from);
	time_add(t, downtime, "to", down.to);
}

static void
files_add(const struct timeline *t, json_object *files)
{
	for (size_t i = 0; i < t->merge->count; i++) {
		const struct fplay_file *file = t->merge->source[i].file;
		const struct life *life = &t->story->life[i];
		json_object *object = json_append(files, fplay_json_file(file));

		doing_add(object, file);
		json_add_string(object, "name", story_name(t->story, life->node, life->to));
		downtime_add(t, object, life);
	}
}

static void
description_write(const struct timeline *t)
{
	json_object *object = json_new_object(), *sites;
	char start[24];	/* too exact for a number of JavaScript */

	(void) snprintf(start, sizeof start, "%llu", (unsigned long long) t->start_ns);
	json_add_uint(object, "count", t->count);
	json_add_string(object, "start", start);
	files_add(t, json_add_array(object, "files"));
	losses_add(t, json_add_array(object, "losses"));
	spans_add(t, json_add_array(object, "spans"));
	incidents_add(t, json_add_array(object, "incidents"));
	sites = json_add_array(object, "sites");
	for (const struct site *site = t->first; site != nullptr; site = site->next)
		json_append(sites, site_json(site));
	(void) fputs("<script type=\"application/json\" id=\"meta\">", t->to);
	json_write(t->to, object, JSON_IN_HTML);
	(void) fputs("</script>\n", t->to);
	(void) json_object_put(object);
}

/* --- the page -------------------------------------------------------------------------------- */

static const uint8_t style_css[] = {
#embed "timeline/style.css"
};
static const uint8_t page_html[] = {
#embed "timeline/page.html"
};
static const uint8_t data_js[] = {
#embed "timeline/data.js"
};
static const uint8_t marks_js[] = {
#embed "timeline/marks.js"
};
static const uint8_t draw_js[] = {
#embed "timeline/draw.js"
};
static const uint8_t list_js[] = {
#embed "timeline/list.js"
};
static const uint8_t main_js[] = {
#embed "timeline/main.js"
};

static void
element_write(FILE *to, const char *tag, const uint8_t *content, size_t len)
{
	(void) fprintf(to, "<%s>\n", tag);
	(void) fwrite(content, 1, len, to);
	(void) fprintf(to, "</%s>\n", tag);
}

static void
head_write(FILE *to)
{
	(void) fputs("<!DOCTYPE html><html lang=\"en\"><meta charset=\"utf-8\">\n"
	    "<meta name=\"viewport\" content=\"width=device-width\">"
	    "<title>Cluster timeline</title>\n", to);
	element_write(to, "style", style_css, sizeof style_css);
	(void) fwrite(page_html, 1, sizeof page_html, to);
}

static void
scripts_write(FILE *to)
{
	element_write(to, "script", data_js, sizeof data_js);
	element_write(to, "script", marks_js, sizeof marks_js);
	element_write(to, "script", draw_js, sizeof draw_js);
	element_write(to, "script", list_js, sizeof list_js);
	element_write(to, "script", main_js, sizeof main_js);
}

static int
page_write(struct timeline *t)
{
	struct fplay_event event;
	int r = 0;

	head_write(t->to);
	while (r == 0 && fplay_merge_next(t->merge, &event)) {
		event.wall_ns = event.last_wall_ns = story_time(t->story,
		    file_index(t->merge, event.file), event.monotonic_ns);
		if (fplay_selected(t->select, &event))
			r = record_put(t, &event);
	}
	part_write(t, t->len);
	description_write(t);
	scripts_write(t->to);
	return r;
}

int
fplay_timeline_write(const char *path, struct fplay_merge *merge, const struct story *story,
    const struct fplay_select *select, uint64_t *ret_count)
{
	struct timeline *t = calloc(1, sizeof *t);
	int r;

	if (t == nullptr)
		return -ENOMEM;
	t->merge = merge;
	t->story = story;
	t->select = select;
	t->last = &t->first;
	t->to = fopen(path, "we");
	if (t->to == nullptr) {
		r = -errno;
		free(t);
		return r;
	}
	errno = 0;
	r = page_write(t);
	if (ferror(t->to) != 0 && r == 0)
		r = errno != 0 ? -errno : -EIO;
	if (fclose(t->to) != 0 && r == 0)
		r = -errno;
	*ret_count = t->count;
	tdestroy(t->tree, free);
	free(t);
	return r;
}

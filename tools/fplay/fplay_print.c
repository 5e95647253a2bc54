/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * stdio formats a number in more time than is left for a whole line, so the few formats that are
 * needed here are written by hand.
 */
#include <string.h>
#include <time.h>

#include <corosync/util/units.h>
#include "tools/fplay/fplay_print.h"
#include "tools/common/text.h"

struct field {			/* {name:kind} of a site's text */
	const char *name, *kind;
	size_t name_len, kind_len;
};

/* --- pieces ---------------------------------------------------------------------------------- */

void
fplay_put(struct fplay_out *out, const char *text, size_t len)
{
	if (len > (size_t) (out->end - out->at))
		len = (size_t) (out->end - out->at);
	memcpy(out->at, text, len);
	out->at += len;
}

void
fplay_put_text(struct fplay_out *out, const char *text)
{
	fplay_put(out, text, strlen(text));
}

void
fplay_put_number(struct fplay_out *out, uint64_t value, unsigned int base)
{
	char digits[24], *at = digits + sizeof digits;

	do {
		*--at = "0123456789abcdef"[value % base];
		value /= base;
	} while (value > 0);
	fplay_put(out, at, (size_t) (digits + sizeof digits - at));
}

static void
put_padded(struct fplay_out *out, uint64_t value, unsigned int width)
{
	char digits[20];

	for (unsigned int i = width; i > 0; i--) {
		digits[i - 1] = (char) ('0' + value % 10);
		value /= 10;
	}
	fplay_put(out, digits, width);
}

/* Bytes at the beginning that need no escape in either form. */
static size_t
plain_len(const char *text, size_t len)
{
	size_t i = 0;

	while (i < len && text[i] >= 0x20 && text[i] < 0x7f && text[i] != '"' && text[i] != '\\')
		i++;
	return i;
}

static void
put_byte(struct fplay_out *out, const char *prefix, unsigned char byte)
{
	const char hex[] = { "0123456789abcdef"[byte >> 4], "0123456789abcdef"[byte & 15] };

	fplay_put_text(out, prefix);
	fplay_put(out, hex, sizeof hex);
}

static void
put_escaped(struct fplay_out *out, const char *text, size_t len, bool json)
{
	while (len > 0) {
		const unsigned char *at = (const unsigned char *) text;
		size_t size = plain_len(text, len);
		char one[JSON_CHARACTER_BYTES];

		if (size > 0) {
			fplay_put(out, text, size);
		} else if (json && (size = utf8_size(at, len)) > 0) {
			fplay_put_text(out, json_character(at, size, one));
		} else if ((size = text_letter(at, len)) > 0) {
			fplay_put(out, text, size);
		} else {	/* In JSON a byte must not look like the letter with its number. */
			put_byte(out, json ? "\\\\x" : "\\x", at[0]);
			size = 1;
		}
		text += size;
		len -= size;
	}
}

void
fplay_put_plain(struct fplay_out *out, const char *text)
{
	put_escaped(out, text, strlen(text), false);
}

void
fplay_put_string(struct fplay_out *out, const char *text, size_t len)
{
	fplay_put(out, "\"", 1);
	put_escaped(out, text, len, true);
	fplay_put(out, "\"", 1);
}

static void
put_duration(struct fplay_out *out, uint64_t ns)
{
	static const struct { uint64_t ns; const char *name; } units[] = {
		{ SEC_NS, " s" }, { 1000000, " ms" }, { 1000, " us" },
	};

	for (size_t i = 0; i < sizeof units / sizeof units[0]; i++) {
		if (ns < units[i].ns)
			continue;
		fplay_put_number(out, ns / units[i].ns, 10);
		fplay_put(out, ".", 1);
		put_padded(out, ns % units[i].ns * 1000 / units[i].ns, 3);
		fplay_put_text(out, units[i].name);
		return;
	}
	fplay_put_number(out, ns, 10);
	fplay_put_text(out, " ns");
}

/* --- fields ---------------------------------------------------------------------------------- */

/* The next field at or behind `*text`, which moves behind it.  Returns the text before the field,
 * with its length.  `field->name` is NULL at the end. */
static const char *
field_next(const char **text, struct field *field, size_t *ret_len)
{
	const char *start = *text, *open = strchr(start, '{');
	const char *close = open == NULL ? NULL : strchr(open, '}'), *colon;

	*field = (struct field) { 0 };
	if (close == NULL) {
		*ret_len = strlen(start);
		*text = start + *ret_len;
		return start;
	}
	*ret_len = (size_t) (open - start);
	*text = close + 1;
	field->name = open + 1;
	colon = memchr(open, ':', (size_t) (close - open));
	field->kind = colon == NULL ? close : colon + 1;
	field->kind_len = (size_t) (close - field->kind);
	field->name_len = (size_t) ((colon == NULL ? close : colon) - field->name);
	return start;
}

/* {node}: the member of the record. */
static bool
is_node(const struct field *field)
{
	return field->kind_len == 0;
}

static bool
is_string(const struct field *field)
{
	return field->kind_len == 1 && field->kind[0] == 's';
}

enum form { FORM_LINE, FORM_JSON_TEXT, FORM_JSON_VALUE };

static void
put_value(struct fplay_out *out, const struct fplay_event *event, const struct field *field,
    uint64_t value, enum form form)
{
	const bool json = form == FORM_JSON_VALUE;
	const char *name;
	size_t len;

	if (is_string(field)) {
		if (json)
			fplay_put_string(out, event->text, event->text_len);
		else
			put_escaped(out, event->text, event->text_len, false);
	} else if (field->kind_len == 1 && json) {
		fplay_put_number(out, value, 10);
	} else if (field->kind_len == 1 && field->kind[0] == 't') {
		put_duration(out, value);
	} else if (field->kind_len == 1) {
		fplay_put_number(out, value, field->kind[0] == 'x' ? 16 : 10);
	} else {
		name = fplay_file_name(event->file, field->kind, field->kind_len, value, &len);
		if (name == NULL)
			fplay_put_number(out, value, 10);
		else if (json)
			fplay_put_string(out, name, len);
		else
			put_escaped(out, name, len, form == FORM_JSON_TEXT);
	}
}

/* The next field that has a value.  `*used` counts the values. */
static bool
value_next(const struct fplay_event *event, const char **text, size_t *used, struct field *field,
    uint64_t *ret_value)
{
	size_t len;

	for (;;) {
		(void) field_next(text, field, &len);
		if (field->name == NULL)
			return false;
		if (is_node(field))
			continue;
		*ret_value = 0;
		if (is_string(field))
			return true;
		if (*used == CS_RECORD_VALUES)
			return false;
		*ret_value = event->value[(*used)++];
		return true;
	}
}

bool
fplay_value(const struct fplay_event *event, const char *name, uint64_t *ret_value)
{
	const char *text = event->site->text;
	struct field field;
	size_t used = 0;

	while (value_next(event, &text, &used, &field, ret_value))
		if (strlen(name) == field.name_len && memcmp(name, field.name, field.name_len) == 0)
			return true;
	return false;
}

/* --- log lines ------------------------------------------------------------------------------- */

/* One of the four texts of a log line. */
static const char *
log_part(const struct fplay_event *event, unsigned int part)
{
	const char *at = event->text, *end = event->text + event->text_len;

	while (part-- > 0 && at < end)
		at += strlen(at) + 1;
	return at < end ? at : "";
}

const char *
fplay_log_line(const struct fplay_event *event)
{
	return log_part(event, 3);
}

const char *
fplay_subsystem(const struct fplay_event *event)
{
	return event->site->kind == CS_RECORD_KIND_LOG ? log_part(event, 0)
	    : event->site->subsystem;
}

unsigned int
fplay_level(const struct fplay_event *event)
{
	uint64_t level = event->site->kind == CS_RECORD_KIND_LOG ? event->value[0]
	    : event->site->level;

	return level > 8 ? 8 : (unsigned int) level;
}

const char *
fplay_level_name(unsigned int level)
{
	static const char *const names[] = { "emerg", "alert", "crit", "error", "warning", "notice",
	    "info", "debug", "trace" };

	return names[level < 8 ? level : 8];
}

/* --- whole events ---------------------------------------------------------------------------- */

static void
sentence(struct fplay_out *out, const struct fplay_event *event, bool json)
{
	const char *text = event->site->text, *before;
	const char *end = text + strcspn(text, "|");	/* the rest is for programs only */
	struct field field = { 0 };
	size_t used = 0, len;

	if (event->site->kind == CS_RECORD_KIND_LOG) {
		const char *line = fplay_log_line(event);

		put_escaped(out, line, strlen(line), json);
		return;
	}
	do {
		before = field_next(&text, &field, &len);
		if (before + len >= end) {
			put_escaped(out, before, (size_t) (end - before), json);
			break;
		}
		put_escaped(out, before, len, json);
		if (field.name == NULL)
			break;
		if (is_node(&field))
			fplay_put_number(out, event->node, 10);
		else if (is_string(&field))
			put_escaped(out, event->text, event->text_len, json);
		else if (used < CS_RECORD_VALUES)
			put_value(out, event, &field, event->value[used++],
			    json ? FORM_JSON_TEXT : FORM_LINE);
	} while (text < end);
}

void
fplay_text(struct fplay_out *out, const struct fplay_event *event)
{
	sentence(out, event, false);
}

void
fplay_json_text(struct fplay_out *out, const struct fplay_event *event)
{
	fplay_put(out, "\"", 1);
	sentence(out, event, true);
	fplay_put(out, "\"", 1);
}

/* The local time of a second is computed once for all of its events. */
void
fplay_put_time(struct fplay_out *out, uint64_t wall_ns)
{
	static char text[32];
	static uint64_t known = UINT64_MAX;
	uint64_t seconds = wall_ns / SEC_NS;
	time_t clock = (time_t) seconds;
	struct tm tm;

	if (seconds != known) {
		text[0] = '\0';
		if (localtime_r(&clock, &tm) != NULL)
			(void) strftime(text, sizeof text, "%Y-%m-%d %T", &tm);
		known = seconds;
	}
	fplay_put_text(out, text);
	fplay_put(out, ".", 1);
	put_padded(out, wall_ns % SEC_NS / 1000, 6);
}

void
fplay_line(struct fplay_out *out, const struct fplay_event *event, uint64_t number, bool with_time,
    bool with_node)
{
	const char *subsystem = fplay_subsystem(event);

	fplay_put_text(out, "rec=[");
	fplay_put_number(out, number, 10);
	fplay_put_text(out, "] ");
	if (with_time) {
		fplay_put_text(out, "time=[");
		fplay_put_time(out, event->wall_ns);
		fplay_put_text(out, "] ");
	}
	if (with_node) {
		fplay_put_text(out, "node=[");
		fplay_put_number(out, fplay_file_head(event->file)->node_id, 10);
		fplay_put_text(out, "] ");
	}
	if (with_time) {
		fplay_put_text(out, "subsystem=[");
		put_escaped(out, subsystem, strlen(subsystem), false);
		fplay_put_text(out, "] level=[");
		fplay_put_text(out, fplay_level_name(fplay_level(event)));
		fplay_put_text(out, "] ");
	}
	fplay_put_text(out, "Log Message=");
	fplay_text(out, event);
	fplay_put(out, "\n", 1);
}

static void
put_key(struct fplay_out *out, const char *key)
{
	fplay_put(out, ",\"", 2);
	fplay_put_text(out, key);
	fplay_put(out, "\":", 2);
}

void
fplay_put_named(struct fplay_out *out, const char *key, const char *text)
{
	put_key(out, key);
	fplay_put_string(out, text, strlen(text));
}

static void
put_seconds(struct fplay_out *out, uint64_t ns)
{
	fplay_put_number(out, ns / SEC_NS, 10);
	fplay_put(out, ".", 1);
	put_padded(out, ns % SEC_NS, 9);
}

static void
put_values(struct fplay_out *out, const struct fplay_event *event)
{
	const char *text = event->site->text;
	const char *mark = "";
	struct field field;
	size_t used = 0;
	uint64_t value;

	fplay_put(out, "{", 1);
	while (value_next(event, &text, &used, &field, &value)) {
		fplay_put_text(out, mark);
		fplay_put_string(out, field.name, field.name_len);
		fplay_put(out, ":", 1);
		put_value(out, event, &field, value, FORM_JSON_VALUE);
		mark = ",";
	}
	fplay_put(out, "}", 1);
}

void
fplay_json(struct fplay_out *out, const struct fplay_event *event, uint64_t number)
{
	fplay_put_text(out, "{\"record\":");
	fplay_put_number(out, number, 10);
	put_key(out, "node");
	fplay_put_number(out, fplay_file_head(event->file)->node_id, 10);
	put_key(out, "time");
	put_seconds(out, event->wall_ns);
	fplay_put_named(out, "event", event->site->name);
	fplay_put_named(out, "subsystem", fplay_subsystem(event));
	fplay_put_named(out, "level", fplay_level_name(fplay_level(event)));
	fplay_put_named(out, "thread", event->thread);
	if (event->node != 0) {
		put_key(out, "peer");
		fplay_put_number(out, event->node, 10);
	}
	if (event->site->kind != CS_RECORD_KIND_LOG) {
		put_key(out, "values");
		put_values(out, event);
	}
	put_key(out, "text");
	fplay_json_text(out, event);
	fplay_put(out, "}\n", 2);
}

void
fplay_json_file(struct fplay_out *out, const struct fplay_file *file)
{
	static const char *const ends[] = { "running", "stopped", "crashed" };
	const struct cs_record_head *h = fplay_file_head(file);
	const char *path = fplay_file_path(file);

	fplay_put_text(out, "{\"file\":");
	fplay_put_string(out, path, strlen(path));
	put_key(out, "node");
	fplay_put_number(out, h->node_id, 10);
	fplay_put_named(out, "host", h->host);
	fplay_put_named(out, "instance", h->instance);
	fplay_put_named(out, "release", h->release);
	put_key(out, "pid");
	fplay_put_number(out, h->pid, 10);
	put_key(out, "start");
	put_seconds(out, h->start_wall_ns);
	put_key(out, "start_monotonic");
	put_seconds(out, h->start_monotonic_ns);
	fplay_put_named(out, "end", h->end < 3 ? ends[h->end] : "?");
	put_key(out, "end_value");
	fplay_put_number(out, h->end_value, 10);
	fplay_put(out, "}\n", 2);
}

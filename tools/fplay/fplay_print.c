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

/* JSON has its own escapes, so `json` copies the text unchanged. */
static void
put_escaped(struct fplay_out *out, const char *text, size_t len, bool json)
{
	for (size_t at = 0; at < len;) {
		const size_t plain_len = json ? len : text_plain_len(text + at, len - at);
		struct text_piece piece;

		fplay_put(out, text + at, plain_len);
		at += plain_len;
		if (at == len)
			return;
		piece = text_piece_next(TEXT_LINE, text + at, len - at);
		fplay_put(out, piece.str, piece.len);
		at += piece.used;
	}
}

void
fplay_put_plain(struct fplay_out *out, const char *text)
{
	put_escaped(out, text, strlen(text), false);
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
	const char *close = open == nullptr ? nullptr : strchr(open, '}'), *colon;

	*field = (struct field) {};
	if (close == nullptr) {
		*ret_len = strlen(start);
		*text = start + *ret_len;
		return start;
	}
	*ret_len = (size_t) (open - start);
	*text = close + 1;
	field->name = open + 1;
	colon = memchr(open, ':', (size_t) (close - open));
	field->kind = colon == nullptr ? close : colon + 1;
	field->kind_len = (size_t) (close - field->kind);
	field->name_len = (size_t) ((colon == nullptr ? close : colon) - field->name);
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

const char *
fplay_phrase(const struct fplay_file *file, const char *list, size_t list_len, uint64_t value,
    size_t *ret_len)
{
	static const char suffix[] = ".words";
	char words[sizeof ((struct cs_record_site *) nullptr)->name];
	const char *phrase = nullptr;

	if (list_len + sizeof suffix <= sizeof words) {
		memcpy(words, list, list_len);
		memcpy(words + list_len, suffix, sizeof suffix);
		phrase = fplay_file_name(file, words, strlen(words), value, ret_len);
	}
	return phrase != nullptr ? phrase : fplay_file_name(file, list, list_len, value, ret_len);
}

static void
put_value(struct fplay_out *out, const struct fplay_event *event, const struct field *field,
    uint64_t value, bool json)
{
	const char *name;
	size_t len;

	if (field->kind_len == 1 && field->kind[0] == 't') {
		put_duration(out, value);
	} else if (field->kind_len == 1) {
		fplay_put_number(out, value, field->kind[0] == 'x' ? 16 : 10);
	} else {
		name = fplay_phrase(event->file, field->kind, field->kind_len, value, &len);
		if (name == nullptr)
			fplay_put_number(out, value, 10);
		else
			put_escaped(out, name, len, json);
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
		if (field->name == nullptr)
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
	struct field field = {};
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
		if (field.name == nullptr)
			break;
		if (is_node(&field))
			fplay_put_number(out, event->node, 10);
		else if (is_string(&field))
			put_escaped(out, event->text, event->text_len, json);
		else if (used < CS_RECORD_VALUES)
			put_value(out, event, &field, event->value[used++], json);
	} while (text < end);
}

void
fplay_text(struct fplay_out *out, const struct fplay_event *event)
{
	sentence(out, event, false);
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
		if (localtime_r(&clock, &tm) != nullptr)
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

/* --- JSON ------------------------------------------------------------------------------------ */

json_object *
fplay_json_text(const struct fplay_event *event)
{
	char text[FPLAY_SENTENCE_BYTES];
	struct fplay_out out = { text, text + sizeof text };

	sentence(&out, event, true);
	return json_new_message(text, (size_t) (out.at - text));
}

void
fplay_put_seconds(struct fplay_out *out, uint64_t ns)
{
	fplay_put_number(out, ns / SEC_NS, 10);
	fplay_put(out, ".", 1);
	put_padded(out, ns % SEC_NS, 9);
}

static void
member_number(struct fplay_members *members, const char *key, enum fplay_type type, uint64_t number)
{
	members->member[members->count++] = (struct fplay_member) { .key = key,
	    .key_len = strlen(key), .type = type, .number = number };
}

static void
member_name(struct fplay_members *members, const char *key, const char *name)
{
	members->member[members->count++] = (struct fplay_member) { .key = key,
	    .key_len = strlen(key), .type = FPLAY_TEXT, .text = name, .len = strlen(name) };
}

static struct fplay_member
member_of_field(const struct fplay_event *event, const struct field *field, uint64_t value)
{
	struct fplay_member member = { .key = field->name, .key_len = field->name_len,
	    .is_value = true, .number = value };

	if (is_string(field)) {
		member.text = event->text_len > 0 ? event->text : "";
		member.len = event->text_len;
	} else if (field->kind_len > 1) {
		member.text = fplay_file_name(event->file, field->kind, field->kind_len, value,
		    &member.len);
	}
	member.type = member.text != nullptr ? FPLAY_TEXT : FPLAY_NUMBER;
	return member;
}

static void
members_of_fields(struct fplay_members *members, const struct fplay_event *event)
{
	const char *text = event->site->text;
	struct field field;
	size_t used = 0;
	uint64_t value;

	member_number(members, "values", FPLAY_VALUES, 0);
	/* Only a damaged site has too many fields.  The last place is for the sentence. */
	while (members->count < FPLAY_MEMBERS_MAX - 1
	    && value_next(event, &text, &used, &field, &value))
		members->member[members->count++] = member_of_field(event, &field, value);
}

void
fplay_members(const struct fplay_event *event, uint64_t number, struct fplay_members *ret_members)
{
	struct fplay_members *members = ret_members;
	struct fplay_out out = { members->sentence, members->sentence + FPLAY_SENTENCE_BYTES };

	members->count = 0;
	member_number(members, "record", FPLAY_NUMBER, number);
	member_number(members, "node", FPLAY_NUMBER, fplay_file_head(event->file)->node_id);
	member_number(members, "time", FPLAY_SECONDS, event->wall_ns);
	member_name(members, "event", event->site->name);
	member_name(members, "subsystem", fplay_subsystem(event));
	member_name(members, "level", fplay_level_name(fplay_level(event)));
	member_name(members, "thread", event->thread);
	if (event->node != 0)
		member_number(members, "peer", FPLAY_NUMBER, event->node);
	if (event->site->kind != CS_RECORD_KIND_LOG)
		members_of_fields(members, event);
	sentence(&out, event, true);
	members->member[members->count++] = (struct fplay_member) { .key = "text",
	    .key_len = strlen("text"), .type = FPLAY_MESSAGE, .text = members->sentence,
	    .len = (size_t) (out.at - members->sentence) };
}

static json_object *
seconds_json(uint64_t ns)
{
	return json_new_decimal("%llu.%09llu", (unsigned long long) (ns / SEC_NS),
	    (unsigned long long) (ns % SEC_NS));
}

json_object *
fplay_json_file(const struct fplay_file *file)
{
	static const char *const ends[] = { "running", "stopped", "crashed" };
	const struct cs_record_head *h = fplay_file_head(file);
	json_object *object = json_new_object();

	json_add_string(object, "file", fplay_file_path(file));
	json_add_uint(object, "node", h->node_id);
	json_add_string(object, "host", h->host);
	json_add_string(object, "instance", h->instance);
	json_add_string(object, "release", h->release);
	json_add_uint(object, "pid", h->pid);
	json_add(object, "start", seconds_json(h->start_wall_ns));
	json_add(object, "start_monotonic", seconds_json(h->start_monotonic_ns));
	json_add_string(object, "end", h->end < 3 ? ends[h->end] : "?");
	json_add_uint(object, "end_value", h->end_value);
	return object;
}

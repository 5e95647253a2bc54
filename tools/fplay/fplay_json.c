/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A record can have millions of events, and an object of json-c for each would take five times as
 * long as all other work.  So json-c lays out each kind of event once, with gaps for the values.
 */
#include <json-c/printbuf.h>

#include "tools/fplay/fplay_json.h"

struct layout {
	const char *text;
	size_t len, gap_count;
	struct gap {
		size_t offset;		/* in the text */
		size_t member;
	} gap[FPLAY_MEMBERS_MAX];
};

/* The serializer of a gap prints nothing, and notes its place.  The gap's value is its member. */
static int
gap_note(json_object *gap, struct printbuf *text, int, int)
{
	struct layout *layout = json_object_get_userdata(gap);

	layout->gap[layout->gap_count++] = (struct gap) { .offset = (size_t) printbuf_length(text),
	    .member = (size_t) json_object_get_uint64(gap) };
	return 0;
}

/* `object` is empty, and owns the layout afterwards.  The text is not escaped further, so the keys
 * must not have control characters. */
static void
layout_make(json_object *object, const struct fplay_members *members)
{
	struct layout *layout = calloc(1, sizeof *layout);
	json_object *values = nullptr;

	json_require(layout != nullptr);
	json_object_set_userdata(object, layout, json_object_free_userdata);
	for (size_t i = 0; i < members->count; i++) {
		const struct fplay_member *member = &members->member[i];
		char key[256];

		(void) text_escape(TEXT_REVERSIBLE, member->key, member->key_len, key, sizeof key);
		if (member->type == FPLAY_VALUES)
			values = json_add_object(object, key);
		else
			json_object_set_serializer(json_add(member->is_value ? values : object, key,
			    json_new_uint(i)), gap_note, layout, nullptr);
	}
	layout->text = json_object_to_json_string_length(object, JSON_C_TO_STRING_NOSLASHESCAPE,
	    &layout->len);
	json_require(layout->text != nullptr);
}

static json_object *
child_get(json_object *parent, const char *key)
{
	json_object *child = json_object_object_get(parent, key);

	return child != nullptr ? child : json_add_object(parent, key);
}

/* Events have the same members if they agree in the site's text and in having a peer.  All log
 * lines are of one kind. */
static const struct layout *
layout_get(json_object *layouts, const struct fplay_event *event,
    const struct fplay_members *members)
{
	json_object *group = child_get(layouts, event->node != 0 ? "peer" : "no peer");
	json_object *object = event->site->kind == CS_RECORD_KIND_LOG ? child_get(group, "log")
	    : child_get(child_get(group, "sites"), event->site->text);

	if (json_object_get_userdata(object) == nullptr)
		layout_make(object, members);
	return json_object_get_userdata(object);
}

static void
string_write(FILE *to, const struct fplay_member *member)
{
	json_object *string;

	if (text_plain_len(member->text, member->len) == member->len
	    && memchr(member->text, '"', member->len) == nullptr) {
		(void) putc_unlocked('"', to);
		(void) fwrite_unlocked(member->text, 1, member->len, to);
		(void) putc_unlocked('"', to);
		return;
	}
	string = member->type == FPLAY_MESSAGE ? json_new_message(member->text, member->len)
	    : json_new_text(member->text, member->len);
	json_write(to, string, JSON_COMPACT);
	(void) json_object_put(string);
}

static void
value_write(FILE *to, const struct fplay_member *member)
{
	char digits[32];
	struct fplay_out out = { digits, digits + sizeof digits };

	if (member->type == FPLAY_NUMBER)
		fplay_put_number(&out, member->number, 10);
	else if (member->type == FPLAY_SECONDS)
		fplay_put_seconds(&out, member->number);
	else
		string_write(to, member);
	(void) fwrite_unlocked(digits, 1, (size_t) (out.at - digits), to);
}

void
fplay_json_write(FILE *to, json_object *layouts, const struct fplay_event *event, uint64_t number)
{
	struct fplay_members members;
	const struct layout *layout;
	size_t written = 0;

	fplay_members(event, number, &members);
	layout = layout_get(layouts, event, &members);
	for (size_t i = 0; i < layout->gap_count; i++) {
		const struct gap *gap = &layout->gap[i];

		(void) fwrite_unlocked(layout->text + written, 1, gap->offset - written, to);
		value_write(to, &members.member[gap->member]);
		written = gap->offset;
	}
	(void) fwrite_unlocked(layout->text + written, 1, layout->len - written, to);
	(void) putc_unlocked('\n', to);
}

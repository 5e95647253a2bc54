/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Events of the flight recorder as text and as JSON.
 */
#ifndef TOOLS_FPLAY_PRINT_H
#define TOOLS_FPLAY_PRINT_H
#include <stddef.h>
#include <stdint.h>

#include <corosync/util/json.h>
#include "tools/fplay/fplay_file.h"

/* Text that is being made.  Text that does not fit is cut. */
struct fplay_out {
	char *at, *end;
};

#define FPLAY_MEMBERS_MAX	32u
#define FPLAY_SENTENCE_BYTES	32768u

enum fplay_type { FPLAY_NUMBER, FPLAY_SECONDS, FPLAY_TEXT, FPLAY_MESSAGE, FPLAY_VALUES };

/* The members that an event has in JSON. */
struct fplay_members {
	size_t count;
	struct fplay_member {
		const char *key, *text;
		size_t key_len, len;
		uint64_t number;	/* for FPLAY_SECONDS in nanoseconds */
		enum fplay_type type;
		bool is_value;		/* it is inside of the object FPLAY_VALUES */
	} member[FPLAY_MEMBERS_MAX];
	char sentence[FPLAY_SENTENCE_BYTES];
};

/* The sentence of the event for people.  Control characters in it are written as \x0A. */
void fplay_text(struct fplay_out *out, const struct fplay_event *event);
json_object *fplay_json_text(const struct fplay_event *event);
/* One line with a newline.  `number`: of the event in the order of times. */
void fplay_line(struct fplay_out *out, const struct fplay_event *event, uint64_t number,
    bool with_time, bool with_node);
void fplay_members(const struct fplay_event *event, uint64_t number,
    struct fplay_members *ret_members);
json_object *fplay_json_file(const struct fplay_file *file);

/* As fplay_file_name(), but returns the words for a sentence if the record has such a list. */
const char *fplay_phrase(const struct fplay_file *file, const char *list, size_t list_len,
    uint64_t value, size_t *ret_len);
/* "error", "debug" and so on. */
const char *fplay_level_name(unsigned int level);
/* Log lines have a subsystem and a level of their own. */
const char *fplay_subsystem(const struct fplay_event *event);
unsigned int fplay_level(const struct fplay_event *event);
/* The last part of a log line, which people read. */
const char *fplay_log_line(const struct fplay_event *event);
/* The value of the field `name`.  False: the event has none. */
bool fplay_value(const struct fplay_event *event, const char *name, uint64_t *ret_value);

void fplay_put(struct fplay_out *out, const char *text, size_t len);
void fplay_put_text(struct fplay_out *out, const char *text);
void fplay_put_number(struct fplay_out *out, uint64_t value, unsigned int base);
/* Text of a user for a terminal. */
void fplay_put_plain(struct fplay_out *out, const char *text);
/* The local date and time, with microseconds. */
void fplay_put_time(struct fplay_out *out, uint64_t wall_ns);
void fplay_put_seconds(struct fplay_out *out, uint64_t ns);
#endif

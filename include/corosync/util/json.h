/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Builds and prints JSON with json-c, for programs only: the libraries do not link it.  json-c
 * would print a value that it could not allocate as null, so a lack of memory ends the program.
 */
#ifndef COROSYNC_UTIL_JSON_H
#define COROSYNC_UTIL_JSON_H
#include <limits.h>
#include <stdarg.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <json-c/json_object.h>

#include <corosync/util/escape.h>

enum json_style {
	JSON_COMPACT,	/* one line without blanks */
	JSON_LINE,	/* one line */
	JSON_INDENTED,
	JSON_IN_HTML,	/* compact, and without a '<' that could end the script element */
};

static inline void
json_require(bool has_memory)
{
	if (has_memory)
		return;
	(void) fputs("There is not enough memory for the JSON output\n", stderr);
	exit(EXIT_FAILURE);
}

static inline json_object *
json_checked(json_object *value)
{
	json_require(value != nullptr);
	return value;
}

/* --- values --- */

static inline json_object *
json_new_object(void)
{
	return json_checked(json_object_new_object());
}

/* JSON cannot hold a byte that is no UTF-8, so the string has the four characters \xNN for it. */
static inline json_object *
json_new_escaped(enum text_rules rules, const char *text, size_t len)
{
	json_object *string;
	size_t used = 0;
	char *escaped;
	int size;

	json_require(!ckd_mul(&size, len, TEXT_ESCAPE_BYTES));
	if (text_plain_len(text, len) == len)
		return json_checked(json_object_new_string_len(len > 0 ? text : "", (int) len));
	escaped = malloc((size_t) size);
	json_require(escaped != nullptr);
	for (size_t at = 0; at < len;) {
		const struct text_piece piece = text_piece_next(rules | TEXT_KEEP_CONTROLS,
		    text + at, len - at);

		memcpy(escaped + used, piece.str, piece.len);
		used += piece.len;
		at += piece.used;
	}
	string = json_object_new_string_len(escaped, (int) used);
	free(escaped);
	return json_checked(string);
}

/* A name or a value.  Different bytes give different strings. */
static inline json_object *
json_new_text(const void *text, size_t len)
{
	return json_new_escaped(TEXT_REVERSIBLE, text, len);
}

/* A message for people.  The escapes of the names that it quotes are not escaped again. */
static inline json_object *
json_new_message(const char *text, size_t len)
{
	return json_new_escaped(TEXT_LINE, text, len);
}

static inline json_object *
json_new_string(const char *text)
{
	return json_new_text(text, strlen(text));
}

static inline json_object *
json_new_uint(uint64_t value)
{
	return json_checked(json_object_new_uint64(value));
}

/* A number with exactly these digits.  A double cannot hold a time with its nanoseconds. */
static inline json_object * __attribute__((format(printf, 1, 2)))
json_new_decimal(const char *format, ...)
{
	char digits[48];
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(digits, sizeof digits, format, arguments);
	va_end(arguments);
	return json_checked(json_object_new_double_s(strtod(digits, nullptr), digits));
}

/* --- members and elements: the parent takes the value, and NULL is null --- */

static inline json_object *
json_add(json_object *object, const char *key, json_object *value)
{
	json_require(json_object_object_add(object, key, value) == 0);
	return value;
}

/* For a key that comes from outside, and may have any bytes. */
static inline json_object *
json_add_named(json_object *object, const char *key, size_t len, json_object *value)
{
	json_object *name = json_new_text(key, len);

	(void) json_add(object, json_object_get_string(name), value);
	(void) json_object_put(name);
	return value;
}

static inline json_object *
json_add_object(json_object *object, const char *key)
{
	return json_add(object, key, json_new_object());
}

static inline json_object *
json_add_array(json_object *object, const char *key)
{
	return json_add(object, key, json_checked(json_object_new_array()));
}

static inline void
json_add_string(json_object *object, const char *key, const char *text)
{
	(void) json_add(object, key, json_new_string(text));
}

static inline void
json_add_uint(json_object *object, const char *key, uint64_t value)
{
	(void) json_add(object, key, json_new_uint(value));
}

static inline void
json_add_int(json_object *object, const char *key, int64_t value)
{
	(void) json_add(object, key, json_checked(json_object_new_int64(value)));
}

static inline void
json_add_bool(json_object *object, const char *key, bool value)
{
	(void) json_add(object, key, json_checked(json_object_new_boolean(value)));
}

static inline json_object *
json_append(json_object *array, json_object *value)
{
	json_require(json_object_array_add(array, value) == 0);
	return value;
}

static inline void
json_add_ids(json_object *object, const char *key, const uint32_t *ids, size_t count)
{
	json_object *array = json_add_array(object, key);

	for (size_t i = 0; i < count; i++)
		(void) json_append(array, json_new_uint(ids[i]));
}

/* --- output --- */

/* json-c escapes only the control characters that JSON forbids.  Terminals obey others too, which
 * can only be inside of strings, so they are escaped here. */
static inline void
json_write(FILE *to, json_object *value, enum json_style style)
{
	const int flags = JSON_C_TO_STRING_NOSLASHESCAPE
	    | (style == JSON_LINE || style == JSON_INDENTED ? JSON_C_TO_STRING_SPACED : 0)
	    | (style == JSON_INDENTED ? JSON_C_TO_STRING_PRETTY : 0);
	const uint8_t markup = style == JSON_IN_HTML ? '<' : '\0';
	size_t len, written = 0;
	const uint8_t *text = (const uint8_t *) json_object_to_json_string_length(value, flags,
	    &len);

	json_require(text != nullptr);
	for (size_t at = 0; at < len; at++) {
		size_t size;

		if (text[at] <= '~' && text[at] != markup)
			continue;
		size = utf8_size(text + at, len - at);
		if (size == 0 || (size > 1 && !text_is_control(utf8_code(text + at, size))))
			continue;
		(void) fwrite(text + written, 1, at - written, to);
		(void) fprintf(to, "\\u%04x", utf8_code(text + at, size));
		written = at + size;
	}
	(void) fwrite(text + written, 1, len - written, to);
}

/* Prints the value and a newline on standard output, and frees it. */
static inline void
json_print(json_object *value, enum json_style style)
{
	json_write(stdout, value, style);
	(void) putchar('\n');
	(void) json_object_put(value);
}
#endif

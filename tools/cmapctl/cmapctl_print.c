/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "tools/cmapctl/cmapctl_print.h"
#include "tools/common/text.h"
#include "tools/common/value.h"

static const char *const type_names[] = {
	[CMAP_VALUETYPE_INT8] = "i8", [CMAP_VALUETYPE_UINT8] = "u8",
	[CMAP_VALUETYPE_INT16] = "i16", [CMAP_VALUETYPE_UINT16] = "u16",
	[CMAP_VALUETYPE_INT32] = "i32", [CMAP_VALUETYPE_UINT32] = "u32",
	[CMAP_VALUETYPE_INT64] = "i64", [CMAP_VALUETYPE_UINT64] = "u64",
	[CMAP_VALUETYPE_FLOAT] = "flt", [CMAP_VALUETYPE_DOUBLE] = "dbl",
	[CMAP_VALUETYPE_STRING] = "str", [CMAP_VALUETYPE_BINARY] = "bin",
};
#define TYPE_COUNT	(sizeof type_names / sizeof type_names[0])

static const char *
type_name(cmap_value_types_t type)
{
	return type < TYPE_COUNT && type_names[type] != nullptr ? type_names[type] : "unknown";
}

bool
type_parse(const char *name, cmap_value_types_t *ret_type)
{
	for (size_t i = CMAP_VALUETYPE_INT8; i < TYPE_COUNT; i++)
		if (strcmp(type_names[i], name) == 0) {
			*ret_type = (cmap_value_types_t) i;
			return true;
		}
	return false;
}

/* --- values --- */

static void
value_print(cmap_value_types_t type, const void *data, size_t len)
{
	if (value_is_number(type, len))
		number_print(type, data, len);
	else if (type == CMAP_VALUETYPE_STRING)
		text_write(data, strnlen(data, len), /* ascii= */ false);
	else
		text_write(data, len, /* ascii= */ true);
}

/* JSON has numbers as numbers, and binary values as hexadecimal text. */
static void
value_add(json_object *object, cmap_value_types_t type, const void *data, size_t len)
{
	json_add_string(object, "type", type_name(type));
	if (value_is_number(type, len))
		json_add(object, "value", number_json(type, data, len));
	else if (type == CMAP_VALUETYPE_STRING)
		json_add(object, "value", json_new_text(data, strnlen(data, len)));
	else
		json_add(object, "value", bytes_json(data, len));
}

/* --- keys --- */

void
print_begin(struct print *print)
{
	if (print->json)
		print->keys = json_new_object();
}

void
print_end(struct print *print)
{
	if (print->json)
		json_print(print->keys, JSON_INDENTED);
	print->keys = nullptr;
}

static void
line_print(const struct print *print, const char *key, cmap_value_types_t type, const void *data,
    size_t len)
{
	const bool shown = print->binary || type != CMAP_VALUETYPE_BINARY;

	if (!print->quiet)
		(void) printf("%s (%s)%s", key, type_name(type), shown ? " = " : "");
	if (shown)
		value_print(type, data, len);
	(void) putchar('\n');
}

void
print_key(struct print *print, const char *key, cmap_value_types_t type, const void *data,
    size_t len)
{
	if (print->json)
		value_add(json_add_named(print->keys, key, strlen(key), json_new_object()), type,
		    data, len);
	else
		line_print(print, key, type, data, len);
	print->count++;
}

void
print_change(const struct print *print, const char *what, const char *key,
    const struct cmap_notify_value *value)
{
	if (print->json) {
		json_object *change = json_new_object();

		json_add_string(change, "event", what);
		json_add_string(change, "key", key);
		value_add(change, value->type, value->data, value->len);
		json_print(change, JSON_LINE);
	} else {
		(void) printf("%s> ", what);
		line_print(print, key, value->type, value->data, value->len);
	}
	(void) fflush(stdout);
}

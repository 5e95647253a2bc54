/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "tools/cmapctl/cmapctl_print.h"
#include "tools/common/json.h"
#include "tools/common/text.h"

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
	return type < TYPE_COUNT && type_names[type] != NULL ? type_names[type] : "unknown";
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

/* JSON has numbers as numbers, and binary values as hexadecimal text. */
static void
value_print(cmap_value_types_t type, const uint8_t *data, size_t len, bool json)
{
	const bool is_string = type == CMAP_VALUETYPE_STRING;

	if (number_print(type, data, len, json))
		return;
	if (is_string)
		len = strnlen((const char *) data, len);
	if (json)
		(is_string ? json_text : json_bytes)(data, len);
	else
		text_write(data, len, /* ascii= */ !is_string);
}

/* --- keys --- */

void
print_begin(const struct print *print)
{
	if (print->json)
		(void) putchar('{');
}

void
print_end(const struct print *print)
{
	if (print->json)
		(void) printf("%s}\n", print->count > 0 ? "\n" : "");
}

static void
line_print(const struct print *print, const char *key, cmap_value_types_t type, const void *data,
    size_t len)
{
	const bool shown = print->binary || type != CMAP_VALUETYPE_BINARY;

	if (!print->quiet)
		(void) printf("%s (%s)%s", key, type_name(type), shown ? " = " : "");
	if (shown)
		value_print(type, data, len, /* json= */ false);
	(void) putchar('\n');
}

void
print_key(struct print *print, const char *key, cmap_value_types_t type, const void *data,
    size_t len)
{
	if (print->json) {
		(void) printf("%s\n  ", print->count > 0 ? "," : "");
		json_text(key, strlen(key));
		(void) printf(": {\"type\": \"%s\", \"value\": ", type_name(type));
		value_print(type, data, len, /* json= */ true);
		(void) putchar('}');
	} else {
		line_print(print, key, type, data, len);
	}
	print->count++;
}

void
print_change(const struct print *print, const char *what, const char *key,
    const struct cmap_notify_value *value)
{
	if (print->json) {
		(void) printf("{\"event\": \"%s\", \"key\": ", what);
		json_text(key, strlen(key));
		(void) printf(", \"type\": \"%s\", \"value\": ", type_name(value->type));
		value_print(value->type, value->data, value->len, /* json= */ true);
		(void) printf("}\n");
	} else {
		(void) printf("%s> ", what);
		line_print(print, key, value->type, value->data, value->len);
	}
	(void) fflush(stdout);
}

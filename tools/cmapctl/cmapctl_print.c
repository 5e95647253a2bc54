/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <inttypes.h>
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

const char *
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

/* An integer of any size; false: the type is none. */
static bool
integer_print(cmap_value_types_t type, const void *data, size_t len)
{
	union {
		int8_t i8;
		uint8_t u8;
		int16_t i16;
		uint16_t u16;
		int32_t i32;
		uint32_t u32;
		int64_t i64;
		uint64_t u64;
	} number = { .u64 = 0 };

	if (len > sizeof number)
		return false;
	if (len > 0)
		memcpy(&number, data, len);
	switch (type) {
	case CMAP_VALUETYPE_INT8:
		return printf("%" PRId8, number.i8) > 0;
	case CMAP_VALUETYPE_UINT8:
		return printf("%" PRIu8, number.u8) > 0;
	case CMAP_VALUETYPE_INT16:
		return printf("%" PRId16, number.i16) > 0;
	case CMAP_VALUETYPE_UINT16:
		return printf("%" PRIu16, number.u16) > 0;
	case CMAP_VALUETYPE_INT32:
		return printf("%" PRId32, number.i32) > 0;
	case CMAP_VALUETYPE_UINT32:
		return printf("%" PRIu32, number.u32) > 0;
	case CMAP_VALUETYPE_INT64:
		return printf("%" PRId64, number.i64) > 0;
	case CMAP_VALUETYPE_UINT64:
		return printf("%" PRIu64, number.u64) > 0;
	case CMAP_VALUETYPE_FLOAT:
	case CMAP_VALUETYPE_DOUBLE:
	case CMAP_VALUETYPE_STRING:
	case CMAP_VALUETYPE_BINARY:
		break;
	}
	return false;
}

static double
real(cmap_value_types_t type, const void *data, size_t len)
{
	double wide = 0;
	float narrow = 0;

	if (type == CMAP_VALUETYPE_DOUBLE && len == sizeof wide)
		memcpy(&wide, data, len);
	if (type == CMAP_VALUETYPE_FLOAT && len == sizeof narrow) {
		memcpy(&narrow, data, len);
		wide = (double) narrow;
	}
	return wide;
}

static void
value_print(cmap_value_types_t type, const uint8_t *data, size_t len)
{
	if (integer_print(type, data, len))
		return;
	if (type == CMAP_VALUETYPE_FLOAT || type == CMAP_VALUETYPE_DOUBLE)
		(void) printf("%f", real(type, data, len));
	else if (type == CMAP_VALUETYPE_STRING)
		text_write(data, strnlen((const char *) data, len), /* ascii= */ false);
	else
		text_write(data, len, /* ascii= */ true);
}

/* Numbers as numbers, binary values as hexadecimal text. */
static void
json_value(cmap_value_types_t type, const uint8_t *data, size_t len)
{
	if (integer_print(type, data, len))
		return;
	if (type == CMAP_VALUETYPE_FLOAT || type == CMAP_VALUETYPE_DOUBLE)
		json_number(real(type, data, len));
	else if (type == CMAP_VALUETYPE_STRING)
		json_text(data, strnlen((const char *) data, len));
	else
		json_bytes(data, len);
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
		value_print(type, data, len);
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
		json_value(type, data, len);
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
		json_value(value->type, value->data, value->len);
		(void) printf("}\n");
	} else {
		(void) printf("%s> ", what);
		line_print(print, key, value->type, value->data, value->len);
	}
	(void) fflush(stdout);
}

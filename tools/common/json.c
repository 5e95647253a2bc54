/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include <corosync/cmap.h>
#include <corosync/util/integer.h>
#include "tools/common/json.h"
#include "tools/common/text.h"

const char *
json_character(const uint8_t *at, size_t size, char to[JSON_CHARACTER_BYTES])
{
	const uint32_t code = utf8_code(at, size);

	if (text_is_control(code))
		(void) snprintf(to, JSON_CHARACTER_BYTES, "\\u%04x", code & 0xffffu);
	else if (code == '"' || code == '\\')
		(void) snprintf(to, JSON_CHARACTER_BYTES, "\\%c", at[0]);
	else
		*(char *) mempcpy(to, at, size) = '\0';
	return to;
}

void
json_text(const void *text, size_t len)
{
	const uint8_t *at = text;
	char one[JSON_CHARACTER_BYTES];

	(void) putchar('"');
	while (len > 0) {
		const size_t size = utf8_size(at, len);

		if (size == 0 || text_is_escape(at, len))
			(void) printf("\\\\x%02X", at[0]);
		else
			(void) fputs(json_character(at, size, one), stdout);
		at += size == 0 ? 1 : size;
		len -= size == 0 ? 1 : size;
	}
	(void) putchar('"');
}

void
json_field(const char *before, const char *name, const char *text)
{
	(void) printf("%s\"%s\": ", before, name);
	json_text(text, strlen(text));
}

const char *
json_bool(bool value)
{
	return value ? "true" : "false";
}

bool
number_print(uint32_t type, const void *data, size_t len, bool json)
{
	union { float narrow; double wide; } value = { .wide = 0 };
	double real;

	if (type < CMAP_VALUETYPE_INT8 || type > CMAP_VALUETYPE_DOUBLE || len > sizeof value)
		return false;
	if (len > 0)
		memcpy(&value, data, len);
	if (integer_is_signed(type))
		return printf("%" PRId64, (int64_t) integer_load(type, &value)) > 0;
	if (integer_size(type) > 0)
		return printf("%" PRIu64, integer_load(type, &value)) > 0;
	real = type == CMAP_VALUETYPE_FLOAT ? (double) value.narrow : value.wide;
	return printf(!json ? "%f" : isfinite(real) ? "%.17g" : "null", real) > 0;
}

void
json_bytes(const void *data, size_t len)
{
	const uint8_t *bytes = data;

	(void) putchar('"');
	for (size_t i = 0; i < len; i++)
		(void) printf("%02x", bytes[i]);
	(void) putchar('"');
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <math.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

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

void
json_number(double number)
{
	if (isfinite(number))
		(void) printf("%.17g", number);
	else
		(void) printf("null");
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

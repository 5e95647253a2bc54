/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <math.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "tools/common/json.h"
#include "tools/common/text.h"

size_t
json_letter(const uint8_t *text, size_t len)
{
	static const uint32_t least[] = { 0, 0, 0x80, 0x800, 0x10000 };
	const size_t size = text[0] < 0x80 ? 1 : text[0] < 0xc0 ? 0 : text[0] < 0xe0 ? 2 :
	    text[0] < 0xf0 ? 3 : text[0] < 0xf8 ? 4 : 0;
	uint32_t code = size == 0 ? 0 : text[0] & (0xffu >> size);

	if (size < 2 || size > len)
		return size == 1 ? 1 : 0;
	for (size_t i = 1; i < size; i++) {
		if ((text[i] & 0xc0) != 0x80)
			return 0;
		code = code << 6 | (text[i] & 0x3fu);
	}
	return code < least[size] || code > 0x10ffff || (code >= 0xd800 && code < 0xe000) ? 0 :
	    size;
}

void
json_text(const void *text, size_t len)
{
	const uint8_t *at = text;

	(void) putchar('"');
	while (len > 0) {
		const size_t size = json_letter(at, len);

		if (size == 0 || text_is_escape(at, len))
			(void) printf("\\\\x%02X", at[0]);
		else if (text_is_control(text_code(at, size)))
			(void) printf("\\u%04x", (unsigned int) text_code(at, size));
		else if (at[0] == '"' || at[0] == '\\')
			(void) printf("\\%c", at[0]);
		else
			(void) fwrite(at, 1, size, stdout);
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

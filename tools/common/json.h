/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * JSON text on standard output.
 */
#ifndef TOOLS_JSON_H
#define TOOLS_JSON_H
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define JSON_CHARACTER_BYTES	sizeof "\\u0000"

/* Writes a valid character of `size` bytes as it stands in a string.  Returns `to`. */
const char *json_character(const uint8_t *at, size_t size, char to[JSON_CHARACTER_BYTES]);
/* A string.  JSON cannot hold a byte that is no UTF-8, so the string has the four characters \xNN
 * for it, and also for a backslash that would begin such a sequence. */
void json_text(const void *text, size_t len);
/* Prints `before`, such as a comma, and then a member of an object whose value is a string. */
void json_field(const char *before, const char *name, const char *text);
const char *json_bool(bool value);
/* A value with a type of cmap.  False: it is no number.  With `json` a real number has all its
 * digits, and infinity and NaN are null. */
bool number_print(uint32_t type, const void *data, size_t len, bool json);
/* A string of hexadecimal digits, two for each byte. */
void json_bytes(const void *data, size_t len);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Numbers and binary values of the database, as text and as JSON.
 */
#ifndef TOOLS_VALUE_H
#define TOOLS_VALUE_H
#include <corosync/util/json.h>

/* `type` is one of cmap. */
bool value_is_number(uint32_t type, size_t len);
void number_print(uint32_t type, const void *data, size_t len);
/* A real number has all its digits.  Infinity and NaN are null. */
json_object *number_json(uint32_t type, const void *data, size_t len);
/* A string of hexadecimal digits, two for each byte. */
json_object *bytes_json(const void *data, size_t len);
#endif

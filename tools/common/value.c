/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <inttypes.h>
#include <math.h>

#include <corosync/cmap.h>
#include <corosync/util/integer.h>
#include "tools/common/value.h"

union number {
	float narrow;
	double wide;
};

bool
value_is_number(uint32_t type, size_t len)
{
	return type >= CMAP_VALUETYPE_INT8 && type <= CMAP_VALUETYPE_DOUBLE
	    && len <= sizeof(union number);
}

static union number
number_load(const void *data, size_t len)
{
	union number number = { .wide = 0 };

	if (len > 0)
		memcpy(&number, data, len);
	return number;
}

static double
real_of(uint32_t type, union number number)
{
	return type == CMAP_VALUETYPE_FLOAT ? (double) number.narrow : number.wide;
}

void
number_print(uint32_t type, const void *data, size_t len)
{
	const union number number = number_load(data, len);

	if (integer_is_signed(type))
		(void) printf("%" PRId64, (int64_t) integer_load(type, &number));
	else if (integer_size(type) > 0)
		(void) printf("%" PRIu64, integer_load(type, &number));
	else
		(void) printf("%f", real_of(type, number));
}

json_object *
number_json(uint32_t type, const void *data, size_t len)
{
	const union number number = number_load(data, len);

	if (integer_is_signed(type))
		return json_checked(json_object_new_int64((int64_t) integer_load(type, &number)));
	if (integer_size(type) > 0)
		return json_new_uint(integer_load(type, &number));
	if (!isfinite(real_of(type, number)))
		return nullptr;
	return json_new_decimal("%.17g", real_of(type, number));
}

json_object *
bytes_json(const void *data, size_t len)
{
	const uint8_t *bytes = data;
	char *digits = calloc(len + 1, 2);
	json_object *string;

	json_require(digits != nullptr);
	for (size_t i = 0; i < len; i++)
		(void) snprintf(digits + 2 * i, sizeof "ff", "%02x", bytes[i]);
	string = json_new_string(digits);
	free(digits);
	return string;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <string.h>

#include <corosync/util/integer.h>
#include "exec/stats/stats_internal.h"

const struct stats_row *
stats_row_after(const struct stats_row *rows, size_t count, const char *after)
{
	for (size_t i = 0; i < count; i++) {
		if (strcmp(rows[i].name, after) > 0)
			return &rows[i];
	}
	return nullptr;
}

const struct stats_row *
stats_row_find(const struct stats_row *rows, size_t count, const char *name)
{
	for (size_t i = 0; i < count; i++) {
		if (strcmp(rows[i].name, name) == 0)
			return &rows[i];
	}
	return nullptr;
}

uint64_t
stats_counter_at(const void *counters, size_t at)
{
	uint64_t value;

	memcpy(&value, (const uint8_t *) counters + at, sizeof value);
	return value;
}

struct cs_value
stats_row_value(struct stats *stats, const struct stats_row *row, const void *of)
{
	uint64_t number = row->value(of, row->at);
	struct cs_value value = { row->type, &stats->number, integer_size(row->type) };

	if (row->type == CS_VALUE_STRING) {
		value.data = (const char *) (uintptr_t) number;
		value.len = strlen(value.data) + 1;
	} else if (row->type == CS_VALUE_FLOAT) {
		stats->number.real = (float) number / 1000;
		value.len = sizeof stats->number.real;
	} else {
		(void) integer_store(row->type, number, &stats->number.integer);
	}
	return value;
}

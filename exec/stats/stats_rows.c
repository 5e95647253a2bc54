/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <string.h>

#include "exec/stats/stats_internal.h"

const struct stats_row *
stats_row_after(const struct stats_row *rows, size_t count, const char *after)
{
	for (size_t i = 0; i < count; i++) {
		if (strcmp(rows[i].name, after) > 0)
			return &rows[i];
	}
	return NULL;
}

const struct stats_row *
stats_row_find(const struct stats_row *rows, size_t count, const char *name)
{
	for (size_t i = 0; i < count; i++) {
		if (strcmp(rows[i].name, name) == 0)
			return &rows[i];
	}
	return NULL;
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
	struct cs_value value = { row->type, &stats->number, sizeof(uint32_t) };

	switch (row->type) {
	case CS_VALUE_UINT8:
		stats->number.u8 = (uint8_t) number;
		value.len = sizeof stats->number.u8;
		break;
	case CS_VALUE_UINT16:
		stats->number.u16 = (uint16_t) number;
		value.len = sizeof stats->number.u16;
		break;
	case CS_VALUE_INT32:
	case CS_VALUE_UINT32:
		stats->number.u32 = (uint32_t) number;
		break;
	case CS_VALUE_STRING:
		value.data = (const char *) (uintptr_t) number;
		value.len = strlen(value.data) + 1;
		break;
	case CS_VALUE_FLOAT:
		stats->number.real = (float) number / 1000;
		break;
	default:	/* tidy: open set: all others are 64 bits */
		stats->number.u64 = number;
		value.len = sizeof stats->number.u64;
		break;
	}
	return value;
}

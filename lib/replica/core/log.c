/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The log of commands.
 */
#include <stdlib.h>

#include "lib/replica/core/log.h"

static size_t
entry_bytes(const struct entry *entry)
{
	return sizeof *entry + wire_data_bytes(entry->head.len);
}

void
entry_put(struct entry *entry)
{
	if (--entry->users == 0)
		free(entry);
}

static bool
log_make_room(struct log *log)
{
	const size_t count = log->slot_count == 0 ? 64 : 2 * log->slot_count;
	struct entry **slots;

	if (log->end - log->base < log->slot_count)
		return true;
	slots = malloc(count * sizeof(struct entry *));
	if (slots == nullptr)
		return false;
	for (uint64_t i = log->base; i < log->end; i++)
		slots[i & (count - 1)] = log_at(log, i);
	free(log->slots);
	log->slots = slots;
	log->slot_count = count;
	return true;
}

static void
log_append(struct log *log, struct entry *entry)
{
	entry->users++;
	log->bytes += entry_bytes(entry);
	log->slots[log->end++ & (log->slot_count - 1)] = entry;
}

bool
log_read(struct log *log, struct reader reader)
{
	struct wire_entry head;
	const uint8_t *data;

	while ((data = wire_entry_get(&reader, &head)) != nullptr) {
		const size_t bytes = wire_data_bytes(head.len);
		struct entry *entry = log_make_room(log) ? malloc(sizeof *entry + bytes) : nullptr;

		if (entry == nullptr)
			return false;
		entry->head = head;
		entry->users = 0;
		memcpy(entry->data, data, bytes);
		log_append(log, entry);
	}
	return true;
}

bool
log_extend(struct log *log, const struct log *from)
{
	while (log->end < from->end) {
		if (!log_make_room(log))
			return false;
		log_append(log, log_at(from, log->end));
	}
	return true;
}

static void
log_release(struct log *log, uint64_t index)
{
	log->bytes -= entry_bytes(log_at(log, index));
	entry_put(log_at(log, index));
}

void
log_blank(struct log *log, uint64_t index)
{
	log->bytes -= wire_data_bytes(log_at(log, index)->head.len);
	log_at(log, index)->head = (struct wire_entry) { .len = WIRE_BARRIER };
}

void
log_drop_first(struct log *log)
{
	log_release(log, log->base++);
}

void
log_truncate(struct log *log, uint64_t end)
{
	while (log->end > end)
		log_release(log, --log->end);
}

void
log_reset(struct log *log, uint64_t base)
{
	log_truncate(log, log->base);
	free(log->slots);
	*log = (struct log) { .base = base, .end = base };
}

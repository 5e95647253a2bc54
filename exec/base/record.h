/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Writes records into a ring of the flight recorder: a few stores into memory, without a lock, a
 * branch on data, or a call.  The format is described in corosync/record.h.
 *
 * The process can end between any two stores.  A record whose sequence number is 0 is not
 * complete, so that number is cleared first and written last.
 */
#ifndef BASE_RECORD_H
#define BASE_RECORD_H
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <corosync/record.h>

struct record_ring {
	struct cs_record *record;	/* NULL: nothing is recorded */
	uint64_t next;			/* sequence number of the next record */
	uint64_t mask;			/* number of records - 1 */
	uint64_t *last_ns;		/* time of the thread's last record, in any of its rings */
};

/* Records of one thread get ascending times, so that a reader can put its rings in order. */
static inline struct cs_record *
record_begin(struct record_ring *ring, uint64_t now_ns)
{
	struct cs_record *record = &ring->record[ring->next & ring->mask];

	__builtin_prefetch(&ring->record[(ring->next + 8) & ring->mask]);
	__atomic_store_n(&record->sequence, 0, __ATOMIC_RELAXED);
	__atomic_thread_fence(__ATOMIC_RELEASE);
	if (now_ns <= *ring->last_ns)
		now_ns = *ring->last_ns + 1;
	*ring->last_ns = now_ns;
	record->time_ns = now_ns;
	return record;
}

static inline void
record_end(struct record_ring *ring, struct cs_record *record)
{
	__atomic_store_n(&record->sequence, ring->next++, __ATOMIC_RELEASE);
}

/* One event with up to five numbers. */
static inline void
record_numbers(struct record_ring *ring, uint16_t site, uint64_t now_ns, uint32_t node,
    const uint64_t value[CS_RECORD_VALUES])
{
	struct cs_record *record;

	if (ring->record == nullptr)
		return;
	record = record_begin(ring, now_ns);
	record->site = site;
	record->more = 0;
	record->node = node;
	memcpy(record->u.value, value, sizeof record->u.value);
	record_end(ring, record);
}

#define record_event(ring, site, now_ns, node, ...) \
	record_numbers(ring, site, now_ns, node, \
	    (const uint64_t [CS_RECORD_VALUES]) { __VA_ARGS__ })

/* One event with numbers and a text, which takes further records. */
static inline void
record_text(struct record_ring *ring, uint16_t site, uint64_t now_ns, uint32_t node,
    const uint64_t value[CS_RECORD_VALUES], const char *text, size_t len)
{
	struct cs_record *record;
	size_t more = (len + CS_RECORD_TEXT_BYTES - 1) / CS_RECORD_TEXT_BYTES;

	if (ring->record == nullptr)
		return;
	if (more > ring->mask / 2) {
		more = (size_t) (ring->mask / 2);
		len = more * CS_RECORD_TEXT_BYTES;
	}
	record = record_begin(ring, now_ns);
	record->site = site;
	record->more = (uint16_t) more;
	record->node = node;
	memcpy(record->u.value, value, sizeof record->u.value);
	record_end(ring, record);
	while (more > 0) {
		size_t part = len < CS_RECORD_TEXT_BYTES ? len : CS_RECORD_TEXT_BYTES;

		record = record_begin(ring, 0);
		record->site = CS_RECORD_SITE_TEXT;
		record->more = (uint16_t) --more;
		record->node = node;
		memset(record->u.text, 0, sizeof record->u.text);
		memcpy(record->u.text, text, part);
		record_end(ring, record);
		text += part;
		len -= part;
	}
}
#endif

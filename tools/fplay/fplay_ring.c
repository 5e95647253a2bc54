/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <byteswap.h>
#include <string.h>

#include "tools/fplay/fplay_ring.h"

static uint64_t
sequence_at(const struct fplay_ring *ring, const uint8_t *data, size_t index)
{
	uint64_t sequence;

	memcpy(&sequence, data + index * ring->stride, sizeof sequence);
	return ring->swapped ? bswap_64(sequence) : sequence;
}

bool
fplay_ring_compare(struct fplay_ring *ring, const uint8_t *again, bool last)
{
	bool changed = false;

	for (size_t i = 0; i < ring->there; i++) {
		uint8_t *record = ring->data + i * ring->stride;

		if (memcmp(record, again + i * ring->stride, sizeof(uint64_t)) == 0)
			continue;
		changed = true;
		if (last)
			memset(record, 0, ring->stride);
		else
			memcpy(record, again + i * ring->stride, ring->stride);
	}
	return changed;
}

/* How often the writer had gone round when it wrote the record.  False: it is empty, or damaged. */
static bool
lap_of(const struct fplay_ring *ring, size_t index, uint64_t *ret_lap)
{
	uint64_t sequence = sequence_at(ring, ring->data, index);

	*ret_lap = sequence / ring->head.record_count;
	return sequence != 0 && sequence % ring->head.record_count == index;
}

/* The lap of most records (Boyer and Moore).  A few damaged numbers do not change it. */
static bool
lap_usual(const struct fplay_ring *ring, uint64_t *ret_lap)
{
	size_t votes = 0;
	uint64_t lap;

	for (size_t i = 0; i < ring->there; i++) {
		if (!lap_of(ring, i, &lap))
			continue;
		if (votes == 0)
			*ret_lap = lap;
		votes = lap == *ret_lap ? votes + 1 : votes - 1;
	}
	return votes > 0;
}

/* The records up to some index are of this lap, and those behind it of the lap before.  Returns the
 * sequence number at that index, or 0 when no record is of this lap. */
static uint64_t
lap_end(const struct fplay_ring *ring, uint64_t lap)
{
	int64_t score = 0, best = 0;
	uint64_t found = 0, of;

	for (size_t i = 0; i < ring->there; i++) {
		if (!lap_of(ring, i, &of))
			continue;
		if (of == lap)
			score++;
		else if (of == lap - 1)
			score--;
		if (of == lap && score > 0 && score >= best) {
			best = score;
			found = lap * ring->head.record_count + i;
		}
	}
	return found;
}

/* Until the writer has gone round, the places behind the last record are empty. */
static uint64_t
written_behind(const struct fplay_ring *ring, uint64_t last)
{
	uint64_t count = 0;

	for (size_t i = (size_t) last + 1; i < ring->there; i++)
		count += sequence_at(ring, ring->data, i) != 0;
	return count;
}

void
fplay_ring_begin(struct fplay_ring *ring)
{
	uint64_t lap = 0, count = ring->head.record_count, last, first;

	ring->looked = false;
	if (ring->next == 0)
		ring->next = 1;
	if (ring->there == 0 || !lap_usual(ring, &lap))
		return;
	last = lap_end(ring, lap + 1);
	if (last == 0)
		last = lap_end(ring, lap);
	first = last >= count ? last - count + 1 : 1;
	ring->last = last;
	ring->damaged_end = last < count ? written_behind(ring, last) : 0;
	ring->skips = ring->next < first;
	if (ring->skips)
		ring->next = first;
}

static bool
record_get(const struct fplay_ring *ring, uint64_t sequence, struct cs_record *ret_record)
{
	size_t index = (size_t) (sequence % ring->head.record_count);

	if (index >= ring->there)
		return false;
	memcpy(ret_record, ring->data + index * ring->stride, sizeof *ret_record);
	if (ring->swapped) {
		ret_record->sequence = bswap_64(ret_record->sequence);
		ret_record->time_ns = bswap_64(ret_record->time_ns);
		ret_record->site = bswap_16(ret_record->site);
		ret_record->more = bswap_16(ret_record->more);
		ret_record->node = bswap_32(ret_record->node);
		for (size_t i = 0; i < CS_RECORD_VALUES && ret_record->site != CS_RECORD_SITE_TEXT;
		    i++)
			ret_record->u.value[i] = bswap_64(ret_record->u.value[i]);
	}
	return ret_record->sequence == sequence;
}

/* The times in a ring ascend.  So a time is damaged if it does not fit between those of its
 * neighbours, unless these contradict each other. */
static bool
time_fits(uint64_t before_ns, uint64_t time_ns, uint64_t behind_ns)
{
	return before_ns > behind_ns || (before_ns <= time_ns && time_ns <= behind_ns);
}

uint64_t
fplay_ring_last_ns(const struct fplay_ring *ring)
{
	struct cs_record last, before;

	if (ring->last == 0 || !record_get(ring, ring->last, &last))
		return 0;
	if (ring->last == 1 || !record_get(ring, ring->last - 1, &before)
	    || time_fits(before.time_ns, last.time_ns, ring->latest_ns))
		return last.time_ns;
	return before.time_ns;
}

static bool
event_time_fits(const struct fplay_ring *ring)
{
	struct cs_record behind = { .time_ns = ring->latest_ns };

	if (ring->next < ring->last && !record_get(ring, ring->next + 1, &behind))
		behind.time_ns = ring->latest_ns;
	return time_fits(ring->before_ns, ring->record.time_ns, behind.time_ns);
}

/* The daemon clears a record before it writes it.  When it ended in between, the place of the
 * oldest record is empty. */
static bool
was_being_written(const struct fplay_ring *ring, uint64_t sequence)
{
	return sequence_at(ring, ring->data, (size_t) (sequence % ring->head.record_count)) == 0
	    && (ring->lives || sequence + ring->head.record_count == ring->last + 1);
}

/* The record at ring->next is no event. */
static bool
is_damage(const struct fplay_ring *ring, bool good)
{
	if (ring->next % ring->head.record_count >= ring->there)
		return false;		/* the file is cut off */
	if (good && ring->record.site == CS_RECORD_SITE_TEXT)
		return !ring->skips && !ring->lives;	/* its event may have been overwritten */
	return good || !was_being_written(ring, ring->next);
}

/* Is the whole text there?  A living daemon may still write it. */
static bool
text_complete(const struct fplay_ring *ring)
{
	return !ring->waits || ring->next + ring->record.more <= ring->last;
}

bool
fplay_ring_look(struct fplay_ring *ring)
{
	while (!ring->looked && ring->next <= ring->last) {
		bool good = record_get(ring, ring->next, &ring->record);

		ring->looked = good && ring->record.site != CS_RECORD_SITE_TEXT
		    && event_time_fits(ring);
		if (ring->looked)
			break;
		ring->damaged += is_damage(ring, good);
		ring->next++;
	}
	ring->skips = false;
	return ring->looked && text_complete(ring);
}

size_t
fplay_ring_take(struct fplay_ring *ring, char *ret_text, size_t size)
{
	size_t len = 0, more = ring->record.more;
	struct cs_record part;

	ring->looked = false;
	ring->before_ns = ring->record.time_ns;
	ring->next++;
	for (; more > 0; more--, ring->next++) {
		if (ring->next > ring->last || !record_get(ring, ring->next, &part)
		    || part.site != CS_RECORD_SITE_TEXT || part.more != more - 1)
			break;
		if (len + sizeof part.u.text < size) {
			memcpy(ret_text + len, part.u.text, sizeof part.u.text);
			len += sizeof part.u.text;
		}
	}
	while (len > 0 && ret_text[len - 1] == '\0')
		len--;
	ret_text[len] = '\0';
	return len;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <string.h>
#include <sys/param.h>

#include <corosync/util/hash.h>
#include "exec/base/assert.h"
#include "exec/base/buf.h"
#include "exec/stats/silences.h"

#define MAGIC		UINT64_C(0x3145434e454c4953)	/* "SILENCE1" in the file */
#define WEEK_PLACES	(SILENCE_KINDS * SILENCES_PLACES)
#define URGENT_MS	500u	/* no suggestion is below twice this time */

static struct silence *
week_now(struct silences *silences)
{
	return &silences->entry[silences->watched_ms / SILENCES_WEEK_MS % SILENCES_WEEKS
	    * WEEK_PLACES];
}

enum silence_kind
silences_kind(size_t index)
{
	return (enum silence_kind) (index / SILENCES_PLACES % SILENCE_KINDS);
}

void
silences_clear(struct silences *silences)
{
	*silences = (struct silences) { .owner = silences->owner, .is_urgent = true };
}

/* A node that is cut off misses all others at once, and that takes only one place. */
static bool
is_same_outage(const struct silence *a, const struct silence *b)
{
	const uint32_t shorter_ms = MIN(a->length_ms, b->length_ms);

	return a->node_id != b->node_id && shorter_ms > MAX(a->length_ms, b->length_ms) / 4 * 3
	    && MAX(a->end_ms, b->end_ms) - MIN(a->end_ms, b->end_ms) < shorter_ms / 4;
}

void
silences_add(struct silences *silences, enum silence_kind kind, struct silence silence)
{
	struct silence *first = week_now(silences) + kind * SILENCES_PLACES, *place = first;
	struct silence *same = nullptr;
	uint32_t longest_ms = 0;

	cs_assert(kind < SILENCE_KINDS);
	for (struct silence *each = first; each < first + SILENCES_PLACES; each++) {
		longest_ms = MAX(longest_ms, each->length_ms);
		place = each->length_ms < place->length_ms ? each : place;
		same = is_same_outage(each, &silence) ? each : same;
	}
	silences->is_urgent |= silence.length_ms > URGENT_MS
	    && (silence.length_ms > longest_ms || place->length_ms == 0);
	if (same != nullptr)
		*same = (struct silence) { .end_ms = silence.end_ms,
		    .length_ms = MAX(same->length_ms, silence.length_ms) };
	else if (silence.length_ms > place->length_ms)
		*place = silence;
}

void
silences_watch(struct silences *silences, uint64_t ms)
{
	const struct silence *before = week_now(silences);

	cs_assert(ms <= SILENCES_WEEK_MS);
	silences->watched_ms += ms;
	silences->unsaved_ms += ms;
	if (week_now(silences) != before)
		memset(week_now(silences), 0, WEEK_PLACES * sizeof *before);
}

uint64_t
silences_covered_ms(const struct silences *silences)
{
	return MIN(silences->watched_ms,
	    (SILENCES_WEEKS - 1) * SILENCES_WEEK_MS + silences->watched_ms % SILENCES_WEEK_MS);
}

void
silences_encode(const struct silences *silences, uint8_t data[SILENCES_BYTES])
{
	struct buf_writer out = buf_writer(data, SILENCES_BYTES);

	buf_put_u64(&out, MAGIC);
	buf_put_u64(&out, silences->owner);
	buf_put_u64(&out, silences->watched_ms);
	for (size_t i = 0; i < SILENCES_COUNT; i++) {
		buf_put_u64(&out, silences->entry[i].end_ms);
		buf_put_u32(&out, silences->entry[i].length_ms);
		buf_put_u32(&out, silences->entry[i].node_id);
		buf_put_u8(&out, silences->entry[i].cause);
	}
	buf_put_u64(&out, hash_bytes(data, buf_written(&out)));
	cs_assert(buf_writer_ok(&out) && buf_written(&out) == SILENCES_BYTES);
}

bool
silences_decode(const uint8_t *data, size_t len, struct silences *ret_silences)
{
	struct buf_reader in = buf_reader(data, len);
	struct silences found = { .owner = 0 };
	uint64_t sum;

	if (buf_get_u64(&in) != MAGIC)
		return false;
	found.owner = buf_get_u64(&in);
	found.watched_ms = buf_get_u64(&in);
	for (size_t i = 0; i < SILENCES_COUNT; i++) {
		found.entry[i].end_ms = buf_get_u64(&in);
		found.entry[i].length_ms = buf_get_u32(&in);
		found.entry[i].node_id = buf_get_u32(&in);
		found.entry[i].cause = buf_get_u8(&in);
	}
	sum = buf_get_u64(&in);
	if (!buf_done(&in) || sum != hash_bytes(data, len - sizeof sum))
		return false;
	*ret_silences = found;
	return true;
}

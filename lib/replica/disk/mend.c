/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds one wrong bit by the checksum.  Each step of wire_sum() can be undone.  So for each word
 * there is one value that would give the wanted sum, and only a true cause differs in a single bit.
 */
#include "lib/replica/disk/journal.h"

/* Newton's method doubles the right bits in each step. */
static uint64_t
inverse(uint64_t odd)
{
	uint64_t result = odd;

	for (int i = 0; i < 5; i++)
		result *= 2 - odd * result;
	return result;
}

static bool
is_one_bit(uint64_t word)
{
	return word != 0 && (word & (word - 1)) == 0;
}

bool
journal_mend(uint64_t seed, uint8_t *data, size_t len, uint64_t *sum)
{
	const uint64_t undo_word = inverse(WIRE_SUM_WORD), undo_step = inverse(WIRE_SUM_STEP);
	const uint64_t actual = wire_sum(seed, data, len);
	uint64_t have = actual, want = *sum;

	for (size_t at = len; at > 0;) {
		uint64_t word, mixed, right;

		at -= sizeof word;
		wire_copy(&word, data + at, sizeof word);
		mixed = word * WIRE_SUM_WORD;
		mixed ^= mixed >> 29;
		have = (have >> 31 | have << 33) * undo_step ^ mixed;
		want = (want >> 31 | want << 33) * undo_step ^ mixed;
		mixed ^= have ^ want;
		right = (mixed ^ mixed >> 29 ^ mixed >> 58) * undo_word;
		if (is_one_bit(right ^ word)) {
			(void) wire_put(data + at, &right, sizeof right);
			return true;
		}
	}
	if (!is_one_bit(actual ^ *sum))
		return false;
	*sum = actual;
	return true;
}

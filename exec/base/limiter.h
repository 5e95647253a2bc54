/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps a log line from repeating too often, and counts the lines that were left out.  Lines about
 * several subjects have a table of limiters, and a key for each subject.
 */
#ifndef BASE_LIMITER_H
#define BASE_LIMITER_H
#include <stddef.h>
#include <stdint.h>

struct limiter {		/* begins as zeros */
	uint64_t key;
	uint64_t next_ns;	/* no line is due before */
	uint32_t pending_count;	/* lines that were left out since the last due one */
	uint32_t left_out_count;	/* the same between the last two due ones */
};

/* True: log the line now.  The next one is due after the interval. */
static inline bool
limiter_due(struct limiter *limiter, uint64_t now_ns, uint64_t interval_ns)
{
	if (now_ns < limiter->next_ns) {
		limiter->pending_count++;
		return false;
	}
	limiter->next_ns = now_ns + interval_ns;
	limiter->left_out_count = limiter->pending_count;
	limiter->pending_count = 0;
	return true;
}

/* The limiter with this key, or else the one whose interval ends first. */
static inline struct limiter *
limiter_find(struct limiter *table, size_t count, uint64_t key)
{
	struct limiter *first = &table[0];

	for (size_t i = 0; i < count; i++) {
		if (table[i].key == key)
			return &table[i];
		if (table[i].next_ns < first->next_ns)
			first = &table[i];
	}
	return first;
}

/* The limiter for this key.  A full table forgets another key, so a first line is always due. */
static inline struct limiter *
limiter_of(struct limiter *table, size_t count, uint64_t key)
{
	struct limiter *limiter = limiter_find(table, count, key);

	if (limiter->key != key)
		*limiter = (struct limiter) { .key = key };
	return limiter;
}
#endif

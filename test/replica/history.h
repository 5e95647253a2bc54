/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the programs of replicas have seen, and its checker.  The replicated object counts its
 * commands and keeps a hash of them all.  So each result names its place in one order, and the
 * history is linearizable exactly if these places agree with each other and with real time.
 */
#ifndef TEST_REPLICA_HISTORY_H
#define TEST_REPLICA_HISTORY_H
#include <endian.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

struct object {
	uint64_t place, hash;
};

struct command {
	uint64_t id;		/* the replica in the upper half, a rising number in the lower */
	uint64_t begin_ns;
};

enum fact_kind {
	FACT_APPLY,		/* a replica has applied `command`, with the result `object` */
	FACT_WRITE,		/* the same, and the caller has learned it at end_ns */
	FACT_READ,		/* a read behind a barrier */
	FACT_NOT_APPLIED,
	FACT_UNKNOWN,
	FACT_LEAD,		/* the replica `command.id` leads, in the term `object.place` */
	FACT_RESIGN,		/* it is about to resign or close, and so gives up its deadline */
};

struct fact {
	uint64_t kind;
	struct command command;
	uint64_t end_ns;
	struct object object;
};

/* Copies one of these structs to or from a message or file, where its words are little-endian. */
static inline void
words_copy(void *to, const void *from, size_t len)
{
	for (size_t at = 0; at < len; at += sizeof(uint64_t)) {
		uint64_t word;

		memcpy(&word, (const char *) from + at, sizeof word);
		word = htole64(word);
		memcpy((char *) to + at, &word, sizeof word);
	}
}

static inline void
object_apply(struct object *object, uint64_t id)
{
	object->place++;
	object->hash = (object->hash ^ object->hash >> 29 ^ id) * UINT64_C(0x9e3779b97f4a7c15) + 1;
}

/* Returns the violated rule, or NULL.  Sorts the facts. */
const char *history_check(struct fact *facts, size_t count);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The longest silences of members, from which `corosync-setup status --failover` suggests a
 * silence_timeout.  Each week of watching has places of its own for each kind.  So the longest
 * silence is still known when a longer one has become too old, and no kind displaces another.  The
 * weeks count only the time that was watched, and the dates serve only for display.
 *
 *	silences.c			the table and its encoding, without input, output or clock
 *	stats_silences.c		its keys
 *	exec/observer/silence_watch.c	finds the silences
 *	exec/state/silences_file.c	keeps the table on disk
 */
#ifndef CORE_SILENCES_H
#define CORE_SILENCES_H
#include <stddef.h>
#include <stdint.h>

#define SILENCES_WEEK_MS	UINT64_C(604800000)
#define SILENCES_WEEKS		13u
#define SILENCES_PLACES		4u	/* for one kind in one week */
#define SILENCES_COUNT		(SILENCES_WEEKS * SILENCE_KINDS * SILENCES_PLACES)
#define SILENCES_BYTES		(32u + 17u * SILENCES_COUNT)

struct kv;

enum silence_kind {
	SILENCE_SURVIVED,
	SILENCE_ANNOUNCED,	/* It was survived during patience. */
	SILENCE_RETURNED,	/* The node was excluded, and the same daemon came back. */
	SILENCE_EXCLUDED,	/* The length is that until the exclusion. */
	SILENCE_KINDS
};

struct silence {
	uint64_t end_ms;	/* since 1970 */
	uint32_t length_ms;	/* 0: the place is free */
	uint32_t node_id;	/* 0: several nodes at once */
	uint8_t cause;		/* enum pause_cause; only a node that has paused knows it */
};

struct silences {
	uint64_t owner;		/* a hash of the cluster's name and the node's id */
	uint64_t watched_ms;	/* including the weeks that are forgotten */
	struct silence entry[SILENCES_COUNT];
	/* These are not encoded. */
	uint64_t unsaved_ms;	/* of the watched time */
	bool is_urgent;		/* a change is unsaved that would alter a suggestion */
};

void silences_clear(struct silences *silences);
void silences_add(struct silences *silences, enum silence_kind kind, struct silence silence);
/* Adds at most a week to the watched time. */
void silences_watch(struct silences *silences, uint64_t ms);
/* Returns the watched time that the entries cover. */
uint64_t silences_covered_ms(const struct silences *silences);
enum silence_kind silences_kind(size_t index);

void silences_encode(const struct silences *silences, uint8_t data[SILENCES_BYTES]);
/* False: the data is damaged or has another format, and the result is untouched. */
bool silences_decode(const uint8_t *data, size_t len, struct silences *ret_silences);

/* stats_silences.c: the table must outlive the store.  0 or -errno. */
int silences_provide(struct silences *silences, struct kv *store);
#endif

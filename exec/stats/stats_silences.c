/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The keys "stats.silences.*".  An entry is one text, so a reader never mixes two silences.
 */
#include <errno.h>
#include <inttypes.h>

#include "exec/log/log.h"
#include "exec/log/record_past.h"
#include "exec/stats/silences.h"
#include "exec/store/store.h"

#define PREFIX		"stats.silences."
#define WATCHED		SILENCES_COUNT	/* the index of the last key */

/* The last key and value that were returned. */
static struct {
	char key[32], text[128];
	uint64_t number;
} lent;

/* False: that place is free. */
static bool
key_make(const struct silences *silences, unsigned int index, char key[sizeof lent.key])
{
	if (index == WATCHED)
		(void) snprintf(key, sizeof lent.key, PREFIX "watched");
	else if (silences->entry[index].length_ms != 0)
		(void) snprintf(key, sizeof lent.key, PREFIX "%03u", index);
	else
		return false;
	return true;
}

static struct cs_value
value_make(const struct silences *silences, unsigned int index)
{
	static const char *const kinds[SILENCE_KINDS] = { "survived", "announced", "returned",
	    "excluded" };
	const struct silence *entry = &silences->entry[index];
	struct text text = text_begin(lent.text, sizeof lent.text);

	lent.number = silences_covered_ms(silences) / 1000;
	if (index == WATCHED)
		return (struct cs_value) { CS_VALUE_UINT64, &lent.number, sizeof lent.number };
	text_add(&text, "%s node=%" PRIu32 " length=%" PRIu32 " end=%" PRIu64 " cause=",
	    kinds[silences_kind(index)], entry->node_id, entry->length_ms, entry->end_ms);
	record_cause_tell(entry->cause, &text);
	return (struct cs_value) { CS_VALUE_STRING, text.str, text.len + 1 };
}

static int
silences_get(void *silences, const char *wanted, struct cs_value *ret_value)
{
	char key[sizeof lent.key];

	for (unsigned int i = 0; i <= WATCHED; i++) {
		if (key_make(silences, i, key) && strcmp(key, wanted) == 0) {
			*ret_value = value_make(silences, i);
			return 0;
		}
	}
	return -ENOENT;
}

static int
silences_next(void *silences, const char *after, const char **ret_key, struct cs_value *ret_value)
{
	char key[sizeof lent.key];

	for (unsigned int i = 0; i <= WATCHED; i++) {
		if (key_make(silences, i, key) && strcmp(key, after) > 0) {
			*ret_key = memcpy(lent.key, key, sizeof key);
			*ret_value = value_make(silences, i);
			return 0;
		}
	}
	return -ENOENT;
}

static int
silences_set(void *silences, const char *key, const struct cs_value *)
{
	if (strcmp(key, PREFIX "clear") != 0)
		return -EACCES;
	silences_clear(silences);
	log_line(LOG_SUBSYS_STATE, LOG_NOTICE, "A program has cleared the statistics of "
	    "unresponsive nodes (stats.silences).");
	return 0;
}

int
silences_provide(struct silences *silences, struct kv *store)
{
	static const struct cs_provider provider = { .size = sizeof provider, .get = silences_get,
	    .next = silences_next, .set = silences_set };
	static struct kv_owner owner;

	owner = (struct kv_owner) { .instance = silences };
	return kv_provide(store, &owner, PREFIX, &provider);
}

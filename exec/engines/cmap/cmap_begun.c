/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Remembers on disk which replicas have had a state on this node, so that they can tell a lost
 * state from a first start, and their last history from another one.  The end of a history that
 * was closed cleanly goes to all daemons, and again into each new ring.
 * <corosync/ipc/cmap_wire.h> describes the keys.
 */
#include <endian.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/units.h>
#include <corosync/util/hash.h>
#include "exec/engines/cmap/cmap_engine.h"

#define RETRY_NS	SEC_NS
#define HASH_HALF	UINT64_C(0xffffffff00000000)

/* Each file has these little-endian words, and then one for each name.  In the first file that is
 * the hash of its key.  In the others it is half of that hash and a history.  A message is the
 * file of the ends from its format on. */
enum { WORD_SUM, WORD_FORMAT, WORD_GAPS, WORD_KEYS };
enum { GAP_DAMAGE = 1, GAP_OVERFLOW = 2 };

static const struct {
	const char *name;
	uint64_t format;		/* "replbgn", "replorg" or "replend", and 1 */
} kinds[CMAP_BEGUN_FILES] = {
	[CMAP_BEGUN_NAMES] = { "cmap.replicas", UINT64_C(0x016e67626c706572) },
	[CMAP_BEGUN_ORIGINS] = { "cmap.origins", UINT64_C(0x0167726f6c706572) },
	[CMAP_BEGUN_ENDS] = { "cmap.ends", UINT64_C(0x01646e656c706572) },
};

/* --- the files ----------------------------------------------------------------------------- */

static uint64_t
words_sum(const struct cmap_begun_file *file)
{
	return htole64(hash_bytes(file->word + 1, (file->count - 1) * sizeof(uint64_t)));
}

/* The high bits of similar keys' hashes are similar, so both halves go into this one. */
static uint64_t
hash_half(uint64_t hash)
{
	return (hash ^ hash << 32) & HASH_HALF;
}

/* Returns `count` if no word has these bits. */
static size_t
word_find(const struct cmap_begun_file *file, uint64_t bits, uint64_t mask)
{
	size_t i = WORD_KEYS;

	while (i < file->count && (le64toh(file->word[i]) & mask) != bits)
		i++;
	return i;
}

static void
file_load(struct cmap *cmap, int kind)
{
	struct cmap_begun_file *file = &cmap->begun.file[kind];
	const ssize_t len = cmap->ops->kept_before(cmap->host, kinds[kind].name, file->word,
	    sizeof file->word);

	file->count = len > 0 ? (size_t) len / sizeof(uint64_t) : 0;
	if (file->count < WORD_KEYS || file->word[WORD_SUM] != words_sum(file)
	    || file->word[WORD_FORMAT] != htole64(kinds[kind].format)) {
		file->count = WORD_KEYS;
		file->word[WORD_FORMAT] = htole64(kinds[kind].format);
		file->word[WORD_GAPS] = htole64(len != -ENOENT ? GAP_DAMAGE : 0);
	}
}

/* Drops the origins whose names are gone. */
static void
origins_prune(struct cmap_begun *begun)
{
	const struct cmap_begun_file *names = &begun->file[CMAP_BEGUN_NAMES];
	struct cmap_begun_file *origins = &begun->file[CMAP_BEGUN_ORIGINS];

	for (size_t i = origins->count; i-- > WORD_KEYS;) {
		const uint64_t half = le64toh(origins->word[i]) & HASH_HALF;
		size_t k = WORD_KEYS;

		while (k < names->count && hash_half(le64toh(names->word[k])) != half)
			k++;
		if (k == names->count) {
			origins->word[i] = origins->word[--origins->count];
			origins->changed = ++begun->serial;
		}
	}
}

void
cmap_begun_init(struct cmap *cmap)
{
	struct cmap_begun_file *names = &cmap->begun.file[CMAP_BEGUN_NAMES];

	for (int kind = 0; kind < CMAP_BEGUN_FILES; kind++)
		file_load(cmap, kind);
	origins_prune(&cmap->begun);
	/* The last daemon may have refused a name without recording that. */
	if (names->count == CMAP_BEGUN_WORDS)
		names->word[WORD_GAPS] |= htole64(GAP_OVERFLOW);
}

static bool
file_is_due(const struct cmap_begun_file *file)
{
	return file->tried < file->changed;
}

/* The host writes one file at a time, so the one that was tried longest ago goes first. */
static void
files_write(struct cmap *cmap)
{
	struct cmap_begun *begun = &cmap->begun;
	const struct cmap_begun_file *files = begun->file;
	int first = 0;

	for (int kind = 1; kind < CMAP_BEGUN_FILES; kind++)
		if (file_is_due(&files[kind])
		    && (!file_is_due(&files[first]) || files[kind].tried < files[first].tried))
			first = kind;
	for (int i = 0; i < CMAP_BEGUN_FILES; i++) {
		const int kind = (first + i) % CMAP_BEGUN_FILES;
		struct cmap_begun_file *file = &begun->file[kind];
		int error;

		/* With polled keys the timer runs already. */
		if (file->kept < file->changed && LIST_EMPTY(&cmap->polled))
			cmap->ops->timer(cmap->host, cmap->ops->now_ns(cmap->host) + RETRY_NS);
		if (begun->writing != nullptr || !file_is_due(file))
			continue;
		file->word[WORD_SUM] = words_sum(file);
		file->tried = begun->serial;
		error = cmap->ops->keep(cmap->host, kinds[kind].name, file->word,
		    file->count * sizeof(uint64_t));
		if (error == 0)
			begun->writing = file;
		else
			file->error = error;
	}
}

/* A write that has failed is repeated, and no replica waits for that. */
void
cmap_begun_retry(struct cmap *cmap)
{
	struct cmap_begun *begun = &cmap->begun;

	for (int kind = 0; kind < CMAP_BEGUN_FILES; kind++)
		if (begun->file[kind].error != 0)
			begun->file[kind].changed = ++begun->serial;
	files_write(cmap);
}

void
cmap_kept(void *instance, const char *name, int error)
{
	struct cmap *cmap = instance;
	struct cmap_begun_file *file = cmap->begun.writing;

	if (file == nullptr)
		return;
	cmap->begun.writing = nullptr;
	if (error == 0)
		file->kept = file->tried;
	else if (file->error == 0)
		cmap->ops->log(cmap->host, LOG_WARNING, "The file %s cannot be written to the "
		    "state directory: %s.  Replicas need it to tell a lost state from a first "
		    "start.", name, strerror(-error));
	file->error = error;
	files_write(cmap);
}

static bool
change_is_pending(const struct cmap_begun *begun, uint64_t serial)
{
	for (int kind = 0; kind < CMAP_BEGUN_FILES; kind++) {
		const struct cmap_begun_file *file = &begun->file[kind];

		if (file->kept < file->changed && file->kept < serial)
			return begun->writing != nullptr;
	}
	return false;
}

/* --- the ends ------------------------------------------------------------------------------ */

/* The last history of this node is the one that has ended. */
static bool
end_is_own(const struct cmap_begun *begun, uint64_t end)
{
	const struct cmap_begun_file *origins = &begun->file[CMAP_BEGUN_ORIGINS];

	return word_find(origins, end, UINT64_MAX) < origins->count;
}

/* Each name has one end, and none displaces one that this node needs itself.  Returns
 * CMAP_BEGUN_WORDS if there is no place. */
static size_t
end_place(const struct cmap_begun *begun, uint64_t end)
{
	const struct cmap_begun_file *ends = &begun->file[CMAP_BEGUN_ENDS];
	size_t i = word_find(ends, end & HASH_HALF, HASH_HALF);

	if (i < ends->count)
		return end_is_own(begun, le64toh(ends->word[i])) ? CMAP_BEGUN_WORDS : i;
	if (i < CMAP_BEGUN_WORDS || !end_is_own(begun, end))
		return i;
	for (i = WORD_KEYS; i < ends->count && end_is_own(begun, le64toh(ends->word[i]));)
		i++;
	return i;
}

static void
end_take(struct cmap_begun *begun, uint64_t end)
{
	struct cmap_begun_file *ends = &begun->file[CMAP_BEGUN_ENDS];
	size_t i;

	if (word_find(ends, end, UINT64_MAX) < ends->count)
		return;
	if ((i = end_place(begun, end)) == CMAP_BEGUN_WORDS)
		return;
	ends->count += i == ends->count;
	ends->word[i] = htole64(end);
	ends->changed = ++begun->serial;
}

void
cmap_ends_send(void *instance)
{
	struct cmap *cmap = instance;
	struct cmap_begun_file *ends = &cmap->begun.file[CMAP_BEGUN_ENDS];
	const struct iovec message = { &ends->word[WORD_FORMAT],
	    (ends->count - WORD_FORMAT) * sizeof(uint64_t) };

	if (!cmap->begun.ends_are_due || ends->count == WORD_KEYS)
		return;
	if (cmap->ops->multicast(cmap->host, CS_AGREED, &message, 1) == 0)
		cmap->begun.ends_are_due = false;
}

/* A node that returns may have missed an end. */
void
cmap_ends_confchg(void *instance, const struct cs_configuration *)
{
	((struct cmap *) instance)->begun.ends_are_due = true;
}

bool
cmap_ends_deliver(struct cmap *cmap, const void *data, size_t len)
{
	uint64_t word[CMAP_BEGUN_WORDS] = {};

	if (len % sizeof *word != 0 || len > sizeof word - WORD_FORMAT * sizeof *word)
		return false;
	memcpy(&word[WORD_FORMAT], data, len);
	if (word[WORD_FORMAT] != htole64(kinds[CMAP_BEGUN_ENDS].format))
		return false;
	for (size_t i = WORD_KEYS; i < WORD_FORMAT + len / sizeof *word; i++)
		end_take(&cmap->begun, le64toh(word[i]));
	files_write(cmap);
	return true;
}

/* --- the keys ------------------------------------------------------------------------------ */

static bool
key_begins(const char *key, const char *prefix)
{
	return strncmp(key, prefix, strlen(prefix)) == 0;
}

bool
cmap_begun_has(const char *key)
{
	return key_begins(key, CMAP_BEGUN_PREFIX) || key_begins(key, CMAP_ORIGIN_PREFIX)
	    || key_begins(key, CMAP_ENDED_PREFIX) || strcmp(key, CMAP_OVERFLOW_KEY) == 0;
}

static uint64_t
key_hash(const char *key)
{
	return hash_bytes(key, strlen(key));
}

static uint64_t
name_hash(const char *name)
{
	char key[CMAP_WIRE_KEY_MAX + 1];

	(void) snprintf(key, sizeof key, CMAP_BEGUN_PREFIX "%s", name);
	return key_hash(key);
}

static int
history_get(struct cmap_begun *begun, int kind, const char *name, struct cs_value *ret_value)
{
	const struct cmap_begun_file *file = &begun->file[kind];
	const size_t i = word_find(file, hash_half(name_hash(name)), HASH_HALF);

	begun->history = i < file->count ? (uint32_t) le64toh(file->word[i]) : 0;
	*ret_value = (struct cs_value) { CS_VALUE_UINT32, &begun->history, sizeof begun->history };
	return 0;
}

/* A missing key proves something only if the file can be written, has room, and was never lost. */
static int
name_get(struct cmap *cmap, const char *key)
{
	struct cmap_begun *begun = &cmap->begun;
	struct cmap_begun_file *names = &begun->file[CMAP_BEGUN_NAMES];
	const size_t i = word_find(names, key_hash(key), UINT64_MAX);

	if (i < names->count) {
		begun->answer = change_is_pending(begun, begun->name_serial[i])
		    ? CMAP_BEGUN_WRITING : CMAP_BEGUN_YES;
		return 0;
	}
	if (names->changed == 0) {
		names->changed = ++begun->serial;
		files_write(cmap);
	}
	if (names->error != 0 || names->word[WORD_GAPS] != 0 || i == CMAP_BEGUN_WORDS)
		return -ENOENT;
	begun->answer = CMAP_BEGUN_NO;
	return names->kept < names->changed ? -EAGAIN : 0;
}

int
cmap_begun_get(struct cmap *cmap, const char *key, struct cs_value *ret_value)
{
	struct cmap_begun *begun = &cmap->begun;
	const uint64_t gaps = le64toh(begun->file[CMAP_BEGUN_NAMES].word[WORD_GAPS]);

	if (key_begins(key, CMAP_ORIGIN_PREFIX))
		return history_get(begun, CMAP_BEGUN_ORIGINS, key + strlen(CMAP_ORIGIN_PREFIX),
		    ret_value);
	if (key_begins(key, CMAP_ENDED_PREFIX))
		return history_get(begun, CMAP_BEGUN_ENDS, key + strlen(CMAP_ENDED_PREFIX),
		    ret_value);
	*ret_value = (struct cs_value) { CS_VALUE_UINT8, &begun->answer, sizeof begun->answer };
	if (key_begins(key, CMAP_BEGUN_PREFIX))
		return name_get(cmap, key);
	begun->answer = (gaps & GAP_OVERFLOW) != 0;
	return 0;
}

/* Returns 0 for a value of another type. */
static uint32_t
value_history(const struct cs_value *value)
{
	uint32_t history = 0;

	if (value->type == CS_VALUE_UINT32 && value->len == sizeof history)
		memcpy(&history, value->data, sizeof history);
	return history;
}

/* True: the origin of that name has changed. */
static bool
origin_set(struct cmap_begun_file *origins, uint64_t hash, const struct cs_value *value)
{
	const size_t i = word_find(origins, hash_half(hash), HASH_HALF);
	const uint32_t origin = value_history(value);
	uint64_t word;

	if (origin == 0 || i == CMAP_BEGUN_WORDS)
		return false;
	word = htole64(hash_half(hash) | origin);
	if (i < origins->count && origins->word[i] == word)
		return false;
	origins->count += i == origins->count;
	origins->word[i] = word;
	return true;
}

/* A full file implies the overflow, so that needs no write. */
static int
name_refuse(struct cmap *cmap)
{
	uint64_t *gaps = &cmap->begun.file[CMAP_BEGUN_NAMES].word[WORD_GAPS];

	if ((le64toh(*gaps) & GAP_OVERFLOW) == 0)
		cmap->ops->log(cmap->host, LOG_WARNING, "This node cannot record any more names of "
		    "replicas.  Remove unused names with corosync-replicatool forget.");
	*gaps |= htole64(GAP_OVERFLOW);
	return -ENOSPC;
}

/* A node can end only the history that it has had last.  The key of the name shows the write. */
static int
end_set(struct cmap *cmap, const char *name, const struct cs_value *value)
{
	struct cmap_begun *begun = &cmap->begun;
	const struct cmap_begun_file *names = &begun->file[CMAP_BEGUN_NAMES];
	const size_t i = word_find(names, name_hash(name), UINT64_MAX);
	const uint64_t end = hash_half(name_hash(name)) | value_history(value);

	if (i == names->count || !end_is_own(begun, end))
		return -EINVAL;
	end_take(begun, end);
	begun->name_serial[i] = begun->serial;
	files_write(cmap);
	begun->ends_are_due = true;
	cmap_ends_send(cmap);
	return 0;
}

/* This needs no right to change keys.  cmap_replica.c checks the right to run the replica. */
int
cmap_begun_set(struct cmap *cmap, const char *key, const struct cs_value *value)
{
	struct cmap_begun *begun = &cmap->begun;
	struct cmap_begun_file *names = &begun->file[CMAP_BEGUN_NAMES];
	struct cmap_begun_file *origins = &begun->file[CMAP_BEGUN_ORIGINS];
	const size_t i = word_find(names, key_hash(key), UINT64_MAX);

	if (key_begins(key, CMAP_ENDED_PREFIX))
		return end_set(cmap, key + strlen(CMAP_ENDED_PREFIX), value);
	if (!key_begins(key, CMAP_BEGUN_PREFIX))
		return -EACCES;
	if (i == CMAP_BEGUN_WORDS)
		return name_refuse(cmap);
	if (i == names->count) {
		names->word[names->count++] = htole64(key_hash(key));
		names->changed = begun->name_serial[i] = ++begun->serial;
	}
	if (origin_set(origins, key_hash(key), value))
		origins->changed = begun->name_serial[i] = ++begun->serial;
	files_write(cmap);
	return 0;
}

int
cmap_begun_delete(struct cmap *cmap, const struct cs_conn *conn, const char *key)
{
	struct cmap_begun *begun = &cmap->begun;
	struct cmap_begun_file *names = &begun->file[CMAP_BEGUN_NAMES];
	const size_t i = word_find(names, key_hash(key), UINT64_MAX);

	if (!cmap->ops->conn_may_change(cmap->host, conn) || key_begins(key, CMAP_ORIGIN_PREFIX)
	    || key_begins(key, CMAP_ENDED_PREFIX))
		return -EACCES;
	if (strcmp(key, CMAP_OVERFLOW_KEY) == 0) {
		names->word[WORD_GAPS] &= ~htole64(GAP_OVERFLOW);
	} else if (i < names->count) {
		names->word[i] = names->word[--names->count];
		begun->name_serial[i] = begun->name_serial[names->count];
		origins_prune(begun);
	} else {
		return -ENOENT;
	}
	names->changed = ++begun->serial;
	files_write(cmap);
	return 0;
}

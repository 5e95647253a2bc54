/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Remembers on disk which replicas have had a state on this node, so that they can tell a lost
 * state from a first start.  <corosync/ipc/cmap_wire.h> describes the keys.
 */
#include <endian.h>
#include <errno.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/units.h>
#include "exec/base/hash.h"
#include "exec/engines/cmap/cmap_engine.h"

#define BEGUN_FILE	"cmap.replicas"
#define BEGUN_FORMAT	UINT64_C(0x016e67626c706572)	/* "replbgn" and the number 1 */
#define RETRY_NS	SEC_NS

/* The file has these little-endian words, and then a hash of each key. */
enum { WORD_SUM, WORD_FORMAT, WORD_HAS_GAPS, WORD_KEYS };

static uint64_t
bytes_hash(const void *data, size_t len)
{
	return htole64(hash_bytes(data, len));
}

static uint64_t
words_sum(const struct cmap_begun *begun)
{
	return bytes_hash(begun->word + 1, (begun->count - 1) * sizeof(uint64_t));
}

void
cmap_begun_init(struct cmap *cmap)
{
	struct cmap_begun *begun = &cmap->begun;
	const ssize_t len = cmap->ops->kept_before(cmap->host, BEGUN_FILE, begun->word,
	    sizeof begun->word);

	begun->count = len > 0 ? (size_t) len / sizeof(uint64_t) : 0;
	if (begun->count < WORD_KEYS || begun->word[WORD_SUM] != words_sum(begun)
	    || begun->word[WORD_FORMAT] != htole64(BEGUN_FORMAT)) {
		begun->count = WORD_KEYS;
		begun->word[WORD_FORMAT] = htole64(BEGUN_FORMAT);
		begun->word[WORD_HAS_GAPS] = htole64(len != -ENOENT);
	}
	begun->kept_count = begun->count;
}

static void
file_write(struct cmap *cmap)
{
	struct cmap_begun *begun = &cmap->begun;

	if (LIST_EMPTY(&cmap->polled))	/* Otherwise the timer runs already. */
		cmap->ops->timer(cmap->host, cmap->ops->now_ns(cmap->host) + RETRY_NS);
	if (begun->writing_count != 0)
		return;
	begun->word[WORD_SUM] = words_sum(begun);
	begun->was_tried = true;
	begun->error = cmap->ops->keep(cmap->host, BEGUN_FILE, begun->word,
	    begun->count * sizeof(uint64_t));
	begun->writing_count = begun->error == 0 ? begun->count : 0;
}

/* A write that has failed is repeated, and no replica waits for that. */
void
cmap_begun_retry(struct cmap *cmap)
{
	if (cmap->begun.kept_count < cmap->begun.count)
		file_write(cmap);
}

void
cmap_kept(void *instance, const char *name, int error)
{
	struct cmap *cmap = instance;
	struct cmap_begun *begun = &cmap->begun;
	const size_t count = begun->writing_count;

	begun->writing_count = 0;
	begun->error = error;
	if (error == 0)
		begun->kept_count = count;
	else if (!begun->has_failed)
		cmap->ops->log(cmap->host, LOG_WARNING, "The file %s cannot be written to the "
		    "state directory: %s.  Replicas need it to tell a lost state from a first "
		    "start.", name, strerror(-error));
	begun->has_failed = error != 0;
	if (count < begun->count)
		file_write(cmap);
}

bool
cmap_begun_has(const char *key)
{
	return strncmp(key, CMAP_BEGUN_PREFIX, sizeof CMAP_BEGUN_PREFIX - 1) == 0;
}

/* Returns `count` for a key that is missing. */
static size_t
key_find(const struct cmap_begun *begun, const char *key)
{
	const uint64_t hash = bytes_hash(key, strlen(key));
	size_t i = WORD_KEYS;

	while (i < begun->count && begun->word[i] != hash)
		i++;
	return i;
}

/* A missing key proves something only if the file can be written, has room, and was never lost. */
int
cmap_begun_get(struct cmap *cmap, const char *key, struct cs_value *ret_value)
{
	struct cmap_begun *begun = &cmap->begun;
	const size_t i = key_find(begun, key);

	*ret_value = (struct cs_value) { CS_VALUE_UINT8, &begun->answer, sizeof begun->answer };
	if (i < begun->count) {
		begun->answer = i >= begun->kept_count && begun->writing_count != 0
		    ? CMAP_BEGUN_WRITING : CMAP_BEGUN_YES;
		return 0;
	}
	if (!begun->was_tried)
		file_write(cmap);
	if (begun->error != 0 || begun->word[WORD_HAS_GAPS] != 0 || i == CMAP_BEGUN_WORDS)
		return -ENOENT;
	begun->answer = CMAP_BEGUN_NO;
	return begun->writing_count != 0 ? -EAGAIN : 0;
}

/* Each client may run a replica, so this needs no right to change keys. */
int
cmap_begun_set(struct cmap *cmap, const char *key)
{
	struct cmap_begun *begun = &cmap->begun;
	const size_t i = key_find(begun, key);

	if (i == CMAP_BEGUN_WORDS)
		return -ENOSPC;
	if (i == begun->count) {
		begun->word[begun->count++] = bytes_hash(key, strlen(key));
		file_write(cmap);
	}
	return 0;
}

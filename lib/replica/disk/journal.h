/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A file of records that tells a torn write from damage.  All words have 64 bits, and are stored in
 * little-endian order.
 *
 *	head		checksum, "replDSK" and the format's number, a salt, the replicas' name
 *	two marks	checksum, an offset up to which the file was synced
 *	records		checksum, size, body; each checksum continues the one before
 *
 * Each sync also writes one of the marks, with the offset of the sync before it.  So a bad record
 * behind the marks is torn, and one before them is damaged, as is a file that ends before them.
 * A single wrong bit in the head or in a record is mended while it is read.
 */
#ifndef REPLICA_JOURNAL_H
#define REPLICA_JOURNAL_H
#include "lib/replica/core/wire.h"

#define JOURNAL_FORMAT		UINT64_C(0x014b53446c706572)
#define JOURNAL_FRAME_BYTES	16u		/* before the body of a record */

/* The files of one directory.  Each call does all or fails, and returns 0 or a negative errno. */
struct files {
	void *context;
	/* Creates the file if it is missing. */
	int (*write)(void *context, const char *name, uint64_t offset, const void *data,
	    size_t len);
	int (*read)(void *context, const char *name, uint64_t offset, void *data, size_t len);
	int (*size)(void *context, const char *name, uint64_t *size);
	int (*sync)(void *context, const char *name);	/* NULL: the directory */
	int (*rename)(void *context, const char *from, const char *to);
	int (*remove)(void *context, const char *name);
	/* -ESTALE: the next start would not find this file. */
	int (*check)(void *context, const char *name);
	/* The next reads of the first `len` bytes, which are synced, go to the disk. */
	void (*uncache)(void *context, const char *name, uint64_t len);
	/* Gives the file a second name.  -EEXIST: another file has that. */
	int (*link)(void *context, const char *from, const char *to);
};

struct buffer {
	uint8_t *data;
	size_t len, room;
};

struct journal {
	const struct files *files;
	const char *file;
	uint64_t salt, sum;
	uint64_t end, synced, size;	/* of the records, of the synced ones, and of the file */
	unsigned int turn;		/* the older mark */
	unsigned int mended;		/* wrong bits that the file still has */
};

/* Returns the place of `len` more bytes; NULL: there is no memory. */
[[nodiscard]] uint8_t *buffer_extend(struct buffer *buffer, size_t len);
void buffer_free(struct buffer *buffer);

/* The caller sets `files` and `file`.  The functions return a negative errno after a failure, which
 * is -EBADMSG for damage. */
[[nodiscard]] int journal_create(struct journal *journal, const char *name, uint64_t salt);
/* -EPROTO: the format is another one.  -EXDEV: the name is. */
[[nodiscard]] int journal_open(struct journal *journal, const char *name);
/* Read the head, and go to the first record.  `name` gets REPLICA_NAME_MAX + 1 bytes. */
[[nodiscard]] int journal_rewind(struct journal *journal, char *name);
/* 1: `body` has the next record.  0: there is none, and the journal can be continued. */
[[nodiscard]] int journal_next(struct journal *journal, struct buffer *body);
/* `record` begins with room for the frame, and its length is a multiple of 8. */
[[nodiscard]] int journal_append(struct journal *journal, const struct buffer *record);
[[nodiscard]] int journal_sync(struct journal *journal);
/* Sync a new journal, and let it take the place of `file`. */
[[nodiscard]] int journal_publish(struct journal *journal, const char *file);
/* False: no single bit of the data or of `sum` explains why wire_sum() gives another one. */
bool journal_mend(uint64_t seed, uint8_t *data, size_t len, uint64_t *sum);
#endif

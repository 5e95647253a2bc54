/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files of corosync-witness.  A function that returns false has printed the reason.
 */
#ifndef WITNESS_TOOL_H
#define WITNESS_TOOL_H
#include "exec/base/witness.h"

/* place.c */
/* Both print one sentence that begins with the path, and return false. */
bool refuse(const char *path, const char *format, ...) __attribute__((format(printf, 2, 3)));
bool refuse_error(const char *path, const char *done, int error);
/* Is this block of storage_buffer one of that witness, with nothing else in it? */
[[nodiscard]] bool block_belongs(uint64_t id, uint32_t block);
/* Does the storage begin with the head of that witness? */
[[nodiscard]] bool witness_is(const char *path, int fd, uint64_t id);

struct place {
	enum { PLACE_NEW_FILE, PLACE_OLD_FILE, PLACE_DEVICE } kind;
	int fd;				/* -1 for a new file; a device is held exclusively */
};

/* May this node make a witness there?  `old_id` is that of a witness to replace, or 0. */
bool place_take(const char *path, uint64_t old_id, struct place *ret_place);

/* mounts.c: the child calls both for each request, and passes the result of the first on. */
unsigned int mounts_request_begin(const char *path);
void mounts_request_end(unsigned int changes_before, bool has_looked_up);

/* writer.c */
/* While the child writes, neither SIGTERM nor the end of the daemon ends it. */
void writer_shield(bool is_writing);
/* Locks the witness to which this block belongs.  0 or -errno. */
[[nodiscard]] int writer_lock(const uint8_t block[WITNESS_DATA_BYTES]);
void writer_unlock(void);

/* serve.c: answers the daemon's requests until its input ends.  False: it has ended otherwise. */
bool serve(int in_fd, int out_fd);
#endif

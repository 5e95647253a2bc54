/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Input and output on the file or block device of a witness, past all caches.  The functions that
 * return an int return -errno after an error.
 */
#ifndef WITNESS_STORAGE_H
#define WITNESS_STORAGE_H
#include <limits.h>
#include <sys/stat.h>
#include <sys/types.h>

#include "exec/base/witness.h"

#define STORAGE_BLOCKS		1024u	/* 4 MiB */

/* Reads go here, and writes come from here. */
extern uint8_t storage_buffer[STORAGE_BLOCKS][WITNESS_BLOCK_BYTES];

void storage_directory(const char *path, char directory[PATH_MAX]);
/* Like stat(), but past the cache of names.  It does not try a failed mount again at once. */
int storage_status(const char *path, struct stat *ret_status);
/* Is it known that the path still leads to this descriptor, which was opened last? */
bool storage_is_current(int fd, const char *path);
/* Returns a descriptor.  -ENOTBLK: the path is neither a file nor a block device. */
int storage_open(const char *path, int flags);
/* -ENODATA: the storage ends before. */
[[nodiscard]] int storage_read(int fd, off_t offset, size_t bytes);
/* Writes `count` blocks of the buffer, from its block `first` on, to the same place. */
[[nodiscard]] int storage_write(int fd, uint32_t first, uint32_t count);
/* Reads blocks, and returns the bytes that count, one block after the other. */
[[nodiscard]] int storage_read_data(int fd, uint32_t first, uint32_t count,
    const uint8_t **ret_data);
/* Replaces one block.  It never makes a file longer. */
[[nodiscard]] int storage_write_data(int fd, uint32_t block,
    const uint8_t data[WITNESS_DATA_BYTES]);
#endif

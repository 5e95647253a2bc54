/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Small files of the state directory.  These functions may wait for the disk, so the main loop does
 * not call them.
 */
#ifndef CORE_STATE_FILE_H
#define CORE_STATE_FILE_H
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#define STATE_PATH_MAX	4096u

/* At most `size` bytes; returns how many, or -errno. */
[[nodiscard]] ssize_t state_file_read(const char *path, void *data, size_t size);
/* Replace the file atomically: written beside, synced, renamed, directory synced.  0 or -errno.
 * Not `durable`: only try whether it would work, without waiting for the disk; changes nothing. */
[[nodiscard]] int state_file_write(const char *dir, const char *name, const void *data, size_t len,
    bool durable);
/* Makes spare files, whose space state_file_write() uses when the disk is full. */
void state_file_reserve(const char *dir);
#endif

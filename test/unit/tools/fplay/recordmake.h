/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Makes files of the flight recorder with the daemon's own functions.
 */
#ifndef UNIT_RECORDMAKE_H
#define UNIT_RECORDMAKE_H
#include <stddef.h>
#include <stdint.h>

struct recordmake {
	uint8_t *data;		/* the file */
	size_t len;
};

/* The recorder of this process writes into new memory from now on.  To be called once. */
struct recordmake recordmake_begin(uint32_t node_id, size_t bytes);
/* Records what a busy ring does, `count` events in all, and a log line among 1000 of them. */
void recordmake_traffic(uint64_t count);
/* Writes the data to a file; ends the process after an error. */
void recordmake_write(const char *path, const void *data, size_t len);
#endif

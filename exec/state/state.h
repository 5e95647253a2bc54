/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The highest ring number that may have been used, in a small file.  When the file is lost, damaged
 * or cannot be written, ring numbers continue from the system clock, so none is used twice.  These
 * functions wait for the disk, so the main loop does not call them.
 */
#ifndef CORE_STATE_H
#define CORE_STATE_H
#include <stddef.h>
#include <stdint.h>

#include "exec/os/state_file.h"
#include <time.h>

#define STATE_FILE_NAME		"ringstate"
#define STATE_FILE_BYTES	32u

struct state_found {
	uint64_t ring_seq_floor;	/* numbers up to this one may have been used */
	bool intact;			/* the file exists and is valid */
	bool damaged;			/* it exists and is not valid */
	int read_error;			/* 0, or the -errno of reading it */
	bool foreign;			/* a ringid_* file of the distribution has a higher one */
	int foreign_error;		/* 0, or -errno: some of these could not be read */
	int write_error;		/* 0, or -errno: the directory cannot be written */
};

/* Encode the file's content. */
void state_encode(uint64_t ring_seq, uint8_t data[STATE_FILE_BYTES]);
/* 0, or -EBADMSG. */
[[nodiscard]] int state_decode(const uint8_t *data, size_t len, uint64_t *ret_ring_seq);
/* The number from which to continue according to the clock.  It is above all numbers that were
 * counted from an earlier time. */
uint64_t state_floor_of_clock(time_t now);

/* Read the files and check whether the directory is writable. */
void state_find(const char *dir, time_t now, struct state_found *found);
/* Replace the file, as state_file_write() does.  0 or -errno. */
[[nodiscard]] int state_write(const char *dir, uint64_t ring_seq, bool durable);
#endif

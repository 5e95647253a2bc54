/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The highest ring number that may have been used, in a small file.  A helper thread replaces the
 * file atomically, so the main loop never waits for a disk.  When the file is lost, damaged or
 * cannot be written, ring numbers continue from the system clock, so none is used twice.
 * The same thread writes the list of holders.
 */
#ifndef CORE_STATE_H
#define CORE_STATE_H
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "exec/os/state_file.h"
#include "exec/ring/holders_file.h"
#include <time.h>

#define STATE_FILE_NAME		"ringstate"
#define STATE_FILE_BYTES	32u

struct state;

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
int state_decode(const uint8_t *data, size_t len, uint64_t *ret_ring_seq);
/* The number from which to continue according to the clock.  It is above all numbers that were
 * counted from an earlier time. */
uint64_t state_floor_of_clock(time_t now);

/* Read the files and check whether the directory is writable.  Fails only with -ENOMEM, or when the
 * thread or its descriptor cannot be created. */
int state_open(const char *dir, time_t now, struct state_found *ret_found,
    struct state **ret_state);
/* Waits for the last write, unless the disk hangs.  Accepts NULL; returns NULL. */
struct state *state_close(struct state *state);
/* Readable when state_done() or state_holders_done() has an answer. */
int state_fd(const struct state *state);
/* Store the number.  The latest request replaces earlier ones.  A failed write is repeated now and
 * then. */
void state_reserve(struct state *state, uint64_t ring_seq);
/* True: numbers up to `*ret_ring_seq` were stored (0), or storing failed (-errno).  After a failure
 * there is another answer when a later attempt has another result. */
bool state_done(struct state *state, uint64_t *ret_ring_seq, int *ret_error);
/* Store the list.  The latest request replaces earlier ones. */
void state_holders_store(struct state *state, const struct holders_file *file);
/* True: a list was stored (0), or not (-errno).  To be called after state_done(). */
bool state_holders_done(struct state *state, int *ret_error);
#endif

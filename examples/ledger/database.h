/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The replicated state: a SQLite database in the working directory.
 */
#ifndef LEDGER_DATABASE_H
#define LEDGER_DATABASE_H
#include <stddef.h>
#include <stdint.h>

struct deposit {
	char id[65];		/* The client chooses it, and uses it again for a retry. */
	char account[65];
	int64_t amount;
	const char *memo;
};

/* These belong to the main thread.  A result of -1 means an error. */

/* Replaces the database with a snapshot, or with an empty one if `len` is 0. */
int database_replace(const void *snapshot, size_t len);
/* Returns 1, or 0 if a deposit with this id was made before. */
int database_deposit(const struct deposit *deposit);
int64_t database_balance(const char *account);
void database_close(void);

/* Pins the present state, which later deposits do not change.  Returns NULL after an error. */
void *view_pin(void);
/* Any thread may call one of these, each of which releases the view. */
int view_write(void *view, int fd);
int view_digest(void *view, void *digest);
void view_release(void *view);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The books of the savings bank: accounts with their transactions.  This part uses no clock, socket
 * or cluster.
 *
 * A transaction has a unique id, never changes, and is never removed.  So the books are a set that
 * only grows.  Balances and digests are computed from this set alone, and replicas with the same
 * set show the same.  Two sets are merged by adding the missing transactions, in any sequence and
 * even twice.  docs/both-partitions.md explains why that matters.
 *
 * Invariants:
 *   B1  accounts are sorted by name, entries of an account by (order, id); no key occurs twice.
 *   B2  balance and digest of an account are the sums over its entries.
 *   B3  clock >= the order of every entry.
 */
#ifndef SAVINGS_BANK_H
#define SAVINGS_BANK_H
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define ACCOUNT_NAME_MAX 31		/* letters, digits and the characters _ . - */
#define AMOUNT_CENTS_MAX INT64_C(1000000000000)
#define TX_COUNT_MAX 4000000
_Static_assert(AMOUNT_CENTS_MAX <= INT64_MAX / 2 / TX_COUNT_MAX, "a balance can't overflow");

struct tx_id {
	uint32_t node;
	uint64_t incarnation;	/* start time of the replica that made it, in ns since 1970 */
	uint64_t number;		/* counts the transactions of that replica from 1 */
};

struct tx {
	char account[ACCOUNT_NAME_MAX + 1];
	uint64_t order;	/* place in the common order, which it got when it was granted */
	struct tx_id id;
	uint32_t pid;			/* the process that made it, on the node id.node */
	uint64_t when_ns;	/* wall clock of the client's node; printed, but never compared */
	int64_t amount_cents;		/* positive for a deposit, negative for a withdrawal */
};

struct entry {
	struct tx tx;
	uint32_t listed_count;		/* in a round: how many members listed this transaction */
	uint32_t lister;		/* in a round: the lowest of these members */
};

struct account {
	char name[ACCOUNT_NAME_MAX + 1];
	int64_t balance_cents;		/* may be negative after a merge, and is then a debt */
	uint64_t digest;
	struct entry *entries;
	size_t entry_count, entry_room;
};

struct bank {
	struct account *accounts;
	size_t account_count, account_room;
	size_t tx_count;
	uint64_t clock;			/* the highest order that was given or seen */
};

/* Adds a transaction.  Returns 0, -EEXIST (it is there already, which is no error), -EINVAL (no
 * valid transaction), -ENOSPC (there are TX_COUNT_MAX already) or -ENOMEM.  After an error nothing
 * has changed. */
int bank_add(struct bank *bank, const struct tx *tx);
void bank_done(struct bank *bank);

/* NULL: there is none */
struct account *bank_account(const struct bank *bank, const char *name);
/* NULL: there is none */
struct entry *bank_entry(const struct bank *bank, const struct tx *key);
/* 0: there is no such account */
int64_t bank_balance(const struct bank *bank, const char *name);
/* Equal sets have equal digests.  Different sets have different ones, except for one case in 2^64.
 * The digest does not protect against forgery. */
uint64_t bank_digest(const struct bank *bank);

bool account_name_valid(const char *name);
bool amount_valid(int64_t amount_cents);
int tx_id_compare(const struct tx_id *a, const struct tx_id *b);

#define AMOUNT_TEXT_BYTES 24
/* Converts "12", "12.3" or "12.34" to cents.  Returns 0, -EINVAL (not an amount) or -ERANGE (0, or
 * above the maximum). */
int amount_parse(const char *text, int64_t *ret_cents);
const char *amount_format(int64_t cents, char text[AMOUNT_TEXT_BYTES]);
#endif

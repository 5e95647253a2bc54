/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps what a replica must remember in one journal: the pieces of a snapshot, and then batches.  A
 * batch counts as a whole or not at all.  It replaces the log from an index on, and has the state
 * of the protocol if that has changed.  A new snapshot goes into the next journal, piece by piece
 * between the batches, and that journal takes the place of this one when it has caught up.
 *
 * The host repeats store_take(), store_write() and store_done().  Only store_write() waits for the
 * disk, and the core may go on meanwhile.  So one sync serves all that came during the last one.
 */
#ifndef REPLICA_STORE_H
#define REPLICA_STORE_H
#include "lib/replica/core.h"
#include "lib/replica/journal.h"

#define STORE_FILE		"replica.state"
#define STORE_NEXT_FILE		"replica.next"
#define STORE_DAMAGED_FILE	"replica.damaged"
#define STORE_USED_FILE		"replica.used"	/* a state has been here */

enum { STORE_PIECE = 1, STORE_BATCH };

struct store_piece {			/* followed by bytes of the snapshot, padded to 8 */
	uint64_t kind, index, total;
};

struct store_batch {			/* followed by the state, and entries as in messages */
	uint64_t kind, index, commit;
	uint64_t birth, nodeid;		/* where it was written */
	uint64_t state_bytes;
};

struct store {
	const char *name;
	uint64_t birth, nodeid;
	uint64_t compact_bytes, piece_bytes;	/* a test may lower them after store_open() */
	int error;			/* a negative errno; nothing is written afterwards */

	struct journal journal;
	bool has_snapshot, used;
	uint64_t snapshot_index;
	uint64_t base_bytes;		/* the size of the journal when it began */
	uint64_t serial, end;		/* of the state and the log in the last batch */
	uint64_t seal_ns;		/* then an empty batch lets the marks cover the last one */
	uint64_t compact_index, compact_ns;	/* the least index, and the time of the next try */

	struct {
		struct journal journal;
		uint64_t serial;	/* of its snapshot; 0: there is no next journal */
		uint64_t copied, index;	/* how far it has the snapshot and the log */
	} next;

	struct {			/* what store_write() does */
		struct buffer batch, piece, tail;
		bool drops, begins, publishes;
		uint64_t salt;
	} work;
};

/* Load a new core, which keeps its new id unless `birth` shows that the directory is no copy.  A
 * damaged journal is set aside, and leaves the core empty.  False: see `error`. */
bool store_open(struct store *store, const struct files *files, const char *name, uint64_t birth,
    struct core *core);
void store_close(struct store *store);
/* Whether store_take() has work.  It may ask the core for a snapshot. */
bool store_is_due(struct store *store, struct core *core, uint64_t now_ns);
bool store_take(struct store *store, struct core *core, uint64_t now_ns);
void store_write(struct store *store);
/* After a failure this tells the core nothing, and the host must stop it. */
void store_done(struct store *store, struct core *core, uint64_t now_ns);
#endif

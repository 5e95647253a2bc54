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
#include "lib/replica/core/stored.h"
#include "lib/replica/disk/journal.h"

#define STORE_FILE		"replica.state"
#define STORE_NEXT_FILE		"replica.next"
#define STORE_DAMAGED_FILE	"replica.damaged"
#define STORE_USED_FILE		"replica.used"	/* a state has been here */
#define STORE_KEPT_MAX		8u		/* files with STORE_KEPT_PREFIX */

enum { STORE_PIECE = 1, STORE_BATCH };

struct store_piece {			/* followed by bytes of the snapshot, padded to 8 */
	uint64_t kind, index, total;
};

/* An entry of this length ends the entries of a batch.  The annex follows it. */
#define STORE_ANNEX_LEN		(WIRE_BARRIER - 1)

struct store_batch {			/* followed by the state, entries, and the state's annex */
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
	unsigned int kept_number;	/* see kept_find() */
	bool kept_is_full;
	uint64_t snapshot_index;
	uint64_t base_bytes;		/* the size of the journal when it began */
	uint64_t serial, end, commit;	/* of the state and the log in the last batch */
	uint64_t written_ns;
	uint64_t seal_ns;		/* then an empty batch lets the marks cover the last one */
	uint64_t compact_index, compact_ns;	/* the least index, and the time of the next try */
	unsigned int failure_count;	/* of the compactions since the last one that worked */

	struct upkeep {
		uint64_t look_ns, read_ns;
		struct journal reader;	/* goes through `journal`; without files it rests */
		uint64_t read_bytes;
	} upkeep;

	struct {
		struct journal journal;
		uint64_t serial;	/* of its snapshot; 0: there is no next journal */
		uint64_t copied, index;	/* how far it has the snapshot and the log */
	} next;

	struct {			/* what store_write() does */
		struct buffer batch, piece, tail;
		bool drops, begins, publishes;
		bool keeps;		/* the present journal stays as a copy */
		unsigned int kept_number;	/* of that copy, once it exists */
		bool is_optional;	/* the present journal can go on without the next one */
		int next_error;		/* and must */
		bool looks, probes, reads, is_rotten;
		uint64_t salt, snapshot_index;
	} work;
};

/* Load a new core, which keeps its new id unless `birth` shows that the directory is no copy.  A
 * damaged journal is set aside, and leaves the core empty.  False: see `error`. */
[[nodiscard]] bool store_open(struct store *store, const struct files *files, const char *name,
    uint64_t birth,
    struct core *core);
/* Load what is sound in a journal, and write nothing.  `ret_damaged`: the rest is lost.  `name`
 * gets that of the replicas.  Returns 0 or a negative errno, which is -EBADMSG if nothing is
 * sound. */
[[nodiscard]] int store_salvage(struct store *store, const struct files *files, const char *file,
    char *name,
    struct core *core, bool *ret_damaged);
void store_close(struct store *store);
/* Whether store_take() has work.  It may ask the core for a snapshot. */
bool store_is_due(struct store *store, struct core *core, uint64_t now_ns);
bool store_take(struct store *store, struct core *core, uint64_t now_ns);
void store_write(struct store *store);
/* After a failure this tells the core nothing, and the host must stop it.  After -ESTALE it calls
 * store_vanish() instead, or opens the directory again for a core without a state. */
void store_done(struct store *store, struct core *core, uint64_t now_ns);
void store_vanish(struct core *core);

/* The name of a copy, whose number is 1 to STORE_KEPT_MAX. */
const char *kept_name(unsigned int number);
/* Returns the highest number among the copies, or 0. */
unsigned int kept_find(const struct files *files);
/* Sets `kept_number` and `kept_is_full`. */
void kept_look(struct store *store);
/* Returns the number of the new copy, or a negative errno.  -EMLINK: all numbers are in use. */
[[nodiscard]] int kept_add(const struct files *files, const char *file);

/* The parts of these three steps that look after the directory. */
void upkeep_take(struct store *store, uint64_t now_ns);
int upkeep_run(struct store *store);
void upkeep_done(struct store *store, struct core *core, uint64_t now_ns);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The messages of replicas.  Each is a head, a body and data.  Heads and bodies consist of words
 * of 64 bits, which travel in little-endian order.
 */
#ifndef REPLICA_WIRE_H
#define REPLICA_WIRE_H
#include <assert.h>
#include <endian.h>
#include <stdint.h>
#include <string.h>

#pragma GCC visibility push(default)
#include <corosync/replica.h>
#pragma GCC visibility pop

#define WIRE_FORMAT		UINT64_C(0x016163696c706572)	/* "replica" and the number 1 */
#define WIRE_BYTES_MAX		(REPLICA_COMMAND_MAX + 1024u)
#define WIRE_BATCH_BYTES	65536u
#define WIRE_PIECE_UNIT		32u				/* of pieces that have a sum */
#define WIRE_BARRIER		UINT64_MAX			/* as the length of an entry */
#define WIRE_SUM_WORD		UINT64_C(0xd6e8feb86659fd93)	/* the factors of checksums */
#define WIRE_SUM_STEP		UINT64_C(0x9e3779b97f4a7c15)
/* A ROUND with this `opener` ends the round that its `sender` names. */
#define WIRE_CLOSE_NODES	UINT64_C(0x016573636c706572)

enum wire_type : uint64_t {
	WIRE_ROUND = 1,		/* opens a round, or ends one; see WIRE_CLOSE_NODES */
	WIRE_HELLO,		/* wire_hello, and a wire_voter for each voter of both sets */
	WIRE_CLOSE,		/* reveals a replica that is too old; see round.c */
	WIRE_ACK,		/* only the head, or a note */
	WIRE_COMMANDS,		/* entries */
	WIRE_BEAT,		/* wire_beat */
	WIRE_WANT,		/* wire_transfer */
	WIRE_ENTRIES,		/* wire_transfer, and the entries behind `index` */
	WIRE_PIECE,		/* wire_transfer, and bytes of a snapshot */
	WIRE_REFUSE,		/* wire_transfer; the snapshot could not be made */
};

struct wire_head {
	uint64_t format, type, sender;
	uint64_t term, opener;		/* the round or view that the message belongs to */
	uint64_t ack;			/* 1 + the length of the sender's log; 0: it catches up */
	uint64_t echo;			/* `time_ns` of the last beat that the sender has seen */
};

enum : uint64_t {
	HELLO_RESTART = 1, HELLO_WHOLE = 2, HELLO_EACH_NODE = 4, HELLO_FOUNDING = 8,
	HELLO_MODERN = 1 << 4,
	HELLO_CLOSING = 1 << 5,
	HELLO_LEAVING = 1 << 6,		/* it gives up its vote */
	HELLO_DECLINES = 1 << 7,	/* it does not want to lead */
	HELLO_RELEASES = 1 << 8,	/* it needs none of the promises that were made to it */
	HELLO_RESTORING = 1 << 9,	/* its program or directory has not taken the state yet */
	HELLO_FAILED = 1 << 10,		/* its program has failed on a command */
	HELLO_WITNESS = 1 << 11,	/* it knows that there has been a state */
	HELLO_DAMAGED = 1 << 12,	/* its directory has lost one */
	HELLO_REPLACES = 1 << 13,	/* it has a backup, with which a new history begins */
	HELLO_SURE = 1 << 14,		/* its node would know of an earlier state */
	HELLO_LINEAGE = 1 << 15,
	HELLO_COPY = 1 << 16,		/* it lost its vote because its directory is a copy */
	HELLO_AWAITS = 1 << 17,		/* a state is lost, and it begins no empty history */
	HELLO_CHOSEN = 1 << 18,		/* its restart is for its own history, among rivals */
	HELLO_RIVAL = 1 << 19,		/* it came late for a log that it does not fit */
	HELLO_STAND_IN = 1 << 20,	/* its directory may be covered by a late volume */
	HELLO_NODES = 1 << 21,
	HELLO_KNOWS_STORED = 1 << 22,	/* it is empty, and has heard of a state on disk */
	HELLO_UNCONFIRMED = 1 << 23,	/* its state is a copy that no check has confirmed */
	HELLO_UNDECIDED = 1 << 24,	/* see check.c; it is read only from a directory */
	HELLO_OUTDATED = 1 << 25,	/* a restart or restore has replaced its state */
	HELLO_BOUNDS = 1 << 26,		/* in a directory: its promises and HELLO_RELEASES count */
	HELLO_OUTVOTED = 1 << 27,	/* a majority has had another digest; see check.c */
	HELLO_GUARDS = 1 << 28,		/* it takes an outvoted state only with the next flag */
	HELLO_FORCED = 1 << 29,		/* the operator has ordered its restart with --force */
	/* Each HELLO has these.  A replica without them follows other rules. */
	HELLO_PROTOCOL = HELLO_MODERN | HELLO_LINEAGE | HELLO_NODES,
};

enum : uint64_t {
	HEALTH_DISK_HANGS = 1, HEALTH_PROGRAM_HANGS = 2,
	HEALTH_NO_SYNC = 4,		/* its store awaits a snapshot that hangs or fails */
	HEALTH_FAILED = 8,		/* its program has failed on a command */
	HEALTH_CLAIMS = 16,		/* it wants the turn for a snapshot, or has it */
	HEALTH_HAS_TURN = 32,
	HEALTH_OFFERS = 64,		/* it has a complete snapshot for any asker */
	HEALTH_NO_DISPATCH = 128,	/* its program does not begin a snapshot or restore */
	HEALTH_IN_SNAPSHOT = 256,	/* its program applies nothing until that callback ends */
};

/* The first word of a note.  Other kinds, and further bytes, are ignored. */
enum : uint64_t {
	NOTE_PREFACE = 1, NOTE_CHECK, NOTE_DIGEST, NOTE_HEALTH, NOTE_PROGRESS, NOTE_COPY_DIGEST,
	NOTE_REST,	/* no check should begin for `value` nanoseconds */
};

#define WIRE_SKIPS	16
#define WIRE_RUNS	64u
#define TRAIT_DISK	(UINT64_C(1) << 32)	/* the bits below it are the program's version */
#define TRAIT_MODERN	(UINT64_C(1) << 33)	/* a stored voter may lack this and the next */
#define TRAIT_SUSPECTS	(UINT64_C(1) << 34)	/* it knows recorded skips */
#define TRAIT_BY_NODES	(UINT64_C(1) << 35)	/* it has HELLO_NODES and HELLO_EACH_NODE */

/* Goes before a HELLO, which cannot grow.  The traits of the new voters and an annex follow. */
struct wire_preface {
	uint64_t kind, traits, start, durable_from;
	uint64_t skips[WIRE_SKIPS];
	uint64_t voter_count;
};

struct wire_annex {			/* followed by the runs of the log */
	uint64_t commit;
	uint64_t doubt;			/* some program may have applied the commands up to here */
	uint64_t health;
	uint64_t nonce;			/* for the id of the view */
	uint64_t restored, replaced, met, run_count;	/* see struct lineage */
};

struct wire_run {			/* the view `id` has appended these entries; 0: unknown */
	uint64_t start, end, id;
	uint64_t term;			/* of that view; without an id, the highest possible one */
};

/* Names a command.  It follows the runs while the sender waits for the skip of that command. */
struct wire_suspect {
	uint64_t origin, position, sum;
};

/* Divides `others_ns` of the HELLO into a promise to an earlier holder, and the rest.  It follows a
 * wire_suspect, which may be all 0. */
struct wire_former {
	uint64_t id, left_ns, unnamed_ns;
};

/* In NOTE_PROGRESS, `check` counts the commands since the last one, and `value` is 1 + the
 * position that the program has reached. */
struct wire_note {
	uint64_t kind, check;
	uint64_t value;			/* the hash of a digest, or the flags of health */
};

struct wire_hello {
	uint64_t origin, log_term, length;	/* all 0: the replica is empty */
	uint64_t count, flags;
	uint64_t holder, holder_ns, others_ns;	/* what remains of its promises to leaders */
	uint64_t size[2], voter_count[2];
};

/* In a HELLO and in a directory, weighted voters have this bit in `nodeid`, and an inverted id. */
#define VOTER_MASKED	(UINT64_C(1) << 32)

struct wire_voter {
	uint64_t id, nodeid;
};

struct wire_entry {			/* followed by the data, padded to 8 bytes */
	uint64_t sender, seq, len;
};

struct wire_beat {
	uint64_t time_ns, lease_ns;
	uint64_t term;			/* 0: the sender does not lead yet */
};

/* The serial 0 stands for a draft, which is what the program has written of a snapshot so far. */
struct wire_transfer {
	uint64_t to;
	uint64_t index;			/* entries that the asker has, or that the snapshot holds */
	uint64_t detail;		/* see transfer_get() */
	uint64_t serial, offset, total;	/* of the snapshot; a WANT asks for all before `total` */
};

struct transfer {			/* the same, decoded */
	uint64_t to, index, serial, offset, total;
	bool stateless;			/* WANT: the asker needs a snapshot */
	uint64_t drafted;		/* WANT: it has so many bytes of that as a draft */
	bool after_failure;		/* first PIECE: it was made after a failed command */
	uint64_t summed;		/* later PIECE: it has only the sum of so many bytes */
};

struct reader {
	const uint8_t *at;
	size_t left;
};

static inline void
wire_copy(void *to, const void *from, size_t bytes)
{
	for (size_t i = 0; i < bytes; i += sizeof(uint64_t)) {
		uint64_t word;

		memcpy(&word, (const uint8_t *) from + i, sizeof word);
		word = htole64(word);
		memcpy((uint8_t *) to + i, &word, sizeof word);
	}
}

/* Each step can be inverted, so a change within one word always changes the result.  The second
 * multiplication keeps a change in the next word from undoing it. */
static inline uint64_t
wire_sum_step(uint64_t sum, const uint8_t *at)
{
	uint64_t word;

	wire_copy(&word, at, sizeof word);
	word *= WIRE_SUM_WORD;
	sum = (sum ^ word ^ word >> 29) * WIRE_SUM_STEP;
	return sum << 31 | sum >> 33;
}

static inline uint64_t
wire_sum(uint64_t sum, const void *data, size_t len)
{
	assert(len % sizeof sum == 0);
	sum += len + 1;
	for (size_t at = 0; at < len; at += sizeof sum)
		sum = wire_sum_step(sum, (const uint8_t *) data + at);
	return sum;
}

/* The processor works on the four quarters of a piece at the same time. */
static inline uint64_t
wire_piece_sum(const uint8_t *data, size_t len)
{
	const size_t quarter = len / 4;
	uint64_t sums[4] = {};

	assert(len % WIRE_PIECE_UNIT == 0);
	for (const uint8_t *at = data; at < data + quarter; at += sizeof(uint64_t)) {
		sums[0] = wire_sum_step(sums[0], at);
		sums[1] = wire_sum_step(sums[1], at + quarter);
		sums[2] = wire_sum_step(sums[2], at + 2 * quarter);
		sums[3] = wire_sum_step(sums[3], at + 3 * quarter);
	}
	wire_copy(sums, sums, sizeof sums);
	return wire_sum(len, sums, sizeof sums);
}

static inline uint8_t *
wire_put(uint8_t *at, const void *words, size_t bytes)
{
	wire_copy(at, words, bytes);
	return at + bytes;
}

[[nodiscard]] static inline bool
wire_get(struct reader *reader, void *words, size_t bytes)
{
	if (reader->left < bytes)
		return false;
	wire_copy(words, reader->at, bytes);
	reader->at += bytes;
	reader->left -= bytes;
	return true;
}

[[nodiscard]] static inline bool
transfer_get(struct reader *reader, uint64_t type, struct transfer *transfer)
{
	struct wire_transfer wire;

	if (!wire_get(reader, &wire, sizeof wire))
		return false;
	*transfer = (struct transfer) { .to = wire.to, .index = wire.index, .serial = wire.serial,
	    .offset = wire.offset, .total = wire.total };
	if (type != WIRE_PIECE) {
		transfer->stateless = wire.detail != 0;
		transfer->drafted = wire.detail - transfer->stateless;
	} else if (wire.offset == 0) {
		transfer->after_failure = wire.detail != 0;
	} else {
		transfer->summed = wire.detail;
	}
	return true;
}

/* The fields of the other kinds of message are 0. */
static inline uint8_t *
transfer_put(uint8_t *at, const struct transfer *transfer)
{
	const struct wire_transfer wire = { transfer->to, transfer->index,
	    transfer->stateless + transfer->drafted + transfer->after_failure + transfer->summed,
	    transfer->serial, transfer->offset, transfer->total };

	return wire_put(at, &wire, sizeof wire);
}

static inline size_t
wire_data_bytes(uint64_t len)
{
	return len == WIRE_BARRIER ? 0 : (size_t) len;
}

static inline size_t
wire_padded(uint64_t len)
{
	return (wire_data_bytes(len) + 7) & ~(size_t) 7;
}

static inline uint8_t *
wire_entry_put(uint8_t *at, const struct wire_entry *entry, const void *data)
{
	const size_t bytes = wire_data_bytes(entry->len), padded = wire_padded(entry->len);

	at = wire_put(at, entry, sizeof *entry);
	memcpy(at, data, bytes);
	memset(at + bytes, 0, padded - bytes);
	return at + padded;
}

/* Returns the data, or NULL when no whole entry is left. */
[[nodiscard]] static inline const uint8_t *
wire_entry_get(struct reader *reader, struct wire_entry *entry)
{
	const uint8_t *data;

	if (!wire_get(reader, entry, sizeof *entry)
	    || (entry->len > REPLICA_COMMAND_MAX && entry->len != WIRE_BARRIER)
	    || wire_padded(entry->len) > reader->left)
		return nullptr;
	data = reader->at;
	reader->at += wire_padded(entry->len);
	reader->left -= wire_padded(entry->len);
	return data;
}
#endif

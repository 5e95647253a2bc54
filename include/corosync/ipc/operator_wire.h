/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The messages between corosync-replicatool and replicas.  They travel in a process group of their
 * own, so the tool is never a member among the replicas.  Each is a head and data.  All numbers
 * are little-endian words of 64 bits.
 */
#ifndef COROSYNC_IPC_OPERATOR_WIRE_H
#define COROSYNC_IPC_OPERATOR_WIRE_H
#include <endian.h>
#include <stdint.h>
#include <string.h>

/* The structs of libcpg have gaps, but are not part of these messages. */
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wpadded"
#include <corosync/cpg.h>
#pragma GCC diagnostic pop

#define OPERATOR_GROUP_PREFIX	"replctl:"	/* as long as REPLICA_GROUP_PREFIX */
#define OPERATOR_FORMAT		UINT64_C(0x016c74636c706572)	/* "replctl" and the number 1 */
#define OPERATOR_PIECE_BYTES	(256u << 10)

enum operator_type : uint64_t {
	OPERATOR_ANSWER = 1,	/* has the ticket of the question, and an error */
	/* The answer has `total` words by enum report, `offset` nodes that should have a replica
	 * as of the term `serial`, and the reason.  Another tool answers with an error. */
	OPERATOR_STATUS,
	OPERATOR_FAILED,	/* the answer has the command at `position`, which has failed */
	OPERATOR_SKIP,		/* the command at `position` */
	/* A `position` of 1 chooses the history of this replica.  A `serial` of 1 is --force. */
	OPERATOR_RESTART,
	/* The answer has the piece at `offset` of a snapshot that reaches `position` or further,
	 * with its `position`, `serial` and `total`.  CS_ERR_TRY_AGAIN: it is being made, or with a
	 * `total` of 1, other tools go first.  The offset 0 chooses the snapshot for this tool.
	 * A `total` other than 0 in the question limits the piece. */
	OPERATOR_READ,
	/* The piece at `offset` of a state of `total` bytes.  All pieces have one `serial`, and
	 * the last one replaces the state of the group.  A `position` other than 0 is the
	 * REPORT_MEMBERS_SERIAL at which no replica had a command, and none may be lost. */
	OPERATOR_WRITE,
};

struct operator_head {
	uint64_t format, type, ticket;
	uint64_t replica;	/* that is asked or answers; 0 asks all for their status */
	uint64_t origin;	/* the history that the question is about */
	uint64_t error;		/* in a question: 1 + the id of its user; 0: unknown */
	uint64_t position, serial, offset, total;
};

/* New words are appended.  A reader takes missing ones as 0. */
enum report {
	REPORT_STATE, REPORT_ORIGIN, REPORT_LEADING, REPORT_LEADER, REPORT_TERM, REPORT_COUNT,
	REPORT_CONFIGURED, REPORT_VOTES, REPORT_APPLIED, REPORT_COMMITTED, REPORT_LOGGED,
	REPORT_FAILED, REPORT_VERSION, REPORT_LOWEST_VERSION, REPORT_ON_DISK, REPORT_DURABLE,
	REPORT_SKIPPED, REPORT_DISPUTED, REPORT_WARNS, REPORT_SYNCED,
	REPORT_LOST,		/* an earlier state is lost: it has begun empty, or waits */
	REPORT_DOUBT,		/* another program may have applied the commands up to here */
	REPORT_USER,		/* 1 + the id of the program's user */
	REPORT_SETTLED,		/* its history goes on, and no restore is under way */
	REPORT_HOLDS,		/* it has left the others, and keeps its state for a backup */
	REPORT_RIVALLED,	/* it waits for a choice between histories */
	REPORT_SNAPSHOT_HANGS,
	REPORT_MEMBERS_SERIAL,	/* grows with each change of the members */
	REPORT_NO_BACKUP,	/* it has got none, or the last one has lapsed without effect */
	REPORT_LAGGING,		/* committed commands keep waiting for its program */
	REPORT_BEHIND,		/* and a majority has applied them long before */
	REPORT_NODES,		/* so many nodes should have a replica; 0: it states a count */
	REPORT_BY_NODES,	/* the majority is counted among these nodes */
	REPORT_OUTVOTED,	/* a majority has had another digest */
	REPORT_NEEDS_FORCE,	/* it waits, and only such replicas have the newest state */
	REPORT_KEPT_FULL,	/* it would stop instead of replacing its stored state */
	REPORT_WORDS
};

/* Converts in both directions. */
static inline void
operator_words_copy(void *to, const void *from, size_t bytes)
{
	memmove(to, from, bytes);
	for (uint64_t *word = to; bytes >= sizeof *word; bytes -= sizeof *word, word++)
		*word = htole64(*word);
}

static inline bool
operator_head_read(struct operator_head *head, const void *message, size_t len)
{
	if (len < sizeof *head)
		return false;
	operator_words_copy(head, message, sizeof *head);
	return head->format == OPERATOR_FORMAT;
}

static inline cs_error_t
operator_send(cpg_handle_t cpg, const struct operator_head *head, const void *data, size_t len)
{
	struct operator_head words = *head;
	struct iovec parts[] = { { &words, sizeof words }, { (void *) (uintptr_t) data, len } };

	words.format = OPERATOR_FORMAT;
	operator_words_copy(&words, &words, sizeof words);
	return cpg_mcast_joined(cpg, CPG_TYPE_AGREED, parts, len > 0 ? 2 : 1);
}
#endif

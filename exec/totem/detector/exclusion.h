/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The decision whether a member is excluded, and by which rule.  It depends only on the evidence
 * that the caller passes.  A part of the evidence that is left at zero excludes no member.
 */
#ifndef TOTEM_EXCLUSION_H
#define TOTEM_EXCLUSION_H
#include "exec/base/ns.h"
#include "exec/link/link.h"
#include "exec/totem/totem.h"

#define QUICK_NS	(400 * MS_NS)	/* a quick rotation */
#define FELT_NS		(900 * MS_NS)	/* Shorter stalls do not count. */

enum missing_kind : uint8_t {	/* Receipts carry these numbers. */
	MISSING_DATA,
	MISSING_TOKEN,
	MISSING_COMMIT,
	MISSING_DISK,
	MISSING_JOIN,
	MISSING_REPORT,
	MISSING_ANSWER,
	MISSING_KIND_COUNT
};

struct silence_evidence {
	uint64_t confirmed_ns;		/* The member last showed then that it hears us. */
	bool is_port_closed;		/* ICMP has reported that, and no answer has followed. */
	uint64_t closed_due_ns;		/* A live member would have probed us by then. */
	bool is_suspected;		/* It has not been confirmed for the failure timeout. */
	uint64_t timeout_ns;
	bool has_failed_probes;		/* All further probes have stayed unanswered. */
	uint64_t reprieve_ns;		/* Our promise to the member ends then. */
};

struct quorum_evidence {		/* about this node and its healthy peers */
	bool is_possible;		/* They could be quorate without the member. */
	uint64_t answered_ns;		/* Enough of them have answered at this time or later. */
};

struct stall_evidence {
	uint64_t since_ns;		/* The ring has stalled since then. */
	enum grade grade;
	uint32_t accuser_id;		/* a healthy node that has excluded the member; or 0 */
	uint64_t cleared_ns;		/* The member last returned then, or this node resumed. */
	uint64_t recovered_ns;		/* It was last found prompt for a while then. */
	bool is_left_out;		/* A ring is forming without it, because it was silent. */
	bool has_stronger_ring;		/* This node is about to join the member's ring. */
	bool is_unasked;		/* Our last probe is too old to show a silence. */
	bool is_lossy;			/* It loses most probes. */
	uint64_t owed_ns;		/* our first probe since its last answer; or 0 */
	uint64_t deadline_ns, told_ns;	/* our deadline, and that of another node; or NEVER */
	uint64_t promised_ns;		/* Our promise to the member ends then. */
	uint64_t answer_due_ns;		/* Its next answer is overdue from then on. */
	uint64_t paid_ns, charge_ns;	/* the lengths of its earlier stalls, and of this one */
	uint64_t span_ns, timeout_ns, verdict_ns;	/* durations; see PROTOCOL.md */
	struct quorum_evidence half;	/* A half with the tie breaker is enough. */
	struct quorum_evidence majority;
};

struct missing_evidence {
	bool is_current;		/* The member blocks the ring now. */
	enum missing_kind kind;
	uint32_t observer_id;
	bool is_own_report;		/* The member itself has found the fault. */
	uint64_t since_ns, seen_ns;	/* the first and the latest evidence */
	uint64_t deadline_ns;
	bool is_newcomer;
	bool is_dispensable;		/* The others have answered since, and could be quorate. */
};

struct evidence {
	uint64_t now_ns;
	struct silence_evidence silence;
	struct stall_evidence stall;
	struct missing_evidence missing;
};

enum penalty {				/* for missing frames */
	PENALTY_AFFORDABLE,		/* a quarantine, unless quorum needs the node (M5) */
	PENALTY_QUARANTINE		/* a quarantine that ends when quorum needs the node */
};

struct exclusion {
	enum totem_rule rule;		/* TOTEM_RULE_NONE: the member stays */
	enum totem_cause cause;		/* which JOINs and the released log lines name */
	enum penalty penalty;
	uint32_t observer_id;		/* the node that has found the fault; 0: this one */
	uint64_t lasted_ns, limit_ns;	/* how long the fault has lasted, and was allowed to */
};

static inline bool
cause_is_blame(enum totem_cause cause)
{
	return cause == TOTEM_CAUSE_LOSSY || cause == TOTEM_CAUSE_HELD_UP;
}

static inline bool
cause_is_missing(enum totem_cause cause)
{
	return cause == TOTEM_CAUSE_FAILED_TO_RECEIVE || cause == TOTEM_CAUSE_COMMIT_FAILED;
}

[[nodiscard]] struct exclusion exclusion_decide(const struct evidence *evidence);
/* Describes the verdict that another node has given with this cause. */
[[nodiscard]] struct exclusion exclusion_adopt(uint32_t observer_id, enum totem_cause cause);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The numbered rules of section 1 of PROTOCOL.md.  Each value is the number of its rule, and one
 * `if` or final `return` yields it.  Flight records contain these numbers, so a new rule gets the
 * next free one.
 */
#ifndef ENGINES_VOTEQUORUM_VERDICT_H
#define ENGINES_VOTEQUORUM_VERDICT_H

enum vq_rule {
	VQ_RULE_NONE = 0,

	/* votequorum_majority.c: does the ring have quorum in one voter set? */
	VQ_RULE_MAJORITY = 1,
	VQ_RULE_DEVICE = 2,
	VQ_RULE_WITNESS = 3,
	VQ_RULE_TIE_BREAKER = 4,
	VQ_RULE_TWO_NODE = 5,
	VQ_RULE_MASTER_WINS = 6,

	/* votequorum_outweigh.c: does it outweigh a set in which it has no quorum? */
	VQ_RULE_TOO_FEW_VOTES = 7,
	VQ_RULE_UNOPPOSED = 8,
	VQ_RULE_REST_MAY_HAVE_SHRUNK = 9,
	VQ_RULE_HEAVIER = 10,
	VQ_RULE_LIGHTER = 11,
	VQ_RULE_TIE_WITNESS = 12,
	VQ_RULE_TIE_DEVICE = 13,
	VQ_RULE_TIE_BREAKER_MAY_HAVE_MOVED = 14,
	VQ_RULE_TIE_SURVIVORS = 15,
	VQ_RULE_TIE_DOWNSCALE = 16,
	VQ_RULE_TIE_LOWEST_ID = 17,
	VQ_RULE_TIE_BASE_FILE = 18,
	VQ_RULE_TIE_UNBROKEN = 19,

	/* votequorum_rules.c: is the ring quorate, given all its sets? */
	VQ_RULE_PROPOSED_FILE = 20,
	VQ_RULE_PROPOSAL_FORGOTTEN = 21,
	VQ_RULE_CURRENT_SET = 22,
	VQ_RULE_TOO_MANY_FILES = 23,
	VQ_RULE_RAISED_VOTES = 24,
	VQ_RULE_NEXT_SET = 25,
	VQ_RULE_BASE_FILE = 26,
	VQ_RULE_LOST_DISK = 27,
	VQ_RULE_WAIT_FOR_ALL = 28,
	VQ_RULE_BOUND = 29,
	VQ_RULE_FORCED = 30,
	VQ_RULE_QUORATE = 31,

	VQ_RULE_COUNT
};

/* The answer to a question, and the rule that gave it. */
struct vq_verdict {
	bool passes;
	enum vq_rule rule;
};

static inline struct vq_verdict
vq_pass(enum vq_rule rule)
{
	return (struct vq_verdict) { .passes = true, .rule = rule };
}

static inline struct vq_verdict
vq_fail(enum vq_rule rule)
{
	return (struct vq_verdict) { .passes = false, .rule = rule };
}

/* Returns the name that the rule has in PROTOCOL.md. */
const char *vq_rule_name(enum vq_rule rule);
#endif

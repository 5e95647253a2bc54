/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The variants and the state of the model in bypass.c.
 */
#ifndef MODEL_BYPASS_H
#define MODEL_BYPASS_H
#include <stdint.h>

#define NODES		5
#define EACH		8		/* messages of a member */
#define MESSAGES	(NODES * EACH)
#define PLACES		62
#define PACKETS		96
#define NONE		(-1)
#define BIT(i)		(UINT64_C(1) << (i))
#define HAS(set, i)	(((set) >> (i) & 1) != 0)
#define COUNT(set)	__builtin_popcountll(set)
#define MIN(a, b)	((a) < (b) ? (a) : (b))
#define MAX(a, b)	((a) > (b) ? (a) : (b))
#define ORIGIN(message)	((message) / EACH)
#define FOR(i, count)	for (int i = 0; i < (count); i++)

#define VARIANTS(V) \
	V(DESIGN, "all rules") \
	V(OWN_AT_ONCE, "B1: the origin delivers without an acknowledgement") \
	V(KEEP_ACKED, "B1: acknowledgements above the cut stay valid") \
	V(NO_FREEZE, "B2: a stopped member still accepts frames") \
	V(MAJORITY, "B3: a majority of answers is enough") \
	V(HIGHEST_ARU, "B3: the cut is the highest aru, not the union") \
	V(NO_ACCEPT, "B4: the coordinator decides alone") \
	V(FORGET_ACCEPTED, "B4: a ballot ignores an accepted cut") \
	V(ANY_STARTER, "B4: each coordinator makes a token") \
	V(OLD_FRAMES, "B5: frames of another term are accepted") \
	V(NO_REWIND, "B5: own messages above the cut are not sent again") \
	V(ANY_TIME, "B6: a vote begins although a member may lack the term") \
	V(NO_TRAIL, "B7: the safe line ignores the bypassed member") \
	V(ARU_NOT_LINE, "B7: members report their aru, not their line") \
	V(MIXED_GROUP, "B8: a group ignores the terms") \
	V(LEARN_LATE, "B8: a member learns a term until it is obliged") \
	V(REGULAR_TO_GAP, "B9: the regular configuration goes on to the first gap") \
	V(ALL_BEHIND_LINE, "B9: messages of all origins are delivered behind the line") \
	V(LINE_MOVES, "B9: the line still grows in GATHER") \
	V(OWN_LINE, "B9: an obliged member keeps its own line") \
	V(RELAY_AGAIN, "relay: an unresolved message is sent again in the next ring") \
	V(RELAY_LAST, "relay: it is delivered last in the transitional configuration")
#define AS_ENUM(name, text)	name,
#define AS_ROW(name, text)	{ #name, text },
enum variant { VARIANTS(AS_ENUM) VARIANT_COUNT };
static const struct { const char *name, *text; } variants[] = { VARIANTS(AS_ROW) };

enum kind { DATA, TOKEN, STATUS, STOP, STOPPED, CUT, CUT_ACK, KINDS };
enum state { OPERATIONAL, GATHER, INSTALLED, CRASHED };
enum path { WORKS, DROPS, DELAYS };

struct decision { int cut, out, starter; };
struct token { int number, seq, aru, owner, out, trail; };

struct packet {
	enum kind kind;
	int from, to, term;
	struct decision last;		/* which began the term; DATA does not have it */
	int aru, line, safe;		/* of the sender */
	int seq, message;
	struct token token;
	int ballot, accepted;
	struct decision value;
	uint64_t have;
};

struct vote {
	bool stopped;
	int promised, accepted;
	struct decision value;
	int ballot, best;		/* the rest belongs to a coordinator */
	bool proposed;
	struct decision proposal;
	uint64_t answers, have;
	int highest_aru;
};

struct node {
	enum state state;
	int term, term_of[NODES], line_of[NODES];
	struct decision last;
	int store[PLACES + 2];
	uint64_t numbered;		/* places that this node gave out */
	int acked, line, safe, aru_last, next, submitted;
	bool holds;
	struct token token;
	int token_number;
	struct packet passed;
	struct vote vote;
	bool has_recovered;		/* it has been in RECOVERY */
	uint64_t obliged;
	int order[2 * PLACES], count, regular_count;
	uint64_t delivered;
};
#endif

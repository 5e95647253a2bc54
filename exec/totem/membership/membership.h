/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The state and the functions with which the nodes form a ring.  This is a part of internal.h.
 */
#ifndef TOTEM_MEMBERSHIP_H
#define TOTEM_MEMBERSHIP_H
#include "exec/base/nodebits.h"
#include "exec/totem/wire/wire.h"

struct control;

#define ROW_SETS		9u

struct row {	/* what a peer's latest JOIN or BEACON said, with nodes as our slots */
	uint64_t received_ns;	/* 0: none */
	uint64_t counter;	/* of the frame; frames with a lower one are out of date */
	uint64_t epoch;
	enum totem_state state;
	struct totem_ring_id ring;
	union {
		struct {	/* The first sets have the order of the bits of wire_status_flag. */
			struct nodebits hears, mutual, proposed, given_up, ring_members, expected;
			struct nodebits accused;	/* given up because frames do not arrive */
			struct nodebits unanswered;	/* given up because it blocks a commit */
			struct nodebits blamed;		/* given up in this gathering for a stall */
		};
		struct nodebits sets[ROW_SETS];
	};
	/* These sets name a node that is not in our node list. */
	bool proposes_unknown, ring_unknown, hears_unknown;
	bool unready;		/* it starts, and can't be a member yet */
	bool collects;		/* it sends its JOINs to a collector */
	uint16_t mutual_count;
};

struct gather {
	enum totem_cause cause;		/* why this change began */
	uint64_t change_since_ns;	/* when we left OPERATIONAL or started */
	struct nodebits proposal;
	bool collects;			/* our JOINs go to a collector, */
	uint64_t collect_until_ns;	/* at most until then */
	struct nodebits mates;		/* members of the ring that ended, or that failed to form */
	/* those of them that a member accused; one accusation is enough */
	struct nodebits accused;
	struct nodebits foreign;	/* nodes outside our ring for which we wait */
	struct wire_status told;	/* our last JOIN */
	uint32_t repeats;		/* JOINs that we sent since their content changed */
	struct nodebits expected;	/* the nodes for which we wait, and say so */
	bool settles;			/* we wait for another one */
	uint64_t due_ns;		/* the first of these waits ends */
	uint64_t join_sent_ns;
	uint32_t abandoned;	/* rings that we began to commit in this change and gave up */
	uint32_t slow_recoveries;	/* that failed in this change after a long time */
	uint64_t commit_from_ns;	/* we do not begin to commit a ring sooner */
};

struct commit {
	struct wire_commit message;	/* representative: first ASK, then INFO */
	bool asked;			/* member: we answered an ASK */
	/* representative: members (slots) that did not answer yet */
	struct nodebits waiting;
	struct wire_ack ack[TOTEM_NODES_MAX];	/* in the order of the members */
	uint64_t resend_wait_ns, since_ns;
	uint64_t looked_ns;		/* when we last checked which members do not answer */
	/* segments that arrive */
	uint8_t blob[WIRE_INFO_BYTES_MAX];
	struct totem_ring_id blob_ring;
	enum wire_type blob_type;
	uint8_t blob_count;
	uint64_t blob_have;		/* one bit for each segment that we have */
	size_t blob_len;
};

enum install_phase {
	INSTALL_NONE,
	INSTALL_OLD_REGULAR,	/* rest of the old regular configuration, then TRANSITIONAL */
	INSTALL_OLD_TRANSITIONAL,	/* rest of the old ring, then REGULAR */
	INSTALL_REGULAR		/* there was no old ring */
};

struct recovery {
	uint32_t cursor;		/* next old frame that may have to be sent again */
	uint32_t low, high, max_aru;	/* of the members that come from our old ring */
	uint32_t shared;		/* frames above max_aru that we have queued */
	uint32_t safe_max;
	bool has_group;			/* we had an old ring */
	bool incomplete;	/* an old frame did not fit into the store, so recovery can't end */
	bool has_queued_test;
	/* members (slots) that move with us from the old ring, and ourselves */
	struct nodebits transitional;
	struct nodebits obliged;	/* all obligations of these members */
	struct wire_commit info;
	enum install_phase phase;
	bool is_last_term;		/* no member of the old ring can be in a later one */
	uint32_t laggard;		/* the node that needs a backlog; 0: none does */
	uint64_t since_ns;
	/* frames that a member sent again, from low + 1 */
	bool seen[TOTEM_STORE_FRAMES_MAX];
};

/* row.c */
bool row_is_overdue(const struct totem *t, const struct row *row);
void row_fill(struct totem *t, struct row *row, const struct wire_header *header,
    const struct wire_status *status);
/* Whether the two rows differ in something that can change a decision. */
bool row_has_moved_on(const struct totem *t, const struct row *row);
bool row_news(const struct row *before, const struct row *row);
bool peer_hears(const struct totem *t, uint32_t slot);
bool peer_row_fresh(const struct totem *t, uint32_t slot);
bool peer_mutual(const struct totem *t, uint32_t slot);
/* Whether that node gathers, hears us, is heard by us, and speaks of this gathering. */
bool gather_joined(const struct totem *t, uint32_t slot);

/* nodes.c: changes of the node list */
void nodes_timer(struct totem *t);
void nodes_installed(struct totem *t);	/* the host has got the new regular configuration */
/* In GATHER: a member of our ring has given up a removed node, so this node does the same. */
void nodes_adopt(struct totem *t, uint32_t from);
/* Whether the node was removed and is no member any more, or only another incarnation of it. */
bool nodes_has_gone(const struct totem *t, uint32_t slot, uint64_t incarnation);
/* That node does not have us in its node list. */
void nodes_on_unlisted(struct totem *t, uint32_t node_id);
/* Forgets the node that was silent for longest and is in no list and no ring.  Returns false if
 * there is none.  Slots that the caller knew are void. */
bool nodes_make_room(struct totem *t);

/* distance.c: the distance of nodes outside our ring */
void distance_on_answer(struct totem *t, uint32_t slot, uint64_t sent_ns);
/* too far for our ring at present */
bool distance_too_far(const struct totem *t, uint32_t slot);
/* Returns the time for so many round trips to the farthest node of the set, but at least
 * `least_ns`. */
uint64_t distance_wait_ns(const struct totem *t, const struct nodebits *set, uint64_t round_trips,
    uint64_t least_ns);

/* gather.c */
void gather_invite(struct totem *t);	/* a member was given up */
void gather_begin(struct totem *t, enum totem_cause cause, uint32_t node);
void gather_widen(struct totem *t);	/* ends the attempt with a collector */
void gather_join_timer(struct totem *t);
void gather_on_status(struct totem *t, uint32_t slot, const struct wire_header *header,
    const struct wire_status *status);
void gather_evaluate(struct totem *t);
/* evaluates the state and sends a JOIN as soon as possible */
void gather_soon(struct totem *t);
void gather_on_write(struct totem *t);
void gather_ready(struct totem *t);	/* the next ring sequence is reserved */
void gather_status_fill(struct totem *t, struct wire_status *status);

/* wait.c: for whom a gathering node waits */
enum wait_fact {		/* about a node outside our proposal */
	FACT_MATE = 1,		/* it is in our ring, and that ring has something to lose */
	FACT_INVITED = 2,	/* it may belong to the next ring */
	FACT_JOINED = 4,	/* it gathers, and we hear each other */
	FACT_SOUND = 8,		/* it answers our probes */
	FACT_PARTED = 16,	/* a sound member of the proposal has found it silent */
	FACT_GONE = 32		/* it was given up, or we do not hear it on purpose */
};

enum wait_reason {
	WAIT_NONE,
	WAIT_SETTLING,		/* JOINs that are on their way may change the proposal */
	WAIT_INVITED,
	WAIT_UNFIT,		/* a path may be cut for less than the tolerated silence */
	WAIT_VERDICT		/* the detector decides */
};

struct wait_spans {
	uint64_t settling_ns, invited_ns, unfit_ns;
};

struct wait {
	enum wait_reason reason;
	uint64_t until_ns;
};

struct wait wait_decide(unsigned int facts, uint64_t since_ns, const struct wait_spans *spans);
uint64_t wait_round_ns(const struct totem *t);		/* of JOINs from all to all */
void wait_renew(struct totem *t, struct nodebits set);	/* their waits count from now on */
bool wait_outranks_ours(const struct totem *t, uint32_t slot);
bool wait_yields(const struct totem *t);
void waits_look(struct totem *t);	/* sets `expected`, `settles` and `due_ns` of `gather` */

/* collect.c */
bool collect_is_plain(enum totem_cause cause);	/* such a verdict needs no JOINs to all */
void collect_begin(struct totem *t, enum totem_cause cause, uint32_t node);	/* if it may */
bool collect_propose(struct totem *t);		/* false: all must tell all */
bool collect_is_complete(const struct totem *t);
void collect_send(struct totem *t, struct control *join);

/* outdated.c: nodes with an older configuration */
bool outdated_keeps_apart(const struct totem *t, uint32_t slot);
/* Says whether the file of that node or our own is refused. */
struct totem_reason outdated_reason(const struct totem *t, uint32_t slot);
void outdated_installed(struct totem *t);
bool outdated_may_block(const struct totem *t, uint32_t outsider);
bool outdated_needs_probe(const struct totem *t, uint32_t slot);
void outdated_tell(const struct totem *t, uint32_t slot, struct wire_probe *probe);
/* Returns whether the sender keeps this node out. */
bool outdated_on_probe(struct totem *t, uint32_t slot, const struct wire_probe *probe,
    bool is_answer);

/* propose.c */
struct nodebits propose_set(struct totem *t);

/* merge.c */
/* The nodes of the rings that could merge with those members that are not given up. */
struct nodebits merge_candidates(struct totem *t);
void merge_beacon_timer(struct totem *t);
void merge_beacon_to(struct totem *t, uint32_t slot);
void merge_consider(struct totem *t, uint32_t slot);

/* unanswered.c */
void unanswered_look(struct totem *t);
void unanswered_observe(struct totem *t);
uint64_t unanswered_limit_ns(struct totem *t);	/* the shortest wait for an answer */
bool unanswered_has_no_deadline(const struct totem *t, uint32_t slot);

/* commit.c */
#define COMMIT_RESEND_MAX_NS	(50 * MS_NS)
void commit_begin(struct totem *t);	/* representative: all agree on the members */
void commit_timer(struct totem *t);
/* after a return to GATHER: finds members that do not answer */
void commit_abandoned(struct totem *t);
void commit_number_heard(struct totem *t, uint64_t ring_seq);
bool commit_ready(const struct totem *t);	/* a ring sequence above all others is reserved */
void commit_on_segment(struct totem *t, uint32_t slot, const struct wire_header *header);
void commit_on_ack(struct totem *t, uint32_t slot, const uint8_t *body, size_t len);
void commit_on_info_ack(struct totem *t, uint32_t slot, const uint8_t *body, size_t len);
void commit_reserve_ahead(struct totem *t);

/* segment.c: a commit message of `len` bytes is in commit.blob */
void segments_send(struct totem *t, enum wire_type type, size_t len, const uint32_t *to,
    size_t count);
bool segment_add(struct commit *commit, const struct wire_header *header,
    const struct wire_segment *segment);	/* true: the message is complete */

/* recovery.c */
void recovery_begin(struct totem *t, const struct wire_commit *info);
uint64_t recovery_token_wait_ns(struct totem *t);
void recovery_abandoned(struct totem *t);
void recovery_fill_queue(struct totem *t);
bool recovery_done_here(struct totem *t);
void recovery_on_message(struct totem *t, const uint8_t *data, size_t len);
void recovery_oblige(struct totem *t);
void recovery_install(struct totem *t);
#endif

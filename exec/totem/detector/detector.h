/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The interface of the failure detector, which is a part of internal.h.  PROTOCOL.md section 10 has
 * the rules.
 */
#ifndef TOTEM_DETECTOR_H
#define TOTEM_DETECTOR_H
#include "exec/base/nodebits.h"
#include "exec/base/ns.h"
#include "exec/link/link.h"
#include "exec/totem/detector/exclusion.h"
#include "exec/totem/wire/wire.h"

struct ring;

struct stall {
	uint64_t since_ns, rotated_ns;
	uint64_t cleared_ns;		/* when all standings were last good */
	uint64_t marked_ns;		/* when the last sick member fell sick */
	uint64_t blocked_ns;		/* when a sick member was last silent or lossy */
	uint64_t excused_ns;		/* no loss is charged for the time before */
	uint64_t busy_ns;		/* the last rotation that was not idle */
	uint64_t closed_ns;		/* when the programs last waited for the synchronisation */
	uint64_t knocked_until_ns;	/* a node outside waits for a sick member */
	bool has_marks;			/* some standing is not good */
	bool runs;			/* the last rotation was good enough to end a stall */
	bool limits;			/* a member of the circuit gets no full promise */
	uint32_t expected_votes;	/* 0: one for each known node */
	uint64_t isolated_ns;		/* when the fault last may have been ours */
	uint64_t served_ns;		/* the last rotation that delivered to the programs */
	bool allows_probation;		/* the quorum provider does */
	uint32_t tie_node;		/* a half with this node could get quorum; 0: none */
};

struct pause {			/* the last pause of this process */
	uint64_t ended_ns;	/* or 0 */
	bool is_echoed;		/* A probe or token that we have sent since then has come back. */
};

struct missing_summary {	/* of all nodes */
	bool has_evidence;
	bool limits;		/* A member gets no full promise. */
	bool is_undecided;	/* A node that blocks the ring is needed for quorum. */
};

struct receipts {
	uint64_t asked_ns;	/* the last round of queries */
	uint32_t rounds;
	uint32_t frame_rounds;	/* that have asked for the same data frame */
};

/* detector.c */
void detector_watch(struct totem *t);
void detector_begin(struct totem *t, uint32_t slot);	/* its silence counts from now on */
void detector_on_token(struct totem *t, uint64_t passed_ns);
uint64_t detector_token_wait_ns(const struct totem *t);
void detector_refused(struct totem *t, uint32_t slot);
void detector_on_probe(struct totem *t, uint32_t slot, const struct wire_probe *probe);
void detector_on_probe_ack(struct totem *t, uint32_t slot, const struct wire_probe *answer);
void detector_on_leave(struct totem *t, uint32_t slot, const struct wire_header *header);
void detector_forgive_all(struct totem *t);
void detector_ask(struct totem *t, uint32_t slot);	/* sends a probe */
void probe_put(struct totem *t, uint32_t slot, enum wire_type type, struct wire_probe *probe);
void detector_on_restart(struct totem *t, uint32_t slot);
void detector_clear(struct totem *t, uint32_t slot);

/* watch.c */
struct watch *watches_new(void);	/* for all slots; free() ends them */
void watch_move(struct totem *t, uint32_t from, uint32_t to);	/* and clears `from` */
void watch_on_first_frame(struct totem *t, uint32_t slot);
void watch_on_token(struct totem *t, uint32_t slot, uint64_t counter);
/* Keeps the rule until the next ring shows whether the node has left. */
void watch_on_verdict(struct totem *t, uint32_t slot, struct exclusion why);
uint64_t watch_confirmed_ns(const struct totem *t, uint32_t slot);
uint64_t watch_asked_ns(const struct totem *t, uint32_t slot);	/* the time of our last probe */

/* reasons.c */
void reasons_on_departure(struct totem *t, uint32_t slot);	/* from our ring */
void reasons_on_install(struct totem *t);	/* after the departures */
void reasons_on_knock(struct totem *t, uint32_t slot);	/* The peer wants to join. */

/* side.c */
struct side {			/* this node and the sound peers that count against `without` */
	uint32_t without;
	struct nodebits nor;	/* These nodes do not count either. */
	bool only_members, only_prompt, only_better;
	bool may_be_half;
	uint64_t since_ns;	/* They have answered since then. */
};

uint64_t probing_ns(const struct totem *t);
enum grade peer_grade(const struct totem *t, uint32_t slot);
/* Whether the peer is silent, and had already been so for `for_ns` at that time. */
bool peer_was_silent_at(const struct totem *t, uint32_t slot, uint64_t at_ns, uint64_t for_ns);
bool peer_is_sound(const struct totem *t, uint32_t slot);
[[nodiscard]] bool could_have_quorum(const struct totem *t, struct side side);
uint64_t peers_votes(const struct totem *t, struct nodebits set);

/* stall.c */
void stall_restart(struct totem *t);	/* what has happened so far is nobody's fault */
/* A rotation has delivered its frames.  `serves`: the programs could send in it. */
void stall_on_rotation(struct totem *t, uint64_t passed_ns, bool is_open, bool is_idle);
void stall_on_install(struct totem *t);
void stall_on_knock(struct totem *t, uint32_t slot);

/* missing.c */
/* Whether the node belongs to the ring that runs, forms or is proposed. */
bool missing_concerns(const struct totem *t, uint32_t slot);
/* The `lacking` members do not get a frame of ours, or we do not get theirs. */
void missing_observe(struct totem *t, enum missing_kind kind, struct nodebits lacking,
    struct nodebits members, uint64_t earliest_ns);
void missing_observe_node(struct totem *t, uint32_t slot, enum missing_kind kind,
    uint64_t earliest_ns);
void missing_on_written(struct totem *t, uint32_t slot);	/* Its JOINs are complete again. */
bool peer_is_newcomer(const struct totem *t, uint32_t slot);
uint64_t missing_since_ns(const struct totem *t, uint32_t slot);	/* now, without evidence */

/* receipt.c */
enum totem_drop receipt_take(struct totem *t, uint32_t slot, const struct wire_header *header);

/* verdict.c */
void member_exclude(struct totem *t, uint32_t slot, const struct exclusion *why);

/* quarantine.c */
void quarantine_on_return(struct totem *t, uint32_t slot);	/* The node is a member again. */
/* Whether the node must show that it gets data frames before it becomes a member again. */
bool quarantine_demands_test(const struct totem *t, uint32_t slot);

/* outsider.c */
bool peer_has_stronger_ring(const struct totem *t, uint32_t slot);
bool peer_is_ignored(const struct totem *t, uint32_t slot);
/* Whether a node that was kept out must be in the next ring, which lacks a majority without it. */
bool outsider_is_needed(const struct totem *t, uint32_t slot);

/* probation.c */
void probation_on_install(struct totem *t);

/* stuck.c: called after each new token */
#define SIZE_ROUNDS	16u	/* random loss does not hit one frame so often */
void stuck_watch(struct totem *t, const struct ring *ring, const struct wire_token *token);
void stuck_adopt(struct totem *t, uint32_t from);	/* in GATHER, with the peer's row */
#endif

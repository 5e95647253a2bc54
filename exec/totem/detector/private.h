/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The failure detector's state of each peer, and the functions that only its own files call.
 * scripts/tidy allows no other folder to include this header.
 */
#ifndef TOTEM_DETECTOR_PRIVATE_H
#define TOTEM_DETECTOR_PRIVATE_H
#include "exec/totem/internal.h"

enum standing {			/* of a peer in this stall; D2 of stall.c */
	STANDING_GOOD,
	STANDING_SLOW,		/* it has answered late */
	STANDING_SICK		/* it has lost answers, or has been silent */
};

enum standing_reason {		/* Records store these numbers; see exec/log/record_sites.c. */
	BY_ANSWERS, BY_END_OF_STALL, BY_ROTATION, BY_JOINING, BY_NEW_DELAY, BY_OWN_FAULT,
	BY_RESTART = 7, BY_RETURN
};

struct probation {
	bool has_failed;	/* this daemon has stalled our ring, which went on without it */
	/* the first and the last of its answers from outside, since that failure or a gap; or 0 */
	uint64_t stable_ns, answered_ns;
	uint64_t length_ns;	/* for which it must keep answering; 0: it is not on probation */
	uint64_t awaited_ns;	/* until when a reload waits for its merge */
};

enum quarantine_kind {
	QUARANTINE_STALL,	/* for lost or late answers (D8) */
	QUARANTINE_MISSING	/* for missing frames or a late disk (M5) */
};

struct quarantine {
	enum quarantine_kind kind;
	uint64_t until_ns;
	uint64_t length_ns;	/* of the last one; 0: there was none */
};

/* When a node that has harmed the ring may rejoin.  The three waits run independently, and
 * outsider_rule() decides whether one of them keeps the node out.  A new daemon has none. */
struct rejoin {
	uint64_t retry_ns;	/* Until then it stays out, even if quorum needs it. */
	struct quarantine quarantine;
	struct probation probation;
};

struct missing {		/* the evidence that one node blocks the ring (missing.c) */
	enum missing_kind kind;
	uint32_t observer_id;	/* the node from which the latest evidence comes */
	uint64_t since_ns, seen_ns;	/* the first and the latest evidence */
	uint64_t written_ns;	/* when its first disk write ended; or 0 */
	uint64_t needed_ns;	/* when the ring last needed the node for quorum; or 0 */
	uint64_t spared_ns;	/* when such a need first ended; or 0 */
	uint64_t hidden_ns;	/* when a silent member last prevented further evidence; or 0 */
	uint64_t observed_ns;	/* the latest evidence that this node has found itself */
	uint64_t earliest_ns;	/* No verdict comes sooner, however short the timeout is. */
};

struct receipt {		/* the receipts of one peer (receipt.c) */
	uint64_t received_counter;	/* of its last token that reached us */
	uint64_t counter;		/* of its latest receipt */
	uint64_t confirmed_counter;	/* of our last token that reached it */
	uint64_t denied_counter, denied_ns;	/* of our last token that did not */
	uint32_t denials;
	uint64_t reported_us_ns;	/* when it last had evidence against this node */
	uint64_t ring_nonce;		/* It has all frames of this ring up to `aru`. */
	uint32_t aru;
};

struct refusal {		/* of a node outside our ring (reasons.c) */
	enum totem_rule rule;
	uint64_t since_ns, seen_ns;	/* the first and the latest time that this rule applied */
	uint64_t recorded;		/* a bit for each rule that this absence has had */
};

struct watch {			/* of one peer, in the same slot as its struct peer */
	uint64_t confirmed_ns;	/* it is known to have lived and heard us then */
	uint64_t asked_ns;	/* of our last probe */
	uint64_t probe_stamp;	/* a probe adds its number to this */
	uint64_t first_asked_ns;	/* the time of the first probe with that stamp */
	struct wire_probe withheld;	/* its last probe, if that got no full promise */
	enum standing standing;	/* only standing_set() changes it */
	uint64_t sick_ns;	/* when its standing ceased to be good */
	uint64_t late_ns;	/* since when it has been graded slow in this stall, or 0 */
	uint64_t degraded_ns;	/* when a stall last found it not prompt */
	uint64_t silent_ns;	/* or silent */
	uint64_t recovered_ns;	/* and when one last found that it had been prompt for a while */
	uint64_t told_ns, told_until_ns;	/* another node's deadline for it, valid so long */
	uint32_t teller;		/* the slot of that peer */
	uint64_t closed_ns;	/* its port was reported closed then, and no answer came since */
	uint64_t cleared_ns;	/* when it was first heard, a verdict ended, or we resumed */
	uint32_t probes_sent;	/* since it is suspected */
	uint64_t blamed_ns;	/* the last verdict for a stall */
	struct rejoin rejoin;
	struct missing missing;
	struct receipt receipt;
	struct totem_reason exclusion;	/* since the last ring was installed */
	struct refusal refusal;
};

/* detector.c */
bool detector_may_read_old_frames(const struct totem *t);

/* watch.c */
/* Adds the loss and the round trip that our probes have measured. */
struct totem_reason watch_reason(const struct totem *t, uint32_t slot, struct totem_reason reason);

/* side.c */
#define OUTSIDE_NS	SEC_NS		/* nodes outside the ring are probed twice in this time */
uint64_t outsider_ask_ns(const struct totem *t);	/* between two probes */
uint64_t slow_rotation_ns(const struct totem *t);
uint64_t peer_sound_ns(const struct totem *t, uint32_t slot);	/* when it last was sound */
uint64_t peer_due_ns(const struct totem *t, uint32_t slot);	/* its next sound answer */
bool members_are_at_worst(const struct totem *t, enum grade grade);
bool may_be_cut_off(const struct totem *t);
uint32_t peer_accuser_id(const struct totem *t, uint32_t slot);	/* 0: there is none */
bool peer_is_accused(const struct totem *t, uint32_t slot);
/* Finds the latest `side.since_ns` for which may_act() holds. */
struct quorum_evidence side_evidence(const struct totem *t, struct side side);
[[nodiscard]] bool may_act(const struct totem *t, struct side side);	/* against `side.without` */

/* stall.c */
void standing_set(struct totem *t, uint32_t slot, enum standing standing,
    enum standing_reason reason);
void stall_look(struct totem *t);
void stall_tell(const struct totem *t, uint32_t to, struct wire_probe *probe);
void stall_on_probe(struct totem *t, uint32_t from, const struct wire_probe *probe);
/* Returns the part of that length which we may promise now. */
uint64_t stall_promise_ns(const struct totem *t, uint32_t slot, uint64_t length);
uint64_t stall_span_ns(const struct totem *t);
uint64_t stall_slow_deadline_ns(const struct totem *t, uint32_t slot);
void stall_evidence_fill(const struct totem *t, uint32_t slot, struct stall_evidence *e);
bool stall_is_over_for(const struct totem *t, uint32_t slot);

/* missing.c */
bool missing_is_recent(const struct totem *t, uint64_t seen_ns);
bool missing_is_pending(const struct totem *t, uint32_t slot);	/* It has a deadline. */
bool missing_is_current(const struct totem *t, uint32_t slot);	/* It blocks the ring now. */
bool missing_is_observed(const struct totem *t, uint32_t slot);	/* We have just seen that. */
/* Returns the time of the latest evidence against any peer but that one; or 0. */
uint64_t missing_elsewhere_ns(const struct totem *t, uint32_t slot);
void missing_add(struct totem *t, uint32_t slot, const struct missing *evidence);
void missing_forget(struct totem *t, uint32_t slot);
void missing_forget_all(struct totem *t);
void missing_look(struct totem *t);
uint64_t missing_deadline_ns(const struct totem *t, uint32_t slot);
bool missing_may_keep_out(const struct totem *t, uint32_t slot);
/* Returns a node outside the ring that could help to decide a fault; or NO_SLOT. */
uint32_t missing_helper(const struct totem *t);
[[nodiscard]] bool missing_may_exclude(const struct totem *t, uint32_t slot, uint64_t answered_ns);
[[nodiscard]] struct exclusion missing_judge(const struct totem *t, uint32_t slot);
/* Returns the part of that length which we may promise now. */
uint64_t missing_promise_ns(const struct totem *t, uint32_t slot, uint64_t length);

/* receipt.c */
uint64_t receipts_watch(struct totem *t);	/* Returns when the next round is due. */

/* verdict.c */
void verdicts_watch(struct totem *t);
void verdicts_respect(struct totem *t, uint32_t from);
void verdicts_adopt(struct totem *t, uint32_t from);	/* in GATHER, from that peer's row */

/* quarantine.c */
#define QUARANTINE_NS	(5 * SEC_NS)	/* the first one */
/* Returns the length of the quarantine. */
uint64_t quarantine_begin(struct totem *t, uint32_t slot, enum quarantine_kind kind);
void quarantine_end(struct totem *t, uint32_t slot);	/* The next one is still doubled. */
bool quarantine_runs(const struct totem *t, uint32_t slot);
bool quarantine_was_recent(const struct totem *t, uint32_t slot);
bool quarantine_is_affordable(const struct totem *t, uint32_t slot);
/* outsider.c decides this for a quarantine after a stall. */
bool quarantine_keeps_out(const struct totem *t, uint32_t slot);

/* outsider.c */
/* why it is ignored */
[[nodiscard]] enum totem_rule outsider_rule(const struct totem *t, uint32_t slot);
/* Returns when the wait of that rule ends; NEVER while a probation is in a gap. */
uint64_t outsider_rejoin_ns(const struct totem *t, uint32_t slot, enum totem_rule rule);
void outsider_on_answer(struct totem *t, uint32_t slot);

/* probation.c */
void probation_on_answer(struct totem *t, uint32_t slot);
void probation_on_pause(struct totem *t, uint32_t slot);
bool probation_needs_probes(const struct totem *t, uint32_t slot);
bool probation_runs(const struct totem *t, uint32_t slot);
uint64_t probation_end_ns(const struct totem *t, uint32_t slot);	/* NEVER in a gap */
bool probation_keeps_out(const struct totem *t, uint32_t slot);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The token can bypass one member of a ring.  BYPASS.md has the rules B1 to B10 and their proofs.
 * This is a part of internal.h.  Members are named here by their index in the installed ring.
 *
 *   circuit   The members that the token visits: all, or all but one.
 *   term      The life of one token.  A ring begins with term 0.
 *   cut       The last frame that the next term takes over.
 *   line      The frame up to which a member may deliver.
 */
#ifndef TOTEM_BYPASS_H
#define TOTEM_BYPASS_H
#include "exec/totem/wire/wire.h"

#define REPEAT_NS	(2 * MS_NS)	/* at least so long before a frame counts as lost */
#define FETCH_BUDGET_MAX 256u		/* datagrams for one request */

struct answers;
struct ring;

enum care {
	CARE_OFF,	/* this node delivers its own frames at once */
	CARE_ON,	/* they wait for an acknowledgement */
	CARE_ENDING	/* they still do, until the token has told all members */
};

struct own {			/* the frames of this node (line.c) */
	enum care care;
	uint32_t care_from;	/* up to here it may have delivered the only copy */
	uint32_t acked;		/* another member has all frames up to here */
	uint32_t run_count;
	struct wire_run run[WIRE_RUNS_MAX];	/* those above the line */
};

struct polls {			/* suspect.c */
	uint64_t late_ns;	/* the token is late from then on; NEVER: it is not expected */
	uint64_t moved_ns;	/* when frames last arrived here or at the successor, */
	uint32_t high, next_aru;	/* as these numbers show */
};

struct vote {			/* on the end of the present term (vote.c) */
	uint32_t promised, accepted;	/* ballots; the node has stopped if the first is not 0 */
	struct wire_cut value;
	uint64_t until_ns;	/* the last ballot has time until then */
	/* The rest belongs to a coordinator. */
	uint32_t ballot, highest, best;
	bool proposed;
	struct wire_cut proposal;
	uint8_t suspect;
	struct nodebits answers, spare;
	uint32_t aru, suspect_aru, run_count;
};

struct trail {			/* what the predecessor knows of the bypassed member (turn.c) */
	uint32_t line;
	uint64_t heard_ns, moved_ns;	/* its last request, and its progress */
	uint64_t idle_ns;	/* since then it answers probes, and sends no request */
	uint64_t content_ns;	/* when it last had nothing to send, or answered quickly */
	bool wants, is_close;
	int64_t credit;		/* frames that it has confirmed, less twice those numbered */
	uint32_t seq;		/* of the token when the credit was counted */
	uint64_t granted_ns;	/* when the others last got a quota */
};

struct fetch {			/* the bypassed member's requests (fetch.c) */
	uint32_t stamp, budget, aru;
	uint32_t vain_count;	/* answers in a row without the next frame, in any term */
	uint64_t trip_ns, least_ns, heard_ns, moved_ns;
};

struct bypass {
	struct nodebits spare;	/* the members that our host can do without */
	bool consents;		/* the token has shown that all members follow B1 */
	struct own own;
	uint32_t owed, told;	/* our predecessor's last frame, and our last acknowledgement */
	struct wire_cut last;	/* which began the term */
	uint64_t term_ns, back_ns;	/* when it began, and when the circuit became whole */
	uint64_t token_ns;	/* when the last token of the term before came */
	uint64_t wait_ns;	/* the back-off of the bypassed member */
	uint64_t reach;		/* the frames that it has confirmed lately */
	uint64_t offered_ns;	/* its first turn since it last could send; 0: none */
	uint32_t visits;	/* of the token in its present turn */
	uint64_t refuses_ns;	/* until then this node allows no bypass for its sake */
	uint64_t carried, carried_ns;	/* the whole ring takes so many frames in that time */
	uint64_t loaded_until_ns;
	struct nodebits knowing;	/* the members that are known to have the term */
	struct nodebits apart;	/* those whose term can never be ours */
	uint64_t told_ns[TOTEM_NODES_MAX];
	uint64_t owed_ns[TOTEM_NODES_MAX];	/* our oldest TELL without an answer, or 0 */
	uint64_t asked_all_ns;	/* when we last asked all members who has the term */
	bool fixed;		/* this node has been in RECOVERY */
	bool gathers;		/* totem_gather() waits for a silent member */
	struct polls polls;
	struct vote vote;
	struct trail trail;
	struct fetch fetch;
};

/* circuit.c */
void circuit_begin(struct totem *t);	/* a ring was installed */
void circuit_spare_look(struct totem *t);
void circuit_set(struct totem *t, uint8_t out);
size_t ring_next(const struct ring *ring);	/* the index of our successor in the circuit */
size_t circuit_before(const struct ring *ring, size_t index);
uint8_t circuit_index(const struct ring *ring, uint32_t slot);	/* WIRE_NOBODY: no member */
struct answers *answers_of(const struct totem *t, size_t index);
bool circuit_hears(const struct totem *t, size_t index);	/* it answers our probes */
bool circuit_lacks(const struct ring *ring, uint32_t slot);
bool circuit_is_waiting(const struct totem *t);	/* the bypassed member is silent */
struct totem_ring_id circuit_id(const struct ring *ring);	/* as frames name the term */
uint64_t circuit_wait_ns(const struct totem *t, uint64_t least_ns, uint32_t rotations);
void circuit_expect(struct totem *t, uint64_t rest_ns);	/* the token may rest so long */

/* line.c */
bool line_has_room(const struct totem *t);	/* for more frames of this node */
void line_on_numbered(struct totem *t, struct ring *ring, uint32_t first, uint32_t count);
void line_on_ack(struct totem *t, uint32_t aru);
void line_on_frame(struct totem *t, struct ring *ring, const struct wire_data *data);
void line_ack_send(struct totem *t);
void line_cut(struct totem *t, uint32_t cut);
void line_token_fill(struct totem *t, struct wire_token *token);

/* report.c */
struct wire_report report_of(const struct totem *t, enum wire_report_kind kind, uint32_t number);
struct totem_output *report_send(struct totem *t, const struct wire_report *report, size_t to);
void report_send_all(struct totem *t, const struct wire_report *report, struct nodebits but);
void report_term_tell(struct totem *t, uint32_t slot);	/* if that node may lack it */
/* B8: whether these nodes (slots) have our term, as far as they come from our ring. */
bool report_term_is_common(struct totem *t, const struct nodebits *set);
bool report_is_missing(const struct totem *t);	/* of a bypassed member that answers probes */
bool report_keeps_apart(const struct totem *t, uint32_t slot);

/* term.c */
enum totem_drop term_on_report(struct totem *t, uint32_t slot, const uint8_t *body, size_t len);

/* suspect.c */
void suspect_timer(struct totem *t);
void suspect_on_report(struct totem *t, size_t from, const struct wire_report *report);

/* vote.c */
void vote_begin(struct totem *t, uint8_t suspect);
void vote_timer(struct totem *t);
/* Returns whether `vote.proposal` is decided. */
bool vote_on_report(struct totem *t, size_t from, const struct wire_report *report);

/* fetch.c */
void fetch_timer(struct totem *t);
void fetch_on_answer(struct totem *t, const struct wire_report *report);

/* turn.c */
void turn_begin(struct totem *t, uint8_t out);	/* a term begins */
/* Returns whether the token is needed here. */
bool turn_on_request(struct totem *t, const struct wire_report *request);
void turn_on_frame(struct totem *t, const struct wire_data *data);
uint16_t turn_quota(struct totem *t, uint32_t seq);
void turn_token_take(struct totem *t, struct wire_token *token);
void turn_token_fill(struct totem *t, struct wire_token *token);
uint32_t turn_token_copies(const struct totem *t);
#endif

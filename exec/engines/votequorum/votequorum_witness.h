/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The witness on a shared disk or file.  PROTOCOL.md has the rules W1 to W10.
 */
#ifndef ENGINES_VOTEQUORUM_WITNESS_H
#define ENGINES_VOTEQUORUM_WITNESS_H
#include "exec/engines/votequorum/votequorum_message.h"

#define VQ_PATH_BYTES	4096u

enum vq_step {
	VQ_STEP_IDLE, VQ_STEP_READ, VQ_STEP_BID, VQ_STEP_BID_AGAIN, VQ_STEP_READ_BIDS,
	VQ_STEP_RECORD, VQ_STEP_READ_LAST
};

enum vq_health {
	VQ_HEALTH_UNKNOWN, VQ_HEALTH_OK, VQ_HEALTH_HANGS, VQ_HEALTH_FAILS, VQ_HEALTH_INVALID,
	VQ_HEALTH_RESTORED, VQ_HEALTH_UNUSED, VQ_HEALTH_OUTSIDER, VQ_HEALTH_SLOW
};

struct vq_pace {			/* how long the storage has taken */
	uint64_t read_ns, last_write_ns;
	uint64_t write_ns;		/* the quicker one of the last two */
	uint64_t written_ns;		/* when the last write ended */
};

struct vq_claim {			/* this node and the storage */
	struct witness_head head;	/* the id 0: it uses no witness */
	char path[VQ_PATH_BYTES];
	uint32_t place;			/* of this node in the head */
	enum vq_step step;		/* whose request is under way */
	bool abandoned;			/* the ring has changed since the attempt began */
	struct witness_entry own;	/* that is being written */
	uint64_t least_bid;		/* which the read must find */
	uint64_t begun_ns, asked_ns;	/* of the last attempt, and of its last request */
	uint64_t lasts_ns;		/* how long a claim takes, judging by the last read */
	uint64_t again_ns;		/* the next one begins no sooner */
	struct vq_pace pace;
	enum vq_health health;
	int read_error, write_error;	/* of the last request of each kind */
	struct vq_heirs known;		/* the newest record that was read or told */
	bool unstored;			/* the node's own disk lacks it */
};

struct vq_witness {			/* this node and the newest ring */
	bool open;			/* it counts no vote of other members any more */
	bool read_due;			/* it has not read since then */
	bool serves;			/* it had quorum to lose at that time */
	bool lost;			/* it has read that no member is an heir */
	bool won;			/* it has won, and the ring does not know that yet */
	bool stopping;
	uint32_t sent;			/* VQ_STAND_* */
	uint64_t open_ns, ready_ns, won_ns;	/* 0: not yet */
	uint64_t bound_ns;		/* it was bound until then when it opened the ring */
	uint64_t hope_ns;		/* a read has extended the doubt until then */
	uint64_t vote;			/* the ring has it in the voters of this file; 0: in none */
	struct {
		uint64_t file, members, number;
	} kept;				/* the vote that the same members may keep */
	uint64_t started_ns;		/* of the daemon */
	char path[VQ_PATH_BYTES];	/* in the file */
	bool file_has_two_node, hides_two_node;
	uint64_t reported;		/* stands for what the keys say; 0: there are none */
	enum vq_health logged;
};

struct vq;
struct vq_node;
struct text;

/* votequorum_claim.c: the requests to a witness */
/* Use the witness of this node's file, or none. */
void vq_claim_use(struct vq *vq, bool uses);
/* Read the witness, and go on to claim it if that is due. */
void vq_claim_begin(struct vq *vq);
void vq_claim_learn(struct vq *vq, uint64_t number, uint32_t heirs);

/* votequorum_witness.c: the ring and its witness */
/* Stands for the voters whose witness the ring claims; 0: there are none. */
uint64_t vq_witness_file(const struct vq *vq);
/* Positive if the newest ring is a majority of these voters, and 0 for a half. */
int vq_witness_lead(const struct vq *vq);
/* The members that have all of these flags VQ_STAND_*, by their places in the head. */
uint32_t vq_witness_members(const struct vq *vq, uint32_t flags);
/* A member of the synchronised ring that does not run votequorum, or 0. */
uint32_t vq_witness_outsider(const struct vq *vq);
bool vq_witness_has_vote(const struct vq *vq);
void vq_witness_ring(struct vq *vq);		/* the ring has ended */
/* W3.  True: this node has just stopped counting an earlier vote. */
bool vq_witness_open(struct vq *vq);
/* Does what is due.  Returns when the next step is, or 0. */
uint64_t vq_witness_look(struct vq *vq);
/* May this node write now, if the newest record has these heirs? */
[[nodiscard]] bool vq_witness_may_write(const struct vq *vq, uint32_t heirs);
/* When it should begin to; 0: it should not. */
uint64_t vq_witness_claim_ns(const struct vq *vq);
/* A read of this ring, which began then, has found these heirs. */
void vq_witness_seen(struct vq *vq, uint32_t heirs, uint64_t begun_ns);
/* Is the newest ring a half that has neither won nor lost? */
bool vq_witness_is_undecided(const struct vq *vq);
void vq_deliver_stand(struct vq *vq, struct vq_node *node, const struct vq_message *message);
/* 0, or -EINPROGRESS: the daemon should not leave yet. */
int vq_witness_leave(struct vq *vq);

/* votequorum_forecast.c: whether a half would get the vote in time */
void vq_forecast_measure(struct vq *vq, bool is_write);	/* The request has succeeded. */
/* A majority claims the witness again without the usual wait, which tests the writes. */
void vq_forecast_renew(struct vq *vq);
uint64_t vq_forecast_claim_ns(const struct vq *vq);	/* how long a claim would take */
bool vq_forecast_is_slow(const struct vq *vq);
/* The members that would get the vote for their half in time, by their places in the head. */
uint32_t vq_forecast_able(const struct vq *vq);
bool vq_forecast_protects(const struct vq *vq);		/* Could each half go on now? */

/* votequorum_witness_report.c: log lines and keys about it */
void vq_witness_report(struct vq *vq);
/* Adds the sentences that say why a half lacks the vote.  False: that is not the matter. */
bool vq_witness_remedy(const struct vq *vq, struct text *text);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The state of history.c, and its parts that run for each token and frame.
 */
#ifndef OBSERVER_HISTORY_H
#define OBSERVER_HISTORY_H
#include "exec/observer/observer.h"

#define HEARD_MAX		251u	/* a prime, so that ids like 100 and 356 differ */
#define TOKEN_LATE_NS	UINT64_C(60000000)	/* longer than an idle token rests */
#define SERIES_GAP_NS	UINT64_C(5000000000)	/* a longer one ends a series */
#define SERIES_FIRST	16u

struct told {		/* by health.c */
	uint32_t value;
	uint64_t full_ns;	/* from then on a whole burst may be told again */
};

struct series {		/* events of one kind that follow each other closely */
	uint64_t count, last_ns, recorded_ns, longest_ns;
};

/* A node that is or was a member.  It has the place node_id % HEARD_MAX. */
struct heard {
	uint32_t node_id;
	bool member, was_member;	/* now, and when messages were last delivered */
	bool strange;			/* it is recorded that it has another key */
	bool apart;			/* it is recorded that it is gone and not heard */
	uint8_t down, answers;		/* links to it that are down, and answer all the same */
	uint8_t bridged;		/* links that the log calls down because of a bridge */
	uint64_t at_ns;			/* its last frame without data */
	uint64_t silent_ns;		/* longest time without such a frame and without a token */
	uint64_t silent_after_ns;	/* the flow_ns to which silent_ns belongs */
	uint64_t unheard_ns;		/* when SITE_UNHEARD was recorded; 0: it is heard */
	uint64_t incarnation;
	uint64_t alive_ns;		/* its last sign of life, which may be the token */
	uint64_t quiet_ns;		/* a long silence that is yet to be told; or 0 */
	uint64_t quiet_after_ns;	/* the alive_ns of the last such silence */
	struct series quiets;
	bool missed;			/* it was silent when it left, and still is */
	uint64_t outage_ns;		/* when it was last missed on all links; 0: never */
	struct loss {		/* a measurement that may only show that outage */
		uint32_t permille;	/* 0: none waits to be logged */
		uint64_t at_ns;
	} unconfirmed[TOTEM_LINKS_MAX];
	struct told verdict, bridge;
	uint64_t bridge_ns;		/* when the bridge last was the one that is told */
};

struct history {
	bool flows;			/* there is a ring, and its engines are active */
	size_t member_count;
	uint64_t flow_ns;		/* a frame was delivered, or none was waiting */
	uint64_t changing_ns;		/* `flows` was last seen to be false */
	uint64_t token_ns;
	uint64_t calm_ns;		/* the token has gone round since then */
	uint64_t stall_ns;		/* a longer time after flow_ns is recorded */
	uint64_t probed_ns, silence_ns;	/* a member is heard so often while the token is late */
	uint64_t ran_ns, due_ns;	/* the last turn, and the time of the next one */
	uint64_t look_ns, stranger_ns;
	uint64_t requests, frames;	/* at the last look */
	uint64_t loss_ns;		/* last look that found losses; 0: they have ended */
	uint64_t named;			/* number of the record behind the names of the nodes */
	uint64_t names_hash;		/* at the last reload */
	uint32_t bypassed;		/* that node has had no token since bypass_ns; or 0 */
	uint64_t bypass_ns, bypass_silent_ns;	/* the latter is its longest silence */
	uint64_t returned;		/* this node has caught up after so many tokens; or 0 */
	uint64_t returned_requests;	/* in the last turn until then */
	uint64_t quiet_ns;		/* a silence of this length is told */
	uint64_t quiet_look_ns;		/* no silence reaches it before */
	uint64_t awake_ns;		/* this node has listened since then */
	struct series pauses, stalls, bypasses, quiets;
	struct heard heard[HEARD_MAX];
};

/* Counts the present silence of one member, or of all. */
void history_silence(struct history *h, struct heard *heard, uint64_t now_ns);
void history_silences(struct history *h, uint64_t now_ns);
/* A node that was missed is heard. */
void history_return(struct heard *heard, uint64_t now_ns);
/* Records the stop of delivery that ends now. */
void history_stall(struct history *h, uint64_t now_ns);
/* The token bypasses this node from now on.  0: none. */
void history_bypass(struct history *h, uint32_t node_id, uint64_t now_ns);
/* Records the names of the nodes again if they have changed. */
void history_reloaded(struct observer *o);
/* The ring state has changed. */
void history_state(struct history *h, uint64_t now_ns);
/* Takes a regular configuration. */
void history_configuration(struct observer *o, const struct totem_configuration *config);
void history_path(struct observer *o, const struct totem_output *output);
/* See observer_turn().  Returns the length of the pause that has ended, or 0. */
uint64_t history_turn(struct observer *o, uint64_t now_ns, uint64_t due_ns, bool active);
/* A frame cannot be decrypted.  If it is due, the caller finds its node and reports that. */
bool history_stranger_due(struct observer *o, uint64_t now_ns);
void history_stranger(struct observer *o, uint32_t node_id, enum crypto_verdict why);

/* Whether an event that ends now is only one more of a long series. */
static inline bool
series_repeats(const struct series *series, uint64_t length_ns, uint64_t now_ns)
{
	return series->count > SERIES_FIRST && length_ns <= series->longest_ns / 4 * 5
	    && now_ns <= series->last_ns + length_ns + SERIES_GAP_NS;
}

static inline void
history_flow(struct history *h, uint64_t now_ns)
{
	if (!h->flows)
		return;
	if (now_ns > h->flow_ns + h->stall_ns && h->member_count > 1)
		history_stall(h, now_ns);
	h->flow_ns = now_ns;
}

/* `complete`: all members have all frames. */
static inline void
history_token(struct history *h, uint64_t now_ns, bool complete)
{
	if (now_ns > h->token_ns + TOKEN_LATE_NS)
		history_silences(h, now_ns);
	h->token_ns = now_ns;
	if (complete)
		history_flow(h, now_ns);
}

static inline void
history_heard(struct history *h, uint32_t node_id, uint64_t now_ns)
{
	struct heard *heard = &h->heard[node_id % HEARD_MAX];

	if (heard->node_id != node_id)
		return;
	if (now_ns > h->token_ns + TOKEN_LATE_NS || node_id == h->bypassed)
		history_silence(h, heard, now_ns);
	if (heard->missed)
		history_return(heard, now_ns);
	heard->at_ns = now_ns;
}
#endif

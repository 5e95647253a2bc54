/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The history of a run: processes, messages, configurations and deliveries.  It is built from the
 * reported events alone and contains no tokens, stores or timers.  The checkers of V1 to V14 read
 * the history, and the event that is about to be added to it.
 *
 *   process	one start of a daemon: (node, incarnation)
 *   ring	one regular configuration, by its full id
 *   period	the time of one process between two regular configurations; it ends with a
 *		transitional configuration
 *   move	all processes that go from one ring to the next one together
 */
#ifndef SIM_HISTORY_H
#define SIM_HISTORY_H
#include <stddef.h>
#include <stdint.h>

#include "exec/base/nodebits.h"
#include "exec/totem/totem.h"
#include "test/sim/ring/util.h"

#define MESSAGE_HEAD_BYTES	28u	/* shorter messages carry no header */
#define MESSAGE_TAG_BYTES	48u	/* synchronisation: header and ring id */

enum event_kind {
	EVENT_START,
	EVENT_CRASH,
	EVENT_LEAVE,
	EVENT_STATE,
	EVENT_SUBMIT,
	EVENT_ORIGINATE,
	EVENT_DELIVER,
	EVENT_TRANSITIONAL,
	EVENT_REGULAR,
	EVENT_ACTIVATE,
	EVENT_TERM,		/* the messages above `seq` lose their place */
	EVENT_NOTE,
	EVENT_COUNT
};

struct event {
	uint64_t at_ns;
	enum event_kind kind;
	uint32_t proc;			/* the process that it happens to; NONE: a fault */
	uint32_t message;		/* SUBMIT, ORIGINATE, DELIVER; NONE if it is unknown */
	uint32_t seq;			/* ORIGINATE, DELIVER */
	const uint8_t *data;		/* DELIVER; valid only during the event */
	size_t len;
	uint32_t origin;
	uint64_t origin_incarnation;
	enum totem_guarantee guarantee;
	struct totem_ring_id ring, next;
	/* of a configuration; valid only during the event */
	const struct totem_member *members;
	size_t member_count;
	enum totem_state from, to;	/* STATE */
	enum totem_cause cause;
	uint32_t node;
	char text[96];			/* NOTE, START */
};

enum message_kind { MESSAGE_APP, MESSAGE_SYNC, MESSAGE_BARRIER };

struct message {
	uint32_t origin;		/* the process that sent it */
	uint64_t number;		/* totem's submit number */
	uint32_t place;	/* its position among the accepted messages of that origin and queue */
	enum totem_queue queue;
	enum totem_guarantee guarantee;
	enum message_kind kind;
	struct totem_ring_id tag;	/* SYNC, BARRIER: the ring that it belongs to */
	size_t len;
	uint64_t submitted_ns;
	struct nodebits list;	/* the new node list, if `list_version` is not 0 */
	uint32_t list_version;
	/* set when it gets its place in the order (ORIGINATE) */
	uint32_t ring;			/* the ring that it was sent in; NONE: not yet */
	uint32_t order;			/* place in that ring's order */
	uint32_t seq;
	uint32_t term;
	bool regular;		/* it was delivered in the regular configuration */
	uint32_t causal_count;	/* messages of that ring that its origin had delivered before */
	uint32_t previous;		/* the origin's message before it in that ring; NONE */
	uint32_t delivered_count;
	bool safe_in_ring;		/* is in that ring's list of SAFE messages */
	uint32_t safe_in_move;		/* the move whose list of SAFE messages has it; NONE */
};

struct period {
	uint32_t ring;
	uint32_t first;	/* index of its first delivery in the process's deliveries */
	uint32_t move;			/* NONE: still in the regular configuration */
	/* the same for the first one in the transitional configuration */
	uint32_t transitional_at;
	uint32_t order_next;	/* place in the ring's order after the last delivered message */
	bool skipped;	/* a message was left out in the transitional configuration */
	uint32_t term;
	bool spares;			/* the host has allowed a bypass */
	bool stopped;			/* it has voted on the end of this term */
	bool activated;
	bool closed;			/* the next regular configuration has come */
	uint32_t recoveries;		/* how often the process entered RECOVERY from here */
	/* sums of hashes of the delivered messages; their order does not matter */
	uint64_t regular_sum, sum;
	uint32_t regular_count, count;
	uint32_t own_open;	/* own messages that were sent here and not yet delivered here */
	uint32_t own_last;		/* the last message that the process sent here; NONE */
	uint32_t *causal;		/* by member of the ring: what V10 has already checked */
};

struct proc {
	uint32_t host, node;
	uint64_t incarnation;
	bool alive;
	bool intact;			/* started with intact storage */
	uint32_t before;		/* the previous process of the same host; NONE */
	enum totem_state state;
	/* highest number of an installed ring, including those before a restart */
	uint64_t ring_seq_max;
	struct period *period;
	size_t period_count, period_room;
	uint32_t *delivery;
	size_t delivery_count, delivery_room;
	uint64_t *delivered;		/* one bit for each message */
	size_t delivered_words;
	uint32_t *submit;		/* index: submit number - 1 */
	size_t submit_count, submit_room;
	uint32_t queued[2];		/* accepted messages, by queue */
	uint32_t originated[2];		/* messages that have a place in the order, by queue */
	uint32_t own_delivered;
};

struct ring {
	struct totem_ring_id id;
	bool known;			/* a process has installed it, so its members are known */
	uint32_t *member;		/* process numbers, ascending */
	size_t member_count;
	uint32_t *order;		/* messages sent in it */
	size_t order_count, order_room;
	uint32_t *cut;			/* the end of each past term */
	size_t cut_count, cut_room;
	uint32_t *safe;	/* SAFE messages that were delivered in the regular configuration */
	size_t safe_count, safe_room;
	uint32_t *installer;		/* processes that installed it */
	size_t installer_count, installer_room;
};

struct move {			/* the processes that install `to` and come from `from` */
	uint32_t from, to;		/* rings */
	uint32_t *member;		/* processes of the transitional configuration, ascending */
	size_t member_count;
	uint32_t first;			/* the process that installed `to` first; NONE */
	uint32_t *safe;	/* SAFE messages that were delivered in the transitional configuration */
	size_t safe_count, safe_room;
};

struct history {
	uint64_t seed;
	struct proc *proc;
	size_t proc_count, proc_room;
	struct message *message;
	size_t message_count, message_room;
	struct ring *ring;
	size_t ring_count, ring_room;
	struct move *move;
	size_t move_count, move_room;
	uint8_t *scratch;		/* TOTEM_MESSAGE_BYTES_MAX bytes */
};

void history_init(struct history *h, uint64_t seed);
void history_done(struct history *h);
/* Adds an event that has happened.  If it makes no sense, the possible part of it is added. */
void history_add(struct history *h, const struct event *event);

uint32_t history_proc_new(struct history *h, uint32_t host, uint32_t node, uint64_t incarnation);
uint32_t history_proc_find(const struct history *h, uint32_t node, uint64_t incarnation);
uint32_t history_ring_find(const struct history *h, const struct totem_ring_id *id);
uint32_t history_move_find(const struct history *h, uint32_t from, uint32_t to);

/* Returns the process's current period, or NULL before the first regular configuration. */
struct period *history_period(const struct history *h, uint32_t proc);
/* Returns the process's period in that ring, or NULL. */
struct period *history_period_in(const struct history *h, uint32_t proc, uint32_t ring);
/* Returns the message at this place of the ring's order, or NULL if that term lacks it. */
const struct message *history_placed(const struct history *h, uint32_t ring, size_t place,
    size_t term);
/* Returns the place of the message that this period must deliver next, or the end of the order. */
size_t history_next(const struct history *h, const struct period *period);
bool history_delivered(const struct history *h, uint32_t proc, uint32_t message);
/* Returns the message that totem gave this submit number, or NONE. */
uint32_t history_submitted(const struct history *h, uint32_t proc, uint64_t number);

/* Adds a message that is about to be submitted.  Call history_message_drop() if totem does not
 * accept it. */
uint32_t history_message_new(struct history *h, const struct message *message);
void history_message_drop(struct history *h);
/* Writes the bytes of a message: a header if there is room for it, then noise that no other message
 * has. */
void history_message_fill(const struct history *h, uint32_t message, uint8_t *data);
/* Returns which message a process was given, or NONE if the header belongs to no message. */
uint32_t history_message_find(const struct history *h, const struct event *event);

/* Gets the members of a configuration as a sorted array of process numbers.  Returns -EINVAL if a
 * member is no known process. */
int history_members(const struct history *h, const struct event *event, uint32_t *ret_procs);
bool procs_have(const uint32_t *procs, size_t count, uint32_t proc);
bool procs_equal(const uint32_t *a, size_t a_count, const uint32_t *b, size_t b_count);
bool ring_id_equal(const struct totem_ring_id *a, const struct totem_ring_id *b);
#endif

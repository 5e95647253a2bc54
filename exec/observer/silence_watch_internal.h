/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The state of silence_watch.c.
 */
#ifndef OBSERVER_SILENCES_H
#define OBSERVER_SILENCES_H
#include "exec/stats/silences.h"
#include "exec/totem/totem.h"

/* A member whose silence is not in the table yet, or that was excluded for it. */
struct silent {
	uint32_t node_id;		/* 0: the place is free */
	bool announced;
	uint64_t length_ns, end_ns;	/* of a silence that it has survived; 0: none */
	uint64_t suspected_ns;
	uint64_t out_ns;		/* it was given up for a silence since then; or 0 */
	uint64_t incarnation;		/* of the member */
	bool member;
};

struct silence_watch {
	struct silences *table;
	const struct totem_timing *timing;
	uint32_t own_id;
	size_t member_count;
	uint64_t look_ns;		/* of the last look */
	bool announced;			/* at that look */
	uint64_t deaf_ns, awake_ns;	/* this node has hardly run between these times */
	struct own_pause {		/* its longest pause that is not in the table yet */
		uint64_t length_ns, end_ns;
		uint64_t report_ns;	/* pause_watch.c knows it by this end */
		enum silence_kind kind;
	} paused;
	struct silent node[TOTEM_NODES_MAX];
};

/* Takes TOTEM_TRACE_SILENCE. */
void silence_watch_ended(struct silence_watch *s, uint32_t node_id, uint64_t length_ns,
    uint64_t end_ns);
/* This node suspects a silent member, or gives it up. */
void silence_watch_suspected(struct silence_watch *s, uint32_t node_id, uint64_t now_ns);
void silence_watch_given_up(struct silence_watch *s, uint32_t node_id, uint64_t now_ns);
void silence_watch_configuration(struct silence_watch *s,
    const struct totem_configuration *config, uint64_t now_ns);
/* A pause of this process has ended. */
void silence_watch_paused(struct silence_watch *s, uint64_t length_ns, uint64_t now_ns);
/* To be called several times a second, behind silence_watch_paused().  `flows`: there is a ring,
 * and its engines are active. */
void silence_watch_look(struct silence_watch *s, bool flows, uint64_t now_ns);
/* The daemon ends, so nothing waits any longer. */
void silence_watch_end(struct silence_watch *s, uint64_t now_ns);

static inline bool
configuration_has(const struct totem_configuration *config, uint32_t node_id)
{
	for (size_t i = 0; i < config->member_count; i++)
		if (config->members[i].node_id == node_id)
			return true;
	return false;
}
#endif

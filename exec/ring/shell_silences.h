/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The state of shell_silences.c.
 */
#ifndef CORE_SHELL_SILENCES_H
#define CORE_SHELL_SILENCES_H
#include "exec/stats/silences.h"
#include "exec/totem/totem.h"

/* A member whose silence is not in the table yet, or that was excluded for it. */
struct shell_silent {
	uint32_t node_id;		/* 0: the place is free */
	bool announced;
	uint64_t length_ns, end_ns;	/* of a silence that it has survived; 0: none */
	uint64_t suspected_ns;
	uint64_t out_ns;		/* it was given up for a silence since then; or 0 */
	uint64_t incarnation;		/* of the member */
	bool member;
};

struct shell_silences {
	struct silences *table;
	const struct totem_timing *timing;
	uint32_t own_id;
	size_t member_count;
	uint64_t look_ns;		/* of the last look */
	bool announced;			/* at that look */
	uint64_t deaf_ns, awake_ns;	/* this node has hardly run between these times */
	struct shell_paused {		/* its longest pause that is not in the table yet */
		uint64_t length_ns, end_ns;
		uint64_t report_ns;	/* pause_watch.c knows it by this end */
		enum silence_kind kind;
	} paused;
	struct shell_silent node[TOTEM_NODES_MAX];
};

/* Takes TOTEM_TRACE_SILENCE. */
void shell_silences_ended(struct shell_silences *s, uint32_t node_id, uint64_t length_ns,
    uint64_t end_ns);
/* This node suspects a silent member, or gives it up. */
void shell_silences_suspected(struct shell_silences *s, uint32_t node_id, uint64_t now_ns);
void shell_silences_given_up(struct shell_silences *s, uint32_t node_id, uint64_t now_ns);
void shell_silences_configuration(struct shell_silences *s,
    const struct totem_configuration *config, uint64_t now_ns);
/* A pause of this process has ended. */
void shell_silences_paused(struct shell_silences *s, uint64_t length_ns, uint64_t now_ns);
/* To be called several times a second, behind shell_silences_paused().  `flows`: there is a ring,
 * and its engines are active. */
void shell_silences_look(struct shell_silences *s, bool flows, uint64_t now_ns);
/* The daemon ends, so nothing waits any longer. */
void shell_silences_end(struct shell_silences *s, uint64_t now_ns);

static inline bool
shell_has_member(const struct totem_configuration *config, uint32_t node_id)
{
	for (size_t i = 0; i < config->member_count; i++)
		if (config->members[i].node_id == node_id)
			return true;
	return false;
}
#endif

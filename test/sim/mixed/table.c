/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The only symbol of the shared object that mixed.sh links from the core of a release.  When the
 * present totem.h differs from that of the release, the functions that translate belong here.
 */
#include <stddef.h>
#include <string.h>

#include "exec/totem/totem.h"

#ifdef RELEASE_875ddae3
#define LATER_CAUSES	1u	/* that the present version has appended to enum totem_cause */

/* In the release only a strict majority acts. */
static void
totem_tie_set(struct totem *totem, uint32_t node_id)
{
	(void) totem;
	(void) node_id;
}

struct totem_peer {
	bool is_known, has_links, has_ended;
	uint32_t bridge;
	struct totem_round_trips round_trips;
	struct totem_health health;
};

/* The release has a function for each member. */
static struct totem_peer
totem_peer(const struct totem *totem, uint32_t node_id)
{
	return (struct totem_peer) {
		.is_known = totem_knows(totem, node_id),
		.has_links = totem_has_links(totem, node_id),
		.has_ended = totem_has_ended(totem, node_id),
		.bridge = totem_bridge(totem, node_id),
		.round_trips = totem_round_trips(totem, node_id),
		.health = totem_health(totem, node_id),
	};
}
#else
#define LATER_CAUSES	0u
#endif

#if defined(RELEASE_875ddae3) || defined(RELEASE_8eabeb20)
/* These releases do not remember a refusal. */
static uint64_t
totem_missed_version(const struct totem *totem)
{
	(void) totem;
	return 0;
}

static void
totem_outdated_override(struct totem *totem)
{
	(void) totem;
}

/* They have no probation. */
static void
totem_probation_allow(struct totem *totem, bool is_allowed)
{
	(void) totem;
	(void) is_allowed;
}

static bool
totem_probation_end(struct totem *totem, uint64_t now_ns)
{
	(void) totem;
	(void) now_ns;
	return false;
}
#endif

/* A full path would find the release's own copy. */
#include "table.h"

/* Each later cause has a counter in the middle.  The result is valid until the next call. */
static const struct totem_stats *
stats_translate(const struct totem *totem)
{
	static uint64_t words[sizeof(struct totem_stats) / sizeof(uint64_t) + LATER_CAUSES + 1];
	const size_t head = offsetof(struct totem_stats, token_lost);
	const char *stats = (const char *) totem_stats(totem);

	memcpy(words, stats, head);
	memcpy(&words[head / sizeof words[0] + LATER_CAUSES], stats + head,
	    sizeof(struct totem_stats) - head);
	return (const struct totem_stats *) words;
}

__attribute__((visibility("default"))) const struct core_table core_table = {
	.shape = CORE_SHAPE(LATER_CAUSES), .totem_new = totem_new, .totem_free = totem_free,
#define CALL(type, name, parameters, arguments)	.name = name,
#include "calls.inc"
	.totem_stats = stats_translate,		/* This replaces the entry from the list. */
};

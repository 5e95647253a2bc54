/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Answers the host's questions about the ring, names the enumerations, and sets the default timing.
 */
#include <corosync/util/hash.h>
#include "exec/totem/internal.h"

#define SILENCE_NS	(700 * MS_NS)
/* a higher rate is not needed, since last words report a process that dies */
#define HEARTBEAT_NS	(100 * MS_NS)
#define HEARTBEATS_MIN	5u		/* number of heartbeats within silence_ns */
/* a node that gets no answer from us speaks every 2 s (merge.c) */
#define HEARD_LATELY_NS	(3 * SEC_NS)

uint64_t
totem_heartbeat_default(uint64_t silence_ns)
{
	return ns_sooner(silence_ns / HEARTBEATS_MIN, HEARTBEAT_NS);
}

/* The token timeout grows with the ring, as the settings `token` and `token_coefficient` say.  It
 * is only the last resort: the failure detector's times do not depend on the number of nodes. */
void
totem_timing_fill(struct totem_timing *timing, size_t node_count)
{
	uint64_t token_ns = 3000 * MS_NS
	    + (node_count > 2 ? (uint64_t) (node_count - 2) * 650 * MS_NS : 0);
	uint64_t retransmit_ns = token_ns * 10 / 42;	/* token / (4 + 0.2) */

#define DEFAULT(field, value) (timing->field = timing->field != 0 ? timing->field : (value))
	DEFAULT(token_ns, token_ns);
	DEFAULT(token_retransmit_ns, retransmit_ns);
	DEFAULT(hold_ns, retransmit_ns * 8 / 10 - 10 * MS_NS);
	DEFAULT(join_ns, 50 * MS_NS);
	DEFAULT(consensus_ns, token_ns * 12 / 10);
	DEFAULT(merge_ns, 200 * MS_NS);
	DEFAULT(heartbeat_ns, totem_heartbeat_default(SILENCE_NS));
	DEFAULT(silence_ns, SILENCE_NS);
	DEFAULT(probe_ns, 25 * MS_NS);
	DEFAULT(probe_count, 6);
	DEFAULT(idle_rotations, 2);
	DEFAULT(fail_recv_rotations, 2500);
#undef DEFAULT
}

struct totem_timing
totem_timing_default(size_t node_count)
{
	struct totem_timing timing = { .token_ns = 0 };

	totem_timing_fill(&timing, node_count);
	return timing;
}

uint64_t
totem_verdict_ns(const struct totem_timing *timing)
{
	return timing->silence_ns + timing->probe_count * timing->probe_ns;
}

/* FNV-1a (Fowler, Noll, Vo) with 64 bits.  It only has to give different names different
 * numbers. */
uint64_t
totem_cluster_hash(const char *name)
{
	const uint64_t hash = hash_text(name);

	return hash ^ hash >> 32;
}

enum totem_state
totem_state(const struct totem *t)
{
	return t->state;
}

const struct totem_stats *
totem_stats(const struct totem *t)
{
	return &t->stats;
}

struct totem_ring_id
totem_ring(const struct totem *t)
{
	return t->ours->id;
}

const struct totem_member *
totem_members(const struct totem *t, size_t *ret_count)
{
	*ret_count = t->ours->member_count;
	return t->ours->member;
}

bool
totem_hears(const struct totem *t, uint64_t now_ns, uint32_t node_id)
{
	uint32_t slot = peer_slot(t, node_id);

	if (slot == NO_SLOT || t->peer[slot].heard_ns == 0)
		return slot == SELF;
	return now_ns < t->peer[slot].heard_ns + HEARD_LATELY_NS;
}

struct totem_peer
totem_peer(const struct totem *t, uint32_t node_id)
{
	const uint32_t slot = peer_slot(t, node_id);
	uint64_t owed_ns;

	if (slot == NO_SLOT)
		return (struct totem_peer) { .is_known = false };
	owed_ns = t->peer[slot].paths.answers.owed_ns;
	return (struct totem_peer) {
		.is_known = true,
		.has_ended = t->peer[slot].ended,
		.ignores_probes = owed_ns != 0 && t->now_ns >= owed_ns + HEARD_LATELY_NS,
		.bridge = t->peer[slot].paths.bridge.told,
		.round_trips = t->peer[slot].paths.round_trips,
		.health = t->peer[slot].score.shown,
	};
}

void
totem_round_trips_clear(struct totem *t)
{
	for (size_t i = 0; i < t->peer_count; i++) {
		t->peer[i].paths.round_trips = (struct totem_round_trips) { .count = 0 };
		for (size_t link = 0; link < TOTEM_LINKS_MAX; link++)
			t->peer[i].paths.link[link].shown.round_trips
			    = t->peer[i].paths.round_trips;
	}
}

const char *
totem_state_name(enum totem_state state)
{
	static const char *const name[TOTEM_STATE_COUNT] = {
		[TOTEM_IDLE] = "IDLE", [TOTEM_GATHER] = "GATHER", [TOTEM_COMMIT] = "COMMIT",
		[TOTEM_RECOVERY] = "RECOVERY", [TOTEM_OPERATIONAL] = "OPERATIONAL",
	};

	return state < TOTEM_STATE_COUNT ? name[state] : "?";
}

const char *
totem_cause_name(enum totem_cause cause)
{
	static const char *const name[TOTEM_CAUSE_COUNT] = {
		[TOTEM_CAUSE_NONE] = "none", [TOTEM_CAUSE_START] = "start",
		[TOTEM_CAUSE_TOKEN_LOST] = "token lost", [TOTEM_CAUSE_PORT_CLOSED] = "port closed",
		[TOTEM_CAUSE_SILENT] = "silent", [TOTEM_CAUSE_LEFT] = "left",
		[TOTEM_CAUSE_RESTARTED] = "restarted", [TOTEM_CAUSE_EXCLUDED] = "excluded",
		[TOTEM_CAUSE_JOIN] = "join", [TOTEM_CAUSE_MERGE] = "merge",
		[TOTEM_CAUSE_PAUSED] = "paused", [TOTEM_CAUSE_COMMIT_FAILED] = "commit failed",
		[TOTEM_CAUSE_CONSENSUS] = "consensus", [TOTEM_CAUSE_COMMITTED] = "committed",
		[TOTEM_CAUSE_RECOVERED] = "recovered",
		[TOTEM_CAUSE_FAILED_TO_RECEIVE] = "failed to receive",
		[TOTEM_CAUSE_PARTITIONED] = "partitioned", [TOTEM_CAUSE_COMMAND] = "command",
		[TOTEM_CAUSE_FRAME_SIZE] = "frame size", [TOTEM_CAUSE_LOSSY] = "lossy",
		[TOTEM_CAUSE_HELD_UP] = "degraded",
	};

	return cause < TOTEM_CAUSE_COUNT ? name[cause] : "?";
}

const char *
totem_drop_name(enum totem_drop drop)
{
	static const char *const name[TOTEM_DROP_COUNT + 1] = {
		[TOTEM_DROP_SHORT] = "short", [TOTEM_DROP_MAGIC] = "magic",
		[TOTEM_DROP_VERSION] = "version", [TOTEM_DROP_CLUSTER] = "cluster",
		[TOTEM_DROP_TYPE] = "type", [TOTEM_DROP_MALFORMED] = "malformed",
		[TOTEM_DROP_SELF] = "self", [TOTEM_DROP_DUPLICATE_ID] = "duplicate_id",
		[TOTEM_DROP_UNKNOWN_NODE] = "unknown_node", [TOTEM_DROP_STALE_RING] = "stale_ring",
		[TOTEM_DROP_STALE] = "stale", [TOTEM_DROP_DUPLICATE] = "duplicate",
		[TOTEM_DROP_WINDOW] = "window", [TOTEM_DROP_STATE] = "state",
		[TOTEM_DROP_CHECKSUM] = "checksum", [TOTEM_ACCEPTED] = "accepted",
	};

	return drop <= TOTEM_ACCEPTED ? name[drop] : "?";
}

const char *
totem_limit_name(enum totem_limit limit)
{
	static const char *const name[TOTEM_LIMIT_COUNT] = {
		[TOTEM_LIMIT_NONE] = "nothing", [TOTEM_LIMIT_SHARE] = "ring window",
		[TOTEM_LIMIT_LOSS] = "own window", [TOTEM_LIMIT_VISIT] = "visit",
		[TOTEM_LIMIT_RECEIVER] = "slow node", [TOTEM_LIMIT_BRAKE] = "slow clients",
	};

	return limit < TOTEM_LIMIT_COUNT ? name[limit] : "?";
}

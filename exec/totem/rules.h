/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The rules by which a node excludes a member, or refuses a node that wants to join.  This is a
 * part of totem.h.  PROTOCOL.md section 10 has their timers and quorum checks.
 */
#ifndef TOTEM_RULES_H
#define TOTEM_RULES_H
#include <stdint.h>

enum totem_rule {
	TOTEM_RULE_NONE,
	/* These rules exclude a member. */
	TOTEM_RULE_SILENCE,
	TOTEM_RULE_PORT_CLOSED,
	TOTEM_RULE_LEAVE,
	TOTEM_RULE_CRASH,
	TOTEM_RULE_RESTART,
	TOTEM_RULE_REMOVAL,
	TOTEM_RULE_LOST_ANSWERS,
	TOTEM_RULE_SLOW_ANSWERS,
	TOTEM_RULE_REPEATED_STALLS,
	TOTEM_RULE_ADOPTED_STALL,
	TOTEM_RULE_MISSING_DATA,
	TOTEM_RULE_UNSENT_DATA,
	TOTEM_RULE_MISSING_TOKEN,
	TOTEM_RULE_MISSING_COMMIT,
	TOTEM_RULE_MISSING_JOIN,
	TOTEM_RULE_MISSING_REPORT,
	TOTEM_RULE_LATE_DISK,
	TOTEM_RULE_ADOPTED_MISSING,
	TOTEM_RULE_BACKLOG,
	TOTEM_RULE_MOVED_ON,
	TOTEM_RULE_NO_AGREEMENT,
	/* These rules refuse a node.  An outdated file can also end a membership. */
	TOTEM_RULE_STALL_QUARANTINE,
	TOTEM_RULE_BAD_ANSWERS,
	TOTEM_RULE_MISSING_QUARANTINE,
	TOTEM_RULE_PROBATION,
	TOTEM_RULE_LATENCY,
	TOTEM_RULE_OUTDATED,
	TOTEM_RULE_OWN_OUTDATED,
	TOTEM_RULE_NODE_LIST,
	TOTEM_RULE_UNHEARD,
	TOTEM_RULE_COUNT
};

struct totem_reason {		/* a rule with its evidence */
	enum totem_rule rule;
	/* the node that has found the fault; for TOTEM_RULE_UNHEARD, the unheard member */
	uint32_t observer_id;
	uint64_t lasted_ns;	/* of the fault; 0: it is not known */
	uint64_t limit_ns;	/* how long the fault was allowed, or a refusal still lasts */
	uint64_t round_trip_ns;
	uint64_t version;	/* the older config_version of the peer, or the one that we need */
	uint32_t loss_percent;	/* of our latest probes */
};

/* Logs and records contain these names, so each keeps its meaning. */
const char *totem_rule_name(enum totem_rule rule);
const char *totem_rule_text(enum totem_rule rule);	/* a clause about the peer */
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The rules by which a node excludes a member, or refuses a node that wants to join.  This is a
 * part of totem.h.  PROTOCOL.md section 10 has their timers and quorum checks.
 */
#ifndef TOTEM_RULES_H
#define TOTEM_RULES_H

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
	TOTEM_RULE_COUNT
};
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Names the rules of rules.h.  docs/troubleshooting.md and PROTOCOL.md have a row for each name.
 */
#include "exec/totem/rules.h"

struct rule {
	const char *name, *text;
};

static const struct rule rules[TOTEM_RULE_COUNT] = {
	[TOTEM_RULE_NONE] = { "none", "" },
	[TOTEM_RULE_SILENCE] = { "silence", "it has not answered for the failure timeout" },
	[TOTEM_RULE_PORT_CLOSED] = { "port-closed", "its port is closed" },
	[TOTEM_RULE_LEAVE] = { "leave", "its daemon has stopped in order" },
	[TOTEM_RULE_CRASH] = { "crash", "a crash notification has come from it" },
	[TOTEM_RULE_RESTART] = { "restart", "a new daemon has taken its place" },
	[TOTEM_RULE_REMOVAL] = { "removal", "it is no longer in the node list" },
	[TOTEM_RULE_LOST_ANSWERS] = { "lost-answers",
	    "its answers were lost until the deadline of a stall" },
	[TOTEM_RULE_SLOW_ANSWERS] = { "slow-answers",
	    "its answers were late until the deadline of a stall" },
	[TOTEM_RULE_REPEATED_STALLS] = { "repeated-stalls",
	    "the stalls from its packet loss have added up" },
	[TOTEM_RULE_ADOPTED_STALL] = { "adopted-stall",
	    "another member has excluded it for a stall" },
	[TOTEM_RULE_MISSING_DATA] = { "missing-data", "data frames do not reach it" },
	[TOTEM_RULE_UNSENT_DATA] = { "unsent-data",
	    "its data frames do not reach the other members" },
	[TOTEM_RULE_MISSING_TOKEN] = { "missing-token",
	    "the token is lost on the way to it or from it" },
	[TOTEM_RULE_MISSING_COMMIT] = { "missing-commit", "it does not answer commit messages" },
	[TOTEM_RULE_MISSING_JOIN] = { "missing-join",
	    "JOIN frames are lost on the way to it or from it" },
	[TOTEM_RULE_MISSING_REPORT] = { "missing-report",
	    "reports of the bypass are lost on the way to it or from it" },
	[TOTEM_RULE_LATE_DISK] = { "late-disk",
	    "its disk has not stored the next ring number in time" },
	[TOTEM_RULE_ADOPTED_MISSING] = { "adopted-missing",
	    "another member has excluded it for missing frames or its disk" },
	[TOTEM_RULE_BACKLOG] = { "backlog", "it has not caught up with the messages in time" },
	[TOTEM_RULE_MOVED_ON] = { "moved-on", "it has formed a ring without this node" },
	[TOTEM_RULE_NO_AGREEMENT] = { "no-agreement",
	    "it and the other members have not proposed the same ring" },
	[TOTEM_RULE_STALL_QUARANTINE] = { "stall-quarantine", "it is in quarantine after a stall" },
	[TOTEM_RULE_BAD_ANSWERS] = { "bad-answers", "its answers are still lost or late" },
	[TOTEM_RULE_MISSING_QUARANTINE] = { "missing-quarantine",
	    "it is in quarantine for missing frames or its disk" },
	[TOTEM_RULE_PROBATION] = { "probation", "it must first answer for a while without a gap" },
	[TOTEM_RULE_LATENCY] = { "latency", "its round trip is too long for this ring" },
	[TOTEM_RULE_OUTDATED] = { "outdated", "it has an older config_version" },
	[TOTEM_RULE_OWN_OUTDATED] = { "own-outdated", "this node has an older config_version" },
	[TOTEM_RULE_NODE_LIST] = { "node-list",
	    "its ring has a member that is not in the node list of this node" },
	[TOTEM_RULE_UNHEARD] = { "unheard", "it does not hear or accept a member of this ring" },
};

const char *
totem_rule_name(enum totem_rule rule)
{
	return rules[rule].name;
}

const char *
totem_rule_text(enum totem_rule rule)
{
	return rules[rule].text;
}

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
	[TOTEM_RULE_SILENCE] = { "silence", "it has not answered within the failure timeout" },
	[TOTEM_RULE_PORT_CLOSED] = { "port-closed", "its UDP port is closed, so its daemon has "
	    "exited or a firewall rejects the packets" },
	[TOTEM_RULE_LEAVE] = { "leave", "its daemon was stopped cleanly" },
	[TOTEM_RULE_CRASH] = { "crash", "it has reported that its daemon crashed" },
	[TOTEM_RULE_RESTART] = { "restart", "its daemon has restarted" },
	[TOTEM_RULE_REMOVAL] = { "removal", "it is no longer in the node list" },
	[TOTEM_RULE_LOST_ANSWERS] = { "lost-answers",
	    "it blocked message delivery for too long, because its replies were lost" },
	[TOTEM_RULE_SLOW_ANSWERS] = { "slow-answers",
	    "it blocked message delivery for too long, because its replies were late" },
	[TOTEM_RULE_REPEATED_STALLS] = { "repeated-stalls",
	    "its packet loss has blocked message delivery too often" },
	[TOTEM_RULE_ADOPTED_STALL] = { "adopted-stall",
	    "another member has excluded it for blocking message delivery" },
	[TOTEM_RULE_MISSING_DATA] = { "missing-data", "data packets do not reach it" },
	[TOTEM_RULE_UNSENT_DATA] = { "unsent-data",
	    "its data packets do not reach the other members" },
	[TOTEM_RULE_MISSING_TOKEN] = { "missing-token",
	    "the token is lost on the way to it or from it" },
	[TOTEM_RULE_MISSING_COMMIT] = { "missing-commit",
	    "it does not confirm the new membership" },
	[TOTEM_RULE_MISSING_JOIN] = { "missing-join",
	    "the packets that negotiate the membership are lost on the way to it or from it" },
	[TOTEM_RULE_MISSING_REPORT] = { "missing-report",
	    "the packets that let the token bypass a member are lost on the way to it or from it" },
	[TOTEM_RULE_LATE_DISK] = { "late-disk",
	    "its disk has not stored the new ring id in time" },
	[TOTEM_RULE_ADOPTED_MISSING] = { "adopted-missing",
	    "another member has excluded it for lost packets or a slow disk" },
	[TOTEM_RULE_BACKLOG] = { "backlog", "it has not caught up with the messages in time" },
	[TOTEM_RULE_MOVED_ON] = { "moved-on", "it has formed a membership without this node" },
	[TOTEM_RULE_NO_AGREEMENT] = { "no-agreement",
	    "it and the other members have not agreed on a membership" },
	[TOTEM_RULE_STALL_QUARANTINE] = { "stall-quarantine", "it is quarantined, because it "
	    "blocked message delivery" },
	[TOTEM_RULE_BAD_ANSWERS] = { "bad-answers", "its replies are still lost or late" },
	[TOTEM_RULE_MISSING_QUARANTINE] = { "missing-quarantine",
	    "it is quarantined because of lost packets or a slow disk" },
	[TOTEM_RULE_PROBATION] = { "probation", "it has failed repeatedly, and must first answer "
	    "for a while without interruption" },
	[TOTEM_RULE_LATENCY] = { "latency", "its network latency is too high" },
	[TOTEM_RULE_OUTDATED] = { "outdated", "it has an older config_version" },
	[TOTEM_RULE_OWN_OUTDATED] = { "own-outdated", "this node has an older config_version" },
	[TOTEM_RULE_NODE_LIST] = { "node-list",
	    "its partition has a member that is not in the node list of this node" },
	[TOTEM_RULE_UNHEARD] = { "unheard", "it does not receive from a current member, or refuses "
	    "that member" },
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

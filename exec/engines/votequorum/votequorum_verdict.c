/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The names of the rules, as the flight record and corosync-vqsim show them.
 */
#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_verdict.h"

static const char *const names[VQ_RULE_COUNT] = {
	[VQ_RULE_MAJORITY] = "majority",
	[VQ_RULE_DEVICE] = "majority with the device",
	[VQ_RULE_WITNESS] = "half with the witness",
	[VQ_RULE_TIE_BREAKER] = "half with the tie breaker",
	[VQ_RULE_TWO_NODE] = "two_node",
	[VQ_RULE_MASTER_WINS] = "master_wins",
	[VQ_RULE_TOO_FEW_VOTES] = "too few votes",
	[VQ_RULE_UNOPPOSED] = "no other voter has votes",
	[VQ_RULE_REST_MAY_HAVE_SHRUNK] = "the others may have removed voters",
	[VQ_RULE_HEAVIER] = "more votes than the others",
	[VQ_RULE_LIGHTER] = "fewer votes than the others",
	[VQ_RULE_TIE_WITNESS] = "tie that the witness decides",
	[VQ_RULE_TIE_DEVICE] = "tie against the device",
	[VQ_RULE_TIE_BREAKER_MAY_HAVE_MOVED] = "the others may have moved the tie breaker",
	[VQ_RULE_TIE_SURVIVORS] = "tie won by quorum in the new configuration",
	[VQ_RULE_TIE_DOWNSCALE] = "tie won by allow_downscale",
	[VQ_RULE_TIE_LOWEST_ID] = "tie won by the lowest node id",
	[VQ_RULE_TIE_BASE_FILE] = "tie won by quorum in corosync.conf",
	[VQ_RULE_TIE_UNBROKEN] = "nothing breaks the tie",
	[VQ_RULE_PROPOSED_FILE] = "no quorum in a new configuration",
	[VQ_RULE_PROPOSAL_FORGOTTEN] = "a new configuration needs a voter that lost its disk",
	[VQ_RULE_CURRENT_SET] = "no quorum with the current votes",
	[VQ_RULE_TOO_MANY_FILES] = "too many different configurations",
	[VQ_RULE_RAISED_VOTES] = "no quorum with the raised expected votes",
	[VQ_RULE_NEXT_SET] = "no quorum with the pending votes",
	[VQ_RULE_BASE_FILE] = "no quorum with the votes of corosync.conf",
	[VQ_RULE_LOST_DISK] = "quorum needs a member that lost its disk",
	[VQ_RULE_WAIT_FOR_ALL] = "wait_for_all",
	[VQ_RULE_BOUND] = "quorum needs a vote that does not count yet",
	[VQ_RULE_FORCED] = "forced quorum",
	[VQ_RULE_QUORATE] = "quorate",
};

const char *
vq_rule_name(enum vq_rule rule)
{
	cs_assert(rule > VQ_RULE_NONE && rule < VQ_RULE_COUNT);
	return names[rule];
}

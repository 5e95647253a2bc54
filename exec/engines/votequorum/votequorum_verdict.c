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
	[VQ_RULE_UNOPPOSED] = "the rest has no votes",
	[VQ_RULE_REST_MAY_HAVE_SHRUNK] = "the rest may have removed voters",
	[VQ_RULE_HEAVIER] = "more votes than the rest",
	[VQ_RULE_LIGHTER] = "fewer votes than the rest",
	[VQ_RULE_TIE_WITNESS] = "tie in a set with a witness",
	[VQ_RULE_TIE_DEVICE] = "tie against the device",
	[VQ_RULE_TIE_BREAKER_MAY_HAVE_MOVED] = "the rest may have moved the tie breaker",
	[VQ_RULE_TIE_SURVIVORS] = "tie won by quorum in the target",
	[VQ_RULE_TIE_DOWNSCALE] = "tie won by allow_downscale",
	[VQ_RULE_TIE_LOWEST_ID] = "tie won by the lowest node id",
	[VQ_RULE_TIE_BASE_FILE] = "tie won by quorum in the base file",
	[VQ_RULE_TIE_UNBROKEN] = "nothing breaks the tie",
	[VQ_RULE_PROPOSED_FILE] = "no quorum in a proposed file",
	[VQ_RULE_PROPOSAL_FORGOTTEN] = "a proposed file needs a voter that lost its disk",
	[VQ_RULE_CURRENT_SET] = "no quorum in the current set",
	[VQ_RULE_TOO_MANY_FILES] = "too many different files",
	[VQ_RULE_RAISED_VOTES] = "no quorum in the raised votes",
	[VQ_RULE_NEXT_SET] = "no quorum in the next set",
	[VQ_RULE_BASE_FILE] = "no quorum in the base file",
	[VQ_RULE_LOST_DISK] = "quorum needs a member that lost its disk",
	[VQ_RULE_WAIT_FOR_ALL] = "wait_for_all",
	[VQ_RULE_BOUND] = "quorum needs a bound member",
	[VQ_RULE_FORCED] = "forced quorum",
	[VQ_RULE_QUORATE] = "quorate",
};

const char *
vq_rule_name(enum vq_rule rule)
{
	cs_assert(rule > VQ_RULE_NONE && rule < VQ_RULE_COUNT);
	return names[rule];
}

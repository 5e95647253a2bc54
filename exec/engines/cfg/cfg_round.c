/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <string.h>

#include "exec/base/assert.h"
#include "exec/engines/cfg/cfg_round.h"

bool
cfg_round_begin(struct cfg_round *round, uint32_t asker, uint64_t number,
    const struct cs_member *members, size_t count)
{
	cs_assert(count <= CS_ENGINE_MEMBERS_MAX);
	if (round->open)
		return false;
	*round = (struct cfg_round) { .open = true, .asker = asker, .number = number,
	    .member_count = count };
	memcpy(round->member, members, count * sizeof members[0]);
	return true;
}

enum cfg_verdict
cfg_round_vote(struct cfg_round *round, uint32_t node_id, uint32_t asker, uint64_t number,
    bool agrees)
{
	size_t at = 0;

	if (!round->open || round->asker != asker || round->number != number)
		return CFG_IGNORE;
	while (at < round->member_count && round->member[at].node_id != node_id)
		at++;
	if (at == round->member_count || round->agreed[at])
		return CFG_IGNORE;
	if (!agrees) {
		round->open = false;
		return CFG_REFUSE;
	}
	round->agreed[at] = true;
	round->agreed_count++;
	if (round->agreed_count < round->member_count)
		return CFG_WAIT;
	round->open = false;
	return CFG_APPLY;
}

bool
cfg_round_end(struct cfg_round *round)
{
	bool was_open = round->open;

	round->open = false;
	return was_open;
}

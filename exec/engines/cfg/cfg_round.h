/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides whether all members apply their configuration files.  Its inputs are ordered events,
 * which are the same on all members that stay together.  So all of them decide the same at the same
 * place.  Pure: it reads no file and sends nothing.
 *
 *	CLOSED --a member asks--> OPEN --the last member agrees--> CLOSED, apply
 *	                            +------a member refuses------> CLOSED, nobody applies
 *	                            +------the ring changes------> CLOSED, nobody applies
 */
#ifndef EXEC_ENGINES_CFG_ROUND_H
#define EXEC_ENGINES_CFG_ROUND_H
#include <stddef.h>
#include <stdint.h>

#include <corosync/engine/engine.h>

struct cfg_round {
	bool open;
	uint32_t asker;			/* the member that asked */
	uint64_t number;		/* of its requests */
	struct cs_member member[CS_ENGINE_MEMBERS_MAX];
	bool agreed[CS_ENGINE_MEMBERS_MAX];
	size_t member_count, agreed_count;
};

enum cfg_verdict {
	CFG_WAIT,			/* for more votes */
	CFG_APPLY,
	CFG_REFUSE,
	CFG_IGNORE,			/* the vote belongs to no open round */
};

/* False: another round is open, and the request has no effect. */
bool cfg_round_begin(struct cfg_round *round, uint32_t asker, uint64_t number,
    const struct cs_member *members, size_t count);
enum cfg_verdict cfg_round_vote(struct cfg_round *round, uint32_t node_id, uint32_t asker,
    uint64_t number, bool agrees);
/* The ring changes.  True: a round was open. */
bool cfg_round_end(struct cfg_round *round);
#endif

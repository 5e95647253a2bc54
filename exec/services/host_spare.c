/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The members that the token may bypass: those that the configuration and all engines allow.
 */
#include <stdio.h>

#include "exec/config/config.h"
#include "exec/services/engines_internal.h"

static bool
spare_has(const struct host_spare *spare, uint32_t node_id)
{
	for (size_t i = 0; i < spare->count; i++)
		if (spare->node_id[i] == node_id)
			return true;
	return !spare->is_limited;
}

const char *
engines_bypass_refusal(const struct engines *set, uint32_t node_id)
{
	const struct config *config = set->config.config;
	bool quorum_allows = set->quorum.provider == nullptr && config->quorum_provider[0] == '\0';

	if (config->bypass == 0)
		return "totem.bypass is set to no";
	for (size_t i = 0; i < set->count; i++) {
		const struct cs_host *host = set->host[i];

		if (!spare_has(&host->spare, node_id))
			return host->spare.why;
		quorum_allows |= host->is_provider && host->spare.was_set;
	}
	return quorum_allows ? nullptr : "the quorum provider does not support it";
}

void
engines_spare_tell(struct engines *set)
{
	uint32_t node_id[TOTEM_NODES_MAX];
	size_t count = 0;

	if (engines_have_no_ring(set))
		return;
	set->bypass = set->config.config->bypass;
	for (size_t i = 0; i < set->regular_config.member_count; i++)
		if (engines_bypass_refusal(set, set->regular[i].node_id) == nullptr)
			node_id[count++] = set->regular[i].node_id;
	totem_spare_set(set->config.totem, node_id, count);
}

void
host_spare_set(struct cs_host *host, const uint32_t *node_ids, size_t count, const char *why)
{
	struct host_spare *spare = &host->spare;

	*spare = (struct host_spare) { .was_set = true, .is_limited = node_ids != nullptr };
	for (size_t i = 0; node_ids != nullptr && i < count && i < TOTEM_NODES_MAX; i++)
		spare->node_id[spare->count++] = node_ids[i];
	(void) snprintf(spare->why, sizeof spare->why, "%s",
	    why != nullptr ? why : "an engine forbids it");
	engines_spare_tell(host->set);
}

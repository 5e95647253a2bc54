/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A reload that changes the secret key has these steps on each member:
 *
 *	accept	before it agrees, because another member may switch before it has the last vote.
 *		From then on its frames leave room for encryption.  The last vote is SAFE, so all
 *		members have all larger frames when the first one switches.
 *	greet	when only the asking node's vote is missing, so that the switch loses no frames.
 *	switch	at the last vote.  It sends with the new key, and says so (SWITCHED).
 *	forget	when all members have switched, or in the next ring.  Then the caller is answered.
 *
 * A partition can leave some nodes with the old key, at any step or before the first.  One rule
 * mends that: a node that hears frames with the key of its own file asks its ring for a reload.
 * If the files are refused, it asks for the key alone, so that they keep no restarted node out.
 */
#include <inttypes.h>

#include "exec/engines/cfg/cfg_engine.h"

bool
cfg_key_is_refused(const struct cfg *cfg, const char *list, char why[CFG_TEXT_MAX])
{
	const uint32_t outsider = cfg_outsider(cfg);
	struct text text = text_begin(why, CFG_TEXT_MAX);

	if (!cfg->reload.key_is_new)
		return false;
	if (outsider != 0)
		text_add(&text, "the secret key or the cipher cannot change while " CFG_NO_ENGINE,
		    outsider);
	for (size_t i = 0; i < cfg->member_count && text.len == 0; i++)
		if (cfg_list_lacks_node(list, cfg->member[i].node_id))
			text_add(&text, "node %" PRIu32 " cannot be removed while the secret key "
			    "changes; stop it first, or use two reloads", cfg->member[i].node_id);
	return text.len > 0;
}

bool
cfg_is_key_only(const struct cfg *cfg)
{
	return cfg->reload.purpose == CFG_FOR_KEY_ONLY;
}

/* A new cipher needs the whole file, because the database would still show the old one. */
bool
cfg_key_is_separable(const struct cfg *cfg)
{
	return cfg->reload.key_is_new && cfg->reload.keeps_cipher && cfg_outsider(cfg) == 0;
}

bool
cfg_key_accept(struct cfg *cfg)
{
	if (!cfg->reload.key_is_new)
		return true;
	cfg->reload.has_two_keys = true;
	return cfg->ops->config_key(cfg->host, CS_KEY_ACCEPT) == 0;
}

/* Members that come from the last ring have all decided alike when the new one is active. */
void
cfg_key_settle(struct cfg *cfg)
{
	struct cfg_reload *reload = &cfg->reload;

	if (!reload->has_two_keys || reload->state != CFG_RELOAD_IDLE || !cfg_ring_runs(cfg))
		return;
	reload->has_two_keys = false;
	(void) cfg->ops->config_key(cfg->host, CS_KEY_FORGET);
}

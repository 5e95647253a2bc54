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
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "exec/engines/cfg/cfg_engine.h"

#define REFUSED_NS	UINT64_C(10000000000)	/* until a node asks by itself again */

bool
cfg_key_is_refused(const struct cfg *cfg, const char *list, char why[CFG_TEXT_MAX])
{
	if (strstr(list, CS_LIST_KEY_PRINT " ") == NULL)
		return false;
	for (size_t i = 0; i < cfg->member_count; i++) {
		const uint32_t node_id = cfg->member[i].node_id;

		if (cfg->ops->peer_version(cfg->host, node_id) < CFG_VERSION_KEY)
			(void) snprintf(why, CFG_TEXT_MAX, "the secret key or the cipher cannot "
			    "change while node %" PRIu32 " runs an older version; update it first",
			    node_id);
		else if (cfg_list_lacks_node(list, node_id))
			(void) snprintf(why, CFG_TEXT_MAX, "node %" PRIu32 " cannot be removed "
			    "while the secret key changes; stop it first, or use two reloads",
			    node_id);
		else
			continue;
		return true;
	}
	return false;
}

bool
cfg_key_accept(struct cfg *cfg)
{
	if (!cfg->reload.key_is_new)
		return true;
	cfg->reload.has_two_keys = true;
	return cfg->ops->config_key(cfg->host, CS_KEY_ACCEPT) == 0;
}

void
cfg_key_switched(struct cfg *cfg)
{
	cfg->reload.state = CFG_RELOAD_SWITCHED;
	cfg->reload.switched_count = 0;
	cfg->reload.heard_from_ns = 0;
	cfg_send(cfg, CFG_MESSAGE_SWITCHED, "", 0, "");
}

void
cfg_switched_take(struct cfg *cfg)
{
	char absent[CFG_TEXT_MAX] = "";
	struct cs_node_info info;
	size_t len = 0;

	if (cfg->reload.state != CFG_RELOAD_SWITCHED
	    || ++cfg->reload.switched_count < cfg->member_count)
		return;
	for (size_t i = 0; cfg->ops->node_info(cfg->host, i, &info) == 0 && len < 200; i++)
		if (!info.member)
			len += (size_t) snprintf(absent + len, sizeof absent - len, "%s %" PRIu32,
			    len == 0 ? "Absent nodes can join only with the new key:" : ",",
			    info.node_id);
	cfg->ops->log(cfg->host, LOG_NOTICE, "All members use the new key, and the old one is no "
	    "longer accepted.%s%s", len > 0 ? " " : "", absent);
	cfg_reload_end(cfg, CS_OK, absent);
}

/* Members that come from the last ring have all decided alike when the new one is active. */
void
cfg_key_settle(struct cfg *cfg)
{
	struct cfg_reload *reload = &cfg->reload;

	if (!reload->has_two_keys || reload->state != CFG_RELOAD_IDLE || cfg->ring_seq == 0
	    || !cfg->ops->is_active(cfg->host))
		return;
	reload->has_two_keys = false;
	(void) cfg->ops->config_key(cfg->host, CS_KEY_FORGET);
}

/* A member may lack the file, and must not be asked all the time. */
void
cfg_key_refused(struct cfg *cfg)
{
	cfg->reload.heard_from_ns = cfg->ops->now_ns(cfg->host) + REFUSED_NS;
}

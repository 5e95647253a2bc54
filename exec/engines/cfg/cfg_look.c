/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A node has two reasons to read its file, and to ask for a reload, without a client:
 *
 *	outdated  The others keep it out.  It is LOOKING until it has a newer file, and then asks.
 *	new key	  It hears frames with another key.  It is LOOKING whether its file has that key.
 */
#include <string.h>
#include <syslog.h>

#include <corosync/util/hash.h>
#include "exec/engines/cfg/cfg_engine.h"

#define LOOK_NS		(500 * MS_NS)	/* between two readings of an outdated file */

void
cfg_look_begin(struct cfg *cfg, enum cfg_purpose purpose)
{
	if (cfg->reload.state != CFG_RELOAD_IDLE || !cfg_ring_runs(cfg)
	    || cfg->ops->config_read(cfg->host) < 0)
		return;
	cfg_key_settle(cfg);		/* it may be overdue, and does nothing during the look */
	cfg_state_enter(cfg, CFG_RELOAD_LOOKING);
	cfg->reload.purpose = purpose;
}

void
cfg_outdated_changed(void *instance, const struct cs_store_change *change)
{
	struct cfg *cfg = instance;

	if (strcmp(change->key, CS_KEY_STRANGER) != 0)
		cfg_timer_set(cfg, CFG_TIMER_OUTDATED,
		    change->event == CS_STORE_DELETE ? CFG_NEVER : 0);
	else if (cfg->ops->now_ns(cfg->host) >= cfg->reload.heard_from_ns)
		cfg_look_begin(cfg, CFG_FOR_FILE);
}

void
cfg_outdated_look(struct cfg *cfg)
{
	cfg_timer_set(cfg, CFG_TIMER_OUTDATED, LOOK_NS);
	if (cfg->member_count == 1)
		cfg_look_begin(cfg, CFG_FOR_FILE);
}

bool
cfg_is_kept_out(const struct cfg *cfg)
{
	return cfg->due_ns[CFG_TIMER_OUTDATED] != 0 && cfg->member_count == 1;
}

bool
cfg_look_finds(struct cfg *cfg, const struct cs_config_file *file)
{
	const bool outdated = cfg_is_kept_out(cfg);
	const uint64_t said = outdated && file->error < 0 ? hash_text(file->why) : 0;

	if (said != 0 && said != cfg->reload.look_said)
		cfg->ops->log(cfg->host, LOG_ERR, "This node cannot join the cluster, because its "
		    "corosync.conf is not usable: %s", file->why);
	cfg->reload.look_said = said;
	if (cfg_is_key_only(cfg))
		return file->key_is_heard && cfg_key_is_separable(cfg);
	if (file->error == 0 && file->key_is_heard) {
		cfg->reload.purpose = CFG_FOR_HEARD_KEY;
		cfg->ops->log(cfg->host, LOG_NOTICE, "Another node already uses the encryption "
		    "settings of this node's corosync.conf, so this node reloads the file.");
		return true;
	}
	return file->error == 0 && outdated && cfg_list_version(file->common)
	    > cfg_list_version(cfg->ops->config_common(cfg->host));
}

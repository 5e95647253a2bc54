/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tools copy the files to the nodes and ask for one reload, which may come before the last copy.
 * A member whose file is late reads it again for some seconds before it votes.  If the file of the
 * asking node is late, a member's vote says so.  That ends the round, and the node asks again when
 * its file has changed.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "exec/engines/cfg/cfg_engine.h"

#define TOKEN_KEY	"totem.token"
#define WAIT_NS		UINT64_C(5000000000)
#define AGAIN_NS	UINT64_C(200000000)	/* between two readings */

/* Has the file read again soon.  False: the time is over. */
static bool
wait_more(struct cfg *cfg)
{
	struct cfg_late *late = &cfg->reload.late;
	const uint64_t now_ns = cfg->ops->now_ns(cfg->host);

	if (late->until_ns == 0) {
		late->until_ns = now_ns + WAIT_NS;
		cfg->ops->log(cfg->host, LOG_NOTICE, "Another node has a newer file, so the reload "
		    "waits up to 5 s for it to arrive here.");
	}
	if (now_ns >= late->until_ns)
		return false;
	late->again_ns = now_ns + AGAIN_NS;
	cfg->reload.expire_ns = 0;
	cfg_timer_set(cfg);
	return true;
}

/* The lists differ.  `ours` is NULL if the file cannot be used, perhaps because it is half written.
 * Returns a negative number if this node's file may be late, and a positive one for theirs. */
static int
age_compare(const struct cfg *cfg, const char *ours, const char *theirs)
{
	const uint64_t their_version = cfg_list_version(theirs);
	const uint64_t our_version = ours == NULL ? their_version : cfg_list_version(ours);
	const char *their_key = cfg_list_value(theirs, CS_LIST_KEY_PRINT);
	const char *our_key = ours == NULL ? "" : cfg_list_value(ours, CS_LIST_KEY_PRINT);

	if (our_version != their_version)
		return our_version < their_version ? -1 : 1;
	if (!cfg_list_values_equal(our_key, their_key))
		return their_key[0] != '\0' ? -1 : 1;
	return their_version > cfg_list_version(cfg->ops->config_common(cfg->host)) ? -1 : 0;
}

/* A ring works with unlike token times.  Where it began with unlike files, a node that keeps its
 * time must not block a reload, which may be what brings quorum back. */
static bool
may_keep_token(const struct cfg *cfg, const char *ours, const char *theirs)
{
	const char *used = cfg_list_value(cfg->ops->config_common(cfg->host), TOKEN_KEY);
	char why[CFG_TEXT_MAX];

	return cfg_compare_was_unlike(cfg)
	    && cfg_list_values_equal(cfg_list_value(ours, TOKEN_KEY), used)
	    && !cfg_list_differs_beside(TOKEN_KEY, ours, theirs, cfg->reload.round.asker, why);
}

enum cfg_vote
cfg_late_judge(struct cfg *cfg, const struct cs_config_file *file, char why[CFG_TEXT_MAX])
{
	const struct cfg_reload *reload = &cfg->reload;
	int age;

	if (file->error == 0) {
		char *theirs = cfg_nat_align(cfg, file->common, reload->theirs, reload->round.asker,
		    /* in_reload= */ true);
		const char *list = theirs != NULL ? theirs : reload->theirs;
		bool differs = cfg_list_differs(file->common, list, reload->round.asker, why);

		if (differs && may_keep_token(cfg, file->common, list)) {
			cfg->ops->log(cfg->host, LOG_WARNING, "This node keeps its token time: %s.",
			    why);
			why[0] = '\0';
			differs = false;
		}
		free(theirs);
		if (!differs)
			return CFG_VOTE_YES;
	}
	age = age_compare(cfg, file->error == 0 ? file->common : NULL, reload->theirs);
	if (age > 0)
		return CFG_VOTE_NEWER;
	return (age < 0 || reload->late.until_ns != 0) && wait_more(cfg) ? CFG_VOTE_LATER
	    : CFG_VOTE_NO;
}

bool
cfg_late_begin(struct cfg *cfg, const char *why)
{
	struct cfg_reload *reload = &cfg->reload;

	if (reload->round.asker != cfg->ops->node_id(cfg->host) || reload->caller == NULL
	    || !wait_more(cfg))
		return false;
	reload->state = CFG_RELOAD_ASKING;
	(void) snprintf(reload->late.why, sizeof reload->late.why, "%s", why);
	cfg_remarks_clear(cfg);
	return true;
}

/* A file counts when it was the same twice, because somebody may still be writing it. */
bool
cfg_late_holds(struct cfg *cfg, const struct cs_config_file *file)
{
	struct cfg_late *late = &cfg->reload.late;
	const uint64_t hash = file->error < 0 ? 0 : cfg_list_hash(file->common);
	const bool is_new = hash != 0 && hash != late->asked, is_stable = hash == late->seen;
	char why[sizeof late->why];

	late->seen = hash;
	if (late->until_ns != 0 && !(is_new && is_stable) && wait_more(cfg))
		return true;
	if (late->until_ns == 0 || hash != late->asked) {
		late->asked = hash;
		return false;
	}
	memcpy(why, late->why, sizeof why);
	cfg->ops->log(cfg->host, LOG_ERR, "The configuration stays as it is on all nodes: %s", why);
	cfg_reload_end(cfg, CS_ERR_INVALID_PARAM, why);
	return true;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The text of a vote that agrees.  Its first line names the keys that wait for a restart on that
 * node.  The other lines are the addresses that its file has for the asking node.  Behind NAT only
 * these can show a mistake, so the asking node votes last.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/escape.h>
#include "exec/engines/cfg/cfg_engine.h"

void
cfg_remarks_clear(struct cfg *cfg)
{
	free(cfg->remarks.own);
	free(cfg->remarks.view);
	cfg->remarks = (struct cfg_remarks) { .own = nullptr };
}

void
cfg_remarks_make(struct cfg *cfg, const struct cs_config_file *file)
{
	free(cfg->remarks.own);
	cfg->remarks.own = cfg_list_addresses(file->kept == nullptr ? "" : file->kept,
	    cfg->reload.round.open ? file->common : "", cfg->reload.round.asker, CFG_LIST_NODE);
}

static void
view_take(struct cfg_remarks *remarks, uint32_t from, const char *view)
{
	const struct cfg_pair pair = { view, remarks->view, .their_id = remarks->view_from };
	char text[CFG_TEXT_MAX];

	if (remarks->view == nullptr) {
		remarks->view = strdup(view);
		remarks->view_from = from;
	} else if (cfg_judge_differs(&pair, text)) {
		(void) snprintf(remarks->mistake, sizeof remarks->mistake, "on node %" PRIu32
		    ", %.500s", from, text);
	}
}

void
cfg_remarks_take(struct cfg *cfg, uint32_t from, const struct buf_reader *in)
{
	struct cfg_remarks *remarks = &cfg->remarks;
	char *text = strndup((const char *) in->at, in->left), names[CFG_TEXT_MAX];
	struct text kept = text_resume(remarks->kept, sizeof remarks->kept);
	size_t names_len;

	if (text == nullptr)
		return;
	names_len = strcspn(text, "\n");
	(void) text_escape(TEXT_LINE, text, names_len, names, sizeof names);
	if (names_len > 0)
		text_add(&kept, "%snode %" PRIu32 ": %s", kept.len > 0 ? "; " : "", from, names);
	if (text[names_len] != '\0' && text[names_len + 1] != '\0')
		view_take(remarks, from, text + names_len + 1);
	free(text);
}

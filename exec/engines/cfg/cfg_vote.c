/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Sends this node's vote on a reload.  cfg_reload.c decides how it votes.
 */
#include "exec/base/assert.h"
#include "exec/engines/cfg/cfg_engine.h"

static void
vote_send(struct cfg *cfg, enum cfg_vote vote, const char *text)
{
	uint8_t body[13];
	struct buf_writer out = buf_writer(body, sizeof body);

	cfg_state_enter(cfg, CFG_RELOAD_VOTED);
	buf_put_u32(&out, cfg->reload.round.asker);
	buf_put_u64(&out, cfg->reload.round.number);
	buf_put_u8(&out, (uint8_t) vote);
	cfg_send(cfg, CFG_MESSAGE_VOTE, body, sizeof body, text);
}

void
cfg_vote_refuse(struct cfg *cfg, enum cfg_vote refusal, const char *why)
{
	cs_assert(refusal != CFG_VOTE_YES);
	vote_send(cfg, refusal, why);
}

void
cfg_vote_agree(struct cfg *cfg)
{
	/* The node that requested the reload has already called cfg_key_accept(). */
	const bool is_asker = cfg->reload.round.asker == cfg->ops->node_id(cfg->host);

	if (is_asker || cfg_key_accept(cfg))
		vote_send(cfg, CFG_VOTE_YES, cfg->remarks.own != nullptr ? cfg->remarks.own : "");
	else
		cfg_vote_refuse(cfg, CFG_VOTE_NO, CFG_KEY_UNUSABLE);
}

void
cfg_vote_last(struct cfg *cfg)
{
	if (cfg->reload.round.agreed_count + 1 != cfg->reload.round.member_count)
		return;
	if (cfg->reload.key_is_new)
		(void) cfg->ops->config_key(cfg->host, CS_KEY_GREET);
	if (cfg->reload.state != CFG_RELOAD_COLLECTING)
		return;
	if (cfg->remarks.mistake[0] != '\0')
		cfg_vote_refuse(cfg, CFG_VOTE_NO, cfg->remarks.mistake);
	else
		cfg_vote_agree(cfg);
}

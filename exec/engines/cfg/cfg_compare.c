/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Nodes may have started with different configuration files.  After each change of the ring, the
 * members compare hashes of what must be equal (HASH).  If these differ, the lowest node of the
 * largest group sends its settings (LIST), and each node that has others answers with the
 * difference (DIFFERENCE), which all nodes log.  If that node may be behind NAT (cfg_judge.c), a
 * second one sends its settings too, which show the public addresses of the first.
 *
 * HASH also brings the number that the administrator gave to the configuration, which programs see.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/escape.h>
#include <corosync/util/hash.h>
#include "exec/engines/cfg/cfg_engine.h"

#define SAY_AGAIN_NS	(60 * SEC_NS)	/* the same line, in a ring that changes often */

/* --- the versions of the configuration --- */

static uint64_t
own_version(const struct cfg *cfg)
{
	struct cs_value value;
	uint64_t version = 0;

	if (cfg->ops->store(cfg->host)->get(cfg->host, "totem.config_version", &value) == 0
	    && value.type == CS_VALUE_UINT64)
		memcpy(&version, value.data, sizeof version);
	return version;
}

/* Without memory a key keeps its old value. */
static void
version_show(const struct cfg *cfg, uint32_t node_id, uint64_t version)
{
	static const char *const prefixes[] = { "runtime.members.",
	    "runtime.totem.pg.mrp.srp.members." };
	const struct cs_value value = { CS_VALUE_UINT64, &version, sizeof version };
	char key[80];

	for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++) {
		(void) snprintf(key, sizeof key, "%s%" PRIu32 ".config_version", prefixes[i],
		    node_id);
		(void) cfg->ops->store(cfg->host)->set(cfg->host, nullptr, key, &value);
	}
}

void
cfg_versions_equal(const struct cfg *cfg)
{
	uint64_t version = own_version(cfg);

	for (size_t i = 0; i < cfg->member_count; i++)
		version_show(cfg, cfg->member[i].node_id, version);
}

/* --- the comparison --- */

void
cfg_compare_begin(struct cfg *cfg)
{
	cfg->compare.told = cfg->compare.done = cfg->compare.has_list = false;
	memset(cfg->compare.heard, 0, sizeof cfg->compare.heard);
}

void
cfg_compare_send(struct cfg *cfg)
{
	uint8_t body[16];
	struct buf_writer out = buf_writer(body, sizeof body);
	size_t count = 0;

	if (cfg->compare.told || !cfg_ring_runs(cfg))
		return;
	cfg->compare.told = true;
	for (size_t i = 0; i < cfg->member_count; i++)
		count += cfg_runs_on(cfg, cfg->member[i].node_id);
	if (count < 2)
		return;
	buf_put_u64(&out, hash_text(cfg->ops->config_common(cfg->host)));
	buf_put_u64(&out, own_version(cfg));
	cfg_send(cfg, CFG_MESSAGE_HASH, body, sizeof body, "");
}

/* How many members have the same settings as this one? */
static size_t
group_size(const struct cfg *cfg, size_t at)
{
	size_t count = 0;

	for (size_t i = 0; i < cfg->member_count; i++)
		count += cfg->compare.heard[i] && cfg->compare.hash[i] == cfg->compare.hash[at];
	return count;
}

bool
cfg_compare_was_unlike(const struct cfg *cfg)
{
	const struct cfg_compare *compare = &cfg->compare;
	const uint64_t *last = nullptr;

	for (size_t i = 0; i < cfg->member_count; i++) {
		if (!compare->heard[i])
			continue;
		if (last != nullptr && *last != compare->hash[i])
			return true;
		last = &compare->hash[i];
	}
	return false;
}

/* All hashes are there. */
static void
hashes_compare(struct cfg *cfg)
{
	size_t heard_count = 0, best = 0, best_size = 0;

	for (size_t i = 0; i < cfg->member_count; i++) {
		size_t size = cfg->compare.heard[i] ? group_size(cfg, i) : 0;

		heard_count += cfg->compare.heard[i];
		if (size > best_size) {
			best = i;
			best_size = size;
		}
	}
	cfg->compare.done = best_size == heard_count;
	if (!cfg->compare.done && cfg->member[best].node_id == cfg->ops->node_id(cfg->host))
		cfg_send(cfg, CFG_MESSAGE_LIST, "", 0, cfg->ops->config_common(cfg->host));
}

void
cfg_hash_take(struct cfg *cfg, uint32_t from, struct buf_reader *in)
{
	uint64_t hash = buf_get_u64(in), version = buf_get_u64(in);
	bool complete = true;

	if (!buf_reader_ok(in))
		return;
	version_show(cfg, from, version);
	if (cfg->compare.done)
		return;
	for (size_t i = 0; i < cfg->member_count; i++) {
		if (cfg->member[i].node_id == from) {
			cfg->compare.heard[i] = true;
			cfg->compare.hash[i] = hash;
		}
		complete &= cfg->compare.heard[i] || !cfg_runs_on(cfg, cfg->member[i].node_id);
	}
	if (complete)
		hashes_compare(cfg);
}

/* A node whose list another member has too is not behind NAT. */
static bool
may_be_hidden(const struct cfg *cfg, uint32_t node_id)
{
	for (size_t i = 0; i < cfg->member_count; i++)
		if (cfg->member[i].node_id == node_id)
			return group_size(cfg, i) == 1;
	return false;
}

void
cfg_list_take(struct cfg *cfg, uint32_t from, struct buf_reader *in)
{
	const char *ours = cfg->ops->config_common(cfg->host);
	const uint32_t own_id = cfg->ops->node_id(cfg->host);
	const bool is_first = !cfg->compare.has_list, hidden = may_be_hidden(cfg, from);
	uint8_t body[4];
	struct buf_writer out = buf_writer(body, sizeof body);
	struct cfg_pair pair = { ours, .their_id = from, .hidden = { own_id, hidden ? from : 0 } };
	char text[CFG_TEXT_MAX], *theirs;

	cfg->compare.has_list = true;
	if (cfg->compare.done || from == own_id)
		return;
	pair.theirs = theirs = strndup((const char *) in->at, in->left);
	if (theirs == nullptr)
		return;
	buf_put_u32(&out, from);
	if (cfg_judge_differs(&pair, text))
		cfg_send(cfg, CFG_MESSAGE_DIFFERENCE, body, sizeof body, text);
	else if (is_first && hidden && cfg->member_count > 2
	    && cfg->member[cfg->member[0].node_id == from].node_id == own_id)
		cfg_send(cfg, CFG_MESSAGE_LIST, "", 0, ours);
	free(theirs);
}

void
cfg_difference_take(struct cfg *cfg, uint32_t from, struct buf_reader *in)
{
	uint32_t other = buf_get_u32(in);
	char text[CFG_TEXT_MAX];

	if (!buf_reader_ok(in) || cfg->compare.done)
		return;
	(void) text_escape(TEXT_LINE, (const char *) in->at, in->left, text, sizeof text);
	if (!limiter_due(limiter_of(cfg->compare.said, CS_ENGINE_MEMBERS_MAX,
	    hash_text(text) ^ from), cfg->ops->now_ns(cfg->host), SAY_AGAIN_NS))
		return;
	cfg->ops->log(cfg->host, LOG_WARNING, "Node %" PRIu32 " has another configuration than "
	    "node %" PRIu32 ": %s.  Make corosync.conf equal on all nodes, then use "
	    "'corosync-cfgtool -R'.  If that is refused, restart the node with the old "
	    "value.", from, other, text);
}

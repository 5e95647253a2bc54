/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Messages between the nodes (enum cfg_message in cfg_engine.h).
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "exec/engines/cfg/cfg_engine.h"

#define HEAD_BYTES	9u		/* type and ring */

static enum cs_guarantee
guarantee_of(const struct cfg *cfg, size_t type)
{
	return type == CFG_MESSAGE_VOTE && cfg->reload.has_two_keys
	    && cfg->reload.round.asker == cfg->ops->node_id(cfg->host) ? CS_SAFE : CS_AGREED;
}

/* Keeps a message that the ring cannot take now.  A later one of the same type replaces it. */
static void
message_keep(struct cfg *cfg, enum cfg_message type, const struct iovec iov[3])
{
	struct cfg_unsent *unsent = &cfg->unsent[type];
	size_t at = 0;

	free(unsent->data);
	unsent->len = iov[0].iov_len + iov[1].iov_len + iov[2].iov_len;
	unsent->data = malloc(unsent->len);
	if (unsent->data == NULL)
		cfg->ops->fail(cfg->host, "no memory for a message that the others wait for");
	for (size_t i = 0; i < 3; i++) {
		if (iov[i].iov_len > 0)
			memcpy(unsent->data + at, iov[i].iov_base, iov[i].iov_len);
		at += iov[i].iov_len;
	}
}

void
cfg_send(struct cfg *cfg, enum cfg_message type, const void *body, size_t len, const char *text)
{
	uint8_t head[HEAD_BYTES];
	struct buf_writer out = buf_writer(head, sizeof head);
	struct iovec iov[3] = { { head, sizeof head }, { (void *) (uintptr_t) body, len },
	    { (void *) (uintptr_t) text, strlen(text) } };

	buf_put_u8(&out, (uint8_t) type);
	buf_put_u64(&out, cfg->ring_seq);
	if (cfg->ops->multicast(cfg->host, guarantee_of(cfg, type), iov, 3) == -EAGAIN)
		message_keep(cfg, type, iov);
}

void
cfg_unsent_drop(struct cfg *cfg)
{
	for (size_t i = 0; i < CFG_MESSAGE_COUNT; i++) {
		free(cfg->unsent[i].data);
		cfg->unsent[i].data = NULL;
	}
}

void
cfg_room(void *instance)
{
	struct cfg *cfg = instance;

	cfg_key_settle(cfg);
	for (size_t i = 0; i < CFG_MESSAGE_COUNT; i++) {
		struct cfg_unsent *unsent = &cfg->unsent[i];
		const struct iovec iov = { unsent->data, unsent->len };

		if (unsent->data == NULL)
			continue;
		if (cfg->ops->multicast(cfg->host, guarantee_of(cfg, i), &iov, 1) == -EAGAIN)
			return;
		free(unsent->data);
		unsent->data = NULL;
	}
	cfg_compare_send(cfg);
}

void
cfg_deliver(void *instance, uint32_t node_id, uint64_t incarnation, const void *data, size_t len)
{
	struct cfg *cfg = instance;
	struct buf_reader in = buf_reader(data, len);
	uint8_t type = buf_get_u8(&in);

	(void) incarnation;
	if (type == CFG_MESSAGE_KILL) {
		cfg_kill_take(cfg, node_id, &in);
		return;
	}
	if (type == 0 || type >= CFG_MESSAGE_COUNT) {
		cfg->ops->log(cfg->host, LOG_DEBUG, "Message of %zu bytes from node %" PRIu32
		    " is of a later version, ignoring it", len, node_id);
		return;
	}
	if (buf_get_u64(&in) != cfg->ring_seq || !buf_reader_ok(&in) || cfg->ring_seq == 0)
		return;
	if (type == CFG_MESSAGE_ASK)
		cfg_ask_take(cfg, node_id, &in);
	else if (type == CFG_MESSAGE_VOTE)
		cfg_vote_take(cfg, node_id, &in);
	else if (type == CFG_MESSAGE_HASH)
		cfg_hash_take(cfg, node_id, &in);
	else if (type == CFG_MESSAGE_SWITCHED)
		cfg_switched_take(cfg);
	else if (type == CFG_MESSAGE_LIST)
		cfg_list_take(cfg, node_id, &in);
	else
		cfg_difference_take(cfg, node_id, &in);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the parts of the engine ask of the daemon: replies, timers, keys, and messages to the other
 * nodes.  This file calls no other part.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "exec/engines/cfg/cfg_engine.h"

#define HEAD_BYTES	9u		/* type and ring */

void
cfg_reply(const struct cfg *cfg, struct cs_conn *conn, cs_error_t error)
{
	const struct cfg_wire_reply reply = { .error = (uint32_t) error };

	cfg->ops->reply(cfg->host, conn, &reply, sizeof reply);
}

cs_error_t
cfg_error(int r)
{
	switch (r) {
	case 0:
		return CS_OK;
	case -EAGAIN:
		return CS_ERR_TRY_AGAIN;
	case -EOPNOTSUPP:
		return CS_ERR_NOT_SUPPORTED;
	case -ENOENT:
		return CS_ERR_NOT_EXIST;
	case -EEXIST:
		return CS_ERR_EXIST;
	case -EBUSY:
		return CS_ERR_BUSY;
	case -EINVAL:
		return CS_ERR_INVALID_PARAM;
	case -ENOMEM:
		return CS_ERR_NO_MEMORY;
	default:	/* tidy: open set */
		return CS_ERR_FAILED_OPERATION;
	}
}

void
cfg_timers_arm(const struct cfg *cfg)
{
	uint64_t at_ns = 0;

	for (size_t i = 0; i < CFG_TIMERS; i++)
		if (cfg->due_ns[i] != 0 && (at_ns == 0 || cfg->due_ns[i] < at_ns))
			at_ns = cfg->due_ns[i];
	cfg->ops->timer(cfg->host, at_ns);
}

void
cfg_timer_set(struct cfg *cfg, enum cfg_timer timer, uint64_t after_ns)
{
	cfg->due_ns[timer] = after_ns == CFG_NEVER ? 0 : cfg->ops->now_ns(cfg->host) + after_ns;
	cfg_timers_arm(cfg);
}

void
cfg_text_store(const struct cfg *cfg, const char *key, const char *text)
{
	const struct cs_store_ops *store = cfg->ops->store(cfg->host);
	const struct cs_value value = { CS_VALUE_STRING, text, strlen(text) + 1 };

	if (text[0] == '\0')
		(void) store->remove(cfg->host, nullptr, key);
	else
		(void) store->set(cfg->host, nullptr, key, &value);
}

bool
cfg_ring_runs(const struct cfg *cfg)
{
	return cfg->ring_seq != 0 && cfg->ops->is_active(cfg->host);
}

bool
cfg_runs_on(const struct cfg *cfg, uint32_t node_id)
{
	return cfg->ops->peer_version(cfg->host, node_id) != 0;
}

uint32_t
cfg_outsider(const struct cfg *cfg)
{
	for (size_t i = 0; i < cfg->member_count; i++)
		if (!cfg_runs_on(cfg, cfg->member[i].node_id))
			return cfg->member[i].node_id;
	return 0;
}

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
	if (unsent->data == nullptr)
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
		cfg->unsent[i].data = nullptr;
	}
}

bool
cfg_unsent_send(struct cfg *cfg)
{
	/* Warnings count only before their vote. */
	for (size_t n = 0; n < CFG_MESSAGE_COUNT; n++) {
		const size_t i = (CFG_MESSAGE_WARNINGS + n) % CFG_MESSAGE_COUNT;
		struct cfg_unsent *unsent = &cfg->unsent[i];
		const struct iovec iov = { unsent->data, unsent->len };

		if (unsent->data == nullptr)
			continue;
		if (cfg->ops->multicast(cfg->host, guarantee_of(cfg, i), &iov, 1) == -EAGAIN)
			return false;
		free(unsent->data);
		unsent->data = nullptr;
	}
	return true;
}

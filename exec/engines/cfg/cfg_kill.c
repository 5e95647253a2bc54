/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * One node makes another one leave the cluster.  All members get the message, and the one that it
 * names ends its daemon.  The message names one start of that daemon: it may arrive after a ring
 * change, when a new daemon runs there, which nobody wanted to end.
 *
 *	u8 1, u32 node id, u64 incarnation, the reason without a zero byte
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "exec/engines/cfg/cfg_engine.h"

#define MESSAGE_BYTES_MAX	(13u + CFG_WIRE_REASON_MAX)

const struct cs_member *
cfg_member_find(const struct cfg *cfg, uint32_t node_id)
{
	for (size_t i = 0; i < cfg->member_count; i++)
		if (cfg->member[i].node_id == node_id)
			return &cfg->member[i];
	return nullptr;
}

static cs_error_t
kill_send(const struct cfg *cfg, uint32_t node_id, const void *reason, size_t reason_len)
{
	const struct cs_member *member = cfg_member_find(cfg, node_id);
	uint8_t message[MESSAGE_BYTES_MAX];
	struct buf_writer out = buf_writer(message, sizeof message);
	struct iovec iov = { .iov_base = message };

	if (member == nullptr)
		return CS_ERR_NOT_EXIST;
	/* The engines of the other nodes are known after the synchronisation. */
	if (!cfg->ops->is_active(cfg->host))
		return CS_ERR_TRY_AGAIN;
	if (!cfg_runs_on(cfg, node_id))
		return CS_ERR_NOT_SUPPORTED;
	buf_put_u8(&out, CFG_MESSAGE_KILL);
	buf_put_u32(&out, node_id);
	buf_put_u64(&out, member->incarnation);
	buf_put_bytes(&out, reason, reason_len);
	iov.iov_len = buf_written(&out);
	return cfg_error(cfg->ops->multicast(cfg->host, CS_AGREED, &iov, 1));
}

void
cfg_request_kill(struct cfg *cfg, struct cfg_client *client, const struct cs_request *request)
{
	struct cfg_wire_kill head;

	memcpy(&head, request->data, sizeof head);
	cfg_reply(cfg, client->conn, kill_send(cfg, head.node_id,
	    (const uint8_t *) request->data + sizeof head, request->len - sizeof head));
}

/* A user wrote the reason, so line ends in it are replaced before it is logged. */
static void
reason_copy(char *text, size_t size, const uint8_t *reason, size_t len)
{
	size_t i;

	for (i = 0; i < len && i < size - 1; i++)
		text[i] = reason[i] < 0x20 || reason[i] == 0x7f ? ' ' : (char) reason[i];
	text[i] = '\0';
}

void
cfg_kill_take(const struct cfg *cfg, uint32_t from, struct buf_reader *in)
{
	char reason[CFG_WIRE_REASON_MAX + 1], why[CFG_WIRE_REASON_MAX + 32];
	uint32_t node_id = buf_get_u32(in);
	uint64_t incarnation = buf_get_u64(in);
	const struct cs_member *member = cfg_member_find(cfg, node_id);
	const char *mark = in->left > 0 ? ": " : "";

	if (!buf_reader_ok(in) || member == nullptr || member->incarnation != incarnation)
		return;
	reason_copy(reason, sizeof reason, in->at, in->left);
	if (node_id != cfg->ops->node_id(cfg->host)) {
		cfg->ops->log(cfg->host, LOG_NOTICE, "Node %" PRIu32 " is killed by node %" PRIu32
		    "%s%s", node_id, from, mark, reason);
		return;
	}
	cfg->ops->log(cfg->host, LOG_ERR, "Killed by node %" PRIu32 "%s%s", from, mark, reason);
	(void) snprintf(why, sizeof why, "node %" PRIu32 "%s%s", from, mark, reason);
	if (cfg->ops->command(cfg->host, CS_COMMAND_KILL, why, strlen(why)) < 0)
		cfg->ops->fail(cfg->host, "killed by another node");
}

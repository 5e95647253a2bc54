/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libcfg: orders to the daemon.  Each is one call, and the reply is an error code.
 */
#include "config.h"
#include <stdio.h>
#include <string.h>

#include "lib/cfg/cfg_private.h"

static cs_error_t
order(corosync_cfg_handle_t handle, uint32_t function, const struct iovec *iov, size_t count)
{
	struct cfg_wire_reply reply;

	return session_call(&cfg_handles, handle, function, iov, count, &reply, sizeof reply);
}

static cs_error_t
order_flags(corosync_cfg_handle_t handle, uint32_t function, uint32_t flags)
{
	const struct cfg_wire_flags head = { .flags = flags };

	return session_order(&cfg_handles, handle, function, &head, sizeof head);
}

cs_error_t
corosync_cfg_ignore(corosync_cfg_handle_t cfg_handle, const unsigned int *nodeids, size_t count)
{
	struct cfg_wire_ignore head = { .count = (uint32_t) count };
	uint32_t ids[CFG_WIRE_IGNORE_MAX];
	struct iovec iov[2] = {
		{ .iov_base = &head, .iov_len = sizeof head },
		{ .iov_base = ids, .iov_len = count * sizeof ids[0] },
	};

	if (count > CFG_WIRE_IGNORE_MAX || (nodeids == nullptr && count > 0))
		return CS_ERR_INVALID_PARAM;
	for (size_t i = 0; i < count; i++)
		ids[i] = nodeids[i];
	return order(cfg_handle, CFG_CALL_IGNORE, iov, 2);
}

cs_error_t
corosync_cfg_reopen_log_files(corosync_cfg_handle_t handle)
{
	return order(handle, CFG_CALL_REOPEN_LOGS, nullptr, 0);
}

/* Text that is longer than a message allows is cut. */
cs_error_t
corosync_cfg_kill_node(corosync_cfg_handle_t cfg_handle, unsigned int nodeid, const char *reason)
{
	const struct cfg_wire_kill head = { .node_id = nodeid };
	const char *text = reason != nullptr ? reason : "";
	const size_t len = reason != nullptr ? strnlen(reason, CFG_WIRE_REASON_MAX) : 0;
	const struct iovec iov[2] = { ipc_iov(&head, sizeof head), ipc_iov(text, len) };

	return order(cfg_handle, CFG_CALL_KILL, iov, 2);
}

static cs_error_t
track_set(corosync_cfg_handle_t handle, uint32_t on)
{
	const struct cfg_wire_flags head = { .flags = on };

	return session_track(&cfg_handles, handle, CFG_CALL_TRACK, &head, sizeof head);
}

cs_error_t
corosync_cfg_trackstart(corosync_cfg_handle_t cfg_handle, uint8_t track_flags)
{
	(void) track_flags;	/* none is defined */
	return track_set(cfg_handle, 1);
}

cs_error_t
corosync_cfg_trackstop(corosync_cfg_handle_t cfg_handle)
{
	return track_set(cfg_handle, 0);
}

cs_error_t
corosync_cfg_try_shutdown(corosync_cfg_handle_t cfg_handle, corosync_cfg_shutdown_flags_t flags)
{
	return order_flags(cfg_handle, CFG_CALL_SHUTDOWN, (uint32_t) flags);
}

cs_error_t
corosync_cfg_replyto_shutdown(corosync_cfg_handle_t cfg_handle,
    corosync_cfg_shutdown_reply_flags_t flags)
{
	return order_flags(cfg_handle, CFG_CALL_ANSWER, (uint32_t) flags);
}

static cs_error_t
order_name(corosync_cfg_handle_t handle, uint32_t function, const char *name)
{
	if (name == nullptr || name[0] == '\0')
		return CS_ERR_INVALID_PARAM;
	if (strlen(name) > CFG_WIRE_NAME_MAX)
		return CS_ERR_NAME_TOO_LONG;
	return session_order(&cfg_handles, handle, function, name, strlen(name));
}

cs_error_t
corosync_cfg_service_load(corosync_cfg_handle_t cfg_handle, const char *service_name,
    unsigned int service_ver)
{
	(void) service_ver;	/* an engine has one version */
	return order_name(cfg_handle, CFG_CALL_LOAD, service_name);
}

cs_error_t
corosync_cfg_service_unload(corosync_cfg_handle_t cfg_handle, const char *service_name,
    unsigned int)
{
	return order_name(cfg_handle, CFG_CALL_UNLOAD, service_name);
}

cs_error_t
corosync_cfg_reload_config(corosync_cfg_handle_t handle)
{
	return order(handle, CFG_CALL_RELOAD, nullptr, 0);
}

cs_error_t
corosync_cfg_reload_config_force(corosync_cfg_handle_t handle)
{
	return order(handle, CFG_CALL_RELOAD_FORCED, nullptr, 0);
}

cs_error_t
corosync_cfg_patience(corosync_cfg_handle_t cfg_handle, unsigned int seconds,
    char why[CFG_PATIENCE_WHY_LEN])
{
	const struct cfg_wire_flags head = { .flags = seconds };
	const struct iovec iov = ipc_iov(&head, sizeof head);
	struct cfg_wire_patience reply = { .error = CS_OK };
	const cs_error_t error = session_call(&cfg_handles, cfg_handle, CFG_CALL_PATIENCE, &iov, 1,
	    &reply, sizeof reply);

	if (why != nullptr)
		(void) snprintf(why, CFG_PATIENCE_WHY_LEN, "%.*s", CFG_PATIENCE_WHY_LEN - 1,
		    reply.why);
	return error;
}

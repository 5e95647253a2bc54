/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libcfg: handles and events.  What crosses is in <corosync/ipc/cfg_wire.h>.
 */
#include "config.h"
#include <stdlib.h>
#include <string.h>

#include "lib/cfg/cfg_private.h"

struct client_handles cfg_handles = {
	.destroy = session_destroy, .restore = session_track_restore,
};

cs_error_t
corosync_cfg_initialize(corosync_cfg_handle_t *cfg_handle,
    const corosync_cfg_callbacks_t *cfg_callbacks)
{
	struct cfg *cfg;

	if (cfg_handle == nullptr)
		return CS_ERR_INVALID_PARAM;
	cfg = client_calloc(1, sizeof *cfg);
	if (cfg == nullptr)
		return CS_ERR_NO_MEMORY;
	if (cfg_callbacks != nullptr)
		cfg->callbacks = *cfg_callbacks;
	return session_begin(&cfg_handles, &cfg->session, "cfg", /* data_rings= */ false,
	    cfg_handle);
}

cs_error_t
corosync_cfg_finalize(corosync_cfg_handle_t cfg_handle)
{
	return session_end(&cfg_handles, cfg_handle);
}

cs_error_t
corosync_cfg_fd_get(corosync_cfg_handle_t cfg_handle, int32_t *selection_fd)
{
	return session_fd(&cfg_handles, cfg_handle, selection_fd);
}

/* --- dispatch --- */

/* Unknown events of a later daemon are ignored. */
static cs_error_t
cfg_event(void *object, corosync_cfg_handle_t handle, const struct client_record *record)
{
	const struct cfg *cfg = object;
	struct cfg_wire_flags question;

	if (record->function != CFG_EVENT_SHUTDOWN || record->len != sizeof question
	    || cfg->callbacks.corosync_cfg_shutdown_callback == nullptr)
		return CS_OK;
	memcpy(&question, record->data, sizeof question);
	CLIENT_OUTSIDE(cfg->callbacks.corosync_cfg_shutdown_callback(handle,
	    (corosync_cfg_shutdown_flags_t) question.flags));
	return CS_OK;
}

cs_error_t
corosync_cfg_dispatch(corosync_cfg_handle_t cfg_handle, cs_dispatch_flags_t dispatch_flags)
{
	return session_dispatch(&cfg_handles, cfg_handle, dispatch_flags, cfg_event);
}

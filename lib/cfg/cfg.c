/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libcfg: handles and events.  What crosses is in <corosync/ipc/cfg_wire.h>.
 */
#include "config.h"
#include <stdlib.h>
#include <string.h>

#include "lib/cfg/cfg_private.h"

static void cfg_destroy(void *object);

static struct client_handles handles = { .destroy = cfg_destroy };

static void
cfg_destroy(void *object)
{
	struct cfg *cfg = object;

	cfg->client = client_close(cfg->client);
	free(cfg);
}

cs_error_t
cfg_get(corosync_cfg_handle_t handle, struct cfg **ret_cfg)
{
	void *object;
	cs_error_t error = client_handle_get(&handles, handle, &object);

	if (error == CS_OK)
		*ret_cfg = object;
	return error;
}

void
cfg_put(corosync_cfg_handle_t handle)
{
	client_handle_put(&handles, handle);
}

cs_error_t
corosync_cfg_initialize(corosync_cfg_handle_t *cfg_handle,
    const corosync_cfg_callbacks_t *cfg_callbacks)
{
	struct cfg *cfg;
	cs_error_t error;

	if (cfg_handle == NULL)
		return CS_ERR_INVALID_PARAM;
	cfg = calloc(1, sizeof *cfg);
	if (cfg == NULL)
		return CS_ERR_NO_MEMORY;
	if (cfg_callbacks != NULL)
		cfg->callbacks = *cfg_callbacks;
	error = client_open("cfg", /* data_rings= */ false, &cfg->client);
	if (error == CS_OK)
		error = client_handle_new(&handles, cfg, cfg_handle);
	if (error != CS_OK)
		cfg_destroy(cfg);
	return error;
}

cs_error_t
corosync_cfg_finalize(corosync_cfg_handle_t cfg_handle)
{
	struct cfg *cfg;
	cs_error_t error = cfg_get(cfg_handle, &cfg);

	if (error != CS_OK)
		return error;
	error = client_handle_close(&handles, cfg_handle);
	client_interrupt(cfg->client);	/* wakes threads that wait in corosync_cfg_dispatch() */
	cfg_put(cfg_handle);
	return error;
}

cs_error_t
corosync_cfg_fd_get(corosync_cfg_handle_t cfg_handle, int32_t *selection_fd)
{
	struct cfg *cfg;
	cs_error_t error;
	int fd = -1;

	if (selection_fd == NULL)
		return CS_ERR_INVALID_PARAM;
	error = cfg_get(cfg_handle, &cfg);
	if (error != CS_OK)
		return error;
	error = client_fd(cfg->client, &fd);
	if (error == CS_OK)
		*selection_fd = fd;
	cfg_put(cfg_handle);
	return error;
}

/* --- dispatch --- */

/* Unknown events of a later daemon are ignored. */
static cs_error_t
cfg_event(void *object, corosync_cfg_handle_t handle, const struct client_record *record)
{
	const struct cfg *cfg = object;
	struct cfg_wire_flags question;

	if (record->function != CFG_EVENT_SHUTDOWN || record->len != sizeof question
	    || cfg->callbacks.corosync_cfg_shutdown_callback == NULL)
		return CS_OK;
	memcpy(&question, record->data, sizeof question);
	cfg->callbacks.corosync_cfg_shutdown_callback(handle,
	    (corosync_cfg_shutdown_flags_t) question.flags);
	return CS_OK;
}

cs_error_t
corosync_cfg_dispatch(corosync_cfg_handle_t cfg_handle, cs_dispatch_flags_t dispatch_flags)
{
	struct cfg *cfg;
	cs_error_t error = cfg_get(cfg_handle, &cfg);

	if (error != CS_OK)
		return error;
	error = client_dispatch(&handles, cfg_handle, cfg->client, dispatch_flags, cfg_event, cfg);
	cfg_put(cfg_handle);
	return error;
}

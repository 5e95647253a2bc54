/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The calls of programs that were built with the first, shorter options and status.
 */
#include "lib/replica/core/wire.h"

#undef replica_initialize
#undef replica_status_get
#pragma GCC visibility push(default)
cs_error_t replica_initialize(replica_handle_t *handle, const char *name,
    const replica_callbacks_t *callbacks, const void *options, void *context);
cs_error_t replica_status_get(replica_handle_t handle, void *status);
#pragma GCC visibility pop

cs_error_t
replica_initialize(replica_handle_t *handle, const char *name,
    const replica_callbacks_t *callbacks, const void *options, void *context)
{
	struct replica_options whole = { 0 };

	if (options != NULL)
		memcpy(&whole, options, offsetof(struct replica_options, directory));
	return replica_initialize_2(handle, name, callbacks, &whole, context);
}

cs_error_t
replica_status_get(replica_handle_t handle, void *status)
{
	struct replica_status whole;
	const cs_error_t error = replica_status_get_2(handle, status != NULL ? &whole : NULL);

	if (error == CS_OK && status != NULL)
		memcpy(status, &whole, offsetof(struct replica_status, origin));
	return error;
}

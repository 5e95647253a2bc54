/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Takes the place of exec/services/host_blocks.c.  The simulated nodes share no storage.
 */
#include <errno.h>

#include "exec/services/engines_internal.h"

int
host_blocks(struct cs_host *host, const struct cs_blocks *request)
{
	(void) host;
	return request == NULL ? 0 : -ENOTSUP;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The end of a tool that follows changes: its user types "q", or closes its standard input.
 */
#ifndef TOOLS_QUIT_H
#define TOOLS_QUIT_H
#include <corosync/corotypes.h>

/* Dispatches the events of a library, whose descriptor is `fd`, until that end or an error. */
cs_error_t quit_wait(uint64_t handle, int fd,
    cs_error_t (*dispatch)(uint64_t, cs_dispatch_flags_t));
#endif

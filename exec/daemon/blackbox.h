/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The keys runtime.blackbox.*, by which scripts of the 3.x generation ask for the flight record.
 */
#ifndef CORE_BLACKBOX_H
#define CORE_BLACKBOX_H
#include "exec/daemon/daemon.h"

/* 0 or -ENOMEM. */
int blackbox_begin(struct daemon *daemon);
#endif

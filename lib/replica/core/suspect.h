/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Commands that crash the program, and the skips that an operator has recorded for them.
 */
#ifndef REPLICA_SUSPECT_H
#define REPLICA_SUSPECT_H
#include "lib/replica/core/parts.h"

/* The replica stands before a command whose skip is recorded. */
bool suspect_waits(const struct core *core);
/* A majority has the log up to `end`.  Returns how much of it this replica takes as committed. */
uint64_t suspect_commit(struct core *core, uint64_t end);
/* Before view_begin().  It may take a command out of the log of the verdict. */
void suspect_decide(struct core *core, struct verdict *verdict, uint64_t now_ns);
#endif

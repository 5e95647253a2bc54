/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Pacemaker's history of fences, in which each one is a line of XML, and so is each request.
 */
#ifndef TOOLS_FPLAY_FENCE_H
#define TOOLS_FPLAY_FENCE_H
#include <stdio.h>

#include "tools/fplay/fplay_merge.h"

/* Writes the lines of this machine.  Without Pacemaker there are none. */
void fplay_fences_write(FILE *to);
/* Adds the request, or the fence that has ended.  That file is of the node that has told it. */
void fplay_fence_take(struct fplay_merge *merge, const char *line, size_t source);
/* Adds the fences of this machine, whose record is the first. */
void fplay_fences_add(struct fplay_merge *merge);
#endif

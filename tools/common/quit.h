/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The end of a tool that follows changes: its user types "q", or closes its standard input.
 */
#ifndef TOOLS_QUIT_H
#define TOOLS_QUIT_H
#include <stdbool.h>

/* Returns the descriptor to poll, or -1 if standard input is /dev/null.  That is so in background
 * jobs of a shell script and in services, which end by a signal. */
int quit_fd(void);
/* Call it when quit_fd() is readable. */
bool quit_is_asked(void);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The option --crashes, which tells corosync-blackbox the earlier runs that belong in a report.
 */
#ifndef TOOLS_FPLAY_CRASHES_H
#define TOOLS_FPLAY_CRASHES_H

/* Prints their numbers for --previous, oldest first.  Returns false after an error message. */
bool fplay_crashes_print(const char *instance);
#endif

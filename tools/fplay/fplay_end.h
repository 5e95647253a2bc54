/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The lines that follow the last event of a record.
 */
#ifndef TOOLS_FPLAY_END_H
#define TOOLS_FPLAY_END_H
#include "tools/fplay/fplay_file.h"

/* Prints how the daemon has exited, and what its threads were doing.  `named`: the user has named
 * the file, so it may be a copy. */
void fplay_end_print(const struct fplay_file *file, bool named);
#endif

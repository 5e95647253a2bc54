/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps the longest silences in the state directory.  The process has one such table.
 */
#ifndef CORE_SILENCES_FILE_H
#define CORE_SILENCES_FILE_H
#include "exec/stats/silences.h"

/* Returns the table, which is empty if the file is of no use.  The string must stay valid. */
struct silences *silences_file_open(const char *dir);
/* Empties a table that another node or cluster has left behind. */
void silences_file_own(uint64_t owner);
/* Begins a write if one is due. */
void silences_file_look(uint64_t now_ns);
/* Begins the last write, which work_finish() completes. */
void silences_file_end(void);
#endif

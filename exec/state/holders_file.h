/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The list of holders (exec/totem/holders.c) as a file in the state directory.  These functions
 * wait for the disk, so the main loop does not call them.
 */
#ifndef CORE_HOLDERS_FILE_H
#define CORE_HOLDERS_FILE_H
#include "exec/totem/totem.h"

struct holders_file {
	uint64_t promises_id;	/* of the file on tmpfs that has the exact promises */
	struct totem_holders list;
};

/* False: there is no list that can be trusted, so any node may be a holder. */
[[nodiscard]] bool holders_file_read(const char *dir, struct holders_file *ret_file);
/* A file that cannot be replaced is removed.  0, or -errno: the old list may still be there. */
[[nodiscard]] int holders_file_write(const char *dir, const struct holders_file *file);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The names that a witness may have, for the configuration and for corosync-witness.
 */
#ifndef BASE_WITNESS_PATH_H
#define BASE_WITNESS_PATH_H
#include <string.h>

#define WITNESS_PATH_BYTES	256u

static inline bool
witness_path_is_proxmox(const char *path)
{
	return strncmp(path, "/etc/pve/", 9) == 0 || strcmp(path, "/etc/pve") == 0;
}

/* Returns what is wrong with the path, as words that can follow it, or NULL.  Other programs that
 * edit corosync.conf would change a value with one of the refused characters. */
static inline const char *
witness_path_fault(const char *path)
{
	if (path[0] != '/')
		return "is no absolute path";
	if (strlen(path) >= WITNESS_PATH_BYTES)
		return "has more than 255 characters";
	for (const char *at = path; *at != '\0'; at++) {
		if ((unsigned char) *at <= ' ' || strchr("{}#\177", *at) != nullptr)
			return "has a blank, a brace, a # or a control character";
	}
	return witness_path_is_proxmox(path)
	    ? "is in /etc/pve, which needs quorum itself" : nullptr;
}
#endif

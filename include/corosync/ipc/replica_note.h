/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Replicas and their tool write to the log of the daemon, or to syslog if that fails.
 */
#ifndef COROSYNC_IPC_REPLICA_NOTE_H
#define COROSYNC_IPC_REPLICA_NOTE_H
#include <stdio.h>
#include <syslog.h>

#include <corosync/cmap.h>
#include <corosync/ipc/cmap_wire.h>

static inline void
replica_note_write(cmap_handle_t cmap, const char *name, const char *text)
{
	char line[CMAP_NOTE_BYTES];

	(void) snprintf(line, sizeof line, "Replicas \"%s\": %s", name, text);
	if (cmap_set_string(cmap, CMAP_NOTE_KEY, line) != CS_OK)
		syslog(LOG_WARNING, "%s", line);
}

/* A key cannot have all characters of a name, so it has the name in hexadecimal digits. */
static inline void
replica_key_make(char key[CMAP_WIRE_KEY_MAX + 1], const char *prefix, const char *name)
{
	size_t len = (size_t) snprintf(key, CMAP_WIRE_KEY_MAX + 1, "%s", prefix);

	for (; *name != '\0' && len + 2 <= CMAP_WIRE_KEY_MAX; name++)
		len += (size_t) snprintf(key + len, sizeof "ff", "%02x", (unsigned char) *name);
}
#endif

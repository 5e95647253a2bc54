/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Losses, orders and faults of a replica reach the log of the daemon, whatever the program logs.
 */
#include <corosync/ipc/replica_note.h>
#include "lib/replica/driver/shell.h"

/* Without a daemon the newest notes stay. */
void
shell_note(const struct core *core, const char *text)
{
	struct replica *replica = shell_of(core);
	struct notes *notes = &replica->notes;

	notes->first += notes->end - notes->first == NOTES_MAX;
	(void) snprintf(notes->text[notes->end++ % NOTES_MAX], REASON_BYTES, "%s", text);
	shell_wake(replica);
}

void
shell_notes_write(struct replica *replica, cmap_handle_t cmap)
{
	struct notes *notes = &replica->notes;
	char text[REASON_BYTES];
	cmap_handle_t own = 0;

	while (notes->first != notes->end) {
		memcpy(text, notes->text[notes->first++ % NOTES_MAX], sizeof text);
		shell_settle(replica);
		(void) pthread_mutex_unlock(&replica->lock);
		if (cmap == 0 && cmap_initialize(&own) != CS_OK)
			own = 0;
		replica_note_write(cmap != 0 ? cmap : own, replica->name, text);
		if (own != 0)
			(void) cmap_finalize(own);
		(void) pthread_mutex_lock(&replica->lock);
	}
}

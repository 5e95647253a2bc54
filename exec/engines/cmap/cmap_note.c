/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Writes the notes of replicas and of their tool to the log, with the user that has sent them.
 */
#include <errno.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/units.h>
#include <corosync/util/utf8.h>
#include "exec/engines/cmap/cmap_engine.h"

#define NOTE_NS		SEC_NS		/* on average between two lines */
#define BURST_NS	(100 * NOTE_NS)

int
cmap_note_get(struct cs_value *ret_value)
{
	static const uint8_t known = 1;

	*ret_value = (struct cs_value) { CS_VALUE_UINT8, &known, sizeof known };
	return 0;
}

/* No client can begin a line of its own, or send controls to a terminal. */
static void
text_clean(uint8_t *text, size_t len)
{
	for (size_t at = 0, size; at < len; at += size) {
		size = utf8_size(text + at, len - at);
		if (size == 0 || text[at] < ' ' || text[at] == 0x7f
		    || (size == 2 && utf8_code(text + at, size) < 0xa0)) {
			size = 1;
			text[at] = '?';
		}
	}
}

int
cmap_note_set(struct cmap *cmap, const struct cmap_client *client, const struct cs_value *value)
{
	const struct cs_conn *conn = client->conn;
	const uint64_t now_ns = cmap->ops->now_ns(cmap->host);
	char text[CMAP_NOTE_BYTES + 1] = "";

	if (value->type != CS_VALUE_STRING || value->len == 0 || value->len > CMAP_NOTE_BYTES)
		return -EINVAL;
	memcpy(text, value->data, value->len);
	if (!cmap_replica_may_note(cmap, client, text))
		return -EACCES;
	if (cmap->notes_ns > now_ns + BURST_NS)
		return -ENOSPC;
	cmap->notes_ns = (cmap->notes_ns > now_ns ? cmap->notes_ns : now_ns) + NOTE_NS;
	text_clean((uint8_t *) text, strlen(text));
	cmap->ops->log(cmap->host, LOG_WARNING, "Process %d of user %u: %s",
	    (int) cmap->ops->conn_pid(conn), (unsigned int) cmap->ops->conn_uid(conn), text);
	return 0;
}

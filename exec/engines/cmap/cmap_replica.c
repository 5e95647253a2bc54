/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides whether a client may write the mark or a note of a replica.
 *
 * A replica stays in its group when its entry in uidgid is withdrawn.  It must then still be able
 * to record that it has a state.  So a connection keeps the name whose mark it has read with the
 * right, as each replica does before it joins.
 */
#include <string.h>

#include "exec/engines/cmap/cmap_engine.h"

#define KEY_HEAD	"replica."
#define NOTE_HEAD	"Replicas \""
#define NOTE_NAME_END	"\": "

static bool
client_may_run(const struct cmap *cmap, const struct cmap_client *client, const char *name,
    size_t len)
{
	if (len > 0 && len == client->replica.len && memcmp(name, client->replica.bytes, len) == 0)
		return true;
	return cmap->ops->conn_may_run(cmap->host, client->conn, name, len);
}

/* The key is "replica.KIND.NAME".  It must be spelled as the library does, or one name could fill
 * the record with many keys.  Any other key gives the empty name, which no entry has. */
static struct replica_name
key_name(const char *key)
{
	struct replica_name name = {};
	const char *digits = strchr(key + sizeof KEY_HEAD - 1, '.');
	size_t count;

	if (digits == nullptr)
		return name;
	count = strspn(++digits, "0123456789abcdef");
	if (digits[count] != '\0' || count % 2 != 0 || count / 2 > sizeof name.bytes)
		return name;
	for (; name.len < count / 2; name.len++)
		name.bytes[name.len] = (char) replica_name_byte(digits + 2 * name.len);
	return name;
}

bool
cmap_replica_claim(const struct cmap *cmap, struct cmap_client *client, const char *key)
{
	const struct replica_name name = key_name(key);

	if (!client_may_run(cmap, client, name.bytes, name.len))
		return false;
	if (name.len > 0)
		client->replica = name;
	return true;
}

/* A name can contain the characters that end it, so each such place counts. */
bool
cmap_replica_may_note(const struct cmap *cmap, const struct cmap_client *client, const char *text)
{
	const char *name = text + sizeof NOTE_HEAD - 1;

	if (cmap->ops->conn_may_change(cmap->host, client->conn))
		return true;
	if (strncmp(text, NOTE_HEAD, sizeof NOTE_HEAD - 1) != 0)
		return false;
	for (const char *end = name; (end = strstr(end, NOTE_NAME_END)) != nullptr; end++)
		if (client_may_run(cmap, client, name, (size_t) (end - name)))
			return true;
	return false;
}

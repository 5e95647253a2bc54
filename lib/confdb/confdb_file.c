/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libconfdb: the configuration file.
 */
#include "config.h"
#include <stdio.h>
#include <stdlib.h>

#include <corosync/ipc/cfg_wire.h>

#include "lib/confdb/confdb_private.h"

#define WHY_KEY	"config.reload_error_message"

static void
text_copy(char *to, size_t size, const char *text)
{
	if (to != nullptr && size > 0)
		(void) snprintf(to, size, "%s", text);
}

cs_error_t
confdb_write(confdb_handle_t handle, char *error_text, size_t errbuf_len)
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);

	if (confdb == nullptr)
		return CS_ERR_BAD_HANDLE;
	text_copy(error_text, errbuf_len,
	    "the daemon never writes to its configuration file: edit the file");
	return CS_ERR_NOT_SUPPORTED;
}

/* The engine cfg reloads the file, so this call needs a connection of its own. */
static cs_error_t
reload_request(void)
{
	struct cfg_wire_reply reply = { .error = CS_ERR_LIBRARY };
	struct client *client;
	cs_error_t error = client_open("cfg", /* data_rings= */ false, &client);

	if (error != CS_OK)
		return error;
	error = client_call(client, CFG_CALL_RELOAD, nullptr, 0, &reply, sizeof reply, nullptr);
	(void) client_close(client);
	return error == CS_OK ? (cs_error_t) reply.error : error;
}

cs_error_t
confdb_reload(confdb_handle_t handle, int, char *error_text, size_t errbuf_len)
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	struct confdb_value why;
	cs_error_t error;

	if (confdb == nullptr)
		return CS_ERR_BAD_HANDLE;
	error = reload_request();
	if (error != CS_OK && confdb_value_get(confdb, WHY_KEY, &why) == CS_OK) {
		text_copy(error_text, errbuf_len, (const char *) why.data);
		client_free(why.data);
	} else if (error != CS_OK) {
		text_copy(error_text, errbuf_len, cs_strerror(error));
	}
	return confdb_error(error);
}

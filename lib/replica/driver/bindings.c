/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A language binding puts the failure of a callback into the status, and reports the loss of the
 * lead where the library can run no callback.
 */
#include <corosync/util/utf8.h>
#include "lib/client/client.h"
#include "lib/replica/driver/bindings.h"
#include "lib/replica/driver/shell.h"

/* A reason is one line of valid UTF-8, so control characters and invalid bytes become blanks. */
static void
reason_make(char reason[REASON_BYTES], const char *prefix, const char *text)
{
	const uint8_t *at = (const uint8_t *) text, *end = at + strlen(text);
	size_t len = strlen(prefix);

	memcpy(reason, prefix, len);
	while (at < end) {
		const size_t size = utf8_size(at, (size_t) (end - at));
		const uint32_t code = size > 1 ? utf8_code(at, size) : size == 1 ? *at : 0;
		const bool is_printable = code >= ' ' && (code < 0x7f || code >= 0xa0);
		const size_t kept = is_printable ? size : 1;

		if (len + kept >= REASON_BYTES)
			break;
		memcpy(reason + len, is_printable ? (const char *) at : " ", kept);
		len += kept;
		at += most(size, 1);
	}
	reason[len] = '\0';
}

cs_error_t
corosync_replica_stop(replica_handle_t handle, const char *reason)
{
	CANCEL_DEFER;
	struct replica *replica = replica_enter(handle);
	char text[REASON_BYTES];

	if (replica == nullptr)
		return CS_ERR_BAD_HANDLE;
	if (reason == nullptr)
		return replica_leave(handle, replica, CS_ERR_INVALID_PARAM);
	reason_make(text, "", reason);
	core_stop(&replica->core, "%s", text);
	shell_settle(replica);
	return replica_leave(handle, replica, CS_OK);
}

cs_error_t
corosync_replica_warn(replica_handle_t handle, const char *text)
{
	CANCEL_DEFER;
	struct replica *replica = replica_enter(handle);
	char warning[REASON_BYTES] = "";

	if (replica == nullptr)
		return CS_ERR_BAD_HANDLE;
	if (text != nullptr)
		reason_make(warning, "The replica is ready, but ", text);
	core_warn(&replica->core, warning);
	shell_settle(replica);
	return replica_leave(handle, replica, CS_OK);
}

cs_error_t
corosync_replica_release(replica_handle_t handle)
{
	CANCEL_DEFER;
	struct replica *replica = replica_enter(handle);

	if (replica == nullptr)
		return CS_ERR_BAD_HANDLE;
	core_resign(&replica->core);
	core_notice_waive(&replica->core);
	shell_settle(replica);
	return replica_leave(handle, replica, CS_OK);
}

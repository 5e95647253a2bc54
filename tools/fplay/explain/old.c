/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads the log lines of earlier versions, which lack some kinds of records.
 */
#include <stdlib.h>
#include <string.h>

#include "tools/fplay/explain/internal.h"

static const char *
behind(const char *text, const char *head)
{
	return strncmp(text, head, strlen(head)) == 0 ? text + strlen(head) : nullptr;
}

struct old_line
story_old_line(const struct fplay_event *event, bool sums)
{
	const char *line = fplay_log_line(event), *at = strstr(line, ": client pid ");
	struct old_line old = { .kind = OLD_NOTHING };

	if (at != nullptr && strcmp(fplay_subsystem(event), "IPC") == 0
	    && strstr(at, " KiB are queued for it") != nullptr) {
		old.kind = OLD_LAGGARD;
		old.value = strtoul(at + strlen(": client pid "), nullptr, 10);
		old.detail = strstr(at, "disconnecting it") != nullptr;
	} else if ((at = behind(line, "Node was shut down by ")) != nullptr) {
		const char *end = strstr(at, ". It is leaving");

		old.kind = OLD_LEAVING;
		(void) snprintf(old.by, sizeof old.by, "%.*s",
		    end == nullptr ? 0 : (int) (end - at), at);
	} else if (!sums && (at = behind(line, "Process pause detected for ")) != nullptr) {
		old.kind = OLD_PAUSED;
		old.value = strtoull(at, nullptr, 10);
	} else if (!sums && (at = behind(line, "This node is within the ")) != nullptr) {
		old.kind = OLD_QUORUM;
		old.detail = behind(at, "primary") != nullptr;
	} else if (!sums && strstr(line, " encrypts its frames with another key") != nullptr) {
		old.kind = OLD_STRANGER;
	} else if ((at = behind(line, "Link ")) != nullptr && strstr(at, " is closed.") == at + 1) {
		old.kind = OLD_LINK_CLOSED;
		old.value = strtoul(at, nullptr, 10);
	}
	return old;
}

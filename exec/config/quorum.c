/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The section quorum.  The quorum engine reads it from the store; a value that it cannot read has
 * no effect there, so it is named here.
 */
#include <string.h>
#include <strings.h>

#include "exec/config/config.h"
#include "exec/config/keys.h"
#include "exec/config/schema.h"
#include "exec/config/value.h"

#define PROVIDER	"corosync_votequorum"

void
config_number_check(const char *section, const char *key, const struct config_event *event,
    const char *file, struct config_reports *reports)
{
	if (!config_item_readable(section, key, event))
		config_report(reports, CONFIG_WARNING, file, event->line, "%s.%s: '%.100s' is not "
		    "a number, so the line has no effect", section, key, event->value);
}

void
config_finish_quorum(const struct config *config, const char *file, struct config_reports *reports)
{
	unsigned int line = config_key_line(config, "quorum", "provider");

	if (config->quorum_line == 0)
		return;
	if (config->quorum_provider[0] == '\0')
		config_report(reports, CONFIG_NOTE, file, config->quorum_line, "section quorum "
		    "has no effect without a provider; allowed: provider: " PROVIDER);
	else if (strcasecmp(config->quorum_provider, PROVIDER) != 0)
		config_report(reports, CONFIG_WARNING, file, line, "quorum.provider: '%.100s' is "
		    "not known, so each part of a divided cluster provides service; allowed: "
		    PROVIDER, config->quorum_provider);
}

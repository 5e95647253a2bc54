/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The provider of the section quorum.  An engine reads the section from the store, if the provider
 * names it.
 */
#include <string.h>
#include <strings.h>

#include "exec/config/config.h"
#include "exec/config/schema.h"

#define PROVIDER	"corosync_votequorum"

void
config_finish_quorum(const struct config *config, const char *file, struct config_reports *reports)
{
	unsigned int line = config_key_line(config, "quorum", "provider");
	unsigned int quorate_line = config_key_line(config, "quorum", "quorate");

	if (config->quorum_line == 0)
		return;
	if (strcmp(config->quorum_provider, "testquorum") == 0) {
		config_report(reports, CONFIG_WARNING, file, line, "quorum.provider: testquorum is "
		    "only for tests, because each node has quorum while its own key quorate is 1");
		return;
	}
	if (quorate_line != 0)
		config_report(reports, CONFIG_NOTE, file, quorate_line, "quorum.quorate has no "
		    "effect: only the provider testquorum reads it");
	if (config->quorum_provider[0] == '\0')
		config_report(reports, CONFIG_NOTE, file, config->quorum_line, "section quorum "
		    "has no effect without a provider; allowed: provider: " PROVIDER);
	else if (strcasecmp(config->quorum_provider, PROVIDER) != 0)
		config_report(reports, CONFIG_WARNING, file, line, "quorum.provider: '%.100s' is "
		    "not known, so each part of a divided cluster provides service; allowed: "
		    PROVIDER, config->quorum_provider);
}

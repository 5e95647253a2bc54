/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The provider of the section quorum.  An engine reads the section from the store, if the provider
 * names it.  Only `provider: none` lets each part of a divided cluster provide service.
 */
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "exec/config/config.h"
#include "exec/config/schema.h"

#define TESTQUORUM	"testquorum"

/* No network can divide the nodes of one machine, so they need not say how many they are. */
static bool
needs_provider(const struct config *config)
{
	const bool has_node_list = config->node_count > 0 && !config->nodes[0].member;

	return has_node_list || config_key_line(config, "quorum", "expected_votes") != 0
	    || !config_is_on_loopback(config);
}

static void
provider_choose(struct config *config, const char *file, struct config_reports *reports)
{
	char *const provider = config->quorum_provider;
	const bool is_ykd = strcasecmp(provider, "corosync_ykd") == 0;
	const bool is_missing = provider[0] == '\0';

	config->provider_is_default = is_ykd || is_missing;
	if (is_ykd)
		config_report(reports, CONFIG_NOTE, file,
		    config_key_line(config, "quorum", "provider"), "quorum.provider: "
		    CONFIG_VOTEQUORUM " is used in place of corosync_ykd");
	if (is_missing ? needs_provider(config)
	    : is_ykd || strcasecmp(provider, CONFIG_VOTEQUORUM) == 0)
		(void) snprintf(provider, CONFIG_TEXT_MAX, CONFIG_VOTEQUORUM);
	else if (strcasecmp(provider, "none") == 0)
		provider[0] = '\0';
}

void
config_finish_quorum(struct config *config, const char *file, struct config_reports *reports)
{
	const unsigned int quorate_line = config_key_line(config, "quorum", "quorate");

	provider_choose(config, file, reports);
	if (strcmp(config->quorum_provider, TESTQUORUM) == 0)
		config_report(reports, CONFIG_WARNING, file, config_key_line(config, "quorum",
		    "provider"), "quorum.provider: testquorum is only for tests, because it "
		    "reports quorum whenever the local key quorum.quorate is 1");
	else if (quorate_line != 0)
		config_report(reports, CONFIG_NOTE, file, quorate_line, "quorum.quorate has no "
		    "effect: only the provider testquorum reads it");
}

static bool
has_engine(const char *engine_dir, const char *name)
{
	char path[PATH_MAX];

	(void) snprintf(path, sizeof path, "%s/%s.so", engine_dir, name);
	return strchr(name, '/') == nullptr && access(path, F_OK) == 0;
}

/* An engine from elsewhere offers the provider of its own name. */
static bool
is_offered(const char *engine_dir, const char *provider)
{
	static const char *const own_engines[] = { "cfg", "cmap", "cpg", "quorum", "sam",
	    "votequorum" };
	const bool is_votequorum = strcmp(provider, CONFIG_VOTEQUORUM) == 0;

	/* Files are also checked with a daemon that is not installed yet. */
	if (is_votequorum || strcmp(provider, TESTQUORUM) == 0)
		return has_engine(engine_dir, is_votequorum ? "votequorum" : provider)
		    || access(engine_dir, F_OK) < 0;
	for (size_t i = 0; i < sizeof own_engines / sizeof own_engines[0]; i++) {
		if (strcmp(provider, own_engines[i]) == 0)
			return false;
	}
	return has_engine(engine_dir, provider);
}

void
config_check_provider(const struct config *config, const char *engine_dir, const char *file,
    struct config_reports *reports)
{
	const char *provider = config->quorum_provider;
	const unsigned int line = config_key_line(config, "quorum", "provider");

	if (provider[0] == '\0' || is_offered(engine_dir, provider))
		return;
	if (strcmp(provider, CONFIG_VOTEQUORUM) == 0)
		config_report(reports, CONFIG_ERROR, file, line, "quorum.provider: no engine "
		    "offers '%s', because %.200s/votequorum.so is missing", provider, engine_dir);
	else
		config_report(reports, CONFIG_ERROR, file, line, "quorum.provider: no engine "
		    "offers '%.100s'; allowed: " CONFIG_VOTEQUORUM ", none", provider);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The configuration file as engines see it (include/corosync/engine/engine.h).
 */
#include <errno.h>

#include "exec/services/engines_internal.h"

int
host_config_read(struct cs_host *host)
{
	const struct engines_config *config = &host->set->config;

	return config->config_read == nullptr ? -EOPNOTSUPP : config->config_read(config->host);
}

int
host_config_use(struct cs_host *host)
{
	const struct engines_config *config = &host->set->config;

	host->set->config_changed = true;
	return config->config_use == nullptr ? -EOPNOTSUPP : config->config_use(config->host);
}

int
host_config_key(struct cs_host *host, enum cs_key_step step)
{
	const struct engines_config *config = &host->set->config;

	return config->config_key == nullptr ? -EOPNOTSUPP : config->config_key(config->host, step);
}

const char *
host_config_common(const struct cs_host *host)
{
	const struct engines_config *config = &host->set->config;

	return config->config_common == nullptr ? "" : config->config_common(config->host);
}

void
engines_config_was_read(struct engines *set, const struct cs_config_file *file)
{
	for (size_t i = 0; i < set->count; i++)
		if (set->host[i]->engine.config_was_read != nullptr)
			set->host[i]->engine.config_was_read(set->host[i]->instance, file);
	engines_report(set);
	set->config.wake(set->config.host);
	set->config.turned(set->config.host);
}

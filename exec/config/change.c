/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/text.h>
#include "exec/config/change.h"

const struct config_key *
config_change_row(const char *key)
{
	/* Sections that may come several times.  A number or name follows these texts. */
	static const char *const numbered[] = { "nodelist.node.", "totem.interface.",
	    "logging.logger_subsys." };
	const char *dot = strrchr(key, '.'), *section_end = dot;
	char section[CONFIG_PATH_MAX];

	if (dot == nullptr)
		return nullptr;
	if (text_starts(key, "uidgid.config."))	/* "uidgid.config.uid.1000" */
		return config_key_find("uidgid",
		    text_starts(key, "uidgid.config.gid.") ? "gid" : "uid");
	if (text_starts(key, "totem.interface.") && strstr(key, ".member.") != nullptr)
		return config_key_find("totem.interface.member", "memberaddr");
	for (size_t i = 0; i < sizeof numbered / sizeof numbered[0]; i++)
		if (text_starts(key, numbered[i]))
			section_end = key + strlen(numbered[i]) - 1;
	(void) snprintf(section, sizeof section, "%.*s", (int) (section_end - key), key);
	return config_key_find(section, dot + 1);
}

bool
config_change_name(const struct config_key *row, uint32_t link, char key[CONFIG_NAME_MAX + 1])
{
	if (row->scope == CONFIG_SCOPE_LINK) {
		(void) snprintf(key, CONFIG_NAME_MAX + 1, "%s.%u.%s", row->section, link, row->key);
		return link < CONFIG_LINKS_MAX;
	}
	(void) snprintf(key, CONFIG_NAME_MAX + 1, "%s.%s", row->section, row->key);
	return link == 0 && strchr(row->section, '.') == nullptr;
}

static bool
field_equal(const struct config_key *row, const void *now, const void *next)
{
	const char *a = (const char *) now + row->offset, *b = (const char *) next + row->offset;

	return config_type_is_text(row->type) ? strcmp(a, b) == 0
	    : memcmp(a, b, sizeof(uint64_t)) == 0;
}

uint32_t
config_change_link(const char *key)
{
	return (uint32_t) (strtoul(key + strlen("totem.interface."), nullptr,
	    10) % CONFIG_LINKS_MAX);
}

/* Without a node list, the nodes find each other only through the settings of their links. */
static bool
link_restarts(const struct config_key *row, uint32_t link, const struct config *now,
    const struct config *next)
{
	if (!config_has_link(now, link) && !config_has_link(next, link))
		link = 0;	/* the lowest section, whatever its number */
	return now->node_count == 0 && (now->links != next->links
	    || !field_equal(row, &now->link[link], &next->link[link]));
}

static bool
restarts(const struct config_key *row, const struct config_change *change,
    const struct config *now, const struct config *next)
{
	if ((row->is & CONFIG_RELOAD) != 0 || row->effect == CONFIG_IGNORED)
		return false;
	if (row->scope == CONFIG_SCOPE_LINK)
		return link_restarts(row, config_change_link(change->key), now, next);
	if (row->scope == CONFIG_SCOPE_ROOT)
		return !field_equal(row, now, next);
	/* An engine reads it: no value means the same as 0. */
	return strcmp(change->before[0] == '\0' ? "0" : change->before,
	    change->after[0] == '\0' ? "0" : change->after) != 0;
}

/* Do all nodes have numeric addresses that this ip_version allows? */
static bool
addresses_fit(const struct config *config, uint64_t ip_version)
{
	for (size_t i = 0; i < config->node_count * CONFIG_LINKS_MAX; i++) {
		const struct config_node *node = &config->nodes[i / CONFIG_LINKS_MAX];
		const char *text = node->address[i % CONFIG_LINKS_MAX];
		const bool v6 = strchr(text, ':') != nullptr;

		if (text[0] != '\0' && (ip_version == (v6 ? CONFIG_IP_4 : CONFIG_IP_6)
		    || (!v6 && text[strspn(text, "0123456789.")] != '\0')))
			return false;
	}
	return config->node_count > 0;
}

/* Nodes with different names belong together by their node lists, if their frames meet. */
static bool
name_is_address(const struct config *config)
{
	for (uint32_t i = 0; i < CONFIG_LINKS_MAX; i++)
		if (config->transport == CONFIG_TRANSPORT_UDP && config_has_link(config, i)
		    && !config->link[i].broadcast && config->link[i].multicast[0] == '\0')
			return true;
	return config->node_count == 0;
}

enum config_need
config_change_needs(const struct config_change *change, const struct config *now,
    const struct config *next)
{
	const struct config_key *row = config_change_row(change->key);

	/* Multicast and a node list are different kinds of rings. */
	if (text_starts(change->key, "nodelist.node.")
	    && (now->node_count == 0) != (next->node_count == 0))
		return CONFIG_NEEDS_STOP;
	if (row == nullptr || !restarts(row, change, now, next))
		return CONFIG_NEEDS_RELOAD;
	/* These two block a reload only if addresses depend on them. */
	if ((strcmp(row->key, "cluster_name") == 0 && !name_is_address(now))
	    || (strcmp(row->key, "ip_version") == 0 && addresses_fit(next, now->ip_version)))
		return CONFIG_NEEDS_RESTART;
	return (row->is & CONFIG_SPLITS) != 0 ? CONFIG_NEEDS_STOP
	    : (row->is & CONFIG_BLOCKS) != 0 ? CONFIG_NEEDS_RESTART_FIRST : CONFIG_NEEDS_RESTART;
}

bool
config_change_is_common(const char *key)
{
	const struct config_key *row = config_change_row(key);

	if (text_starts(key, "quorum.device."))
		return !text_starts(key, "quorum.device.heuristics.");
	return row != nullptr && (row->is & CONFIG_COMMON) != 0;
}

void
config_change_take(struct config *config, const struct config *next)
{
	for (size_t i = 0; i < config_key_count; i++) {
		const struct config_key *row = &config_keys[i];

		if ((row->is & CONFIG_RELOAD) == 0 || row->scope != CONFIG_SCOPE_ROOT)
			continue;
		memcpy((char *) config + row->offset, (const char *) next + row->offset,
		    config_type_is_text(row->type) ? CONFIG_TEXT_MAX : sizeof(uint64_t));
	}
	for (size_t i = 0; i < CONFIG_LINKS_MAX; i++)
		config->link[i].priority = next->link[i].priority;
	config->device_late_ns = next->device_late_ns;
	config->token_node_count = next->token_node_count;
	config->survived_ms = next->survived_ms;
	config->coefficient_written = next->coefficient_written;
	config->log = next->log;
	memcpy(config->subsys, next->subsys, sizeof config->subsys);
	config->subsys_count = next->subsys_count;
}

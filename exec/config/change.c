/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/config/change.h"

/* Sections that may come several times.  Their keys contain a number or name behind these texts. */
static const struct { const char *prefix, *section; } numbered[] = {
	{ "nodelist.node.", "nodelist.node" },
	{ "totem.interface.", "totem.interface" },
	{ "logging.logger_subsys.", "logging.logger_subsys" },
	{ "uidgid.config.", "uidgid" },
};

/* Splits a key into its section, as the table has it, and its name there. */
static const char *
section_split(const char *key, char section[CONFIG_PATH_MAX])
{
	const char *name = strrchr(key, '.');

	for (size_t i = 0; i < sizeof numbered / sizeof numbered[0]; i++) {
		size_t len = strlen(numbered[i].prefix);

		if (strncmp(key, numbered[i].prefix, len) != 0)
			continue;
		(void) snprintf(section, CONFIG_PATH_MAX, "%s", numbered[i].section);
		if (strcmp(section, "uidgid") == 0)	/* "uidgid.config.uid.1000" */
			return strncmp(key + len, "gid.", 4) == 0 ? "gid" : "uid";
		if (strcmp(section, "totem.interface") == 0 && strstr(key, ".member.") != NULL) {
			(void) snprintf(section, CONFIG_PATH_MAX, "totem.interface.member");
			return "memberaddr";
		}
		return name + 1;
	}
	(void) snprintf(section, CONFIG_PATH_MAX, "%.*s", name == NULL ? 0 : (int) (name - key),
	    key);
	return name == NULL ? key : name + 1;
}

const struct config_key *
config_change_row(const char *key)
{
	char section[CONFIG_PATH_MAX];
	const char *name = section_split(key, section);

	return config_key_find(section, name);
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
	return (uint32_t) (strtoul(key + strlen("totem.interface."), NULL, 10) % CONFIG_LINKS_MAX);
}

/* Without a node list, the nodes find each other only through the settings of their links. */
static bool
link_restarts(const struct config_key *row, uint32_t link, const struct config *now,
    const struct config *next)
{
	if (!config_has_link(now, link) && !config_has_link(next, link))
		link = 0;	/* the lowest section, whatever its number */
	return now->node_count == 0 && strcmp(row->key, "knet_link_priority") != 0
	    && (now->links != next->links
	    || !field_equal(row, &now->link[link], &next->link[link]));
}

bool
config_change_restarts(const char *key, const char *before, const char *after,
    const struct config *now, const struct config *next)
{
	const struct config_key *row = config_change_row(key);

	/* Multicast and a node list are different kinds of rings. */
	if (strncmp(key, "nodelist.node.", 14) == 0
	    && (now->node_count == 0) != (next->node_count == 0))
		return true;
	if (row != NULL && row->scope == CONFIG_SCOPE_LINK)
		return link_restarts(row, config_change_link(key), now, next);
	if (row == NULL || row->runtime || row->effect == CONFIG_IGNORED)
		return false;
	if (row->effect == CONFIG_USED && row->scope == CONFIG_SCOPE_ROOT)
		return !field_equal(row, now, next);
	/* An engine reads it: no value means the same as 0. */
	return strcmp(before[0] == '\0' ? "0" : before, after[0] == '\0' ? "0" : after) != 0;
}

static bool
begins(const char *key, const char *prefix)
{
	return strncmp(key, prefix, strlen(prefix)) == 0;
}

bool
config_change_splits(const char *key)
{
	static const char *const keys[] = { "transport", "cluster_name", "mcastport", "mcastaddr",
		"broadcast" };
	const struct config_key *row = config_change_row(key);
	bool splits = begins(key, "nodelist.");

	for (size_t i = 0; row != NULL && i < sizeof keys / sizeof keys[0]; i++)
		splits = splits || strcmp(row->key, keys[i]) == 0;
	return splits;
}

/* Do all nodes have numeric addresses that this ip_version allows? */
static bool
addresses_fit(const struct config *config, uint64_t ip_version)
{
	for (size_t i = 0; i < config->node_count * CONFIG_LINKS_MAX; i++) {
		const struct config_node *node = &config->nodes[i / CONFIG_LINKS_MAX];
		const char *text = node->address[i % CONFIG_LINKS_MAX];
		const bool v6 = strchr(text, ':') != NULL;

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

/* A node that starts with the file must find the running ones, give them the ids that they have,
 * and never see quorum on another side of a partition than they do. */
bool
config_change_blocks(const char *key, const struct config *now, const struct config *next)
{
	if (strcmp(key, "totem.cluster_name") == 0)
		return name_is_address(now);
	if (strcmp(key, "totem.ip_version") == 0)
		return !addresses_fit(next, now->ip_version);
	return config_change_splits(key) || strstr(key, ".member.") != NULL
	    || strcmp(key, "totem.clear_node_high_bit") == 0 || strcmp(key, "quorum.provider") == 0
	    || strcmp(key, "quorum.auto_tie_breaker_node") == 0;
}

bool
config_change_is_common(const char *key)
{
	char section[CONFIG_PATH_MAX], word[CONFIG_NAME_MAX + 3];
	const char *name = section_split(key, section);
	const struct config_key *row = config_key_find(section, name);

	if (begins(key, "quorum.device."))
		return !begins(key, "quorum.device.heuristics.");
	if (row == NULL || row->effect == CONFIG_IGNORED
	    || (!begins(key, "totem.") && !begins(key, "nodelist.") && !begins(key, "quorum.")))
		return false;
	(void) snprintf(word, sizeof word, " %s ", name);
	for (size_t i = 0; i < config_own_count; i++) {
		if (strcmp(config_own[i].section, section) == 0
		    && strstr(config_own[i].keys, word) != NULL)
			return false;
	}
	return true;
}

void
config_change_take(struct config *config, const struct config *next)
{
	for (size_t i = 0; i < config_key_count; i++) {
		const struct config_key *row = &config_keys[i];

		if (!row->runtime || row->effect != CONFIG_USED || row->scope != CONFIG_SCOPE_ROOT
		    || config_type_is_text(row->type))
			continue;
		memcpy((char *) config + row->offset, (const char *) next + row->offset,
		    sizeof(uint64_t));
	}
	for (size_t i = 0; i < CONFIG_LINKS_MAX; i++)
		config->link[i].priority = next->link[i].priority;
	config->device_late_ns = next->device_late_ns;
	config->survived_ms = next->survived_ms;
	config->log = next->log;
	memcpy(config->subsys, next->subsys, sizeof config->subsys);
	config->subsys_count = next->subsys_count;
}

void
config_change_users(struct config *config, const struct config *next)
{
	memcpy(config->uids, next->uids, sizeof config->uids);
	memcpy(config->uid_rights, next->uid_rights, sizeof config->uid_rights);
	config->uid_count = next->uid_count;
	memcpy(config->gids, next->gids, sizeof config->gids);
	memcpy(config->gid_rights, next->gid_rights, sizeof config->gid_rights);
	config->gid_count = next->gid_count;
}

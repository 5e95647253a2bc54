/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/engine/engine.h>
#include <corosync/util/text.h>

#include "exec/engines/cfg/cfg_list.h"

bool
cfg_list_next(const char **list, struct cfg_line *line)
{
	const char *at = *list;
	const size_t len = strcspn(at, "\n"), name_len = strcspn(at, " \n");
	char *rest;

	if (len == 0)
		return false;
	*list = at + len + (at[len] == '\n');
	*line = (struct cfg_line) { .value = name_len < len ? at + name_len + 1 : "", .key = "" };
	line->value_len = (int) strcspn(line->value, "\n");
	memcpy(line->name, at, name_len < sizeof line->name ? name_len : sizeof line->name - 1);
	if (strncmp(line->name, CFG_LIST_NODE, strlen(CFG_LIST_NODE)) == 0) {
		line->node_id = (uint32_t) strtoul(line->name + strlen(CFG_LIST_NODE), &rest, 10);
		line->key = rest + (*rest == '.');
		line->is_address = line->node_id != 0 && strncmp(line->key, "ring", 4) == 0;
	}
	return true;
}

const char *
cfg_list_value(const char *list, const char *name)
{
	struct cfg_line line;

	while (cfg_list_next(&list, &line))
		if (strcmp(line.name, name) == 0)
			return line.value;
	return "";
}

const char *
cfg_list_node_value(const char *list, const char *prefix, uint32_t node_id, const char *key)
{
	char name[64];

	(void) snprintf(name, sizeof name, "%s%" PRIu32 ".%s", prefix, node_id, key);
	return cfg_list_value(list, name);
}

bool
cfg_list_values_equal(const char *a, const char *b)
{
	size_t len = strcspn(a, "\n");

	return len == strcspn(b, "\n") && memcmp(a, b, len) == 0;
}

uint64_t
cfg_list_version(const char *list)
{
	return strtoull(cfg_list_value(list, "totem.config_version"), nullptr, 10);
}

bool
cfg_list_lacks_node(const char *list, uint32_t node_id)
{
	struct cfg_line line;
	bool has_nodes = false;

	while (cfg_list_next(&list, &line)) {
		if (line.node_id == node_id)
			return false;
		has_nodes |= line.node_id != 0;
	}
	return has_nodes;
}

char *
cfg_list_addresses(const char *head, const char *list, uint32_t node_id, const char *prefix)
{
	struct cfg_line line;
	char *text;
	size_t len;
	FILE *to = open_memstream(&text, &len);

	if (to == nullptr)
		return nullptr;
	(void) fprintf(to, "%s\n", head);
	while (cfg_list_next(&list, &line))
		if (line.is_address && (node_id == 0 || line.node_id == node_id))
			(void) fprintf(to, "%s%" PRIu32 ".%s %.*s\n", prefix, line.node_id,
			    line.key, line.value_len, line.value);
	if (fclose(to) == 0)
		return text;
	free(text);
	return nullptr;
}

char *
cfg_list_ask(const char *list, const char *used, bool is_forced)
{
	char *text = cfg_list_addresses(list, used, 0, CFG_LIST_WAS), *forced;

	if (text == nullptr || !is_forced)
		return text;
	if (asprintf(&forced, "%s" CFG_LIST_FORCED, text) < 0)
		forced = nullptr;
	free(text);
	return forced;
}

void
cfg_list_key_only(const char *list, char out[CFG_TEXT_MAX])
{
	const char *print = cfg_list_value(list, CS_LIST_KEY_PRINT);
	struct text text = text_begin(out, CFG_TEXT_MAX);

	text_add(&text, CFG_LIST_KEY_ONLY " 1\n");
	if (print[0] != '\0')
		text_add(&text, CS_LIST_KEY_PRINT " %.*s\n", (int) strcspn(print, "\n"), print);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What must be equal on all nodes, as a list that nodes can compare.  Nodes are named by their ids,
 * since the order of the node list does not matter.  A value that equals the default is left out.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/daemon/reload_internal.h"

#define NODE_PREFIX	"nodelist.node."

void
reload_value_text(const struct cs_value *value, char *text, size_t size)
{
	uint64_t number = 0;

	if (value->type == CS_VALUE_STRING) {
		(void) snprintf(text, size, "%s", (const char *) value->data);
		return;
	}
	if (value->type == CS_VALUE_UINT8)
		number = *(const uint8_t *) value->data;
	else if (value->type == CS_VALUE_UINT16)
		number = *(const uint16_t *) value->data;
	else if (value->len == sizeof(uint32_t))
		number = *(const uint32_t *) value->data;
	else if (value->len == sizeof number)
		memcpy(&number, value->data, sizeof number);
	(void) snprintf(text, size, "%" PRIu64, number);
}

/* The first name of a choice: "udpu" of "udpu|knet udp". */
static void
choice_text(const char *choices, uint64_t number, char *text, size_t size)
{
	for (; number > 0; number--)
		choices += strcspn(choices, " ") + 1;
	(void) snprintf(text, size, "%.*s", (int) strcspn(choices, " |"), choices);
}

static bool
is_inherited_port(const struct config *config, const struct config_key *row)
{
	return config->inherited_port != 0 && strcmp(row->key, "mcastport") == 0;
}

/* The value as all nodes write it.  False: it equals the default. */
static bool
value_make(const struct config *config, const char *key, const struct cs_value *value,
    char *text, size_t size)
{
	const struct config_key *row = config_change_row(key);
	const void *base = config;
	uint64_t number;

	reload_value_text(value, text, size);
	if (value->type == CS_VALUE_UINT8 && strcmp(text, "0") == 0)
		return false;
	if (row == nullptr || row->effect != CONFIG_USED || config_type_is_text(row->type)
	    || (row->scope != CONFIG_SCOPE_ROOT && row->scope != CONFIG_SCOPE_LINK))
		return true;
	if (row->scope == CONFIG_SCOPE_LINK)
		base = &config->link[config_change_link(key)];
	number = config_key_number(row, base);
	if (base == &config->link[0] && is_inherited_port(config, row))
		number = config->inherited_port;
	if (row->type == CONFIG_CHOICE)
		choice_text(row->choices, number, text, size);
	else
		(void) snprintf(text, size, "%" PRIu64, number);
	return number != row->initial;
}

/* "nodelist.node.0.name" becomes "nodelist.node:7.name" for node 7. */
static void
name_make(const struct config *config, const char *key, char *name, size_t size)
{
	unsigned long position;
	char *rest;

	(void) snprintf(name, size, "%s", key);
	if (strncmp(key, NODE_PREFIX, strlen(NODE_PREFIX)) != 0)
		return;
	position = strtoul(key + strlen(NODE_PREFIX), &rest, 10);
	for (size_t i = 0; i < config->node_count; i++)
		if (!config->nodes[i].member && config->nodes[i].position == position)
			(void) snprintf(name, size, "nodelist.node:%" PRIu64 "%s",
			    config->nodes[i].node_id, rest);
}

static char *
list_print(struct kv *list)
{
	struct cs_value value;
	const char *key = "";
	size_t len = 0;
	char *text;
	FILE *to = open_memstream(&text, &len);

	if (to == nullptr)
		return nullptr;
	while (kv_next(list, "", key, &key, &value) == 0)
		(void) fprintf(to, "%s %s\n", key, (const char *) value.data);
	if (fclose(to) == 0)
		return text;
	free(text);
	return nullptr;
}

char *
reload_list_make(const struct config *config, struct kv *keys, const char *print)
{
	char name[CS_STORE_KEY_MAX * 2], text[CONFIG_LINE_MAX + 1], *list;
	struct kv *sorted = kv_new(KV_CLIENT_BYTES_MAX);
	int r = sorted == nullptr ? -ENOMEM : 0;
	struct cs_value value;
	const char *key = "";

	if (r == 0 && print[0] != '\0')
		r = kv_set_text(sorted, CS_LIST_KEY_PRINT, print);
	while (r != -ENOMEM && kv_next(keys, "", key, &key, &value) == 0) {
		if (!config_change_is_common(key)
		    || !value_make(config, key, &value, text, sizeof text))
			continue;
		name_make(config, key, name, sizeof name);
		r = kv_set_text(sorted, name, text);
	}
	list = r == -ENOMEM ? nullptr : list_print(sorted);
	(void) kv_free(sorted);
	return list;
}

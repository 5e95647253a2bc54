/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Behind NAT a node's file has its private address, and the other files have the public one.  So
 * two lists may differ in the addresses of the two nodes that have made them.  Such a difference is
 * a mistake all the same
 *
 *	- if both addresses are in one network, or
 *	- in a reload, if the two nodes agree on that address now.
 *
 * For the second rule the list in ASK is followed by an empty line, where nodes of 0.1.0 end,
 * and by the addresses in use, as lines "was:ID.ringN_addr ADDRESS".
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/engines/cfg/cfg_engine.h"

#define NODE_PREFIX	"nodelist.node:"
#define WAS_PREFIX	"was:"
#define NAME_BYTES	48u

static const char *
line_next(const char *line)
{
	line += strcspn(line, "\n");
	return line + (*line == '\n');
}

/* The node whose address the line has, and the line's name.  0: it has something else. */
static uint32_t
address_node(const char *line, char name[NAME_BYTES])
{
	char *rest;
	uint32_t node_id;

	(void) snprintf(name, NAME_BYTES, "%.*s", (int) strcspn(line, " \n"), line);
	if (strncmp(name, NODE_PREFIX, strlen(NODE_PREFIX)) != 0)
		return 0;
	node_id = (uint32_t) strtoul(name + strlen(NODE_PREFIX), &rest, 10);
	return strncmp(rest, ".ring", 5) == 0 ? node_id : 0;
}

static char *
text_end(FILE *to, char **text)
{
	if (fclose(to) == 0)
		return *text;
	free(*text);
	return NULL;
}

/* `head`, a new line, and the addresses of one node or of all (0) with another prefix. */
static char *
addresses_append(const char *head, const char *list, uint32_t node_id, const char *prefix)
{
	char name[NAME_BYTES], *text;
	size_t len;
	FILE *to = open_memstream(&text, &len);

	if (to == NULL)
		return NULL;
	(void) fprintf(to, "%s\n", head);
	for (; *list != '\0'; list = line_next(list)) {
		const uint32_t owner = address_node(list, name);

		if (owner != 0 && (node_id == 0 || owner == node_id))
			(void) fprintf(to, "%s%.*s\n", prefix,
			    (int) (strcspn(list, "\n") - strlen(NODE_PREFIX)),
			    list + strlen(NODE_PREFIX));
	}
	return text_end(to, &text);
}

char *
cfg_nat_ask(const struct cfg *cfg, const char *list)
{
	return addresses_append(list, cfg->ops->config_common(cfg->host), 0, WAS_PREFIX);
}

char *
cfg_nat_view(const char *head, const char *list, uint32_t node_id)
{
	return addresses_append(head, list, node_id, NODE_PREFIX);
}

/* Are they numeric, and equal but for their last parts? */
static bool
is_one_network(const char *a, const char *b)
{
	size_t len = strcspn(a, "\n");

	if (memchr(a, ':', len) == NULL && strspn(a, "0123456789.") != len)
		return false;
	while (len > 0 && a[len - 1] != '.' && a[len - 1] != ':')
		len--;
	return strncmp(a, b, len) == 0;
}

/* Is the link new for both nodes, or do they have different addresses for it already? */
static bool
may_differ(const struct cfg *cfg, const char *ask, const char *name)
{
	const char *ours = cfg_list_value(cfg->ops->config_common(cfg->host), name);
	const char *was = strstr(ask, "\n\n"), *theirs;
	char was_name[NAME_BYTES];

	(void) snprintf(was_name, sizeof was_name, WAS_PREFIX "%s", name + strlen(NODE_PREFIX));
	theirs = was == NULL ? "" : cfg_list_value(was + 2, was_name);
	return ours[0] == '\0' || theirs[0] == '\0' ? ours[0] == theirs[0]
	    : !cfg_list_values_equal(ours, theirs);
}

char *
cfg_nat_align(const struct cfg *cfg, const char *ours, const char *theirs, uint32_t their_id,
    bool in_reload)
{
	char name[NAME_BYTES], *text;
	size_t len;
	FILE *to = open_memstream(&text, &len);

	if (to == NULL)
		return NULL;
	for (const char *at = theirs; *at != '\0' && *at != '\n'; at = line_next(at)) {
		const uint32_t owner = address_node(at, name);
		const char *value = owner != 0 && (owner == their_id
		    || owner == cfg->ops->node_id(cfg->host)) ? cfg_list_value(ours, name) : "";

		if (value[0] != '\0' && !is_one_network(value, cfg_list_value(at, name))
		    && (!in_reload || may_differ(cfg, theirs, name)))
			(void) fprintf(to, "%s %.*s\n", name, (int) strcspn(value, "\n"), value);
		else
			(void) fprintf(to, "%.*s\n", (int) strcspn(at, "\n"), at);
	}
	return text_end(to, &text);
}

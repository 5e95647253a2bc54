/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/hash.h"
#include "exec/engines/cfg/cfg_list.h"

#define NODE_PREFIX	"nodelist.node:"
#define VALUE_MAX	100		/* bytes of a value in the text */
#define ROOM_MIN	(CFG_TEXT_MAX - 400u)	/* begin no other difference behind that */

struct line {
	const char *name, *value;
	int name_len, value_len;
	const char *next;		/* line */
};

/* False: the list has ended. */
static bool
line_read(const char *at, struct line *line)
{
	size_t len = strcspn(at, "\n"), name_len = strcspn(at, " \n");

	if (len == 0)
		return false;
	*line = (struct line) { .name = at, .name_len = (int) name_len, .value = "",
	    .next = at + len };
	if (*line->next == '\n')
		line->next++;
	if (name_len < len) {
		line->value = at + name_len + 1;
		line->value_len = (int) (len - name_len - 1);
	}
	return true;
}

static int
name_compare(const struct line *a, const struct line *b)
{
	int len = a->name_len < b->name_len ? a->name_len : b->name_len;
	int order = memcmp(a->name, b->name, (size_t) len);

	return order != 0 ? order : a->name_len - b->name_len;
}

/* "nodelist.node:3.ring0_addr" is "ring0_addr of node 3". */
static int
name_print(const struct line *line, char *text, size_t size)
{
	size_t prefix_len = strlen(NODE_PREFIX), id_len;
	const char *id = line->name + prefix_len;

	if (strncmp(line->name, NODE_PREFIX, prefix_len) != 0)
		return snprintf(text, size, "%.*s", line->name_len, line->name);
	id_len = strcspn(id, ". \n");
	return snprintf(text, size, "%.*s of node %.*s",
	    line->name_len - (int) (prefix_len + id_len) - 1, id + id_len + 1, (int) id_len, id);
}

static int
value_print(const struct line *line, const char *otherwise, char *text, size_t size)
{
	if (line == NULL)
		return snprintf(text, size, "%s", otherwise);
	return snprintf(text, size, "%.*s", line->value_len < VALUE_MAX ? line->value_len
	    : VALUE_MAX, line->value);
}

/* One of the lines may be NULL. */
static void
difference_add(const struct line *ours, const struct line *theirs, uint32_t their_id,
    char text[CFG_TEXT_MAX])
{
	char name[300], value[2][VALUE_MAX + 1];
	size_t len = strlen(text);

	(void) name_print(ours != NULL ? ours : theirs, name, sizeof name);
	(void) value_print(ours, "not set", value[0], sizeof value[0]);
	(void) value_print(theirs, "not set", value[1], sizeof value[1]);
	(void) snprintf(text + len, CFG_TEXT_MAX - len, "%s%s is %s, but %s on node %" PRIu32,
	    len > 0 ? "; " : "", name, value[0], value[1], their_id);
}

bool
cfg_list_differs(const char *ours, const char *theirs, uint32_t their_id,
    char text[CFG_TEXT_MAX])
{
	return cfg_list_differs_beside(NULL, ours, theirs, their_id, text);
}

bool
cfg_list_differs_beside(const char *name, const char *ours, const char *theirs, uint32_t their_id,
    char text[CFG_TEXT_MAX])
{
	const struct line exempt = { .name = name,
	    .name_len = name == NULL ? 0 : (int) strlen(name) };
	unsigned int more = 0;
	struct line a, b;

	text[0] = '\0';
	for (;;) {
		bool has_a = line_read(ours, &a), has_b = line_read(theirs, &b);
		int order = !has_a ? 1 : !has_b ? -1 : name_compare(&a, &b);

		if (!has_a && !has_b)
			break;
		if (order <= 0)
			ours = a.next;
		if (order >= 0)
			theirs = b.next;
		if (order == 0 && a.value_len == b.value_len
		    && memcmp(a.value, b.value, (size_t) a.value_len) == 0)
			continue;
		if (name != NULL && name_compare(order <= 0 ? &a : &b, &exempt) == 0)
			continue;
		if (strlen(text) > ROOM_MIN)
			more++;
		else
			difference_add(order <= 0 ? &a : NULL, order >= 0 ? &b : NULL, their_id,
			    text);
	}
	if (more > 0)
		(void) snprintf(text + strlen(text), CFG_TEXT_MAX - strlen(text),
		    "; and %u more", more);
	return text[0] != '\0';
}

bool
cfg_list_lacks_node(const char *list, uint32_t node_id)
{
	char own[40];
	struct line line;
	bool has_nodes = false;

	(void) snprintf(own, sizeof own, NODE_PREFIX "%" PRIu32 ".", node_id);
	for (; line_read(list, &line); list = line.next) {
		if (strncmp(line.name, own, strlen(own)) == 0)
			return false;
		has_nodes |= strncmp(line.name, NODE_PREFIX, strlen(NODE_PREFIX)) == 0;
	}
	return has_nodes;
}

uint64_t
cfg_list_hash(const char *list)
{
	return hash_text(list);
}

const char *
cfg_list_value(const char *list, const char *name)
{
	const struct line wanted = { .name = name, .name_len = (int) strlen(name) };
	struct line line;

	for (; line_read(list, &line); list = line.next)
		if (name_compare(&line, &wanted) == 0)
			return line.value;
	return "";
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
	return strtoull(cfg_list_value(list, "totem.config_version"), NULL, 10);
}

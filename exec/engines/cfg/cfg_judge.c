/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Compares the lists of two nodes.  Pure.
 *
 * Behind NAT a node's file has its private address, and the other files have the public one.  So
 * two lists may differ in the addresses of the two nodes that have made them.  Such a difference is
 * a mistake all the same
 *
 *	- if both addresses are in one network, or
 *	- in a reload, if the two nodes agree on that address now.
 *
 * For the second rule the list in ASK is followed by an empty line and by the addresses in use,
 * as lines "was:ID.ringN_addr ADDRESS".
 */
#include <inttypes.h>
#include <string.h>

#include <corosync/engine/engine.h>
#include <corosync/util/text.h>

#include "exec/engines/cfg/cfg_list.h"

#define VALUE_MAX	100		/* bytes of a value in the text */
#define ROOM_MIN	(CFG_TEXT_MAX - 400u)	/* begin no other difference behind that */

/* Are they numeric, and equal but for their last parts? */
static bool
is_one_network(const char *a, const char *b)
{
	size_t len = strcspn(a, "\n");

	if (memchr(a, ':', len) == nullptr && strspn(a, "0123456789.") != len)
		return false;
	while (len > 0 && a[len - 1] != '.' && a[len - 1] != ':')
		len--;
	return strncmp(a, b, len) == 0;
}

static bool
nat_explains(const struct cfg_pair *pair, const struct cfg_line *line, const char *their_value)
{
	const char *was, *ours, *theirs;

	if (!line->is_address || is_one_network(line->value, their_value)
	    || (line->node_id != pair->hidden[0] && line->node_id != pair->hidden[1]))
		return false;
	if (pair->used == nullptr)
		return true;
	/* The link must be new for both nodes, or they have different addresses for it already. */
	was = strstr(pair->theirs, "\n\n");
	ours = cfg_list_value(pair->used, line->name);
	theirs = cfg_list_node_value(was == nullptr ? "" : was + 2, CFG_LIST_WAS, line->node_id,
	    line->key);
	return ours[0] == '\0' || theirs[0] == '\0' ? ours[0] == theirs[0]
	    : !cfg_list_values_equal(ours, theirs);
}

static void
value_add(struct text *text, const char *before, bool is_set, const struct cfg_line *line)
{
	text_add(text, "%s%.*s", before, is_set && line->value_len < VALUE_MAX ? line->value_len
	    : VALUE_MAX, is_set ? line->value : "not set");
}

bool
cfg_judge_differs(const struct cfg_pair *pair, char why[CFG_TEXT_MAX])
{
	struct text text = text_begin(why, CFG_TEXT_MAX);
	const char *ours = pair->ours, *theirs = pair->theirs;
	struct cfg_line a, b;
	bool has_a = cfg_list_next(&ours, &a), has_b = cfg_list_next(&theirs, &b);
	unsigned int more = 0;

	while (has_a || has_b) {
		const int order = !has_a ? 1 : !has_b ? -1 : strcmp(a.name, b.name);
		const struct cfg_line *line = order <= 0 ? &a : &b;
		const bool fits = (pair->exempt != nullptr && strcmp(line->name, pair->exempt) == 0)
		    || (order == 0 && (cfg_list_values_equal(a.value, b.value)
		    || nat_explains(pair, &a, b.value)));

		if (!fits && text.len > ROOM_MIN) {
			more++;
		} else if (!fits) {
			text_add(&text, "%s%s", text.len > 0 ? "; " : "",
			    line->node_id != 0 ? line->key : line->name);
			if (line->node_id != 0)
				text_add(&text, " of node %" PRIu32, line->node_id);
			value_add(&text, " is ", order <= 0, &a);
			value_add(&text, ", but ", order >= 0, &b);
			text_add(&text, " on node %" PRIu32, pair->their_id);
		}
		if (order <= 0)
			has_a = cfg_list_next(&ours, &a);
		if (order >= 0)
			has_b = cfg_list_next(&theirs, &b);
	}
	if (more > 0)
		text_add(&text, "; and %u more", more);
	return text.len > 0;
}

int
cfg_judge_age(const struct cfg_pair *pair)
{
	const char *ours = pair->ours, *theirs = pair->theirs;
	const uint64_t their_version = cfg_list_version(theirs);
	const uint64_t our_version = ours == nullptr ? their_version : cfg_list_version(ours);
	const char *their_key = cfg_list_value(theirs, CS_LIST_KEY_PRINT);
	const char *our_key = ours == nullptr ? "" : cfg_list_value(ours, CS_LIST_KEY_PRINT);

	if (our_version != their_version)
		return our_version < their_version ? -1 : 1;
	if (!cfg_list_values_equal(our_key, their_key))
		return their_key[0] != '\0' ? -1 : 1;
	return their_version > cfg_list_version(pair->used) ? -1 : 0;
}

/* Appends a hint to `why` if the other node still has the file that it has loaded.  Some tools
 * update and reload one host at a time, so the reload fails until all hosts have the file. */
void
cfg_judge_explain(const struct cfg_pair *pair, uint32_t own_id, char why[CFG_TEXT_MAX])
{
	const struct cfg_pair own = { .ours = pair->ours, .theirs = pair->used };
	char edits[CFG_TEXT_MAX];
	const bool is_unedited = pair->ours != nullptr && !cfg_judge_differs(&own, edits);
	struct text text = text_resume(why, CFG_TEXT_MAX);

	if (is_unedited && cfg_judge_age(pair) <= 0)
		text_add(&text, ". Node %" PRIu32 " still has the file that it has loaded; the "
		    "reload works once all nodes have the new one", own_id);
}

bool
cfg_judge_new_id(const char *used, const char *next, uint32_t own_id, char why[CFG_TEXT_MAX])
{
	const char *port = cfg_list_node_value(used, CFG_LIST_NODE, own_id, "port"), *own;
	struct cfg_line line;

	if (!cfg_list_lacks_node(next, own_id))
		return false;
	for (const char *at = next; cfg_list_next(&at, &line);) {
		if (!line.is_address && strcmp(line.key, "name") != 0)
			continue;
		own = cfg_list_node_value(used, CFG_LIST_NODE, own_id, line.key);
		if (own[0] == '\0' || !cfg_list_values_equal(own, line.value))
			continue;
		if (line.is_address && !cfg_list_values_equal(port,
		    cfg_list_node_value(next, CFG_LIST_NODE, line.node_id, "port")))
			continue;
		(void) snprintf(why, CFG_TEXT_MAX, "the id of this node cannot change to "
		    "%" PRIu32 " while its daemon runs; stop corosync there first", line.node_id);
		return true;
	}
	return false;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads and compares the settings of nodes.  A list has lines "name value", sorted by their names,
 * as config_common() in <corosync/engine/engine.h> returns it.  An empty line ends it.  Pure.
 */
#ifndef EXEC_ENGINES_CFG_LIST_H
#define EXEC_ENGINES_CFG_LIST_H
#include <stddef.h>
#include <stdint.h>

#define CFG_TEXT_MAX	900u		/* bytes of a difference or refusal, with zero byte */
#define CFG_LIST_NODE	"nodelist.node:"	/* and the id, a dot and the key */
#define CFG_LIST_WAS	"was:"		/* the same for an address in use, behind the list of ASK */
#define CFG_LIST_FORCED	"\nforced 1\n"	/* the last line of an ASK that skips the probes */
#define CFG_LIST_KEY_ONLY "key_only"	/* the name of a line in an ASK for the key alone */

struct cfg_line {
	char name[300];
	const char *value;		/* it ends with the line */
	int value_len;
	uint32_t node_id;		/* 0: it is no setting of a node */
	const char *key;		/* in the name, behind that id */
	bool is_address;
};

/* Two lists, and what may explain a difference. */
struct cfg_pair {
	const char *ours, *theirs;
	uint32_t their_id;
	uint32_t hidden[2];		/* nodes that may be behind NAT; or 0 */
	const char *used;		/* in a reload, our list in use; or NULL */
	const char *exempt;		/* the name of a line that may differ; or NULL */
};

/* cfg_list.c: reads a line and moves on.  False: the list has ended. */
bool cfg_list_next(const char **list, struct cfg_line *line);
/* The value of the line with that name, which ends with the line.  "": there is none. */
const char *cfg_list_value(const char *list, const char *name);
const char *cfg_list_node_value(const char *list, const char *prefix, uint32_t node_id,
    const char *key);
bool cfg_list_values_equal(const char *a, const char *b);
uint64_t cfg_list_version(const char *list);	/* its config_version */
/* Is there a node list without this node? */
bool cfg_list_lacks_node(const char *list, uint32_t node_id);
/* `head`, a new line, and the addresses of one node or of all (0) with that prefix.  The caller
 * frees it.  NULL: there is no memory. */
char *cfg_list_addresses(const char *head, const char *list, uint32_t node_id, const char *prefix);
/* The text of ASK, in the same way. */
char *cfg_list_ask(const char *list, const char *used, bool is_forced);
/* Writes the list for an ASK that concerns only the new key of `list`. */
void cfg_list_key_only(const char *list, char out[CFG_TEXT_MAX]);

/* cfg_judge.c: writes how our list differs from theirs.  False: it does not. */
bool cfg_judge_differs(const struct cfg_pair *pair, char why[CFG_TEXT_MAX]);
/* The lists differ.  `ours` is NULL if the file cannot be used, perhaps because it is half written.
 * Returns a negative number if our file may be late, and a positive one for theirs. */
int cfg_judge_age(const struct cfg_pair *pair);
/* Adds to the difference `why` that our file is still the loaded one, if that is the cause. */
void cfg_judge_explain(const struct cfg_pair *pair, uint32_t own_id, char why[CFG_TEXT_MAX]);
/* Does the next list lack this node, but have its name, or its address and port, under another id?
 * The others would go on without it, and its daemon would end. */
bool cfg_judge_new_id(const char *used, const char *next, uint32_t own_id, char why[CFG_TEXT_MAX]);
#endif

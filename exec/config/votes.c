/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Names the settings of the section quorum that have no effect, or with which there is never
 * quorum.  exec/base/votes.c decides what is in effect.  The daemon starts with such settings.
 * Only missing votes, and settings that a witness cannot work with, are errors.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/votes.h"
#include "exec/base/witness_path.h"
#include "exec/config/config.h"
#include "exec/config/keys.h"
#include "exec/config/schema.h"

#define NODE_PREFIX	"nodelist.node."

struct votes {
	const struct config *config;
	const char *file;
	struct config_reports *reports;
	struct vq_keys keys;
	struct vq_settings settings;
	bool device_begun;		/* the section quorum.device has a key */
	const char *path_fault;		/* of the witness; or NULL */
};

/* A node whose id is made from a name gets one that stands for it. */
static void
node_take(struct vq_keys *keys, const struct config_item *item)
{
	const struct vq_number number = { item->width != CONFIG_STRING, (uint32_t) item->number };
	char *name;
	unsigned long at = strtoul(item->key + strlen(NODE_PREFIX), &name, 10);

	if (at >= VQ_NODES_MAX)
		return;
	for (; keys->node_count <= at; keys->node_count++)
		keys->node[keys->node_count].node_id = UINT32_MAX - (uint32_t) keys->node_count;
	if (strcmp(name, ".quorum_votes") == 0)
		keys->node[at].votes = number;
	if (strcmp(name, ".nodeid") == 0 && number.value != 0)
		keys->node[at].node_id = number.value;
}

static int
on_item(void *host, const struct config_item *item)
{
	struct votes *votes = host;
	struct vq_keys *keys = &votes->keys;

	for (size_t i = 0; i < VQ_KEY_COUNT; i++) {
		if (strcmp(item->key, vq_key_names[i]) == 0)
			keys->number[i] = (struct vq_number) { item->width != CONFIG_STRING,
			    (uint32_t) item->number };
	}
	if (strcmp(item->key, VQ_KEY_TIE_NODES) == 0)
		(void) snprintf(keys->tie_nodes, sizeof keys->tie_nodes, "%s", item->text);
	if (strcmp(item->key, VQ_KEY_WITNESS_ID) == 0)
		(void) snprintf(keys->witness_id, sizeof keys->witness_id, "%s", item->text);
	if (strcmp(item->key, VQ_KEY_WITNESS) == 0) {
		keys->has_witness = true;
		votes->path_fault = witness_path_fault(item->text);
	}
	keys->has_device |= strcmp(item->key, VQ_KEY_DEVICE_MODEL) == 0;
	votes->device_begun |= strncmp(item->key, "quorum.device.", 14) == 0;
	if (strncmp(item->key, NODE_PREFIX, strlen(NODE_PREFIX)) == 0)
		node_take(keys, item);
	return 0;
}

static bool
keys_read(struct votes *votes, const char *text, size_t len)
{
	if (strcmp(votes->config->quorum_provider, CONFIG_VOTEQUORUM) != 0)
		return false;
	(void) config_items(votes->config, text, len, on_item, votes);
	return true;
}

bool
config_vote_keys(const struct config *config, const char *text, size_t len,
    struct vq_keys *ret_keys)
{
	struct votes votes = { .config = config };
	const bool has_keys = keys_read(&votes, text, len);

	*ret_keys = votes.keys;
	return has_keys;
}

static bool
is_on(const struct votes *votes, enum vq_key key)
{
	return votes->keys.number[key].is_set && votes->keys.number[key].value != 0;
}

static void
report(const struct votes *votes, enum config_report_kind kind, const char *key, const char *what)
{
	config_report(votes->reports, kind, votes->file,
	    config_key_line(votes->config, "quorum", key + strlen("quorum.")), "%s %s", key, what);
}

static void
warn(const struct votes *votes, const char *key, const char *what)
{
	report(votes, CONFIG_WARNING, key, what);
}

static void
witness_fault_report(const struct votes *votes)
{
	switch (votes->settings.witness_fault) {
	case VQ_WITNESS_FINE:
		break;
	case VQ_WITNESS_BAD_ID:
		if (votes->keys.has_witness)
			report(votes, CONFIG_ERROR, VQ_KEY_WITNESS, "needs a witness_id of 16 "
			    "hexadecimal digits; \"corosync-setup witness PATH\" sets both keys");
		else
			report(votes, CONFIG_ERROR, VQ_KEY_WITNESS_ID, "needs a path in the key "
			    "witness; \"corosync-setup witness PATH\" sets both keys");
		break;
	case VQ_WITNESS_OTHER_NODES:
		if (config_ids_complete(votes->config))
			warn(votes, VQ_KEY_WITNESS, "has no effect, because it was made for other "
			    "nodes; \"corosync-setup witness PATH\" makes a new one");
		break;
	case VQ_WITNESS_COUNT:
		report(votes, CONFIG_ERROR, VQ_KEY_WITNESS, "needs an even number of nodes in the "
		    "node list, up to 16");
		break;
	case VQ_WITNESS_VOTES:
		report(votes, CONFIG_ERROR, VQ_KEY_WITNESS, "needs one vote for each node, and "
		    "expected_votes may only be their sum");
		break;
	case VQ_WITNESS_SETTING:
		report(votes, CONFIG_ERROR, VQ_KEY_WITNESS, votes->keys.has_device
		    ? "cannot be used with a quorum device" : is_on(votes, VQ_KEY_LAST_MAN)
		    ? "cannot be used with last_man_standing"
		    : "cannot be used with allow_downscale");
		break;
	}
}

static void
witness_check(const struct votes *votes)
{
	const struct vq_settings *s = &votes->settings;

	if (votes->path_fault != nullptr)
		report(votes, CONFIG_ERROR, VQ_KEY_WITNESS, votes->path_fault);
	witness_fault_report(votes);
	if (s->witness.id != 0 && vq_voter_find(&s->nodes, s->witness_preferred) == nullptr)
		warn(votes, vq_key_names[VQ_KEY_WITNESS_PREFERRED], "names no node of the node "
		    "list, so neither half of a split cluster is preferred, and each waits longer "
		    "before it claims the witness");
	for (size_t key = VQ_KEY_WITNESS_PREFERRED; key <= VQ_KEY_WITNESS_TIMEOUT; key++) {
		if (!votes->keys.has_witness && votes->keys.number[key].is_set)
			report(votes, CONFIG_NOTE, vq_key_names[key], "has no effect without a "
			    "witness");
	}
}

static void
device_check(const struct votes *votes)
{
	const struct vq_settings *s = &votes->settings;

	if (!votes->keys.has_device && votes->device_begun)
		config_report(votes->reports, CONFIG_WARNING, votes->file,
		    votes->config->quorum_line, "quorum.device has no effect without a model, such "
		    "as model: net");
	else if (s->excludes_device != VQ_KEY_COUNT)
		warn(votes, vq_key_names[s->excludes_device], "cannot be combined with a quorum "
		    "device, so the device is not used");
	else if (votes->keys.has_device && s->file.device_votes == 0)
		config_report(votes->reports, CONFIG_NOTE, votes->file, votes->config->quorum_line,
		    "quorum.device.votes is 0, so the quorum device is not used");
}

static void
tie_nodes_check(const struct votes *votes)
{
	const struct vq_settings *s = &votes->settings;
	const char *rest = votes->keys.tie_nodes + s->tie_end;
	char what[160];

	if (s->tie == VQ_TIE_NONE && s->witness.id == 0 && votes->keys.tie_nodes[0] != '\0')
		warn(votes, VQ_KEY_TIE_NODES, "has no effect without auto_tie_breaker: 1");
	for (size_t i = 0; i < s->tie_count; i++) {
		if (s->nodes.count == 0 || !config_ids_complete(votes->config)
		    || vq_voter_find(&s->nodes, s->tie_list[i]) != nullptr)
			continue;
		(void) snprintf(what, sizeof what, "names node %" PRIu32 ", which is not in the "
		    "node list", s->tie_list[i]);
		warn(votes, VQ_KEY_TIE_NODES, what);
	}
	if (*rest == '\0')
		return;
	(void) snprintf(what, sizeof what, "'%.64s' is not a node id; allowed: lowest, highest, or "
	    "node ids separated by spaces", rest);
	warn(votes, VQ_KEY_TIE_NODES, what);
}

static void
two_node_check(const struct votes *votes)
{
	const struct vq_settings *s = &votes->settings;
	char what[160];

	/* Other tools add the key to each pair, and it counts again when the witness is gone. */
	if (!is_on(votes, VQ_KEY_TWO_NODE) || (s->file.flags & (VQ_TWO_NODE | VQ_WITNESSED)) != 0)
		return;
	(void) snprintf(what, sizeof what, "has no effect: it is for two nodes, and here %" PRIu32
	    " votes are expected", s->file.expected_votes);
	warn(votes, vq_key_names[VQ_KEY_TWO_NODE], s->file.device_votes > 0
	    ? "has no effect, because a quorum device decides when one of the two nodes is absent"
	    : s->tie != VQ_TIE_NONE
	    ? "has no effect, because auto_tie_breaker says which of the two nodes continues"
	    : what);
}

/* Do the votes of all nodes and of the device suffice? */
static void
quorum_check(const struct votes *votes)
{
	const struct vq_settings *s = &votes->settings;
	const uint32_t present = vq_votes_sum(&s->nodes) + s->file.device_votes;
	const uint32_t expected = s->file.expected_votes, needed = expected / 2 + 1;
	const char *list = s->file.device_votes > 0 ? "the node list and the quorum device give"
	    : "the node list gives";
	char what[240];

	if (present == 0) {
		config_report(votes->reports, CONFIG_WARNING, votes->file,
		    config_key_line(votes->config, "nodelist.node", "quorum_votes"),
		    "nodelist.node.quorum_votes: no node has a vote, so there is never quorum");
	} else if (present < needed && (s->file.flags & VQ_TWO_NODE) == 0
	    && (s->tie == VQ_TIE_NONE || present * 2 != expected)) {
		(void) snprintf(what, sizeof what, "is %" PRIu32 ", so quorum needs %" PRIu32
		    " votes, but %s only %" PRIu32 ": there is never quorum", expected, needed,
		    list, present);
		warn(votes, vq_key_names[VQ_KEY_EXPECTED], what);
	} else if (present < expected && s->wait_for_all) {
		(void) snprintf(what, sizeof what, "is %" PRIu32 ", but %s only %" PRIu32 ", so "
		    "wait_for_all waits forever", expected, list, present);
		warn(votes, vq_key_names[VQ_KEY_EXPECTED], what);
	}
}

/* Settings for a change that cannot come. */
static void
idle_check(const struct votes *votes)
{
	const struct vq_settings *s = &votes->settings;
	const bool downscales = is_on(votes, VQ_KEY_DOWNSCALE);
	const bool has_room = s->least_votes < vq_votes_sum(&s->nodes);
	char what[200];

	if (downscales && s->least_votes != 0 && !has_room) {
		(void) snprintf(what, sizeof what, "has no effect, because expected_votes is %"
		    PRIu32 ", and nodes that leave do not lower it further", s->least_votes);
		warn(votes, vq_key_names[VQ_KEY_DOWNSCALE], what);
	}
	if (s->tie != VQ_TIE_NONE && !s->last_man_standing && !(downscales && has_room)
	    && s->file.expected_votes % 2 != 0)
		config_report(votes->reports, CONFIG_NOTE, votes->file,
		    config_key_line(votes->config, "quorum", "auto_tie_breaker"),
		    "quorum.auto_tie_breaker has no effect: %" PRIu32 " votes are expected, and an "
		    "odd number cannot tie", s->file.expected_votes);
}

static void
numbers_check(const struct votes *votes)
{
	const struct vq_settings *s = &votes->settings;
	char what[200];

	if (s->file.count < s->nodes.count) {
		(void) snprintf(what, sizeof what, "is %" PRIu32 ", but the nodes of the list have "
		    "%" PRIu32 " votes: two partitions could have quorum at the same time",
		    s->least_votes, vq_votes_sum(&s->nodes));
		warn(votes, vq_key_names[VQ_KEY_EXPECTED], what);
	}
	two_node_check(votes);
	/* Nodes that are not in the list could only join by multicast. */
	if (s->nodes.count > 0 && votes->config->transport != CONFIG_TRANSPORT_UDP) {
		quorum_check(votes);
		idle_check(votes);
	}
	if (is_on(votes, VQ_KEY_LAST_MAN) && !s->last_man_standing)
		warn(votes, vq_key_names[VQ_KEY_LAST_MAN], "has no effect, because it needs one "
		    "vote for each node");
}

void
config_check_votes(struct config *config, const char *file, const char *text, size_t len,
    struct config_reports *reports)
{
	struct votes votes = { .config = config, .file = file, .reports = reports };

	if (!keys_read(&votes, text, len))
		return;
	if (!vq_settings_make(&votes.keys, &votes.settings)) {
		/* A node list that was refused has its own error. */
		if (reports->error_count == 0)
			config_report(reports, CONFIG_ERROR, file, config->quorum_line != 0
			    ? config->quorum_line : config->link[0].line, "quorum.expected_votes "
			    "is missing: without a node list it must give the total number of "
			    "votes; to let every partition provide service, write provider: none "
			    "in the section quorum");
		return;
	}
	if (votes.settings.file.device_votes > 0)
		config_timing_device(config, votes.settings.device_timeout_ns,
		    votes.settings.device_sync_timeout_ns);
	witness_check(&votes);
	tie_nodes_check(&votes);
	device_check(&votes);
	numbers_check(&votes);
}

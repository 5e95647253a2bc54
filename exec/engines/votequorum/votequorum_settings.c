/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads the keys about quorum from the store, and follows their changes: by a reload on all members
 * at the same place in the order, or by an administrator on this node.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <syslog.h>

#include <corosync/util/hash.h>
#include "exec/base/pmxcfs.h"
#include "exec/engines/votequorum/votequorum_engine.h"

#define RELOAD_KEY	"config.reload_in_progress"	/* 1 before the keys change, 0 afterwards */
#define CANCEL_KEY	"quorum.cancel_wait_for_all"
#define RENEW_KEY	"quorum.renew_witness"
#define NODE_PREFIX	"nodelist.node."
#define TIMES_PREFIX	"runtime.config.totem."

/* --- reading --- */

static struct vq_number
number_of(const struct cs_value *value)
{
	struct vq_number number = { value->type == CS_VALUE_UINT8 || value->type == CS_VALUE_UINT32,
	    0 };

	if (value->type == CS_VALUE_UINT8)
		number.value = *(const uint8_t *) value->data;
	else if (number.is_set)
		memcpy(&number.value, value->data, sizeof number.value);
	return number;
}

static struct vq_number
number_get(const struct vq *vq, const char *key)
{
	struct cs_value value;

	return vq->store->get(vq->host, key, &value) < 0 ? (struct vq_number) { false, 0 }
	    : number_of(&value);
}

static bool
text_get(const struct vq *vq, const char *key, char *text, size_t size)
{
	struct cs_value value;

	if (vq->store->get(vq->host, key, &value) < 0 || value.type != CS_VALUE_STRING)
		return false;
	(void) snprintf(text, size, "%s", (const char *) value.data);
	return true;
}

/* A node without a nodeid in its section is found by its name or address. */
static uint32_t
node_id_get(const struct vq *vq, size_t section)
{
	char key[64], text[256];
	struct cs_node_info info;
	uint32_t node_id;

	(void) snprintf(key, sizeof key, NODE_PREFIX "%zu.nodeid", section);
	node_id = number_get(vq, key).value;
	(void) snprintf(key, sizeof key, NODE_PREFIX "%zu.ring0_addr", section);
	if (node_id != 0 || !text_get(vq, key, text, sizeof text))
		return node_id;
	for (size_t i = 0; vq->ops->node_info(vq->host, i, &info) == 0; i++) {
		if (strcasecmp(text, info.name) == 0 || strcasecmp(text, info.address) == 0)
			return info.node_id;
	}
	return 0;
}

static void
keys_get(const struct vq *vq, struct vq_keys *keys)
{
	struct cs_value value;
	const char *first;
	char key[64];

	for (size_t i = 0; i < VQ_KEY_COUNT; i++)
		keys->number[i] = number_get(vq, vq_key_names[i]);
	(void) text_get(vq, VQ_KEY_TIE_NODES, keys->tie_nodes, sizeof keys->tie_nodes);
	keys->has_device = text_get(vq, VQ_KEY_DEVICE_MODEL, key, sizeof key);
	keys->has_witness = text_get(vq, VQ_KEY_WITNESS, key, sizeof key);
	(void) text_get(vq, VQ_KEY_WITNESS_ID, keys->witness_id, sizeof keys->witness_id);
	for (size_t at = 0; at < VQ_NODES_MAX; at = ++keys->node_count) {
		(void) snprintf(key, sizeof key, NODE_PREFIX "%zu.", at);
		if (vq->store->next(vq->host, key, "", &first, &value) < 0)
			break;
		(void) snprintf(key, sizeof key, NODE_PREFIX "%zu.quorum_votes", at);
		keys->node[at].votes = number_get(vq, key);
		keys->node[at].node_id = node_id_get(vq, at);
	}
}

/* FNV-1a of a text; 0: there is no such key. */
static uint64_t
text_hash(const struct vq *vq, const char *key)
{
	char text[256];

	return text_get(vq, key, text, sizeof text) ? hash_text(text) : 0;
}

static void
times_read(struct vq *vq)
{
	vq->silence_ns = MS_NS * number_get(vq, TIMES_PREFIX "silence_timeout").value;
	vq->heartbeat_ns = MS_NS * number_get(vq, TIMES_PREFIX "heartbeat_interval").value;
}

static int
settings_read(struct vq *vq)
{
	const struct vq_settings *settings = &vq->settings;
	const struct vq_settings before = *settings;
	const struct vq_number hidden = number_get(vq, VQ_KEY_FILE_TWO_NODE);
	struct vq_keys keys = { .node_count = 0 };
	char provider[64] = "";

	(void) text_get(vq, "quorum.provider", provider, sizeof provider);
	if (strcasecmp(provider, "corosync_votequorum") != 0)
		return -ENOTSUP;
	keys_get(vq, &keys);
	if (hidden.is_set)
		keys.number[VQ_KEY_TWO_NODE] = hidden;
	if (!vq_settings_make(&keys, &vq->settings)) {
		vq->ops->log(vq->host, LOG_ERR, "quorum: votequorum needs a node list or "
		    "expected_votes.");
		return -EINVAL;
	}
	(void) text_get(vq, VQ_KEY_WITNESS, vq->witness.path, sizeof vq->witness.path);
	vq->witness.file_has_two_node = keys.number[VQ_KEY_TWO_NODE].value != 0;
	vq->witness.hides_two_node = hidden.is_set;
	vq->disk.cluster = text_hash(vq, "totem.cluster_name");
	vq->disk.uuid = text_hash(vq, "totem.cluster_uuid");
	if (vq_reload_keeps_votes(&before, settings, vq->own_id))
		return 0;
	vq->own_votes = vq_file_votes(settings, vq->own_id);
	for (size_t i = 0; i < settings->nodes.count; i++)
		(void) vq_node_obtain(vq, settings->nodes.voter[i].node_id);
	for (size_t i = 0; i < vq->node_count; i++)
		vq->node[i].votes = vq_file_votes(settings, vq->node[i].node_id);
	return 0;
}

int
vq_settings_begin(struct vq *vq)
{
	static const char *const prefixes[] = { "quorum.", NODE_PREFIX, RELOAD_KEY,
	    CS_KEY_OUTDATED, CS_KEY_REFUSED, PMXCFS_KEY_AWAITED, TIMES_PREFIX };
	uint64_t track_id;
	int r = settings_read(vq);

	for (size_t i = 0; r == 0 && i < sizeof prefixes / sizeof prefixes[0]; i++)
		r = vq->store->track(vq->host, prefixes[i], CS_STORE_ALL_EVENTS | CS_STORE_PREFIX,
		    &track_id);
	times_read(vq);
	vq_outdated_read(vq);
	vq->ring.record.current = vq->settings.file;
	return r;
}

/* --- a reload --- */

/* All members have this file now, so it is no older than the voters. */
static void
ring_reload(struct vq *vq)
{
	const struct vq_settings *settings = &vq->settings;

	for (size_t i = 0; i < vq->node_count; i++) {
		vq->node[i].removed = vq_is_deleted(settings, vq->node[i].node_id);
		vq->node[i].expected_votes = settings->file.expected_votes;
	}
	for (size_t i = 0; i < vq->ring.count; i++) {
		const struct vq_node *node = vq_node_find(vq, vq->ring.member[i].node_id);

		if (node != nullptr)
			vq_member_reload(&vq->ring.member[i], settings, node->votes);
	}
	vq_raised_set(vq, 0);
	vq_ring_reload(&vq->ring, settings);
	vq->stale_file = 0;
}

static void
reload_end(struct vq *vq)
{
	const bool had_device = vq->settings.file.device_votes > 0;
	const uint64_t file = vq->settings.file.file;

	if (settings_read(vq) < 0)
		return;
	ring_reload(vq);
	/* The keys that an administrator had set have the values of the file again. */
	vq->key_expected = vq->keys_used && vq->ring.record.current.file == vq->settings.file.file
	    ? VQ_BACK_TO_FILE : 0;
	vq->key_votes.count = 0;
	vq->keys_used = false;
	if (had_device && vq->settings.file.device_votes == 0)
		vq_device_remove(vq);
	vq_compute(vq);
	/* In Corosync 3, the reload of each member causes this event. */
	for (size_t i = 0; i < vq->ring.count; i++)
		vq_event_expected(vq);
	vq_witness_report(vq);
	if (vq->active && !vq->news && !vq->told.quorate && vq->settings.file.file != file)
		vq_report(vq);
	vq_propose_due(vq);
}

/* --- keys that an administrator sets --- */

static void
votes_want(struct vq *vq, uint32_t node_id, struct vq_number votes)
{
	if (node_id != 0 && vq->key_votes.count < VQ_NODES_MAX)
		vq_voter_set(&vq->key_votes, node_id, votes.is_set ? votes.value
		    : vq->settings.votes);
}

/* With a node list, the votes of a node stand there. */
static void
key_changed(struct vq *vq, const char *key, struct vq_number number)
{
	const size_t len = strlen(NODE_PREFIX);
	char *rest = nullptr;
	const size_t section = strncmp(key, NODE_PREFIX, len) == 0 ? strtoul(key + len, &rest, 10)
	    : 0;

	if (strcmp(key, vq_key_names[VQ_KEY_EXPECTED]) == 0)
		vq->key_expected = number.value != 0 ? number.value : VQ_BACK_TO_FILE;
	else if (strcmp(key, vq_key_names[VQ_KEY_VOTES]) == 0 && vq->settings.nodes.count == 0)
		votes_want(vq, vq->own_id, number);
	else if (rest != nullptr && strcmp(rest, ".quorum_votes") == 0)
		votes_want(vq, node_id_get(vq, section), number);
	else
		return;
	vq->keys_used = true;
	vq_propose_due(vq);
}

void
vq_changed(void *instance, const struct cs_store_change *change)
{
	struct vq *vq = instance;
	const struct vq_number number = number_of(&change->new_value);

	if (strcmp(change->key, CS_KEY_OUTDATED) == 0 || strcmp(change->key, CS_KEY_REFUSED) == 0
	    || strcmp(change->key, PMXCFS_KEY_AWAITED) == 0) {
		vq_outdated_changed(vq);
	} else if (strncmp(change->key, TIMES_PREFIX, strlen(TIMES_PREFIX)) == 0) {
		times_read(vq);
	} else if (strcmp(change->key, RELOAD_KEY) == 0) {
		if (vq->reloading && number.value == 0)
			reload_end(vq);
		vq->reloading = number.value == 1;
	} else if (vq->reloading) {
		return;
	} else if (strcmp(change->key, CANCEL_KEY) == 0) {
		if (number.value == 1)
			vq_unsent_add(vq, VQ_UNSENT_CANCEL);
	} else if (strcmp(change->key, RENEW_KEY) == 0 && number.is_set) {
		vq_forecast_renew(vq);
		vq_lease_look(vq);
	} else if (number.is_set || change->event == CS_STORE_DELETE) {
		key_changed(vq, change->key, number);
	}
}

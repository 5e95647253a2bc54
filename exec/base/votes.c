/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdlib.h>
#include <string.h>

#include <corosync/util/units.h>
#include <corosync/util/hash.h>
#include "exec/base/assert.h"
#include "exec/base/votes.h"

const char *const vq_key_names[VQ_KEY_COUNT] = {
	[VQ_KEY_EXPECTED] = "quorum.expected_votes",
	[VQ_KEY_VOTES] = "quorum.votes",
	[VQ_KEY_TWO_NODE] = "quorum.two_node",
	[VQ_KEY_WAIT_FOR_ALL] = "quorum.wait_for_all",
	[VQ_KEY_LAST_MAN] = "quorum.last_man_standing",
	[VQ_KEY_LAST_MAN_WINDOW] = "quorum.last_man_standing_window",
	[VQ_KEY_TIE_BREAKER] = "quorum.auto_tie_breaker",
	[VQ_KEY_DOWNSCALE] = "quorum.allow_downscale",
	[VQ_KEY_TRACKING] = "quorum.expected_votes_tracking",
	[VQ_KEY_DEVICE_VOTES] = "quorum.device.votes",
	[VQ_KEY_DEVICE_TIMEOUT] = "quorum.device.timeout",
	[VQ_KEY_DEVICE_SYNC_TIMEOUT] = "quorum.device.sync_timeout",
	[VQ_KEY_WITNESS_PREFERRED] = "quorum.witness_preferred",
	[VQ_KEY_WITNESS_TIMEOUT] = "quorum.witness_timeout",
};

/* --- sets of voters --- */

/* The place of the node, or where it belongs. */
static size_t
place_of(const struct vq_voters *voters, uint32_t node_id)
{
	size_t low = 0, high = voters->count;

	while (low < high) {
		size_t middle = (low + high) / 2;

		if (voters->voter[middle].node_id < node_id)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

const struct vq_voter *
vq_voter_find(const struct vq_voters *voters, uint32_t node_id)
{
	size_t at = place_of(voters, node_id);

	return at < voters->count && voters->voter[at].node_id == node_id ? &voters->voter[at]
	    : nullptr;
}

void
vq_voter_set(struct vq_voters *voters, uint32_t node_id, uint32_t votes)
{
	size_t at = place_of(voters, node_id);

	if (vq_voter_find(voters, node_id) == nullptr) {
		cs_assert(voters->count < VQ_NODES_MAX);
		memmove(&voters->voter[at + 1], &voters->voter[at],
		    (voters->count++ - at) * sizeof voters->voter[0]);
	}
	voters->voter[at] = (struct vq_voter) { node_id, votes };
}

void
vq_voter_remove(struct vq_voters *voters, uint32_t node_id)
{
	size_t at = place_of(voters, node_id);

	if (vq_voter_find(voters, node_id) != nullptr)
		memmove(&voters->voter[at], &voters->voter[at + 1],
		    (--voters->count - at) * sizeof voters->voter[0]);
}

uint32_t
vq_votes_sum(const struct vq_voters *voters)
{
	uint32_t sum = 0;

	for (size_t i = 0; i < voters->count; i++)
		sum += voters->voter[i].votes;
	return sum;
}

bool
vq_is_pair(const struct vq_voters *voters)
{
	return (voters->flags & VQ_TWO_NODE) != 0
	    && (voters->expected_votes == 2 || voters->count == 2);
}

uint32_t
vq_file_votes(const struct vq_settings *settings, uint32_t node_id)
{
	const struct vq_voter *voter = vq_voter_find(&settings->nodes, node_id);

	return voter != nullptr ? voter->votes : settings->votes;
}

/* With allow_downscale or expected_votes_tracking, the number in the file is only a lower limit. */
bool
vq_allows_two_sides(const struct vq_settings *settings, const struct vq_voters *nodes)
{
	const struct vq_voters *file = &settings->file;
	uint32_t sum = 0;

	for (size_t i = 0; i < nodes->count; i++)
		sum += vq_file_votes(settings, nodes->voter[i].node_id);
	return file->count == 0 && (file->flags & VQ_DOWNSCALES) == 0 && !settings->tracks_expected
	    && 2 * (file->expected_votes / 2 + 1) <= sum;
}

uint32_t
vq_tie_node(const struct vq_settings *settings, const struct vq_voters *among)
{
	if (among->count == 0 || settings->tie == VQ_TIE_NONE)
		return 0;
	if (settings->tie != VQ_TIE_LIST)
		return among->voter[settings->tie == VQ_TIE_LOWEST ? 0 : among->count - 1].node_id;
	for (size_t i = 0; i < settings->tie_count; i++) {
		if (vq_voter_find(among, settings->tie_list[i]) != nullptr)
			return settings->tie_list[i];
	}
	return 0;
}

/* --- the keys --- */

static uint32_t
number_or(struct vq_number number, uint32_t otherwise)
{
	return number.is_set ? number.value : otherwise;
}

static uint32_t
votes_or(struct vq_number number, uint32_t otherwise)
{
	uint32_t votes = number_or(number, otherwise);

	return votes < VQ_NODE_VOTES_MAX ? votes : VQ_NODE_VOTES_MAX;
}

static bool
is_on(const struct vq_keys *keys, enum vq_key key)
{
	return number_or(keys->number[key], 0) != 0;
}

/* `word` has small letters, and the text may have capital ones. */
static bool
is_word(const char *text, const char *word)
{
	while (*word != '\0' && (*text | 0x20) == *word) {
		text++;
		word++;
	}
	return *text == '\0' && *word == '\0';
}

static void
tie_read(const struct vq_keys *keys, struct vq_settings *s)
{
	const char *at = keys->tie_nodes;
	char *end;

	s->tie_end = strlen(at);
	if (!is_on(keys, VQ_KEY_TIE_BREAKER))
		return;
	s->tie = *at == '\0' || is_word(at, "lowest") ? VQ_TIE_LOWEST
	    : is_word(at, "highest") ? VQ_TIE_HIGHEST : VQ_TIE_LIST;
	for (; s->tie == VQ_TIE_LIST && s->tie_count < VQ_NODES_MAX; at = end) {
		unsigned long node_id = strtoul(at, &end, 10);

		s->tie_end = (size_t) (end - keys->tie_nodes) + strspn(end, " \t");
		if (end == at)
			break;
		s->tie_list[s->tie_count++] = (uint32_t) node_id;
	}
}

/* A quorum device excludes the settings that change who votes. */
static void
device_read(const struct vq_keys *keys, struct vq_settings *s)
{
	s->device_timeout_ns = MS_NS * number_or(keys->number[VQ_KEY_DEVICE_TIMEOUT], 10000);
	s->device_sync_timeout_ns = MS_NS
	    * number_or(keys->number[VQ_KEY_DEVICE_SYNC_TIMEOUT], VQ_DEVICE_SYNC_TIMEOUT_MS);
	s->excludes_device = !keys->has_device ? VQ_KEY_COUNT
	    : is_on(keys, VQ_KEY_LAST_MAN) ? VQ_KEY_LAST_MAN
	    : is_on(keys, VQ_KEY_TIE_BREAKER) ? VQ_KEY_TIE_BREAKER
	    : is_on(keys, VQ_KEY_DOWNSCALE) ? VQ_KEY_DOWNSCALE : VQ_KEY_COUNT;
	if (keys->has_device && s->excludes_device == VQ_KEY_COUNT)
		s->file.device_votes = votes_or(keys->number[VQ_KEY_DEVICE_VOTES],
		    s->nodes.count > 1 ? (uint32_t) s->nodes.count - 1 : 1);
}

static enum vq_witness_fault
witness_judge(const struct vq_keys *keys, const struct vq_settings *s, struct witness_head *head)
{
	const size_t len = strlen(keys->witness_id);
	bool votes_fit = s->least_votes == 0 || s->least_votes == s->nodes.count;

	if (!keys->has_witness || len != 16
	    || strspn(keys->witness_id, "0123456789abcdefABCDEF") != len)
		return VQ_WITNESS_BAD_ID;
	head->id = strtoull(keys->witness_id, nullptr, 16);
	for (; head->count < s->nodes.count && head->count < WITNESS_NODES_MAX; head->count++) {
		head->node_id[head->count] = s->nodes.voter[head->count].node_id;
		votes_fit &= s->nodes.voter[head->count].votes == 1;
	}
	if (head->count != s->nodes.count
	    || witness_id_make(head->id, head->node_id, head->count) != head->id)
		return VQ_WITNESS_OTHER_NODES;
	if (head->count == 0 || head->count % 2 != 0)
		return VQ_WITNESS_COUNT;
	if (keys->has_device || is_on(keys, VQ_KEY_LAST_MAN) || is_on(keys, VQ_KEY_DOWNSCALE))
		return VQ_WITNESS_SETTING;
	return votes_fit ? VQ_WITNESS_FINE : VQ_WITNESS_VOTES;
}

/* A witness takes the place of two_node and of the tie breaker. */
static void
witness_read(const struct vq_keys *keys, struct vq_settings *s)
{
	struct witness_head head = {};

	s->witness_timeout_ns = MS_NS * number_or(keys->number[VQ_KEY_WITNESS_TIMEOUT], 3000);
	if (s->witness_timeout_ns < SEC_NS)	/* A half reads twice in that time. */
		s->witness_timeout_ns = SEC_NS;
	if (!keys->has_witness && keys->witness_id[0] == '\0')
		return;
	s->witness_fault = witness_judge(keys, s, &head);
	if (s->witness_fault != VQ_WITNESS_FINE)
		return;
	s->witness = head;
	s->witness_preferred = number_or(keys->number[VQ_KEY_WITNESS_PREFERRED], head.node_id[0]);
	s->file.flags |= VQ_WITNESSED;
	s->tie = VQ_TIE_NONE;
}

static void
expected_set(struct vq_settings *s)
{
	struct vq_voters *file = &s->file;
	const uint32_t sum = vq_votes_sum(file) + file->device_votes;

	file->expected_votes = s->least_votes;
	/* A number that was meant for the nodes alone would give quorum to one node with the
	 * device, and to the other nodes without it. */
	if (file->expected_votes == 0 || (file->device_votes > 0 && file->expected_votes < sum))
		file->expected_votes = sum;
	/* Fewer expected votes than nodes would allow two majorities, so then the nodes are not
	 * listed, and those that are there count. */
	if (file->expected_votes < sum)
		file->count = 0;
}

static bool
has_two_nodes(const struct vq_settings *s)
{
	const uint32_t expected = s->file.expected_votes;

	return expected == 2 || (s->nodes.count == 0 && expected == 1)
	    || (s->nodes.count == 2 && expected <= vq_votes_sum(&s->nodes));
}

static void
flags_set(const struct vq_keys *keys, struct vq_settings *s)
{
	struct vq_voters *file = &s->file;

	s->last_man_standing = is_on(keys, VQ_KEY_LAST_MAN);
	for (size_t i = 0; i < file->count; i++)
		s->last_man_standing &= file->voter[i].votes == 1;
	if (is_on(keys, VQ_KEY_TWO_NODE) && has_two_nodes(s) && file->device_votes == 0
	    && s->tie == VQ_TIE_NONE && s->witness.id == 0)
		file->flags |= VQ_TWO_NODE;
	file->flags |= (s->tie != VQ_TIE_NONE ? VQ_TIE_MOVES : 0)
	    | (s->last_man_standing ? VQ_SHRINKS : 0)
	    | (is_on(keys, VQ_KEY_DOWNSCALE) ? VQ_SHRINKS | VQ_DOWNSCALES : 0);
	s->wait_for_all = number_or(keys->number[VQ_KEY_WAIT_FOR_ALL],
	    file->flags & VQ_TWO_NODE) != 0;
}

/* FNV-1a over words.  `config` is compared with that of released versions. */
static void
prints_set(struct vq_voters *file)
{
	uint64_t hash = hash_add(HASH_START, file->expected_votes);

	hash = hash_add(hash_add(hash, file->tie_node), (uint32_t) file->count);
	for (size_t i = 0; i < file->count; i++)
		hash = hash_add(hash_add(hash, file->voter[i].node_id), file->voter[i].votes);
	file->config = hash;
	file->file = hash_add(hash_add(hash, file->device_votes), file->flags);
}

/* With allow_downscale, fewer expected votes than the list has are only the limit of the
 * downscaling.  Version 0.1.0 began with that number, and `config` stays as it was. */
static void
downscale_list(struct vq_settings *s)
{
	const struct vq_voters unlisted = s->file;

	s->file = s->nodes;
	s->file.expected_votes = vq_votes_sum(&s->nodes);
	s->file.tie_node = vq_tie_node(s, &s->file);
	s->file.flags = unlisted.flags & ~VQ_TWO_NODE;
	prints_set(&s->file);
	s->file.config = unlisted.config;
}

bool
vq_settings_make(const struct vq_keys *keys, struct vq_settings *ret_settings)
{
	struct vq_settings s = {
		.least_votes = votes_or(keys->number[VQ_KEY_EXPECTED], 0),
		.votes = votes_or(keys->number[VQ_KEY_VOTES], 1),
		.tracks_expected = is_on(keys, VQ_KEY_TRACKING),
		.shrink_window_ns = MS_NS * number_or(keys->number[VQ_KEY_LAST_MAN_WINDOW], 10000),
	};

	for (size_t i = 0; i < keys->node_count; i++) {
		const uint32_t node_id = keys->node[i].node_id;

		if (node_id != 0 && vq_voter_find(&s.nodes, node_id) == nullptr)
			vq_voter_set(&s.nodes, node_id, votes_or(keys->node[i].votes, s.votes));
	}
	if (s.nodes.count == 0 && s.least_votes == 0)
		return false;
	s.file = s.nodes;
	tie_read(keys, &s);
	device_read(keys, &s);
	witness_read(keys, &s);
	expected_set(&s);
	s.file.tie_node = vq_tie_node(&s, &s.file);
	flags_set(keys, &s);
	prints_set(&s.file);
	if (s.witness.id != 0)
		s.file.file = hash_add(hash_add(s.file.file, (uint32_t) s.witness.id),
		    (uint32_t) (s.witness.id >> 32));
	if ((s.file.flags & VQ_DOWNSCALES) != 0 && s.file.count < s.nodes.count)
		downscale_list(&s);
	*ret_settings = s;
	return true;
}

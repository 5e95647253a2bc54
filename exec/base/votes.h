/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the keys about quorum mean.  The votequorum engine takes them from the store, and
 * `corosync -t` from the file.  Of settings that contradict each other the safer one counts.
 */
#ifndef BASE_VOTES_H
#define BASE_VOTES_H
#include <stddef.h>
#include <stdint.h>

#include "exec/base/witness.h"

#define VQ_NODES_MAX	128u
/* Sums of all votes can be doubled without an overflow. */
#define VQ_NODE_VOTES_MAX	(UINT32_MAX / (4u * VQ_NODES_MAX))
#define VQ_EXPECTED_MAX		(UINT32_MAX / 4u)

struct vq_voter {
	uint32_t node_id;
	uint32_t votes;
};

#define VQ_TWO_NODE	1u	/* one of two nodes is enough */
#define VQ_TIE_MOVES	2u	/* rings with quorum choose another node to break ties */
#define VQ_SHRINKS	4u	/* they remove voters that are gone, */
#define VQ_DOWNSCALES	8u	/* also those that have just left in good order */
#define VQ_FORCED	16u	/* an administrator forced these voters; they are never stored */
#define VQ_WITNESSED	32u	/* a witness breaks ties; `file` also stands for its id */

/* A set of voters, with all settings that decide who has quorum in it. */
struct vq_voters {
	uint64_t epoch;			/* 0: as a file has them */
	uint64_t ring_seq;		/* of the ring in which it was proposed last */
	uint64_t config;		/* stands for the votes of the file behind it */
	uint64_t file;	/* stands for these votes and the settings; 0: for no file */
	uint32_t expected_votes;	/* at least the listed votes and the device's */
	uint32_t device_votes;
	uint32_t tie_node;		/* decides with exactly half of the votes; 0: none does */
	uint32_t flags;
	size_t count;			/* 0: there is no list, and each member counts */
	struct vq_voter voter[VQ_NODES_MAX];	/* ascending node ids */
};

/* These numbers are part of the format in votes_spec.h. */
enum vq_key {
	VQ_KEY_EXPECTED, VQ_KEY_VOTES, VQ_KEY_TWO_NODE, VQ_KEY_WAIT_FOR_ALL, VQ_KEY_LAST_MAN,
	VQ_KEY_LAST_MAN_WINDOW, VQ_KEY_TIE_BREAKER, VQ_KEY_DOWNSCALE, VQ_KEY_TRACKING,
	VQ_KEY_DEVICE_VOTES, VQ_KEY_DEVICE_TIMEOUT, VQ_KEY_DEVICE_SYNC_TIMEOUT,
	VQ_KEY_WITNESS_PREFERRED, VQ_KEY_WITNESS_TIMEOUT, VQ_KEY_COUNT
};
extern const char *const vq_key_names[VQ_KEY_COUNT];
#define VQ_KEY_TIE_NODES	"quorum.auto_tie_breaker_node"
#define VQ_KEY_DEVICE_MODEL	"quorum.device.model"
#define VQ_DEVICE_SYNC_TIMEOUT_MS 30000u
#define VQ_KEY_WITNESS		"quorum.witness"
#define VQ_KEY_WITNESS_ID	"quorum.witness_id"
#define VQ_KEY_IN_EFFECT	"runtime.votequorum.witness.in_effect"
#define VQ_KEY_FILE_TWO_NODE	"runtime.votequorum.witness.file_two_node"

/* The keys as they are written. */
struct vq_keys {
	struct vq_number {
		bool is_set;
		uint32_t value;
	} number[VQ_KEY_COUNT];
	char tie_nodes[1024];		/* "": not set */
	bool has_device, has_witness;
	char witness_id[32];		/* 16 hexadecimal digits; "": not set */
	struct {
		uint32_t node_id;	/* 0: not known */
		struct vq_number votes;
	} node[VQ_NODES_MAX];		/* in the order of the file */
	size_t node_count;
};

enum vq_tie { VQ_TIE_NONE, VQ_TIE_LOWEST, VQ_TIE_HIGHEST, VQ_TIE_LIST };

/* Why the witness of a file does not count. */
enum vq_witness_fault {
	VQ_WITNESS_FINE,		/* it does, or there is none */
	VQ_WITNESS_BAD_ID,		/* the id is missing or malformed, or has no path */
	VQ_WITNESS_OTHER_NODES,		/* the id was made for another node list */
	VQ_WITNESS_COUNT,		/* the list has no even number of nodes up to 16 */
	VQ_WITNESS_VOTES,		/* a node has not one vote, or not their sum is expected */
	VQ_WITNESS_SETTING,		/* a device, last_man_standing or allow_downscale is set */
};

/* The settings that are in effect. */
struct vq_settings {
	struct vq_voters file;		/* the voters that the file proposes */
	struct vq_voters nodes;		/* its node list, also if that has too many votes */
	uint32_t least_votes;		/* the key expected_votes: nodes that leave stop here */
	uint32_t votes;			/* of a node that is not in the list */
	bool wait_for_all, last_man_standing, tracks_expected;
	enum vq_tie tie;
	uint32_t tie_list[VQ_NODES_MAX];
	size_t tie_count;
	size_t tie_end;			/* the list in the text ends here */
	enum vq_key excludes_device;	/* VQ_KEY_COUNT: no setting does */
	uint64_t shrink_window_ns, device_timeout_ns, device_sync_timeout_ns;
	struct witness_head witness;	/* the id 0: the file has none that counts */
	enum vq_witness_fault witness_fault;
	uint32_t witness_preferred;
	uint64_t witness_timeout_ns;
};

/* False: there is neither a node list nor a number of expected votes. */
bool vq_settings_make(const struct vq_keys *keys, struct vq_settings *ret_settings);

const struct vq_voter *vq_voter_find(const struct vq_voters *voters, uint32_t node_id);
/* Adds the node, or changes its votes. */
void vq_voter_set(struct vq_voters *voters, uint32_t node_id, uint32_t votes);
void vq_voter_remove(struct vq_voters *voters, uint32_t node_id);
uint32_t vq_votes_sum(const struct vq_voters *voters);
/* Is any vote enough in this set, because of two_node? */
bool vq_is_pair(const struct vq_voters *voters);
/* Does the file expect so few votes that it gives quorum to two parts of these nodes? */
bool vq_allows_two_sides(const struct vq_settings *settings, const struct vq_voters *nodes);
/* The votes of a node by the file. */
uint32_t vq_file_votes(const struct vq_settings *settings, uint32_t node_id);
/* Which of these nodes breaks ties?  0: none. */
uint32_t vq_tie_node(const struct vq_settings *settings, const struct vq_voters *among);
#endif

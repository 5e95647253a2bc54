/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Between the files of corosync-quorumtool: asking the daemon, and printing what it said.
 */
#ifndef TOOLS_QUORUMTOOL_H
#define TOOLS_QUORUMTOOL_H
#include <stddef.h>
#include <stdint.h>

#include <corosync/cfg.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>

#include "tools/common/witness_keys.h"

#define PROGRAM			"corosync-quorumtool"
#define NODES_MAX		128u
#define NAME_BYTES		256u
#define PROVIDER_VOTES		"corosync_votequorum"

/* The libraries of Corosync before 3.2.0 lack these.  This program starts with them, to say so. */
#pragma weak votequorum_model_initialize
#pragma weak votequorum_get_qdevice_extra_info
#pragma weak votequorum_set_qdevice_extra_info

static_assert(NODES_MAX <= WITNESS_IDS_MAX, "all nodes fit into a list of ids");

enum order { ORDER_ADDRESS, ORDER_NAME, ORDER_ID };

struct look {				/* what to show, and how */
	bool addresses;			/* instead of names */
	bool all_links;			/* a name or address for each link */
	bool hex;			/* node ids */
	bool devices;			/* show their column in any case */
	bool json;
	enum order order;
};

struct member {
	uint32_t id;
	char name[NAME_BYTES];
	char further[(CFG_MAX_LINKS - 1) * (NAME_BYTES + 2)];	/* ", NAME" for its other links */
	uint32_t votes, flags;		/* with PROVIDER_VOTES only, like the rest */
	uint32_t extra_len;
	uint8_t extra[VOTEQUORUM_QDEVICE_EXTRA_NODEINFO_MAXSIZE];
};

struct status {
	bool is_told;			/* the callback of quorum has come */
	char provider[64];		/* "": there is none */
	bool has_votes;			/* the provider is PROVIDER_VOTES */
	uint32_t own_id;
	bool quorate;
	struct quorum_ring_id ring;
	struct votequorum_info votes;	/* of this node and the partition */
	size_t count;
	struct member member[NODES_MAX];
	struct witness_ids listed;	/* the node list */
	struct witness_keys witness;
};

/* The connections to the daemon.  Every function that asks says itself what went wrong. */
struct daemon {
	char provider[64];
	uint32_t own_id;
	uint64_t cfg;
	cmap_handle_t keys;
	quorum_handle_t quorum;
	votequorum_handle_t votes;	/* 0: another provider or none */
	bool is_quiet;			/* about waits; pcs takes any such line for an error */
};

bool daemon_connect(struct daemon *daemon);
void daemon_disconnect(struct daemon *daemon);
/* Wait for the next event, the first of which comes at once, and collect what belongs to it. */
bool daemon_status(const struct daemon *daemon, const struct look *look, struct status *status);

void status_print(struct status *status, const struct look *look, bool members_only);
void witness_print(const struct status *status, bool hex);
void extra_print(const uint8_t *data, size_t len);
/* These return the exit status.  The text NULL clears the extra information. */
int prediction_show(const char *steps);
int extra_set(const struct daemon *daemon, const char *text);
int watch_run(const struct daemon *daemon, bool quorum, bool extra);
#endif

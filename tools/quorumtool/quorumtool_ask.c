/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/cfg.h>
#include <corosync/cmap.h>
#include <corosync/util/text.h>

#include "tools/common/patience.h"
#include "tools/quorumtool/quorumtool.h"
#include "tools/common/trouble.h"

#define WAIT_PREFIX	"runtime.votequorum.wait."
#define WAIT_LOOK_MS	500

/* Not in the distribution's libcfg, with which this program also starts, to say so. */
#pragma weak corosync_cfg_nodes_get

/* pcs takes the words alone to mean that no daemon runs.  So in that case only people get the
 * advice, and in all others the cause follows. */
static bool
complain(const char *words, cs_error_t error)
{
	(void) fprintf(stderr, "%s\n", words);
	if (error != CS_ERR_LIBRARY || isatty(STDERR_FILENO) != 0)
		trouble_say(error, "%s: cannot connect", PROGRAM);
	return false;
}

/* --- events --- */

/* The answers wait while quorum does.  Each reason is said once. */
static void
wait_say(const struct daemon *daemon)
{
	static char said[NAME_BYTES];
	char *reason = nullptr, limit[32] = "";
	uint32_t seconds = 0;

	if (daemon->is_quiet)
		return;
	if (cmap_get_string(daemon->keys, WAIT_PREFIX "reason", &reason) != CS_OK) {
		said[0] = '\0';
		return;
	}
	if (cmap_get_uint32(daemon->keys, WAIT_PREFIX "seconds", &seconds) == CS_OK)
		(void) snprintf(limit, sizeof limit, ", for at most %u s", seconds);
	if (strcmp(reason, said) != 0)
		(void) fprintf(stderr, "Quorum waits for %s%s.\n", reason, limit);
	(void) snprintf(said, sizeof said, "%s", reason);
	free(reason);
}

/* The descriptor can be readable without an event, so only the callback ends the wait. */
static cs_error_t
event_await(const struct daemon *daemon, const struct status *status)
{
	struct pollfd event = { .events = POLLIN };
	cs_error_t error = quorum_fd_get(daemon->quorum, &event.fd);

	while (error == CS_OK && !status->is_told) {
		if (poll(&event, 1, WAIT_LOOK_MS) == 0)
			wait_say(daemon);
		else
			error = quorum_dispatch(daemon->quorum, CS_DISPATCH_ONE);
	}
	return error;
}

static void
on_quorum(quorum_handle_t handle, uint32_t quorate, struct quorum_ring_id ring, uint32_t count,
    const uint32_t *list)
{
	const void *context = nullptr;
	union { const void *context; struct status *status; } to;

	(void) quorum_context_get(handle, &context);
	to.context = context;
	to.status->is_told = true;
	to.status->quorate = quorate != 0;
	to.status->ring = ring;
	to.status->count = count < NODES_MAX ? count : NODES_MAX;
	for (size_t i = 0; i < to.status->count; i++)
		to.status->member[i] = (struct member) { .id = list[i] };
}

static cs_error_t
quorum_connect(quorum_handle_t *handle)
{
	quorum_model_v1_data_t model = { .quorum_notify_fn = on_quorum };
	uint32_t type;
	cs_error_t error;

	PATIENCE_RETRY(error, quorum_model_initialize(handle, QUORUM_MODEL_V1,
	    (quorum_model_data_t *) (void *) &model, &type, nullptr));
	return error == CS_OK ? quorum_trackstart(*handle, CS_TRACK_CHANGES) : error;
}

bool
daemon_connect(struct daemon *daemon)
{
	cs_error_t error;

	patience_begin(PROGRAM);
	PATIENCE_RETRY(error, cmap_initialize(&daemon->keys));
	if (error != CS_OK)
		return complain("Cannot initialize CMAP service", error);
	(void) key_text_get(daemon->keys, "quorum.provider", daemon->provider,
	    sizeof daemon->provider);
	wait_say(daemon);
	error = quorum_connect(&daemon->quorum);
	if (error != CS_OK)
		return complain("Cannot initialize QUORUM service", error);
	error = corosync_cfg_initialize(&daemon->cfg, nullptr);
	if (error == CS_OK)
		error = corosync_cfg_local_get(daemon->cfg, &daemon->own_id);
	if (error != CS_OK)
		return complain("Cannot initialise CFG service", error);
	if (strcmp(daemon->provider, PROVIDER_VOTES) == 0) {
		error = votequorum_initialize(&daemon->votes, nullptr);
		if (error != CS_OK)
			return complain("Cannot initialise VOTEQUORUM service", error);
	}
	patience_end();
	return true;
}

void
daemon_disconnect(struct daemon *daemon)
{
	(void) cmap_finalize(daemon->keys);
	(void) quorum_finalize(daemon->quorum);
	(void) corosync_cfg_finalize(daemon->cfg);
	if (daemon->votes != 0)
		(void) votequorum_finalize(daemon->votes);
}

/* --- members --- */

/* The name that the system knows for an address, or the address. */
static void
name_resolve(const char *address, char name[NAME_BYTES])
{
	struct addrinfo hints = { .ai_flags = AI_NUMERICHOST }, *found = nullptr;

	(void) snprintf(name, NAME_BYTES, "%s", address);
	if (getaddrinfo(address, nullptr, &hints, &found) != 0)
		return;
	if (getnameinfo(found->ai_addr, found->ai_addrlen, name, NAME_BYTES, nullptr, 0,
	    NI_NAMEREQD) != 0)
		(void) snprintf(name, NAME_BYTES, "%s", address);
	freeaddrinfo(found);
}

static void
further_names_get(const struct daemon *daemon, bool addresses, struct member *member)
{
	corosync_cfg_node_address_t links[CFG_MAX_LINKS];
	struct text text = text_begin(member->further, sizeof member->further);
	int count = 0;

	if (corosync_cfg_get_node_addrs(daemon->cfg, member->id, CFG_MAX_LINKS, &count, links)
	    != CS_OK)
		return;
	for (int i = 1; i < count; i++) {
		struct sockaddr_in6 address;
		char number[NAME_BYTES] = "", name[NAME_BYTES];

		memcpy(&address, links[i].address, sizeof address);
		(void) getnameinfo((const struct sockaddr *) &address, sizeof address, number,
		    sizeof number, nullptr, 0, NI_NUMERICHOST);
		if (!addresses)
			name_resolve(number, name);
		text_add(&text, ", %s", addresses ? number : name);
	}
}

static void
names_get(const struct daemon *daemon, const struct look *look, struct status *status)
{
	static corosync_cfg_node_t node[NODES_MAX];
	size_t count = 0;

	if (corosync_cfg_nodes_get(daemon->cfg, nullptr, NODES_MAX, &count, node) != CS_OK)
		return;
	patience_end();		/* the system's names may take long */
	for (size_t i = 0; i < count && i < NODES_MAX; i++)
		status->listed.id[status->listed.count++] = node[i].nodeid;
	for (size_t i = 0; i < status->count; i++) {
		struct member *member = &status->member[i];
		size_t at = 0;

		while (at < count && at < NODES_MAX && node[at].nodeid != member->id)
			at++;
		if (at == count || at == NODES_MAX)
			continue;
		if (look->all_links)
			further_names_get(daemon, look->addresses, member);
		if (look->addresses || node[at].name[0] != '\0')
			(void) snprintf(member->name, sizeof member->name, "%s",
			    look->addresses ? node[at].address : node[at].name);
		else
			name_resolve(node[at].address, member->name);
	}
}

static cs_error_t
member_votes_get(const struct daemon *daemon, struct member *member)
{
	struct votequorum_info info;
	const cs_error_t error = votequorum_getinfo(daemon->votes, member->id, &info);

	if (error != CS_OK)
		return error;
	member->votes = info.node_votes;
	member->flags = info.flags;
	if ((info.flags & VOTEQUORUM_INFO_QDEVICE_HAS_EXTRA_INFO) == 0)
		return CS_OK;
	return votequorum_get_qdevice_extra_info(daemon->votes, member->id, &member->extra_len,
	    member->extra);
}

static cs_error_t
votes_get(const struct daemon *daemon, struct status *status)
{
	cs_error_t error = votequorum_getinfo(daemon->votes, 0, &status->votes);

	for (size_t i = 0; error == CS_OK && i < status->count; i++)
		error = member_votes_get(daemon, &status->member[i]);
	return error;
}

bool
daemon_status(const struct daemon *daemon, const struct look *look, struct status *status)
{
	cs_error_t error;

	memset(status, 0, sizeof *status);
	status->own_id = daemon->own_id;
	status->has_votes = daemon->votes != 0;
	memcpy(status->provider, daemon->provider, sizeof status->provider);
	error = quorum_context_set(daemon->quorum, status);
	if (error == CS_OK)
		error = event_await(daemon, status);
	if (error != CS_OK) {
		(void) fprintf(stderr, "Unable to dispatch quorum status: %s\n",
		    cs_strerror(error));
		return false;
	}
	patience_begin(PROGRAM);
	if (status->has_votes) {
		error = votes_get(daemon, status);
		witness_keys_read(daemon->keys, &status->witness);
	}
	if (error != CS_OK)
		(void) fprintf(stderr, "Unable to get node info: %s\n", cs_strerror(error));
	else
		names_get(daemon, look, status);
	patience_end();
	return error == CS_OK;
}

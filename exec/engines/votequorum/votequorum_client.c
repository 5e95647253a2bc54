/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Calls and events of libvotequorum.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include <corosync/votequorum.h>

#include "exec/engines/votequorum/votequorum_engine.h"

int
vq_conn_open(void *instance, struct cs_conn *conn)
{
	struct vq *vq = instance;
	struct vq_client *client = calloc(1, sizeof *client);

	if (client == nullptr)
		return -ENOMEM;
	client->conn = conn;
	LIST_INSERT_HEAD(&vq->clients, client, link);
	vq->ops->conn_private_set(conn, client);
	return 0;
}

void
vq_conn_close(void *instance, struct cs_conn *conn)
{
	struct vq *vq = instance;
	struct vq_client *client = vq->ops->conn_private(conn);

	LIST_REMOVE(client, link);
	vq->ops->conn_private_set(conn, nullptr);
	if (vq->requester == client)
		vq->requester = nullptr;
	vq_device_close(vq, client);
	free(client);
}

void
vq_reply(const struct vq *vq, const struct vq_client *client, cs_error_t error)
{
	const struct vq_wire_reply reply = { .error = (uint32_t) error };

	vq->ops->reply(vq->host, client->conn, &reply, sizeof reply);
}

/* --- events --- */

static void
event_send(struct vq *vq, struct vq_client *only, uint32_t function, uint64_t *context,
    const void *head, size_t head_len, const void *list, size_t list_len)
{
	union {
		const void *data;
		void *base;	/* struct iovec serves reading and writing; this is only read */
	} from[2] = { { head }, { list } };
	const struct iovec iov[2] = {
		{ .iov_base = from[0].base, .iov_len = head_len },
		{ .iov_base = from[1].base, .iov_len = list_len },
	};
	struct vq_client *client;

	LIST_FOREACH(client, &vq->clients, link) {
		if (only != nullptr ? only != client : !client->tracks)
			continue;
		*context = only != nullptr && client->awaits_state ? client->state_context
		    : client->context;
		(void) vq->ops->event(vq->host, client->conn, function, iov, 2);
	}
}

void
vq_event_nodes(struct vq *vq, struct vq_client *client)
{
	struct vq_wire_nodes head = { .ring_seq = vq->ring_id.seq, .ring_rep = vq->ring_id.rep };
	uint32_t ids[VQ_NODES_MAX];

	for (size_t i = 0; i < vq->node_count; i++) {
		if (vq->node[i].state == VOTEQUORUM_NODESTATE_MEMBER)
			ids[head.count++] = vq->node[i].node_id;
	}
	event_send(vq, client, VQ_EVENT_NODES, &head.context, &head, sizeof head, ids,
	    head.count * sizeof ids[0]);
}

/* Programs see a node of the file once it has joined.  The table keeps a deleted node until the
 * next ring, but they see it only while it is a voter. */
static bool
node_is_shown(const struct vq *vq, const struct vq_node *node)
{
	const bool is_gone = node->removed && node->state == VOTEQUORUM_NODESTATE_DEAD;

	if (!node->has_joined)
		return node->node_id == vq->own_id;
	return !is_gone || vq_voter_find(vq->result.voters, node->node_id) != nullptr;
}

void
vq_event_extra(struct vq *vq, struct vq_client *client, uint32_t node_id, const void *data,
    size_t len)
{
	struct vq_wire_extra_head head = { .node_id = node_id, .len = (uint32_t) len };

	event_send(vq, client, VQ_EVENT_EXTRA, &head.context, &head, sizeof head, data, len);
}

/* The present state ends with the extra information. */
static void
extras_tell(struct vq *vq, struct vq_client *client)
{
	for (const struct vq_node *node = vq->node; node < vq->node + vq->node_count; node++) {
		const struct vq_extra *extra = vq_extra_of(vq, node->node_id);

		if (extra != nullptr && node_is_shown(vq, node))
			vq_event_extra(vq, client, node->node_id, extra->data, extra->len);
	}
}

static void
event_quorum(struct vq *vq, struct vq_client *client)
{
	struct vq_wire_quorum head = { .quorate = vq->told.quorate };
	struct vq_wire_state states[VQ_NODES_MAX + 1];

	for (const struct vq_node *node = vq->node; node < vq->node + vq->node_count; node++)
		if (node_is_shown(vq, node))
			states[head.count++] = (struct vq_wire_state) { node->node_id,
			    node->state };
	/* As in Corosync 3, the device comes last, and has no state. */
	if (vq->device.client != nullptr)
		states[head.count++] = (struct vq_wire_state) { VOTEQUORUM_QDEVICE_NODEID, 0 };
	event_send(vq, client, VQ_EVENT_QUORUM, &head.context, &head, sizeof head, states,
	    head.count * sizeof states[0]);
	if (client->awaits_state)
		extras_tell(vq, client);
	client->awaits_state = false;
}

void
vq_event_quorum(struct vq *vq, bool is_news)
{
	struct vq_client *client;

	LIST_FOREACH(client, &vq->clients, link) {
		if (client->awaits_state ? vq->told.quorate == vq_is_sure(vq)
		    : is_news && client->tracks)
			event_quorum(vq, client);
	}
}

void
vq_event_expected(struct vq *vq)
{
	struct vq_wire_expected head = { .expected_votes = vq->result.expected_votes };

	vq->expected_told = head.expected_votes;
	event_send(vq, nullptr, VQ_EVENT_EXPECTED, &head.context, &head, sizeof head, nullptr, 0);
}

/* --- calls --- */

static uint32_t
info_flags(const struct vq *vq, const struct vq_node *node)
{
	static const struct { uint32_t ours, theirs; } flags[] = {
		{ VQ_INFO_DEVICE, VOTEQUORUM_INFO_QDEVICE_REGISTERED },
		{ VQ_INFO_DEVICE_ALIVE, VOTEQUORUM_INFO_QDEVICE_ALIVE },
		{ VQ_INFO_DEVICE_VOTES, VOTEQUORUM_INFO_QDEVICE_CAST_VOTE },
		{ VQ_INFO_MASTER_WINS, VOTEQUORUM_INFO_QDEVICE_MASTER_WINS },
	};
	const struct vq_settings *settings = &vq->settings;
	const bool has_extra = vq_extra_of(vq, node->node_id) != nullptr;
	/* This node knows its own state before the others have heard of it. */
	const uint32_t ours = node->flags | (node->node_id == vq->own_id ? vq_own_flags(vq) : 0);
	uint32_t result = (vq_is_sure(vq) ? VOTEQUORUM_INFO_QUORATE : 0)
	    | (has_extra ? VOTEQUORUM_INFO_QDEVICE_HAS_EXTRA_INFO : 0)
	    | (vq_has_two_node(vq) ? VOTEQUORUM_INFO_TWONODE : 0)
	    | (settings->wait_for_all ? VOTEQUORUM_INFO_WAIT_FOR_ALL : 0)
	    | (settings->last_man_standing ? VOTEQUORUM_INFO_LAST_MAN_STANDING : 0)
	    | (settings->tie != VQ_TIE_NONE ? VOTEQUORUM_INFO_AUTO_TIE_BREAKER : 0)
	    | ((settings->file.flags & VQ_DOWNSCALES) != 0 ? VOTEQUORUM_INFO_ALLOW_DOWNSCALE : 0);

	for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++) {
		if ((ours & flags[i].ours) != 0)
			result |= flags[i].theirs;
	}
	return result;
}

/* The quorum that leaves as many votes to spare as that set does. */
static uint32_t
quorum_by(const struct vq *vq, const struct vq_voters *voters)
{
	const uint32_t total = vq->result.total_votes, votes = vq_members_votes(&vq->ring, voters)
	    + (vq_any_has(&vq->ring, VQ_INFO_DEVICE_VOTES) ? voters->device_votes : 0);
	const uint32_t needed = vq_is_pair(voters) ? 1 : voters->expected_votes / 2 + 1;
	const uint32_t spare = votes > needed ? votes - needed : 0;

	return total > spare ? total - spare : 0;
}

/* The members also need a majority of the stored voters, of an open change, and of each newer file
 * that one of them has.  Tools derive from the quorum how many votes may go, so it shows the
 * least. */
static uint32_t
quorum_shown(const struct vq *vq)
{
	const struct vq_ring *ring = &vq->ring;
	const struct vq_voters *current = &ring->record.current, *next = &ring->record.next;
	uint32_t shown = vq->result.quorum_votes;

	if (vq->result.lack != VQ_LACK_NOTHING)
		return shown;
	shown = MAX(shown, MAX(quorum_by(vq, current), next->epoch != 0 ? quorum_by(vq, next) : 0));
	for (size_t i = 0; i < ring->file_count; i++)
		if (ring->file[i].file != current->file && vq_is_in_use(ring, &ring->file[i]))
			shown = MAX(shown, quorum_by(vq, &ring->file[i]));
	return shown;
}

static void
info_reply(const struct vq *vq, const struct vq_client *client, const struct vq_node *node)
{
	struct vq_wire_info info = { .reply.error = CS_OK };

	info.node_id = node->node_id;
	info.node_state = node->state;
	info.node_votes = vq_votes_of(vq, node);
	info.node_expected_votes = node->expected_votes;
	info.highest_expected = vq->result.expected_votes;
	info.total_votes = vq->result.total_votes;
	info.quorum = quorum_shown(vq);
	info.flags = info_flags(vq, node);
	info.device_votes = vq->settings.file.device_votes;
	(void) snprintf(info.device_name, sizeof info.device_name, "%s", vq->device.name);
	vq->ops->reply(vq->host, client->conn, &info, sizeof info);
}

static void
extra_reply(const struct vq *vq, const struct vq_client *client, const struct vq_extra *extra)
{
	struct vq_wire_extra reply = { .reply.error = CS_OK };

	if (extra != nullptr) {
		reply.len = extra->len;
		memcpy(reply.data, extra->data, extra->len);
	}
	vq->ops->reply(vq->host, client->conn, &reply, sizeof reply);
}

static void
call_node(struct vq *vq, const struct vq_client *client, uint32_t function, uint32_t node_id)
{
	const struct vq_node *node = vq_node_find(vq, node_id == 0 ? vq->own_id : node_id);

	if (node == nullptr || !node_is_shown(vq, node))
		vq_reply(vq, client, CS_ERR_NOT_EXIST);
	else if (function == VQ_CALL_INFO)
		info_reply(vq, client, node);
	else
		extra_reply(vq, client, vq_extra_of(vq, node->node_id));
}

static void
call_track(struct vq *vq, struct vq_client *client, const struct vq_wire_track *track)
{
	vq_reply(vq, client, client->tracks ? CS_ERR_EXIST : CS_OK);
	if (!client->tracks)
		client->context = track->context;
	if ((track->flags & (CS_TRACK_CURRENT | CS_TRACK_CHANGES)) != 0) {
		client->awaits_state = true;
		client->state_context = track->context;
		vq_event_nodes(vq, client);
		vq_event_quorum(vq, /* is_news= */ false);
	}
	client->tracks |= (track->flags & (CS_TRACK_CHANGES | CS_TRACK_CHANGES_ONLY)) != 0;
}

static void
call_device(struct vq *vq, struct vq_client *client, const struct cs_request *request)
{
	struct { struct vq_wire_device device; char name[VQ_WIRE_NAME_BYTES]; } ask;
	size_t len = request->function == VQ_CALL_DEVICE_RENAME ? sizeof ask : sizeof ask.device;

	memset(&ask, 0, sizeof ask);
	if (request->len == len)
		memcpy(&ask, request->data, len);
	if (request->len != len || ask.device.name[0] == '\0'
	    || ask.device.name[VQ_WIRE_NAME_BYTES - 2] != '\0'
	    || ask.name[VQ_WIRE_NAME_BYTES - 2] != '\0'
	    || (request->function == VQ_CALL_DEVICE_RENAME && ask.name[0] == '\0'))
		vq_reply(vq, client, CS_ERR_INVALID_PARAM);
	else if (!vq->ops->conn_may_change(vq->host, client->conn))
		vq_reply(vq, client, CS_ERR_ACCESS);
	else
		vq_device_request(vq, client, request->function, &ask.device, ask.name);
}

void
vq_request(void *instance, struct cs_conn *conn, const struct cs_request *request)
{
	struct vq *vq = instance;
	struct vq_client *client = vq->ops->conn_private(conn);
	union {
		struct vq_wire_node node;
		struct vq_wire_number number;
		struct vq_wire_track track;
	} ask;
	size_t len = request->function == VQ_CALL_TRACK ? sizeof ask.track : sizeof ask.node;

	if (request->function == VQ_CALL_PREDICT) {
		vq_question_answer(vq, client, request);
		return;
	}
	if (request->function == VQ_CALL_EXTRA_SET) {
		vq_reply(vq, client, vq->ops->conn_may_change(vq->host, conn)
		    ? vq_extra_set(vq, request->data, request->len) : CS_ERR_ACCESS);
		return;
	}
	if (request->function >= VQ_CALL_DEVICE_REGISTER
	    && request->function != VQ_CALL_EXTRA_GET) {
		call_device(vq, client, request);
		return;
	}
	if (request->function == VQ_CALL_UNTRACK) {
		vq_reply(vq, client, client->tracks ? CS_OK : CS_ERR_NOT_EXIST);
		client->tracks = client->awaits_state = false;
		return;
	}
	if (request->len != len) {
		vq_reply(vq, client, CS_ERR_INVALID_PARAM);
		return;
	}
	memcpy(&ask, request->data, len);
	if (request->function == VQ_CALL_INFO || request->function == VQ_CALL_EXTRA_GET)
		call_node(vq, client, request->function, ask.node.node_id);
	else if (request->function == VQ_CALL_TRACK)
		call_track(vq, client, &ask.track);
	else if (!vq->ops->conn_may_change(vq->host, conn))
		vq_reply(vq, client, CS_ERR_ACCESS);
	else if (request->function == VQ_CALL_EXPECTED)
		vq_command_expected(vq, client, ask.number.number);
	else if (request->function == VQ_CALL_VOTES)
		vq_command_votes(vq, client, ask.node.node_id == 0 ? vq->own_id : ask.node.node_id,
		    ask.node.votes);
	else
		vq_reply(vq, client, CS_ERR_NOT_SUPPORTED);
}

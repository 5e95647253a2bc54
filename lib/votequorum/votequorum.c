/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libvotequorum.  <corosync/votequorum.h> says what the functions do.
 */
#include "config.h"
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#pragma GCC visibility push(default)
#include <corosync/votequorum.h>
#pragma GCC visibility pop
#include <corosync/ipc/votequorum_wire.h>
#include "lib/client/session.h"

/* Lists of nodes are passed on as they came. */
static_assert(sizeof(votequorum_node_t) == sizeof(struct vq_wire_state), "same layout");
static_assert(offsetof(votequorum_node_t, state) == offsetof(struct vq_wire_state, state),
    "same layout");
static_assert(VOTEQUORUM_QDEVICE_EXTRA_NODEINFO_MAXSIZE == VQ_WIRE_EXTRA_BYTES, "same limit");

struct votequorum {
	struct session session;
	votequorum_model_v1_data_t callbacks;
};

static struct client_handles handles = {
	.destroy = session_destroy, .restore = session_track_restore,
};

/* --- the connection --- */

cs_error_t
votequorum_model_initialize(votequorum_handle_t *handle,
    const votequorum_model_v1_data_t *model_data)
{
	struct votequorum *votequorum;

	/* Corosync 3 ignores the member `model`, so programs may leave it unset. */
	if (handle == nullptr)
		return CS_ERR_INVALID_PARAM;
	votequorum = client_calloc(1, sizeof *votequorum);
	if (votequorum == nullptr)
		return CS_ERR_NO_MEMORY;
	if (model_data != nullptr)
		votequorum->callbacks = *model_data;
	return session_begin(&handles, &votequorum->session, "votequorum", /* data_rings= */ false,
	    handle);
}

cs_error_t
votequorum_initialize(votequorum_handle_t *handle, votequorum_callbacks_t *callbacks)
{
	if (callbacks == nullptr)
		return votequorum_model_initialize(handle, nullptr);
	return votequorum_model_initialize(handle, &(votequorum_model_v1_data_t) {
	    VOTEQUORUM_MODEL_V1, callbacks->votequorum_quorum_notify_fn,
	    callbacks->votequorum_expectedvotes_notify_fn, callbacks->votequorum_nodelist_notify_fn,
	    nullptr });
}

cs_error_t
votequorum_finalize(votequorum_handle_t handle)
{
	return session_end(&handles, handle);
}

cs_error_t
votequorum_fd_get(votequorum_handle_t handle, int *fd)
{
	return session_fd(&handles, handle, fd);
}

cs_error_t
votequorum_context_get(votequorum_handle_t handle, void **context)
{
	const union { void **given; const void **kept; } pointer = { context };

	return session_context(&handles, handle, pointer.kept);
}

cs_error_t
votequorum_context_set(votequorum_handle_t handle, void *context)
{
	return session_context_set(&handles, handle, context);
}

/* --- events --- */

/* The list behind the head of an event; callbacks may write into it.  NULL: the event has another
 * length. */
static void *
list_of(const struct client_record *record, size_t head_len, uint32_t count, size_t entry_len)
{
	const union { const void *data; uint8_t *bytes; } from = { record->data };

	return record->len - head_len == (uint64_t) count * entry_len ? from.bytes + head_len
	    : nullptr;
}

static void
event_nodes(const votequorum_model_v1_data_t *callbacks, uint64_t handle,
    const struct client_record *record)
{
	struct vq_wire_nodes head;
	uint32_t *list;

	if (callbacks->votequorum_nodelist_notify_fn == nullptr || record->len < sizeof head)
		return;
	memcpy(&head, record->data, sizeof head);
	list = list_of(record, sizeof head, head.count, sizeof *list);
	if (list == nullptr)
		return;
	CLIENT_OUTSIDE(callbacks->votequorum_nodelist_notify_fn(handle, head.context,
	    (votequorum_ring_id_t) { head.ring_rep, head.ring_seq }, head.count, list));
}

static void
event_quorum(const votequorum_model_v1_data_t *callbacks, uint64_t handle,
    const struct client_record *record)
{
	struct vq_wire_quorum head;
	votequorum_node_t *list;

	if (callbacks->votequorum_quorum_notify_fn == nullptr || record->len < sizeof head)
		return;
	memcpy(&head, record->data, sizeof head);
	list = list_of(record, sizeof head, head.count, sizeof *list);
	if (list == nullptr)
		return;
	CLIENT_OUTSIDE(callbacks->votequorum_quorum_notify_fn(handle, head.context, head.quorate,
	    head.count, list));
}

static void
event_expected(const votequorum_model_v1_data_t *callbacks, uint64_t handle,
    const struct client_record *record)
{
	struct vq_wire_expected head;

	if (callbacks->votequorum_expectedvotes_notify_fn == nullptr || record->len != sizeof head)
		return;
	memcpy(&head, record->data, sizeof head);
	CLIENT_OUTSIDE(callbacks->votequorum_expectedvotes_notify_fn(handle, head.context,
	    head.expected_votes));
}

static void
event_extra(const votequorum_model_v1_data_t *callbacks, uint64_t handle,
    const struct client_record *record)
{
	struct vq_wire_extra_head head;
	void *data;

	if (callbacks->votequorum_qdevice_extra_info_fn == nullptr || record->len < sizeof head)
		return;
	memcpy(&head, record->data, sizeof head);
	data = list_of(record, sizeof head, head.len, 1);
	if (data == nullptr)
		return;
	CLIENT_OUTSIDE(callbacks->votequorum_qdevice_extra_info_fn(handle, head.context,
	    head.node_id, head.len, data));
}

/* An event counts for CS_DISPATCH_ONE even without a callback.  Those of a later daemon are
 * skipped. */
static cs_error_t
event(void *object, uint64_t handle, const struct client_record *record)
{
	const struct votequorum *votequorum = object;

	if (record->function == VQ_EVENT_NODES)
		event_nodes(&votequorum->callbacks, handle, record);
	else if (record->function == VQ_EVENT_QUORUM)
		event_quorum(&votequorum->callbacks, handle, record);
	else if (record->function == VQ_EVENT_EXPECTED)
		event_expected(&votequorum->callbacks, handle, record);
	else if (record->function == VQ_EVENT_EXTRA)
		event_extra(&votequorum->callbacks, handle, record);
	else
		return CS_ERR_TRY_AGAIN;
	return CS_OK;
}

cs_error_t
votequorum_dispatch(votequorum_handle_t handle, cs_dispatch_flags_t dispatch_types)
{
	return session_dispatch(&handles, handle, dispatch_types, event);
}

/* --- the state --- */

cs_error_t
votequorum_getinfo(votequorum_handle_t handle, unsigned int nodeid, struct votequorum_info *info)
{
	struct vq_wire_node ask = { .node_id = nodeid };
	const struct iovec iov = { .iov_base = &ask, .iov_len = sizeof ask };
	struct vq_wire_info found;
	cs_error_t error;

	if (info == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = session_call(&handles, handle, VQ_CALL_INFO, &iov, 1, &found, sizeof found);
	if (error != CS_OK)
		return error;
	*info = (struct votequorum_info) {
		.node_id = found.node_id,
		.node_state = found.node_state,
		.node_votes = found.node_votes,
		/* Programs show it as the expected votes of the cluster, so it follows changes at
		 * run time, as with the 3.x generation. */
		.node_expected_votes = found.highest_expected,
		.highest_expected = found.highest_expected,
		.total_votes = found.total_votes,
		.quorum = found.quorum,
		.flags = found.flags,
		.qdevice_votes = found.device_votes,
	};
	(void) snprintf(info->qdevice_name, sizeof info->qdevice_name, "%.*s",
	    (int) sizeof info->qdevice_name - 1, found.device_name);
	return CS_OK;
}

cs_error_t
votequorum_trackstart(votequorum_handle_t handle, uint64_t context, unsigned int flags)
{
	const struct vq_wire_track ask = { .context = context, .flags = flags };

	return session_track(&handles, handle, VQ_CALL_TRACK, &ask, sizeof ask);
}

cs_error_t
votequorum_trackstop(votequorum_handle_t handle)
{
	return session_track(&handles, handle, VQ_CALL_UNTRACK, nullptr, 0);
}

/* --- changing votes --- */

cs_error_t
votequorum_setexpected(votequorum_handle_t handle, unsigned int expected_votes)
{
	const struct vq_wire_number ask = { .number = expected_votes };

	return session_order(&handles, handle, VQ_CALL_EXPECTED, &ask, sizeof ask);
}

cs_error_t
votequorum_setvotes(votequorum_handle_t handle, unsigned int nodeid, unsigned int votes)
{
	const struct vq_wire_node ask = { .node_id = nodeid, .votes = votes };

	return session_order(&handles, handle, VQ_CALL_VOTES, &ask, sizeof ask);
}

/* --- quorum devices --- */

/* False: there is no name, or it is longer than a program of the 3.x generation can read. */
static bool
name_copy(const char *name, char copy[VQ_WIRE_NAME_BYTES])
{
	if (name == nullptr || name[0] == '\0' || strlen(name) >= VOTEQUORUM_QDEVICE_MAX_NAME_LEN)
		return false;
	(void) snprintf(copy, VQ_WIRE_NAME_BYTES, "%s", name);
	return true;
}

static cs_error_t
device_order(votequorum_handle_t handle, uint32_t function, const char *name,
    struct vq_wire_device *ask)
{
	if (!name_copy(name, ask->name))
		return CS_ERR_INVALID_PARAM;
	return session_order(&handles, handle, function, ask, sizeof *ask);
}

cs_error_t
votequorum_qdevice_register(votequorum_handle_t handle, const char *name)
{
	return device_order(handle, VQ_CALL_DEVICE_REGISTER, name,
	    &(struct vq_wire_device) { .value = 0 });
}

cs_error_t
votequorum_qdevice_unregister(votequorum_handle_t handle, const char *name)
{
	return device_order(handle, VQ_CALL_DEVICE_UNREGISTER, name,
	    &(struct vq_wire_device) { .value = 0 });
}

cs_error_t
votequorum_qdevice_update(votequorum_handle_t handle, const char *oldname, const char *newname)
{
	struct { struct vq_wire_device device; char name[VQ_WIRE_NAME_BYTES]; } ask;

	memset(&ask, 0, sizeof ask);
	if (!name_copy(oldname, ask.device.name) || !name_copy(newname, ask.name))
		return CS_ERR_INVALID_PARAM;
	return session_order(&handles, handle, VQ_CALL_DEVICE_RENAME, &ask, sizeof ask);
}

cs_error_t
votequorum_qdevice_poll(votequorum_handle_t handle, const char *name, unsigned int cast_vote,
    votequorum_ring_id_t ring_id)
{
	return device_order(handle, VQ_CALL_DEVICE_POLL, name, &(struct vq_wire_device) {
	    .ring_seq = ring_id.seq, .ring_rep = ring_id.nodeid, .value = cast_vote });
}

cs_error_t
votequorum_qdevice_master_wins(votequorum_handle_t handle, const char *name, unsigned int allow)
{
	return device_order(handle, VQ_CALL_DEVICE_MASTER_WINS, name,
	    &(struct vq_wire_device) { .value = allow });
}

cs_error_t
votequorum_get_qdevice_extra_info(votequorum_handle_t handle, unsigned int nodeid, uint32_t *size,
    void *extra_info)
{
	struct vq_wire_node ask = { .node_id = nodeid };
	const struct iovec iov = { .iov_base = &ask, .iov_len = sizeof ask };
	struct vq_wire_extra found;
	cs_error_t error;

	if (size == nullptr || extra_info == nullptr)
		return CS_ERR_INVALID_PARAM;
	*size = 0;
	error = session_call(&handles, handle, VQ_CALL_EXTRA_GET, &iov, 1, &found, sizeof found);
	if (error != CS_OK)
		return error;
	if (found.len > sizeof found.data)
		return CS_ERR_LIBRARY;
	*size = found.len;
	memcpy(extra_info, found.data, found.len);
	return CS_OK;
}

cs_error_t
votequorum_set_qdevice_extra_info(votequorum_handle_t handle, uint32_t size, const void *extra_info)
{
	if (size > VQ_WIRE_EXTRA_BYTES || (size > 0 && extra_info == nullptr))
		return CS_ERR_INVALID_PARAM;
	return session_order(&handles, handle, VQ_CALL_EXTRA_SET, extra_info, size);
}

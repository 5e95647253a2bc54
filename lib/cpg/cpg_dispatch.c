/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Turns events of the daemon into callbacks.  A callback gets the message where it is, mostly in
 * the shared ring.  It may dispatch again, and it may finalize the handle, whose object lives until
 * the dispatch returns.
 */
#include <stdlib.h>
#include <string.h>

#include "lib/cpg/cpg_private.h"

static_assert(sizeof(struct cpg_wire_address) == sizeof(struct cpg_address), "same layout");
static_assert(offsetof(struct cpg_wire_address, reason) == offsetof(struct cpg_address, reason),
    "same layout");
static_assert(sizeof(struct cpg_wire_name) == sizeof(struct cpg_name), "same layout");

enum outcome {
	NOTHING_DUE,		/* the event needs no callback */
	DONE,			/* the callback was called, or is NULL */
	BROKEN,			/* the event is not valid */
	NO_MEMORY,
};

static void
partial_drop(struct cpg_partial *partial)
{
	LIST_REMOVE(partial, link);
	client_free(partial);
}

void
cpg_partials_drop(struct cpg *cpg)
{
	while (!LIST_EMPTY(&cpg->partial))
		partial_drop(LIST_FIRST(&cpg->partial));
}

static struct cpg_partial *
partial_find(struct cpg *cpg, uint32_t node_id, uint32_t pid)
{
	struct cpg_partial *partial;

	LIST_FOREACH(partial, &cpg->partial, link)
		if (partial->node_id == node_id && partial->pid == pid)
			return partial;
	return nullptr;
}

/* When another process of this node has our own pid in groups, the two are exchanged: so we find
 * ourselves by getpid(), and each member has a number of its own. */
uint32_t
cpg_pid_shown(const struct cpg *cpg, uint32_t node_id, uint32_t pid)
{
	if (node_id != cpg->node_id || !__atomic_load_n(&cpg->renamed, __ATOMIC_ACQUIRE))
		return pid;
	if (pid == cpg->pid)
		return cpg->own_pid;
	return pid == cpg->own_pid ? cpg->pid : pid;
}

static void
call_deliver(struct cpg *cpg, cpg_handle_t handle, uint32_t node_id, uint32_t pid, void *msg,
    size_t len)
{
	/* Copy the name: a callback that dispatches may leave and join another group. */
	struct cpg_name group = cpg->group;

	if (cpg->model.cpg_deliver_fn != nullptr)
		CLIENT_OUTSIDE(cpg->model.cpg_deliver_fn(handle, &group, node_id,
		    cpg_pid_shown(cpg, node_id, pid), msg, len));
}

static enum outcome
on_deliver(struct cpg *cpg, cpg_handle_t handle, uint8_t *data, size_t len)
{
	struct cpg_wire_deliver head;

	if (len < sizeof head)
		return BROKEN;
	memcpy(&head, data, sizeof head);
	call_deliver(cpg, handle, head.node_id, head.pid, data + sizeof head, len - sizeof head);
	return DONE;
}

static enum outcome
partial_begin(struct cpg *cpg, const struct cpg_wire_deliver_part *head)
{
	struct cpg_partial *partial = partial_find(cpg, head->node_id, head->pid);

	if (partial != nullptr)	/* the sender has started again */
		partial_drop(partial);
	if (head->total_bytes > CPG_WIRE_LARGE_BYTES_MAX)
		return BROKEN;
	partial = client_malloc(sizeof *partial + head->total_bytes);
	if (partial == nullptr)
		return NO_MEMORY;
	*partial = (struct cpg_partial) { .node_id = head->node_id, .pid = head->pid,
	    .late = (head->flags & CPG_WIRE_PART_LATE) != 0, .total = head->total_bytes };
	LIST_INSERT_HEAD(&cpg->partial, partial, link);
	return NOTHING_DUE;
}

/* A part of a large message.  Parts are dropped when the first one is missing, because it was sent
 * before this process joined, or because another process has joined since.  A message is also
 * dropped when its parts are longer than its first part says.  All members receive the same parts,
 * so all drop the message at the same place. */
static enum outcome
on_part(struct cpg *cpg, cpg_handle_t handle, const uint8_t *data, size_t len)
{
	struct cpg_wire_deliver_part head;
	struct cpg_partial *partial;
	enum outcome outcome;

	if (len < sizeof head)
		return BROKEN;
	memcpy(&head, data, sizeof head);
	data += sizeof head;
	len -= sizeof head;
	if ((head.flags & CPG_WIRE_PART_FIRST) != 0) {
		outcome = partial_begin(cpg, &head);
		if (outcome != NOTHING_DUE)
			return outcome;
	}
	partial = partial_find(cpg, head.node_id, head.pid);
	if (partial == nullptr)
		return NOTHING_DUE;
	if (len > partial->total - partial->len) {
		partial_drop(partial);
		return NOTHING_DUE;
	}
	memcpy(partial->data + partial->len, data, len);
	partial->len += len;
	if ((head.flags & CPG_WIRE_PART_LAST) == 0)
		return NOTHING_DUE;
	if (partial->len != partial->total) {
		partial_drop(partial);
		return NOTHING_DUE;
	}
	LIST_REMOVE(partial, link);
	call_deliver(cpg, handle, partial->node_id, partial->pid, partial->data, partial->len);
	client_free(partial);
	return DONE;
}

/* The place of this process's own large message in the order.  The sending thread has kept it. */
static enum outcome
on_own(struct cpg *cpg, cpg_handle_t handle)
{
	struct cpg_own *own;

	(void) pthread_mutex_lock(&cpg->lock);
	own = STAILQ_FIRST(&cpg->own);
	if (own != nullptr)
		STAILQ_REMOVE_HEAD(&cpg->own, link);
	(void) pthread_mutex_unlock(&cpg->lock);
	if (own == nullptr)
		return BROKEN;
	call_deliver(cpg, handle, cpg->node_id, cpg->pid, own->data, own->len);
	client_free(own);
	return DONE;
}

static void
partials_update(struct cpg *cpg, const struct cpg_address *left, size_t left_count,
    size_t joined_count)
{
	struct cpg_partial *partial;

	/* The new members lack the first parts, so all members drop these messages, as the engine
	 * does. */
	if (joined_count > 0)
		cpg_partials_drop(cpg);
	for (size_t i = 0; i < left_count; i++) {
		partial = partial_find(cpg, left[i].nodeid, left[i].pid);
		/* The rest of the message may still come.  If not, the next join drops it. */
		if (partial != nullptr
		    && !(partial->late && left[i].reason == CPG_REASON_NODEDOWN))
			partial_drop(partial);
		if (left[i].nodeid == cpg->node_id && left[i].pid == cpg->pid)
			cpg_partials_drop(cpg);
	}
}

static void
pids_show(struct cpg *cpg, struct cpg_address *address, size_t count)
{
	/* The change of our own join may come before cpg_join() has stored our process id. */
	(void) cpg_is_joined(cpg);
	for (size_t i = 0; i < count; i++)
		address[i].pid = cpg_pid_shown(cpg, address[i].nodeid, address[i].pid);
}

static enum outcome
on_confchg(struct cpg *cpg, cpg_handle_t handle, uint8_t *data, size_t len)
{
	struct cpg_wire_confchg head;
	struct cpg_address *members;
	const struct cpg_address *left, *joined;
	struct cpg_name group;
	size_t count;

	if (len < sizeof head)
		return BROKEN;
	memcpy(&head, data, sizeof head);
	count = (size_t) head.member_count + head.left_count + head.joined_count;
	if (head.name.length > CPG_MAX_NAME_LENGTH
	    || len - sizeof head != count * sizeof(struct cpg_address))
		return BROKEN;
	members = (struct cpg_address *) (void *) (data + sizeof head);
	left = members + head.member_count;
	joined = left + head.left_count;
	memcpy(&group, &head.name, sizeof group);
	cpg->group = group;
	partials_update(cpg, left, head.left_count, head.joined_count);
	pids_show(cpg, members, count);
	if (cpg->model.cpg_confchg_fn != nullptr)
		CLIENT_OUTSIDE(cpg->model.cpg_confchg_fn(handle, &group, members, head.member_count,
		    left, head.left_count, joined, head.joined_count));
	return DONE;
}

static enum outcome
on_totem(const struct cpg *cpg, cpg_handle_t handle, const uint8_t *data, size_t len)
{
	struct cpg_wire_totem head;
	struct cpg_ring_id ring;

	if (len < sizeof head)
		return BROKEN;
	memcpy(&head, data, sizeof head);
	if (len - sizeof head != (size_t) head.member_count * sizeof(uint32_t))
		return BROKEN;
	ring = (struct cpg_ring_id) { .nodeid = head.ring_rep, .seq = head.ring_seq };
	if (cpg->model.cpg_totem_confchg_fn != nullptr)
		CLIENT_OUTSIDE(cpg->model.cpg_totem_confchg_fn(handle, ring, head.member_count,
		    (const uint32_t *) (const void *) (data + sizeof head)));
	return DONE;
}

static enum outcome
run(struct cpg *cpg, cpg_handle_t handle, const struct client_record *record)
{
	/* The application may write to its message while the record is lent. */
	uint8_t *data = (uint8_t *) (uintptr_t) record->data;

	switch (record->function) {
	case CPG_EVENT_DELIVER:
		return on_deliver(cpg, handle, data, record->len);
	case CPG_EVENT_PART:
		return on_part(cpg, handle, data, record->len);
	case CPG_EVENT_OWN:
		return on_own(cpg, handle);
	case CPG_EVENT_CONFCHG:
		return on_confchg(cpg, handle, data, record->len);
	case CPG_EVENT_TOTEM:
		return on_totem(cpg, handle, data, record->len);
	default:	/* tidy: open set: a number of the daemon's */
		return BROKEN;
	}
}

static cs_error_t
on_event(void *object, cpg_handle_t handle, const struct client_record *record)
{
	struct cpg *cpg = object;
	const enum outcome outcome = run(cpg, handle, record);

	if (outcome == DONE)
		return CS_OK;
	if (outcome == NOTHING_DUE)
		return CS_ERR_TRY_AGAIN;
	/* An event that cannot be delivered must not be skipped.  So this process leaves the group
	 * by hanging up. */
	client_interrupt(cpg->session.client);
	return outcome == NO_MEMORY ? CS_ERR_NO_MEMORY : CS_ERR_LIBRARY;
}

cs_error_t
cpg_dispatch(cpg_handle_t handle, cs_dispatch_flags_t dispatch_types)
{
	return session_dispatch(&cpg_handles, handle, dispatch_types, on_event);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The extra information of quorum devices: bytes that each node publishes to the members of its
 * ring.  They have no effect on quorum.  Section 10 of PROTOCOL.md has the rules.
 */
#include <stdlib.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_engine.h"

static struct vq_extra *
extra_find(const struct vq *vq, uint32_t node_id)
{
	struct vq_extra *extra;

	LIST_FOREACH(extra, &vq->extras, link) {
		if (extra->node_id == node_id)
			break;
	}
	return extra;
}

static void
extra_drop(struct vq_extra *extra)
{
	LIST_REMOVE(extra, link);
	free(extra);
}

/* Replaces the bytes of a node, and keeps the rest of its entry.  NULL: there is no memory. */
static struct vq_extra *
extra_replace(struct vq *vq, uint32_t node_id, const void *data, size_t len)
{
	struct vq_extra *before = extra_find(vq, node_id), *extra = malloc(sizeof *extra + len);

	cs_assert(len <= VQ_WIRE_EXTRA_BYTES);
	if (extra == nullptr)
		return nullptr;
	*extra = before != nullptr ? *before : (struct vq_extra) { .node_id = node_id };
	extra->len = (uint32_t) len;
	if (len > 0)
		memcpy(extra->data, data, len);
	if (before != nullptr)
		extra_drop(before);
	LIST_INSERT_HEAD(&vq->extras, extra, link);
	return extra;
}

const struct vq_extra *
vq_extra_of(const struct vq *vq, uint32_t node_id)
{
	const struct vq_extra *extra = extra_find(vq, node_id);

	return extra != nullptr && extra->len > 0 ? extra : nullptr;
}

void
vq_extra_end(struct vq *vq)
{
	for (struct vq_extra *extra = LIST_FIRST(&vq->extras), *next; extra != nullptr;
	    extra = next) {
		next = LIST_NEXT(extra, link);
		free(extra);
	}
}

/* --- the value of this node --- */

static void
own_changed(struct vq *vq)
{
	vq->extra_serial++;
	vq->extra_sent = false;
	vq_flush(vq);
}

/* X1.  A device may repeat a refused call in a loop, instead of casting its vote. */
cs_error_t
vq_extra_set(struct vq *vq, const void *data, size_t len)
{
	if (len > VQ_WIRE_EXTRA_BYTES)
		return CS_ERR_INVALID_PARAM;
	if (vq->device.client == nullptr)
		return CS_ERR_NOT_EXIST;
	if (extra_replace(vq, vq->own_id, data, len) == nullptr)
		return CS_ERR_NO_MEMORY;
	own_changed(vq);
	return CS_OK;
}

void
vq_extra_clear(struct vq *vq)
{
	struct vq_extra *own = extra_find(vq, vq->own_id);

	if (own == nullptr || own->len == 0)
		return;
	own->len = 0;
	own_changed(vq);
}

/* --- the ring --- */

/* X4 */
void
vq_extra_ring(struct vq *vq)
{
	for (struct vq_extra *extra = LIST_FIRST(&vq->extras), *next; extra != nullptr;
	    extra = next) {
		const struct vq_node *node = vq_node_find(vq, extra->node_id);

		next = LIST_NEXT(extra, link);
		if (extra->node_id != vq->own_id
		    && (node == nullptr || node->incarnation != extra->incarnation))
			extra_drop(extra);
	}
	vq->extra_sent = false;
}

/* X2 */
int
vq_extra_send(struct vq *vq)
{
	const struct vq_extra *own = extra_find(vq, vq->own_id);
	int r;

	if (own == nullptr || vq->extra_sent)
		return 0;
	r = vq_send(vq, CS_AGREED, &(struct vq_message) { .type = VQ_MESSAGE_EXTRA,
	    .serial = vq->extra_serial, .extra = own->data, .extra_len = own->len });
	vq->extra_sent = r == 0;
	return r;
}

/* X3.  The bytes of this node may be newer than its message, so they stay. */
void
vq_deliver_extra(struct vq *vq, const struct vq_node *node, const struct vq_message *message)
{
	struct vq_extra *extra = extra_find(vq, node->node_id);
	const bool is_own = node->node_id == vq->own_id;
	const bool is_change = extra != nullptr ? message->serial > extra->serial : vq->active;

	if (extra != nullptr ? message->serial < extra->serial : is_own)
		return;
	if (!is_own)
		extra = extra_replace(vq, node->node_id, message->extra, message->extra_len);
	if (extra == nullptr)
		vq->ops->fail(vq->host, "out of memory for the information of a quorum device");
	extra->serial = message->serial;
	extra->incarnation = node->incarnation;
	if (message->extra_len > 0 || is_change)
		vq_event_extra(vq, nullptr, node->node_id, message->extra, message->extra_len);
}

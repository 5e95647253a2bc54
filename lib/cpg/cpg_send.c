/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Sending.  A message becomes one record in the ring to the daemon.  A message that is too large
 * for that is sent in parts.  When a process joins before the last part, it lacks the first ones,
 * so all members drop the message.  The sender therefore waits until the last part has its place in
 * the order, and starts again if the message was dropped.  It keeps its message for its own
 * delivery.
 */
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/clock.h>
#include "lib/cpg/cpg_private.h"

#define PARTS_ON_STACK	16u
#define PARTS_MAX	1024u		/* IOV_MAX of Linux */
#define LARGE_TRIES	16u		/* a try fails when a process joins meanwhile */
#define LARGE_WAIT_NS	500000		/* between two attempts when the ring is full */

/* The total length, or SIZE_MAX when the list is not valid. */
static size_t
iov_total(const struct iovec *iov, unsigned int iov_len)
{
	size_t total = 0;

	for (unsigned int i = 0; i < iov_len; i++) {
		if (iov[i].iov_base == nullptr && iov[i].iov_len > 0)
			return SIZE_MAX;
		if (iov[i].iov_len > SIZE_MAX - 1 - total)
			return SIZE_MAX - 1;
		total += iov[i].iov_len;
	}
	return total;
}

static cs_error_t
send_whole(struct cpg *cpg, uint32_t guarantee, const struct iovec *iov, unsigned int iov_len)
{
	struct cpg_wire_mcast head = { .guarantee = guarantee };
	struct iovec few[PARTS_ON_STACK + 1], *parts = few;
	size_t bytes;
	cs_error_t error;

	if (iov_len > PARTS_ON_STACK) {
		if (ckd_add(&bytes, iov_len, 1) || ckd_mul(&bytes, bytes, sizeof *parts))
			return CS_ERR_NO_MEMORY;
		parts = client_malloc(bytes);
		if (parts == nullptr)
			return CS_ERR_NO_MEMORY;
	}
	parts[0] = (struct iovec) { .iov_base = &head, .iov_len = sizeof head };
	if (iov_len > 0)
		memcpy(parts + 1, iov, iov_len * sizeof *iov);
	error = client_send(cpg->session.client, CPG_RECORD_MCAST, parts, iov_len + 1u);
	if (parts != few)
		client_free(parts);
	return error;
}

/* --- large messages ------------------------------------------------------------------------ */

static void
wait_a_little(void)
{
	clock_sleep(LARGE_WAIT_NS);
	(void) client_read_ahead();
}

static struct cpg_own *
own_new(const struct iovec *iov, unsigned int iov_len, size_t total)
{
	struct cpg_own *own = client_malloc(sizeof *own + total);
	size_t at = 0;

	if (own == nullptr)
		return nullptr;
	own->len = total;
	for (unsigned int i = 0; i < iov_len; i++) {
		if (iov[i].iov_len == 0)
			continue;
		memcpy(own->data + at, iov[i].iov_base, iov[i].iov_len);
		at += iov[i].iov_len;
	}
	return own;
}

static void
own_queue(struct cpg *cpg, struct cpg_own *own)
{
	(void) pthread_mutex_lock(&cpg->lock);
	STAILQ_INSERT_TAIL(&cpg->own, own, link);
	(void) pthread_mutex_unlock(&cpg->lock);
}

/* Remove the message from the list for dispatching.  False: it was dispatched already. */
static bool
own_unqueue(struct cpg *cpg, struct cpg_own *own)
{
	struct cpg_own *queued;

	(void) pthread_mutex_lock(&cpg->lock);
	STAILQ_FOREACH(queued, &cpg->own, link)
		if (queued == own)
			break;
	if (queued != nullptr)
		STAILQ_REMOVE(&cpg->own, own, cpg_own, link);
	(void) pthread_mutex_unlock(&cpg->lock);
	return queued != nullptr;
}

/* CS_ERR_TRY_AGAIN: the ring had no room even for the first part. */
static cs_error_t
parts_send(struct cpg *cpg, uint32_t guarantee, const struct cpg_own *own)
{
	struct cpg_wire_part head = { .guarantee = guarantee, .flags = CPG_WIRE_PART_FIRST,
	    .total_bytes = (uint32_t) own->len };
	struct iovec iov[2] = { { .iov_base = &head, .iov_len = sizeof head } };
	size_t done = 0;
	cs_error_t error;

	while (done < own->len) {
		iov[1].iov_base = (void *) (uintptr_t) (own->data + done);
		iov[1].iov_len = own->len - done < CPG_WIRE_PART_BYTES_MAX ?
		    own->len - done : CPG_WIRE_PART_BYTES_MAX;
		error = client_send(cpg->session.client, CPG_RECORD_PART, iov, 2);
		if (error == CS_ERR_TRY_AGAIN && done > 0) {
			wait_a_little();
			continue;
		}
		if (error != CS_OK)
			return error;
		done += iov[1].iov_len;
		head.flags = 0;
	}
	return CS_OK;
}

/* End the message and get its result: CS_OK, CS_ERR_TRY_AGAIN (the members have dropped it),
 * CS_ERR_NOT_EXIST or CS_ERR_LIBRARY. */
static cs_error_t
parts_end(struct cpg *cpg, uint32_t guarantee)
{
	struct cpg_wire_mcast end = { .guarantee = guarantee };
	struct cpg_wire_reply reply;
	cs_error_t error;

	for (;;) {
		error = cpg_call(cpg, CPG_CALL_LARGE_END, &end, sizeof end, &reply, sizeof reply);
		if (error != CS_ERR_BUSY)
			return error;
		wait_a_little();
	}
}

static cs_error_t
send_large(struct cpg *cpg, uint32_t guarantee, const struct iovec *iov, unsigned int iov_len,
    size_t total)
{
	CANCEL_DEFER;
	struct cpg_own *own = own_new(iov, iov_len, total);
	cs_error_t error = CS_ERR_TRY_AGAIN;

	if (own == nullptr)
		return CS_ERR_NO_MEMORY;
	client_lock_reading(&cpg->large_lock);
	for (unsigned int i = 0; i < LARGE_TRIES && error == CS_ERR_TRY_AGAIN; i++) {
		error = parts_send(cpg, guarantee, own);
		if (error != CS_OK)
			break;
		own_queue(cpg, own);
		error = parts_end(cpg, guarantee);
		if (error != CS_OK && !own_unqueue(cpg, own)) {
			own = nullptr;	/* the daemon ended after the message was ordered */
			break;
		}
	}
	(void) pthread_mutex_unlock(&cpg->large_lock);
	if (error != CS_OK)
		client_free(own);
	return error;
}

static cs_error_t
mcast(struct cpg *cpg, cpg_guarantee_t guarantee, const struct iovec *iov, unsigned int iov_len)
{
	size_t total;

	if ((iov == nullptr && iov_len > 0) || iov_len > PARTS_MAX)
		return CS_ERR_INVALID_PARAM;
	if (guarantee > CPG_TYPE_SAFE)
		guarantee = CPG_TYPE_AGREED;
	total = iov_total(iov, iov_len);
	if (total == SIZE_MAX)
		return CS_ERR_INVALID_PARAM;
	if (total > CPG_WIRE_LARGE_BYTES_MAX)
		return CS_ERR_TOO_BIG;
	if (!cpg_is_joined(cpg))
		return client_is_lost(cpg->session.client) ? CS_ERR_LIBRARY : CS_ERR_NOT_EXIST;
	if (client_is_behind(cpg->session.client))
		return CS_ERR_TRY_AGAIN;
	if (total > CPG_WIRE_MESSAGE_BYTES_MAX)
		return send_large(cpg, guarantee, iov, iov_len, total);
	return send_whole(cpg, guarantee, iov, iov_len);
}

cs_error_t
cpg_mcast_joined(cpg_handle_t handle, cpg_guarantee_t guarantee, const struct iovec *iovec,
    unsigned int iov_len)
{
	SESSION_USE(struct cpg *cpg, &cpg_handles, handle);

	if (cpg == nullptr)
		return CS_ERR_BAD_HANDLE;
	return mcast(cpg, guarantee, iovec, iov_len);
}

/* --- zero-copy buffers --------------------------------------------------------------------- */

/* The buffer that contains `at`.  The lock is held. */
static struct cpg_zcb *
zcb_find(struct cpg *cpg, const void *at)
{
	const uintptr_t address = (uintptr_t) at;
	struct cpg_zcb *zcb;

	LIST_FOREACH(zcb, &cpg->zcb, link)
		if (address >= (uintptr_t) zcb->data
		    && address - (uintptr_t) zcb->data <= zcb->size)
			return zcb;
	return nullptr;
}

cs_error_t
cpg_zcb_alloc(cpg_handle_t handle, size_t size, void **buffer)
{
	SESSION_USE(struct cpg *cpg, &cpg_handles, handle);
	struct cpg_zcb *zcb;

	if (buffer == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (cpg == nullptr)
		return CS_ERR_BAD_HANDLE;
	zcb = size > CPG_WIRE_LARGE_BYTES_MAX ? nullptr : client_malloc(sizeof *zcb + size);
	if (zcb != nullptr) {
		zcb->size = size;
		(void) pthread_mutex_lock(&cpg->lock);
		LIST_INSERT_HEAD(&cpg->zcb, zcb, link);
		(void) pthread_mutex_unlock(&cpg->lock);
		*buffer = zcb->data;
	}
	return zcb != nullptr ? CS_OK : CS_ERR_NO_MEMORY;
}

cs_error_t
cpg_zcb_free(cpg_handle_t handle, void *buffer)
{
	SESSION_USE(struct cpg *cpg, &cpg_handles, handle);
	struct cpg_zcb *zcb;

	if (cpg == nullptr)
		return CS_ERR_BAD_HANDLE;
	(void) pthread_mutex_lock(&cpg->lock);
	zcb = zcb_find(cpg, buffer);
	if (zcb != nullptr && buffer == zcb->data)
		LIST_REMOVE(zcb, link);
	else
		zcb = nullptr;
	(void) pthread_mutex_unlock(&cpg->lock);
	if (zcb == nullptr)
		return CS_ERR_INVALID_PARAM;
	client_free(zcb);
	return CS_OK;
}

cs_error_t
cpg_zcb_mcast_joined(cpg_handle_t handle, cpg_guarantee_t guarantee, void *msg, size_t msg_len)
{
	SESSION_USE(struct cpg *cpg, &cpg_handles, handle);
	struct iovec iov = { .iov_base = msg, .iov_len = msg_len };
	const struct cpg_zcb *zcb;
	bool inside;

	if (cpg == nullptr)
		return CS_ERR_BAD_HANDLE;
	(void) pthread_mutex_lock(&cpg->lock);
	zcb = zcb_find(cpg, msg);
	inside = zcb != nullptr
	    && msg_len <= zcb->size - ((uintptr_t) msg - (uintptr_t) zcb->data);
	(void) pthread_mutex_unlock(&cpg->lock);
	return inside ? mcast(cpg, guarantee, &iov, 1) : CS_ERR_INVALID_PARAM;
}

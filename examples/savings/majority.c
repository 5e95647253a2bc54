/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * After a partition, only the part with quorum pays money out.  The others still take deposits,
 * because these can be merged.  The option --both-partitions turns this file off.
 */
#include "server.h"

static void
on_quorum(quorum_handle_t handle, uint32_t quorate, struct quorum_ring_id ring, uint32_t count,
    const uint32_t *nodes)
{
	const void *context = NULL;
	union { const void *context; struct majority *majority; } to;

	(void) count;
	(void) nodes;
	(void) quorum_context_get(handle, &context);	/* our own handle, set at once */
	to.context = context;
	if (to.majority->quorate != (quorate != 0) || to.majority->quorum_ring == 0)
		say("quorum: %s", quorate != 0 ? "yes" : "no, so nothing is paid out here");
	to.majority->quorum_ring = ring.seq;
	to.majority->quorate = quorate != 0;
}

cs_error_t
majority_connect(struct majority *majority)
{
	quorum_model_v1_data_t model = { .quorum_notify_fn = on_quorum, };
	uint32_t type = QUORUM_FREE;
	cs_error_t error;

	if (!majority->wanted)
		return CS_OK;
	error = quorum_model_initialize(&majority->quorum, QUORUM_MODEL_V1,
	    (quorum_model_data_t *) (void *) &model, &type, majority);
	if (error != CS_OK)
		return error;
	error = quorum_fd_get(majority->quorum, &majority->fd);
	if (error == CS_OK)
		error = quorum_trackstart(majority->quorum, CS_TRACK_CHANGES);
	if (error == CS_OK && type == QUORUM_FREE)
		say("quorum: nobody decides about it, so every part pays out; see votequorum(5)");
	return error;
}

void
majority_disconnect(struct majority *majority)
{
	if (majority->fd >= 0)
		(void) quorum_finalize(majority->quorum);
	*majority = (struct majority) { .wanted = majority->wanted, .fd = -1, };
}

cs_error_t
majority_look(struct majority *majority)
{
	return majority->fd < 0 ? CS_OK : quorum_dispatch(majority->quorum, CS_DISPATCH_ALL);
}

/* Without a connection nothing can be paid out, and nobody needs to wait. */
bool
majority_known(const struct majority *majority)
{
	return majority->fd < 0
	    || (majority->group_ring != 0 && majority->group_ring == majority->quorum_ring);
}

bool
majority_pays(const struct majority *majority)
{
	return !majority->wanted || majority->quorate;
}

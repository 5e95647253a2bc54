/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Predictions of quorum, for the engine and for corosync-quorumtool, whose manual page describes
 * the steps.  They are applied to a copy of the ring, with the functions that the engine uses.
 */
#ifndef ENGINES_VOTEQUORUM_PREDICT_H
#define ENGINES_VOTEQUORUM_PREDICT_H
#include <corosync/ipc/votequorum_wire.h>

#include "exec/engines/votequorum/votequorum_ring.h"

#define VQ_STEPS_MAX	400u

enum vq_action { VQ_DO_LEAVE, VQ_DO_JOIN, VQ_DO_LOAD, VQ_DO_START, VQ_DO_RESUME };

struct vq_plan_step {
	enum vq_action action;
	struct vq_voters nodes;
	bool has_file;
	struct vq_settings settings;
};

struct vq_plan {
	size_t count;			/* of the valid steps */
	bool needs_daemon;
	const char *fault;		/* of the next step; NULL: all are valid */
};

struct vq_present {			/* what the asked daemon knows */
	const struct vq_ring *ring;
	const struct vq_settings *settings;
	uint32_t own_id;
	struct vq_voters ended[VQ_NODES_MAX];	/* as each member has seen it, by its place */
	struct vq_voters able;		/* the witness would vote for a half with one of these */
	struct vq_voters storing;	/* former members that had stored the voters */
	struct vq_stored stored;	/* on its disk, if `has_settings` */
	bool shrink_due, keys_used;	/* as in struct vq */
};

/* --- votequorum_plan.c: the text of the steps --- */

struct vq_plan vq_plan_check(const char *steps);
/* Reads a step of a valid plan, and advances `*at`.  False: there are no more. */
bool vq_plan_next(const char **at, struct vq_plan_step *ret_step);

/* --- votequorum_future.c: the cluster after each step --- */

#define VQ_HELP_DEVICE	1u
#define VQ_HELP_WITNESS	2u

struct vq_future;

/* `help` says who votes for each ring.  `present` is NULL if no node runs.  NULL: no memory. */
struct vq_future *vq_future_new(const struct vq_present *present, uint32_t help);
void vq_future_free(struct vq_future *future);
void vq_future_settle(struct vq_future *future);
/* 0; -ENOMEM; -E2BIG: there are too many nodes. */
int vq_future_step(struct vq_future *future, const struct vq_plan_step *step);
struct vq_result vq_future_result(const struct vq_future *future);
/* Has a device or a witness voted for any of its rings? */
bool vq_future_was_helped(const struct vq_future *future);
/* Of a new future: would quorum outlast the failure of the members at these places? */
bool vq_future_survives(struct vq_future *future, const bool failed[VQ_NODES_MAX]);

/* --- votequorum_predict.c: the answer --- */

/* `present` may be NULL unless the plan needs a daemon.  CS_ERR_MESSAGE_ERROR: the steps are not
 * valid; CS_ERR_TOO_BIG: they name too many nodes; CS_ERR_NO_MEMORY. */
struct vq_wire_prediction vq_predict(const struct vq_present *present, const char *steps);
#endif

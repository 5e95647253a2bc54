/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The end of corosync-replicatool in a replica.
 */
#ifndef REPLICA_OPERATOR_H
#define REPLICA_OPERATOR_H
#include "lib/replica/core/core.h"

#include <corosync/ipc/operator_wire.h>

struct answers {
	uint64_t id;			/* by which the tool addresses this replica */
	uint64_t user;			/* of its program */
	uint64_t tool;			/* that asks */
	struct snapshot upload;		/* a backup that is arriving */
	struct operator_head head;
	size_t len;
	uint64_t data[REPLICA_COMMAND_MAX / sizeof(uint64_t)];
};

/* Carries out a question, and sets `head`, `len` and `data`.  False: no answer is due. */
bool answer_make(struct answers *answers, struct core *core, const void *message, size_t len,
    uint64_t now_ns);
/* False: the message is no order, which is a question that may drop a state. */
[[nodiscard]] bool order_read(struct operator_head *head, const void *message, size_t len);
/* Tells the log of an order, whichever replica it is for. */
void order_note(const struct core *core, uint32_t nodeid, uint32_t pid, const void *message,
    size_t len);

struct replica;
struct operator;
/* Starts the thread that answers.  NULL: there is no memory, descriptor or thread for it. */
struct operator *operator_start(struct replica *replica);
/* Called without the lock of the replica, which the thread does not use afterwards. */
void operator_stop(struct operator *operator);
#endif

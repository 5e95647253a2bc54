/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-quorumtool --predict.  The request is not part of libvotequorum's interface.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <corosync/util/json.h>

#include <corosync/ipc/ring.h>

#include "exec/engines/votequorum/votequorum_predict.h"
#include "lib/client/session.h"
#include "tools/common/patience.h"
#include "tools/common/trouble.h"
#include "tools/quorumtool/quorumtool.h"

static cs_error_t
daemon_ask(const char *steps, struct vq_wire_prediction *answer)
{
	static struct client_handles handles = { .destroy = session_destroy };
	const struct iovec iov = ipc_iov(steps, strlen(steps) + 1);
	struct session *session = calloc(1, sizeof *session);
	uint64_t handle;
	cs_error_t error;

	if (session == nullptr)
		return CS_ERR_NO_MEMORY;
	error = session_begin(&handles, session, "votequorum", /* data_rings= */ false, &handle);
	if (error != CS_OK)
		return error;
	error = session_call(&handles, handle, VQ_CALL_PREDICT, &iov, 1, answer, sizeof *answer);
	(void) session_end(&handles, handle);
	return error;
}

static void
error_say(cs_error_t error)
{
	static const struct { cs_error_t error; const char *why; } reasons[] = {
		{ CS_ERR_LIBRARY, "corosync is not running, or is not using votequorum" },
		{ CS_ERR_TOO_BIG, "the steps are too long, or name too many nodes" },
	};

	for (size_t i = 0; i < sizeof reasons / sizeof reasons[0]; i++) {
		if (reasons[i].error != error)
			continue;
		(void) fprintf(stderr, PROGRAM ": cannot predict quorum: %s\n", reasons[i].why);
		return;
	}
	trouble_say(error, PROGRAM ": cannot predict quorum");
}

static void
answer_print(const struct vq_wire_prediction *answer, bool is_present)
{
	static const char *const words[] = { [VQ_VERDICT_NO] = "no", [VQ_VERDICT_YES] = "yes",
	    [VQ_VERDICT_DEVICE] = "device", [VQ_VERDICT_WITNESS] = "witness" };
	json_object *object = json_new_object();

	json_add_string(object, "quorum",
	    words[answer->verdict <= VQ_VERDICT_WITNESS ? answer->verdict : VQ_VERDICT_NO]);
	json_add_uint(object, "votes", answer->votes);
	json_add_uint(object, "needed", answer->needed);
	if (is_present) {
		json_add_uint(object, "failures_borne", answer->failures_borne);
		json_add_ids(object, "vital", answer->vital,
		    answer->vital_count < VQ_NODES_MAX ? answer->vital_count : VQ_NODES_MAX);
	}
	json_print(object, JSON_LINE);
}

int
prediction_show(const char *steps)
{
	const struct vq_plan plan = vq_plan_check(steps);
	struct vq_wire_prediction answer;
	cs_error_t error;

	if (plan.fault != nullptr) {
		(void) fprintf(stderr, PROGRAM ": step %zu %s\n", plan.count + 1, plan.fault);
		return EXIT_FAILURE;
	}
	if (plan.needs_daemon) {
		patience_begin(PROGRAM);
		PATIENCE_RETRY(error, daemon_ask(steps, &answer));
		patience_end();
	} else {
		answer = vq_predict(nullptr, steps);
		error = (cs_error_t) answer.reply.error;
	}
	if (error != CS_OK) {
		error_say(error);
		return EXIT_FAILURE;
	}
	answer_print(&answer, plan.count == 0);
	return trouble_flush(PROGRAM, EXIT_SUCCESS);
}

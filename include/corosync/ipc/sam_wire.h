/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Messages between the supervisor of libsam and the sam engine on one machine.  Native byte order,
 * fixed widths, no padding that differs between 32 and 64 bits.  There are no calls, because the
 * supervisor never waits for the daemon.  Structs may grow at their ends; the receiver takes zeros
 * for what an older sender does not have.
 */
#ifndef COROSYNC_IPC_SAM_WIRE_H
#define COROSYNC_IPC_SAM_WIRE_H
#include <stdint.h>

enum sam_wire_record : uint32_t {
	SAM_RECORD_PROCESS = 1,	/* sam_wire_process: after connecting, and after each change */
	SAM_RECORD_END = 2,	/* sam_wire_end: the supervisor ends */
	SAM_RECORD_PING = 3,	/* empty; only to a daemon that has reported a timeout */
};

enum sam_wire_event : uint32_t {
	SAM_EVENT_QUORUM = 1,	/* sam_wire_quorum: after the first record, and at each change */
	SAM_EVENT_SHOWN = 2,	/* sam_wire_shown: the keys show a record; before the event above */
	SAM_EVENT_PONG = 3,	/* sam_wire_pong: the answer to a ping */
};

enum sam_wire_state : uint32_t {
	SAM_STATE_STOPPED = 0,	/* there are no health checks */
	SAM_STATE_RUNNING = 1,
	SAM_STATE_WAITING = 2,	/* sam_start() waits for quorum */
	SAM_STATE_FAILED = 3,
};

#define SAM_WIRE_TEXT_BYTES	64u	/* with a zero byte */

struct sam_wire_process {
	uint64_t interval_ms;
	uint64_t checked_ns;	/* monotonic time of the last health check; 0: there was none */
	uint32_t supervisor;	/* process ids */
	uint32_t pid;
	uint32_t instance;
	uint32_t restarts;
	uint32_t policy;	/* sam_recovery_policy_t */
	uint32_t state;		/* enum sam_wire_state */
	char name[SAM_WIRE_TEXT_BYTES];
	char failure[SAM_WIRE_TEXT_BYTES];	/* why the last instance failed; "" */
	uint32_t question;	/* unless 0, the daemon repeats it in SAM_EVENT_SHOWN */
	uint32_t zero;
};

struct sam_wire_end {
	uint32_t failed;	/* 1: the process has failed and is not replaced */
	uint32_t question;	/* as above */
};

struct sam_wire_shown {
	uint32_t question;
	uint32_t zero;
};

struct sam_wire_quorum {
	uint32_t quorate;
	uint32_t timeout_ms;	/* the failure timeout in force */
};

struct sam_wire_pong {
	uint32_t confirmed;	/* 1: the node is quorate, and not in doubt */
	uint32_t zero;
};

static_assert(sizeof(struct sam_wire_process) == 176, "same layout for 32 and 64 bits");
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libsam: the Simple Availability Manager.  A supervisor keeps a copy of the process in the state
 * in which it called sam_register(), and starts the next copy when the process fails or hangs.
 * sam_overview(3) explains it.
 *
 * Before sam_initialize() and after sam_finalize() every other function returns CS_ERR_BAD_HANDLE,
 * unless a pointer is NULL.  Nothing is supervised before sam_start().
 */
#ifndef COROSYNC_SAM_H_DEFINED
#define COROSYNC_SAM_H_DEFINED
#include <stddef.h>

#include <corosync/corotypes.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef enum {
	SAM_RECOVERY_POLICY_QUIT = 1,		/* the supervisor ends, too */
	SAM_RECOVERY_POLICY_RESTART = 2,	/* it starts the next instance */
	SAM_RECOVERY_POLICY_QUORUM = 0x08,	/* flag: run only in a partition with quorum */
	SAM_RECOVERY_POLICY_QUORUM_QUIT = SAM_RECOVERY_POLICY_QUORUM | SAM_RECOVERY_POLICY_QUIT,
	SAM_RECOVERY_POLICY_QUORUM_RESTART =
	    SAM_RECOVERY_POLICY_QUORUM | SAM_RECOVERY_POLICY_RESTART,
	SAM_RECOVERY_POLICY_CMAP = 0x10,	/* flag: a failure stays visible in the keys */
	SAM_RECOVERY_POLICY_CONFDB = 0x10	/* the same */
} sam_recovery_policy_t;

/* 0: the process is well. */
typedef int (*sam_hc_callback_t)(void);

/* A health check must come at least each `time_interval` milliseconds; 0: only the end of the
 * process counts.  Once in a process.
 * CS_ERR_BAD_HANDLE: was called before.  CS_ERR_INVALID_PARAM: no such policy, or the interval is
 * negative.  With the flag QUORUM also the errors of connecting: CS_ERR_ACCESS, CS_ERR_VERSION,
 * CS_ERR_NO_MEMORY and CS_ERR_NO_RESOURCES.  The daemon may start later. */
cs_error_t sam_initialize(int time_interval, sam_recovery_policy_t recovery_policy);
/* End the supervision: the supervisor ends with the process, and starts no other, unless the
 * process must end because quorum was lost.  CS_ERR_BAD_HANDLE. */
cs_error_t sam_finalize(void);

/* Fork.  The caller becomes the supervisor, and the function returns in a new process: in the first
 * instance, and later in each that replaces it.  The instances are numbered from 1.  Older handles
 * of the other libraries work in each of them.
 * CS_ERR_BAD_HANDLE: not initialized, or registered already.  CS_ERR_LIBRARY: no process could be
 * created, see errno.  With the flag CMAP also the errors of connecting. */
cs_error_t sam_register(unsigned int *instance_id);

/* Begin or end the supervision by health checks.  With the flag QUORUM sam_start() waits until
 * there is quorum.
 * CS_ERR_BAD_HANDLE: not registered, or started already; not started.  CS_ERR_LIBRARY: the
 * supervisor has ended.  CS_ERR_NO_RESOURCES: no thread could be created for the callback.
 * CS_ERR_INTERRUPT: the program shall end, and has handled the signal while it waited. */
cs_error_t sam_start(void);
cs_error_t sam_stop(void);
/* A health check.  CS_ERR_BAD_HANDLE: not started. */
cs_error_t sam_hc_send(void);
/* Let a thread call `cb` once each interval, and send the health checks while it returns 0.  NULL:
 * the program sends them again.
 * CS_ERR_BAD_HANDLE: not registered, or started already.  CS_ERR_INVALID_PARAM: the interval is
 * 0. */
cs_error_t sam_hc_callback_register(sam_hc_callback_t cb);
/* The signal for a process that hangs, an interval before SIGKILL.  SIGTERM, if not set.
 * CS_ERR_BAD_HANDLE.  CS_ERR_INVALID_PARAM: there is no such signal.  CS_ERR_LIBRARY: the
 * supervisor has ended. */
cs_error_t sam_warn_signal_set(int warn_signal);

/* Data that the supervisor keeps for later instances.
 * CS_ERR_BAD_HANDLE.  CS_ERR_INVALID_PARAM: a pointer is NULL, or `size` is too small. */
cs_error_t sam_data_getsize(size_t *size);
cs_error_t sam_data_restore(void *data, size_t size);
/* NULL removes what was stored.  CS_ERR_BAD_HANDLE.  CS_ERR_NO_MEMORY: the data is too large.
 * CS_ERR_LIBRARY: the supervisor has ended. */
cs_error_t sam_data_store(const void *data, size_t size);

/* End this process with SIGKILL, as failed, and start no other.
 * CS_ERR_BAD_HANDLE: not registered.  CS_ERR_INVALID_PARAM: the policy lacks the flag CMAP.
 * CS_ERR_LIBRARY: the supervisor has ended. */
cs_error_t sam_mark_failed(void);

#ifdef __cplusplus
}
#endif
#endif

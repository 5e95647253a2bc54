/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The events that the flight recorder knows.  The table in record_sites.c has the sentence and the
 * values of each.
 */
#ifndef CORE_RECORD_SITES_H
#define CORE_RECORD_SITES_H
#include <corosync/record.h>

enum record_site {
	SITE_TEXT,			/* CS_RECORD_SITE_TEXT */
	SITE_LOG,
	SITE_CLOCK,
	/* names of numbers */
	SITE_RING_STATE, SITE_CAUSE, SITE_DROP, SITE_TIMER, SITE_CALL, SITE_CONFIGURATION_KIND,
	SITE_CHANGE,
	/* the ring */
	SITE_STATE, SITE_CONDEMNED, SITE_SUSPECTED, SITE_TOKEN, SITE_SENT, SITE_RECEIVED,
	SITE_DROPPED, SITE_AGAIN, SITE_MISSING, SITE_RELEASED, SITE_EXPIRED,
	SITE_FRAME_DELIVERED, SITE_DELIVERED, SITE_CONFIGURATION,
	/* engines */
	SITE_SYNC_BEGUN, SITE_SYNC_PROCESSED, SITE_SYNC_COMMITTED, SITE_SYNC_ABORTED,
	SITE_SYNC_COMPLETED, SITE_ENGINE_CALLED, SITE_ENGINE_EVENT,
	/* clients */
	SITE_CLIENT_OPENED, SITE_CLIENT_CLOSED, SITE_CLIENT_TURN,
	SITE_KEY, SITE_KEY_OF_CLIENT,
	/* what the main thread is doing; these are in no record */
	SITE_DOING_DELIVER, SITE_DOING_CALL, SITE_DOING_REQUEST,
	/* the end */
	SITE_CRASH, SITE_CRASH_FRAME,
	SITE_COUNT
};

/* What SITE_ENGINE_CALLED and SITE_DOING_CALL name. */
enum record_call { CALL_CONFCHG, CALL_QUORUM, CALL_EXPIRE, CALL_SYNC_INIT, CALL_SYNC_PROCESS,
	CALL_SYNC_ACTIVATE, CALL_SYNC_ABORT, CALL_LEAVE };

extern const struct cs_record_site record_sites[SITE_COUNT];
#endif

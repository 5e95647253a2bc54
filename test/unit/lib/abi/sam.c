/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Calls each function of libsam, in a first instance that crashes and in a second one.
 */
#include <stdio.h>
#include <stdlib.h>

#include <corosync/sam.h>

#define RETURNS(wanted, call) ((call) == (wanted) ? 0 : puts("wrong result of " #call))

static int well(void) { return 0; }

int
main(void)
{
	unsigned int instance = 0;
	size_t size = 0;
	char text[8] = "";

	/* This stays in the buffer, and must not be printed again by each instance. */
	(void) printf("start, ");
	RETURNS(CS_OK, sam_initialize(10000, SAM_RECOVERY_POLICY_RESTART));
	RETURNS(CS_OK, sam_register(&instance));
	RETURNS(CS_OK, sam_warn_signal_set(10));
	RETURNS(CS_OK, sam_hc_callback_register(well));
	RETURNS(CS_OK, sam_start());
	RETURNS(CS_OK, sam_data_getsize(&size));
	if (size == 0) {
		RETURNS(CS_OK, sam_data_store("state", 6));
		(void) fflush(stdout);
		abort();
	}
	RETURNS(CS_OK, sam_data_restore(text, sizeof text));
	RETURNS(CS_OK, sam_stop());
	RETURNS(CS_OK, sam_hc_callback_register(NULL));
	RETURNS(CS_OK, sam_start());
	RETURNS(CS_OK, sam_hc_send());
	RETURNS(CS_ERR_INVALID_PARAM, sam_mark_failed());
	RETURNS(CS_OK, sam_finalize());
	(void) printf("instance %u: %s\n", instance, text);
	return 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-cfgtool --patience: all members use the extended timeout for a while.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <corosync/cfg.h>
#include <corosync/cmap.h>

#include "tools/cfgtool/cfgtool_print.h"
#include "tools/common/patience.h"
#include "tools/common/trouble.h"

/* The distribution's libcfg lacks it.  The program starts with that one, too, and says so. */
#pragma weak corosync_cfg_patience

struct long_silence
long_silence_get(void)
{
	struct long_silence silence = { .until = 0 };
	cmap_handle_t keys;

	if (cmap_initialize(&keys) != CS_OK)
		return silence;
	(void) cmap_get_uint32(keys, "runtime.patience.long_silence", &silence.ms);
	(void) cmap_get_uint64(keys, "runtime.patience.until", &silence.until);
	(void) cmap_finalize(keys);
	return silence;
}

void
long_silence_print(struct long_silence silence)
{
	const time_t until = (time_t) silence.until;
	char date[64] = "";
	struct tm parts;

	if (silence.until == 0)
		return;
	if (localtime_r(&until, &parts) != nullptr)
		(void) strftime(date, sizeof date, "%F %T %Z", &parts);
	(void) printf("Extended timeout: the failure timeout is %" PRIu32 " ms until %s%s\n",
	    silence.ms,
	    date, until + 1 < time(nullptr) ? " and until all members answer" : "");
}

static void
failure_say(cs_error_t error, const char *why)
{
	if (error == CS_ERR_TIMEOUT)
		(void) fprintf(stderr, "The extended timeout is not confirmed, because %s.  The "
		    "request stays in effect.\n", why);
	else if (error == CS_ERR_NOT_SUPPORTED)
		(void) fprintf(stderr, "The extended timeout is refused, because %s.\n", why);
	else
		trouble_say(error, "Could not request the extended timeout");
}

int
cfgtool_patience(corosync_cfg_handle_t handle, const char *text)
{
	const unsigned long seconds = strtoul(text, nullptr, 10);
	char why[CFG_PATIENCE_WHY_LEN] = "";
	cs_error_t error;
	struct long_silence silence;

	if (text[0] == '\0' || text[strspn(text, "0123456789")] != '\0'
	    || seconds > CFG_PATIENCE_MAX) {
		patience_end();
		(void) fprintf(stderr, "--patience %s: the time is a number of seconds from 0 to "
		    "%u\n", text, CFG_PATIENCE_MAX);
		return 1;
	}
	PATIENCE_RETRY(error, corosync_cfg_patience(handle, (unsigned int) seconds, why));
	silence = long_silence_get();
	patience_end();
	if (error != CS_OK)
		failure_say(error, why);
	else if (seconds == 0)
		(void) printf("The extended timeout has ended.\n");
	else
		long_silence_print(silence);
	return error == CS_OK ? 0 : 1;
}

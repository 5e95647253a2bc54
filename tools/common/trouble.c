/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tools/common/trouble.h"

const char *
trouble_advice(cs_error_t error)
{
	switch ((int) error) {
	case CS_ERR_LIBRARY:
		return "no daemon answers: start corosync, or see its log if it runs (it may still "
		    "wait for its address); if it has a name, set COROSYNC_INSTANCE";
	case CS_ERR_VERSION:
		return "Corosync 3 is running here instead of the cluster executive, and only its "
		    "own tools and libraries can connect to it";
	case CS_ERR_TRY_AGAIN:
		return "the daemon is waiting for its network address (see its log), is forming a "
		    "membership, or is overloaded: try again";
	case CS_ERR_ACCESS:
		return "permission denied: run it as root, or let the administrator add the user "
		    "to uidgid in corosync.conf, with \"rights: change\" for changes";
	case CS_ERR_NO_MEMORY:
		return "this program or the daemon is out of memory: see the daemon's log";
	case CS_ERR_NO_RESOURCES:
		return "the daemon has as many clients as system.client_limit in corosync.conf "
		    "allows, or it or this program is out of file descriptors: see its log";
	default:	/* tidy: open set: a newer library may have more */
		return "";
	}
}

void
trouble_say(cs_error_t error, const char *format, ...)
{
	const char *advice = trouble_advice(error);
	va_list args;

	va_start(args, format);
	(void) vfprintf(stderr, format, args);
	va_end(args);
	(void) fprintf(stderr, " (%s)%s%s\n", cs_strerror(error), advice[0] != '\0' ? ": " : "",
	    advice);
}

void
trouble_denied(const char *program, cs_error_t error)
{
	/* Root has all rights, so something else is wrong. */
	if (error == CS_ERR_ACCESS && geteuid() != 0)
		(void) fprintf(stderr, "%s: %s\n", program, trouble_advice(error));
}

int
trouble_flush(const char *program, int status)
{
	if (fflush(stdout) == 0 && !ferror(stdout))
		return status;
	(void) fprintf(stderr, "%s: cannot write: %s\n", program, strerror(errno));
	return EXIT_FAILURE;
}

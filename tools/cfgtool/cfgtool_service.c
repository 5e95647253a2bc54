/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-cfgtool -l and -u: load and unload a service engine.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/cfg.h>
#include <corosync/cmap.h>

#include "tools/cfgtool/cfgtool_print.h"
#include "tools/common/patience.h"
#include "tools/common/trouble.h"

/* The distribution's libcfg lacks them.  The program starts with that one, too, and says so. */
#pragma weak corosync_cfg_service_load
#pragma weak corosync_cfg_service_unload

#define TALKS		"cfg"	/* the engine that answers us, so it runs */
#define RUNS		"running"

/* The log has no line about these refusals. */
static const char *
failure_hint(cs_error_t error)
{
	return error == CS_ERR_ACCESS || error == CS_ERR_TRY_AGAIN ? ""
	    : ": the log of the daemon says why";
}

/* The daemon loads or unloads one engine at a time. */
static cs_error_t
order(cs_error_t (*what)(corosync_cfg_handle_t, const char *, unsigned int),
    corosync_cfg_handle_t handle, const char *service)
{
	cs_error_t error;

	while ((error = what(handle, service, 0)) == CS_ERR_BUSY)
		patience_pause();
	return error;
}

/* The daemon leaves the result in its database.  NULL: it is not there. */
static char *
state_get(const char *service)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];

	(void) snprintf(key, sizeof key, "runtime.services.%s.state", service);
	return reason_get(key);
}

static int
load(corosync_cfg_handle_t handle, const char *service)
{
	cs_error_t error = order(corosync_cfg_service_load, handle, service);
	char *state = nullptr;
	int status = 1;

	if (error == CS_OK && order(corosync_cfg_service_load, handle, TALKS) == CS_ERR_EXIST) {
		/* The daemon has the result.  The order is only repeated when the engine cmap does
		 * not run, because the daemon would try again what has just failed. */
		state = state_get(service);
		if (state == nullptr
		    && order(corosync_cfg_service_load, handle, service) == CS_ERR_EXIST)
			state = strdup(RUNS);
	}
	patience_end();
	if (state != nullptr && strcmp(state, RUNS) == 0)
		status = 0;
	else if (state != nullptr)
		(void) fprintf(stderr, "Could not load service: %s\n", state);
	else if (error == CS_ERR_INVALID_PARAM || error == CS_ERR_NAME_TOO_LONG)
		(void) fprintf(stderr, "Could not load service: '%s' is not the name of an engine. "
		    "It is the name of its file without .so: letters, digits, - and _\n", service);
	else
		trouble_say(error == CS_OK ? CS_ERR_FAILED_OPERATION : error,
		    "Could not load service%s", error == CS_ERR_EXIST
		    ? ": it runs already" : failure_hint(error));
	free(state);
	return status;
}

static int
unload(corosync_cfg_handle_t handle, const char *service)
{
	cs_error_t error = order(corosync_cfg_service_unload, handle, service);

	if (error == CS_OK) {
		patience_pause();
		error = order(corosync_cfg_service_unload, handle, service);
		if (error == CS_ERR_NOT_EXIST)
			error = CS_OK;
		else if (error == CS_OK)
			error = CS_ERR_FAILED_OPERATION;
	}
	patience_end();
	if (error == CS_ERR_ACCESS && strcmp(service, TALKS) == 0)
		(void) fprintf(stderr, "Could not unload service: cfg receives the commands to "
		    "load services, so it could not be loaded again\n");
	else if (error != CS_OK)
		trouble_say(error, "Could not unload service%s", error == CS_ERR_NOT_EXIST
		    || error == CS_ERR_INVALID_PARAM ? ": none of this name runs"
		    : failure_hint(error));
	return error == CS_OK ? 0 : 1;
}

int
cfgtool_service(corosync_cfg_handle_t handle, bool to_load, const char *service,
    const char *version)
{
	(void) printf("%s service '%s' version '%s'\n", to_load ? "Loading" : "Unloading", service,
	    version != nullptr ? version : "0");
	(void) fflush(stdout);
	return to_load ? load(handle, service) : unload(handle, service);
}

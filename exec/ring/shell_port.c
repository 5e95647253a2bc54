/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Log lines about the InfiniBand or RoCE port of the transport iba.
 */
#include <inttypes.h>
#include <syslog.h>

#include "exec/ring/shell_internal.h"

#define NET_SUBSYSTEM	"NET"

static void
port_opened(const struct shell *shell, const char *name, uint32_t frame_bytes_max)
{
	uint32_t wanted = shell_net_config(shell)->frame_bytes_max;

	shell_log(shell, NET_SUBSYSTEM, LOG_NOTICE, "The InfiniBand port is open: %s. It takes"
	    " frames of up to %" PRIu32 " bytes.", name, frame_bytes_max);
	if (wanted > frame_bytes_max)
		shell_log(shell, NET_SUBSYSTEM, LOG_WARNING, "The ring has frames of up to %" PRIu32
		    " bytes, and the large ones travel by UDP. Restart corosync, or set a larger"
		    " MTU for the network.", wanted);
}

void
shell_port_notice(void *argument, enum net_notice notice, const char *name_or_why,
    uint32_t frame_bytes_max)
{
	const struct shell *shell = argument;
	const char *format = "Frames travel by UDP until a port for InfiniBand is open: %s";

	if (notice == NET_PORT_OPEN) {
		port_opened(shell, name_or_why, frame_bytes_max);
		return;
	}
	if (notice == NET_PORT_LOST)
		format = "The port for InfiniBand is opened anew, and frames travel by UDP "
		    "meanwhile: %s";
	if (notice == NET_PORT_ALONE)
		format = "Each node gets its own copy of a frame over InfiniBand: %s";
	if (notice == NET_PORT_NO_ROUTE)
		format = "Frames travel by UDP, because InfiniBand has no route to %s";
	shell_log(shell, NET_SUBSYSTEM, LOG_WARNING, format, name_or_why);
}

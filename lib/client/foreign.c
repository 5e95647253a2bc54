/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The corosync of the distributions and ours have libraries of the same names, but speak different
 * protocols.  Here a program finds out that it met the other one.
 */
#include "config.h"
#include <stdio.h>
#include <string.h>

#include <corosync/ipc/link.h>
#include "lib/client/descriptors.h"
#include "lib/client/private.h"

#define ACCEPTS		(1u << 16)	/* __SO_ACCEPTCON: a socket that listens */
#define LINE_BYTES	256u		/* longer than a line with an abstract address */

/* Exported.  The distribution's libraries do not have it, so corosync-cfgtool and corosync-cpgtool
 * can see whose library they got. */
extern const uint32_t corosync_client_ipc;
__attribute__((visibility("default"))) const uint32_t corosync_client_ipc = IPC_VERSION;

/* A line of /proc/net/unix.  The other daemon's address is the service's name, filled up with NULs,
 * and the kernel prints each NUL as '@'. */
static bool
line_is_listener(const char *line, const char *service)
{
	const size_t len = strlen(service);
	const char *name = strstr(line, " @");
	unsigned int flags;

	if (name == nullptr || sscanf(line, "%*s %*s %*s %x", &flags) != 1
	    || (flags & ACCEPTS) == 0)
		return false;
	name += 2;
	return strncmp(name, service, len) == 0 && name[len + strspn(name + len, "@")] == '\n';
}

static bool
foreign_alone(const char *service)
{
	SIGNALS_DEFER;		/* the stream allocates memory */
	FILE *file = descriptor_fopen("/proc/net/unix");
	bool foreign = false, ours = false;
	char line[LINE_BYTES], address[IPC_NAME_BYTES_MAX];

	if (file == nullptr)
		return false;
	(void) snprintf(address, sizeof address, "corosync.ipc/%s", service);
	while (fgets(line, sizeof line, file) != nullptr) {
		foreign = foreign || line_is_listener(line, service);
		ours = ours || line_is_listener(line, address);
	}
	(void) fclose(file);
	return foreign && !ours;
}

/* Our daemon listens at both addresses.  It opens its own one first and closes it last, so one that
 * starts or ends just now is recognised by the second look. */
bool
foreign_daemon_listens(const char *service)
{
	return foreign_alone(service) && foreign_alone(service);
}

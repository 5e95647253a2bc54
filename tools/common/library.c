/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <dlfcn.h>
#include <link.h>
#include <stdio.h>

#include "tools/common/library.h"

bool
library_check(const char *program, const char *name)
{
	void *library = dlopen(name, RTLD_LAZY | RTLD_NOLOAD);
	struct link_map *map = nullptr;
	bool ours;

	if (library == nullptr)
		return true;	/* it has another name here */
	ours = dlsym(library, "corosync_client_ipc") != nullptr;
	if (!ours && dlinfo(library, RTLD_DI_LINKMAP, &map) == 0)
		(void) fprintf(stderr, "%s: the loader chose %s, a library of another corosync "
		    "package, which cannot connect to the cluster executive.  The right one "
		    "belongs in %s: install it again, run ldconfig, or set LD_LIBRARY_PATH\n",
		    program, map->l_name,
		    CS_LIBDIR);
	(void) dlclose(library);
	return ours;
}

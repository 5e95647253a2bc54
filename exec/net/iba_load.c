/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Loads the module that calls libibverbs and librdmacm.
 */
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>

#include "exec/net/net.h"
#include "exec/net/verbs.h"

int
net_verbs_load(const char *path, const struct verbs_module **ret_verbs, char *why, size_t size)
{
	void *module = dlopen(path, RTLD_NOW | RTLD_LOCAL);
	const struct verbs_module *verbs;

	if (module == nullptr) {
		(void) snprintf(why, size, "%s", dlerror());
		return -ENOENT;
	}
	verbs = dlsym(module, VERBS_SYMBOL);
	if (verbs == nullptr || verbs->version != VERBS_VERSION) {
		(void) snprintf(why, size, "%s belongs to another version of the daemon", path);
		(void) dlclose(module);
		return -EINVAL;
	}
	/* It stays loaded: a driver may have threads of its own. */
	*ret_verbs = verbs;
	return 0;
}

uint32_t
net_verbs_frame_bytes(const struct verbs_module *verbs, const struct net_address *local, char *why,
    size_t size)
{
	char reason[VERBS_WHY_MAX] = "";
	uint32_t bytes = verbs->frame_bytes_max(local, reason);

	(void) snprintf(why, size, "%s", reason);
	return bytes;
}

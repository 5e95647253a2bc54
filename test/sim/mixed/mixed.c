/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Gives some daemons the core of a release.  The linker sends each call of a function of totem.h
 * here, so the hosts and the engine loader need not know which core they have.
 *
 * The handle of a released core is the complement of its address.  A function that is missing in
 * calls.inc therefore crashes, instead of running the present code on the data of the release.
 */
#include <dlfcn.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "test/sim/mixed/mixed.h"
#include "test/sim/mixed/table.h"
#include "test/support/tally.h"

#define COMPLEMENT(core)	((struct totem *) ~(uintptr_t) (core))

static const struct core_table *released;

const char *
mixed_directory(void)
{
	return getenv("SIM_MIXED");
}

bool
mixed_is_released(const struct totem *totem)
{
	return ((uintptr_t) totem & 1) != 0;
}

[[noreturn]] static void
release_refuse(const char *path, const char *reason)
{
	(void) fprintf(stderr, "Cannot use %s: %s\n", path, reason);
	exit(2);
}

static void
release_load(void)
{
	static const size_t shape[] = CORE_SHAPE;
	char path[PATH_MAX];
	void *object;

	(void) snprintf(path, sizeof path, "%s/core", mixed_directory());
	object = dlopen(path, RTLD_NOW | RTLD_LOCAL);
	released = object != nullptr ? dlsym(object, "core_table") : nullptr;
	if (released == nullptr)
		release_refuse(path, dlerror());
	if (memcmp(released->shape, shape, sizeof shape) != 0)
		release_refuse(path, "the types of totem.h have changed, so "
		    "test/sim/mixed/table.c must translate them");
}

/* Each start chooses again, so nodes are upgraded and downgraded with their stored state.  The
 * choice takes none of the run's random numbers. */
static bool
starts_released(const struct host *host)
{
	struct prng prng = { host->sim->options.seed << 24 ^ host->generation << 8 ^ host->index };

	return mixed_directory() != nullptr && prng_below(&prng, 2) == 0;
}

void
mixed_ring_note(struct sim *sim, const struct host *host)
{
	size_t count;
	const struct totem_member *members = totem_members(host->totem, &count);

	for (size_t i = 0; i < count && mixed_is_released(host->totem); i++) {
		const struct host *other = network_find(sim, members[i].node_id);

		if (other != nullptr && other->totem != nullptr && !mixed_is_released(other->totem))
			REACHED("a released daemon works beside a present one");
	}
}

/* --- the functions of totem.h --- */

typeof(totem_new) __real_totem_new, __wrap_totem_new;
typeof(totem_free) __real_totem_free, __wrap_totem_free;

int
__wrap_totem_new(const struct totem_config *config, struct totem **ret_totem)
{
	struct host *host = config->trace_host;
	int r;

	if (!starts_released(host))
		return __real_totem_new(config, ret_totem);
	if (released == nullptr)
		release_load();
	r = released->totem_new(config, ret_totem);
	if (r == 0)
		*ret_totem = COMPLEMENT(*ret_totem);
	return r;
}

struct totem *
__wrap_totem_free(struct totem *totem)
{
	if (!mixed_is_released(totem))
		return __real_totem_free(totem);
	return released->totem_free(COMPLEMENT(totem));
}

#define CALL(type, name, parameters, arguments) \
	typeof(name) __real_##name, __wrap_##name; \
	type \
	__wrap_##name parameters \
	{ \
		if (!mixed_is_released(t)) \
			return __real_##name arguments; \
		t = COMPLEMENT(t); \
		return released->name arguments; \
	}
#include "test/sim/mixed/calls.inc"

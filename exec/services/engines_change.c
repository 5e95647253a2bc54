/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Engines that are loaded and unloaded while the daemon runs.  A thread reads the module, because
 * its disk may hang.  The rest is done from the main loop itself, when no engine is being called
 * and none synchronises.  An engine that takes part in the ring needs the synchronisation of a new
 * ring, so we ask for one; the members stay the same.
 */
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/units.h>
#include "exec/services/engines_internal.h"
#include "exec/os/clock.h"
#include "exec/os/work.h"

#define NAME_BYTES	64u
#define PATH_BYTES	4096u
#define AGAIN_NS	(10 * MS_NS)

struct engines_change {
	struct work_job job;		/* reads the module */
	struct engines *set;		/* NULL until the job is done */
	bool load;
	char name[NAME_BYTES];
	qb_loop_timer_handle timer;
	/* A module that is read. */
	char path[PATH_BYTES];
	void *module;			/* NULL: `why` says why not */
	bool stayed;			/* its code was still in memory */
	char why[512];
};

static struct work_queue queue = { .threads_max = 1 };

static void change_run(void *argument);

static void
change_end(struct engines_change *change)
{
	change->set->change = nullptr;
	free(change);
}

static void
change_soon(struct engines_change *change, uint64_t delay_ns)
{
	int r = qb_loop_timer_add(change->set->config.loop, QB_LOOP_MED, delay_ns, change,
	    change_run, &change->timer);

	if (r == 0)
		return;
	engines_log(change->set, "SERV", LOG_ERR, "engine %s is not %s: %s", change->name,
	    change->load ? "loaded" : "unloaded", strerror(-r));
	if (change->module != nullptr)
		(void) dlclose(change->module);
	change_end(change);
}

/* The clients that slowed the ring are gone. */
static void
unbrake(struct engines *set, struct cs_host *host)
{
	if (!host->congested)
		return;
	host->congested = false;
	set->congested_count--;
	set->brake_wanted = set->congested_count > 0;
	set->config.wake(set->config.host);
}

static void
unload(struct engines *set, const char *name)
{
	struct cs_host *host = engines_find(set, name);

	if (host == nullptr) {
		engines_log(set, "SERV", LOG_WARNING, "engine %s is not unloaded: it does not run",
		    name);
		return;
	}
	engine_keys_unlist(set, &host->engine);
	host->server = ipc_server_free(host->server);
	unbrake(set, host);
	engine_end(host);
	engines_list_changed(set);
	engine_keys_stopped(set, name, "unloaded");
	engines_log(set, "SERV", LOG_NOTICE, "Service engine unloaded: %s", name);
}

/* The engine can only be unloaded by its own name. */
static void
other_name_say(struct engines *set, const struct engines_change *change, const char *name)
{
	char why[160];

	(void) snprintf(why, sizeof why, "the engine in this file runs under the name %s; give the "
	    "file this name", name);
	engines_log(set, "SERV", LOG_WARNING, "engine %s: %s", change->path, why);
	engine_keys_stopped(set, change->name, why);
}

/* An engine with nothing to synchronise begins with the present ring. */
static void
begin_now(struct engines *set, struct cs_host *host)
{
	host->engine.confchg(host->instance, &set->regular_config);
	if (host->engine.quorum != nullptr)
		host->engine.quorum(host->instance, &set->quorum);
}

/* Until the new ring has synchronised, its clients wait. */
static void
begin_with_ring(struct engines *set, struct cs_host *host)
{
	host->is_late = true;
	if (host->engine.sync_process != nullptr && (host->engine.flags & CS_ENGINE_ALWAYS) == 0)
		ipc_server_hold(host->server, true);
	totem_gather(set->config.totem, shell_now_ns());
	set->config.wake(set->config.host);
}

static void
load(struct engines *set, const struct engines_change *change)
{
	struct cs_host *host;

	if (change->module == nullptr) {
		engines_log(set, "SERV", LOG_ERR, "engine %s is not loaded: %s", change->path,
		    change->why);
		engine_keys_stopped(set, change->name, change->why);
		return;
	}
	host = engine_begin(set, change->path, change->module);
	if (host == nullptr)
		return;
	if (strcmp(host->engine.name, change->name) != 0)
		other_name_say(set, change, host->engine.name);
	if (change->stayed)
		engines_log(set, "SERV", LOG_WARNING, "engine %s: its earlier code could not be "
		    "removed from memory and runs again.  If the file has changed, restart the "
		    "daemon.  Engines in C++ need the compiler option -fno-gnu-unique.",
		    change->path);
	engines_list_changed(set);
	if (host->engine.sync_init != nullptr || host->engine.sync_process != nullptr
	    || host->engine.sync_activate != nullptr)
		begin_with_ring(set, host);
	else
		begin_now(set, host);
}

static void
change_run(void *argument)
{
	struct engines_change *change = argument;
	struct engines *set = change->set;

	if (!engines_active(set)) {
		change_soon(change, AGAIN_NS);
		return;
	}
	if (change->load)
		load(set, change);
	else
		unload(set, change->name);
	engines_spare_tell(set);
	change_end(change);
	set->config.turned(set->config.host);
}

/* --- reading a module --- */

static void
module_read(void *argument)
{
	struct engines_change *change = argument;
	void *stayed = dlopen(change->path, RTLD_NOW | RTLD_LOCAL | RTLD_NOLOAD);

	change->stayed = stayed != nullptr;
	change->module = dlopen(change->path, RTLD_NOW | RTLD_LOCAL);
	if (stayed != nullptr)
		(void) dlclose(stayed);
	if (change->module == nullptr)
		(void) snprintf(change->why, sizeof change->why, "%s", dlerror());
}

/* The change goes on only here, because its end frees the job. */
static void
module_release(void *job)
{
	struct engines_change *change = job;

	if (change->set != nullptr)
		change_run(change);
	else
		free(change);
}

static void
module_done(void *set, void *job)
{
	((struct engines_change *) job)->set = set;
}

/* --- commands --- */

static int
change_begin(struct engines *set, bool to_load, const char *name, size_t len)
{
	struct engines_change *change = calloc(1, sizeof *change);
	int r = 0;

	if (change == nullptr)
		return -ENOMEM;
	change->job = (struct work_job) { .run = module_read, .done = module_done,
	    .release = module_release, .owner = set };
	change->set = to_load ? nullptr : set;
	change->load = to_load;
	memcpy(change->name, name, len);
	(void) snprintf(change->path, sizeof change->path, "%s/%s.so", set->config.directory,
	    change->name);
	set->change = change;
	if (to_load)
		r = work_add(&queue, &change->job);
	else
		change_soon(change, 1);
	if (r < 0)
		set->change = nullptr;
	return r;
}

/* The name becomes a part of a path.  False: the log says what is wrong. */
static bool
name_take(struct engines *set, bool to_load, const char *name, size_t len, char text[NAME_BYTES])
{
	(void) snprintf(text, NAME_BYTES, "%.*s", (int) len, name);
	if (len > 0 && len < NAME_BYTES && strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	    "abcdefghijklmnopqrstuvwxyz0123456789_-") == len)
		return true;
	engines_log(set, "SERV", LOG_ERR, "engine '%s' is not %s: this is not the name of an "
	    "engine.  It is the name of its file without .so: at most %u letters, digits, - and _.",
	    text, to_load ? "loaded" : "unloaded", NAME_BYTES - 1);
	return false;
}

int
engines_command(struct engines *set, enum cs_command command, const char *name, size_t len)
{
	bool to_load = command == CS_COMMAND_LOAD;
	char text[NAME_BYTES];

	/* An engine asks for it in its init() while the daemon starts. */
	if (set == nullptr)
		return -EAGAIN;
	if (!name_take(set, to_load, name, len, text))
		return -EINVAL;
	if (engines_have_no_ring(set))
		return -EAGAIN;
	if (set->change != nullptr)
		return -EBUSY;
	if (to_load && engines_find(set, text) != nullptr)
		return -EEXIST;
	if (!to_load && engines_find(set, text) == nullptr)
		return -ENOENT;
	return change_begin(set, to_load, text, len);
}

void
engines_change_forget(struct engines *set)
{
	struct engines_change *change = set->change;

	set->change = nullptr;
	work_abandon(set);
	if (change == nullptr || change->set == nullptr)
		return;
	(void) qb_loop_timer_del(set->config.loop, change->timer);
	if (change->module != nullptr)
		(void) dlclose(change->module);
	free(change);
}

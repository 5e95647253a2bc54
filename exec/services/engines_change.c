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
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <syslog.h>
#include <unistd.h>

#include "exec/services/engines_internal.h"
#include "exec/os/clock.h"
#include "exec/os/thread.h"

#define NAME_BYTES	64u
#define PATH_BYTES	4096u
#define AGAIN_NS	(UINT64_C(10) * 1000000)

struct engines_change {
	struct engines *set;
	bool load;
	char name[NAME_BYTES];
	qb_loop_timer_handle timer;
	/* A module that is read. */
	char path[PATH_BYTES];
	int event_fd;			/* readable when the thread is done; -1: there is none */
	pthread_t thread;
	void *module;			/* NULL: `why` says why not */
	bool stayed;			/* its code was still in memory */
	char why[512];
};

static void change_run(void *argument);

static void
change_end(struct engines_change *change)
{
	if (change->event_fd >= 0) {
		(void) qb_loop_poll_del(change->set->config.loop, change->event_fd);
		(void) close(change->event_fd);
	}
	change->set->change = NULL;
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
	if (change->module != NULL)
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

	if (host == NULL) {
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
	if (host->engine.quorum != NULL)
		host->engine.quorum(host->instance, &set->quorum);
}

/* Until the new ring has synchronised, its clients wait. */
static void
begin_with_ring(struct engines *set, struct cs_host *host)
{
	host->is_late = true;
	if (host->engine.sync_process != NULL && (host->engine.flags & CS_ENGINE_ALWAYS) == 0)
		ipc_server_hold(host->server, true);
	totem_gather(set->config.totem, shell_now_ns());
	set->config.wake(set->config.host);
}

static void
load(struct engines *set, const struct engines_change *change)
{
	struct cs_host *host;

	if (change->module == NULL) {
		engines_log(set, "SERV", LOG_ERR, "engine %s is not loaded: %s", change->path,
		    change->why);
		engine_keys_stopped(set, change->name, change->why);
		return;
	}
	host = engine_begin(set, change->path, change->module);
	if (host == NULL)
		return;
	if (strcmp(host->engine.name, change->name) != 0)
		other_name_say(set, change, host->engine.name);
	if (change->stayed)
		engines_log(set, "SERV", LOG_WARNING, "engine %s: its earlier code could not be "
		    "removed from memory and runs again.  If the file has changed, restart the "
		    "daemon.  Engines in C++ need the compiler option -fno-gnu-unique.",
		    change->path);
	engines_list_changed(set);
	if (host->engine.sync_init != NULL || host->engine.sync_process != NULL
	    || host->engine.sync_activate != NULL)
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
	change_end(change);
	set->config.turned(set->config.host);
}

/* --- reading a module --- */

static void *
module_thread(void *argument)
{
	struct engines_change *change = argument;
	void *stayed = dlopen(change->path, RTLD_NOW | RTLD_LOCAL | RTLD_NOLOAD);

	change->stayed = stayed != NULL;
	change->module = dlopen(change->path, RTLD_NOW | RTLD_LOCAL);
	if (stayed != NULL)
		(void) dlclose(stayed);
	if (change->module == NULL)
		(void) snprintf(change->why, sizeof change->why, "%s", dlerror());
	(void) eventfd_write(change->event_fd, 1);
	return NULL;
}

/* The thread is at its end, but waiting for it could make the main thread silent: real-time threads
 * of other programs can keep it from running. */
static int32_t
on_module(int32_t fd, int32_t revents, void *argument)
{
	struct engines_change *change = argument;

	(void) revents;
	(void) qb_loop_poll_del(change->set->config.loop, fd);
	(void) close(fd);
	change->event_fd = -1;
	(void) pthread_detach(change->thread);
	change_run(change);
	return 0;
}

static int
module_read(struct engines_change *change)
{
	qb_loop_t *loop = change->set->config.loop;
	int r;

	change->event_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (change->event_fd < 0)
		return -errno;
	r = qb_loop_poll_add(loop, QB_LOOP_MED, change->event_fd, POLLIN, change, on_module);
	if (r < 0) {
		(void) close(change->event_fd);
		change->event_fd = -1;
		return r;
	}
	return thread_start(&change->thread, module_thread, change);
}

/* --- commands --- */

static int
change_begin(struct engines *set, bool to_load, const char *name, size_t len)
{
	struct engines_change *change = calloc(1, sizeof *change);
	int r = 0;

	if (change == NULL)
		return -ENOMEM;
	*change = (struct engines_change) { .set = set, .load = to_load, .event_fd = -1 };
	memcpy(change->name, name, len);
	(void) snprintf(change->path, sizeof change->path, "%s/%s.so", set->config.directory,
	    change->name);
	set->change = change;
	if (to_load)
		r = module_read(change);
	else
		change_soon(change, 1);
	if (r < 0)
		change_end(change);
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
	if (set == NULL)
		return -EAGAIN;
	if (!name_take(set, to_load, name, len, text))
		return -EINVAL;
	if (engines_have_no_ring(set))
		return -EAGAIN;
	if (set->change != NULL)
		return -EBUSY;
	if (to_load && engines_find(set, text) != NULL)
		return -EEXIST;
	if (!to_load && engines_find(set, text) == NULL)
		return -ENOENT;
	return change_begin(set, to_load, text, len);
}

/* A thread whose disk hangs is left alone, with its memory: the process ends soon. */
void
engines_change_forget(struct engines *set)
{
	struct engines_change *change = set->change;

	if (change == NULL)
		return;
	set->change = NULL;
	if (change->event_fd >= 0) {
		(void) qb_loop_poll_del(set->config.loop, change->event_fd);
		(void) pthread_detach(change->thread);
		return;
	}
	(void) qb_loop_timer_del(set->config.loop, change->timer);
	if (change->module != NULL)
		(void) dlclose(change->module);
	free(change);
}

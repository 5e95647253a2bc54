/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Engines as modules: found, checked, started and ended.
 */
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include <corosync/ipc/link.h>
#include <corosync/util/units.h>

#include "exec/os/clock.h"
#include "exec/services/engines_internal.h"
#include "exec/stats/stats.h"

#define PATH_BYTES	4096u

/* The first ring usually takes 0.2 s.  The tools retry for 5 s, so they outlast this time. */
constexpr uint64_t FIRST_RING_NS = 4 * SEC_NS;

/* An engine that is wrong costs its own service only.  When the system is short of something, it
 * may be any engine: then we do not start, rather than run without one that is needed. */
static void
shortage_note(struct engines *set, int error)
{
	if (error == -ENOMEM || error == -EMFILE || error == -ENFILE || error == -ENOBUFS)
		set->fatal = error;
}

/* ---- descriptors ---- */

static bool
is_zero(const uint8_t *byte, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (byte[i] != 0)
			return false;
	return true;
}

static bool
has_size(const struct cs_engine *descriptor)
{
	return descriptor->abi >= CS_ENGINE_ABI_2 && descriptor->abi <= CS_ENGINE_ABI_7;
}

/* Copy what the module has of its descriptor, by its edition; the rest is zero.  False: it was
 * built for an interface that this daemon does not know. */
static bool
descriptor_copy(const struct cs_engine *from, struct cs_engine *ret_engine)
{
	size_t size = offsetof(struct cs_engine, size);

	memset(ret_engine, 0, sizeof *ret_engine);
	if (has_size(from)) {
		size = from->size;
		/* Members that we do not know do no harm if they are not used. */
		if (size > sizeof *from && is_zero((const uint8_t *) from + sizeof *from,
		    size - sizeof *from))
			size = sizeof *from;
	} else if (from->abi != CS_ENGINE_ABI) {
		return false;
	}
	if (size > sizeof *from || size < offsetof(struct cs_engine, size))
		return false;
	memcpy(ret_engine, from, size);
	return true;
}

/* NULL, or what is wrong with a descriptor. */
static const char *
descriptor_fault(const struct engines *set, const struct cs_engine *engine)
{
	if (engine->name == nullptr || engine->name[0] == '\0' || engine->description == nullptr
	    || engine->subsystem == nullptr)
		return "its descriptor has no name, description or subsystem";
	if (engine->init == nullptr || engine->exit == nullptr || engine->deliver == nullptr
	    || engine->confchg == nullptr || engine->conn_open == nullptr
	    || engine->conn_close == nullptr
	    || engine->request == nullptr)
		return "its descriptor lacks one of the functions init, exit, deliver, confchg, "
		    "conn_open, conn_close and request";
	if (engine->service_id == ENGINES_SYNC_SERVICE)
		return "its service id is reserved";
	for (size_t i = 0; i < set->count; i++)
		if (set->host[i]->engine.service_id == engine->service_id
		    || strcmp(set->host[i]->engine.name, engine->name) == 0)
			return "another engine has its service id or name";
	return nullptr;
}

/* ---- modules ---- */

struct cs_host *
engines_find(const struct engines *set, const char *name)
{
	for (size_t i = 0; i < set->count; i++)
		if (strcmp(set->host[i]->engine.name, name) == 0)
			return set->host[i];
	return nullptr;
}

/* In the order of service ids, in which engines are called. */
static void
insert(struct engines *set, struct cs_host *host)
{
	size_t at = set->count++;

	for (; at > 0 && set->host[at - 1]->engine.service_id > host->engine.service_id; at--)
		set->host[at] = set->host[at - 1];
	set->host[at] = host;
}

static void
take_out(struct engines *set, const struct cs_host *host)
{
	size_t at = 0;

	while (set->host[at] != host)
		at++;
	set->count--;
	memmove(&set->host[at], &set->host[at + 1], (set->count - at) * sizeof set->host[0]);
}

/* "DIR/cpg.so" is "cpg". */
static void
name_of(const char *path, char name[CS_STORE_KEY_MAX + 1])
{
	const char *slash = strrchr(path, '/');

	(void) snprintf(name, CS_STORE_KEY_MAX + 1, "%s", slash == nullptr ? path : slash + 1);
	name[strcspn(name, ".")] = '\0';
}

/* The log names the module and the reason, and so does a key. */
static void
refuse(struct engines *set, const char *path, const char *why)
{
	char name[CS_STORE_KEY_MAX + 1];

	engines_log(set, "SERV", LOG_ERR, "engine %s is not loaded: %s", path, why);
	name_of(path, name);
	if (engines_find(set, name) == nullptr)
		engine_keys_stopped(set, name, why);
}

/* NULL: the module is no engine of ours, and the log says why. */
static struct cs_host *
host_new(struct engines *set, const char *path, void *module)
{
	const struct cs_engine *descriptor = dlsym(module, CS_ENGINE_SYMBOL);
	struct cs_host *host = calloc(1, sizeof *host);
	const char *fault;

	if (host == nullptr)
		fault = strerror(ENOMEM);
	else if (descriptor == nullptr)
		fault = "it exports no " CS_ENGINE_SYMBOL;
	else if (!descriptor_copy(descriptor, &host->engine))
		fault = has_size(descriptor) && descriptor->size < sizeof host->engine
		    ? "its descriptor has no valid size: set .size = sizeof (struct cs_engine)"
		    : "it was built for another engine interface";
	else
		fault = descriptor_fault(set, &host->engine);
	if (fault != nullptr) {
		if (host == nullptr)
			shortage_note(set, -ENOMEM);
		refuse(set, path, fault);
		free(host);
		return nullptr;
	}
	host->head.ops = &host_ops;
	host->set = set;
	host->module = module;
	host->owner.changed = host->engine.changed;
	return host;
}

/* Takes over the module.  NULL: it is no engine of ours. */
static struct cs_host *
module_take(struct engines *set, const char *path, void *module)
{
	struct cs_host *host = nullptr;

	if (set->count == SYNC_ENGINES_MAX)
		refuse(set, path, "the limit of 32 engines is reached");
	else
		host = host_new(set, path, module);
	if (host == nullptr)
		(void) dlclose(module);
	else
		insert(set, host);
	return host;
}

static void
load(struct engines *set, const char *path)
{
	void *module;

	errno = 0;
	module = dlopen(path, RTLD_NOW | RTLD_LOCAL);
	if (module == nullptr) {
		shortage_note(set, -errno);
		refuse(set, path, dlerror());
		return;
	}
	(void) module_take(set, path, module);
}

static int
is_module(const struct dirent *entry)
{
	size_t len = strlen(entry->d_name);

	/* A build tree has libraries beside the engines. */
	return len > 3 && strcmp(entry->d_name + len - 3, ".so") == 0
	    && strncmp(entry->d_name, "lib", 3) != 0;
}

static int
load_directory(struct engines *set)
{
	struct dirent **entry;
	int count = scandir(set->config.directory, &entry, is_module, alphasort);

	if (count < 0) {
		count = -errno;
		engines_log(set, "SERV", LOG_ERR, "cannot read the engine directory %s: %s",
		    set->config.directory, strerror(-count));
		return count;
	}
	for (int i = 0; i < count; i++) {
		char path[PATH_BYTES];

		if (snprintf(path, sizeof path, "%s/%s", set->config.directory,
		    entry[i]->d_name) < (int) sizeof path)
			load(set, path);
		free(entry[i]);
	}
	free(entry);
	return 0;
}

/* ---- starting and ending ---- */

/* Programs that ask for the service would come to somebody else.  So we do not start: who looks
 * after the daemon sees that, and the others do not count on this node. */
static void
socket_taken(struct engines *set, const char *engine)
{
	char name[IPC_NAME_BYTES_MAX] = "";

	(void) ipc_name(name, sizeof name, engine, set->config.instance);
	engines_log(set, "SERV", LOG_ERR, "engine %s does not start: another process listens at "
	    "its socket @corosync.ipc/%s. Stop that process ('ss -xlp' shows which it is), then "
	    "start again.", engine, name);
	set->fatal = -EADDRINUSE;
}

/* The engine has ended, or never began. */
static void
discard(struct cs_host *host)
{
	struct engines *set = host->set;

	host->server = ipc_server_free(host->server);
	kv_disown(set->config.store, &host->owner);
	host_keep_forget(host);
	(void) host_blocks(host, nullptr);
	take_out(set, host);
	(void) dlclose(host->module);
	free(host);
}

/* When the daemon starts, engines that the configuration does not ask for are the normal case.  An
 * administrator who loads one must learn why it does not run. */
static const char *
start_failed(struct engines *set, const char *engine, int error)
{
	const char *why = error == -ENOTSUP ? "the configuration does not ask for it"
	    : strerror(-error);

	engines_log(set, "SERV", error == -ENOTSUP && set->change == nullptr ? LOG_DEBUG : LOG_ERR,
	    "engine %s does not start: %s", engine, why);
	return why;
}

/* False: it does not run, and is gone. */
static bool
start(struct cs_host *host)
{
	struct engines *set = host->set;
	bool taken = false;
	int r;

	host->begun = host->owner.starting = true;
	r = host->engine.init(host, &host->instance);
	host->owner.instance = host->instance;
	host->owner.starting = false;
	if (r == 0) {
		r = host->server == nullptr ? host_serve(host) : 0;
		if (r == 0) {
			engines_log(set, "SERV", LOG_INFO, "Service engine loaded: %s [%u]",
			    host->engine.description, host->engine.service_id);
			engine_keys_running(set, &host->engine);
			return true;
		}
		taken = r == -EADDRINUSE;
		host->engine.exit(host->instance);
	}
	shortage_note(set, r);
	if (taken)
		socket_taken(set, host->engine.name);
	engine_keys_stopped(set, host->engine.name, taken ? strerror(-r)
	    : start_failed(set, host->engine.name, r));
	discard(host);
	return false;
}

/* For the barrier: those that run. */
static size_t
engines_list(const struct engines *set, struct sync_engine engine[SYNC_ENGINES_MAX])
{
	for (size_t i = 0; i < set->count; i++)
		engine[i] = (struct sync_engine) { set->host[i]->engine.service_id,
			set->host[i]->engine.version };
	return set->count;
}

void
engines_list_changed(struct engines *set)
{
	struct sync_engine engine[SYNC_ENGINES_MAX];

	sync_engines_set(&set->sync, engine, engines_list(set, engine));
}

/* Without its socket, programs would believe that no daemon runs.  Here they learn that they must
 * try again.  An engine whose socket is taken reports that when it starts. */
static void
postpone(struct cs_host *host)
{
	(void) host_serve(host);
	engine_keys_stopped(host->set, host->engine.name, "waits for the address of this node");
}

/* Starts those that can run now and do not run yet. */
static void
start_all(struct engines *set)
{
	size_t at = 0;

	while (at < set->count) {
		struct cs_host *host = set->host[at];
		bool waits = engines_have_no_ring(set)
		    && (host->engine.flags & CS_ENGINE_EARLY) == 0;

		if (waits)
			postpone(host);
		if (waits || host->begun || start(host))
			at++;
	}
}

static int
start_with_ring(struct engines *set)
{
	struct sync_engine engine[SYNC_ENGINES_MAX];
	const int r = engines_pmxcfs_begin(set);

	if (r < 0)
		return r;
	start_all(set);
	sync_init(&set->sync, engine, engines_list(set, engine));
	return set->fatal;
}

static int
server_at(const void *argument, size_t index, const struct ipc_server **ret_server)
{
	const struct engines *set = argument;

	if (index >= set->count)
		return -ENOENT;
	*ret_server = set->host[index]->server;
	return 0;
}

static const char *
refusal_of(const void *set, uint32_t node_id)
{
	return engines_bypass_refusal(set, node_id);
}

static struct stats_sources
sources_of(const struct engines *set)
{
	const struct engines_config *config = &set->config;

	return (struct stats_sources) { .config = config->config, .store = config->store,
	    .totem = config->totem, .links = config->links,
	    .latency = config->latency, .tokens = config->tokens, .node = engines_node_at,
	    .link = engines_link_info, .server = server_at, .refusal = refusal_of, .host = set };
}

int
engines_ring_begin(struct engines *set, const struct engines_config *config)
{
	struct stats_sources sources;

	set->config = *config;
	sources = sources_of(set);
	stats_sources_set(set->stats, &sources);
	set->quorum.quorate = true;	/* until an engine decides about quorum */
	return start_with_ring(set);
}

struct cs_host *
engine_begin(struct engines *set, const char *path, void *module)
{
	struct cs_host *host = module_take(set, path, module);

	return host != nullptr && start(host) ? host : nullptr;
}

void
engine_end(struct cs_host *host)
{
	host->server = ipc_server_free(host->server);
	if (host->begun)
		host->engine.exit(host->instance);
	discard(host);
}

int
engines_new(const struct engines_config *config, struct engines **ret_engines)
{
	struct engines *set = calloc(1, sizeof *set);
	struct stats_sources sources;
	int r;

	if (set == nullptr)
		return -ENOMEM;
	set->config = *config;
	if (!engines_have_no_ring(set))
		set->start_overdue_ns = shell_now_ns() + FIRST_RING_NS;
	set->quorum = (struct cs_quorum) { .size = sizeof set->quorum,
	    .quorate = !engines_have_no_ring(set) };
	sources = sources_of(set);
	r = stats_new(&sources, &set->stats);
	if (r == 0)
		r = engine_keys_provide(set);
	if (r == 0)
		r = load_directory(set);
	if (r == 0 && engines_have_no_ring(set))
		start_all(set);
	else if (r == 0)
		r = start_with_ring(set);
	if (r == 0)
		r = set->fatal;
	if (r < 0)
		set = engines_free(set);
	*ret_engines = set;
	return r;
}

struct engines *
engines_free(struct engines *set)
{
	if (set == nullptr)
		return nullptr;
	engines_change_forget(set);
	while (set->count > 0)
		engine_end(set->host[set->count - 1]);
	set->stats = stats_free(set->stats);
	kv_disown(set->config.store, &set->counter_owner);
	/* The daemon may try again with another set, which could not provide the prefix then. */
	kv_remove_all(set->config.store, "runtime.services.");
	free(set);
	return nullptr;
}

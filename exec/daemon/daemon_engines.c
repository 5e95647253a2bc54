/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The engines of the daemon, and what they ask of it.  While the daemon waits for its network
 * address, only those run that need no ring.  So the tools can show its configuration, and programs
 * that connect to the others learn that they must try again.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <corosync/util/units.h>
#include "exec/address/start.h"
#include "exec/address/address_watch.h"
#include "exec/daemon/daemon.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/services/engines.h"
#include "exec/log/log.h"
#include "exec/log/recorder.h"
#include "exec/daemon/notify.h"
#include "exec/daemon/reload.h"
#include "exec/ring/shell.h"
#include "exec/os/thread.h"
#include "exec/ipc/ipc.h"

#define LOG_END_NS		(500 * MS_NS)	/* the log may hang, too */
#define FAIL_SECONDS		2u	/* until the end, whatever hangs */
#define WAIT_NS			(100 * MS_NS)	/* see engines_wait() */

/* --- what the engines tell us ---------------------------------------------------------------- */

static void
on_wake(void *host)
{
	const struct daemon *d = host;

	if (d->shell != nullptr)
		shell_wake(d->shell);
}

static void
on_turned(void *host)
{
	const struct daemon *d = host;

	if (d->shell != nullptr)
		shell_turned(d->shell);
}

static void
on_ready(void *host)
{
	struct daemon *d = host;

	process_ready(&d->ready_fd);
	notify_ready("providing service");
	daemon_watchdog_begin(d);
}

/* In the middle of whatever it was: nothing is taken down.  Our last words tell the others. */
[[gnu::noreturn]] static void
on_fail(void *host, const char *engine, const char *why)
{
	struct daemon *d = host;
	char text[256];
	int len;

	process_end_begin(FAIL_SECONDS);
	len = snprintf(text, sizeof text, "corosync: engine %s: %s; the daemon exits with status "
	    "%d\n", engine, why, (int) PROCESS_EXIT_FATAL);
	/* First, as it needs no memory; then what waits to be written, if a disk lets us. */
	if (len > 0)
		log_crash(text, (size_t) len < sizeof text ? (size_t) len : sizeof text - 1);
	process_failed(&d->ready_fd, PROCESS_EXIT_FATAL);
	recorder_stop(PROCESS_EXIT_FATAL);
	recorder_sync_last();
	instance_unlock(&d->instance);
	log_end(LOG_END_NS);
	_exit(PROCESS_EXIT_FATAL);
}

static int
on_command(void *host, enum cs_command command, const void *data, size_t len)
{
	struct daemon *d = host;

	switch (command) {
	case CS_COMMAND_REOPEN_LOGS:
		log_reopen();
		return 0;
	case CS_COMMAND_SHUTDOWN:
		return daemon_leave_soon(d, data, len);
	case CS_COMMAND_KILL:
		d->is_killed = d->is_killed || d->leave_ns == 0;
		return daemon_leave_soon(d, data, len);
	case CS_COMMAND_PATIENCE:
		return daemon_patience_command(d, data, len);
	case CS_COMMAND_PATHS:
		return d->reload == nullptr ? -EAGAIN : reload_paths(d->reload, data, len);
	case CS_COMMAND_LOAD:
	case CS_COMMAND_UNLOAD:
		return engines_command(d->engines, command, data, len);
	case CS_COMMAND_END_PROBATION:	/* host_command() carries it out */
	default:	/* tidy: open set: the engine may be newer than the daemon */
		return -EOPNOTSUPP;
	}
}

static int
on_config_read(void *host)
{
	const struct daemon *d = host;

	return d->reload == nullptr ? -EAGAIN : reload_read(d->reload);
}

static int
on_config_use(void *host)
{
	const struct daemon *d = host;

	return d->reload == nullptr ? -EAGAIN : reload_use(d->reload);
}

static int
on_config_key(void *host, enum cs_key_step step)
{
	const struct daemon *d = host;

	if (d->reload == nullptr)
		return -EAGAIN;
	return step == CS_KEY_SWITCH ? reload_use_key_only(d->reload)
	    : reload_key_step(d->reload, step);
}

static const char *
on_config_common(const void *host)
{
	const struct daemon *d = host;

	return d->reload == nullptr ? "" : reload_common(d->reload);
}

static struct net_address
on_own_address(const void *host, uint32_t link)
{
	const struct daemon *d = host;

	if (d->start == nullptr)
		return (struct net_address) { .len = 0 };
	return start_link_expected(d->start, link);
}

static bool
on_has_carrier(const void *host)
{
	const struct daemon *d = host;

	return d->address_watch == nullptr || address_watch_has_carrier(d->address_watch);
}

/* --- beginning ------------------------------------------------------------------------------- */

/* Without a ring, unless there is a shell.  0 or -errno. */
static int
config_fill(struct daemon *d, struct engines_config *ret_config)
{
	int r = d->clients != nullptr ? 0 : ipc_shared_new(thread_start, &d->clients);

	if (r == 0 && d->instance.socket_dir[0] != '\0')
		ipc_socket_dir_set(d->clients, d->instance.socket_dir);
	*ret_config = (struct engines_config) {
		.loop = d->loop, .config = &d->config,
		.store = d->store, .clients = d->clients,
		.directory = d->engine_dir, .instance = d->instance.name,
		.state_dir = d->instance.state_dir, .run_dir = d->instance.run_dir,
		.log = daemon_on_engine_log,
		.wake = on_wake, .turned = on_turned, .fail = on_fail, .ready = on_ready,
		.command = on_command, .has_carrier = on_has_carrier,
		.config_read = on_config_read, .config_use = on_config_use,
		.config_common = on_config_common, .config_key = on_config_key,
		.host = d,
	};
	if (d->shell == nullptr)
		return r;
	ret_config->totem = shell_totem(d->shell);
	ret_config->links = shell_links(d->shell);
	ret_config->own_address = on_own_address;
	ret_config->latency = shell_latency(d->shell);
	ret_config->tokens = shell_tokens(d->shell);
	return r;
}

static void
on_wait(void *argument)
{
	struct daemon *d = argument;

	engines_wait(d->engines, shell_now_ns());
	(void) qb_loop_timer_add(d->loop, QB_LOOP_MED, WAIT_NS, d, on_wait, &d->engines_timer);
}

/* What fails here is tried again when the address is known, and not before: the log has an error
 * for each attempt. */
void
daemon_engines_wait(struct daemon *d)
{
	struct engines_config config;

	if (d->engines_tried || d->stopping)
		return;
	d->engines_tried = true;
	if (daemon_keys_fill(d) < 0 || config_fill(d, &config) < 0
	    || engines_new(&config, &d->engines) < 0)
		return;
	(void) qb_loop_timer_add(d->loop, QB_LOOP_MED, WAIT_NS, d, on_wait, &d->engines_timer);
}

int
daemon_engines_begin(struct daemon *d)
{
	struct engines_config config;
	int r = config_fill(d, &config);

	if (d->engines == nullptr) {
		r = r < 0 ? r : engines_new(&config, &d->engines);
	} else {
		(void) qb_loop_timer_del(d->loop, d->engines_timer);
		r = r < 0 ? r : engines_ring_begin(d->engines, &config);
	}
	if (r < 0) {
		daemon_refuse(d, PROCESS_EXIT_SERVICES, "the service engines in %s cannot be "
		    "started: %s", config.directory, strerror(-r));
		return r;
	}
	/* Each part of a divided cluster would provide service. */
	if (d->config.quorum_provider[0] != '\0' && !engines_have_provider(d->engines)) {
		daemon_refuse(d, PROCESS_EXIT_SERVICES, "no service engine in %s has started as "
		    "the quorum provider %s", config.directory, d->config.quorum_provider);
		return -ENOENT;
	}
	if (engines_count(d->engines) == 0)
		log_line(LOG_SUBSYS_SERV, LOG_WARNING, "No service engine was found in %s, so "
		    "programs cannot use this daemon.", config.directory);
	return r;
}

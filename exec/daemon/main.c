/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The daemon's entry: options, configuration, directories, background, lock, log; then daemon.c.
 */
#include <config.h>

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <corosync/ipc/socket_file.h>
#include <corosync/util/units.h>
#include "exec/daemon/daemon.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/address/local_check.h"
#include "exec/log/log.h"
#include "exec/daemon/notify.h"
#include "exec/log/pause_watch.h"
#include "exec/log/recorder.h"
#include "exec/daemon/reload.h"
#include "exec/os/thread.h"

#define LOG_END_NS	(2 * SEC_NS)	/* a log that hangs is given up then */

/* What keeps the daemon from starting comes first. */
static void
reports_print(const struct config_reports *reports)
{
	static const struct { enum config_report_kind kind; const char *heading; } order[] = {
		{ CONFIG_ERROR, "error" }, { CONFIG_WARNING, "warning" }, { CONFIG_NOTE, "note" },
	};

	for (size_t k = 0; k < sizeof order / sizeof order[0]; k++) {
		for (size_t i = 0; i < reports->count; i++) {
			if (reports->report[i].kind == order[k].kind)
				fprintf(stderr, "%s: %s\n", order[k].heading,
				    reports->report[i].text);
		}
	}
	if (reports->lost_count > 0)
		fprintf(stderr, "and %zu more\n", reports->lost_count);
}

/* What config_begin() and machine_check() return: may the daemon start, now or later? */
static bool
starts(int result)
{
	return result == 0 || result == -EAGAIN;
}

static void
verdict_print(const struct daemon *d, int result)
{
	const char *file = d->options->config_file;
	size_t count = d->reports.error_count;
	char timing[CONFIG_TEXT_MAX];

	if (starts(result)) {
		config_timing_text(&d->config, timing);
		fprintf(stderr, "corosync: %s\n", timing);
	}
	if (!starts(result))
		fprintf(stderr, "corosync: the daemon does not start with %s: %zu error%s\n", file,
		    count, count == 1 ? "" : "s");
	else if (result == -EAGAIN)
		fprintf(stderr, "corosync: the daemon starts with %s and waits: see the warnings\n",
		    file);
	else
		fprintf(stderr, "corosync: the daemon starts with %s\n", file);
}

static void
reports_log(const struct config_reports *reports)
{
	for (size_t i = 0; i < reports->count; i++)
		log_line(LOG_SUBSYS_MAIN, reports->report[i].kind == CONFIG_NOTE ? LOG_NOTICE
		    : LOG_WARNING, "%s", reports->report[i].text);
}

static int
config_begin(struct daemon *d)
{
	const struct options *o = d->options;
	int r;

	if (config_reports_init(&d->reports) < 0) {
		fprintf(stderr, "corosync: configuration: %s\n", strerror(ENOMEM));
		return -ENOMEM;
	}
	r = config_load_text(&d->config, o->config_file, &d->reports, &d->config_text,
	    &d->config_len);
	d->config.on_proxmox = config_is_on_proxmox();
	daemon_sealing_choose(&d->config);
	config_check_provider(&d->config, o->engine_dir, o->config_file, &d->reports);
	if (r == 0 && d->reports.error_count > 0)
		r = -EBADMSG;
	if (o->node_id == CONFIG_UNSET || r < 0)
		return r;
	if (d->config.node_count > 0 && config_ids_complete(&d->config)
	    && config_node_index(&d->config, (uint32_t) o->node_id) < 0) {
		config_report(&d->reports, CONFIG_ERROR, "--nodeid", 0,
		    "%u is not in the node list", (unsigned int) o->node_id);
		return -EINVAL;
	}
	d->config.node_id = o->node_id;
	d->config.node_id_hint = false;
	return 0;
}

static struct instance_paths
paths_given(const struct daemon *d)
{
	return (struct instance_paths) {
		.option_run_dir = d->options->run_dir, .option_state_dir = d->options->state_dir,
		.file_run_dir = d->config.run_dir, .file_state_dir = d->config.state_dir,
		.option_pid_file = d->options->pid_file,
	};
}

/* `corosync -t`: what this machine has to say about the file.  A daemon finds it out when it opens
 * things.  `result` is that of config_begin(). */
static int
machine_check(struct daemon *d, int result)
{
	const struct options *o = d->options;
	const struct instance_paths paths = paths_given(d);
	struct instance instance = { .state_dir = "" };

	(void) instance_init(&instance, o->instance, &paths);
	if (o->run_dir[0] != '\0')
		d->config.run_dir[0] = '\0';
	if (o->state_dir[0] != '\0')
		d->config.state_dir[0] = '\0';
	config_check_logfile(&d->config, o->config_file, &d->reports);
	config_check_directories(&d->config, o->config_file, &d->reports);
	config_check_priority(&d->config, o->config_file, &d->reports);
	config_check_proxmox(&d->config, o->config_file, &d->reports);
	if (result == 0)
		result = local_check(&d->config, o->config_file, instance.state_dir, &d->reports,
		    &d->check);
	daemon_sealing_check(d);
	daemon_transport_check(d);
	daemon_watchdog_check(d);
	return d->reports.error_count > 0 ? -EBADMSG : result;
}

static int
paths_absolute(struct daemon *d)
{
	const struct { char *path; size_t size; } paths[] = {
		{ d->instance.run_dir, sizeof d->instance.run_dir },
		{ d->instance.state_dir, sizeof d->instance.state_dir },
		{ d->instance.pid_file, sizeof d->instance.pid_file },
		{ d->config.log.logfile, sizeof d->config.log.logfile },
		{ d->config.keyfile, sizeof d->config.keyfile },
		{ d->engine_dir, sizeof d->engine_dir },
		{ d->config_file, sizeof d->config_file },
	};
	int r = 0;

	if (getcwd(d->start_dir, sizeof d->start_dir) == nullptr)
		d->start_dir[0] = '\0';
	(void) snprintf(d->engine_dir, sizeof d->engine_dir, "%s", d->options->engine_dir);
	(void) snprintf(d->config_file, sizeof d->config_file, "%s", d->options->config_file);
	for (size_t i = 0; r == 0 && i < sizeof paths / sizeof paths[0]; i++)
		r = daemon_path_absolute(d, paths[i].path, paths[i].size);
	return r == 0 ? daemon_key_variable_absolute(d) : r;
}

static const char *
directory_error(int r)
{
	return r == -EPERM ? "it belongs to or can be written by another user" : strerror(-r);
}

static int
directory_begin(const char *what, const char *path, mode_t mode)
{
	int r = instance_dir_make(path, mode);

	if (r < 0)
		fprintf(stderr, "corosync: the %s directory %s cannot be used: %s\n", what, path,
		    directory_error(r));
	return r;
}

/* The lock file only guards against a second daemon, which the port and the sockets do, too.  So a
 * full disk, or a container without a writable directory, does not keep the node down. */
static bool
lock_is_dispensable(int error)
{
	return error == -EROFS || error == -ENOSPC || error == -EDQUOT;
}

static int
instance_find(struct daemon *d)
{
	const struct instance_paths paths = paths_given(d);
	int r = instance_init(&d->instance, d->options->instance, &paths);

	return r == 0 ? paths_absolute(d) : r;
}

static enum process_exit
instance_begin(struct daemon *d)
{
	int r = instance_find(d);

	if (r < 0) {
		fprintf(stderr, "corosync: %s\n", r == -EINVAL ? "COROSYNC_INSTANCE is not allowed;"
		    " allowed: letters, digits, '-' and '_', at most 32" : strerror(-r));
		return PROCESS_EXIT_USAGE;
	}
	d->run_dir_error = directory_begin("run", d->instance.run_dir,
	    geteuid() == 0 ? 0755 : 0700);
	if (d->run_dir_error < 0 && !lock_is_dispensable(d->run_dir_error))
		return PROCESS_EXIT_DIRECTORY;
	/* The ring also runs without this directory.  daemon_state_begin() logs the error, but who
	 * starts a daemon in the background does not see its log. */
	d->state_dir_error = d->options->foreground
	    ? instance_dir_make(d->instance.state_dir, 0700)
	    : directory_begin("state", d->instance.state_dir, 0700);
	return PROCESS_EXIT_DONE;
}

/* `directory` and `name` together are the path. */
static enum process_exit
lock_refuse(const char *directory, const char *name, int error, pid_t holder)
{
	if (error == -EBUSY) {
		fprintf(stderr, "corosync: already running: process %ld holds %s%s\n",
		    (long) holder, directory, name);
		return PROCESS_EXIT_RUNNING;
	}
	fprintf(stderr, "corosync: lock file %s%s: %s\n", directory, name,
	    error == -EEXIST ? "it is not a regular file" : strerror(-error));
	return PROCESS_EXIT_LOCK;
}

static enum process_exit
lock_begin(struct daemon *d)
{
	pid_t holder = 0;
	int r = d->run_dir_error;

	if (r == 0)
		r = instance_lock(&d->instance, &holder);
	if (r < 0 && !lock_is_dispensable(r))
		return lock_refuse(d->instance.run_dir, "/corosync.pid", r, holder);
	d->run_dir_error = r;
	/* The node runs without a pid file that nobody asked for. */
	r = instance_pid_lock(&d->instance, &holder);
	if (r == -EBUSY || (r < 0 && !lock_is_dispensable(r) && d->options->pid_file[0] != '\0')) {
		instance_unlock(&d->instance);
		return lock_refuse("", d->instance.pid_file, r, holder);
	}
	d->pid_file_error = r;
	return PROCESS_EXIT_DONE;
}

static const char *
limit_hint(void)
{
	return thread_limit_reached() ? " (the limit of processes and threads is reached: ulimit "
	    "-u, TasksMax of systemd, or that of the container)" : "";
}

static struct recorder_config
recorder_config_of(const struct daemon *d)
{
	return (struct recorder_config) {
		.run_dir = d->instance.run_dir, .state_dir = d->instance.state_dir,
		.release = PACKAGE_VERSION, .instance = d->instance.name,
		.bytes = (size_t) d->config.blackbox_bytes,
		.lives = (unsigned int) d->config.blackbox_lives, .now_ns = clock_peek_ns,
	};
}

/* The daemon works without it. */
static void
recorder_start(const struct daemon *d)
{
	const struct recorder_config config = recorder_config_of(d);
	int r = 0;

	if (d->config.blackbox)
		r = recorder_begin(&config);
	else
		recorder_keep(&config);
	if (r < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The flight recorder is off: %s.",
		    r == -EOPNOTSUPP ? "neither the run directory nor /dev/shm is in memory (tmpfs)"
		    : strerror(-r));
	r = pause_watch_begin();
	if (r < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "If the daemon is ever paused, it cannot "
		    "report the cause: %s.", strerror(-r));
}

static void
socket_dir_begin(struct instance *instance)
{
	const int r = instance_socket_dir_make(instance);

	instance_namespace_mark(instance);
	if (r < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "Clients in other network namespaces cannot "
		    "connect, because %s" IPC_SOCKET_DIR " cannot be used: %s.", instance->run_dir,
		    directory_error(r));
}

/* For --ended.  A daemon that has exited by itself has stored its record, or has made none. */
static enum process_exit
record_bury(struct daemon *d, const char *result)
{
	struct recorder_config config;
	pid_t holder = 0;
	int r;

	if (strcmp(result, "success") == 0 || strcmp(result, "exit-code") == 0)
		return PROCESS_EXIT_DONE;
	if (config_begin(d) < 0 || instance_find(d) < 0) {
		reports_print(&d->reports);
		return PROCESS_EXIT_CONFIG;
	}
	r = instance_lock(&d->instance, &holder);
	if (r < 0)
		return lock_refuse(d->instance.run_dir, "/corosync.pid", r, holder);
	config = recorder_config_of(d);
	r = recorder_bury(&config, result);
	instance_unlock(&d->instance);
	if (r < 0)
		fprintf(stderr, "corosync: the flight record was not stored: %s\n", strerror(-r));
	return r < 0 ? PROCESS_EXIT_FATAL : PROCESS_EXIT_DONE;
}

/* In the process that stays. */
static enum process_exit
life(struct daemon *d)
{
	char ident[INSTANCE_SERVICE_MAX], timing[CONFIG_TEXT_MAX];
	enum process_exit status = lock_begin(d);
	int r;

	if (status != PROCESS_EXIT_DONE)
		return status;
	process_signals_block();
	instance_service_name(&d->instance, "corosync", ident);
	r = log_begin(&d->config, ident, d->options->foreground);
	if (r < 0) {
		fprintf(stderr, "corosync: log: %s%s\n", strerror(-r), limit_hint());
		instance_unlock(&d->instance);
		return PROCESS_EXIT_LOG;
	}
	recorder_start(d);
	log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "Corosync Cluster Engine %s starting up%s%s.",
	    PACKAGE_VERSION, d->instance.name[0] != '\0' ? ", instance " : "", d->instance.name);
	if (d->run_dir_error < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "There is no lock file in %s: %s.  The "
		    "daemon runs without it, and a second daemon would still fail to bind the port "
		    "and the sockets.", d->instance.run_dir, strerror(-d->run_dir_error));
	if (d->pid_file_error < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The pid file %s cannot be written: %s.",
		    d->instance.pid_file, strerror(-d->pid_file_error));
	socket_dir_begin(&d->instance);
	notify_starting(d->ready_fd >= 0);
	reports_log(&d->reports);
	config_reports_done(&d->reports);
	config_timing_text(&d->config, timing);
	log_line(LOG_SUBSYS_TOTEM, LOG_NOTICE, "%s", timing);
	/* Pacemaker's cluster test suite waits for this line. */
	log_line(LOG_SUBSYS_TOTEM, LOG_NOTICE, "Initializing transport.");
	status = daemon_run(d);
	log_line(LOG_SUBSYS_MAIN, status == PROCESS_EXIT_DONE ? LOG_NOTICE : LOG_ERR,
	    "Corosync Cluster Engine exiting with status %d%s.", (int) status,
	    status == PROCESS_EXIT_DONE ? "" : limit_hint());
	recorder_stop((int) status);
	recorder_finish();
	log_end(LOG_END_NS);
	instance_unlock(&d->instance);
	return status;
}

static enum process_exit
begin(struct daemon *d)
{
	enum process_exit status;
	int r;

	process_inherited_mend();
	if (d->options->ended != nullptr)
		return record_bury(d, d->options->ended);
	process_crash_handlers();
	notify_init();
	r = config_begin(d);
	if (d->options->test)
		r = machine_check(d, r);
	if (d->options->test || r < 0) {
		reports_print(&d->reports);
		verdict_print(d, r);
	}
	if (d->options->json)
		daemon_json_print(d, starts(r), /* compares= */ starts(r) && instance_find(d) == 0);
	else if (d->options->test && starts(r) && instance_find(d) == 0)
		reload_compare_print(d, nullptr);
	if (d->options->print && starts(r))
		daemon_keys_print(d);
	if (d->options->test || r < 0)
		return !starts(r) ? PROCESS_EXIT_CONFIG : PROCESS_EXIT_DONE;
	status = instance_begin(d);
	if (status != PROCESS_EXIT_DONE)
		return status;
	if (!d->options->foreground && !process_background(&d->ready_fd, &status))
		return status;
	status = life(d);
	process_failed(&d->ready_fd, status);
	return status;
}

int
main(int argc, char **argv)
{
	/* Not on the stack: the node list makes it large. */
	static struct daemon daemon = { .ready_fd = -1 };
	static struct options options;

	if (options_parse(argc, argv, &options) < 0)
		return PROCESS_EXIT_USAGE;
	if (options.help) {
		options_help(stdout);
		return 0;
	}
	if (options.version) {
		options_version(stdout);
		return 0;
	}
	daemon.options = &options;
	return (int) begin(&daemon);
}

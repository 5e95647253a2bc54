/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * One running daemon: its parts, made in order when it is known who it is, and taken down in the
 * other order.
 */
#ifndef CORE_DAEMON_H
#define CORE_DAEMON_H
#include <qb/qbloop.h>

#include <corosync/engine/engine.h>
#include "exec/address/start.h"
#include "exec/config/change.h"
#include "exec/config/config.h"
#include "exec/daemon/instance.h"
#include "exec/daemon/key_file.h"
#include "exec/daemon/options.h"
#include "exec/daemon/process.h"
#include "exec/state/promises.h"
#include "exec/ring/shell.h"

struct daemon {
	struct config config;
	char *config_text;		/* the main file's; NULL once it is in the store */
	size_t config_len;
	struct config_reports reports;
	struct instance instance;
	const struct options *options;
	char engine_dir[INSTANCE_PATH_MAX];
	char start_dir[INSTANCE_PATH_MAX];	/* paths in the configuration begin here */
	char config_file[INSTANCE_PATH_MAX];
	int ready_fd;			/* who started us waits there; -1: nobody does */
	enum process_exit status;	/* why the loop ends */
	bool stopping;
	enum cs_patience patience;
	uint64_t leave_ns;		/* engines can delay the leave until then; 0: it stays */
	bool is_killed;			/* by a member, before the leave had begun */
	char shutdown_by[320];		/* whose command it was; "": there was none */
	bool port_told;			/* who waits knows that another program has the port */
	qb_loop_t *loop;
	int signal_fd;
	int state_dir_error;		/* 0, or -errno of making the state directory */
	int run_dir_error;		/* why there is no lock file; 0: there is one */
	int pid_file_error;		/* the same for the pid file */
	struct net_keys keys;
	uint8_t strange[CRYPTO_OVERHEAD_BYTES];	/* the beginning of a frame with another key */
	uint64_t strange_ns;		/* when engines were told of one */
	uint64_t ring_seq_floor;
	struct promises promises;
	struct silences *silences;
	bool ring_has_run;
	uint32_t window_default;	/* see totem_window_default() */
	struct start *start;
	struct local_check *check;	/* of `corosync -t`, or NULL */
	struct last_words *words;	/* NULL: could not be made */
	struct kv *store;
	struct ipc_shared *clients;
	struct shell *shell;
	struct engines *engines;
	bool engines_tried;		/* to start them while the daemon waits for its address */
	qb_loop_timer_handle engines_timer;	/* until there is a shell */
	struct reload *reload;
	struct address_watch *address_watch;	/* NULL: all addresses are loopback ones */
	struct shell_link link[CONFIG_LINKS_MAX];	/* as the shell was last told */
	uint32_t interface_mtu[CONFIG_LINKS_MAX];	/* 0: not known */
	const struct verbs_module *verbs;	/* with transport iba */
	uint32_t datagram_bytes_max;	/* on any link, for the whole life of the daemon */
};

/* From a locked instance with its log open to the end of its life. */
enum process_exit daemon_run(struct daemon *daemon);

/* Between the daemon's own files. */
/* daemon_patience.c */
int daemon_patience_begin(struct daemon *daemon);	/* when there is a store; 0 or -errno */
void daemon_patience_end(struct daemon *daemon);
int daemon_patience_command(struct daemon *daemon, const void *data, size_t len);
struct totem_timing daemon_timing(const struct daemon *daemon);	/* the one in use */
void daemon_timing_apply(struct daemon *daemon);	/* to the ring and systemd's watchdog */
/* daemon_control.c: makes the path independent of the working directory.  0 or -ENAMETOOLONG. */
int daemon_path_absolute(const struct daemon *daemon, char *path, size_t size);
/* The main loop ends after this turn; the first status counts. */
void daemon_stop(struct daemon *daemon, enum process_exit status);
/* Leave the ring and end; `by` names the cause in the log. */
void daemon_leave(struct daemon *daemon, const char *by);
/* The same when the present turn is over, for calls in the middle of one.  0 or -errno. */
int daemon_leave_soon(struct daemon *daemon, const char *by, size_t len);
/* A reason not to start: to the log, and to who waits for us in the foreground. */
void daemon_refuse(struct daemon *daemon, enum process_exit status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The ring, the connections and the engines do not tell which source line logs. */
void daemon_on_log(void *daemon, const char *subsystem, int priority, const char *text);
void daemon_on_engine_log(void *daemon, const char *subsystem, int priority, const char *text);
/* daemon_engines.c: the address of this node is not known yet.  Can be repeated. */
void daemon_engines_wait(struct daemon *daemon);
/* The ring is about to start.  0, or -errno after daemon_refuse(). */
int daemon_engines_begin(struct daemon *daemon);
/* daemon_signals.c: the main loop acts on signals from now on.  0 or -errno. */
int daemon_signals_begin(struct daemon *daemon);
/* daemon_storage.c: open the state directory.  A faulty one is no error.  0 or -errno. */
int daemon_state_begin(struct daemon *daemon);
/* daemon_links.c: the links and the link mode for a new shell. */
void daemon_links_fill(struct daemon *daemon, struct shell_config *config);
/* The result refers to `view`.  Its nodes have moved if they differ from the file in use. */
void daemon_links_plan(const struct daemon *daemon, const struct plan_view *view,
    struct shell_plan *ret_plan);
/* NULL: the node list does not have this node. */
const char *daemon_node_name(void *daemon, uint32_t node_id);
/* The address of this node on the lowest link that has one. */
const struct net_address *daemon_links_address(const struct daemon *daemon);
/* Tells the shell what has changed in the addresses of this node and the settings of its links.
 * Returns false if nothing has. */
bool daemon_links_apply(struct daemon *daemon);
/* Watches the interfaces that have these addresses, and waits for those that are missing. */
void daemon_links_follow(struct daemon *daemon);
/* Logs who and where this node is. */
void daemon_links_say(const struct daemon *daemon);
/* See struct start_handlers. */
void daemon_on_found(void *daemon);
/* See struct shell_config. */
void daemon_on_moved(void *daemon);
/* daemon_transport.c: sets `verbs` and `datagram_bytes_max`.  0, or -1 and then `why` says what is
 * missing. */
int daemon_transport_begin(struct daemon *daemon, char *why, size_t size);
void daemon_transport_fill(const struct daemon *daemon, uint32_t link,
    const struct net_address *local, struct net_config *net);
/* For `corosync -t`: reports a module that is missing. */
void daemon_transport_check(struct daemon *daemon);
/* daemon_sealing.c: if the configuration asks for encrypted frames, read the key.  0 or -errno,
 * then `ret_why` says what is wrong. */
int daemon_sealing_begin(struct daemon *daemon, char ret_why[KEY_FILE_WHY_MAX]);
#define DAEMON_CLEAR_REMEDY	"to run without encryption, write crypto_cipher: none and " \
	"crypto_hash: none in the section totem"
/* Turns the default encryption off if there is no key and no frame can leave this machine.  May
 * wait for the disk. */
void daemon_sealing_choose(struct config *config);
/* The file that has the key, if the configuration has none itself. */
const char *daemon_key_path(const struct config *config);
/* Makes the path in COROSYNC_TOTEM_AUTHKEY_FILE independent of the working directory.  0 or
 * -errno. */
int daemon_key_variable_absolute(const struct daemon *daemon);
/* The key that the configuration names; NULL: frames go in clear.  May wait for the disk.  0 or
 * -errno and the reason. */
int daemon_key_load(const struct config *config, struct crypto **ret_key,
    char ret_why[KEY_FILE_WHY_MAX]);
bool daemon_key_equal(const struct crypto *a, const struct crypto *b);
/* For `corosync -t`: reports a key that is missing or cannot be used. */
void daemon_sealing_check(struct daemon *daemon);
/* Its disk failed, is slow (-EINPROGRESS), or works again (0). */
void daemon_on_storage(void *daemon, int error);

/* daemon_watchdog.c */
void daemon_watchdog_begin(struct daemon *daemon);	/* when the start has succeeded */
/* After the main loop, and before work_finish().  Only a clean stop disarms the device. */
void daemon_watchdog_end(struct daemon *daemon);
void daemon_watchdog_check(struct daemon *daemon);	/* for `corosync -t` */

/* daemon_json.c; `compares` adds the changes against the running daemon. */
void daemon_json_print(struct daemon *daemon, bool starts, bool compares);
struct json_object;
void daemon_json_change(struct json_object *changes, const char *key, enum config_need need);
#endif

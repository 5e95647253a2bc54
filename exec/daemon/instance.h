/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Several daemons on one machine.  Each has an instance name, from which the names of its sockets
 * and directories follow, and a lock that prevents a second daemon with the same name.
 */
#ifndef CORE_INSTANCE_H
#define CORE_INSTANCE_H
#include <stddef.h>
#include <sys/types.h>

#define INSTANCE_NAME_MAX	32u
#define INSTANCE_PATH_MAX	4096u
#define INSTANCE_SERVICE_MAX	64u

struct instance {
	char name[INSTANCE_NAME_MAX + 1];	/* "": the default instance */
	char run_dir[INSTANCE_PATH_MAX];
	char state_dir[INSTANCE_PATH_MAX];
	char pid_file[INSTANCE_PATH_MAX];	/* a second lock file; "": there is none */
	char socket_dir[INSTANCE_PATH_MAX];	/* "": there is none */
	int lock_fd, pid_fd;			/* -1: not locked */
};

struct instance_paths {		/* "": the default.  The name is appended to those of the file. */
	const char *option_run_dir, *option_state_dir;
	const char *file_run_dir, *file_state_dir;
	const char *option_pid_file;
};

/* Letters, digits, '-' and '_'; at most INSTANCE_NAME_MAX of them. */
bool instance_name_ok(const char *name);
/* An empty `name` means that of COROSYNC_INSTANCE, which programs with set-user-id ignore.  0,
 * -EINVAL (the name) or -ENAMETOOLONG. */
int instance_init(struct instance *instance, const char *name,
    const struct instance_paths *paths);
/* "cpg" or "cpg-NAME". */
void instance_service_name(const struct instance *instance, const char *service,
    char ret_name[INSTANCE_SERVICE_MAX]);
/* Create a directory and its parents.  -EPERM: it exists, but another user can write to it. */
int instance_dir_make(const char *path, mode_t mode);
/* Take the lock and write the process id.  0, -errno, or -EBUSY with the process that holds the
 * lock (0 when that is unknown). */
int instance_lock(struct instance *instance, pid_t *ret_holder);
/* The same for the pid file, after instance_lock(). */
int instance_pid_lock(struct instance *instance, pid_t *ret_holder);
/* Create the directory for socket files, and set `socket_dir`.  0 or -errno, which is -ENOLCK
 * without instance_lock(). */
int instance_socket_dir_make(struct instance *instance);
/* Keep the clients in this network namespace from the socket files of another daemon. */
void instance_namespace_mark(const struct instance *instance);
/* Does a daemon hold the lock? */
bool instance_is_running(const struct instance *instance);
void instance_unlock(struct instance *instance);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/ipc/socket_file.h>
#include <corosync/util/clock.h>
#include "exec/daemon/instance.h"

#define LOCK_FILE_NAME	"corosync.pid"
#define USUAL_PID_FILE	CS_RUNSTATEDIR "/" LOCK_FILE_NAME
#define LOCK_TRIES	100
#define LOCK_PAUSE_NS	5000000

bool
instance_name_ok(const char *name)
{
	size_t len = strlen(name);

	if (len == 0 || len > INSTANCE_NAME_MAX)
		return false;
	return strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_")
	    == len;
}

/* `dir` and, behind a dash, the instance's name. */
static int
path_with_name(char ret_path[INSTANCE_PATH_MAX], const char *dir, const char *name,
    const char *below)
{
	int n = snprintf(ret_path, INSTANCE_PATH_MAX, "%s%s%s%s", dir, name[0] != '\0' ? "-" : "",
	    name, below);

	return n < 0 || (unsigned int) n >= INSTANCE_PATH_MAX ? -ENAMETOOLONG : 0;
}

static int
default_dirs(struct instance *instance)
{
	const char *xdg = secure_getenv("XDG_RUNTIME_DIR");
	char base[INSTANCE_PATH_MAX];
	int r;

	if (geteuid() == 0) {
		if (!ipc_run_path(instance->run_dir, sizeof instance->run_dir, CS_RUNSTATEDIR,
		    instance->name, ""))
			return -ENAMETOOLONG;
		return path_with_name(instance->state_dir, CS_LOCALSTATEDIR "/lib/corosync",
		    instance->name, "");
	}
	if (xdg != nullptr && xdg[0] == '/')
		r = snprintf(base, sizeof base, "%s/corosync", xdg);
	else
		r = snprintf(base, sizeof base, "/tmp/corosync-%u", (unsigned int) geteuid());
	if (r < 0 || (size_t) r >= sizeof base)
		return -ENAMETOOLONG;
	r = path_with_name(instance->run_dir, base, instance->name, "");
	return r < 0 ? r : path_with_name(instance->state_dir, base, instance->name, "/state");
}

/* The service manager names its directories, with colons between them.  They are meant for the
 * default instance. */
static int
manager_dir_take(struct instance *instance)
{
	const char *dirs = secure_getenv("STATE_DIRECTORY");
	size_t len;

	if (dirs == nullptr || dirs[0] != '/' || instance->name[0] != '\0')
		return 0;
	len = strcspn(dirs, ":");
	if (len >= sizeof instance->state_dir)
		return -ENAMETOOLONG;
	(void) snprintf(instance->state_dir, sizeof instance->state_dir, "%.*s", (int) len, dirs);
	return 0;
}

/* Scripts look for the machine's own daemon in the usual place.  Others must not take it. */
static const char *
pid_file_choose(const struct instance *instance, const struct instance_paths *paths)
{
	if (paths->option_pid_file[0] != '\0')
		return paths->option_pid_file;
	return strcmp(instance->run_dir, CS_RUNSTATEDIR "/corosync") == 0 ? USUAL_PID_FILE : "";
}

int
instance_init(struct instance *instance, const char *name, const struct instance_paths *paths)
{
	int r;

	*instance = (struct instance) { .lock_fd = -1, .pid_fd = -1 };
	if (name[0] == '\0') {
		name = secure_getenv("COROSYNC_INSTANCE");
		if (name == nullptr)
			name = "";
	}
	if (name[0] != '\0' && !instance_name_ok(name))
		return -EINVAL;
	(void) snprintf(instance->name, sizeof instance->name, "%s", name);
	r = default_dirs(instance);
	if (paths->option_run_dir[0] != '\0')
		r = path_with_name(instance->run_dir, paths->option_run_dir, "", "");
	else if (paths->file_run_dir[0] != '\0')
		r = path_with_name(instance->run_dir, paths->file_run_dir, name, "");
	if (r < 0)
		return r;
	if (paths->option_state_dir[0] != '\0')
		r = path_with_name(instance->state_dir, paths->option_state_dir, "", "");
	else if (paths->file_state_dir[0] != '\0')
		r = path_with_name(instance->state_dir, paths->file_state_dir, name, "");
	else
		r = manager_dir_take(instance);
	return r < 0 ? r
	    : path_with_name(instance->pid_file, pid_file_choose(instance, paths), "", "");
}

void
instance_service_name(const struct instance *instance, const char *service,
    char ret_name[INSTANCE_SERVICE_MAX])
{
	(void) snprintf(ret_name, INSTANCE_SERVICE_MAX, "%.24s%s%s", service,
	    instance->name[0] != '\0' ? "-" : "", instance->name);
}

int
instance_dir_make(const char *path, mode_t mode)
{
	char part[INSTANCE_PATH_MAX];
	struct stat st;
	size_t len = strlen(path);

	if (len == 0 || len >= sizeof part)
		return -ENAMETOOLONG;
	memcpy(part, path, len + 1);
	for (size_t i = 1; i < len; i++) {
		if (part[i] != '/')
			continue;
		part[i] = '\0';
		if (mkdir(part, 0755) < 0 && errno != EEXIST)
			return -errno;
		part[i] = '/';
	}
	if (mkdir(path, mode) < 0 && errno != EEXIST)
		return -errno;
	if (stat(path, &st) < 0)
		return -errno;
	if (!S_ISDIR(st.st_mode))
		return -ENOTDIR;
	/* In a directory such as /tmp another user may have created it first. */
	if ((st.st_uid != geteuid() && st.st_uid != 0) || (st.st_mode & S_IWOTH) != 0)
		return -EPERM;
	return 0;
}

/* A daemon that was killed holds the lock until the kernel has freed its memory.  The next one may
 * start before that.  0 or -1 with errno. */
static int
lock_take(int fd, const struct flock *lock)
{
	int r;

	for (int i = 0; i < LOCK_TRIES; i++) {
		r = fcntl(fd, F_SETLK, lock);
		if (r == 0 || (errno != EACCES && errno != EAGAIN))
			return r;
		clock_sleep(LOCK_PAUSE_NS);
	}
	return fcntl(fd, F_SETLK, lock);
}

static int
file_lock(const char *path, int *ret_fd, pid_t *ret_holder)
{
	struct flock lock = { .l_type = F_WRLCK, .l_whence = SEEK_SET };
	char text[16];
	int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0644), len, r;

	if (fd < 0)
		return -errno;
	if (lock_take(fd, &lock) < 0) {
		r = errno == EACCES || errno == EAGAIN ? -EBUSY : -errno;
		lock.l_pid = 0;
		if (r == -EBUSY)
			(void) fcntl(fd, F_GETLK, &lock);
		*ret_holder = lock.l_type != F_UNLCK && lock.l_pid > 0 ? lock.l_pid : 0;
		(void) close(fd);
		return r;
	}
	len = snprintf(text, sizeof text, "%ld\n", (long) getpid());
	if (ftruncate(fd, 0) < 0 || pwrite(fd, text, (size_t) len, 0) != len) {
		/* The lock works without the number; a full disk must not prevent the start. */
		(void) !ftruncate(fd, 0);
	}
	*ret_fd = fd;
	return 0;
}

int
instance_lock(struct instance *instance, pid_t *ret_holder)
{
	char path[INSTANCE_PATH_MAX + 32];

	(void) snprintf(path, sizeof path, "%s/" LOCK_FILE_NAME, instance->run_dir);
	return file_lock(path, &instance->lock_fd, ret_holder);
}

int
instance_pid_lock(struct instance *instance, pid_t *ret_holder)
{
	const char *path = instance->pid_file;
	struct stat st;

	if (path[0] == '\0')
		return 0;
	/* The file is removed at the end, which must not happen to /dev/null, for example. */
	if (lstat(path, &st) == 0 && !S_ISREG(st.st_mode))
		return -EEXIST;
	return file_lock(path, &instance->pid_fd, ret_holder);
}

/* The directory is never removed or replaced, because containers have mounted it. */
int
instance_socket_dir_make(struct instance *instance)
{
	char path[INSTANCE_PATH_MAX];
	int r = path_with_name(path, instance->run_dir, "", IPC_SOCKET_DIR);

	if (r < 0)
		return r;
	if (instance->lock_fd < 0)
		return -ENOLCK;
	if (mkdir(path, 0755) == 0)
		(void) chmod(path, 0755);	/* regardless of the umask */
	r = instance_dir_make(path, 0755);
	return r < 0 ? r : path_with_name(instance->socket_dir, path, "", "");
}

/* Without a default run directory, there are no socket files that a client could find. */
void
instance_namespace_mark(const struct instance *instance)
{
	char path[INSTANCE_PATH_MAX];
	const bool is_default = ipc_run_path(path, sizeof path, CS_RUNSTATEDIR, instance->name, "")
	    && strcmp(path, instance->run_dir) == 0;
	const int fd = is_default ? -1 : socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return;
	if (ipc_marker_path(path, sizeof path, CS_RUNSTATEDIR, instance->name, fd))
		(void) mknod(path, S_IFREG | 0644, 0);
	(void) close(fd);
}

bool
instance_is_running(const struct instance *instance)
{
	struct flock lock = { .l_type = F_WRLCK, .l_whence = SEEK_SET };
	char path[INSTANCE_PATH_MAX + 32];
	int fd;

	(void) snprintf(path, sizeof path, "%s/" LOCK_FILE_NAME, instance->run_dir);
	fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
	if (fd < 0)
		return false;
	if (fcntl(fd, F_GETLK, &lock) < 0)
		lock.l_type = F_UNLCK;
	(void) close(fd);
	return lock.l_type != F_UNLCK;
}

void
instance_unlock(struct instance *instance)
{
	if (instance->pid_fd >= 0) {
		(void) unlink(instance->pid_file);
		(void) close(instance->pid_fd);
		instance->pid_fd = -1;
	}
	if (instance->lock_fd < 0)
		return;
	/* Empty the file but keep it, because the next daemon may have it open already. */
	(void) !ftruncate(instance->lock_fd, 0);
	(void) close(instance->lock_fd);
	instance->lock_fd = -1;
}

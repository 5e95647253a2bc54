/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <corosync/util/clock.h>
#include "exec/net/verbs/cm.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define LIBRARY		"librdmacm.so.1"
#define READY_NS	SEC_NS
#define DOWN_NS		UINT64_C(5000000000)

static void *library;
static struct cm functions;

/* The device of the last port.  The library may have closed it since, so nothing of it is read
 * later but what is kept here. */
static struct {
	struct ibv_context *device;	/* NULL: none is open */
	char path[IBV_SYSFS_PATH_MAX];	/* exists as long as the device */
	int cmd_fd, async_fd;
	dev_t number;			/* of the device's file, which is open as cmd_fd */
	bool rests;			/* No port uses it at present. */
} used;

/* A device that was removed.  The library still has it, and cannot use it any more. */
static struct {
	struct ibv_context *device;	/* NULL: there was none */
	char path[IBV_SYSFS_PATH_MAX];
	int cmd_fd;
	ino_t file;			/* is open as cmd_fd until the library frees the device */
	dev_t file_system;
	uint64_t back_ns;		/* since when there is a new one, and is not found; or 0 */
	bool returned;			/* The library takes the new device for this one. */
} removed;

static struct {
	struct net_address local;	/* len 0: none */
	char state_file[IBV_SYSFS_PATH_MAX + 32];
	uint64_t until_ns;		/* Then the address may have moved to another device. */
} down;

static bool
function_find(const char *name, void *ret_function)
{
	void *found = dlsym(library, name);

	/* A function pointer has the size of a data pointer wherever there is dlsym(). */
	memcpy(ret_function, &found, sizeof found);
	return found != nullptr;
}

const struct cm *
cm_load(void)
{
	if (library != nullptr)
		return &functions;
	library = dlopen(LIBRARY, RTLD_NOW | RTLD_LOCAL);
	if (library == nullptr)
		return nullptr;
	if (function_find("rdma_create_event_channel", &functions.create_event_channel)
	    && function_find("rdma_destroy_event_channel", &functions.destroy_event_channel)
	    && function_find("rdma_create_id", &functions.create_id)
	    && function_find("rdma_destroy_id", &functions.destroy_id)
	    && function_find("rdma_bind_addr", &functions.bind_addr)
	    && function_find("rdma_create_qp", &functions.create_qp)
	    && function_find("rdma_destroy_qp", &functions.destroy_qp)
	    && function_find("rdma_join_multicast", &functions.join_multicast)
	    && function_find("rdma_leave_multicast", &functions.leave_multicast)
	    && function_find("rdma_get_cm_event", &functions.get_event)
	    && function_find("rdma_ack_cm_event", &functions.ack_event))
		return &functions;
	(void) dlclose(library);
	library = nullptr;
	return nullptr;
}

static bool
used_is_open(void)
{
	struct stat file;

	return used.device != nullptr && fstat(used.cmd_fd, &file) == 0 && S_ISCHR(file.st_mode)
	    && file.st_rdev == used.number;
}

static bool
removed_is_held(void)
{
	struct stat file;

	return removed.device != nullptr && fstat(removed.cmd_fd, &file) == 0
	    && file.st_ino == removed.file && file.st_dev == removed.file_system;
}

/* Lets the library's descriptors refer to an empty file.  The kernel removes a device when its own
 * files are closed.  The library closes its descriptors and frees the memory when it looks for a
 * device that it does not know yet. */
static void
files_close(void)
{
	struct stat file;
	int fd;

	if (!used_is_open())
		return;
	fd = memfd_create("removed device", MFD_CLOEXEC);
	if (fd < 0 || fstat(fd, &file) < 0)
		return;
	(void) dup3(fd, used.cmd_fd, O_CLOEXEC);
	(void) dup3(fd, used.async_fd, O_CLOEXEC);
	(void) close(fd);
	removed.device = used.device;
	removed.cmd_fd = used.cmd_fd;
	removed.file = file.st_ino;
	removed.file_system = file.st_dev;
	memcpy(removed.path, used.path, sizeof removed.path);
}

/* The library does not notice that a device was removed and added again, so it must be loaded anew.
 * That costs 8 KiB, which it does not free. */
static void
library_renew(void)
{
	if (!removed.returned)
		return;
	(void) dlclose(library);
	library = nullptr;
	if (removed_is_held())
		(void) ibv_close_device(removed.device);
	if (used_is_open())
		(void) ibv_close_device(used.device);
	removed.device = used.device = nullptr;
	removed.back_ns = 0;
	removed.returned = used.rests = false;
}

bool
cm_take(struct ibv_context *device)
{
	struct stat file;

	if (device == removed.device && removed_is_held()) {
		removed.returned = true;
		return false;
	}
	/* The address has moved to another device, or the library has freed the last one. */
	if (used.device != device && used.cmd_fd != device->cmd_fd)
		files_close();
	used.device = device;
	used.cmd_fd = device->cmd_fd;
	used.async_fd = device->async_fd;
	used.number = fstat(device->cmd_fd, &file) == 0 ? file.st_rdev : 0;
	(void) snprintf(used.path, sizeof used.path, "%s", device->device->dev_path);
	used.rests = false;
	return true;
}

/* A new device is also not found until its addresses are ready, which takes some milliseconds. */
void
cm_absent(void)
{
	uint64_t now_ns = clock_now_ns();

	if (!removed_is_held() || access(removed.path, F_OK) < 0)
		removed.back_ns = 0;
	else if (removed.back_ns == 0)
		removed.back_ns = now_ns;
	else if (now_ns - removed.back_ns >= READY_NS)
		removed.returned = true;
}

void
cm_rest(void)
{
	used.rests = used.device != nullptr;
	library_renew();
}

/* The events that say that a device is being removed go to the ports, and there is none. */
void
cm_tend(void)
{
	if (used.rests && access(used.path, F_OK) < 0)
		cm_forget();
}

void
cm_forget(void)
{
	files_close();
	used.device = nullptr;
	used.rests = false;
	library_renew();
}

void
cm_down_set(const struct net_address *local, const struct ibv_context *device,
    unsigned int port_number)
{
	down.local = *local;
	down.until_ns = clock_now_ns() + DOWN_NS;
	(void) snprintf(down.state_file, sizeof down.state_file, "%s/ports/%u/state",
	    device->device->ibdev_path, port_number);
}

bool
cm_is_down(const struct net_address *local)
{
	char state[8] = "";
	FILE *file;

	if (down.local.len != local->len || memcmp(&down.local.sa, &local->sa, local->len) != 0
	    || clock_now_ns() >= down.until_ns)
		return false;
	file = fopen(down.state_file, "re");
	if (file == nullptr)
		return false;
	(void) !fgets(state, sizeof state, file);
	(void) fclose(file);
	return state[0] != '4';		/* "4: ACTIVE" */
}

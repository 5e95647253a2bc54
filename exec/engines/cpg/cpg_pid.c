/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The process id by which a client's process is known in groups.  A program looks for itself by its
 * own getpid().  In another pid namespace that is not the number by which the kernel knows it here,
 * so the library says it, and it counts where the kernel confirms it.  A process outside the
 * daemon's pid namespace has no number here at all: it gets what it says, unless a process has that
 * number here.  A program that cannot have its own id gets another number, and its library shows
 * it its own id.
 */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "exec/engines/cpg/cpg_engine.h"

#define KERNEL_PID_MAX	4194304u	/* no kernel gives a process this number or a larger one */

/* Does /proc show the pid namespace that we are in?  In a container it may be another one's. */
static bool
proc_is_ours(void)
{
	char text[16];
	ssize_t n = readlink("/proc/self", text, sizeof text - 1);

	if (n <= 0)
		return false;
	text[n] = '\0';
	return strtol(text, nullptr, 10) == (long) getpid();
}

/* The line NSpid has a number for each namespace, the process's own last. */
static bool
kernel_confirms(uint32_t kernel_pid, uint32_t own_pid)
{
	unsigned long last = 0;
	char line[256], *at, *end;
	FILE *file;

	if (kernel_pid == own_pid)
		return true;
	if (!proc_is_ours())
		return false;
	(void) snprintf(line, sizeof line, "/proc/%u/status", kernel_pid);
	file = fopen(line, "re");
	if (file == nullptr)
		return false;
	while (last == 0 && fgets(line, sizeof line, file) != nullptr) {
		if (strncmp(line, "NSpid:", 6) != 0)
			continue;
		for (at = line + 6; *at != '\n' && *at != '\0'; at = end) {
			last = strtoul(at, &end, 10);
			if (end == at)
				break;
		}
	}
	(void) fclose(file);
	return last == own_pid;
}

/* This daemon is no client, and in a container it often has the same id as a program in another. */
static bool
process_is_here(uint32_t pid)
{
	return pid != (uint32_t) getpid() && (kill((pid_t) pid, 0) == 0 || errno != ESRCH);
}

static bool
pid_in_use(const struct cpg_engine *engine, uint32_t pid)
{
	const struct cpg_client *client;

	LIST_FOREACH(client, &engine->clients, link)
		if (client->pid == pid)
			return true;
	return false;
}

/* A number that no other client has: the kernel's, or one that no process can have. */
static uint32_t
pid_other(struct cpg_engine *engine, uint32_t kernel_pid)
{
	uint32_t pid = kernel_pid;

	while (pid == 0 || pid_in_use(engine, pid)) {
		engine->last_outside = (engine->last_outside + 1) % KERNEL_PID_MAX;
		pid = KERNEL_PID_MAX + engine->last_outside;
	}
	return pid;
}

void
cpg_pid_set(struct cpg_engine *engine, struct cpg_client *client, uint32_t own_pid)
{
	uint32_t kernel_pid = (uint32_t) engine->ops->conn_pid(client->conn);
	bool granted = own_pid > 0 && own_pid < KERNEL_PID_MAX
	    && (kernel_pid != 0 ? kernel_confirms(kernel_pid, own_pid) : !process_is_here(own_pid));

	client->own_pid = own_pid;
	if (granted)
		client->pid = own_pid;
	else if (kernel_pid != 0)
		client->pid = kernel_pid;
	else
		client->pid = pid_other(engine, 0);
}

bool
cpg_pid_yield(struct cpg_engine *engine, struct cpg_client *client, const struct cpg_client *other)
{
	uint32_t kernel_pid = (uint32_t) engine->ops->conn_pid(client->conn);

	if (kernel_pid != 0 && kernel_pid == (uint32_t) engine->ops->conn_pid(other->conn))
		return false;
	client->pid = pid_other(engine, kernel_pid);
	return true;
}

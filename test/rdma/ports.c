/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Opens a port, joins its group, sends a frame to itself and closes the port, as often as it is
 * told, with the module that the daemon uses.  Then it prints what is left: KiB of memory and
 * descriptors, since the tenth port.  The first ones fill caches of the libraries.
 *
 *	ports MODULE ADDRESS COUNT [FAULT]
 *
 * FAULT is a shell command that damages each port after its frame has arrived, and repairs the
 * device.  The program then waits until the module says that the port is lost, and opens the next
 * one as soon as that is possible.
 */
#include <arpa/inet.h>
#include <dirent.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/net/net.h"
#include "exec/net/verbs.h"

#define WARM_UP		10
#define WAIT_MS		10000
#define TRIES_MAX	5000
#define TRY_MS		2
#define FRAME_BYTES	1000u

static const struct verbs_module *module;

[[noreturn]] static void
fail(int port, const char *what, const char *why)
{
	fprintf(stderr, "ports: port %d: %s%s%s\n", port, what, why[0] != '\0' ? ": " : "", why);
	exit(1);
}

static long
memory_kb(void)
{
	FILE *status = fopen("/proc/self/status", "r");
	char line[256];
	long kb = 0;

	while (status != nullptr && fgets(line, sizeof line, status) != nullptr)
		if (strncmp(line, "VmData:", 7) == 0)
			kb = strtol(line + 7, nullptr, 10);
	if (status != nullptr)
		(void) fclose(status);
	return kb;
}

static long
descriptors(void)
{
	DIR *dir = opendir("/proc/self/fd");
	long count = 0;

	while (dir != nullptr && readdir(dir) != nullptr)
		count++;
	if (dir != nullptr)
		(void) closedir(dir);
	return count;
}

/* The module does not hand out frames of the port itself. */
static void
on_frame(void *, uint64_t, uint8_t *, size_t)
{
}

/* Returns the route to the group of the port, or NULL if the port is lost. */
static struct verbs_route *
group_join(struct verbs_port *port, int number)
{
	struct verbs_route *group = nullptr;
	char why[VERBS_WHY_MAX] = "";

	for (int tries = 0; tries < TRIES_MAX;) {
		enum verbs_news news = module->news(port, &group, why);
		struct pollfd look[2];
		int fds[2];
		size_t count;

		if (news == VERBS_JOINED || news == VERBS_LOST)
			return group;
		if (news == VERBS_ALONE) {
			tries++;
			(void) poll(nullptr, 0, TRY_MS);
			module->join(port);
			continue;
		}
		count = module->news_fds(port, fds);
		for (size_t i = 0; i < count; i++)
			look[i] = (struct pollfd) { .fd = fds[i], .events = POLLIN };
		if (poll(look, (nfds_t) count, WAIT_MS) <= 0)
			fail(number, "no answer about the group", "");
	}
	fail(number, "the group cannot be joined", why);
}

static void
frame_exchange(struct verbs_port *port, int number)
{
	static const uint8_t frame[FRAME_BYTES] = { 1 };
	struct verbs_route *route;
	struct verbs_info info;
	struct pollfd look;

	module->info(port, &info);
	route = module->route(port, &info.place);
	if (route == nullptr)
		fail(number, "there is no way to itself", "");
	(void) module->rest(port, false);
	module->send(port, &route, 1, frame, sizeof frame);
	module->flush(port);
	look = (struct pollfd) { .fd = info.fd, .events = POLLIN };
	while (module->receive(port, 1, on_frame, nullptr) == 0) {
		if (poll(&look, 1, WAIT_MS) <= 0)
			fail(number, "its frame does not arrive", "");
		(void) module->rest(port, true);
	}
	module->route_free(port, route);
}

static void
lost_wait(struct verbs_port *port, int number)
{
	struct verbs_route *group = nullptr;
	char why[VERBS_WHY_MAX] = "";

	for (int tries = 0; tries < TRIES_MAX; tries++) {
		if (module->news(port, &group, why) == VERBS_LOST)
			return;
		(void) poll(nullptr, 0, TRY_MS);
	}
	fail(number, "the module does not notice the fault", "");
}

/* After a fault the device may need a moment. */
static struct verbs_port *
port_open(const struct verbs_config *config, int number)
{
	char why[VERBS_WHY_MAX] = "";
	struct verbs_port *port = nullptr;

	for (int tries = 0; tries < TRIES_MAX; tries++) {
		if (module->open(config, &port, why) == 0)
			return port;
		(void) poll(nullptr, 0, TRY_MS);
	}
	fail(number, "it cannot be opened", why);
}

/* Opens a port that works.  `fault` is the command that damaged the last one.  It may end only now,
 * because the kernel removes a device when nobody uses it any more. */
static struct verbs_port *
port_begin(const struct verbs_config *config, int number, FILE *fault,
    struct verbs_route **ret_group)
{
	for (int tries = 0; tries < TRIES_MAX; tries++) {
		struct verbs_port *port = port_open(config, number);

		if (fault != nullptr && pclose(fault) != 0)
			fail(number, "the command failed", "");
		fault = nullptr;
		*ret_group = group_join(port, number);
		if (*ret_group != nullptr)
			return port;
		module->close(port);
	}
	fail(number, "each new port is lost at once", "");
}

/* Returns the command that damages the port, or NULL. */
static FILE *
port_use(const struct verbs_config *config, int number, const char *fault, FILE *last_fault)
{
	struct verbs_route *group = nullptr;
	struct verbs_port *port = port_begin(config, number, last_fault, &group);
	FILE *command = nullptr;

	frame_exchange(port, number);
	if (fault != nullptr) {
		command = popen(fault, "re");
		if (command == nullptr)
			fail(number, "the command cannot be started", fault);
		lost_wait(port, number);
	}
	module->route_free(port, group);
	module->close(port);
	return command;
}

int
main(int argc, char **argv)
{
	struct net_address local = { .len = sizeof local.sa.v4 }, group = local;
	struct verbs_config config = { .local = &local, .group = &group };
	long kb = 0, fds = 0;
	FILE *fault = nullptr;
	char why[256];
	long count = argc == 4 || argc == 5 ? strtol(argv[3], nullptr, 10) : 0;

	local.sa.v4.sin_family = group.sa.v4.sin_family = AF_INET;
	if (count <= WARM_UP || inet_pton(AF_INET, argv[2], &local.sa.v4.sin_addr) != 1
	    || inet_pton(AF_INET, "239.192.0.1", &group.sa.v4.sin_addr) != 1) {
		fprintf(stderr, "usage: ports MODULE ADDRESS COUNT [FAULT]\n");
		return 2;
	}
	if (net_verbs_load(argv[1], &module, why, sizeof why) < 0)
		fail(0, "no module", why);
	for (int i = 1; i <= (int) count; i++) {
		bool damaged = i != WARM_UP && i != count;	/* These two are measured. */

		config.session = (uint64_t) i;
		fault = port_use(&config, i, damaged ? argv[4] : nullptr, fault);
		if (i == WARM_UP) {
			kb = memory_kb();
			fds = descriptors();
		}
	}
	printf("%ld %ld\n", memory_kb() - kb, descriptors() - fds);
	return 0;
}

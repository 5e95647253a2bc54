/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The options, the supervision and the main loop.
 */
#include "broker.h"

#include <getopt.h>
#include <signal.h>
#include <stdarg.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include <corosync/sam.h>

#define HEALTH_MS 5000		/* A broker whose main loop stands still for so long is replaced. */

static const char usage[] =
    "usage: broker [--listen ADDRESS] [--port PORT] [--anybody] [--limit MESSAGES]\n"
    "              [--directory DIRECTORY | --alone]\n"
    "  --listen     the address for clients, by default 127.0.0.1\n"
    "  --port       by default 5672\n"
    "  --anybody    admit other users and other machines, without a password\n"
    "  --limit      a queue with so many messages gives no more credit; by default 10000\n"
    "  --directory  keep the queues on disk; without it, durable messages are refused\n"
    "  --alone      run without replication and without a daemon\n";

static volatile sig_atomic_t wants_restart, wants_end;

void
say(const char *format, ...)
{
	char text[512];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof text, format, arguments);
	va_end(arguments);
	fprintf(stderr, "broker[%d]: %s\n", getpid(), text);
}

/* A replica must not skip an operation that the others apply.  So it ends, and SAM replaces it. */
void *
resize(void *memory, size_t size)
{
	memory = realloc(memory, size);
	if (memory == NULL)
		die("out of memory");
	return memory;
}

static int64_t
clock_ms(clockid_t clock)
{
	struct timespec now;

	clock_gettime(clock, &now);
	return (int64_t) now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

int64_t
now_ms(void)
{
	return clock_ms(CLOCK_MONOTONIC);
}

/* Messages expire by the time of day, which also passes while all nodes are off. */
uint64_t
wall_ms(void)
{
	return (uint64_t) clock_ms(CLOCK_REALTIME);
}

uint64_t
random_id(void)
{
	uint64_t id;

	if (getrandom(&id, sizeof id, 0) != sizeof id)
		die("cannot get a random number");
	return id;
}

static void
on_signal(int number)
{
	if (number == SIGUSR1)
		wants_restart = true;
	else
		wants_end = true;
}

/* The caller becomes the supervisor.  The function returns in each instance that it starts.  One
 * that hangs gets SIGALRM, because after SIGTERM it would end in order and not be replaced. */
static void
supervision_begin(void)
{
	unsigned int instance;
	cs_error_t error;

	signal(SIGUSR1, on_signal);
	if ((error = sam_initialize(HEALTH_MS, SAM_RECOVERY_POLICY_RESTART)) != CS_OK
	    || (error = sam_warn_signal_set(SIGALRM)) != CS_OK
	    || (error = sam_register(&instance)) != CS_OK)
		die("no supervision: %s", cs_strerror(error));
	signal(SIGTERM, on_signal);
	signal(SIGINT, on_signal);
	say("instance %u has started", instance);
}

static void
serve(int replica_fd)
{
	static struct pollfd fds[1 + CLIENTS_MAX + 1];
	int64_t beat_ms = 0;

	/* Loading the directory was no hang, and one that cannot be used has ended the program. */
	if (sam_start() != CS_OK)
		die("cannot start the supervision");
	fds[0] = (struct pollfd) { .fd = replica_fd, .events = POLLIN };
	while (!wants_end) {
		if (now_ms() >= beat_ms) {
			beat_ms = now_ms() + BEAT_MS;
			sam_hc_send();
			cluster_beat();
		}
		if (wants_restart) {
			wants_restart = false;
			cluster_restart();
		}
		do
			links_turn();
		while (cluster_flush());
		if (poll(fds, 1 + clients_write(fds + 1), BEAT_MS / 5) <= 0)
			continue;
		clients_read(fds + 1);
		if (fds[0].revents != 0)
			cluster_dispatch();
	}
}

static size_t
number_parse(const char *option, const char *text, unsigned long most)
{
	char *end;
	unsigned long number = strtoul(text, &end, 10);

	if (*end != '\0' || number < 1 || number > most)
		die("%s needs a number from 1 to %lu, not \"%s\"", option, most, text);
	return number;
}

int
main(int argc, char **argv)
{
	static const struct option options[] = {
		{ "listen", required_argument, NULL, 'l' },
		{ "port", required_argument, NULL, 'p' },
		{ "anybody", no_argument, NULL, 'y' },
		{ "limit", required_argument, NULL, 'm' },
		{ "directory", required_argument, NULL, 'd' },
		{ "alone", no_argument, NULL, 'a' },
		{ "help", no_argument, NULL, 'h' },
		{ NULL, 0, NULL, 0 }
	};
	const char *host = "127.0.0.1", *port = "5672", *directory = NULL;
	bool is_alone = false;
	int option;

	while ((option = getopt_long(argc, argv, "", options, NULL)) != -1) {
		if (option == 'l')
			host = optarg;
		else if (option == 'p')
			number_parse("--port", port = optarg, UINT16_MAX);
		else if (option == 'y')
			admits_anybody = true;
		else if (option == 'm')
			queue_limit = number_parse("--limit", optarg, 1000000);
		else if (option == 'd')
			directory = optarg;
		else if (option == 'a')
			is_alone = true;
		else
			break;
	}
	if (option != -1 || optind < argc) {
		fputs(usage, option == 'h' ? stdout : stderr);
		return option == 'h' ? 0 : 2;
	}
	if (is_alone && directory != NULL)
		die("--directory needs a daemon, so it excludes --alone; one node is enough");
	/* All instances share the socket, so a port that is in use ends the program at once. */
	clients_listen(host, port);
	supervision_begin();
	serve(cluster_begin(is_alone, directory));
	sam_stop();
	cluster_end();
	return 0;
}

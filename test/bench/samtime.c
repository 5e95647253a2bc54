/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * How long libsam takes to replace a process: prints for each restart the microseconds until the
 * next instance runs.
 *	usage: samtime crash MEGABYTES COUNT		since the fault
 *	       samtime hang MEGABYTES COUNT INTERVAL_MS	since the last health check, which the
 *							default action of the warning signal follows
 * The library is the libsam.so.4 that the loader finds, so this measures the distribution's, too.
 */
#include <dlfcn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#include <corosync/sam.h>

#define LIFE_US	500000	/* of an instance */
#define CHECKS	25u	/* in this time */

static struct {
	cs_error_t (*initialize)(int time_interval, sam_recovery_policy_t recovery_policy);
	cs_error_t (*register_process)(unsigned int *instance_id);
	cs_error_t (*start)(void);
	cs_error_t (*stop)(void);
	cs_error_t (*hc_send)(void);
} sam;

static uint64_t *failed_ns;	/* shared by all instances */
static volatile int *volatile nowhere;
static char *memory;		/* what each instance inherits */

static uint64_t
now_ns(void)
{
	struct timespec now;

	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t) now.tv_sec * UINT64_C(1000000000) + (uint64_t) now.tv_nsec;
}

static int
library_open(void)
{
	const struct { const char *name; void *function; } functions[] = {
		{ "sam_initialize", &sam.initialize }, { "sam_register", &sam.register_process },
		{ "sam_start", &sam.start }, { "sam_stop", &sam.stop },
		{ "sam_hc_send", &sam.hc_send },
	};
	void *library = dlopen("libsam.so.4", RTLD_NOW);

	for (size_t i = 0; library != nullptr && i < sizeof functions / sizeof functions[0]; i++) {
		void *found = dlsym(library, functions[i].name);

		if (found == nullptr)
			library = nullptr;
		memcpy(functions[i].function, &found, sizeof found);
	}
	if (library == nullptr)
		(void) fprintf(stderr, "samtime: %s\n", dlerror());
	return library == nullptr ? -1 : 0;
}

int
main(int argc, char **argv)
{
	uint64_t begun_ns;
	const bool hang = argc == 5 && strcmp(argv[1], "hang") == 0;
	const int interval_ms = hang ? (int) strtol(argv[4], nullptr, 10) : 0;
	unsigned int instance;
	size_t size;

	failed_ns = mmap(nullptr, sizeof *failed_ns, PROT_READ | PROT_WRITE,
	    MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (argc < 4 || failed_ns == MAP_FAILED || library_open() < 0)
		return 2;
	size = strtoul(argv[2], nullptr, 10) << 20;
	memory = malloc(size + 1);
	if (memory == nullptr || sam.initialize(interval_ms, SAM_RECOVERY_POLICY_RESTART) != CS_OK)
		return 2;
	memset(memory, 1, size + 1);
	if (sam.register_process(&instance) != CS_OK)
		return 2;
	begun_ns = now_ns();
	if (*failed_ns != 0)
		printf("%llu\n", (unsigned long long) ((begun_ns - *failed_ns) / 1000));
	(void) fflush(stdout);
	if (sam.start() != CS_OK)
		return 2;
	if (instance > strtoul(argv[3], nullptr, 10))
		return sam.stop() == CS_OK ? 0 : 2;
	for (unsigned int i = 0; i < CHECKS; i++) {
		(void) usleep(LIFE_US / CHECKS);
		(void) sam.hc_send();
	}
	*failed_ns = now_ns();
	while (hang)
		(void) pause();
	*nowhere = 1;
	return 2;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A client of cmap that performs one call after the other.  It uses only the public header, so it
 * also runs with the distribution's library and daemon.
 *
 *	cmapbench [SECONDS [KEYS [TRACKERS]]]
 *
 * Lines of standard output:
 *	gets_s N	calls of cmap_get_uint32() for one key per second
 *	sets_s N	calls of cmap_set_uint32() with a new value per second
 *	iterate_ms N	time for all KEYS keys with cmap_iter_next(), the median of several runs
 *	dump_ms N	the same with the value of each key, as corosync-cmapctl prints them
 *	change_few_us N	time to change a key that is followed, and to get the event, with 100 keys
 *	change_us N	the same with all KEYS, when TRACKERS other keys are followed too
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include <corosync/cmap.h>

#define ROUNDS		7
#define PREFIX		"bench.keys."

static void
must(cs_error_t error, const char *what)
{
	if (error == CS_OK)
		return;
	fprintf(stderr, "cmapbench: %s: error %d\n", what, (int) error);
	exit(EXIT_FAILURE);
}

static double
now(void)
{
	struct timespec t;

	(void) clock_gettime(CLOCK_MONOTONIC, &t);
	return (double) t.tv_sec + (double) t.tv_nsec * 1e-9;
}

/* Connects to the daemon, which may still be starting. */
static cmap_handle_t
cmap_open(void)
{
	const struct timespec pause = { .tv_nsec = 50000000 };
	cmap_handle_t cmap;
	cs_error_t error;

	for (int i = 0; (error = cmap_initialize(&cmap)) != CS_OK && i < 400; i++)
		(void) nanosleep(&pause, nullptr);
	must(error, "cmap_initialize");
	return cmap;
}

static void
gets_and_sets(cmap_handle_t cmap, double seconds)
{
	uint32_t value = 0;
	double begin = now(), end;
	unsigned long count = 0;

	must(cmap_set_uint32(cmap, "bench.one", 1), "cmap_set_uint32");
	do {
		must(cmap_get_uint32(cmap, "bench.one", &value), "cmap_get_uint32");
		count++;
	} while (count % 64 != 0 || (end = now()) - begin < seconds);
	(void) printf("gets_s %.0f\n", (double) count / (end - begin));
	begin = now();
	count = 0;
	do {
		must(cmap_set_uint32(cmap, "bench.one", ++value), "cmap_set_uint32");
		count++;
	} while (count % 64 != 0 || (end = now()) - begin < seconds);
	(void) printf("sets_s %.0f\n", (double) count / (end - begin));
}

/* Returns the time for all keys in milliseconds. */
static double
iterate(cmap_handle_t cmap, unsigned long keys, int with_values)
{
	char key[CMAP_KEYNAME_MAXLEN + 1], value[64];
	const double begin = now();
	cmap_iter_handle_t iteration;
	cmap_value_types_t type;
	unsigned long count = 0;
	size_t len;

	must(cmap_iter_init(cmap, PREFIX, &iteration), "cmap_iter_init");
	while (cmap_iter_next(cmap, iteration, key, &len, &type) == CS_OK) {
		count++;
		len = sizeof value;
		if (with_values)
			must(cmap_get(cmap, key, value, &len, &type), "cmap_get");
	}
	must(cmap_iter_finalize(cmap, iteration), "cmap_iter_finalize");
	if (count != keys) {
		fprintf(stderr, "cmapbench: %lu keys of %lu\n", count, keys);
		exit(EXIT_FAILURE);
	}
	return (now() - begin) * 1000;
}

static int
compare(const void *a, const void *b)
{
	const double x = *(const double *) a, y = *(const double *) b;

	return (x > y) - (x < y);
}

static double
iterate_median(cmap_handle_t cmap, unsigned long keys, int with_values)
{
	double ms[ROUNDS];

	for (int i = 0; i < ROUNDS; i++)
		ms[i] = iterate(cmap, keys, with_values);
	qsort(ms, ROUNDS, sizeof ms[0], compare);
	return ms[ROUNDS / 2];
}

static void
on_change(cmap_handle_t, cmap_track_handle_t, int32_t, const char *,
    struct cmap_notify_value, struct cmap_notify_value, void *events)
{
	++*(unsigned long *) events;
}

static void
follow(cmap_handle_t cmap, const char *key, unsigned long *events)
{
	cmap_track_handle_t track;

	must(cmap_track_add(cmap, key, CMAP_TRACK_ADD | CMAP_TRACK_MODIFY, on_change, events,
	    &track), "cmap_track_add");
}

/* Returns the time of one change in microseconds.  `events` counts those of "bench.one". */
static double
change(cmap_handle_t cmap, const unsigned long *events, double seconds)
{
	const unsigned long before = *events;
	const double begin = now();
	unsigned long count = 0;
	uint32_t value = 0;
	double end;

	must(cmap_get_uint32(cmap, "bench.one", &value), "cmap_get_uint32");
	do {
		must(cmap_set_uint32(cmap, "bench.one", ++value), "cmap_set_uint32");
		must(cmap_dispatch(cmap, CS_DISPATCH_ALL), "cmap_dispatch");
		count++;
	} while (count % 64 != 0 || (end = now()) - begin < seconds);
	if (*events - before != count) {
		fprintf(stderr, "cmapbench: %lu events of %lu\n", *events - before, count);
		exit(EXIT_FAILURE);
	}
	return (end - begin) * 1e6 / (double) count;
}

static void
keys_set(cmap_handle_t cmap, unsigned long first, unsigned long count)
{
	char key[64];

	for (unsigned long i = first; i < count; i++) {
		(void) snprintf(key, sizeof key, PREFIX "%lu.number", i);
		must(cmap_set_uint32(cmap, key, (uint32_t) i), "cmap_set_uint32");
	}
}

static void
changes(cmap_handle_t cmap, unsigned long keys, unsigned long trackers, double seconds)
{
	unsigned long events = 0, others = 0;
	char key[64];

	follow(cmap, "bench.one", &events);
	keys_set(cmap, 0, 100);
	(void) printf("change_few_us %.3f\n", change(cmap, &events, seconds));
	keys_set(cmap, 100, keys);
	for (unsigned long i = 0; i < trackers; i++) {
		(void) snprintf(key, sizeof key, PREFIX "%lu.number", i);
		follow(cmap, key, &others);
	}
	(void) printf("change_us %.3f\n", change(cmap, &events, seconds));
}

int
main(int argc, char **argv)
{
	const double seconds = argc > 1 ? strtod(argv[1], nullptr) : 2;
	const unsigned long keys = argc > 2 ? strtoul(argv[2], nullptr, 10) : 10000;
	const unsigned long trackers = argc > 3 ? strtoul(argv[3], nullptr, 10) : 0;
	const cmap_handle_t cmap = cmap_open();

	gets_and_sets(cmap, seconds);
	if (trackers > 0)
		changes(cmap, keys, trackers, seconds);
	keys_set(cmap, 0, keys);
	(void) printf("iterate_ms %.3f\n", iterate_median(cmap, keys, 0));
	(void) printf("dump_ms %.3f\n", iterate_median(cmap, keys, 1));
	must(cmap_finalize(cmap), "cmap_finalize");
	return EXIT_SUCCESS;
}

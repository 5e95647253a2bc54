/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The layout of the file, and the events that go into it.  recorder.c makes the file.
 */
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "exec/base/assert.h"
#include "exec/log/recorder_internal.h"

#define HELPERS			16u		/* rings for other threads than the main one */
#define CAUSES			(2 + HELPERS)
#define HISTORY			(CAUSES + 1)	/* its ring is the last one */
#define RINGS			(HISTORY + 1)
#define RECORDS_MIN		1024u
#define PAGE_BYTES		4096u
#define CLOCK_CHANGE_NS		INT64_C(100000)

static_assert(RINGS == RECORDER_RINGS, "the history on disk has the same rings");

struct helper {
	struct record_ring ring;
	uint64_t last_ns;
	bool taken;				/* atomic */
};

struct layout {
	uint64_t sites_at, rings_at, records_at, bytes;
	uint32_t count[RINGS];
};

struct record_ring recorder_traffic = { .next = 1 }, recorder_events = { .next = 1 };
struct record_ring recorder_history = { .next = 1 }, recorder_causes = { .next = 1 };

static recorder_word nowhere;
recorder_word *recorder_doing_now = &nowhere;

static struct cs_record_head *head;		/* NULL: nothing is recorded */
static struct cs_record_ring *rings;
static struct helper helpers[HELPERS];
static uint64_t main_last_ns, causes_last_ns;
static uint64_t (*host_now_ns)(void);
static int64_t wall_offset_ns;
static pthread_key_t helper_key;		/* gives the ring back when its thread ends */
static thread_local struct record_ring *own;

/* --- the layout ------------------------------------------------------------------------------ */

static uint32_t
power_of_two(size_t records)
{
	uint32_t count = RECORDS_MIN;

	while (count <= records / 2 && count < UINT32_C(1) << 30)
		count *= 2;
	return count;
}

static struct layout
layout_make(size_t bytes)
{
	const size_t records = bytes / sizeof(struct cs_record);
	struct layout l = { .sites_at = sizeof(struct cs_record_head) };

	l.rings_at = l.sites_at + SITE_COUNT * sizeof(struct cs_record_site);
	l.records_at = l.rings_at + RINGS * sizeof(struct cs_record_ring);
	l.records_at = (l.records_at + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES + PAGE_BYTES;
	l.bytes = l.records_at;
	for (unsigned int i = 0; i < RINGS; i++) {
		l.count[i] = i == 0 ? power_of_two(records / 2) : i == 1 ? power_of_two(records / 4)
		    : i == HISTORY ? power_of_two(records / 16)
		    : i == CAUSES ? power_of_two(records / 16) / 4
		    : power_of_two(records / 8 / HELPERS) / 4;
		l.bytes += l.count[i] * sizeof(struct cs_record);
	}
	return l;
}

size_t
recorder_bytes(size_t wanted)
{
	return (size_t) layout_make(wanted).bytes;
}

struct cs_record_head *
recorder_head(void)
{
	return head;
}

uint64_t
recorder_records_at(void)
{
	return rings[0].records_at;
}

static uint64_t
record_now_ns(void)
{
	return host_now_ns != nullptr ? host_now_ns() : clock_read_ns(CLOCK_MONOTONIC);
}

static void
head_fill(struct cs_record_head *h, const struct recorder_config *config, const struct layout *l)
{
	*h = (struct cs_record_head) {
		.byte_order = CS_RECORD_ORDER, .version = CS_RECORD_VERSION,
		.head_bytes = sizeof *h, .site_bytes = sizeof(struct cs_record_site),
		.ring_bytes = sizeof(struct cs_record_ring),
		.record_bytes = sizeof(struct cs_record),
		.site_count = SITE_COUNT, .ring_count = RINGS,
		.sites_at = l->sites_at, .rings_at = l->rings_at, .file_bytes = l->bytes,
		.start_monotonic_ns = record_now_ns(),
		.start_wall_ns = clock_read_ns(CLOCK_REALTIME),
		.pid = (uint32_t) getpid(), .end = CS_RECORD_RUNNING,
	};
	(void) snprintf(h->release, sizeof h->release, "%s", config->release);
	(void) snprintf(h->instance, sizeof h->instance, "%s", config->instance);
	if (gethostname(h->host, sizeof h->host - 1) < 0)
		h->host[0] = '\0';
}

static struct record_ring
ring_make(uint8_t *map, const struct cs_record_ring *ring, uint64_t *last_ns)
{
	return (struct record_ring) { .record = (struct cs_record *) (void *)
	    (map + ring->records_at), .next = 1, .mask = ring->record_count - 1,
	    .last_ns = last_ns };
}

static void
rings_fill(uint8_t *map, const struct layout *l)
{
	uint64_t at = l->records_at;

	for (unsigned int i = 0; i < RINGS; i++) {
		rings[i] = (struct cs_record_ring) { .records_at = at,
		    .record_count = l->count[i] };
		(void) snprintf(rings[i].name, sizeof rings[i].name, "%s",
		    i < 2 || i == HISTORY ? "main" : "helper");
		at += l->count[i] * sizeof(struct cs_record);
		if (i >= 2 && i < CAUSES)
			helpers[i - 2].ring = ring_make(map, &rings[i], &helpers[i - 2].last_ns);
	}
	recorder_traffic = ring_make(map, &rings[0], &main_last_ns);
	recorder_events = ring_make(map, &rings[1], &main_last_ns);
	recorder_history = ring_make(map, &rings[HISTORY], &main_last_ns);
	recorder_causes = ring_make(map, &rings[CAUSES], &causes_last_ns);
	rings[0].thread = rings[1].thread = rings[HISTORY].thread = (uint32_t) getpid();
	recorder_doing_now = &rings[0].doing;
}

static void
helper_done(void *helper)
{
	__atomic_store_n(&((struct helper *) helper)->taken, false, __ATOMIC_RELEASE);
}

int
recorder_attach(void *map, const struct recorder_config *config)
{
	const struct layout l = layout_make(config->bytes);
	int r;

	cs_assert(head == nullptr);
	r = -pthread_key_create(&helper_key, helper_done);
	if (r < 0)
		return r;
	host_now_ns = config->now_ns;
	head_fill(map, config, &l);
	memcpy((uint8_t *) map + l.sites_at, record_sites, sizeof record_sites);
	rings = (struct cs_record_ring *) (void *) ((uint8_t *) map + l.rings_at);
	rings_fill(map, &l);
	head = map;
	own = &recorder_events;
	head->wall_offset_ns = head->start_wall_ns - head->start_monotonic_ns;
	wall_offset_ns = (int64_t) head->wall_offset_ns;
	memcpy(head->magic, CS_RECORD_MAGIC, sizeof head->magic);
	return 0;
}

void
recorder_identify(uint32_t node_id, uint64_t incarnation)
{
	if (head == nullptr)
		return;
	head->node_id = node_id;
	head->incarnation = incarnation;
}

int64_t
recorder_clock_look(uint64_t now_ns)
{
	uint64_t wall_ns = clock_read_ns(CLOCK_REALTIME), expected_ns;
	int64_t change_ns = (int64_t) (wall_ns - now_ns) - wall_offset_ns;

	if (wall_offset_ns == 0) {	/* Without a recorder, this is the first look. */
		wall_offset_ns = change_ns;
		return 0;
	}
	if (change_ns < CLOCK_CHANGE_NS && change_ns > -CLOCK_CHANGE_NS)
		return 0;
	/* When the process was interrupted since `now_ns`, the difference means nothing. */
	if (record_now_ns() >= now_ns + (uint64_t) CLOCK_CHANGE_NS)
		return 0;
	expected_ns = now_ns + (uint64_t) wall_offset_ns;
	wall_offset_ns += change_ns;
	if (head != nullptr)
		head->wall_offset_ns = (uint64_t) wall_offset_ns;
	record_event(&recorder_events, SITE_CLOCK, now_ns, 0, wall_ns, expected_ns);
	return change_ns;
}

void
recorder_stop(int status)
{
	if (head == nullptr || head->end != CS_RECORD_RUNNING)
		return;
	head->end_value = (uint32_t) status;
	head->end = CS_RECORD_STOPPED;
}

void
recorder_ended(int signal_number)
{
	if (head == nullptr)
		return;
	head->end_value = (uint32_t) signal_number;
	head->end = CS_RECORD_CRASHED;
}

/* --- all threads ----------------------------------------------------------------------------- */

/* A ring for a thread that has none yet.  NULL: all are taken. */
static struct record_ring *
helper_take(void)
{
	for (unsigned int i = 0; i < HELPERS; i++) {
		bool taken = false;

		if (!__atomic_compare_exchange_n(&helpers[i].taken, &taken, true, false,
		    __ATOMIC_ACQUIRE, __ATOMIC_RELAXED))
			continue;
		rings[i + 2].thread = (uint32_t) syscall(SYS_gettid);
		(void) pthread_setspecific(helper_key, &helpers[i]);
		return &helpers[i].ring;
	}
	(void) __atomic_add_fetch(&head->lost_count, 1, __ATOMIC_RELAXED);
	return nullptr;
}

void
recorder_text(enum record_site site, uint32_t node, const uint64_t value[CS_RECORD_VALUES],
    const char *text, size_t len)
{
	if (head == nullptr)
		return;
	if (own == nullptr)
		own = helper_take();
	if (own != nullptr)
		record_text(own, site, record_now_ns(), node, value, text, len);
}

void
recorder_log(int priority, const char *tag, const char *file, int line, const char *function,
    const char *text)
{
	const uint64_t value[CS_RECORD_VALUES] = { (uint64_t) priority, (uint64_t) line };
	char all[1536];
	int len;

	if (head == nullptr)
		return;
	len = snprintf(all, sizeof all, "%s%c%s%c%s%c%s", tag, 0, file, 0, function, 0, text);
	if (len > 0)
		recorder_text(SITE_LOG, 0, value, all, (size_t) len < sizeof all ? (size_t) len
		    : sizeof all - 1);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides when the record goes to the disk.  One thread does all such work while the daemon runs,
 * and the main thread only wakes it.  At the end a child process stores the whole record, because
 * a process cannot end while one of its threads hangs in a file system.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <semaphore.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "exec/log/log.h"
#include "exec/log/pause_watch.h"
#include "exec/log/record_past.h"
#include "exec/log/recorder_internal.h"
#include "exec/os/state_file.h"
#include "exec/os/thread.h"

#define LATER_NS	(10 * SEC_NS)
#define CRASH_NS	(400 * MS_NS)
#define END_NS		(3 * SEC_NS)
#define END_BYTE_NS	20u		/* more for each byte of the record */
#define NEVER		UINT64_MAX

enum {
	WISH_LATER = 1, WISH_FAULT = 2, WISH_QUIET = 4, WISH_SOON = 8, WISH_NOW = 16, WISH_END = 32
};

static struct {
	struct recorder_config config;
	bool runs;
	sem_t wake, ended;
	unsigned int wishes;		/* atomic */
	uint64_t seen;			/* the last record of the history that was looked at */
	/* These belong to the thread. */
	bool advanced;			/* the number 0 belongs to this run */
	int error;
	uint64_t previous_ns;
	char boot[37];
} disk;

/* False: the time has come. */
static bool
post_await(sem_t *sem, uint64_t until_ns)
{
	const struct timespec until = clock_timespec(until_ns);
	int r;

	do
		r = until_ns == NEVER ? sem_wait(sem) : sem_clockwait(sem, CLOCK_MONOTONIC, &until);
	while (r < 0 && errno == EINTR);
	return r == 0;
}

static int
history_store(void)
{
	const int r = disk.advanced ? 0 : lives_advance(&disk.config);

	disk.advanced = r == 0;
	return r < 0 || disk.config.lives == 0 ? r : history_sync(&disk.config);
}

static void
history_save(void)
{
	const uint64_t value[CS_RECORD_VALUES] = { disk.previous_ns };
	const struct cs_record_head *head = recorder_head();
	int r;

	if (disk.config.lives > 0 && head != nullptr && head->end == CS_RECORD_RUNNING)
		recorder_text(SITE_SAVED, 0, value, disk.boot, strlen(disk.boot));
	r = history_store();
	if (r < 0 && disk.error == 0)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The history of incidents cannot be written "
		    "to disk: %s.  The cluster is not affected, and the daemon keeps trying.",
		    strerror(-r));
	else if (r == 0 && disk.error < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "The history of incidents is written to disk "
		    "again.");
	disk.error = r;
}

/* Fencing may come before a second sync, so the first one waits for the events that will follow:
 * the silence after a fault, or the silences of the other members. */
static uint64_t
delay_ns(unsigned int wishes)
{
	return wishes >= WISH_SOON ? 20 * MS_NS : wishes >= WISH_QUIET ? 120 * MS_NS
	    : wishes >= WISH_FAULT ? 400 * MS_NS : LATER_NS;
}

/* Returns the wishes that have ended it. */
static unsigned int
wishes_serve(void)
{
	uint64_t saved_ns = clock_now_ns(), due_ns = NEVER;
	unsigned int wishes = 0;

	while ((wishes & WISH_END) == 0) {
		if (disk.error < 0)
			due_ns = MIN(due_ns, saved_ns + LATER_NS);
		if (clock_now_ns() < due_ns && post_await(&disk.wake, due_ns)) {
			const uint64_t now_ns = clock_now_ns();

			wishes |= __atomic_exchange_n(&disk.wishes, 0, __ATOMIC_ACQ_REL);
			due_ns = MIN(due_ns, now_ns + delay_ns(wishes));
			due_ns = MAX(due_ns, saved_ns + SEC_NS);
			continue;
		}
		pause_watch_await();
		history_save();
		saved_ns = clock_now_ns();
		/* One more sync shows that the node has outlived the incident. */
		due_ns = wishes > WISH_LATER ? saved_ns + RECORD_RECENT_NS + SEC_NS : NEVER;
		wishes = 0;
	}
	return wishes;
}

/* The daemon is about to die, and there may be no successor that leaves the note. */
static void
last_store(void)
{
	const struct cs_record_head *head = recorder_head();
	const bool is_stored = history_store() == 0 && disk.config.lives > 0;

	if (is_stored && head != nullptr && head->end == CS_RECORD_CRASHED)
		note_write(&disk.config, head, clock_read_ns(CLOCK_REALTIME));
}

static void *
disk_thread(void *unused)
{
	(void) state_file_read("/proc/sys/kernel/random/boot_id", disk.boot, sizeof disk.boot - 1);
	disk.previous_ns = lives_tell(&disk.config);
	history_save();
	lives_store(&disk.config);
	if (disk.advanced)
		notes_update(&disk.config, 1);
	if (wishes_serve() & WISH_NOW)
		last_store();
	(void) sem_post(&disk.ended);
	return unused;
}

void
recorder_keep(const struct recorder_config *config)
{
	pthread_t thread;

	lives_set_aside(config);
	disk.config = *config;
	(void) sem_init(&disk.wake, 0, 0);
	(void) sem_init(&disk.ended, 0, 0);
	disk.runs = thread_start(&thread, disk_thread, nullptr) == 0;
	if (disk.runs)
		(void) pthread_detach(thread);
	else
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The flight record is not kept on disk, "
		    "because no thread could be started.");
}

static void
wish(unsigned int wishes)
{
	if (disk.runs && __atomic_fetch_or(&disk.wishes, wishes, __ATOMIC_ACQ_REL) == 0)
		(void) sem_post(&disk.wake);
}

void
recorder_sync_soon(void)
{
	wish(WISH_SOON);
}

void
recorder_history_look(void)
{
	static const uint8_t wishes[SITE_COUNT] = {
		[SITE_SUSPECTED] = WISH_SOON, [SITE_CONDEMNED] = WISH_SOON,
		[SITE_CONFIGURATION] = WISH_SOON, [SITE_QUORUM] = WISH_SOON,
		[SITE_PAUSED] = WISH_SOON, [SITE_STATE] = WISH_SOON, [SITE_QUIET] = WISH_QUIET,
		[SITE_APART] = WISH_FAULT, [SITE_STRANGER] = WISH_FAULT, [SITE_SICK] = WISH_FAULT,
		[SITE_LOSING] = WISH_FAULT, [SITE_PATH_LOSSY] = WISH_FAULT,
		[SITE_PATH_DOWN] = WISH_FAULT, [SITE_PATH_BLOCKED] = WISH_FAULT,
		[SITE_UNHEARD] = WISH_FAULT, [SITE_BRIDGED] = WISH_FAULT,
		[SITE_SILENT] = WISH_FAULT, [SITE_REFUSED] = WISH_FAULT,
	};
	const struct record_ring *ring = &recorder_history;

	while (disk.seen + 1 < ring->next) {
		const uint16_t site = ring->record[++disk.seen & ring->mask].site;

		wish(site < SITE_COUNT && wishes[site] != 0 ? wishes[site] : WISH_LATER);
	}
}

void
recorder_sync_last(void)
{
	wish(WISH_NOW | WISH_END);
	if (disk.runs)
		(void) post_await(&disk.ended, clock_now_ns() + CRASH_NS);
}

/* --- the whole record --- */

/* The history comes first, because it needs no room and little time. */
static int
whole_store(const struct recorder_config *config)
{
	char from[PATH_MAX], to[PATH_MAX];
	int r = recorder_head() == nullptr ? 0 : history_store();

	(void) snprintf(from, sizeof from, "%.4000s/" CS_RECORD_NAME, config->run_dir);
	if (r < 0 || lives_find(config, from) != 0)
		return r;
	r = recorder_copy(from, lives_path(config, 0, to));
	return r < 0 ? r : lives_sync(config);
}

static int
whole_store_within(const struct recorder_config *config, uint64_t limit_ns)
{
	int fds[2], r = -ETIME;
	pid_t pid;

	if (pipe2(fds, O_CLOEXEC) < 0)
		return -errno;
	pid = fork();
	if (pid == 0) {
		(void) dup2(fds[1], STDIN_FILENO);
		(void) close_range(STDOUT_FILENO, ~0u, 0);
		r = whole_store(config);
		/* A process without a mapped flight record is "corosync --ended", which systemd
		 * runs after a crash.  It writes the note for the daemon. */
		if (recorder_head() == nullptr)
			notes_update(config, 0);
		_exit(write(STDIN_FILENO, &r, sizeof r) == sizeof r ? 0 : 1);
	}
	limit_ns += (uint64_t) config->bytes * END_BYTE_NS;
	if (pid < 0)
		r = -errno;
	else if (poll(&(struct pollfd) { fds[0], POLLIN, 0 }, 1, (int) (limit_ns / MS_NS)) > 0
	    && read(fds[0], &r, sizeof r) == sizeof r)
		(void) waitpid(pid, nullptr, 0);
	else
		(void) kill(pid, SIGKILL);	/* It must not replace the file of the next run. */
	(void) close(fds[0]);
	(void) close(fds[1]);
	return r;
}

void
recorder_finish(void)
{
	const uint64_t until_ns = clock_now_ns() + END_NS;
	struct cs_record_head *head = recorder_head();
	int r = 0;

	wish(WISH_END);
	if (disk.runs && !post_await(&disk.ended, until_ns)) {
		r = -ETIME;
	} else if (head != nullptr && disk.config.lives > 0) {
		const uint64_t now_ns = clock_now_ns();

		(void) madvise(head, (size_t) head->file_bytes, MADV_DOFORK);
		r = whole_store_within(&disk.config, until_ns - MIN(now_ns, until_ns));
	}
	if (r < 0 && r != disk.error)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The full flight record could not be "
		    "written to disk: %s.  It stays in %s until the next boot.",
		    r == -ETIME ? "the disk is slow or hangs" : strerror(-r), disk.config.run_dir);
}

/* Appends to the history of a file that this version has written. */
static void
result_append(int fd, const struct record_past *past, const char *result)
{
	const struct cs_record_head *h = &past->head;
	const off_t size = lseek(fd, 0, SEEK_END);
	uint64_t last_ns = past->end_ns;
	struct record_ring ring = { .last_ns = &last_ns };
	struct cs_record_ring place;
	uint8_t *map;

	if (h->site_count != SITE_COUNT || pread(fd, &place, sizeof place,
	    (off_t) (h->rings_at + (RECORDER_RINGS - 1) * sizeof place)) != sizeof place
	    || place.records_at >= (uint64_t) size || place.records_at % sizeof *ring.record != 0
	    || place.record_count == 0
	    || place.record_count != ((uint64_t) size - place.records_at) / sizeof *ring.record)
		return;
	map = mmap(nullptr, (size_t) size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (map == MAP_FAILED)
		return;
	ring.record = (void *) (map + place.records_at);
	ring.mask = place.record_count - 1;
	ring.next = history_last(ring.record, place.record_count, 0) + 1;
	record_text(&ring, SITE_RESULT, clock_read_ns(CLOCK_REALTIME) - h->wall_offset_ns, 0,
	    (const uint64_t [CS_RECORD_VALUES]) {}, result, strlen(result));
	(void) munmap(map, (size_t) size);
}

int
recorder_bury(const struct recorder_config *config, const char *result)
{
	struct record_past past;
	char path[PATH_MAX];
	bool is_new;
	int fd;

	(void) snprintf(path, sizeof path, "%.4000s/" CS_RECORD_NAME, config->run_dir);
	fd = open(path, O_RDWR | O_CLOEXEC);
	if (fd < 0)
		return errno == ENOENT ? 0 : -errno;
	is_new = record_past_read(fd, &past) && past.head.end != CS_RECORD_STOPPED
	    && past.last[SITE_RESULT].sequence == 0;
	if (is_new)
		result_append(fd, &past, result);
	(void) close(fd);
	return is_new ? whole_store_within(config, END_NS) : 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The flight recorder: the daemon writes each event into a mapped file on tmpfs, which outlives the
 * process however it ends.  corosync-fplay reads it.  Never record messages of programs, values of
 * keys, or secrets: users send these files to strangers.
 */
#ifndef CORE_RECORDER_H
#define CORE_RECORDER_H
#include <signal.h>
#include <stddef.h>
#include <stdint.h>

#include "exec/base/record.h"
#include "exec/log/record_sites.h"

#define RECORDER_DISK_RECORDS	8192u	/* so many of recorder_history are kept on disk */

struct recorder_config {
	const char *run_dir, *state_dir;
	const char *release, *instance;
	size_t bytes;			/* size of the file, about */
	unsigned int lives;		/* earlier files that are kept in the state directory */
	uint64_t (*now_ns)(void);	/* the clock of the records; NULL: CLOCK_MONOTONIC */
};

/* The rings of the main thread: the events of messages, of which there are many; the evidence for
 * incidents, which no client may overwrite; and the others.  Without a file they record nothing. */
extern struct record_ring recorder_traffic, recorder_history, recorder_events;
/* The ring of the thread that finds the causes of pauses. */
extern struct record_ring recorder_causes;

/* Called by the main thread.  0 or -errno; -EOPNOTSUPP: there is no directory on tmpfs. */
int recorder_begin(const struct recorder_config *config);
/* Bytes of a file of about the wanted size. */
size_t recorder_bytes(size_t wanted);
/* Formats memory of recorder_bytes(config->bytes) and records into it.  0 or -errno. */
int recorder_attach(void *map, const struct recorder_config *config);
/* Where the records begin.  The page before them belongs to recorder.c. */
uint64_t recorder_records_at(void);
void recorder_identify(uint32_t node_id, uint64_t incarnation);
/* Records and logs a change of the wall clock. */
void recorder_clock(uint64_t now_ns);
/* Records it, and returns the change in ns. */
int64_t recorder_clock_look(uint64_t now_ns);
/* The daemon ends in order. */
void recorder_stop(int status);

/* The other functions may be called by any thread, and from a signal handler. */
void recorder_text(enum record_site site, uint32_t node,
    const uint64_t value[CS_RECORD_VALUES], const char *text, size_t len);
void recorder_log(int priority, const char *tag, const char *file, int line, const char *function,
    const char *text);
/* The last events: the signal, and what was being called. */
void recorder_crash(int signal_number, const siginfo_t *info, const void *context);

/* The signal that ends the process, for recorder_crash(). */
void recorder_ended(int signal_number);

typedef uint64_t recorder_word __attribute__((aligned(8)));	/* for atomic access on i386 */

/* What the main thread does from now on; recorder_idle(): nothing that could be blamed. */
extern recorder_word *recorder_doing_now;

static inline void
recorder_doing(enum record_site site, uint16_t first, uint32_t second)
{
	__atomic_store_n(recorder_doing_now, (uint64_t) site << 48 | (uint64_t) first << 32
	    | second, __ATOMIC_RELAXED);
}

/* Process id of the client whose request is being answered; 0: there is none. */
static inline uint32_t
recorder_client(void)
{
	const uint64_t doing = __atomic_load_n(recorder_doing_now, __ATOMIC_RELAXED);

	return doing >> 48 == SITE_DOING_REQUEST ? (uint32_t) doing : 0;
}

static inline void
recorder_idle(void)
{
	__atomic_store_n(recorder_doing_now, 0, __ATOMIC_RELAXED);
}

/* recorder_keep.c: copies such a file, also while it is written.  It may wait for the disk.  0 or
 * -errno. */
[[nodiscard]] int recorder_copy(const char *from_path, const char *to_path);
/* Removes such a file, also when it is elsewhere and has a link here. */
void recorder_remove(const char *path);

/* recorder_disk.c: moves the file of the last life out of the way.  A thread stores it in the state
 * directory, and keeps the history of this life there.  The strings of `config` must stay. */
void recorder_keep(const struct recorder_config *config);
/* The main thread calls this in each turn, so that new evidence reaches the disk. */
void recorder_history_look(void);
/* For any thread: the history is synced within a second. */
void recorder_sync_soon(void);
/* The process dies.  Waits a moment for a last sync, also in a signal handler. */
void recorder_sync_last(void);
/* Stores the whole record after recorder_stop(), and waits for that a few seconds at most. */
void recorder_finish(void);
/* The same in another process, for a daemon that has died.  0 or -errno. */
int recorder_bury(const struct recorder_config *config, const char *result);
#endif

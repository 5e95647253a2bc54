/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The host of the protocol in a program.  A thread of the library talks to the daemon, so a slow
 * callback holds up no other replica, and a frozen daemon no caller.  One lock guards everything.
 * It is not held during a callback, nor during a call that waits for the daemon.
 */
#ifndef REPLICA_SHELL_H
#define REPLICA_SHELL_H
#include <pthread.h>
#include <sys/types.h>

#include <corosync/cmap.h>
#include <corosync/cpg.h>
#include <corosync/ipc/sam_suspend.h>
#include <corosync/ipc/steady.h>
#include <corosync/quorum.h>

#include "lib/replica/disk/directory.h"
#include "lib/replica/disk/store.h"

struct making {			/* the program writes a snapshot */
	pid_t child;		/* 0: no child process does */
	int file, child_end;	/* the second one belongs to the pipe */
	struct private_fd pipe;
};

enum pin_kind { PIN_SNAPSHOT, PIN_DIGEST, PIN_KINDS };

struct pin {			/* a view of the state that a callback has left to a thread */
	enum pin_kind kind;
	struct replica *replica;
	struct pin *outer;	/* of a callback that dispatches this replica */
	int (*write)(void *view, int fd);
	int (*compute)(void *view, void *digest);
	void *view;
	bool runs;
};

struct writer {
	pthread_cond_t wake;
	bool runs, sleeps;		/* other threads look at the store only while it sleeps */
	bool has_moved;			/* the path leads to another directory now */
	bool finds_state;		/* in that one */
	bool is_placed;
	uint64_t new_id, nodeid;	/* in case the directory is a copy, as from another node */
	char *path;			/* NULL: the program has given an absolute one */
	struct directory directory;
	struct store store;
};

#define NOTES_MAX	8

struct notes {				/* wait for the log of the daemon */
	unsigned int first, end;
	char text[NOTES_MAX][REASON_BYTES];
};

struct nodes {
	uint32_t count;			/* of the list, or else the expected votes; 0: neither */
	uint32_t id_count, id[REPLICA_COUNT_MAX];
};

#define BATCH_MAX	128

struct batch {				/* jobs that the core has given out */
	int next, count;		/* those before `next` have ended */
	bool ends_lead;			/* its JOB_CHANGED reports that */
	struct job job[BATCH_MAX];
};

struct unfinished {			/* for SUSPECT_UNFINISHED_FILE */
	const struct job *job;		/* atomic; NULL: apply() does not run */
	alignas(8) uint64_t position;	/* atomic; of a note that stays; 0: none */
	uint64_t replay_end;		/* of the log at the start; 0: the program has passed it */
	int replay_fd;			/* -1: the file is not open */
	uint64_t seen, seen_ns;		/* the position of `job`, and since when */
	bool thread_runs;
};

enum ending {				/* by a signal handler that cannot take the lock */
	ENDING_NONE,
	ENDING_ASKED,			/* the handler is about to wake the thread */
	ENDING_RELEASED,		/* the thread has taken over its use of the handle */
};

struct replica {
	pthread_mutex_t lock;
	pthread_cond_t ended;		/* a thread or a dispatch has ended */
	replica_handle_t handle;
	unsigned int users;		/* the handle and the threads */
	bool closing;			/* the program hears only that it has lost the lead */
	bool mute;			/* no callback begins at all */
	bool closed, thread_runs;
	bool has_stopped;		/* atomic; follows the core, for names.c */
	LIST_ENTRY(replica) link;
	char *instance;			/* of the daemon */
	enum ending ending;		/* atomic */
	struct core core;
	struct steady clock;

	replica_callbacks_t callbacks;
	int (*digest)(void *context, void *digest);
	void *context;
	char name[REPLICA_NAME_MAX + 1];
	char *directory;		/* NULL: there is none */
	struct writer disk;
	struct operator *operator;
	struct cpg_name group;
	uint32_t count;

	int fd, jobs_fd, timer_fd;	/* the first one combines the others */
	bool jobs_signalled;
	uint64_t timer_ns;
	bool dispatching, in_jobs;
	pthread_t dispatcher;
	int batch_count;
	struct batch batch;		/* `in_jobs` lasts until it has ended */
	struct making making;
	struct pin pins[PIN_KINDS];
	int crash_fd;			/* the directory, which may outlast its thread; -1: none */
	uint64_t crash_position, skip_position;	/* of the files of suspect_files.h; 0: none */
	struct unfinished unfinished;
	struct notes notes;
	uint64_t log_deadline_ns;	/* for the note of a stop; 0: none is awaited */

	int wake_fd;			/* of the thread */
	uint64_t wake_ns;		/* when the thread wakes by itself */
	bool connected;
	cpg_handle_t cpg;
	quorum_handle_t quorum;
	uint32_t node_count, quorate_count;	/* the nodes of the ring if it has quorum */
	size_t out_len;			/* of a message that the daemon has not taken yet */
	uint8_t out[WIRE_BYTES_MAX];
};

uint64_t shell_now_ns(struct replica *replica);	/* with the lock */
struct replica *shell_of(const struct core *core);
void shell_put(struct replica *replica);
void shell_handle_put(const struct replica *replica);
/* Get the replica with its lock.  NULL: the handle is not valid, or a signal handler has
 * interrupted the library. */
struct replica *replica_enter(replica_handle_t handle);
cs_error_t replica_leave(replica_handle_t handle, struct replica *replica, cs_error_t error);

/* names.c, without the lock.  CS_ERR_EXIST: this process runs another replica of that name. */
cs_error_t name_claim(struct replica *replica);
void name_release(struct replica *replica);

/* reentry.c: threads of the program use these, so that signal handlers know where they are. */
void shell_enter(void);
void shell_leave(void);
void shell_lock(struct replica *replica);
void shell_unlock(struct replica *replica);

/* These are called with the lock. */
void shell_wait(struct replica *replica, pthread_cond_t *condition, uint64_t wait_ns);
struct replica_status shell_status(struct replica *replica);
void shell_wake(const struct replica *replica);
/* Make the descriptor readable if there are jobs. */
void shell_announce(struct replica *replica);
/* Send what is due, and wake whoever has something to do. */
void shell_settle(struct replica *replica);
/* Carry out JOB_SNAPSHOT. */
void snapshot_make(struct replica *replica);
/* Its callback or thread has ended without a child. */
void snapshot_end_here(struct replica *replica, bool written);
/* The pipe of the child is readable, or the replica ends. */
void snapshot_collect(struct replica *replica);
bool snapshot_hangs(struct replica *replica);
/* `len` is what digest() or the function of its pinned view has returned. */
void digest_report(struct replica *replica, const void *digest, int len);
/* Runs the function that the callback has set. */
void pin_start(struct pin *pin);
bool pins_run_elsewhere(const struct replica *replica);
/* Run callbacks, and return their number. */
int jobs_run(struct replica *replica, bool once);
/* Load the directory and start its thread, or stop the replica. */
void disk_start(struct replica *replica);
/* Without a connection, after the thread has ended with `has_moved`.  It gives up the lock. */
void disk_reopen(struct replica *replica);
/* Before core_connected(). */
void disk_place(struct replica *replica, uint32_t nodeid);
void disk_wake(struct replica *replica, uint64_t now_ns);
/* Without the lock.  Returns the result of apply(), and leaves a note in the directory if the
 * program ends in it. */
int crash_watch(struct replica *replica, const struct job *job, void *cookie);
/* After the directory was loaded. */
void crash_prepare(struct replica *replica);
/* Without the lock, and safe in a signal handler.  False: the file cannot be written. */
bool crash_note_write(const struct replica *replica, const char *file, const struct job *job);
void unfinished_prepare(struct replica *replica);
/* Without the lock, around each JOB_APPLY of a replica with a directory. */
void unfinished_begin(struct replica *replica, const struct job *job);
void unfinished_end(struct replica *replica, const struct job *job, bool is_applied);
/* At least once a second. */
void unfinished_tick(struct replica *replica, uint64_t now_ns);
void shell_note(const struct core *core, const char *text);
/* This one gives up the lock while it waits for the daemon.  `cmap` may be 0. */
void shell_notes_write(struct replica *replica, cmap_handle_t cmap);

/* Without the lock.  The calling thread may pin a view until the end of the block. */
#define PIN_OFFER(replica, kind) \
	[[gnu::cleanup(pin_withdraw)]] struct pin *offered_pin = pin_offer(replica, kind)
struct pin *pin_offer(struct replica *replica, enum pin_kind kind);
void pin_withdraw(struct pin **pin);

static inline bool
pin_is_set(const struct pin *pin)
{
	return pin->write != nullptr || pin->compute != nullptr;
}

/* Work that grows with the state keeps the program from its heartbeats.  So SAM's health check is
 * suspended until the end of the block. */
#define SAM_SUSPEND \
	[[gnu::cleanup(sam_suspension_end)]] const bool suspension = (corosync_sam_suspend(), true)

static inline void
sam_suspension_end(const bool *)
{
	corosync_sam_resume();
}

void *connection_run(void *argument);
void *snapshot_alloc(size_t bytes);
void *snapshot_resize(void *data, size_t bytes, size_t new_bytes);
bool snapshot_peek(const struct core *core, uint64_t offset, void *data, size_t len);
void snapshot_free(void *data, size_t bytes);
cs_error_t shell_nodes_read(cmap_handle_t cmap, struct nodes *nodes);
#endif

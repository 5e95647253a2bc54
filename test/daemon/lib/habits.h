/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files of the program `habits`, which habits.c describes.
 */
#ifndef TEST_DAEMON_HABITS_H
#define TEST_DAEMON_HABITS_H
#include <stddef.h>
#include <stdint.h>

#include <corosync/cpg.h>

#define HABITS_GROUPS	2
#define POINTS_ALL	(-1)
#define POINTS_NONE	(-2)

enum library { CPG, CPG_OTHER, CFG, CMAP, CONFDB, QUORUM, VOTEQUORUM, CLIENT, REPLICA, SAM, NONE };

/* The messages of each stream are numbered from 0. */
enum stream { STREAM_MAIN, STREAM_HANDLER, STREAM_OTHER, STREAMS };

struct message {
	uint32_t stream, number, len;	/* each byte of the payload is the number's lowest one */
};

struct activity {
	const char *name;
	enum library library;		/* the handle that it uses */
	void (*round)(void);
	bool waits;			/* only a signal ends its round */
	bool has_directory;		/* the replica stores its state */
};

/* The program under test shares this memory with the process that watches it. */
struct report {
	uint32_t sent[STREAMS];
	unsigned int interruptions, refusals;
	bool has_returned;
};

extern struct report *report;
extern volatile bool handler_runs;
extern const struct cpg_name groups[HABITS_GROUPS];
extern const struct activity activities[];
extern const size_t activity_count;

/* habits.c: prints the text, and ends the process at once. */
[[noreturn]] __attribute__((format(printf, 1, 2))) void failure(const char *format, ...);

/* habits_calls.c */
void handles_open(const struct activity *activity, const char *directory);
void handles_use(const struct activity *interrupted, bool dispatches);
void handles_close(void);
void message_check(uint32_t next[STREAMS], const void *data, size_t len);

/* habits_points.c: a point is a place where a signal is most harmful, such as within malloc(). */
void point(void);
/* Raises SIGTERM at the point with this number, counted from now, or at POINTS_ALL. */
void points_begin(long number);
long points_end(void);		/* returns how many this thread has passed */
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A bounded queue of log lines: any thread puts lines in, one thread takes them out.  There is no
 * lock, so a thread that writes to a slow disk never holds up the thread that logs.  A full queue
 * drops new lines and counts them.
 */
#ifndef CORE_LOG_QUEUE_H
#define CORE_LOG_QUEUE_H
#include <stdint.h>
#include <time.h>

#define LOG_QUEUE_LINES		1024u	/* a power of two */
#define LOG_QUEUE_TEXT_BYTES	368u	/* of one line, with its final zero */

struct log_record {
	struct timespec time;		/* wall clock time */
	const char *tag;		/* this string and the names below stay valid for ever */
	const char *function, *file;
	unsigned int line;
	int priority;
	uint32_t lost_count;		/* lines that were dropped before this one */
	const char *text;
};

struct log_slot {
	uint32_t turn;			/* atomic: tells who may use the slot (log_queue.c) */
	struct log_record record;
	char text[LOG_QUEUE_TEXT_BYTES];
};

struct log_queue {
	uint32_t tail;			/* atomic: number of the next line */
	uint32_t lost_count;		/* atomic: lines that were dropped and not reported yet */
	uint32_t head;			/* used only by the reader */
	struct log_slot slot[LOG_QUEUE_LINES];
};

void log_queue_init(struct log_queue *queue);
/* Copies the record and its text, which may be cut.  Returns false and counts the line when the
 * queue is full. */
bool log_queue_put(struct log_queue *queue, const struct log_record *record);
/* Returns the oldest line, which stays valid until log_queue_drop(), or NULL when there is none. */
const struct log_record *log_queue_first(const struct log_queue *queue);
void log_queue_drop(struct log_queue *queue);
/* Returns how many lines were dropped after the last one in the queue.  Each is reported once. */
uint32_t log_queue_lost(struct log_queue *queue);
#endif

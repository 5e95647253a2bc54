/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads a file of the flight recorder (corosync/record.h) and returns its events in the order of
 * their times.  The file may be cut off, damaged, of another byte order or version, or be written
 * meanwhile: what is good is returned, and fplay_file_say() names the rest.
 */
#ifndef TOOLS_FPLAY_FILE_H
#define TOOLS_FPLAY_FILE_H
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <corosync/record.h>

#define FPLAY_TEXT_BYTES_MAX	4096u

struct fplay_file;

/* The origin says whether the daemon lives.  For FILE that is unknown, as it may be a copy. */
enum fplay_origin { FPLAY_ORIGIN_FILE, FPLAY_ORIGIN_ALIVE, FPLAY_ORIGIN_DEAD };

struct fplay_event {
	const struct fplay_file *file;
	const struct cs_record_site *site;
	const char *thread;			/* name of the ring */
	uint64_t sequence;			/* in that ring */
	uint64_t monotonic_ns, wall_ns;		/* wall_ns: since 1970 */
	uint64_t last_wall_ns;			/* by the clock as it was set last */
	uint32_t node;				/* that the event is about; 0: none */
	uint64_t value[CS_RECORD_VALUES];
	/* The text with a final zero.  It may contain zeros and is valid until the next call. */
	const char *text;
	size_t text_len;
};

/* Reads the whole file.  0 or -errno; -EBADMSG: it is not such a file, and `ret_why` says what is
 * wrong. */
[[nodiscard]] int fplay_file_open(const char *path, struct fplay_file **ret_file,
    const char **ret_why);
/* The same for a descriptor, which belongs to the file now, also after an error. */
[[nodiscard]] int fplay_file_adopt(int fd, const char *path, struct fplay_file **ret_file,
    const char **ret_why);
/* Accepts NULL; returns NULL. */
struct fplay_file *fplay_file_close(struct fplay_file *file);

/* The head in the byte order of this machine.  Its strings end with a zero. */
const struct cs_record_head *fplay_file_head(const struct fplay_file *file);
const char *fplay_file_path(const struct fplay_file *file);
const void *fplay_file_data(const struct fplay_file *file, size_t *ret_len);
/* Is it only the history that a running daemon has written to disk?  Its end is missing then. */
bool fplay_file_is_partial(const struct fplay_file *file);
enum fplay_origin fplay_file_origin(const struct fplay_file *file);
void fplay_file_origin_set(struct fplay_file *file, enum fplay_origin origin);
/* The wall clock, as it was set last, minus the monotonic clock. */
uint64_t fplay_file_offset_ns(const struct fplay_file *file);
/* The name of number `value` in the list `names`, or NULL. */
const char *fplay_file_name(const struct fplay_file *file, const char *names, size_t names_len,
    uint64_t value, size_t *ret_len);
/* The kinds of events of the file: number 1, 2 and so on.  NULL behind the last one. */
const struct cs_record_site *fplay_file_site(const struct fplay_file *file, size_t number);
/* What each thread does now, or did when the process ended: ring 0, 1 and so on.  Returns false
 * behind the last ring.  An event without a site means that nothing is known. */
bool fplay_file_doing(const struct fplay_file *file, size_t ring, struct fplay_event *ret_event);

/* Wall clock time of the last event; 0: there is none. */
uint64_t fplay_file_last_ns(const struct fplay_file *file);
/* The next event, or false at the end. */
bool fplay_file_next(struct fplay_file *file, struct fplay_event *ret_event);
/* Calls `take` for each remaining event, and leaves them for fplay_file_next().  0 or -ENOMEM. */
int fplay_file_scan(struct fplay_file *file, void (*take)(void *, const struct fplay_event *),
    void *argument);
/* Reads again what a living daemon has written since then; fplay_file_next() continues there.  0 or
 * -errno. */
int fplay_file_renew(struct fplay_file *file);
/* Prints one line for each thing that is wrong with the file. */
void fplay_file_say(const struct fplay_file *file, FILE *to);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A simulated directory.  A power failure loses, tears and reorders what is not synced.
 */
#ifndef TEST_SIMDISK_H
#define TEST_SIMDISK_H
#include "lib/replica/disk/journal.h"

#define SIMDISK_NAMES	16
#define SIMDISK_FILES	(2 * SIMDISK_NAMES + 1)

struct simdisk {
	struct files files;
	long calls_left;		/* above 0: the writes and syncs until the power fails */
	bool failed;			/* each call gives -EIO until simdisk_crash() */
	bool is_covered;		/* the path of the directory leads elsewhere */
	uint64_t room;			/* for all files; 0: there is no limit */
	uint64_t random;
	struct simfile {
		struct buffer cached, stored;
	} file[SIMDISK_FILES];
	struct simname {
		const char *text;
		struct simfile *cached, *stored;
	} name[SIMDISK_NAMES];
};

void simdisk_init(struct simdisk *disk, uint64_t seed);
void simdisk_free(struct simdisk *disk);
/* The power fails and returns. */
void simdisk_crash(struct simdisk *disk);
/* Change, cut or remove the file with the state, before the offset that its marks name. */
void simdisk_damage(struct simdisk *disk);
/* Change these bits in one byte before `end` of that file. */
void simdisk_flip(struct simdisk *disk, uint64_t end, uint8_t bits);
/* `to` gets the files as a program would read them now. */
void simdisk_copy(struct simdisk *to, const struct simdisk *from);
/* An operator removes the file, and that is synced at once. */
void simdisk_unlink(struct simdisk *disk, const char *name);
uint64_t simdisk_below(struct simdisk *disk, uint64_t limit);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Commands that crash the program.  A directory may name one in each of two files.  The library
 * writes the first one during a crash, and corosync-replicatool records a skip in the second one.
 * Such a file has SUSPECT_FORMAT and a wire_suspect.  After a crash the entry follows, because the
 * journal may lack it.  A file has no effect unless the log has the entry that it names.
 *
 * A third file names the command that was under way when the program exited, failed or was killed.
 * That command may be innocent, so only the tool uses the file.  It has the same format, but the
 * entry may be missing if the journal has it.
 */
#ifndef REPLICA_SUSPECT_FILES_H
#define REPLICA_SUSPECT_FILES_H
#include "lib/replica/core/stored.h"
#include "lib/replica/disk/journal.h"

#define SUSPECT_FORMAT		UINT64_C(0x017375736c706572)	/* "replsus" and the number 1 */
#define SUSPECT_BYTES		(sizeof(uint64_t) + sizeof(struct wire_suspect))
#define SUSPECT_CRASH_FILE	"replica.crash"
#define SUSPECT_UNFINISHED_FILE	"replica.unfinished"

uint8_t *suspect_put(uint8_t *at, const struct wire_suspect *suspect);
/* The position is 0 if the file is missing or not valid. */
struct wire_suspect suspect_read(const struct files *files, const char *file);
/* For a new core that has got its log. */
void suspects_load(const struct files *files, struct core *core);
#endif

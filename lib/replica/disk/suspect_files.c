/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Encodes and reads the files that name a command.
 */
#include "lib/replica/disk/suspect_files.h"

uint8_t *
suspect_put(uint8_t *at, const struct wire_suspect *suspect)
{
	at = wire_put(at, &(uint64_t) { SUSPECT_FORMAT }, sizeof(uint64_t));
	return wire_put(at, suspect, sizeof *suspect);
}

struct wire_suspect
suspect_read(const struct files *files, const char *file)
{
	struct wire_suspect suspect = {};
	uint64_t words[SUSPECT_BYTES / sizeof(uint64_t)];

	if (files->read(files->context, file, 0, words, sizeof words) == 0
	    && le64toh(words[0]) == SUSPECT_FORMAT)
		wire_copy(&suspect, words + 1, sizeof suspect);
	return suspect;
}

void
suspects_load(const struct files *files, struct core *core)
{
	const struct wire_suspect crash = suspect_read(files, SUSPECT_CRASH_FILE);
	const struct wire_suspect recorded = suspect_read(files, SUSPECT_SKIP_FILE);

	core_on_suspects(core, &crash, &recorded);
}

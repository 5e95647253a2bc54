/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps journals that another one replaces, and that may have commands which it lacks.  Only an
 * operator removes them.
 */
#include <errno.h>

#include "lib/replica/disk/store.h"

const char *
kept_name(unsigned int number)
{
	static const char *const names[STORE_KEPT_MAX] = {
		STORE_KEPT_PREFIX "1", STORE_KEPT_PREFIX "2", STORE_KEPT_PREFIX "3",
		STORE_KEPT_PREFIX "4", STORE_KEPT_PREFIX "5", STORE_KEPT_PREFIX "6",
		STORE_KEPT_PREFIX "7", STORE_KEPT_PREFIX "8",
	};

	assert(number >= 1 && number <= STORE_KEPT_MAX);
	return names[number - 1];
}

unsigned int
kept_find(const struct files *files)
{
	uint64_t size;

	for (unsigned int number = STORE_KEPT_MAX; number > 0; number--)
		if (files->size(files->context, kept_name(number), &size) == 0)
			return number;
	return 0;
}

void
kept_look(struct store *store)
{
	const struct files *files = store->journal.files;
	uint64_t size;

	store->kept_number = kept_find(files);
	store->kept_is_full = store->kept_number == STORE_KEPT_MAX;
	for (unsigned int number = 1; number < STORE_KEPT_MAX && store->kept_is_full; number++)
		store->kept_is_full = files->size(files->context, kept_name(number), &size) == 0;
}

/* The file keeps its name too, so a power failure at any moment leaves a directory that starts. */
int
kept_add(const struct files *files, const char *file)
{
	for (unsigned int number = 1; number <= STORE_KEPT_MAX; number++) {
		int error = files->link(files->context, file, kept_name(number));

		if (error == -EEXIST)
			continue;
		if (error == 0)
			error = files->sync(files->context, nullptr);
		return error != 0 ? error : (int) number;
	}
	return -EMLINK;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdlib.h>

#include "tools/fplay/fplay_merge.h"

int
fplay_merge_add(struct fplay_merge *merge, struct fplay_file *file)
{
	struct fplay_source *source = realloc(merge->source,
	    (merge->count + 1) * sizeof *merge->source);

	if (source == nullptr) {
		(void) fplay_file_close(file);
		return -ENOMEM;
	}
	merge->source = source;
	source[merge->count++] = (struct fplay_source) { .file = file };
	return 0;
}

void
fplay_merge_done(struct fplay_merge *merge)
{
	for (size_t i = 0; i < merge->count; i++)
		(void) fplay_file_close(merge->source[i].file);
	free(merge->source);
	free(merge->fence);
	*merge = (struct fplay_merge) {};
}

bool
fplay_merge_next(struct fplay_merge *merge, struct fplay_event *ret_event)
{
	struct fplay_source *first = nullptr;

	if (merge->count == 1)
		return fplay_file_next(merge->source[0].file, ret_event);
	for (size_t i = 0; i < merge->count; i++) {
		struct fplay_source *source = &merge->source[i];

		if (!source->has_event)
			source->has_event = fplay_file_next(source->file, &source->event);
		if (source->has_event && (first == nullptr
		    || source->event.last_wall_ns < first->event.last_wall_ns))
			first = source;
	}
	if (first == nullptr)
		return false;
	*ret_event = first->event;
	first->has_event = false;
	return true;
}

uint64_t
fplay_merge_last_ns(const struct fplay_merge *merge)
{
	uint64_t last_ns = 0;

	for (size_t i = 0; i < merge->count; i++)
		if (fplay_file_last_ns(merge->source[i].file) > last_ns)
			last_ns = fplay_file_last_ns(merge->source[i].file);
	return last_ns;
}

/* The new life has a new file of the same name. */
static void
source_reopen(struct fplay_source *source)
{
	struct fplay_file *file;
	const char *why;

	if (fplay_file_open(fplay_file_path(source->file), &file, &why) < 0)
		return;			/* not there yet, or not complete */
	(void) fplay_file_close(source->file);
	source->file = file;
	source->has_event = false;
}

bool
fplay_merge_renew(struct fplay_merge *merge)
{
	for (size_t i = 0; i < merge->count; i++)
		if (fplay_file_renew(merge->source[i].file) < 0)
			source_reopen(&merge->source[i]);
	return merge->count > 0;
}

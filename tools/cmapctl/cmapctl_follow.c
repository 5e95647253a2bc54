/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-cmapctl: following changes.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmapctl/cmapctl.h"
#include "tools/common/quit.h"

static void
on_change(cmap_handle_t, cmap_track_handle_t, int32_t event, const char *key,
    struct cmap_notify_value new_value, struct cmap_notify_value old_value, void *user_data)
{
	const struct print *print = user_data;

	if (event == CMAP_TRACK_DELETE)
		print_change(print, "delete", key, &old_value);
	else
		print_change(print, event == CMAP_TRACK_ADD ? "create" : "modify", key, &new_value);
}

/* A word that ends in a dot names the keys below it, as it does when keys are shown. */
static bool
names_group(const char *word)
{
	size_t len = strlen(word);

	return len > 0 && word[len - 1] == '.';
}

int
follow(cmap_handle_t cmap, const char *const *word, int word_count, int32_t track_type,
    struct print *print)
{
	const int32_t events = CMAP_TRACK_ADD | CMAP_TRACK_DELETE | CMAP_TRACK_MODIFY;
	cmap_track_handle_t track;
	int fd = -1;
	cs_error_t error = cmap_fd_get(cmap, &fd);

	for (int i = 0; i < word_count && error == CS_OK; i++)
		error = cmap_track_add(cmap, word[i], events | track_type
		    | (names_group(word[i]) ? CMAP_TRACK_PREFIX : 0), on_change, print, &track);
	if (error != CS_OK) {
		fprintf(stderr, "Failed to add tracking function. Error %s\n", cs_strerror(error));
		return EXIT_FAILURE;
	}
	if (!print->json)
		(void) printf("Type \"q\" to finish\n");
	(void) fflush(stdout);
	error = quit_wait(cmap, fd, cmap_dispatch);
	if (error == CS_OK)
		return EXIT_SUCCESS;
	fprintf(stderr, "Failed to wait for changes: the daemon has exited or has closed the "
	    "connection. Error %s\n", cs_strerror(error));
	return EXIT_FAILURE;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The extra information of quorum devices, and the option -W that watches it and quorum.
 */
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/common/patience.h"
#include "tools/common/trouble.h"
#include "tools/quorumtool/quorumtool.h"

/* Text is printable ASCII with one zero byte at its end. */
static bool
is_text(const uint8_t *data, size_t len)
{
	size_t at = 0;

	while (at < len && data[at] >= ' ' && data[at] <= '~')
		at++;
	return at + 1 == len && data[at] == '\0';
}

void
extra_print(const uint8_t *data, size_t len)
{
	if (is_text(data, len)) {
		(void) fputs((const char *) data, stdout);
	} else if (len == 0) {
		(void) fputs("<unset>", stdout);
	} else {
		(void) printf("%zu bytes: ", len);
		for (size_t i = 0; i < len; i++)
			(void) printf("%02X ", data[i]);
	}
}

int
extra_set(const struct daemon *daemon, const char *text)
{
	cs_error_t error;

	if (daemon->votes == 0) {
		(void) fprintf(stderr, "You cannot set quorum device extra info, corosync is not "
		    "using votequorum\n");
		return EXIT_FAILURE;
	}
	patience_begin(PROGRAM);
	error = votequorum_set_qdevice_extra_info(daemon->votes,
	    text != nullptr ? (uint32_t) strlen(text) + 1 : 0, text);
	patience_end();
	if (error == CS_OK)
		return EXIT_SUCCESS;
	(void) fprintf(stderr, "Failed to set extra info %s\n", cs_strerror(error));
	if (error == CS_ERR_NOT_EXIST)
		(void) fprintf(stderr, PROGRAM ": No quorum device is registered on this node.\n");
	trouble_denied(PROGRAM, error);
	return EXIT_FAILURE;
}

/* --- watching --- */

static void
on_quorum(quorum_handle_t, uint32_t quorate, uint64_t, uint32_t, uint32_t *)
{
	(void) puts(quorate != 0 ? "Quorate" : "Not quorate");
}

static void
on_extra(votequorum_handle_t, uint64_t, uint32_t node_id, uint32_t len, void *data)
{
	(void) printf("%10" PRIu32 " ", node_id);
	extra_print(data, len);
	(void) putchar('\n');
}

static cs_error_t
quorum_watch(quorum_handle_t *handle, int *fd)
{
	uint32_t type;
	cs_error_t error = quorum_initialize(handle, &(quorum_callbacks_t) { on_quorum }, &type);

	if (error == CS_OK)
		error = quorum_trackstart(*handle, CS_TRACK_CHANGES);
	return error == CS_OK ? quorum_fd_get(*handle, fd) : error;
}

static cs_error_t
extra_watch(votequorum_handle_t *handle, int *fd)
{
	cs_error_t error = votequorum_model_initialize(handle, &(votequorum_model_v1_data_t) {
	    .model = VOTEQUORUM_MODEL_V1, .votequorum_qdevice_extra_info_fn = on_extra });

	if (error == CS_OK)
		error = votequorum_trackstart(*handle, 0, CS_TRACK_CHANGES);
	return error == CS_OK ? votequorum_fd_get(*handle, fd) : error;
}

int
watch_run(const struct daemon *daemon, bool quorum, bool extra)
{
	struct pollfd events[2] = { { -1, POLLIN, 0 }, { -1, POLLIN, 0 } };
	quorum_handle_t of_quorum = 0;
	votequorum_handle_t of_extra = 0;
	cs_error_t error = CS_OK;

	if (daemon->provider[0] == '\0' || (extra && daemon->votes == 0)) {
		(void) printf("\n%s is not configured - cannot monitor\n",
		    daemon->provider[0] == '\0' ? "Quorum" : "Votequorum");
		return EXIT_FAILURE;
	}
	(void) quorum_trackstop(daemon->quorum);	/* Its events would pile up. */
	if (quorum)
		error = quorum_watch(&of_quorum, &events[0].fd);
	if (extra && error == CS_OK)
		error = extra_watch(&of_extra, &events[1].fd);
	(void) puts("Watching for updates:");
	while (error == CS_OK) {
		if (trouble_flush(PROGRAM, EXIT_SUCCESS) != EXIT_SUCCESS)
			return EXIT_FAILURE;
		(void) poll(events, 2, -1);
		if (quorum)
			error = quorum_dispatch(of_quorum, CS_DISPATCH_ALL);
		if (extra && error == CS_OK)
			error = votequorum_dispatch(of_extra, CS_DISPATCH_ALL);
	}
	(void) fprintf(stderr, "Unable to dispatch quorum status: %s\n", cs_strerror(error));
	return EXIT_FAILURE;
}

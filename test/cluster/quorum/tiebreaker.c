/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * usage: tiebreaker KEY PATH
 *
 * A quorum device for two nodes that works like those for disks with persistent reservations.  It
 * publishes KEY as its extra information.  A node that is alone reserves the disk, which here is a
 * symbolic link at PATH to the key.  The device votes unless an absent node has the reservation.
 * It prints "key NODE KEY" and "quorum 0|1" for the callbacks.
 */
#include <err.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <corosync/votequorum.h>

#define NAME		"Disk"
#define POLL_MS		200
#define MUST(call)	((call) == CS_OK ? (void) 0 : errx(1, "failed: %s", #call))

static const char *own_key;
static votequorum_ring_id_t ring;
static uint32_t members[2], member_count;

static void
key_publish(votequorum_handle_t handle)
{
	MUST(votequorum_set_qdevice_extra_info(handle, (uint32_t) strlen(own_key) + 1, own_key));
}

/* The synchronisation of the new ring waits for the vote, so this must not wait for it. */
static void
on_nodes(votequorum_handle_t handle, uint64_t, votequorum_ring_id_t id, uint32_t count,
    uint32_t list[])
{
	if (count > 2)
		errx(1, "the ring has %" PRIu32 " members", count);
	ring = id;
	member_count = count;
	memcpy(members, list, count * sizeof list[0]);
	key_publish(handle);
}

static void
on_quorum(votequorum_handle_t handle, uint64_t, uint32_t quorate, uint32_t, votequorum_node_t[])
{
	(void) printf("quorum %" PRIu32 "\n", quorate);
	key_publish(handle);
}

static void
on_extra(votequorum_handle_t, uint64_t, uint32_t node_id, uint32_t size, void *extra)
{
	(void) printf("key %" PRIu32 " %.*s\n", node_id, (int) size, (const char *) extra);
}

static bool
is_key_of_member(votequorum_handle_t handle, const char *key)
{
	char extra[VOTEQUORUM_QDEVICE_EXTRA_NODEINFO_MAXSIZE];
	uint32_t size;

	for (uint32_t i = 0; i < member_count; i++) {
		MUST(votequorum_get_qdevice_extra_info(handle, members[i], &size, extra));
		if (size == strlen(key) + 1 && memcmp(extra, key, size) == 0)
			return true;
	}
	return false;
}

static bool
vote_decide(votequorum_handle_t handle, const char *path)
{
	char holder[256] = "";

	if (member_count == 1 && symlink(own_key, path) == 0)
		return true;
	if (readlink(path, holder, sizeof holder - 1) < 0)
		return member_count == 2;
	return is_key_of_member(handle, holder);
}

int
main(int argc, char **argv)
{
	const votequorum_model_v1_data_t model = { .model = VOTEQUORUM_MODEL_V1,
	    .votequorum_nodelist_notify_fn = on_nodes, .votequorum_quorum_notify_fn = on_quorum,
	    .votequorum_qdevice_extra_info_fn = on_extra };
	struct pollfd event = { .events = POLLIN };
	votequorum_handle_t handle;

	if (argc != 3)
		errx(2, "usage: tiebreaker KEY PATH");
	own_key = argv[1];
	MUST(votequorum_model_initialize(&handle, &model));
	MUST(votequorum_fd_get(handle, &event.fd));
	MUST(votequorum_trackstart(handle, 0, CS_TRACK_CHANGES));
	MUST(votequorum_qdevice_register(handle, NAME));
	for (;;) {
		cs_error_t error;

		MUST(votequorum_dispatch(handle, CS_DISPATCH_ALL));
		error = votequorum_qdevice_poll(handle, NAME, vote_decide(handle, argv[2]), ring);
		if (error != CS_ERR_MESSAGE_ERROR)	/* the next ring has begun already */
			MUST(error);
		(void) fflush(stdout);
		(void) poll(&event, 1, POLL_MS);
	}
}

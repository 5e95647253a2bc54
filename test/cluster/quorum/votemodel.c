/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tries the version node 1.1 of libvotequorum on a ring of three nodes.  This is no part of
 * quorumclient, because that program must also run on libraries without these functions.
 */
#include <err.h>
#include <stddef.h>
#include <unistd.h>

#include <corosync/votequorum.h>

#define CHECK(condition)	((condition) ? (void) 0 : errx(1, "failed: %s", #condition))

static uint32_t seen_quorate, seen_expected, seen_count;

static void
on_quorum(votequorum_handle_t handle, uint64_t context, uint32_t quorate, uint32_t count,
    votequorum_node_t nodes[])
{
	seen_quorate = quorate;
}

static void
on_expected(votequorum_handle_t handle, uint64_t context, uint32_t expected)
{
	seen_expected = expected;
}

static void
on_nodes(votequorum_handle_t handle, uint64_t context, votequorum_ring_id_t ring, uint32_t count,
    uint32_t nodes[])
{
	seen_count = count;
}

int
main(void)
{
	/* Numbers and positions instead of names check the binary interface. */
	votequorum_model_v1_data_t model = { 2, on_quorum, on_expected, on_nodes, nullptr };
	char extra[VOTEQUORUM_QDEVICE_EXTRA_NODEINFO_MAXSIZE] = "";
	uint32_t size = sizeof extra;
	votequorum_handle_t handle;

	(void) alarm(30);
	CHECK(votequorum_model_initialize(&handle, &model) == CS_ERR_INVALID_PARAM);
	model.model = 1;
	CHECK(votequorum_model_initialize(&handle, &model) == CS_OK);
	CHECK(votequorum_trackstart(handle, 0, CS_TRACK_CHANGES) == CS_OK);
	for (uint32_t expected = 4; expected >= 3; expected--) {
		CHECK(votequorum_setexpected(handle, expected) == CS_OK);
		while (seen_expected != expected)
			CHECK(votequorum_dispatch(handle, CS_DISPATCH_ONE) == CS_OK);
	}
	CHECK(seen_quorate == 1 && seen_count == 3);
	CHECK(votequorum_set_qdevice_extra_info(handle, size, extra) == CS_ERR_NOT_SUPPORTED);
	CHECK(votequorum_get_qdevice_extra_info(handle, 1, &size, extra) == CS_ERR_NOT_SUPPORTED);
	CHECK(votequorum_finalize(handle) == CS_OK);
	CHECK(votequorum_set_qdevice_extra_info(handle, size, extra) == CS_ERR_BAD_HANDLE);
	return 0;
}

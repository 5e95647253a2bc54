/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tries the version node 1.1 of libvotequorum on a ring of three nodes.  This is no part of
 * quorumclient, because that program must also run on libraries without these functions.
 */
#include <err.h>
#include <stddef.h>
#include <string.h>
#include <unistd.h>

#include <corosync/votequorum.h>

#define CHECK(condition)	((condition) ? (void) 0 : errx(1, "failed: %s", #condition))

static uint32_t seen_quorate, seen_expected, seen_count, seen_size;
static char extra[VOTEQUORUM_QDEVICE_EXTRA_NODEINFO_MAXSIZE + 1] = "Disk";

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

static void
on_extra(votequorum_handle_t handle, uint64_t context, uint32_t nodeid, uint32_t size, void *data)
{
	CHECK(context == 7 && nodeid == 1 && memcmp(data, extra, size) == 0);
	seen_size = size;
}

static void
extra_check(votequorum_handle_t handle, uint32_t size)
{
	char found[sizeof extra];
	struct votequorum_info info;
	uint32_t len;

	while (seen_size != size)
		CHECK(votequorum_dispatch(handle, CS_DISPATCH_ONE) == CS_OK);
	memset(found, '-', sizeof found);
	CHECK(votequorum_get_qdevice_extra_info(handle, 0, &len, found) == CS_OK);
	CHECK(len == size && memcmp(found, extra, size) == 0 && found[size] == '-');
	CHECK(votequorum_getinfo(handle, 1, &info) == CS_OK);
	CHECK((info.flags & 1024) == (size > 0 ? 1024 : 0));
}

static void
extra_calls(votequorum_handle_t handle)
{
	static const uint32_t sizes[] = { 1, sizeof extra - 1, 0, 5 };
	uint32_t len;

	CHECK(votequorum_set_qdevice_extra_info(handle, 4, extra) == CS_ERR_NOT_EXIST);
	CHECK(votequorum_qdevice_register(handle, "d") == CS_OK);
	for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
		CHECK(votequorum_set_qdevice_extra_info(handle, sizes[i], extra) == CS_OK);
		extra_check(handle, sizes[i]);
	}
	CHECK(votequorum_set_qdevice_extra_info(handle, sizeof extra, extra)
	    == CS_ERR_INVALID_PARAM);
	CHECK(votequorum_set_qdevice_extra_info(handle, 1, nullptr) == CS_ERR_INVALID_PARAM);
	CHECK(votequorum_get_qdevice_extra_info(handle, 1, nullptr, extra) == CS_ERR_INVALID_PARAM);
	CHECK(votequorum_get_qdevice_extra_info(handle, 1, &len, nullptr) == CS_ERR_INVALID_PARAM);
	CHECK(votequorum_get_qdevice_extra_info(handle, 77, &len, extra) == CS_ERR_NOT_EXIST);
	CHECK(votequorum_get_qdevice_extra_info(handle, 2, &len, extra) == CS_OK && len == 0);
	CHECK(votequorum_qdevice_unregister(handle, "d") == CS_OK);
	extra_check(handle, 0);
}

/* Events without a callback count.  These are the node list and quorum. */
static void
dispatch_check(void)
{
	votequorum_handle_t handle;

	CHECK(votequorum_model_initialize(&handle, nullptr) == CS_OK);
	CHECK(votequorum_trackstart(handle, 0, CS_TRACK_CURRENT) == CS_OK);
	for (int i = 0; i < 2; i++)
		CHECK(votequorum_dispatch(handle, CS_DISPATCH_ONE) == CS_OK);
	CHECK(votequorum_dispatch(handle, CS_DISPATCH_ONE_NONBLOCKING) == CS_ERR_TRY_AGAIN);
	CHECK(votequorum_finalize(handle) == CS_OK);
}

int
main(void)
{
	/* Numbers and positions check the binary interface.  The model is left unset. */
	const votequorum_model_v1_data_t model = { 0, on_quorum, on_expected, on_nodes, on_extra };
	votequorum_handle_t handle;

	(void) alarm(30);
	dispatch_check();
	CHECK(votequorum_model_initialize(&handle, &model) == CS_OK);
	CHECK(votequorum_trackstart(handle, 7, CS_TRACK_CHANGES) == CS_OK);
	for (uint32_t expected = 4; expected >= 3; expected--) {
		CHECK(votequorum_setexpected(handle, expected) == CS_OK);
		while (seen_expected != expected)
			CHECK(votequorum_dispatch(handle, CS_DISPATCH_ONE) == CS_OK);
	}
	CHECK(seen_quorate == 1 && seen_count == 3);
	extra_calls(handle);
	CHECK(votequorum_finalize(handle) == CS_OK);
	CHECK(votequorum_set_qdevice_extra_info(handle, 4, extra) == CS_ERR_BAD_HANDLE);
	return 0;
}

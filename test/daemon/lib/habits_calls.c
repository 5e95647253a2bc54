/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the program under test does with the libraries, in its main loop and in its signal handler.
 */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/cfg.h>
#include <corosync/client.h>
#include <corosync/cmap.h>
#include <corosync/confdb.h>
#include <corosync/ipc/cfg_wire.h>
#include <corosync/quorum.h>
#include <corosync/replica.h>
#include <corosync/sam.h>
#include <corosync/votequorum.h>

#include "test/daemon/lib/habits.h"

#define KEY		"habits.count"
#define LARGE_BYTES	1500000u	/* libcpg sends such a message in parts */
#define PARTS_MANY	40u		/* libcpg allocates memory for so many */

const struct cpg_name groups[HABITS_GROUPS] = { { 6, "habits" }, { 5, "other" } };

static uint64_t handles[NONE];
static bool has_replica, has_sam;
static volatile bool are_closed;
static uint32_t delivered[STREAMS];
static volatile unsigned int done_count;

/* A call of the main loop must succeed, whatever the handler has done except to close handles. */
#define MUST(call)	must(call, #call)

static bool
must(cs_error_t error, const char *call)
{
	if (error != CS_OK && error != CS_ERR_TRY_AGAIN && !are_closed)
		failure("%s returns %d", call, error);
	return error == CS_OK;
}

/* --- messages and callbacks --- */

static cs_error_t
message_send(enum stream stream, uint32_t len, unsigned int part_count)
{
	static uint8_t payloads[STREAMS][LARGE_BYTES];
	struct message head = { stream, report->sent[stream], len };
	struct iovec iov[1 + PARTS_MANY] = { { &head, sizeof head } };
	cs_error_t error;

	memset(payloads[stream], (uint8_t) head.number, len);
	for (unsigned int i = 1; i <= part_count; i++)
		iov[i] = (struct iovec) { payloads[stream], len / part_count };
	error = cpg_mcast_joined(handles[stream == STREAM_OTHER ? CPG_OTHER : CPG], CPG_TYPE_AGREED,
	    iov, 1 + part_count);
	report->sent[stream] += error == CS_OK;
	return error;
}

void
message_check(uint32_t next[STREAMS], const void *data, size_t len)
{
	const uint8_t *payload = (const uint8_t *) data + sizeof(struct message);
	struct message head = { .stream = STREAMS };

	memcpy(&head, data, len < sizeof head ? 0 : sizeof head);
	if (head.stream >= STREAMS || len != sizeof head + head.len)
		failure("a message of %zu bytes has a wrong head", len);
	if (head.number != next[head.stream]++)
		failure("message %u of stream %u is out of order", head.number, head.stream);
	if (payload[0] != (uint8_t) head.number || memcmp(payload, payload + 1, head.len - 1) != 0)
		failure("message %u of stream %u is damaged", head.number, head.stream);
}

static void
on_message(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid,
    void *data, size_t len)
{
	(void) handle, (void) group, (void) node, (void) pid;
	message_check(delivered, data, len);
	point();
}

static void
on_key(cmap_handle_t handle, cmap_track_handle_t track, int32_t event, const char *key,
    struct cmap_notify_value value, struct cmap_notify_value before, void *context)
{
	(void) track, (void) event, (void) value, (void) before, (void) context;
	point();
	MUST(cmap_get(handle, key, nullptr, nullptr, nullptr));
}

static void
on_confdb_key(confdb_handle_t handle, confdb_change_type_t type, hdb_handle_t parent,
    hdb_handle_t object, const void *name, size_t name_len, const void *key, size_t key_len,
    const void *value, size_t value_len)
{
	(void) type, (void) parent, (void) name, (void) name_len, (void) key, (void) key_len;
	(void) value, (void) value_len;
	point();
	MUST(confdb_key_iter_start(handle, object));
}

static void
on_quorum(quorum_handle_t handle, uint32_t quorate, uint64_t ring, uint32_t count, uint32_t *nodes)
{
	(void) quorate, (void) ring, (void) count, (void) nodes;
	point();
	MUST(quorum_getquorate(handle, &(int) {}));
}

static void
on_votes(votequorum_handle_t handle, uint64_t context, uint32_t quorate, uint32_t count,
    votequorum_node_t nodes[])
{
	(void) context, (void) quorate, (void) count, (void) nodes;
	point();
	MUST(votequorum_getinfo(handle, 1, &(struct votequorum_info) {}));
}

static int
on_apply(void *context, const void *data, size_t len, void *request)
{
	(void) context, (void) data, (void) len, (void) request;
	point();
	MUST(replica_status_get(handles[REPLICA], &(struct replica_status) {}));
	return 0;
}

static int
on_snapshot(void *, int fd)
{
	if (fd <= STDERR_FILENO)
		failure("a snapshot has the descriptor %d", fd);
	point();
	return 0;
}

static int
on_restore(void *context, const void *data, size_t len)
{
	(void) context, (void) data, (void) len;
	return 0;
}

static void
on_done(void *context, void *request, replica_outcome_t outcome)
{
	(void) context, (void) request, (void) outcome;
	done_count++;
}

static int
on_health_check(void)
{
	return 0;
}

/* --- opening and closing --- */

static cs_error_t
handle_open(enum library library, uint64_t *handle, const char *directory)
{
	switch (library) {
	case CPG:
	case CPG_OTHER:
		return cpg_initialize(handle, &(cpg_callbacks_t) { on_message, nullptr });
	case CFG:
		return corosync_cfg_initialize(handle, nullptr);
	case CMAP:
		return cmap_initialize(handle);
	case CONFDB:
		return confdb_initialize(handle,
		    &(confdb_callbacks_t) { .confdb_key_change_notify_fn = on_confdb_key });
	case QUORUM:
		return quorum_initialize(handle, &(quorum_callbacks_t) { on_quorum }, nullptr);
	case VOTEQUORUM:
		return votequorum_initialize(handle,
		    &(votequorum_callbacks_t) { .votequorum_quorum_notify_fn = on_votes });
	case CLIENT:
		return corosync_client_connect(handle, "cfg", nullptr, nullptr);
	case REPLICA:
		return replica_initialize(handle, handle == &handles[REPLICA] ? "habits" : "spare",
		    &(replica_callbacks_t) { on_apply, on_snapshot, on_restore, on_done, nullptr },
		    &(struct replica_options) { .count = 1, .restart = 1, .directory = directory },
		    nullptr);
	case SAM:
	case NONE:
		break;
	}
	return CS_ERR_INVALID_PARAM;
}

static cs_error_t (*const finalizers[])(uint64_t) = {
	[CPG] = cpg_finalize, [CPG_OTHER] = cpg_finalize, [CFG] = corosync_cfg_finalize,
	[CMAP] = cmap_finalize, [CONFDB] = confdb_finalize, [QUORUM] = quorum_finalize,
	[VOTEQUORUM] = votequorum_finalize, [CLIENT] = corosync_client_close,
	[REPLICA] = replica_finalize,
};

static void replica_round(void);

void
handles_open(const struct activity *activity, const char *directory)
{
	has_sam = activity->library == SAM;
	has_replica = activity->library == REPLICA || activity->has_directory;
	if (has_sam) {
		MUST(sam_initialize(60000, SAM_RECOVERY_POLICY_QUIT));
		MUST(sam_register(nullptr));
		MUST(sam_hc_callback_register(on_health_check));
	}
	for (enum library i = CPG; i <= (has_replica ? REPLICA : CLIENT); i++)
		if (handle_open(i, &handles[i], activity->has_directory ? directory : nullptr)
		    != CS_OK)
			failure("library %d cannot connect", i);
	for (int i = 0; i < HABITS_GROUPS; i++)
		while (!MUST(cpg_join(handles[CPG + i], &groups[i])))
			(void) usleep(1000);
	MUST(cmap_set_uint32(handles[CMAP], KEY, 0));
	if (has_replica)
		replica_round();
}

/* Only cpg_leave() may be refused, and not with an error after which programs try again. */
void
handles_close(void)
{
	if (are_closed)
		return;
	are_closed = true;
	for (int i = 0; i < HABITS_GROUPS; i++) {
		cs_error_t error;

		while ((error = cpg_leave(handles[CPG + i], &groups[i])) == CS_ERR_TRY_AGAIN)
			;
		report->refusals += error != CS_OK;
	}
	for (enum library i = CPG; i <= (has_replica ? REPLICA : CLIENT); i++)
		if (finalizers[i](handles[i]) != CS_OK)
			failure("library %d does not finalize", i);
	if (has_sam && sam_finalize() != CS_OK)
		failure("libsam does not finalize");
}

/* --- a handler that returns --- */

static cs_error_t
handle_use(enum library library)
{
	const uint64_t handle = handles[library];
	uint8_t reply[64];

	switch (library) {
	case CPG:
		return message_send(STREAM_HANDLER, 24, 1);
	case CPG_OTHER:
		return message_send(STREAM_OTHER, 24, 1);
	case CFG:
		return corosync_cfg_local_get(handle, &(unsigned int) {});
	case CMAP:
		return cmap_get_uint32(handle, KEY, &(uint32_t) {});
	case CONFDB:
		return confdb_object_iter_destroy(handle, OBJECT_PARENT_HANDLE) == CS_ERR_BAD_HANDLE
		    ? CS_ERR_BAD_HANDLE : CS_OK;
	case QUORUM:
		return quorum_getquorate(handle, &(int) {});
	case VOTEQUORUM:
		return votequorum_getinfo(handle, 1, &(struct votequorum_info) {});
	case CLIENT:
		return corosync_client_call(handle, CFG_CALL_LOCAL, nullptr, 0, reply, sizeof reply,
		    nullptr);
	case REPLICA:
		return !has_replica ? CS_OK
		    : replica_status_get(handle, &(struct replica_status) {});
	case SAM:
		return has_sam ? sam_data_getsize(&(size_t) {}) : CS_OK;
	case NONE:
		break;
	}
	return CS_ERR_INVALID_PARAM;
}

/* Only the handle that the signal has interrupted may refuse a call. */
void
handles_use(const struct activity *interrupted, bool dispatches)
{
	for (enum library i = CPG; i < NONE; i++) {
		const cs_error_t error = handle_use(i);
		const bool is_refused = error == CS_ERR_BAD_HANDLE && i == interrupted->library;

		report->refusals += is_refused;
		if (error != CS_OK && error != CS_ERR_TRY_AGAIN && !is_refused)
			failure("library %d returns %d in the handler", i, error);
	}
	if (dispatches)
		(void) cpg_dispatch(handles[CPG], CS_DISPATCH_ONE_NONBLOCKING);
}

/* --- the main loop --- */

static void
cpg_send_round(void)
{
	MUST(message_send(STREAM_MAIN, 200, 1));
}

static void
cpg_parts_round(void)
{
	MUST(message_send(STREAM_MAIN, 10 * PARTS_MANY, PARTS_MANY));
}

static void
own_await(void)
{
	while (delivered[STREAM_MAIN] < report->sent[STREAM_MAIN] && !are_closed)
		MUST(cpg_dispatch(handles[CPG], CS_DISPATCH_ONE_NONBLOCKING));
}

static void
cpg_large_round(void)
{
	MUST(message_send(STREAM_MAIN, LARGE_BYTES, 1));
	own_await();
}

static void
cpg_dispatch_round(void)
{
	for (int i = 0; i < 3; i++)
		cpg_send_round();
	own_await();
}

static void
cpg_wait_round(void)
{
	MUST(cpg_dispatch(handles[CPG], CS_DISPATCH_ONE));
}

static void
cpg_call_round(void)
{
	struct cpg_iteration_description_t entry;
	struct cpg_address members[CPG_MEMBERS_MAX];
	struct cpg_name group = groups[0];
	cpg_iteration_handle_t iteration;
	void *buffer;

	MUST(cpg_membership_get(handles[CPG], &group, members, &(int) {}));
	if (cpg_join(handles[CPG], &group) == CS_OK && !are_closed)
		failure("a member has joined again");
	if (MUST(cpg_zcb_alloc(handles[CPG], 100, &buffer)))
		MUST(cpg_zcb_free(handles[CPG], buffer));
	if (!MUST(cpg_iteration_initialize(handles[CPG], CPG_ITERATION_ALL, nullptr, &iteration)))
		return;
	MUST(cpg_iteration_next(iteration, &entry));
	MUST(cpg_iteration_finalize(iteration));
}

static void
cfg_round(void)
{
	MUST(corosync_cfg_node_status_get(handles[CFG], 1, CFG_NODE_STATUS_V1,
	    &(struct corosync_cfg_node_status_v1) {}));
	MUST(corosync_cfg_trackstart(handles[CFG], 0));
	MUST(corosync_cfg_trackstop(handles[CFG]));
	MUST(corosync_cfg_dispatch(handles[CFG], CS_DISPATCH_ALL));
}

static void
cmap_round(void)
{
	const cmap_handle_t cmap = handles[CMAP];
	char key[CMAP_KEYNAME_MAXLEN + 1];
	uint64_t part;

	if (MUST(cmap_iter_init(cmap, "totem.", &part))) {
		MUST(cmap_iter_next(cmap, part, key, nullptr, nullptr));
		MUST(cmap_iter_finalize(cmap, part));
	}
	if (MUST(cmap_track_add(cmap, KEY, CMAP_TRACK_MODIFY, on_key, nullptr, &part))) {
		MUST(cmap_inc(cmap, KEY));
		MUST(cmap_dispatch(cmap, CS_DISPATCH_ONE));
		MUST(cmap_track_delete(cmap, part));
	}
	if (cmap_get_string(cmap, KEY, &(char *) { nullptr }) == CS_OK)
		failure("a number was read as a string");
}

static void
confdb_round(void)
{
	const confdb_handle_t confdb = handles[CONFDB];
	hdb_handle_t object;

	MUST(confdb_object_find_start(confdb, OBJECT_PARENT_HANDLE));
	if (!MUST(confdb_object_find(confdb, OBJECT_PARENT_HANDLE, "habits", 6, &object)))
		return;
	MUST(confdb_track_changes(confdb, object, CONFDB_TRACK_DEPTH_RECURSIVE));
	MUST(confdb_key_increment(confdb, object, "count", 5, &(unsigned int) {}));
	MUST(confdb_dispatch(confdb, CS_DISPATCH_ONE));
	MUST(confdb_stop_track_changes(confdb));
}

static void
quorum_round(void)
{
	MUST(quorum_trackstart(handles[QUORUM], CS_TRACK_CURRENT));
	MUST(quorum_dispatch(handles[QUORUM], CS_DISPATCH_ONE));
}

static void
votequorum_round(void)
{
	MUST(votequorum_trackstart(handles[VOTEQUORUM], 0, CS_TRACK_CURRENT));
	for (int i = 0; i < 2; i++)	/* The node list comes first. */
		MUST(votequorum_dispatch(handles[VOTEQUORUM], CS_DISPATCH_ONE));
}

static void
client_round(void)
{
	MUST(handle_use(CLIENT));
	MUST(corosync_client_dispatch(handles[CLIENT], CS_DISPATCH_ALL));
}

static void
replica_round(void)
{
	const unsigned int before = done_count;

	if (!MUST(replica_submit(handles[REPLICA], "command", 7, -1, nullptr)))
		return;
	while (done_count == before && !are_closed)
		MUST(replica_dispatch(handles[REPLICA], CS_DISPATCH_ONE));
}

static void
sam_round(void)
{
	MUST(sam_start());
	MUST(sam_hc_send());
	MUST(sam_data_store("data", 4));
	MUST(sam_stop());
}

static void
spare_open_and_close(enum library library)
{
	uint64_t spare;

	if (MUST(handle_open(library, &spare, nullptr)))
		MUST(finalizers[library](spare));
}

static void
lives_round(void)
{
	for (enum library i = CPG_OTHER; i < REPLICA; i++)
		spare_open_and_close(i);
}

static void
replica_life_round(void)
{
	spare_open_and_close(REPLICA);
}

const struct activity activities[] = {
	{ "cpg-send", CPG, .round = cpg_send_round },
	{ "cpg-send-parts", CPG, .round = cpg_parts_round },
	{ "cpg-send-large", CPG, .round = cpg_large_round },
	{ "cpg-dispatch", CPG, .round = cpg_dispatch_round },
	{ "cpg-wait", CPG, .round = cpg_wait_round, .waits = true },
	{ "cpg-call", CPG, .round = cpg_call_round },
	{ "cpg-with-replica", CPG, .round = cpg_dispatch_round, .has_directory = true },
	{ "cfg", CFG, .round = cfg_round },
	{ "cmap", CMAP, .round = cmap_round },
	{ "confdb", CONFDB, .round = confdb_round },
	{ "quorum", QUORUM, .round = quorum_round },
	{ "votequorum", VOTEQUORUM, .round = votequorum_round },
	{ "client", CLIENT, .round = client_round },
	{ "sam", SAM, .round = sam_round },
	{ "initialize-finalize", NONE, .round = lives_round },
	{ "replica", REPLICA, .round = replica_round },
	{ "replica-durable", REPLICA, .round = replica_round, .has_directory = true },
	{ "replica-initialize-finalize", REPLICA, .round = replica_life_round },
};
const size_t activity_count = sizeof activities / sizeof activities[0];

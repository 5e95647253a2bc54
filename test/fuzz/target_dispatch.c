/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the way of a message that the ring delivers in several parts: through the daemon's
 * dispatcher to the cpg engine, or to the barrier.  A second cluster gets the same message in one
 * piece, and its client must get the same events.
 */
#include "exec/base/buf.h"
#include "exec/config/config.h"
#include "exec/engines/cpg/cpg_message.h"
#include "exec/log/recorder.h"
#include "exec/os/clock.h"
#include "exec/services/engines_internal.h"
#include "exec/stats/stats.h"
#include "test/fuzz/input.h"

/* The daemon and the mock host both define this struct. */
#define cs_host world_host
#include "test/support/cpg_world.h"
#undef cs_host

#define NODES		2u
#define MESSAGES_MAX	6u

static uint8_t *message;	/* the one that is being delivered, in one piece */
static uint64_t doing;
/* To make the clusters takes most of the time, so they serve until a message may change them. */
static struct world *cut, *whole;

/* --- the rest of the daemon ------------------------------------------------------------------ */

#pragma GCC diagnostic ignored "-Wunused-parameter"

struct record_ring recorder_events;
uint64_t *recorder_doing_now = &doing;

uint64_t shell_now_ns(void) { return 1; }
bool kv_report(struct kv *store) { return false; }
void engines_quorum(struct engines *set) { }
void engines_quorum_look(struct engines *set) { }
void engines_standing(struct engines *set) { }
bool engines_pmxcfs_delays_start(const struct engines *set) { return false; }
void engines_spare_tell(struct engines *set) { }
void engines_departures(struct engines *set, const struct totem_configuration *config) { }
bool engines_expire(struct engines *set, uint64_t now_ns) { return false; }
void ipc_batch_begin(struct ipc_shared *shared) { }
void ipc_batch_end(struct ipc_shared *shared) { }
void ipc_server_hold(struct ipc_server *server, bool hold) { }
void ipc_server_kick(struct ipc_server *server) { }
void ipc_server_trim(struct ipc_server *server) { }
void ipc_server_look(struct ipc_server *server) { }
bool ipc_server_is_filling(struct ipc_server *server) { return false; }
const struct ipc_stats *ipc_server_stats(const struct ipc_server *server) { abort(); }
void stats_members(struct stats *stats, const struct cs_configuration *configuration) { }
void stats_members_listed(struct stats *stats) { }
void stats_departures(struct stats *stats, const struct totem_configuration *config) { }
void stats_pause(struct stats *stats, uint64_t late_ns) { }
size_t totem_app_room(const struct totem *totem) { return 0; }
size_t totem_app_wanted(const struct totem *totem) { return 0; }
void totem_app_open(struct totem *totem, uint64_t now_ns) { }
void totem_brake(struct totem *totem, uint64_t now_ns, bool on) { }
struct totem_bypass totem_bypass(const struct totem *totem) { abort(); }
void totem_gather(struct totem *totem, uint64_t now_ns) { }
void totem_join(struct totem *totem, struct totem_output *output) { output->data = message; }
static void on_log(void *host, const char *subsystem, int priority, const char *text) { }
static void on_ready(void *host) { }

void
recorder_text(enum record_site site, uint32_t node, const uint64_t value[CS_RECORD_VALUES],
    const char *text, size_t len)
{
}

int
totem_submit_parts(struct totem *totem, uint64_t now_ns, enum totem_queue queue,
    enum totem_guarantee guarantee, const struct totem_part *parts, size_t count,
    uint64_t *ret_number)
{
	return 0;
}

/* --- the messages ---------------------------------------------------------------------------- */

/* Returns a cluster with one member of a group on each node. */
static struct world *
cluster_new(void)
{
	struct world *world = world_new(NODES, 1);
	const uint32_t together[WORLD_NODES] = {};
	const struct cpg_wire_open flags = {};
	const struct cpg_wire_name name = world_name("a");

	world_rings(world, together, false);
	world_settle(world);
	for (uint32_t node = 0; node < NODES; node++) {
		struct world_conn *conn = world_open(world, node, 1);

		(void) world_call(world, conn, CPG_CALL_OPEN, &flags, sizeof flags);
		(void) world_call(world, conn, CPG_CALL_JOIN, &name, sizeof name);
	}
	world_settle(world);
	return world;
}

/* Makes a barrier or a message of a member, and lets the input change it. */
static uint8_t *
message_new(struct engines *set, struct input *in, uint32_t what, size_t *ret_len)
{
	const struct cpg_message head = { .type = CPG_MESSAGE_MCAST, .id = 1 };
	uint8_t bytes[ENGINES_HEAD_BYTES + SYNC_BARRIER_BYTES_MAX + CPG_MESSAGE_HEAD_BYTES_MAX];
	struct buf_writer out = buf_writer(bytes, sizeof bytes);
	uint8_t *body = bytes + ENGINES_HEAD_BYTES;

	buf_put_u16(&out, (what & 2) != 0 ? ENGINES_SYNC_SERVICE : cs_engine_descriptor.service_id);
	buf_put_u16(&out, cs_engine_descriptor.version);
	*ret_len = ENGINES_HEAD_BYTES + ((what & 2) != 0 ? sync_barrier(&set->sync, body)
	    : cpg_message_encode(&head, body, CPG_MESSAGE_HEAD_BYTES_MAX));
	return input_changed(in, bytes, ret_len);
}

/* Each part lies in a block of its own, and may be empty.  Without parts the message is whole. */
static void
parts_deliver(struct engines *set, struct input *in, uint32_t origin, size_t len)
{
	const size_t count = input_number(in, 1) % (TOTEM_PARTS_MAX + 1);
	const uint32_t sizes = input_number(in, 4);
	struct totem_part parts[TOTEM_PARTS_MAX];
	struct input rest = { message, len };
	struct totem_output output = { .data = count == 0 ? message : nullptr, .len = len,
	    .parts = parts, .part_count = count, .origin = origin };

	for (size_t i = 0; i < count; i++)
		parts[i].data = input_block(&rest, i == count - 1 ? len : sizes >> i % 4 * 8 & 31,
		    &parts[i].len);
	engines_deliver(set, &output);
	for (size_t i = 0; i < count; i++)
		free((void *) (uintptr_t) parts[i].data);
}

static void
events_compare(struct world_conn *a, struct world_conn *b)
{
	FUZZ_REQUIRE(a->event_count == b->event_count && a->mock.closed == b->mock.closed);
	for (size_t i = 0; i < a->event_count; i++)
		FUZZ_REQUIRE(a->events[i].function == b->events[i].function
		    && a->events[i].len == b->events[i].len
		    && memcmp(a->events[i].data, b->events[i].data, a->events[i].len) == 0);
	world_events_drop(a);
	world_events_drop(b);
}

/* Delivers the message to the second cluster.  Returns whether it may have changed the groups. */
static bool
whole_deliver(uint32_t origin, size_t len)
{
	struct buf_reader in = buf_reader(message, len);
	const uint16_t service = buf_get_u16(&in);
	struct cpg_message decoded;

	(void) buf_get_u16(&in);
	if (!buf_reader_ok(&in) || service != cs_engine_descriptor.service_id)
		return false;
	cs_engine_descriptor.deliver(whole->nodes[0].mock.engine, origin, 0, in.at, in.left);
	return cpg_message_decode(in.at, in.left, &decoded) == 0
	    && decoded.type != CPG_MESSAGE_MCAST;
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static const struct config config = { .node_id = 1 };
	static const struct totem_member members[NODES] = { { .node_id = 1 }, { .node_id = 2 } };
	static const struct totem_configuration ring = { .kind = TOTEM_REGULAR,
	    .ring = { .rep = 1, .seq = 1 }, .members = members, .member_count = NODES };
	struct input in = { data, len };
	struct cs_host host = { .engine = cs_engine_descriptor };
	struct engines set = { .config = { .config = &config, .log = on_log, .ready = on_ready } };
	bool changed = false;

	if (cut == nullptr) {
		cut = cluster_new();
		whole = cluster_new();
	}
	host.instance = cut->nodes[0].mock.engine;
	/* The barrier has no engines, because the cluster has synchronised the cpg engine. */
	sync_init(&set.sync, nullptr, 0);
	engines_configuration(&set, &ring);
	set.host[set.count++] = &host;
	for (size_t i = 0; i < MESSAGES_MAX && in.left > 0; i++) {
		const uint32_t what = input_number(&in, 1), origin = 1 + what % 2;
		size_t bytes;

		message = message_new(&set, &in, what, &bytes);
		parts_deliver(&set, &in, origin, bytes);
		changed = whole_deliver(origin, bytes) || changed;
		events_compare(cut->conns[0], whole->conns[0]);
		free(message);
	}
	if (changed) {
		cut = world_free(cut);
		whole = world_free(whole);
	}
	return 0;
}

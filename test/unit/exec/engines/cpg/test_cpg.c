/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the cpg engine in small simulated clusters (cpg_world.h).
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/engines/cpg/cpg_message.h"
#include "test/support/cpg_world.h"
#include "test/support/libcheck.h"

static const uint32_t one_ring[WORLD_NODES];

static cs_error_t
join(struct world *world, struct world_conn *conn, const char *group)
{
	struct cpg_wire_name name = world_name(group);

	return world_call(world, conn, CPG_CALL_JOIN, &name, sizeof name);
}

static cs_error_t
leave(struct world *world, struct world_conn *conn, const char *group)
{
	struct cpg_wire_name name = world_name(group);

	return world_call(world, conn, CPG_CALL_LEAVE, &name, sizeof name);
}

static int
mcast_as(struct world *world, struct world_conn *conn, uint32_t guarantee, const char *text)
{
	struct cpg_wire_mcast head = { .guarantee = guarantee };

	return world_record(world, conn, CPG_RECORD_MCAST, &head, sizeof head, text, strlen(text));
}

static int
mcast(struct world *world, struct world_conn *conn, const char *text)
{
	return mcast_as(world, conn, CPG_TYPE_AGREED, text);
}

/* Returns the new events of a connection as text: left members as -NODE:PID(REASON), joined members
 * as +NODE:PID(REASON), the number of members as =COUNT, and messages in quotes. */
static const char *
events_text(struct world_conn *conn)
{
	static char text[1024];
	size_t at = 0;

	text[0] = '\0';
	for (size_t i = 0; i < conn->event_count; i++) {
		const struct world_event *event = &conn->events[i];
		struct cpg_wire_confchg head;
		const struct cpg_wire_address *list =
		    (const struct cpg_wire_address *) (event->data + sizeof head);

		if (event->function == CPG_EVENT_DELIVER) {
			at += (size_t) snprintf(text + at, sizeof text - at, "'%.*s' ",
			    (int) (event->len - sizeof(struct cpg_wire_deliver)),
			    (const char *) event->data + sizeof(struct cpg_wire_deliver));
			continue;
		}
		if (event->function != CPG_EVENT_CONFCHG) {
			at += (size_t) snprintf(text + at, sizeof text - at, "event%u ",
			    event->function);
			continue;
		}
		memcpy(&head, event->data, sizeof head);
		for (uint32_t k = 0; k < head.left_count + head.joined_count; k++)
			at += (size_t) snprintf(text + at, sizeof text - at, "%c%u:%u(%u) ",
			    k < head.left_count ? '-' : '+', list[head.member_count + k].node_id,
			    list[head.member_count + k].pid, list[head.member_count + k].reason);
		at += (size_t) snprintf(text + at, sizeof text - at, "=%u ", head.member_count);
	}
	world_events_drop(conn);
	return text;
}

START_TEST(join_send_leave)
{
	struct world *world = world_new(2, 1);
	struct world_conn *a, *b;

	world_rings(world, one_ring, true);
	world_settle(world);
	a = world_open(world, 0, 10);
	b = world_open(world, 1, 20);
	ck_assert_int_eq(join(world, a, "g"), CS_OK);
	world_settle(world);
	ck_assert_str_eq(events_text(a), "+1:10(1) =1 ");
	ck_assert_int_eq(mcast(world, a, "before"), 0);
	world_settle(world);
	ck_assert_int_eq(join(world, b, "g"), CS_OK);
	ck_assert_int_eq(mcast(world, b, "mine"), 0);	/* delivered after its own join */
	world_settle(world);
	ck_assert_ptr_nonnull(strstr(events_text(a), "'before'"));
	ck_assert_str_eq(events_text(b), "+2:20(1) =2 'mine' ");
	ck_assert_int_eq(leave(world, a, "g"), CS_OK);
	ck_assert_int_eq(mcast(world, a, "late"), 0);	/* accepted, but the process is leaving */
	world_settle(world);
	ck_assert_str_eq(events_text(a), "-1:10(2) =1 ");
	ck_assert_str_eq(events_text(b), "-1:10(2) =1 ");
	world_close(world, b);
	world_settle(world);
	ck_assert_str_eq(events_text(a), "");
	world_free(world);
}
END_TEST

START_TEST(errors_of_join_and_leave)
{
	struct world *world = world_new(1, 1);
	struct cpg_wire_name too_long = { .length = 129 };
	struct world_conn *a, *twin;

	a = world_open(world, 0, 10);
	ck_assert_int_eq(join(world, a, "g"), CS_ERR_TRY_AGAIN);	/* there is no ring yet */
	world_rings(world, one_ring, true);
	/* The engines synchronise. */
	ck_assert_int_eq(join(world, a, "g"), CS_ERR_TRY_AGAIN);
	world_settle(world);
	twin = world_open(world, 0, 10);
	ck_assert_int_eq(leave(world, a, "g"), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(world_call(world, a, CPG_CALL_JOIN, &too_long, sizeof too_long),
	    CS_ERR_NAME_TOO_LONG);
	ck_assert_int_eq(join(world, a, "g"), CS_OK);
	/* A handle can be in one group only. */
	ck_assert_int_eq(join(world, a, "h"), CS_ERR_EXIST);
	/* The same process is already in this group. */
	ck_assert_int_eq(join(world, twin, "g"), CS_ERR_EXIST);
	a->mock.closing = true;
	/* The old connection will be closed soon. */
	ck_assert_int_eq(join(world, twin, "g"), CS_ERR_TRY_AGAIN);
	a->mock.closing = false;
	world_settle(world);
	ck_assert_int_eq(leave(world, a, "h"), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(leave(world, a, "g"), CS_OK);
	ck_assert_int_eq(leave(world, a, "g"), CS_ERR_NOT_EXIST);
	/* The leave was not delivered yet. */
	ck_assert_int_eq(join(world, twin, "g"), CS_ERR_TRY_AGAIN);
	/* The reply comes after the leave was delivered. */
	ck_assert_int_eq(join(world, a, "h"), 0);
	ck_assert_int_eq(join(world, a, "h"), CS_ERR_EXIST);
	world_settle(world);
	ck_assert(a->answered);
	ck_assert_str_eq(events_text(a), "+1:10(1) =1 -1:10(2) =0 +1:10(1) =1 ");
	ck_assert_int_eq(join(world, twin, "g"), CS_OK);
	world_settle(world);
	ck_assert_str_eq(events_text(twin), "+1:10(1) =1 ");
	world_free(world);
}
END_TEST

START_TEST(partition_and_merge)
{
	struct world *world = world_new(3, 1);
	const uint32_t split[WORLD_NODES] = { 0, 0, 1 };
	struct world_conn *conn[3];

	world_rings(world, one_ring, true);
	world_settle(world);
	for (uint32_t i = 0; i < 3; i++) {
		conn[i] = world_open(world, i, (pid_t) (10 + i));
		ck_assert_int_eq(join(world, conn[i], "g"), CS_OK);
	}
	world_settle(world);
	for (uint32_t i = 0; i < 3; i++)
		world_events_drop(conn[i]);
	world_rings(world, split, false);
	world_settle(world);
	ck_assert_str_eq(events_text(conn[0]), "-3:12(3) =2 ");
	ck_assert_str_eq(events_text(conn[1]), "-3:12(3) =2 ");
	/* Both members leave in one change. */
	ck_assert_str_eq(events_text(conn[2]), "-1:10(3) -2:11(3) =1 ");
	world_rings(world, one_ring, false);
	world_settle(world);
	ck_assert_str_eq(events_text(conn[0]), "+3:12(4) =3 ");
	ck_assert_str_eq(events_text(conn[2]), "+1:10(4) +2:11(4) =3 ");
	world_free(world);
}
END_TEST

/* A process at node 3 sends three messages, its client receives them, and the node dies.  Returns
 * what the client at node 1 has seen.  Finally the test injects a late message of the dead process,
 * which no client may see. */
static void
old_process_dies(struct world *world, char *ret_told, size_t size)
{
	const uint32_t split[WORLD_NODES] = { 0, 0, 1 };
	const uint8_t late[] = { 0x83, 1, 0, 0, 0, 'l', 'a', 't', 'e' };
	struct world_conn *conn[3];

	world_rings(world, one_ring, true);
	world_settle(world);
	for (uint32_t i = 0; i < 3; i++) {
		conn[i] = world_open(world, i, (pid_t) (10 + i));
		ck_assert_int_eq(join(world, conn[i], "g"), CS_OK);
		world_settle(world);
	}
	/* Processes of other groups die too, so the sender must be found among several. */
	for (char group[] = "h"; group[0] <= 'z'; group[0]++)
		ck_assert_int_eq(join(world, world_open(world, 2, 13), group), CS_OK);
	world_settle(world);
	world_events_drop(conn[0]);
	world_events_drop(conn[1]);
	world_events_drop(conn[2]);
	ck_assert_int_eq(mcast_as(world, conn[2], CPG_TYPE_SAFE, "one"), 0);
	ck_assert_int_eq(mcast(world, conn[2], "two"), 0);
	ck_assert_int_eq(mcast_as(world, conn[2], CPG_TYPE_SAFE, "three"), 0);
	while (world_send(world, 2))
		;
	while (world_deliver(world, 2))
		;
	ck_assert_str_eq(events_text(conn[2]), "'one' 'two' 'three' ");
	world_crash(world, 2);
	world_rings(world, split, false);
	/* The engines no longer know any process that could have sent this message. */
	for (uint32_t i = 0; i < 2; i++)
		cs_engine_descriptor.deliver(world->nodes[i].mock.engine, 3, 1, late, sizeof late);
	world_settle(world);
	(void) snprintf(ret_told, size, "%s", events_text(conn[0]));
	ck_assert_str_eq(events_text(conn[1]), ret_told);
}

/* A node delivers SAFE messages just before it dies.  The other nodes may get these messages only
 * in the transitional configuration.  Their clients must receive them, also after the process has
 * left the group. */
START_TEST(last_safe_messages_of_a_dead_node)
{
	const char *const expected[] = {
		"-3:12(3) =2 'one' 'two' 'three' ",
		"'one' -3:12(3) =2 'two' 'three' ",
		"'one' 'two' -3:12(3) =2 'three' ",
		"'one' 'two' 'three' -3:12(3) =2 ",
	};
	unsigned int seen[4] = {};
	char text[256];

	for (uint64_t seed = 1; seed <= 60; seed++) {
		struct world *world = world_new(3, seed);
		size_t i = 0;

		old_process_dies(world, text, sizeof text);
		while (i < 4 && strcmp(text, expected[i]) != 0)
			i++;
		ck_assert_msg(i < 4, "seed %ju: %s", (uintmax_t) seed, text);
		seen[i]++;
		world_free(world);
	}
	for (size_t i = 0; i < 4; i++)
		ck_assert_uint_gt(seen[i], 0);
}
END_TEST

/* The same with a process that has just joined.  The other nodes may deliver its join only in the
 * transitional configuration, together with its last messages.  Their clients must first see that
 * the process joins and leaves, so that no message comes from an unknown process. */
static void
new_process_dies(struct world *world, char *ret_told, size_t size)
{
	const uint32_t split[WORLD_NODES] = { 0, 0, 1 };
	struct world_conn *conn[3];

	world_rings(world, one_ring, true);
	world_settle(world);
	for (uint32_t i = 0; i < 2; i++) {
		conn[i] = world_open(world, i, (pid_t) (10 + i));
		ck_assert_int_eq(join(world, conn[i], "g"), CS_OK);
		world_settle(world);
	}
	world_events_drop(conn[0]);
	world_events_drop(conn[1]);
	conn[2] = world_open(world, 2, 12);
	ck_assert_int_eq(join(world, conn[2], "g"), CS_OK);
	ck_assert_int_eq(mcast_as(world, conn[2], CPG_TYPE_SAFE, "one"), 0);
	ck_assert_int_eq(mcast(world, conn[2], "two"), 0);
	while (world_send(world, 2))
		;
	while (world_deliver(world, 2))
		;
	ck_assert_str_eq(events_text(conn[2]), "+3:12(1) =3 'one' 'two' ");
	world_crash(world, 2);
	world_rings(world, split, false);
	world_settle(world);
	(void) snprintf(ret_told, size, "%s", events_text(conn[0]));
	ck_assert_str_eq(events_text(conn[1]), ret_told);
}

START_TEST(last_messages_of_a_new_process)
{
	static const char *const expected[] = {
		"+3:12(1) =3 -3:12(3) =2 'one' ",
		"+3:12(1) =3 'one' -3:12(3) =2 ",
		"+3:12(1) =3 'one' 'two' -3:12(3) =2 ",
	};
	unsigned int seen[3] = {};
	char text[256];

	for (uint64_t seed = 1; seed <= 60; seed++) {
		struct world *world = world_new(3, seed);
		size_t i = 0;

		new_process_dies(world, text, sizeof text);
		while (i < 3 && strcmp(text, expected[i]) != 0)
			i++;
		ck_assert_msg(i < 3, "seed %ju: %s", (uintmax_t) seed, text);
		seen[i]++;
		world_free(world);
	}
	for (size_t i = 0; i < 3; i++)
		ck_assert_uint_gt(seen[i], 0);
}
END_TEST

/* A list of members from an aborted synchronisation must not bring back a process that has left
 * since. */
START_TEST(aborted_synchronisation_adds_no_member)
{
	struct world *world = world_new(2, 7);
	const uint32_t split[WORLD_NODES] = { 0, 1 };
	struct world_conn *a, *b;

	world_rings(world, split, true);
	world_settle(world);
	a = world_open(world, 0, 10);
	b = world_open(world, 1, 20);
	ck_assert_int_eq(join(world, a, "g"), CS_OK);
	ck_assert_int_eq(join(world, b, "g"), CS_OK);
	world_settle(world);
	world_rings(world, one_ring, false);
	while (world_send(world, 1))	/* node 2 sends its list of members and its barrier */
		;
	while (world_deliver(world, 0))
		;
	world_rings(world, split, false);
	world_settle(world);
	ck_assert_str_eq(events_text(a), "+1:10(1) =1 ");
	world_close(world, b);
	world_settle(world);
	world_rings(world, one_ring, false);
	world_settle(world);
	ck_assert_str_eq(events_text(a), "");
	world_free(world);
}
END_TEST

/* A process dies during the synchronisation.  The other clients see that it joins with its node and
 * then leaves. */
START_TEST(death_during_synchronisation)
{
	struct world *world = world_new(2, 7);
	const uint32_t split[WORLD_NODES] = { 0, 1 };
	struct world_conn *a, *b;

	world_rings(world, split, true);
	world_settle(world);
	a = world_open(world, 0, 10);
	b = world_open(world, 1, 20);
	ck_assert_int_eq(join(world, a, "g"), CS_OK);
	ck_assert_int_eq(join(world, b, "g"), CS_OK);
	world_settle(world);
	world_events_drop(a);
	world_rings(world, one_ring, false);
	(void) world_send(world, 1);
	world_close(world, b);
	world_settle(world);
	ck_assert_str_eq(events_text(a), "+2:20(4) =2 -2:20(5) =1 ");
	world_free(world);
}
END_TEST

/* A node restarts before the other nodes notice its failure.  Its old processes must leave their
 * groups. */
START_TEST(restarted_node_is_another)
{
	struct world *world = world_new(2, 7);
	struct world_conn *a, *b;

	world_rings(world, one_ring, true);
	world_settle(world);
	a = world_open(world, 0, 10);
	b = world_open(world, 1, 20);
	ck_assert_int_eq(join(world, a, "g"), CS_OK);
	ck_assert_int_eq(join(world, b, "g"), CS_OK);
	world_settle(world);
	world_events_drop(a);
	world_crash(world, 1);
	world_restart(world, 1);
	world_rings(world, one_ring, false);
	world_settle(world);
	ck_assert_str_eq(events_text(a), "-2:20(3) =1 ");
	world_free(world);
}
END_TEST

START_TEST(garbage_of_clients_is_refused)
{
	struct world *world = world_new(1, 1);
	struct world_conn *a;
	uint8_t data[600] = {};
	struct cpg_wire_part part = { .guarantee = 2, .flags = CPG_WIRE_PART_LAST };
	struct cpg_wire_mcast mcast_head = { .guarantee = 4 };

	world_rings(world, one_ring, true);
	world_settle(world);
	a = world_open(world, 0, 10);
	ck_assert_int_eq(join(world, a, "g"), CS_OK);
	ck_assert_int_lt(world_record(world, a, 77, data, 8, nullptr, 0), 0);
	ck_assert_int_lt(world_record(world, a, CPG_RECORD_MCAST, data, 7, nullptr, 0), 0);
	ck_assert_int_lt(world_record(world, a, CPG_RECORD_MCAST, &mcast_head, 8, "x", 1), 0);
	ck_assert_int_lt(world_record(world, a, CPG_RECORD_PART, data, 15, nullptr, 0), 0);
	ck_assert_int_lt(world_record(world, a, CPG_RECORD_PART, &part, 16, nullptr, 0), 0);
	part = (struct cpg_wire_part) { .guarantee = 2, .total_bytes = 3 };
	ck_assert_int_lt(world_record(world, a, CPG_RECORD_PART, &part, 16, "four", 4), 0);
	for (uint32_t function = 0; function < 12; function++) {
		for (size_t len = 0; len < sizeof data; len += 3) {
			if (function == CPG_CALL_FINALIZE && len == 0)
				continue;
			a->mock.closed = false;
			if (world_call(world, a, function, data, len) == CS_ERR_INVALID_PARAM)
				ck_assert(a->mock.closed);
		}
	}
	ck_assert(!a->mock.closed || a->event_count == 0);
	world_free(world);
}
END_TEST

/* If an event is too large for a client, the client is disconnected.  It must not miss this event
 * and receive the next ones. */
START_TEST(client_without_room_is_disconnected)
{
	struct world *world = world_new(2, 1);
	struct world_conn *a, *b;

	world_rings(world, one_ring, true);
	world_settle(world);
	a = world_open(world, 0, 10);
	ck_assert_int_eq(join(world, a, "g"), CS_OK);
	world_settle(world);
	ck_assert_str_eq(events_text(a), "+1:10(1) =1 ");
	a->event_bytes_max = sizeof(struct cpg_wire_confchg) + 2 * sizeof(struct cpg_wire_address);
	b = world_open(world, 1, 20);
	ck_assert_int_eq(join(world, b, "g"), CS_OK);
	ck_assert_int_eq(mcast(world, b, "after"), 0);
	world_settle(world);
	ck_assert(a->mock.closed);
	ck_assert_str_eq(events_text(a), "");
	ck_assert_str_eq(events_text(b), "+2:20(1) =2 'after' ");
	world_free(world);
}
END_TEST

static int
part(struct world *world, struct world_conn *conn, uint32_t flags, uint32_t total, const char *text)
{
	struct cpg_wire_part head = { .guarantee = CPG_TYPE_AGREED, .flags = flags,
	    .total_bytes = total };

	return world_record(world, conn, CPG_RECORD_PART, &head, sizeof head, text, strlen(text));
}

static cs_error_t
large_end(struct world *world, struct world_conn *conn)
{
	struct cpg_wire_mcast head = { .guarantee = CPG_TYPE_AGREED };

	return world_call(world, conn, CPG_CALL_LARGE_END, &head, sizeof head);
}

/* The engine refuses parts that the receivers could not put together. */
START_TEST(parts_must_be_the_whole)
{
	struct world *world = world_new(2, 1);
	struct world_conn *a, *b;

	world_rings(world, one_ring, true);
	world_settle(world);
	a = world_open(world, 0, 10);
	b = world_open(world, 1, 20);
	ck_assert_int_eq(join(world, b, "g"), CS_OK);
	world_settle(world);
	world_events_drop(b);
	/* The process is in no group. */
	ck_assert_int_eq(part(world, a, CPG_WIRE_PART_FIRST, 4, "it"), 0);
	ck_assert_int_eq(join(world, a, "g"), CS_OK);
	ck_assert_int_eq(part(world, a, 0, 4, "is"), 0);
	ck_assert_int_eq(part(world, a, 0, 4, "!"), -EBADMSG);
	world_settle(world);
	ck_assert_str_eq(events_text(b), "+1:10(1) =2 event2 ");
	ck_assert_int_eq(part(world, a, CPG_WIRE_PART_FIRST, 100, "x"), 0);
	ck_assert_int_eq(large_end(world, a), CS_ERR_INVALID_PARAM);
	/* Replaces the unfinished message. */
	ck_assert_int_eq(part(world, a, CPG_WIRE_PART_FIRST, 3, "new"), 0);
	ck_assert_int_eq(large_end(world, a), 0);
	/* There is no message to continue. */
	ck_assert_int_eq(part(world, a, 0, 3, "x"), -EBADMSG);
	world_settle(world);
	ck_assert(a->answered);
	/* Two messages were begun, and one was completed. */
	ck_assert_str_eq(events_text(b), "event2 event2 event2 ");
	world_free(world);
}
END_TEST

/* A process joins between two parts, and would get only the end.  So the sender must try again. */
START_TEST(join_between_parts_cancels)
{
	struct world *world = world_new(2, 1);
	struct world_conn *sender, *late;
	struct cpg_wire_reply reply;

	world_rings(world, one_ring, true);
	world_settle(world);
	sender = world_open(world, 0, 10);
	late = world_open(world, 1, 20);
	ck_assert_int_eq(join(world, sender, "g"), CS_OK);
	ck_assert_int_eq(part(world, sender, CPG_WIRE_PART_FIRST, 4, "it"), 0);
	world_settle(world);
	ck_assert_int_eq(join(world, late, "g"), CS_OK);
	world_settle(world);
	world_events_drop(sender);
	ck_assert_int_eq(part(world, sender, 0, 4, "is"), 0);
	ck_assert_int_eq(large_end(world, sender), 0);
	world_settle(world);
	ck_assert(sender->answered);
	memcpy(&reply, sender->reply, sizeof reply);
	ck_assert_int_eq(reply.error, CS_ERR_TRY_AGAIN);
	ck_assert_str_eq(events_text(sender), "");
	world_free(world);
}
END_TEST

/* If the ring has no room for a part, the client sends it again, and the part counts only once. */
START_TEST(refused_parts_count_once)
{
	struct world *world = world_new(1, 1);
	struct world_conn *a;

	world_rings(world, one_ring, true);
	world_settle(world);
	a = world_open(world, 0, 10);
	ck_assert_int_eq(join(world, a, "g"), CS_OK);
	world_settle(world);
	world->nodes[0].app_limit = 0;
	ck_assert_int_eq(part(world, a, CPG_WIRE_PART_FIRST, 4, "it"), -EAGAIN);
	ck_assert_int_eq(part(world, a, CPG_WIRE_PART_FIRST, 4, "it"), -EAGAIN);
	world->nodes[0].app_limit = 3;
	ck_assert_int_eq(part(world, a, CPG_WIRE_PART_FIRST, 4, "it"), 0);
	ck_assert_int_eq(part(world, a, 0, 4, "is"), 0);
	ck_assert_int_eq(large_end(world, a), 0);
	world_settle(world);
	ck_assert(a->answered);
	ck_assert_str_eq(events_text(a), "+1:10(1) =1 event3 ");	/* its message is next */
	world_free(world);
}
END_TEST

START_TEST(iteration_pages)
{
	struct world *world = world_new(1, 1);
	struct cpg_wire_iterate ask = { .type = CPG_ITERATION_ALL };
	struct cpg_wire_page page;
	struct cpg_wire_entry last = {};
	struct world_conn *conn[40];
	uint32_t count = 0, names = 0;

	world_rings(world, one_ring, true);
	world_settle(world);
	world->nodes[0].app_limit = 100;
	for (uint32_t i = 0; i < 40; i++) {
		conn[i] = world_open(world, 0, (pid_t) (100 - i));
		ck_assert_int_eq(join(world, conn[i], i % 2 == 0 ? "even" : "odd"), CS_OK);
	}
	world_settle(world);
	do {
		ck_assert_int_eq(world_call(world, conn[0], CPG_CALL_ITERATE, &ask, sizeof ask),
		    CS_OK);
		memcpy(&page, conn[0]->reply, sizeof page);
		for (uint32_t i = 0; i < page.count; i++, count++) {
			int order = memcmp(page.entry[i].name.value, last.name.value, 4);

			ck_assert(order > 0 || (order == 0 && page.entry[i].pid > last.pid));
			last = page.entry[i];
		}
		ask.resume = 1;
		ask.after = last;
	} while (page.more != 0);
	ck_assert_uint_eq(count, 40);
	ask = (struct cpg_wire_iterate) { .type = CPG_ITERATION_NAME_ONLY };
	ck_assert_int_eq(world_call(world, conn[0], CPG_CALL_ITERATE, &ask, sizeof ask), CS_OK);
	memcpy(&page, conn[0]->reply, sizeof page);
	names = page.count;
	ck_assert_uint_eq(names, 2);
	ask = (struct cpg_wire_iterate) { .type = CPG_ITERATION_ONE_GROUP,
	    .name = world_name("f") };	/* there is no group "f", and "odd" must not be listed */
	ck_assert_int_eq(world_call(world, conn[0], CPG_CALL_ITERATE, &ask, sizeof ask), CS_OK);
	memcpy(&page, conn[0]->reply, sizeof page);
	ck_assert_uint_eq(page.count, 0);
	world_free(world);
}
END_TEST

int
main(void)
{
	TCase *tc = tcase_create("cpg");
	Suite *suite = suite_create("cpg");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_test(tc, join_send_leave);
	tcase_add_test(tc, errors_of_join_and_leave);
	tcase_add_test(tc, partition_and_merge);
	tcase_add_test(tc, last_safe_messages_of_a_dead_node);
	tcase_add_test(tc, last_messages_of_a_new_process);
	tcase_add_test(tc, aborted_synchronisation_adds_no_member);
	tcase_add_test(tc, death_during_synchronisation);
	tcase_add_test(tc, restarted_node_is_another);
	tcase_add_test(tc, garbage_of_clients_is_refused);
	tcase_add_test(tc, client_without_room_is_disconnected);
	tcase_add_test(tc, parts_must_be_the_whole);
	tcase_add_test(tc, join_between_parts_cancels);
	tcase_add_test(tc, refused_parts_count_once);
	tcase_add_test(tc, iteration_pages);
	tcase_set_timeout(tc, 60);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}

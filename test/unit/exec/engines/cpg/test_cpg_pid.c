/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests by which number the members of a group know a client process.  The connection has the pid
 * that the kernel reports, which is 0 for a process outside the daemon's pid namespace.  Also
 * tests that many processes come and go in portions.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "test/support/cpg_world.h"
#include "test/support/libcheck.h"

#define PID_LIMIT	4194304u	/* above all pids */

static const uint32_t one_ring[WORLD_NODES];

static struct world *
world_ready(void)
{
	struct world *world = world_new(1, 1);

	world_rings(world, one_ring, true);
	world_settle(world);
	return world;
}

/* Connects a client whose library reports `own_pid`. */
static struct world_conn *
client(struct world *world, pid_t kernel_pid, uint32_t own_pid, uint32_t *ret_pid)
{
	struct world_conn *conn = world_open(world, 0, kernel_pid);
	const struct cpg_wire_open open = { .own_pid = own_pid };
	struct cpg_wire_opened opened;

	ck_assert_int_eq(world_call(world, conn, CPG_CALL_OPEN, &open, sizeof open), CS_OK);
	memcpy(&opened, conn->reply, sizeof opened);
	*ret_pid = opened.pid;
	return conn;
}

/* Joins a group.  Returns the number that the group uses. */
static cs_error_t
join(struct world *world, struct world_conn *conn, uint32_t *ret_said, uint32_t *ret_pid)
{
	struct cpg_wire_name name = world_name("g");
	cs_error_t error = world_call(world, conn, CPG_CALL_JOIN, &name, sizeof name);
	struct cpg_wire_reply reply;
	struct cpg_wire_confchg head;
	struct cpg_wire_address joined;
	const struct world_event *event;

	memcpy(&reply, conn->reply, sizeof reply);
	*ret_said = reply.pid;
	*ret_pid = 0;
	if (error != CS_OK)
		return error;
	world_settle(world);
	ck_assert_uint_eq(conn->event_count, 1);
	event = &conn->events[0];
	memcpy(&head, event->data, sizeof head);
	ck_assert_uint_eq(head.joined_count, 1);
	memcpy(&joined, event->data + event->len - sizeof joined, sizeof joined);
	*ret_pid = joined.pid;
	world_events_drop(conn);
	return CS_OK;
}

/* Returns a pid that no process has at the moment. */
static uint32_t
pid_free(void)
{
	pid_t pid = fork();

	if (pid == 0)
		_exit(0);
	ck_assert_int_gt(pid, 0);
	ck_assert_int_eq(waitpid(pid, nullptr, 0), pid);
	return (uint32_t) pid;
}

START_TEST(kernel_decides_inside)
{
	struct world *world = world_ready();
	uint32_t pid, said, known, other = (uint32_t) getppid();

	/* The kernel knows the test process by its own pid. */
	(void) client(world, getpid(), (uint32_t) getpid(), &pid);
	ck_assert_uint_eq(pid, (uint32_t) getpid());
	/* The client reports another pid. */
	ck_assert_int_eq(join(world, client(world, getpid(), other, &pid), &said, &known), CS_OK);
	ck_assert_uint_eq(pid, (uint32_t) getpid());
	ck_assert_uint_eq(known, (uint32_t) getpid());
	world_free(world);
}
END_TEST

START_TEST(client_outside_gets_no_used_pid)
{
	struct world *world = world_ready();
	uint32_t pid, said, known, free_pid = pid_free(), taken = (uint32_t) getppid();
	struct world_conn *honest, *liar;

	honest = client(world, 0, free_pid, &pid);
	ck_assert_uint_eq(pid, free_pid);
	ck_assert_int_eq(join(world, honest, &said, &known), CS_OK);
	ck_assert_uint_eq(known, free_pid);
	ck_assert_uint_eq(said, 0);
	liar = client(world, 0, taken, &pid);
	ck_assert_uint_ge(pid, PID_LIMIT);
	ck_assert_int_eq(join(world, liar, &said, &known), CS_OK);
	ck_assert_uint_eq(known, pid);
	ck_assert_uint_eq(said, pid);
	world_free(world);
}
END_TEST

START_TEST(second_client_with_a_pid_gets_another)
{
	struct world *world = world_ready();
	uint32_t pid, said, known, id = pid_free(), first_other;
	struct world_conn *first = client(world, 0, id, &pid), *second = client(world, 0, id, &pid);

	ck_assert_uint_eq(pid, id);
	ck_assert_int_eq(join(world, first, &said, &known), CS_OK);
	ck_assert_uint_eq(known, id);
	ck_assert_int_eq(join(world, second, &said, &first_other), CS_OK);
	ck_assert_uint_ge(first_other, PID_LIMIT);
	ck_assert_uint_eq(said, first_other);
	ck_assert_int_eq(join(world, client(world, 0, id, &pid), &said, &known), CS_OK);
	ck_assert_uint_ne(known, first_other);
	ck_assert_uint_ne(known, id);
	world_free(world);
}
END_TEST

START_TEST(one_process_joins_once)
{
	struct world *world = world_ready();
	uint32_t pid, said, known, own = (uint32_t) getpid();

	ck_assert_int_eq(join(world, client(world, getpid(), own, &pid), &said, &known), CS_OK);
	ck_assert_int_eq(join(world, client(world, getpid(), own, &pid), &said, &known),
	    CS_ERR_EXIST);
	world_free(world);
}
END_TEST

static uint32_t
members_count(struct world *world, struct world_conn *conn, const struct cpg_wire_name *name)
{
	struct cpg_wire_members members;

	ck_assert_int_eq(world_call(world, conn, CPG_CALL_MEMBERSHIP, name, sizeof *name), CS_OK);
	memcpy(&members, conn->reply, sizeof members);
	return members.count;
}

START_TEST(many_changes_are_sent_in_portions)
{
	const struct cpg_wire_name large = world_name("large"), small = world_name("small");
	struct world *world = world_ready();
	const struct world_queue *queue = &world->nodes[0].app;
	struct world_conn *conn[200], *other = world_open(world, 0, 999);
	size_t sent;

	world->nodes[0].app_limit = 1000;
	for (size_t i = 0; i < 200; i++) {
		conn[i] = world_open(world, 0, (pid_t) (1000 + i));
		ck_assert_int_eq(world_call(world, conn[i], CPG_CALL_JOIN, &large, sizeof large),
		    i < 128 ? CS_OK : 0);
	}
	world_close(world, conn[199]);		/* while it waits */
	world_settle(world);
	for (size_t i = 0; i < 199; i++) {
		ck_assert(conn[i]->answered == (i >= 128));
		if (i % 2 == 0)
			world_close(world, conn[i]);
		else
			ck_assert_int_eq(world_call(world, conn[i], CPG_CALL_LEAVE, &large,
			    sizeof large), CS_OK);
	}
	sent = queue->count - queue->head;
	ck_assert(sent > 0 && sent < 20);
	ck_assert_int_eq(world_call(world, other, CPG_CALL_JOIN, &small, sizeof small), CS_OK);
	world_settle(world);
	ck_assert_uint_eq(members_count(world, other, &large), 0);
	ck_assert_uint_eq(members_count(world, other, &small), 1);
	world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("cpg_pid");
	TCase *tc = tcase_create("all");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_test(tc, kernel_decides_inside);
	tcase_add_test(tc, client_outside_gets_no_used_pid);
	tcase_add_test(tc, second_client_with_a_pid_gets_another);
	tcase_add_test(tc, one_process_joins_once);
	tcase_add_test(tc, many_changes_are_sent_in_portions);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}

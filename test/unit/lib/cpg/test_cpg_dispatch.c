/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests how libcpg puts large messages together.  The test calls the dispatch function with events
 * of its own.  The daemon sends correct parts, but the daemon of another node may be older.
 */
#include <string.h>

#include "lib/client/private.h"
#include "lib/cpg/cpg_private.h"
#include "test/support/libcheck.h"

#define SENDER_NODE	9u
#define SENDER_PID	90u

static struct cpg cpg = { .partial = LIST_HEAD_INITIALIZER(cpg.partial),
    .own = STAILQ_HEAD_INITIALIZER(cpg.own), .lock = PTHREAD_MUTEX_INITIALIZER };
struct client_handles cpg_handles;
static struct client_record next;	/* function 0: there is no event */
static bool hung_up;
static char delivered[64];

/* --- functions that dispatch calls --------------------------------------------------------- */

cs_error_t
session_dispatch(struct client_handles *handles, uint64_t handle, cs_dispatch_flags_t flags,
    client_event_fn event)
{
	return client_dispatch(handles, handle, cpg.session.client, flags, event, &cpg);
}

bool
cpg_is_joined(struct cpg *)
{
	return true;
}

bool
client_handle_closed(struct client_handles *, uint64_t)
{
	return false;
}

unsigned int
client_fork_count(void)
{
	return 0;
}

bool
client_fd_is_ready(struct client *)
{
	return next.function != 0;
}

cs_error_t
client_next(struct client *, int timeout_ms, struct client_record *ret_record)
{
	ck_assert_int_eq(timeout_ms, 0);
	if (hung_up)
		return CS_ERR_LIBRARY;
	if (next.function == 0)
		return CS_ERR_TRY_AGAIN;
	*ret_record = next;
	next.function = 0;
	return CS_OK;
}

void
client_done(struct client *)
{
}

void
client_interrupt(struct client *)
{
	hung_up = true;
}

/* --- tests --------------------------------------------------------------------------------- */

static void
on_deliver(cpg_handle_t, const struct cpg_name *, uint32_t node_id, uint32_t pid,
    void *msg, size_t len)
{
	ck_assert(node_id == SENDER_NODE && pid == SENDER_PID && len < sizeof delivered);
	memcpy(delivered, msg, len);
	delivered[len] = '\0';
}

/* Dispatches one part.  Returns the message that was delivered, or "". */
static const char *
part(uint32_t flags, uint32_t total, const char *text)
{
	static alignas(8) uint8_t data[128];
	struct cpg_wire_deliver_part head = { .node_id = SENDER_NODE, .pid = SENDER_PID,
	    .flags = flags, .total_bytes = total };

	memcpy(data, &head, sizeof head);
	memcpy(data + sizeof head, text, strlen(text));
	next = (struct client_record) { .function = CPG_EVENT_PART, .data = data,
	    .len = sizeof head + strlen(text) };
	delivered[0] = '\0';
	ck_assert_int_eq(cpg_dispatch(1, CS_DISPATCH_ALL), CS_OK);
	return delivered;
}

static void
setup(void)
{
	cpg.model.cpg_deliver_fn = on_deliver;
}

START_TEST(complete_messages_are_delivered)
{
	ck_assert_str_eq(part(CPG_WIRE_PART_FIRST, 9, "one "), "");
	ck_assert_str_eq(part(0, 9, "large"), "");
	ck_assert_str_eq(part(CPG_WIRE_PART_LAST, 0, ""), "one large");
	ck_assert_str_eq(part(CPG_WIRE_PART_FIRST, 9, "one "), "");
	ck_assert_str_eq(part(CPG_WIRE_PART_FIRST, 5, "again"), "");
	ck_assert_str_eq(part(CPG_WIRE_PART_LAST, 0, ""), "again");
	ck_assert_str_eq(part(CPG_WIRE_PART_LAST, 0, ""), "");
}
END_TEST

/* An incomplete message is dropped.  The next one is delivered, and the connection stays open. */
START_TEST(short_messages_are_dropped)
{
	ck_assert_str_eq(part(CPG_WIRE_PART_FIRST, 100, "x"), "");
	ck_assert_str_eq(part(CPG_WIRE_PART_LAST, 0, ""), "");
	ck_assert_str_eq(part(CPG_WIRE_PART_FIRST, 2, "ok"), "");
	ck_assert_str_eq(part(CPG_WIRE_PART_LAST, 0, ""), "ok");
	ck_assert(!hung_up);
}
END_TEST

START_TEST(long_messages_are_dropped)
{
	ck_assert_str_eq(part(CPG_WIRE_PART_FIRST, 3, "to"), "");
	ck_assert_str_eq(part(0, 3, "o much"), "");
	ck_assert_str_eq(part(0, 3, "!"), "");
	ck_assert_str_eq(part(CPG_WIRE_PART_LAST, 0, ""), "");
	ck_assert_str_eq(part(CPG_WIRE_PART_FIRST, 1, "too much"), "");
	ck_assert_str_eq(part(CPG_WIRE_PART_LAST, 0, ""), "");
	ck_assert_str_eq(part(CPG_WIRE_PART_FIRST, 2, "ok"), "");
	ck_assert_str_eq(part(CPG_WIRE_PART_LAST, 0, ""), "ok");
	ck_assert(!hung_up);
}
END_TEST

int
main(void)
{
	TCase *tc = tcase_create("parts");
	Suite *suite = suite_create("libcpg parts");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_checked_fixture(tc, setup, nullptr);
	tcase_add_test(tc, complete_messages_are_delivered);
	tcase_add_test(tc, short_messages_are_dropped);
	tcase_add_test(tc, long_messages_are_dropped);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests how often a supervisor tries to connect to the daemon, and how long it does without one.
 * The test contains the functions of the client library that sam_daemon.c calls, and the time is a
 * number.
 */
#include <stdlib.h>

#include "lib/sam/sam_private.h"
#include "lib/sam/sam_supervisor.h"
#include "test/support/libcheck.h"

#define SECOND	UINT64_C(1000000000)
#define DAY	(86400 * SECOND)

static cs_error_t answer;	/* of the daemon */
static unsigned int tries;
static bool quorum_unread;	/* the daemon has reported quorum */

/* --- functions that sam_daemon.c calls ------------------------------------------------------ */

cs_error_t
client_open_begin(const char *service, bool data_rings, struct client **ret_client)
{
	(void) service;
	(void) data_rings;
	*ret_client = NULL;
	tries++;
	return answer;
}

cs_error_t
client_open_end(struct client *client)
{
	(void) client;
	return answer;
}

struct client *
client_close(struct client *client)
{
	(void) client;
	return NULL;
}

cs_error_t
client_fd(struct client *client, int *ret_fd)
{
	(void) client;
	*ret_fd = -1;
	return CS_OK;
}

cs_error_t
client_next(struct client *client, int timeout_ms, struct client_record *ret_record)
{
	static struct sam_wire_quorum quorum = { .quorate = 1 };

	(void) client;
	(void) timeout_ms;
	if (answer != CS_OK)
		return answer;
	if (!quorum_unread)
		return CS_ERR_TRY_AGAIN;
	quorum_unread = false;
	*ret_record = (struct client_record) {
		.function = SAM_EVENT_QUORUM, .data = (void *) &quorum, .len = sizeof quorum,
	};
	return CS_OK;
}

void
client_done(struct client *client)
{
	(void) client;
}

cs_error_t
client_send(struct client *client, uint32_t function, const struct iovec *iov, size_t count)
{
	(void) client;
	(void) function;
	(void) iov;
	(void) count;
	return CS_OK;
}

/* --- tests ---------------------------------------------------------------------------------- */

/* How often does it try to connect in a day? */
static unsigned int
day(struct sam_daemon *daemon)
{
	tries = 0;
	for (uint64_t now_ns = DAY; now_ns < 2 * DAY; now_ns = sam_daemon_deadline(daemon))
		ck_assert(!sam_daemon_step(daemon, now_ns));
	return tries;
}

START_TEST(absent_daemon_is_tried_each_second)
{
	struct sam_daemon daemon = { .needed = false };

	answer = CS_ERR_LIBRARY;
	ck_assert_uint_eq(day(&daemon), 86400);
}
END_TEST

/* The log of the daemon has a line for each of these attempts. */
START_TEST(refusals_become_rare)
{
	struct sam_daemon daemon = { .needed = false };

	answer = CS_ERR_ACCESS;
	ck_assert_uint_le(day(&daemon), 40);
	answer = CS_ERR_LIBRARY;		/* the daemon restarts */
	ck_assert(!sam_daemon_step(&daemon, 3 * DAY));
	ck_assert_uint_eq(sam_daemon_deadline(&daemon), 3 * DAY + SECOND);
}
END_TEST

START_TEST(program_that_needs_quorum_tries_on)
{
	struct sam_daemon daemon = { .needed = true };

	answer = CS_ERR_ACCESS;
	ck_assert_uint_eq(day(&daemon), 86400);
}
END_TEST

/* The daemon has quorum and ends.  The next one is there after two seconds and needs 400 ms to get
 * quorum, which interrupts nothing.  Without a next one, quorum ends after 2.2 s. */
START_TEST(daemon_may_be_absent_for_two_seconds)
{
	struct sam_daemon daemon = { .needed = true };
	const bool returns = _i == 1;

	answer = CS_OK;
	quorum_unread = true;
	ck_assert(sam_daemon_step(&daemon, DAY));
	for (uint64_t ms = 0; ms < 4000; ms += 10) {
		answer = returns && ms >= 2000 ? CS_OK : CS_ERR_LIBRARY;
		quorum_unread = ms == 2400;
		(void) sam_daemon_step(&daemon, 2 * DAY + ms * SECOND / 1000);
		ck_assert_int_eq(sam_daemon_quorate(&daemon), returns || ms < 2200);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("sam_daemon");
	TCase *tcase = tcase_create("sam_daemon");
	SRunner *runner;
	int failed;

	tcase_add_test(tcase, absent_daemon_is_tried_each_second);
	tcase_add_test(tcase, refusals_become_rare);
	tcase_add_test(tcase, program_that_needs_quorum_tries_on);
	tcase_add_loop_test(tcase, daemon_may_be_absent_for_two_seconds, 0, 2);
	tcase_set_timeout(tcase, 60);
	suite_add_tcase(suite, tcase);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests how often a supervisor tries to connect to the daemon, and when it counts on quorum.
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
static struct sam_wire_quorum quorum = { .quorate = 1 };
static struct sam_wire_pong pong = { .confirmed = 1 };
static unsigned int pings, pongs;
static bool hangs;

/* --- functions that sam_daemon.c calls ------------------------------------------------------ */

cs_error_t
client_open_begin(const char *, bool, struct client **ret_client)
{
	*ret_client = answer == CS_OK ? (struct client *) &tries : nullptr;
	tries++;
	return answer;
}

cs_error_t
client_open_end(struct client *)
{
	return answer;
}

struct client *
client_close(struct client *)
{
	return nullptr;
}

cs_error_t
client_fd(struct client *, int *ret_fd)
{
	*ret_fd = -1;
	return CS_OK;
}

cs_error_t
client_next(struct client *, int, struct client_record *ret_record)
{
	if (answer != CS_OK)
		return answer;
	if (pongs < pings && !hangs) {
		pongs++;
		*ret_record = (struct client_record) { SAM_EVENT_PONG, &pong, sizeof pong };
		return CS_OK;
	}
	if (!quorum_unread)
		return CS_ERR_TRY_AGAIN;
	quorum_unread = false;
	*ret_record = (struct client_record) {
		.function = SAM_EVENT_QUORUM, .data = (void *) &quorum, .len = sizeof quorum,
	};
	return CS_OK;
}

void
client_done(struct client *)
{
}

cs_error_t
client_send(struct client *, uint32_t function, const struct iovec *, size_t)
{
	pings += function == SAM_RECORD_PING;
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

/* The daemon has quorum and ends.  The next one is there after `_i` times 700 ms, and needs another
 * 400 ms to get quorum. */
START_TEST(quorum_ends_with_the_daemon)
{
	struct sam_daemon daemon = { .needed = true };
	const uint64_t back_ms = 100 + 700 * (uint64_t) _i;

	answer = CS_OK;
	quorum_unread = true;
	ck_assert(sam_daemon_step(&daemon, DAY));
	for (uint64_t ms = 0; ms < 4000; ms += 10) {
		answer = ms >= back_ms ? CS_OK : CS_ERR_LIBRARY;
		quorum_unread = ms == back_ms + 400;
		(void) sam_daemon_step(&daemon, 2 * DAY + ms * SECOND / 1000);
		ck_assert_int_eq(sam_daemon_confirms_quorum(&daemon), ms >= back_ms + 400);
	}
}
END_TEST

/* --- a daemon that hangs --- */

#define TIMEOUT_MS	3000u
#define PING_MS		200u

static struct sam_daemon watched;
static uint64_t time_ns;

static void
timeout_report(uint32_t timeout_ms)
{
	quorum.timeout_ms = timeout_ms;
	quorum_unread = true;
	(void) sam_daemon_step(&watched, time_ns);
}

static void
connect_with(uint32_t timeout_ms, bool needed)
{
	watched = (struct sam_daemon) { .needed = needed };
	time_ns = DAY;
	answer = CS_OK;
	pings = pongs = 0;
	pong.confirmed = 1;
	hangs = false;
	timeout_report(timeout_ms);
}

/* Runs a supervisor that wakes only for events and deadlines.  Returns its time with quorum. */
static unsigned int
quorate_ms(unsigned int ms)
{
	unsigned int count = 0;

	for (; ms > 0; ms--, time_ns += MS_NS) {
		const bool has_event = answer != CS_OK || (pongs < pings && !hangs);

		if (has_event || time_ns >= sam_daemon_deadline(&watched))
			(void) sam_daemon_step(&watched, time_ns);
		if (sam_daemon_deadline(&watched) <= time_ns)
			ck_abort_msg("The supervisor would spin.");
		count += sam_daemon_confirms_quorum(&watched);
	}
	return count;
}

static void
hang_expect(unsigned int timeout_ms)
{
	unsigned int ms;

	hangs = true;
	ms = quorate_ms(timeout_ms + 1000);
	ck_assert_uint_ge(ms + 1, timeout_ms);
	ck_assert_uint_le(ms, timeout_ms + PING_MS);
}

START_TEST(hang_ends_quorum_after_the_timeout)
{
	const unsigned int before_ms = 1 + (unsigned int) _i * PING_MS / 4;

	connect_with(TIMEOUT_MS, true);
	ck_assert_uint_eq(quorate_ms(before_ms), before_ms);
	hang_expect(TIMEOUT_MS);
}
END_TEST

START_TEST(shorter_pauses_do_not_add_up)
{
	connect_with(TIMEOUT_MS, true);
	for (int i = 0; i < 3; i++) {
		hangs = true;
		ck_assert_uint_eq(quorate_ms(TIMEOUT_MS - 1), TIMEOUT_MS - 1);
		hangs = false;
		ck_assert_uint_eq(quorate_ms(1), 1);
	}
}
END_TEST

/* Patience begins or ends while a ping is unanswered. */
START_TEST(new_timeout_applies)
{
	const unsigned int timeout_ms = _i == 0 ? 2 * TIMEOUT_MS : 200;

	connect_with(TIMEOUT_MS, true);
	hangs = true;
	timeout_report(timeout_ms);
	hang_expect(timeout_ms);
}
END_TEST

START_TEST(doubt_neither_stops_nor_starts)
{
	connect_with(TIMEOUT_MS, true);
	pong.confirmed = 0;
	ck_assert_uint_eq(quorate_ms(2 * TIMEOUT_MS), 2 * TIMEOUT_MS);
	hang_expect(TIMEOUT_MS);
	hangs = false;
	ck_assert_uint_eq(quorate_ms(TIMEOUT_MS), 0);
	pong.confirmed = 1;
	ck_assert_uint_ge(quorate_ms(1000), 1000 - PING_MS - 1);
}
END_TEST

/* The machine is paused just after a ping, or just before its deadline. */
START_TEST(own_pause_asks_again)
{
	unsigned int before;

	connect_with(TIMEOUT_MS, true);
	hangs = true;
	(void) quorate_ms(_i % 2 == 0 ? 1 : TIMEOUT_MS - 1);
	time_ns += _i < 2 ? TIMEOUT_MS * MS_NS : DAY;
	before = pings;
	ck_assert_uint_eq(quorate_ms(PING_MS - 1), PING_MS - 1);
	ck_assert_uint_gt(pings, before);
	hangs = false;
	ck_assert_uint_eq(quorate_ms(TIMEOUT_MS), TIMEOUT_MS);
}
END_TEST

START_TEST(own_pauses_hide_no_hang)
{
	connect_with(TIMEOUT_MS, true);
	hangs = true;
	for (unsigned int i = 0; i <= TIMEOUT_MS / PING_MS; i++) {
		time_ns += SECOND;
		(void) quorate_ms(1);
	}
	ck_assert(!sam_daemon_confirms_quorum(&watched));
}
END_TEST

START_TEST(pings_need_the_flag)
{
	connect_with(TIMEOUT_MS, /* needed= */ false);
	hangs = true;
	ck_assert_uint_eq(quorate_ms(2 * TIMEOUT_MS), 2 * TIMEOUT_MS);
	ck_assert_uint_eq(pings, 0);
}
END_TEST

START_TEST(only_a_new_daemon_gives_quorum_back)
{
	const bool has_hung = _i == 1;

	connect_with(200, true);
	if (has_hung)
		hang_expect(200);
	answer = CS_ERR_LIBRARY;
	ck_assert_uint_eq(quorate_ms(3000), 0);
	answer = CS_OK;
	time_ns += SECOND;
	timeout_report(0);
	ck_assert_uint_eq(quorate_ms(1000), 1000);
}
END_TEST

/* --- outages --- */

/* SAM remembers an outage after its end.  The caller can clear that record only after the end. */
START_TEST(outage_lasts_until_quorum_is_reported)
{
	connect_with(TIMEOUT_MS, true);
	ck_assert(!watched.outage_seen);
	answer = _i == 0 ? CS_ERR_LIBRARY : CS_OK;
	hangs = _i == 1;
	quorum.quorate = _i != 2;
	timeout_report(TIMEOUT_MS);
	(void) quorate_ms(2 * TIMEOUT_MS);
	sam_daemon_forget_outages(&watched);
	ck_assert(watched.outage && watched.outage_seen);
	ck_assert(!sam_daemon_confirms_quorum(&watched));

	answer = CS_OK;
	hangs = false;
	quorum.quorate = 1;
	quorum_unread = true;
	(void) quorate_ms(2000);
	ck_assert(!watched.outage && watched.outage_seen);
	sam_daemon_forget_outages(&watched);
	ck_assert(!watched.outage_seen);
}
END_TEST

/* Otherwise a program whose user may not connect would wait for ever after its failure. */
START_TEST(refusal_is_no_outage)
{
	struct sam_daemon daemon = { .needed = true };
	const bool refuses = _i == 1;

	answer = refuses ? CS_ERR_ACCESS : CS_ERR_LIBRARY;
	(void) sam_daemon_step(&daemon, DAY);
	ck_assert_int_eq(daemon.outage_seen, !refuses);
	ck_assert_int_eq(sam_daemon_has_answered(&daemon), refuses);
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
	tcase_add_loop_test(tcase, quorum_ends_with_the_daemon, 0, 4);
	tcase_add_loop_test(tcase, hang_ends_quorum_after_the_timeout, 0, 5);
	tcase_add_test(tcase, shorter_pauses_do_not_add_up);
	tcase_add_loop_test(tcase, new_timeout_applies, 0, 2);
	tcase_add_test(tcase, doubt_neither_stops_nor_starts);
	tcase_add_loop_test(tcase, own_pause_asks_again, 0, 4);
	tcase_add_test(tcase, own_pauses_hide_no_hang);
	tcase_add_test(tcase, pings_need_the_flag);
	tcase_add_loop_test(tcase, only_a_new_daemon_gives_quorum_back, 0, 2);
	tcase_add_loop_test(tcase, outage_lasts_until_quorum_is_reported, 0, 3);
	tcase_add_loop_test(tcase, refusal_is_no_outage, 0, 2);
	tcase_set_timeout(tcase, 60);
	suite_add_tcase(suite, tcase);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

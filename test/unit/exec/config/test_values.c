/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests which values the daemon gets from a configuration file as people write it.  The files in
 * conf/ and test_conf.sh test the messages about it.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/text.h>
#include <corosync/util/units.h>
#include "exec/base/prng.h"
#include "exec/config/config.h"
#include "exec/config/sbd.h"
#include "exec/config/text.h"
#include "exec/config/value.h"
#include "test/support/libcheck.h"

static struct config config;
static struct config_reports reports;

static void
setup(void)
{
	ck_assert_int_eq(config_reports_init(&reports), 0);
}

static void
teardown(void)
{
	config_reports_done(&reports);
}

/* Reads a file with `totem { version: 2 ... }` and one node with this address. */
static void
read_file(const char *totem, const char *address)
{
	char text[4096];

	config_reports_done(&reports);
	ck_assert_int_eq(config_reports_init(&reports), 0);
	(void) snprintf(text, sizeof text, "totem {\nversion: 2\n%s\n}\nnodelist {\nnode {\n"
	    "ring0_addr: %s\nnodeid: 1\n}\n}\n", totem, address);
	config_init(&config);
	ck_assert_int_eq(config_read_text(&config, "t.conf", text, strlen(text), &reports), 0);
	config_finish(&config, "t.conf", &reports);
}

START_TEST(blanks_and_quotes)
{
	static const struct { const char *text, *trimmed; } blank[] = {
		{ " \t x y\302\240 \r", "x y" }, { "\342\200\213x\343\200\200", "x" },
		{ "\240x\240", "x" }, { "\303\240", "\303\240" }, { "", "" }, { " \302\240", "" },
		{ "x\240\240", "x" }, { "\303\240\240", "\303\240" },
	};
	static const struct { const char *text, *inner; } quoted[] = {
		{ "\"a b\"", "a b" }, { "'a'", "a" }, { "\342\200\234 a\342\200\235", "a" },
		{ "\302\253\302\240a\302\240\302\273", "a" }, { "\223a\224", nullptr },
		{ "\"\"", "" },
		{ "\"", nullptr }, { "\"a", nullptr }, { "say \"a\"", nullptr }, { "", nullptr },
	};
	char text[64];

	for (size_t i = 0; i < sizeof blank / sizeof blank[0]; i++) {
		(void) snprintf(text, sizeof text, "%s", blank[i].text);
		ck_assert_str_eq(config_trim(text), blank[i].trimmed);
	}
	for (size_t i = 0; i < sizeof quoted / sizeof quoted[0]; i++) {
		const char *inner;

		(void) snprintf(text, sizeof text, "%s", quoted[i].text);
		inner = config_unquote(text);
		ck_assert((inner == nullptr) == (quoted[i].inner == nullptr));
		if (inner != nullptr)
			ck_assert_str_eq(inner, quoted[i].inner);
	}
}
END_TEST

START_TEST(encodings)
{
	static const char bytes[] = "a\303\251\374\r\n # \0\nb\0";
	struct config_text text = { .at = bytes, .end = bytes + sizeof bytes - 1 };
	char line[CONFIG_LINE_MAX + 1];

	ck_assert_int_eq(config_text_line(&text, line), 1);
	ck_assert_str_eq(line, "a\303\251\374\r");
	ck_assert_ptr_eq(config_text_invalid(line), line + 3);
	ck_assert_int_eq(config_text_line(&text, line), 1);
	ck_assert_int_eq(config_text_line(&text, line), -EBADMSG);
	ck_assert(config_text_lacks_line_feeds("a\rb\r\n", 5));
	ck_assert(!config_text_lacks_line_feeds("a\r\n", 3));
	ck_assert(!config_text_lacks_line_feeds("#\ra\nb", 5));
}
END_TEST

START_TEST(numbers)
{
	static const struct { const char *text; uint64_t number; } good[] = {
		{ "3000", 3000 }, { "+3000", 3000 }, { "0xBB8", 3000 }, { "3000ms", 3000 },
		{ "3000 MS", 3000 }, { "\"3000\"", 3000 }, { "3000;", 3000 }, { "03000", 3000 },
		{ "3000 # why", 3000 }, { "", 3000 }, { "4000", 4000 },
	};
	char keys[64];

	for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
		(void) snprintf(keys, sizeof keys, "token: %s", good[i].text);
		read_file(keys, "10.0.0.1");
		ck_assert_uint_eq(reports.error_count, 0);
		ck_assert_uint_eq(config.token_ms, good[i].number);
	}
	read_file("netmtu: 100", "10.0.0.1");
	ck_assert_uint_eq(config.netmtu, 576);
	read_file("netmtu: 65520", "10.0.0.1");		/* the largest MTU of InfiniBand */
	ck_assert_uint_eq(config.netmtu, 65028);
	ck_assert_uint_eq(reports.error_count, 0);
}
END_TEST

START_TEST(addresses)
{
	static const struct { const char *text, *address; } good[] = {
		{ "10.0.0.7", "10.0.0.7" }, { "10.0.0.7/24", "10.0.0.7" },
		{ "10.0.0.7/32", "10.0.0.7" }, { "10.0.0.0/31", "10.0.0.0" },
		{ "\"10.0.0.7\"", "10.0.0.7" }, { "[fd00::7]", "fd00::7" },
		{ "fd00::7/64", "fd00::7" }, { "fe80::7%eth0", "fe80::7%eth0" },
		{ "node7 # the last", "node7" }, { "node-7.example.", "node-7.example." },
		{ "n\303\266de7", "n\303\266de7" }, { "node7,", "node7" },
	};
	static const char *const bad[] = { "10.0.0.0/24", "fd00::/64", "10.0.0.7/33", "[10.0.0.7]",
	    "10.0.0.7/24/24", "node7/24", "10.0.0.7:5405", "[fd00::7]:5405", "node 7", "a@b",
	    "http://node7", "10.0.0.08", "$NODE", "<node7>" };

	for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
		read_file("", good[i].text);
		ck_assert_uint_eq(reports.error_count, 0);
		ck_assert_str_eq(config.nodes[0].address[0], good[i].address);
	}
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		read_file("", bad[i]);
		ck_assert_msg(reports.error_count == 1, "%s", bad[i]);
	}
}
END_TEST

START_TEST(text_keeps_its_characters)
{
	read_file("cluster_name: one # two;", "a");
	ck_assert_str_eq(config.cluster_name, "one # two;");
	read_file("cluster_name: \"my cluster\"", "a");
	ck_assert_str_eq(config.cluster_name, "my cluster");
	read_file("cluster_name: c#2", "a");
	ck_assert_str_eq(config.cluster_name, "c#2");
	ck_assert_uint_eq(reports.count, 0);
}
END_TEST

/* Returns the time in ms that the detector needs for a silent node. */
static uint64_t
detection_ms(const char *totem)
{
	const struct totem_timing *t = &config.timing;

	read_file(totem, "a");
	ck_assert_uint_eq(reports.error_count, 0);
	return (t->silence_ns + t->probe_ns * t->probe_count) / MS_NS;
}

START_TEST(longer_token_stretches_the_detector)
{
	ck_assert_uint_eq(detection_ms(""), 4750);
	ck_assert_uint_eq(detection_ms("token: 3000"), 4750);
	ck_assert_uint_eq(detection_ms("token: 5000"), 7750);
	ck_assert_uint_eq(detection_ms("token: 10000"), 15250);
	ck_assert_uint_eq(config.timing.heartbeat_ns, 100 * MS_NS);
	ck_assert_uint_eq(detection_ms("token_coefficient: 5000"), 4750);
	ck_assert_uint_eq(detection_ms("token: 10000\nsilence_timeout: 700"), 850);
	ck_assert_uint_eq(detection_ms("token: 10000\nprobe_count: 2\nprobe_interval: 50"), 15200);
	ck_assert_uint_eq(detection_ms("token: 500"), 1000);
}
END_TEST

static uint64_t
long_ms(const char *totem, bool on_proxmox)
{
	read_file(totem, "a");
	config.on_proxmox = on_proxmox;
	ck_assert_uint_eq(config_timing_in_use(&config, false).silence_ns,
	    config.timing.silence_ns);
	ck_assert_uint_gt(config_timing_in_use(&config, true).silence_ns,
	    config_long_silence_ms(&config) * MS_NS);
	return config_long_silence_ms(&config);
}

START_TEST(long_silence_keeps_the_limits)
{
	ck_assert_uint_eq(long_ms("token: 30000\nsilence_timeout: 3000", false), 45000);
	ck_assert_uint_eq(long_ms("token: 30000\nsilence_timeout: 3000", true), 40000);
	ck_assert_uint_eq(long_ms("token: 30000\nconsensus: 2000\nsilence_timeout: 300", false),
	    32000);
	ck_assert_uint_eq(long_ms("token: 3000\nsilence_timeout: 5000", false), 5000);
	ck_assert_uint_eq(long_ms("token: 30000", true), 45000);
	ck_assert_uint_eq(long_ms("silence_timeout: 200", false), 4500);
}
END_TEST

START_TEST(disk_of_sbd)
{
	uint8_t header[SBD_HEADER_BYTES] = "SBD_SBD_";
	char path[SBD_VALUE_BYTES];
	uint64_t ms;

	ck_assert(sbd_disk_find("SBD_DEVICE=\"/dev/a;/dev/b\"\nSBD_PACEMAKER=yes", path));
	ck_assert_str_eq(path, "/dev/a");
	ck_assert(sbd_disk_find("SBD_OPTS='-v -d /dev/b -v'", path));
	ck_assert_str_eq(path, "/dev/b");
	ck_assert(!sbd_disk_find("SBD_DEVICE=\"\"", path));
	ck_assert(!sbd_disk_find("SBD_DEVICE=/dev/a\nSBD_PACEMAKER=off", path));
	header[19] = 5;
	header[30] = 1;
	ck_assert(sbd_margin_read(header, &ms));
	ck_assert_uint_eq(ms, 251000);
	header[18] = 1;
	ck_assert(sbd_margin_read(header, &ms));
	ck_assert_uint_eq(ms, 0);
	header[0] = 0;
	ck_assert(!sbd_margin_read(header, &ms));
}
END_TEST

START_TEST(time_of_sbd)
{
	static const char *const pieces[] = { "SBD_OPTS=", "SBD_DEVICE=", "SBD_WATCHDOG_TIMEOUT=",
	    "export ", "\n", " ", "\"", "#", "-1", "99999999999", "7" };
	const size_t count = sizeof pieces / sizeof *pieces;
	struct prng prng = { 1 };

	ck_assert_uint_eq(sbd_watchdog_ms(""), 5000);
	ck_assert_uint_eq(sbd_watchdog_ms("#SBD_WATCHDOG_TIMEOUT=60\nSBD_DEVICE=\"\"\n"), 5000);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_WATCHDOG_TIMEOUT=9\r\n\n export "
	    "SBD_WATCHDOG_TIMEOUT='60' # long\r\nSBD_DEVICE= # none\r\n"), 60000);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_OPTS=\"-1 7 -v\"\nSBD_WATCHDOG_TIMEOUT=60"), 7000);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_DEVICE=\"/dev/a;/dev/b\"\n"), 0);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_OPTS=-d /dev/a\n"), 0);
	ck_assert_uint_eq(sbd_watchdog_ms("# sbd\rSBD_OPTS=\rSBD_WATCHDOG_TIMEOUT=20\r"), 20000);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_WATCHDOG_TIMEOUT=99999999999"), UINT32_MAX);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_WATCHDOG_TIMEOUT=1min"), 60000);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_WATCHDOG_TIMEOUT=7900ms"), 7000);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_WATCHDOG_TIMEOUT='2.5 Minutes'"), 120000);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_WATCHDOG_TIMEOUT=9000000us"), 9000);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_WATCHDOG_TIMEOUT=1h"), 3600000);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_WATCHDOG_TIMEOUT=8sec"), 8000);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_WATCHDOG_TIMEOUT=9days"), 5000);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_WATCHDOG_TIMEOUT=-9"), 5000);
	ck_assert_uint_eq(sbd_watchdog_ms("SBD_OPTS=-1 7m"), 7000);
	/* Whatever comes before, the last lines count. */
	for (int i = 0; i < 2000; i++) {
		struct text text = TEXT_NEW(4096);

		for (uint64_t left = prng_below(&prng, 150); left > 0; left--)
			text_add(&text, "%s", pieces[prng_below(&prng, count)]);
		(void) sbd_watchdog_ms(text.str);
		text_add(&text, "\nSBD_OPTS=\nSBD_DEVICE=\nSBD_WATCHDOG_TIMEOUT=8");
		ck_assert_uint_eq(sbd_watchdog_ms(text.str), 8000);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("config values");
	SRunner *runner = srunner_create(suite);
	TCase *tc = tcase_create("values");
	int failed;

	tcase_add_checked_fixture(tc, setup, teardown);
	tcase_set_timeout(tc, 30);
	suite_add_tcase(suite, tc);
	tcase_add_test(tc, blanks_and_quotes);
	tcase_add_test(tc, encodings);
	tcase_add_test(tc, numbers);
	tcase_add_test(tc, addresses);
	tcase_add_test(tc, text_keeps_its_characters);
	tcase_add_test(tc, longer_token_stretches_the_detector);
	tcase_add_test(tc, long_silence_keeps_the_limits);
	tcase_add_test(tc, disk_of_sbd);
	tcase_add_test(tc, time_of_sbd);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

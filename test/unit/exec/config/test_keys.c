/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the configuration file as programs read it.  Names, types and values must be those that the
 * distribution's daemon gives to clients for the same file.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/config/keys.h"
#include "test/support/libcheck.h"

static struct config config;
static struct config_reports reports;
static char seen[16384];

static int
item_note(void *, const struct config_item *item)
{
	static const char *const type[] = { [CONFIG_STRING] = "str", [CONFIG_U8] = "u8",
	    [CONFIG_U16] = "u16", [CONFIG_U32] = "u32", [CONFIG_U64] = "u64",
	    [CONFIG_I32] = "i32" };
	size_t len = strlen(seen);

	if (item->width == CONFIG_STRING)
		(void) snprintf(seen + len, sizeof seen - len, "%s (str) = %s\n", item->key,
		    item->text);
	else
		(void) snprintf(seen + len, sizeof seen - len, "%s (%s) = %" PRIu64 "\n",
		    item->key, type[item->width], item->number);
	return 0;
}

/* The text must give exactly these lines. */
static void
expect_exactly(const char *text, const char *lines)
{
	ck_assert_int_eq(config_reports_init(&reports), 0);
	config_init(&config);
	ck_assert_int_eq(config_read_text(&config, "t.conf", text, strlen(text), &reports), 0);
	config_finish(&config, "t.conf", &reports);
	seen[0] = '\0';
	ck_assert_int_eq(config_items(&config, text, strlen(text), item_note, nullptr), 0);
	ck_assert_str_eq(seen, lines);
	config_reports_done(&reports);
}

/* The default provider adds no line. */
static void
expect(const char *text, const char *lines)
{
	char whole[4096];

	(void) snprintf(whole, sizeof whole, "%s%s",
	    strstr(text, "provider") == nullptr ? "quorum {\nprovider: none\n}\n" : "", text);
	expect_exactly(whole, lines);
}

START_TEST(provider_in_effect)
{
	static const char *const votequorum = "quorum.provider (str) = corosync_votequorum\n";

	expect_exactly("", votequorum);
	expect_exactly("quorum {\nprovider:\n}\n", votequorum);
	expect_exactly("quorum {\nprovider: corosync_ykd\n}\n", votequorum);
	expect_exactly("quorum {\nprovider: NONE\n}\n", "");
}
END_TEST

START_TEST(types)
{
	expect("totem {\n version: 2\n token: 1500\n config_version: 7\n crypto_cipher: none\n"
	    " knet_compression_level: 3\n interface {\n ringnumber: 0\n bindnetaddr: 10.0.0.0\n"
	    " mcastport: 5405\n ttl: 1\n }\n}\n"
	    "quorum {\n provider: corosync_votequorum\n two_node: 1\n expected_votes: 2\n"
	    " device {\n model: net\n votes: 1\n net {\n host: qnetd\n tls: off\n }\n }\n}\n"
	    "logging {\n debug: off\n logger_subsys {\n debug: on\n subsys: CPG\n }\n}\n"
	    "resources {\n watchdog_timeout: 6\n}\n",
	    "totem.version (u32) = 2\ntotem.token (u32) = 1500\ntotem.config_version (u64) = 7\n"
	    "totem.crypto_cipher (str) = none\ntotem.knet_compression_level (i32) = 3\n"
	    "totem.interface.0.bindnetaddr (str) = 10.0.0.0\n"
	    "totem.interface.0.mcastport (u16) = 5405\ntotem.interface.0.ttl (u8) = 1\n"
	    "quorum.provider (str) = corosync_votequorum\nquorum.two_node (u8) = 1\n"
	    "quorum.expected_votes (u32) = 2\nquorum.device.model (str) = net\n"
	    "quorum.device.votes (u32) = 1\nquorum.device.net.host (str) = qnetd\n"
	    "quorum.device.net.tls (str) = off\nlogging.debug (str) = off\n"
	    "logging.logger_subsys.CPG.debug (str) = on\n"
	    "logging.logger_subsys.CPG.subsys (str) = CPG\nresources.watchdog_timeout (u32) = 6\n");
}
END_TEST

/* The nodes have the order of the file, not that of their ids.  An id that was derived from the
 * address is included. */
START_TEST(nodes)
{
	expect("nodelist {\n node {\n ring0_addr: 10.0.0.3\n nodeid: 3\n name: c\n }\n"
	    " node {\n nodeid: 1\n ring0_addr: 10.0.0.1\n }\n}\n"
	    "nodelist {\n node {\n ring0_addr: 10.0.0.2\n quorum_votes: 2\n }\n}\n",
	    "nodelist.node.0.ring0_addr (str) = 10.0.0.3\nnodelist.node.0.nodeid (u32) = 3\n"
	    "nodelist.node.0.name (str) = c\nnodelist.node.1.nodeid (u32) = 1\n"
	    "nodelist.node.1.ring0_addr (str) = 10.0.0.1\n"
	    "nodelist.node.2.ring0_addr (str) = 10.0.0.2\n"
	    "nodelist.node.2.quorum_votes (u32) = 2\n"
	    "nodelist.node.2.nodeid (u32) = 167772162\n");
}
END_TEST

START_TEST(old_node_list)
{
	expect("totem {\n interface {\n linknumber: 1\n member {\n memberaddr: 10.0.0.1\n }\n"
	    " member {\n memberaddr: 10.0.0.2\n }\n }\n}\n",
	    "totem.interface.1.member.0 (str) = 10.0.0.1\n"
	    "totem.interface.1.member.1 (str) = 10.0.0.2\n");
}
END_TEST

START_TEST(unknown_text_stays)
{
	expect("mine {\n a: 1\n b: \"two\" # 3\n deep {\n c: 4 s\n }\n}\ntotem {\n my: 5\n}\n"
	    "alone: x\n",
	    "mine.a (str) = 1\nmine.b (str) = \"two\" # 3\nmine.deep.c (str) = 4 s\n"
	    "totem.my (str) = 5\nalone (str) = x\n");
}
END_TEST

/* What the daemon reads as a number is a number for programs as well. */
START_TEST(as_people_write)
{
	expect("Totem {\n Token: \"1500 ms\" # longer\n}\nquorum {\n two_node: yes\n"
	    " wait_for_all: 0  # no\n expected_votes: many\n}\n",
	    "totem.token (u32) = 1500\nquorum.two_node (u8) = 1\nquorum.wait_for_all (u8) = 0\n"
	    "quorum.expected_votes (str) = many\n");
}
END_TEST

START_TEST(users_and_secrets)
{
	expect("totem {\n key: secret\n}\nuidgid {\n uid: 33\n gid: 12\n}\n"
	    "uidgid {\n rights: change\n uid: 34\n}\nuidgid {\n gid: 13\n rights: change\n}\n"
	    "uidgid {\n uid: 35\n}\n",
	    "uidgid.config.uid.33 (u8) = 1\nuidgid.config.uid.35 (u8) = 1\n"
	    "uidgid.config.uid.34 (u8) = 2\nuidgid.config.gid.12 (u8) = 1\n"
	    "uidgid.config.gid.13 (u8) = 2\n");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("config keys");
	SRunner *runner = srunner_create(suite);
	TCase *tc = tcase_create("keys");
	int failed;

	tcase_set_timeout(tc, 30);
	suite_add_tcase(suite, tc);
	tcase_add_test(tc, types);
	tcase_add_test(tc, provider_in_effect);
	tcase_add_test(tc, nodes);
	tcase_add_test(tc, old_node_list);
	tcase_add_test(tc, unknown_text_stays);
	tcase_add_test(tc, as_people_write);
	tcase_add_test(tc, users_and_secrets);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

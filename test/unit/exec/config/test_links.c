/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests which links a file has, and that a fault of a further link is only a warning.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "exec/config/change.h"
#include "test/support/libcheck.h"

#define SECTION(keys)		"interface {\n" keys "\n}\n"
#define NODE(id, keys)		"node {\nnodeid: " #id "\n" keys "\n}\n"
#define BOTH(id, further)	NODE(id, "ring0_addr: 10.0.0." #id "\nring1_addr: " further)
#define TWO_LINKS		BOTH(1, "10.1.0.1") BOTH(2, "10.1.0.2")
#define MEMBER(address)		"member {\nmemberaddr: " address "\n}\n"
#define COUNT(array)		(int) (sizeof(array) / sizeof(array)[0])

static struct config config, before;
static char fault[CONFIG_REPORT_BYTES_MAX];	/* that is new since `before` */
static char said[8192];		/* all warnings and errors */

/* Returns the number of errors. */
static size_t
read_file(const char *totem, const char *nodes)
{
	struct config_reports reports;
	char text[4096];
	const char *found;
	size_t count;

	(void) snprintf(text, sizeof text, "totem {\nversion: 2\ncluster_name: c\n%s\n}\n"
	    "nodelist {\n%s}\n", totem, nodes);
	ck_assert_int_eq(config_reports_init(&reports), 0);
	config_init(&config);
	ck_assert_int_eq(config_read_text(&config, "t", text, strlen(text), &reports), 0);
	config_finish(&config, "t", &reports);
	said[0] = '\0';
	for (size_t i = 0; i < reports.count; i++)
		if (reports.report[i].kind != CONFIG_NOTE)
			(void) snprintf(said + strlen(said), sizeof said - strlen(said), "%s\n",
			    reports.report[i].text);
	found = config_link_fault_new(&before, &config, &reports);
	(void) snprintf(fault, sizeof fault, "%s", found != nullptr ? found : "");
	count = reports.error_count;
	config_reports_done(&reports);
	return count;
}

static void
read_sound(const char *totem, const char *nodes)
{
	(void) read_file(totem, nodes);
	ck_assert_str_eq(said, "");
}

static unsigned int
port_of(size_t index, uint32_t link)
{
	return config_node_port(&config, &config.nodes[index], link);
}

START_TEST(links_have_their_own_settings)
{
	read_sound(SECTION("linknumber: 7\nknet_link_priority: 9\nmcastport: 6000")
	    SECTION("ringnumber: 0"),
	    NODE(1, "ring0_addr: a\nring1_addr: fd00::1\nring7_addr: 10.7.0.1")
	    NODE(2, "ring0_addr: b\nring1_addr: c\nring7_addr: 10.7.0.2\nport: 99"));
	ck_assert_uint_eq(config.links, 0x83);
	ck_assert_uint_eq(port_of(0, 0), 5405);
	ck_assert_uint_eq(port_of(0, 1), 5406);
	ck_assert_uint_eq(port_of(0, 7), 6000);
	ck_assert_uint_eq(port_of(1, 0), 99);
	ck_assert_uint_eq(port_of(1, 7), 99);
	ck_assert_uint_eq(config.link[0].priority, 1);
	ck_assert_uint_eq(config.link[7].priority, 9);
}
END_TEST

/* Nodes of 0.1.0 do so, and they are members over link 0. */
START_TEST(link_0_takes_the_lowest_section)
{
	read_sound(SECTION("linknumber: 1\nmcastport: 6000\nknet_link_priority: 5"), TWO_LINKS);
	ck_assert_uint_eq(port_of(0, 0), 5405);
	ck_assert_uint_eq(config_node_fallback_port(&config, &config.nodes[0], 0), 6000);
	ck_assert_uint_eq(port_of(0, 1), 6000);
	ck_assert_uint_eq(config.link[0].priority, 1);
	read_sound(SECTION("linknumber: 1\nmcastport: 6000"), NODE(1, "ring0_addr: a"));
	ck_assert_uint_eq(port_of(0, 0), 6000);
	read_sound(SECTION("linknumber: 1"), TWO_LINKS);
	ck_assert_uint_eq(port_of(0, 0), 5405);
	ck_assert_uint_eq(port_of(0, 1), 5406);
	read_sound(SECTION("ringnumber: 1\nbindnetaddr: 10.1.0.0"), "");
	ck_assert_uint_eq(config.links, 1);
	ck_assert_str_eq(config.link[0].bind, "10.1.0.0");
	ck_assert_uint_eq(config.link[0].port, 5405);
}
END_TEST

START_TEST(link_0_may_be_missing)
{
	read_sound("", NODE(1, "ring1_addr: a") NODE(2, "ring1_addr: b"));
	ck_assert_uint_eq(config.links, 2);
	ck_assert_uint_eq(config_first_link(&config), 1);
	ck_assert_uint_eq(read_file("", "node {\nring1_addr: 10.1.0.1\n}\n"), 1);
	ck_assert_ptr_nonnull(strstr(said, "nodeid is missing for '10.1.0.1'"));
	ck_assert_uint_eq(read_file("", NODE(1, "ring1_addr: 300.1.1.1")), 1);
}
END_TEST

START_TEST(rings_of_old_files)
{
	read_sound("rrp_mode: active\n"
	    SECTION("ringnumber: 0\nbindnetaddr: 10.0.0.0\nmcastaddr: 239.1.1.1")
	    SECTION("ringnumber: 1\nbindnetaddr: 10.1.0.0\nbroadcast: yes\nttl: 3"), "");
	ck_assert_uint_eq(config.links, 3);
	ck_assert_int_eq(config_link_mode(&config), TOTEM_ACTIVE);
	ck_assert(config.link[1].broadcast && !config.link[0].broadcast);
	ck_assert_uint_eq(config.link[1].ttl, 3);
	read_sound("transport: udpu\n"
	    SECTION(MEMBER("10.1.0.9") MEMBER("10.1.0.8") "ringnumber: 1")
	    SECTION(MEMBER("10.0.0.2") MEMBER("10.0.0.1") "ringnumber: 0"), "");
	ck_assert_uint_eq(config.links, 3);
	ck_assert_uint_eq(config.node_count, 2);
	ck_assert_uint_eq(config.nodes[0].node_id, 0x0a000001);
	ck_assert_str_eq(config.nodes[0].address[1], "10.1.0.8");
}
END_TEST

static const struct {
	const char *totem, *nodes, *warning;
	uint8_t links;
	bool first_has, second_has;	/* an address on link 1 */
} faults[] = {
	{ "", BOTH(1, "10.1.0.1") BOTH(2, "300.1.1.1"),
	    "link 1 of node 2 is unusable: '300.1.1.1' is not allowed", 3, true, false },
	{ "", BOTH(1, "10.1.0.1") NODE(2, "ring0_addr: b"),
	    "link 1 of node 2 is unusable: other nodes have an address on it", 3, true, false },
	{ "", BOTH(1, "fd00::1") BOTH(2, "fd00:0::1"), "link 1 of node 2 is unusable: "
	    "'fd00:0::1' is also the address of node 1 on link 1", 1, false, false },
	{ "", BOTH(1, "10.0.0.1") BOTH(2, "10.1.0.2"), "link 1 of node 1 is unusable: "
	    "'10.0.0.1' is also the address of node 1 on link 0", 3, false, true },
	{ "", BOTH(1, "10.1.0.1") BOTH(2, "fd00::2"),
	    "link 1 of node 2 is unusable: 'fd00::2' is not of the same IP", 3, true, false },
	{ "ip_version: ipv4", BOTH(1, "fd00::1") BOTH(2, "fd00::2"),
	    "link 1 of node 1 is unusable: 'fd00::1' is an IPv6 address, but", 1, false, false },
	{ "transport: udp\n" SECTION("") SECTION("mcastaddr: 10.1.1.1"), TWO_LINKS,
	    "ff00::/8); link 1 is unusable", 1, false, false },
	{ "transport: udp\n" SECTION("") SECTION("mcastaddr: 300.1.1.1"), TWO_LINKS,
	    "mcastaddr: '300.1.1.1' is not allowed", 1, false, false },
	{ SECTION("bindnetaddr: 10.0.0.0") SECTION("mcastport: 7"), "",
	    "which interface to use; link 1 is unusable", 1, false, false },
	{ SECTION("") SECTION("linknumber: 2"), TWO_LINKS,
	    "no node has an address on link 2", 3, true, true },
	{ SECTION("") SECTION("linknumber: 0"), TWO_LINKS,
	    "link 0 already has a section at line 4", 3, true, true },
	{ "link_mode: fast", TWO_LINKS, "link_mode: 'fast' is not allowed", 3, true, true },
	{ "rrp_mode: 2", TWO_LINKS, "rrp_mode: '2' is not allowed", 3, true, true },
	{ "ip_dscp: 64", TWO_LINKS, "ip_dscp: '64' is not allowed", 3, true, true },
	{ "ip_dscp: af44", TWO_LINKS, "ip_dscp: 'af44' is not allowed", 3, true, true },
	{ "knet_mtu: big", TWO_LINKS, "knet_mtu: 'big' is not allowed", 3, true, true },
	{ "iba_service_level: 16", TWO_LINKS, "from 0 to 15", 3, true, true },
	{ SECTION("knet_link_priority: 256"), TWO_LINKS, "from 0 to 255", 3, true, true },
};

START_TEST(fault_is_a_warning)
{
	ck_assert_msg(read_file(faults[_i].totem, faults[_i].nodes) == 0, "%s", said);
	ck_assert_msg(strstr(said, faults[_i].warning) != nullptr, "%s", said);
	ck_assert_uint_eq(config.links, faults[_i].links);
	ck_assert_int_eq(config.nodes[0].address[1][0] != '\0', faults[_i].first_has);
	ck_assert_int_eq(config.nodes[1].address[1][0] != '\0', faults[_i].second_has);
	ck_assert_int_eq(config_link_mode(&config), TOTEM_PASSIVE);
	ck_assert_uint_eq(config.ip_dscp, CONFIG_UNSET);
}
END_TEST

/* A reload refuses these, but not the faults that the cluster was started with. */
START_TEST(new_faults_are_told)
{
	read_sound("", TWO_LINKS);
	ck_assert_str_eq(fault, "");
	(void) read_file("", BOTH(1, "300.1.1.1") BOTH(2, "10.1.0.2"));
	ck_assert_ptr_nonnull(strstr(fault, "link 1 of node 1"));
	before = config;
	(void) read_file("token: 5000", BOTH(2, "10.1.0.2") BOTH(1, "300.1.1.1"));
	ck_assert_str_eq(fault, "");
	(void) read_file("", BOTH(1, "300.1.1.1") BOTH(2, "10.0.0.2"));
	ck_assert_ptr_nonnull(strstr(fault, "link 1 of node 2"));
	(void) read_file("transport: udp\n" SECTION("") SECTION("ttl: 0"), TWO_LINKS);
	ck_assert_ptr_nonnull(strstr(fault, "ttl"));
}
END_TEST

START_TEST(sizes_modes_and_classes)
{
	static const struct { const char *keys; uint32_t mtu, most; } sizes[] = {
		{ "", 9000, 9000 }, { "knet_mtu: 0", 9000, 9000 }, { "netmtu: 1400", 1400, 1400 },
		{ "knet_mtu: 1300", 1300, 9000 }, { "knet_mtu: 500", 576, 9000 },
		{ "netmtu: 1400\nknet_mtu: 2000", 1400, 1400 }, { "netmtu: 20000", 20000, 20000 },
		{ "transport: iba\nknet_mtu: 1300", 1500, 1500 },
	};
	static const struct { const char *keys; uint64_t dscp; } classes[] = {
		{ "ip_dscp: 63", 63 }, { "ip_dscp: 0x2e", 46 }, { "ip_dscp: cs6", 48 },
		{ "ip_dscp: AF41", 34 }, { "ip_dscp: ef", 46 }, { "ip_dscp: none", 0 },
		{ "", 4 }, { "transport: knet", 4 }, { "transport: udpu", 0 },
		{ "transport: iba", 0 },
	};

	for (int i = 0; i < COUNT(sizes); i++) {
		read_sound(sizes[i].keys, TWO_LINKS);
		ck_assert_uint_eq(config_mtu(&config), sizes[i].mtu);
		ck_assert_uint_eq(config_mtu_most(&config), sizes[i].most);
	}
	for (int i = 0; i < COUNT(classes); i++) {
		read_sound(classes[i].keys, TWO_LINKS);
		ck_assert_uint_eq(config_dscp(&config, AF_INET), classes[i].dscp);
	}
	read_sound("", TWO_LINKS);
	ck_assert_uint_eq(config_dscp(&config, AF_INET6), 0);
	read_sound("link_mode: rr\nrrp_mode: active", TWO_LINKS);
	ck_assert_int_eq(config_link_mode(&config), TOTEM_ROUND_ROBIN);
	read_sound("rrp_mode: none", TWO_LINKS);
	ck_assert_int_eq(config_link_mode(&config), TOTEM_PASSIVE);
}
END_TEST

/* Nodes of 0.1.0 leave these keys out of the list that nodes compare. */
START_TEST(common_settings_stay)
{
	static const char *const keys[] = { "totem.link_mode", "totem.rrp_mode", "totem.knet_mtu",
	    "totem.ip_dscp", "totem.iba_service_level", "totem.interface.1.knet_link_priority" };

	for (int i = 0; i < COUNT(keys); i++)
		ck_assert_msg(!config_change_is_common(keys[i]), "%s", keys[i]);
	ck_assert(config_change_is_common("totem.interface.1.mcastport"));
	ck_assert(config_change_is_common("nodelist.node.0.ring1_addr"));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("config_links");
	TCase *tc = tcase_create("links");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_test(tc, links_have_their_own_settings);
	tcase_add_test(tc, link_0_takes_the_lowest_section);
	tcase_add_test(tc, link_0_may_be_missing);
	tcase_add_test(tc, rings_of_old_files);
	tcase_add_loop_test(tc, fault_is_a_warning, 0, COUNT(faults));
	tcase_add_test(tc, new_faults_are_told);
	tcase_add_test(tc, sizes_modes_and_classes);
	tcase_add_test(tc, common_settings_stay);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests how a node finds itself in the node list, with simulated machines and answers of the
 * resolver.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/address/local.h"
#include "exec/address/local_self.h"
#include "exec/address/local_why.h"
#include "test/support/libcheck.h"

static struct config config;
static struct resolve_answer answers[CONFIG_NODES_MAX], further[CONFIG_NODES_MAX];
static struct machine machine;
static struct local_found found;
static char why[LOCAL_WHY_MAX], text[INET6_ADDRSTRLEN];

static void
ours_add(const char *interface, const char *address, unsigned int bits)
{
	struct machine_address *ours = &machine.address[machine.count++];

	ck_assert(resolve_numeric(address, CONFIG_IP_64, &ours->address));
	ours->prefix_bits = bits;
	ours->loopback = strcmp(interface, "lo") == 0;
	(void) snprintf(ours->interface, sizeof ours->interface, "%s", interface);
}

/* The machine has 127.0.0.1/8 and ::1 on lo, and 10.1.0.5/16 on eth0. */
static void
setup(void)
{
	memset(&config, 0, sizeof config);
	config.node_id = CONFIG_UNSET;
	config.links = 1;
	config.link[0].port = 5405;
	config.link[1].port = 5406;
	memset(further, 0, sizeof further);
	memset(answers, 0, sizeof answers);
	memset(&machine, 0, sizeof machine);
	ours_add("lo", "127.0.0.1", 8);
	ours_add("lo", "::1", 128);
	ours_add("eth0", "10.1.0.5", 16);
}

static void
called(const char *name)
{
	(void) snprintf(machine.host_name, sizeof machine.host_name, "%s", name);
}

/* Adds a node.  `resolved` contains the addresses of its name, separated by blanks.  NULL means
 * that the name is an address. */
static void
node_add(uint64_t node_id, const char *name, uint16_t port, const char *resolved)
{
	struct config_node *node = &config.nodes[config.node_count];
	struct resolve_answer *answer = &answers[config.node_count++];
	char list[256], *at = list, *word;

	node->node_id = node_id;
	node->port = port;
	(void) snprintf(node->address[0], sizeof node->address[0], "%s", name);
	(void) snprintf(list, sizeof list, "%s", resolved == nullptr ? name : resolved);
	while ((word = strsep(&at, " ")) != nullptr) {
		if (*word != '\0')
			ck_assert(resolve_numeric(word, CONFIG_IP_64,
			    &answer->address[answer->count++]));
	}
}

static int
find(void)
{
	const struct resolve_answer *const all[CONFIG_LINKS_MAX] = { answers, further };

	return local_find(&config, &machine, all, config.links, &found, why);
}

static const char *
found_text(void)
{
	return net_address_text(&found.address, text, sizeof text);
}

static const char *
peer_text(size_t index)
{
	struct net_address address;

	return local_peer(&config, answers, &found, index, &address)
	    ? net_address_text(&address, text, sizeof text) : "none";
}

START_TEST(by_address)
{
	node_add(1, "10.1.0.4", 5405, nullptr);
	node_add(2, "10.1.0.5", 5406, nullptr);
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(why, "");
	ck_assert_uint_eq(found.node_id, 2);
	ck_assert_uint_eq(found.index, 1);
	ck_assert(!found.one_machine);
	ck_assert_uint_eq(ntohs(found.address.sa.v4.sin_port), 5406);
	ck_assert_str_eq(peer_text(0), "10.1.0.4");
	/* The interface is not up, so the daemon waits. */
	machine.count = 2;
	ck_assert_int_eq(find(), -EAGAIN);
}
END_TEST

START_TEST(not_in_the_list)
{
	/* An address in the same network is not enough, except on a loopback interface. */
	node_add(1, "10.1.0.4", 5405, nullptr);
	ck_assert_int_eq(find(), -EAGAIN);
	node_add(2, "a-name", 5405, "");
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_str_eq(why, "no interface that is up has the address of a node of the node list, "
	    "and not all of its names resolve; looked for: 10.1.0.4 (node 1), a-name = ? (node 2); "
	    "this machine has: 10.1.0.5, 127.0.0.1, ::1; correct this node's ring0_addr and "
	    "restart, or bring its interface up");
	node_add(3, "127.0.0.1", 5405, nullptr);
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_ptr_nonnull(strstr(why, "; '127.0.0.1' is a loopback address: write one that the "
	    "other nodes can reach"));
	config.node_count--;
	/* The advice fits into the buffer, however many nodes there are. */
	for (uint32_t i = 3; i <= CONFIG_NODES_MAX; i++) {
		memset(config.nodes[i - 1].address[0], 'n', CONFIG_TEXT_MAX - 1);
		config.nodes[config.node_count++].node_id = UINT32_MAX - i;
	}
	while (machine.count < 60)
		ours_add("eth1", "fd00:1111:2222:3333:4444:5555:6666:7777", 64);
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_ptr_nonnull(strstr(why, " more; this machine has: "));
	ck_assert_ptr_nonnull(strstr(why, " more; correct this node's ring0_addr and restart, or "
	    "bring its interface up"));
}
END_TEST

START_TEST(several_on_loopback)
{
	node_add(1, "127.0.0.1", 5405, nullptr);
	node_add(2, "127.0.0.9", 5406, nullptr);
	ck_assert_int_eq(find(), 0);
	ck_assert_uint_eq(found.node_id, 1);	/* the interface lists only that address */
	ours_add("lo", "127.0.0.9", 8);
	ck_assert_int_eq(find(), -EINVAL);
	ck_assert_ptr_nonnull(strstr(why, "--nodeid"));
	config.node_id = 2;
	ck_assert_int_eq(find(), 0);
	ck_assert(found.one_machine);
	ck_assert_uint_eq(found.node_id, 2);
	ck_assert_uint_eq(ntohs(found.address.sa.v4.sin_port), 5406);
	ck_assert_str_eq(peer_text(0), "127.0.0.1");
	answers[1].count = 0;
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_ptr_nonnull(strstr(why, "does not resolve"));
	/* Several names mean this machine, with different ports. */
	setup();
	node_add(1, "localhost", 5405, "::1 127.0.0.1");
	node_add(2, "localhost", 5406, "::1 127.0.0.1");
	config.node_id = 1;
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "::1");
	ck_assert_str_eq(peer_text(1), "::1");
}
END_TEST

START_TEST(named_but_elsewhere)
{
	node_add(1, "10.1.0.5", 5405, nullptr);
	node_add(2, "10.1.0.9", 5405, nullptr);
	config.node_id = 2;
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_ptr_nonnull(strstr(why, "(node 2); this machine has: 10.1.0.5, 127.0.0.1, ::1; "
	    "correct nodeid or the node's ring0_addr and restart, or bring the interface up"));
}
END_TEST

/* The installer of Debian writes "127.0.1.1 alpha" into the hosts file of alpha. */
START_TEST(own_name_on_loopback)
{
	called("alpha");
	node_add(1, "alpha", 5405, "127.0.1.1");
	node_add(2, "beta", 5405, "10.1.0.6");
	(void) snprintf(answers[0].hosts_line, sizeof answers[0].hosts_line,
	    "/etc/hosts:2: 127.0.1.1 alpha");
	ck_assert_int_eq(find(), 0);
	ck_assert_uint_eq(found.node_id, 1);
	ck_assert_str_eq(found_text(), "10.1.0.5");
	ck_assert_ptr_nonnull(strstr(why, "(/etc/hosts:2: 127.0.1.1 alpha)"));
	ck_assert_str_eq(peer_text(1), "10.1.0.6");
	/* With both lines in the hosts file, the right address is used without a message. */
	node_add(3, "gamma", 5405, "10.1.0.7");
	answers[0].count = 0;
	config.node_count = 0;
	node_add(1, "alpha", 5405, "10.1.0.5");
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(why, "");
	/* No other node is known, so the daemon cannot know which address other nodes can reach. */
	setup();
	called("alpha.example.org");
	node_add(1, "alpha", 5405, "127.0.1.1 ::1");
	node_add(2, "beta", 5405, "");
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_ptr_nonnull(strstr(why, "loopback address"));
}
END_TEST

START_TEST(alone_on_loopback)
{
	called("alpha");
	node_add(1, "alpha", 5405, "127.0.1.1");
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "127.0.1.1");
	ck_assert(found.one_machine);
}
END_TEST

/* Beta is a copy of alpha, including its hosts file with "127.0.1.1 alpha". */
START_TEST(hosts_file_of_another)
{
	called("beta");
	node_add(1, "alpha", 5405, "127.0.1.1");
	node_add(2, "beta", 5405, "10.1.0.5");
	(void) snprintf(answers[0].hosts_line, sizeof answers[0].hosts_line,
	    "/etc/hosts:2: 127.0.1.1 alpha");
	ck_assert_int_eq(find(), 0);
	ck_assert_uint_eq(found.node_id, 2);
	ck_assert_str_eq(peer_text(0), "none");
	ck_assert(why_peer(why, &config, answers, &found, 0));
	ck_assert_str_eq(why, "'alpha' (/etc/hosts:2: 127.0.1.1 alpha) is another node, but has a "
	    "loopback address here; correct it");
	/* The copy has also kept the host name, so the address decides. */
	called("alpha");
	ck_assert_int_eq(find(), 0);
	ck_assert_uint_eq(found.node_id, 2);
	ck_assert_ptr_nonnull(strstr(why, "host name of node 'alpha' (/etc/hosts:2"));
	/* Both names have an address of this machine, so the host name decides. */
	answers[0].count = 0;
	config.node_count = 0;
	node_add(1, "alpha", 5405, "10.1.0.5");
	ck_assert_int_eq((config.node_count = 2, find()), 0);
	ck_assert_uint_eq(found.node_id, 1);
	ck_assert_str_eq(peer_text(1), "none");
	ck_assert(why_peer(why, &config, answers, &found, 1));
	ck_assert_ptr_nonnull(strstr(why, "has the address of this one"));
}
END_TEST

/* The hosts file has "127.0.0.1 localhost alpha beta".  With equal ports these are different
 * machines. */
START_TEST(all_names_on_one_loopback_address)
{
	called("alpha");
	node_add(1, "alpha", 5405, "127.0.0.1");
	node_add(2, "beta", 5405, "127.0.0.1");
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_ptr_nonnull(strstr(why, "node's address 'alpha' (node 1) is a loopback"));
}
END_TEST

START_TEST(the_name_of_the_node_counts_too)
{
	called("alpha");
	ours_add("eth0", "10.1.0.6", 16);	/* an alias that belongs to the other node */
	node_add(1, "10.1.0.6", 5405, nullptr);
	node_add(2, "10.1.0.5", 5405, nullptr);
	ck_assert_int_eq(find(), -EINVAL);
	(void) snprintf(config.nodes[1].name, sizeof config.nodes[1].name, "alpha");
	ck_assert_int_eq(find(), 0);
	ck_assert_uint_eq(found.node_id, 2);
}
END_TEST

START_TEST(names_need_no_id)
{
	static const char file[] = "totem {\n version: 2\n}\nnodelist {\n node {\n ring0_addr: a\n"
	    " }\n node {\n ring0_addr: 10.0.0.2\n }\n}\n";
	struct config_reports reports;

	ck_assert_int_eq(config_reports_init(&reports), 0);
	config_init(&config);
	ck_assert_int_eq(config_read_text(&config, "t", file, sizeof file - 1, &reports), 0);
	config_finish(&config, "t", &reports);
	ck_assert_uint_eq(reports.count, 0);
	ck_assert_uint_eq(config.nodes[0].node_id, 0x0a000002);
	ck_assert_uint_eq(config.nodes[1].node_id, CONFIG_UNSET);
	config_reports_done(&reports);
}
END_TEST

START_TEST(ids_from_addresses)
{
	called("alpha");
	node_add(CONFIG_UNSET, "alpha", 5405, "127.0.1.1 fd00::5 10.1.0.5");
	node_add(CONFIG_UNSET, "beta", 5405, "fd00::6 10.1.0.6");
	ours_add("eth0", "fd00::5", 64);
	ck_assert_int_eq(find(), 0);
	ck_assert_uint_eq(found.node_id, 0x0a010005);
	ck_assert_str_eq(found_text(), "fd00::5");
	/* The ring waits for the id of the other node. */
	answers[1].count = 0;
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_ptr_nonnull(strstr(why, "node 'beta' is made from its IPv4 address"));
	answers[1] = answers[0];
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_ptr_nonnull(strstr(why, "'alpha' and 'beta' have the same id, 167837701"));
	/* The name has only a loopback address, so the address that is used instead gives the
	 * id. */
	setup();
	called("alpha");
	node_add(CONFIG_UNSET, "alpha", 5405, "127.0.1.1");
	node_add(7, "beta", 5405, "10.1.0.6");
	ck_assert_int_eq(find(), 0);
	ck_assert_uint_eq(found.node_id, 0x0a010005);
	config.node_id = 7;
	ck_assert_int_eq(find(), -EAGAIN);
}
END_TEST

/* The daemon selects an address family that all nodes have.  The order of the resolver does not
 * matter. */
START_TEST(both_families)
{
	ours_add("eth0", "fd00::5", 64);
	ours_add("eth0", "10.1.0.200", 16);	/* an address that moves from node to node */
	node_add(1, "alpha", 5405, "fd00::5 10.1.0.200 10.1.0.5");
	node_add(2, "beta", 5405, "10.1.0.6");
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "10.1.0.5");
	ck_assert_str_eq(peer_text(1), "10.1.0.6");
	node_add(3, "gamma", 5405, "fd00::7");
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "fd00::5");
	ck_assert(why_peer(why, &config, answers, &found, 1));
	ck_assert_ptr_nonnull(strstr(why, "'beta' has no IPv6 address"));
	/* Multicast prefers IPv4, unless the file selects another family. */
	setup();
	ours_add("eth0", "fd00::5", 64);
	node_add(1, "alpha", 5405, "fd00::5 10.1.0.5");
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "fd00::5");
	config.transport = CONFIG_TRANSPORT_UDP;
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "10.1.0.5");
	(void) snprintf(config.link[0].multicast, sizeof config.link[0].multicast, "ff15::1");
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "fd00::5");
}
END_TEST

/* The lowest addresses are in networks that the other nodes do not have. */
START_TEST(several_addresses)
{
	node_add(1, "alpha", 5405, "10.0.1.5 10.1.0.5 192.168.0.1");
	node_add(2, "beta", 5405, "192.168.0.2 10.0.2.5 10.1.0.6");
	node_add(3, "gamma", 5405, "192.168.0.3 10.1.0.7");
	ours_add("eth1", "10.0.1.5", 24);
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "10.1.0.5");
	ck_assert_str_eq(peer_text(1), "10.1.0.6");
	ck_assert_str_eq(peer_text(2), "10.1.0.7");
	/* Now all nodes have this network as well, and the lower address is used. */
	ours_add("eth2", "192.168.0.1", 24);
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "10.1.0.5");
	/* Gamma has no address in the first network, so only the second one is common. */
	answers[2].count = 1;
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "192.168.0.1");
	ck_assert_str_eq(peer_text(1), "192.168.0.2");
	ck_assert_str_eq(peer_text(2), "192.168.0.3");
}
END_TEST

START_TEST(no_family_in_common)
{
	node_add(1, "10.1.0.5", 5405, nullptr);
	node_add(2, "beta", 5405, "fd00::6");
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_str_eq(why, "this node's address '10.1.0.5' (node 1) has another IP version "
	    "than those of "
	    "the other nodes; looked for: 10.1.0.5 (node 1), beta = fd00::6 (node 2); give all "
	    "nodes IPv4 addresses, or all IPv6 addresses");
}
END_TEST

/* The names of all nodes have both families, but IPv6 is switched off here. */
START_TEST(family_switched_off)
{
	node_add(1, "alpha", 5405, "10.1.0.4 fd00::4");
	node_add(2, "beta", 5405, "10.1.0.5 fd00::5");
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_str_eq(why, "the node 'beta' (node 2) has the IPv6 address fd00::5, which the "
	    "cluster uses, but this machine lacks it; this machine has: "
	    "10.1.0.5, 127.0.0.1, ::1; add "
	    "this address, or set ip_version: ipv4 in the section totem on all nodes");
	config.ip_version = CONFIG_IP_4;
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "10.1.0.5");
}
END_TEST

START_TEST(group_of_another_family)
{
	node_add(1, "10.1.0.5", 5405, nullptr);
	ck_assert_int_eq(find(), 0);
	(void) snprintf(config.link[0].multicast, sizeof config.link[0].multicast, "ff15::1");
	ck_assert(!why_group(why, &config, &found));	/* nothing is sent to the group */
	config.transport = CONFIG_TRANSPORT_UDP;
	ck_assert(why_group(why, &config, &found));
	ck_assert_ptr_nonnull(strstr(why, "10.1.0.5 is an IPv4 address, but the multicast address "
	    "ff15::1"));
	(void) snprintf(config.link[0].multicast, sizeof config.link[0].multicast, "239.1.1.1");
	ck_assert(!why_group(why, &config, &found));
	config.link[0].multicast[0] = '\0';
	ck_assert(!why_group(why, &config, &found));
}
END_TEST

START_TEST(two_nodes_with_one_address)
{
	node_add(1, "10.1.0.5", 5405, nullptr);
	node_add(2, "beta", 5405, "10.1.0.6");
	node_add(3, "gamma", 5405, "10.1.0.6");
	ck_assert_int_eq(find(), 0);
	ck_assert(why_peer(why, &config, answers, &found, 2));
	ck_assert_str_eq(why, "'gamma' and 'beta' are two nodes, but have the same address; "
	    "correct one "
	    "of them");
}
END_TEST

START_TEST(by_network)
{
	(void) snprintf(config.link[0].bind, sizeof config.link[0].bind, "10.1.0.0");
	ck_assert_int_eq(find(), 0);
	ck_assert_uint_eq(found.node_id, 0x0a010005);
	config.node_id = 9;
	ck_assert_int_eq(find(), 0);
	ck_assert_uint_eq(found.node_id, 9);
	ck_assert_uint_eq(ntohs(found.address.sa.v4.sin_port), 5405);
	(void) snprintf(config.link[0].bind, sizeof config.link[0].bind, "10.2.0.0");
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_ptr_nonnull(strstr(why, "bindnetaddr 10.2.0.0; this machine has: 10.1.0.5, "
	    "127.0.0.1, ::1; correct bindnetaddr"));
	(void) snprintf(config.link[0].bind, sizeof config.link[0].bind, "eth1");
	ck_assert_int_eq(find(), -EAGAIN);
	ours_add("eth1", "fd00::5", 64);
	ours_add("eth1", "10.3.0.5", 64);
	config.transport = CONFIG_TRANSPORT_UDP;
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "10.3.0.5");
}
END_TEST

/* The kernel lists the newest IPv6 address first, which may be one that does not stay. */
START_TEST(by_network_the_steadiest)
{
	config.node_id = 1;
	(void) snprintf(config.link[0].bind, sizeof config.link[0].bind, "fd77::");
	ours_add("eth1", "fd77::2", 64);
	machine.address[machine.count - 1].stay = MACHINE_PASSING;
	ours_add("eth1", "fd77::3", 64);
	machine.address[machine.count - 1].stay = MACHINE_LEASED;
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "fd77::3");
	ours_add("eth1", "fd77::100", 64);
	ours_add("eth1", "fd77::5", 64);
	ours_add("eth1", "fe80::1", 64);
	ours_add("eth2", "fd77::1", 64);
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "fd77::5");
	(void) snprintf(config.link[0].bind, sizeof config.link[0].bind, "eth1");
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "fd77::5");
	(void) snprintf(config.link[0].bind, sizeof config.link[0].bind, "fd77::100");
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "fd77::100");
	/* The first IPv4 address counts, as the kernel lists the oldest one first. */
	ours_add("eth0", "10.1.0.4", 16);
	(void) snprintf(config.link[0].bind, sizeof config.link[0].bind, "10.1.0.0");
	ck_assert_int_eq(find(), 0);
	ck_assert_str_eq(found_text(), "10.1.0.5");
}
END_TEST

START_TEST(addresses_unread)
{
	why_unread(why, -EMFILE);
	ck_assert_str_eq(why, "the addresses of this machine cannot be read: Too many open files");
	why_unread(why, -EAFNOSUPPORT);
	ck_assert_ptr_nonnull(strstr(why, "; if the systemd unit has RestrictAddressFamilies, add "
	    "AF_NETLINK to it"));
}
END_TEST

START_TEST(host_names)
{
	ck_assert(machine_is_called("alpha", "alpha"));
	ck_assert(machine_is_called("ALPHA.example.org", "alpha"));
	ck_assert(machine_is_called("alpha", "alpha.example.org."));
	ck_assert(!machine_is_called("alpha.example.org", "alpha.example.com"));
	ck_assert(!machine_is_called("alpha", "alpha2"));
	ck_assert(!machine_is_called("", ""));
	ck_assert(!machine_is_called("alpha", ""));
}
END_TEST

START_TEST(hosts_lines)
{
	static const char hosts[] = "# 127.0.1.1 alpha\r\n127.0.0.1 localhost\r\n\n"
	    "10.1.0.5\talpha\n  127.0.1.1\talpha.example.org   Alpha # installer\n::1 six";

	ck_assert_uint_eq(resolve_hosts_line(hosts, "alpha", true, text, sizeof text), 5);
	ck_assert_str_eq(text, "127.0.1.1 alpha.example.org Alpha");
	ck_assert_uint_eq(resolve_hosts_line(hosts, "alpha", false, text, sizeof text), 4);
	ck_assert_str_eq(text, "10.1.0.5 alpha");
	ck_assert_uint_eq(resolve_hosts_line(hosts, "six", true, text, sizeof text), 6);
	ck_assert_uint_eq(resolve_hosts_line(hosts, "installer", false, text, sizeof text), 0);
	ck_assert_str_eq(text, "");
}
END_TEST

/* --- several links --------------------------------------------------------------------------- */

/* Gives the last node an address on link 1. */
static void
further_add(const char *address)
{
	size_t at = config.node_count - 1;

	config.links |= 2;
	(void) snprintf(config.nodes[at].address[1], CONFIG_TEXT_MAX, "%s", address);
	further[at].count = resolve_numeric(address, CONFIG_IP_64, &further[at].address[0]);
}

/* The id comes from the name on link 0, although only link 1 is up and has another family. */
START_TEST(any_link_finds_this_node)
{
	struct net_address peer;

	node_add(CONFIG_UNSET, "alpha", 5405, "10.9.0.1");
	further_add("fd01::1");
	node_add(CONFIG_UNSET, "beta", 5405, "10.9.0.2");
	further_add("fd01::2");
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_ptr_nonnull(strstr(why, "ring0_addr"));
	ours_add("eth1", "fd01::2", 64);
	ck_assert_int_eq(find(), 0);
	ck_assert_uint_eq(found.link, 1);
	ck_assert_uint_eq(found.node_id, 0x0a090002);
	ck_assert_uint_eq(resolve_port(&found.address), 5406);
	ck_assert(local_peer(&config, further, &found, 0, &peer));
	ck_assert_str_eq(net_address_text(&peer, text, sizeof text), "fd01::1");
	ck_assert_uint_eq(resolve_port(&peer), 5406);

	found.link = 0;
	ck_assert_int_eq(local_link_find(&config, &machine, answers, &found, why), -EAGAIN);
	ours_add("eth2", "10.9.0.2", 24);
	ck_assert_int_eq(local_link_find(&config, &machine, answers, &found, why), 0);
	ck_assert_str_eq(found_text(), "10.9.0.2");
	answers[0].count = 0;
	ck_assert_int_eq(find(), -EAGAIN);
	ck_assert_ptr_nonnull(strstr(why, "the id of node 'alpha' is made from its IPv4 address"));
}
END_TEST

/* Every machine has a loopback address, so one that only some nodes have says nothing. */
START_TEST(loopback_link_names_nobody)
{
	node_add(1, "10.9.0.1", 5405, nullptr);
	further_add("127.0.0.1");
	node_add(2, "10.9.0.2", 5405, nullptr);
	ck_assert_int_eq(find(), -EAGAIN);
}
END_TEST

/* Without a node list, a further link is enough only if the file has the id. */
START_TEST(networks_of_two_links)
{
	struct net_address first, second;

	config.links = 3;
	(void) snprintf(config.link[0].bind, CONFIG_TEXT_MAX, "10.9.0.0");
	(void) snprintf(config.link[1].bind, CONFIG_TEXT_MAX, "10.1.0.0");
	ck_assert_int_eq(find(), -EAGAIN);
	config.node_id = 4;
	ck_assert_int_eq(find(), 0);
	ck_assert_uint_eq(found.link, 1);
	ck_assert_str_eq(found_text(), "10.1.0.5");
	local_multicast(&config, 0, AF_INET, &first);
	local_multicast(&config, 1, AF_INET, &second);
	ck_assert(!machine_same_network(&first, &second, 32));
}
END_TEST

/* --- without a usable address ---------------------------------------------------------------- */

/* The id with which the daemon begins; 0: it waits. */
static uint32_t
self(void)
{
	const struct resolve_answer *const all[CONFIG_LINKS_MAX] = { answers, further };

	return find() == 0 || local_self_find(&config, &machine, all, &found, why)
	    ? found.node_id : 0;
}

START_TEST(all_signs_must_agree)
{
	node_add(1, "alpha", 5405, "10.9.0.1");
	node_add(2, "beta", 5405, "10.9.0.2");
	ck_assert_uint_eq(self(), 0);
	called("alpha");
	ck_assert_uint_eq(self(), 1);
	ck_assert_uint_eq(found.address.len, 0);
	config.node_id = 2;
	ck_assert_uint_eq(self(), 2);
	config.node_id_hint = true;	/* the file may be a copy */
	ck_assert_uint_eq(self(), 1);
	ours_add("eth1", "10.9.0.2", 24);
	machine.address[3].idle = true;
	ck_assert_uint_eq(self(), 0);
	machine.misnamed = true;
	ck_assert_uint_eq(self(), 2);
}
END_TEST

START_TEST(address_of_any_link_beats_the_host_name)
{
	called("alpha");
	node_add(1, "alpha", 5405, "127.0.1.1");
	further_add("10.9.0.1");
	node_add(2, "beta", 5405, "10.1.0.6");
	further_add("10.9.0.2");
	ours_add("eth1", "10.9.0.2", 24);
	ck_assert_uint_eq(self(), 2);
}
END_TEST

START_TEST(link_local_address_of_another_network)
{
	node_add(1, "alpha", 5405, "fe80::1");
	node_add(2, "beta", 5405, "fe80::2");
	ours_add("docker0", "fe80::1", 64);
	called("beta");
	ck_assert_uint_eq(self(), 0);
	ours_add("eth1", "fe80::2", 64);
	machine.address[4].idle = true;
	ck_assert_uint_eq(self(), 2);
	called("other");
	ck_assert_uint_eq(self(), 0);
	called("alpha");
	ours_add("eth2", "fe80::1", 64);
	ck_assert_uint_eq(self(), 1);
	ck_assert_ptr_nonnull(strstr(why, "Several interfaces have the address fe80::1"));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("local");
	TCase *tc = tcase_create("local");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_test(tc, any_link_finds_this_node);
	tcase_add_test(tc, loopback_link_names_nobody);
	tcase_add_test(tc, networks_of_two_links);
	suite_add_tcase(suite, tc);
	tcase_add_checked_fixture(tc, setup, nullptr);
	tcase_add_test(tc, by_address);
	tcase_add_test(tc, all_signs_must_agree);
	tcase_add_test(tc, address_of_any_link_beats_the_host_name);
	tcase_add_test(tc, link_local_address_of_another_network);
	tcase_add_test(tc, not_in_the_list);
	tcase_add_test(tc, several_on_loopback);
	tcase_add_test(tc, named_but_elsewhere);
	tcase_add_test(tc, own_name_on_loopback);
	tcase_add_test(tc, alone_on_loopback);
	tcase_add_test(tc, hosts_file_of_another);
	tcase_add_test(tc, all_names_on_one_loopback_address);
	tcase_add_test(tc, the_name_of_the_node_counts_too);
	tcase_add_test(tc, names_need_no_id);
	tcase_add_test(tc, ids_from_addresses);
	tcase_add_test(tc, both_families);
	tcase_add_test(tc, several_addresses);
	tcase_add_test(tc, no_family_in_common);
	tcase_add_test(tc, group_of_another_family);
	tcase_add_test(tc, two_nodes_with_one_address);
	tcase_add_test(tc, family_switched_off);
	tcase_add_test(tc, by_network);
	tcase_add_test(tc, addresses_unread);
	tcase_add_test(tc, by_network_the_steadiest);
	tcase_add_test(tc, host_names);
	tcase_add_test(tc, hosts_lines);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

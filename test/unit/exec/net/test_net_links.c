/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests several links between nodes on the loopback interface.  Node N has the address 127.0.L.N on
 * link L.
 */
#include "test/unit/exec/net/test_net.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "exec/net/links.h"
#include "test/unit/exec/net/test_dscp.h"

#define NODES		4u
#define LINKS		2u
#define QUIET_MS	20

struct end {
	size_t count;		/* of the frames that came over this link */
	uint32_t refused_id;
	bool deaf;		/* nothing arrives here */
};

static struct node {
	struct links *links;
	struct net_config config[LINKS];
	struct end end[LINKS];
} node[NODES + 1];

static const uint8_t bytes[1000];
static const uint32_t others[] = { 2, 3, 4 };

static void
on_receive(void *host, const uint8_t *data, size_t len, const struct net_address *)
{
	struct end *end = host;

	ck_assert_uint_eq(len, sizeof bytes);
	ck_assert_mem_eq(data, bytes, len);
	end->count++;
}

static void
on_refused(void *host, uint32_t node_id)
{
	struct end *end = host;

	end->refused_id = node_id;
}

static void
node_open(uint32_t id, uint32_t link)
{
	ck_assert_int_eq(links_set(node[id].links, link, &node[id].config[link]), 0);
}

static void
node_close(uint32_t id, uint32_t link)
{
	const struct net_config closed = {};

	ck_assert_int_eq(links_set(node[id].links, link, &closed), 0);
	ck_assert_ptr_null(links_net(node[id].links, link));
}

static void
introduce(uint32_t link)
{
	for (uint32_t id = 1; id <= NODES; id++) {
		const struct net_peer peer = { id, *net_local(links_net(node[id].links, link)) };

		for (uint32_t to = 1; to <= NODES; to++)
			if (to != id)
				ck_assert_int_eq(links_peer_set(node[to].links, link, &peer), 0);
	}
}

static void
nodes_new(enum net_kind kind, bool encrypted)
{
	static const uint8_t key[CRYPTO_KEY_BYTES_MIN] = { 7 };
	uint16_t port = 0;
	char ip[32];

	memset(node, 0, sizeof node);
	for (uint32_t id = 1; id <= NODES; id++) {
		const struct crypto_config secret = { CRYPTO_AES128_GCM, key, sizeof key, id };
		struct net_config config = { .kind = kind, .ttl = 1, .frame_bytes_max = 1400,
		    .rcvbuf_bytes = 1u << 20 };

		ck_assert_int_eq(links_new(&node[id].links), 0);
		if (encrypted)
			ck_assert_int_eq(crypto_new(&secret, &config.keys.own), 0);
		for (uint32_t link = 0; link < LINKS; link++) {
			(void) snprintf(ip, sizeof ip, "127.0.%u.%u", link, id);
			config.local = test_address(ip, 0);
			config.multicast = test_address(link == 0 ? "239.9.0.1" : "239.9.1.1",
			    port);
			node[id].config[link] = config;
			node_open(id, link);
			/* The groups borrow a port number that the kernel found free. */
			if (port != 0)
				continue;
			port = test_port(net_local(links_net(node[id].links, link)));
			node[id].config[link].multicast = test_address("239.9.0.1", port);
			node_open(id, link);
		}
	}
}

static void
nodes_free(void)
{
	for (uint32_t id = 1; id <= NODES; id++) {
		(void) links_free(node[id].links);
		(void) crypto_free(node[id].config[0].keys.own);
	}
}

static void
flush_from_1(void)
{
	void *const hosts[NET_LINKS_MAX] = { &node[1].end[0], &node[1].end[1] };

	links_flush(node[1].links, on_refused, hosts);
}

static void
send_from_1(struct links_frame frame)
{
	frame.data = bytes;
	frame.len = sizeof bytes;
	frame.to = others;
	links_frame_send(node[1].links, &frame);
	flush_from_1();
}

/* Returns whether anything was there. */
static bool
end_read(uint32_t id, uint32_t link)
{
	struct net *net = links_net(node[id].links, link);
	struct end *end = &node[id].end[link];
	int fds[NET_FDS_MAX];
	size_t count = net == nullptr ? 0 : net_fds(net, fds);
	bool any = false;

	for (size_t i = 0; i < count; i++) {
		struct pollfd look = { .fd = fds[i], .events = POLLIN };
		char lost;

		if (poll(&look, 1, 0) == 0)
			continue;
		any = true;
		if (end->deaf)
			(void) recv(fds[i], &lost, 1, 0);
		else
			(void) net_receive(net, 64, on_receive, on_refused, end);
	}
	return any;
}

/* Returns the frames that nodes 2 to 4 got since the last call: "10 01 00" says that node 2 got one
 * over link 0, and node 3 one over link 1. */
static const char *
arrived(void)
{
	static char text[64];

	for (int round = 0, quiet = 0; round < 1000 && quiet < QUIET_MS; round++) {
		bool any = false;

		for (uint32_t i = 0; i < NODES * LINKS; i++)
			any |= end_read(1 + i / LINKS, i % LINKS);
		quiet = any ? 0 : quiet + 1;
		(void) usleep(1000);
	}
	(void) snprintf(text, sizeof text, "%zu%zu %zu%zu %zu%zu", node[2].end[0].count,
	    node[2].end[1].count, node[3].end[0].count, node[3].end[1].count,
	    node[4].end[0].count, node[4].end[1].count);
	for (uint32_t i = 0; i < NODES * LINKS; i++)
		node[1 + i / LINKS].end[i % LINKS].count = 0;
	return text;
}

static const struct net_stats *
stats_of(uint32_t id, uint32_t link)
{
	return net_stats(links_net(node[id].links, link));
}

/* With _i == 1, link 1 has IPv6. */
START_TEST(frames_take_their_links)
{
	struct net_peer_counts counts;
	const struct net_traffic *data = &counts.of[FRAME_DATA];
	uint64_t start_ns = test_now_ns();

	if (_i == 1 && !test_have_ipv6()) {
		test_skip("links", SKIP_NO_IPV6);
		return;
	}
	nodes_new(NET_UDPU, false);
	for (uint32_t id = 1; _i == 1 && id <= NODES; id++) {
		node[id].config[1].local = test_address("::1", 0);
		node_open(id, 1);
	}
	introduce(0);
	introduce(1);
	send_from_1((struct links_frame) { .to_count = 3, .links = 1 });
	ck_assert_str_eq(arrived(), "10 10 10");
	ck_assert_uint_eq(stats_of(1, 1)->tx_calls + stats_of(2, 1)->rx_calls, 0);
	send_from_1((struct links_frame) { .to_count = 2, .links = UINT8_MAX });
	ck_assert_str_eq(arrived(), "11 11 00");
	send_from_1((struct links_frame) { .to_count = 3, .routes = (uint8_t[]) { 2, 3, 1 } });
	ck_assert_str_eq(arrived(), "01 11 10");
	ck_assert_uint_eq(links_stats(node[1].links)->tx_datagrams, 11);

	counts = net_peer_counts(links_net(node[1].links, 0), 3);
	ck_assert(data->tx_packets == 3 && data->tx_bytes == 3000 && counts.heard_ns == 0);
	counts = net_peer_counts(links_net(node[2].links, 1), 1);
	ck_assert(data->rx_packets == 2 && data->rx_bytes == 2000 && data->tx_packets == 0);
	ck_assert(counts.heard_ns > start_ns && counts.heard_ns < test_now_ns());
	nodes_free();
}
END_TEST

START_TEST(group_gets_only_frames_for_all)
{
	nodes_new(NET_UDP, false);
	introduce(0);
	/* Where an address is not known, a frame that is meant for one node alone stays away. */
	send_from_1((struct links_frame) { .to_count = 1, .links = 3, .control = true });
	ck_assert_str_eq(arrived(), "10 00 00");
	send_from_1((struct links_frame) { .to_count = 1, .links = 2, .control = true,
	    .as_data = true });
	ck_assert_str_eq(arrived(), "01 01 01");
	introduce(1);
	send_from_1((struct links_frame) { .to_count = 3, .routes = (uint8_t[]) { 1, 1, 2 } });
	ck_assert_str_eq(arrived(), "10 10 01");
	ck_assert_uint_eq(stats_of(2, 0)->rx_group, 0);
	send_from_1((struct links_frame) { .to_count = 3, .routes = (uint8_t[]) { 3, 3, 1 } });
	ck_assert_str_eq(arrived(), "11 11 10");
	ck_assert_uint_eq(stats_of(2, 0)->rx_group, 1);
	ck_assert_uint_eq(net_peer_counts(links_net(node[1].links, 0), 4).of[FRAME_DATA].tx_packets,
	    1);
	nodes_free();
}
END_TEST

START_TEST(closed_port_names_its_link)
{
	nodes_new(NET_UDPU, false);
	introduce(0);
	introduce(1);
	node_close(3, 1);
	send_from_1((struct links_frame) { .to_count = 3, .links = 3 });
	ck_assert_str_eq(arrived(), "11 10 11");
	ck_assert_uint_eq(node[1].end[0].refused_id, 0);
	ck_assert_uint_eq(node[1].end[1].refused_id, 3);
	nodes_free();
}
END_TEST

/* Addresses, ignored nodes and counters outlast the sockets. */
START_TEST(links_close_and_open)
{
	struct net_address address;

	nodes_new(NET_UDPU, false);
	introduce(0);
	introduce(1);
	send_from_1((struct links_frame) { .to_count = 3, .links = 3 });
	ck_assert_str_eq(arrived(), "11 11 11");
	node_close(1, 0);
	ck_assert(links_peer_address_on(node[1].links, 1, 2, &address));
	ck_assert(net_address_equal(&address, net_local(links_net(node[2].links, 1))));
	node_close(1, 1);
	links_ignore(node[1].links, &others[1], 1);
	send_from_1((struct links_frame) { .to_count = 3, .links = 3 });
	ck_assert_str_eq(arrived(), "00 00 00");
	ck_assert_uint_eq(links_stats(node[1].links)->tx_datagrams, 6);
	node_open(1, 1);
	send_from_1((struct links_frame) { .to_count = 3, .links = 3 });
	ck_assert_str_eq(arrived(), "01 00 01");

	/* A link keeps its address until it can have the new one. */
	address = *net_local(links_net(node[1].links, 1));
	node[1].config[1].local = *net_local(links_net(node[2].links, 1));
	ck_assert_int_eq(links_set(node[1].links, 1, &node[1].config[1]), -EADDRINUSE);
	ck_assert(net_address_equal(&address, net_local(links_net(node[1].links, 1))));
	node_close(2, 1);
	node_open(1, 1);
	ck_assert(net_address_equal(&node[1].config[1].local,
	    net_local(links_net(node[1].links, 1))));
	nodes_free();
}
END_TEST

/* Node 1 reaches node 2 only over link 0, and hears it only over link 1.  With multicast they know
 * no address of each other. */
START_TEST(session_is_proven_over_crossed_links)
{
	nodes_new(_i == 0 ? NET_UDPU : NET_UDP, true);
	if (_i == 0) {
		introduce(0);
		introduce(1);
	}
	node[1].end[0].deaf = node[2].end[1].deaf = true;
	for (uint32_t i = 2 * LINKS; i < NODES * LINKS; i++)
		node[1 + i / LINKS].end[i % LINKS].deaf = true;
	send_from_1((struct links_frame) { .links = 1 });
	ck_assert_str_eq(arrived(), "00 00 00");	/* it only begins the handshake */
	send_from_1((struct links_frame) { .links = 1 });
	ck_assert_str_eq(arrived(), "10 00 00");
	/* Copies of the handshake are no replays. */
	node[3].end[0].deaf = node[3].end[1].deaf = false;
	send_from_1((struct links_frame) { .links = 1 });
	(void) arrived();
	ck_assert_uint_gt(links_stats(node[3].links)->rx_dropped[CRYPTO_AGAIN], 0);
	ck_assert_uint_eq(links_stats(node[3].links)->rx_dropped[CRYPTO_REPLAYED], 0);
	nodes_free();
}
END_TEST

/* Returns the system calls that node 1 needs on that link for 20 frames. */
static uint64_t
calls_for(uint32_t link, struct links_frame frame)
{
	uint64_t before = stats_of(1, link)->tx_calls;

	for (int i = 0; i < 20; i++)
		send_from_1(frame);
	return stats_of(1, link)->tx_calls - before;
}

/* ARP gets no answer on link 0, so frames fill its socket.  A flush that waits tries again, and
 * so makes more than one call. */
START_TEST(dead_link_makes_no_flush_wait)
{
	const struct net_peer absent = { 2, test_address("10.99.0.2", 5405) };
	const struct links_frame data = { .to_count = 1, .links = 3 };
	const struct links_frame control = { .to_count = 1, .links = 3, .control = true };
	const struct links_frame again = { .to_count = 1, .links = 3, .again = true };

	if (!test_network_new()) {
		test_skip("links", SKIP_NO_NAMESPACE);
		return;
	}
	nodes_new(NET_UDPU, false);
	node[1].config[0].local = test_address("10.99.0.1", 0);
	node[1].config[0].sndbuf_bytes = 4096;
	node_open(1, 0);
	introduce(1);
	ck_assert_int_eq(links_peer_set(node[1].links, 0, &absent), 0);
	links_priority_set(node[1].links, 1, 1);
	ck_assert_uint_eq(calls_for(0, data), 20);
	ck_assert_uint_gt(stats_of(1, 0)->tx_dropped, 0);
	links_priority_set(node[1].links, 1, 0);
	ck_assert_uint_eq(calls_for(0, control), 20);
	/* It is waited for while it carries the data, and no longer. */
	ck_assert_uint_ge(calls_for(0, data), 40);
	ck_assert_uint_eq(calls_for(0, control), 20);
	ck_assert_uint_eq(calls_for(0, again), 20);
	ck_assert_str_eq(arrived(), "0100 00 00");
	ck_assert_uint_eq(net_peer_counts(links_net(node[1].links, 0), 2).of[FRAME_DATA].tx_errors,
	    stats_of(1, 0)->tx_dropped);
	nodes_free();
}
END_TEST

START_TEST(packets_are_marked)
{
	const char *ip = _i == 0 ? "127.0.0.1" : "::1";
	struct net_peer peer = { .node_id = 2 };
	int fd;

	if (_i == 1 && !test_have_ipv6()) {
		test_skip("links", SKIP_NO_IPV6);
		return;
	}
	peer.address = test_address(ip, 0);
	fd = test_dscp_socket(&peer.address);
	nodes_new(NET_UDPU, false);
	node_close(1, 0);
	ck_assert_int_eq(links_peer_set(node[1].links, 0, &peer), 0);
	node[1].config[0].local = test_address(ip, 0);
	for (int dscp = 46; dscp >= 0; dscp -= 23) {
		node[1].config[0].dscp = (uint8_t) dscp;
		node_open(1, 0);
		send_from_1((struct links_frame) { .to_count = 1, .links = 1 });
		ck_assert_int_eq(test_dscp_next(fd), dscp);
	}
	(void) close(fd);
	nodes_free();
}
END_TEST

void
test_net_links_add(Suite *suite)
{
	TCase *tcase = tcase_create("links");

	tcase_set_timeout(tcase, 30);
	tcase_add_loop_test(tcase, frames_take_their_links, 0, 2);
	tcase_add_test(tcase, group_gets_only_frames_for_all);
	tcase_add_test(tcase, closed_port_names_its_link);
	tcase_add_test(tcase, links_close_and_open);
	tcase_add_loop_test(tcase, session_is_proven_over_crossed_links, 0, 2);
	tcase_add_test(tcase, dead_link_makes_no_flush_wait);
	tcase_add_loop_test(tcase, packets_are_marked, 0, 2);
	suite_add_tcase(suite, tcase);
}

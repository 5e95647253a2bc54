/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests what the kernel reports about peers, and sending when the kernel's buffer is full.
 */
#include <corosync/util/units.h>

#include "test/unit/exec/net/test_net.h"

#include <errno.h>
#include <netinet/ip.h>
#include <netinet/ip_icmp.h>
#include <netinet/udp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "exec/net/net_internal.h"

/* One of three peers has closed its port.  The kernel reports exactly this peer, and all frames for
 * the other peers arrive.  After the peer has started again, it receives frames as before. */
static void
check_closed_port(const char *ip)
{
	struct test_options options = test_options(ip);
	struct test_node *a = test_node_new(1, &options), *b = test_node_new(2, &options);
	struct test_node *c = test_node_new(3, &options), *d = test_node_new(4, &options);
	const uint32_t all[] = { 2, 3, 4 };
	uint8_t *frame = test_frame(1, 600);

	test_introduce(a, b);
	test_introduce(a, c);
	test_introduce(a, d);
	options.local = c->address;
	c = test_node_free(c);
	for (int n = 0; n < 50; n++) {
		net_send(a->net, all, 3, frame, 600);
		test_flush(a);		/* each send gets the error of the one before */
	}
	test_drain(a, 1, 100);
	ck_assert_uint_ge(a->refused_count, 1);
	ck_assert_uint_eq(a->refused_id, 3);
	ck_assert_uint_ge(net_stats(a->net)->refused, a->refused_count);
	test_drain(b, 50, 500);
	test_drain(d, 50, 500);
	ck_assert_uint_eq(b->count, 50);
	ck_assert_uint_eq(d->count, 50);
	ck_assert_uint_eq(net_stats(a->net)->tx_errors, 0);
	ck_assert_uint_eq(net_stats(a->net)->tx_datagrams, 150);

	a->refused_count = 0;
	c = test_node_new(3, &options);
	test_introduce(a, c);
	net_send(a->net, all, 3, frame, 600);
	test_flush(a);
	test_drain(c, 1, 500);
	test_drain(a, 1, 50);
	ck_assert_uint_eq(c->count, 1);
	ck_assert_uint_eq(a->refused_count, 0);
	free(frame);
	a = test_node_free(a);
	b = test_node_free(b);
	c = test_node_free(c);
	d = test_node_free(d);
}

START_TEST(closed_port_is_reported_ipv4)
{
	check_closed_port("127.0.0.1");
}
END_TEST

START_TEST(closed_port_is_reported_ipv6)
{
	if (!test_have_ipv6()) {
		test_skip("closed_port_is_reported_ipv6", SKIP_NO_IPV6);
		return;
	}
	check_closed_port("::1");
}
END_TEST

/* One datagram causes one report, which wakes a program that polls the descriptor. */
START_TEST(evidence_wakes_a_poller)
{
	struct test_options options = test_options("127.0.0.1");
	struct test_node *a = test_node_new(1, &options), *b = test_node_new(2, &options);
	uint8_t *frame = test_frame(1, 100);
	uint64_t end_ns = test_now_ns() + 20 * SEC_NS;

	test_introduce(a, b);
	b->net = net_free(b->net);
	test_send(a, b, frame, 100);
	net_flush(a->net, nullptr, nullptr);	/* so that only the receive call can report it */
	/* This receives only after poll() has reported an event. */
	while (a->refused_count == 0 && test_now_ns() < end_ns)
		test_drain(a, 1, 10);
	ck_assert_uint_eq(a->refused_count, 1);
	ck_assert_uint_eq(a->refused_id, 2);
	test_drain(a, 1, 30);
	ck_assert_uint_eq(a->refused_count, 1);
	free(frame);
	a = test_node_free(a);
	b = test_node_free(b);
}
END_TEST

/* The network refuses all trains.  Their errors must not fill the receive buffer, so data still
 * arrives. */
START_TEST(many_errors_lose_no_data)
{
	struct test_options options = test_options("127.0.0.1");
	struct test_node *a = test_node_new(1, &options), *b = test_node_new(2, &options);
	struct test_node *c;
	uint8_t *frame = test_frame(1, 1400);

	options.rcvbuf_bytes = 200000;
	c = test_node_new(3, &options);
	test_introduce(c, a);
	test_introduce(c, b);
	b->net = net_free(b->net);
	for (int round = 0; round < 20; round++) {
		for (int n = 0; n < 500; n++)
			test_send(c, b, frame, 1400);
		test_flush(c);
		test_send(a, c, frame, 1400);
		test_flush(a);
		test_drain(c, (size_t) round + 1, 200);
		ck_assert_uint_eq(c->count, (size_t) round + 1);
	}
	ck_assert_uint_ge(c->refused_count, 1);
	ck_assert_uint_eq(c->refused_id, 2);
	ck_assert_uint_eq(net_stats(c->net)->tx_errors, 0);
	free(frame);
	a = test_node_free(a);
	b = test_node_free(b);
	c = test_node_free(c);
}
END_TEST

static uint16_t
checksum(const void *data, size_t len)
{
	const uint8_t *at = data;
	uint32_t sum = 0;

	for (size_t i = 0; i + 1 < len; i += 2)
		sum += (uint32_t) at[i] << 8 | at[i + 1];
	while (sum >> 16 != 0)
		sum = (sum & 0xffff) + (sum >> 16);
	return htons((uint16_t) ~sum);
}

void
test_forge_unreachable(int raw, const struct net_address *from, const struct net_address *to,
    uint8_t code)
{
	struct {
		struct icmphdr icmp;
		struct iphdr ip;
		struct udphdr udp;
	} packet = {
		.icmp = { .type = ICMP_DEST_UNREACH, .code = code },
		.ip = {
			.version = 4, .ihl = 5, .ttl = 64, .protocol = IPPROTO_UDP,
			.tot_len = htons(sizeof(struct iphdr) + sizeof(struct udphdr)),
			.saddr = from->sa.v4.sin_addr.s_addr, .daddr = to->sa.v4.sin_addr.s_addr,
		},
		.udp = {
			.uh_sport = from->sa.v4.sin_port, .uh_dport = to->sa.v4.sin_port,
			.uh_ulen = htons(sizeof(struct udphdr)),
		},
	};

	packet.ip.check = checksum(&packet.ip, sizeof packet.ip);
	packet.icmp.checksum = checksum(&packet, sizeof packet);
	ck_assert_int_eq(sendto(raw, &packet, sizeof packet, 0, &from->sa.any, from->len),
	    sizeof packet);
}

/* Only a closed port means that the daemon is missing.  An unreachable host or network does not. */
START_TEST(other_unreachables_are_no_evidence)
{
	static const uint8_t others[] = { ICMP_NET_UNREACH, ICMP_HOST_UNREACH, ICMP_HOST_ANO };
	struct test_options options = test_options("127.0.0.1");
	struct test_node *a = test_node_new(1, &options), *b = test_node_new(2, &options);
	struct net_address stranger = test_address("127.0.0.1", 9);
	uint8_t *frame = test_frame(1, 100);
	int raw = socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_ICMP);

	if (raw < 0) {
		test_skip("other_unreachables_are_no_evidence", "Raw sockets are not permitted.");
		return;
	}
	test_introduce(a, b);
	for (size_t i = 0; i < sizeof others; i++) {
		test_forge_unreachable(raw, &a->address, &b->address, others[i]);
		test_drain(a, 1, 30);
		ck_assert_uint_eq(a->refused_count, 0);
		/* The pending error must not cost a datagram. */
		test_forge_unreachable(raw, &a->address, &b->address, others[i]);
		test_send(a, b, frame, 100);
		test_flush(a);
		test_drain(b, i + 1, 500);
		ck_assert_uint_eq(b->count, i + 1);
	}
	test_forge_unreachable(raw, &a->address, &stranger, ICMP_PORT_UNREACH);
	test_drain(a, 1, 30);
	ck_assert_uint_eq(a->refused_count, 0);
	ck_assert_uint_eq(net_stats(a->net)->refused, 0);
	test_forge_unreachable(raw, &a->address, &b->address, ICMP_PORT_UNREACH);
	test_drain(a, 1, 30);
	ck_assert_uint_eq(a->refused_count, 1);
	ck_assert_uint_eq(a->refused_id, 2);
	/* No reports come about an ignored peer. */
	net_ignore(a->net, &b->id, 1);
	test_forge_unreachable(raw, &a->address, &b->address, ICMP_PORT_UNREACH);
	test_drain(a, 1, 30);
	ck_assert_uint_eq(a->refused_count, 1);
	(void) close(raw);
	free(frame);
	a = test_node_free(a);
	b = test_node_free(b);
}
END_TEST

/* There is no route from the loopback address to this peer.  The failure is counted, but it is no
 * evidence, and the other peers get their frames. */
START_TEST(frames_without_a_route_are_counted)
{
	struct test_options options = test_options("127.0.0.1");
	struct test_node *a = test_node_new(1, &options), *b = test_node_new(2, &options);
	struct net_peer far_away = { .node_id = 9, .address = test_address("192.0.2.1", 5405) };
	const uint32_t to[] = { 9, 2 };
	uint8_t *frame = test_frame(1, 100);

	test_introduce(a, b);
	ck_assert_int_eq(net_peer_set(a->net, &far_away), 0);
	for (int n = 0; n < 10; n++)
		net_send(a->net, to, 2, frame, 100);
	test_flush(a);
	test_drain(b, 10, 500);
	test_drain(a, 1, 30);
	ck_assert_uint_eq(b->count, 10);
	ck_assert_uint_eq(net_stats(a->net)->tx_errors, 10);
	ck_assert_uint_eq(net_stats(a->net)->tx_datagrams, 10);
	ck_assert_uint_eq(a->refused_count, 0);
	free(frame);
	a = test_node_free(a);
	b = test_node_free(b);
}
END_TEST

/* Returns how often this thread has gone to sleep. */
static long
sleep_count(void)
{
	struct rusage usage;

	ck_assert_int_eq(getrusage(RUSAGE_THREAD, &usage), 0);
	return usage.ru_nvcsw;
}

/* No host answers at this address.  The frames wait for its hardware address, so the buffer of the
 * socket fills. */
START_TEST(full_buffer_is_waited_for)
{
	struct test_options options = test_options("10.99.0.1");
	const struct net_stats *stats;
	struct net_peer silent = { .node_id = 9, .address = test_address("10.99.0.9", 5405) };
	struct test_node *a;
	uint8_t *frame = test_frame(1, 1400);
	uint64_t start_ns;
	long sleeps;

	if (!test_network_new()) {
		test_skip("full_buffer_is_waited_for", SKIP_NO_NAMESPACE);
		free(frame);
		return;
	}
	options.gso = _i == 1;
	options.rcvbuf_bytes = 20000;
	a = test_node_new(1, &options);
	stats = net_stats(a->net);
	ck_assert_int_eq(net_peer_set(a->net, &silent), 0);
	start_ns = test_now_ns();
	sleeps = sleep_count();
	for (int i = 0; i < 1000; i++)
		net_send(a->net, &silent.node_id, 1, frame, 1400);
	test_flush(a);
	/* The sender waits for each flush, not for each frame, and then gives up. */
	ck_assert_int_lt(sleep_count() - sleeps, 100);
	ck_assert_uint_ge(test_now_ns() - start_ns, NET_SEND_WAIT_NS);
	ck_assert_uint_gt(stats->tx_dropped, 0);
	ck_assert_uint_eq(stats->tx_dropped + stats->tx_datagrams, 1000);
	ck_assert_uint_eq(stats->tx_errors, 0);
	free(frame);
	a = test_node_free(a);
}
END_TEST

void
test_net_evidence_add(Suite *suite)
{
	TCase *tcase = tcase_create("evidence");

	tcase_set_timeout(tcase, 30);
	tcase_add_test(tcase, closed_port_is_reported_ipv4);
	tcase_add_test(tcase, closed_port_is_reported_ipv6);
	tcase_add_test(tcase, evidence_wakes_a_poller);
	tcase_add_test(tcase, many_errors_lose_no_data);
	tcase_add_test(tcase, other_unreachables_are_no_evidence);
	tcase_add_test(tcase, frames_without_a_route_are_counted);
	tcase_add_loop_test(tcase, full_buffer_is_waited_for, 0, 2);
	suite_add_tcase(suite, tcase);
}

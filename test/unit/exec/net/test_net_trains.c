/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests segment trains (UDP segmentation offload) on paths that drop or refuse them.
 */
#include "test/unit/exec/net/test_net.h"

#include <linux/filter.h>
#include <netinet/ip_icmp.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "exec/net/net_internal.h"

#define FRAME_BYTES	1200u
#define TOKEN_BYTES	100u

static struct test_node *
node_at(uint32_t id, const char *ip)
{
	struct test_options options = test_options(ip);

	return test_node_new(id, &options);
}

static void
send_many(struct test_node *from, const struct test_node *to, const uint8_t *frame, size_t count)
{
	for (size_t n = 0; n < count; n++)
		test_send(from, to, frame, FRAME_BYTES);
	test_flush(from);
}

START_TEST(a_train_has_63_frames)
{
	struct test_node *a = node_at(1, "127.0.0.1"), *b = node_at(2, "127.0.0.1");
	const struct net_stats *tx = net_stats(a->net);
	uint8_t *frame = test_frame(1, 100);

	test_introduce(a, b);
	for (size_t n = 0; n < 2 * 63; n++)
		test_send(a, b, frame, 100);
	test_flush(a);
	test_drain(b, 2 * 63, 500);
	ck_assert_uint_eq(b->count, 2 * 63);
	if (tx->gso)
		ck_assert_uint_eq(tx->tx_gso_trains, 2);
	free(frame);
	a = test_node_free(a);
	b = test_node_free(b);
}
END_TEST

/* A router reports that the frames for one peer are too long.  The kernel returns this error from
 * the next send, which is a train for another peer.  That peer must still get trains. */
START_TEST(too_long_for_one_peer_only)
{
	struct test_node *a, *b, *c;
	const struct net_stats *tx;
	uint8_t *frame = test_frame(1, FRAME_BYTES);
	int raw;

	if (!test_network_new()) {	/* the kernel remembers the path's MTU for minutes */
		test_skip("too_long_for_one_peer_only", SKIP_NO_NAMESPACE);
		free(frame);
		return;
	}
	raw = socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_ICMP);
	ck_assert_int_ge(raw, 0);
	a = node_at(1, "127.0.0.1");
	b = node_at(2, "127.0.0.2");
	c = node_at(3, "127.0.0.3");
	tx = net_stats(a->net);
	test_introduce(a, b);
	test_introduce(a, c);
	for (size_t n = 1; n <= 10; n++) {
		test_forge_unreachable(raw, &a->address, &b->address, ICMP_FRAG_NEEDED);
		send_many(a, c, frame, 20);
		test_drain(c, 20 * n, 500);
		ck_assert_uint_eq(c->count, 20 * n);
		if (tx->gso)
			ck_assert_uint_eq(tx->tx_gso_trains, n);
	}
	ck_assert_uint_eq(tx->tx_errors, 0);
	(void) close(raw);
	free(frame);
	a = test_node_free(a);
	b = test_node_free(b);
	c = test_node_free(c);
}
END_TEST

/* The kernel refuses trains on sockets without checksums.  After a while a train is tried again. */
START_TEST(trains_are_tried_again)
{
	struct test_node *a = node_at(1, "127.0.0.1"), *b = node_at(2, "127.0.0.1");
	const struct net_stats *tx = net_stats(a->net);
	struct net_peer_slot *slot;
	uint8_t *frame = test_frame(1, FRAME_BYTES);

	test_introduce(a, b);
	slot = &a->net->peers.slot[peers_find(&a->net->peers, b->id)];
	if (!tx->gso) {
		test_skip("trains_are_tried_again", SKIP_NO_GSO);
	} else {
		ck_assert_int_eq(socket_option(a->net->fd[0], SOL_SOCKET, SO_NO_CHECK, 1), 0);
		send_many(a, b, frame, 20);
		ck_assert_int_eq(socket_option(a->net->fd[0], SOL_SOCKET, SO_NO_CHECK, 0), 0);
		send_many(a, b, frame, 20);
		ck_assert_uint_eq(tx->tx_gso_trains, 0);
		ck_assert_uint_gt(slot->plain_until_ns, test_now_ns());
		ck_assert_uint_le(slot->plain_until_ns, test_now_ns() + NET_PLAIN_NS);
		slot->plain_until_ns = test_now_ns();
		send_many(a, b, frame, 20);
		ck_assert_uint_eq(tx->tx_gso_trains, 1);
		test_drain(b, 60, 500);
		ck_assert_uint_eq(b->count, 60);
	}
	free(frame);
	a = test_node_free(a);
	b = test_node_free(b);
}
END_TEST

/* The receiving host drops all datagrams that are longer than a frame, and so whole trains. */
static void
drop_trains(const struct test_node *node)
{
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_LEN, 0),
		BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, FRAME_BYTES + 100, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, 0),
		BPF_STMT(BPF_RET | BPF_K, UINT32_MAX),
	};
	struct sock_fprog program = { .len = 4, .filter = code };

	ck_assert_int_eq(setsockopt(node->net->fd[0], SOL_SOCKET, SO_ATTACH_FILTER, &program,
	    sizeof program), 0);
}

/* The token after the frames is not lost together with them, and repeated frames arrive. */
START_TEST(filter_that_drops_trains)
{
	struct test_node *a = node_at(1, "127.0.0.1"), *b = node_at(2, "127.0.0.1");
	uint8_t *frame = test_frame(1, FRAME_BYTES), *token = test_frame(2, TOKEN_BYTES);

	test_introduce(a, b);
	drop_trains(b);
	for (size_t n = 0; n < 20; n++)
		test_send(a, b, frame, FRAME_BYTES);
	test_send(a, b, token, TOKEN_BYTES);
	test_flush(a);
	if (net_stats(a->net)->tx_gso_trains == 0 || !net_stats(b->net)->gro) {
		test_skip("filter_that_drops_trains", SKIP_NO_GSO);
	} else {
		test_drain(b, 1, 500);
		ck_assert_uint_eq(b->count, 1);
		ck_assert_uint_eq(b->len[0], TOKEN_BYTES);
		for (size_t n = 0; n < 20; n++)
			net_send_again(a->net, &b->id, 1, frame, FRAME_BYTES);
		test_send(a, b, token, TOKEN_BYTES);
		test_flush(a);
		test_drain(b, 22, 500);
		ck_assert_uint_eq(b->count, 22);
		ck_assert_uint_eq(b->len[21], TOKEN_BYTES);
	}
	free(frame);
	free(token);
	a = test_node_free(a);
	b = test_node_free(b);
}
END_TEST

/* The firewall of the sending host drops trains and reports an error, so the frames are sent one by
 * one at once. */
START_TEST(firewall_that_drops_trains)
{
	struct test_node *a, *b;
	const struct net_stats *tx;
	uint8_t *frame = test_frame(1, FRAME_BYTES);

	if (!test_network_new() || system("nft add table ip t && nft add chain ip t c"
	    " '{ type filter hook output priority 0; }' &&"
	    " nft add rule ip t c meta length gt 1500 drop") != 0) {
		test_skip("firewall_that_drops_trains", "nft is missing or not permitted.");
		free(frame);
		return;
	}
	a = node_at(1, "127.0.0.1");
	b = node_at(2, "127.0.0.1");
	tx = net_stats(a->net);
	test_introduce(a, b);
	for (size_t n = 1; n <= 3; n++) {
		send_many(a, b, frame, 20);
		test_drain(b, 20 * n, 500);
		ck_assert_uint_eq(b->count, 20 * n);
	}
	ck_assert_uint_eq(tx->tx_errors, 0);
	ck_assert_uint_eq(tx->tx_gso_trains, 0);
	free(frame);
	a = test_node_free(a);
	b = test_node_free(b);
}
END_TEST

void
test_net_trains_add(Suite *suite)
{
	TCase *tcase = tcase_create("trains");

	tcase_set_timeout(tcase, 30);
	tcase_add_test(tcase, a_train_has_63_frames);
	tcase_add_test(tcase, too_long_for_one_peer_only);
	tcase_add_test(tcase, trains_are_tried_again);
	tcase_add_test(tcase, filter_that_drops_trains);
	tcase_add_test(tcase, firewall_that_drops_trains);
	suite_add_tcase(suite, tcase);
}

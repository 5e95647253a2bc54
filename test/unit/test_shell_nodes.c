/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests that the ring and the network use the same nodes after each change of the node list.  The
 * network is the loopback interface, and no other node runs.
 */
#include <arpa/inet.h>
#include <check.h>
#include <errno.h>
#include <stdlib.h>

#include "exec/ring/shell_internal.h"

#define SEC_NS	UINT64_C(1000000000)

static struct shell shell;
static uint64_t clock_ns;

uint64_t
shell_now_ns(void)
{
	return clock_ns;
}

static struct net_peer
peer_of(uint32_t node_id)
{
	struct net_peer peer = { .node_id = node_id, .address.len = sizeof(struct sockaddr_in) };

	peer.address.sa.v4.sin_family = AF_INET;
	peer.address.sa.v4.sin_addr.s_addr = htonl(0x7f000000u + node_id);
	peer.address.sa.v4.sin_port = htons(5405);
	return peer;
}

static void
outputs_take(void)
{
	struct totem_output output;

	while (totem_output(shell.totem, &output))
		if (output.kind == TOTEM_RESERVE)
			totem_reserved(shell.totem, clock_ns, output.ring_seq);
}

/* This node runs alone for so long. */
static void
run_for(uint64_t span_ns)
{
	uint64_t end_ns = clock_ns + span_ns;

	while (clock_ns < end_ns) {
		outputs_take();
		clock_ns = totem_deadline(shell.totem);
		totem_expire(shell.totem, clock_ns);
		outputs_take();
	}
}

static void
begin(bool learns)
{
	shell = (struct shell) { .config = {
	    .net = { .kind = NET_UDPU, .local = peer_of(1).address, .frame_bytes_max = 1500,
	        .rcvbuf_bytes = 65536, .sndbuf_bytes = 65536 },
	    .totem = { .node_id = 1, .incarnation = 1, .frame_bytes_max = 1400,
	        .learn_peers = learns },
	} };
	shell.config.net.local.sa.v4.sin_port = 0;
	clock_ns = SEC_NS;
	ck_assert_int_eq(net_new(&shell.config.net, &shell.net), 0);
	ck_assert_int_eq(totem_new(&shell.config.totem, &shell.totem), 0);
	totem_start(shell.totem, clock_ns);
	run_for(SEC_NS);
	ck_assert_int_eq(totem_state(shell.totem), TOTEM_OPERATIONAL);
}

static void
end(void)
{
	shell.totem = totem_free(shell.totem);
	shell.net = net_free(shell.net);
}

/* Each list has two nodes, and one of them is always a new one. */
START_TEST(thousand_nodes_in_turn)
{
	const struct totem_timing timing = totem_timing_default(3);
	uint32_t ids[NET_PEERS_MAX];

	begin(false);
	for (uint32_t id = 1000; id < 2000; id++) {
		const struct net_peer peers[] = { peer_of(2), peer_of(id) };

		ck_assert_int_eq(shell_nodes_change(&shell, &timing, peers, 2), 0);
		run_for(SEC_NS / 1000);
		ck_assert(shell.sweeps);
		shell_nodes_sweep(&shell);
		ck_assert(!shell.sweeps);
		ck_assert_uint_eq(net_peer_ids(shell.net, ids), 2);
		ck_assert(totem_knows(shell.totem, id));
		ck_assert(!totem_knows(shell.totem, id - 1));
		ck_assert_uint_eq(shell.listed_count, 2);
	}
	end();
}
END_TEST

/* Without a node list the addresses are learned.  Those of nodes that the ring has forgotten make
 * room. */
START_TEST(learned_addresses_make_room)
{
	struct net_address address;

	begin(true);
	for (uint32_t id = 1000; id < 2000; id++) {
		const struct net_peer peer = peer_of(id);

		ck_assert_int_eq(shell_peer_set(&shell, &peer), 0);
		ck_assert(net_peer_address(shell.net, id, &address));
	}
	end();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("shell_nodes");
	TCase *tc = tcase_create("change");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tc, 60);
	tcase_add_test(tc, thousand_nodes_in_turn);
	tcase_add_test(tc, learned_addresses_make_room);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests that the ring and the network use the same nodes after each change of the node list, and
 * that links follow their configuration.  The network is the loopback interface, and no other node
 * runs.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/util/units.h>

#include "exec/observer/internal.h"
#include "exec/ring/shell_internal.h"
#include "test/support/libcheck.h"

static struct shell shell;
static struct observer observer;
static uint64_t clock_ns;
static char log_text[1024];	/* the last line */

uint64_t
shell_now_ns(void)
{
	return clock_ns;
}

int
shell_poll(struct shell_socket *socket, int fd)
{
	return qb_loop_poll_add(shell.config.loop, QB_LOOP_HIGH, fd, POLLIN, socket, nullptr);
}

int
shell_poll_standby(struct shell *of, int fd)
{
	return shell_poll(&of->socket[0], fd);
}

void
shell_links_soon(struct shell *of)
{
	of->links_due_ns = 0;
}

static void
on_log(void *, const char *, int, const char *text)
{
	(void) snprintf(log_text, sizeof log_text, "%s", text);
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

static struct observer_link
link_describe(const void *, uint32_t link)
{
	return (struct observer_link) { .net = &shell.config.link[link].net };
}

static void
begin(bool learns)
{
	shell = (struct shell) { .config = {
	    .loop = qb_loop_create(), .log = on_log, .link[0].net.local = peer_of(1).address,
	    .totem = { .node_id = 1, .incarnation = 1, .frame_bytes_max = 1400,
	        .learn_peers = learns },
	} };
	shell.config.link[0].net.local.sa.v4.sin_port = 0;
	clock_ns = SEC_NS;
	ck_assert_int_eq(links_new(&shell.links), 0);
	observer = (struct observer) { .config = { .ring = &shell.config.totem,
	    .links = shell.links, .link = link_describe, .log = on_log } };
	shell.observer = &observer;
	ck_assert_int_eq(shell_links_open(&shell), 0);
	ck_assert_int_eq(totem_new(&shell.config.totem, &shell.totem), 0);
	totem_start(shell.totem, clock_ns);
	run_for(SEC_NS);
	ck_assert_int_eq(totem_state(shell.totem), TOTEM_OPERATIONAL);
}

static void
end(void)
{
	shell.totem = totem_free(shell.totem);
	shell_links_close(&shell);
	shell_nodes_end(&shell);
	qb_loop_destroy(shell.config.loop);
}

static size_t
paths_list(const void *, uint32_t node_id, uint32_t link, struct net_path ret[NET_PATHS_MAX])
{
	ret[0] = (struct net_path) { *net_local(links_net(shell.links, 0)),
	    peer_of(node_id).address };
	return link == 0;
}

/* The nodes have addresses only on link 0. */
static int
change(const struct totem_timing *timing, const struct shell_node *nodes, size_t count)
{
	struct shell_plan plan = { .node_count = count, .paths = paths_list };

	memcpy(plan.node, nodes, count * sizeof nodes[0]);
	for (uint32_t link = 0; links_net(shell.links, link) != nullptr; link++)
		plan.local[link][0] = *net_local(links_net(shell.links, link));
	return shell_nodes_change(&shell, timing, &plan);
}

/* Each list has two nodes, and one of them is always a new one. */
START_TEST(thousand_nodes_in_turn)
{
	const struct totem_timing timing = totem_timing_default(3);
	uint32_t ids[NET_PEERS_MAX];

	begin(false);
	for (uint32_t id = 1000; id < 2000; id++) {
		const struct shell_node peers[] = { { 2, 1, 0 }, { id, 1, 0 } };

		ck_assert_int_eq(change(&timing, peers, 2), 0);
		run_for(SEC_NS / 1000);
		ck_assert(shell.sweeps);
		shell_nodes_sweep(&shell);
		ck_assert(!shell.sweeps);
		ck_assert_uint_eq(links_peer_ids(shell.links, ids), 2);
		ck_assert(totem_peer(shell.totem, id).is_known);
		ck_assert(!totem_peer(shell.totem, id - 1).is_known);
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
		const struct net_path path = { .remote = peer_of(id).address };

		ck_assert_int_eq(shell_nodes_route(&shell, id, 0, path), 0);
		ck_assert(links_peer_address_on(shell.links, 0, id, &address));
	}
	end();
}
END_TEST

/* Node 2 sends from the address of node `as`.  Returns the line that this causes. */
static const char *
heard_from(uint32_t link, uint32_t as)
{
	const struct net_peer peer = peer_of(as);

	log_text[0] = '\0';
	shell.source = (struct observer_source) { &peer.address, link };
	shell_follow_heard(&shell, 2, clock_ns);
	shell.source.address = nullptr;
	return log_text;
}

/* The list has an address for node 2 on link 0, a name on link 1, and nothing on link 2. */
START_TEST(lists_are_compared_for_each_link)
{
	const struct totem_timing timing = totem_timing_default(2);
	struct shell_node node = { 2, 3, 0 };
	const struct net_peer learned = peer_of(12);
	struct net_address address;

	begin(false);
	shell_link_set(&shell, 1, &shell.config.link[0]);
	shell_link_set(&shell, 2, &shell.config.link[0]);
	shell_links_apply(&shell);
	ck_assert_int_eq(change(&timing, &node, 1), 0);
	ck_assert_str_eq(heard_from(1, 12), "");
	ck_assert_int_eq(change(&timing, &node, 1), 0);
	ck_assert(links_peer_address_on(shell.links, 1, 2, &address));
	ck_assert(net_address_equal(&address, &learned.address));
	ck_assert_ptr_eq(strstr(heard_from(2, 22), "Node 2 sends on link 2 from 127.0.0.22, but "
	    "this node's list has no ring2_addr for it."), log_text);
	ck_assert_str_eq(heard_from(2, 23), "");
	ck_assert_ptr_nonnull(strstr(heard_from(0, 9), "from 127.0.0.9 port 5405, but the node "
	    "list has it at 127.0.0.2 port 5405"));

	/* Frames on a link that was just removed are no mistake. */
	node.links = 1;
	ck_assert_int_eq(change(&timing, &node, 1), 0);
	ck_assert_str_eq(heard_from(1, 12), "");
	ck_assert(!links_peer_address_on(shell.links, 1, 2, &address));
	end();
}
END_TEST

/* Lets the end of a turn come, and returns the line that this causes. */
static const char *
applied(void)
{
	log_text[0] = '\0';
	ck_assert_uint_le(shell.links_due_ns, clock_ns);
	shell_links_apply(&shell);
	run_for(SEC_NS);
	return log_text;
}

START_TEST(link_opens_when_its_port_is_free)
{
	struct shell_link link = { .net.local = peer_of(1).address }, closed = { .mtu = 0 };
	struct net_address *local = &link.net.local;
	int fd = socket(AF_INET, SOCK_DGRAM, 0);

	local->sa.v4.sin_port = 0;
	ck_assert_int_eq(bind(fd, &local->sa.any, local->len), 0);
	ck_assert_int_eq(getsockname(fd, &local->sa.any, &local->len), 0);
	begin(false);
	shell_link_set(&shell, 0, &closed);
	ck_assert_ptr_nonnull(links_net(shell.links, 0));
	ck_assert_str_eq(applied(), "Link 0 is closed.");
	shell_link_set(&shell, 5, &link);
	ck_assert_ptr_eq(strstr(applied(), "Link 5 cannot use the address 127.0.0.1"), log_text);
	ck_assert_str_eq(applied(), "");
	(void) close(fd);
	ck_assert_ptr_eq(strstr(applied(), "Link 5 is open at 127.0.0.1, port "), log_text);
	ck_assert_ptr_nonnull(links_net(shell.links, 5));
	ck_assert_uint_eq(shell.links_due_ns, UINT64_MAX);
	ck_assert_int_eq(totem_state(shell.totem), TOTEM_OPERATIONAL);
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
	tcase_add_test(tc, lists_are_compared_for_each_link);
	tcase_add_test(tc, link_opens_when_its_port_is_free);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Functions that the tests of exec/net share: nodes on the loopback interface, and frames whose
 * content follows from their number.
 */
#ifndef TEST_NET_H
#define TEST_NET_H
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <stdint.h>

#include "exec/net/net.h"
#include "test/support/libcheck.h"
#include "test/support/skip.h"

#define SKIP_NO_GSO	"The kernel has no segmentation offload for UDP."
#define SKIP_NO_IPV6	"The loopback interface lacks one address family."

#define NODE_FRAMES_MAX	8192u

struct test_node {
	struct net *net;
	struct net_address address;
	uint32_t id;
	/* The received frames, in order. */
	size_t count;
	uint32_t len[NODE_FRAMES_MAX];
	uint64_t hash[NODE_FRAMES_MAX];
	struct net_address source[NODE_FRAMES_MAX];
	size_t refused_count;
	uint32_t refused_id;			/* the node of the last report */
	size_t no_route_count;			/* notices of the transport iba */
	char no_route[64];			/* the last one */
	const uint8_t *reply;			/* if set, the answer to each datagram */
	size_t reply_len;
};

struct test_options {
	enum net_kind kind;
	bool gso, gro, broadcast;
	uint32_t rcvbuf_bytes, fragment_bytes_max;
	struct net_address local, group;
	const struct verbs_module *verbs;	/* transport iba */
	struct net_address verbs_group;
	uint8_t dscp, service_level;
};

struct net_address test_address(const char *ip, uint16_t port);
uint16_t test_port(const struct net_address *address);
bool test_have_ipv6(void);
/* Moves the process to a new network namespace with 10.99.0.1/24 and fd99::1/64 on a virtual cable.
 * Returns false if that is not permitted, or if the tests do not run in processes of their own. */
bool test_network_new(void);

struct test_options test_options(const char *ip);
/* Returns NULL and sets `*ret_error` if net_new() fails. */
struct test_node *test_node_try(uint32_t id, const struct test_options *options, int *ret_error);
struct test_node *test_node_new(uint32_t id, const struct test_options *options);
struct test_node *test_node_free(struct test_node *node);
void test_introduce(struct test_node *a, struct test_node *b);

/* Makes a frame whose content depends only on its number and length. */
uint8_t *test_frame(uint64_t number, size_t len);
uint64_t test_hash(const uint8_t *data, size_t len);

void test_send(struct test_node *node, const struct test_node *to, const uint8_t *data, size_t len);
void test_flush(struct test_node *node);
/* Receives until nothing comes for `quiet_ms`, or until `count` frames have come in total. */
void test_drain(struct test_node *node, size_t count, int quiet_ms);
uint64_t test_now_ns(void);
/* Sends the ICMP error `code` as a router would, about a datagram from `from` to `to`.  `raw` is an
 * ICMP socket. */
void test_forge_unreachable(int raw, const struct net_address *from, const struct net_address *to,
    uint8_t code);

void test_net_udpu_add(Suite *suite);
void test_net_udp_add(Suite *suite);
void test_net_evidence_add(Suite *suite);
void test_net_cable_add(Suite *suite);
void test_net_trains_add(Suite *suite);
void test_net_links_add(Suite *suite);
void test_net_iba_add(Suite *suite);
#endif

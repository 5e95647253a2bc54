/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests libcfg with the cfg engine, and the output of corosync-cfgtool.
 */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/cfg.h>
#include "lib/client/client.h"
#include "test/support/cfg_daemon.h"
#include "test/support/libcheck.h"
#include "tools/common/trouble.h"
#include "test/support/skip.h"

static corosync_cfg_handle_t handle;

static void
setup(void)
{
	cfg_daemon_start();
	ck_assert_int_eq(corosync_cfg_initialize(&handle, nullptr), CS_OK);
}

static void
teardown(void)
{
	ck_assert_int_eq(corosync_cfg_finalize(handle), CS_OK);
	cfg_daemon_stop();
}

/* --- libcfg --- */

START_TEST(local_and_status)
{
	struct corosync_cfg_node_status_v1 status;
	char **names, **states;
	unsigned int id = 0, count = 0;

	ck_assert_int_eq(corosync_cfg_local_get(handle, &id), CS_OK);
	ck_assert_uint_eq(id, CFG_DAEMON_LOCAL);
	ck_assert_int_eq(corosync_cfg_ring_status_get(handle, &names, &states, &count), CS_OK);
	ck_assert_uint_eq(count, 1);
	ck_assert_str_eq(names[0], "0 10.0.0.7");
	ck_assert_uint_eq(strlen(states[0]), CFG_DAEMON_NODES);
	ck_assert_int_eq(strncmp(states[0], "333333n31333", 12), 0);
	free(names[0]);
	free(states[0]);
	free(names);
	free(states);
	ck_assert_int_eq(corosync_cfg_node_status_get(handle, 100, CFG_NODE_STATUS_V1, &status),
	    CS_OK);
	ck_assert_uint_eq(status.nodeid, 100);
	ck_assert_uint_eq(status.reachable, 1);
	ck_assert_uint_eq(status.link_status[0].connected, 1);
	ck_assert_uint_eq(status.link_status[0].mtu, 1400);
	ck_assert_str_eq(status.link_status[0].dst_ipaddr, "fd00::64");
	ck_assert_int_eq(corosync_cfg_node_status_get(handle, 9, CFG_NODE_STATUS_V1, &status),
	    CS_OK);
	ck_assert_uint_eq(status.reachable, 0);
	ck_assert_uint_eq(status.link_status[0].connected, 0);
	ck_assert_int_eq(corosync_cfg_node_status_get(handle, 101, CFG_NODE_STATUS_V1, &status),
	    CS_ERR_FAILED_OPERATION);
	ck_assert_int_eq(corosync_cfg_node_status_get(handle, 9,
	    (corosync_cfg_node_status_version_t) 2, &status), CS_ERR_NOT_SUPPORTED);
}
END_TEST

START_TEST(addresses)
{
	corosync_cfg_node_address_t address[2];
	const struct sockaddr *sa = (const struct sockaddr *) (const void *) address[0].address;
	struct sockaddr_in6 v6;
	struct sockaddr_in v4;
	int count = 0;

	ck_assert_int_eq(corosync_cfg_get_node_addrs(handle, 0, 2, &count, address), CS_OK);
	ck_assert_int_eq(count, 1);
	ck_assert_int_eq(address[0].address_length, (int) sizeof(struct sockaddr_in));
	ck_assert_int_eq(sa->sa_family, AF_INET);
	memcpy(&v4, address[0].address, sizeof v4);
	ck_assert_uint_eq(v4.sin_port, 0);
	ck_assert_int_eq(corosync_cfg_get_node_addrs(handle, 100, 2, &count, address), CS_OK);
	ck_assert_int_eq(address[0].address_length, (int) sizeof(struct sockaddr_in6));
	ck_assert_int_eq(sa->sa_family, AF_INET6);
	memcpy(&v6, address[0].address, sizeof v6);
	ck_assert_uint_eq(v6.sin6_port, 0);
	ck_assert_int_eq(corosync_cfg_get_node_addrs(handle, 4711, 2, &count, address),
	    CS_ERR_NOT_EXIST);
}
END_TEST

START_TEST(all_nodes_and_ignoring)
{
	static corosync_cfg_node_t nodes[128];
	char transport[CFG_TRANSPORT_LEN];
	unsigned int ids[130] = { 3, 99 };
	size_t count = 0;

	ck_assert_int_eq(corosync_cfg_nodes_get(handle, transport, 128, &count, nodes), CS_OK);
	ck_assert_uint_eq(count, CFG_DAEMON_NODES);
	ck_assert_str_eq(transport, "udpu");
	for (unsigned int i = 0; i < CFG_DAEMON_NODES; i++)
		ck_assert_uint_eq(nodes[i].nodeid, i + 1);
	ck_assert_int_eq(corosync_cfg_ignore(handle, ids, 2), CS_OK);
	ck_assert_int_eq(corosync_cfg_nodes_get(handle, nullptr, 3, &count, nodes), CS_OK);
	ck_assert_uint_eq(count, CFG_DAEMON_NODES);
	ck_assert_uint_eq(nodes[2].ignored, 1);
	ids[1] = CFG_DAEMON_LOCAL;
	ck_assert_int_eq(corosync_cfg_ignore(handle, ids, 2), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_cfg_ignore(handle, ids, 130), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_cfg_ignore(handle, nullptr, 1), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_cfg_nodes_get(handle, nullptr, 128, &count, nodes), CS_OK);
	ck_assert_uint_eq(nodes[2].ignored, 1);
	ck_assert_uint_eq(nodes[98].ignored, 1);
	ck_assert_int_eq(corosync_cfg_ignore(handle, nullptr, 0), CS_OK);
	ck_assert_int_eq(corosync_cfg_nodes_get(handle, nullptr, 128, &count, nodes), CS_OK);
	ck_assert_uint_eq(nodes[2].ignored, 0);
}
END_TEST

static void
setup_with_links(void)
{
	teardown();
	cfg_daemon_has_links = true;
	setup();
}

/* These are more links than one reply holds. */
START_TEST(all_links)
{
	static corosync_cfg_link_t links[128 * CFG_MAX_LINKS];
	size_t count = 0;

	setup_with_links();
	ck_assert_int_eq(corosync_cfg_links_get(handle, 1, &count, links), CS_OK);
	ck_assert_uint_eq(count, 7 * CFG_DAEMON_NODES);
	ck_assert_uint_eq(links[1].nodeid, 0);
	ck_assert_int_eq(corosync_cfg_links_get(handle, count, &count, links), CS_OK);
	for (unsigned int i = 0; i < count; i++) {
		ck_assert_uint_eq(links[i].nodeid, i / 7 + 1);
		ck_assert_uint_eq(links[i].link, i % 7 == 0 ? 0 : i % 7 + 1);
	}
	ck_assert(links[0].connected && links[0].in_use);
	ck_assert(!links[1].connected && !links[1].tx_connected && links[1].rx_connected);
	ck_assert_uint_eq(links[2 * 7 + 1].loss_permille, 105);
	ck_assert_int_eq(corosync_cfg_links_get(handle, 1, &count, nullptr), CS_ERR_INVALID_PARAM);
}
END_TEST

START_TEST(links_in_the_calls_of_other_generations)
{
	struct corosync_cfg_node_status_v1 status;
	corosync_cfg_node_address_t address[CFG_MAX_LINKS];
	char **names, **states;
	unsigned int rings = 0;
	int count = 0;

	setup_with_links();
	ck_assert_int_eq(corosync_cfg_node_status_get(handle, 1, CFG_NODE_STATUS_V1, &status),
	    CS_OK);
	ck_assert(!status.link_status[1].enabled && status.link_status[2].enabled);
	ck_assert(!status.link_status[2].connected && status.link_status[7].connected);
	ck_assert_uint_eq(status.link_status[7].mtu, 1393);
	ck_assert_str_eq(status.link_status[7].src_ipaddr, "10.7.0.7");
	ck_assert_str_eq(status.link_status[7].dst_ipaddr, "10.7.0.1");
	ck_assert_int_eq(corosync_cfg_get_node_addrs(handle, 4, 8, &count, address), CS_OK);
	ck_assert_int_eq(count, 6);
	ck_assert_int_eq(corosync_cfg_get_node_addrs(handle, 4, 2, &count, address), CS_OK);
	ck_assert_int_eq(count, 2);
	ck_assert_int_eq(corosync_cfg_ring_status_get(handle, &names, &states, &rings), CS_OK);
	ck_assert_uint_eq(rings, 7);
	ck_assert_str_eq(names[1], "2 10.2.0.7");
	ck_assert_int_eq(strncmp(states[1], "113d33n31313", 12), 0);
	for (unsigned int i = 0; i < rings; i++) {
		free(names[i]);
		free(states[i]);
	}
	free(names);
	free(states);
}
END_TEST

START_TEST(local_node_is_unknown)
{
	struct corosync_cfg_node_status_v1 status;
	corosync_cfg_node_address_t address;
	unsigned int id;
	int count;

	teardown();
	cfg_daemon_waits = true;
	setup();
	ck_assert_int_eq(corosync_cfg_local_get(handle, &id), CS_ERR_TRY_AGAIN);
	/* The other nodes have the id 0, too. */
	ck_assert_int_eq(corosync_cfg_node_status_get(handle, 0, CFG_NODE_STATUS_V1, &status),
	    CS_ERR_FAILED_OPERATION);
	ck_assert_int_eq(corosync_cfg_get_node_addrs(handle, 0, 1, &count, &address),
	    CS_ERR_NOT_EXIST);
}
END_TEST

/* A member of this ring does not run the cfg engine. */
START_TEST(reload_needs_all_members)
{
	ck_assert_int_eq(corosync_cfg_reload_config(handle), CS_ERR_NOT_SUPPORTED);
	ck_assert_int_eq(corosync_cfg_reload_config(handle + 1), CS_ERR_BAD_HANDLE);
}
END_TEST

/* Root and the user of the daemon may reopen log files.  Another user may connect and read. */
START_TEST(rights_to_reopen_log_files)
{
	corosync_cfg_handle_t other;

	ck_assert_int_eq(corosync_cfg_reopen_log_files(handle), CS_OK);
	ck_assert_int_eq(corosync_cfg_reopen_log_files(handle + 1), CS_ERR_BAD_HANDLE);
	if (!test_is_root("rights_to_reopen_log_files"))
		return;
	ck_assert_int_eq(seteuid(65534), 0);
	ck_assert_int_eq(corosync_cfg_initialize(&other, nullptr), CS_OK);
	ck_assert_int_eq(corosync_cfg_reopen_log_files(other), CS_ERR_ACCESS);
	ck_assert_int_eq(corosync_cfg_finalize(other), CS_OK);
	ck_assert_int_eq(seteuid(0), 0);
}
END_TEST

START_TEST(bad_arguments)
{
	corosync_cfg_handle_t second;
	unsigned int id;
	int32_t fd;

	ck_assert_int_eq(corosync_cfg_initialize(nullptr, nullptr), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_cfg_local_get(handle, nullptr), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_cfg_local_get(0, &id), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(corosync_cfg_node_status_get(handle, 1, CFG_NODE_STATUS_V1, nullptr),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_cfg_dispatch(handle, (cs_dispatch_flags_t) 9),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_cfg_dispatch(handle, CS_DISPATCH_ALL), CS_OK);
	ck_assert_int_eq(corosync_cfg_dispatch(handle, CS_DISPATCH_ONE_NONBLOCKING),
	    CS_ERR_TRY_AGAIN);
	ck_assert_int_eq(corosync_cfg_fd_get(handle, &fd), CS_OK);
	ck_assert_int_eq(corosync_cfg_initialize(&second, nullptr), CS_OK);
	ck_assert_int_eq(corosync_cfg_finalize(second), CS_OK);
	ck_assert_int_eq(corosync_cfg_finalize(second), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(corosync_cfg_local_get(second, &id), CS_ERR_BAD_HANDLE);
}
END_TEST

/* The engine replies to requests of any length and content. */
START_TEST(engine_answers_every_request)
{
	uint8_t bytes[1024], reply[65536];
	struct iovec iov = { .iov_base = bytes };
	struct client *client;
	size_t len;

	memset(bytes, 0xff, sizeof bytes);
	ck_assert_int_eq(client_open("cfg", false, &client), CS_OK);
	for (uint32_t function = 0; function < 16; function++) {
		for (iov.iov_len = 0; iov.iov_len < 600; iov.iov_len += 4) {
			len = 0;
			if (client_call(client, function, &iov, 1, reply, sizeof reply, &len) !=
			    CS_OK || len < 4)
				ck_abort_msg("function %u, %zu bytes", function, iov.iov_len);
		}
	}
	client = client_close(client);
}
END_TEST

START_TEST(errors_as_text_and_from_errno)
{
	ck_assert_str_eq(cs_strerror(CS_OK), "success");
	ck_assert_str_eq(cs_strerror(CS_ERR_TRY_AGAIN), "CS_ERR_TRY_AGAIN");
	ck_assert_str_eq(cs_strerror(CS_ERR_SECURITY), "CS_ERR_SECURITY");
	ck_assert_str_eq(cs_strerror((cs_error_t) 29), "unknown error");
	ck_assert_int_eq(qb_to_cs_error(5), CS_OK);
	ck_assert_int_eq(qb_to_cs_error(-EAGAIN), CS_ERR_TRY_AGAIN);
	ck_assert_int_eq(qb_to_cs_error(-ETIME), CS_ERR_TIMEOUT);
	ck_assert_int_eq(qb_to_cs_error(-EPIPE), CS_ERR_LIBRARY);
	ck_assert_int_eq(qb_to_cs_error(INT32_MIN), CS_ERR_LIBRARY);
	ck_assert_int_eq(hdb_error_to_cs(0), CS_OK);
	ck_assert_int_eq(hdb_error_to_cs(-EMFILE), CS_ERR_NO_RESOURCES);
}
END_TEST

/* --- corosync-cfgtool --- */

/* Runs corosync-cfgtool.  `out` gets its standard output and standard error. */
static int
tool(const char *arguments, char *out, size_t size)
{
	char command[256];
	size_t len;
	FILE *file;
	int status;

	(void) snprintf(command, sizeof command, "./corosync-cfgtool %s 2>&1", arguments);
	file = popen(command, "re");
	ck_assert_ptr_nonnull(file);
	len = fread(out, 1, size - 1, file);
	out[len] = '\0';
	status = pclose(file);
	return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

START_TEST(cfgtool_text)
{
	static char out[65536];
	static const char head[] = "Local node ID 7, transport knet\nLINK ID 0 udp\n"
	    "\taddr\t= 10.0.0.7\n";

	ck_assert_int_eq(tool("-s", out, sizeof out), 0);
	ck_assert_int_eq(strncmp(out, head, strlen(head)), 0);
	ck_assert_ptr_nonnull(strstr(out, "\tstatus:\n\t\tnodeid:          1:\tconnected\n"));
	ck_assert_ptr_nonnull(strstr(out, "\t\tnodeid:          7:\tlocalhost\n"));
	ck_assert_ptr_nonnull(strstr(out, "\t\tnodeid:          9:\tdisconnected\n"));
	ck_assert_ptr_nonnull(strstr(out, "\t\tnodeid:         10:\tconnected, not in our ring\n"));
	ck_assert_int_eq(tool("-s -b -i 10.0.0.7", out, sizeof out), 0);
	ck_assert_ptr_nonnull(strstr(out, "\tstatus\t= 333333n31333"));
	ck_assert_int_eq(tool("-n", out, sizeof out), 0);
	ck_assert_ptr_nonnull(strstr(out, "nodeid: 1 reachable\n   LINK: 0 udp "
	    "(10.0.0.7->10.0.0.1) enabled connected mtu: 1400\n\n"));
	ck_assert_ptr_null(strstr(out, "nodeid: 7 "));
	ck_assert_ptr_null(strstr(out, "nodeid: 9 "));
	ck_assert_ptr_null(strstr(out, "nodeid: 10 "));
	ck_assert_int_eq(tool("-a 2", out, sizeof out), 0);
	ck_assert_str_eq(out, "fd00::2\n");
	ck_assert_int_eq(tool("-s --json", out, sizeof out), 0);
	ck_assert_ptr_nonnull(strstr(out, "\"name\": \"n\\\"1\",\n      \"local\": false"));
	/* The name of node 2 is in Latin-1, but JSON must be UTF-8. */
	ck_assert_ptr_nonnull(strstr(out, "\"name\": \"K\\\\xF6ln2\""));
	ck_assert_ptr_nonnull(strstr(out, "\"round_trip_us\": 123.456"));
	ck_assert_int_eq(tool("--ignore 3,99", out, sizeof out), 0);
	ck_assert_int_eq(tool("-s", out, sizeof out), 0);
	ck_assert_ptr_nonnull(strstr(out, "nodeid:         99:\tconnected ignored\n"));
	ck_assert_int_eq(tool("--hear-all", out, sizeof out), 0);
	ck_assert_int_eq(tool("-s", out, sizeof out), 0);
	ck_assert_ptr_null(strstr(out, "ignored"));
}
END_TEST

START_TEST(cfgtool_links)
{
	static char out[262144];

	setup_with_links();
	ck_assert_int_eq(tool("-s -i 2", out, sizeof out), 0);
	ck_assert_ptr_null(strstr(out, "LINK ID 0"));
	ck_assert_ptr_nonnull(strstr(out, "LINK ID 2 udp\n\taddr\t= 10.2.0.7\n\tstatus:\n"
	    "\t\tnodeid:          1:\tdisconnected\n"
	    "\t\t\tone direction only: packets to the node do not arrive\n"
	    "\t\tnodeid:          2:\tdisconnected\n"
	    "\t\t\tone direction only: packets from the node do not arrive\n"
	    "\t\tnodeid:          3:\tconnected\n"
	    "\t\t\tloses 10.5 % of the packets to the node\n"
	    "\t\tnodeid:          4:\tdisconnected\n"
	    "\t\t\tthe node has no address on this link\n"
	    "\t\tnodeid:          5:\tconnected\n\t\tnodeid:"));
	ck_assert_int_eq(tool("-sb", out, sizeof out), 0);
	ck_assert_ptr_nonnull(strstr(out,
	    "LINK ID 2 udp\n\taddr\t= 10.2.0.7\n\tstatus\t= 113d33n"));
	ck_assert_ptr_null(strstr(out, "LINK ID 1"));
	ck_assert_int_eq(tool("-s -i 10.7.0.7 --json", out, sizeof out), 0);
	ck_assert_ptr_nonnull(strstr(out, "[\n        {\n          \"link\": 7,\n"
	    "          \"source\": \"10.7.0.7\""));
	ck_assert_int_eq(tool("-s -i 1", out, sizeof out), 1);
	ck_assert_ptr_nonnull(strstr(out,
	    "has link 0, address 10.0.0.7; link 2, address 10.2.0.7"));
	ck_assert_int_eq(tool("-n", out, sizeof out), 0);
	ck_assert_ptr_nonnull(strstr(out, "nodeid: 1 reachable\n"
	    "   LINK: 0 udp (10.0.0.7->10.0.0.1) enabled connected mtu: 1400\n"
	    "   LINK: 2 udp (10.2.0.7->10.2.0.1) enabled mtu: 1398\n      one direction only: "));
	ck_assert_int_eq(tool("-a 4", out, sizeof out), 0);
	ck_assert_str_eq(out, "fd00::4 10.3.0.4 10.4.0.4 10.5.0.4 10.6.0.4 10.7.0.4\n");
}
END_TEST

START_TEST(cfgtool_errors)
{
	static const char *const wrong[] = {
		"-q", "-a", "-a x", "-a 1,2", "-a 0", "-a 4294967296", "-a 4711", "-s -L",
		"-k 2 3", "-H 2", "-a 1 --json", "-s -b --json", "-s -i 3", "--ignore",
		"--ignore 1,", "--ignore 7", "--ignore 4711", "--ignore -1",
	};
	char out[4096];

	for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
		if (tool(wrong[i], out, sizeof out) != 1 || out[0] == '\0')
			ck_abort_msg("corosync-cfgtool %s: %s", wrong[i], out);
	}
	ck_assert_int_eq(tool("-a 4711", out, sizeof out), 1);
	ck_assert_str_eq(out, "Could not get node address for nodeid 4711: no node has this id "
	    "(CS_ERR_NOT_EXIST)\n");
	ck_assert_int_eq(tool("-h", out, sizeof out), 0);
	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", "nobody-is-here", 1), 0);
	ck_assert_int_eq(tool("-s", out, sizeof out), 1);
	ck_assert_str_eq(out, "Could not initialize corosync configuration API error 2 "
	    "(CS_ERR_LIBRARY): no daemon answers: start corosync, or see its log if it runs (it "
	    "may still wait for its address); if it has a name, set COROSYNC_INSTANCE\n");
	ck_assert_ptr_nonnull(strstr(trouble_advice(CS_ERR_ACCESS), "run it as root"));
	ck_assert_ptr_nonnull(strstr(trouble_advice(CS_ERR_TRY_AGAIN), "try again"));
	ck_assert_str_eq(trouble_advice(CS_ERR_EXIST), "");
}
END_TEST

/* The tool must not wait forever for a daemon that is stopped. */
START_TEST(cfgtool_frozen_daemon)
{
	char out[4096];

	ck_assert_int_eq(kill(cfg_daemon_pid, SIGSTOP), 0);
	ck_assert_int_eq(tool("-s", out, sizeof out), 1);
	ck_assert_str_eq(out, "corosync-cfgtool: the daemon runs, but does not answer within 10 s: "
	    "it is stopped or the machine is overloaded\n");
	ck_assert_int_eq(kill(cfg_daemon_pid, SIGCONT), 0);
	ck_assert_int_eq(tool("-s -b", out, sizeof out), 0);
}
END_TEST

static Suite *
cfg_suite(void)
{
	Suite *suite = suite_create("cfg");
	TCase *tc = tcase_create("cfg");

	tcase_set_timeout(tc, 60);
	tcase_add_checked_fixture(tc, setup, teardown);
	tcase_add_test(tc, local_and_status);
	tcase_add_test(tc, addresses);
	tcase_add_test(tc, all_nodes_and_ignoring);
	tcase_add_test(tc, all_links);
	tcase_add_test(tc, links_in_the_calls_of_other_generations);
	tcase_add_test(tc, local_node_is_unknown);
	tcase_add_test(tc, reload_needs_all_members);
	tcase_add_test(tc, rights_to_reopen_log_files);
	tcase_add_test(tc, bad_arguments);
	tcase_add_test(tc, engine_answers_every_request);
	tcase_add_test(tc, errors_as_text_and_from_errno);
	tcase_add_test(tc, cfgtool_text);
	tcase_add_test(tc, cfgtool_links);
	tcase_add_test(tc, cfgtool_errors);
	tcase_add_test(tc, cfgtool_frozen_daemon);
	suite_add_tcase(suite, tc);
	return suite;
}

int
main(void)
{
	SRunner *runner = srunner_create(cfg_suite());
	int failed;

	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

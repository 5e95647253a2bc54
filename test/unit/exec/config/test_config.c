/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the configuration: each key of the table, the checks, and the values that are derived.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/util/units.h>
#include "exec/config/config.h"
#include "exec/config/parse.h"
#include "exec/config/schema.h"
#include "test/support/libcheck.h"

#define LIST	"nodelist {\n node {\n ring0_addr: 10.0.0.1\n nodeid: 1\n }\n" \
		" node {\n ring0_addr: 10.0.0.2\n nodeid: 2\n }\n}\n"

static struct config config;
static struct config_reports reports;

static void
setup(void)
{
	ck_assert_int_eq(config_reports_init(&reports), 0);
}

static void
teardown(void)
{
	config_reports_done(&reports);
}

/* Reads the text of a file and derives the final values. */
static void
read_config(const char *text)
{
	config_reports_done(&reports);
	ck_assert_int_eq(config_reports_init(&reports), 0);
	config_init(&config);
	if (config_read_text(&config, "t.conf", text, strlen(text), &reports) == 0)
		config_finish(&config, "t.conf", &reports);
}

/* Reads a file with `totem { version: 2 ... }` and two nodes. */
static void
read_totem(const char *keys)
{
	char text[4096];

	(void) snprintf(text, sizeof text, "totem {\nversion: 2\n%s\n}\n" LIST, keys);
	read_config(text);
}

static const struct config_report *
report_with(const char *part)
{
	for (size_t i = 0; i < reports.count; i++) {
		if (strstr(reports.report[i].text, part) != nullptr)
			return &reports.report[i];
	}
	return nullptr;
}

static void
expect(enum config_report_kind kind, const char *part)
{
	const struct config_report *report = report_with(part);

	if (report == nullptr) {
		for (size_t i = 0; i < reports.count; i++)
			fprintf(stderr, "  %s\n", reports.report[i].text);
	}
	ck_assert_msg(report != nullptr, "no report has: %s", part);
	ck_assert_int_eq(report->kind, kind);
}

/* --- the table ------------------------------------------------------------------------------- */

/* No key is repeated, an ignored one has a reason, and each default is within its limits. */
START_TEST(table_is_sound)
{
	for (size_t i = 0; i < config_key_count; i++) {
		const struct config_key *key = &config_keys[i];
		bool number = key->type == CONFIG_MS || key->type == CONFIG_COUNT
		    || key->type == CONFIG_BYTES || key->type == CONFIG_PERCENT;

		ck_assert_ptr_eq(config_key_find(key->section, key->key), key);
		ck_assert(key->effect != CONFIG_IGNORED || strlen(key->what) > 5);
		ck_assert(config_section_known(key->section));
		if (key->effect == CONFIG_USED && number && key->initial != CONFIG_UNSET)
			ck_assert_msg(key->initial >= key->min && key->initial <= key->max, "%s",
			    key->key);
		if (key->effect == CONFIG_USED && key->type == CONFIG_CHOICE)
			ck_assert_ptr_nonnull(key->choices);
	}
}
END_TEST

/* For each number in use, both limits are accepted, and the values beyond them are reported. */
START_TEST(table_limits_hold)
{
	for (size_t i = 0; i < config_key_count; i++) {
		const struct config_key *key = &config_keys[i];
		char keys[256], part[128], least[128];

		if (strcmp(key->section, "totem") != 0 || key->effect != CONFIG_USED
		    || (key->type != CONFIG_COUNT && key->type != CONFIG_BYTES
		    && key->type != CONFIG_MS && key->type != CONFIG_PERCENT)
		    || strcmp(key->key, "version") == 0)
			continue;
		/* Messages about comparisons with other values have no quotes, so they do not
		 * match. */
		(void) snprintf(part, sizeof part, "t.conf:3: totem.%s: '", key->key);
		(void) snprintf(least, sizeof least, "t.conf:3: totem.%s: %s", key->key,
		    key->type == CONFIG_MS ? "The " : "0 means");
		for (int which = 0; which < 4; which++) {
			bool good = which < 2;
			uint64_t value = which % 2 == 0 ? key->min : key->max;

			if (!good && ((which == 2 && value == 0) || value == UINT64_MAX - 1))
				continue;
			if (!good)
				value += which == 2 ? UINT64_MAX : 1;
			(void) snprintf(keys, sizeof keys, "%s: %llu", key->key,
			    (unsigned long long) value);
			read_totem(keys);
			ck_assert_msg((report_with(part) == nullptr
			    && report_with(least) == nullptr)
			    == good, "%s", keys);
		}
	}
}
END_TEST

START_TEST(table_refuses_what_is_no_number)
{
	static const char *const bad[] = { "x", "-1", "++5", "0x", "0xg", "10s", "1e3", "1,000",
	    "ms", "99999999999999999999999" };
	char keys[128];

	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		(void) snprintf(keys, sizeof keys, "token: %s", bad[i]);
		read_totem(keys);
		expect(CONFIG_ERROR, "a number from 30 to 3600000 ms");
	}
	expect(CONFIG_ERROR, "t.conf:3: totem.token: '99999999999999999999999' is not allowed");
}
END_TEST

/* --- what is said about keys ----------------------------------------------------------------- */

START_TEST(unknown_names_get_one_line)
{
	read_config("totme {\n tokne: 5\n x {\n y: 1\n }\n}\ntotem {\n version: 2\n tokne: 5\n"
	    " ring0_addr: x\n qqqqqq: 1\n interfaec {\n ttl: 1\n }\n}\n" LIST);
	expect(CONFIG_WARNING, "t.conf:1: unknown section totme is ignored; the nearest known one"
	    " is totem");
	expect(CONFIG_WARNING, "t.conf:9: unknown key totem.tokne is ignored; the nearest known one"
	    " is token");
	expect(CONFIG_WARNING, "t.conf:10: unknown key totem.ring0_addr is ignored; a key of that"
	    " name belongs in section nodelist.node");
	expect(CONFIG_WARNING, "t.conf:11: unknown key totem.qqqqqq is ignored");
	expect(CONFIG_WARNING, "t.conf:12: unknown section totem.interfaec is ignored; the nearest"
	    " known one is totem.interface");
	ck_assert_uint_eq(reports.count, 5);
	ck_assert_uint_eq(reports.error_count, 0);
	read_config("totem {\n version: 2\n}\n" LIST "nodelst {\n}\n");
	expect(CONFIG_WARNING, "unknown section nodelst is ignored; the nearest known one is"
	    " nodelist");
	read_config("totem {\n version: 2\n interface {\n ttl: 1\n}\n" LIST);
	expect(CONFIG_WARNING, "t.conf:6: unknown section totem.nodelist is ignored; nodelist "
	    "is a top-level section, so a '}' may be missing before it");
	expect(CONFIG_ERROR, "t.conf:1: section totem has no '}'");
}
END_TEST

START_TEST(keys_given_twice_are_named)
{
	read_config("totem {\n version: 2\n token: 1000\n token: 5000\n}\n"
	    "totem {\n token: 6000\n}\nnodelist {\n node {\n ring0_addr: a\n nodeid: 1\n"
	    " }\n node {\n ring0_addr: b\n"
	    " nodeid: 2\n nodeid: 3\n }\n}\nuidgid {\n uid: 12\n uid: 13\n}\n"
	    "totem {\n bypass_forbidden_groups: a\n bypass_forbidden_groups: b\n}\n");
	expect(CONFIG_WARNING, "t.conf:4: totem.token is also set at line 3; the later value is"
	    " used");
	expect(CONFIG_WARNING, "t.conf:7: totem.token is also set at line 4");
	expect(CONFIG_WARNING, "t.conf:17: nodelist.node.nodeid is also set at line 16");
	expect(CONFIG_WARNING, "t.conf:26: totem.bypass_forbidden_groups is also set at line 25");
	ck_assert_uint_eq(reports.count, 4);
	ck_assert_uint_eq(config.token_ms, 6000);
	ck_assert_uint_eq(config.users.count, 2);
}
END_TEST

/* A file with a broken structure causes only one message. */
START_TEST(broken_structure_is_one_line)
{
	static const char *const bad[] = { "totem {\n version: 2\n}\n}\n" LIST,
	    "totem {\n version: 2\n", "\177ELF\002", "nonsense\n" };

	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		read_config(bad[i]);
		ck_assert_uint_eq(reports.count, 1);
		ck_assert_uint_eq(reports.error_count, 1);
	}
	read_config("\xef\xbb\xbf" "totem {\n version: 2\n}\n" LIST);
	ck_assert_uint_eq(reports.count, 0);
}
END_TEST

START_TEST(stock_file_starts_as_it_is)
{
	read_config("totem {\n version: 2\n cluster_name: debian\n crypto_cipher: none\n"
	    " crypto_hash: none\n}\nlogging {\n fileline: off\n to_stderr: yes\n"
	    " to_logfile: yes\n logfile: /var/log/corosync/corosync.log\n to_syslog: yes\n"
	    " debug: off\n logger_subsys {\n subsys: QUORUM\n debug: off\n }\n}\n"
	    "quorum {\n provider: corosync_votequorum\n expected_votes: 2\n device {\n"
	    " model: net\n net {\n host: q\n anything: 1\n }\n }\n}\nnodelist {\n node {\n"
	    " name: node1\n nodeid: 1\n ring0_addr: 127.0.0.1\n quorum_votes: 1\n }\n}\n");
	ck_assert_uint_eq(reports.error_count, 0);
	ck_assert_uint_eq(reports.count, 0);
	ck_assert_str_eq(config.nodes[0].name, "node1");
	ck_assert_uint_eq(config.log.to_logfile, 1);
	ck_assert_uint_eq(config.subsys_count, 1);
}
END_TEST

START_TEST(keys_without_effect_are_named)
{
	for (size_t i = 0; i < config_key_count; i++) {
		const struct config_key *key = &config_keys[i];
		char keys[256], part[300];

		if (strcmp(key->section, "totem") != 0 || key->effect != CONFIG_IGNORED)
			continue;
		(void) snprintf(keys, sizeof keys, "%s: 1", key->key);
		(void) snprintf(part, sizeof part, "t.conf:3: totem.%s has no effect: ", key->key);
		read_totem(keys);
		expect(CONFIG_NOTE, part);
		ck_assert_uint_eq(reports.error_count, 0);
	}
	read_config("network {\n version: 2\n token: 5000\n}\nresources {\n system {\n b: 1\n"
	    " }\n}\ncompatibility: none\n" LIST);
	expect(CONFIG_NOTE, "section resources.system has no effect");
	expect(CONFIG_NOTE, "compatibility has no effect: there is no compatibility mode");
	ck_assert_uint_eq(config.token_ms, 5000);
}
END_TEST

START_TEST(encryption_is_never_run_in_clear)
{
	static const struct { const char *keys; uint64_t cipher; } good[] = {
		{ "secauth: on", CONFIG_CIPHER_AES256 }, { "secauth: True", CONFIG_CIPHER_AES256 },
		{ "crypto_cipher: aes256", CONFIG_CIPHER_AES256 },
		{ "crypto_cipher: AES192", CONFIG_CIPHER_AES192 },
		{ "crypto_cipher: aes128\ncrypto_hash: sha1", CONFIG_CIPHER_AES128 },
		{ "crypto_cipher: aes-256-cbc", CONFIG_CIPHER_AES256 },
		{ "crypto_cipher: AES-192-CTR", CONFIG_CIPHER_AES192 },
		{ "crypto_cipher: aes-128-gcm", CONFIG_CIPHER_AES128 },
		{ "crypto_cipher: 3des", CONFIG_CIPHER_AES128 },
		{ "crypto_hash: md5", CONFIG_CIPHER_AES256 },
		{ "crypto_cipher: none\ncrypto_hash: sha512", CONFIG_CIPHER_AES256 },
		{ "secauth: off\ncrypto_cipher: aes128", CONFIG_CIPHER_AES128 },
		{ "secauth: on\ncrypto_cipher: none", CONFIG_CIPHER_AES256 },
		{ "secauth: on\ncrypto_type: sober", CONFIG_CIPHER_AES256 },
	};
	static const char *const secrets[] = {
		"secauth: on\nkey: 0123456789#abcdef'0123456789abcdef",
		"secauth: on\nkey: \"0123456789#abcdef'0123456789abcdef\"",
		"secauth: on\nkey: 0123456789#abcdef'0123456789abcdef \t# ours",
	};
	static const char *const clear[] = { "secauth: off", "crypto_cipher: none",
	    "crypto_hash: none", "secauth: off\ncrypto_type: none" };
	static const char *const bad[] = { "secauth: perhaps", "crypto_cipher: aes512",
	    "crypto_hash: sha3", "crypto_type: aes256" };

	for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
		read_totem(good[i].keys);
		expect(CONFIG_NOTE, "frames are encrypted with AES-");
		ck_assert_uint_eq(config.cipher, good[i].cipher);
		ck_assert_uint_eq(reports.error_count, 0);
	}
	for (size_t i = 0; i < sizeof secrets / sizeof secrets[0]; i++) {
		read_totem(secrets[i]);
		ck_assert_str_eq(config.sealing.key, "0123456789#abcdef'0123456789abcdef");
	}
	for (size_t i = 0; i < sizeof clear / sizeof clear[0]; i++) {
		read_totem(clear[i]);
		ck_assert_uint_eq(config.cipher, CONFIG_CIPHER_NONE);
		ck_assert_uint_eq(reports.count, 0);
	}
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		read_totem(bad[i]);
		expect(CONFIG_ERROR, "is not allowed; allowed: ");
	}
	read_totem("crypto_cipher: aes256");
	expect(CONFIG_NOTE, "refuse a cipher without a hash");
	read_totem("secauth: on\ncrypto_hash: none");
	expect(CONFIG_NOTE, "refuse a cipher without a hash");
	read_totem("secauth: on\ncrypto_cipher: aes128");
	ck_assert_ptr_null(report_with("without a hash"));
	read_totem("crypto_cipher: aes256\ncrypto_hash: sha256");
	ck_assert_ptr_null(report_with("without a hash"));
	read_totem("secauth: off\nkeyfile: /etc/corosync/other");
	expect(CONFIG_NOTE, "totem.keyfile has no effect: cluster traffic is unencrypted");
	read_totem("secauth: on\nkey: short\nkeyfile: /etc/corosync/other");
	expect(CONFIG_NOTE, "totem.key has no effect: the key in totem.keyfile is used");
	ck_assert_str_eq(config.sealing.key, "");
}
END_TEST

START_TEST(choices_and_transports)
{
	static const struct { const char *keys; uint64_t transport; } good[] = {
		{ "", CONFIG_TRANSPORT_UDPU }, { "transport: none", CONFIG_TRANSPORT_UDPU },
		{ "transport: knet", CONFIG_TRANSPORT_UDPU },
		{ "transport: UDPU", CONFIG_TRANSPORT_UDPU },
		{ "transport: udp\ncluster_name: x", CONFIG_TRANSPORT_UDP },
	};

	for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
		read_totem(good[i].keys);
		ck_assert_uint_eq(reports.error_count, 0);
		ck_assert_uint_eq(config.transport, good[i].transport);
	}
	read_totem("transport: tcp");
	expect(CONFIG_ERROR, "t.conf:3: totem.transport: 'tcp' is not allowed; allowed: udpu udp");
	read_totem("transport: rdma");
	ck_assert(config.verbs);
	ck_assert_uint_eq(config.transport, CONFIG_TRANSPORT_UDPU);
	ck_assert_str_eq(config_transport_name(&config), "iba");
	read_totem("transport: ud");
	ck_assert_uint_eq(reports.error_count, 1);
	read_totem("udp_offload: maybe");
	expect(CONFIG_ERROR, "allowed: no off 0 false yes on 1 true");
	read_totem("udp_offload: no");
	ck_assert_uint_eq(config.udp_offload, 0);
	read_totem("transport: udp");
	expect(CONFIG_ERROR, "mcastaddr is missing");
	read_totem("transport: udp\ninterface {\nmcastaddr: 10.0.0.1\n}");
	expect(CONFIG_ERROR, "'10.0.0.1' is not allowed; allowed: a multicast address");
}
END_TEST

/* --- nodes and links ------------------------------------------------------------------------- */

START_TEST(nodes_are_sorted_and_derived)
{
	read_config("totem {\n version: 2\n interface {\n mcastport: 6000\n }\n}\nnodelist {\n"
	    " node {\n ring0_addr: 10.0.0.9\n }\n node {\n ring0_addr: b\n nodeid: 7\n port: 99\n"
	    " }\n node {\n ring0_addr: a\n nodeid: 3\n }\n}\n");
	ck_assert_uint_eq(reports.error_count, 0);
	ck_assert_uint_eq(config.node_count, 3);
	ck_assert_uint_eq(config.nodes[0].node_id, 3);
	ck_assert_uint_eq(config.nodes[0].port, 6000);
	ck_assert_uint_eq(config.nodes[1].port, 99);
	ck_assert_uint_eq(config.nodes[2].node_id, 0x0a000009);
	ck_assert_int_eq(config_node_index(&config, 7), 1);
	ck_assert_int_eq(config_node_index(&config, 8), -ENOENT);
}
END_TEST

START_TEST(impossible_nodes)
{
	read_config("totem {\n version: 2\n nodeid: 9\n}\nnodelist {\n node {\n ring0_addr: a\n"
	    " nodeid: 1\n }\n node {\n ring0_addr: b\n nodeid: 1\n }\n node {\n nodeid: 4\n }\n"
	    " node {\n ring0_addr: fd00::1\n }\n node {\n ring0_addr: a\n nodeid: 5\n }\n}\n");
	expect(CONFIG_ERROR, "is the id of the node at line");
	expect(CONFIG_WARNING, "node 4 has no usable address");
	expect(CONFIG_ERROR, "nodeid is missing for 'fd00::1'");
	expect(CONFIG_WARNING, "nodes on one machine need different ports");
	expect(CONFIG_WARNING, "totem.nodeid: 9 has no effect: the node list sets the ids");
	read_config("totem {\n version: 2\n}\n");
	expect(CONFIG_ERROR, "there is no node list");
	read_config(LIST);
	expect(CONFIG_ERROR, "totem.version is missing");
}
END_TEST

/* A value that was refused must not also be reported as missing or as repeated. */
START_TEST(refused_value_is_reported_once)
{
	read_config("totem {\nversion: 3\n}\n" LIST);
	expect(CONFIG_ERROR, "t.conf:2: totem.version: '3' is not allowed; allowed: 2");
	ck_assert_uint_eq(reports.count, 1);
	read_config("totem {\nversion: 2\nnodeid: 1\n}\nnodelist {\nnode {\nring0_addr: a\n"
	    "nodeid: 1x\n}\nnode {\nring0_addr: b\nnodeid: 2x\n}\n}\n");
	ck_assert_uint_eq(reports.count, 2);
	read_config("totem {\nversion: 2\n}\nnodelist {\nnode {\n}\nnode {\n}\n}\n");
	expect(CONFIG_ERROR, "t.conf:7: nodelist.node: ring0_addr is missing");
	ck_assert_uint_eq(reports.count, 2);
}
END_TEST

START_TEST(addresses_mistyped)
{
	static const char *const bad[] = { "127.0.0.999", "10.0.0.09", "10.0.0.1:5405", "::g",
	    "0.0.0.0", "::", "[ff02::1]", "239.1.1.1", "255.255.255.255" };
	static const char *const good[] = { "10.0.0.3", "::1", "fe80::1%eth0", "n1", "1.a",
	    "3com" };
	char text[256];

	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		(void) snprintf(text, sizeof text, "totem {\n version: 2\n}\nnodelist {\n node {\n"
		    " nodeid: 1\n ring0_addr: %s\n }\n}\n", bad[i]);
		read_config(text);
		ck_assert_uint_eq(reports.error_count, 1);
		ck_assert_ptr_nonnull(report_with("nodelist.node.ring0_addr: '"));
	}
	for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
		(void) snprintf(text, sizeof text, "totem {\n version: 2\n}\nnodelist {\n node {\n"
		    " nodeid: 1\n ring0_addr: %s\n }\n}\n", good[i]);
		read_config(text);
		ck_assert_uint_eq(reports.count, 0);
	}
}
END_TEST

/* The daemon would wait for such an address as if it were a name. */
START_TEST(addresses_of_a_family_that_is_excluded)
{
	static const char *const version[] = { "ipv4", "ipv6", "ipv4-6", "ipv6-4" };
	static const char *const address[] = { "fd00::1%eth0", "10.0.0.1", "name" };
	char text[256];

	for (size_t i = 0; i < 4 * 3; i++) {
		size_t v = i / 3, a = i % 3;

		(void) snprintf(text, sizeof text, "totem {\nversion: 2\nip_version: %s\n}\n"
		    "nodelist {\nnode {\nnodeid: 1\nring0_addr: %s\n}\n}\n", version[v],
		    address[a]);
		read_config(text);
		ck_assert_uint_eq(reports.count, v == a && v < 2);
		if (reports.count > 0)
			expect(CONFIG_ERROR, "t.conf:6: nodelist.node.ring0_addr: '");
	}
	read_totem("ip_version: ipv6");
	expect(CONFIG_ERROR, "t.conf:6: nodelist.node.ring0_addr: '10.0.0.1' is an IPv4 address,"
	    " but totem.ip_version at line 3 is ipv6; allowed: an IPv6 address, or ip_version:"
	    " ipv4-6");
	read_config("totem {\nversion: 2\ntransport: udp\nip_version: ipv4\ninterface {\n"
	    "bindnetaddr: fd00::\nmcastaddr: ff15::1\n}\n}\n");
	expect(CONFIG_ERROR, "t.conf:5: totem.interface.bindnetaddr: 'fd00::' is an IPv6 address");
	expect(CONFIG_ERROR, "t.conf:5: totem.interface.mcastaddr: 'ff15::1' is an IPv6 address");
}
END_TEST

/* The daemon would wait forever for an address family that all nodes have. */
START_TEST(addresses_of_two_families)
{
	read_config("totem {\nversion: 2\n}\nnodelist {\n"
	    "node {\nring0_addr: 10.0.0.1\nnodeid: 1\n}\n"
	    "node {\nring0_addr: name\nnodeid: 2\n}\n"
	    "node {\nring0_addr: [fd00::3]\nnodeid: 3\n}\n"
	    "node {\nring0_addr: fd00::4\nnodeid: 4\n}\n}\n");
	expect(CONFIG_ERROR, "t.conf:13: nodelist.node.ring0_addr: 'fd00::3' is an IPv6 address, "
	    "but that of the node at line 5, '10.0.0.1', is an IPv4 address; allowed: ");
	ck_assert_uint_eq(reports.error_count, 1);
}
END_TEST

START_TEST(too_much_is_an_error)
{
	char *text = malloc(200000);
	size_t len = 0;

	ck_assert_ptr_nonnull(text);
	len += (size_t) snprintf(text, 200000, "totem {\nversion: 2\n}\nnodelist {\n");
	for (unsigned int i = 1; i <= CONFIG_NODES_MAX + 2; i++)
		len += (size_t) snprintf(text + len, 200000 - len,
		    "node {\nring0_addr: n%u\nnodeid: %u\n}\n", i, i);
	(void) snprintf(text + len, 200000 - len, "}\n");
	read_config(text);
	expect(CONFIG_ERROR, "more than 128 nodes");
	ck_assert_uint_eq(reports.error_count, 2);
	ck_assert_uint_eq(config.node_count, CONFIG_NODES_MAX);
	free(text);
}
END_TEST

/* --- timing ---------------------------------------------------------------------------------- */

static uint64_t
survived_ms(unsigned int nodes, const char *keys)
{
	char text[8192];
	size_t len = (size_t) snprintf(text, sizeof text,
	    "totem {\nversion: 2\n%s\n}\nnodelist {\n", keys);

	for (unsigned int i = 1; i <= nodes; i++)
		len += (size_t) snprintf(text + len, sizeof text - len,
		    "node {\nring0_addr: n%u\nnodeid: %u\n}\n", i, i);
	(void) snprintf(text + len, sizeof text - len, "}\n");
	read_config(text);
	return config.survived_ms;
}

START_TEST(timing_by_default)
{
	read_totem("");
	ck_assert_uint_eq(config.timing.token_ns, 3000 * MS_NS);
	ck_assert_uint_eq(config.timing.consensus_ns, 3600 * MS_NS);
	ck_assert_uint_eq(config.timing.token_retransmit_ns / MS_NS, 714);
	ck_assert_uint_eq(config.timing.hold_ns / MS_NS, 561);
	ck_assert_uint_eq(survived_ms(16, ""), 18150);
	ck_assert_uint_eq(config.timing.token_ns, 12100 * MS_NS);
	ck_assert_uint_eq(config.timing.consensus_ns, 14520 * MS_NS);
	ck_assert_uint_eq(survived_ms(22, "token: 3000"), 24000);
	ck_assert_uint_eq(survived_ms(90, "token: 3000"), 24500);
	ck_assert_uint_eq(totem_verdict_ns(&config.timing), 24750 * MS_NS);
	ck_assert_uint_eq(config.timing.token_ns, 60200 * MS_NS);
	ck_assert_uint_eq(survived_ms(90, "token: 3000\ntoken_coefficient: 650"), 90300);
	ck_assert_uint_eq(survived_ms(90, "silence_timeout: 50000"), 50000);
}
END_TEST

/* Each pause up to 1.5 times the token time is survived, and the verdict comes soon after it. */
START_TEST(timing_of_long_tokens)
{
	for (uint64_t token_ms = 3000; token_ms <= 3600000; token_ms += token_ms / 3) {
		const struct totem_timing *t = &config.timing;
		char keys[64];

		(void) snprintf(keys, sizeof keys, "token: %llu", (unsigned long long) token_ms);
		read_totem(keys);
		ck_assert_uint_eq(reports.count, 0);
		ck_assert_uint_eq(t->silence_ns, token_ms * MS_NS * 3 / 2 + t->heartbeat_ns);
		ck_assert_uint_le(totem_verdict_ns(t), token_ms * MS_NS * 3 / 2 + 250 * MS_NS);
		ck_assert(t->ignores_closed_port);
	}
}
END_TEST

START_TEST(timing_checked)
{
	read_totem("token: 29");
	expect(CONFIG_ERROR, "The token timeout parameter (29 ms) may not be less than (30 ms).");
	read_totem("token: 5000\nconsensus: 5500");
	expect(CONFIG_NOTE, "t.conf:4: totem.consensus has no effect here, because the failure");
	expect(CONFIG_NOTE, "Corosync 3 needs at least 1.2 * token (6000 ms), and it is 5500 ms");
	ck_assert_uint_eq(config.timing.consensus_ns, 5500 * MS_NS);
	read_totem("token: 1000\nconsensus: 40");
	expect(CONFIG_ERROR, "t.conf:4: totem.consensus: 40 ms is not allowed; allowed: at least"
	    " join (50 ms)");
	read_totem("token: 1000\njoin: 1300");
	expect(CONFIG_ERROR, "t.conf:4: totem.join: 1300 ms is not allowed; allowed: at most 1.2 *"
	    " token (1200 ms)");
	read_totem("token: 1000\ntoken_retransmit: 1000");
	expect(CONFIG_WARNING, "t.conf:4: totem.token_retransmit: 1000 ms is accepted only");
	read_totem("heartbeat_interval: 2251");
	expect(CONFIG_ERROR, "at least twice heartbeat_interval");
	read_config("totem {\nversion: 2\n}\n" LIST "logging {\nto_logfile: yes\n}\n");
	expect(CONFIG_WARNING, "t.conf:15: logging.logfile is missing");
	read_totem("silence_timeout: 6601");
	expect(CONFIG_WARNING, "from token plus consensus (6600 ms)");
	read_totem("silence_timeout: 5000");
	ck_assert_uint_eq(reports.count, 0);
	ck_assert_uint_eq(config.timing.silence_ns, 5000 * MS_NS);
	read_totem("silence_timeout: 200");
	ck_assert_uint_eq(totem_verdict_ns(&config.timing), 260 * MS_NS);
	/* With a short silence timeout, the number of heartbeats before it stays the same. */
	read_totem("silence_timeout: 300");
	ck_assert_uint_eq(reports.count, 0);
	ck_assert_uint_eq(config.timing.heartbeat_ns, 60 * MS_NS);
	read_totem("silence_timeout: 700");
	ck_assert_uint_eq(config.timing.heartbeat_ns, 100 * MS_NS);
	read_totem("heartbeat_interval: 50\nsilence_timeout: 300\nprobe_interval: 20\n"
	    "probe_count: 3");
	ck_assert_uint_eq(reports.count, 0);
	ck_assert_uint_eq(config.timing.silence_ns, 300 * MS_NS);
	ck_assert_uint_eq(config.timing.probe_ns, 20 * MS_NS);
	ck_assert_uint_eq(config.timing.probe_count, 3);
	/* A short token timeout makes the detector faster. */
	read_totem("token: 200");
	ck_assert_uint_eq(reports.count, 0);
	ck_assert_uint_eq(totem_verdict_ns(&config.timing), 450 * MS_NS);
}
END_TEST

/* --- files ----------------------------------------------------------------------------------- */

static void
file_write(const char *path, const char *text)
{
	FILE *file = fopen(path, "w");

	ck_assert_ptr_nonnull(file);
	ck_assert_int_ge(fputs(text, file), 0);
	ck_assert_int_eq(fclose(file), 0);
}

static int
file_load(const char *path)
{
	size_t len;
	char *text;
	int r = config_load_text(&config, path, &reports, &text, &len);

	free(text);
	return r;
}

START_TEST(files_and_uidgid)
{
	char dir[] = "/tmp/test_config.XXXXXX", path[64], command[128];

	ck_assert_ptr_nonnull(mkdtemp(dir));
	(void) snprintf(path, sizeof path, "%s/c.conf", dir);
	ck_assert_int_eq(file_load(path), -ENOENT);
	expect(CONFIG_ERROR, "cannot be read: No such file");
	file_write(path, "");
	ck_assert_int_eq(file_load(path), -EBADMSG);
	expect(CONFIG_ERROR, "the file is empty");
	file_write(path, "totem {\nversion: 2\n}\n" LIST "uidgid {\nuid: 12\ngid: 0\n}\n");
	(void) snprintf(command, sizeof command, "mkdir %s/uidgid.d", dir);
	ck_assert_int_eq(system(command), 0);
	(void) snprintf(path, sizeof path, "%s/uidgid.d/x", dir);
	file_write(path, "uidgid {\nuid: root\n}\n");
	(void) snprintf(path, sizeof path, "%s/c.conf", dir);
	config_reports_done(&reports);
	ck_assert_int_eq(config_reports_init(&reports), 0);
	ck_assert_int_eq(file_load(path), 0);
	ck_assert_uint_eq(config.users.count, 2);
	ck_assert_uint_eq(config.users.id[0], 12);
	ck_assert_uint_eq(config.users.id[1], 0);
	ck_assert_uint_eq(config.groups.count, 1);
	/* Nothing waits for a pipe, and an old copy is not read. */
	(void) snprintf(command, sizeof command, "cd %s/uidgid.d && mkfifo p && echo } > y~", dir);
	ck_assert_int_eq(system(command), 0);
	(void) snprintf(path, sizeof path, "%s/uidgid.d/y", dir);
	file_write(path, "totem {\ntoken: 99\ninterface {\nttl: 1\n}\n}\nuidgid {\nuid: 13\n}\n");
	(void) snprintf(path, sizeof path, "%s/c.conf", dir);
	ck_assert_int_eq(file_load(path), 0);
	ck_assert_uint_eq(config.users.count, 3);
	ck_assert_uint_eq(config.token_ms, 99);
	expect(CONFIG_WARNING, "uidgid.d/y:1: section totem belongs in corosync.conf");
	expect(CONFIG_NOTE, "uidgid.d/y~: the file is ignored");
	(void) snprintf(path, sizeof path, "%s/uidgid.d/x", dir);
	file_write(path, "uidgid {\nuid: no-such-user-here\n}\n");
	(void) snprintf(path, sizeof path, "%s/c.conf", dir);
	ck_assert_int_eq(file_load(path), -EBADMSG);
	expect(CONFIG_ERROR, "uidgid.d/x:2: uidgid.uid: this machine has no "
	    "user 'no-such-user-here'");
	(void) snprintf(command, sizeof command, "rm -r %s", dir);
	ck_assert_int_eq(system(command), 0);
}
END_TEST

/* Returns the result of config_load_text() for a log file with this path. */
static int
load_with_logfile(const char *dir, const char *logfile)
{
	char path[128], text[1024];

	(void) snprintf(path, sizeof path, "%s/c.conf", dir);
	(void) snprintf(text, sizeof text, "totem {\nversion: 2\n}\n" LIST
	    "logging {\nto_logfile: yes\nlogfile: %s\n}\n", logfile);
	file_write(path, text);
	config_reports_done(&reports);
	ck_assert_int_eq(config_reports_init(&reports), 0);
	ck_assert_int_eq(file_load(path), 0);
	config_check_logfile(&config, path, &reports);
	return (int) reports.count;
}

START_TEST(logfile_should_be_writable)
{
	static const struct {
		const char *below, *part;	/* relative to the directory of the test */
	} bad[] = {
		{ "/missing/x", "/missing: No such file or directory; the daemon runs without" },
		{ "/c.conf/x", "cannot be written: Not a directory" },
		{ "/sub", "cannot be written: Is a directory" },
		{ "/sub/", "cannot be written: Is a directory" },
	};
	char dir[] = "/tmp/test_config.XXXXXX", path[128], part[256], command[256];

	ck_assert_ptr_nonnull(mkdtemp(dir));
	(void) snprintf(command, sizeof command, "mkdir %s/sub", dir);
	ck_assert_int_eq(system(command), 0);
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		(void) snprintf(path, sizeof path, "%s%s", dir, bad[i].below);
		ck_assert_int_eq(load_with_logfile(dir, path), 1);
		(void) snprintf(part, sizeof part, "c.conf:16: logging.logfile: '%s' cannot be"
		    " written: ", path);
		expect(CONFIG_WARNING, part);
		expect(CONFIG_WARNING, bad[i].part);
	}
	/* Root may write every file, so another user checks this one. */
	ck_assert_int_eq(load_with_logfile(dir, "/proc/version"), getuid() != 0);
	ck_assert_int_eq(seteuid(getuid() == 0 ? 65534 : getuid()), 0);
	config_check_logfile(&config, "c.conf", &reports);
	ck_assert_int_eq(seteuid(getuid()), 0);
	expect(CONFIG_WARNING, "'/proc/version' cannot be written: Permission denied");
	(void) snprintf(path, sizeof path, "%s/sub/log", dir);
	ck_assert_int_eq(load_with_logfile(dir, path), 0);
	ck_assert_int_eq(access(path, F_OK), -1);	/* the check creates no file */
	file_write(path, "");
	ck_assert_int_eq(load_with_logfile(dir, path), 0);
	ck_assert_int_eq(load_with_logfile(dir, "/dev/null"), 0);
	ck_assert_uint_eq(reports.count, 0);
	(void) snprintf(command, sizeof command, "rm -r %s", dir);
	ck_assert_int_eq(system(command), 0);
}
END_TEST

START_TEST(nice_values)
{
	static const struct { const char *text; int nice; } good[] = { { "max", -20 },
	    { "MIN", 19 }, { "-5", -5 }, { "0", 0 }, { "99", 19 }, { "-99", -20 } };
	int nice;

	for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
		ck_assert(config_nice_read(good[i].text, &nice));
		ck_assert_int_eq(nice, good[i].nice);
	}
	read_config("totem {\nversion: 2\n}\n" LIST "system {\npriority: high\n}\n");
	ck_assert_uint_eq(reports.count, 0);
	config_check_priority(&config, "t.conf", &reports);
	expect(CONFIG_WARNING, "t.conf:15: system.priority: 'high' is not allowed; allowed: max");
	ck_assert_uint_eq(reports.count, 1);
}
END_TEST

START_TEST(subsystems_are_known)
{
	/* Those of all engines in exec/engines/, and some others. */
	static const char *const known[] = { "CFG", "CMAP", "CPG", "QUORUM", "SAM", "TEST", "VOTEQ",
	    "MAIN", "totem", "CONFDB", "KNET" };
	char text[512];

	for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
		(void) snprintf(text, sizeof text, "totem {\nversion: 2\n}\n" LIST
		    "logging {\nlogger_subsys {\nsubsys: %s\n}\n}\n", known[i]);
		read_config(text);
		ck_assert_uint_eq(reports.count, 0);
	}
	read_config("totem {\nversion: 2\n}\n" LIST "logging {\nlogger_subsys {\ndebug: on\n"
	    "subsys: TOTME\n}\nlogger_subsys {\nsubsys: zzzzzz\n}\n}\n");
	expect(CONFIG_WARNING, "t.conf:17: logging.logger_subsys.subsys: unknown subsystem 'TOTME'"
	    " has no effect, unless an added service module logs under that name; the nearest "
	    "known one is TOTEM");
	expect(CONFIG_WARNING, "t.conf:20: logging.logger_subsys.subsys: unknown subsystem 'zzzzzz'"
	    " has no effect, unless an added service module logs under that name");
	ck_assert_uint_eq(reports.count, 2);
}
END_TEST

static TCase *
case_add(Suite *suite, const char *name)
{
	TCase *tc = tcase_create(name);

	tcase_add_checked_fixture(tc, setup, teardown);
	tcase_set_timeout(tc, 30);
	suite_add_tcase(suite, tc);
	return tc;
}

int
main(void)
{
	Suite *suite = suite_create("config");
	SRunner *runner = srunner_create(suite);
	TCase *tc = case_add(suite, "table");
	int failed;

	tcase_add_test(tc, table_is_sound);
	tcase_add_test(tc, table_limits_hold);
	tcase_add_test(tc, table_refuses_what_is_no_number);
	tcase_add_test(tc, unknown_names_get_one_line);
	tcase_add_test(tc, keys_given_twice_are_named);
	tcase_add_test(tc, broken_structure_is_one_line);
	tcase_add_test(tc, stock_file_starts_as_it_is);
	tcase_add_test(tc, keys_without_effect_are_named);
	tcase_add_test(tc, encryption_is_never_run_in_clear);
	tcase_add_test(tc, choices_and_transports);
	tc = case_add(suite, "nodes");
	tcase_add_test(tc, nodes_are_sorted_and_derived);
	tcase_add_test(tc, impossible_nodes);
	tcase_add_test(tc, refused_value_is_reported_once);
	tcase_add_test(tc, addresses_mistyped);
	tcase_add_test(tc, addresses_of_a_family_that_is_excluded);
	tcase_add_test(tc, addresses_of_two_families);
	tcase_add_test(tc, too_much_is_an_error);
	tcase_add_test(tc, timing_by_default);
	tcase_add_test(tc, timing_of_long_tokens);
	tcase_add_test(tc, timing_checked);
	tcase_add_test(tc, files_and_uidgid);
	tcase_add_test(tc, logfile_should_be_writable);
	tcase_add_test(tc, nice_values);
	tcase_add_test(tc, subsystems_are_known);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

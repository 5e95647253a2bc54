/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests how the tree of confdb lies on the keys of the store.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/confdb/confdb_names.h"
#include "test/support/libcheck.h"

START_TEST(prefixes_and_objects)
{
	static const struct {
		const char *parent, *key, *prefix, *name;
	} cases[] = {
		{ "", "totem.version", "totem.", "totem" },
		{ "totem.", "totem.version", nullptr, nullptr },
		{ "totem.", "totem.interface.10.ttl", "totem.interface.10.", "interface" },
		{ "totem.", "totem.interface.ringnumber", "totem.interface.", "interface" },
		{ "logging.", "logging.logger_subsys.A.debug", "logging.logger_subsys.A.",
		    "logger_subsys" },
		{ "", "car/2.colour", "car/2.", "car" },
		{ "", "a/b.c", "a/b.", "a/b" },
		{ "", "eth/0.mtu", "eth/0.", "eth/0" },
		{ "", "eth/1.mtu", "eth/1.", "eth/1" },
		{ "", "eth/02.mtu", "eth/02.", "eth/02" },
		{ "", "/.mtu", "/.", "/" },
		{ "runtime.", "totem.version", nullptr, nullptr },
		{ "runtime.", "runtime.members.1.ip", "runtime.members.", "members" },
		{ "runtime.members.", "runtime.members.1.ip", "runtime.members.1.", "1" },
	};
	char parent[CONFDB_PATH_SIZE], prefix[CONFDB_PATH_SIZE];
	struct confdb_object object;

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		const bool is_child = confdb_child(cases[i].parent, cases[i].key, &object);

		ck_assert_msg(is_child == (cases[i].prefix != nullptr), "case %zu", i);
		if (!is_child)
			continue;
		ck_assert_str_eq(object.prefix, cases[i].prefix);
		ck_assert_str_eq(object.name, cases[i].name);
		confdb_object_split(object.prefix, &object, parent);
		ck_assert_str_eq(object.prefix, cases[i].prefix);
		ck_assert_str_eq(parent, cases[i].parent);
	}
	ck_assert(confdb_child_prefix("a.", "car", 0, prefix));
	ck_assert_str_eq(prefix, "a.car.");
	ck_assert(confdb_child_prefix("a.", "car", 1, prefix));
	ck_assert_str_eq(prefix, "a.car/2.");
	ck_assert(confdb_child_prefix("nodelist.", "node", 3, prefix));
	ck_assert_str_eq(prefix, "nodelist.node.3.");
	ck_assert(!confdb_name_valid("a.b") && !confdb_name_valid(""));
	ck_assert(confdb_name_valid("a/b") && confdb_name_valid("a/2") && confdb_name_valid("/"));
}
END_TEST

/* Whatever ends in a number, each of several objects with one name has its own prefix. */
START_TEST(names_with_numbers)
{
	static const char *const names[] = { "car", "car/0", "car/1", "car/2", "car/2/1", "car/1/1",
		"car/2/1/1", "car/2/3", "car/10", "car/01", "/", "//", "/2", "//2", "//2/1", "2" };
	enum { NAMES = sizeof names / sizeof names[0], SAME = 3 };
	char prefix[NAMES * SAME][CONFDB_PATH_SIZE], key[CONFDB_PATH_SIZE];
	struct confdb_object object;

	for (unsigned int i = 0; i < NAMES * SAME; i++) {
		ck_assert(confdb_child_prefix("", names[i / SAME], i % SAME, prefix[i]));
		(void) snprintf(key, sizeof key, "%.20sk", prefix[i]);
		ck_assert(confdb_child("", key, &object));
		ck_assert_str_eq(object.name, names[i / SAME]);
		for (unsigned int k = 0; k < i; k++)
			ck_assert_str_ne(prefix[i], prefix[k]);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("names of confdb");
	TCase *tc = tcase_create("names");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_test(tc, prefixes_and_objects);
	tcase_add_test(tc, names_with_numbers);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

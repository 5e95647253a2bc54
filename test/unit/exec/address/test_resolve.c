/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the lookup of names in a helper thread.
 */
#include <arpa/inet.h>
#include <netdb.h>
#include <stdlib.h>

#include "exec/address/resolve.h"
#include "test/support/libcheck.h"

static void
on_answer(void *answer, void *question)
{
	*(struct resolve_answer *) answer = ((struct resolve_question *) question)->answer;
}

START_TEST(names_resolve_in_a_thread)
{
	struct addrinfo *list;
	const struct addrinfo hints = { .ai_family = AF_INET, .ai_socktype = SOCK_DGRAM };
	/* On a machine without /etc/hosts even this name may be unknown, and then its error must
	 * arrive. */
	const int expected = getaddrinfo("localhost", nullptr, &hints, &list);
	struct resolve_answer answers[2] = {};
	static struct work_queue queue;
	struct net_address address;

	if (expected == 0)
		freeaddrinfo(list);
	ck_assert(resolve_numeric("127.0.0.1", CONFIG_IP_4, &address));
	ck_assert(!resolve_numeric("127.0.0.1", CONFIG_IP_6, &address));
	ck_assert(resolve_numeric("::1", CONFIG_IP_46, &address));
	ck_assert(!resolve_numeric("localhost", CONFIG_IP_46, &address));
	ck_assert_int_eq(resolve_ask(&queue, "localhost", CONFIG_IP_4, on_answer, &answers[0]), 0);
	ck_assert_int_eq(resolve_ask(&queue, "127.0.0.9", CONFIG_IP_4, on_answer, &answers[1]), 0);
	for (int i = 0; i < 2; i++)
		ck_assert(work_report(20000));
	ck_assert_str_eq(answers[0].name, "localhost");
	ck_assert_int_eq(answers[0].error, expected);
	if (expected == 0)
		ck_assert_uint_eq(ntohl(answers[0].address[0].sa.v4.sin_addr.s_addr) >> 24, 127);
	ck_assert_str_eq(answers[1].name, "127.0.0.9");
	ck_assert_int_eq(answers[1].error, 0);
	ck_assert_uint_eq(ntohl(answers[1].address[0].sa.v4.sin_addr.s_addr), 0x7f000009u);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("resolve");
	TCase *tc = tcase_create("resolve");
	SRunner *runner = srunner_create(suite);
	int failed;

	suite_add_tcase(suite, tc);
	tcase_set_timeout(tc, 30);
	tcase_add_test(tc, names_resolve_in_a_thread);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

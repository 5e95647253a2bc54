/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests what corosync-quorumtool says about the witness of four nodes.  Each case has a process of
 * its own, whose standard output is a file.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "test/support/libcheck.h"
#include "tools/quorumtool/quorumtool.h"

/* Each digit is a node.  The letters are those of usable, in effect, vote and protects. */
static const struct { const char *members, *heirs, *able, *flags, *verdict; } cases[] = {
	{ "1234", "1234", "1234", "uep", "Each half" },
	{ "1234", "1234", "12", "ue",
	    "Only a half with one of the nodes 1 2, because the nodes 3 4 cannot use the witness" },
	{ "123", "12", "1", "ue", "Only a complete half with node 1, because node 4 is absent, and "
	    "node 3 did not take part in the last claim, and node 2 cannot use the witness" },
	{ "1234", "", "", "ue",
	    "No half, because the nodes 1 2 3 4 did not take part in the last claim" },
	{ "1234", "", "", "e", "No half, because the nodes 1 2 3 4 cannot use the witness" },
	{ "1234", "", "", "", "No half by this witness, because it is not in effect" },
	{ "12", "12", "", "ev", "This half, because it has the vote of the witness" },
	{ "12", "1234", "2", "e", "This half, when it has won the vote of the witness" },
	{ "12", "234", "", "ue", "Not this half, because node 2 cannot use the witness" },
	{ "12", "34", "", "ue",
	    "Not this half, because the nodes 3 4 continued without it or stopped later" },
	{ "12", "", "", "ue", "Not this half, because no members have claimed the witness yet" },
	{ "1", "1234", "1", "ue",
	    "Not these members, because they are fewer than half of the nodes" },
};

static struct status status;
static char printed[1024];

static void
ids_set(struct witness_ids *ids, const char *digits)
{
	for (ids->count = 0; digits[ids->count] != '\0'; ids->count++)
		ids->id[ids->count] = (uint32_t) (digits[ids->count] - '0');
}

static void
case_set(int index)
{
	for (const char *at = cases[index].members; *at != '\0'; at++)
		status.member[status.count++].id = (uint32_t) (*at - '0');
	ids_set(&status.listed, "1234");
	ids_set(&status.witness.heirs, cases[index].heirs);
	ids_set(&status.witness.able, cases[index].able);
	status.witness.usable = strchr(cases[index].flags, 'u') != nullptr;
	status.witness.in_effect = strchr(cases[index].flags, 'e') != nullptr;
	status.witness.has_vote = strchr(cases[index].flags, 'v') != nullptr;
	status.witness.protects = strchr(cases[index].flags, 'p') != nullptr;
}

static void
print(bool hex)
{
	FILE *file = tmpfile();

	ck_assert_ptr_nonnull(file);
	ck_assert_int_eq(fflush(stdout), 0);
	ck_assert_int_eq(dup2(fileno(file), STDOUT_FILENO), STDOUT_FILENO);
	witness_print(&status, hex);
	ck_assert_int_eq(fflush(stdout), 0);
	ck_assert_int_gt(pread(STDOUT_FILENO, printed, sizeof printed - 1, 0), 0);
	(void) fclose(file);
}

START_TEST(the_verdict_has_its_reasons)
{
	char line[256];

	case_set(_i);
	print(/* hex= */ false);
	(void) snprintf(line, sizeof line, "\nCan continue:     %s\n", cases[_i].verdict);
	ck_assert_msg(strstr(printed, line) != nullptr, "%s", printed);
}
END_TEST

START_TEST(ids_follow_the_option_and_texts_make_no_lines)
{
	case_set(9);
	status.witness = (struct witness_keys) { .in_effect = true, .path = "/w\nQuorum:",
	    .state = "fails", .reason = "it\n5 is gone", .heirs = status.witness.heirs };
	print(/* hex= */ true);
	ck_assert_str_eq(printed, "Path:             /w\\x0AQuorum:\n"
	    "State:            fails, because it\\x0A5 is gone\n"
	    "Last claimed by:  0x00000003 0x00000004\n"
	    "Protected:        No\n"
	    "Can continue:     Not this half, because the nodes 0x00000003 0x00000004 continued "
	    "without it or stopped later\n");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("quorumtool_witness");
	TCase *tc = tcase_create("lines");
	SRunner *runner = srunner_create(suite);
	int failed;

	suite_add_tcase(suite, tc);
	srunner_set_fork_status(runner, CK_FORK);
	tcase_set_timeout(tc, 60);
	tcase_add_loop_test(tc, the_verdict_has_its_reasons, 0, sizeof cases / sizeof cases[0]);
	tcase_add_test(tc, ids_follow_the_option_and_texts_make_no_lines);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

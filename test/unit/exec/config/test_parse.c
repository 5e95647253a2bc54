/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the syntax of the configuration file.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/config/parse.h"
#include "test/support/libcheck.h"

struct seen {
	char text[1024];
};

static int
collect(void *host, const struct config_event *event)
{
	struct seen *seen = host;
	size_t len = strlen(seen->text);

	if (event->key == nullptr)
		(void) snprintf(seen->text + len, sizeof seen->text - len, "%u[%s] ", event->line,
		    event->section);
	else
		(void) snprintf(seen->text + len, sizeof seen->text - len, "%u%s.%s=%s| ",
		    event->line, event->section, event->key, event->value);
	return 0;
}

static int
parse(const char *text, struct seen *ret_seen, struct config_syntax_error *ret_error)
{
	*ret_seen = (struct seen) { "" };
	return config_parse(text, strlen(text), collect, ret_seen, ret_error);
}

START_TEST(syntax_sections_keys_comments)
{
	struct config_syntax_error error;
	struct seen seen;

	ck_assert_int_eq(parse("# head\n\n a  {  # why\n\tkey :  a value: with {}  \r\n  b{\n"
	    "x:\n }\n}\n# end", &seen, &error), 0);
	ck_assert_str_eq(seen.text, "3[a] 4a.key=a value: with {}| 5[a.b] 6a.b.x=| ");
	ck_assert_int_eq(parse("", &seen, &error), 0);
	ck_assert_int_eq(parse("k: v", &seen, &error), 0);
	ck_assert_str_eq(seen.text, "1.k=v| ");
}
END_TEST

/* Other formats allow these variants.  They must give the same events as one item on each line. */
START_TEST(syntax_habits)
{
	static const char *const same[] = {
		"a: {\nk: 1\nb {\nl: 2\n}\n}\n",
		"a\n{\nk: 1\nb : { # why\nl: 2\n};\n}; # end\n",
		"a { k: 1; b { l: 2 } }",
		"a{ k: 1 b: { l: 2 } } ; ",
		"\n\na { k: 1;\n b { l: 2\n}}\n",
		"a\302\240{\n\302\240k\302\240: 1\302\240\nb {\nl: 2\n}\n}\n",
		"a {\nk: 1\nb {\nl: 2 }\n}\n",
		"a {\nk: 1\nb {\nl: 2 } }\n",
	};
	struct config_syntax_error error;
	struct seen seen;

	for (size_t i = 0; i < sizeof same / sizeof same[0]; i++) {
		char *to = seen.text;

		ck_assert_int_eq(parse(same[i], &seen, &error), 0);
		for (const char *c = seen.text; *c != '\0'; c++) {
			if (*c < '0' || *c > '9' || (c > seen.text && c[-1] == '='))
				*to++ = *c;	/* without line numbers */
		}
		*to = '\0';
		ck_assert_str_eq(seen.text, "[a] a.k=1| [a.b] a.b.l=2| ");
	}
	ck_assert_int_eq(parse("a {\nexec: {x} }\n}\n", &seen, &error), 0);
	ck_assert_str_eq(seen.text, "1[a] 2a.exec={x} }| ");
	ck_assert_int_eq(parse("a {\nname: x}\n}\n", &seen, &error), 0);
	ck_assert_str_eq(seen.text, "1[a] 2a.name=x}| ");
}
END_TEST

#define TIMES_8(text) text text text text text text text text

START_TEST(syntax_errors_name_the_line)
{
	static const struct {
		const char *text, *part;
		unsigned int line;
	} bad[] = {
		{ "a {\nkey: 1\n", "section a has no '}'", 1 },
		{ "a {\n}\n}\n", "has no matching '{'", 3 },
		{ "a {\nnonsense\n}\n", "neither", 2 },
		{ "a {\n} b\n", "neither", 2 },
		{ "a { b\n}\n", "neither", 1 },
		{ "a = 1\n", "a colon separates", 1 },
		{ "a 1\n", "a colon separates", 1 },
		{ "key\357\274\232 1\n", "'key ...' is neither 'key: value' nor 'section {' nor "
		    "'}'; its colon is not an ASCII character", 1 },
		{ "a\nb\n{\n}\n", "neither", 1 },
		{ "a {\n}\nb\n", "neither", 3 },
		{ "{\n}\n", "has no name", 1 },
		{ "a {\n}\n: 3\n", "has no name", 3 },
		{ "# why\ra {\r}\r", "end with CR only", 0 },
		{ "a b {\n}\n", "without blanks", 1 },
		{ "a {\nk\303\266y: 1\n}\n", "ASCII characters", 2 },
		{ TIMES_8(TIMES_8("a{a{\n")) "a{\n", "are nested deeper", 65 },
		{ TIMES_8(TIMES_8(TIMES_8("abcde") "{\n")), "are too long", 50 },
	};
	struct config_syntax_error error;
	struct seen seen;

	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		ck_assert_int_eq(parse(bad[i].text, &seen, &error), -EBADMSG);
		ck_assert_uint_eq(error.line, bad[i].line);
		ck_assert_msg(strstr(error.text, bad[i].part) != nullptr, "%s: %s", bad[i].text,
		    error.text);
	}
	ck_assert_int_eq(config_parse("a\0b", 3, collect, &seen, &error), -EBADMSG);
}
END_TEST

START_TEST(syntax_limits)
{
	struct config_syntax_error error;
	char text[CONFIG_LINE_MAX + 16];
	struct seen seen;

	memset(text, 'k', sizeof text);
	text[CONFIG_NAME_MAX] = ':';
	text[CONFIG_LINE_MAX] = '\0';
	ck_assert_int_eq(parse(text, &seen, &error), 0);
	text[CONFIG_NAME_MAX] = 'k';
	text[CONFIG_NAME_MAX + 1] = ':';
	ck_assert_int_eq(parse(text, &seen, &error), -EBADMSG);
	text[1] = ':';
	text[CONFIG_LINE_MAX] = 'k';
	text[CONFIG_LINE_MAX + 1] = '\0';
	ck_assert_int_eq(parse(text, &seen, &error), -EBADMSG);
	ck_assert_ptr_nonnull(strstr(error.text, "longer"));
}
END_TEST

/* Any input ends with a result, and no section stays open without a message.  The loop index is the
 * seed. */
START_TEST(syntax_survives_noise)
{
	static const char letters[] = "ab{}:#\n\n \t.\001\303";
	struct config_syntax_error error;
	unsigned int seed = (unsigned int) _i;
	char text[200];

	for (int round = 0; round < 200; round++) {
		struct seen seen = { "" };
		size_t len = (size_t) rand_r(&seed) % sizeof text;
		int open = 0, r;

		for (size_t i = 0; i < len; i++)
			text[i] = letters[(size_t) rand_r(&seed) % (sizeof letters - 1)];
		r = config_parse(text, len, collect, &seen, &error);
		for (size_t i = 0; r == 0 && i < len; i++) {
			bool alone = i == 0 || text[i - 1] == '\n';

			open -= alone && text[i] == '}';
		}
		ck_assert(r == 0 || r == -EBADMSG);
		if (r == 0)
			ck_assert_int_le(open, 0);
		else
			ck_assert_uint_ge(error.line, 1);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("config syntax");
	SRunner *runner = srunner_create(suite);
	TCase *tc = tcase_create("syntax");
	int failed;

	tcase_set_timeout(tc, 30);
	suite_add_tcase(suite, tc);
	tcase_add_test(tc, syntax_sections_keys_comments);
	tcase_add_test(tc, syntax_habits);
	tcase_add_test(tc, syntax_errors_name_the_line);
	tcase_add_test(tc, syntax_limits);
	tcase_add_loop_test(tc, syntax_survives_noise, 0, 50);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

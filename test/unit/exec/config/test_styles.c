/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests that one configuration has the same meaning in all the ways in which people write and save
 * it.  The loop index is the seed for a way of writing.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/config/config.h"
#include "exec/config/schema.h"
#include "test/support/libcheck.h"

#define SEEDS		400
#define TEXT_BYTES	16384u

enum kind { OPEN, CLOSE, NUMBER, TIME, WORD, ADDRESS, FREE };

static const struct item { enum kind kind; const char *name, *value; } items[] = {
	{ OPEN, "totem", nullptr },
		{ NUMBER, "version", "2" }, { FREE, "cluster_name", "the bank" },
		{ TIME, "token", "5000" }, { TIME, "join", "60" }, { WORD, "transport", "udpu" },
		{ WORD, "secauth", "off" }, { NUMBER, "netmtu", "1400" },
		{ OPEN, "interface", nullptr }, { NUMBER, "mcastport", "5407" },
		{ CLOSE, nullptr, nullptr },
	{ CLOSE, nullptr, nullptr },
	{ OPEN, "nodelist", nullptr },
		{ OPEN, "node", nullptr }, { ADDRESS, "ring0_addr", "10.0.0.1" },
		{ NUMBER, "nodeid", "17" }, { FREE, "name", "alpha" }, { CLOSE, nullptr, nullptr },
		{ OPEN, "node", nullptr }, { ADDRESS, "ring0_addr", "beta-2.example" },
		{ NUMBER, "nodeid", "18" }, { CLOSE, nullptr, nullptr },
	{ CLOSE, nullptr, nullptr },
	{ OPEN, "logging", nullptr },
		{ WORD, "to_logfile", "yes" }, { FREE, "logfile", "/var/log/ring.log" },
		{ WORD, "debug", "trace" }, { WORD, "syslog_priority", "warning" },
		{ OPEN, "logger_subsys", nullptr }, { WORD, "subsys", "CPG" },
		{ WORD, "debug", "on" },
		{ CLOSE, nullptr, nullptr },
	{ CLOSE, nullptr, nullptr },
};

struct writer {
	unsigned int seed;
	bool inner;		/* the line already contains something */
	size_t len;
	char text[TEXT_BYTES];
};

static unsigned int
chance(struct writer *w, unsigned int count)
{
	return (unsigned int) rand_r(&w->seed) / 7 % count;
}

static const char *
one_of(struct writer *w, const char *const *texts, unsigned int count)
{
	return texts[chance(w, count)];
}
#define ONE_OF(w, ...) one_of(w, (const char *const[]) { __VA_ARGS__ }, \
	sizeof (const char *const[]) { __VA_ARGS__ } / sizeof (const char *))

static void
put(struct writer *w, const char *text)
{
	size_t len = strlen(text);

	ck_assert_uint_lt(w->len + len, sizeof w->text);
	memcpy(w->text + w->len, text, len + 1);
	w->len += len;
}

static void
put_name(struct writer *w, const char *name)
{
	bool upper = chance(w, 6) == 0;

	for (; *name != '\0'; name++) {
		char letter[2] = { upper && *name >= 'a' && *name <= 'z'
		    ? (char) (*name - 'a' + 'A') : *name, '\0' };

		put(w, letter);
	}
}

static void
line_end(struct writer *w)
{
	put(w, ONE_OF(w, "\n", "\n", " \n", "\n\n", "\t\n# a: comment { of } its own\n"));
	put(w, ONE_OF(w, "", "\t", "    ", "\302\240 "));
	w->inner = false;
}

static void
put_value(struct writer *w, const struct item *item)
{
	static const char *const quotes[][2] = { { "\"", "\"" }, { "'", "'" },
	    { "\342\200\234", "\342\200\235" }, { "\342\200\236", "\342\200\234" } };
	const char *const *quote = quotes[chance(w, sizeof quotes / sizeof quotes[0])];
	bool quoted = chance(w, 4) == 0;
	char number[32];

	put(w, quoted ? quote[0] : "");
	if (item->kind == NUMBER && chance(w, 3) == 0) {
		(void) snprintf(number, sizeof number, "0x%lx", strtoul(item->value, nullptr, 10));
		put(w, number);
	} else {
		put(w, item->value);
	}
	if (item->kind == TIME)
		put(w, ONE_OF(w, "", "", " ms", "ms", " MS"));
	put(w, quoted ? quote[1] : "");
}

static void
put_key(struct writer *w, const struct item *item)
{
	/* Free text includes a ';' or a comment behind it, so it needs a line of its own. */
	if (w->inner && (item->kind == FREE || chance(w, 2) == 0))
		line_end(w);
	put_name(w, item->name);
	put(w, w->inner ? ": " : ONE_OF(w, ": ", ": ", ":", " : ", ":\t", ":\302\240"));
	put_value(w, item);
	if (item->kind == FREE) {
		line_end(w);
		return;
	}
	if (chance(w, 5) == 0) {
		put(w, ONE_OF(w, " # why", "\t# it's { this", " #"));
		line_end(w);
	} else if (!w->inner) {
		put(w, ONE_OF(w, "", "", ";", ","));
		line_end(w);
	} else {
		put(w, ONE_OF(w, ";", "; ", " ", " ; "));
	}
}

static void
put_open(struct writer *w, const struct item *item)
{
	put_name(w, item->name);
	put(w, w->inner ? ONE_OF(w, " { ", "{ ", ": { ")
	    : ONE_OF(w, " {", "{", ": {", "\n{", " \n\n\t{ "));
	w->inner = true;
	if (chance(w, 2) == 0)
		line_end(w);
}

static void
put_close(struct writer *w)
{
	put(w, ONE_OF(w, "}", "} ", "};", "} ;"));
	w->inner = true;
	if (chance(w, 3) > 0)
		line_end(w);
}

static void
write_styled(struct writer *w)
{
	put(w, ONE_OF(w, "", "", "\357\273\277"));
	for (size_t i = 0; i < sizeof items / sizeof items[0]; i++) {
		if (items[i].kind == OPEN)
			put_open(w, &items[i]);
		else if (items[i].kind == CLOSE)
			put_close(w);
		else
			put_key(w, &items[i]);
	}
}

/* Saves the text as some editors do.  Returns its length in bytes. */
static size_t
save(struct writer *w, char to[TEXT_BYTES * 2])
{
	const char *end = ONE_OF(w, "\n", "\n", "\r\n");
	size_t len = 0;

	for (const char *c = w->text; *c != '\0'; c++) {
		const char *part = *c == '\n' ? end : nullptr;
		size_t part_len = part != nullptr ? strlen(part) : 1;

		memcpy(to + len, part != nullptr ? part : c, part_len);
		len += part_len;
	}
	return len;
}

static void
show(enum config_scope scope, const void *base, char *to, size_t size)
{
	for (size_t i = 0; i < config_key_count; i++) {
		const struct config_key *key = &config_keys[i];
		const char *at = (const char *) base + key->offset;
		size_t len = strlen(to);
		uint64_t number;

		if (key->scope != scope || key->effect != CONFIG_USED)
			continue;
		memcpy(&number, at, sizeof number);
		if (config_type_is_text(key->type))
			(void) snprintf(to + len, size - len, "%s=%s\n", key->key, at);
		else
			(void) snprintf(to + len, size - len, "%s=%" PRIu64 "\n", key->key, number);
	}
}

/* Writes all values of the text to `to`. */
static void
read_text(const char *text, size_t len, char *to, size_t size)
{
	static struct config config;
	struct config_reports reports;

	ck_assert_int_eq(config_reports_init(&reports), 0);
	config_init(&config);
	if (config_read_text(&config, "t", text, len, &reports) == 0)
		config_finish(&config, "t", &reports);
	to[0] = '\0';
	for (size_t i = 0; i < reports.count; i++) {
		if (reports.report[i].kind != CONFIG_NOTE)
			(void) snprintf(to + strlen(to), size - strlen(to), "%s\n",
			    reports.report[i].text);
	}
	show(CONFIG_SCOPE_ROOT, &config, to, size);
	show(CONFIG_SCOPE_LINK, &config.link[0], to, size);
	show(CONFIG_SCOPE_LOG, &config.log, to, size);
	for (size_t i = 0; i < config.node_count; i++)
		show(CONFIG_SCOPE_NODE, &config.nodes[i], to, size);
	for (size_t i = 0; i < config.subsys_count; i++)
		show(CONFIG_SCOPE_LOG, &config.subsys[i], to, size);
	config_reports_done(&reports);
}

static void
write_plain(char *to, size_t size)
{
	to[0] = '\0';
	for (size_t i = 0; i < sizeof items / sizeof items[0]; i++) {
		const struct item *item = &items[i];
		size_t len = strlen(to);

		if (item->kind == OPEN)
			(void) snprintf(to + len, size - len, "%s {\n", item->name);
		else if (item->kind == CLOSE)
			(void) snprintf(to + len, size - len, "}\n");
		else
			(void) snprintf(to + len, size - len, "%s: %s\n", item->name, item->value);
	}
}

START_TEST(styles_mean_the_same)
{
	static struct writer w;
	static char saved[TEXT_BYTES * 2], plain[TEXT_BYTES];
	static char expected[65536], seen[65536];
	size_t len;

	write_plain(plain, sizeof plain);
	read_text(plain, strlen(plain), expected, sizeof expected);
	ck_assert_ptr_nonnull(strstr(expected, "ring0_addr=beta-2.example\n"));
	w = (struct writer) { .seed = (unsigned int) _i };
	write_styled(&w);
	len = save(&w, saved);
	read_text(saved, len, seen, sizeof seen);
	ck_assert_msg(strcmp(seen, expected) == 0, "seed %d is read as\n%s\n%s", _i, seen, w.text);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("config styles");
	SRunner *runner = srunner_create(suite);
	TCase *tc = tcase_create("styles");
	int failed;

	tcase_set_timeout(tc, 30);
	suite_add_tcase(suite, tc);
	tcase_add_loop_test(tc, styles_mean_the_same, 0, SEEDS);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

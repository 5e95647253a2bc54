/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the configuration: reads a text, checks it and derives the final values.  Each report must
 * be a single line that ends.  An ASCII text must give the same reports when it is saved as UTF-16.
 * The keys of a valid text are compared with another configuration, as `corosync -t` does with the
 * copy of a running daemon.
 */
#include "exec/config/change.h"
#include "exec/config/keys.h"
#include "test/fuzz/input.h"

#define WIDE_TEXT_MAX	4096u	/* longer texts take time and find nothing new */
#define OTHER_TEXT	"totem {\nversion: 2\ncluster_name: a\n}\nnodelist {\nnode {\nnodeid: 1\n" \
			"ring0_addr: 192.0.2.1\nring1_addr: 198.51.100.1\n}\n}\n"

static struct config config, other;

static void
read_text(const char *text, size_t len, struct config_reports *reports)
{
	reports->count = reports->lost_count = reports->error_count = 0;
	config_init(&config);
	if (config_read_text(&config, "fuzz.conf", text, len, reports) == 0)
		config_finish(&config, "fuzz.conf", reports);
	else
		FUZZ_REQUIRE(reports->error_count > 0);
}

static void
reports_check(const struct config_reports *reports)
{
	FUZZ_REQUIRE(reports->count <= CONFIG_REPORTS_MAX);
	for (size_t i = 0; i < reports->count; i++) {
		const char *line = reports->report[i].text;

		FUZZ_REQUIRE(memchr(line, '\0', CONFIG_REPORT_BYTES_MAX) != NULL);
		FUZZ_REQUIRE(strchr(line, '\n') == NULL);
	}
	FUZZ_REQUIRE(config.node_count <= CONFIG_NODES_MAX);
	for (size_t i = 1; i < config.node_count && reports->error_count == 0; i++)
		FUZZ_REQUIRE(config.nodes[i - 1].node_id <= config.nodes[i].node_id);
}

static int
item_compare(void *host, const struct config_item *item)
{
	const char *value = item->width == CONFIG_STRING ? item->text : "1";

	(void) host;
	(void) config_change_is_common(item->key);
	if (config_change_restarts(item->key, value, "", &config, &other)) {
		(void) config_change_blocks(item->key, &config, &other);
		(void) config_change_splits(item->key);
	}
	return 0;
}

static bool
is_ascii(const char *text, size_t len)
{
	for (size_t i = 0; i < len; i++) {
		if (text[i] <= 0)
			return false;
	}
	return len > 0 && len <= WIDE_TEXT_MAX;
}

static void
wide_check(const char *text, size_t len, struct config_reports *reports)
{
	size_t count = reports->count, error_count = reports->error_count;
	char *wide = malloc(len * 2);

	FUZZ_REQUIRE(wide != NULL);
	for (size_t i = 0; i < len; i++) {
		wide[i * 2] = text[i];
		wide[i * 2 + 1] = '\0';
	}
	read_text(wide, len * 2, reports);
	FUZZ_REQUIRE(reports->count == count && reports->error_count == error_count);
	free(wide);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	/* shared by all executions, because its allocation takes longest */
	static struct config_reports reports;
	struct input in = { .at = data, .left = len };
	char *text;

	if (reports.report == NULL) {
		FUZZ_REQUIRE(config_reports_init(&reports) == 0);
		read_text(OTHER_TEXT, strlen(OTHER_TEXT), &reports);
		FUZZ_REQUIRE(reports.error_count == 0);
		memcpy(&other, &config, sizeof other);
	}
	text = (char *) input_block(&in, len, &len);
	read_text(text, len, &reports);
	reports_check(&reports);
	if (reports.error_count == 0)
		FUZZ_REQUIRE(config_items(&config, text, len, item_compare, NULL) == 0);
	if (is_ascii(text, len))
		wide_check(text, len, &reports);
	if (reports.error_count == 0) {
		config_check_votes(&config, "fuzz.conf", text, len, &reports);
		(void) config_link_fault_new(&other, &config, &reports);
		reports_check(&reports);
	}
	free(text);
	return 0;
}

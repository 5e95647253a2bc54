/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the configuration: reads a text, checks it and derives the final values.  Each report must
 * be a single line that ends.  An ASCII text must be refused when it is saved as UTF-16.
 * The keys of a valid text are compared with another configuration, as `corosync -t` does with the
 * copy of a running daemon.  The text is also reloaded by a daemon that runs with the other one,
 * and the reverse.
 */
#include "exec/address/start.h"
#include "exec/config/change.h"
#include "exec/config/keys.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/daemon/reload_internal.h"
#include "exec/log/log.h"
#include "exec/ring/shell.h"
#include "test/fuzz/input.h"

#define WIDE_TEXT_MAX	4096u	/* longer texts take time and find nothing new */
#define OTHER_TEXT	"totem {\nversion: 2\ncluster_name: a\n}\nnodelist {\nnode {\nnodeid: 1\n" \
			"ring0_addr: 192.0.2.1\nring1_addr: 198.51.100.1\n}\n}\n"

static struct reload_file fuzzed, other;

/* The files of the reload name these parts of the daemon.  Only the first two are called. */
bool
daemon_key_equal(const struct crypto *a, const struct crypto *b)
{
	(void) a, (void) b;
	return false;
}

void
log_write(unsigned int subsys, int priority, const char *function, const char *file, int line,
    const char *format, ...)
{
	(void) subsys, (void) priority, (void) function, (void) file, (void) line, (void) format;
}

uint64_t
shell_now_ns(void)
{
	abort();
}

void
shell_keys_set(struct shell *shell, const struct net_keys *keys)
{
	(void) shell, (void) keys;
	abort();
}

struct links *
shell_links(struct shell *)
{
	abort();
}

const struct net_address *
start_link(const struct start *start, uint32_t link)
{
	(void) start, (void) link;
	abort();
}

static void
read_text(const char *text, size_t len, struct config_reports *reports)
{
	reports->count = reports->lost_count = reports->error_count = 0;
	config_init(&fuzzed.config);
	if (config_read_text(&fuzzed.config, "fuzz.conf", text, len, reports) == 0)
		config_finish(&fuzzed.config, "fuzz.conf", reports);
	else
		FUZZ_REQUIRE(reports->error_count > 0);
}

static void
reports_check(const struct config_reports *reports)
{
	FUZZ_REQUIRE(reports->count <= CONFIG_REPORTS_MAX);
	for (size_t i = 0; i < reports->count; i++) {
		const char *line = reports->report[i].text;

		FUZZ_REQUIRE(memchr(line, '\0', CONFIG_REPORT_BYTES_MAX) != nullptr);
		FUZZ_REQUIRE(strchr(line, '\n') == nullptr);
	}
	FUZZ_REQUIRE(fuzzed.config.node_count <= CONFIG_NODES_MAX);
	for (size_t i = 1; i < fuzzed.config.node_count && reports->error_count == 0; i++)
		FUZZ_REQUIRE(fuzzed.config.nodes[i - 1].node_id <= fuzzed.config.nodes[i].node_id);
}

static int
item_compare(void *, const struct config_item *item)
{
	static struct config_change change;

	(void) snprintf(change.key, sizeof change.key, "%s", item->key);
	(void) snprintf(change.before, sizeof change.before, "%s",
	    item->width == CONFIG_STRING ? item->text : "1");
	(void) config_change_is_common(item->key);
	(void) config_change_needs(&change, &fuzzed.config, &other.config);
	return 0;
}

static struct kv *
keys_make(const struct config *of, const char *text, size_t len)
{
	struct kv *keys = kv_new(KV_CLIENT_BYTES_MAX);

	FUZZ_REQUIRE(keys != nullptr);
	return daemon_keys_of_file(keys, of, text, len) == 0 ? keys : kv_free(keys);
}

/* The list with a new key has one more line, and the others are unchanged. */
static void
list_check(struct reload_file *file, struct kv *keys)
{
	static const char line[] = CS_LIST_KEY_PRINT " none\n";
	static struct daemon daemon;
	struct cs_config_file told = { .error = 0 };
	struct text print = TEXT_NEW(80);
	char *common = reload_list_make(&file->config, keys, ""), *list;
	size_t at = 0;

	reload_key_tell(&daemon, file, &told, &print);
	list = reload_list_make(&file->config, keys, print.str);
	FUZZ_REQUIRE(common != nullptr && list != nullptr);
	while (common[at] != '\0' && strncmp(list + at, line, strlen(line)) != 0)
		at += strcspn(common + at, "\n") + 1;
	FUZZ_REQUIRE(strlen(list) == strlen(common) + strlen(line) && memcmp(list, common, at) == 0
	    && strcmp(list + at + strlen(line), common + at) == 0);
	free(common);
	free(list);
}

/* Afterwards no key differs that needs a restart.  Returns the keys of the file. */
static struct kv *
reload_check(const struct config *now, struct kv *running, struct reload_file *file)
{
	struct config_change change = { .key = "" };

	file->fixed = (struct reload_fixed) { .line = 0 };
	FUZZ_REQUIRE(reload_fixed_keep(now, running, file) == 0);
	while (reload_change_next(running, file->keys, &change))
		FUZZ_REQUIRE(config_change_needs(&change, now, &file->config)
		    == CONFIG_NEEDS_RELOAD);
	return file->keys;
}

static void
reloads_check(const char *text, size_t len)
{
	struct kv *keys = keys_make(&fuzzed.config, text, len);

	if (keys == nullptr)
		return;
	list_check(&fuzzed, keys);
	other.keys = keys_make(&other.config, OTHER_TEXT, strlen(OTHER_TEXT));
	fuzzed.keys = keys;
	(void) kv_free(reload_check(&fuzzed.config, keys, &other));
	keys = keys_make(&other.config, OTHER_TEXT, strlen(OTHER_TEXT));
	(void) kv_free(reload_check(&other.config, keys, &fuzzed));
	(void) kv_free(keys);
}

static bool
is_ascii(const char *text, size_t len)
{
	for (size_t i = 0; i < len; i++) {
		if (text[i] <= 0)
			return false;
	}
	/* A single line may be a comment, which can have zero bytes. */
	return len > 0 && memchr(text, '\n', len) != nullptr && len <= WIDE_TEXT_MAX;
}

static void
wide_check(const char *text, size_t len, struct config_reports *reports)
{
	char *wide = malloc(len * 2);

	FUZZ_REQUIRE(wide != nullptr);
	for (size_t i = 0; i < len; i++) {
		wide[i * 2] = text[i];
		wide[i * 2 + 1] = '\0';
	}
	read_text(wide, len * 2, reports);
	FUZZ_REQUIRE(reports->error_count > 0);
	free(wide);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	/* shared by all executions, because its allocation takes longest */
	static struct config_reports reports;
	struct input in = { .at = data, .left = len };
	char *text;

	if (reports.report == nullptr) {
		FUZZ_REQUIRE(config_reports_init(&reports) == 0);
		read_text(OTHER_TEXT, strlen(OTHER_TEXT), &reports);
		FUZZ_REQUIRE(reports.error_count == 0);
		memcpy(&other.config, &fuzzed.config, sizeof other.config);
	}
	text = (char *) input_block(&in, len, &len);
	read_text(text, len, &reports);
	reports_check(&reports);
	if (reports.error_count == 0) {
		FUZZ_REQUIRE(config_items(&fuzzed.config, text, len, item_compare, nullptr) == 0);
		reloads_check(text, len);
	}
	if (reports.error_count == 0) {
		config_check_votes(&fuzzed.config, "fuzz.conf", text, len, &reports);
		(void) config_link_fault_new(&other.config, &fuzzed.config, &reports);
		reports_check(&reports);
	}
	if (is_ascii(text, len))
		wide_check(text, len, &reports);
	free(text);
	return 0;
}

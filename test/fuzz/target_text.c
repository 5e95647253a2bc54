/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes how the tools read lines of a file and show names.  A shown name has no control
 * character, and its escapes lead back to the original bytes.  The same text is also a line of the
 * log, which gets the names of nodes, and a client's name of a key for the statistics of links.
 */
#include <errno.h>

#include <corosync/util/json.h>
#include "exec/config/config.h"
#include "exec/observer/internal.h"
#include "exec/stats/stats_internal.h"
#include "test/fuzz/input.h"
#include "tools/common/lines.h"
#include "tools/common/text.h"

#define BYTES_MAX	512u

static bool
line_check(char *line, void *)
{
	FUZZ_REQUIRE(strchr("# \t", line[0]) == nullptr && strpbrk(line, "\r\n") == nullptr);
	return true;
}

static void
shown_check(const uint8_t *shown, size_t left, const uint8_t *data, size_t len)
{
	size_t at = 0;

	for (size_t size; left > 0; shown += size, left -= size) {
		const bool escape = text_is_escape(shown, left);
		const char digits[3] = { (char) shown[2], (char) shown[3] };

		size = escape ? 4 : 1;
		FUZZ_REQUIRE(shown[0] >= 0x20 && shown[0] != 0x7f && at < len);
		FUZZ_REQUIRE(data[at++] == (escape ? strtoul(digits, nullptr, 16) : shown[0]));
	}
	FUZZ_REQUIRE(at == len);
}

static const uint32_t node_ids[] = { 1, 2, 10, UINT32_MAX };

/* A few names of node 2 fill a line. */
static const char *
name_give(void *, uint32_t node_id)
{
	static char long_name[OBSERVER_LINE_BYTES / 4];

	memset(long_name, 'x', sizeof long_name - 1);
	return node_id == 1 ? "node 1 %s" : node_id == 2 ? long_name : node_id == 3 ? "" : nullptr;
}

/* Names only make a line longer, and the text behind its head stays as it is. */
static void
named_check(const char *text)
{
	static struct observer observer = { .config.name = name_give };
	const size_t head = strcspn(text, ":");
	char line[OBSERVER_LINE_BYTES];
	size_t len;

	observer_text_named(&observer, text, head, line);
	len = strlen(line);
	FUZZ_REQUIRE(len >= strlen(text) && len < sizeof line);
	if (len < sizeof line - 1)
		FUZZ_REQUIRE(strcmp(line + strcspn(line, ":"), text + head) == 0);
}

static int
node_give(const void *, size_t index, uint32_t *ret_node_id)
{
	if (index >= sizeof node_ids / sizeof node_ids[0])
		return -ENOENT;
	*ret_node_id = node_ids[index];
	return 0;
}

static struct cs_link_info
link_give(const void *host, uint32_t node_id, uint32_t link)
{
	FUZZ_REQUIRE(node_id != 0 && config_has_link(host, link));
	return (struct cs_link_info) { .mtu = node_id };
}

/* A key exists if it is in the list of all keys, and the next key is the next one of that list. */
static void
key_check(const char *key)
{
	static struct config config = { .links = 0x83 };
	static struct stats stats = { .from = { .config = &config, .node = node_give,
	    .link = link_give, .host = &config } };
	static char all[1024][64];
	static size_t count;
	const char *next = "";
	struct cs_value value;
	size_t low = 0;

	if (stats.from.store == nullptr) {
		stats.from.store = kv_new(KV_CLIENT_BYTES_MAX);
		FUZZ_REQUIRE(stats.from.store != nullptr && stats_links_provide(&stats) == 0);
		for (; kv_next(stats.from.store, "", next, &next, &value) == 0; next = all[count++])
			(void) snprintf(all[count], sizeof all[0], "%s", next);
		FUZZ_REQUIRE(count > 0 && count % 12 == 0);	/* four nodes with three links */
	}
	for (size_t step = 512; step > 0; step /= 2)
		if (low + step <= count && strcmp(all[low + step - 1], key) <= 0)
			low += step;
	FUZZ_REQUIRE((kv_get(stats.from.store, key, &value) == 0)
	    == (low > 0 && strcmp(all[low - 1], key) == 0));
	if (kv_next(stats.from.store, "", key, &next, &value) == 0)
		FUZZ_REQUIRE(low < count && strcmp(next, all[low]) == 0);
	else
		FUZZ_REQUIRE(low == count);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static uint8_t shown[16 * BYTES_MAX];
	static FILE *memory;
	FILE *const real_out = stdout, *const real_err = stderr, *file;
	size_t shown_len, json_len;
	char *text;

	if (len == 0 || len > BYTES_MAX)
		return 0;
	if (memory == nullptr)
		memory = fmemopen(shown, sizeof shown, "w");
	file = fmemopen((void *) (uintptr_t) data, len, "r");
	FUZZ_REQUIRE(memory != nullptr && file != nullptr && fseek(memory, 0, SEEK_SET) == 0);
	stdout = stderr = memory;
	text_write(data, len, /* ascii= */ len % 2 == 0);
	shown_len = (size_t) ftell(memory);
	json_print(json_new_text(data, len), JSON_LINE);
	json_len = (size_t) ftell(memory) - shown_len - 1;	/* without the newline */
	if (lines_read(file, "", line_check, nullptr))
		FUZZ_REQUIRE(memchr(data, 0, len) == nullptr || memchr(data, '#', len) != nullptr);
	else
		FUZZ_REQUIRE(memchr(data, 0, len) != nullptr || memchr(data, '\r', len) != nullptr);
	stdout = real_out;
	stderr = real_err;
	FUZZ_REQUIRE(fclose(file) == 0 && fflush(memory) == 0);
	shown_check(shown, shown_len, data, len);
	for (size_t i = 0; i < json_len; i++)
		FUZZ_REQUIRE(shown[shown_len + i] >= 0x20);
	text = strndup((const char *) data, len);
	FUZZ_REQUIRE(text != nullptr);
	named_check(text);
	if (strlen(text) <= CS_STORE_KEY_MAX)
		key_check(text);
	free(text);
	return 0;
}

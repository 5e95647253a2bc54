/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes how the tools read lines of a file and show names.  A shown name has no control
 * character, and its escapes lead back to the original bytes.
 */
#include "test/fuzz/input.h"
#include "tools/common/lines.h"
#include "tools/common/text.h"

#define BYTES_MAX	512u

static bool
line_check(char *line, void *data)
{
	(void) data;
	FUZZ_REQUIRE(strchr("# \t", line[0]) == NULL && strpbrk(line, "\r\n") == NULL);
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
		FUZZ_REQUIRE(data[at++] == (escape ? strtoul(digits, NULL, 16) : shown[0]));
	}
	FUZZ_REQUIRE(at == len);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static uint8_t shown[16 * BYTES_MAX];
	static FILE *memory;
	FILE *const real_out = stdout, *const real_err = stderr, *file;
	size_t shown_len, json_len;

	if (len == 0 || len > BYTES_MAX)
		return 0;
	if (memory == NULL)
		memory = fmemopen(shown, sizeof shown, "w");
	file = fmemopen((void *) (uintptr_t) data, len, "r");
	FUZZ_REQUIRE(memory != NULL && file != NULL && fseek(memory, 0, SEEK_SET) == 0);
	stdout = stderr = memory;
	text_write(data, len, /* ascii= */ len % 2 == 0);
	shown_len = (size_t) ftell(memory);
	json_text(data, len);
	json_len = (size_t) ftell(memory) - shown_len;
	FUZZ_REQUIRE(lines_read(file, "", line_check, NULL) == (memchr(data, 0, len) == NULL));
	stdout = real_out;
	stderr = real_err;
	FUZZ_REQUIRE(fclose(file) == 0 && fflush(memory) == 0);
	shown_check(shown, shown_len, data, len);
	for (size_t i = 0; i < json_len; i++)
		FUZZ_REQUIRE(shown[shown_len + i] >= 0x20);
	return 0;
}

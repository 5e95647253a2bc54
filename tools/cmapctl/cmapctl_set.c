/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-cmapctl: changing keys, with values as people type them.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/integer.h>
#include "tools/cmapctl/cmapctl.h"
#include "tools/common/lines.h"
#include "tools/common/patience.h"
#include "tools/common/setting.h"
#include "tools/common/trouble.h"

#define VALUE_MAX	16384u	/* bytes; larger ones are refused by the daemon */

/* Numbers are decimal, or hexadecimal with 0x. */
static int
base_of(const char *text)
{
	const char *digits = text + strspn(text, "+-");

	return digits[0] == '0' && (digits[1] | 0x20) == 'x' ? 16 : 10;
}

/* What will be stored. */
struct value {
	cmap_value_types_t type;
	size_t len;
	union {
		float flt;
		double dbl;
		uint8_t bytes[VALUE_MAX + 1];
	} data;
};

static bool
real_parse(const char *text, struct value *value)
{
	char *end;
	const double number = strtod(text, &end);

	if (value->type == CMAP_VALUETYPE_FLOAT) {
		value->data.flt = (float) number;
		value->len = sizeof value->data.flt;
	} else {
		value->data.dbl = number;
		value->len = sizeof value->data.dbl;
	}
	return end != text && *end == '\0';
}

/* The value is the content of a file. */
static bool
file_read(const char *path, struct value *value)
{
	const bool is_stdin = strcmp(path, "-") == 0;
	FILE *file = is_stdin ? stdin : fopen(path, "re");
	bool failed;

	if (file == nullptr) {
		fprintf(stderr, "Can't open input file %s: %s\n", path, strerror(errno));
		return false;
	}
	value->len = fread(value->data.bytes, 1, sizeof value->data.bytes, file);
	failed = ferror(file) != 0;
	if (failed)
		fprintf(stderr, "Can't read input file %s: %s\n", path, strerror(errno));
	else if (value->len > VALUE_MAX)
		fprintf(stderr, "The input file %s has more than %u bytes, which no key can hold\n",
		    path, VALUE_MAX);
	if (!is_stdin)
		(void) fclose(file);
	return !failed && value->len <= VALUE_MAX;
}

static bool
string_copy(const char *text, struct value *value)
{
	value->len = strlen(text) + 1;
	if (value->len > VALUE_MAX) {
		fprintf(stderr, "The text has more than %u bytes, which no key can hold\n",
		    VALUE_MAX - 1);
		return false;
	}
	memcpy(value->data.bytes, text, value->len);
	return true;
}

/* False after a message. */
static bool
value_parse(const char *type, const char *text, struct value *value)
{
	uint64_t number = 0;
	bool valid;

	if (!type_parse(type, &value->type)) {
		fprintf(stderr, "Unknown type %s\n", type);
		return false;
	}
	if (value->type == CMAP_VALUETYPE_BINARY)
		return file_read(text, value);
	if (value->type == CMAP_VALUETYPE_STRING)
		return string_copy(text, value);
	if (value->type == CMAP_VALUETYPE_FLOAT || value->type == CMAP_VALUETYPE_DOUBLE)
		valid = real_parse(text, value);
	else
		valid = integer_parse(value->type, text, base_of(text), &number);
	if (!valid) {
		fprintf(stderr, "%s is not valid %s type value\n", text, type);
		return false;
	}
	if (value->type > CMAP_VALUETYPE_UINT64)
		return true;
	value->len = integer_size(value->type);
	if (!integer_store(value->type, number, value->data.bytes)) {
		fprintf(stderr, "%s is not valid %s integer\n", text, type);
		return false;
	}
	return true;
}

int
set_text(cmap_handle_t cmap, const char *key, const char *type, const char *text)
{
	static struct value value;
	cs_error_t error;

	if (!value_parse(type, text, &value))
		return EXIT_FAILURE;
	patience_begin(PROGRAM);
	error = cmap_set(cmap, key, &value.data, value.len, value.type);
	patience_end();
	if (error == CS_OK) {
		if (value.type != CMAP_VALUETYPE_BINARY)	/* Its text names a file. */
			setting_warn(PROGRAM, key, text);
		return EXIT_SUCCESS;
	}
	fprintf(stderr, "Failed to set key %s. Error %s\n", key, cs_strerror(error));
	trouble_denied(PROGRAM, error);
	return EXIT_FAILURE;
}

int
delete_key(cmap_handle_t cmap, const char *key)
{
	cs_error_t error;

	patience_begin(PROGRAM);
	error = cmap_delete(cmap, key);
	patience_end();
	if (error == CS_OK)
		return EXIT_SUCCESS;
	fprintf(stderr, "Can't delete key %s. Error %s\n", key, cs_strerror(error));
	trouble_denied(PROGRAM, error);
	return EXIT_FAILURE;
}

int
delete_prefix(cmap_handle_t cmap, const char *prefix)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	cmap_iter_handle_t iteration;
	cs_error_t error = cmap_iter_init(cmap, prefix, &iteration);
	int status = EXIT_SUCCESS;

	if (error != CS_OK) {
		fprintf(stderr, "Failed to initialize iteration. Error %s\n", cs_strerror(error));
		return EXIT_FAILURE;
	}
	while ((error = cmap_iter_next(cmap, iteration, key, nullptr, nullptr)) == CS_OK)
		if (delete_key(cmap, key) != EXIT_SUCCESS)
			status = EXIT_FAILURE;
	(void) cmap_iter_finalize(cmap, iteration);
	if (error == CS_ERR_NO_SECTIONS)
		return status;
	fprintf(stderr, "Failed to go to the next key. Error %s\n", cs_strerror(error));
	return EXIT_FAILURE;
}

/* --- files --- */

/* The word at `*rest`, which then begins behind the blanks that follow; NULL: there is none. */
static char *
word_take(char **rest)
{
	char *word = *rest + strspn(*rest, " \t");
	char *end = word + strcspn(word, " \t");

	*rest = end + strspn(end, " \t");
	if (end == word)
		return nullptr;
	*end = '\0';
	return word;
}

static int
line_load(cmap_handle_t cmap, char *line)
{
	char *rest = line;
	const char *key = word_take(&rest), *type;

	if (key == nullptr)
		return EXIT_SUCCESS;
	if (strcmp(key, "^^") == 0) {	/* it would delete all keys */
		fprintf(stderr, "A prefix is required after ^^\n");
		return EXIT_FAILURE;
	}
	if (key[0] == '^' && key[1] == '^')
		return delete_prefix(cmap, key + 2);
	if (key[0] == '^')
		return delete_key(cmap, key + 1);
	type = word_take(&rest);
	if (type == nullptr || (rest[0] == '\0' && strcmp(type, "str") != 0)) {
		fprintf(stderr, "Both type and value for key %s are required\n", key);
		return EXIT_FAILURE;
	}
	return set_text(cmap, key, type, rest);
}

static bool
line_take(char *line, void *cmap)
{
	lines_trim(line);
	return line_load(*(cmap_handle_t *) cmap, line) == EXIT_SUCCESS;
}

int
load_file(cmap_handle_t cmap, const char *path)
{
	FILE *file = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
	bool good;

	if (file == nullptr) {
		fprintf(stderr, "Couldn't open file %s: %s\n", path, strerror(errno));
		return EXIT_FAILURE;
	}
	good = lines_read(file, path, line_take, &cmap);
	if (file != stdin)
		(void) fclose(file);
	return good ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-objctl: printing the tree.  The text is that of the 1.x generation, which prints what is
 * below runtime.connections without the word "connections".
 */
#include <ctype.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <corosync/cmap.h>
#include "tools/common/text.h"
#include "tools/common/value.h"
#include "tools/objctl/objctl.h"

/* The keys of a connection in the order of the 1.x generation, since scripts may rely on it.  Other
 * keys follow. */
static const char *const order[] = { "service_id", "client_pid", "responses", "dispatched",
	"requests", "sem_retry_count", "send_retry_count", "recv_retry_count", "flow_control",
	"flow_control_count", "queue_size", "invalid_request", "overload" };
#define ORDER_COUNT	(sizeof order / sizeof order[0])

static size_t
rank(const struct entry *entry)
{
	const char *key = strrchr(entry->name, '.');
	size_t i = 0;

	while (key != nullptr && i < ORDER_COUNT && strcmp(order[i], key + 1) != 0)
		i++;
	return i;
}

/* Sorts the keys of each connection, and leaves everything else as it is. */
static void
connections_sort(const struct entries *entries)
{
	static const char prefix[] = CONNECTIONS ".";

	for (size_t i = 1; i < entries->count; i++)
		for (size_t k = i; k > 0; k--) {
			struct entry *a = &entries->entry[k - 1], *b = &entries->entry[k];
			const struct entry later = *a;

			if (a->object_len != b->object_len || a->object_len < sizeof prefix
			    || strncmp(a->name, prefix, sizeof prefix - 1) != 0
			    || strncmp(a->name, b->name, a->object_len) != 0 || rank(a) <= rank(b))
				break;
			*a = *b;
			*b = later;
		}
}

/* --- values --- */

/* The types of both generations have the same order. */
static uint32_t
cmap_type(confdb_value_types_t type)
{
	return (uint32_t) type + CMAP_VALUETYPE_INT16;
}

bool
is_text(const unsigned char *data, size_t len)
{
	while (len > 0 && isprint(data[len - 1]))
		len--;
	return len == 0;
}

void
value_print(confdb_value_types_t type, const void *data, size_t len, bool binary)
{
	const unsigned char *bytes = data;

	if (value_is_number(cmap_type(type), len)) {
		number_print(cmap_type(type), data, len);
		return;
	}
	if (type == CONFDB_VALUETYPE_ANY && !binary && !is_text(bytes, len)) {
		(void) fputs(BINARY_SHOWN, stdout);
		return;
	}
	text_write(bytes, len, /* ascii= */ type == CONFDB_VALUETYPE_ANY);
}

/* An array, as several keys may have one name.  Bytes that are no text are "hex", not "value". */
static json_object *
entries_json(const struct entries *entries)
{
	json_object *array = json_checked(json_object_new_array());

	for (size_t i = 0; i < entries->count; i++) {
		const struct entry *entry = &entries->entry[i];
		const uint32_t type = cmap_type(entry->type);
		json_object *object = json_append(array, json_new_object());

		json_add_string(object, "key", entry->name);
		if (entry->type == CONFDB_VALUETYPE_ANY && !is_text(entry->data, entry->len))
			json_add(object, "hex", bytes_json(entry->data, entry->len));
		else if (value_is_number(type, entry->len))
			json_add(object, "value", number_json(type, entry->data, entry->len));
		else
			json_add(object, "value", json_new_text(entry->data, entry->len));
	}
	return array;
}

/* --- the tree --- */

static bool
ends_with(const char *text, const char *end)
{
	const size_t len = strlen(text), end_len = strlen(end);

	return len >= end_len && strcmp(text + len - end_len, end) == 0;
}

void
entries_print(const struct entries *entries, const char *path, bool binary, bool json)
{
	static const char runtime[] = "runtime.", connections[] = CONNECTIONS ".";
	/* Only connections are asked for, with their short names or with the full ones. */
	const bool is_short = strncmp(path, runtime, sizeof runtime - 1) == 0
	    && path[sizeof runtime - 1] != '\0';

	connections_sort(entries);
	if (json) {
		json_print(entries_json(entries), JSON_INDENTED);
		return;
	}
	for (size_t i = 0; i < entries->count; i++) {
		const struct entry *entry = &entries->entry[i];
		const char *name = entry->name;

		if (is_short && strncmp(name, connections, sizeof connections - 1) == 0) {
			/* The 1.x generation has no such line, because the object's own name
			 * contains the program's name. */
			if (ends_with(name, ".name") && !ends_with(path, ".name"))
				continue;
			(void) printf("%s", runtime);
			name += sizeof connections - 1;
		}
		(void) printf("%s=", name);
		value_print(entry->type, entry->data, entry->len, binary);
		(void) putchar('\n');
	}
}

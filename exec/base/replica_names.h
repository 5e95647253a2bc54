/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The names of replicas as the lists of uidgid have them.  A name may contain any byte but zero, so
 * a list has \xNN for those that would end a name or disturb the parser of corosync.conf.
 */
#ifndef BASE_REPLICA_NAMES_H
#define BASE_REPLICA_NAMES_H
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define REPLICA_NAME_BYTES_MAX	120u
#define REPLICA_TEXT_BYTES	(4u * REPLICA_NAME_BYTES_MAX + 1u)
#define REPLICA_SEPARATORS	" \t,\"'"

struct replica_name {
	size_t len;
	char bytes[REPLICA_NAME_BYTES_MAX];
};

/* The byte of two hexadecimal digits, or -1. */
static inline int
replica_name_byte(const char *digits)
{
	static const char values[] = "0123456789abcdef0123456789ABCDEF";
	const char *high = memchr(values, digits[0], sizeof values - 1);
	const char *low = high != nullptr ? memchr(values, digits[1], sizeof values - 1) : nullptr;

	return low != nullptr ? (int) ((high - values) % 16 * 16 + (low - values) % 16) : -1;
}

/* Takes the next word from a list.  False: the list ends.  A word that is no name gives the length
 * 0.  So does one with an asterisk, whose writer would expect it to match other names. */
static inline bool
replica_name_next(const char **list, struct replica_name *ret_name)
{
	const char *at = *list + strspn(*list, REPLICA_SEPARATORS);
	const char *end = at + strcspn(at, REPLICA_SEPARATORS);
	const bool has_word = at < end;

	*list = end;
	ret_name->len = 0;
	while (at < end) {
		const bool is_escape = at[0] == '\\';
		const int byte = !is_escape ? (uint8_t) at[0]
		    : at[1] == 'x' ? replica_name_byte(at + 2) : -1;

		if (byte <= 0 || at[0] == '*' || ret_name->len == REPLICA_NAME_BYTES_MAX) {
			ret_name->len = 0;
			break;
		}
		ret_name->bytes[ret_name->len++] = (char) byte;
		at += is_escape ? sizeof "\\xNN" - 1 : 1;
	}
	return has_word;
}

/* Writes a name as one word of a list.  A longer one than any replica has is cut. */
static inline const char *
replica_name_text(const void *name, size_t len, char text[REPLICA_TEXT_BYTES])
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	    "0123456789._-/";
	static const char digits[] = "0123456789ABCDEF";
	const uint8_t *bytes = name;
	char *to = text;

	for (size_t i = 0; i < len && i < REPLICA_NAME_BYTES_MAX; i++) {
		if (memchr(plain, bytes[i], sizeof plain - 1) != nullptr) {
			*to++ = (char) bytes[i];
			continue;
		}
		*to++ = '\\';
		*to++ = 'x';
		*to++ = digits[bytes[i] >> 4];
		*to++ = digits[bytes[i] & 15];
	}
	*to = '\0';
	return text;
}
#endif

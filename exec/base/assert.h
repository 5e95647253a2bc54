/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Assertions, which are also active in release builds.  They concern only the state of this
 * process.  Input from a peer, a client or a file is checked by other means.  A failed assertion
 * calls a handler that must not return.  The daemon's handler writes a record and aborts.
 */
#ifndef BASE_ASSERT_H
#define BASE_ASSERT_H

typedef void (*cs_assert_fn)(const char *expression, const char *file, int line);

/* Replaces the handler.  NULL means the default, which prints to stderr and aborts. */
void cs_assert_handler_set(cs_assert_fn handler);
[[noreturn]] void cs_assert_failed(const char *expression, const char *file, int line);

#define cs_assert(expression) \
	((expression) ? (void) 0 : cs_assert_failed(#expression, __FILE__, __LINE__))
#endif

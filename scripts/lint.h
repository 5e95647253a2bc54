/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * For cppcheck only: it does not follow an assertion inside an expression, nor libcheck's macros.
 */
#include <stdlib.h>
#include <sys/queue.h>
#define BASE_ASSERT_H
#define cs_assert(expression)	do { if (!(expression)) abort(); } while (0)
#define ck_assert_ptr_nonnull(pointer)	do { if ((pointer) == NULL) abort(); } while (0)
#define START_TEST(name)	static void name(int _i)
#define END_TEST
/* The build defines this string. */
#define CS_SYSCONFDIR	"/etc"

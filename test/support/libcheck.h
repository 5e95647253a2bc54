/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libcheck writes the place of each assertion that holds into a file, which takes most of the time
 * of a test with long loops.  Here each place is written only once.  So after a crash, "after this
 * point" names the last assertion that was reached for the first time.
 */
#ifndef SUPPORT_LIBCHECK_H
#define SUPPORT_LIBCHECK_H
#include <check.h>

#define _mark_point(file, line) ({ \
	static thread_local int is_marked; \
	if (!is_marked) \
		_mark_point(file, line); \
	(void) (is_marked = 1); \
})
#endif

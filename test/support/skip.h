/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#ifndef TEST_SUPPORT_SKIP_H
#define TEST_SUPPORT_SKIP_H
#include <stdio.h>
#include <unistd.h>

/* Reports a case that is left out, as check.sh does.  Each case runs in a process of its own, so
 * each of them has the first number. */
static inline void
test_skip(const char *name, const char *reason)
{
	printf("ok 1 - %s # SKIP %s\n", name, reason);
	(void) fflush(stdout);
}

/* Skips the case if the test cannot act as another user. */
static inline bool
test_is_root(const char *name)
{
	if (geteuid() != 0)
		test_skip(name, "The test does not run as root.");
	return geteuid() == 0;
}

#define SKIP_NO_NAMESPACE	"Network namespaces are not permitted."
#endif

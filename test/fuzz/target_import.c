/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes how "corosync-fplay --cluster" cuts the answer of another machine into records.  It must
 * leave no descriptor open.  test_fplay damages the records themselves.
 */
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "test/fuzz/input.h"
#include "tools/fplay/fplay_cluster.h"

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	const int fd = memfd_create("answer", MFD_CLOEXEC), next_flags = fcntl(fd + 1, F_GETFD);
	FILE *answer = fdopen(fd, "r");
	struct fplay_merge merge = { 0 };
	size_t count;

	FUZZ_REQUIRE(answer != NULL && write(fd, data, len) == (ssize_t) len);
	count = fplay_import(&merge, answer, "host");
	FUZZ_REQUIRE(count == merge.count);
	fplay_merge_done(&merge);
	FUZZ_REQUIRE(fcntl(fd + 1, F_GETFD) == next_flags && fclose(answer) == 0);
	return 0;
}

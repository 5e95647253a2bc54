/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes what "corosync-fplay --cluster" reads.  The input is the answer of another machine, which
 * is cut into records, and the errors of its ssh, and the file with the node list.  No descriptor
 * may stay open, and a message is one line of text.  test_fplay damages the records themselves.
 */
#include "tools/fplay/fplay_cluster.c"

#include "test/fuzz/input.h"

static void
answer_check(FILE *answer)
{
	static char said[16384];
	static struct node node = { .host = { "host" }, .next = 1, .label = "host" };
	FILE *const real_err = stderr, *memory = fmemopen(said, sizeof said, "w");
	struct fplay_merge merge = {};
	long len;

	FUZZ_REQUIRE(memory != nullptr);
	node.records = node.errors = answer;
	stderr = memory;
	answer_take(&merge, &node);
	stderr = real_err;
	len = ftell(memory);
	FUZZ_REQUIRE(fclose(memory) == 0 && (len == 0) == (merge.count > 0));
	for (long i = 0; i < len; i++)
		FUZZ_REQUIRE(i == len - 1 ? said[i] == '\n' : (uint8_t) said[i] >= 0x20);
	fplay_merge_done(&merge);
}

static void
nodes_check(int fd)
{
	static struct cluster c;
	const char *why;
	char path[32];

	(void) snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	why = nodes_read(&c, path);
	FUZZ_REQUIRE(why != nullptr ? why[0] != '\0' : c.count >= 1 && c.count <= NODES_MAX);
	for (; c.count > 0; c.count--) {
		struct node *node = &c.node[c.count - 1];

		for (size_t i = 0; i < HOSTS_MAX; i++)
			FUZZ_REQUIRE(strnlen(node->host[i], HOST_BYTES) < HOST_BYTES);
		FUZZ_REQUIRE(node->next == 0 && node->label == nullptr);
		memset(node, 0, sizeof *node);
	}
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	const int fd = memfd_create("answer", MFD_CLOEXEC), next_flags = fcntl(fd + 1, F_GETFD);
	FILE *answer = fdopen(fd, "r");
	struct fplay_merge merge = {};
	size_t count;

	FUZZ_REQUIRE(answer != nullptr && write(fd, data, len) == (ssize_t) len);
	count = fplay_import(&merge, answer, "host");
	FUZZ_REQUIRE(count == merge.count);
	fplay_merge_done(&merge);
	answer_check(answer);
	nodes_check(fd);
	FUZZ_REQUIRE(fcntl(fd + 1, F_GETFD) == next_flags && fclose(answer) == 0);
	return 0;
}

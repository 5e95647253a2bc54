/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * judge < FACTS: checks the history that workers have written, and prints what it consists of.
 */
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "test/replica/history.h"

int
main(void)
{
	size_t count, kinds[FACT_RESIGN + 1] = {}, leaders = 0;
	uint64_t leader = 0;
	const char *violated;
	struct fact *facts;
	struct stat file;

	if (fstat(0, &file) != 0 || (facts = malloc((size_t) file.st_size + 1)) == nullptr)
		return 2;
	count = fread(facts, sizeof *facts, (size_t) file.st_size / sizeof *facts, stdin);
	words_copy(facts, facts, count * sizeof *facts);
	violated = history_check(facts, count);
	for (size_t i = 0; i < count && facts[i].kind <= FACT_RESIGN; i++) {
		kinds[facts[i].kind]++;
		if (facts[i].kind == FACT_LEAD && facts[i].command.id != leader) {
			leader = facts[i].command.id;
			leaders++;
		}
	}
	printf("# %zu writes, %zu reads, %zu not applied, %zu unknown, %zu leaders: %s\n",
	    kinds[FACT_WRITE], kinds[FACT_READ], kinds[FACT_NOT_APPLIED], kinds[FACT_UNKNOWN],
	    leaders, violated != nullptr ? violated : "no violation");
	free(facts);
	return violated != nullptr || kinds[FACT_WRITE] == 0 || kinds[FACT_READ] == 0
	    || leaders == 0;
}

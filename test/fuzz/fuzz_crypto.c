/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Random inputs for target_crypto.c and target_witness.c, from a seed:
 *
 *	fuzz_crypto|fuzz_witness [COUNT [SEED]]
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "exec/base/prng.h"
#include "test/fuzz/input.h"

#define COUNT_DEFAULT	20000u

int
main(int argc, char **argv)
{
	unsigned long count = argc > 1 ? strtoul(argv[1], nullptr, 10) : COUNT_DEFAULT;
	struct prng prng = { .state = argc > 2 ? strtoul(argv[2], nullptr, 10) : 1 };
	uint8_t input[300];

	for (unsigned long i = 0; i < count; i++) {
		size_t len = prng_below(&prng, sizeof input + 1);

		for (size_t at = 0; at < len; at++)
			input[at] = (uint8_t) prng_u64(&prng);
		(void) LLVMFuzzerTestOneInput(input, len);
	}
	printf("%lu executions\n", count);
	return EXIT_SUCCESS;
}

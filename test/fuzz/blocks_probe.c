/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks that the sanitizer still finds faults when the program uses the heap of blocks.c.  With
 * each fault this program must end with an error, and with `none` it must succeed.
 *
 *	blocks_probe none|beyond|before|stale|twice|inside|lost
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/* neither a power of two nor a multiple of the sanitizer's granule */
#define BYTES		100001u
#define LOST		8u	/* several, because the stack may still hold the address of one */

static volatile uint8_t *block;

static __attribute__((noinline)) void
lose(void)
{
	volatile uint8_t *lost[LOST];

	for (size_t i = 0; i < LOST; i++) {
		lost[i] = malloc(BYTES);
		lost[i][0] = 1;
	}
	for (size_t i = 0; i < LOST; i++)
		free((void *) lost[i]);
	for (size_t i = 0; i < LOST; i++) {
		lost[i] = malloc(BYTES);
		lost[i][0] = 2;
	}
	memset((void *) lost, 0, sizeof lost);
}

int
main(int argc, char **argv)
{
	const char *fault = argc == 2 ? argv[1] : "";
	volatile uint8_t *first = malloc(BYTES);

	/* Take a block that has been used and freed before. */
	first[BYTES - 1] = 1;
	free((void *) first);
	block = malloc(BYTES);
	if (block != first)
		return strcmp(fault, "none") == 0 ? EXIT_FAILURE : EXIT_SUCCESS;
	block[0] = block[BYTES - 1] = 1;
	if (strcmp(fault, "beyond") == 0)
		block[BYTES] = 1;
	else if (strcmp(fault, "before") == 0)
		block[-1] = 1;
	else if (strcmp(fault, "inside") == 0)
		free((void *) (block + 16));
	else if (strcmp(fault, "lost") == 0)
		lose();
	free((void *) block);
	if (strcmp(fault, "stale") == 0)
		block[5] = 1;
	else if (strcmp(fault, "twice") == 0)
		free((void *) block);
	return EXIT_SUCCESS;
}

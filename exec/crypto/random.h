/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Random numbers that nobody can guess.
 */
#ifndef CRYPTO_RANDOM_H
#define CRYPTO_RANDOM_H
#include <stddef.h>
#include <stdint.h>

/* From the kernel.  Waits while the machine starts and the kernel has none yet. */
bool random_bytes(uint8_t *to, size_t len);
/* Does the processor have random numbers?  The question is slow in a virtual machine. */
bool random_in_processor(void);
/* From the processor, which does not repeat them when a virtual machine is resumed from a snapshot.
 * From the kernel if the processor has none.  It costs little. */
uint64_t random_fresh(bool in_processor);
#endif

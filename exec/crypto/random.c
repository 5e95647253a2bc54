/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <sys/random.h>
#if defined(__x86_64__)
#include <cpuid.h>
#include <immintrin.h>
#endif

#include <corosync/util/clock.h>
#include "exec/crypto/random.h"

#define HARDWARE_TRIES_MAX	10

bool
random_bytes(uint8_t *to, size_t len)
{
	while (len > 0) {
		ssize_t got = getrandom(to, len, 0);

		if (got < 0 && errno != EINTR)
			return false;
		if (got > 0) {
			to += got;
			len -= (size_t) got;
		}
	}
	return true;
}

#if defined(__x86_64__)
bool
random_in_processor(void)
{
	unsigned int a, b, c, d;

	return __get_cpuid(1, &a, &b, &c, &d) != 0 && (c & bit_RDRND) != 0;
}

/* Some processors return all ones, or zeros, for ever after a suspend. */
static bool __attribute__((target("rdrnd")))
hardware_random(uint64_t *ret_value)
{
	unsigned long long value = 0;

	for (int i = 0; i < HARDWARE_TRIES_MAX; i++) {
		if (_rdrand64_step(&value) == 1 && value != 0 && value != UINT64_MAX) {
			*ret_value = value;
			return true;
		}
	}
	return false;
}
#else
bool
random_in_processor(void)
{
	return false;
}

static bool
hardware_random(uint64_t *ret_value)
{
	*ret_value = 0;
	return false;
}
#endif

uint64_t
random_fresh(bool in_processor)
{
	uint64_t value;

	if (in_processor && hardware_random(&value))
		return value;
	value = 0;
	(void) !getrandom(&value, sizeof value, GRND_NONBLOCK);
	return value ^ clock_read_ns(CLOCK_REALTIME);
}

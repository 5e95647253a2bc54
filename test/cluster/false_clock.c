/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A library for LD_PRELOAD that imitates a time service and a suspension.  CLOCK_MONOTONIC and
 * timerfds run at CLOCK_TWELFTHS / 12 of the true rate.  With CLOCK_SUSPENDS, the monotonic clocks
 * miss each gap of more than a second between two readings, and only CLOCK_BOOTTIME counts it.
 */
#include <dlfcn.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/timerfd.h>
#include <time.h>

#define SEC_NS	INT64_C(1000000000)

static int (*true_gettime)(clockid_t, struct timespec *);
static int (*true_settime)(int, int, const struct itimerspec *, struct itimerspec *);
static int64_t twelfths, start_ns;
static _Atomic int64_t last_ns, slept_ns;
static bool suspends;

static int64_t
ns_of(struct timespec time)
{
	return time.tv_sec * SEC_NS + time.tv_nsec;
}

static struct timespec
time_of(int64_t ns)
{
	return (struct timespec) { (time_t) (ns / SEC_NS), (long) (ns % SEC_NS) };
}

static int64_t
true_ns(clockid_t clock)
{
	struct timespec now;

	(void) true_gettime(clock, &now);
	return ns_of(now);
}

__attribute__((constructor)) static void
begin(void)
{
	const char *rate = getenv("CLOCK_TWELFTHS");

	*(void **) &true_gettime = dlsym(RTLD_NEXT, "clock_gettime");
	*(void **) &true_settime = dlsym(RTLD_NEXT, "timerfd_settime");
	twelfths = rate != nullptr ? strtol(rate, nullptr, 10) : 12;
	suspends = getenv("CLOCK_SUSPENDS") != nullptr;
	last_ns = start_ns = true_ns(CLOCK_MONOTONIC);
}

static int64_t
false_ns(clockid_t clock)
{
	const int64_t now_ns = true_ns(CLOCK_MONOTONIC);
	const int64_t gap_ns = now_ns - atomic_exchange(&last_ns, now_ns);

	if (suspends && gap_ns > SEC_NS)
		slept_ns += gap_ns;
	return clock == CLOCK_MONOTONIC_RAW ? true_ns(clock) - slept_ns
	    : start_ns + (now_ns - slept_ns - start_ns) * twelfths / 12;
}

__attribute__((visibility("default"))) int
clock_gettime(clockid_t clock, struct timespec *time)
{
	if (true_gettime == nullptr)
		begin();
	if (clock != CLOCK_MONOTONIC && clock != CLOCK_MONOTONIC_RAW)
		return true_gettime(clock, time);
	*time = time_of(false_ns(clock));
	return 0;
}

__attribute__((visibility("default"))) int
timerfd_settime(int fd, int flags, const struct itimerspec *wanted, struct itimerspec *old)
{
	struct itimerspec time = *wanted;
	int64_t wait_ns = time.it_value.tv_sec > INT32_MAX ? 0 : ns_of(time.it_value);

	if (wait_ns == 0)
		return true_settime(fd, flags, wanted, old);
	if ((flags & TFD_TIMER_ABSTIME) != 0)
		wait_ns -= false_ns(CLOCK_MONOTONIC);
	time.it_value = time_of(wait_ns > 0 ? wait_ns / twelfths * 12 + 12 : 1);
	return true_settime(fd, 0, &time, old);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the locks of helper threads, also on a system that refuses priority inheritance.
 */
#include <endian.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <corosync/ipc/futex.h>
#include "exec/os/thread.h"
#include "test/support/libcheck.h"

#define OPERATION_AT	(offsetof(struct seccomp_data, args[1]) + 4 * (BYTE_ORDER == BIG_ENDIAN))

/* With 0 the call succeeds without writing our id, as under an emulator. */
static const uint32_t answers[] = { ENOSYS, EPERM, ESRCH, 0 };

static pthread_mutex_t lock;
static bool held;

static void
inheritance_refuse(uint32_t answer)
{
	struct sock_filter filter[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_futex, 0, 3),
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, OPERATION_AT),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, FUTEX_LOCK_PI_PRIVATE, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | answer),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	};
	const struct sock_fprog program = { sizeof filter / sizeof filter[0], filter };

	ck_assert_int_eq(prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L), 0);
	ck_assert_int_eq(prctl(PR_SET_SECCOMP, (long) SECCOMP_MODE_FILTER, &program), 0);
}

static void *
helper_run(void *argument)
{
	ck_assert_int_eq(pthread_mutex_lock(&lock), 0);
	ck_assert(!held);
	ck_assert_int_eq(pthread_mutex_unlock(&lock), 0);
	return argument;
}

/* Lets a helper wait for the lock.  Returns the word that the kernel saw while nobody waited. */
static int
lock_contend(void)
{
	pthread_t helper;
	int word;

	thread_lock_init(&lock);
	ck_assert_int_eq(pthread_mutex_lock(&lock), 0);
	held = true;
	word = lock.__data.__lock;
	ck_assert_int_eq(thread_start(&helper, helper_run, nullptr), 0);
	/* A thread that waits marks the word. */
	for (int i = 0; __atomic_load_n(&lock.__data.__lock, __ATOMIC_RELAXED) == word; i++) {
		ck_assert_int_lt(i, 20000);
		(void) usleep(1000);
	}
	held = false;
	ck_assert_int_eq(pthread_mutex_unlock(&lock), 0);
	ck_assert_int_eq(pthread_join(helper, nullptr), 0);
	return word;
}

/* The kernel can raise the priority of the owner only because the word names it. */
START_TEST(a_lock_passes_on_the_priority)
{
	ck_assert_int_eq(lock_contend(), gettid());
}
END_TEST

START_TEST(a_lock_works_where_that_is_refused)
{
	inheritance_refuse(answers[_i]);
	ck_assert_int_ne(lock_contend(), gettid());
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("thread");
	TCase *tcase = tcase_create("locks");
	SRunner *runner;
	int failed;

	tcase_set_timeout(tcase, 60);
	tcase_add_test(tcase, a_lock_passes_on_the_priority);
	tcase_add_loop_test(tcase, a_lock_works_where_that_is_refused, 0,
	    sizeof answers / sizeof answers[0]);
	suite_add_tcase(suite, tcase);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}

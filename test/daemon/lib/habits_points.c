/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Raises a signal inside the allocator, and while a mutex is held.  The functions here replace
 * those of the C library for the whole process.  A sanitizer replaces them too, so with one only
 * the callbacks have points.
 */
#include <dlfcn.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>

#include "test/daemon/lib/habits.h"

static thread_local volatile bool is_counting;
static long passed_count, wanted;

void
points_begin(long number)
{
	passed_count = 0;
	wanted = number;
	is_counting = true;
}

long
points_end(void)
{
	is_counting = false;
	return passed_count;
}

void
point(void)
{
	if (!is_counting || handler_runs)
		return;
	if (passed_count++ == wanted || wanted == POINTS_ALL)
		(void) raise(SIGTERM);
}

#if defined(__GLIBC__) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
#pragma GCC visibility push(default)
void *__libc_malloc(size_t size);
void *__libc_calloc(size_t count, size_t size);
void *__libc_realloc(void *memory, size_t size);
void __libc_free(void *memory);

static thread_local volatile bool is_allocating;

/* The real allocator would hang or corrupt its lists, but only in a few of many runs. */
static void
allocator_pass(void)
{
	if (is_allocating)
		failure("the allocator was entered twice");
	is_allocating = true;
	point();
	is_allocating = false;
}

void *
malloc(size_t size)
{
	allocator_pass();
	return __libc_malloc(size);
}

void *
calloc(size_t count, size_t size)
{
	allocator_pass();
	return __libc_calloc(count, size);
}

void *
realloc(void *memory, size_t size)
{
	allocator_pass();
	return __libc_realloc(memory, size);
}

void
free(void *memory)
{
	if (memory != nullptr)
		allocator_pass();
	__libc_free(memory);
}

static int (*real_lock)(pthread_mutex_t *), (*real_unlock)(pthread_mutex_t *);

int
pthread_mutex_lock(pthread_mutex_t *mutex)
{
	int r;

	if (real_lock == nullptr)
		*(void **) &real_lock = dlsym(RTLD_NEXT, "pthread_mutex_lock");
	r = real_lock(mutex);
	point();
	return r;
}

int
pthread_mutex_unlock(pthread_mutex_t *mutex)
{
	if (real_unlock == nullptr)
		*(void **) &real_unlock = dlsym(RTLD_NEXT, "pthread_mutex_unlock");
	point();
	return real_unlock(mutex);
}
#pragma GCC visibility pop
#endif

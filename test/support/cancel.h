/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A thread that a test cancels.  Its frames end without returning, so the address sanitizer keeps
 * their red zones, and would report its own use of that memory at the end of the thread.
 */
#ifndef TEST_SUPPORT_CANCEL_H
#define TEST_SUPPORT_CANCEL_H
#include <pthread.h>
#include <stddef.h>
#ifdef __SANITIZE_ADDRESS__
#include <sanitizer/asan_interface.h>
#endif

struct cancelable {
	void *(*run)(void *argument);
	void *argument;
	pthread_t thread;
	void *stack;
	size_t stack_bytes;
};

static inline void
cancelable_clear(void *object)
{
#ifdef __SANITIZE_ADDRESS__
	const struct cancelable *self = object;

	ASAN_UNPOISON_MEMORY_REGION(self->stack, self->stack_bytes);
#endif
	(void) object;
}

static inline void *
cancelable_run(void *object)
{
	struct cancelable *self = object;
	pthread_attr_t attributes;

	if (pthread_getattr_np(pthread_self(), &attributes) == 0) {
		(void) pthread_attr_getstack(&attributes, &self->stack, &self->stack_bytes);
		(void) pthread_attr_destroy(&attributes);
	}
	pthread_cleanup_push(cancelable_clear, self);
	(void) self->run(self->argument);
	pthread_cleanup_pop(0);
	return nullptr;
}

static inline bool
cancelable_start(struct cancelable *self)
{
	return pthread_create(&self->thread, nullptr, cancelable_run, self) == 0;
}

/* True: the cancellation has ended the thread. */
static inline bool
cancelable_end(struct cancelable *self)
{
	void *result = nullptr;

	return pthread_cancel(self->thread) == 0 && pthread_join(self->thread, &result) == 0
	    && result == PTHREAD_CANCELED;
}
#endif

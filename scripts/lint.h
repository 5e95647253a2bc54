/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * scripts/lint includes this before each file.  Clang's analyzer finds leaks only of memory and
 * streams.  These declarations show it descriptors, directories, mappings and loaded modules too.
 */
#pragma clang system_header

/* The analyzer does not know the va_start() of C23. */
#define __builtin_c23_va_start(list, ...)	__builtin_va_start(list, 0)

#define LINT_RETURNS(kind)	__attribute__((ownership_returns(kind)))
#define LINT_TAKES(kind)	__attribute__((ownership_takes(kind, 1)))
/* A call goes to such a function, and not to that of the C library with the same name. */
#define LINT_FIRST		__attribute__((overloadable, enable_if(1, "")))
#define LINT_MODEL		static inline LINT_FIRST

struct __dirstream;
LINT_RETURNS(directory) struct __dirstream *opendir(const char *);
LINT_TAKES(directory) int closedir(struct __dirstream *);
LINT_RETURNS(module) void *dlopen(const char *, int);
LINT_TAKES(module) int dlclose(void *);
LINT_TAKES(mapping) int munmap(void *, __SIZE_TYPE__);
LINT_RETURNS(mapping) __attribute__((returns_nonnull)) void *lint_map(void);

/* The check for handles of Fuchsia knows them by these names. */
typedef int zx_handle_t;
__attribute__((acquire_handle("Fuchsia"))) zx_handle_t lint_open(void);
LINT_FIRST int close(zx_handle_t __attribute__((release_handle("Fuchsia"))));
/* This can change errno and the arguments, as a function of the C library can. */
bool lint_fails(...);

#define LINT_DESCRIPTOR(...) { \
	if (lint_fails(__VA_ARGS__)) \
		return -1; \
	zx_handle_t fd = lint_open(); \
	__builtin_assume(fd > 2); \
	return fd; \
}
LINT_MODEL int open(const char *, int) LINT_DESCRIPTOR()
LINT_MODEL int open(const char *, int, unsigned int) LINT_DESCRIPTOR()
LINT_MODEL int openat(int, const char *, int) LINT_DESCRIPTOR()
LINT_MODEL int openat(int, const char *, int, unsigned int) LINT_DESCRIPTOR()
LINT_MODEL int creat(const char *, unsigned int) LINT_DESCRIPTOR()
LINT_MODEL int shm_open(const char *, int, unsigned int) LINT_DESCRIPTOR()
LINT_MODEL int socket(int, int, int) LINT_DESCRIPTOR()
LINT_MODEL int mkstemp(char *name) LINT_DESCRIPTOR(name)
/* That of lib/client/descriptors.h is too large to be entered. */
LINT_MODEL int descriptor_lift(int fd) { return fd; }

LINT_MODEL void *
mmap(void *, __SIZE_TYPE__, int, int, int, __INT64_TYPE__)
{
	if (lint_fails())
		return (void *) -1;
	void *address = lint_map();
	__builtin_assume(address != (void *) -1);
	return address;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The last events of a process that crashes.  The signal is recorded first, because finding the
 * names of functions may fail when the memory is damaged.
 */
#include <dlfcn.h>
#include <execinfo.h>
#include <stdio.h>
#include <string.h>
#include <ucontext.h>

#include "exec/log/recorder.h"

#define DEPTH_MAX	48

static uint64_t
code_address(const void *context)
{
	const ucontext_t *interrupted = context;

	if (interrupted == nullptr)
		return 0;
#if defined(__x86_64__)
	return (uint64_t) interrupted->uc_mcontext.gregs[REG_RIP];
#elif defined(__i386__)
	return (uint32_t) interrupted->uc_mcontext.gregs[REG_EIP];
#elif defined(__aarch64__)
	return interrupted->uc_mcontext.pc;
#elif defined(__s390x__)
	return interrupted->uc_mcontext.psw.addr;
#else
	return 0;
#endif
}

/* "corosync(+0x1234)", or "cpg.so(name+0x12)".  addr2line(1) finds the source line of the first. */
static size_t
place_text(void *address, char *ret_text, size_t size)
{
	Dl_info info;
	const char *name;
	int len;

	if (dladdr(address, &info) == 0 || info.dli_fname == nullptr)
		return 0;
	name = strrchr(info.dli_fname, '/');
	name = name == nullptr ? info.dli_fname : name + 1;
	if (info.dli_sname != nullptr)
		len = snprintf(ret_text, size, "%s(%s+0x%zx)", name, info.dli_sname,
		    (size_t) ((char *) address - (char *) info.dli_saddr));
	else
		len = snprintf(ret_text, size, "%s(+0x%zx)", name,
		    (size_t) ((char *) address - (char *) info.dli_fbase));
	return len < 0 ? 0 : (size_t) len < size ? (size_t) len : size - 1;
}

void
recorder_crash(int signal_number, const siginfo_t *info, const void *context)
{
	const uint64_t code = code_address(context);
	/* Only a signal of the kernel has an address. */
	const uint64_t value[CS_RECORD_VALUES] = { (uint64_t) signal_number, code,
	    info != nullptr && info->si_code > 0 ? (uint64_t) (uintptr_t) info->si_addr : 0 };
	const char *name = sigabbrev_np(signal_number);
	char text[256];
	void *frame[DEPTH_MAX];
	int count, first = 0;

	if (name == nullptr)
		name = "?";
	recorder_ended(signal_number);
	(void) snprintf(text, sizeof text, "SIG%s", name);
	recorder_text(SITE_CRASH, 0, value, text, strlen(text));
	count = backtrace(frame, DEPTH_MAX);
	/* Without the frames of this handler. */
	for (int i = 0; i < count && code != 0; i++)
		if ((uint64_t) (uintptr_t) frame[i] == code)
			first = i;
	for (int i = first; i < count; i++) {
		const uint64_t at[CS_RECORD_VALUES] = { (uint64_t) (i - first),
		    (uint64_t) (uintptr_t) frame[i] };

		recorder_text(SITE_CRASH_FRAME, 0, at, text, place_text(frame[i], text,
		    sizeof text));
	}
}

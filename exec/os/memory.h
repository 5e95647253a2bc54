/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#ifndef OS_MEMORY_H
#define OS_MEMORY_H

bool memory_lockable(void);
int memory_lock_all(void);	/* 0, or -1 and errno */
/* Gives free memory of the heap back to the system. */
void process_memory_trim(void);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The distribution's libraries have the names of ours but cannot talk to our daemon.  Which of them
 * a program gets is the loader's choice.
 */
#ifndef TOOLS_LIBRARY_H
#define TOOLS_LIBRARY_H

/* Is the loaded library `name` one of ours?  If not, its path and the remedy go to standard error.
 */
[[nodiscard]] bool library_check(const char *program, const char *name);
#endif

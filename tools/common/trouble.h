/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Explains an error of a library: its name, and what to do about it.
 */
#ifndef TOOLS_TROUBLE_H
#define TOOLS_TROUBLE_H
#include <corosync/corotypes.h>

/* Returns "" when there is no useful advice. */
const char *trouble_advice(cs_error_t error);
/* Prints "WHAT (CS_ERR_…): advice" to standard error.  Scripts may know the text of WHAT. */
void trouble_say(cs_error_t error, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* For a line that scripts know as a whole: adds one with the advice if the user has no rights. */
void trouble_denied(const char *program, cs_error_t error);
/* Flushes standard output.  Returns `status`, or says why not and returns EXIT_FAILURE. */
int trouble_flush(const char *program, int status);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The daemon stores any value of a setting, and objects to an invalid one only in its log.
 */
#ifndef TOOLS_SETTING_H
#define TOOLS_SETTING_H

/* Prints that objection, if there is one, after the key was set. */
void setting_warn(const char *program, const char *key, const char *value);
#endif

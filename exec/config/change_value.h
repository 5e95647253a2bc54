/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tells a tool what the daemon will log about a value that a client stores.  The daemon reads the
 * value only after it has replied, so the reply cannot say it.  Pure.
 */
#ifndef CONFIG_CHANGE_VALUE_H
#define CONFIG_CHANGE_VALUE_H
#include <stddef.h>

enum config_objection {
	CONFIG_OBJECTION_NONE,
	CONFIG_OBJECTION_WARNING,	/* its text says what becomes of the value */
	CONFIG_OBJECTION_ERROR,		/* no change of a setting has an effect while it lasts */
};

/* Checks the value alone, and not against other settings.  The text of an objection begins with
 * `source` and a colon. */
enum config_objection config_change_value_check(const char *key, const char *value,
    const char *source, char *ret_text, size_t size);
#endif

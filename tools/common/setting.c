/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdio.h>

#include "exec/config/change_value.h"
#include "tools/common/setting.h"

void
setting_warn(const char *program, const char *key, const char *value)
{
	char text[1024];
	const enum config_objection objection
	    = config_change_value_check(key, value, program, text, sizeof text);

	if (objection != CONFIG_OBJECTION_NONE)
		fprintf(stderr, "%s\n", text);
	if (objection == CONFIG_OBJECTION_ERROR)
		fprintf(stderr, "%s: the value is stored, but has no effect. Until you correct or "
		    "delete it, other changes of totem and logging have none either.\n", program);
}

# SPDX-License-Identifier: BSD-3-Clause
tools_common = tools/common/library.c tools/common/library.h tools/common/patience.c tools/common/patience.h \
	tools/common/text.h tools/common/trouble.c tools/common/trouble.h
tools/common/%.o: AM_CPPFLAGS += -DCS_LIBDIR='"$(libdir)"'

# For the tools that set keys.  The objects are the daemon's own checks of a value.
setting_sources = tools/common/setting.c tools/common/setting.h \
	exec/config/change_value.c exec/config/change_value.h
setting_objects = exec/config/address.lo exec/config/change.lo exec/config/habits.lo \
	exec/config/keys.lo exec/config/links.lo exec/config/lookup.lo exec/config/nodes.lo \
	exec/config/parse.lo exec/config/report.lo exec/config/schema.lo exec/config/sealing.lo \
	exec/config/text.lo exec/config/value.lo exec/base/assert.lo

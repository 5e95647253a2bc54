# SPDX-License-Identifier: BSD-3-Clause
tools_common = tools/common/library.c tools/common/library.h tools/common/patience.c tools/common/patience.h \
	tools/common/text.h tools/common/trouble.c tools/common/trouble.h
tools/common/%.o: AM_CPPFLAGS += -DCS_LIBDIR='"$(libdir)"'

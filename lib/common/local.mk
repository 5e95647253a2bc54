# SPDX-License-Identifier: BSD-3-Clause
# .so.4
lib_LTLIBRARIES += libcorosync_common.la
libcorosync_common_la_SOURCES = lib/common/common.c lib/common/instance_pin.c
libcorosync_common_la_LDFLAGS = -version-info 4:0:0 -no-undefined
PC_FILES += lib/common/libcorosync_common.pc

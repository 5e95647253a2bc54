# SPDX-License-Identifier: BSD-3-Clause
sbin_PROGRAMS += corosync-quorumtool
corosync_quorumtool_SOURCES = tools/quorumtool/quorumtool.c tools/quorumtool/quorumtool.h \
	tools/quorumtool/quorumtool_ask.c tools/quorumtool/quorumtool_print.c $(tools_common)
corosync_quorumtool_SOURCES += tools/quorumtool/quorumtool_witness.c tools/common/witness_keys.c \
	tools/common/witness_keys.h tools/quorumtool/quorumtool_predict.c \
	tools/quorumtool/quorumtool_extra.c
corosync_quorumtool_LDADD = libcmap.la libcfg.la libquorum.la libvotequorum.la \
	libvotequorumrules.la libbase.la libclient.la libcorosync_common.la -lpthread $(JSON_LIBS)

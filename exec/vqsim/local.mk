# SPDX-License-Identifier: BSD-3-Clause
# The simulator of votes: the real engine, without a network.
noinst_LTLIBRARIES += libvotequorumparts.la
libvotequorumparts_la_SOURCES = $(votequorum_la_SOURCES)
bin_PROGRAMS += corosync-vqsim
corosync_vqsim_SOURCES = exec/vqsim/cluster.c exec/vqsim/cluster.h exec/vqsim/keys.c \
	exec/vqsim/vqsim.c exec/vqsim/witness.c
corosync_vqsim_LDADD = libvotequorumparts.la libcore.la libtotem.la libbase.la $(QB_LIBS) -lpthread
dist_man_MANS += man/corosync-vqsim.8
TESTS += test/unit/exec/vqsim/test_vqsim.sh
EXTRA_DIST += test/unit/exec/vqsim/test_vqsim.sh

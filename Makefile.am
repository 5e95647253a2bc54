# SPDX-License-Identifier: BSD-3-Clause
# One Makefile; every room adds its part from its own local.mk.
ACLOCAL_AMFLAGS = -I m4
AM_CPPFLAGS = -D_GNU_SOURCE -I$(top_srcdir) -I$(top_srcdir)/include -I$(top_builddir) \
	-DCS_SYSCONFDIR='"$(sysconfdir)"' -DCS_LOCALSTATEDIR='"$(localstatedir)"' \
	-DCS_ENGINEDIR='"$(enginedir)"' -DCS_PROGRAMDIR='"$(programdir)"' \
	-DCS_RUNSTATEDIR='"$(runstatedir)"' $(LARGE_FILES)
# Directories that "make install" makes can be entered by all, also when root's umask is 077.
MKDIR_P = $(install_sh) -d
AM_CFLAGS = $(C_STANDARD) $(HARDEN_CFLAGS) $(DEBUG_CFLAGS) -fvisibility=hidden $(WARN_CFLAGS) \
	$(QB_CFLAGS)

bin_PROGRAMS =
sbin_PROGRAMS =
program_PROGRAMS =
lib_LTLIBRARIES =
noinst_LTLIBRARIES =
noinst_PROGRAMS =
check_PROGRAMS =
check_LTLIBRARIES =
TESTS =
engine_LTLIBRARIES =
dist_man_MANS =
EXTRA_DIST = LICENSE NEWS.md SECURITY.md TESTED.md ARCHITECTURE.md HACKING.md README.md \
	autogen.sh quickstart .ci/run
CLEANFILES =
DISTCLEANFILES = directories
BUILT_SOURCES =
pkgconfig_DATA =
EXTRA_PROGRAMS =

include exec/base/local.mk
include exec/totem/local.mk
include exec/link/local.mk
include exec/crypto/local.mk
include exec/net/local.mk
include exec/ipc/local.mk
include exec/engines/local.mk
include exec/daemon/local.mk
include exec/os/local.mk
include exec/log/local.mk
include exec/store/local.mk
include exec/lastword/local.mk
include exec/address/local.mk
include exec/stats/local.mk
include exec/services/local.mk
include exec/state/local.mk
include exec/observer/local.mk
include exec/ring/local.mk
include exec/config/local.mk
include exec/vqsim/local.mk
include lib/local.mk
include include/local.mk
include tools/local.mk
include test/support/local.mk
include test/unit/local.mk
include test/daemon/local.mk
include test/fuzz/local.mk
include test/sim/local.mk
include test/replica/local.mk
include test/model/local.mk
include test/mutants/local.mk
include test/fault/local.mk
include test/cluster/local.mk
include test/answers/local.mk
include test/dropin/local.mk
include test/twin/local.mk
include test/foreign/local.mk
include test/guest/local.mk
include test/rdma/local.mk
include test/dlm/local.mk
include test/drbd/local.mk
include test/qualify/local.mk
include test/bench/local.mk
include examples/local.mk
include conf/local.mk
include docs/local.mk
include init/local.mk
include packaging/local.mk
include man/local.mk
include python/local.mk
include scripts/local.mk
include test/checks.mk

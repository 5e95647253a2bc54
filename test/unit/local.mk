# SPDX-License-Identifier: BSD-3-Clause
# The unit tests.  Each part of the source has a file of its own.
if HAVE_CHECK
check_PROGRAMS += test/unit/test_base
TESTS += test/unit/test_base
test_unit_test_base_SOURCES = test/unit/test_base.c
test_unit_test_base_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_base_LDADD = libbase.la $(CHECK_LIBS)
endif

# These tests check the rules of the source tree, and that the checking tool finds errors.
TESTS += scripts/tidy scripts/lint test/unit/test_tidy.sh test/unit/test_headers.sh test/unit/test_man.sh
EXTRA_DIST += scripts/tidy scripts/tidy.awk scripts/lint scripts/lint.accepted scripts/lint.h test/unit/test_tidy.sh test/unit/test_headers.sh test/unit/test_man.sh

TESTS += test/unit/test_configure.sh
EXTRA_DIST += test/unit/test_configure.sh

.PHONY: tidy
tidy:
	$(srcdir)/scripts/tidy $(srcdir)

include test/unit/totem.mk
include test/unit/crypto.mk
include test/unit/net.mk
include test/unit/ipc.mk
include test/unit/daemon.mk
include test/unit/engine_client.mk
include test/unit/cfg.mk
include test/unit/cpg.mk
include test/unit/cmap.mk
include test/unit/savings.mk
include test/unit/tools.mk
include test/unit/quorum.mk
include test/unit/libquorum.mk
include test/unit/sam.mk
include test/unit/fplay.mk
include test/unit/timeline.mk
include test/unit/top.mk

# `make install` links libraries again in the build tree, where other tests use them.  So the tests
# that install run after all others, one after the other.
install_test_log = test/unit/test_install.sh.log
engine_test_log = test/cluster/engine.log
$(install_test_log): $(filter-out $(install_test_log) $(engine_test_log),$(TEST_LOGS))
$(engine_test_log): $(filter-out $(engine_test_log),$(TEST_LOGS))

# SPDX-License-Identifier: BSD-3-Clause
# Daemons of unlike machines in one ring.  `make check` does not run this, because it needs cross
# compilers.
EXTRA_DIST += test/foreign/build test/foreign/mixed.test
FOREIGN = i386 s390x aarch64

EXTRA_LTLIBRARIES = test/foreign/counter.la
CLEANFILES += test/foreign/counter.la
test_foreign_counter_la_SOURCES = examples/engine/engine.c examples/engine/counter.h
test_foreign_counter_la_CFLAGS = $(AM_CFLAGS) -Wno-unused-parameter
test_foreign_counter_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere

.PHONY: foreign-build check-foreign
foreign-build:
	+bash $(srcdir)/test/foreign/build $(FOREIGN)
check-foreign: foreign-build all test/foreign/counter.la test/replica/worker \
    test/replica/judge $(addprefix test/cluster/,fault cpgload quorumclient samproc counter)
	bash $(srcdir)/test/foreign/mixed.test $(FOREIGN)

# SPDX-License-Identifier: BSD-3-Clause
if HAVE_SQLITE
noinst_PROGRAMS += examples/ledger/ledger examples/ledger/ledger-ask
endif
examples_ledger_ledger_SOURCES = examples/ledger/database.c examples/ledger/database.h \
	examples/ledger/server.c
examples_ledger_ledger_CFLAGS = $(AM_CFLAGS) $(SQLITE_CFLAGS)
examples_ledger_ledger_LDADD = libcorosync_replica.la libsam.la libcorosync_common.la $(SQLITE_LIBS)
examples_ledger_ledger_ask_SOURCES = examples/ledger/ask.c
EXTRA_DIST += examples/ledger/CMakeLists.txt examples/ledger/README.md \
	test/cluster/ledger/ledger_client.py
check_LTLIBRARIES += test/cluster/ledger/ledger_delay.la
test_cluster_ledger_ledger_delay_la_SOURCES = test/cluster/ledger/ledger_delay.c
test_cluster_ledger_ledger_delay_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere

# SPDX-License-Identifier: BSD-3-Clause
# The rules and the engine of votequorum.
if HAVE_CHECK
check_PROGRAMS += test/unit/test_votequorum_rules
TESTS += test/unit/test_votequorum_rules
test_unit_test_votequorum_rules_SOURCES = test/unit/test_votequorum_rules.c \
	exec/engines/votequorum/votequorum_record.c exec/engines/votequorum/votequorum_rules.c \
	exec/engines/votequorum/votequorum_rules.h exec/engines/votequorum/votequorum_propose.c
test_unit_test_votequorum_rules_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_votequorum_rules_LDADD = libbase.la $(CHECK_LIBS)

# The whole engine in the cluster of corosync-vqsim.
check_PROGRAMS += test/unit/test_votequorum_engine
TESTS += test/unit/test_votequorum_engine
test_unit_test_votequorum_engine_SOURCES = test/unit/test_votequorum_engine.c exec/vqsim/cluster.c \
	exec/vqsim/cluster.h $(votequorum_la_SOURCES)
test_unit_test_votequorum_engine_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_votequorum_engine_LDADD = libbase.la $(CHECK_LIBS)
endif

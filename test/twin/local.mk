# SPDX-License-Identifier: BSD-3-Clause
check_PROGRAMS += test/twin/observer
test_twin_observer_SOURCES = test/twin/observer.c
test_twin_observer_LDADD = libquorum.la libcpg.la -lpthread
EXTRA_DIST += test/twin/twin test/twin/side test/twin/history.py test/twin/record.py \
	test/twin/compare.py test/twin/safety.py test/twin/compare.test test/twin/sickness.py \
	test/twin/costs.py test/twin/counters.py test/twin/stalls.py test/twin/bounds.py \
	test/twin/administrator.py test/twin/configuration.py test/twin/edits.py \
	test/twin/outcomes.py test/twin/outcomes.test
cluster_tests += test/cluster/compatibility/twin.test test/cluster/compatibility/twin_edits.test
TESTS += test/twin/compare.test test/twin/outcomes.test

TWIN_SEEDS = 1-200
.PHONY: check-twin
check-twin: all test/twin/observer test/cluster/cpgload test/cluster/fault test/cluster/backup \
	test/cluster/slow_line
	$(srcdir)/test/twin/twin $(TWIN_OPTIONS) $(TWIN_SEEDS)

# SPDX-License-Identifier: BSD-3-Clause
# The summary of a test run, and checks that look for what tests do not see: sanitizers, valgrind,
# static analysis.
EXTRA_DIST += test/analyze.sh test/analyze.known test/summary test/summary.sh .ci/skips
TESTS += test/summary.sh test/known.sh
EXTRA_DIST += test/known.sh test/KNOWN-FAILURES.md

# test/queue takes the place of automake's runner.
EXTRA_DIST += test/queue test/queue.table test/queue.sh
TESTS += test/queue.sh
installing_tests = %/engine.test %/test_install.sh %/test_savings_readme.sh %/test_ledger_cmake.sh
check-TESTS: $(check_PROGRAMS) $(check_LTLIBRARIES)
	@test -z '$(filter $(installing_tests),$(TESTS))' || $(MAKE) installation.cache/output
	@set -- $(TESTS); test $$# = 0 || exec $(srcdir)/test/queue "$$@"

# ./quickstart check builds what a tier needs, and passes these names to test/queue.
.PHONY: test-build-user test-build-ci test-build-all test-names
# The tests of the tier user, and the programs that its scripts call.
user_parts = $(filter $(shell $(srcdir)/test/queue --list --tier user $(TESTS)),$(check_PROGRAMS)) \
	$(filter test/unit/% test/cluster/%,$(filter-out $(TESTS),$(check_PROGRAMS))) \
	test/bench/cpgbench test/replica/judge test/replica/worker test/sim/vc test/sim/vs \
	test/daemon/lib/cpg/test_libcpg
quick_libtool = LIBTOOL=$(abs_top_srcdir)/test/support/quick_libtool
test-build-user: all
	$(MAKE) $(quick_libtool) $(user_parts) $(filter test/cluster/%,$(check_LTLIBRARIES))
	$(MAKE) installation.cache/output
test-build-ci test-build-all: all
	$(MAKE) $(quick_libtool) $(check_PROGRAMS) $(check_LTLIBRARIES)
	$(MAKE) installation.cache/output
test-names:
	@echo $(TESTS) $(addprefix asan/,$(asan_units))

# test/run finds the tests of a source file from these variables.
EXTRA_DIST += test/run
test_variables = TESTS PROGRAMS check_PROGRAMS check_LTLIBRARIES %_SOURCES %_LDADD %_LIBADD %_covers
.PHONY: test-variables
test-variables:
	@: $(foreach name,$(filter $(test_variables),$(.VARIABLES)),$(info variable $(name) $($(name))))

# Optimizing these tests takes longer than running them.  The product's objects keep their flags.
test/unit/%.o test/daemon/%.o: CFLAGS += -O0 -U_FORTIFY_SOURCE
test/unit/exec/engines/votequorum/test_votequorum_cases.o: CFLAGS += -O1

# Tests copy this installation.  It is made before any of them runs, because "make install" links
# libraries again in the build tree.  Some machines have this umask for root.
installation.cache/output: Makefile $(PROGRAMS) $(LTLIBRARIES) $(SCRIPTS) $(DATA) $(HEADERS)
	@rm -rf $(@D) && mkdir $(@D)
	$(AM_V_GEN)umask 077; MAKEFLAGS= $(MAKE) -s install DESTDIR='$(abs_builddir)/$(@D)/root' \
	    > $@.new 2>&1 && mv $@.new $@ || { cat $@.new; exit 1; }
mostlyclean-local:
	rm -rf installation.cache ci

unit_programs = $(unit_tests) $(daemon_tests)

# A build of its own, so that the daemon, its engines (modules) and its clients all have the
# sanitizers.  Left out: bench, mutants, the rules of the tree and the man pages, which look at no
# running code of ours; test_abi.sh and test_savings_readme.sh, which build programs of a user
# without the sanitizers, and these cannot load libraries with; fuzz_totem, which has its own.
asan_flags = -Og -g1 -fno-omit-frame-pointer -fsanitize=address,undefined \
	-fno-sanitize-recover=undefined
asan_units = $(filter $(unit_programs) %/test_daemon.sh test/fuzz/replay.sh,$(TESTS))
asan_sim = test/sim/scenario test/sim/scenarios.sh test/sim/groups.sh test/sim/shrink.sh
ASAN_FIRST = 1
ASAN_SEEDS = 40
# A small run takes only each ASAN_STRIDE-th cluster test.
ASAN_STRIDE = 1
ASAN_CLUSTER = $(shell printf '%s\n' $(cluster_tests) | \
	awk '(NR + $(ASAN_FIRST)) % $(ASAN_STRIDE) == 0')
# replay_totem has the sanitizers in each build.
asan_unit_parts = corosync lastword $(addprefix corosync-,cfgtool cmapctl cpgtool objctl) \
	examples/savings/savings $(engine_LTLIBRARIES) $(unit_programs) \
	$(filter-out %/replay_totem,$(filter test/fuzz/replay_%,$(check_PROGRAMS)))

.PHONY: asan-build asan-build-unit
.PHONY: check-asan-sim check-asan-faults check-asan-cluster
# libtool starts faster with a small shell.
asan-build-unit:
	source=$$($(srcdir)/scripts/unconfigured asan/source) || exit; \
	test -e asan/config.status || { mkdir -p asan && cd asan && CONFIG_SHELL=/bin/sh \
	    "$$source/configure" --enable-silent-rules CC='$(CC)' CFLAGS='$(asan_flags)' \
	    LDFLAGS='-fsanitize=address,undefined' >configure.log; }
	cd asan && $(MAKE) $(quick_libtool) $(asan_unit_parts)
asan-build: asan-build-unit
	cd asan && $(MAKE) check TESTS=
check-asan-sim: asan-build
	cd asan && test/sim/vs --seeds $(ASAN_FIRST) $(ASAN_SEEDS) --nodes-min 3 --nodes-max 9 \
	    --quiet
	cd asan && test/sim/vc --seeds $(ASAN_FIRST) $(ASAN_SEEDS) --nodes-min 3 --nodes-max 9 \
	    --quiet
	cd asan && $(MAKE) check TESTS='$(asan_sim)'
check-asan-faults: asan-build
	cd asan && test/fault/faults
# Python and Pacemaker have no sanitizers.  The machines get the libraries of the usual build.
check-asan-cluster: all asan-build
	cd asan && ASAN_OPTIONS=verify_asan_link_order=0 PLAIN_BUILD=$(abs_builddir) \
	    $(MAKE) check TESTS='$(ASAN_CLUSTER)'

# A test's child that valgrind has something to say about ends with 9, which libcheck reports.
# ip(8) and nft(8), which the tests of the network call, and sed(1), which libtool's scripts call,
# have findings that are not ours.
# Left out: test_savings, test_votequorum_cases and test_ipc_hostile, which would take minutes;
# test_ipc_slow, which depends on the speed of clients; and test_last_words, because valgrind 3.19
# does not know pidfd_open(2).
# Of test_libcpg the cases about large messages and pace are left out.
valgrind_not = %/test_ipc_hostile %/test_ipc_slow %/test_last_words %/test_savings \
	%/test_votequorum_cases
valgrind_tests = $(filter-out $(valgrind_not),$(unit_programs))
.PHONY: check-valgrind analyze
check-valgrind: $(valgrind_tests)
	failed=; for test in $(valgrind_tests); do \
		case $$test in */test_libcpg) case=CK_RUN_CASE=libcpg ;; *) case= ;; esac; \
		echo "valgrind: $$test $$case"; \
		env $$case CK_TIMEOUT_MULTIPLIER=20 $(LIBTOOL) --mode=execute valgrind --quiet \
		    --leak-check=full --errors-for-leak-kinds=definite --error-exitcode=9 \
		    --show-leak-kinds=definite --suppressions=$(abs_top_srcdir)/test/valgrind.known \
		    --num-callers=30 --trace-children=yes --trace-children-skip='*/ip,*/nft,*/sed' \
		    $$test || failed="$$failed $$test"; \
	done; test -z "$$failed" || { echo "These tests have failed:$$failed"; false; }

.PHONY: check-all-long
EXTRA_DIST += test/long test/valgrind.known
check-all-long: all
	$(MAKE) check TESTS=
	MAKE='$(MAKE)' CC='$(CC)' $(top_srcdir)/test/long

analyze:
	CC='$(CC)' $(abs_top_srcdir)/test/analyze.sh

# SPDX-License-Identifier: BSD-3-Clause
# The summary of a test run, and checks that look for what tests do not see: sanitizers, valgrind,
# static analysis.
EXTRA_DIST += test/analyze.sh test/analyze.known test/summary test/summary.sh test/no_check.sh \
	.ci/skips
TESTS += test/summary.sh
if !HAVE_CHECK
TESTS += test/no_check.sh
endif

# Prints the arguments for test/summary.
.PHONY: test-logs
test-logs:
	@printf '%s\n' $(TEST_LOGS)

# A first signal: the rules of the tree, tests without input or output, and some seeds.
quick_units = $(filter $(addprefix test/unit/test_,base config% core cpg reload store sync totem \
	votequorum_engine votequorum_rules) test/replica/scenes,$(check_PROGRAMS))
.PHONY: check-quick
check-quick: $(quick_units) test/sim/vs$(EXEEXT) test/sim/vc$(EXEEXT)
	$(MAKE) check-TESTS check_PROGRAMS= check_LTLIBRARIES= \
	    TESTS='scripts/tidy scripts/cycles test/sim/scenarios.sh $(quick_units)'
	test/sim/vs --seeds 1 20 --nodes-min 3 --nodes-max 5 --jobs 2 --quiet

unit_programs = $(filter test/unit/test_% test/daemon/test_%,$(check_PROGRAMS))

# A build of its own, so that the daemon, its engines (modules) and its clients all have the
# sanitizers.  Left out: bench, mutants, the rules of the tree and the man pages, which look at no
# running code of ours; test_abi.sh and test_savings_readme.sh, which build programs of a user
# without the sanitizers, and these cannot load libraries with; fuzz_totem, which has its own.
asan_flags = -Og -g1 -fno-omit-frame-pointer -fsanitize=address,undefined \
	-fno-sanitize-recover=undefined
asan_units = $(filter $(unit_programs) %/test_daemon.sh test/fuzz/replay.sh,$(TESTS))
asan_sim = test/sim/scenario test/sim/scenarios.sh test/sim/groups.sh test/sim/shrink.sh
ASAN_SEEDS = 40
ASAN_CLUSTER = $(cluster_tests)
# The unit tests need none of the large programs.
asan_unit_parts = check_LTLIBRARIES='$(filter-out libsim.la,$(check_LTLIBRARIES))' \
	check_PROGRAMS='$(filter-out test/sim/% test/bench/% test/fault/%,$(check_PROGRAMS))'

.PHONY: asan-build asan-build-unit test-logs-asan-unit
.PHONY: check-asan check-asan-unit check-asan-sim check-asan-faults check-asan-cluster
asan-build-unit:
	test -e asan/config.status || { mkdir -p asan && cd asan && \
	    $(abs_top_srcdir)/configure --enable-silent-rules CFLAGS='$(asan_flags)' \
	    LDFLAGS='-fsanitize=address,undefined' >configure.log; }
	cd asan && $(MAKE) check TESTS= $(asan_unit_parts)
asan-build: asan-build-unit
	cd asan && $(MAKE) check TESTS=
check-asan: check-asan-unit check-asan-sim check-asan-faults check-asan-cluster
# libcheck's own time limits are for the plain build.
check-asan-unit: asan-build-unit
	cd asan && CK_TIMEOUT_MULTIPLIER=10 $(MAKE) check TESTS='$(asan_units)' $(asan_unit_parts)
test-logs-asan-unit:
	@$(MAKE) -s test-logs TESTS='$(asan_units)' | sed 's|^|asan/|'
check-asan-sim: asan-build
	cd asan && test/sim/vs --seeds 1 $(ASAN_SEEDS) --nodes-min 3 --nodes-max 9 --quiet
	cd asan && test/sim/vc --seeds 1 $(ASAN_SEEDS) --nodes-min 3 --nodes-max 9 --quiet
	cd asan && CK_TIMEOUT_MULTIPLIER=10 $(MAKE) check TESTS='$(asan_sim)'
check-asan-faults: asan-build
	cd asan && test/fault/faults
check-asan-cluster: asan-build
	cd asan && $(MAKE) check TESTS='$(ASAN_CLUSTER)'

# A test's child that valgrind has something to say about ends with 9, which libcheck reports.
# ip(8), which the tests of the network call, and sed(1), which libtool's scripts call, leak at their
# end and aren't ours.
# Left out: test_savings and test_ipc_hostile, which would take minutes; test_ipc_slow, which depends
# on the speed of clients; and test_last_words, because valgrind 3.19 does not know pidfd_open(2).
# Of test_libcpg the cases about large messages and pace are left out.
valgrind_not = %/test_ipc_hostile %/test_ipc_slow %/test_last_words %/test_savings
valgrind_tests = $(filter-out $(valgrind_not),$(unit_programs))
.PHONY: check-valgrind analyze
check-valgrind: $(valgrind_tests)
	for test in $(valgrind_tests); do \
		case $$test in */test_libcpg) case=CK_RUN_CASE=libcpg ;; *) case= ;; esac; \
		echo "valgrind: $$test $$case"; \
		env $$case CK_TIMEOUT_MULTIPLIER=20 $(LIBTOOL) --mode=execute valgrind --quiet \
		    --leak-check=full --errors-for-leak-kinds=definite --error-exitcode=9 \
		    --trace-children=yes --trace-children-skip='*/ip,*/sed' $$test || exit 1; \
	done

.PHONY: check-all-long
EXTRA_DIST += test/long
check-all-long: all
	$(MAKE) check TESTS=
	MAKE='$(MAKE)' CC='$(CC)' $(top_srcdir)/test/long

analyze:
	srcdir=$(abs_top_srcdir) $(abs_top_srcdir)/test/analyze.sh

-include $(srcdir)/test/order.mk
EXTRA_DIST += test/order.mk

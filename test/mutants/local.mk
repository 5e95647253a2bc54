# SPDX-License-Identifier: BSD-3-Clause
# Deliberate bugs in the production sources.  All of them: make check-mutants.  Some: make check.
# MUTANTS="NAME NAME:PROPERTY ...": those.
mutants_programs = test/sim/vs test/sim/vc test/sim/scenario test/unit/exec/engines/cpg/test_cpg \
	test/unit/exec/engines/votequorum/test_votequorum_forecast \
	test/unit/exec/engines/votequorum/test_votequorum_verdicts test/sim/predict \
	test/unit/exec/engines/votequorum/test_votequorum_engine \
	test/unit/exec/engines/votequorum/test_votequorum_rules test/sim/bounds \
	test/unit/exec/totem/test_totem test/sim/lines test/unit/lib/replica/core/test_backups \
	test/unit/exec/totem/detector/test_stall
mutants_linked = $(subst /,_,$(mutants_programs)) cfg_la cpg_la votequorum_la libcpg_la \
	libsam_la libcorosync_replica_la
mutants_environment = MUTANT_SOURCES='$(top_srcdir)' \
	MUTANT_COMPILE='$(COMPILE)' MUTANT_LINK='$(CC) $(CFLAGS) $(LDFLAGS)' \
	$(foreach name,$(mutants_linked),MUTANT_PARTS_$(name)='$($(name)_OBJECTS) \
	$($(name)_LDADD) $($(name)_LIBADD) $(filter -Wl%,$($(name)_LDFLAGS))')

check-mutants: $(mutants_programs) test/daemon/lib/cpg/test_libcpg \
    test/unit/lib/sam/test_sam_replica $(sbin_PROGRAMS)
	$(mutants_environment) $(top_srcdir)/test/mutants/run $(MUTANTS)

check-mutants-sample: test/sim/vs$(EXEEXT) test/sim/vc$(EXEEXT)
	$(mutants_environment) $(top_srcdir)/test/mutants/run --sample --seeds 40

TESTS += test/mutants/sample.sh
.PHONY: check-mutants check-mutants-sample

EXTRA_DIST += test/mutants

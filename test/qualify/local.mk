# SPDX-License-Identifier: BSD-3-Clause
# Lives of clusters with the packages, systemd and Pacemaker.  They need root, and take hours.
EXTRA_DIST += test/qualify/qualify test/qualify/life.test test/qualify/machines.bash \
	test/qualify/faults.bash test/qualify/verdict.bash test/qualify/mutants \
	test/qualify/crash-is-stop.mutant test/qualify/quorum-for-a-third.mutant \
	test/qualify/sbd-serves-again.mutant test/qualify/short-silence.mutant \
	test/qualify/schedule.bash test/qualify/bounds.bash test/qualify/verdict.test \
	test/qualify/README.md test/qualify/early-timeout.mutant test/qualify/by-hand \
	test/qualify/partial_faults.bash
TESTS += test/qualify/verdict.test

# A directory of packages to test instead of new ones.
QUALIFY_PACKAGES =
.PHONY: qualify check-qualify-mutants
qualify_parts = all $(chaos_programs) test/cluster/file_disk.la
qualify_deb = deb$(TREE_SUITE:%=.%)
qualify: $(qualify_parts) test/qualify/life.test
	test -n "$(QUALIFY_PACKAGES)" || \
	    $(MAKE) deb deb_dir=$(qualify_deb) deb_prefix=$(abs_srcdir)/test/package/in-suite
	packages=$(QUALIFY_PACKAGES); $(srcdir)/test/qualify/qualify "$${packages:-$(qualify_deb)}"
check-qualify-mutants: $(qualify_parts)
	$(srcdir)/test/qualify/mutants $(MUTANTS)

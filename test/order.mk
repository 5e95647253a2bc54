# SPDX-License-Identifier: BSD-3-Clause
# The order of the tests with several jobs, read by GNU make and not by automake.
#
# The tests stand in lanes.  Those of one lane run one after the other, and the lanes run side by
# side.  So the load is bounded with any number of jobs.

# $(call lanes,FIRST,LOGS) deals the logs out to one lane behind each word of FIRST.
lanes = $(eval ends := $1)$(foreach log,$2,$(eval $(log): | $(firstword $(ends)))$(eval \
	ends := $(wordlist 2,99,$(ends)) $(log)))
logs_of = $(foreach pattern,$1,$(filter $(pattern).log,$(TEST_LOGS)))
cluster_logs_of = $(call logs_of,$(addprefix test/cluster/,$1))

# Daemons with real-time priority take all processors in these, so most cluster tests come later.
heavy_logs := $(call cluster_logs_of,load loss trains alone slow paused stats record flood alarms \
	churn crowd lines backup large)
after_heavy := $(lastword Makefile $(heavy_logs))
# Each of these runs many clusters.
wide_logs := $(call cluster_logs_of,rename addresses sick majority)
# These share the builds of the releases, and majority.test uses their libraries.
release_logs := $(call cluster_logs_of,upgrade_% chaos)
# `make install` links libraries again in the build tree, where other tests use them.  The count of
# system calls depends on the size of batches, and so on free processors.
last_logs := $(call logs_of,%/test_install.sh %/test_savings_readme.sh test/cluster/engine \
	test/bench/check)
# The real-time daemons of other tests would delay one side of the twin test, and would make the
# daemons of the virtual machine change to UDP.  They would also prolong the faults whose length
# explain.test checks.
calm_logs := $(call logs_of,test/cluster/twin test/cluster/explain test/rdma/rdma)
daemon_logs := $(filter-out $(last_logs),$(call logs_of,test/daemon/%))
# These read no clock, so they give way to all others.
computing_logs := $(call logs_of,scripts/lint test/sim/% test/fuzz/fuzz_totem test/model/% \
	test/unit/test_votequorum_cases)
$(computing_logs): private LOG_COMPILER = nice

placed_logs := $(foreach kind,heavy wide release last calm daemon computing,$($(kind)_logs))
waiting_logs := $(filter-out $(placed_logs),$(call logs_of,test/cluster/% test/answers/%))

$(call lanes,Makefile,$(heavy_logs) $(wide_logs))
$(call lanes,Makefile,$(release_logs))
$(call lanes,Makefile Makefile,$(computing_logs))
$(call lanes,$(foreach lane,1 2 3 4,$(after_heavy)),$(waiting_logs))
$(call lanes,Makefile,$(daemon_logs))
$(call lanes,Makefile Makefile,$(filter-out $(placed_logs) $(waiting_logs),$(TEST_LOGS)))
$(call lanes,Makefile,$(calm_logs) $(last_logs))
test/cluster/majority.log: | $(call cluster_logs_of,upgrade_%)
$(calm_logs): | $(heavy_logs) $(wide_logs) $(release_logs) $(waiting_logs) $(daemon_logs)
$(last_logs): | $(filter-out $(last_logs),$(TEST_LOGS))

# The time limits of libcheck only end tests that hang.
export CK_DEFAULT_TIMEOUT ?= 30
export CK_TIMEOUT_MULTIPLIER ?= 10

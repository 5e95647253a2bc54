# SPDX-License-Identifier: BSD-3-Clause
# The order of the tests with several jobs, read by GNU make and not by automake.
#
# The cluster tests measure times, so one runs at a time.  They leave most of the processor idle, and
# the simulations use it.  These also run one after the other, with the lowest priority, so that the
# other jobs are free for the unit tests.
cluster_logs = $(filter-out $(engine_test_log),$(filter test/cluster/%,$(TEST_LOGS)))
simulation_logs = $(filter test/sim/%,$(TEST_LOGS))
$(foreach chain,cluster_logs simulation_logs,$(eval last :=)$(foreach log,$($(chain)),$(if \
	$(last),$(eval $(log): | $(last)))$(eval last := $(log))))

# The virtual machine runs alone.  Beside other tests its daemons answer so late that they leave
# their ports for UDP.
rdma_log = test/rdma/rdma.log
$(rdma_log): | $(filter-out $(rdma_log) $(install_test_log) $(engine_test_log),$(TEST_LOGS))

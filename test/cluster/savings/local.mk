# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of the example of a bank.
test_cluster_savings_covers = examples/savings
cluster_tests += test/cluster/savings/savings.test test/cluster/savings/savings_quorum.test
check_PROGRAMS += test/cluster/savings/teller
test_cluster_savings_teller_SOURCES = test/cluster/savings/teller.c

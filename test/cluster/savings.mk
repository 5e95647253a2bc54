# SPDX-License-Identifier: BSD-3-Clause
check_PROGRAMS += test/cluster/savings/teller
test_cluster_savings_teller_SOURCES = test/cluster/savings/teller.c

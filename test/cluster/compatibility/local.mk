# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of comparisons with Corosync 3, and its programs.
cluster_tests += test/cluster/compatibility/notifyd.test test/cluster/compatibility/stock.test
include test/surfaces/local.mk

# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of the example of a replicated database.
test_cluster_ledger_covers = examples/ledger
cluster_tests += test/cluster/ledger/ledger.test

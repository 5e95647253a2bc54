# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of the example of a message broker.
test_cluster_broker_covers = examples/broker
cluster_tests += test/cluster/broker/broker.test

# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of transports, links, addresses and packet loss.
test_cluster_network_covers = exec/net exec/link exec/address exec/ring/*link* exec/ring/*path* \
	exec/daemon/daemon_links.c exec/daemon/daemon_transport.c exec/observer/alerts_links.* \
	exec/observer/paths.*
cluster_tests += test/cluster/network/addresses.test test/cluster/network/backup.test \
	test/cluster/network/foreign.test test/cluster/network/hosts.test \
	test/cluster/network/interfaces.test test/cluster/network/lines.test \
	test/cluster/network/links.test test/cluster/network/loss.test \
	test/cluster/network/mtu.test test/cluster/network/trains.test \
	test/cluster/network/transport.test
EXTRA_DIST += test/cluster/network/backup.bash test/cluster/network/links.bash

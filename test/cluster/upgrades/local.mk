# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of clusters with an earlier release, and the files that releases have stored.
cluster_tests += test/cluster/upgrades/pacemaker_upgrade.test test/cluster/upgrades/stored.test \
	test/cluster/upgrades/too_old.test test/cluster/upgrades/upgrade_a20f7210.test
EXTRA_DIST += test/cluster/upgrades/stored test/cluster/upgrades/stored_setup.py \
	test/cluster/upgrades/upgrade.bash test/cluster/upgrades/upgrade_clients.bash \
	test/cluster/upgrades/upgrade_quorum.bash test/cluster/upgrades/upgrade_replicas.bash \
	test/cluster/upgrades/upgrade_ring.bash

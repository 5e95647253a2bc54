# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of the cluster file system of Proxmox.
test_cluster_proxmox_covers = exec/*pmxcfs*
cluster_tests += test/cluster/proxmox/pmxcfs.test test/cluster/proxmox/proxmox.test \
	test/cluster/proxmox/proxmox_unit.test
EXTRA_DIST += test/cluster/proxmox/pmxcfs_restarts test/cluster/proxmox/proxmox.bash

# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of a witness on shared storage.
test_cluster_witnesses_covers = exec/base/witness* exec/engines/*witness* \
	exec/services/host_blocks.c tools/witness
cluster_tests += test/cluster/witnesses/witness.test test/cluster/witnesses/witness_reload.test \
	test/cluster/witnesses/witness_storage.test test/cluster/witnesses/witness_tools.test
EXTRA_DIST += test/cluster/witnesses/witness.bash test/cluster/witnesses/witness_ceph.bash \
	test/cluster/witnesses/witness_fuse.bash test/cluster/witnesses/witness_fuse.py \
	test/cluster/witnesses/witness_nfs.bash test/cluster/witnesses/witness_pacemaker.test \
	test/cluster/witnesses/witness_unit.test

# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of the Python package.
test_cluster_python_covers = python/corosync
cluster_tests += test/cluster/python/python.test test/cluster/python/python_lead.test \
	test/cluster/python/recipes.test
EXTRA_DIST += test/cluster/python/python.bash test/cluster/python/recipes.bash

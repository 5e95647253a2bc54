# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of the configuration file, reloads and changes of the node list.
test_cluster_config_covers = exec/config exec/daemon/reload* exec/daemon/nodes* exec/engines/cfg \
	exec/ring/*nodes* exec/ring/*follow* exec/ring/*standby* lib/cfg tools/cfgtool
cluster_tests += test/cluster/config/links_reload.test test/cluster/config/moves.test \
	test/cluster/config/nodes.test test/cluster/config/refuse.test \
	test/cluster/config/reload.test test/cluster/config/reload_tools.test \
	test/cluster/config/rename.test test/cluster/config/verdict.test

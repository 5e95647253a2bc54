# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of members that are slow, lossy or partly reachable.
test_cluster_degraded_covers = exec/totem/detector exec/totem/bypass exec/totem/health.c \
	exec/link/bridge.c exec/engines/cpg/cpg_bypass.c
cluster_tests += test/cluster/degraded/bridge.test test/cluster/degraded/bypass.test \
	test/cluster/degraded/deadline.test test/cluster/degraded/partial.test \
	test/cluster/degraded/probation.test test/cluster/degraded/receive.test \
	test/cluster/degraded/sick.test test/cluster/degraded/slow_line.test \
	test/cluster/degraded/slow_member.test
EXTRA_DIST += test/cluster/degraded/bypass.bash test/cluster/degraded/partial.bash \
	test/cluster/degraded/sick.bash test/cluster/degraded/sick_scenes.bash

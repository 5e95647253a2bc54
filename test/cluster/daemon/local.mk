# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of the start and the end of a daemon, its log, keys, limits and engines.
test_cluster_daemon_covers = exec/daemon exec/os exec/state exec/log exec/services exec/store \
	exec/engines/cmap exec/engines/cfg/cfg_shutdown.c exec/engines/cfg/cfg_kill.c \
	lib/engine_client examples/engine
cluster_tests += test/cluster/daemon/disk.test test/cluster/daemon/engine.test \
	test/cluster/daemon/keys.test test/cluster/daemon/limits.test test/cluster/daemon/log.test \
	test/cluster/daemon/log_file.test test/cluster/daemon/notify.test \
	test/cluster/daemon/priority.test test/cluster/daemon/quiet_start.test \
	test/cluster/daemon/shutdown.test
EXTRA_DIST += test/cluster/daemon/drop_ins.test test/cluster/daemon/host_unit.test

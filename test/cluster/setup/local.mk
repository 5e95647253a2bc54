# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of corosync-setup on whole machines.
test_cluster_setup_covers = tools/setup
cluster_tests += test/cluster/setup/matrix.test test/cluster/setup/readme.test \
	test/cluster/setup/setup.test test/cluster/setup/setup_advice.test \
	test/cluster/setup/setup_change.test test/cluster/setup/setup_defaults.test \
	test/cluster/setup/setup_device.test test/cluster/setup/setup_failover.test \
	test/cluster/setup/setup_files.test test/cluster/setup/setup_members.test \
	test/cluster/setup/setup_names.test test/cluster/setup/setup_past.test \
	test/cluster/setup/setup_placement.test test/cluster/setup/setup_power.test \
	test/cluster/setup/setup_provider.test test/cluster/setup/setup_remote.test \
	test/cluster/setup/setup_rename.test test/cluster/setup/setup_replicas.test \
	test/cluster/setup/setup_resources.test test/cluster/setup/setup_status.test \
	test/cluster/setup/setup_timeouts.test \
	test/cluster/setup/setup_dead.test test/cluster/setup/setup_leftovers.test \
	test/cluster/setup/setup_rollback.test \
	test/cluster/setup/setup_upgrade.test test/cluster/setup/setup_witness.test
EXTRA_DIST += test/cluster/setup/advice.test test/cluster/setup/commands.bash \
	test/cluster/setup/commands.test test/cluster/setup/matrix.bash \
	test/cluster/setup/matrix_advice.py test/cluster/setup/matrix_cells.py \
	test/cluster/setup/matrix_drbd test/cluster/setup/matrix_forced.bash \
	test/cluster/setup/matrix_jobs.bash test/cluster/setup/matrix_model.py \
	test/cluster/setup/matrix_reboot.bash \
	test/cluster/setup/setup.bash test/cluster/setup/setup_pacemaker.test \
	test/cluster/setup/setup_pgsql.test test/cluster/setup/setup_placement.py \
	test/cluster/setup/setup_promises.test test/cluster/setup/setup_recovery.py

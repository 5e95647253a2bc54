# SPDX-License-Identifier: BSD-3-Clause
# The Python package.  pip or a distribution's package installs it, not "make install".
EXTRA_DIST += python/LICENSE python/README.md python/pyproject.toml \
	python/corosync/__init__.py python/corosync/_machine.py python/corosync/_native.py \
	python/corosync/_rings.py python/corosync/_source.py python/corosync/_worker.py \
	python/corosync/_gevent.py python/corosync/_program.py python/corosync/_snapshots.py \
	python/corosync/_executors.py python/corosync/_leader.py python/tests/leader.py \
	python/tests/test_leader.py python/tests/bank.py python/tests/test_pinned.py \
	python/corosync/_future.py python/corosync/_owner.py python/tests/test_waiting.py \
	python/corosync/_loops.py python/tests/test_unusual.py \
	python/corosync/_descriptors.py python/tests/test_habits.py python/corosync/_status.py \
	python/corosync/_faults.py python/tests/test_faults.py \
	python/corosync/aio.py python/corosync/database.py python/corosync/errors.py \
	python/corosync/group.py python/corosync/py.typed python/corosync/quorum.py \
	python/corosync/replica.py python/tests/__init__.py python/tests/node.py python/tests/store.py \
	python/tests/test_aio.py python/tests/test_database.py python/tests/test_frozen.py \
	python/tests/test_group.py python/tests/test_replica.py python/tests/test_rings.py
EXTRA_DIST += python/corosync/testing.py python/corosync/_testing_clock.py \
	python/corosync/_testing_daemon.py \
	python/corosync/_testing_replay.py python/corosync/_testing_run.py \
	python/corosync/_testing_sandbox.py python/corosync/_testing_state.py \
	python/tests/testing/cluster.py python/tests/testing/replay.py

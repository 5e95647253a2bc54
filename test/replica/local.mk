# SPDX-License-Identifier: BSD-3-Clause
check_PROGRAMS += test/replica/sim test/replica/judge test/replica/worker
check_LTLIBRARIES += libreplicasim.la
libreplicasim_la_SOURCES = test/replica/faults.c test/replica/group.c test/replica/process.c \
	test/replica/sim.h test/replica/simdisk.c test/replica/simdisk.h test/support/tally.c \
	test/support/tally.h test/replica/trials.c
test_replica_sim_SOURCES = test/replica/sim.c test/replica/history.c test/replica/history.h
test_replica_sim_SOURCES += test/replica/endings.c test/replica/overload.c
test_replica_sim_LDADD = libreplicasim.la libreplicaparts.la
check_PROGRAMS += test/replica/mistakes
test_replica_mistakes_SOURCES = test/replica/mistakes.c test/replica/mistakes.h \
	test/replica/history.c test/replica/losses.c test/replica/orders.c test/replica/watcher.c \
	test/replica/crashes.c test/replica/scripts.c test/replica/sweep.c \
	tools/replicatool/group.c tools/replicatool/refusals.c
test_replica_mistakes_LDADD = libreplicasim.la libreplicaparts.la
TESTS += test/replica/mistakes test/replica/released.sh
EXTRA_DIST += test/replica/released.sh test/replica/README.md
test_replica_judge_SOURCES = test/replica/judge.c test/replica/history.c test/replica/history.h
test_replica_worker_SOURCES = test/replica/worker.c
test_replica_worker_LDADD = libcorosync_replica.la libsam.la libcpg.la libcorosync_common.la
check_PROGRAMS += test/replica/fuzz_operator
TESTS += test/replica/fuzz_operator
test_replica_fuzz_operator_SOURCES = test/replica/fuzz_operator.c \
	tools/replicatool/backup_format.c tools/replicatool/group.c tools/replicatool/refusals.c
test_replica_fuzz_operator_LDADD = libreplicaparts.la
check_PROGRAMS += test/replica/scenes test/replica/test_calls
test_replica_scenes_SOURCES = test/replica/scenes.c test/replica/stage.c test/replica/stage.h
test_replica_scenes_LDADD = libreplicaparts.la
test_replica_test_calls_SOURCES = test/replica/test_calls.c
test_replica_test_calls_LDADD = libcorosync_replica.la
TESTS += test/replica/test_calls test/replica/scenes test/replica/sim test/replica/mutants.sh
EXTRA_DIST += test/replica/mutants.sh test/replica/bench test/replica/etcd_load.py
check_PROGRAMS += test/replica/test_store
test_replica_test_store_SOURCES = test/replica/test_store.c
test_replica_test_store_LDADD = libreplicasim.la libreplicaparts.la
TESTS += test/replica/test_store
check_PROGRAMS += test/replica/test_lead
test_replica_test_lead_SOURCES = test/replica/test_lead.c test/replica/stage.c
test_replica_test_lead_LDADD = libreplicaparts.la
TESTS += test/replica/test_lead
check_PROGRAMS += test/replica/test_progress
test_replica_test_progress_SOURCES = test/replica/test_progress.c test/replica/stage.c
test_replica_test_progress_LDADD = libreplicaparts.la
TESTS += test/replica/test_progress
check_PROGRAMS += test/replica/test_disputes
test_replica_test_disputes_SOURCES = test/replica/test_disputes.c test/replica/stage.c
test_replica_test_disputes_LDADD = libreplicaparts.la
TESTS += test/replica/test_disputes
check_PROGRAMS += test/replica/test_housekeeping
test_replica_test_housekeeping_SOURCES = test/replica/test_housekeeping.c test/replica/stage.c
test_replica_test_housekeeping_LDADD = libreplicaparts.la
TESTS += test/replica/test_housekeeping
check_PROGRAMS += test/replica/pinning
test_replica_pinning_SOURCES = test/replica/pinning.c
test_replica_pinning_LDADD = libcorosync_replica.la libsam.la

# The sources whose tests these are, for test/run.
test_replica_covers = lib/replica/core lib/replica/disk
test_replica_test_calls_covers = lib/replica/driver

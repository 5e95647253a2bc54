# SPDX-License-Identifier: BSD-3-Clause
# The simulated cluster and its checkers, for vs and the scenarios.
check_LTLIBRARIES += libsim.la
libsim_la_SOURCES = test/sim/runner/act.c test/sim/checks/check.c test/sim/checks/check.h \
	test/sim/checks/check_v01_integrity.c test/sim/checks/check_v02_same_configuration.c \
	test/sim/checks/check_v03_membership.c test/sim/checks/check_v04_ids.c \
	test/sim/checks/check_v05_alternation.c test/sim/checks/check_v06_transitional.c \
	test/sim/checks/check_v07_no_lone_install.c test/sim/checks/check_v08_self_delivery.c \
	test/sim/checks/check_v09_atomicity.c test/sim/checks/check_v10_causal.c \
	test/sim/checks/check_v11_total.c test/sim/checks/check_v12_safe.c \
	test/sim/checks/check_v13_fifo.c test/sim/checks/check_v14_liveness.c \
	test/sim/ring/contract.c test/sim/ring/fault.c test/sim/checks/flow.c \
	test/sim/ring/forge.c test/sim/ring/heap.c test/sim/ring/heap.h test/sim/checks/history.c \
	test/sim/checks/history.h test/sim/ring/host.c test/sim/ring/holders.c \
	test/sim/checks/lie.h test/sim/ring/message.c test/sim/ring/modes.c test/sim/ring/modes.h \
	test/sim/ring/host_trace.c test/sim/checks/quarantine.c test/sim/checks/rules.c \
	test/sim/checks/mutant.c test/sim/checks/mutant.h test/sim/ring/network.c \
	test/sim/runner/plan.c test/sim/runner/plan.h test/sim/ring/clock.c test/sim/runner/play.c \
	test/sim/ring/profile.c test/sim/ring/lanes.c test/sim/ring/lanes.h test/sim/ring/lists.c \
	test/sim/checks/reach.c test/sim/checks/record.c test/sim/runner/report.c \
	test/sim/runner/report.h test/sim/runner/shrink.c test/sim/ring/sim.c test/sim/ring/sim.h \
	test/sim/runner/story.c test/sim/runner/tale.c test/sim/ring/trial.c test/sim/ring/util.c \
	test/sim/ring/util.h test/sim/ring/sick.c test/sim/ring/sick.h test/sim/ring/workload.c \
	test/support/tally.c test/support/tally.h
libsim_la_LIBADD = libtotem.la libbase.la

check_PROGRAMS += test/sim/vs
test_sim_vs_SOURCES = test/sim/runner/campaign.c test/sim/runner/campaign.h \
	test/sim/runner/command.c test/sim/vs.c
test_sim_vs_LDADD = libsim.la -ldl
# With SIM_MIXED, mixed.c passes the calls of some daemons to the core of a release.
mixed_sources = test/sim/mixed/calls.inc test/sim/mixed/mixed.c test/sim/mixed/mixed.h \
	test/sim/mixed/table.h
mixed_calls = totem_new totem_free \
	$(shell awk -F ', ' '/^CALL/ { print $$2 }' $(srcdir)/test/sim/mixed/calls.inc)
mixed_ldflags = $(foreach name,$(mixed_calls),-Wl,--wrap=$(name))
test_sim_vs_SOURCES += $(mixed_sources)
test_sim_vs_LDFLAGS = $(AM_LDFLAGS) $(mixed_ldflags) -Wl,--wrap=rules_check

# Process groups on the simulated cluster.  The program contains the library, the daemon's engine
# loader, its synchronisation and its connections to clients.  It loads the engines of this build.
check_PROGRAMS += test/sim/vc
test_sim_vc_SOURCES = test/sim/runner/campaign.c test/sim/runner/campaign.h \
	test/sim/runner/command.c test/sim/vc.c test/sim/cpg/cpg.h test/sim/cpg/ipc.c \
	test/sim/cpg/judge.c test/sim/cpg/ledger.h test/sim/cpg/lies.c test/sim/cpg/link.c \
	test/sim/cpg/node.c test/sim/cpg/program.c test/sim/cpg/run.c test/sim/cpg/teller.c \
	test/sim/cpg/trace.c test/sim/cpg/watch.c test/sim/quorum/flapping.c test/sim/cpg/wire.c \
	test/sim/cpg/wire.h test/sim/checks/check_c01_order.c test/sim/checks/check_c02_views.c \
	test/sim/checks/check_c03_join_point.c test/sim/checks/check_c04_leave_point.c \
	test/sim/checks/check_c05_members_only.c test/sim/checks/check_c06_no_ghosts.c \
	test/sim/checks/check_c07_self_delivery.c test/sim/checks/check_c08_whole.c \
	test/sim/checks/check_c09_barrier.c test/sim/checks/check_c10_paused.c \
	test/sim/checks/check_c11_rejoin.c test/sim/checks/check_c12_flow.c \
	test/sim/checks/check_safe.c test/sim/checks/check_savings.c \
	test/sim/checks/check_prefix.c exec/services/engines.c exec/services/engines.h \
	exec/services/engines_internal.h exec/services/engines_change.c \
	exec/services/host_clients.c exec/services/host_nodes.c exec/services/engines_keys.c \
	exec/services/engines_load.c exec/services/host.c exec/services/host_ring.c \
	exec/services/host_spare.c exec/services/engines_pmxcfs.c exec/services/host_config.c \
	exec/services/host_rights.c exec/services/host_store.c exec/stats/stats.c \
	exec/stats/stats.h exec/stats/stats_clients.c exec/stats/stats_internal.h \
	exec/stats/latency.h exec/stats/stats_latency.c exec/stats/stats_links.c \
	exec/stats/stats_members.c exec/stats/stats_rows.c exec/services/sync.h \
	examples/savings/bank.c examples/savings/replica.c examples/savings/round.c \
	examples/savings/wire.c
test/sim/cpg/%.o: AM_CPPFLAGS += -DCPG_ENGINES_DIR='"$(abs_top_builddir)/.libs"'
test_sim_vc_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=ipc_event,--wrap=ipc_cut,--wrap=ipc_congestion_check
test_sim_vc_LDADD = libvcparts.la libsim.la libcore.la libtotem.la libbase.la $(QB_LIBS) -ldl -lpthread
# A simulated daemon loads all engines of the directory, and each of them changes what a seed plays.
EXTRA_test_sim_vc_DEPENDENCIES = cfg.la cmap.la cpg.la quorum.la sam.la testquorum.la votequorum.la
test_sim_vc_SOURCES += test/sim/quorum/keep.c test/sim/quorum/quorum.c test/sim/quorum/files.c \
	test/sim/quorum/excuse.c
test_sim_vc_SOURCES += test/sim/quorum/everyday.c test/sim/quorum/everyday.h \
	test/sim/quorum/everyday_acts.c test/sim/quorum/everyday_files.c \
	test/sim/quorum/observer.c test/sim/quorum/progress.c test/sim/quorum/qdevice.c \
	test/sim/cpg/spare.c test/sim/cpg/times.c
test_sim_vc_SOURCES += test/sim/quorum/device.c test/sim/quorum/guard.c test/sim/quorum/pmxcfs.c \
	test/sim/quorum/blocks.c test/sim/quorum/patience.c test/sim/quorum/forecast.c \
	test/sim/quorum/everyday_missed.c test/sim/quorum/fence.c test/sim/quorum/outdated.c \
	test/sim/quorum/refusal_tap.c test/sim/quorum/refusal_tap.h
test_sim_vc_SOURCES += $(mixed_sources)
test_sim_vc_LDFLAGS += -Wl,--wrap=host_node_info,--wrap=outdated_on_probe
test_sim_vc_LDFLAGS += $(mixed_ldflags)
TESTS += test/sim/mixed.sh
EXTRA_DIST += test/sim/mixed.sh test/sim/mixed/table.c
DISTCLEANFILES += test/sim/released/*/*
check_LTLIBRARIES += libvcparts.la
libvcparts_la_SOURCES = exec/ipc/aside.c exec/ipc/backlog.c exec/ipc/conn.c exec/ipc/life.c \
	exec/ipc/poll.c exec/ipc/queue.c exec/ipc/slow.c lib/cfg/cfg.c lib/cfg/cfg_orders.c \
	lib/client/dispatch.c lib/client/handles.c lib/client/session.c $(libcpg_la_SOURCES) \
	$(libquorum_la_SOURCES) $(libvotequorum_la_SOURCES)

check_PROGRAMS += test/sim/predict
test_sim_predict_SOURCES = test/sim/quorum/predict.c test/sim/quorum/predict.h \
	test/sim/quorum/predict_world.c exec/vqsim/cluster.c exec/vqsim/keys.c \
	exec/vqsim/witness.c
test_sim_predict_LDADD = libvotequorumparts.la libbase.la
TESTS += test/sim/predict

check_PROGRAMS += test/sim/scenario
test_sim_scenario_SOURCES = test/sim/scripted/scenario.c test/sim/scripted/scenario.h \
	test/sim/scripted/scenario_receive.c test/sim/scripted/scenario_slow.c \
	test/sim/scripted/scenario_wait.c test/sim/scripted/scenario_nodes.c \
	test/sim/scripted/scenario_quick.c test/sim/scripted/scenario_bypass.c \
	test/sim/scripted/scenario_behind.c test/sim/scripted/scenario_large.c \
	test/sim/scripted/scenario_outdated.c
test_sim_scenario_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_sim_scenario_LDADD = libsim.la $(CHECK_LIBS)
test_sim_scenario_SOURCES += test/sim/scripted/scenario_rare.c test/sim/scripted/scenario_bridge.c
TESTS += test/sim/scenario

TESTS += test/sim/seeds.sh test/sim/scenarios.sh
EXTRA_DIST += test/sim/seeds.sh test/sim/scenarios.sh test/sim/scenarios test/sim/trace \
	test/sim/coverage.sh test/sim/coverage.awk test/sim/COVERAGE.md test/sim/README.md

# Writes the expected summaries again after an intended change of the ring.  Check the difference.
update-traces: test/sim/vs$(EXEEXT)
	SIM_UPDATE=yes srcdir='$(srcdir)' $(srcdir)/test/sim/scenarios.sh

coverage-sim: test/sim/vs$(EXEEXT) test/sim/vc$(EXEEXT) test/sim/scenario$(EXEEXT)
	$(foreach name,vs vc scenario,COVERAGE_PARTS_$(name)='$(test_sim_$(name)_OBJECTS) \
	$(patsubst %.la,.libs/%.a,$(test_sim_$(name)_LDADD)) $(test_sim_$(name)_LDFLAGS)') \
	$(srcdir)/test/sim/coverage.sh '$(srcdir)' $(filter %.c,$(libtotem_la_SOURCES))
.PHONY: update-traces coverage-sim
TESTS += test/sim/groups.sh test/sim/sample.sh test/sim/shrink.sh
EXTRA_DIST += test/sim/half.sh test/sim/groups.sh test/sim/sample.sh test/sim/shrink.sh

# The quality of failure detection.  The test compares some values; detect-table prints all of them.
check_PROGRAMS += test/sim/detect
test_sim_detect_SOURCES = test/sim/measurements/detect.c
test_sim_detect_LDADD = libsim.la
TESTS += test/sim/detect.sh
EXTRA_DIST += test/sim/detect.sh

.PHONY: detect-table
detect-table: test/sim/detect$(EXEEXT)
	test/sim/detect

# Whom the nodes name as holding up the ring.
check_PROGRAMS += test/sim/health
test_sim_health_SOURCES = test/sim/measurements/health.c
test_sim_health_LDADD = libsim.la
TESTS += test/sim/health

# The bounds for a cluster with sick members.
check_PROGRAMS += test/sim/bounds test/sim/bounds_selftest
bounds_sources = test/sim/degraded/bounds.c test/sim/degraded/bounds.h \
	test/sim/degraded/bounds_draw.c test/sim/degraded/bounds_faults.c \
	test/sim/degraded/bounds_members.c test/sim/degraded/bounds_run.h \
	test/sim/degraded/bounds_script.c test/sim/degraded/bounds_shrink.c \
	test/sim/degraded/bounds_flapping.c test/sim/degraded/bounds_verdict.c \
	test/sim/degraded/bounds_waits.c test/sim/degraded/bounds_partial.c \
	test/sim/degraded/bounds_partial.h test/sim/degraded/bounds_partial_draw.c \
	test/sim/degraded/bounds_partial_members.c test/sim/degraded/bounds_partial_waits.c
bounds_ldflags = $(AM_LDFLAGS) -Wl,--wrap=lanes_send,--wrap=quarantine_notice
test_sim_bounds_SOURCES = $(bounds_sources) test/sim/degraded/bounds_command.c
test_sim_bounds_LDFLAGS = $(bounds_ldflags)
test_sim_bounds_LDADD = libsim.la
test_sim_bounds_selftest_SOURCES = $(bounds_sources) test/sim/degraded/bounds_selftest.c
test_sim_bounds_selftest_LDFLAGS = $(bounds_ldflags) -Wl,--wrap=waits_check
test_sim_bounds_selftest_LDADD = libsim.la
TESTS += test/sim/bounds test/sim/bounds_selftest
EXTRA_DIST += test/sim/known test/sim/sweep.py

# What a large ring sends at rest, on shared processors.
check_PROGRAMS += test/sim/rest
test_sim_rest_SOURCES = test/sim/measurements/rest.c
test_sim_rest_LDADD = libsim.la
TESTS += test/sim/rest

# Throughput on lines with a rate and a buffer.
check_PROGRAMS += test/sim/lines
test_sim_lines_SOURCES = test/sim/measurements/lines.c
test_sim_lines_LDADD = libsim.la
TESTS += test/sim/lines

# The frames of a change of the membership in large rings.
check_PROGRAMS += test/sim/large
test_sim_large_SOURCES = test/sim/measurements/large.c
test_sim_large_LDADD = libsim.la
TESTS += test/sim/large

# The sources whose tests these are, for test/run.
test_sim_covers = exec/totem exec/link
test_sim_predict_covers = exec/engines/votequorum
test_sim_vc_covers = exec/engines/cfg exec/engines/cpg exec/engines/quorum exec/engines/votequorum \
	exec/services/sync.c

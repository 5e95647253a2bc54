# SPDX-License-Identifier: BSD-3-Clause
# corosync-setup is written in Python.  Its directories are known only when make runs.
sbin_SCRIPTS = corosync-setup
CLEANFILES += corosync-setup
EXTRA_DIST += tools/setup/corosync-setup.in
dist_man_MANS += man/corosync-setup.8

setupmodulesdir = $(datadir)/corosync/corosync_setup
dist_setupmodules_DATA = tools/setup/corosync_setup/__init__.py \
	tools/setup/corosync_setup/agent.py tools/setup/corosync_setup/commands.py \
	tools/setup/corosync_setup/edit.py tools/setup/corosync_setup/host.py \
	tools/setup/corosync_setup/main.py tools/setup/corosync_setup/network.py \
	tools/setup/corosync_setup/probe.py tools/setup/corosync_setup/run.py \
	tools/setup/corosync_setup/settings.py
dist_setupmodules_DATA += tools/setup/corosync_setup/status.py \
	tools/setup/corosync_setup/verdict.py tools/setup/corosync_setup/census.py \
	tools/setup/corosync_setup/survey.py tools/setup/corosync_setup/findings.py \
	tools/setup/corosync_setup/device.py tools/setup/corosync_setup/qdevice.py \
	tools/setup/corosync_setup/qnetd.py tools/setup/corosync_setup/unchecked.py
dist_setupmodules_DATA += tools/setup/corosync_setup/cluster.py \
	tools/setup/corosync_setup/options.py tools/setup/corosync_setup/pacemaker.py \
	tools/setup/corosync_setup/reach.py tools/setup/corosync_setup/configure.py \
	tools/setup/corosync_setup/ids.py tools/setup/corosync_setup/restart.py \
	tools/setup/corosync_setup/sync.py tools/setup/corosync_setup/past.py \
	tools/setup/corosync_setup/dissolve.py tools/setup/corosync_setup/uidgid.py
dist_setupmodules_DATA += tools/setup/corosync_setup/carrier.py \
	tools/setup/corosync_setup/debs.py tools/setup/corosync_setup/maintenance.py \
	tools/setup/corosync_setup/obstacles.py tools/setup/corosync_setup/store.py \
	tools/setup/corosync_setup/switch.py tools/setup/corosync_setup/switch_checks.py \
	tools/setup/corosync_setup/switch_node.py tools/setup/corosync_setup/libraries.py
dist_setupmodules_DATA += tools/setup/corosync_setup/fencing.py \
	tools/setup/corosync_setup/judge.py tools/setup/corosync_setup/picture.py \
	tools/setup/corosync_setup/remarks.py tools/setup/corosync_setup/service.py \
	tools/setup/corosync_setup/upgrade.py
dist_setupmodules_DATA += tools/setup/corosync_setup/witness.py \
	tools/setup/corosync_setup/witness_advice.py tools/setup/corosync_setup/witness_node.py \
	tools/setup/corosync_setup/witness_kinds.py tools/setup/corosync_setup/witness_state.py
dist_setupmodules_DATA += tools/setup/corosync_setup/scheduler.py \
	tools/setup/corosync_setup/rollback.py
dist_setupmodules_DATA += tools/setup/corosync_setup/workload.py \
	tools/setup/corosync_setup/replicas.py tools/setup/corosync_setup/resources.py \
	tools/setup/corosync_setup/node_state.py
dist_setupmodules_DATA += tools/setup/corosync_setup/failover.py \
	tools/setup/corosync_setup/failover_screen.py tools/setup/corosync_setup/fence_delays.py \
	tools/setup/corosync_setup/silences.py tools/setup/corosync_setup/delays.py
dist_setupmodules_DATA += \
	tools/setup/corosync_setup/steps.py tools/setup/corosync_setup/step_leave.py \
	tools/setup/corosync_setup/step_join.py tools/setup/corosync_setup/step_restart.py \
	tools/setup/corosync_setup/step_load.py tools/setup/corosync_setup/units.py \
	tools/setup/corosync_setup/loaded.py tools/setup/corosync_setup/forecast.py \
	tools/setup/corosync_setup/addresses.py tools/setup/corosync_setup/host_names.py \
	tools/setup/corosync_setup/paths.py tools/setup/corosync_setup/fallback.py \
	tools/setup/corosync_setup/fallback_names.py tools/setup/corosync_setup/rules.py

completionsdir = $(datadir)/bash-completion/completions
dist_completions_DATA = tools/setup/completion/corosync-setup

corosync-setup: $(srcdir)/tools/setup/corosync-setup.in Makefile
	$(AM_V_GEN)sed -e 's,@sbindir\@,$(sbindir),' -e 's,@sysconfdir\@,$(sysconfdir),' \
		-e 's,@setupdir\@,$(datadir)/corosync,' -e 's,@VERSION\@,$(VERSION),' \
		$(srcdir)/tools/setup/corosync-setup.in > $@ && chmod +x $@

# SPDX-License-Identifier: BSD-3-Clause
# corosync-setup is written in Python.  Its directories are known only when make runs.
sbin_SCRIPTS = corosync-setup
CLEANFILES += corosync-setup
EXTRA_DIST += tools/setup/corosync-setup.in
dist_man_MANS += man/corosync-setup.8

setupmodulesdir = $(datadir)/corosync/corosync_setup
dist_setupmodules_DATA = \
	tools/setup/corosync_setup/__init__.py \
	tools/setup/corosync_setup/addresses.py \
	tools/setup/corosync_setup/carrier.py \
	tools/setup/corosync_setup/cluster.py \
	tools/setup/corosync_setup/denial.py \
	tools/setup/corosync_setup/fallback.py \
	tools/setup/corosync_setup/fallback_names.py \
	tools/setup/corosync_setup/findings.py \
	tools/setup/corosync_setup/forecast.py \
	tools/setup/corosync_setup/host.py \
	tools/setup/corosync_setup/host_names.py \
	tools/setup/corosync_setup/ids.py \
	tools/setup/corosync_setup/judge.py \
	tools/setup/corosync_setup/main.py \
	tools/setup/corosync_setup/network.py \
	tools/setup/corosync_setup/new_defaults.py \
	tools/setup/corosync_setup/options.py \
	tools/setup/corosync_setup/past.py \
	tools/setup/corosync_setup/paths.py \
	tools/setup/corosync_setup/picture.py \
	tools/setup/corosync_setup/reach.py \
	tools/setup/corosync_setup/reboot_journal.py \
	tools/setup/corosync_setup/rules.py \
	tools/setup/corosync_setup/run.py \
	tools/setup/corosync_setup/settings.py \
	tools/setup/corosync_setup/uidgid.py \
	tools/setup/corosync_setup/witness_advice.py \
	tools/setup/corosync_setup/witness_kinds.py \
	tools/setup/corosync_setup/witness_state.py

setupagentdir = $(setupmodulesdir)/agent
dist_setupagent_DATA = \
	tools/setup/corosync_setup/agent/__init__.py \
	tools/setup/corosync_setup/agent/clients.py \
	tools/setup/corosync_setup/agent/core.py \
	tools/setup/corosync_setup/agent/debs.py \
	tools/setup/corosync_setup/agent/drbd.py \
	tools/setup/corosync_setup/agent/fence_delays.py \
	tools/setup/corosync_setup/agent/fence_devices.py \
	tools/setup/corosync_setup/agent/fencing.py \
	tools/setup/corosync_setup/agent/files.py \
	tools/setup/corosync_setup/agent/leftovers.py \
	tools/setup/corosync_setup/agent/libraries.py \
	tools/setup/corosync_setup/agent/loaded.py \
	tools/setup/corosync_setup/agent/maintenance.py \
	tools/setup/corosync_setup/agent/node_state.py \
	tools/setup/corosync_setup/agent/obstacles.py \
	tools/setup/corosync_setup/agent/old_defaults.py \
	tools/setup/corosync_setup/agent/orphans.py \
	tools/setup/corosync_setup/agent/pacemaker.py \
	tools/setup/corosync_setup/agent/pacemaker_key.py \
	tools/setup/corosync_setup/agent/past.py \
	tools/setup/corosync_setup/agent/probes.py \
	tools/setup/corosync_setup/agent/qdevice.py \
	tools/setup/corosync_setup/agent/reboot.py \
	tools/setup/corosync_setup/agent/recovery.py \
	tools/setup/corosync_setup/agent/remarks.py \
	tools/setup/corosync_setup/agent/replica_users.py \
	tools/setup/corosync_setup/agent/replicas.py \
	tools/setup/corosync_setup/agent/scheduler.py \
	tools/setup/corosync_setup/agent/server.py \
	tools/setup/corosync_setup/agent/store.py \
	tools/setup/corosync_setup/agent/survey.py \
	tools/setup/corosync_setup/agent/switch.py \
	tools/setup/corosync_setup/agent/uidgid.py \
	tools/setup/corosync_setup/agent/units.py \
	tools/setup/corosync_setup/agent/upgrade.py \
	tools/setup/corosync_setup/agent/versions.py \
	tools/setup/corosync_setup/agent/witness.py \
	tools/setup/corosync_setup/agent/workload.py

setupcommandsdir = $(setupmodulesdir)/commands
dist_setupcommands_DATA = \
	tools/setup/corosync_setup/commands/__init__.py \
	tools/setup/corosync_setup/commands/configure.py \
	tools/setup/corosync_setup/commands/consequences.py \
	tools/setup/corosync_setup/commands/device.py \
	tools/setup/corosync_setup/commands/dissolve.py \
	tools/setup/corosync_setup/commands/members.py \
	tools/setup/corosync_setup/commands/newcomer.py \
	tools/setup/corosync_setup/commands/node_list.py \
	tools/setup/corosync_setup/commands/reboot.py \
	tools/setup/corosync_setup/commands/removal.py \
	tools/setup/corosync_setup/commands/removal_record.py \
	tools/setup/corosync_setup/commands/remove.py \
	tools/setup/corosync_setup/commands/resumption.py \
	tools/setup/corosync_setup/commands/restart.py \
	tools/setup/corosync_setup/commands/rolling.py \
	tools/setup/corosync_setup/commands/service.py \
	tools/setup/corosync_setup/commands/sync.py \
	tools/setup/corosync_setup/commands/upgrade.py \
	tools/setup/corosync_setup/commands/witness.py

setupcommondir = $(setupmodulesdir)/common
dist_setupcommon_DATA = \
	tools/setup/corosync_setup/common/__init__.py \
	tools/setup/corosync_setup/common/attempts.py \
	tools/setup/corosync_setup/common/checks.py \
	tools/setup/corosync_setup/common/cib.py \
	tools/setup/corosync_setup/common/constants.py \
	tools/setup/corosync_setup/common/crm_mon.py \
	tools/setup/corosync_setup/common/delays.py \
	tools/setup/corosync_setup/common/edit.py \
	tools/setup/corosync_setup/common/fence_delays.py \
	tools/setup/corosync_setup/common/fencing.py \
	tools/setup/corosync_setup/common/probe.py \
	tools/setup/corosync_setup/common/programs.py \
	tools/setup/corosync_setup/common/protocol.py \
	tools/setup/corosync_setup/common/questions.py \
	tools/setup/corosync_setup/common/quorum.py \
	tools/setup/corosync_setup/common/recovery.py \
	tools/setup/corosync_setup/common/remarks.py \
	tools/setup/corosync_setup/common/sides.py \
	tools/setup/corosync_setup/common/waiting.py \
	tools/setup/corosync_setup/common/witness.py \
	tools/setup/corosync_setup/common/words.py

setupservicesdir = $(setupmodulesdir)/services
dist_setupservices_DATA = \
	tools/setup/corosync_setup/services/__init__.py \
	tools/setup/corosync_setup/services/drbd.py \
	tools/setup/corosync_setup/services/drbd_quorum.py \
	tools/setup/corosync_setup/services/drbd_volumes.py \
	tools/setup/corosync_setup/services/leftovers.py \
	tools/setup/corosync_setup/services/node_state.py \
	tools/setup/corosync_setup/services/pacemaker.py \
	tools/setup/corosync_setup/services/pacemaker_key.py \
	tools/setup/corosync_setup/services/qdevice.py \
	tools/setup/corosync_setup/services/qnetd.py \
	tools/setup/corosync_setup/services/replicas.py \
	tools/setup/corosync_setup/services/resources.py \
	tools/setup/corosync_setup/services/units.py \
	tools/setup/corosync_setup/services/workload.py

setupstatusdir = $(setupmodulesdir)/status
dist_setupstatus_DATA = \
	tools/setup/corosync_setup/status/__init__.py \
	tools/setup/corosync_setup/status/census.py \
	tools/setup/corosync_setup/status/command.py \
	tools/setup/corosync_setup/status/failover.py \
	tools/setup/corosync_setup/status/failover_screen.py \
	tools/setup/corosync_setup/status/pacemaker.py \
	tools/setup/corosync_setup/status/proxmox.py \
	tools/setup/corosync_setup/status/remarks.py \
	tools/setup/corosync_setup/status/silences.py \
	tools/setup/corosync_setup/status/unchecked.py \
	tools/setup/corosync_setup/status/unloaded.py \
	tools/setup/corosync_setup/status/verdict.py

setupstepsdir = $(setupmodulesdir)/steps
dist_setupsteps_DATA = \
	tools/setup/corosync_setup/steps/__init__.py \
	tools/setup/corosync_setup/steps/final_leave.py \
	tools/setup/corosync_setup/steps/join.py \
	tools/setup/corosync_setup/steps/leave.py \
	tools/setup/corosync_setup/steps/load.py \
	tools/setup/corosync_setup/steps/plan.py \
	tools/setup/corosync_setup/steps/reboot.py \
	tools/setup/corosync_setup/steps/restart.py \
	tools/setup/corosync_setup/steps/rollback.py

setupswitchdir = $(setupmodulesdir)/switch
dist_setupswitch_DATA = \
	tools/setup/corosync_setup/switch/__init__.py \
	tools/setup/corosync_setup/switch/command.py \
	tools/setup/corosync_setup/switch/defaults.py \
	tools/setup/corosync_setup/switch/maintenance.py \
	tools/setup/corosync_setup/switch/obstacles.py \
	tools/setup/corosync_setup/switch/packages.py \
	tools/setup/corosync_setup/switch/survey.py

completionsdir = $(datadir)/bash-completion/completions
dist_completions_DATA = tools/setup/completion/corosync-setup

corosync-setup: $(srcdir)/tools/setup/corosync-setup.in Makefile
	$(AM_V_GEN)sed -e 's,@sbindir\@,$(sbindir),' -e 's,@sysconfdir\@,$(sysconfdir),' \
		-e 's,@setupdir\@,$(datadir)/corosync,' -e 's,@VERSION\@,$(VERSION),' \
		$(srcdir)/tools/setup/corosync-setup.in > $@ && chmod +x $@

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The steps of remove that follow its reload.

The nodes have left by then, so nothing is rolled back but an unfinished change of the key.  A step
is omitted only if an earlier failure makes it unsafe.
"""
from dataclasses import dataclass

from .. import Failure, past
from ..cluster import node_names
from ..common.attempts import Attempts
from ..run import reason, say
from ..services import node_state, pacemaker, qdevice
from ..settings import Node, Settings
from ..steps.final_leave import FinalLeave
from ..steps.load import KeyChange, Load
from ..steps.plan import Plan
from . import removal_record, witness


@dataclass
class Removal:
    plan: Plan
    nodes: list[Node]
    last_files: list[Settings]      # those of the leavers that the command can change
    leave: FinalLeave
    load: Load
    rotation: KeyChange

    @property
    def _had_device(self) -> bool:
        return any(file.has_device for file in (self.plan.cluster.own, *self.last_files))

    def _leavers_stop(self, attempts: Attempts) -> bool:
        """Returns whether the leavers can no longer form a cluster with their old files.

        The restart of a device, or of any other unit, would start the daemon again.  The slower
        steps follow the stop, because sbd resets a machine on which it outlives the daemon.
        """
        plan, run, leavers = self.plan, self.plan.run, [*self.leave.hosts.values()]
        has_no_device = attempts.make(qdevice.stop, run, leavers if self._had_device else [])
        has_no_file = attempts.make(past.file_set_aside, run, self.last_files)
        has_stopped = attempts.make(self.leave.act, plan)
        for node in self.nodes:
            if has_stopped and node.id in self.leave.hosts:
                node_state.forget_early(run, [*plan.cluster.files], node)
        attempts.make(self.leave.disable, plan)
        return has_stopped or (has_no_device and has_no_file)

    def _key_change(self, attempts: Attempts, is_safe: bool) -> bool:
        """Returns False if a failed change has yet to be rolled back.

        A leaver learns of its removal only from packets that its own key can decrypt.
        """
        file, name = self.load.file, node_names(self.nodes)
        if not file.has_key_file:
            if file.is_encrypted:
                say(f"Note: totem.key is still known on {name}. Change it in corosync.conf on all "
                    "nodes, and run: " + self.plan.options.line("sync"))
        elif not is_safe:
            attempts.errors.append(f"The key was not changed, because {name} may still use it.")
        elif attempts.make(self.plan.do, self.rotation):
            self.plan.run.keep()
        else:
            return False
        return True

    def _steps_attempt(self, attempts: Attempts) -> None:
        plan, run, file = self.plan, self.plan.run, self.load.file
        hosts, leavers = [*plan.cluster.files], [*self.leave.hosts.values()]
        is_safe = self._leavers_stop(attempts)
        if self._had_device:
            attempts.make(qdevice.retire, run, leavers)
            attempts.make(qdevice.retire, run, [] if file.has_device else hosts)
        attempts.make(self.load.verify, plan)
        has_one_key = self._key_change(attempts, is_safe)
        attempts.make(past.leave, run, self.last_files)
        # A busy controller can miss each request, which must not leave the machine its key and CIB.
        for node in self.nodes:
            attempts.make(pacemaker.forget, run, hosts, node)
        if is_safe and has_one_key:
            attempts.make(removal_record.delete, run, [*hosts, *leavers])
        attempts.make(lambda: plan.workload.recovery_await(run, plan.members(plan.state),
                                                           is_whole=False))
        # A new witness needs a reload, which would load the keys of the failed change.
        if has_one_key:
            attempts.make(witness.follow, plan, file, plan.cluster.hosts)

    def finish(self) -> None:
        attempts = Attempts()
        try:
            self._steps_attempt(attempts)
        except KeyboardInterrupt as error:
            attempts.errors.append(reason(error))
        try:
            attempts.check()
        except Failure as error:
            is_local = self.plan.cluster.local in self.leave.hosts.values()
            place = f" on {self.load.file.host.name}" if is_local else ""
            raise Failure(f"{error}\n{node_names(self.nodes)} "
                          f"{'has' if len(self.nodes) == 1 else 'have'} left the cluster. Run the "
                          f"same command again{place} to complete the removal.") from None

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The steps of remove that follow its reload.

The node has left by then, so nothing is rolled back but an unfinished change of the key.  A step
is omitted only if an earlier failure makes it unsafe.
"""
from dataclasses import dataclass

from .. import Failure, past
from ..common.attempts import Attempts
from ..run import reason, say
from ..services import node_state, pacemaker, qdevice
from ..settings import Node, Settings
from ..steps.final_leave import FinalLeave
from ..steps.load import KeyChange, Load
from ..steps.plan import Plan
from . import witness


@dataclass
class Removal:
    plan: Plan
    node: Node
    last_files: list[Settings]      # that of the leaver, unless the command cannot change it
    leave: FinalLeave
    load: Load
    rotation: KeyChange

    def _leaver_stop(self, attempts: Attempts) -> bool:
        """Returns whether the leaver can no longer form a cluster with its old files.

        The restart of its device, or of any other unit, would start the daemon again.  The slower
        steps follow the stop, because sbd resets a machine on which it outlives the daemon.
        """
        plan, run, leavers = self.plan, self.plan.run, [*self.leave.hosts.values()]
        has_no_device = attempts.make(qdevice.stop, run,
                                      leavers if plan.cluster.own.has_device else [])
        has_no_file = attempts.make(past.file_set_aside, run, self.last_files)
        has_stopped = attempts.make(self.leave.act, plan)
        if leavers and has_stopped:
            node_state.forget_early(run, [*plan.cluster.files], self.node)
        attempts.make(self.leave.disable, plan)
        return has_stopped or (has_no_device and has_no_file)

    def _key_change(self, attempts: Attempts, is_safe: bool) -> bool:
        """Returns False if a failed change has yet to be rolled back.

        A leaver learns of its removal only from packets that its own key can decrypt.
        """
        file, name = self.load.file, self.node.names[0]
        if not file.has_key_file:
            if file.is_encrypted:
                say(f"Note: {name} still knows totem.key. Change it in all files, and run: "
                    + self.plan.options.line("sync"))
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
        is_safe = self._leaver_stop(attempts)
        if plan.cluster.own.has_device:
            attempts.make(qdevice.retire, run, leavers)
            attempts.make(qdevice.retire, run, [] if file.has_device else hosts)
        attempts.make(self.load.verify, plan)
        has_one_key = self._key_change(attempts, is_safe)
        attempts.make(past.leave, run, self.last_files)
        # A busy controller can miss each request, which must not leave the machine its key and CIB.
        attempts.make(pacemaker.forget, run, hosts, self.node)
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
            raise Failure(f"{error}\n{self.node.names[0]} has left the cluster. Run the same "
                          f"command again{place} to complete the removal.") from None

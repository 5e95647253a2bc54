# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A Leave and a Join of one node, as one job of systemd.

The job stops the services that require corosync before it, and starts them afterwards.  So the
node comes back whatever happens to the command.
"""
from .. import Failure
from ..common.checks import Check
from ..host import Host, Unreachable
from ..judge import Danger, Picture
from ..services import drbd, units
from .join import Join, is_enabled
from .leave import MAYBE_FENCED, Leave
from .plan import Plan


def quitting_text(host: Host, program: str) -> str:
    return (f"{program} on {host.name} has SAM's policy QUORUM_QUIT, so it exits when the daemon "
            "stops. Stop it first, or start it again afterwards.")


class Restart(Join):
    def __init__(self, plan: Plan, number: int, host: Host) -> None:
        super().__init__(plan, {number: host})
        self.number, self.host, self.starting = number, host, self.hosts
        if not (plan.state.machines[number].manages or is_enabled(plan, number)):
            self.managers = []
        self.leave = Leave(self.hosts)
        self.leave.kind = "restart"
        self.volumes: list[str] = []    # those of DRBD that a reboot has taken down

    def pictures(self, before: Picture) -> list[Picture]:
        away = before.changed(self.hosts, is_member=False)
        return [away, self._joined(away)]

    def check(self, plan: Plan, before: Picture) -> None:
        if not self.host.active:
            raise Failure(f"corosync.service is not active on {self.host.name}, so systemd cannot "
                          "restart its daemon.")
        super().check(plan, self.pictures(before)[0])
        self.leave.check(plan, before)

    def dangers(self, plan: Plan, before: Picture) -> list[Danger]:
        return [*self.leave.dangers(plan, before), *self.return_dangers(plan, before),
                *plan.workload.restart_dangers(self.number),
                *(Danger("quitting program", quitting_text(self.host, program),
                         Check.QUITTING_PROGRAM) for program in self.host.call("clients_quitting"))]

    def return_dangers(self, plan: Plan, before: Picture) -> list[Danger]:
        after = self.pictures(before)[-1]
        missing = ", ".join([*(each.name for each in after.machines.values() if not each.is_member),
                             *(each.name for each in after.unlisted if after.fences)])
        is_alone = {n for n in plan.members(after) if after.machines[n].manages} == {*self.hosts}
        found = super().dangers(plan, before)
        if missing and is_alone:
            found.append(Danger("restart that fences", f"Pacemaker runs only on {self.host.name}, "
                                f"and would fence {missing} at its start.", Check.STARTUP_FENCING))
        return found

    def act(self, plan: Plan) -> None:
        assert self in plan.confirmed
        host, active = self.host, units.active(self.host)
        has_pacemaker = "pacemaker" in active
        plan.run.do(f"restart {', '.join(active)}", [host], ("restart",))
        plan.run.managers.update([host] * has_pacemaker)
        try:
            units.running_await(f"{host.name} has not restarted", host, active)
        except Unreachable as error:
            raise Failure("\n".join([str(error), *[MAYBE_FENCED] * has_pacemaker])) from None

    def verify(self, plan: Plan) -> None:
        self._members_await(plan, plan.state.has_quorum)
        members = plan.members(plan.state)
        disks = drbd.Return(plan.run, [self.host], list(members.values()), self.volumes)
        # DRBD's agent can be told to give no score during a resynchronisation, which may take
        # longer than the wait for a score.
        if drbd.is_in_use(disks.members):
            plan.workload.recovery_await(plan.run, members, is_whole=False)
            disks.disks_await()
        plan.workload.recovery_await(plan.run, members, is_whole=True)
        disks.disks_await()
        disks.warn()

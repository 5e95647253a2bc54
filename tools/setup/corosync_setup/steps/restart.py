# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A Leave and a Join of one node, as one job of systemd.

The job stops the services that require corosync before it, and starts them afterwards.  So the
node comes back whatever happens to the command.
"""
from .. import Failure
from ..common.checks import Check
from ..common.waiting import until
from ..host import Host, Unreachable
from ..judge import Danger, Picture
from ..services import drbd, pacemaker, units
from .join import Join
from .leave import MAYBE_FENCED, Leave
from .plan import RECOVERY_S, Plan


def quitting_text(host: Host, program: str) -> str:
    return (f"{program} on {host.name} has SAM's policy QUORUM_QUIT, so it ends with the daemon. "
            "Stop it first, or start it again afterwards.")


class Restart(Join):
    def __init__(self, plan: Plan, number: int, host: Host) -> None:
        super().__init__(plan, {number: host})
        self.host, self.starting = host, self.hosts
        self.leave = Leave(self.hosts)
        self.leave.kind = "restart"

    def pictures(self, before: Picture) -> list[Picture]:
        away = before.changed(self.hosts, is_member=False)
        return [away, self._joined(away)]

    def check(self, plan: Plan, before: Picture) -> None:
        if not self.host.active:
            raise Failure(f"The daemon of {self.host.name} is not an active service of systemd.")
        super().check(plan, self.pictures(before)[0])
        self.leave.check(plan, before)

    def dangers(self, plan: Plan, before: Picture) -> list[Danger]:
        after = self.pictures(before)[-1]
        missing = ", ".join([*(each.name for each in after.machines.values() if not each.is_member),
                             *(each.name for each in after.unlisted if after.fences)])
        is_alone = {n for n in plan.members(after) if after.machines[n].manages} == {*self.hosts}
        found = [*self.leave.dangers(plan, before), *super().dangers(plan, before)]
        for number in self.hosts:
            found += plan.workload.restart_dangers(number)
        found += [Danger("quitting program", quitting_text(self.host, program),
                         Check.QUITTING_PROGRAM) for program in self.host.call("clients_quitting")]
        if missing and is_alone:
            found.append(Danger("restart that fences", f"Pacemaker runs only on {self.host.name}, "
                                f"and would fence {missing} at its start.", Check.STARTUP_FENCING))
        return found

    def act(self, plan: Plan) -> None:
        assert self in plan.confirmed
        host, active = self.host, units.active(self.host)
        has_pacemaker = "pacemaker" in active

        def jobs() -> list[str]:
            busy = {name: unit["ActiveState"] for name, unit in host.call("restart_units").items()
                    if name in active and unit["Job"]}
            if busy.get("pacemaker") == "deactivating" and (why := pacemaker.stop_obstacle(host)):
                raise Failure(why)
            return [f"{name} is {state}." for name, state in busy.items()]

        def stopped() -> list[str]:
            missing = set(active) - set(units.active(host))
            if missing and (why := pacemaker.start_obstacle(host)):
                raise Failure(why)
            return [f"'journalctl -u {name}' there shows why that service does not run."
                    for name in missing]

        plan.run.do(f"restart {', '.join(active)}", [host], ("restart",))
        plan.run.managers.update([host] * has_pacemaker)
        try:
            until(pacemaker.STOP_PATIENCE_S, f"{host.name} has not restarted", jobs)
        except Unreachable as error:
            raise Failure("\n".join([str(error), *[MAYBE_FENCED] * has_pacemaker])) from None
        until(RECOVERY_S, f"{host.name} has not come back", stopped)

    def verify(self, plan: Plan) -> None:
        self._members_await(plan, plan.state.has_quorum)
        members = plan.members(plan.state)
        disks = drbd.Return(plan.run, [self.host], list(members.values()))
        # DRBD's agent can be told to give no score during a resynchronisation, which may take
        # longer than the wait for a score.
        if drbd.is_in_use(disks.members):
            plan.workload.recovery_await(plan.run, members, is_whole=False)
            disks.disks_await()
        plan.workload.recovery_await(plan.run, members, is_whole=True)
        disks.disks_await()
        disks.warn()

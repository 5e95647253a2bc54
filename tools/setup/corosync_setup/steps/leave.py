# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The step Leave: a daemon stops."""
from typing import Mapping

from .. import Failure, fallback, witness_state
from ..common.checks import Check, Refusal, offer
from ..common.quorum import DEVICE, WITNESS
from ..host import Host, Unreachable
from ..judge import Danger, Picture, triggered_by_leave
from ..services import drbd, leftovers, pacemaker, units
from ..services.resources import MANAGE_FIRST
from ..settings import Settings
from .plan import Plan, Step

MAYBE_FENCED = ("Pacemaker fences a node on which a resource fails to stop. Check that with "
                "'stonith_admin --history \"*\"' before you repeat the command.")
OPEN_VOTES = ("The members have not all loaded the same votes from their files, so this could cost "
              "quorum. Run 'corosync-setup sync' first.")


def _harm_check(host: Host) -> None:
    """Refuses if the node would be fenced or would reset itself when its daemon stops."""
    active = units.active(host)
    unmanaged = pacemaker.unmanaged(host)
    if unmanaged and "sbd" in active:
        raise Refusal(Check.UNMANAGED_RESOURCE, host.call("pacemaker_blocked")
                      or f"sbd would reset {host.name}, because Pacemaker does not manage "
                      f"{', '.join(unmanaged)} now. {MANAGE_FIRST}")
    lockspaces = host.call("restart_lockspaces")
    if lockspaces and (unmanaged or not pacemaker.runs(host)
                       or pacemaker.cib(host).find(".//primitive[@type='controld']") is None):
        raise Refusal(Check.DLM_LOCKSPACES,
                      f"dlm would have {host.name} fenced, because Pacemaker does not release its "
                      f"lockspaces {', '.join(lockspaces)}. Unmount GFS2 and stop lvmlockd there.")


def quorum_faults(file: Settings, after: Picture, staying: dict[int, Host]) -> list[str]:
    """Says why these members would lose quorum."""
    answer = after.answer
    if not after.members:
        return ["It is the only member."]
    if answer.quorum == WITNESS:
        return witness_state.trial(file, staying)
    if answer.quorum == DEVICE and not (after.told and after.has_quorum):
        # With Corosync 3, a node can rely only on its own device.
        return [f"The quorum device does not vote on {host.name}."
                for number, host in staying.items() if not after.machines[number].device_votes]
    is_short = answer.votes < answer.needed
    if after.has_quorum:
        return []
    return [f"The others would have {answer.votes} of the {answer.needed} votes needed."
            if is_short else "The others would have no quorum until it is back."]


class Leave(Step):
    """A node stops for some time.  Unless it is judged, the whole cluster stops."""

    kind = "stop"

    def __init__(self, hosts: Mapping[int, Host], is_judged: bool = True) -> None:
        self.hosts, self.is_judged = dict(hosts), is_judged
        self.numbers = set(hosts)
        self.watched: list[Host] = []       # another unit may start corosync again there

    def pictures(self, before: Picture) -> list[Picture]:
        known = self.hosts.keys() & before.machines.keys()
        vacated = before.changed(known, manages=False)
        return [vacated, vacated.changed(known, is_member=False)]

    def check(self, plan: Plan, before: Picture) -> None:
        if self.is_judged:
            plan.rest_await()
        for number, host in self.hosts.items():
            _harm_check(host)
            if self.is_judged and number in before.members:
                leftovers.member_check(host, plan.options)
        if self.kind not in ("restart", "reboot"):
            self.watched = units.restarters_warn(self.hosts.values())

    def _quorum_dangers(self, plan: Plan, before: Picture, after: Picture) -> list[Danger]:
        if after.members == before.members or not before.has_quorum:
            return []
        staying = plan.members(after)
        file = plan.in_use.get(min(staying, default=0), plan.cluster.own)
        if after.answer.quorum == WITNESS:
            # A node that an earlier step brings back can test the witness only afterwards.
            staying = {n: host for n, host in staying.items() if n in plan.state.members}
        leaving = ", ".join(host.name for host in self.hosts.values())
        missing = ", ".join(each.name for each in plan.state.machines.values()
                            if not each.is_member)
        dangers = [Danger("quorum", f"The {self.kind} of {leaving} would cost quorum: {fault}"
                          + f" Bring back {missing} first." * bool(missing), Check.QUORUM)
                   for fault in quorum_faults(file, after, staying)[:1]]
        is_in_doubt = dangers or not after.told
        found = [plan.cluster.found[number] for number in plan.members(before)]
        return dangers + [Danger("open votes", OPEN_VOTES, Check.UNLOADED_VOTES)] * bool(
            is_in_doubt and fallback.has_open_votes(found))

    def _with_pacemaker(self, plan: Plan) -> set[int]:
        """A node on which Pacemaker is not installed runs no resources, even if it is unclean."""
        facts = {number: plan.cluster.found[number].fencing() for number in self.hosts}
        answered = {number: each for number, each in facts.items()
                    if each and "systemctl" not in (*each.failed, *each.missing)}
        return self.numbers - {number for number, each in answered.items() if not each.installed}

    def dangers(self, plan: Plan, before: Picture) -> list[Danger]:
        after = before.changed(self.hosts.keys() & before.machines.keys(), is_member=False)
        away = set(plan.present.members) - set(after.members)
        found = [*self._quorum_dangers(plan, before, after),
                 *triggered_by_leave(before, self.hosts),
                 *plan.workload.leave_dangers(away, self.kind)]
        # A machine can have disks although its daemon is no member.
        away.update(self.hosts if self.kind == "reboot" else ())
        found += drbd.leave_dangers([plan.hosts[number] for number in away & plan.hosts.keys()],
                                    list(plan.members(after).values()), self.kind)
        if resources := plan.workload.resources:
            found.extend(resources.second_copies(self._with_pacemaker(plan), self.kind))
        return found

    def prepare(self, plan: Plan) -> None:
        try:
            pacemaker.vacate(plan.run, list(self.hosts.values()))
        except Unreachable as error:
            raise Failure(f"{error}\n{MAYBE_FENCED}") from None

    def takeover_check(self, plan: Plan) -> None:
        """An interrupted command may have stopped Pacemaker there, and not seen the outcome."""
        check, now = Check.LAST_INSTANCE, plan.workload.resources
        if not now or plan.options.accepts(check):
            return
        stopped = [host.name for number, host in self.hosts.items()
                   if str(number) in now.names and not now.is_online(number)]
        if stopped and (failures := now.failed_starts(plan.present.members)):
            raise Refusal(check, "\n".join([
                *failures, f"It may be able to run only on {', '.join(stopped)}. To try that, run: "
                + plan.options.line("start", *stopped),
                f"Nothing was changed. {offer(check)} leaves the resource stopped."]))

    def takeover_await(self, plan: Plan) -> None:
        """Fails, while a rollback is still possible, if a resource starts on no other node."""
        staying = {number: host for number, host in plan.members(plan.present).items()
                   if number not in self.numbers}
        is_futile = (plan.options.accepts(Check.BUSY_PACEMAKER)
                     and not pacemaker.has_controller([*staying.values()]))
        if staying and not is_futile:
            plan.workload.recovery_await(plan.run, staying, is_whole=False)

    def act(self, plan: Plan) -> None:
        assert self in plan.confirmed
        with units.stop_watched(self.watched):
            plan.run.do("stop corosync", list(self.hosts.values()), ("service", "stop"),
                        ("service", "start"))

    def verify(self, plan: Plan) -> None:
        if self.is_judged:
            plan.run.members_await(plan.state.machines.keys() - self.hosts.keys(),
                                   plan.members(plan.state), plan.state.has_quorum)

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The step Leave for nodes that do not return."""
from contextlib import suppress
from typing import Collection, Mapping

from .. import Failure
from ..common.attempts import Attempts
from ..common.checks import Check, Refusal, offer
from ..host import Host, call_all
from ..judge import Danger, Picture
from ..run import names
from ..services import leftovers, pacemaker
from .leave import Leave
from .plan import Plan

CANCELED_STOPS_MAX = 3


class FinalLeave(Leave):
    """Nodes leave for good.  The Load that deletes them decides about quorum, and verifies it."""

    kind = "remove"

    def __init__(self, hosts: Mapping[int, Host], is_judged: bool = True,
                 unreached: Collection[int] = ()) -> None:
        super().__init__(hosts, is_judged)
        self.numbers.update(unreached)
        self.unstopped: dict[int, Host] = {}    # only the stop shows what Pacemaker leaves there

    def pictures(self, before: Picture) -> list[Picture]:
        return super().pictures(before)[:1]

    def _leftovers_check(self, plan: Plan, hosts: Mapping[int, Host], settled: Collection[Host] = ()
                         ) -> None:
        """The other nodes know of an outstanding fence only while their Pacemaker runs."""
        if self.is_judged and not plan.options.accepts(Check.FAILED_SERVICE):
            for host in hosts.values():
                leftovers.removal_check(host, host in settled)

    def _others_check(self, plan: Plan) -> None:
        """A Pacemaker that is stopping cannot be told of the removal, and may start again."""
        others = [host for number, host in plan.hosts.items() if number not in self.hosts]
        if stopping := pacemaker.stopping(others):
            raise Refusal(Check.STOPPING_PACEMAKER,
                          f"Pacemaker is still stopping on {names(stopping)}, and could fence the "
                          "removed node at its next start. Repeat the command when it has stopped "
                          f"or restarted there. {offer(Check.STOPPING_PACEMAKER)} does not wait.")

    def check(self, plan: Plan, before: Picture) -> None:
        self.unstopped = {number: host for number, host in self.hosts.items()
                          if not pacemaker.has_ended(host)}
        self._leftovers_check(plan, self.hosts)
        if self.is_judged and not plan.options.accepts(Check.STOPPING_PACEMAKER):
            self._others_check(plan)
        super().check(plan, before)
        if self.is_judged:
            self.takeover_check(plan)

    def _quorum_dangers(self, plan: Plan, before: Picture, after: Picture) -> list[Danger]:
        return []

    def prepare(self, plan: Plan) -> None:
        """A Pacemaker stops only the resources that it has probed, so it must have settled."""
        pacemaker.stops_await(plan.run, list(self.hosts.values()))
        managers = pacemaker.running([*self.hosts.values()])
        settled = [host for host in managers if host.call("pacemaker_is_settled")]
        super().prepare(plan)
        if not plan.run.dry:
            self._leftovers_check(plan, {number: host for number, host in self.hosts.items()
                                         if number in self.unstopped or host in managers}, settled)
        if self.is_judged and any(host in managers for host in plan.members(plan.present).values()):
            self.takeover_await(plan)
        # A reload that is interrupted may still end the daemon there.
        plan.run.way_back += [(host, "service", ("start",)) for host in self.hosts.values()
                              if host.active and self.is_judged and not plan.run.dry]
        # The reload does not reach another partition, which could keep its quorum.
        plan.run.do("stop corosync", [
            host for number, host in self.hosts.items()
            if host.active and self.is_judged and number not in plan.present.members],
            ("service", "stop"))

    def act(self, plan: Plan) -> None:
        """A node that has left must not start again, so nothing is undone."""
        assert self in plan.confirmed
        hosts = plan.run.step("stop corosync", list(self.hosts.values()))
        # The restart of a watched unit cancels the job of a stop, which is then repeated.
        for _ in range(CANCELED_STOPS_MAX if self.watched else 0):
            with suppress(Failure):
                call_all(hosts, "service", "stop")
                return
        call_all(hosts, "service", "stop")

    def disable(self, plan: Plan) -> None:
        hosts, attempts = list(self.hosts.values()), Attempts()
        attempts.make(plan.run.do, "disable corosync", [host for host in hosts if host.enabled],
                      ("service", "disable"))
        attempts.make(pacemaker.disable, plan.run, hosts)
        attempts.check()

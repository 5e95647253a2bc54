# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A command is a list of the steps Leave, Join and Load, and the checks belong to the steps.

The plan judges the whole list before anything changes.  It judges each step again just before it
acts, and the step then verifies that the members and quorum are as predicted.
"""
from __future__ import annotations

import functools
import os
import time
from dataclasses import replace
from typing import Collection, Mapping

from .. import Failure
from ..cluster import Cluster, dangers_check, dangers_refuse, unaccepted
from ..common.checks import Check, Refusal, offer
from ..common.waiting import Overdue, until
from ..host import Host
from ..judge import Danger, Picture, weigh
from ..run import Run, say
from ..services import pacemaker
from ..services.workload import Workload
from ..settings import Settings

RECOVERY_S = 60     # the device of a node that has just returned does not vote at once
CURRENT_S = 1       # a survey of this age is not repeated
GRACE_S = 10        # the time for Ctrl-C after a warning that a resource will stop


def _grace_give() -> None:
    try:
        say(f"Note: The command continues in {GRACE_S} s. Press Ctrl-C to cancel it.")
        time.sleep(GRACE_S)
    except KeyboardInterrupt:
        raise Failure("The command was interrupted. Nothing was changed.") from None


class Step:
    is_judged = True

    def pictures(self, before: Picture) -> list[Picture]:
        """Returns the states through which the cluster passes.  The last one stays."""
        raise NotImplementedError

    def check(self, plan: Plan, before: Picture) -> None:
        """Refuses for reasons that no picture shows, such as a closed port."""

    def dangers(self, plan: Plan, before: Picture) -> list[Danger]:
        """Returns the dangers of the step itself, which can arise while the command runs."""
        return []

    def prepare(self, plan: Plan) -> None:
        """Does the work that leaves the members' daemons alone."""

    def act(self, plan: Plan) -> None:
        raise NotImplementedError

    def verify(self, plan: Plan) -> None:
        raise NotImplementedError


class Plan:
    """The other hosts come or go.  `state` includes the steps that have been confirmed."""

    def __init__(self, cluster: Cluster, run: Run, others: Mapping[int, Host] | None = None
                 ) -> None:
        self.cluster, self.run, self.options = cluster, run, cluster.options
        self.hosts = {**cluster.hosts, **(others or {})}
        self.present = self.before = self.state = cluster.picture(others)
        self.current_until = time.monotonic() + CURRENT_S
        self.checked: list[Step] = []
        self.confirmed: tuple[Step, ...] = ()
        self.has_rested = False
        self.launched: list[Host] = []      # a Load has started their quorum device
        # What each running daemon uses, also one outside the cluster.
        self.in_use: dict[int, Settings] = {
            number: file for number in cluster.hosts
            if cluster.states[number][0] and (file := cluster.found[number].loaded())}

    def members(self, picture: Picture) -> dict[int, Host]:
        return {number: self.hosts[number] for number in picture.members if number in self.hosts}

    @functools.cached_property
    def workload(self) -> Workload:
        return Workload(self.members(self.present))

    def rest_await(self) -> None:
        """Waits once, so that the checks do not judge a Pacemaker that is still changing.

        A fence may never succeed, and the checks have their own verdict on it.
        """
        check, members = Check.BUSY_PACEMAKER, self.members(self.state)
        is_managed = any(self.state.machines[number].manages for number in members)
        if self.has_rested or not is_managed or self.options.accepts(check):
            return
        self.has_rested = True
        try:
            has_waited = pacemaker.rest_await("Pacemaker has not become idle",
                                              list(members.values()), awaits_fences=False)
        except Overdue as error:
            raise Refusal(check, f"{error}\nNothing was changed. Run the same command again when "
                          f"Pacemaker is idle. {offer(check)} skips this wait.") from None
        if has_waited:
            self.state = self._observe()

    def _walk(self, state: Picture, steps: Collection[Step]) -> tuple[list[Picture], list[Danger]]:
        pictures, dangers = [state], []
        for step in steps:
            dangers += step.dangers(self, pictures[-1])
            pictures += step.pictures(pictures[-1])
        return pictures, dangers

    def check(self, *steps: Step) -> None:
        state = self.state
        for step in steps:
            step.check(self, state)
            self.checked.append(step)
            state = step.pictures(state)[-1]
        judged = [step for step in steps if step.is_judged]
        pictures, dangers = self._walk(self.state, judged)
        if len(pictures) == 1:
            return
        stops_resources = dangers_check(self.state, pictures[1:], self.options, dangers)
        new, left = weigh(self.state, pictures[1:])
        self.run.announced.update(each.kind for each in [*dangers, *new, *left])
        has_terminal = os.isatty(0) and os.isatty(1)
        if stops_resources and has_terminal and not self.run.dry:
            _grace_give()
            # The first step may stop Pacemaker before it is confirmed.
            self.state = self._observe()
            pictures, dangers = self._walk(self.state, judged)
            dangers_refuse(self.state, pictures[1:], self.options, dangers)

    def _observe(self) -> Picture:
        """The files and the key are those that the command has left."""
        seen, state = self.cluster.picture_again(self.hosts, self.state.machines), self.state
        return replace(seen, rules=state.rules, key=state.key, machines={
            number: replace(seen.machines[number], rules=each.rules, key=each.key)
            for number, each in state.machines.items()})

    def safety_await(self, *steps: Step) -> None:
        """Judges steps that act together, with the cluster as it is now."""
        assert all(step in self.checked for step in steps)
        needs_quorum = self.state.has_quorum

        def faults() -> list[str]:
            self.state = self._observe()
            if self.options.force:
                return []
            has_lost_quorum = needs_quorum and not self.state.has_quorum
            if has_lost_quorum and not self.options.accepts(Check.QUORUM):
                return ["The cluster has lost quorum.", f"{offer(Check.QUORUM)} accepts that."]
            pictures, dangers = self._walk(self.state, steps)
            refused = unaccepted([*dangers, *weigh(self.state, pictures)[0]], self.options)
            if not refused:
                return []
            return [*(each.text for each in refused), f"{offer(*refused.values())} accepts that."]

        is_current = self.run.dry or time.monotonic() < self.current_until
        if not is_current and all(step.is_judged for step in steps):
            until(RECOVERY_S, "The next step has not become safe", faults)

    def confirm(self, *steps: Step) -> None:
        self.safety_await(*steps)
        self.before, self.confirmed, self.current_until = self.state, steps, 0
        for step in steps:
            self.state = step.pictures(self.state)[-1]

    def do(self, step: Step) -> None:
        step.prepare(self)
        self.confirm(step)
        step.act(self)
        step.verify(self)

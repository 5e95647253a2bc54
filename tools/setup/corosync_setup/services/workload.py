# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Protects what runs on top of the cluster: Pacemaker's resources and replica groups."""
import functools
import time
from contextlib import contextmanager, suppress
from typing import Any, Collection, Iterator, Mapping
from xml.etree.ElementTree import tostring

from .. import Failure
from ..common.checks import Check, Refusal
from ..common.cib import Premise, transient_attributes
from ..common.crm_mon import listed
from ..common.waiting import NO_DELAY, Delay, Overdue, wait
from ..host import Host, call_all
from ..judge import Danger
from ..run import Run, say
from . import pacemaker
from .replicas import Group
from .resources import Resources, is_announced, reasons_advice

WORK_S = pacemaker.STOP_PATIENCE_S      # a resource is starting, or a replica fetches the state
PROGRAM_S = 60      # a replica reconnects, or its program starts again
GIVEN_UP_S = 2      # Pacemaker can be idle for a moment before it reacts to a failure
CURRENT_S = 2       # an older observation is repeated before a node leaves

INCOMPLETE = ("Pacemaker could not complete its actions in the simulation, so the real stop may "
              "hang, or leave resources stopped.")


class ForecastError(Exception):
    """crm_simulate has failed."""


def _names(members: Mapping[int, Host]) -> dict[int, str]:
    return {number: host.name for number, host in members.items()}


def _groups(members: Mapping[int, Host], answers: list[Any]) -> dict[str, Group]:
    """If the cluster is partitioned, the side with the most ready replicas counts."""
    groups = [Group(report, _names(members)) for answer in answers
              for report in answer.get("groups", [])]
    return {group.name: group for group in sorted(groups, key=lambda group: len(group.ready))}


@contextmanager
def _recovering() -> Iterator[None]:
    try:
        yield
    except Overdue as error:
        raise Refusal(Check.RECOVERY, str(error)) from None


class Workload:
    """What runs now, and what is expected to run again when all nodes are back."""

    def __init__(self, members: Mapping[int, Host]) -> None:
        self.members = dict(members)
        self._observe()
        self.expected_resources, self.expected_groups = self.resources, self.groups

    def _observe(self) -> None:
        answers = call_all(list(self.members.values()), "workload", True)
        self.observed_at = time.monotonic()
        self.groups: dict[str, Group] = _groups(self.members, answers)
        # A Pacemaker that has not joined yet knows of no running resource.
        views = {host: pacemaker.status_parse(each["resources"])
                 for host, each in zip(self.members.values(), answers) if "resources" in each}
        self.observer = max(reversed(views), key=lambda host: len(views[host].online), default=None)
        self.resources: Resources | None = views[self.observer] if self.observer else None
        self.unchecked: list[Danger] = []
        for key, what, is_known in (
                ("resources", "Pacemaker's resources", self.resources is not None),
                ("groups", "The replica groups", any("groups" in each for each in answers))):
            errors = [each[f"{key} error"] for each in answers if f"{key} error" in each]
            if errors and not is_known:
                self.unchecked.append(Danger(
                    f"unchecked {key}", f"{what} were not checked: {errors[0]}", check=None))

    def _scheduler_dangers(self, now: Resources, leaving: Collection[int]) -> list[Danger]:
        names = now.online & now.names_of(leaving)
        is_in_use = any(each.running for each in now.all.values())
        if not (names and is_in_use and self.observer):
            return []
        observer = self.observer

        @functools.cache
        def forecast(premise: Premise) -> Resources:
            answer = observer.call("workload_forecast", sorted(names), premise)
            if "error" in answer:
                raise ForecastError(answer["error"])
            return pacemaker.status_parse(answer["status"])

        try:
            return list(now.forecast_dangers(forecast, names))
        except ForecastError as error:
            has_services = any(names.intersection(each.running) for each in now.all.values()
                               if not each.is_fence_device)
            is_incomplete = "Transition failed" in str(error)
            hint = f"\n{INCOMPLETE} {reasons_advice(names)}" if is_incomplete else ""
            return [Danger("unchecked placement", "It was not checked where the resources would "
                           f"run: {error}{hint}",
                           Check.UNCHECKED_PLACEMENT if has_services else None)]

    def restart_dangers(self, number: int) -> list[Danger]:
        """Says what a restart loses while Pacemaker leaves the resources of the node alone."""
        if not (self.resources and self.observer):
            return []
        node = self.resources.names.get(str(number), "")
        if node not in self.resources.maintained and not self.resources.unmanaged(node):
            return []
        found = list(self.resources.lost_connections([number]))
        # A managed resource stops and starts, and its agent then sets the score again.
        renewed = [f"master-{name}" for name, each in self.resources.all.items()
                   if each.is_managed and node not in self.resources.maintained]
        with suppress(Failure):     # The forecast has reported a CIB that cannot be read.
            lost = [name for name in transient_attributes(pacemaker.cib(self.observer), number)
                    if not name.startswith(("fail-count-", "last-failure-"))
                    and name not in renewed]
            found += [Danger(f"attributes of {node}", "Pacemaker would forget the transient "
                             f"attributes {listed(lost)} of {node}. A resource that depends on "
                             "them can stop when it is managed again.", check=None)] * bool(lost)
        return found

    def leave_dangers(self, leaving: Collection[int], kind: str) -> list[Danger]:
        """Returns the new dangers if these nodes are away at the same time."""
        assert kind in ("restart", "reboot", "stop", "remove")
        if time.monotonic() - self.observed_at > CURRENT_S:
            self._observe()
        found = list(self.unchecked)
        if self.resources:
            found += self.resources.leave_dangers(leaving)
            found += self._scheduler_dangers(self.resources, leaving)
            found += self.resources.start_dangers(leaving, kind)
        return found + [danger for group in self.groups.values()
                        if (danger := self._group_danger(group, leaving, kind))]

    def _group_danger(self, group: Group, leaving: Collection[int], kind: str) -> Danger | None:
        if kind == "reboot":
            return group.reboot_danger(leaving, lambda node, pid: bool(
                self.members[node].call("workload_is_on_tmpfs", pid)))
        copies = group.last_copies(leaving)
        if copies and all(self.members[node].call("workload_ends_with_daemon", pid)
                          for node, pid in copies):
            return group.state_loss()
        return group.leave_danger(leaving, kind == "remove")

    def replica_pids(self, number: int) -> list[int]:
        return [each["pid"] for group in self.groups.values() for each in group.replicas
                if each["node"] == number]

    def record(self) -> dict[str, Any]:
        """Returns what is expected to run again, in a form that a later command can expect."""
        resources = self.expected_resources
        return {"resources": resources and tostring(resources.source, "unicode"),
                "groups": [group.report for group in self.expected_groups.values()]}

    def expect(self, record: Mapping[str, Any], hosts: Mapping[int, Host]) -> None:
        text = record.get("resources")
        self.expected_resources = pacemaker.status_parse(text) if text else None
        self.expected_groups = _groups(hosts, [record])

    def switchovers(self, number: int) -> tuple[int, int]:
        return self.resources.switchovers(number) if self.resources else (0, 0)

    def settle(self, run: Run) -> None:
        """Lets Pacemaker finish what it began before the command, and expects the result."""
        self.expected_resources = None
        self.recovery_await(run, self.members, is_whole=False)
        self.expected_resources = self.resources

    def recovery_await(self, run: Run, members: Mapping[int, Host], is_whole: bool) -> None:
        """Waits for Pacemaker on the members where it runs, or where the command has started it.

        With `is_whole`, all nodes are back, and everything that ran before must run again.
        Otherwise each resource must still run somewhere, unless the command has announced its stop.
        """
        hosts = list(members.values())
        managers = run.managers.union(pacemaker.running(hosts))
        if run.step("wait until Pacemaker is idle", [host for host in hosts if host in managers]):
            with _recovering():
                pacemaker.rest_await(
                    "Pacemaker's resources have not recovered", hosts, run.managers,
                    lambda coordinator: self._resources_look(run, members, coordinator, is_whole))
        self.members.update(members)
        if is_whole and any(group.ready for group in self.expected_groups.values()):
            if run.step("wait until the replicas are ready", hosts):
                with _recovering():
                    wait("The replicas have not recovered", lambda: self._groups_look(members))

    def _resources_look(self, run: Run, members: Mapping[int, Host], coordinator: Host,
                        is_whole: bool) -> Delay:
        now = pacemaker.status(coordinator)
        offline = [host for number, host in members.items() if not now.is_online(number)]
        if unseen := pacemaker.running(offline):
            return Delay(pacemaker.PATIENCE_S,
                         [f"Pacemaker does not list {host.name} as online." for host in unseen])
        # A node may have joined between the two questions.
        if not pacemaker.is_idle(coordinator):
            return Delay(pacemaker.PATIENCE_S, [f"Pacemaker on {coordinator.name} is busy again."])
        before = self.expected_resources or now
        missing = now.unrecovered(before)
        if missing and is_whole:
            return Delay(GIVEN_UP_S if now.has_given_up(before) else pacemaker.PATIENCE_S,
                         list(missing.values()))
        outages = now.outages(before)
        if down := [name for name in outages if not is_announced(name, run.announced)
                    and now.all[name].is_managed and not now.all[name].is_fence_device]:
            return Delay(pacemaker.PATIENCE_S if any(map(now.may_be_promoted, down))
                         else GIVEN_UP_S, [outages[name] for name in down])
        for text in [*outages.values(), *(now.new_failures(before) if is_whole else [])]:
            say(f"Warning: {text}")
        self.resources, self.observer = now, coordinator
        if is_whole:
            self.expected_resources = now
        return NO_DELAY

    def _groups_look(self, members: Mapping[int, Host]) -> Delay:
        groups = _groups(members, call_all(list(members.values()), "workload", False))
        faults, patience_s = [], WORK_S
        for name, before in self.expected_groups.items():
            now = groups.get(name) or Group({**before.report, "replicas": []}, _names(members))
            if before.ready and (fault := now.unrecovered(before)):
                faults.append(fault)
                if now.has_given_up(before):
                    patience_s = GIVEN_UP_S
                elif not now.nodes_in("CATCHING_UP"):
                    patience_s = min(patience_s, PROGRAM_S)
        if not faults:
            self.groups = self.expected_groups = groups
        return Delay(patience_s, faults)

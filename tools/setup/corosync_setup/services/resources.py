# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Judges the status of Pacemaker's resources.  Nothing here has input or output."""
from __future__ import annotations

from typing import Callable, Collection, Iterator
from xml.etree.ElementTree import Element

from ..common.checks import Check, offer
from ..common.cib import Premise
from ..common.crm_mon import CLEANUP, Resource, Status, listed
from ..judge import Danger

MANAGE_FIRST = "End the maintenance first, or set is-managed to true."


def _pending_advice(nodes: Collection[str]) -> str:
    return f"Start Pacemaker on {listed(nodes)} first, because a pending node can block starts."


def reasons_advice(leaving: Collection[str]) -> str:
    return " ".join(["To see the scheduler's reasons, run: crm_simulate --live-check --run",
                     *(f"--node-down={node}" for node in sorted(leaving)),
                     "--show-scores --show-utilization"])


def second_copy(unmanaged: list[str], node: str) -> str:
    return (f"Pacemaker does not manage {', '.join(unmanaged)} on {node} now, and would later "
            "start a second copy.")


def is_announced(name: str, kinds: Collection[str]) -> bool:
    """Whether one of these kinds of dangers says that the resource stops or loses its role."""
    return any(kind in kinds for kind in (f"only instance {name}", f"last instance {name}",
                                          f"no start {name}", "no place", "no quorum"))


class Resources(Status):
    """Judges that status."""

    def __init__(self, tree: Element) -> None:
        super().__init__(tree)
        self.source = tree

    def second_copies(self, numbers: Collection[int], kind: str) -> Iterator[Danger]:
        """Pacemaker forgets what runs on a node that is removed, or that joins anew.

        A stopped node that still runs unmanaged resources is fenced once they are managed again.
        """
        for node in sorted(self.names_of(numbers)):
            if kind == "remove" and node in self.unclean:
                yield Danger(f"unfenced {node}", f"Pacemaker has not fenced {node} yet, or is "
                             "still starting. If resources run there, it could start a second copy "
                             "after the removal. With quorum, wait until crm_mon no longer shows "
                             f"it as UNCLEAN. If the machine is off, use {offer(Check.UNFENCED)}.",
                             Check.UNFENCED)
            is_managed_elsewhere = node in self.maintained and not self.in_maintenance
            if kind == "restart" and is_managed_elsewhere:
                remedy = "End the maintenance of that node first."
            elif kind != "restart" and node not in self.online:
                remedy = ("First start Pacemaker there, and end the maintenance. If the machine is "
                          f"off, use {offer(Check.SECOND_COPY)}.")
            else:
                continue
            if left := self.unmanaged(node):
                yield Danger(f"second copy {node}", f"{second_copy(left, node)} {remedy}",
                             Check.SECOND_COPY)

    def leave_dangers(self, numbers: Collection[int]) -> Iterator[Danger]:
        leaving = self.names_of(numbers)
        for node in sorted(leaving):
            if obstacle := self.stop_obstacle(node):
                yield Danger(f"failed stop {node}", obstacle, Check.BLOCKED_STOP)
            yield from (Danger("failed stop", text,
                               check=None) for text in self.stop_suspects(node))
        for name, resource in self.all.items():
            others = self.online - self.standby - leaving - resource.banned
            must_move = bool(resource.running) and leaving.issuperset(resource.running)
            failed = resource.failed & others
            if failed and not must_move and not leaving.isdisjoint(resource.running):
                yield Danger(f"failed instance {name}", f"The resource {name} has failed on "
                             f"{listed(failed)}, so its other instances may not start again "
                             f"either. {CLEANUP}{name}", check=None)

    def lost_connections(self, numbers: Collection[int]) -> Iterator[Danger]:
        """A connection to a remote node ends with Pacemaker, unlike other unmanaged resources."""
        for node in sorted(self.names_of(numbers)):
            if lost := self.connections.intersection(self.unmanaged(node)):
                yield Danger(f"connections of {node}", f"Pacemaker on {node} would lose its "
                             f"connections to the remote nodes {listed(lost)}, and would not "
                             "restore them while they are unmanaged. " + MANAGE_FIRST,
                             Check.REMOTE_CONNECTION)

    def forecast_dangers(self, forecast: Callable[[Premise], Resources], leaving: set[str]
                         ) -> Iterator[Danger]:
        """Compares this status with the one that the scheduler predicts without these nodes."""
        after = forecast(Premise.ACTUAL)
        for name, old in self.all.items():
            new = after._find(name)
            if new.is_managed and (stuck := leaving.intersection(new.running)):
                yield self._stuck_danger(name, stuck)
            # judge.py reports a cluster that has no node for any resource.
            elif old.is_fence_device or self.online - leaving <= self.standby:
                continue
            elif old.promoted and old.may_promote and not new.promoted:
                yield self._demotion_danger(name, forecast, leaving)
            elif old.running and not new.running:
                yield self._stop_danger(name, forecast, leaving)

    def start_dangers(self, numbers: Collection[int], kind: str) -> Iterator[Danger]:
        """Pacemaker starts no stopped instance until it has probed a pending node.

        It still plans a move, but any event after the stop turns the rest into such a start.
        """
        leaving = self.names_of(numbers)
        waiting = self.pending - self.probed - leaving
        for name, resource in self.all.items():
            is_affected = resource.is_managed and not leaving.isdisjoint(resource.running)
            needs_start = kind in ("restart", "reboot") or leaving.issuperset(resource.running)
            if waiting and is_affected and needs_start and not resource.is_fence_device:
                yield Danger(f"no start {name}", f"The resource {name} would stop, and might not "
                             f"start again. {_pending_advice(waiting)}", Check.PENDING_NODE)

    def _stuck_danger(self, name: str, nodes: set[str]) -> Danger:
        unmanaged = sorted({each for each, _ in self._unmanaged})
        return Danger(f"blocked stop {name}", f"Pacemaker could not stop on {listed(nodes)}, "
                      f"because {name} would keep running there. "
                      + f"Pacemaker does not manage {', '.join(unmanaged)} now. " * bool(unmanaged)
                      + "'crm_mon -1rf' shows the resources that are blocked or unmanaged.",
                      Check.BLOCKED_STOP)

    def _demotion_danger(self, name: str, forecast: Callable[[Premise], Resources],
                         leaving: set[str]) -> Danger:
        """A constraint is no sign of intent here, because agents add their own, as DRBD's does."""
        old, new = self.all[name], forecast(Premise.ACTUAL)._find(name)
        if not new.running:
            return self._refusal(name, self._stop_text(name), leaving)
        text = (f"The resource {name} is promoted only on {listed(old.promoted)}, and would lose "
                "that role")
        # An agent sets the promotion score only once its instance runs.
        started = set(new.running) - set(old.running)
        if started and old.configured == 1 and forecast(Premise.SCORED)._find(name).promoted:
            return Danger(f"only instance {name}", f"{text}, until its new instance on "
                          f"{listed(started)} has a promotion score.", check=None)
        return self._refusal(name, text, leaving)

    def _stop_text(self, name: str) -> str:
        return f"The resource {name} runs only on {listed(self.all[name].running)}, and would stop"

    def _stop_danger(self, name: str, forecast: Callable[[Premise], Resources], leaving: set[str]
                     ) -> Danger:
        """A node could never leave if a resource that constraints tie to it were refused."""
        text, banned = self._stop_text(name), self.all[name].banned
        if forecast(Premise.IDEAL)._find(name).running:
            return self._refusal(name, text, leaving)
        reason = ("its constraints allow no other node" if self.online - leaving - banned
                  else f"it is banned from {listed(banned)}")
        return Danger(f"only instance {name}", f"{text}, because {reason}.", check=None,
                      stops_resources=True)

    def _refusal(self, name: str, text: str, leaving: set[str]) -> Danger:
        return Danger(f"last instance {name}", text + self._explanation(name, leaving),
                      Check.LAST_INSTANCE, stops_resources=True)

    def _explanation(self, name: str, leaving: set[str]) -> str:
        """Ends the sentence of a refusal.  A cause is certain if it rules out all other nodes.

        A ban is not certain, because a rule can lift it when a node attribute changes.
        """
        others = (self.online | self.remote) - leaving
        failed = self.all[name].failed & others
        paused = (self.maintained | self.standby) & others
        if others - failed - paused:
            return f". {reasons_advice(leaving)}"
        causes = ([f"it has failed on {listed(failed)}"] * bool(failed)
                  + [f"of the maintenance or standby of {listed(paused)}"] * bool(paused))
        return (f", because {', and because '.join(causes)}. "
                + (f"{CLEANUP}{name}" if failed else "End that first."))

    def _is_paused_device(self, name: str, old: Resource) -> bool:
        """Pacemaker starts no fence device in maintenance, and can use it nevertheless."""
        is_paused = not self._find(name).is_managed or not self.maintained.isdisjoint(old.running)
        return old.is_fence_device and is_paused

    def unrecovered(self, before: Resources) -> dict[str, str]:
        """Describes each resource that has lost instances or roles.  It is free to move."""
        found = {}
        for name, old in before.all.items():
            if self._is_paused_device(name, old):
                continue
            new = self._find(name)
            promotions = min(len(old.promoted), new.configured) if new.may_promote else 0
            # An agent withholds the promotion score while its instance copies the data.
            had_spare = len(old.promotable.intersection(old.running)) > promotions > 0
            if len(new.running) < min(len(old.running), new.configured):
                found[name] = f"ran on {listed(old.running)}, and runs on {listed(new.running)}."
            elif len(new.promoted) < promotions:
                found[name] = (f"was promoted on {listed(old.promoted)}, and is promoted on "
                               f"{listed(new.promoted)}.")
            elif had_spare and new.is_managed and len(new.promotable) <= promotions:
                found[name] = "has no other instance that could be promoted."
            if name in found and new.failed:
                found[name] += f" It has failed on {listed(new.failed)}. {CLEANUP}{name}"
            elif name in found and not new.is_managed:
                found[name] += " Pacemaker does not manage it now."
        return {name: f"The resource {name} {text}" for name, text in found.items()}

    def outages(self, before: Resources) -> dict[str, str]:
        """Describes each resource that no longer runs anywhere, or is promoted nowhere."""
        return {name: text for name, text in self.unrecovered(before).items()
                if not self.all[name].running or self.lacks_promotion(name, before)}

    def failed_starts(self, numbers: Collection[int]) -> list[str]:
        """Describes each resource that has failed on one of these nodes, and runs nowhere."""
        nodes = self.names_of(numbers)
        return [f"The resource {name} has failed on {listed(each.failed)}, and runs on no node. "
                f"{CLEANUP}{name}" for name, each in self.all.items()
                if each.configured and not each.is_fence_device
                and each.failed & nodes and not each.running]

    def new_failures(self, before: Resources) -> list[str]:
        return [f"The resource {name} has meanwhile failed on {listed(nodes)}, and can no longer "
                f"move there. {CLEANUP}{name}" for name, each in self.all.items()
                if (nodes := each.failed - before._find(name).failed)]

    def lacks_promotion(self, name: str, before: Resources) -> bool:
        new = self._find(name)
        return bool(before.all[name].promoted and new.may_promote and not new.promoted)

    def may_be_promoted(self, name: str) -> bool:
        """An agent may set its score only at a later monitor, while Pacemaker is idle."""
        new = self._find(name)
        return bool(set(new.running) - new.failed)

    def switchovers(self, number: int) -> tuple[int, int]:
        """Counts the promoted and the single resources that would have to leave this node."""
        node = self.names.get(str(number))
        managed = [each for each in self.all.values()
                   if each.is_managed and not each.is_fence_device]
        return (sum(node in each.promoted for each in managed),
                sum(each.configured == 1 and node in each.running for each in managed))

    def _is_hopeless(self, new: Resource, old: Resource) -> bool:
        has_failed = new.blocked - old.blocked or new.failed.intersection(old.running)
        usable = (self.online - self.standby - self.maintained).union(new.running)
        lacks_nodes = len(usable) < len(set(self.names.values()).intersection(old.running))
        return bool(has_failed) or lacks_nodes or not new.is_managed

    def has_given_up(self, before: Resources) -> bool:
        """Whether Pacemaker will not recover one of the resources without the administrator."""
        return any(self._is_hopeless(self.all[name], before.all[name])
                   for name in self.unrecovered(before))

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Judges the status of Pacemaker's resources.  Nothing here has input or output."""
from __future__ import annotations

from typing import Callable, Collection, Iterator

from ..common.checks import Check, offer
from ..common.crm_mon import CLEANUP, Resource, Status, listed
from ..judge import Danger


def _pending_advice(nodes: Collection[str]) -> str:
    return f"Start Pacemaker on {listed(nodes)} first, because a pending node can block starts."


def second_copy(unmanaged: list[str], node: str) -> str:
    return (f"Pacemaker does not manage {', '.join(unmanaged)} on {node} now, and would later "
            "start a second copy.")


class Resources(Status):
    """Judges that status."""

    def second_copies(self, numbers: Collection[int], kind: str) -> Iterator[Danger]:
        """Pacemaker forgets what runs on a node that is removed, or that joins anew."""
        for node in sorted(self.names_of(numbers)):
            if kind == "remove" and node in self.unclean:
                yield Danger(f"unfenced {node}", f"Pacemaker has not fenced {node} yet, or is "
                             "still starting. If resources run there, it could start a second copy "
                             "after the removal. Wait until crm_mon no longer shows the node as "
                             f"UNCLEAN. If the machine is off, use {offer(Check.UNFENCED)}.",
                             Check.UNFENCED)
            is_managed_elsewhere = node in self.maintained and not self.in_maintenance
            if kind == "restart" and is_managed_elsewhere:
                remedy = "End the maintenance of that node first."
            elif kind == "remove" and node not in self.online:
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

    def forecast_dangers(self, after: Resources, ideal: Callable[[], Resources],
                         leaving: set[str]) -> Iterator[Danger]:
        """Compares this status with the one that the scheduler predicts without these nodes.

        `ideal` returns the prediction for a cluster in which only constraints limit placement.
        """
        for name, old in self.all.items():
            new = after._find(name)
            if new.is_managed and (stuck := leaving.intersection(new.running)):
                unmanaged = sorted({each for each, _ in self._unmanaged})
                yield Danger(f"blocked stop {name}", f"Pacemaker could not stop on "
                             f"{listed(stuck)}, because {name} has to wait for another resource."
                             + f" End the maintenance of {', '.join(unmanaged)}." * bool(unmanaged),
                             Check.BLOCKED_STOP)
            # judge.py reports a cluster that has no node for any resource.
            elif old.is_fence_device or self.online - leaving <= self.standby:
                continue
            elif old.running and not new.running:
                yield self._stop_danger(name, new, ideal()._find(name), leaving)
            elif old.promoted and not new.promoted:
                yield self._stop_danger(name, new, ideal()._find(name), leaving)

    def start_dangers(self, numbers: Collection[int], kind: str) -> Iterator[Danger]:
        """Pacemaker starts no stopped instance until it has probed a pending node.

        It still plans a move, but any event after the stop turns the rest into such a start.
        """
        leaving = self.names_of(numbers)
        waiting = self.pending - self.probed - leaving
        for name, resource in self.all.items():
            is_affected = resource.is_managed and not leaving.isdisjoint(resource.running)
            needs_start = kind == "restart" or leaving.issuperset(resource.running)
            if waiting and is_affected and needs_start and not resource.is_fence_device:
                yield Danger(f"no start {name}", f"The resource {name} would stop, and might not "
                             f"start again. {_pending_advice(waiting)}", Check.PENDING_NODE)

    def _stop_danger(self, name: str, new: Resource, ideal: Resource, leaving: set[str]) -> Danger:
        """Constraints are deliberate and lasting, so a stop that they cause is only a warning.

        Any other cause is refused, also an unknown one.
        """
        old = self.all[name]
        is_demotion = bool(new.running)
        banned = old.promotion_banned if is_demotion else old.banned
        others = self.online - leaving - banned
        text = f"The resource {name} " + (
            f"is promoted only on {listed(old.promoted)}, and would lose that role"
            if is_demotion else f"runs only on {listed(old.running)}, and would stop")
        if not (ideal.promoted if is_demotion else ideal.running):
            reason = ("its constraints allow no other node" if others
                      else f"it is banned from {listed(banned)}")
            return Danger(f"only instance {name}", f"{text}, because {reason}.", check=None)
        # An agent sets the promotion score only once its instance runs.
        started = set(new.running) - set(old.running) - banned
        if started and old.configured == 1:
            return Danger(f"only instance {name}", f"{text}, until its new instance on "
                          f"{listed(started)} has a promotion score.", check=None)
        return Danger(f"last instance {name}",
                      text + self._obstacle(name, others, leaving, is_demotion),
                      Check.LAST_INSTANCE)

    def _obstacle(self, name: str, others: set[str], leaving: set[str], is_demotion: bool) -> str:
        """Ends the sentence of a refusal with its likely cause.  This decides nothing."""
        resource = self.all[name]
        if failed := resource.failed & others:
            return f", because it has failed on {listed(failed)}. {CLEANUP}{name}"
        if paused := (self.maintained | self.standby) & others:
            return f". End the maintenance or standby of {listed(paused)} first."
        unscored = others.intersection(resource.running) - resource.promotable
        if is_demotion and resource.promotable and unscored:
            return (f", because it has no promotion score on {listed(unscored)}. Wait until it "
                    "has copied its data there.")
        if waiting := self.pending - leaving:
            return f". {_pending_advice(waiting)}"
        if absent := set(self.names.values()) - self.online - leaving:
            return f". Bring back {listed(absent)} first."
        verb = "promote" if is_demotion else "start"
        return (f", because Pacemaker would {verb} it on no other node. Check for failed "
                "resources and standby, and check the health and capacity of the nodes with: "
                "crm_simulate --live-check --show-scores --show-utilization")

    def unrecovered(self, before: Resources) -> dict[str, str]:
        """Describes each resource that has lost instances or roles.  It is free to move."""
        found = {}
        for name, old in before.all.items():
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
        return {name: f"The resource {name} {text}" for name, text in found.items()}

    def has_given_up(self, before: Resources) -> bool:
        return any(self.all[name].blocked - before.all[name].blocked
                   or self.all[name].failed.intersection(before.all[name].running)
                   for name in self.unrecovered(before))

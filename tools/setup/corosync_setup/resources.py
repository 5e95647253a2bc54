# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Interprets the XML of crm_mon.  Nothing here has input or output."""
from __future__ import annotations

from dataclasses import dataclass, field
from typing import Callable, Collection, Iterator
from xml.etree.ElementTree import Element

from .judge import Danger

INFINITY = 1000000
PROMOTED = ("promoted", "master")
UNPROMOTED = ("unpromoted", "slave")
RUNNING = ("started", "migrating", "promoting", "demoting", *PROMOTED, *UNPROMOTED)
# After these exit codes of an agent, Pacemaker does not try the node again.
HARD_ERRORS = ("2", "4", "5", "6")
CLEANUP = "Fix the cause, which 'crm_mon -1rf' shows, and run: crm_resource --cleanup --resource "


@dataclass
class Resource:
    """All instances of one primitive.  The collections hold node names."""

    configured: int = 0         # the number of instances that are not disabled
    may_promote: bool = True
    is_managed: bool = True
    is_fence_device: bool = False
    running: list[str] = field(default_factory=list)
    promoted: list[str] = field(default_factory=list)
    promotable: set[str] = field(default_factory=set)
    failed: set[str] = field(default_factory=set)       # Pacemaker has given up there
    blocked: set[str] = field(default_factory=set)      # it has failed, and cannot be stopped
    banned: set[str] = field(default_factory=set)
    promotion_banned: set[str] = field(default_factory=set)     # includes `banned`


def _has(element: Element, *flags: str) -> bool:
    return any(element.get(flag) == "true" for flag in flags)


def _is_fence_device(instance: Element) -> bool:
    return instance.get("resource_agent", "").startswith("stonith:")


def _score(text: str) -> int:
    try:
        return int(text.replace("INFINITY", str(INFINITY)))
    except ValueError:
        return 0


def _primitive(instance: str) -> str:
    return instance.partition(":")[0]


def _instances(parent: Element, *ancestors: Element) -> Iterator[tuple[Element, ...]]:
    """Yields each instance, followed by the groups, clones and bundles that contain it."""
    for child in parent:
        if child.tag != "resource":
            yield from _instances(child, child, *ancestors)
        elif not _has(child, "orphaned", "removed"):
            yield (child, *ancestors)


def _listed(nodes: Collection[str]) -> str:
    return ", ".join(sorted(set(nodes))) or "no node"


def _pending_advice(nodes: Collection[str]) -> str:
    return f"Start Pacemaker on {_listed(nodes)} first, because a pending node can block starts."


def second_copy(unmanaged: list[str], node: str) -> str:
    return (f"Pacemaker does not manage {', '.join(unmanaged)} on {node} now, and would later "
            "start a second copy.")


class Resources:
    """Pacemaker's status at one moment."""

    def __init__(self, tree: Element) -> None:
        nodes = tree.findall("nodes/node[@type='member']")
        self.names = {node.get("id", ""): node.get("name", "") for node in nodes}
        self.online = {node.get("name", "") for node in nodes if _has(node, "online")
                       and not _has(node, "pending", "unclean", "shutdown")}
        self.pending = {node.get("name", "") for node in nodes if _has(node, "pending")}
        self.unclean = {node.get("name", "") for node in nodes if _has(node, "unclean")}
        self.probed = {node.get("name", "") for node in tree.iterfind("node_history/node")}
        self.standby = {node.get("name", "") for node in nodes if _has(node, "standby")}
        self.in_maintenance = bool(
            tree.findall("summary/cluster_options[@maintenance-mode='true']"))
        self.maintained = {node.get("name", "") for node in nodes
                           if self.in_maintenance or _has(node, "maintenance")}
        self._unmanaged = [(each.get("id", ""), node.get("name"))
                           for each in tree.iterfind(".//resource[@managed='false']")
                           if not _is_fence_device(each) for node in each]
        self.all: dict[str, Resource] = {}
        for section in tree.iterfind("resources"):
            for family in _instances(section):
                self._instance_add(tree, family)
        self._failures_add(tree)
        for node in tree.iterfind("node_attributes/node"):
            for attribute in node:
                prefix, _, name = attribute.get("name", "").partition("-")
                if prefix == "master" and _score(attribute.get("value", "")) > 0:
                    self._find(name).promotable.add(node.get("name", ""))

    def _find(self, instance: str) -> Resource:
        return self.all.get(_primitive(instance), Resource())

    def _instance_add(self, tree: Element, family: tuple[Element, ...]) -> None:
        instance = family[0]
        resource = self.all.setdefault(_primitive(instance.get("id", "")), Resource())
        nodes = [node.get("name", "") for node in instance.iterfind("node")]
        role = instance.get("role", "").lower()
        targets = {each.get("target_role", "").lower() for each in family}
        ids = {each.get("id") for each in family}
        bans = [ban for ban in tree.iterfind("bans/ban")
                if ban.get("resource") in ids and _score(ban.get("weight", "")) <= -INFINITY]
        resource.promotion_banned |= {ban.get("node", "") for ban in bans}
        resource.banned |= {ban.get("node", "") for ban in bans
                            if not _has(ban, "promoted-only", "master_only")}
        if _has(instance, "failed") and _has(instance, "blocked"):
            resource.blocked.update(nodes)
            resource.failed.update(nodes)
        is_disabled = "stopped" in targets or any(_has(each, "disabled") for each in family)
        if is_disabled:
            return
        resource.configured += 1
        resource.is_fence_device = _is_fence_device(instance)
        resource.is_managed &= _has(instance, "managed")
        resource.may_promote = targets.isdisjoint(UNPROMOTED)
        if role in RUNNING and not _has(instance, "failed"):
            resource.running += nodes[:1]
            resource.promoted += nodes[:1] if role in PROMOTED else []

    def _failures_add(self, tree: Element) -> None:
        for node in tree.iterfind("node_history/node"):
            for history in node:
                threshold = _score(history.get("migration-threshold", ""))
                if 0 < threshold <= _score(history.get("fail-count", "")):
                    self._find(history.get("id", "")).failed.add(node.get("name", ""))
        for failure in tree.iterfind("failures/failure"):
            if failure.get("exitcode") in HARD_ERRORS:
                name = failure.get("op_key", "").rpartition(f"_{failure.get('task')}_")[0]
                self._find(name).failed.add(failure.get("node", ""))

    def names_of(self, numbers: Collection[int]) -> set[str]:
        return {self.names.get(str(number), "") for number in numbers}

    def is_online(self, number: int) -> bool:
        return self.names.get(str(number)) in self.online

    def stop_obstacle(self, node: str) -> str | None:
        """In maintenance mode, Pacemaker exits without stopping its resources."""
        if node in self.maintained:
            return None
        return " ".join(
            f"The failed resource {name} blocks the stop of Pacemaker on {node}. {CLEANUP}{name}"
            for name, resource in self.all.items() if node in resource.blocked) or None

    def stop_suspects(self, node: str) -> list[str]:
        """A resource on this node may have to wait for one that cannot stop elsewhere."""
        has_resources = any(node in each.running for each in self.all.values())
        return [f"The failed resource {name} on {_listed(each.blocked)} may block the stop of "
                f"Pacemaker on {node}. {CLEANUP}{name}"
                for name, each in self.all.items() if has_resources and each.blocked - {node}]

    def unmanaged(self, node: str) -> list[str]:
        """Returns the resources that outlive Pacemaker on that node."""
        return [name for name, place in self._unmanaged if place == node]

    def second_copies(self, numbers: Collection[int], kind: str) -> Iterator[Danger]:
        """Pacemaker forgets what runs on a node that is removed, or that joins anew."""
        for node in sorted(self.names_of(numbers)):
            if kind == "remove" and node in self.unclean:
                yield Danger(f"unfenced {node}", f"Pacemaker has not fenced {node} yet, or is "
                             "still starting. If resources run there, it could start a second copy "
                             "after the removal. Wait until crm_mon no longer shows the node as "
                             "UNCLEAN. If the machine is off, use --force.")
            is_managed_elsewhere = node in self.maintained and not self.in_maintenance
            if kind == "restart" and is_managed_elsewhere:
                remedy = "End the maintenance of that node first."
            elif kind == "remove" and node not in self.online:
                remedy = ("First start Pacemaker there, and end the maintenance. If the machine is "
                          "off, use --force.")
            else:
                continue
            if left := self.unmanaged(node):
                yield Danger(f"second copy {node}", f"{second_copy(left, node)} {remedy}")

    def leave_dangers(self, numbers: Collection[int]) -> Iterator[Danger]:
        leaving = self.names_of(numbers)
        for node in sorted(leaving):
            if obstacle := self.stop_obstacle(node):
                yield Danger(f"failed stop {node}", obstacle)
            yield from (Danger("failed stop", text, True) for text in self.stop_suspects(node))
        for name, resource in self.all.items():
            others = self.online - self.standby - leaving - resource.banned
            must_move = bool(resource.running) and leaving.issuperset(resource.running)
            failed = resource.failed & others
            if failed and not must_move and not leaving.isdisjoint(resource.running):
                yield Danger(f"failed instance {name}", f"The resource {name} has failed on "
                             f"{_listed(failed)}, so its other instances may not start again "
                             f"either. {CLEANUP}{name}", is_mild=True)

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
                             f"{_listed(stuck)}, because {name} has to wait for another resource."
                             + f" End the maintenance of {', '.join(unmanaged)}." * bool(unmanaged))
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
                             f"start again. {_pending_advice(waiting)}")

    def _stop_danger(self, name: str, new: Resource, ideal: Resource, leaving: set[str]) -> Danger:
        """Constraints are deliberate and lasting, so a stop that they cause is only a warning.

        Any other cause is refused, also an unknown one.
        """
        old = self.all[name]
        is_demotion = bool(new.running)
        banned = old.promotion_banned if is_demotion else old.banned
        others = self.online - leaving - banned
        text = f"The resource {name} " + (
            f"is promoted only on {_listed(old.promoted)}, and would lose that role"
            if is_demotion else f"runs only on {_listed(old.running)}, and would stop")
        if not (ideal.promoted if is_demotion else ideal.running):
            reason = ("its constraints allow no other node" if others
                      else f"it is banned from {_listed(banned)}")
            return Danger(f"only instance {name}", f"{text}, because {reason}.", is_mild=True)
        # An agent sets the promotion score only once its instance runs.
        started = set(new.running) - set(old.running) - banned
        if started and old.configured == 1:
            return Danger(f"only instance {name}", f"{text}, until its new instance on "
                          f"{_listed(started)} has a promotion score.", is_mild=True)
        return Danger(f"last instance {name}",
                      text + self._obstacle(name, others, leaving, is_demotion))

    def _obstacle(self, name: str, others: set[str], leaving: set[str], is_demotion: bool) -> str:
        """Ends the sentence of a refusal with its likely cause.  This decides nothing."""
        resource = self.all[name]
        if failed := resource.failed & others:
            return f", because it has failed on {_listed(failed)}. {CLEANUP}{name}"
        if paused := (self.maintained | self.standby) & others:
            return f". End the maintenance or standby of {_listed(paused)} first."
        unscored = others.intersection(resource.running) - resource.promotable
        if is_demotion and resource.promotable and unscored:
            return (f", because it has no promotion score on {_listed(unscored)}. Wait until it "
                    "has copied its data there.")
        if waiting := self.pending - leaving:
            return f". {_pending_advice(waiting)}"
        if absent := set(self.names.values()) - self.online - leaving:
            return f". Bring back {_listed(absent)} first."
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
                found[name] = f"ran on {_listed(old.running)}, and runs on {_listed(new.running)}."
            elif len(new.promoted) < promotions:
                found[name] = (f"was promoted on {_listed(old.promoted)}, and is promoted on "
                               f"{_listed(new.promoted)}.")
            elif had_spare and new.is_managed and len(new.promotable) <= promotions:
                found[name] = "has no other instance that could be promoted."
            if name in found and new.failed:
                found[name] += f" It has failed on {_listed(new.failed)}. {CLEANUP}{name}"
        return {name: f"The resource {name} {text}" for name, text in found.items()}

    def has_given_up(self, before: Resources) -> bool:
        return any(self.all[name].blocked - before.all[name].blocked
                   or self.all[name].failed.intersection(before.all[name].running)
                   for name in self.unrecovered(before))

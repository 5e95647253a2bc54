# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reads the XML of crm_mon.  Nothing here has input or output."""
from dataclasses import dataclass, field
from typing import Collection, Iterator
from xml.etree.ElementTree import Element

INFINITY = 1000000
PROMOTED = ("promoted", "master")
UNPROMOTED = ("unpromoted", "slave")
RUNNING = ("started", "migrating", "promoting", "demoting", *PROMOTED, *UNPROMOTED)
# After these exit codes of an agent, Pacemaker does not try the node again.
HARD_ERRORS = ("2", "4", "5", "6")
CLEANUP = "Fix the cause, which 'crm_mon -1rf' shows, and run: crm_resource --cleanup --resource "


@dataclass
class Resource:
    """All instances of one primitive, or all containers of one bundle.

    The collections hold node names.  An instance in a bundle counts for the host of its container.
    """

    configured: int = 0         # the number of instances that are not disabled
    may_promote: bool = True
    is_promotable: bool = False
    is_managed: bool = True
    is_fence_device: bool = False
    running: list[str] = field(default_factory=list)
    promoted: list[str] = field(default_factory=list)
    promotable: set[str] = field(default_factory=set)
    failed: set[str] = field(default_factory=set)       # Pacemaker has given up there
    blocked: set[str] = field(default_factory=set)      # it has failed, and cannot be stopped
    banned: set[str] = field(default_factory=set)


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


class _Bundles:
    """Each replica has a container, and may have an address and a connection, all with own ids."""

    def __init__(self, tree: Element) -> None:
        self.owners: dict[str, str] = {}        # the bundle of each of these resources
        self.containers: set[str] = set()
        self.hosts: dict[str, str] = {}         # by the name of the replica's guest node
        for bundle in tree.iterfind("resources/bundle"):
            for replica in bundle:
                self._replica_add(bundle.get("id", ""), bundle.get("type", ""), replica)

    def _replica_add(self, bundle: str, runtime: str, replica: Element) -> None:
        number = replica.get("id")
        container, guest = f"{bundle}-{runtime}-{number}", f"{bundle}-{number}"
        self.containers.add(container)
        for part in replica:
            name = part.get("id", "")
            if name in (container, guest) or name.startswith(f"{bundle}-ip-"):
                self.owners[name] = bundle
            if name == container:
                self.hosts.update({guest: node.get("name", "") for node in part.findall("node")})

    def name(self, instance: str) -> str:
        return self.owners.get(instance) or _primitive(instance)

    def host(self, node: str) -> str:
        return self.hosts.get(node, node)

    def is_accessory(self, instance: str) -> bool:
        return instance in self.owners and instance not in self.containers


def listed(nodes: Collection[str]) -> str:
    return ", ".join(sorted(set(nodes))) or "no node"


class Status:
    """Pacemaker's status at one moment."""

    def __init__(self, tree: Element) -> None:
        nodes = tree.findall("nodes/node[@type='member']")
        self.names = {node.get("id", ""): node.get("name", "") for node in nodes}
        self.online = {node.get("name", "") for node in nodes if _has(node, "online")
                       and not _has(node, "pending", "unclean", "shutdown")}
        self._bundles = _Bundles(tree)
        self.remote = {name for node in tree.iterfind("nodes/node[@type='remote'][@online='true']")
                       if (name := node.get("name", "")) not in self._bundles.hosts}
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
        self.connections = {each.get("id", "") for each in tree.iterfind("resources//resource")
                            if each.get("resource_agent", "").endswith(":pacemaker:remote")}
        self.actions = [f"{action.lower()} {each.get('id')} on {node.get('name')}"
                        for each in tree.iterfind("resources//resource")
                        if (action := each.get("pending", each.get("role", ""))).endswith("ing")
                        for node in each.iterfind("node")]
        self.all: dict[str, Resource] = {}
        for section in tree.iterfind("resources"):
            for family in _instances(section):
                self._instance_add(tree, family)
        self._failures_add(tree)
        for node in tree.iterfind("node_attributes/node"):
            for attribute in node:
                prefix, _, name = attribute.get("name", "").partition("-")
                if prefix == "master" and _score(attribute.get("value", "")) > 0:
                    self._find(name).promotable.add(self._host(node))

    def _find(self, instance: str) -> Resource:
        return self.all.get(self._bundles.name(instance), Resource())

    def _host(self, element: Element, key: str = "name") -> str:
        return self._bundles.host(element.get(key, ""))

    def _instance_add(self, tree: Element, family: tuple[Element, ...]) -> None:
        instance, name = family[0], family[0].get("id", "")
        resource = self.all.setdefault(self._bundles.name(name), Resource())
        nodes = [self._host(node) for node in instance.iterfind("node")]
        role = instance.get("role", "").lower()
        targets = {each.get("target_role", "").lower() for each in family}
        ids = {each.get("id") for each in family}
        bans = [ban for ban in tree.iterfind("bans/ban")
                if ban.get("resource") in ids and _score(ban.get("weight", "")) <= -INFINITY]
        resource.banned |= {ban.get("node", "") for ban in bans
                            if not _has(ban, "promoted-only", "master_only")}
        if _has(instance, "failed") and _has(instance, "blocked"):
            resource.blocked.update(nodes)
            resource.failed.update(nodes)
        is_disabled = "stopped" in targets or any(_has(each, "disabled") for each in family)
        if is_disabled or self._bundles.is_accessory(name):
            return
        resource.configured += 1
        resource.is_fence_device = _is_fence_device(instance)
        resource.is_managed &= _has(instance, "managed")
        resource.is_promotable |= role in (*PROMOTED, *UNPROMOTED)
        resource.may_promote = targets.isdisjoint(UNPROMOTED)
        if role in RUNNING and not _has(instance, "failed"):
            resource.running += nodes[:1]
            resource.promoted += nodes[:1] if role in PROMOTED else []

    def _failures_add(self, tree: Element) -> None:
        for node in tree.iterfind("node_history/node"):
            for history in node:
                threshold = _score(history.get("migration-threshold", ""))
                if 0 < threshold <= _score(history.get("fail-count", "")):
                    self._find(history.get("id", "")).failed.add(self._host(node))
        for failure in tree.iterfind("failures/failure"):
            if failure.get("exitcode") in HARD_ERRORS:
                name = failure.get("op_key", "").rpartition(f"_{failure.get('task')}_")[0]
                self._find(name).failed.add(self._host(failure, "node"))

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
        return [f"The failed resource {name} on {listed(each.blocked)} may block the stop of "
                f"Pacemaker on {node}. {CLEANUP}{name}"
                for name, each in self.all.items() if has_resources and each.blocked - {node}]

    def unmanaged(self, node: str) -> list[str]:
        """Returns the resources that outlive Pacemaker on that node."""
        return [name for name, place in self._unmanaged if place == node]

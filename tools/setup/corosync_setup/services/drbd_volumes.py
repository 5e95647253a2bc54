# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Interprets the output of `drbdsetup events2`.  Nothing here has input or output."""
import math
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Collection, Iterator, Mapping, NamedTuple

from .drbd_quorum import OFF, Config, Vote, configs_read

UP_TO_DATE = "UpToDate"
DETACHED = ("Diskless", "Failed", "Detaching")
UNFIT = (*DETACHED, "Inconsistent", "Outdated")
RECEIVING = ("StartingSyncT", "WFBitMapT", "WFSyncUUID", "SyncTarget", "Behind")
PAUSED = "PausedSyncT"      # also while DRBD resynchronises another volume first


class Prospect(Enum):
    """How a disk that is not up to date will change."""

    RESYNC = auto()
    CONNECTION = auto()
    NONE = auto()           # it needs the administrator


class Peer(NamedTuple):
    """What one node reports about the disk of another."""

    connection: str
    role: str
    replication: str
    disk: str
    is_paused_by_user: bool
    out_of_sync_kib: int
    node_id: str
    name: str
    is_client: bool

    @property
    def is_connected(self) -> bool:
        return self.replication != "Off"

    @property
    def vote(self) -> Vote:
        if self.is_client:
            return Vote.CLIENT if self.is_connected else Vote.ABSENT_CLIENT
        if self.is_connected:
            return Vote.UP_TO_DATE if self.disk == UP_TO_DATE else Vote.INCOMPLETE
        return Vote.OUTDATED if self.disk in UNFIT else Vote.UNKNOWN


class Disk(NamedTuple):
    state: str
    is_primary: bool
    is_client: bool         # the node is diskless on purpose
    peers: list[Peer]
    has_quorum: bool
    config: Config

    @property
    def vote(self) -> Vote:
        if self.is_client:
            return Vote.CLIENT
        if self.state in DETACHED:
            return Vote.UNKNOWN
        return Vote.UP_TO_DATE if self.state == UP_TO_DATE else Vote.INCOMPLETE

    @property
    def is_standalone(self) -> bool:
        return all(peer.connection == "StandAlone" for peer in self.peers)

    @property
    def has_unsent_writes(self) -> bool:
        return self.state == UP_TO_DATE and any(
            peer.out_of_sync_kib and peer.replication == "Off" for peer in self.peers)

    @property
    def good_peer_count(self) -> int:
        return sum(peer.disk == UP_TO_DATE for peer in self.peers)


def _objects(events: str, kind: str) -> Iterator[dict[str, str]]:
    for words in map(str.split, events.splitlines()):
        if words[:2] == ["exists", kind]:
            yield {key: value for key, _, value in (word.partition(":") for word in words[2:])}


def _disks(report: Mapping[str, str]) -> dict[tuple[str, str], Disk]:
    """Returns the disks of one node by resource and volume."""
    events, configs = report.get("events", ""), configs_read(report.get("config", ""))
    roles = {each["name"]: each["role"] for each in _objects(events, "resource")}
    links = {(each["name"], each.get("peer-node-id")): each
             for each in _objects(events, "connection")}
    disks = {(each["name"], each["volume"]):
             Disk(each["disk"], roles[each["name"]] == "Primary", each.get("client") == "yes", [],
                  each.get("quorum") != "no", configs.get(each["name"], Config()))
             for each in _objects(events, "device")}
    for each in _objects(events, "peer-device"):
        link = links[each["name"], each.get("peer-node-id")]
        disks[each["name"], each["volume"]].peers.append(Peer(
            link["connection"], link["role"], each["replication"], each["peer-disk"],
            "user" in each.get("resync-suspended", ""), int(each.get("out-of-sync", 0)),
            each.get("peer-node-id", ""), each.get("conn-name", ""),
            each.get("peer-client") == "yes"))
    return disks


@dataclass
class Volume:
    """The disks of one replicated device, by the names of the nodes on which it is up."""

    resource: str
    name: str
    disks: dict[str, Disk] = field(default_factory=dict)

    @property
    def uses_quorum(self) -> bool:
        return any(disk.config.quorum != OFF for disk in self.disks.values())

    def is_current(self, node: str) -> bool:
        """A disconnected disk still calls itself UpToDate while another node writes."""
        disk = self.disks.get(node)
        if not disk or disk.state != UP_TO_DATE:
            return False
        if any(each.is_primary for each in self.disks.values()):
            return disk.is_primary or any(peer.role == "Primary" for peer in disk.peers)
        if any(each.has_unsent_writes for each in self.disks.values()):
            return disk.has_unsent_writes or disk.good_peer_count > 0
        return True

    def last_holders(self, leaving: Collection[str]) -> list[str]:
        """Returns the leaving nodes with an UpToDate disk, unless current data stays available.

        The state UpToDate is not enough for a staying node, which must pass is_current().
        """
        holders = [node for node in sorted(self.disks)
                   if node in leaving and self.disks[node].state == UP_TO_DATE]
        staying = self.disks.keys() - leaving
        if staying:
            is_kept = any(map(self.is_current, staying))
        else:
            # A machine that was not asked, such as one at another site, may have the data.
            is_kept = any(self.disks[node].good_peer_count >= len(holders) for node in holders)
        return [] if is_kept else holders

    def _node_of(self, peer: Peer) -> str:
        """DRBD knows a peer by its own id.  drbdadm names the connection after the host.

        The result is empty for a node that was not asked.
        """
        by_id = {disk.config.node_id: node for node, disk in self.disks.items()}
        return by_id.get(peer.node_id, peer.name if peer.name in self.disks else "")

    def _shortfall(self, viewer: str, leaving: Mapping[str, bool]) -> str | None:
        """Counts the votes that one node sees.  `leaving` says which disks become Outdated."""
        disk = self.disks[viewer]
        votes = [(viewer, disk.vote), *((self._node_of(peer), peer.vote) for peer in disk.peers
                                        if peer.node_id not in disk.config.ignored)]
        return disk.config.loss([(old, old.after_leave(leaving[node]) if node in leaving else old)
                                 for node, old in votes])

    def quorum_loss(self, leaving: Mapping[str, bool]) -> str | None:
        """Says how a Primary, or its successor, would lose quorum without these nodes.

        `leaving` is true for a node that takes DRBD down cleanly.  Its disk then becomes Outdated,
        but only if a Primary remains: Pacemaker demotes a leaving one before it stops it.
        """
        quorate = [node for node in sorted(self.disks) if self.disks[node].has_quorum]
        primaries = [node for node in quorate if self.disks[node].is_primary]
        viewers = {node: node for node in primaries if node not in leaving}
        # The view of a leaving node stands in for that of a Primary that was not asked.
        viewers.update((peer.name, node) for node in quorate if node in leaving
                       for peer in self.disks[node].peers
                       if peer.role == "Primary" and not self._node_of(peer))
        for primary, viewer in viewers.items():
            if cause := self._shortfall(viewer, leaving):
                return f"would lose quorum on its Primary {primary}, because {cause}"
        if viewers or not primaries:
            return None
        causes = [self._shortfall(node, dict.fromkeys(leaving, False)) for node in quorate
                  if node not in leaving and self.is_current(node)]
        if causes and all(causes):
            return f"would have no quorum for a new Primary, because {causes[0]}"
        return None

    def _tie_breaker_outlook(self, node: str) -> tuple[Prospect, str] | None:
        """A diskless node matters only for quorum, and only to the disks that it reaches."""
        unreached = {other: peer for peer in self.disks[node].peers if not peer.is_connected
                     and (other := self._node_of(peer)) and self.disks[other].config.quorum != OFF
                     and self.is_current(other)}
        if not unreached:
            return None
        text = f"{self.name} is not connected from {node} to {', '.join(sorted(unreached))}"
        if all(peer.connection == "StandAlone" for peer in unreached.values()):
            return Prospect.NONE, f"{text}, because it is StandAlone on {node}."
        return Prospect.CONNECTION, f"{text}, so {node} is no tie breaker yet."

    def outlook(self, node: str) -> tuple[Prospect, str] | None:
        """Describes the disk of a node, unless that has all data or is a connected tie breaker."""
        disk = self.disks.get(node)
        if not disk or self.is_current(node):
            return None
        if disk.is_client:
            return self._tie_breaker_outlook(node)
        prospect, reason = self._prospect(disk)
        state = "disconnected" if disk.state == UP_TO_DATE else disk.state
        return prospect, f"{self.name} is {state} on {node}{reason}."

    def _prospect(self, disk: Disk) -> tuple[Prospect, str]:
        if disk.state in DETACHED:
            return Prospect.NONE, ""
        suppliers = [peer for peer in disk.peers if peer.replication in (*RECEIVING, PAUSED)]
        if suppliers:
            return self._resync_prospect(suppliers)
        if disk.is_standalone:
            return Prospect.NONE, ", where it is StandAlone"
        sources = [node for node in sorted(self.disks) if self.is_current(node)]
        if not sources:
            return Prospect.NONE, ", and no member has an UpToDate disk"
        if all(self.disks[node].is_standalone for node in sources):
            return Prospect.NONE, f", and StandAlone on {', '.join(sources)}"
        return Prospect.CONNECTION, ", and its resynchronisation has not begun"

    def _resync_prospect(self, suppliers: list[Peer]) -> tuple[Prospect, str]:
        is_paused = all(peer.replication == PAUSED for peer in suppliers)
        is_by_user = any(peer.is_paused_by_user for disk in self.disks.values()
                         for peer in disk.peers)
        if is_paused and is_by_user:
            return Prospect.NONE, f", and waits for 'drbdadm resume-sync {self.resource}'"
        left_mib = math.ceil(min(peer.out_of_sync_kib for peer in suppliers) / 1024)
        return Prospect.RESYNC, f", with {left_mib} MiB left to resynchronise"


def volumes_read(reports: Mapping[str, Mapping[str, str]]) -> tuple[list[Volume], dict[str, str]]:
    """Returns the volumes, and why some nodes have not reported theirs."""
    volumes: dict[tuple[str, str], Volume] = {}
    errors = {node: report["error"] for node, report in reports.items() if "error" in report}
    for node, report in reports.items():
        try:
            disks = _disks(report)
        except (LookupError, ValueError):
            errors[node] = "The output of drbdsetup cannot be read."
            continue
        for (resource, number), disk in disks.items():
            is_single = number == "0" and (resource, "1") not in disks
            new = Volume(resource, resource if is_single else f"{resource}/{number}")
            volumes.setdefault((resource, number), new).disks[node] = disk
    return list(volumes.values()), errors

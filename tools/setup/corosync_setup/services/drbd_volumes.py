# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Interprets the output of `drbdsetup events2`.  Nothing here has input or output."""
import math
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Collection, Iterator, Mapping, NamedTuple

UP_TO_DATE = "UpToDate"
DETACHED = ("Diskless", "Failed", "Detaching")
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


class Disk(NamedTuple):
    state: str
    is_primary: bool
    is_client: bool         # the node is diskless on purpose
    peers: list[Peer]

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


def _disks(events: str) -> dict[tuple[str, str], Disk]:
    """Returns the disks of one node by resource and volume."""
    roles = {each["name"]: each["role"] for each in _objects(events, "resource")}
    links = {(each["name"], each.get("peer-node-id")): each
             for each in _objects(events, "connection")}
    disks = {(each["name"], each["volume"]):
             Disk(each["disk"], roles[each["name"]] == "Primary", each.get("client") == "yes", [])
             for each in _objects(events, "device")}
    for each in _objects(events, "peer-device"):
        link = links[each["name"], each.get("peer-node-id")]
        disks[each["name"], each["volume"]].peers.append(Peer(
            link["connection"], link["role"], each["replication"], each["peer-disk"],
            "user" in each.get("resync-suspended", ""), int(each.get("out-of-sync", 0))))
    return disks


@dataclass
class Volume:
    """The disks of one replicated device, by the names of the nodes on which it is up."""

    resource: str
    name: str
    disks: dict[str, Disk] = field(default_factory=dict)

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

    def outlook(self, node: str) -> tuple[Prospect, str] | None:
        """Describes the disk of a node, unless that has all data or is meant to have none."""
        disk = self.disks.get(node)
        if not disk or disk.is_client or self.is_current(node):
            return None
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
            disks = _disks(report.get("events", ""))
        except (KeyError, ValueError):
            errors[node] = "The output of 'drbdsetup events2' cannot be read."
            continue
        for (resource, number), disk in disks.items():
            is_single = number == "0" and (resource, "1") not in disks
            new = Volume(resource, resource if is_single else f"{resource}/{number}")
            volumes.setdefault((resource, number), new).disks[node] = disk
    return list(volumes.values()), errors

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The status of a replica, and its enumerations."""

from __future__ import annotations

import time
from enum import IntEnum
from typing import Any, NamedTuple


class ReplicaState(IntEnum):
    """What a replica is doing."""

    CONNECTING = 0
    """It has no connection to the daemon."""
    WAITING = 1
    """It waits for the first start, or for a majority."""
    CATCHING_UP = 2
    """It gets the state from another replica."""
    READY = 3
    STOPPED = 4
    """It has stopped for good, unless the cause is a failed command."""


class ReplicaCause(IntEnum):
    """Why a replica is not ready."""

    NONE = 0
    """It is ready, or only the reason tells why not."""
    ACCESS = 1
    """This user may not connect to the daemon, or may not run this replica."""
    COMMAND = 2
    """`apply` has failed.  An operator can skip the command."""
    DIFFERS = 3
    """Its digest is not that of the majority."""
    DISK = 4
    """Its directory cannot be used."""
    CONFLICT = 5
    """It has commands that the history of the others lacks, and keeps them for a backup."""
    VANISHED = 6
    """Its directory was deleted, moved or covered.  It keeps its state for a backup."""

    @classmethod
    def _missing_(cls, value: object) -> ReplicaCause:
        """A later library may know more causes."""
        return cls.NONE


class ReplicaStart(IntEnum):
    """How the history began that the state belongs to."""

    NONE = 0
    """There is no state yet, or its start is not recorded."""
    FIRST = 1
    """There was no earlier state, or it was closed cleanly."""
    LOST = 2
    """An earlier state was lost, and this one began empty."""
    OPERATOR = 3
    """It began from a survivor or a backup."""
    UNKNOWN = 4
    """It began empty, and a node cannot tell whether there was an earlier state."""


class ReplicaClosed(IntEnum):
    """What has become of the state when a replica was closed."""

    KEPT = 0
    """Others or the directory have all that this replica had."""
    ENDED = 1
    """It was the last one with the state, which has ended."""
    UNKNOWN = 2
    """The others have not confirmed it in time."""


class _StatusTuple(NamedTuple):
    """Programs may unpack these ten fields, so the others are only attributes."""

    state: ReplicaState
    reason: str
    """A sentence that explains the state."""
    node: int
    leader: int | None
    """The node of the leader, if one is known."""
    term: int
    """The number of the last known leader, which may be another replica.  It only grows."""
    leader_until: float
    """This replica leads until `time.monotonic()` shows this time."""
    applied: int
    """The commands and barriers that the state includes."""
    replicas: int
    """The number of replicas, among which a majority is counted."""
    present: int
    stranger_messages: int
    """Messages in the group that no replica has sent."""


class ReplicaStatus(_StatusTuple):
    """The status of a replica at one moment."""

    origin: int = 0
    """The number of the history, or 0 without a state."""
    start: ReplicaStart = ReplicaStart.NONE
    durable: bool = False
    """Acknowledged commands survive a power failure of all nodes."""
    durable_from: int | None = None
    """The value of `applied` from which that holds."""
    lowest_version: int = 0
    """The lowest version among the programs of the group."""
    cause: ReplicaCause = ReplicaCause.NONE
    failed: int | None = None
    """The position of the command that has failed."""

    @property
    def leading(self) -> bool:
        """This replica is the leader, and its time has not run out since."""
        return time.monotonic() < self.leader_until


def status_from(native: Any, reason: str) -> ReplicaStatus:
    """Convert a struct replica_status, and give it that reason."""
    status = ReplicaStatus(
        ReplicaState(native.state), reason, native.node,
        native.leader or None, native.term, native.leader_until_ns / 1e9, native.applied,
        native.count, native.present, native.stranger_messages)
    status.origin, status.start = native.origin, ReplicaStart(native.start)
    status.durable, status.lowest_version = bool(native.durable), native.lowest_version
    status.durable_from = native.durable_from if native.durable else None
    status.cause, status.failed = ReplicaCause(native.cause), native.failed or None
    return status

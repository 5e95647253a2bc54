# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""May this part of the cluster continue?  After a partition at most one part has quorum."""

from __future__ import annotations

import ctypes
from enum import IntFlag
from typing import Any, NamedTuple

from . import _native
from ._source import ANSWER_TIME, CONNECT_TIMEOUT, Connection, Inbox, Source
from ._worker import Job
from .errors import CS_ERR_LIBRARY, CS_ERR_TRY_AGAIN, CS_OK, NoDaemonError, NotSupportedError


class QuorumState(NamedTuple):
    """The nodes or the quorum of this part of the cluster have changed."""

    quorate: bool
    """This part of the cluster has quorum."""
    ring: int
    """The number of the ring, which grows from ring to ring."""
    nodes: tuple[int, ...]


class Quorum(Source[QuorumState]):
    """Quorum of this part of the cluster.

    `quorate` says whether there is quorum now.  Iteration gives the present state, and then a
    `QuorumState` for each change.
    """

    def __init__(self, *, timeout: float | None = CONNECT_TIMEOUT) -> None:
        inbox: Inbox[QuorumState] = Inbox()

        def notify(_handle: int, quorate: int, ring: int, count: int, nodes: Any) -> None:
            try:
                inbox.events.append(QuorumState(quorate != 0, ring, tuple(nodes[:count])))
            except BaseException as failure:
                inbox.failure = failure

        self._callbacks = _native.QuorumCallbacks(_native.QuorumNotify(notify))
        self._tracking: Job[int] | None = None
        kind = ctypes.c_uint32()
        super().__init__(
            _native.quorum, "quorum",
            lambda handle: _native.quorum.initialize(handle, ctypes.byref(self._callbacks),
                                                     ctypes.byref(kind)), inbox, timeout)
        self.decided = kind.value != 0
        """A provider decides about quorum.  Without one, every part has quorum."""

    @property
    def quorate(self) -> bool:
        """This part of the cluster has quorum now."""
        quorate = ctypes.c_int()
        self._check(self._ask(_native.quorum.getquorate, ctypes.byref(quorate)))
        return quorate.value != 0

    def receive(self, timeout: float | None = None) -> QuorumState:
        """Wait for the next state and return it.  The first one is the present state."""
        if self._tracking is None and timeout is not None:
            timeout = max(timeout, ANSWER_TIME)
        return super().receive(timeout)

    def _track(self) -> int:
        return _native.quorum.trackstart(self._handle, 1 | _native.TRACK_CHANGES)

    def _next(self) -> QuorumState | None:
        """Return the next state, if there is one, for a caller that has used `_track()`."""
        self._inbox.fetch(_native.quorum_quick, self._handle, self._what)
        return self._inbox.events.popleft() if self._inbox.events else None

    def _begin(self) -> None:
        if self._tracking is None:
            self._tracking = self._post(self._track)
        elif self._tracking.done and (code := self._tracking.result()) != CS_OK:
            self._tracking = None
            if code not in (CS_ERR_LIBRARY, CS_ERR_TRY_AGAIN):      # _fetch() reports the end.
                self._check(code)


class VoteFlags(IntFlag):
    """Settings and states of votequorum(5)."""

    TWO_NODE = 1
    QUORATE = 2
    WAIT_FOR_ALL = 4
    LAST_MAN_STANDING = 8
    AUTO_TIE_BREAKER = 16
    ALLOW_DOWNSCALE = 32
    DEVICE_REGISTERED = 64
    DEVICE_ALIVE = 128
    DEVICE_CAST_VOTE = 256
    DEVICE_MASTER_WINS = 512


class VoteInfo(NamedTuple):
    """Votes of a node, and of the part of the cluster that it is in."""

    node: int
    votes: int
    expected: int
    """The votes that the node expects in the whole cluster."""
    total: int
    """The votes that are present."""
    quorum: int
    """The votes that are needed."""
    flags: VoteFlags


class Votes(Connection):
    """The votes of a cluster that uses votequorum(5)."""

    def __init__(self, *, timeout: float | None = CONNECT_TIMEOUT) -> None:
        try:
            super().__init__(_native.votequorum, "votes",
                             lambda handle: _native.votequorum.initialize(handle, None), timeout)
        except NoDaemonError:
            with Connection(_native.quorum, "quorum", lambda handle: _native.quorum.initialize(
                    handle, None, ctypes.byref(ctypes.c_uint32())), timeout):
                pass        # The daemon runs.
            raise NotSupportedError("votes", 19, "votequorum is not the quorum provider; see "
                                    "votequorum(5)") from None

    def info(self, node: int = 0) -> VoteInfo:
        """Return the votes of a node; 0 is the local node."""
        info = _native.VoteInfo()
        self._check(self._ask(_native.votequorum.getinfo, node, ctypes.byref(info)),
                    f"votes of node {node}")
        return VoteInfo(info.node, info.votes, info.expected, info.total, info.quorum,
                        VoteFlags(info.flags))

    def set_expected(self, votes: int) -> None:
        """Change the votes that all nodes expect in the whole cluster."""
        self._check(self._ask(_native.votequorum.setexpected, votes),
                    f"expected votes {votes}")

    def set_votes(self, votes: int, node: int = 0) -> None:
        """Change the votes of a node; 0 is the local node."""
        node = node or self.info().node
        self._check(self._ask(_native.votequorum.setvotes, node, votes),
                    f"{votes} votes for node {node}")

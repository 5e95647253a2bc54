# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Process groups: ordered messages and membership changes.

All members of a group see its messages and the changes of its membership in the same order.
"""

from __future__ import annotations

import atexit
import ctypes
import os
import time
import weakref
from collections.abc import Callable, Mapping
from enum import IntEnum
from typing import Any, NamedTuple

from . import _native
from ._rings import Reader, RingMark
from ._source import CONNECT_TIMEOUT as CONNECT_TIMEOUT
from ._source import FIRST_PAUSE, LONGEST_PAUSE, Connection, Event, Inbox, Source
from ._source import answer_time, deadline_from, time_left
from ._worker import Job
from .errors import CS_ERR_INVALID_PARAM, CS_ERR_NO_SECTIONS, CS_ERR_TRY_AGAIN, CS_OK
from .errors import BadHandleError, NameTooLongError, TryAgainError, check
from .quorum import Quorum, QuorumState

# While a program waits to send, events for it are kept in memory up to this size.
KEPT_BYTES_MAX = 128 << 20

# After sending so much, a program looks for events, because the daemon disconnects programs that
# read nothing for a long time.
SENT_BYTES_MAX = 64 << 10

_AGREED = 2
_SAFE = 3
_ITERATE_ALL = 3
_MODEL = 1
_INITIAL_RING = 1
_ALLOW_BYPASS = 0x10000

_open: weakref.WeakSet[BaseGroup[Any]] = weakref.WeakSet()

# A process can join a group again only when the daemon has seen it leave.
_leaving: dict[bytes, Job[None]] = {}
os.register_at_fork(after_in_child=_leaving.clear)


class Member(NamedTuple):
    """A process that is a member of a group."""

    node: int
    pid: int


class Reason(IntEnum):
    """Why a process has joined or left."""

    JOIN = 1
    """It joined the group."""
    LEAVE = 2
    """It left the group."""
    NODE_DOWN = 3
    """Its node left the cluster, or the network between the nodes broke."""
    NODE_UP = 4
    """Its node came into the cluster, and it was a member there."""
    PROCESS_DOWN = 5
    """It exited or disconnected without leaving, or its daemon was stopped."""


class Message(NamedTuple):
    """A message to the group.  The sender receives it, too."""

    sender: Member
    data: bytes


class Membership(NamedTuple):
    """The membership of the group has changed."""

    members: tuple[Member, ...]
    """All members from now on, in the order of nodes and process numbers."""
    joined: Mapping[Member, Reason]
    left: Mapping[Member, Reason]


GroupEvent = Message | Membership


def name_to_bytes(name: str | bytes) -> bytes:
    """Return the bytes of a group's name."""
    return name if isinstance(name, bytes) else name.encode("utf-8", "surrogateescape")


def name_from_bytes(name: bytes) -> str:
    """Return the name as text, from which `name_to_bytes()` makes the same bytes again."""
    return name.decode("utf-8", "surrogateescape")


def _changes(count: int, addresses: Any) -> dict[Member, Reason]:
    return {Member(addresses[i].node, addresses[i].pid): Reason(addresses[i].reason)
            for i in range(count)}


def _callbacks(inbox: Inbox[Any], rings: bool) -> _native.CpgModel:
    """Return callbacks that put each event into the inbox.

    Ctrl-C can interrupt a callback.  Its exception waits in the inbox, because the C library
    cannot pass it on.
    """
    def deliver(_handle: int, _name: int, node: int, pid: int, data: int, length: int) -> None:
        try:
            inbox.events.append(Message(Member(node, pid), ctypes.string_at(data, length)))
        except BaseException as failure:
            inbox.failure = failure

    def change(_handle: int, _name: int, members: Any, member_count: int, left: Any,
               left_count: int, joined: Any, joined_count: int) -> None:
        try:
            inbox.events.append(Membership(
                tuple(Member(members[i].node, members[i].pid) for i in range(member_count)),
                _changes(joined_count, joined), _changes(left_count, left)))
        except BaseException as failure:
            inbox.failure = failure

    def ring(_handle: int, ring_id: Any, count: int, nodes: Any) -> None:
        try:
            inbox.events.append(RingMark(ring_id.number, tuple(nodes[:count])))
        except BaseException as failure:
            inbox.failure = failure

    model = _native.CpgModel(_MODEL, _native.CpgDeliver(deliver), _native.CpgChange(change))
    if rings:
        model.ring = _native.CpgRingChange(ring)
        model.flags = _INITIAL_RING
    return model


def _initialize(handle: Any, model: _native.CpgModel) -> int:
    """Connect and allow the bypass, unless the library refuses that, as Corosync 3's does."""
    model.flags |= _ALLOW_BYPASS
    error: int = _native.cpg.model_initialize(handle, _MODEL, ctypes.byref(model), None)
    if error == CS_ERR_INVALID_PARAM:
        model.flags &= ~_ALLOW_BYPASS
        error = _native.cpg.model_initialize(handle, _MODEL, ctypes.byref(model), None)
    return error


class BaseGroup(Source[Event]):
    """What `Group` and `QuorumGroup` have in common."""

    def __init__(self, name: str | bytes, timeout: float | None, inbox: Inbox[Event],
                 model: _native.CpgModel) -> None:
        raw = name_to_bytes(name)
        what = f"group {name_from_bytes(raw)!r}"
        if len(raw) > _native.MAX_NAME_BYTES:
            raise NameTooLongError(what, 13,
                                   f"the name has more than {_native.MAX_NAME_BYTES} bytes")
        self.name = name_from_bytes(raw)
        self._kept_bytes = 0
        self._sent_bytes = 0
        self._unsent: Job[int] | None = None
        self._joining = False
        self._group = _native.CpgName(len(raw), (ctypes.c_uint8 * _native.MAX_NAME_BYTES)(*raw))
        self._model = model
        cpg = _native.cpg
        super().__init__(cpg, what, lambda handle: _initialize(handle, model), inbox, timeout)
        node, atomic = ctypes.c_uint(), ctypes.c_uint32()
        self._open_step(lambda: cpg.local_get(self._handle, ctypes.byref(node)))
        self._check(cpg.max_atomic_msgsize_get(self._handle, ctypes.byref(atomic)))
        self._atomic_bytes = atomic.value
        self.me = Member(node.value, os.getpid())
        _open.add(self)

    def _join(self) -> int:
        leaving = _leaving.get(self._group.to_bytes())
        if leaving is not None and not leaving.done:
            return CS_ERR_TRY_AGAIN
        self._joining = True
        return _native.cpg.join(self._handle, ctypes.byref(self._group))

    def send(self, data: bytes | bytearray | memoryview, *, safe: bool = False,
             timeout: float | None = None) -> None:
        """Send a message to all members, this process included.

        When the cluster is congested, the call waits, and events for this process are kept for
        the next `receive()`.  After `timeout` seconds it raises `TryAgainError`, which is a
        `TimeoutError`; the message was not sent then.

        A `safe` message is delivered when every node of the present ring has received it.  If the
        ring breaks before, it is delivered among the nodes that remain, which may be this one
        alone.  So its delivery does not prove that a majority has it; `Replica` does.
        """
        deadline = deadline_from(timeout)
        pause = FIRST_PAUSE
        while not self._offer(data, safe, deadline):
            left = time_left(deadline, pause) or 0
            if left == 0:
                raise TryAgainError(self._what, CS_ERR_TRY_AGAIN)
            self._wait_for_room(left)
            pause = min(2 * pause, LONGEST_PAUSE)
        self._keep_up(len(data))

    def leave(self) -> None:
        """Leave the group.  Iteration ends after the event that says so."""
        self._check(self._ask(_native.cpg.leave, ctypes.byref(self._group)))

    def _close_timeout(self) -> float | None:
        # A message that is not with the daemon yet would be lost if the program ended.
        return super()._close_timeout() if self._unsent is None else self._timeout

    def _close_begin(self) -> Job[None] | None:
        job = super()._close_begin()
        if job is not None and self._joining:
            for name, earlier in _leaving.copy().items():
                if earlier.done:
                    _leaving.pop(name, None)
            _leaving[self._group.to_bytes()] = job
        return job

    def _disconnect(self) -> None:
        # Without this, the other members would see Reason.PROCESS_DOWN.
        if self._joining:
            _native.cpg.leave(self._handle, ctypes.byref(self._group))
        super()._disconnect()

    def _answers(self, timeout: float | None) -> bool:
        """Return whether the daemon answers a question in time."""
        members = (_native.CpgAddress * _native.MAX_MEMBERS)()
        count = ctypes.c_int(len(members))
        job = self._post(lambda: _native.cpg.membership_get(
            self._handle, ctypes.byref(self._group), members, ctypes.byref(count)))
        done = job.wait(answer_time(timeout))
        job.cancel()
        return done and job.result() != CS_ERR_TRY_AGAIN

    def _offer(self, data: bytes | bytearray | memoryview, safe: bool,
               deadline: float | None) -> bool:
        """Send the message if that is possible now.  Only a large one waits, until the deadline."""
        raw = data if isinstance(data, bytes) else bytes(memoryview(data))
        if self._closed:
            raise BadHandleError(self._what, 9)
        if (unsent := self._unsent) is not None:
            if not unsent.done:
                self._owner.check()
                return False
            self._unsent = None
            self._check(unsent.result())
        arguments = (self._handle, _SAFE if safe else _AGREED, _native.IoVec(raw, len(raw)), 1)
        if len(raw) <= self._atomic_bytes or deadline is None:
            code = _native.cpg.mcast_joined(*arguments)
        else:
            code = self._offer_large(lambda: _native.cpg.mcast_joined(*arguments), deadline)
        if code not in (CS_OK, CS_ERR_TRY_AGAIN):
            self._check(code)
        return code == CS_OK

    def _offer_large(self, mcast: Callable[[], int], deadline: float) -> int:
        """Send a message in parts, for which the library waits.

        That cannot be taken back, and a timeout promises that nothing was sent.  So it begins only
        when the daemon answers, and a message that has begun counts as sent: the worker ends it.
        """
        if not self._answers(time_left(deadline)):
            return CS_ERR_TRY_AGAIN
        first: Job[int] = self._post(mcast)
        if first.wait(time_left(deadline)):
            return first.result()

        def finish() -> int:
            code = first.result()
            while code == CS_ERR_TRY_AGAIN:
                time.sleep(LONGEST_PAUSE)
                code = mcast()
            return code

        self._unsent = self._post(finish)
        return CS_OK

    def _wait_for_room(self, pause: float) -> bool:
        """Wait until an event comes, at most for the pause, and keep it.

        If all members only sent, all would wait for each other.
        """
        if not self._lock.acquire(blocking=False):
            time.sleep(pause)       # Another thread reads the events.
            return False
        try:
            if self._closed:
                raise BadHandleError(self._what)
            if self._kept_bytes > KEPT_BYTES_MAX:
                raise TryAgainError(self._what, CS_ERR_TRY_AGAIN,
                                    "read the events that wait before you send more")
            return self._readable(pause) and self._keep_event()
        finally:
            self._lock.release()

    def _keep_up(self, sent: int) -> bool:
        """Keep the events that have come while the program sent.  True: there were some."""
        self._sent_bytes += sent + 64
        if self._sent_bytes < SENT_BYTES_MAX or not self._lock.acquire(blocking=False):
            return False
        try:
            self._sent_bytes = 0
            kept = False
            while not self._closed and self._kept_bytes <= KEPT_BYTES_MAX and self._keep_event():
                kept = True
            return kept
        finally:
            self._lock.release()

    def _keep_event(self) -> bool:
        """Take an event from the library, if there is one.  The caller has the lock."""
        events = self._inbox.events
        count = len(events)
        self._fetch()
        if len(events) == count:
            return False
        self._kept_show(True)
        event = events[-1]
        self._kept_bytes += len(event.data) if isinstance(event, Message) else 0
        return True

    def _seen(self, event: Event) -> None:
        if isinstance(event, Membership):
            self._ended = self.me in event.left
        elif self._kept_bytes > 0 and isinstance(event, Message):
            self._kept_bytes = max(0, self._kept_bytes - len(event.data))


class Group(BaseGroup[GroupEvent]):
    """Membership in a process group.

    The constructor connects to the local daemon and joins.  Iteration gives a `Message` for each
    message, and a `Membership` for each change of the members; the first one is the own join.

    A name has at most 128 bytes.  Names that are not UTF-8 are given as `bytes`.
    """

    def __init__(self, name: str | bytes, *, timeout: float | None = CONNECT_TIMEOUT) -> None:
        inbox: Inbox[GroupEvent] = Inbox()
        super().__init__(name, timeout, inbox, _callbacks(inbox, rings=False))
        self._open_step(self._join)


class QuorumGroup(BaseGroup[GroupEvent | QuorumState]):
    """A `Group` whose events also say when the ring or the quorum changes.

    A `QuorumState` follows the own join, and comes for each new ring and each change of quorum.
    It describes the messages behind it.
    """

    _quorum: Quorum | None = None
    _reader: Reader[GroupEvent] | None = None

    def __init__(self, name: str | bytes, *, timeout: float | None = CONNECT_TIMEOUT) -> None:
        unordered: Inbox[GroupEvent | RingMark] = Inbox()
        super().__init__(name, timeout, Inbox(), _callbacks(unordered, rings=True))
        handle, what = self._handle, self._what

        def next_event() -> GroupEvent | RingMark | None:
            unordered.fetch(_native.cpg_quick, handle, what)
            return unordered.events.popleft() if unordered.events else None

        quorum = self._quorum = Quorum(timeout=time_left(self._open_deadline))
        self._open_step(quorum._track)
        self._open_step(self._join)
        assert self._reader is not None
        self._reader.start(super()._descriptor_get(), next_event, quorum._descriptor, quorum._next)

    def _descriptor_get(self) -> int:
        self._reader = Reader(
            lambda event: 256 + (len(event.data) if isinstance(event, Message) else 0),
            KEPT_BYTES_MAX)
        return self._reader.descriptor

    def _fetch(self) -> None:
        self._owner.check()
        if self._reader is not None:
            self._reader.take(self._inbox.events)

    def _disconnect(self) -> None:
        if self._reader is not None:
            self._reader.close()
        super()._disconnect()
        if self._quorum is not None:
            self._quorum.close()


@atexit.register
def _before_exit() -> None:
    """Close groups whose daemon is frozen.  Later no thread runs, so nothing has a time limit."""
    for group in list(_open):
        if (not group._closed and not group._owner.is_parent()
                and not group._answers(group._close_timeout())):
            group._close_begin()


def groups(*, timeout: float | None = CONNECT_TIMEOUT) -> dict[str, tuple[Member, ...]]:
    """Return all groups of the cluster with their members."""
    with Connection(_native.cpg, "list of groups",
                    lambda handle: _native.cpg.initialize(handle, None), timeout) as connection:
        return connection._call(lambda: _groups_read(connection._handle),
                                time_left(connection._open_deadline))


def _groups_read(handle: ctypes.c_uint64) -> dict[str, tuple[Member, ...]]:
    cpg = _native.cpg
    iteration = _native.Handle()
    found: dict[str, list[Member]] = {}
    entry = _native.CpgDescription()
    check(cpg.iteration_initialize(handle, _ITERATE_ALL, None, ctypes.byref(iteration)),
          "list of groups")
    try:
        while (code := cpg.iteration_next(iteration, ctypes.byref(entry))) == 1:
            name = name_from_bytes(entry.group.to_bytes())
            found.setdefault(name, []).append(Member(entry.node, entry.pid))
        if code != CS_ERR_NO_SECTIONS:
            check(code, "list of groups")
    finally:
        cpg.iteration_finalize(iteration)
    return {name: tuple(members) for name, members in found.items()}

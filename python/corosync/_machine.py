# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""One handle of libcorosync_replica, for threads and for asyncio.  Nothing here waits."""

from __future__ import annotations

import asyncio
import concurrent.futures
import ctypes
import itertools
import logging
import math
import os
import threading
import time
from collections.abc import Callable
from enum import IntEnum
from typing import Any, NamedTuple, TypeAlias

from . import _native
from .errors import CS_ERR_FAILED_OPERATION, CS_ERR_INVALID_PARAM, CS_ERR_TIMEOUT
from .errors import CS_ERR_TRY_AGAIN, CS_OK
from .errors import BadHandleError, CorosyncError, InvalidParameterError, NameTooLongError
from .errors import NotAppliedError, NotSupportedError, OutcomeUnknownError, ReplicaStoppedError
from .errors import TooBigError, check
from .group import name_from_bytes, name_to_bytes

NAME_BYTES_MAX = 120
COMMAND_BYTES_MAX = 1_000_000

_APPLIED = 0
_NOT_APPLIED = 1
_UNKNOWN = 2
_INT_MAX = (1 << 31) - 1

Data: TypeAlias = bytes | bytearray | memoryview
Waiter: TypeAlias = "concurrent.futures.Future[Any] | asyncio.Future[Any]"

log = logging.getLogger("corosync")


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
    """It has stopped for good, for example because a callback has failed."""


class ReplicaStatus(NamedTuple):
    """The status of a replica at one moment."""

    state: ReplicaState
    reason: str
    """A sentence that explains the state."""
    node: int
    leader: int | None
    """The node of the leader, if one is known."""
    term: int
    """The number of the last known leader.  It only grows."""
    leader_until: float
    """This replica leads until `time.monotonic()` shows this time."""
    applied: int
    """The commands and barriers that the state includes."""
    replicas: int
    """The number of replicas, among which a majority is counted."""
    present: int
    stranger_messages: int
    """Messages in the group that no replica has sent."""

    @property
    def leading(self) -> bool:
        """This replica is the leader, and its time has not run out since."""
        return time.monotonic() < self.leader_until


def _status_from(native: Any) -> ReplicaStatus:
    return ReplicaStatus(
        ReplicaState(native.state), native.reason.decode(errors="replace"), native.node,
        native.leader or None, native.term, native.leader_until_ns / 1e9, native.applied,
        native.count, native.present, native.stranger_messages)


def to_bytes(data: Data) -> bytes:
    """Return the bytes of a buffer.  `bytes()` alone would also accept a number."""
    return data if isinstance(data, bytes) else bytes(memoryview(data))


class Program(NamedTuple):
    """The callbacks and the options of the program."""

    apply: Callable[[bytes], object]
    snapshot: Callable[[], Data]
    restore: Callable[[bytes], object]
    changed: Callable[[ReplicaStatus], object] | None
    replicas: int | None
    lease: float
    fork: bool
    restart: bool


class Machine:
    """Calls the program from `dispatch()`, and gives each request its outcome."""

    def __init__(self, name: str | bytes, program: Program) -> None:
        raw = name_to_bytes(name)
        self.what = f"replica {name_from_bytes(raw)!r}"
        if not 0 < len(raw) <= NAME_BYTES_MAX or b"\0" in raw:
            raise NameTooLongError(self.what, 13, f"a name has 1 to {NAME_BYTES_MAX} bytes, and "
                                   "none of them is zero")
        if not 0.05 <= program.lease <= 60 or program.replicas not in (None, *range(1, 129)):
            raise InvalidParameterError(self.what, CS_ERR_INVALID_PARAM, "the lease must be 0.05 "
                                        "to 60 seconds, and the number of replicas 1 to 128")
        self.lock = threading.RLock()
        """It is held while a callback uses the state."""
        self.closed = False
        self.failure: BaseException | None = None
        self.snapshot_failure: BaseException | None = None
        self.process = os.getpid()
        self._program = program
        self._numbers = itertools.count(1)
        self._waiters: dict[int, Waiter] = {}
        self._result: object = None
        self._stranger: tuple[int, int] = (0, 0)
        self._handle = _native.Handle()
        self._callbacks = _native.ReplicaCallbacks(
            _native.ReplicaApply(self._apply), _native.ReplicaSnapshot(self._snapshot),
            _native.ReplicaRestore(self._restore), _native.ReplicaDone(self._done),
            _native.ReplicaChanged(self._changed))
        self.descriptor = self._initialize(raw, _native.ReplicaOptions(
            program.replicas or 0, round(program.lease * 1000), bool(program.restart)))

    def _initialize(self, name: bytes, options: _native.ReplicaOptions) -> int:
        try:
            initialize = _native.replica.initialize
        except OSError as error:
            raise NotSupportedError(self.what, 19, "libcorosync_replica is not installed; the "
                                    "distribution's corosync does not have it") from error
        check(initialize(ctypes.byref(self._handle), name, self._callbacks, options, None),
              self.what)
        descriptor = ctypes.c_int()
        check(_native.replica.fd_get(self._handle, ctypes.byref(descriptor)), self.what)
        return descriptor.value

    def offer(self, command: bytes | None, timeout: float | None, waiter: Waiter) -> bool:
        """Submit a command, or a barrier for None.  False: too many requests are open."""
        if command is not None and len(command) > COMMAND_BYTES_MAX:
            raise TooBigError(self.what, 26, f"the command has {len(command):,} bytes, and the "
                              f"limit is {COMMAND_BYTES_MAX:,}")
        limit = -1 if timeout is None or timeout * 1000 > _INT_MAX else math.ceil(timeout * 1000)
        number = next(self._numbers) % _INT_MAX + 1
        self._waiters[number] = waiter
        if command is None:
            code = _native.replica_quick.barrier(self._handle, limit, number)
        else:
            code = _native.replica_quick.submit(self._handle, command, len(command), limit, number)
        if code == CS_OK:
            return True
        self._waiters.pop(number, None)
        if code != CS_ERR_TRY_AGAIN:
            self._check(code)
        return False

    def dispatch(self) -> bool:
        """Run the callbacks that are due.  False: no more will come."""
        code = _native.replica_quick.dispatch(self._handle, _native.DISPATCH_ALL)
        if code == CS_ERR_FAILED_OPERATION and not self.closed:
            log.error("%s has stopped: %s", self.what, self._reason(), exc_info=self.failure)
        return code == CS_OK and not self.closed

    def status(self) -> ReplicaStatus:
        """Return the status at this moment."""
        native = _native.ReplicaStatus()
        self._check(_native.replica_quick.status_get(self._handle, native))
        return _status_from(native)

    def restart(self) -> None:
        """See replica_restart(3)."""
        self._check(_native.replica.restart(self._handle))

    def close(self) -> None:
        """Leave.  The call waits for a callback that runs in another thread."""
        self.closed = True
        if os.getpid() != self.process:
            return
        _native.replica.finalize(self._handle)
        for number in list(self._waiters):
            self._done(0, number, _UNKNOWN)

    def error(self, applied_nowhere: bool, reason: str | None = None) -> CorosyncError:
        """Return the exception for a request that did not succeed."""
        kind: type[CorosyncError]
        if applied_nowhere:
            kind, code = NotAppliedError, CS_ERR_TRY_AGAIN
        else:
            kind, code = OutcomeUnknownError, CS_ERR_TIMEOUT
        error = kind(self.what, code, f"{kind.reason}: {reason or self._reason()}")
        error.__cause__ = self.failure
        return error

    def stopped(self) -> ReplicaStoppedError:
        """Return the exception for the use of a replica that has stopped."""
        error = ReplicaStoppedError(self.what, CS_ERR_FAILED_OPERATION,
                                    f"{ReplicaStoppedError.reason}: {self._reason()}")
        error.__cause__ = self.failure
        return error

    def _reason(self) -> str:
        try:
            status = self.status()
        except BadHandleError:
            return "the replica was closed"
        if self.failure is not None:
            return f"a callback raised {self.failure!r}"
        if status.state == ReplicaState.READY:
            return "the time ran out"
        return status.reason[:1].lower() + status.reason[1:].removesuffix(".")

    def _check(self, code: int) -> None:
        if code == CS_ERR_FAILED_OPERATION:
            raise self.stopped()
        check(code, self.what)

    # The C library cannot pass exceptions on, so the callbacks catch all of them.

    def _apply(self, _context: int, data: int, length: int, request: int | None) -> int:
        with self.lock:
            try:
                result = self._program.apply(ctypes.string_at(data, length))
                self._result = result if request else None
                return 0
            except BaseException as failure:
                self.failure = failure
                return -1

    def _restore(self, _context: int, data: int, length: int) -> int:
        with self.lock:
            try:
                # string_at() cannot copy 2 GiB.
                self._program.restore(
                    (ctypes.c_char * length).from_address(data).raw if length > 0 else b"")
                return 0
            except BaseException as failure:
                self.failure = failure
                return -1

    def _snapshot(self, _context: int, descriptor: int) -> int:
        try:
            with self.lock:
                if self._program.fork and (child := os.fork()) != 0:
                    return child
                state = to_bytes(self._program.snapshot())
            with open(descriptor, "wb", closefd=False) as file:
                file.write(state)
            return 0
        except BaseException as failure:
            self.snapshot_failure = failure
            log.exception("%s could not make a snapshot for another replica", self.what)
            return -1

    def _done(self, _context: int, request: int, outcome: int) -> None:
        result, self._result = self._result, None
        waiter = self._waiters.pop(request, None)
        if waiter is None or waiter.done():
            return
        if outcome == _APPLIED:
            waiter.set_result(result)
        else:
            waiter.set_exception(self.error(outcome == _NOT_APPLIED))

    def _changed(self, _context: int, pointer: Any) -> None:
        native = pointer.contents
        if (stranger := (native.stranger_node, native.stranger_pid)) != self._stranger:
            self._stranger = stranger
            log.warning("%s ignores messages of node %d process %d, which is no replica",
                        self.what, *stranger)
        try:
            if self._program.changed is not None:
                self._program.changed(_status_from(native))
        except Exception:
            log.exception("%s: the callback changed() has failed", self.what)

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The callbacks snapshot() and digest(), whose failures do not stop a replica.

Either may pin a view of the state, and return a function that a thread of the library calls.
The C library cannot pass exceptions on, so its callbacks catch all of them.
"""

from __future__ import annotations

import contextlib
import ctypes
import functools
import hashlib
import os
import re
import signal
import sys
import warnings
from collections.abc import Callable
from typing import TYPE_CHECKING, BinaryIO

from . import _native
from ._faults import deferred_refuse, exception_log
from ._program import Data, to_bytes
from .errors import CS_OK

if TYPE_CHECKING:
    from ._machine import Machine

_SWITCH_INTERVAL = 0.0002

_views: dict[int, Callable[[int], int]] = {}    # that are pinned, until they have been read
_program_intervals: list[float] = []


def _view_read(view: int, destination: int) -> int:
    """While a view computes, each system call in apply() waits for Python's switch interval.

    So the interval is short until the last view has been read.
    """
    if (interval := sys.getswitchinterval()) > 2 * _SWITCH_INTERVAL:
        _program_intervals.append(interval)
        sys.setswitchinterval(_SWITCH_INTERVAL)
    try:
        return _views[view](destination)
    finally:
        del _views[view]
        with contextlib.suppress(IndexError):
            while not _views:
                sys.setswitchinterval(_program_intervals.pop())


_WRITE, _COMPUTE = _native.ReplicaSnapshot(_view_read), _native.ReplicaDigest(_view_read)


def _result_bytes(name: str, result: Data) -> bytes:
    deferred_refuse(name, result)
    return to_bytes(result, f"the result of {name}()")


def _fork() -> int:
    """Python warns of threads after the fork, so a warning that raises would lose the child."""
    warnings.filterwarnings("ignore", ".*multi-threaded", DeprecationWarning, re.escape(__name__))
    if (child := os.fork()) != 0:
        return child
    # A signal to the whole service must not run the program's handlers in the child.
    for number in signal.valid_signals():
        if callable(signal.getsignal(number)):
            signal.signal(number, signal.SIG_IGN)
    return 0


def _file_write(write: Callable[[BinaryIO], object], descriptor: int) -> None:
    with open(descriptor, "wb", closefd=False) as file:
        result = write(file)
    deferred_refuse("snapshot", result)
    if isinstance(result, (bytes, bytearray, memoryview, str)):
        raise TypeError("the function from snapshot() must write the state, and not return it")


class Snapshots:
    """Makes the snapshots and digests of one replica."""

    def __init__(self, machine: Machine, handle: ctypes.c_uint64) -> None:
        self._machine, self._handle = machine, handle
        self.failure: BaseException | None = None
        """That of the last snapshot."""

    def snapshot(self, _context: int, descriptor: int) -> int:
        """The callback of the library."""
        machine = self._machine
        try:
            with machine.lock:
                if machine.program.fork and (child := _fork()) != 0:
                    return child
                result = machine.program.snapshot()
            if not callable(result):
                state = _result_bytes("snapshot", result)
                return self._write(lambda file: file.write(state), descriptor)
            if machine.program.fork:
                raise TypeError("with fork=True, snapshot() must return bytes, because a child "
                                "would pin a later state")
            return self._pin(_native.replica_quick.snapshot_async, _WRITE,
                             functools.partial(self._write, result), descriptor)
        except BaseException as failure:
            return self._snapshot_end(failure)

    def digest(self, _context: int, room: int) -> int:
        """The callback of the library."""
        machine = self._machine
        if machine.program.digest is None:
            return -1
        try:
            with machine.lock:
                result = machine.program.digest()
            if not callable(result):
                value = result
                return self._compute(lambda: value, room)
            return self._pin(_native.replica_quick.digest_async, _COMPUTE,
                             functools.partial(self._compute, result), room)
        except BaseException as failure:
            return self._digest_fail(failure)

    def _pin(self, hand_over: Callable[..., int], callback: object, read: Callable[[int], int],
             destination: int) -> int:
        """Have a thread of the library call `read`, or else call it here to release the view."""
        signals = self._machine.program.signals
        _views[id(read)] = lambda where: signals.call_long(lambda: read(where))
        if hand_over(self._handle, callback, id(read)) == CS_OK:
            return 0
        return _view_read(id(read), destination)

    def _write(self, write: Callable[[BinaryIO], object], descriptor: int) -> int:
        try:
            _file_write(write, descriptor)
        except BaseException as failure:
            return self._snapshot_end(failure)
        return self._snapshot_end(None)

    def _compute(self, compute: Callable[[], Data], room: int) -> int:
        try:
            digest = hashlib.sha256(_result_bytes("digest", compute())).digest()
        except BaseException as failure:
            return self._digest_fail(failure)
        ctypes.memmove(room, digest, len(digest))
        self._machine.faults.note("digest", None)
        return len(digest)

    def _snapshot_end(self, failure: BaseException | None) -> int:
        machine = self._machine
        if failure is not None:
            machine.exit_note(failure)
            exception_log("%s could not make a snapshot", machine.what, failure)
        self.failure = failure
        if machine.owner.is_parent():
            machine.faults.report(failure)
        else:
            machine.faults.note("snapshot", failure)
        return 0 if failure is None else -1

    def _digest_fail(self, failure: BaseException) -> int:
        machine = self._machine
        machine.exit_note(failure)
        if "digest" not in machine.faults:
            exception_log("%s could not make a digest, so it is not compared", machine.what,
                          failure)
        machine.faults.note("digest", failure)
        return -1

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The callbacks snapshot() and digest(), whose failures do not stop a replica.

The C library cannot pass exceptions on, so its callbacks catch all of them.
"""

from __future__ import annotations

import ctypes
import hashlib
import os
import re
import signal
import warnings
from typing import TYPE_CHECKING

from ._faults import deferred_refuse, exception_log
from ._program import Data, to_bytes

if TYPE_CHECKING:
    from ._machine import Machine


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


class Snapshots:
    """Makes the snapshots and digests of one replica."""

    def __init__(self, machine: Machine) -> None:
        self._machine = machine
        self.failure: BaseException | None = None
        """That of the last snapshot."""

    def snapshot(self, _context: int, descriptor: int) -> int:
        """The callback of the library."""
        machine = self._machine
        try:
            with machine.lock:
                if machine.program.fork and (child := _fork()) != 0:
                    return child
                state = _result_bytes("snapshot", machine.program.snapshot())
            with open(descriptor, "wb", closefd=False) as file:
                file.write(state)
        except BaseException as failure:
            return self._snapshot_end(failure)
        return self._snapshot_end(None)

    def digest(self, _context: int, room: int) -> int:
        """The callback of the library."""
        machine = self._machine
        if machine.program.digest is None:
            return -1
        try:
            with machine.lock:
                value = _result_bytes("digest", machine.program.digest())
            return self._digest_store(value, room)
        except BaseException as failure:
            return self._digest_fail(failure)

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

    def _digest_store(self, value: bytes, room: int) -> int:
        digest = hashlib.sha256(value).digest()
        ctypes.memmove(room, digest, len(digest))
        self._machine.faults.note("digest", None)
        return len(digest)

    def _digest_fail(self, failure: BaseException) -> int:
        machine = self._machine
        machine.exit_note(failure)
        if "digest" not in machine.faults:
            exception_log("%s could not make a digest, so it is not compared", machine.what,
                          failure)
        machine.faults.note("digest", failure)
        return -1

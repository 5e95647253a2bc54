# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What a program gives to its replica: callbacks, options and commands."""

from __future__ import annotations

import os
from collections.abc import Callable
from typing import BinaryIO, NamedTuple

from ._faults import callback_check
from ._status import ReplicaStatus
from ._worker import ProgramSignals

Data = bytes | bytearray | memoryview
Directory = str | bytes | os.PathLike[str] | os.PathLike[bytes]
Snapshot = Callable[[], Data | Callable[[BinaryIO], object]]
Digest = Callable[[], Data | Callable[[], Data]]


def to_bytes(data: Data, what: str = "a command") -> bytes:
    """Return the bytes of a buffer.  `bytes()` alone would also accept a number."""
    try:
        return data if isinstance(data, bytes) else bytes(memoryview(data))
    except TypeError:
        advice = "; call its encode()" if hasattr(data, "encode") else ""
        raise TypeError(f"{what} must be bytes, not {type(data).__name__}{advice}") from None


class Program(NamedTuple):
    """The callbacks and the options of the program."""

    apply: Callable[[bytes], object]
    snapshot: Snapshot
    restore: Callable[[bytes], object]
    changed: Callable[[ReplicaStatus], object] | None
    replicas: int | None
    lease: float
    fork: bool
    restart: bool
    directory: Directory | None
    version: int
    digest: Digest | None
    wait_if_lost: bool
    signals: ProgramSignals

    def checked(self) -> Program:
        """Return the program, or raise `TypeError` for a callback that could never run."""
        for name in ("apply", "snapshot", "restore"):
            if not callable(callback := getattr(self, name)):
                raise TypeError(f"{name} must be a function, not {type(callback).__name__}")
        for name in ("apply", "snapshot", "restore", "changed", "digest"):
            callback_check(name, getattr(self, name))
        return self

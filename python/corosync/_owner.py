# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The rule for all calls that wait: the caller must not wait for something that cannot run.

A forked child has none of its parent's threads.  A callback and a block of `reading()` hold up the
next callback.  A signal handler has the context of the code that it has interrupted.
"""

from __future__ import annotations

import os
import threading
from typing import TYPE_CHECKING, Any

from .errors import BadHandleError, BadOperationError, CorosyncError, OutcomeUnknownError

if TYPE_CHECKING:
    from asyncio import AbstractEventLoop


class StrandedError(BadOperationError, OutcomeUnknownError):
    """The command was submitted, but the thread or loop that would learn its outcome cannot run."""


class Owner:
    """The process, the threads and the event loop on which the calls of an object depend."""

    def __init__(self, what: str, loop: AbstractEventLoop | None = None) -> None:
        self.what = what
        self.loop = loop
        self.dispatcher: int | None = None      # the thread of the callbacks, until it ends
        self.leaver: int | None = None          # the thread of the callbacks during close()
        self.claims: dict[int, list[Any]] = {}
        """For each `reading()`: its thread, then the result of acquire(), then that of release().

        One C call changes the lock and extends the list, so a signal handler sees both or neither.
        """
        self.process = self._lock_process = os.getpid()

    def is_parent(self) -> bool:
        """Return whether the caller has inherited the object through a fork()."""
        return os.getpid() != self.process

    def is_calling_back(self) -> bool:
        """Return whether the caller is a callback."""
        return threading.get_ident() in (self.dispatcher, self.leaver)

    def claim(self, thread: int | None = None) -> list[Any] | None:
        """Return the claim with which this thread, or any for None, is inside `reading()`."""
        for claim in self.claims.copy().values():
            if claim[1:] == [True] and thread in (None, claim[0]):
                return claim
        return None

    def obstacle(self,
                 refusal: type[BadOperationError] = BadOperationError) -> CorosyncError | None:
        """Return why the caller cannot wait, or None."""
        if self.is_parent():
            return BadHandleError(self.what, 9, "it belongs to the parent process; open it after "
                                  "fork()")
        if self.is_calling_back() or self.claims and self.claim(threading.get_ident()):
            return refusal(self.what, 20, "a callback, a block of reading(), or a signal handler "
                           "that interrupts one, cannot wait for a command or a state; use "
                           "begin(), and wait for its future elsewhere")
        return None

    def check(self) -> None:
        """Raise if the caller cannot wait."""
        if (error := self.obstacle()) is not None:
            raise error

    def lock_check(self, lock: Any) -> None:
        """Raise if the object's lock was held at a fork(), because no thread will release it."""
        if os.getpid() != self._lock_process:
            if not lock.acquire(blocking=False):
                self.check()
            self._lock_process = os.getpid()
            lock.release()

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A future that is completed without any lock that the program can hold.

A signal handler can interrupt a method of `Future` while that has its lock.  If the handler waits
for the replica, whose thread needs the lock, both hang.  If it raises, the lock can stay held.

`wait()` and `as_completed()` of `concurrent.futures` have no public interface to a future.  They
need its `_condition`, `_state` and `_waiters`, and pass a waiter with `event`, `add_result()` and
`add_exception()`.  test_unusual.py fails if a version of Python changes that.
"""

from __future__ import annotations

import logging
import queue
import sys
import threading
from collections.abc import Callable, Iterable
from concurrent.futures import Future, InvalidStateError
from typing import Any

from ._faults import deferred_refuse
from ._owner import Owner, StrandedError
from ._source import ANSWER_TIME, deadline_from, time_left
from ._worker import Latch, Result
from .errors import CS_ERR_TIMEOUT, OutcomeUnknownError


class CommandFuture(Future[Result]):
    """The outcome of a command.  It cannot be cancelled, as a command cannot be taken back.

    A wait that times out raises `OutcomeUnknownError`, because the command may still be applied.
    """

    def __init__(self, owner: Owner) -> None:
        # The constructor of Future would only make what this class replaces.
        self._owner = owner
        self._finished = Latch()
        self._result: Any = None
        self._exception: BaseException | None = None
        # Whoever pops an entry of these two serves it, so that happens once.
        self._callbacks: dict[object, Callable[[Future[Result]], object] | None] = {}
        self._mailboxes: dict[object, _Mailbox] = {}
        self._views: dict[int, list[bool]] = {}     # for each thread: done() at each acquire()

    def done(self) -> bool:
        return self._finished.is_set

    def running(self) -> bool:
        return not self.done()

    def cancel(self) -> bool:
        return False

    def cancelled(self) -> bool:
        return False

    def exception(self, timeout: float | None = None) -> BaseException | None:
        deadline = deadline_from(timeout)
        # The wait comes first, because the command may have been applied just before reading().
        while not self._finished.wait(time_left(deadline, ANSWER_TIME)):
            if time_left(deadline) == 0:
                raise OutcomeUnknownError(self._owner.what, CS_ERR_TIMEOUT,
                                          f"{OutcomeUnknownError.reason}: it is still open")
            if (error := self._owner.obstacle(refusal=StrandedError)) is not None:
                raise error
        return self._exception

    def result(self, timeout: float | None = None) -> Result:
        if (failure := self.exception(timeout)) is not None:
            try:
                raise failure
            finally:
                del self, failure       # The traceback would make a reference cycle.
        result: Result = self._result
        return result

    def add_done_callback(self, fn: Callable[[Future[Result]], object]) -> None:
        key = object()
        was_done = self.done()
        if not was_done:
            self._callbacks[key] = fn
        if self.done():
            self._call(fn if was_done else self._callbacks.pop(key, None))

    def set_result(self, result: Result) -> None:
        self._finish(result, None)

    def set_exception(self, exception: BaseException | None) -> None:
        self._finish(None, exception)

    def _finish(self, result: object, exception: BaseException | None) -> None:
        if self.done():
            raise InvalidStateError(repr(self))
        self._result, self._exception = result, exception
        self._finished.set()
        for key in self._mailboxes.copy():
            self._post(key)
        first: BaseException | None = None
        for key in self._callbacks.copy():
            try:
                self._call(self._callbacks.pop(key, None))
            except BaseException as failure:    # The program may wait for the other callbacks.
                first = first or failure
        if first is not None:
            raise first

    def _post(self, waiter: object) -> None:
        if (mailbox := self._mailboxes.pop(waiter, None)) is not None:
            mailbox.finished.put(self)

    def _call(self, callback: Callable[[Future[Result]], object] | None) -> None:
        try:
            if callback is not None:
                deferred_refuse("callback", callback(self))
        except Exception:
            logging.getLogger("concurrent.futures").exception(
                "exception calling callback for %r", self)

    def _state_get(self) -> str:
        views = self._views.get(threading.get_ident())
        return "FINISHED" if (views[-1] if views else self._finished.is_set) else "RUNNING"

    _state: Any = property(_state_get)
    _condition: Any = property(lambda self: _Adapter(self))
    _waiters: Any = _condition


class _Adapter:
    """Acts as the lock of a future, and as its list of waiters.

    `acquire()` excludes nobody.  It freezes the state that this thread sees until `release()`.
    """

    __slots__ = ("_future",)

    def __init__(self, future: CommandFuture[Any]) -> None:
        self._future = future

    def acquire(self) -> None:
        future = self._future
        future._views.setdefault(threading.get_ident(), []).append(future._finished.is_set)

    def release(self, *_cause: object) -> None:
        self._future._views[threading.get_ident()].pop()

    __enter__, __exit__ = acquire, release

    def append(self, waiter: Any) -> None:
        if self._future._state == "FINISHED":
            return
        if not isinstance(waiter.event, _Mailbox):
            waiter.event = _Mailbox()
        waiter.event.pending[self._future] = waiter
        self._future._mailboxes[waiter] = waiter.event
        if self._future.done():
            self._future._post(waiter)

    def remove(self, waiter: Any) -> None:
        self._future._mailboxes.pop(waiter, None)


class _Mailbox:
    """Replaces the event of a waiter.  The waiter has locks too, so its own thread informs it."""

    def __init__(self) -> None:
        self.pending: dict[CommandFuture[Any], Any] = {}
        self.finished: queue.SimpleQueue[CommandFuture[Any] | None] = queue.SimpleQueue()
        self._is_set = False

    def set(self) -> None:
        self._is_set = True
        self.finished.put(None)

    def clear(self) -> None:
        self._is_set = False

    def wait(self, timeout: float | None = None) -> bool:
        deadline = deadline_from(timeout)
        while not self._is_set or not self.finished.empty():
            try:
                future = self.finished.get(timeout=time_left(deadline, ANSWER_TIME))
            except queue.Empty:
                if time_left(deadline) == 0:
                    break
                if timeout is None:     # Otherwise the program expects unfinished futures.
                    # The waiter does not know the futures, so read the caller's public parameter.
                    self._progress_check(sys._getframe(1).f_locals.get("fs", ()))
                continue
            if future is not None:
                waiter = self.pending.pop(future)
                (waiter.add_result if future._exception is None else waiter.add_exception)(future)
        return self._is_set

    def _progress_check(self, futures: Iterable[Future[Any]]) -> None:
        """Raise if none of the futures can end the wait."""
        error = None
        for future in futures:
            if not isinstance(future, CommandFuture):
                # A cancelled future counts only when its executor has noticed that.
                if not future.done() or getattr(future, "_state") == "CANCELLED":
                    return
            elif future in self.pending and (error := future._owner.obstacle()) is None:
                return
        if error is not None and self.finished.empty():
            raise error

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Time limits for calls of the C libraries.

Such a call waits as long as the daemon is frozen, and nothing can interrupt it.  So a thread makes
the call, and the program waits for that thread.
"""

from __future__ import annotations

import _signal      # type: ignore[import]  # The wrappers of `signal` are too slow for a dispatch.
import ctypes
import os
import queue
import signal
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, Generic, TypeVar

from . import _gevent

Result = TypeVar("Result")

_SIGNALS = signal.valid_signals() - {signal.SIGSEGV, signal.SIGBUS, signal.SIGABRT}
_libc = ctypes.PyDLL(None)
_SignalSet = ctypes.c_uint64 * 16
_BLOCKED = _SignalSet()
for _number in _SIGNALS:
    _libc.sigaddset(_BLOCKED, _number)


def lock_timeout(timeout: float | None) -> float:
    """Return the timeout in the form that locks accept."""
    return -1 if timeout is None else min(max(0, timeout), threading.TIMEOUT_MAX)


def thread_start(function: Callable[[], object]) -> threading.Thread:
    """Start a thread that neither takes the program's signals nor delays its exit."""
    if _gevent.has_patched_threads():
        thread = threading.Thread(target=_gevent.run, args=[function], name="corosync", daemon=True)
        thread.start()
        return thread
    thread = threading.Thread(target=function, name="corosync", daemon=True)
    before = signal.pthread_sigmask(signal.SIG_BLOCK, _SIGNALS)
    try:
        thread.start()
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, before)
    return thread


def with_callbacks(dispatch: Callable[[], Result], escaped: Callable[[BaseException], object],
                   process: int) -> Result:
    """Call a function of a C library that calls Python.

    A signal handler can raise an exception before a callback has reached its `try`.  ctypes would
    only print it, so `escaped` gets it.  Handlers run only in the main thread.
    `process` is the caller's id, and saves a system call for each event.
    """
    def unraisable(event: Any) -> None:
        if "ctypes callback" in (event.err_msg or "") and os.getpid() == process:
            escaped(event.exc_value)
        else:
            before(event)

    if threading.current_thread() is not threading.main_thread():
        return dispatch()
    before = sys.unraisablehook
    try:
        sys.unraisablehook = unraisable
        return dispatch()
    finally:
        sys.unraisablehook = before


def without_signals(function: Callable[[], Result]) -> Result:
    """Call the function while the signals of this thread wait."""
    before = _SignalSet()
    _libc.pthread_sigmask(signal.SIG_BLOCK, None, before)
    try:
        _libc.pthread_sigmask(signal.SIG_BLOCK, _BLOCKED, None)
        return function()
    finally:
        _libc.pthread_sigmask(signal.SIG_SETMASK, before, None)


@contextmanager
def stop_deferred() -> Iterator[None]:
    """Run the program's handlers of SIGINT and SIGTERM after the block, or at a second signal.

    A child that is forked in the block may never leave it, so nothing is deferred there.
    """
    process, is_inside = os.getpid(), True
    is_main = threading.current_thread() is threading.main_thread()
    is_greenlet = (not is_main and _gevent.has_patched_threads()
                   and threading.get_native_id() == process)
    handlers = {number: handler for number in (signal.SIGINT, signal.SIGTERM)
                if (is_main or is_greenlet) and callable(handler := _signal.getsignal(number))}
    waiting: list[Any] = []

    def defer(number: Any, frame: Any) -> None:
        if is_inside and not waiting and os.getpid() == process:
            waiting.append(number)
        else:
            handlers[number](number, frame)

    try:
        for number in handlers:
            _signal.signal(number, defer)
        yield
    finally:
        is_inside = False       # A callback may have saved `defer`, and install it again later.
        for number, handler in handlers.items():
            if _signal.getsignal(number) is defer:
                _signal.signal(number, handler)
        for number in waiting:
            if is_greenlet:
                _gevent.call_in_hub(handlers[number], number, None)
            else:
                handlers[number](number, None)


class ProgramSignals:
    """The signal mask of the creating thread.  Callbacks need it, because children inherit it."""

    def __init__(self) -> None:
        self._mask = _SignalSet()
        self._has_greenlets = _gevent.has_patched_threads()
        _libc.pthread_sigmask(signal.SIG_BLOCK, None, self._mask)

    def call(self, function: Callable[[], Result]) -> Result:
        """Call the function with that mask.  The module `signal` is too slow for each dispatch.

        A pending signal stays blocked, because the program wants to take it itself.
        """
        if self._has_greenlets:
            with stop_deferred():
                return function()
        mask, before = _SignalSet(), _SignalSet()
        _libc.sigpending(mask)
        _libc.sigorset(mask, mask, self._mask)
        _libc.pthread_sigmask(signal.SIG_SETMASK, mask, before)
        try:
            return function()
        finally:
            _libc.pthread_sigmask(signal.SIG_SETMASK, before, None)

    def call_long(self, function: Callable[[], Result]) -> Result:
        """Do the same for a function that runs for too long to defer a signal."""
        return function() if self._has_greenlets else self.call(function)


class Latch:
    """An event that is set once.  Unlike with `Event`, no waiter can hold up `set()`."""

    def __init__(self) -> None:
        self.is_set = False
        self._sleepers: list[threading.Lock] = []

    def set(self) -> None:
        """End all waits."""
        self.is_set = True
        for sleeper in self._sleepers.copy():
            sleeper.release()

    def wait(self, timeout: float | None) -> bool:
        """Wait for `set()`.  False: the time has run out."""
        if self.is_set:
            return True
        sleeper = threading.Lock()
        sleeper.acquire()
        self._sleepers.append(sleeper)
        try:
            return self.is_set or sleeper.acquire(timeout=lock_timeout(timeout)) or self.is_set
        finally:
            self._sleepers.remove(sleeper)


class Job(Generic[Result]):
    """A function that another thread calls.  Unlike a `Future`, a signal handler may use it."""

    _result: Result

    def __init__(self, function: Callable[[], Result]) -> None:
        self._function = [function]     # run() and cancel() compete for it with one pop().
        self._failure: BaseException | None = None
        self._finished = Latch()

    @property
    def done(self) -> bool:
        """The function has ended."""
        return self._finished.is_set

    def run(self) -> None:
        """Call the function, unless the job was cancelled."""
        try:
            self._result = self._function.pop()()
        except BaseException as failure:
            self._failure = failure
        self._finished.set()

    def cancel(self) -> bool:
        """Prevent the call.  Return False if it has begun."""
        try:
            self._function.pop()
        except IndexError:
            return False
        return True

    def wait(self, timeout: float | None) -> bool:
        """Wait until the function has returned.  Return False if it has not."""
        return self._finished.wait(timeout)

    def result(self) -> Result:
        """Return the value of a function that has ended, or raise its exception."""
        if self._failure is not None:
            raise self._failure
        return self._result


class Worker:
    """A thread that runs the jobs of one connection in their order."""

    def __init__(self) -> None:
        self._jobs: queue.SimpleQueue[Job[Any] | None] = queue.SimpleQueue()
        self._thread: threading.Thread | None = None
        try:
            if not sys.is_finalizing():
                self._thread = thread_start(self._run)
        except RuntimeError:
            pass        # Python starts no threads while it exits.

    def post(self, function: Callable[[], Result]) -> Job[Result]:
        """Have the function called after those that were posted before."""
        job = Job(function)
        if self._thread in (None, threading.current_thread()) or sys.is_finalizing():
            job.run()
        else:
            self._jobs.put(job)
        return job

    def stop(self) -> None:
        """End the thread after the jobs that were posted."""
        self._jobs.put(None)

    def _run(self) -> None:
        while (job := self._jobs.get()) is not None:
            job.run()
            del job

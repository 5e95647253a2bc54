# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What groups, the database and quorum have in common: a connection that events come from.

An event is taken from the daemon only when the program wants one.  A slow program therefore slows
down its senders, as a C program does, and its memory does not grow.  Waiting happens in Python, so
Ctrl-C works, and another thread can close the connection.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import select
import threading
import time
from collections import deque
from collections.abc import Callable
from typing import Any, Generic, Self, TypeVar

from . import _native
from ._descriptors import epoll_open, pipe_open
from ._owner import Owner
from ._worker import Job, Result, Worker, lock_timeout, with_callbacks, without_signals
from .errors import CS_ERR_LIBRARY, CS_ERR_TIMEOUT, CS_ERR_TRY_AGAIN, CS_OK
from .errors import BadHandleError, NoDaemonError, NotSupportedError, TimedOutError, TryAgainError
from .errors import BadOperationError, check, error_from

Event = TypeVar("Event")

CONNECT_TIMEOUT = 30.0
CLOSE_TIMEOUT = 1.0

# The daemon gets this time for an answer even if the timeout is shorter, so 0 means one attempt.
ANSWER_TIME = 0.25

FIRST_PAUSE = 0.0005
LONGEST_PAUSE = 0.05


def deadline_from(timeout: float | None) -> float | None:
    """Return the time of the monotonic clock at which the timeout ends."""
    return None if timeout is None else time.monotonic() + timeout


def time_left(deadline: float | None, at_most: float | None = None) -> float | None:
    """Return the seconds until the deadline, at least 0."""
    if deadline is None:
        return at_most
    left = max(0.0, deadline - time.monotonic())
    return left if at_most is None else min(left, at_most)


def answer_time(timeout: float | None) -> float | None:
    """Return how long a call with this timeout waits for the daemon."""
    return None if timeout is None else max(timeout, ANSWER_TIME)


class Connection:
    """A connection to the local daemon.  Use it in a `with` statement, or call `close()`.

    The `timeout` of the constructor limits connecting, and each later question to the daemon.
    """

    _closed = True

    def __init__(self, library: _native.Library, what: str, connect: Callable[..., int],
                 timeout: float | None) -> None:
        self._library = library
        self._what = what
        self._timeout = timeout
        self._open_deadline = deadline_from(timeout)
        self._handle = _native.Handle()
        self._owner = Owner(what)
        self._lock = threading.RLock()     # A signal handler may close what its thread uses.
        self._worker = Worker()
        self._closed = False
        self._open_step(lambda: connect(ctypes.byref(self._handle)))

    def _open_step(self, call: Callable[[], int]) -> None:
        """Make a call of the constructor, and repeat it while it returns CS_ERR_TRY_AGAIN."""
        deadline = self._open_deadline
        pause = FIRST_PAUSE
        try:
            while ((code := self._call(call, time_left(deadline))) == CS_ERR_TRY_AGAIN
                   and time_left(deadline) != 0):
                time.sleep(time_left(deadline, pause) or 0)
                pause = min(2 * pause, LONGEST_PAUSE)
            self._check(code)
        except TimedOutError:
            self._close_begin()
            raise TryAgainError(self._what, CS_ERR_TRY_AGAIN, TimedOutError.reason) from None
        except BaseException:
            self.close()        # Ctrl-C may end the program before the worker has left the group.
            raise

    def _post(self, function: Callable[[], Result]) -> Job[Result]:
        """Have the worker call the function."""
        self._owner.check()
        if self._closed:
            raise BadHandleError(self._what, 9)
        job = self._worker.post(function)
        if self._closed and job.cancel():       # The worker may have ended meanwhile.
            raise BadHandleError(self._what, 9)
        return job

    def _call(self, function: Callable[[], Result], timeout: float | None) -> Result:
        """Call a function that waits for the daemon.  Without a timeout no thread is needed."""
        if timeout is None and not self._closed:
            return function()
        job = self._post(function)
        try:
            done = job.wait(answer_time(timeout))
        finally:
            cancelled = not job.done and job.cancel()
        if cancelled:
            raise TryAgainError(self._what, CS_ERR_TRY_AGAIN,
                                "the daemon has not answered an earlier call yet")
        if not done:
            raise TimedOutError(self._what, CS_ERR_TIMEOUT)
        return job.result()

    def _ask(self, function: Callable[..., int], *arguments: Any) -> int:
        """Call a function of the library with the handle, within the timeout."""
        handle = self._handle
        return self._call(lambda: function(handle, *arguments), self._timeout)

    def close(self, timeout: float | None = None) -> None:
        """Disconnect.  A closed object can be closed again.

        The call waits for the daemon for `timeout` seconds, by default for one at most.  Then it
        returns, and the rest happens when the daemon answers.
        """
        job = self._close_begin()
        if job is not None:
            job.wait(answer_time(self._close_timeout() if timeout is None else timeout))

    def _close_timeout(self) -> float | None:
        return CLOSE_TIMEOUT if self._timeout is None else min(self._timeout, CLOSE_TIMEOUT)

    def _close_begin(self) -> Job[None] | None:
        """Close without waiting for the daemon.  Return the job that disconnects."""
        if self._closed:
            return None
        self._closed = True
        self._interrupt()
        with contextlib.suppress(BadHandleError):
            self._owner.lock_check(self._lock)
            with self._lock:
                self._release()
        if self._owner.is_parent():
            return None     # A child process must not end the connection of its parent.
        job = self._worker.post(self._disconnect)
        self._worker.stop()
        return job

    def _disconnect(self) -> None:
        if self._handle.value != 0:
            self._library.finalize(self._handle)

    def _interrupt(self) -> None:
        """Make another thread that waits with the lock release it."""

    def _release(self) -> None:
        """Free what a subclass has allocated."""

    def _check(self, code: int, what: str | None = None) -> None:
        check(code, what or self._what)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *cause: object) -> None:
        self.close()

    def __del__(self) -> None:
        self.close()


class Inbox(Generic[Event]):
    """Events that callbacks of the C library have left, and what went wrong in a callback.

    Callbacks refer to this object and not to the connection, which is therefore closed as soon as
    the program drops it.
    """

    def __init__(self) -> None:
        self.events: deque[Event] = deque()
        self.failure: BaseException | None = None
        self._has_gap = False
        self._process = os.getpid()

    def _fail(self, failure: BaseException) -> None:
        self.failure = failure

    def fetch(self, library: _native.Library, handle: ctypes.c_uint64, what: str) -> None:
        """Let the library call one callback, if an event is there."""
        def dispatch() -> int:
            return int(library.dispatch(handle, _native.DISPATCH_ONE_NONBLOCKING))

        wanted = len(self.events) + 1
        while len(self.events) < wanted:
            if self._has_gap:
                raise NoDaemonError(what, CS_ERR_LIBRARY, "an event was lost because of an "
                                                          "exception")
            # A handler that raised in the callback would cost its event.
            code = without_signals(lambda: with_callbacks(dispatch, self._fail, self._process))
            if self.failure is not None:
                self._has_gap = len(self.events) < wanted   # Another thread took the signal.
                failure, self.failure = self.failure, None
                raise failure
            if code == CS_ERR_TRY_AGAIN:
                return
            if code == CS_ERR_LIBRARY:
                raise NoDaemonError(what, code, "the daemon has exited, or it has disconnected "
                                    "this program, which did not read its events")
            if code != CS_OK:
                raise error_from(code, what)


class Source(Connection, Generic[Event]):
    """A connection that events come from.  Iterate over it, or call `receive()`."""

    def __init__(self, library: _native.Library, what: str, connect: Callable[..., int],
                 inbox: Inbox[Event], timeout: float | None) -> None:
        if not hasattr(select, "epoll"):
            raise NotSupportedError(what, 19, f"{type(self).__name__} needs select.epoll, which "
                                    "the monkey patching of gevent removes; use it in a process "
                                    "without that")
        self._inbox = inbox
        self._ended = False
        self._is_taking = False
        self._pipe: tuple[int, ...] = ()
        self._has_kept = False
        self._ready = epoll_open()
        super().__init__(library, what, connect, timeout)
        self._pipe = pipe_open()
        self._descriptor = self._descriptor_get()
        self._ready.register(self._descriptor, select.EPOLLIN)

    def _descriptor_get(self) -> int:
        """Return the descriptor that is readable when `_fetch()` has something to do."""
        descriptor = ctypes.c_int()
        self._check(self._library.fd_get(self._handle, ctypes.byref(descriptor)))
        return descriptor.value

    def fileno(self) -> int:
        """Return a descriptor that is readable when `receive(0)` has an event.

        It is for `select` and its like only: do not read from it or close it.
        """
        if self._closed:
            raise BadHandleError(self._what)
        self._begin()
        return self._ready.fileno()

    def receive(self, timeout: float | None = None) -> Event:
        """Wait for the next event and return it.

        Raises `TryAgainError`, which is a `TimeoutError`, if there is none within `timeout`
        seconds, `NoDaemonError` when the daemon has ended, and `EOFError` after the last event.
        """
        deadline, event = deadline_from(timeout), None
        if not self._lock.acquire(False):
            self._owner.check()     # The holder does not exist in a forked child.
            if not self._lock.acquire(timeout=lock_timeout(timeout)):
                raise TryAgainError(self._what, CS_ERR_TRY_AGAIN, "no event came in time")
        try:
            if self._is_taking:
                raise BadOperationError(self._what, 20, "a signal handler cannot receive while the "
                                        "call that it has interrupted takes an event")
            while True:
                try:
                    self._is_taking = True
                    event = self._take()
                finally:
                    self._is_taking = False
                if event is not None:
                    return event
                left = time_left(deadline)
                if left == 0:
                    raise TryAgainError(self._what, CS_ERR_TRY_AGAIN, "no event came in time")
                # Python handles a signal that comes just before the call only after it.
                self._readable(1 if left is None else min(left, 1))
        finally:
            try:
                self._lock.release()
            except BaseException:       # A signal handler has raised after the release.
                self._inbox.events.extendleft([] if event is None else [event])
                raise

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> Event:
        try:
            return self.receive()
        except EOFError:
            raise StopIteration from None
        except BadHandleError:
            if self._closed:
                raise StopIteration from None
            raise

    def _readable(self, timeout: float) -> bool:
        """Wait for an event or for `close()`.  A signal handler cannot share a poll object."""
        poll = select.poll()
        poll.register(self._descriptor, select.POLLIN)
        poll.register(self._pipe[0], select.POLLIN)
        return bool(poll.poll(timeout * 1000))

    def _take(self) -> Event | None:
        """Return the next event, or None if there is none now.  The caller has the lock."""
        inbox = self._inbox
        if self._closed:
            raise BadHandleError(self._what)
        if not inbox.events:
            if self._ended:
                raise EOFError(f"{self._what}: there are no more events")
            self._begin()
            self._fetch()
            if not inbox.events:
                return None
        event = inbox.events[0]
        if len(inbox.events) == 1:
            self._kept_show(False)
        self._seen(event)
        del inbox.events[0]     # This comes last, because a handler can raise after each call.
        return event

    def _kept_show(self, kept: bool) -> None:
        """Make the descriptor readable while events of this process wait in the inbox."""
        if kept and not self._has_kept:
            self._ready.register(self._pipe[1], select.EPOLLOUT)    # There is always room.
        elif self._has_kept and not kept:
            self._ready.unregister(self._pipe[1])
        self._has_kept = kept

    def _fetch(self) -> None:
        """Put the next event into the inbox, if there is one."""
        self._inbox.fetch(self._library, self._handle, self._what)

    def _begin(self) -> None:
        """Ask the daemon for events, if that was not done.  It is done late, because a program
        that gets events must read them.  It does not wait for the answer."""

    def _seen(self, event: Event) -> None:
        """The program gets this event now."""

    def _interrupt(self) -> None:
        if self._pipe and not self._owner.is_parent():
            os.write(self._pipe[1], b"x")

    def _release(self) -> None:
        for descriptor in self._pipe:
            os.close(descriptor)
        self._ready.close()

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The work of the leader, which must end before another replica begins it.

The library hands over as soon as it is told to resign or close.  So both are held back while the
work runs, and the replica goes on leading and applying commands.  Any other successor waits for the
lease, so the work is stopped while a part of the lease is left.

Only `_step()` starts and stops the work and gives up the lead.  The other methods set a flag and
wake it, so they need no lock, and signal handlers may call them.
"""

from __future__ import annotations

import abc
import asyncio
import contextlib
import inspect
import math
import queue
import threading
import time
from collections.abc import Awaitable, Callable
from typing import Any

from . import _gevent
from ._executors import ExecutorCalls
from ._faults import callback_check, deferred_refuse, exception_log
from ._loops import Standstill
from ._machine import CALLBACK_TIME, Machine
from ._source import LONGEST_PAUSE, time_left
from ._worker import Latch, thread_start
from .errors import BadHandleError, BadOperationError, NotAppliedError, OutcomeUnknownError
from .errors import ReplicaStoppedError

# These are parts of the lease.  A healthy leader has about two thirds of it left, or more.
_START_PART = 1 / 2     # The work starts only if so much is left.
_STOP_PART = 1 / 3      # It is stopped when no more is left.
_LOOK_PART = 1 / 10     # between two looks at the lease

CUT_OFF = "the replica is no longer the leader, so its work must stop"


class LeaderWork(abc.ABC):
    """Decides when the work runs.  `leave(timeout)` closes the replica."""

    def __init__(self, machine: Machine, leave: Callable[[float], object]) -> None:
        if machine.owner.is_parent():
            machine.owner.check()
        if machine.closed:
            raise BadHandleError(machine.what, 9)
        if machine.watcher is not None:
            raise BadOperationError(machine.what, 20, "while_leading() was called before")
        self._machine, self._leave = machine, leave
        self._lease = machine.program.lease
        self.patience = self._lease * _LOOK_PART
        """How long a command of the work waits before it asks `is_cut_off()`."""
        self._term: int | None = None           # of the work that runs
        self._stop_time: float | None = None    # at which that was told to stop
        self._finished_term: int | None = None  # Its work has returned without being told to.
        self._retry_time = 0.0
        self._resigns = False
        self._close_deadline: float | None = None
        self._handover_deadline = math.inf      # A close needs the rest of its time.
        self._has_left = False
        machine.watcher = self._wake

    def resign(self) -> None:
        """Stop the work, and then give up the lead."""
        self._machine.status()      # It raises if the replica is closed.
        self._resigns = True
        self._wake()

    def close_begin(self, timeout: float) -> None:
        """Stop the work, and then close the replica."""
        if self._close_deadline is None:
            now = time.monotonic()
            self._handover_deadline = now + max(timeout, CALLBACK_TIME) / 2
            self._close_deadline = now + timeout
        self._wake()

    def abandon(self) -> None:
        """The replica cannot wait for the work, so the next leader must wait for the lease."""
        if self._term is not None:
            self._machine.faults.stop_with("The replica was closed during the work of the leader.")
            self._stop_once()

    def is_cut_off(self) -> bool:
        """Return whether the work is to end, and must not wait for a majority any longer."""
        return self._stop_time is not None and self._machine.lease_left()[1] <= self._margin()

    @abc.abstractmethod
    def _start(self, term: int) -> None:
        """Start the work, and have `_outcome_note()` and `_release()` called afterwards."""

    @abc.abstractmethod
    def _stop(self) -> None:
        """Tell the work to stop."""

    @abc.abstractmethod
    def _wake(self) -> None:
        """Have `_step()` called soon."""

    def _margin(self) -> float:
        return self._lease * _STOP_PART

    def _stop_once(self) -> float:
        if self._stop_time is None:
            self._stop_time = time.monotonic()
            self._stop()
        return self._stop_time

    def _step(self) -> float | None:
        """Return the seconds until the next step.  None: it follows a call of `_wake()`."""
        closes = self._close_deadline is not None or self._machine.closed
        term, left = self._machine.lease_left()
        if (running_term := self._term) is not None:
            may_run = term == running_term and left > self._margin()
            if may_run and not closes and not self._resigns and self._stop_time is None:
                return min(self.patience, left - self._margin())
            overdue_time = self._stop_once() + self._lease
            if rest := time_left(min(overdue_time, self._handover_deadline)):
                return rest
            if time.monotonic() < overdue_time:
                self.abandon()
        if closes:
            self._has_left = True
            self._leave(time_left(self._close_deadline) or 0)
            return None
        if self._resigns:
            self._resign_now()
        elif term is None:
            return None
        elif term != self._finished_term and time.monotonic() >= self._retry_time:
            self._term_use(term, left)
        return self.patience

    def _term_use(self, term: int, left: float) -> None:
        if self._term is not None:      # Earlier work hangs, so another replica must do it.
            self._machine.faults.note_hang("work")
            self._retry_time = time.monotonic() + self._lease
            self._resign_now()
        elif left > self._lease * _START_PART:
            self._machine.faults.note("work", None)
            self._term, self._stop_time = term, None
            self._start(term)

    def _resign_now(self) -> None:
        self._resigns = False
        with contextlib.suppress(BadHandleError):
            self._machine.resign()

    def _outcome_note(self, failure: BaseException | None) -> None:
        """The function `work` has returned or raised."""
        was_stopped = self._stop_time is not None
        is_refusal = isinstance(failure, (NotAppliedError, OutcomeUnknownError,
                                          ReplicaStoppedError))
        if failure is None and not was_stopped:
            self._finished_term = self._term
        elif failure is not None and not (is_refusal and self.is_cut_off()):
            exception_log("%s: the work of the leader has failed", self._machine.what, failure)
            self._machine.faults.note("work", failure)
            self._yield()
        self._wake()

    def _release(self) -> None:
        """Nothing of the work runs any longer."""
        self._term = None
        self._wake()

    def _yield(self) -> None:
        """Let another replica try.  The pause limits the handovers if the work fails everywhere."""
        self._retry_time = time.monotonic() + self._lease
        self._resigns = True


class ThreadWork(LeaderWork):
    """The work runs in a thread, and another thread watches the lease."""

    def __init__(self, machine: Machine, work: Callable[[int, threading.Event], object],
                 leave: Callable[[float], object]) -> None:
        _signature_check(work, "term", "stop")
        callback_check("work", work)
        self._work = work
        self._wakes: queue.SimpleQueue[None] = queue.SimpleQueue()
        self._stop_event, self._ended = threading.Event(), Latch()
        self._ended.set()
        self._thread: int | None = None
        super().__init__(machine, leave)

    def watch(self) -> None:
        """Begin to follow the lead."""
        thread_start(self._watch)

    def is_caller(self) -> bool:
        """Return whether the caller is the work."""
        return threading.get_ident() == self._thread

    def end_wait(self) -> None:
        """Wait for work that has outlasted the lease, until the close has used up its time."""
        self._ended.wait(time_left(self._close_deadline))

    def _wake(self) -> None:
        self._wakes.put(None)

    def _stop(self) -> None:
        self._stop_event.set()

    def _watch(self) -> None:
        pause: float | None = 0
        while not self._has_left:
            with contextlib.suppress(queue.Empty):
                self._wakes.get(timeout=pause)
            pause = self._machine.program.signals.call(self._step)

    def _start(self, term: int) -> None:
        self._stop_event, self._ended = threading.Event(), Latch()
        try:
            thread_start(lambda: self._run(term))
        except RuntimeError as failure:
            self._end(failure)

    def _run(self, term: int) -> None:
        self._thread = threading.get_ident()
        try:
            deferred_refuse("work", self._machine.program.signals.call_long(
                lambda: self._work(term, self._stop_event)))
        except Exception as failure:
            self._end(failure)
        except BaseException as failure:
            if _gevent.has_patched_threads() and isinstance(failure, _gevent.SIGNAL_EXCEPTIONS):
                self._yield()
                self._end(None)
                raise       # A signal handler may have raised it, and the main greenlet gets it.
            self._machine.stop("work", failure)
            self._end(failure)
        else:
            self._end(None)

    def _end(self, failure: BaseException | None) -> None:
        ended, self._thread = self._ended, None
        self._outcome_note(failure)
        self._release()
        ended.set()


class _WorkTask(asyncio.Task[None]):
    """`asyncio.run()` cancels all tasks at its end, which must not interrupt a cleanup."""

    is_stopping = False

    def cancel(self, msg: object = None) -> bool:
        if self.is_stopping and not self.get_loop().is_running():
            return not self.done()
        return super().cancel(msg)


class TaskWork(LeaderWork):
    """The work is a task of the running loop.

    Timers watch the lease.  A task could not, because `asyncio.run()` cancels all tasks at its end.
    """

    def __init__(self, machine: Machine, work: Callable[[int], Awaitable[object]],
                 leave: Callable[[float], object]) -> None:
        _signature_check(work, "term")
        self._work = work
        self._loop = asyncio.get_running_loop()
        self._task: _WorkTask | None = None
        self._sentinel: asyncio.Task[object] | None = None
        self._timer: asyncio.TimerHandle | None = None
        super().__init__(machine, leave)
        self._wake()

    def is_caller(self) -> bool:
        """Return whether the caller is the work."""
        return asyncio.current_task() is self._task

    def request_guard(self, future: asyncio.Future[Any], is_barrier: bool) -> None:
        """End a request of the cleanup if it is cut off.  Cancellation ends the earlier ones."""
        def look() -> None:
            if not future.done() and self.is_cut_off():
                future.set_exception(self._machine.error(is_barrier, CUT_OFF))
            self.request_guard(future, is_barrier)

        if self._stop_time is not None and not future.done():
            self._loop.call_later(self.patience, look)

    async def leave_wait(self) -> None:
        """After `close_begin()`, wait until the replica may leave."""
        standstill = Standstill()
        while not self._has_left and not self._loop.is_closed():
            await standstill.sleep(self._machine.owner, LONGEST_PAUSE)

    async def end_wait(self) -> None:
        """Wait for work that has outlasted the lease, until the close has used up its time."""
        while (self._term is not None and self._loop.is_running() and not self.is_caller()
               and time_left(self._close_deadline)):
            await asyncio.sleep(LONGEST_PAUSE)

    def _wake(self) -> None:
        with contextlib.suppress(RuntimeError):     # A closed loop accepts no callbacks.
            self._loop.call_soon_threadsafe(self._watch)

    def _watch(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
        if not self._has_left and (pause := self._step()) is not None:
            self._timer = self._loop.call_later(pause, self._watch)

    def _start(self, term: int) -> None:
        async def run() -> None:
            calls.follow()
            await self._work(term)

        calls = ExecutorCalls()
        self._task = _WorkTask(run(), name=f"work of {self._machine.what}")
        self._task.add_done_callback(self._task_end)
        self._task.add_done_callback(lambda _: calls.close(self._release))
        self._sentinel = self._loop.create_task(asyncio.wait([self._task]))

    def _stop(self) -> None:
        assert self._task is not None and self._sentinel is not None
        # If all tasks were cancelled, the cleanup has begun, and must not be interrupted.  The task
        # itself cannot tell, because timeouts and task groups in the work cancel it too.
        if self._sentinel.cancelling() == 0:
            self._task.cancel()
        self._task.is_stopping = True
        self._loop.call_later(self._lease, self._stop_again, self._task)

    def _stop_again(self, task: asyncio.Task[None]) -> None:
        """The work may have swallowed the cancellation, and would then never end."""
        if task.cancel():
            self._loop.call_later(self._lease, self._stop_again, task)

    def _task_end(self, task: asyncio.Task[None]) -> None:
        assert self._sentinel is not None
        try:
            failure = task.exception()
        except asyncio.CancelledError as cancellation:
            failure = cancellation
        is_cancelled = isinstance(failure, asyncio.CancelledError)
        exits = isinstance(failure, (KeyboardInterrupt, SystemExit))    # The loop has raised it.
        if is_cancelled and self._stop_time is not None:
            failure = None
        elif exits or (is_cancelled and self._sentinel.cancelling() > 0):
            failure, self._stop_time = None, time.monotonic()
            self._yield()
        self._outcome_note(failure)


def _signature_check(work: Callable[..., object], *parameters: str) -> None:
    """Raise now, because the first call may come days later."""
    try:
        inspect.signature(work).bind(*parameters)
    except TypeError:
        raise TypeError(f"work must be a function of ({', '.join(parameters)})") from None
    except ValueError:
        pass        # Some built-in functions have no signature.

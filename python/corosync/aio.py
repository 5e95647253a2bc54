# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Replicas, groups, changes of the database, and quorum for asyncio.

No call blocks the event loop, and `asyncio.wait_for()` limits each, also when the daemon is frozen.
"""

from __future__ import annotations

import asyncio
import functools
import threading
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from typing import Any, Generic, Self, TypeVar

from . import database, group, quorum
from ._leader import TaskWork
from ._loops import Standstill, Turns, call_in, settle
from ._machine import CLOSE_TIME, WATCH_PAUSE, Machine
from ._owner import Owner, StrandedError
from ._program import Data, Digest, Directory, Program, Snapshot, to_bytes
from ._source import ANSWER_TIME, FIRST_PAUSE, LONGEST_PAUSE, Source, deadline_from, time_left
from ._status import ReplicaClosed, ReplicaStatus
from ._worker import ProgramSignals, Result, stop_deferred, thread_start, with_callbacks
from .errors import CS_ERR_TRY_AGAIN, BadHandleError, BadOperationError, CorosyncError
from .errors import NotAppliedError

Event = TypeVar("Event")

# After so many calls that did not wait, other tasks get a turn.
_CALLS_IN_TURN = 64


def _future_run(future: Future[Result], function: Callable[[], Result]) -> None:
    if future.set_running_or_notify_cancel():
        try:
            future.set_result(function())
        except BaseException as failure:
            future.set_exception(failure)


async def _in_thread(function: Callable[[], Result],
                     discard: Callable[[Result], object] | None = None) -> Result:
    """Like `asyncio.to_thread()`, but `asyncio.run()` does not wait for a cancelled call.

    `discard` gets the result of such a call, also in a thread.
    """
    def abandon(_: object) -> None:
        if discard is not None and not future.cancelled() and future.exception() is None:
            thread_start(functools.partial(discard, future.result()))

    future: Future[Result] = Future()
    thread_start(lambda: _future_run(future, function))
    try:
        return await asyncio.wrap_future(future)
    except asyncio.CancelledError:
        future.add_done_callback(abandon)
        raise


async def _task_wait(task: asyncio.Task[None]) -> None:
    """Wait for a task as long as its event loop runs, and never cancel it."""
    if task.get_loop() is asyncio.get_running_loop():
        await asyncio.shield(task)
    while not task.done() and task.get_loop().is_running():
        await asyncio.sleep(LONGEST_PAUSE)


def _in_loop(function: Callable[..., Result]) -> Callable[..., Result]:
    """Return a function with which another thread calls this one in the running event loop."""
    loop = asyncio.get_running_loop()

    def call(*arguments: object) -> Result:
        future: Future[Result] = Future()
        loop.call_soon_threadsafe(_future_run, future, lambda: function(*arguments))
        return future.result()

    return call


class AsyncSource(Generic[Event]):
    """A connection that events come from.  Open it with `async with`."""

    _source: Source[Event] | None = None

    def __init__(self, connect: Callable[[], Source[Event]]) -> None:
        self._connect = connect
        self._waiting: dict[asyncio.Future[None], int] = {}     # one per loop, with the descriptor
        self._calls = 0
        self._senders, self._receivers = Turns(), Turns()

    async def open(self) -> Self:
        """Connect.  `async with` does it, too."""
        if self._source is None:
            self._source = await _in_thread(self._connect)
        return self

    async def close(self) -> None:
        """Disconnect.  Coroutines that wait for events get `BadHandleError`; loops end."""
        source, self._source = self._source, None
        if source is None:
            return
        if not source._owner.is_parent():       # The child shares the selector of the loop.
            self._stop_waiting()
        await _in_thread(source.close)

    async def receive(self) -> Event:
        """Wait for the next event and return it.

        Raises `NoDaemonError` when the daemon has ended, and `EOFError` after the last event.
        """
        must_wait = self._must_yield() or bool(self._receivers.busy)
        if not must_wait and (event := self._take()) is not None:
            return event
        loop = asyncio.get_running_loop()       # Before Python 3.12 it makes a system call.
        if not self._receivers.take(loop):
            await self._receivers.wait(loop)
        try:
            await (asyncio.sleep(0) if must_wait else self._readable(loop))
            while (event := self._take()) is None:
                await self._readable(loop)
            return event
        finally:
            self._receivers.release(loop)

    def _take(self) -> Event | None:
        source = self._opened()
        held: list[bool] = []
        try:        # A signal handler can raise after each call, but not inside extend().
            held.extend(map(source._lock.acquire, (False,)))
            if held[0]:
                return source._take()
        finally:
            if held == [True]:
                source._lock.release()
        source._owner.check()       # The loop of another thread has the lock.
        with source._lock:
            return source._take()

    def _must_yield(self) -> bool:
        """Other tasks must run now and then, also when there is always something to do."""
        self._calls = (self._calls + 1) % _CALLS_IN_TURN
        return self._calls == 0

    def _opened(self) -> Source[Event]:
        if self._source is None:
            raise BadHandleError("connection", 9, "it is not open")
        return self._source

    async def _readable(self, loop: asyncio.AbstractEventLoop) -> None:
        """Wait until there may be an event."""
        future: asyncio.Future[None] = loop.create_future()
        self._waiting[future] = descriptor = self._opened().fileno()
        try:
            self._opened()      # Another thread may have closed it without seeing this future.
            loop.add_reader(descriptor, self._wake, future)
            await future
        finally:
            if self._waiting.pop(future, None) is not None:
                loop.remove_reader(descriptor)

    def _wake(self, future: asyncio.Future[None]) -> None:
        if (descriptor := self._waiting.pop(future, None)) is not None:
            future.get_loop().remove_reader(descriptor)
            settle(future, None, None)

    def _stop_waiting(self) -> None:
        for future in self._waiting.copy():
            call_in(future.get_loop(), self._wake, future)

    async def __aenter__(self) -> Self:
        return await self.open()

    async def __aexit__(self, *cause: object) -> None:
        await self.close()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> Event:
        try:
            return await self.receive()
        except EOFError:
            raise StopAsyncIteration from None
        except BadHandleError:
            if self._source is None:
                raise StopAsyncIteration from None
            raise


class BaseGroup(AsyncSource[Event]):
    """What `Group` and `QuorumGroup` have in common."""

    def _joined(self) -> group.BaseGroup[Event]:
        source = self._opened()
        assert isinstance(source, group.BaseGroup)
        return source

    @property
    def me(self) -> group.Member:
        """This process as a member."""
        return self._joined().me

    async def send(self, data: bytes | bytearray | memoryview, *, safe: bool = False) -> None:
        """Send a message to all members, this process included.

        The call waits while the cluster is congested.  Use `asyncio.wait_for()` to limit that.
        Concurrent calls send in the order in which they began.
        """
        raw, joined = to_bytes(data), self._joined()
        if (self._must_yield() or self._senders.busy or len(raw) > joined._atomic_bytes
                or not joined._offer(raw, safe, None)):
            await self._send_in_turn(joined, raw, safe)
        if joined._keep_up(len(raw)):
            self._stop_waiting()

    async def _send_in_turn(self, joined: group.BaseGroup[Event], raw: bytes, safe: bool) -> None:
        loop = asyncio.get_running_loop()
        if not self._senders.take(loop):
            await self._senders.wait(loop)
        try:
            await asyncio.sleep(0)
            pause = FIRST_PAUSE
            while not (await _in_thread(lambda: joined._offer(raw, safe, time.monotonic()))
                       if len(raw) > joined._atomic_bytes else joined._offer(raw, safe, None)):
                if joined._wait_for_room(0):
                    self._stop_waiting()
                    await asyncio.sleep(0)      # Let another task read the event.
                    continue
                await asyncio.sleep(pause)
                pause = min(2 * pause, LONGEST_PAUSE)
        finally:
            self._senders.release(loop)

    async def leave(self) -> None:
        """Leave the group.  Iteration ends after the event that says so."""
        loop = asyncio.get_running_loop()
        if not self._senders.take(loop):
            await self._senders.wait(loop)
        try:
            await _in_thread(self._joined().leave)
        finally:
            self._senders.release(loop)


class Group(BaseGroup[group.GroupEvent]):
    """Membership in a process group.  See `corosync.Group`."""

    def __init__(self, name: str | bytes, *,
                 timeout: float | None = group.CONNECT_TIMEOUT) -> None:
        super().__init__(lambda: group.Group(name, timeout=timeout))


class QuorumGroup(BaseGroup[group.GroupEvent | quorum.QuorumState]):
    """A group with changes of the ring and of quorum.  See `corosync.QuorumGroup`."""

    def __init__(self, name: str | bytes, *,
                 timeout: float | None = group.CONNECT_TIMEOUT) -> None:
        super().__init__(lambda: group.QuorumGroup(name, timeout=timeout))


class Changes(AsyncSource[database.Change]):
    """Changes of the database.  See `corosync.Changes`."""

    def __init__(self, prefix: str = "", *, stats: bool = False,
                 timeout: float | None = group.CONNECT_TIMEOUT) -> None:
        super().__init__(lambda: database.Changes(prefix, stats=stats, timeout=timeout))


class Quorum(AsyncSource[quorum.QuorumState]):
    """Quorum of this part of the cluster.  See `corosync.Quorum`."""

    def __init__(self, *, timeout: float | None = group.CONNECT_TIMEOUT) -> None:
        super().__init__(lambda: quorum.Quorum(timeout=timeout))


class Replica(Generic[Result]):
    """One copy of a replicated state.  See `corosync.Replica`.  Open it with `async with`.

    The callbacks are ordinary functions that run in the event loop.  So the state changes only at
    an `await`, and a read after `await replica.barrier()` needs no lock.  `SystemExit` or
    `KeyboardInterrupt` in a callback closes the replica, and is raised in the event loop.
    """

    _machine: Machine | None = None
    _opener: Owner | None = None        # while open() waits for the directory
    _leaving: asyncio.Task[None] | None = None
    _work: TaskWork | None = None

    def __init__(self, name: str | bytes, *, apply: Callable[[bytes], Result],
                 snapshot: Snapshot, restore: Callable[[bytes], object],
                 changed: Callable[[ReplicaStatus], object] | None = None,
                 replicas: int | None = None, lease: float = 1.0, fork: bool = False,
                 restart: bool = False, directory: Directory | None = None, version: int = 0,
                 digest: Digest | None = None, wait_if_lost: bool = True) -> None:
        self._name = name
        self._program = Program(apply, snapshot, restore, changed, replicas, lease, fork, restart,
                                directory, version, digest, wait_if_lost,
                                ProgramSignals()).checked()
        self._turns = Turns()       # of commands that wait for room or for open()
        self._takeover = threading.Lock()

    async def open(self) -> Self:
        """Start the replica.  `async with` does it, too."""
        start = functools.partial(Machine, self._name, self._program)
        await self._open_wait()
        if self._machine is None and self._program.directory is None:
            self._machine = start()
        elif self._machine is None:
            self._opener = Owner("replica", asyncio.get_running_loop())
            try:        # The directory must be read, and the previous process may have its lock.
                machine: Machine = await _in_thread(start, lambda unused: unused.leave(0))
                self._machine = machine
            finally:
                self._opener = None
        self._attached()
        return self

    async def close(self, timeout: float = CLOSE_TIME) -> ReplicaClosed:
        """Hand over and leave.  See `corosync.Replica.close()`."""
        await self._open_wait()
        if self._machine is None:
            return ReplicaClosed.KEPT
        machine = self._machine
        if machine.owner.is_parent():
            machine.closed = True
            return machine.outcome
        if self._work is not None:
            self._work.close_begin(timeout)
            await self._work.leave_wait()
        try:
            self._leave_begin(machine, timeout)
        finally:        # An exception of changed() or of a signal handler must not cost the state.
            if self._leaving is not None:
                await _task_wait(self._leaving)
        if self._work is not None:
            await self._work.end_wait()
        return machine.outcome

    async def wait_ready(self, timeout: float | None = None) -> ReplicaStatus:
        """Wait until this replica has the state and reaches a majority, and return its status."""
        deadline, standstill = deadline_from(timeout), Standstill()
        await self._open_wait(deadline)
        while (status := self._attached().ready_status(time_left(deadline) == 0)) is None:
            await standstill.sleep(self._opened().owner, LONGEST_PAUSE)
        return status

    async def wait_closed(self) -> None:
        """Wait for `close()`, or raise `ReplicaStoppedError` when the replica stops for good."""
        standstill = Standstill()
        await self._open_wait()
        while self._attached().is_open():
            await standstill.sleep(self._opened().owner, WATCH_PAUSE)
        await self.close()

    async def submit(self, data: Data, timeout: float | None = None) -> Result:
        """Have all replicas apply the command, and return the value of `apply(data)` here.

        After `timeout` seconds it raises `NotAppliedError` or `OutcomeUnknownError`.  The outcome
        of a cancelled call is unknown, also if `asyncio.timeout()` has cancelled it.
        """
        return await (await self.begin(data, timeout))

    async def begin(self, data: Data, timeout: float | None = None) -> asyncio.Future[Result]:
        """Submit a command without waiting for its outcome, which the future gets."""
        return await self._begin(to_bytes(data), timeout)

    async def barrier(self, timeout: float | None = None) -> None:
        """Wait until the state here has all commands that were acknowledged anywhere before."""
        await (await self._begin(None, timeout))
        self._opened().state_check()

    @property
    def status(self) -> ReplicaStatus:
        """The status at this moment."""
        return self._opened().status()

    @property
    def leading(self) -> bool:
        """This replica is the leader now.  That is never true for two at the same moment."""
        return self._machine is not None and not self._machine.closed and self.status.leading

    @property
    def leading_term(self) -> int | None:
        """The own term while this replica leads, and otherwise None.  Use it for fencing."""
        return None if self._machine is None else self._machine.leading_term()

    def while_leading(self, work: Callable[[int], Awaitable[object]]) -> None:
        """From now on, run `work(term)` as a task whenever this replica gains the lead.

        The task is cancelled when it is to stop.  See `corosync.Replica.while_leading()`.
        """
        machine = self._attached()
        self._work = TaskWork(machine, work, functools.partial(self._leave_begin, machine))

    def resign(self) -> None:
        """Give up the lead without waiting.  See `corosync.Replica.resign()`."""
        (self._work or self._opened()).resign()

    def restart(self) -> None:
        """Start again after a majority was lost for good.  See `corosync.Replica.restart()`."""
        self._opened().restart()

    async def __aenter__(self) -> Self:
        return await self.open()

    async def __aexit__(self, *cause: object) -> None:
        await self.close()

    def _opened(self) -> Machine:
        if self._machine is None:
            raise BadHandleError("replica", 9, "it is not open")
        return self._machine

    def _attached(self) -> Machine:
        """Return the machine.  The running loop takes it over if it has no open loop."""
        machine = self._opened()
        owner = machine.owner
        if (owner.loop is None or owner.loop.is_closed()) and not owner.is_parent():
            with self._takeover:
                if owner.loop is None or owner.loop.is_closed():
                    owner.loop = asyncio.get_running_loop()
                    self._watch(machine)
        return machine

    async def _open_wait(self, deadline: float | None = None) -> None:
        """Wait for an `open()` that has begun."""
        standstill = Standstill()
        while (opener := self._opener) is not None:
            if time_left(deadline) == 0:
                raise NotAppliedError(opener.what, CS_ERR_TRY_AGAIN, "it is still being opened")
            await standstill.sleep(opener, LONGEST_PAUSE)

    def _watch(self, machine: Machine) -> None:
        for descriptor in () if machine.closed else machine.descriptors:
            asyncio.get_running_loop().add_reader(descriptor, self._dispatch, machine)

    def _unwatch(self, machine: Machine) -> None:
        machine.closed = True
        if (loop := machine.owner.loop) is not None:
            for descriptor in machine.descriptors:
                call_in(loop, loop.remove_reader, descriptor)
        machine.requests_abandon()

    def _leave_begin(self, machine: Machine, timeout: float) -> None:
        if machine.closed:
            return
        self._unwatch(machine)
        program = machine.program
        machine.program = program._replace(
            apply=_in_loop(program.apply), restore=_in_loop(program.restore), fork=False,
            snapshot=_in_loop(program.snapshot), digest=None)
        try:
            with stop_deferred():
                if (failure := machine.step_down()) is not None:
                    raise failure
        finally:
            self._leaving = asyncio.create_task(_in_thread(lambda: machine.leave(timeout)))

    def _abort(self, machine: Machine) -> None:
        if not machine.closed:
            if self._work is not None:
                self._work.abandon()
            self._unwatch(machine)
            try:
                machine.step_down()
            finally:
                machine.leave(0)

    async def _begin(self, command: bytes | None, timeout: float | None) -> asyncio.Future[Any]:
        loop, turns, deadline = asyncio.get_running_loop(), self._turns, deadline_from(timeout)
        future: asyncio.Future[Any] = loop.create_future()
        if self._work is not None and self._work.is_caller():
            self._work.request_guard(future, command is None)
        if self._opener is None and loop not in turns.busy and self._offer(command, deadline,
                                                                           future):
            return future
        if turns.take(loop) or await turns.wait(loop, time_left(deadline)):
            try:
                await self._open_wait(deadline)
                pause, standstill = FIRST_PAUSE, Standstill()
                while time_left(deadline) != 0:
                    if future.done():       # The work of the leader was cut off.
                        return future
                    if self._offer(command, deadline, future):
                        return future
                    await standstill.sleep(self._opened().owner, time_left(deadline, pause) or 0)
                    pause = min(2 * pause, LONGEST_PAUSE)
            finally:
                turns.release(loop)
        await self._open_wait(deadline)
        raise self._opened().error(applied_nowhere=True, reason="too many are open")

    def _offer(self, command: bytes | None, deadline: float | None,
               future: asyncio.Future[Any]) -> bool:
        machine, loop = self._opened(), future.get_loop()
        if machine.owner.loop is loop:      # The library itself refuses a forked child.
            return machine.offer(command, time_left(deadline), future)
        self._attached().owner.check()
        if not machine.offer(command, time_left(deadline), future):
            return False
        loop.call_later(ANSWER_TIME, self._guard, future, command is None, deadline, Standstill())
        return True

    def _guard(self, future: asyncio.Future[Any], is_barrier: bool, deadline: float | None,
               standstill: Standstill) -> None:
        """End a request of another loop if the replica's loop does not run, and so cannot."""
        if future.done():
            return
        machine = self._attached()
        owner = machine.owner
        try:
            standstill.check(owner, ANSWER_TIME, BadOperationError if is_barrier else StrandedError)
            if time_left(deadline) == 0 and owner.loop is not None and not owner.loop.is_running():
                raise machine.error(is_barrier, "the event loop of the replica does not run")
        except CorosyncError as error:
            future.set_exception(error)
        else:
            future.get_loop().call_later(ANSWER_TIME, self._guard, future, is_barrier, deadline,
                                         standstill)

    def _dispatch(self, machine: Machine) -> None:
        """Run the callbacks.  A handler that ended the program in one would cost the state."""
        escaped: list[BaseException] = []

        def abort(failure: BaseException) -> None:
            escaped.append(failure)
            self._abort(machine)    # The replica must not go on without that command.

        with stop_deferred():
            goes_on = with_callbacks(machine.dispatch, abort, machine.owner.process)
        if (not goes_on or machine.awaits_skip) and not machine.closed:
            for descriptor in machine.descriptors:
                asyncio.get_running_loop().remove_reader(descriptor)
            if goes_on:
                asyncio.get_running_loop().call_later(WATCH_PAUSE, self._watch, machine)
        if escaped:
            raise escaped[0]
        if (failure := machine.exit_request) is not None:
            machine.exit_request = None
            self._abort(machine)
            raise failure

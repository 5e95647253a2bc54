# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Replicated state: programs with one name apply the same commands in the same order."""

from __future__ import annotations

import contextlib
import operator
import os
import select
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from typing import Any, Generic, Self

from ._descriptors import pipe_open
from ._future import CommandFuture
from ._leader import CUT_OFF, ThreadWork
from ._machine import CALLBACK_TIME, CLOSE_TIME, WATCH_PAUSE, Machine
from ._program import Data, Digest, Directory, Program, Snapshot, to_bytes
from ._source import ANSWER_TIME, FIRST_PAUSE, LONGEST_PAUSE, deadline_from, time_left
from ._status import ReplicaClosed, ReplicaStatus
from ._worker import Latch, ProgramSignals, Result, lock_timeout, thread_start

_RELEASE = operator.methodcaller("release")


class Replica(Generic[Result]):
    """One copy of a state that is kept on several nodes.

    `apply(data)` changes the state, and must do the same on every replica.  `snapshot()` returns
    the state as bytes, and `restore(data)` replaces the state by such bytes.  They run in a thread
    of the replica, one at a time.  An exception in `apply` or `restore` stops the replica.
    After one in `apply` it goes on when an operator has skipped the command.
    `changed(status)` runs there when the state of the replica or the leader changes.

    For a large state, `snapshot()` pins a view that later commands do not change, and returns a
    function `write(file)`.  Likewise `digest()` may return a function that returns the bytes.  Such
    a function is called once, in another thread, while the commands continue.

    After an exception in `snapshot`, `digest` or `changed` the replica goes on, and its status
    warns of it.  But `sys.exit()` in `changed`, or anything else that is no `Exception`, stops the
    replica, and the next leader waits for the lease.

    `replicas` is their number, by default one on each node.  The first start waits for all of
    them.  A leader leads for `lease` seconds without news from a majority.  With `fork`, a child
    process makes the snapshot, which is correct only for a state in private memory.  With
    `restart`, the replica begins as if `restart()` had been called.

    With a `directory` the state is kept on disk.  When an earlier state is lost, the replicas wait
    for their directories or for an operator.  With `wait_if_lost=False` they begin empty instead.
    `version` is that of the program, and the status has the lowest one in the group.  `digest()`
    returns bytes that are equal for equal states, and a replica that differs from the majority
    stops.

    The constructor does not wait, and the replica connects whenever a daemon runs.  It raises
    `ExistError` if the process runs a replica of that name already.
    """

    _stop: tuple[int, ...] = ()
    _work: ThreadWork | None = None

    def __init__(self, name: str | bytes, *, apply: Callable[[bytes], Result],
                 snapshot: Snapshot, restore: Callable[[bytes], object],
                 changed: Callable[[ReplicaStatus], object] | None = None,
                 replicas: int | None = None, lease: float = 1.0, fork: bool = False,
                 restart: bool = False, directory: Directory | None = None, version: int = 0,
                 digest: Digest | None = None, wait_if_lost: bool = True) -> None:
        self._signals = ProgramSignals()
        self._machine = Machine(name, Program(apply, snapshot, restore, changed, replicas, lease,
                                              fork, restart, directory, version, digest,
                                              wait_if_lost, self._signals).checked())
        self._owner = self._machine.owner
        self._nested = 0        # the blocks of reading() beyond the first one
        self._close_time = CLOSE_TIME
        self._first_close = threading.Lock()
        self._left = Latch()
        try:
            self._stop = pipe_open()
            thread_start(self._run)
        except BaseException:
            self._machine.leave(0)
            raise

    def wait_ready(self, timeout: float | None = None) -> ReplicaStatus:
        """Wait until this replica has the state and reaches a majority, and return its status.

        After `timeout` seconds it raises a `TimeoutError` that says what the replica waits for.
        """
        self._owner.check()
        deadline = deadline_from(timeout)
        while (status := self._machine.ready_status(time_left(deadline) == 0)) is None:
            time.sleep(LONGEST_PAUSE)
        return status

    def wait_closed(self) -> None:
        """Wait for `close()`, or raise `ReplicaStoppedError` when the replica stops for good.

        A server calls this in its main thread, so that it ends and its supervisor replaces it.
        """
        while self._machine.is_open():
            self._owner.check()
            time.sleep(WATCH_PAUSE)
        self.close(self._close_time)

    def submit(self, data: Data, timeout: float | None = None) -> Result:
        """Have all replicas apply the command, and return the value of `apply(data)` here.

        When the call returns, a majority has the command.  Otherwise it raises, after `timeout`
        seconds, `NotAppliedError` or `OutcomeUnknownError`.  Only the first is a `TimeoutError`,
        and only after it may every command be submitted again.
        """
        result: Result = self._request(to_bytes(data), timeout)
        return result

    def begin(self, data: Data, timeout: float | None = None) -> Future[Result]:
        """Submit a command without waiting for its outcome, which the future gets.

        Commands are applied in the order of the calls.  While 32 MiB are open, the call waits.
        """
        return self._begin(to_bytes(data), deadline_from(timeout))

    def barrier(self, timeout: float | None = None) -> None:
        """Wait until the state here has all commands that were acknowledged anywhere before."""
        self._request(None, timeout)

    @contextlib.contextmanager
    def reading(self, timeout: float | None = None, *, barrier: bool = True) -> Iterator[None]:
        """Pass a barrier, and keep the callbacks from changing the state during a `with` block.

        Without the barrier no majority is needed, but the state may be out of date.  The block
        may end in another thread, but until then its first thread cannot wait for the replica.
        """
        machine = self._machine
        deadline = deadline_from(timeout)
        if barrier:
            self.barrier(timeout)
        owner, reader = self._owner, threading.get_ident()
        if owner.is_calling_back() and owner.claim() is None and machine.lock.locked():
            machine.state_check()       # The callback has the lock.
            yield
            return
        claim: list[Any] = [reader]
        key, release = id(claim), map(_RELEASE, [machine.lock])
        try:
            if (outer := owner.claim(reader)) is not None:
                key, claim, self._nested = id(outer), outer, self._nested + 1
            else:
                owner.lock_check(machine.lock)
                owner.claims[key] = claim
                # A signal handler can run after each call, but not between these two.
                claim.extend(map(machine.lock.acquire, [True], [lock_timeout(time_left(deadline))]))
            if claim != [reader, True]:
                raise machine.error(applied_nowhere=True, reason="the state is in use")
            machine.state_check()
            yield
        finally:        # A generator may end the block in another thread.
            if claim != [reader, True]:
                owner.claims.pop(key, None)
            elif self._nested > 0:
                self._nested -= 1
            else:
                try:
                    claim.extend(release)
                finally:
                    del owner.claims[key]
                if machine.closed:
                    self.close(self._close_time)

    @property
    def status(self) -> ReplicaStatus:
        """The status at this moment."""
        return self._machine.status()

    @property
    def leading(self) -> bool:
        """This replica is the leader now.  That is never true for two at the same moment."""
        return not self._machine.closed and self.status.leading

    @property
    def leading_term(self) -> int | None:
        """The own term while this replica leads, and otherwise None.  Use it for fencing."""
        return self._machine.leading_term()

    def while_leading(self, work: Callable[[int, threading.Event], object]) -> None:
        """From now on, call `work(term, stop)` in a thread whenever this replica gains the lead.

        When `stop` is set, the work cleans up and returns.  `resign()` and `close()` wait for that
        before they hand over, at most for one lease.  If the lead is lost in another way, the work
        has a quarter of the lease.  If it raises an exception, the replica resigns.
        """
        self._work = ThreadWork(self._machine, work, self._close)
        try:
            self._work.watch()
        except RuntimeError:        # No thread can be started.
            self._work = self._machine.watcher = None
            raise

    def resign(self) -> None:
        """Give up the lead, after the work of `while_leading()` has ended, or else at once.

        The call does not wait.  Another replica can lead when `changed` has reported the loss.
        """
        (self._work or self._machine).resign()

    def restart(self) -> None:
        """Start again after a majority was lost for good.  Acknowledged commands can be lost.

        The caller declares that all replicas that are absent have ended.  See replica_restart(3).
        """
        self._machine.restart()

    def close(self, timeout: float = CLOSE_TIME) -> ReplicaClosed:
        """Hand over the lead, wait until the others can do without this replica, and leave.

        The wait lasts `timeout` seconds, and a callback that hangs is then given up within a
        second.  Open commands end with `OutcomeUnknownError`.

        A leader first stops the work of `while_leading()`, and then gets a call of `changed`.  The
        handover waits for each of them at most one lease.
        """
        if (work := self._work) is None or self._owner.is_parent():
            self._close(timeout)
            return self._machine.outcome
        work.close_begin(timeout)
        if not self._owner.obstacle() and not work.is_caller():
            self._left.wait(lock_timeout(max(timeout, 0) + CALLBACK_TIME))
            work.end_wait()
        return self._machine.outcome

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *cause: object) -> None:
        self.close()

    def __del__(self) -> None:
        for descriptor in self._stop:
            os.close(descriptor)

    def _close(self, timeout: float) -> None:
        self._machine.closed, self._close_time = True, timeout
        # A callback may be waiting for the end of reading(), which then closes.
        if self._owner.claim(threading.get_ident()) or self._owner.is_parent():
            return
        if not self._first_close.locked():
            self._leave_begin()
        if not self._owner.obstacle():
            self._left.wait(lock_timeout(max(timeout, 0) + CALLBACK_TIME))

    def _step_down_wait(self) -> None:
        """The wait is limited, because the caller of close() may hold a lock that changed() needs.

        A callback that closes occupies the dispatcher, so another thread then calls changed().
        """
        machine = self._machine

        def step_down() -> None:
            self._owner.leaver = threading.get_ident()
            self._signals.call(machine.step_down)

        if threading.get_ident() == self._owner.dispatcher:
            if not machine.notice_is_owed:
                return
            with contextlib.suppress(RuntimeError):     # None starts while the interpreter ends.
                thread_start(step_down)
        longest = max(self._close_time, CALLBACK_TIME) / 2
        machine.stepped_down.wait(min(machine.program.lease, longest))

    def _leave_begin(self) -> None:
        """Leave in another thread, because a callback may hang, or a signal may cut it short."""
        def leave() -> None:
            if not self._first_close.acquire(blocking=False):
                return
            try:
                self._step_down_wait()
                self._owner.leaver = threading.get_ident()
                self._machine.leave(self._close_time)
                self._machine.requests_abandon()
            finally:
                self._owner.leaver = None
                self._left.set()

        os.write(self._stop[1], b"x")
        if threading.get_ident() != self._owner.dispatcher:
            with contextlib.suppress(RuntimeError):     # None starts while the interpreter ends.
                thread_start(lambda: self._signals.call(leave))
                return
        leave()

    def _calling_work(self) -> ThreadWork | None:
        return self._work if self._work is not None and self._work.is_caller() else None

    def _begin(self, command: bytes | None, deadline: float | None) -> CommandFuture[Any]:
        future: CommandFuture[Any] = CommandFuture(self._owner)
        pause = FIRST_PAUSE
        while not self._machine.offer(command, time_left(deadline), future):
            if time_left(deadline) == 0 or self._owner.obstacle():
                raise self._machine.error(applied_nowhere=True, reason="too many are open")
            if (work := self._calling_work()) is not None and work.is_cut_off():
                raise self._machine.error(applied_nowhere=True, reason=CUT_OFF)
            time.sleep(time_left(deadline, pause) or 0)
            pause = min(2 * pause, LONGEST_PAUSE)
        return future

    def _request(self, command: bytes | None, timeout: float | None) -> Any:
        self._owner.check()
        deadline = deadline_from(timeout)
        future = self._begin(command, deadline)
        # The library reports the timeout, unless a callback keeps its thread busy.
        limit = None if deadline is None else max(deadline, time.monotonic()) + ANSWER_TIME
        work = self._calling_work()
        pause = CALLBACK_TIME if work is None else min(work.patience, CALLBACK_TIME)
        while not future._finished.wait(time_left(limit, pause)):
            self._owner.check()     # A signal handler may have forked.
            if time_left(limit) == 0:
                raise self._machine.error(applied_nowhere=command is None)
            if work is not None and work.is_cut_off():
                raise self._machine.error(command is None, CUT_OFF)
            if self._machine.notice_hangs():
                raise self._machine.error(command is None, "changed() does not return, and may be "
                                          "waiting for this thread; use begin()")
        return future.result()

    def _run(self) -> None:
        self._owner.dispatcher = threading.get_ident()
        poll = select.poll()
        for descriptor in (*self._machine.descriptors, self._stop[0]):
            poll.register(descriptor, select.POLLIN)
        try:
            while self._signals.call(self._machine.dispatch):
                if self._machine.awaits_skip:
                    time.sleep(WATCH_PAUSE)
                else:
                    poll.poll()
        finally:
            self._signals.call(self._machine.step_down)
            self._owner.dispatcher = None

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""One handle of libcorosync_replica, for threads and for asyncio.

Only `leave()` waits, and the constructor if it has a directory.
"""

from __future__ import annotations

import asyncio
import concurrent.futures
import ctypes
import hashlib
import inspect
import itertools
import logging
import math
import os
import re
import signal
import threading
import time
from collections.abc import Callable
from typing import Any, NamedTuple, Union

from . import _native
from ._loops import call_in, settle
from ._owner import Owner
from ._status import ReplicaCause, ReplicaClosed, ReplicaStart, ReplicaState, ReplicaStatus
from ._status import status_from
from .errors import CS_ERR_FAILED_OPERATION, CS_ERR_INVALID_PARAM, CS_ERR_TIMEOUT
from .errors import CS_ERR_ACCESS, CS_ERR_EXIST, CS_ERR_TRY_AGAIN, CS_OK, AccessError, ExistError
from .errors import BadHandleError, CorosyncError, InvalidParameterError, NameTooLongError
from .errors import NotAppliedError, NotSupportedError, OutcomeUnknownError, ReplicaStoppedError
from .errors import TimedOutError, TooBigError, check
from .group import name_from_bytes, name_to_bytes

NAME_BYTES_MAX = 120
COMMAND_BYTES_MAX = 1_000_000
CLOSE_TIME = 30.0
HANG_TIME = 10.0
WATCH_PAUSE = 0.1       # between two looks for a skip or for the end

_APPLIED = 0
_NOT_APPLIED = 1
_UNKNOWN = 2
_INT_MAX = (1 << 31) - 1
_NO_REMARK = re.compile(r"The replica is ready\.( Node \d+ leads\.)?")
_ALARM = re.compile("LOST|hangs|rival|copies")
_STAYS = (ReplicaCause.COMMAND, ReplicaCause.CONFLICT)      # An operator needs the program.

Data = Union[bytes, bytearray, memoryview]
Directory = Union[str, bytes, os.PathLike[str], os.PathLike[bytes]]
Waiter = Union[concurrent.futures.Future[Any], asyncio.Future[Any]]

log = logging.getLogger("corosync")


def to_bytes(data: Data, what: str = "a command") -> bytes:
    """Return the bytes of a buffer.  `bytes()` alone would also accept a number."""
    try:
        return data if isinstance(data, bytes) else bytes(memoryview(data))
    except TypeError:
        advice = "; call its encode()" if hasattr(data, "encode") else ""
        raise TypeError(f"{what} must be bytes, not {type(data).__name__}{advice}") from None


def _is_async(callback: object) -> bool:
    return any(inspect.iscoroutinefunction(function) or inspect.isasyncgenfunction(function)
               for function in (callback, getattr(callback, "__call__", None)))


def _coroutine_refuse(name: str, result: object) -> None:
    """A lambda or a decorator can hide that a callback is defined with async."""
    if inspect.iscoroutine(result):
        result.close()
        raise TypeError(f"{name}() must not be defined with async")


class Program(NamedTuple):
    """The callbacks and the options of the program."""

    apply: Callable[[bytes], object]
    snapshot: Callable[[], Data]
    restore: Callable[[bytes], object]
    changed: Callable[[ReplicaStatus], object] | None
    replicas: int | None
    lease: float
    fork: bool
    restart: bool
    directory: Directory | None
    version: int
    digest: Callable[[], Data] | None
    wait_if_lost: bool


class Machine:
    """Calls the program from `dispatch()`, and gives each request its outcome."""

    def __init__(self, name: str | bytes, program: Program) -> None:
        raw = name_to_bytes(name)
        self.what = f"replica {name_from_bytes(raw)!r}"
        if not 0 < len(raw) <= NAME_BYTES_MAX or b"\0" in raw:
            raise NameTooLongError(self.what, 13, f"a name has 1 to {NAME_BYTES_MAX} bytes, and "
                                   "none of them is zero")
        for field, value in program._asdict().items():
            if _is_async(value):
                raise TypeError(f"{field}() must not be defined with async")
        self.lock = threading.Lock()
        """It is held while a callback uses the state."""
        self.closed = False
        self.outcome = ReplicaClosed.UNKNOWN
        self.awaits_skip = False
        self.failure: BaseException | None = None
        self.side_failure: BaseException | None = None      # of snapshot() or digest()
        self.owner = Owner(self.what)
        self.program = program
        self.notice_is_owed = False
        """The last call of changed() has reported that this replica leads."""
        self.stepped_down = threading.Event()
        """It is clear from then on, until a call that reports the loss has returned."""
        self.stepped_down.set()
        self._notice_deadline = math.inf    # of the running call that reports the loss
        self._seen = (ReplicaState.CONNECTING, ReplicaCause.NONE)
        self._origin, self._remark = 0, ""
        self._digest_has_failed = False
        self._numbers = itertools.count(1)
        self._waiters: dict[int, tuple[Waiter, bool]] = {}      # True: a barrier
        self._result: object = None
        self._stranger: tuple[int, int] = (0, 0)
        self._handle = _native.Handle()
        self._callbacks = _native.ReplicaCallbacks(
            _native.ReplicaApply(self._apply), _native.ReplicaSnapshot(self._snapshot),
            _native.ReplicaRestore(self._restore), _native.ReplicaDone(self._done),
            _native.ReplicaChanged(self._changed))
        self._options = self._options_from(program)
        self.descriptor = self._initialize(raw)
        if self.status().cause == ReplicaCause.DISK:
            error = self.stopped()
            _native.replica.close(self._handle, 0, None)
            raise error

    def _options_from(self, program: Program) -> _native.ReplicaOptions:
        directory = None if program.directory is None else os.fsencode(program.directory)
        if not 0.05 <= program.lease <= 60 or program.replicas not in (None, *range(1, 129)):
            fault = "the lease must be 0.05 to 60 seconds, and the number of replicas 1 to 128"
        elif not isinstance(program.version, int) or not 0 <= program.version < 1 << 32:
            fault = "the version must be an int from 0 to 4,294,967,295"
        elif directory is not None and (not directory or b"\0" in directory):
            fault = "the directory must not be empty or contain a zero byte"
        else:
            digest = () if program.digest is None else (self._digest,)
            return _native.ReplicaOptions(
                program.replicas or 0, round(program.lease * 1000), bool(program.restart),
                bool(program.wait_if_lost), directory=directory, version=program.version,
                digest=_native.ReplicaDigest(*digest))
        raise InvalidParameterError(self.what, CS_ERR_INVALID_PARAM, fault)

    def _initialize(self, name: bytes) -> int:
        try:
            initialize = _native.replica.initialize_2
        except OSError as error:
            raise NotSupportedError(
                self.what, 19, "libcorosync_replica is not installed where the loader looks: name "
                "its directory in LD_LIBRARY_PATH, or run ldconfig; the distribution's corosync "
                f"does not have it ({error})") from error
        except AttributeError as error:
            raise NotSupportedError(self.what, 19, "libcorosync_replica is older than this "
                                    f"package; upgrade it ({error})") from error
        check(initialize(ctypes.byref(self._handle), name, self._callbacks, self._options, None),
              self.what)
        descriptor = ctypes.c_int()
        check(_native.replica.fd_get(self._handle, ctypes.byref(descriptor)), self.what)
        return descriptor.value

    def offer(self, command: bytes | None, timeout: float | None, waiter: Waiter) -> bool:
        """Submit a command, or a barrier for None.  False: too many requests are open."""
        if self.closed:
            raise BadHandleError(self.what, 9)
        if command is not None and len(command) > COMMAND_BYTES_MAX:
            raise TooBigError(self.what, 26, f"the command has {len(command):,} bytes, and the "
                              f"limit is {COMMAND_BYTES_MAX:,}")
        if self._seen[1] == ReplicaCause.ACCESS and self._cause() == ReplicaCause.ACCESS:
            raise AccessError(self.what, CS_ERR_ACCESS)
        limit = -1 if timeout is None or timeout * 1000 > _INT_MAX else math.ceil(timeout * 1000)
        if limit < 0 and self._seen[0] == ReplicaState.CONNECTING and self._origin == 0:
            limit = _INT_MAX    # A lack of permission ends only requests that have a timeout.
        number = next(self._numbers) % _INT_MAX + 1
        self._waiters[number] = (waiter, command is None)
        if command is None:
            code = _native.replica_quick.barrier(self._handle, limit, number)
        else:
            code = _native.replica_quick.submit(self._handle, command, len(command), limit, number)
        if code == CS_OK:
            return True
        self._waiters.pop(number, None)
        if code != CS_ERR_TRY_AGAIN:
            self._check(code)
        return False

    def dispatch(self) -> bool:
        """Run the callbacks that are due.  False: no more will come.

        While `awaits_skip` is true, call it after WATCH_PAUSE instead of watching the descriptor.
        """
        if self.closed:
            return False
        if self.awaits_skip and self._cause() != ReplicaCause.COMMAND:
            self.failure = None
        code = _native.replica_quick.dispatch(self._handle, _native.DISPATCH_ALL)
        self.awaits_skip = self._seen[1] == ReplicaCause.COMMAND
        return (code == CS_OK or self.awaits_skip) and not self.closed

    def status(self) -> ReplicaStatus:
        """Return the status at this moment."""
        native = _native.ReplicaStatus()
        self._check(_native.replica_quick.status_get_2(self._handle, native))
        return status_from(native)

    def ready_status(self, time_is_over: bool) -> ReplicaStatus | None:
        """Return the status if the replica is ready, or None if it is worth waiting longer."""
        status = self.status()
        if status.state == ReplicaState.READY:
            return status
        if status.state == ReplicaState.STOPPED and (status.cause not in _STAYS or time_is_over):
            raise self.stopped()
        if status.cause == ReplicaCause.ACCESS:
            raise AccessError(self.what, CS_ERR_ACCESS)
        if time_is_over:
            raise TimedOutError(self.what, CS_ERR_TIMEOUT, f"it is not ready: {self._reason()}")
        return None

    def is_open(self) -> bool:
        """Return False after closing, and raise if the replica has stopped for good."""
        state, cause = self._seen
        if not self.closed and state == ReplicaState.STOPPED and cause not in _STAYS:
            raise self.stopped()
        return not self.closed

    def state_check(self) -> None:
        """Raise if the state is wrong.  A failed callback may have left half of a change."""
        if self.failure is not None or self._seen[1] in (*_STAYS, ReplicaCause.DIFFERS):
            raise self.stopped()

    def leading_term(self) -> int | None:
        """See replica_leading_term(3)."""
        term = ctypes.c_uint64()
        code = _native.replica_quick.leading_term(self._handle, term)
        return term.value if code == CS_OK and term.value != 0 and not self.closed else None

    def resign(self) -> None:
        """See replica_resign(3)."""
        self._check(_native.replica.resign(self._handle))

    def restart(self) -> None:
        """See replica_restart(3)."""
        code = _native.replica.restart(self._handle)
        if code == CS_ERR_EXIST:
            raise ExistError(self.what, code, "the replicas have a majority, so they need no "
                             "restart")
        self._check(code)

    def step_down(self) -> None:
        """Report the loss of the lead, after the last dispatch and before `leave()`.

        The others wait for `leave()` or for the end of the lease.  Unlike with the library's option
        changed_on_close, the callback runs in its usual thread, and can still read the status.
        """
        if not self.notice_is_owed:
            return
        native = _native.ReplicaStatus()
        _native.replica.resign(self._handle)
        if _native.replica_quick.status_get_2(self._handle, native) != CS_OK:
            native.reason = b"The replica has left the group."
        native.leader_until_ns = 0
        self._status_report(status_from(native))

    def notice_hangs(self) -> bool:
        """Return whether changed() hangs while it stops the leader's work."""
        return time.monotonic() >= self._notice_deadline

    def leave(self, timeout: float) -> None:
        """See replica_close(3).  It may run the callbacks of `program` in this thread."""
        self.closed = True
        outcome = ctypes.c_int()
        limit = math.ceil(min(max(timeout, 0) * 1000, _INT_MAX))
        if _native.replica.close(self._handle, limit, outcome) != CS_OK:
            return
        self.outcome = ReplicaClosed(outcome.value)
        if self.outcome == ReplicaClosed.ENDED:
            log.warning("%s was the last one and has no directory, so its state has ended",
                        self.what)
        elif self.outcome == ReplicaClosed.UNKNOWN and limit > 0:
            log.warning("%s has left before the others confirmed that they have its state",
                        self.what)

    def requests_abandon(self) -> None:
        """End the open requests of a closed replica."""
        for number in list(self._waiters):
            self._done(0, number, _UNKNOWN)

    def error(self, applied_nowhere: bool, reason: str | None = None) -> CorosyncError:
        """Return the exception for a request that did not succeed."""
        if applied_nowhere and self._cause() == ReplicaCause.ACCESS:
            return AccessError(self.what, CS_ERR_ACCESS)
        kind: type[CorosyncError]
        if applied_nowhere:
            kind, code = NotAppliedError, CS_ERR_TRY_AGAIN
        else:
            kind, code = OutcomeUnknownError, CS_ERR_TIMEOUT
        error = kind(self.what, code, f"{kind.reason}: {reason or self._reason()}")
        error.__cause__ = self.failure
        return error

    def stopped(self) -> ReplicaStoppedError:
        """Return the exception for the use of a replica that has stopped."""
        error = ReplicaStoppedError(self.what, CS_ERR_FAILED_OPERATION,
                                    f"{ReplicaStoppedError.reason}: {self._reason()}")
        error.__cause__ = self.failure
        return error

    def _status_if_open(self) -> ReplicaStatus | None:
        try:
            return None if self.closed else self.status()
        except BadHandleError:
            return None

    def _cause(self) -> ReplicaCause:
        return ReplicaCause.NONE if (status := self._status_if_open()) is None else status.cause

    def _reason(self) -> str:
        if (status := self._status_if_open()) is None:
            return "the replica was closed"
        reason = status.reason[:1].lower() + status.reason[1:].removesuffix(".")
        if self.failure is not None:
            return f"a callback raised {self.failure!r}" + (f": {reason}" if status.failed else "")
        return "the time ran out" if status.state == ReplicaState.READY else reason

    def _check(self, code: int) -> None:
        if code == CS_ERR_FAILED_OPERATION:
            raise self.stopped()
        check(code, self.what)

    # The C library cannot pass exceptions on, so the callbacks catch all of them.

    def _apply(self, _context: int, data: int, length: int, request: int | None) -> int:
        with self.lock:
            try:
                result = self.program.apply(ctypes.string_at(data, length))
                self._result = result if request else None
                return 0
            except BaseException as failure:
                self.failure = failure
                return -1

    def _restore(self, _context: int, data: int, length: int) -> int:
        with self.lock:
            try:
                # string_at() cannot copy 2 GiB.
                _coroutine_refuse("restore", self.program.restore(
                    (ctypes.c_char * length).from_address(data).raw if length > 0 else b""))
                return 0
            except BaseException as failure:
                self.failure = failure
                return -1

    def _snapshot(self, _context: int, descriptor: int) -> int:
        try:
            with self.lock:
                if self.program.fork and (child := os.fork()) != 0:
                    return child
                # A signal to the whole service must not run the program's handlers in the child.
                for number in signal.valid_signals() if self.program.fork else set():
                    if callable(signal.getsignal(number)):
                        signal.signal(number, signal.SIG_IGN)
                state = to_bytes(self.program.snapshot(), "the result of snapshot()")
            with open(descriptor, "wb", closefd=False) as file:
                file.write(state)
            return 0
        except BaseException as failure:
            self.side_failure = failure
            log.exception("%s could not make a snapshot", self.what)
            return -1

    def _digest(self, _context: int, room: int) -> int:
        if self.program.digest is None:
            return -1
        try:
            with self.lock:
                value = to_bytes(self.program.digest(), "the result of digest()")
            digest = hashlib.sha256(value).digest()
            ctypes.memmove(room, digest, len(digest))
            self._digest_has_failed = False
            return len(digest)
        except BaseException as failure:
            self.side_failure = failure
            if not self._digest_has_failed:
                log.exception("%s could not make a digest, so it is not compared", self.what)
            self._digest_has_failed = True
            return -1

    def _done(self, _context: int, request: int, outcome: int) -> None:
        result, self._result = self._result, None
        waiter, is_barrier = self._waiters.pop(request, (None, False))
        if waiter is None or waiter.done():
            return
        error = None
        if outcome == _APPLIED:
            self.failure = None
        else:
            error = self.error(is_barrier or outcome == _NOT_APPLIED)
        if isinstance(waiter, asyncio.Future) and (
                self.closed or waiter.get_loop() is not self.owner.loop):
            call_in(waiter.get_loop(), settle, waiter, result, error)
        elif error is None:
            waiter.set_result(result)
        else:
            waiter.set_exception(error)

    def _news_log(self, status: ReplicaStatus) -> None:
        if (status.state, status.cause) != self._seen:
            if status.state == ReplicaState.STOPPED:
                log.error("%s has stopped: %s", self.what, self._reason(), exc_info=self.failure)
            elif status.cause == ReplicaCause.ACCESS:
                log.error("%s: %s", self.what, AccessError.reason)
            elif status.cause == ReplicaCause.VANISHED:
                log.error("%s: %s", self.what, status.reason)
        if status.origin != self._origin and status.start == ReplicaStart.LOST:
            log.warning("%s: an earlier state was lost, and this one began empty", self.what)
        if status.reason != self._remark and (
                not _NO_REMARK.fullmatch(status.reason) if status.state == ReplicaState.READY
                else status.state == ReplicaState.WAITING and _ALARM.search(status.reason)):
            self._remark = status.reason
            log.warning("%s: %s", self.what, status.reason)
        self._seen, self._origin = (status.state, status.cause), status.origin

    def _changed(self, _context: int, pointer: Any) -> None:
        native = pointer.contents
        status = status_from(native)
        self._news_log(status)
        if (stranger := (native.stranger_node, native.stranger_pid)) != self._stranger:
            self._stranger = stranger
            log.warning("%s ignores messages of node %d process %d, which is no replica",
                        self.what, *stranger)
        self._status_report(status)

    def _status_report(self, status: ReplicaStatus) -> None:
        if self.program.changed is None:
            return
        if self.notice_is_owed and status.leader_until == 0:
            self._notice_deadline = time.monotonic() + max(HANG_TIME, 2 * self.program.lease)
        leads = self.notice_is_owed = status.leader_until != 0
        if leads:
            self.stepped_down.clear()
        if leads and self.closed:       # Another thread may be handing the lead over already.
            return
        try:
            _coroutine_refuse("changed", self.program.changed(status))
        except Exception:
            log.exception("%s: the callback changed() has failed", self.what)
        finally:
            if not leads:
                self._notice_deadline = math.inf
                self.stepped_down.set()

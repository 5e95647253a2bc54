# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""One handle of libcorosync_replica, for threads and for asyncio.

Only `leave()` waits, and the constructor if it has a directory.  With a library that cannot stop a
replica, `dispatch()` may wait for the lease.
"""

from __future__ import annotations

import asyncio
import concurrent.futures
import ctypes
import itertools
import logging
import math
import os
import re
import threading
import time
from collections.abc import Callable
from typing import Any

from . import _native
from ._faults import Faults, async_refuse, deferred_refuse, exception_log, text_of
from ._loops import call_in, settle
from ._owner import Owner
from ._program import Program
from ._snapshots import Snapshots
from ._status import ReplicaCause, ReplicaClosed, ReplicaStart, ReplicaState, ReplicaStatus
from ._status import status_from
from .errors import CS_ERR_BAD_OPERATION, CS_ERR_FAILED_OPERATION, CS_ERR_INVALID_PARAM
from .errors import CS_ERR_ACCESS, CS_ERR_EXIST, CS_ERR_TRY_AGAIN, CS_OK, AccessError, ExistError
from .errors import BadHandleError, CorosyncError, InvalidParameterError, NameTooLongError
from .errors import NotAppliedError, NotSupportedError, OutcomeUnknownError, ReplicaStoppedError
from .errors import CS_ERR_TIMEOUT, BadOperationError, TimedOutError, TooBigError, check
from .group import name_from_bytes, name_to_bytes

NAME_BYTES_MAX = 120
COMMAND_BYTES_MAX = 1_000_000
CLOSE_TIME = 30.0
CALLBACK_TIME = 1.0     # that close() waits for a callback after its timeout
HANG_TIME = 10.0
WATCH_PAUSE = 0.1       # between two looks for a skip or for the end

_APPLIED = 0
_NOT_APPLIED = 1
_UNKNOWN = 2
_OPTION_OFF = 2
_INT_MAX = (1 << 31) - 1
_NO_REMARK = re.compile(r"The replica is ready\.( Node \d+ leads\.)?")
_ALARM = re.compile("LOST|hangs|conflicting|rival|copies")     # 0.6.0 says "rival".
_STAYS = (ReplicaCause.COMMAND, ReplicaCause.CONFLICT)      # An operator needs the program.

Waiter = concurrent.futures.Future[Any] | asyncio.Future[Any]

log = logging.getLogger("corosync")


class Machine:
    """Calls the program from `dispatch()`, and gives each request its outcome."""

    def __init__(self, name: str | bytes, program: Program) -> None:
        raw = name_to_bytes(name)
        self.what = f"replica {name_from_bytes(raw)!r}"
        if not 0 < len(raw) <= NAME_BYTES_MAX or b"\0" in raw:
            raise NameTooLongError(self.what, 13, f"a name has 1 to {NAME_BYTES_MAX} bytes, and "
                                   "none of them is zero")
        self.lock = threading.Lock()
        """It is held while a callback uses the state."""
        self.closed = self._is_leaving = False
        self.outcome = ReplicaClosed.UNKNOWN
        self.awaits_skip = False
        self.failure: BaseException | None = None       # of apply() or restore()
        self.exit_request: BaseException | None = None
        """The SystemExit or KeyboardInterrupt of a callback, which an event loop passes on."""
        self._failure_is_logged = False
        self._halt: BaseException | None = None     # It has stopped the replica for good.
        self._release_time = 0.0        # Until then the work of a failed leader may go on.
        self.owner = Owner(self.what)
        self.program = program
        self.watcher: Callable[[], object] | None = None
        """It is called when the lead may have changed."""
        self.notice_is_owed = False
        """The last call of changed() has reported that this replica leads."""
        self.stepped_down = threading.Event()
        """It is clear from then on, until a call that reports the loss has returned."""
        self.stepped_down.set()
        self._notice_deadline = math.inf    # of the running call that reports the loss
        self._seen = (ReplicaState.CONNECTING, ReplicaCause.NONE)
        self._origin, self._remark = 0, ""
        self._numbers = itertools.count(1)
        self._waiters: dict[int, tuple[Waiter, bool]] = {}      # True: a barrier
        self._result: object = None
        self._stranger: tuple[int, int] = (0, 0)
        self._handle = _native.Handle()
        self.faults = Faults(self._handle, bool(program.fork))
        self._snapshots = Snapshots(self, self._handle)
        self._callbacks = _native.ReplicaCallbacks(
            _native.ReplicaApply(self._apply), _native.ReplicaSnapshot(self._snapshots.snapshot),
            _native.ReplicaRestore(self._restore), _native.ReplicaDone(self._done),
            _native.ReplicaChanged(self._changed))
        self._options = self._options_from(program)
        self.descriptors = (self._initialize(raw), *self.faults.descriptors)
        """Call `dispatch()` when one of them is readable."""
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
            digest = () if program.digest is None else (self._snapshots.digest,)
            return _native.ReplicaOptions(
                program.replicas or 0, round(program.lease * 1000), bool(program.restart),
                0 if program.wait_if_lost else _OPTION_OFF, directory=directory,
                version=program.version, digest=_native.ReplicaDigest(*digest))
        raise InvalidParameterError(self.what, CS_ERR_INVALID_PARAM, fault)

    def _initialize(self, name: bytes) -> int:
        try:
            initialize = _native.replica.initialize_2
            _ = _native.replica_quick.digest_async      # the newest one that this package needs
        except OSError as error:
            raise NotSupportedError(
                self.what, 19, "libcorosync_replica is not installed where the loader looks: name "
                "its directory in LD_LIBRARY_PATH, or run ldconfig; Corosync 3 does not have it "
                f"({error})") from error
        except AttributeError as error:
            raise NotSupportedError(self.what, 19, "libcorosync_replica is older than this "
                                    f"package; upgrade it ({error})") from error
        code = initialize(ctypes.byref(self._handle), name, self._callbacks, self._options, None)
        if code == CS_ERR_EXIST:
            raise ExistError(self.what, code, "this process runs a replica of that name already")
        check(code, self.what)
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
        if self._halt is not None:
            code = CS_ERR_FAILED_OPERATION
        elif command is None:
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

        While `awaits_skip` is true, call it after WATCH_PAUSE instead of watching the descriptors.
        """
        if self.closed:
            return False
        if self.awaits_skip and self._cause() != ReplicaCause.COMMAND:
            self._failure_forget()
        self.faults.reports_read()
        code = _native.replica_quick.dispatch(self._handle, _native.DISPATCH_ALL)
        self.awaits_skip = self._seen[1] == ReplicaCause.COMMAND
        return (code == CS_OK or self.awaits_skip) and not self.closed

    def status(self) -> ReplicaStatus:
        """Return the status at this moment."""
        native = _native.ReplicaStatus()
        self._check(_native.replica_quick.status_get_2(self._handle, native))
        return self._status_from(native)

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
        has_ended = self.closed or self._halt is not None
        return term.value if code == CS_OK and term.value != 0 and not has_ended else None

    def lease_left(self) -> tuple[int | None, float]:
        """Return the own term and the seconds until it ends, or (None, 0)."""
        status = self._status_if_open()
        has_failed = self._halt is not None or self.failure is not None
        if status is None or status.leader_until == 0 or has_failed:
            return None, 0.0
        return status.term, status.leader_until - time.monotonic()

    def resign(self) -> None:
        """See replica_resign(3)."""
        self._check(_native.replica.resign(self._handle))

    def restart(self) -> None:
        """See replica_restart(3)."""
        code = _native.replica.restart(self._handle)
        if code == CS_ERR_EXIST:
            raise ExistError(self.what, code, "the replicas have a majority, so they need no "
                             "restart")
        if code == CS_ERR_BAD_OPERATION:
            raise BadOperationError(self.what, code, "the newest state has differed from that of "
                                    "a majority; see --force in corosync-replicatool(8)")
        self._check(code)

    def step_down(self) -> BaseException | None:
        """Report the loss of the lead, after the last dispatch and before `leave()`.

        The others wait for `leave()` or for the end of the lease.  Unlike in replica_close(), the
        callback runs in its usual thread, and can still read the status.
        The result is that of `_status_report()`.
        """
        if not self.notice_is_owed:
            return None
        native = _native.ReplicaStatus()
        _native.replica.resign(self._handle)
        if _native.replica_quick.status_get_2(self._handle, native) != CS_OK:
            native.reason = b"The replica has left the group."
        native.leader_until_ns = 0
        return self._status_report(self._status_from(native))

    def notice_hangs(self) -> bool:
        """Return whether changed() hangs while it stops the leader's work."""
        return time.monotonic() >= self._notice_deadline

    def leave(self, timeout: float) -> None:
        """See replica_close(3).  It may run the callbacks of `program` in this thread."""
        self.closed = self._is_leaving = True
        outcome = ctypes.c_int()
        timeout -= self._release_prevent(timeout / 2)
        limit = math.ceil(min(max(timeout, 0) * 1000, _INT_MAX))
        # In a callback the library runs no changed(), and would leave the lease to expire.
        if threading.get_ident() == self.owner.dispatcher and self.stepped_down.is_set():
            _native.replica_hooks.release(self._handle)
        code = _native.replica.close(self._handle, limit, outcome)
        self._failure_log()
        if code != CS_OK:
            return
        self.outcome = ReplicaClosed(outcome.value)
        if self.outcome == ReplicaClosed.ENDED:
            log.warning("%s was the last one and has no directory, so its state is discarded",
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
        error.__cause__ = self.failure or self._halt
        return error

    def stopped(self) -> ReplicaStoppedError:
        """Return the exception for the use of a replica that has stopped."""
        error = ReplicaStoppedError(self.what, CS_ERR_FAILED_OPERATION,
                                    f"{ReplicaStoppedError.reason}: {self._reason()}")
        error.__cause__ = self.failure or self._halt or self._snapshots.failure
        return error

    def exit_note(self, failure: BaseException) -> None:
        """Keep the failure of a callback if it asks the program to exit."""
        if isinstance(failure, (KeyboardInterrupt, SystemExit)):
            self.exit_request = failure

    def stop(self, name: str, failure: BaseException) -> None:
        """Stop for good.  The program may still work as the leader, so the lead is not released."""
        self.exit_note(failure)
        self.faults.note_fatal(name, failure)
        if self._halt is None:
            self._halt = failure
        if self.faults.stop(name):
            self._release_time = 0.0

    def _status_from(self, native: Any) -> ReplicaStatus:
        """Add what only this package knows."""
        if native.state == ReplicaState.STOPPED and not self.owner.is_parent():
            self.faults.reports_read()     # The first snapshot may have failed in a child.
        return status_from(native, self.faults.reason_complete(
            native.reason.decode(errors="replace")))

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
            cause = f"a callback raised {text_of(self.failure, repr)}"
            # The library ends the failed command before it updates the status.
            return cause if status.state == ReplicaState.READY else f"{cause}: {reason}"
        return "the time ran out" if status.state == ReplicaState.READY else reason

    def _check(self, code: int) -> None:
        if code == CS_ERR_FAILED_OPERATION:
            raise self.stopped()
        check(code, self.what)

    def _failure_log(self) -> None:
        """No status reports a failure during close(), or one that a snapshot has mended."""
        if self.failure is not None and not self._failure_is_logged:
            self._failure_is_logged = True
            log.error("%s: a callback has failed", self.what, exc_info=self.failure)

    def _failure_forget(self) -> None:
        """The command was skipped, or the state was replaced."""
        if self._halt is None:
            self._failure_log()
            self.failure = None
            self.faults.note("apply", None)

    def _state_fail(self, failure: BaseException) -> None:
        self.failure, self._failure_is_logged = failure, False
        self.exit_note(failure)

    def _release_prevent(self, longest: float) -> float:
        """Keep a failed leader's lease from ending early, and return the seconds of the wait.

        Waiting is preferred, because the others may still need the state of this replica.  If the
        wait would exceed `longest`, the replica is stopped instead.
        """
        rest = self._release_time - time.monotonic()
        if rest <= 0 or (rest > longest and self.faults.stop("changed")):
            return 0.0
        time.sleep(rest)
        return rest

    # The C library cannot pass exceptions on, so the callbacks catch all of them.

    def _apply(self, _context: int, data: int, length: int, request: int | None) -> int:
        with self.lock:
            try:
                result = self.program.apply(ctypes.string_at(data, length))
                if result is not None:
                    async_refuse("apply", result)
                self._result = result if request else None
                return 0
            except BaseException as failure:
                self._state_fail(failure)
                self.faults.note("apply", failure)
                return -1

    def _restore(self, _context: int, data: int, length: int) -> int:
        with self.lock:
            try:
                # string_at() cannot copy 2 GiB.
                deferred_refuse("restore", self.program.restore(
                    (ctypes.c_char * length).from_address(data).raw if length > 0 else b""))
            except BaseException as failure:
                self._failure_log()
                self._state_fail(failure)
                self.faults.note_fatal("restore", failure)
                self.faults.stop("restore")
                return -1
            if self.failure is not None:
                self._failure_forget()
            return 0

    def _done(self, _context: int, request: int, outcome: int) -> None:
        result, self._result = self._result, None
        waiter, is_barrier = self._waiters.pop(request, (None, False))
        if waiter is None or waiter.done():
            return
        error = None
        if outcome != _APPLIED:
            error = self.error(is_barrier or outcome == _NOT_APPLIED)
            # A task must be cancelled before this error begins its cleanup, and not during that.
            self._watcher_call()
        elif self.failure is not None:
            self._failure_forget()
        if isinstance(waiter, asyncio.Future) and (
                self.closed or waiter.get_loop() is not self.owner.loop):
            call_in(waiter.get_loop(), settle, waiter, result, error)
            return
        try:
            if error is None:
                waiter.set_result(result)
            else:
                waiter.set_exception(error)
        except BaseException as failure:
            if isinstance(waiter, asyncio.Future):
                raise       # It comes from a signal handler, because the loop runs the callbacks.
            exception_log("%s: the callback of a future has failed", self.what, failure)
            if not self.closed:
                self.stop("of a future", failure)

    def _watcher_call(self) -> None:
        if self.watcher is not None:
            self.watcher()

    def _news_log(self, status: ReplicaStatus) -> None:
        if (status.state, status.cause) != self._seen:
            if status.state == ReplicaState.STOPPED:
                self._failure_is_logged = True
                log.error("%s has stopped: %s", self.what, self._reason(), exc_info=self.failure)
            elif status.cause == ReplicaCause.ACCESS:
                log.error("%s: %s", self.what, AccessError.reason)
            elif status.cause == ReplicaCause.VANISHED:
                log.error("%s: %s", self.what, status.reason)
        if status.origin != self._origin and status.start == ReplicaStart.LOST:
            log.warning("%s: an earlier state was lost, and this one began empty, because "
                        "wait_if_lost is off", self.what)
        if status.reason != self._remark and (
                not _NO_REMARK.fullmatch(status.reason) if status.state == ReplicaState.READY
                else status.state == ReplicaState.WAITING and _ALARM.search(status.reason)):
            self._remark = status.reason
            log.warning("%s: %s", self.what, status.reason)
        self._seen, self._origin = (status.state, status.cause), status.origin

    def _changed(self, _context: int, pointer: Any) -> None:
        if self._is_leaving:        # step_down() reports the loss of the lead.
            return
        native = pointer.contents
        status = self._status_from(native)
        self._watcher_call()
        self._news_log(status)
        if (stranger := (native.stranger_node, native.stranger_pid)) != self._stranger:
            self._stranger = stranger
            log.warning("%s ignores messages of node %d process %d, which is not a replica",
                        self.what, *stranger)
        if (failure := self._status_report(status)) is not None:
            self.stop("changed", failure)
        if native.leader_until_ns == 0:     # The library releases the lead when this call returns.
            self._release_prevent(math.inf)

    def _status_report(self, status: ReplicaStatus) -> BaseException | None:
        """Call changed(), and return its exception if that means that the program is to end."""
        if self.program.changed is None:
            return None
        has_led = self.notice_is_owed
        if has_led and status.leader_until == 0:
            self._notice_deadline = time.monotonic() + max(HANG_TIME, 2 * self.program.lease)
        leads = self.notice_is_owed = status.leader_until != 0
        if leads:
            self.stepped_down.clear()
        if leads and self.closed:       # Another thread may be handing the lead over already.
            return None
        failure: BaseException | None = None
        try:
            deferred_refuse("changed", self.program.changed(status))
        except BaseException as caught:
            failure = caught
            exception_log("%s: the callback changed() has failed", self.what, failure)
        fatal = None if isinstance(failure, Exception) else failure
        if fatal is not None and (leads or has_led):
            self.faults.note_fatal("changed", fatal)
            self._release_time = time.monotonic() + self.program.lease
        if fatal is None:
            self.faults.note_changed((leads, status.state, status.leader, status.term),
                                     leads != has_led, failure)
        if not leads:
            self._notice_deadline = math.inf
            self.stepped_down.set()
        return fatal

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The failures of a replica's callbacks, and the text that they add to its status."""

from __future__ import annotations

import contextlib
import ctypes
import inspect
import logging
import os
import traceback
import weakref
from collections.abc import Callable
from types import AsyncGeneratorType, CoroutineType, GeneratorType

from . import _native
from ._descriptors import pipe_open
from .errors import CS_ERR_FAILED_OPERATION, CS_OK

_TEXT_LENGTH_MAX = 200
_UNCUT_LENGTH = 45      # The library's reason has room for this many characters of a clause.
_REPORT_BYTES = 1024    # A pipe transfers a report of this size in one piece.
_WARNED = ("changed", "snapshot", "digest", "work")     # The replica stays ready if these fail.


def callback_check(name: str, callback: object) -> None:
    """Raise if a call of the callback would not run its body."""
    for function in (callback, getattr(callback, "__call__", None)):
        if inspect.iscoroutinefunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"{name}() must not be defined with async")
        if inspect.isgeneratorfunction(function):
            raise TypeError(f"{name}() must not be a generator")


def async_refuse(name: str, result: object) -> None:
    """A lambda or a decorator can hide that a callback is defined with async."""
    if isinstance(result, CoroutineType):
        result.close()
    if isinstance(result, (CoroutineType, AsyncGeneratorType)):
        raise TypeError(f"{name}() must not be defined with async")


def deferred_refuse(name: str, result: object) -> None:
    """Raise TypeError if the callback returned a coroutine or generator, which would never run."""
    async_refuse(name, result)
    if isinstance(result, GeneratorType):
        raise TypeError(f"{name}() must not be a generator")


def exception_log(message: str, what: str, failure: BaseException) -> None:
    """A log handler that raises must not keep a callback from returning its failure."""
    try:
        logging.getLogger("corosync").error(message, what, exc_info=failure)
    except Exception:
        traceback.print_exc()


def text_of(failure: BaseException, convert: Callable[[object], str]) -> str:
    """Apply `str` or `repr`, which run code of the program that can fail too."""
    try:
        return convert(failure)
    except Exception:
        return "<unprintable>"


def _describe(failure: BaseException) -> str:
    text = text_of(failure, str)[:_TEXT_LENGTH_MAX]
    line = "".join(letter if letter.isprintable() else " " for letter in text).strip(" .")
    return type(failure).__name__ + (f": {line}" if line else "")


class Faults:
    """The callbacks that count as failed."""

    def __init__(self, handle: ctypes.c_uint64, forks: bool) -> None:
        self._handle = handle
        self._clauses: dict[str, str] = {}
        self._fatal: set[str] = set()
        self._situation: tuple[object, ...] = ()        # in which changed() has failed
        self._pipe = pipe_open() if forks else ()
        for descriptor in self._pipe:
            os.set_blocking(descriptor, False)
            weakref.finalize(self, os.close, descriptor).atexit = False
        self.descriptors = self._pipe[:1]
        """When one of them is readable, `reports_read()` has something to do."""

    def __contains__(self, name: str) -> bool:
        return name in self._clauses

    def note(self, name: str, failure: BaseException | None) -> None:
        """Record the outcome of a callback.  None means that it works again."""
        self._set(name, "" if failure is None else _describe(failure))

    def note_hang(self, name: str) -> None:
        """Record that a callback has not ended in time."""
        self._set(name, "a lease after its stop", "is still running")

    def note_changed(self, situation: tuple[object, ...], lead_has_changed: bool,
                     failure: BaseException | None) -> None:
        """Record the outcome of changed().  `situation` begins with whether the replica leads.

        A new warning causes another call in the same situation, which proves nothing, and so
        changes nothing.  If the failed call was to start or stop the work of the leader, only the
        next change of the lead is a new situation.
        """
        if self._situation and situation[:len(self._situation)] == self._situation:
            return
        self._situation = () if failure is None else situation[:1 if lead_has_changed else None]
        self.note("changed", failure)

    def report(self, failure: BaseException | None) -> None:
        """Send the outcome of snapshot() from a forked child to its parent."""
        text = "" if failure is None else _describe(failure)
        with contextlib.suppress(OSError):      # The library still learns the outcome.
            os.write(self._pipe[1], text.encode()[:_REPORT_BYTES].ljust(_REPORT_BYTES))

    def reports_read(self) -> None:
        """Record what forked children have reported."""
        for descriptor in self.descriptors:
            with contextlib.suppress(BlockingIOError):
                while report := os.read(descriptor, _REPORT_BYTES):
                    self._set("snapshot", report.decode(errors="replace").rstrip())

    def note_fatal(self, name: str, failure: BaseException) -> None:
        """Record a failure that ends the replica.  The first one of a callback is the cause."""
        if name not in self._fatal:
            self._fatal.add(name)
            self._clauses[name] = f"{name} has raised {_describe(failure)}"

    def stop(self, name: str) -> bool:
        """Stop for that failure, without a release of the lead.  False: it is closed."""
        return self.stop_with(f"The callback {self._clauses[name]}.")

    def stop_with(self, reason: str) -> bool:
        """Do the same for a reason that is no failure of a callback."""
        return self._hook_call("stop", reason)

    def reason_complete(self, reason: str) -> str:
        """Append the failures that the library's reason does not name."""
        return reason + "".join(f" The callback {clause}." for clause in [*self._clauses.values()]
                                if clause[:_UNCUT_LENGTH] not in reason)

    def _set(self, name: str, description: str, verb: str = "has raised") -> None:
        if name in self._fatal:
            return
        if description:
            self._clauses[name] = f"{name} {verb} {description}"
        elif self._clauses.pop(name, None) is None:
            return
        shown = None
        while (text := self._warning()) != shown:   # Another thread may change it meanwhile.
            self._hook_call("warn", f"its callback {text}." if text else None)
            shown = text

    def _warning(self) -> str:
        return ". Its callback ".join(filter(None, map(self._clauses.get, _WARNED)))

    def _hook_call(self, name: str, text: str | None) -> bool:
        hook = getattr(_native.replica_hooks, name)
        code = hook(self._handle, None if text is None else text.encode())
        return code in (CS_OK, CS_ERR_FAILED_OPERATION)     # It may have stopped earlier.

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The check that replay and restore give the same state.

Each run differs from the one that it is compared with in a single respect, which is then the likely
cause of a difference.
"""

from __future__ import annotations

import contextlib
import inspect
import io
import itertools
import operator
import os
import pickle
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from types import ModuleType
from typing import Any, NamedTuple

from ._program import Data, to_bytes
from ._testing_run import Order, Report, Start, Step
from ._testing_sandbox import Sandbox

_SCRIPT = """\
import os, pathlib, sys
path = pathlib.Path(sys.argv.pop())
sys.path[:] = sys.argv[1:]
del sys.argv[1:]
from corosync._testing_run import main
main(path)
os._exit(0)     # The program may have left threads.
"""
_HASH_SEEDS = range(2, 7)       # The first one is that of all other runs.
_YEAR = 365 * 24 * 3600
_CLOCK_SHIFT = ((100 * 24 + 13) * 60 + 31) * 60 + 31     # It changes each field of a date.
_FUTURE = 133 * _YEAR       # after the deadlines in tests, and before 32 bits overflow
_EXCERPT_LENGTH = 120

_RANDOM = ("apply() uses something that differs between processes.  Put random numbers, ids and "
           "times into the command.")
_CLOCK = "apply() reads the clock.  Put the time into the command."
_HASH = "apply() depends on hash() or on the order of a set.  Use sorted(), a dict or hashlib."
_CANONICAL = "Compute it from a canonical form, such as json.dumps(state, sort_keys=True)."
_OMITS = "snapshot() omits a part of the state, or restore() does not rebuild it exactly."
_KEEPS = "restore() keeps a part of the earlier state.  It must replace all of it."
_UNPINNED = "{}() returns a function that reads the live state.  Pin a view before returning."


class ReplayError(AssertionError):
    """Replicas of the program would diverge or stop."""

    __module__ = "corosync.testing"
    command: int | None = None
    """The number of the first command that shows it, from 1.  0 is the state before any."""


class _Difference(NamedTuple):
    position: int
    subject: str        # "digest", "snapshot", "result" or "variable"
    text: str


class _Finding(NamedTuple):
    position: int
    text: str
    cause: str


def _excerpts(one: str, other: str) -> str:
    equal = sum(1 for _ in itertools.takewhile(bool, map(operator.eq, one, other)))
    first = max(0, equal - _EXCERPT_LENGTH // 2)
    return "".join(f"\n    {'...' if first else ''}{text[first:first + _EXCERPT_LENGTH]}"
                   f"{'...' if len(text) > first + _EXCERPT_LENGTH else ''}"
                   for text in (one, other))


def _changing(steps: dict[int, Step]) -> set[str]:
    return {name for one, other in itertools.pairwise(steps.values())
            for name, _ in one.variables.items() ^ other.variables.items()}


def _program_pickle(program: object) -> tuple[bytes, dict[str, str]]:
    """Return the reference to the program, and the files of the modules that it needs."""
    modules = [program] if inspect.ismodule(program) else []

    class Pickler(pickle.Pickler):
        def reducer_override(self, value: Any) -> Any:
            if (module := inspect.getmodule(value)) is not None:
                modules.append(module)
            return NotImplemented

    advice = "the program must be a module, or a class or function at the top level of a file"
    if not modules and not callable(program):
        raise TypeError(f"{advice}, not {type(program).__name__}")
    data = io.BytesIO()
    try:
        Pickler(data).dump(program.__name__ if inspect.ismodule(program) else program)
    except (pickle.PicklingError, AttributeError) as error:
        raise TypeError(f"{advice}: {error}") from None
    files = {module.__name__: os.path.abspath(path) for module in modules
             if os.path.isfile(path := getattr(module, "__file__", None) or "")}
    if "__main__" in {module.__name__ for module in modules} - files.keys():
        raise TypeError(advice)
    return data.getvalue(), files


class _Check:
    def __init__(self, sandbox: Sandbox, order: Order, points: list[int], timeout: float) -> None:
        self._sandbox, self._order, self._points, self._timeout = sandbox, order, points, timeout
        self._first = self._run(kept=frozenset(points), watches=True)
        self._failure_raise(self._first)
        self._state = set(self._first.changed_by_apply)
        """The variables that commands change.  Others, such as a path, may differ."""
        self._bookkeeping = _changing(self._first.runs[0]) - self._state
        """The variables that only snapshot() or digest() changes."""

    def findings(self) -> Iterator[list[_Finding]]:
        """Each stage assumes that those before it have found nothing."""
        yield list(self._replays_check())
        yield list(self._restores_check())
        yield list(self._overwrites_check())
        yield list(self._views_check())

    def error(self, finding: _Finding) -> ReplayError:
        """Return the exception for a finding."""
        error = ReplayError(f"{self._place(finding.position)}: {finding.text}"
                            + (f"\nLikely cause: {finding.cause}" if finding.cause else ""))
        error.command = finding.position
        return error

    def _place(self, position: int) -> str:
        if position == 0:
            return "before the first command"
        command = self._order.commands[position - 1]
        return f"command {position}, {command[:80]!r}{'...' if len(command) > 80 else ''}"

    def _run(self, hash_seed: int = _HASH_SEEDS[0], **changes: Any) -> Report:
        """All runs use the same directory, because the state may contain its path."""
        top, order = self._sandbox.directory, self._order._replace(**changes)
        shutil.rmtree(order.directory, ignore_errors=True)
        order.directory.mkdir()
        (top / "order").write_bytes(pickle.dumps(order))
        path = [os.path.abspath(entry) for entry in sys.path]
        with open(top / "output", "wb") as output:
            process = self._sandbox.spawn(
                "replay/", [sys.executable, "-c", _SCRIPT, *path, top / "order"],
                {**os.environ, "PYTHONHASHSEED": str(hash_seed), "TMPDIR": str(top),
                 "COROSYNC_INSTANCE": self._sandbox.name},      # No daemon has this name.
                cwd=order.directory, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        try:
            status = process.wait(self._timeout)
        except subprocess.TimeoutExpired:
            raise ReplayError(f"a replay takes more than {self._timeout} s; importing the program "
                              "must not start it") from None
        if not isinstance(report := pickle.loads((top / "order").read_bytes()), Report):
            raise ReplayError(f"a replay has exited with status {status}:\n"
                              + (top / "output").read_text(errors="replace")[-2000:])
        return report

    def _failure(self, report: Report, start: Start) -> _Finding:
        """The exception has ended the report's last run, which began at `start`."""
        position = max(report.runs[-1], default=start.position - 1) + 1
        return _Finding(position, f"{report.activity} raises an exception:\n{report.failure}", "")

    def _failure_raise(self, report: Report) -> None:
        if report.failure is not None and not report.runs:
            raise ReplayError(f"the program cannot be loaded:\n{report.failure}")
        if report.failure is not None:
            raise self.error(self._failure(report, Start()))

    def _step_compare(self, one: Step, other: Step) -> tuple[str, str] | None:
        """Snapshots of equal states may differ, so they are the last resort."""
        for name in sorted(self._state):
            values = [step.variables.get(name, "<missing>") for step in (one, other)]
            if values[0] != values[1]:
                return "variable", f"`{name}` differs{{}}:{_excerpts(*values)}"
        if one.result is not None and other.result is not None and one.result != other.result:
            return "result", f"the result differs{{}}:{_excerpts(one.result, other.result)}"
        if one.digest != other.digest:
            return "digest", "the digest differs{}"
        if not self._state and one.digest is None and one.snapshot != other.snapshot:
            return "snapshot", "the snapshot differs{} (if equal states may, add a digest)"
        return None

    def _compare(self, one: dict[int, Step], other: dict[int, Step],
                 when: str) -> _Difference | None:
        self._state |= (_changing(one) | _changing(other)) - self._bookkeeping
        for position in sorted(one.keys() & other.keys()):
            if (found := self._step_compare(one[position], other[position])) is not None:
                return _Difference(position, found[0], found[1].replace("{}", f" {when}", 1))
        return None

    def _digest_blame(self, reason: str) -> str:
        if self._first.digest_is_pickle:
            reason = "uses pickle, whose bytes differ for equal states"
        elif self._first.digest_is_snapshot:
            reason = "returns the snapshot, whose bytes differ for equal states"
        return f"digest() {reason}.  {_CANONICAL}"

    def _replays_check(self) -> Iterator[_Finding]:
        """All replicas adopt the first state of one, so that state may be random."""
        start = Start(0, self._first.snapshots[0])
        base = self._run(starts=(start,))
        variants: list[tuple[str, dict[str, Any]]] = [
            (_RANDOM, {}), (_CLOCK, {"clock": 0}),
            (_CLOCK, {"clock": _FUTURE + (int(time.time()) + _CLOCK_SHIFT) % _YEAR}),
            *((_HASH, {"hash_seed": seed}) for seed in _HASH_SEEDS[1:])]
        earliest = len(self._order.commands) + 1
        for cause, changes in variants:
            if earliest == 0:
                return
            other = self._run(starts=(start,), **changes)
            if "clock" in changes and other.activity == "snapshot()":
                other.failure = None    # A format such as ZIP cannot store every date.
            found = self._compare(base.runs[0], other.runs[0], "between two processes")
            if found is None and other.failure is not None and base.failure is None:
                failure = self._failure(other, start)
                found = _Difference(failure.position, "result", f"in some processes {failure.text}")
            if found is not None and found.position < earliest:
                earliest = found.position
                yield _Finding(found.position, found.text, self._replay_blame(found, cause, start))

    def _replay_blame(self, found: _Difference, cause: str, start: Start) -> str:
        if found.position == 0 and found.subject != "digest":
            return _OMITS
        calls = self._run(starts=(start,), traced=found.position,
                          commands=self._order.commands[:found.position]).calls
        if calls:
            return f"apply() calls {'; '.join(calls)}.  {cause.partition('.  ')[2]}"
        if found.subject == "digest" and (self._state or found.position == 0):
            return self._digest_blame("depends on the process, for example on the order of a set")
        return cause

    def _restored_check(self, report: Report, index: int, start: Start) -> _Difference | None:
        """Compare one run of the report with the first process."""
        when = ("after a restore of the first state" if start.position == 0
                else f"after a restore of the snapshot of command {start.position}")
        found = self._compare(self._first.runs[0], report.runs[index], when)
        if found is None and report.failure is not None and index == len(report.runs) - 1:
            failure = self._failure(report, start)
            return _Difference(failure.position, "result", f"{when}, {failure.text}")
        return found

    def _starts(self) -> list[Start]:
        return [Start(position, self._first.snapshots[position]) for position in self._points]

    def _restores_check(self) -> Iterator[_Finding]:
        earliest = len(self._order.commands) + 1
        for start in self._starts():
            if start.position >= earliest:
                return
            if (found := self._restored_check(self._run(starts=(start,)), 0, start)) is not None:
                earliest = min(earliest, found.position)
                yield _Finding(found.position, found.text, self._restore_blame(found))

    def _restore_blame(self, found: _Difference) -> str:
        if found.subject == "variable":
            return f"{_OMITS}  If the variable is only a cache, name it in `ignore`."
        if found.subject != "digest":
            return _OMITS
        blame = self._digest_blame("changes with a restore, as the bytes of pickle do")
        return blame if self._state else f"{_OMITS}  Or {blame}"

    def _overwrites_check(self) -> Iterator[_Finding]:
        """A replica that has fallen behind, or gets a backup, already has a state."""
        starts = (Start(), *self._starts())
        report = self._run(starts=starts)
        for index, start in enumerate(starts[1:len(report.runs)], 1):
            if (found := self._restored_check(report, index, start)) is not None:
                yield _Finding(found.position, found.text, _KEEPS)
                return

    def _views_check(self) -> Iterator[_Finding]:
        if not self._first.has_views:
            return
        start = self._starts()[0]
        report = self._run(starts=(start,), pins=True, kept=frozenset(self._points))
        if (found := self._restored_check(report, 0, start)) is not None:
            text = found.text.replace("after a restore of the first state", "with pinned views")
            yield _Finding(found.position, text, "a pinned view is not independent of apply().")
        for position in report.late_digests[:1]:
            yield _Finding(position + 1, "it changes a digest that was pinned before it",
                           _UNPINNED.format("digest"))
        for start in map(Start._make, report.late_snapshots.items()):
            if self._restored_check(self._run(starts=(start,)), 0, start) is not None:
                yield _Finding(start.position + 1, "it changes a snapshot that was pinned before "
                               "it", _UNPINNED.format("snapshot"))
                return


def check_replay(program: ModuleType | Callable[..., object], commands: Iterable[Data], *,
                 ignore: Iterable[str] = (), restores: int = 8, timeout: float = 120) -> None:
    """Raise `ReplayError` unless all replicas of the program would have the same state.

    `program` is a module with `apply`, `snapshot`, `restore` and perhaps `digest`, or a class or
    function that returns such an object.  It runs in an empty directory, and gets the path of that
    if it needs an argument.

    Fresh processes apply the commands, with other clocks and hash seeds.  Others restore one of
    `restores` snapshots, at least two, and apply the rest.  After each command, the result, the
    digest and the variables that commands change must be equal.  `ignore` names variables that may
    differ.  Each process may take `timeout` seconds.
    """
    if isinstance(commands, (str, bytes)) or isinstance(ignore, str):
        raise TypeError("commands and ignore must be lists")
    data = [to_bytes(command) for command in commands]
    if not data or restores < 2:
        raise ValueError("the check needs at least one command and two restores")
    pickled, files = _program_pickle(program)
    points = sorted({len(data) * index // (restores - 1) for index in range(restores)})
    ignored = frozenset(name.removeprefix("self.") for name in ignore)
    with contextlib.closing(Sandbox()) as sandbox:
        order = Order(pickled, files, sandbox.directory / "program", data, ignored)
        check = _Check(sandbox, order, points, timeout)
        for findings in check.findings():
            if findings:
                raise check.error(min(findings, key=lambda finding: finding.position))

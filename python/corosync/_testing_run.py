# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A fresh process of `check_replay()`, which runs the program and records what it observes."""

from __future__ import annotations

import hashlib
import importlib
import importlib.util
import inspect
import io
import pickle
import random
import sys
import tempfile
import threading
import traceback
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from types import FrameType, ModuleType
from typing import Any, NamedTuple

from ._faults import async_refuse, deferred_refuse
from ._snapshots import _file_write, _result_bytes
from ._testing_clock import clock_set
from ._testing_state import Describer, is_library, variables_of

_BLOCKED_TIME = 0.5     # after which a pinned view is released, in case `apply` waits for it
_MAIN = "__replayed_main__"     # Under this name, a script does not run its main program.
_SOURCES = {
    "time": {"time", "time_ns", "monotonic", "monotonic_ns", "perf_counter", "perf_counter_ns",
             "process_time", "clock_gettime", "localtime", "gmtime", "strftime", "ctime"},
    "posix": {"urandom", "getrandom", "getpid", "listdir", "scandir"},
    "builtins": {"hash", "id"},
}


class Start(NamedTuple):
    """Restore a snapshot, if there is one, and apply the commands from an index on."""

    position: int = 0
    snapshot: bytes | None = None


class Order(NamedTuple):
    """What one process is to do."""

    program: bytes      # a pickled function, or the name of a module
    files: dict[str, str]       # of the modules that it names
    directory: Path
    commands: list[bytes]
    ignored: frozenset[str]
    starts: tuple[Start, ...] = (Start(),)
    kept: frozenset[int] = frozenset()      # the positions whose snapshots are returned
    watches: bool = False       # The variables are also read directly after each command.
    pins: bool = False      # Each pinned view is also read after the next command.
    traced: int | None = None       # the number of the command whose calls are recorded
    clock: int | None = None        # the time at which the process seems to start


class Step(NamedTuple):
    """What is seen after a command, or at a start."""

    result: str | None
    variables: dict[str, str]
    digest: str | None
    snapshot: str


class Report:
    """What one process has observed.  A position is the number of applied commands."""

    def __init__(self) -> None:
        self.runs: list[dict[int, Step]] = []       # one for each start
        self.snapshots: dict[int, bytes] = {}
        self.late_snapshots: dict[int, bytes] = {}      # They differ from the immediate ones.
        self.late_digests: list[int] = []
        self.changed_by_apply: set[str] = set()
        self.calls: list[str] = []
        self.has_views = False
        self.digest_is_pickle = False
        self.digest_is_snapshot = False
        self.activity = "loading the program"
        self.failure: str | None = None


def _module_load(name: str, files: dict[str, str]) -> ModuleType:
    """A script cannot be imported by its name, and neither can some modules of pytest."""
    if name != "__main__":
        try:
            return importlib.import_module(name)
        except ModuleNotFoundError as error:
            if name not in files or not f"{name}.".startswith(f"{error.name}."):
                raise
    alias = _MAIN if name == "__main__" else name
    if alias not in sys.modules:
        specification = importlib.util.spec_from_file_location(alias, files[name])
        if specification is None or specification.loader is None:
            raise ImportError(f"{files[name]} is not a module")
        sys.modules[alias] = importlib.util.module_from_spec(specification)
        specification.loader.exec_module(sys.modules[alias])
    return sys.modules[alias]


def _program_make(order: Order) -> Any:
    class Unpickler(pickle.Unpickler):
        def find_class(self, module: str, name: str) -> Any:
            return super().find_class(_module_load(module, order.files).__name__, name)

    program = Unpickler(io.BytesIO(order.program)).load()
    if isinstance(program, str):
        return _module_load(program, order.files)
    try:
        inspect.signature(program).bind()
    except TypeError:
        return program(order.directory)
    return program()


def _source_name(function: Any) -> str | None:
    """Return the name of a built-in function whose result differs between processes."""
    owner = getattr(function, "__self__", None)
    module, name = getattr(function, "__module__", None), function.__name__
    if isinstance(owner, random.Random):
        return f"random.{name}"
    if isinstance(owner, type) and name in ("now", "utcnow", "today"):
        return f"{owner.__name__}.{name}"
    if name in _SOURCES.get(module or "", ()):
        return f"{module}.{name}".removeprefix("builtins.").replace("posix.", "os.")
    return None


def _call_describe(name: str, frame: FrameType | None) -> str | None:
    """Name the outermost function of the library, and the program's line that calls it."""
    while frame is not None and is_library(module := frame.f_globals.get("__name__", "")):
        if module.partition(".")[0] in ("logging", "importlib", "corosync"):
            return None
        name, frame = f"{module}.{frame.f_code.co_name}", frame.f_back
    if frame is None:
        return None
    return f"{name}() in {frame.f_code.co_filename}, line {frame.f_lineno}"


@contextmanager
def _calls_record(calls: list[str]) -> Iterator[None]:
    def profile(frame: FrameType, event: str, function: Any) -> None:
        name = _source_name(function) if event == "c_call" else None
        if name and (call := _call_describe(name, frame)) and call not in calls:
            calls.append(call)

    sys.setprofile(profile)
    try:
        yield
    finally:
        sys.setprofile(None)


def _snapshot_finish(view: Any) -> bytes:
    if not callable(view):
        return _result_bytes("snapshot", view)
    with tempfile.TemporaryFile(buffering=0) as file:
        _file_write(view, file.fileno())
        file.seek(0)
        return file.read()


def _digest_finish(view: Any) -> bytes:
    return _result_bytes("digest", view() if callable(view) else view)


def _checksum(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


class _Runner:
    def __init__(self, order: Order, report: Report, pool: ThreadPoolExecutor) -> None:
        self._order, self._report, self._pool = order, report, pool
        self._program = _program_make(order)
        self._digest = getattr(self._program, "digest", None)
        self._pinned: dict[str, Callable[[Any], bytes]] = {}

    def run(self, start: Start) -> None:
        """Apply the commands after the start, and record each step."""
        steps: dict[int, Step] = {}
        self._report.runs.append(steps)
        if start.snapshot is not None:
            self._report.activity = "restore()"
            deferred_refuse("restore", self._program.restore(start.snapshot))
        steps[start.position] = self._observe(start.position, None)
        for number in range(start.position + 1, len(self._order.commands) + 1):
            with self._views_pinned(number - 1, steps[number - 1]):
                result = self._apply(number)
            if self._order.watches:
                after = variables_of(self._program, self._order.ignored)
                self._report.changed_by_apply.update(
                    name for name, _ in steps[number - 1].variables.items() ^ after.items())
            steps[number] = self._observe(number, result)

    def _apply(self, number: int) -> str:
        self._report.activity = "apply()"
        command = self._order.commands[number - 1]
        if number == self._order.traced:
            with _calls_record(self._report.calls):
                result = self._program.apply(command)
        else:
            result = self._program.apply(command)
        async_refuse("apply", result)
        return Describer(self._order.ignored).text(result)

    def _bytes_of(self, name: str, finish: Callable[[Any], bytes]) -> bytes:
        self._report.activity = f"{name}()"
        if not callable(view := getattr(self._program, name)()):
            return finish(view)
        self._pinned[name], self._report.has_views = finish, True
        return self._pool.submit(finish, view).result()

    def _observe(self, position: int, result: str | None) -> Step:
        self._pinned.clear()
        snapshot, digest = self._bytes_of("snapshot", _snapshot_finish), None
        if position in self._order.kept:
            self._report.snapshots[position] = snapshot
        if self._digest is not None:
            digest = self._bytes_of("digest", _digest_finish)
            self._report.digest_is_snapshot = digest == snapshot
            self._report.digest_is_pickle |= digest[:1] == b"\x80" and digest[-1:] == b"."
        self._report.activity = "reading the program's variables"
        return Step(result, variables_of(self._program, self._order.ignored),
                    None if digest is None else _checksum(digest), _checksum(snapshot))

    @contextmanager
    def _views_pinned(self, position: int, step: Step) -> Iterator[None]:
        """Pin the views before the block, and read them after it."""
        applied = threading.Event()

        def finish_later(name: str, view: Any) -> bytes:
            applied.wait(_BLOCKED_TIME)
            return self._pinned[name](view)

        futures = {name: self._pool.submit(finish_later, name, getattr(self._program, name)())
                   for name in self._pinned if self._order.pins}
        try:
            yield
        finally:
            applied.set()
        for name, future in futures.items():
            self._report.activity = f"the function that {name}() returned"
            data = future.result()
            if name == "digest" and _checksum(data) != step.digest:
                self._report.late_digests.append(position)
            elif name == "snapshot" and _checksum(data) != step.snapshot:
                self._late_keep(position, data)

    def _late_keep(self, position: int, snapshot: bytes) -> None:
        if len(self._report.late_snapshots) < len(self._order.kept):
            self._report.late_snapshots[position] = snapshot


def main(path: Path) -> None:
    """Replace the order in the file by the report."""
    order: Order = pickle.loads(path.read_bytes())
    report = Report()
    if order.clock is not None:
        clock_set(order.clock)
    try:
        runner = _Runner(order, report, ThreadPoolExecutor(2))
        for start in order.starts:
            runner.run(start)
    except BaseException as failure:
        frames = [frame for frame in traceback.extract_tb(failure.__traceback__)
                  if frame.filename != __file__]
        report.failure = "".join(traceback.format_list(frames)
                                 + traceback.format_exception_only(type(failure), failure)).rstrip()
    path.write_bytes(pickle.dumps(report))

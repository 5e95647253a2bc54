# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Temporary directories and processes that do not outlive a test, even if it is killed.

This file is also the script of the keeper, a process that cleans up when the test has ended.  So it
imports only the standard library.
"""

from __future__ import annotations

import contextlib
import os
import select
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

Arguments = str | Sequence[str | os.PathLike[str]]

_MARK = "COROSYNC_TEST_OWNER"       # Descendants inherit it, even if they leave the session.
_MEMORY = "/dev/shm"
_SIGNAL_TIME = 30.0
_SIGNAL_PAUSE = 0.005
_KEEPER_PAUSE = 0.2


class _Process(NamedTuple):
    pid: int
    state: bytes
    has_ended: bool
    session: int
    identity: str       # Unlike the pid, this is never reused.


def _process(pid: int) -> _Process | None:
    try:
        fields = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()
        has_ended = fields[0] in b"ZX" and int(fields[17]) <= 1     # Other threads may still run.
        return _Process(pid, fields[0], has_ended, int(fields[3]), f"{pid}/{int(fields[19])}")
    except (OSError, IndexError):
        return None


def _has_mark(pid: int, prefix: str) -> bool:
    try:
        environment = b"\0" + Path(f"/proc/{pid}/environ").read_bytes()
    except OSError:
        return False
    return os.fsencode(f"\0{_MARK}={prefix}") in environment


def _processes(directory: Path, owner: str) -> list[_Process]:
    """Return the processes that were started for `owner`, and their descendants.

    A program may overwrite its environment or start a session, so both are looked at.
    """
    started: set[str] = set()
    with contextlib.suppress(FileNotFoundError):
        lines = (line.partition(" ") for line in (directory / "started").read_text().splitlines())
        started = {identity for identity, _, name in lines if name.startswith(owner)}
    everyone = [process for name in os.listdir("/proc")
                if name.isdigit() and (process := _process(int(name))) is not None]
    sessions = {process.session for process in everyone if process.identity in started
                or _has_mark(process.pid, f"{directory.name}/{owner}")} - {0, os.getsid(0)}
    return [process for process in everyone
            if process.session in sessions and not process.has_ended]


def _send(processes: list[_Process], number: signal.Signals) -> None:
    for process in processes:
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.kill(process.pid, number)


def _attempts(failure: str) -> Iterator[None]:
    deadline = time.monotonic() + _SIGNAL_TIME
    while time.monotonic() < deadline:
        yield
        time.sleep(_SIGNAL_PAUSE)
    raise TimeoutError(failure)


def _stop(directory: Path, owner: str) -> None:
    """A process may fork before its signal arrives.  One in vfork() waits for its stopped child."""
    signalled: set[str] = set()
    for _ in _attempts("the test's processes do not stop"):
        processes = _processes(directory, owner)
        running = [process for process in processes if process.state not in b"Tt"
                   and (process.state not in b"DZ" or process.identity not in signalled)]
        if not running:
            return
        _send(running, signal.SIGSTOP)
        signalled.update(process.identity for process in running)


def _kill(directory: Path, owner: str) -> None:
    for _ in _attempts("the test's processes do not exit"):
        if not (processes := _processes(directory, owner)):
            return
        _send(processes, signal.SIGSTOP)        # None may notice the end of another.
        _send(processes, signal.SIGKILL)


def _remove(directory: Path) -> None:
    shutil.rmtree(directory, ignore_errors=True)
    for parent, names, _ in os.walk(directory):     # A test may have removed permissions.
        for path in (Path(parent, name) for name in names):
            if not path.is_symlink():
                path.chmod(0o700)
    if directory.exists():
        shutil.rmtree(directory)


def _clean(directory: Path, memory: Path) -> None:
    try:
        _kill(directory, "")
    finally:
        _remove(memory)
        _remove(directory)


class Sandbox:
    """Each process has an owner, such as "node1/daemon/".  A prefix selects several owners."""

    def __init__(self) -> None:
        self.name = f"test-{os.urandom(8).hex()}"
        self.directory = Path(tempfile.gettempdir(), f"corosync-{self.name}").absolute()
        self.memory = self.directory
        """A directory in memory.  With another one, a daemon would put files elsewhere."""
        if os.access(_MEMORY, os.W_OK):
            self.memory = Path(_MEMORY, self.directory.name)
        self.is_closed = False
        self._pid = os.getpid()
        self._children: list[subprocess.Popen[Any]] = []
        self._keeper = subprocess.Popen(
            [sys.executable, "-I", "-S", __file__, str(self._pid), self.directory, self.memory],
            stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, cwd="/", start_new_session=True,
            env={name: value for name, value in os.environ.items() if name != _MARK})
        try:
            for directory in {self.directory, self.memory}:
                directory.mkdir(0o700)
        except BaseException:
            self.close()
            raise

    @property
    def is_inherited(self) -> bool:
        """This process is a forked child of the one that has to clean up."""
        return os.getpid() != self._pid

    def spawn(self, owner: str, arguments: Arguments, env: Mapping[str, str],
              **options: Any) -> subprocess.Popen[Any]:
        """Start a process in a session of its own."""
        options.update(env={**env, _MARK: f"{self.directory.name}/{owner}"}, start_new_session=True)
        child: subprocess.Popen[Any] = subprocess.Popen(arguments, **options)
        self._children.append(child)
        if (process := _process(child.pid)) is not None:
            with open(self.directory / "started", "a") as file:
                file.write(f"{process.identity} {owner}\n")
        return child

    def stop(self, owner: str) -> None:
        """Pause the owner's processes."""
        _stop(self.directory, owner)

    def resume(self, owner: str) -> None:
        """Let the owner's processes continue."""
        _send(_processes(self.directory, owner), signal.SIGCONT)

    def kill(self, owner: str) -> None:
        """Kill the owner's processes, and wait until they have ended."""
        _kill(self.directory, owner)

    def close(self) -> None:
        """Kill all processes, and remove all files."""
        if self.is_closed or self.is_inherited:
            return
        self.is_closed = True
        _clean(self.directory, self.memory)
        self._keeper.kill()
        for child in (*self._children, self._keeper):
            with contextlib.suppress(BrokenPipeError), child:       # It closes the pipes and waits.
                pass


def _keep(test: int, directory: Path, memory: Path) -> None:
    """The end of the input is not enough, because a forked child of the test keeps it open."""
    ending: list[int] = []
    for number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda caught, _: ending.append(caught))
    while not ending and os.getppid() == test and not select.select([0], [], [], _KEEPER_PAUSE)[0]:
        pass
    _clean(directory, memory)


if __name__ == "__main__":
    _keep(int(sys.argv[1]), Path(sys.argv[2]), Path(sys.argv[3]))

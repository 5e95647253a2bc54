# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Tests of a program on a private cluster, which needs no root.

    with Cluster() as cluster:
        replicas = [node.open(Replica, "stock", apply=..., snapshot=..., restore=...)
                    for node in cluster]
        cluster[3].kill()
        replicas[0].submit(b"pears", timeout=30)

`check_replay()` needs no cluster, and checks that replay and restore give the same state.

This module is also a plugin for pytest, which shows the logs of open clusters after a failure.
With PYTEST_DONT_REWRITE here, pytest does not warn if a test has imported it before.
"""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import subprocess
import threading
import time
import unittest
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any, ParamSpec, Protocol, Self, TypeVar

from ._testing_daemon import configuration_write, installation_find, port_reserve
from ._testing_replay import ReplayError, check_replay
from ._testing_sandbox import Arguments, Sandbox
from .replica import Replica

__all__ = ["Cluster", "ClusterTestCase", "Node", "ReplayError", "check_replay"]

_NODES_MAX = 16
_WAIT_TIME = 60.0
_WAIT_PAUSE = 0.03
_LOG_LINES = 30
_INSTANCE = "COROSYNC_INSTANCE"
# These variables are meant for the test process, if a service manager has started it.
_MANAGER_VARIABLES = ("NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID", "INVOCATION_ID")

_environment_lock = threading.RLock()
_open_clusters: list[Cluster] = []


class _Closable(Protocol):
    def close(self) -> object: ...


_Parameters = ParamSpec("_Parameters")
_Opened = TypeVar("_Opened", bound=_Closable)


class Node:
    """A daemon, and the programs that `start()` and `run()` have started at it.

    Replicas, groups and other objects that are opened in a block of `with node:` connect to this
    node, and stay with it after the block.  One thread at a time can be in such a block.
    """

    def __init__(self, cluster: Cluster, nodeid: int) -> None:
        self.id = nodeid
        self.directory: Path = cluster._sandbox.directory / f"node{nodeid}"
        """An empty directory for the program's files, which survives `kill()`."""
        self.directory.mkdir()
        self._cluster = cluster
        self._sandbox = cluster._sandbox
        self._instance = f"{cluster._sandbox.name}-{nodeid}"
        self._daemon: subprocess.Popen[bytes] | None = None
        self._is_paused = False
        self._ignored: frozenset[int] = frozenset()
        self._outer_instances: list[str | None] = []

    def __repr__(self) -> str:
        return f"node {self.id}"

    def __enter__(self) -> Self:
        self._cluster._open_check()
        if not _environment_lock.acquire(timeout=_WAIT_TIME):
            raise TimeoutError("another thread stays in a block of `with node:`")
        self._outer_instances.append(os.environ.get(_INSTANCE))
        os.environ[_INSTANCE] = self._instance
        return self

    def __exit__(self, *cause: object) -> None:
        if (outer := self._outer_instances.pop()) is None:
            os.environ.pop(_INSTANCE, None)
        else:
            os.environ[_INSTANCE] = outer
        _environment_lock.release()

    def open(self, function: Callable[_Parameters, _Opened], /, *arguments: _Parameters.args,
             **options: _Parameters.kwargs) -> _Opened:
        """Open an object such as a `Replica` at this node.  The cluster closes it at its end."""
        with self:
            opened = function(*arguments, **options)
        if isinstance(opened, Replica):     # No replica remains, so a handover is useless.
            self._cluster._objects.callback(opened.close, 0)
        else:
            self._cluster._objects.callback(opened.close)
        return opened

    def start(self, arguments: Arguments, **options: Any) -> subprocess.Popen[Any]:
        """Start a program at this node, with the options of `subprocess.Popen`.

        Output that is not redirected goes into the cluster's logs.
        """
        return self._spawn("programs", arguments, **options)

    def run(self, arguments: Arguments, *, input: str | None = None, check: bool = True,
            timeout: float | None = _WAIT_TIME, **options: Any) -> subprocess.CompletedProcess[str]:
        """Run a program or a tool at this node until it ends, and return its output as text."""
        pipe = subprocess.PIPE
        options = {"stdin": pipe, "stdout": pipe, "stderr": pipe, "text": True, **options}
        with self.start(arguments, **options) as process:
            try:
                output, errors = process.communicate(input, timeout)
            finally:
                process.kill()
        if check and process.returncode != 0:
            error = subprocess.CalledProcessError(process.returncode, arguments, output, errors)
            error.add_note(f"{output or ''}{errors or ''}".rstrip())
            raise error
        return subprocess.CompletedProcess(arguments, process.returncode, output, errors)

    def kill(self, *, daemon_only: bool = False) -> None:
        """Kill the daemon and the programs, and wait until the other nodes have noticed."""
        self._end(daemon_only)
        self._cluster.wait()

    def restart(self) -> None:
        """Start the daemon, after killing it if it runs, and wait until it has joined."""
        self._end(daemon_only=True)
        self._sandbox.resume(self._owner())
        self._daemon_start()
        self._cluster.wait()

    def pause(self, *, daemon_only: bool = False) -> None:
        """Pause the daemon and the programs.  `Cluster.wait()` waits for the node's exclusion."""
        self._cluster._open_check()
        self._sandbox.stop(self._owner(daemon_only))
        self._is_paused = True

    def resume(self) -> None:
        """End a pause, and wait until the node is a member again."""
        self._cluster._open_check()
        self._sandbox.resume(self._owner())
        self._is_paused = False
        self._cluster.wait()

    @property
    def _is_up(self) -> bool:
        return self._daemon is not None and not self._is_paused

    def _owner(self, daemon_only: bool = False) -> str:
        return f"node{self.id}/{'daemon/' if daemon_only else ''}"

    def _environment(self, base: Mapping[str, str] | None = None) -> dict[str, str]:
        installation = self._cluster._installation
        if base is None:
            base = {name: value for name, value in os.environ.items()
                    if name not in _MANAGER_VARIABLES}
        return {**base, **installation.variables, _INSTANCE: self._instance,
                "PATH": os.pathsep.join([*installation.directories, *os.get_exec_path(base)]),
                "COROSYNC_MAIN_CONFIG_FILE": str(self._sandbox.directory / "corosync.conf")}

    def _log(self, kind: str) -> Path:
        return self._sandbox.directory / f"node{self.id}-{kind}.log"

    def _spawn(self, kind: str, arguments: Arguments, env: Mapping[str, str] | None = None,
               **options: Any) -> subprocess.Popen[Any]:
        self._cluster._open_check()
        with open(self._log(kind), "ab") as log:
            return self._sandbox.spawn(
                f"{self._owner()}{kind}/", arguments, self._environment(env),
                **{"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log, **options})

    def _daemon_start(self) -> None:
        files = self._sandbox.memory / f"daemon{self.id}"
        self._daemon = self._spawn("daemon", [
            self._cluster._installation.program("corosync"), "-f", "-p", "--nodeid", str(self.id),
            "--run-dir", files / "run", "--state-dir", files / "state"],
            cwd=self._sandbox.directory)
        self._ignored = frozenset()

    def _end(self, daemon_only: bool) -> None:
        self._cluster._open_check()
        self._sandbox.kill(self._owner(daemon_only))
        if self._daemon is not None:
            self._daemon.wait()
        self._daemon, self._is_paused = None, False

    def _tool(self, name: str, *arguments: str) -> subprocess.CompletedProcess[str]:
        """A tool needs no change of this process's environment, which its threads share."""
        if self._daemon is not None and (status := self._daemon.poll()) is not None:
            raise RuntimeError(f"the daemon of {self} has exited with status {status}")
        return subprocess.run([self._cluster._installation.program(name), *arguments],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              env=self._environment(), timeout=_WAIT_TIME)

    def _ignore(self, nodeids: frozenset[int]) -> str | None:
        """Return the reason if the daemon does not ignore exactly these nodes yet."""
        if nodeids != self._ignored:
            option = ["--ignore", ",".join(map(str, nodeids))] if nodeids else ["--hear-all"]
            if (answer := self._tool("corosync-cfgtool", *option)).returncode != 0:
                return f"{self} does not answer: {answer.stderr.strip()}"
            self._ignored = nodeids
        return None

    def _ring_check(self, members: list[int], needs_quorum: bool) -> str | None:
        """Return the reason if the node's ring is not the expected one yet."""
        answer = self._tool("corosync-quorumtool", "--json")
        if not answer.stdout:
            return f"{self} does not answer: {answer.stderr.strip()}"
        status = json.loads(answer.stdout)
        if (found := sorted(node["nodeid"] for node in status["members"])) != members:
            return f"{self} has the members {found} instead of {members}"
        return f"{self} has no quorum" if needs_quorum and not status["quorate"] else None


class Cluster:
    """Private daemons on loopback.  Use it in a `with` statement, or call `close()`.

    The constructor returns when all nodes have formed a ring.  `cluster[1]` is the first node.  A
    node that is unresponsive for `failure_timeout` seconds is excluded.  An exception that ends the
    `with` block gets the logs as a note.
    """

    def __init__(self, nodes: int = 3, *, failure_timeout: float = 1.0) -> None:
        if not 1 <= nodes <= _NODES_MAX:
            raise ValueError(f"a test cluster has 1 to {_NODES_MAX} nodes, not {nodes}")
        if not 0.03 <= failure_timeout <= 3600:
            raise ValueError(f"failure_timeout must be 0.03 to 3600 seconds, not {failure_timeout}")
        self._installation = installation_find()
        self._wait_time = _WAIT_TIME + 2 * failure_timeout
        self._nodes: dict[int, Node] = {}
        self._partitions = [frozenset(range(1, nodes + 1))]
        self._objects, self._ports = contextlib.ExitStack(), contextlib.ExitStack()
        self._sandbox = Sandbox()
        _open_clusters.append(self)
        try:
            configuration_write(self._sandbox.directory, self._sandbox.name,
                                [port_reserve(self._ports) for _ in range(nodes)], failure_timeout)
            self._nodes = {nodeid: Node(self, nodeid) for nodeid in range(1, nodes + 1)}
            for node in self:
                node._daemon_start()
            self.wait()
        except BaseException as failure:
            self.__exit__(type(failure), failure, None)
            raise

    def __getitem__(self, nodeid: int) -> Node:
        if nodeid not in self._nodes:
            raise KeyError(f"a node id is a number from 1 to {len(self)}, not {nodeid!r}")
        return self._nodes[nodeid]

    def __iter__(self) -> Iterator[Node]:
        return iter(self._nodes.values())

    def __len__(self) -> int:
        return len(self._nodes)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, failure: BaseException | None, traceback: object) -> None:
        try:
            _logs_attach(failure, [self])
        finally:
            self.close()

    def partition(self, *partitions: Iterable[int]) -> None:
        """Split the network, and wait for the new rings.  Unlisted nodes form one more partition.

        `partition([3])` isolates node 3.  A partition also holds for nodes that restart or resume.
        """
        listed = [[self[nodeid].id for nodeid in partition] for partition in partitions]
        nodeids = list(itertools.chain(*listed))
        if len(nodeids) != len(set(nodeids)):
            raise ValueError(f"a node can be in only one partition: {listed}")
        self._partitions = [frozenset(part) for part in (*listed, self._nodes.keys() - nodeids)]
        self.wait()

    def heal(self) -> None:
        """End the partition, and wait until the rings have merged."""
        self.partition()

    def wait(self) -> None:
        """Wait until each running node has a ring with those that it can reach.

        A ring with a majority of all nodes also has quorum then.
        """
        self._open_check()
        deadline = time.monotonic() + self._wait_time
        while (reason := next(filter(None, self._obstacles()), None)) is not None:
            if time.monotonic() > deadline:
                raise TimeoutError(f"after {self._wait_time:.0f} s, {reason}")
            time.sleep(_WAIT_PAUSE)

    def logs(self, lines: int | None = None) -> str:
        """Return the output of the daemons and the programs, or the last lines of each."""
        self._open_check()
        parts = []
        for node, kind in itertools.product(self, ("daemon", "programs")):
            with contextlib.suppress(FileNotFoundError), open(node._log(kind), "rb") as file:
                if text := b"".join(deque(file, lines)).decode(errors="replace").rstrip():
                    parts.append(f"--- {node}, {kind} ---\n{text}")
        return "\n".join(parts)

    def close(self) -> None:
        """Close what `Node.open()` has opened, kill all processes, and remove all files."""
        if self not in _open_clusters or self._sandbox.is_inherited:
            return
        _open_clusters.remove(self)
        with self._ports, contextlib.closing(self._sandbox), self._objects:
            for node in self:       # A paused daemon would delay its clients.
                if node._is_paused:
                    self._sandbox.kill(node._owner())

    def _open_check(self) -> None:
        if self._sandbox.is_closed:
            raise ValueError("the cluster is closed")

    def _obstacles(self) -> Iterator[str | None]:
        """Nodes relay for each other, so the rings split only after all nodes were told."""
        running = [(node, partition) for partition in self._partitions
                   for node in self if node.id in partition and node._is_up]
        for node, partition in running:
            yield node._ignore(frozenset(self._nodes.keys() - partition))
        for node, partition in running:
            members = sorted(nodeid for nodeid in partition if self[nodeid]._is_up)
            yield node._ring_check(members, 2 * len(members) > len(self))


def _logs_attach(failure: BaseException | None, clusters: Iterable[Cluster]) -> None:
    if failure is None or isinstance(failure, (KeyboardInterrupt, SystemExit, GeneratorExit)):
        return
    for cluster in [cluster for cluster in clusters if cluster in _open_clusters]:
        failure.add_note(f"\nThe logs of the test cluster:\n{cluster.logs(_LOG_LINES)}")


class _LoggingResult:
    """A `unittest.TestResult` that learns of a failure while the test's clusters are still open."""

    def __init__(self, result: unittest.TestResult) -> None:
        self._result = result

    def __getattr__(self, name: str) -> Any:
        attribute = getattr(self._result, name)

        def report(*arguments: Any) -> Any:
            if (information := arguments[-1]) is not None:
                _logs_attach(information[1], _open_clusters)
            return attribute(*arguments)

        return report if name in ("addError", "addFailure", "addSubTest") else attribute


class ClusterTestCase(unittest.TestCase):
    """A test case whose failures show the logs of open clusters, such as one of `setUp()`."""

    def run(self, result: unittest.TestResult | None = None) -> unittest.TestResult:
        """Run the test."""
        result = self.defaultTestResult() if result is None else result
        proxy: Any = _LoggingResult(result)
        super().run(proxy)
        return result


def pytest_runtest_makereport(item: Any, call: Any) -> None:
    """Add the logs of open clusters to the report of a failure."""
    if call.excinfo is not None:
        for cluster in list(_open_clusters):
            item.add_report_section(call.when, "cluster logs", cluster.logs(_LOG_LINES) + "\n")

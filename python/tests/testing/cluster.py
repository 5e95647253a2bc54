# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Tests of Cluster.  They need no daemon, but start their own."""

from __future__ import annotations

import asyncio
import contextlib
import importlib.util
import os
import random
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from corosync import Database, Group, Message, NoDaemonError, Quorum, Replica, aio
from corosync.testing import Cluster, ClusterTestCase, Node

SEED = int(os.environ.get("FAULTS_SEED", "1"))
STEPS = int(os.environ.get("FAULTS_STEPS", "8"))
TIME = 60
# One child leaves the session, and the other one has no environment.
FAMILY = "setsid sleep 300 & echo $!; env -i sleep 300 & echo $!; echo $$; exec env -i sleep 300"
DOOMED = f"""
import os, signal, subprocess, sys, time
from corosync.testing import Cluster
signal.signal(signal.SIGINT, signal.default_int_handler)
cluster = Cluster(2)
family = cluster[1].start(["sh", "-c", {FAMILY!r}], stdout=subprocess.PIPE, text=True)
pids = [family.stdout.readline().strip() for _ in range(3)]
cluster[1].pause()
if (child := os.fork()) == 0:
    time.sleep(300)
print(cluster[1].directory.parent, child, *pids, flush=True)
sys.stdin.read()
"""
FAILING = """
import unittest
from corosync.testing import Cluster, ClusterTestCase
class Block(unittest.TestCase):
    def test_good(self):
        with Cluster(1): pass
    def test_bad(self):
        with Cluster(1): self.fail()
class Prepared(ClusterTestCase):
    def setUp(self): self.enterContext(Cluster(1))
    def test_good(self): pass
    def test_bad(self): self.fail()
"""
FIXTURE = """
import pytest
pytest_plugins = ["corosync.testing"]
@pytest.fixture(scope="module")
def cluster():
    with Cluster(1) as cluster: yield cluster
def test_good(cluster): pass
def test_bad(cluster): assert False
"""


def state_of(pid: int | str) -> str:
    """Return the state of a process, which is Z if it has ended."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0]
    except OSError:
        return "Z"


def traces_of(directory: Path) -> list[str]:
    """Return the files and the processes of a cluster."""
    found = [str(path) for path in (directory, Path("/dev/shm", directory.name)) if path.exists()]
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            if directory.name.encode() in (line := path.read_bytes()):
                found.append(repr(line))
    return found


def counter_open(node: Node) -> Replica[int]:
    count = [0]

    def apply(data: bytes) -> int:
        count[0] += int(data)
        return count[0]

    def restore(data: bytes) -> None:
        count[0] = int(data)

    return node.open(Replica, "counter", apply=apply, snapshot=lambda: b"%d" % count[0],
                     restore=restore, directory=node.directory, lease=0.3)


class ClusterTest(ClusterTestCase):
    def until(self, condition: Callable[[], object]) -> None:
        deadline = time.monotonic() + TIME
        while not condition():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.02)

    def family_start(self, node: Node) -> list[int]:
        output = node.start(["sh", "-c", FAMILY], stdout=subprocess.PIPE).stdout
        assert output is not None
        return [int(output.readline()) for _ in range(3)]

    def test_random_faults(self) -> None:
        """The rings follow a model, and each replica stays with its node."""
        generator = random.Random(SEED)
        cluster = self.enterContext(Cluster(failure_timeout=0.4))
        replicas = {node.id: counter_open(node) for node in cluster}
        self.assertEqual(replicas[1].submit(b"0", TIME), 0)
        side, running = dict.fromkeys(replicas, 0), set(replicas)
        paused: set[int] = set()
        for step in range(STEPS):
            node = cluster[generator.randint(1, 3)]
            faults = ["partition", "heal", "kill", "restart"]
            fault = generator.choice(faults + ["resume"] * 4 * (node.id in paused)
                                     + ["pause"] * 2 * (node.id in running))
            if fault in ("partition", "heal"):
                side = {nodeid: generator.randrange(2) * (fault != "heal") for nodeid in side}
                cluster.partition([nodeid for nodeid in side if side[nodeid] == 1])
            else:
                getattr(node, fault)()
                (running.add if fault in ("restart", "resume") else running.discard)(node.id)
                (paused.add if fault == "pause" else paused.discard)(node.id)
                cluster.wait()
            for nodeid in running:
                with cluster[nodeid], Quorum() as quorum:
                    self.assertEqual(set(quorum.receive(TIME).nodes),
                                     {other for other in running if side[other] == side[nodeid]},
                                     f"seed {SEED}, step {step}: {fault} {node}")
        cluster.heal()
        for node in cluster:
            node.restart()
        for nodeid, replica in replicas.items():
            replica.barrier(TIME)
            self.assertEqual(replica.status.node, nodeid)
        self.assertEqual([replica.submit(b"1", TIME) for replica in replicas.values()], [1, 2, 3])
        cluster[2].run(["corosync-replicatool", "status", "counter"])

    def test_a_partition_outlasts_restarts_and_pauses(self) -> None:
        cluster = self.enterContext(Cluster(2, failure_timeout=0.4))
        cluster[2].pause()
        cluster.partition([1], [2])
        cluster[1].restart()
        cluster[2].resume()
        cluster[2].restart()
        cluster[1].restart()
        time.sleep(0.5)
        self.assertEqual([list(node.open(Quorum).receive(TIME).nodes) for node in cluster],
                         [[1], [2]])

    def test_faults_reach_the_programs_of_one_node(self) -> None:
        cluster = self.enterContext(Cluster(2, failure_timeout=0.4))
        hit, spared = (self.family_start(node) for node in cluster)
        cluster[1].pause(daemon_only=True)
        self.assertNotIn("T", map(state_of, hit))
        cluster[1].pause()
        self.assertEqual(set(map(state_of, hit)), {"T"})
        cluster[1].resume()
        database = cluster[1].open(Database)
        cluster[1].kill(daemon_only=True)
        self.assertRaises(NoDaemonError, database.get, "totem.cluster_name")
        self.assertFalse({"T", "Z"} & set(map(state_of, hit)))
        cluster[1].kill()
        self.assertEqual(set(map(state_of, hit)), {"Z"})
        self.assertFalse({"T", "Z"} & set(map(state_of, spared)))
        cluster.close()
        self.assertEqual(set(map(state_of, spared)), {"Z"})

    def test_clusters_side_by_side(self) -> None:
        def run(number: int) -> Path:
            with Cluster(2) as cluster:
                one, two = (node.open(Group, "chat") for node in cluster)
                one.send(b"%d" % number)
                message = next(event for event in two if isinstance(event, Message))
                self.assertEqual((message.data, message.sender.node), (b"%d" % number, 1))
                cluster[1].directory.joinpath("locked").mkdir()
                cluster[1].directory.chmod(0)
                self.assertTrue(traces_of(cluster[1].directory.parent))
                return cluster[1].directory.parent

        before = dict(os.environ)
        with ThreadPoolExecutor() as pool:
            directories = list(pool.map(run, range(3)))
        self.assertEqual([traces_of(directory) for directory in directories], [[]] * 3)
        self.assertEqual(dict(os.environ), before)

    def test_asyncio(self) -> None:
        async def run(cluster: Cluster) -> list[int]:
            async with contextlib.AsyncExitStack() as stack:
                replicas = []
                for node in cluster:
                    with node:
                        replicas.append(await stack.enter_async_context(
                            aio.Replica("lengths", apply=len, snapshot=bytes, restore=len)))
                for replica in replicas:
                    await replica.submit(b"x", TIME)
                return [replica.status.node for replica in replicas]

        with Cluster(2) as cluster, self.assertLogs("corosync"):    # The state ends.
            self.assertEqual(asyncio.run(run(cluster)), [1, 2])

    def test_nothing_outlives_the_test_process(self) -> None:
        for number in (signal.SIGKILL, signal.SIGINT, None):
            with self.subTest(number), subprocess.Popen(
                    [sys.executable, "-c", DOOMED], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                    stderr=subprocess.DEVNULL, text=True, start_new_session=True) as test:
                assert test.stdin is not None and test.stdout is not None
                directory, fork, *pids = test.stdout.readline().split()
                try:
                    self.assertGreater(len(traces_of(Path(directory))), 3)
                    if number is None:
                        test.stdin.close()
                    else:
                        (os.killpg if number == signal.SIGINT else os.kill)(test.pid, number)
                    self.until(lambda: not traces_of(Path(directory)))
                    self.assertEqual(set(map(state_of, pids)), {"Z"})
                finally:
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(int(fork), signal.SIGKILL)

    def logs_check(self, text: str, runner: list[str], failures: int) -> None:
        with tempfile.TemporaryDirectory() as directory:
            Path(directory, "test_it.py").write_text(text)
            for name, count in (("test_good", 0), ("test_bad", failures)):
                result = subprocess.run([sys.executable, "-m", *runner, "-k", name], cwd=directory,
                                        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
                self.assertEqual((result.returncode, result.stdout.count("--- node 1, daemon ---")),
                                 (min(count, 1), count), result.stdout)

    def test_logs_with_unittest(self) -> None:
        self.logs_check(FAILING, ["unittest"], 2)

    @unittest.skipUnless(importlib.util.find_spec("pytest"), "pytest is not installed.")
    def test_logs_with_pytest(self) -> None:
        self.logs_check(FAILING + FIXTURE, ["pytest", "-s", "-rN"], 3)

    def test_errors(self) -> None:
        self.assertRaises(ValueError, Cluster, 0)
        self.assertRaises(ValueError, Cluster, failure_timeout=0)
        with Cluster(1) as cluster:
            node = cluster[1]
            self.assertRaisesRegex(KeyError, "1 to 1", cluster.partition, [0])
            self.assertRaisesRegex(ValueError, "only one", cluster.partition, [1], [1])
            self.assertRaises(FileNotFoundError, node.start, ["no-such-program"])
            self.assertRaises(subprocess.TimeoutExpired, node.run, ["sleep", "300"], timeout=0.1)
            with self.assertRaises(subprocess.CalledProcessError) as caught:
                node.run(["sh", "-c", "cat >&2; exit 3"], input="why")
            self.assertEqual(caught.exception.__notes__, ["why"])
            node.start(["echo", "hello"]).wait()
            self.assertIn("--- node 1, programs ---\nhello", cluster.logs())
            node.directory.with_name("authkey").unlink()
            self.assertRaisesRegex(RuntimeError, "has exited with status", node.restart)
        self.assertRaisesRegex(ValueError, "closed", node.restart)

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Each timeout holds while the daemon is frozen, and everything works afterwards."""

from __future__ import annotations

import asyncio
import contextlib
import os
import signal
import subprocess
import sys
import time
import unittest
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import corosync
from corosync import Database, Group, Membership, Quorum, QuorumGroup, Reason, aio

from .test_group import PATIENCE, message

SHORT = 0.3
LIMIT = 5.0     # It allows for a busy machine.  The C library's own limit for connecting is 10 s.
LARGE = bytes(8 << 20)


@contextlib.contextmanager
def frozen() -> Iterator[None]:
    """Stop the daemon of this test for the time of a block."""
    daemon = int(os.environ["DAEMON_PID"])
    os.kill(daemon, signal.SIGSTOP)
    try:
        for _ in range(1000):
            if "State:\tT" in Path(f"/proc/{daemon}/status").read_text():
                break
            time.sleep(0.005)
        yield
    finally:
        os.kill(daemon, signal.SIGCONT)


@unittest.skipUnless("DAEMON_PID" in os.environ, "the daemon's process is not known")
class FrozenTest(unittest.TestCase):
    """The calls run side by side, which keeps the test short."""

    def frozen_run(self, calls: dict[str, Callable[[], object]], timeouts: bool) -> None:
        with ThreadPoolExecutor(len(calls)) as pool, frozen():
            futures = {name: pool.submit(call) for name, call in calls.items()}
            for name, future in futures.items():
                with self.subTest(name):
                    self.assertIsInstance(future.exception(LIMIT),
                                          TimeoutError if timeouts else type(None))

    def test_connecting(self) -> None:
        async def connect() -> None:
            async with asyncio.timeout(SHORT), aio.Group("python.frozen.aio"):
                pass

        with Group("python.frozen") as group:
            group.receive(PATIENCE)
            self.frozen_run({
                "group": lambda: Group("python.frozen.new", timeout=SHORT),
                "quorum group": lambda: QuorumGroup("python.frozen.new", timeout=SHORT),
                "groups": lambda: corosync.groups(timeout=SHORT),
                "database": lambda: Database(timeout=SHORT),
                "changes": lambda: corosync.Changes(timeout=SHORT),
                "quorum": lambda: Quorum(timeout=SHORT),
                "votes": lambda: corosync.Votes(timeout=SHORT),
                "asyncio": lambda: asyncio.run(connect())}, timeouts=True)
        with Group("python.frozen.new") as group:
            self.assertEqual(group.receive(PATIENCE)[0], (group.me,))

    def test_questions(self) -> None:
        with (Database(timeout=1) as database, Database(timeout=1) as other,
              Quorum(timeout=1) as quorum, corosync.Votes(timeout=1) as votes,
              Group("python.frozen.leave", timeout=1) as group):
            self.frozen_run({
                "read": lambda: database["nodelist.node.0.name"],
                "keys": lambda: list(database),
                "write": lambda: other.set("python.frozen", 1),
                "changes": database.changes,
                "quorate": lambda: quorum.quorate,
                "states": lambda: quorum.receive(SHORT),
                "votes": votes.info,
                "leave": group.leave}, timeouts=True)
            self.assertEqual(database["nodelist.node.0.name"], "one")
            self.assertEqual(quorum.receive(PATIENCE).nodes, (1,))

    def test_a_call_behind_one_that_hangs_does_nothing(self) -> None:
        with Database(timeout=1) as database:
            with frozen():
                with self.assertRaises(corosync.TimedOutError):
                    database.set("python.late.first", 1)
                with self.assertRaises(corosync.TryAgainError):
                    database.set("python.late.second", 1)
            self.assertEqual(list(database.keys_of("python.late.")), ["python.late.first"])

    def test_a_timeout_of_send_means_not_sent(self) -> None:
        sent: list[bytes] = []

        def fill() -> None:
            for i in range(100000):
                group.send(b"%d" % i + bytes(100000), timeout=SHORT)
                sent.append(b"%d" % i + bytes(100000))

        with Group("python.frozen.send") as group, Group("python.frozen.idle") as idle:
            idle.receive(PATIENCE)
            self.frozen_run({"small": fill, "large": lambda: group.send(LARGE, timeout=SHORT),
                             "receive": lambda: idle.receive(SHORT)}, timeouts=True)
            group.send(b"end")
            self.assertTrue(list(iter(lambda: message(group).data, b"end")) == sent)

    def test_a_large_message_that_has_begun_keeps_its_place(self) -> None:
        with Group("python.frozen.large") as group:
            group.send(LARGE, timeout=0)
            group.send(b"behind it")
            self.assertTrue(message(group).data == LARGE)
            self.assertEqual(message(group).data, b"behind it")

    def test_close_and_join_again(self) -> None:
        group, other = Group("python.frozen.close"), QuorumGroup("python.frozen.other")
        self.frozen_run({"group": group.close, "quorum group": lambda: other.close(SHORT),
                         "database": Database().close}, timeouts=False)
        with self.assertRaises(corosync.BadHandleError):
            group.send(b"")
        with Group("python.frozen.close") as again:
            self.assertEqual(again.receive(PATIENCE)[1], {again.me: Reason.JOIN})

    def test_exit_with_an_open_group(self) -> None:
        code = "import corosync; g = corosync.Group('python.exit', timeout=1); input()"
        with Group("python.exit") as group:
            group.receive(PATIENCE)
            for daemon, reason in ((frozen(), Reason.PROCESS_DOWN),
                                   (contextlib.nullcontext(), Reason.LEAVE)):
                with subprocess.Popen([sys.executable, "-c", code], stdin=subprocess.PIPE) as other:
                    group.receive(PATIENCE)
                    with daemon:
                        other.communicate(b"\n", LIMIT)
                gone = group.receive(PATIENCE)
                assert isinstance(gone, Membership)
                self.assertEqual((other.returncode, *gone.left.values()), (0, reason))

    def test_a_timeout_of_zero_still_makes_one_attempt(self) -> None:
        with Database(timeout=0) as database, Quorum(timeout=0) as quorum:
            self.assertEqual(database["nodelist.node.0.name"], "one")
            self.assertEqual(quorum.receive(0).nodes, (1,))

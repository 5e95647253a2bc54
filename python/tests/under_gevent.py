# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Each class works or raises a clear error.  Run this with `python -m gevent.monkey`."""

from __future__ import annotations

import asyncio
import signal
import tempfile
import time
import unittest
from concurrent.futures import ThreadPoolExecutor, wait
from typing import Any

import corosync
from corosync import aio

PATIENCE = 120.0


def slow_len(data: bytes) -> int:
    """Let other greenlets run inside a callback."""
    time.sleep(0.001)
    return len(data)


OPTIONS: dict[str, Any] = {"apply": slow_len, "snapshot": bytes, "restore": slow_len, "replicas": 1,
                           "changed": lambda _: slow_len(b"")}


class GeventTest(unittest.TestCase):
    """The threads are greenlets, and the node has quorum."""

    def tearDown(self) -> None:
        self.assertEqual(signal.pthread_sigmask(signal.SIG_BLOCK, []), set())

    def test_sources_of_events_are_refused(self) -> None:
        for name, *arguments in ["Group", "a"], ["QuorumGroup", "a"], ["Changes"], ["Quorum"]:
            with self.assertRaisesRegex(corosync.NotSupportedError, f"{name} .*gevent"):
                getattr(corosync, name)(*arguments)
            with self.assertRaisesRegex(corosync.NotSupportedError, f"{name} .*gevent"):
                asyncio.run(getattr(aio, name)(*arguments).open())

    def test_questions(self) -> None:
        def ask(_: int) -> object:
            with corosync.Database() as database, corosync.Votes() as votes:
                return database["nodelist.node.0.name"], votes.info().node

        with ThreadPoolExecutor(4) as pool:
            self.assertEqual(set(pool.map(ask, range(8))), {("one", 1)})

    def test_replica(self) -> None:
        with tempfile.TemporaryDirectory() as directory, ThreadPoolExecutor(8) as pool:
            with corosync.Replica("gevent", **OPTIONS, directory=directory) as replica:
                sizes = pool.map(lambda size: replica.submit(bytes(size), PATIENCE), range(50))
                self.assertEqual(list(sizes), list(range(50)))
                self.assertFalse(wait([replica.begin(b"a")], PATIENCE).not_done)
                with replica.reading(PATIENCE):
                    self.assertIn("replica:gevent", corosync.groups())
            self.assertEqual(replica.close(), corosync.ReplicaClosed.KEPT)

    def test_replica_for_asyncio(self) -> None:
        async def run(directory: str) -> None:
            async with aio.Replica("gevent.aio", **OPTIONS, directory=directory) as replica:
                self.assertEqual(await replica.submit(b"abc", PATIENCE), 3)

        with tempfile.TemporaryDirectory() as directory:
            asyncio.run(run(directory))


if __name__ == "__main__":
    unittest.main()

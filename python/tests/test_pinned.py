# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Snapshots and digests that pin a view.  test_faults.py has their exceptions.

With PINNED_JOINS=100, that many replicas join one after the other.
"""

from __future__ import annotations

import asyncio
import os
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

import corosync
from corosync import Replica, aio

from . import bank
from .bank import PATIENCE, Bank
from .test_replica import setUpModule  # noqa: F401

JOINS = int(os.environ.get("PINNED_JOINS", "2"))


class PinnedTest(unittest.TestCase):
    """The checks run in the main thread, and the deposits in another one."""

    def setUp(self):
        self.directory = self.enterContext(tempfile.TemporaryDirectory())
        self.bank = Bank(self.directory + "/first")
        self.addCleanup(self.bank.database.close)
        self.acknowledged, self.deposits_end = 0, False
        self.turn = threading.Lock()        # Its holder may deposit, or compare the balances.

    def until(self, condition):
        end = time.monotonic() + PATIENCE
        while not condition():
            self.assertLess(time.monotonic(), end)
            time.sleep(0.005)

    def deposit_done(self, balance):
        """Each deposit is 1, so a lost or repeated one shows in the next result."""
        self.acknowledged += 1
        self.assertEqual(balance, self.acknowledged)

    def threads_deposit(self):
        with Replica(self.id(), **self.bank.arguments(1)) as replica:
            while not self.deposits_end:
                with self.turn:
                    self.deposit_done(replica.submit(b"1", PATIENCE))
                time.sleep(0.002)

    async def asyncio_deposit(self):
        async with aio.Replica(self.id(), **self.bank.arguments(1)) as replica:
            while not self.deposits_end:
                if self.turn.acquire(blocking=False):
                    try:
                        self.deposit_done(await replica.submit(b"1", PATIENCE))
                    finally:
                        self.turn.release()
                await asyncio.sleep(0.002)

    def other_start(self, number):
        other = subprocess.Popen(
            [sys.executable, bank.__file__, self.id(), f"{self.directory}/{number}"], text=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.enterContext(other)
        self.addCleanup(other.kill)
        return other

    def balance_ask(self, other):
        print(file=other.stdin, flush=True)
        return int(other.stdout.readline())

    def joins_check(self, deposit):
        with ThreadPoolExecutor(1) as pool:
            depositing = pool.submit(deposit)
            try:
                self.until(lambda: self.acknowledged or depositing.done() and depositing.result())
                self.bank.overtakes = True
                for number in range(JOINS):
                    self.join_check(self.other_start(number), awaits_digest=number == 0)
            finally:
                self.bank.overtakes, self.deposits_end = False, True
            depositing.result()
        self.assertIn("snapshot", self.bank.overtaken)
        self.assertEqual(self.bank.released, self.bank.pinned)

    def join_check(self, other, awaits_digest):
        self.balance_ask(other)
        self.until(lambda: "digest" in self.bank.overtaken or not awaits_digest)
        with self.turn:
            self.assertEqual(self.balance_ask(other), self.acknowledged)
        self.assertEqual(other.communicate(timeout=PATIENCE), ("", ""))

    def test_joins_during_deposits(self):
        self.joins_check(self.threads_deposit)

    def test_joins_during_deposits_with_asyncio(self):
        self.joins_check(lambda: asyncio.run(self.asyncio_deposit()))

    def test_the_switch_interval_is_short_only_while_a_view_is_read(self):
        def write(_file):
            intervals.append(sys.getswitchinterval())

        usual, intervals = sys.getswitchinterval(), []
        with Replica(self.id(), apply=len, snapshot=lambda: write, restore=len,
                     replicas=1, directory=self.directory + "/replica") as replica:
            replica.wait_ready(PATIENCE)
        self.assertLess(max(intervals), usual / 10)
        self.assertAlmostEqual(sys.getswitchinterval(), usual, 5)

    def test_wrong_uses_stop_the_first_start(self):
        rows = [(lambda file: b"state", False, "must write the state, and not return it"),
                (lambda file: file.write(b"state"), True, "with fork=True")]
        for number, (write, fork, text) in enumerate(rows):
            with (self.subTest(text), self.assertLogs("corosync"),
                  self.assertRaisesRegex(corosync.ReplicaStoppedError, text),
                  Replica(f"{self.id()}{number}", apply=len, snapshot=lambda: write, restore=len,
                          replicas=1, fork=fork, directory=f"{self.directory}/{number}") as one):
                one.wait_closed()

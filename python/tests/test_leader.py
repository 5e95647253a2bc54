# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""`while_leading()` on one node, where a replica that resigns regains the lead at once.

test/cluster/python/python_lead.test has the handovers between nodes.
"""

from __future__ import annotations

import asyncio
import inspect
import select
import subprocess
import sys
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

import corosync
from corosync import Replica, aio

from .test_group import PATIENCE
from .test_replica import setUpModule  # noqa: F401

LEASE = 2.0

# Another replica.  It prints an empty line when it votes, and later the time at which its work
# begins.  It ends with its input.
OTHER = """
import sys, time, corosync
with corosync.Replica(sys.argv[1], apply=len, snapshot=bytes, restore=len,
                      lease=float(sys.argv[2]), replicas=int(sys.argv[3])) as replica:
    replica.wait_ready()
    replica.barrier()
    print(flush=True)
    replica.while_leading(lambda term, stop: print(time.monotonic(), flush=True))
    sys.stdin.read()
"""

# The event loop ends, as after sys.exit() in a signal handler, while the work has been stopped.
EXITS = """
import asyncio, sys
from corosync import aio
async def main():
    async def work(term):
        try:
            replica.resign()
            await asyncio.Event().wait()
        finally:
            asyncio.get_running_loop().call_soon(sys.exit, 3)
            await asyncio.sleep(0.2)
            print("ends")
    async with aio.Replica(sys.argv[1], apply=len, snapshot=bytes, restore=len, lease=60,
                           replicas=1) as replica:
        replica.while_leading(work)
        await replica.wait_closed()
asyncio.run(main())
"""


class Scenes:
    """The work is written once.  `during()` and `cleanup()` are coroutines that a test replaces."""

    def setUp(self):
        self.events, self.terms = [], []
        self.applied = []

    async def start(self, lease=LEASE):
        self.replica = self.kind(self.id(), apply=self.applied.append, snapshot=bytes, restore=len,
                                 replicas=1, lease=lease)
        if self.kind is aio.Replica:
            await self.replica.open()
        self.addAsyncCleanup(self.call, "close", 0)
        self.replica.while_leading(self.work)

    async def call(self, method, *arguments):
        function = getattr(self.replica, method)
        if inspect.iscoroutinefunction(function):
            return await function(*arguments)
        return await asyncio.to_thread(function, *arguments)

    async def own_call(self, method, *arguments):
        """Call it in the thread or task of the work."""
        result = getattr(self.replica, method)(*arguments)
        return await result if inspect.isawaitable(result) else result

    async def until(self, condition):
        async with asyncio.timeout(PATIENCE):
            while not condition():
                await asyncio.sleep(0.005)

    async def body(self, term, wait):
        self.terms.append(term)
        self.events.append("begins")
        try:
            if not await self.during():
                await wait()
        finally:
            await self.cleanup()
            self.events.append("ends")

    async def during(self):
        """True: the work returns."""

    async def cleanup(self):
        await asyncio.sleep(0.1)

    async def test_a_new_term_waits_for_the_cleanup(self):
        async def cleanup():
            await asyncio.sleep(0.05)
            await self.own_call("submit", b"%d" % self.replica.leading_term)

        self.cleanup = cleanup
        await self.start(lease=20)
        for count in range(1, 6):
            await self.until(lambda: len(self.terms) == count)
            self.assertEqual(self.replica.leading_term, self.terms[-1])
            self.replica.resign()
        await self.call("close")
        self.assertEqual(self.events, ["begins", "ends"] * len(self.terms))
        self.assertEqual(self.terms, sorted(set(self.terms)))
        self.assertEqual(self.applied, [b"%d" % term for term in self.terms])

    async def test_work_that_returns_runs_once_in_a_term(self):
        self.during = lambda: asyncio.sleep(0, True)
        await self.start()
        await self.until(lambda: "ends" in self.events)
        await asyncio.sleep(LEASE / 4)
        self.replica.resign()
        await self.until(lambda: len(self.terms) > 1)
        self.assertEqual(self.terms, sorted(set(self.terms)))

    async def test_an_exception_warns_and_resigns(self):
        async def during():
            if len(self.terms) == 1:
                raise KeyError("broken")

        self.during = during
        with self.assertLogs("corosync", "ERROR") as logs:
            await self.start()
            await self.until(lambda: "work has raised KeyError" in self.replica.status.reason)
        self.assertIn("KeyError: 'broken'", logs.output[0])
        await self.until(lambda: len(self.terms) > 1)
        self.assertGreater(self.terms[1], self.terms[0])
        self.assertNotIn("work", self.replica.status.reason)

    async def test_the_work_may_close(self):
        self.during = lambda: self.own_call("close")
        await self.start()
        await self.call("wait_closed")
        self.assertEqual(self.events, ["begins", "ends"])

    async def hanging_start(self, others):
        """Lead, with a cleanup that hangs.  Return a wait for the time at which another leads."""
        async def cleanup():
            while not self.released.is_set():
                try:
                    await asyncio.sleep(0.01)
                except asyncio.CancelledError:
                    self.events.append("cancelled again")

        self.cleanup, self.released = cleanup, threading.Event()
        await self.start()
        self.addCleanup(self.released.set)
        await self.until(lambda: self.terms)
        leads = []
        for _ in range(others):
            other = self.enterContext(subprocess.Popen(
                [sys.executable, "-c", OTHER, self.id(), str(LEASE), str(1 + others)],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE))
            self.addCleanup(other.kill)
            leads.append(other.stdout)
        # Without their votes, the majority would end with the first replica.
        for lead in leads:
            await self.until(lambda: select.select([lead], [], [], 0)[0])
            self.assertEqual(lead.readline(), b"\n")
        await self.until(lambda: self.replica.status.replicas == 1 + others)
        await self.call("barrier")
        if len(self.events) > 1 or not self.replica.leading:
            self.skipTest("The machine is so busy that the first replica has lost the lead.")
        return lambda: float(select.select(leads, [], [], PATIENCE)[0][0].readline())

    async def test_a_hanging_cleanup_delays_the_handover_by_the_lease(self):
        successor_time = await self.hanging_start(1)
        begin = time.monotonic()
        self.replica.resign()
        self.assertGreater(await asyncio.to_thread(successor_time), begin + LEASE)
        self.assertNotIn("ends", self.events)
        if self.kind is aio.Replica:
            await self.until(lambda: "cancelled again" in self.events)

    async def test_a_hurried_close_leaves_the_lease_to_the_work(self):
        successor_time = await self.hanging_start(2)
        promised = self.replica.status.leader_until
        await self.call("close", 0)
        self.assertGreater(await asyncio.to_thread(successor_time), promised)

    async def test_hanging_work_is_never_doubled(self):
        await self.hanging_start(0)
        self.replica.resign()
        await self.until(lambda: self.replica.status.term > self.terms[0])
        await self.until(lambda: "work is still running" in self.replica.status.reason)
        await asyncio.sleep(LEASE / 4)
        self.assertEqual(len(self.terms), 1)
        self.released.set()
        await self.until(lambda: len(self.terms) > 1)

    async def test_refusals(self):
        await self.start()
        with self.assertRaisesRegex(corosync.BadOperationError, "called before"):
            self.replica.while_leading(self.work)
        for wrong in None, lambda: None, lambda a, b, c: None:
            with self.assertRaisesRegex(TypeError, r"must be a function of \(term"):
                self.replica.while_leading(wrong)
        await self.call("close")
        for call in self.replica.resign, lambda: self.replica.while_leading(self.work):
            self.assertRaises(corosync.BadHandleError, call)


class ThreadsTest(Scenes, unittest.IsolatedAsyncioTestCase):
    kind = Replica

    def work(self, term, stop):
        async def wait():
            stop.wait()

        asyncio.run(self.body(term, wait))

    async def test_exit_stops_the_replica(self):
        def work(_term, _stop):
            sys.exit(3)

        self.work = work
        with self.assertLogs("corosync"), self.assertRaisesRegex(
                corosync.ReplicaStoppedError, "work has raised SystemExit: 3"):
            await self.start()
            await self.call("wait_closed")


class AsyncioTest(Scenes, unittest.IsolatedAsyncioTestCase):
    kind = aio.Replica

    async def work(self, term):
        await self.body(term, asyncio.Event().wait)

    async def test_a_failed_task_group_does_not_hide_the_stop(self):
        async def fail():
            raise KeyError

        async def during():
            with self.assertRaises(ExceptionGroup):
                async with asyncio.TaskGroup() as group:
                    group.create_task(fail())
            self.events.append("survives")

        self.during = during
        await self.start(lease=60)
        await self.until(lambda: "survives" in self.events)
        self.assertEqual(await self.call("close"), corosync.ReplicaClosed.ENDED)
        self.assertEqual(self.events[-1], "ends")

    async def test_a_new_term_waits_for_the_calls_in_executors(self):
        def job():
            self.events.append("job begins")
            time.sleep(0.3)
            self.events.append("job ends")

        loop, pool = asyncio.get_running_loop(), self.enterContext(ThreadPoolExecutor(1))
        ways = [lambda: asyncio.to_thread(job), lambda: loop.run_in_executor(pool, job),
                lambda: asyncio.create_task(asyncio.to_thread(job)),
                lambda: asyncio.gather(*(loop.run_in_executor(pool, job) for _ in range(9)))]
        self.during = lambda: ways[(len(self.terms) - 1) % len(ways)]()
        self.cleanup = lambda: asyncio.sleep(0)
        foreign = threading.Event()
        self.addCleanup(foreign.set)
        await self.start(lease=60)
        for count in range(1, len(ways) + 1):
            await self.until(lambda: len(self.terms) == count and "job" in self.events[-1])
            loop.run_in_executor(None, foreign.wait)
            if count < len(ways):
                self.replica.resign()
        await self.call("close")
        running = 0
        for event in self.events:
            running += (event == "job begins") - (event == "job ends")
            self.assertFalse(event == "begins" and running, self.events)
        self.assertEqual(running, 0, self.events)
        self.assertLess(self.events.count("job begins"), 9, "Queued calls are cancelled.")

    async def test_a_stray_cancellation_is_a_failure(self):
        async def during():
            helper = asyncio.create_task(asyncio.sleep(PATIENCE))
            helper.cancel()
            await helper

        self.during = during
        with self.assertLogs("corosync", "ERROR"):
            await self.start()
            await self.until(lambda: "work has raised CancelledError" in self.replica.status.reason)

    def test_an_exit_does_not_interrupt_the_cleanup(self):
        result = subprocess.run([sys.executable, "-c", EXITS, self.id()], capture_output=True,
                                text=True, timeout=PATIENCE)
        self.assertEqual((result.stdout, result.returncode), ("ends\n", 3), result.stderr)

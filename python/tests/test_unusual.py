# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Unusual programs that must keep working."""

from __future__ import annotations

import asyncio
import tempfile
import threading
import time
import unittest
from concurrent import futures

import corosync
from corosync import aio

from .test_group import PATIENCE
from .test_replica import setUpModule       # noqa: F401

OPTIONS = {"apply": len, "snapshot": bytes, "restore": len, "replicas": 1}
LONG = 0.6      # more than the time after which a wait is examined


class FuturesTest(unittest.TestCase):
    def setUp(self):
        self.replica = self.enterContext(corosync.Replica(self.id(), **OPTIONS))
        self.pool = self.enterContext(futures.ThreadPoolExecutor(1))

    def mixed_wait(self):
        own = self.replica.begin(b"a")
        for wait in (lambda fs: futures.wait(fs, None, futures.FIRST_COMPLETED).done,
                     lambda fs: futures.wait(fs, None, futures.FIRST_EXCEPTION).done,
                     lambda fs: {next(futures.as_completed(fs))}):
            other = self.pool.submit(lambda: time.sleep(LONG) or 1 / 0)
            self.assertEqual(wait(iter([own, other])), {other})
        return own

    def test_mixed_wait_in_reading(self):
        with self.replica.reading(PATIENCE):
            own = self.mixed_wait()
        self.assertEqual(own.result(PATIENCE), 1)

    def test_mixed_wait_in_a_callback(self):
        def callback(_):
            try:
                outcome.set_result(self.mixed_wait())
            except Exception as failure:
                outcome.set_exception(failure)

        outcome = futures.Future()
        with self.replica.reading(PATIENCE):
            self.replica.begin(b"a").add_done_callback(callback)
        self.assertEqual(outcome.result(PATIENCE).result(PATIENCE), 1)

    def test_mixed_wait_for_a_cancelled_future(self):
        with self.replica.reading(PATIENCE):
            self.pool.submit(time.sleep, LONG)
            other = self.pool.submit(int)
            other.cancel()
            self.assertIs(next(futures.as_completed([self.replica.begin(b"a"), other])), other)

    def test_interface(self):
        async def wrapped():
            return await asyncio.wait_for(asyncio.wrap_future(own), PATIENCE)

        def compare():
            for name in "cancel", "cancelled", "running", "done":
                self.assertEqual(getattr(own, name)(), getattr(plain, name)(), name)
            self.assertEqual(repr(own).split()[3:], repr(plain).split()[3:])

        plain = futures.Future()
        plain.set_running_or_notify_cancel()
        with self.replica.reading(PATIENCE):
            own = self.replica.begin(b"a")
            compare()
        plain.set_result(asyncio.run(wrapped()))
        compare()
        for name in vars(plain).keys() - {"_done_callbacks"}:
            self.assertTrue(hasattr(own, name), name)


def run(loop, awaitable):
    return loop.run_until_complete(asyncio.wait_for(awaitable, PATIENCE))


class LoopsTest(unittest.TestCase):
    def setUp(self):
        self.first, self.second = asyncio.new_event_loop(), asyncio.new_event_loop()
        for loop in self.first, self.second:
            loop.set_debug(False)
            self.addCleanup(loop.close)

    def opened(self, thing):
        self.addCleanup(lambda: run(self.first, thing.close()))
        return run(self.first, thing.open())

    def first_start(self, delay):
        thread = threading.Timer(delay, self.first.run_forever)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(self.first.call_soon_threadsafe, self.first.stop)

    def test_commands_while_the_first_loop_runs(self):
        replica = self.opened(aio.Replica(self.id(), **OPTIONS))
        self.first_start(0)
        self.assertEqual(run(self.second, replica.submit(b"ab")), 2)
        run(self.second, replica.barrier())
        self.assertEqual(run(self.second, run(self.second, replica.begin(b"a"))), 1)

    def test_calls_while_the_first_loop_pauses(self):
        async def calls():
            return await asyncio.gather(replica.submit(b"ab"), replica.wait_ready())

        replica = self.opened(aio.Replica(self.id(), **OPTIONS))
        self.first_start(LONG)
        self.assertEqual(run(self.second, calls())[0], 2)

    def test_loops_that_alternate(self):
        replica = self.opened(aio.Replica(self.id(), **OPTIONS))
        begun = [run(self.second, replica.begin(b"a")), asyncio.run(replica.begin(b"ab"))]
        run(self.second, asyncio.sleep(LONG))
        run(self.first, replica.barrier())
        self.assertEqual([future.result() for future in begun], [1, 2])

    def test_calls_during_open(self):
        async def calls():
            return await asyncio.gather(replica.open(), replica.wait_ready(),
                                        *map(replica.submit, [b"a", b"b", b"c"]))

        state = bytearray()
        replica = aio.Replica(self.id(), **{**OPTIONS, "apply": state.extend},
                              directory=self.enterContext(tempfile.TemporaryDirectory()))
        self.addCleanup(lambda: run(self.first, replica.close()))
        run(self.first, calls())
        self.assertEqual(state, b"abc")

    def test_two_loops_send(self):
        async def send(sender):
            for number in range(250):
                await group.send(bytes([sender, number]))

        async def receive():
            return [(await group.receive()).data for _ in range(500)]

        group = self.opened(aio.Group(self.id()))
        run(self.first, group.receive())
        paused = self.first.create_task(send(0))
        self.first.stop()
        self.first.run_forever()
        run(self.second, send(1))
        run(self.first, paused)
        self.assertEqual(sorted(run(self.first, receive()), key=lambda data: data[0]),
                         [bytes([sender, number]) for sender in (0, 1) for number in range(250)])

    def test_two_loops_receive(self):
        group = self.opened(aio.Group(self.id()))
        run(self.first, group.receive())
        paused = self.first.create_task(group.receive())
        run(self.first, asyncio.sleep(0))
        for data in b"a", b"b":
            run(self.second, group.send(data))
        time.sleep(LONG)
        self.assertEqual(run(self.second, group.receive()).data, b"a")
        self.assertEqual(run(self.first, paused).data, b"b")

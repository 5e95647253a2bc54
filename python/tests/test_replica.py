# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Replicas on one node.  test/cluster/python/python.test has the faults of a cluster."""

from __future__ import annotations

import asyncio
import contextlib
import multiprocessing
import os
import signal
import subprocess
import sys
import tempfile
import threading
import time
import unittest
import warnings
from collections.abc import Callable
from typing import Any
from unittest import mock

import corosync
from corosync import NotAppliedError, OutcomeUnknownError, Replica, ReplicaState
from corosync import ReplicaClosed, ReplicaStoppedError, aio
from corosync._machine import Machine

from .test_group import PATIENCE

# The second of two replicas.  It prints its state after a barrier, and ends with its input.
SECOND = """
import sys, corosync
state = bytearray()
def restore(data):
    if sys.argv[2] == "fail":
        raise ValueError("damaged")
    state[:] = data
with corosync.Replica(sys.argv[1], apply=state.extend, snapshot=lambda: state, restore=restore,
                      replicas=2) as replica:
    with replica.reading(60):
        print(state.decode(), flush=True)
    sys.stdin.read()
"""

BLOCKS_LATER = """
import os, signal
from corosync._worker import ProgramSignals, thread_start
signals = ProgramSignals()
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
os.kill(os.getpid(), signal.SIGUSR1)
thread_start(lambda: signals.call(list)).join()
signal.sigwait([signal.SIGUSR1])
"""


class Text:
    """A state to which each command appends."""

    def __init__(self) -> None:
        self.text = b""
        self.before_apply: Callable[[bytes], object] = lambda _: None

    def apply(self, data: bytes) -> int:
        self.before_apply(data)
        if data == b"fail":
            raise KeyError("broken")
        self.text += data[:8]
        return len(self.text)

    def restore(self, data: bytes) -> None:
        self.text = data

    def arguments(self, replicas: int = 1) -> dict[str, Any]:
        return {"apply": self.apply, "snapshot": lambda: self.text, "restore": self.restore,
                "replicas": replicas}


def setUpModule() -> None:
    """Give the node quorum."""
    with corosync.Votes() as votes:
        info = votes.info()
        if corosync.VoteFlags.QUORATE not in info.flags:
            votes.set_expected(info.total)


class ReplicaTest(unittest.TestCase):
    """The callbacks run in a thread."""

    def start(self, replicas: int = 1, **options: Any) -> Replica[int]:
        self.state = Text()
        replica: Replica[int] = Replica(self.id(), **self.state.arguments(replicas), **options)
        self.addCleanup(replica.close, 0)
        return replica

    def second(self, mode: str = "well") -> subprocess.Popen[str]:
        other = subprocess.Popen([sys.executable, "-c", SECOND, self.id(), mode], text=True,
                                 stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                 stderr=subprocess.PIPE)
        self.enterContext(other)
        self.addCleanup(other.kill)
        return other

    def until(self, condition: Callable[[], object]) -> None:
        end = time.monotonic() + PATIENCE
        while not condition():
            self.assertLess(time.monotonic(), end)
            time.sleep(0.005)

    def test_children_of_callbacks_take_signals(self) -> None:
        children: dict[str, subprocess.Popen[bytes]] = {}

        def spawn(name: str) -> bytes:
            if name not in children:
                children[name] = self.enterContext(subprocess.Popen(["sleep", "100"]))
                self.addCleanup(children[name].kill)
            return b""

        replica = Replica(self.id(), apply=lambda _: spawn("apply"), replicas=1,
                          snapshot=lambda: spawn("snapshot"), restore=lambda _: spawn("restore"),
                          changed=lambda _: spawn("changed"), digest=lambda: spawn("digest"),
                          directory=self.enterContext(tempfile.TemporaryDirectory()))
        self.addCleanup(replica.close, 0)
        replica.submit(b"a", PATIENCE)
        self.until(lambda: {"apply", "snapshot", "changed"} <= set(children))
        replica.close(PATIENCE)
        # The thread of close() ends the requests that are open.
        lonely = Replica(self.id() + "2", **Text().arguments(2))
        lonely.begin(b"a").add_done_callback(lambda _: spawn("close"))
        lonely.close(0)
        self.until(lambda: "close" in children)
        for name, child in children.items():
            child.terminate()
            self.assertEqual(child.wait(PATIENCE), -signal.SIGTERM, name)

    def test_a_blocked_signal_waits_for_the_program(self) -> None:
        subprocess.run([sys.executable, "-c", BLOCKS_LATER], check=True, timeout=PATIENCE)

    def test_commands_and_leader(self) -> None:
        seen: list[corosync.ReplicaStatus] = []
        replica = self.start(changed=seen.append)
        self.assertEqual(replica.submit(b"a\0", timeout=PATIENCE), 2)
        self.assertEqual(replica.submit(memoryview(b"")), 2)
        futures = [replica.begin(bytearray(b"x"), PATIENCE) for _ in range(5000)]
        self.assertFalse(futures[-1].cancel())
        self.assertEqual([future.result(PATIENCE) for future in futures], list(range(3, 5003)))
        self.until(lambda: replica.leading and seen[-1].leader == 1)
        status = replica.status
        self.assertEqual((status.state, status.node, status.replicas, status.present),
                         (ReplicaState.READY, 1, 1, 1))
        self.assertGreater(status.term, 0)
        self.assertEqual(len(status), 10)
        self.until(lambda: replica.leading_term == replica.status.term)
        with self.assertRaisesRegex(corosync.ExistError, "need no restart"):
            replica.restart()
        with self.assertLogs("corosync"):
            self.assertEqual(replica.close(), ReplicaClosed.ENDED)
        self.assertFalse(replica.leading)
        self.assertIsNone(replica.leading_term)
        with self.assertRaises(corosync.BadHandleError):
            replica.submit(b"")

    def test_a_directory(self) -> None:
        directory = self.enterContext(tempfile.TemporaryDirectory()) + "/new"
        replica = self.start(directory=directory, version=7)
        replica.submit(b"kept", PATIENCE)
        before = replica.wait_ready(PATIENCE)
        self.assertEqual((before.durable, before.lowest_version), (True, 7))
        self.assertEqual(replica.close(), ReplicaClosed.KEPT)
        replica.wait_closed()
        with self.start(directory=directory) as again, again.reading(PATIENCE):
            self.assertEqual((again.status.origin, self.state.text), (before.origin, b"kept"))

    def test_more_than_fits(self) -> None:
        replica = self.start()
        futures = [replica.begin(bytes(1_000_000), PATIENCE) for _ in range(50)]
        self.assertEqual(futures[-1].result(PATIENCE), 400)

    def test_bad_input(self) -> None:
        replica = self.start()
        with self.assertRaisesRegex(corosync.TooBigError, "1,000,001 bytes, and the limit is"):
            replica.submit(bytes(1_000_001))
        for wrong in (5, "text"):
            with self.assertRaisesRegex(TypeError, "a command must be bytes, not"):
                replica.submit(wrong)       # type: ignore[arg-type]
        for name in ("", "a\0b", "x" * 121):
            with self.assertRaises(corosync.NameTooLongError):
                Replica(name, **Text().arguments())
        with self.assertRaisesRegex(ValueError, "the lease must be"):
            self.start(lease=0)
        with self.assertRaisesRegex(ValueError, "the version must be"):
            self.start(version="1.0")
        with self.assertRaisesRegex(ReplicaStoppedError, "Not a directory"):
            Replica("unusable", **Text().arguments(), directory="/dev/null/state")
        self.assertEqual(replica.submit(b"a", PATIENCE), 1)

    def test_without_a_majority(self) -> None:
        replica = self.start(replicas=2)
        with self.assertRaisesRegex(NotAppliedError, "not applied: "):
            replica.submit(b"a", 0.1)
        with self.assertRaisesRegex(TimeoutError, "it is not ready: "):
            replica.wait_ready(0.1)
        with self.assertRaises(TimeoutError), replica.reading(0.1):
            pass
        with replica.reading(barrier=False):
            self.assertEqual(self.state.text, b"")
        self.assertFalse(replica.leading)
        future = replica.begin(b"b")
        replica.close()
        self.assertIsInstance(future.exception(PATIENCE), OutcomeUnknownError)

    def test_the_timeout_holds_while_apply_is_busy(self) -> None:
        replica = self.start()
        replica.barrier(PATIENCE)
        go = threading.Event()
        self.state.before_apply = lambda _: go.wait(PATIENCE)
        with self.assertRaises(OutcomeUnknownError):
            replica.submit(b"a", 0.2)
        with self.assertRaises(NotAppliedError):
            replica.barrier(0)
        go.set()
        with replica.reading(PATIENCE):
            self.assertEqual(self.state.text, b"a")

    def test_a_retry_after_a_timeout_error_applies_nothing_twice(self) -> None:
        def retried(call: Callable[[], object]) -> None:
            for _ in range(3):
                with contextlib.suppress(TimeoutError):
                    call()

        replica = self.start()
        replica.barrier(PATIENCE)
        go = threading.Event()
        self.state.before_apply = lambda _: go.wait(PATIENCE)
        with replica.reading():
            self.assertRaises(OutcomeUnknownError, retried, lambda: replica.begin(b"a").result(1))
        for call in (lambda: replica.submit(b"b", 0.1), lambda: replica.begin(b"c").result(0),
                     lambda: replica.begin(b"d").exception(0.1)):
            self.assertRaises(OutcomeUnknownError, retried, call)
        go.set()
        with replica.reading(PATIENCE):
            self.assertRegex(self.state.text, b"^ab?cd$")

    def test_the_child_is_forked_without_a_warning(self) -> None:
        self.enterContext(warnings.catch_warnings(action="error"))
        replica = self.start(fork=True, directory=self.enterContext(tempfile.TemporaryDirectory()))
        self.assertEqual(replica.submit(b"a", PATIENCE), 1)

    def test_reading_may_end_in_another_thread(self) -> None:
        def block():
            with replica.reading(barrier=False):
                yield

        replica = self.start()
        replica.wait_ready(PATIENCE)
        first, second = block(), block()
        next(first), next(second)
        future = replica.begin(b"a")
        for generator in first, second:
            time.sleep(0.1)
            self.assertEqual(self.state.text, b"")
            thread = threading.Thread(target=list, args=[generator])
            thread.start()
            thread.join()
        self.assertEqual(future.result(PATIENCE), 1)
        self.assertEqual(replica.submit(b"b", PATIENCE), 2)

    def test_a_callback_may_read(self) -> None:
        def read(_data):
            with replica.reading(PATIENCE, barrier=False):
                pass

        replica = self.start()
        self.state.before_apply = read
        self.assertEqual(replica.submit(b"a", PATIENCE), 1)

    def test_reading_holds_the_state_still(self) -> None:
        replica = self.start()
        with replica.reading(PATIENCE):
            future = replica.begin(b"a")
            time.sleep(0.1)
            self.assertEqual(self.state.text, b"")
            with self.assertRaises(corosync.BadOperationError):
                replica.submit(b"b")
            replica.close()
        self.assertTrue(future.done())

    def test_apply_fails(self) -> None:
        replica = self.start()
        with self.assertLogs("corosync") as logs:
            with self.assertRaisesRegex(OutcomeUnknownError, "raised KeyError") as unknown:
                replica.submit(b"fail", PATIENCE)
            self.until(lambda: logs.output)
        self.assertIsInstance(unknown.exception.__cause__, KeyError)
        self.assertNotIn("is ready", str(unknown.exception))
        self.assertEqual(replica.status.state, ReplicaState.STOPPED)
        self.assertFalse(replica.leading)
        with self.assertRaisesRegex(ReplicaStoppedError, "broken"):
            replica.submit(b"a")
        with self.assertRaises(ReplicaStoppedError), replica.reading(barrier=False):
            pass

    def test_a_stranger(self) -> None:
        replica = self.start()
        replica.barrier(PATIENCE)
        code = f"import corosync; corosync.Group('replica:{self.id()}').send(b'hello')"
        with self.assertLogs("corosync") as logs:
            subprocess.run([sys.executable, "-c", code], check=True, timeout=PATIENCE)
            self.until(lambda: logs.output)
        self.assertIn("which is not a replica", logs.output[0])
        self.assertEqual(replica.submit(b"a", PATIENCE), 1)

    def transfer(self, mode: str, **options: Any) -> tuple[str, str]:
        """Add a second replica, and return what it prints."""
        self.start(**options).submit(b"kept", PATIENCE)
        return self.second(mode).communicate(timeout=PATIENCE)

    def test_restart_from_a_survivor(self) -> None:
        replica = self.start(replicas=2)
        first = self.second()
        replica.submit(b"kept", PATIENCE)
        first.kill()
        first.wait(PATIENCE)
        successor = self.second()
        self.until(lambda: replica.status.state == ReplicaState.WAITING
                   and replica.status.present == 2)
        with self.assertRaises(NotAppliedError):
            replica.submit(b"lost", 0.1)
        replica.restart()
        self.assertEqual(successor.communicate(timeout=PATIENCE), ("kept\n", ""))

    def test_close_beside_a_callback_that_hangs(self) -> None:
        replica = self.start()
        entered, released = threading.Event(), threading.Event()
        self.addCleanup(released.set)

        def hang(_: bytes) -> None:
            entered.set()
            released.wait(PATIENCE)

        self.state.before_apply = hang
        replica.begin(b"x")
        self.assertTrue(entered.wait(PATIENCE))
        self.assertEqual((replica.close(0), self.state.text), (ReplicaClosed.UNKNOWN, b""))

    def test_one_of_two_closes_and_starts_again(self) -> None:
        replica = self.start(replicas=2)
        first = self.second()
        replica.submit(b"kept", PATIENCE)
        first.communicate(timeout=PATIENCE)
        self.assertEqual(self.second().communicate(timeout=PATIENCE), ("kept\n", ""))

    def test_transfer(self) -> None:
        self.assertEqual(self.transfer("well"), ("kept\n", ""))

    def test_transfer_by_a_child(self) -> None:
        forks: list[None] = []
        os.register_at_fork(after_in_parent=lambda: forks.append(None))
        self.assertEqual(self.transfer("well", fork=True), ("kept\n", ""))
        self.assertTrue(forks)

    def test_the_child_runs_no_handler_of_the_program(self) -> None:
        def snapshot() -> bytes:
            signal.raise_signal(signal.SIGUSR1)
            return b"whole"

        self.addCleanup(signal.signal, signal.SIGUSR1,
                        signal.signal(signal.SIGUSR1, lambda *_: sys.exit()))
        arguments = {**Text().arguments(), "snapshot": snapshot}
        replica = Replica(self.id(), **arguments, fork=True)
        self.addCleanup(replica.close, 0)
        replica.wait_ready(PATIENCE)
        self.assertEqual(self.second().communicate(timeout=PATIENCE), ("whole\n", ""))

    def test_an_exception_in_reading_leaves_the_state_free(self) -> None:
        """The profiler raises where a signal handler can: after a call of a C function."""
        def interrupt(frame: Any, event: str, _argument: object) -> None:
            is_inside = event == "c_return" and frame.f_code.co_name == "reading"
            if is_inside and next(calls) == wanted:
                raise KeyboardInterrupt

        replica = self.start()
        replica.wait_ready(PATIENCE)
        for wanted in range(6):
            calls = iter(range(100))
            try:
                sys.setprofile(interrupt)
                with replica.reading(barrier=False):
                    pass
            except KeyboardInterrupt:
                pass
            sys.setprofile(None)
            self.assertEqual(replica.submit(b"a", PATIENCE), wanted + 1)

    def test_async_callbacks_are_refused(self) -> None:
        async def callback(*_: object) -> None:
            pass

        class Callback:
            __call__ = callback

        for name in "apply", "snapshot", "restore", "changed", "digest":
            for wrong in callback, Callback():
                with self.assertRaisesRegex(TypeError, f"{name}.* async"):
                    Replica(self.id(), **{**Text().arguments(), name: wrong})
        with self.assertLogs("corosync") as logs:
            self.start(changed=lambda status: callback(status))
            self.until(lambda: logs.output)
        self.assertIn("changed() must not be defined with async", logs.output[0])

    def test_start_from_a_saved_snapshot(self) -> None:
        saved = Text()
        saved.restore(b"saved")
        with Replica(self.id(), **saved.arguments(3), restart=True) as replica:
            self.assertEqual(self.second().communicate(timeout=PATIENCE), ("saved\n", ""))
            replica.close(0)

    def test_restore_fails(self) -> None:
        self.assertIn("has stopped: a callback raised ValueError('damaged')",
                      self.transfer("fail")[1])

    def test_first_snapshot_fails(self) -> None:
        arguments = {**Text().arguments(), "snapshot": str}
        directory = self.enterContext(tempfile.TemporaryDirectory())
        with self.assertLogs("corosync"), self.assertRaises(ReplicaStoppedError):
            with Replica(self.id(), **arguments, directory=directory) as replica:
                replica.wait_ready(PATIENCE)

    def test_snapshot_fails(self) -> None:
        """The replica that has asked waits until the snapshot succeeds."""
        self.start().submit(b"kept", PATIENCE)
        time.sleep(2.5)                 # The snapshot of the first start is kept for 2 s.
        self.state.text = "text"        # type: ignore[assignment]
        with self.assertLogs("corosync") as logs:
            other = self.second()
            self.until(lambda: logs.output)
        self.assertIn("could not make a snapshot", logs.output[0])
        self.assertIn("the result of snapshot() must be bytes, not str", logs.output[0])
        self.state.text = b"kept"
        self.assertEqual(other.communicate(timeout=PATIENCE), ("kept\n", ""))


class AioReplicaTest(unittest.IsolatedAsyncioTestCase):
    """The callbacks run in the event loop."""

    async def test_many_commands(self) -> None:
        state, threads = Text(), set()
        state.before_apply = lambda _: threads.add(threading.current_thread())
        replica: aio.Replica[int] = aio.Replica(self.id(), **state.arguments())
        async with asyncio.timeout(PATIENCE), replica:
            self.assertEqual((await replica.wait_ready()).state, ReplicaState.READY)
            sizes = [1_000_000] * 40 + [8] * 200
            results = await asyncio.gather(*(replica.submit(bytes(size)) for size in sizes))
            self.assertEqual(results, list(range(8, 8 * 241, 8)))
            (await replica.begin(b"a")).cancel()
            await replica.barrier()
            self.assertEqual((state.text[-1:], threads), (b"a", {threading.current_thread()}))
            with self.assertLogs("corosync"):
                with self.assertRaises(OutcomeUnknownError):
                    await replica.submit(b"fail")
                await asyncio.sleep(0.1)
            with self.assertRaises(ReplicaStoppedError):
                await replica.barrier()

    async def test_a_handler_waits_for_the_end_of_apply(self) -> None:
        state, seen = Text(), []
        self.addCleanup(signal.signal, signal.SIGTERM,
                        signal.signal(signal.SIGTERM, lambda *_: seen.append(state.text)))
        state.before_apply = lambda _: signal.raise_signal(signal.SIGTERM)
        replica: aio.Replica[int] = aio.Replica(self.id(), **state.arguments())
        async with asyncio.timeout(PATIENCE), replica:
            await replica.submit(b"whole")
        self.assertEqual(seen, [b"whole"])

    async def test_a_child_of_a_callback_takes_the_first_signal(self) -> None:
        def work() -> None:
            signal.raise_signal(signal.SIGTERM)

        self.addCleanup(signal.signal, signal.SIGTERM,
                        signal.signal(signal.SIGTERM, lambda *_: sys.exit(7)))
        state, child = Text(), multiprocessing.get_context("fork").Process(target=work)
        state.before_apply = lambda _: child.start()
        async with (asyncio.timeout(PATIENCE),
                    aio.Replica(self.id(), **state.arguments()) as replica):
            await replica.submit(b"a")
        child.join(PATIENCE)
        self.assertEqual(child.exitcode, 7)

    async def test_the_loop_turns_while_the_directory_is_opened(self) -> None:
        """The call is cancelled meanwhile, and must not leave a replica behind."""
        entered, released, left = (threading.Event() for _ in range(3))

        class Slow(Machine):
            def __init__(self, *arguments: Any) -> None:
                entered.set()
                released.wait(PATIENCE)
                super().__init__(*arguments)

            def leave(self, timeout: float) -> None:
                super().leave(timeout)
                left.set()

        replica: aio.Replica[int] = aio.Replica(
            self.id(), **Text().arguments(),
            directory=self.enterContext(tempfile.TemporaryDirectory()))
        with mock.patch.object(aio, "Machine", Slow):
            opening = asyncio.create_task(replica.open())
            await asyncio.to_thread(entered.wait, PATIENCE)
        self.assertTrue(opening.cancel())
        released.set()
        self.assertTrue(await asyncio.to_thread(left.wait, PATIENCE))
        await asyncio.gather(replica.open(), replica.open())
        self.assertEqual(await replica.submit(b"a", PATIENCE), 1)
        await replica.close()

    async def test_the_loop_turns_between_slow_commands(self) -> None:
        """They follow quick ones, which the library takes in batches."""
        def before_apply(data: bytes) -> None:
            if data == b"s":
                events.append("apply")
                asyncio.get_running_loop().call_soon(events.append, "turn")
                time.sleep(0.02)

        events: list[str] = []
        state = Text()
        state.before_apply = before_apply
        replica: aio.Replica[int] = aio.Replica(self.id(), **state.arguments())
        async with asyncio.timeout(PATIENCE), replica:
            commands = ([b"q"] * 200 + [b"s"] * 4) * 2
            await asyncio.gather(*[await replica.begin(command) for command in commands])
        self.assertEqual(state.text, b"".join(commands))
        self.assertEqual(events, ["apply", "turn"] * 8)

    async def test_without_a_majority(self) -> None:
        replica: aio.Replica[int] = aio.Replica(self.id(), **Text().arguments(2))
        async with asyncio.timeout(PATIENCE), replica:
            with self.assertRaises(NotAppliedError):
                await replica.submit(b"a", 0.1)
            future = await replica.begin(b"b")
        self.assertIsInstance(future.exception(), OutcomeUnknownError)

    def test_commands_that_wait_for_room(self) -> None:
        """The replica is made outside the event loop, and never gets a majority."""
        replica: aio.Replica[int] = aio.Replica(self.id(), **Text().arguments(2))
        large = bytes(1_000_000)

        async def run() -> None:
            async with asyncio.timeout(PATIENCE), replica:
                calls = [asyncio.create_task(replica.begin(large)) for _ in range(40)]
                await asyncio.sleep(0)
                with self.assertRaisesRegex(NotAppliedError, "too many are open"):
                    await replica.begin(b"behind the others", 0.05)
                for call in calls:
                    (call.result() if call.done() else call).cancel()
                with self.assertRaisesRegex(NotAppliedError, "too many are open"):
                    await replica.begin(large, 0.05)
                last = asyncio.create_task(replica.begin(large))
                await asyncio.sleep(0)
                await replica.close(0)
                with self.assertRaises(corosync.BadHandleError):
                    await last

        asyncio.run(run())

    def test_a_signal_never_skips_a_command(self) -> None:
        """The profiler raises where a signal handler can: on entering the callback."""
        def interrupt(frame: Any, event: str, _argument: object) -> None:
            if event == "call" and frame.f_code.co_name == "_apply":
                raise SystemExit(3)

        async def run() -> None:
            async with aio.Replica(self.id(), **state.arguments()) as replica:
                sys.setprofile(interrupt)
                await asyncio.gather(replica.submit(b"a", PATIENCE), replica.submit(b"b", PATIENCE),
                                     return_exceptions=True)

        state = Text()
        with self.assertRaises(SystemExit):
            asyncio.run(run())
        self.assertEqual(state.text, b"")

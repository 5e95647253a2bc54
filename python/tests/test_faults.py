# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Callbacks of a replica that fail: each callback with each kind of failure, in both classes.

Run it in the build tree, which has corosync-replicatool.
"""

from __future__ import annotations

import asyncio
import inspect
import itertools
import logging
import select
import subprocess
import sys
import tempfile
import time
import unittest
from unittest import mock

import corosync
from corosync import Replica, ReplicaState, ReplicaStoppedError, _native, aio

from .test_group import PATIENCE
from .test_replica import setUpModule  # noqa: F401

LEASE = 2.0
CLASSES = {"threads": Replica, "asyncio": aio.Replica}

# Another replica.  It prints the time at which it begins to lead, and ends with its input.
OTHER = """
import sys, time, corosync
def changed(status):
    if status.leading:
        print(time.monotonic(), flush=True)
with corosync.Replica(sys.argv[1], apply=len, snapshot=bytes, restore=len, changed=changed,
                      replicas=2, lease=float(sys.argv[2])):
    sys.stdin.read()
"""


class Unprintable(Exception):
    def __str__(self):
        raise RuntimeError


def raises(kind, *arguments):
    def fail():
        raise kind(*arguments)
    return fail


async def coroutine():
    pass


def generator():
    yield


# How a callback fails, and how the status names that.
FAILURES = {
    "error": (raises(ValueError, "bad\nluck"), "ValueError: bad luck"),
    "unprintable": (raises(Unprintable), "Unprintable: <unprintable>"),
    "exit": (raises(SystemExit, 3), "SystemExit: 3"),
    "interrupt": (raises(KeyboardInterrupt), "KeyboardInterrupt"),
    "cancelled": (raises(asyncio.CancelledError), "CancelledError"),
    "coroutine": (coroutine, "TypeError: {}() must not be defined with async"),
    "generator": (generator, "TypeError: {}() must not be a generator"),
}
FATAL = ("exit", "interrupt", "cancelled")      # These are no Exception.
ENDS_LOOP = ("exit", "interrupt")


class Case(unittest.TestCase):
    """A program with one replica.  Its callback `broken` fails whenever `condition` holds."""

    kind, failure = "threads", "error"
    pins = False        # snapshot() and digest() return a function, and that fails.

    def setUp(self):
        self.name = self.id().rpartition(".")[2]
        self.directory = self.enterContext(tempfile.TemporaryDirectory())
        self.broken, self.condition = None, lambda *_: True
        self.statuses, self.escaped, self.lines, self.others = [], [], [], []
        handler = logging.Handler()
        handler.emit = lambda record: self.lines.append(handler.format(record))
        for name in "corosync", "concurrent.futures":
            logging.getLogger(name).addHandler(handler)
            self.addCleanup(logging.getLogger(name).removeHandler, handler)

    def play(self, scene, *arguments):
        """Run the scene.  The event loop goes on after an exception has ended it."""
        async def limited():
            async with asyncio.timeout(2 * PATIENCE):
                try:
                    await scene(self, *arguments)
                finally:
                    self.broken = None
                    await self.call("close", 0)

        loop = asyncio.new_event_loop()
        self.addCleanup(loop.close)
        task = loop.create_task(limited())
        while not task.done():
            try:
                loop.run_until_complete(task)
            except (SystemExit, KeyboardInterrupt) as escaped:
                self.escaped.append(escaped)
        task.result()

    def callback(self, name):
        def run(*arguments):
            if name == "changed":
                self.statuses.append(arguments[0])
            if name == self.broken and self.condition(*arguments):
                return FAILURES[self.failure][0]()
            return None if self.pins and name == "snapshot" else b""
        return (lambda: run) if self.pins and name in ("snapshot", "digest") else run

    async def start(self, **options):
        names = "apply", "snapshot", "restore", "changed", "digest"
        self.replica = CLASSES[self.kind](self.name, replicas=1, **options,
                                          **{name: self.callback(name) for name in names})
        if self.kind == "asyncio":
            await self.replica.open()

    async def call(self, method, *arguments):
        function = getattr(self.replica, method)
        if inspect.iscoroutinefunction(function):
            return await function(*arguments)
        return await asyncio.to_thread(function, *arguments)

    async def until(self, condition):
        end = time.monotonic() + PATIENCE
        while not condition():
            self.assertLess(time.monotonic(), end, (self.statuses[-1:], self.lines))
            await asyncio.sleep(0.01)

    async def tool(self, command, *arguments):
        done = await asyncio.to_thread(
            subprocess.run, ["./corosync-replicatool", command, self.name, *arguments], text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=PATIENCE)
        return done.returncode, done.stdout

    async def tool_until(self, text, *arguments):
        """Repeat the command until it succeeds, and prints the text."""
        end = time.monotonic() + PATIENCE
        while (result := await self.tool(*arguments))[0] != 0 or text not in result[1]:
            self.assertLess(time.monotonic(), end, result)
            await asyncio.sleep(0.05)

    def other_start(self):
        other = self.enterContext(subprocess.Popen(
            [sys.executable, "-c", OTHER, self.name, str(LEASE)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.addCleanup(other.kill)
        self.others.append(other)

    def cause(self, name):
        text = FAILURES[self.failure][1].format(name)
        return f"callback {name} has raised {text}."

    def is_logged(self):
        return any(FAILURES[self.failure][1].partition(":")[0] in line for line in self.lines)

    def ends_loop(self):
        return self.kind == "asyncio" and self.failure in ENDS_LOOP

    async def expect_end_of_loop(self):
        await self.until(lambda: self.escaped and self.is_logged())
        self.assertIn(type(self.escaped[0]).__name__, FAILURES[self.failure][1])
        self.assertFalse(self.replica.leading)

    async def expect_stop(self, name, waiting=None):
        """`waiting` is a call of wait_closed(), unless an operator can make the replica go on."""
        if self.ends_loop():
            await self.expect_end_of_loop()
            return await waiting if waiting else None
        await self.until(lambda: self.statuses and self.statuses[-1].state == ReplicaState.STOPPED)
        await self.until(lambda: self.cause(name) in self.replica.status.reason)
        await self.until(self.is_logged)
        self.assertEqual((self.replica.leading, self.replica.leading_term), (False, None))
        with self.assertRaises(ReplicaStoppedError) as stopped:
            await self.call("submit", b"", PATIENCE)
        self.assertIn(self.cause(name)[:-1], str(stopped.exception))
        if waiting is not None:
            with self.assertRaises(ReplicaStoppedError):
                await waiting
        return stopped.exception

    async def expect_warning(self, name):
        await self.until(lambda: self.cause(name) in self.replica.status.reason)
        await self.until(self.is_logged)
        await self.call("submit", b"", PATIENCE)
        await self.tool_until(self.cause(name), "status")

    async def expect_health(self):
        await self.until(lambda: "callback" not in self.replica.status.reason)
        await self.tool_until("", "wait", "--timeout", "0")
        self.assertNotIn("callback", (await self.tool("status"))[1])

    def closing_wait(self):
        return asyncio.ensure_future(self.call("wait_closed"))


async def apply_fails(case):
    case.broken = "apply"
    await case.start()
    if case.failure == "generator":     # That is a valid result for the caller.
        case.assertTrue(inspect.isgenerator(await case.call("submit", b"", PATIENCE)))
        return
    with case.assertRaises(corosync.OutcomeUnknownError):
        await case.call("submit", b"", PATIENCE)
    await case.expect_stop("apply")
    if not case.ends_loop():
        case.broken = None
        await case.tool_until("", "skip", str(case.replica.status.failed))
        await case.expect_health()


async def restore_fails(case):
    await case.start(directory=case.directory)
    await case.call("submit", b"", PATIENCE)
    await case.call("close")
    case.broken = "restore"
    await case.start(directory=case.directory)
    await case.expect_stop("restore", case.closing_wait())


async def first_snapshot_fails(case, fork=False):
    case.broken = "snapshot"
    await case.start(directory=case.directory, fork=fork)
    await case.expect_stop("snapshot", case.closing_wait())


async def snapshot_fails(case, fork=False):
    await case.start(fork=fork)
    await case.call("submit", b"", PATIENCE)
    case.broken = "snapshot"
    backup = "backup", case.directory + "/backup", "--force", "--timeout", "1"
    while not case.escaped and "snapshot" not in case.replica.status.reason:
        await case.tool(*backup)
        if case.ends_loop() and case.is_logged():
            return await case.expect_end_of_loop()
    await case.expect_warning("snapshot")
    case.broken = None
    await case.tool_until("", *backup)
    await case.expect_health()


def in_child(scene):
    """The exception cannot end the parent's loop, and the parent logs only the status."""
    async def run(case):
        case.ends_loop = lambda: False
        case.is_logged = lambda: case.statuses[-1].state == ReplicaState.STOPPED or any(
            case.cause("snapshot") in line for line in case.lines)
        await scene(case, fork=True)
    return run


def pinned(scene):
    async def run(case):
        case.pins = True
        await scene(case)
    return run


async def digest_fails(case):
    case.broken = "digest"
    await case.start()
    if case.ends_loop():
        return await case.expect_end_of_loop()
    await case.expect_warning("digest")
    case.broken = None
    await case.expect_health()


async def changed_fails(case):
    """It fails once, when the lead begins.  The later calls do not make up for that."""
    def begins_to_lead(status):
        return status.leading and not any(seen.leader_until for seen in case.statuses[:-1])

    case.broken, case.condition = "changed", begins_to_lead
    # A lease that ends on a busy machine would also end the warning.
    await case.start(lease=LEASE if case.failure in FATAL else 60)
    if case.failure in FATAL:
        error = await case.expect_stop("changed", case.closing_wait())
        case.assertTrue(case.ends_loop() or not isinstance(error.__cause__, Exception))
        return
    await case.expect_warning("changed")
    case.replica.resign()
    await case.expect_health()


async def done_fails(case):
    """Only the threaded class calls these callbacks itself."""
    called = []
    await case.start()
    await case.call("wait_ready", PATIENCE)
    with case.replica.reading(barrier=False):
        future, later = case.replica.begin(b""), case.replica.begin(b"")
        future.add_done_callback(lambda _: FAILURES[case.failure][0]())
        future.add_done_callback(called.append)
    await case.until(lambda: called and later.done() and case.is_logged())
    if case.failure in FATAL:
        await case.expect_stop("of a future", case.closing_wait())
    else:
        await case.expect_health()


async def changed_always_fails(case):
    """Each exception has another text, and each new warning causes a call."""
    numbers = itertools.count()
    case.broken, case.condition = "changed", lambda _: int(f"call {next(numbers)}")
    await case.start(lease=60)
    await case.until(lambda: case.statuses and "invalid literal" in case.statuses[-1].reason
                     and case.statuses[-1].leading)
    for _ in range(50):
        await case.call("barrier", PATIENCE)
    case.assertLess(len(case.statuses), 20)


async def lead_ends(case, way, *arguments):
    """The program exits instead of stopping its work, so no successor may begin early."""
    await case.start(lease=LEASE)
    await case.until(lambda: case.replica.leading)
    case.other_start(), case.other_start()
    await case.tool_until("", "wait", "--count", "3", "--timeout", "5")
    await case.until(lambda: case.replica.status.replicas == 3)
    outputs = [other.stdout for other in case.others]
    promised = case.replica.status.leader_until
    if not promised or select.select(outputs, [], [], 0)[0]:
        case.skipTest("The machine is so busy that the first replica has lost the lead.")
    case.broken, case.condition = "changed", lambda status: not status.leading
    try:
        await case.call(way, *arguments)
    except SystemExit:
        case.assertEqual((way, case.kind), ("close", "asyncio"))
    if way == "resign":
        await case.expect_stop("changed", case.closing_wait())
        await case.call("close")
    await case.until(case.is_logged)
    await case.until(lambda: select.select(outputs, [], [], 0)[0])
    case.assertGreater(float(select.select(outputs, [], [], 0)[0][0].readline()), promised)


async def loss_is_logged(case):
    """The directory is not there at the second start."""
    await case.start(directory=case.directory + "/first")
    await case.call("submit", b"", PATIENCE)
    await case.call("close")
    await case.start(directory=case.directory + "/second")
    await case.until(lambda: any("LOST" in line for line in case.lines))
    with case.assertRaises(corosync.NotAppliedError):
        await case.call("submit", b"", 0.1)
    await case.call("close")
    await case.start(directory=case.directory + "/third", wait_if_lost=False)
    await case.call("submit", b"", PATIENCE)
    await case.until(lambda: any("wait_if_lost is off" in line for line in case.lines))
    case.assertEqual(case.replica.status.start, corosync.ReplicaStart.LOST)


async def name_is_taken(case):
    await case.start()
    first = case.replica
    with case.assertRaisesRegex(corosync.ExistError, "runs a replica of that name already"):
        await case.start()
    case.replica = first
    await case.call("submit", b"", PATIENCE)
    await case.call("close")
    await case.start()
    await case.call("submit", b"", PATIENCE)


def cells_add(name, scene, failures, kinds=CLASSES, arguments=()):
    """Add a test for each combination."""
    for cell in itertools.product(kinds, failures):
        def test(case, cell=cell):
            case.kind, case.failure = cell
            case.play(scene, *arguments)
        setattr(Case, "_".join(("test", name, *cell)), test)


# The scenes that wait for other processes or for a timer get a sample of the failures.
SAMPLE = ("error", "exit", "cancelled")
cells_add("apply", apply_fails, FAILURES)
cells_add("restore", restore_fails, FAILURES)
cells_add("first_snapshot", first_snapshot_fails, FAILURES)
cells_add("first_child", in_child(first_snapshot_fails), FAILURES)
cells_add("snapshot", snapshot_fails, SAMPLE)
cells_add("child", in_child(snapshot_fails), ["exit"])
cells_add("digest", digest_fails, SAMPLE)
cells_add("first_pinned", pinned(first_snapshot_fails), FAILURES)
cells_add("pinned_snapshot", pinned(snapshot_fails), ["error", "exit"])
cells_add("pinned_digest", pinned(digest_fails), ["error", "exit"])
cells_add("changed", changed_fails, FAILURES)
cells_add("done", done_fails, FAILURES, kinds=["threads"])
cells_add("always", changed_always_fails, ["error"])
cells_add("resign", lead_ends, ["exit"], arguments=["resign"])
cells_add("close", lead_ends, ["exit"], arguments=["close"])
cells_add("quick_close", lead_ends, ["exit"], ["asyncio"], ["close", 1])
cells_add("loss", loss_is_logged, ["error"])
cells_add("name", name_is_taken, ["error"])


class ArgumentsTest(unittest.TestCase):
    """The constructor refuses a library or a callback that could never work."""

    def test_old_library(self):
        with mock.patch.object(_native, "replica_quick", object()):
            with self.assertRaisesRegex(corosync.NotSupportedError, "older than this package"):
                corosync.Replica("old", apply=print, snapshot=bytes, restore=print)

    def test_refusals(self):
        async def async_generator(*_):
            yield

        required = "apply", "snapshot", "restore"
        rows = [(required, None, "must be a function, not NoneType"),
                (required, b"", "must be a function, not bytes"),
                ((*required, "changed", "digest"), coroutine, "async"),
                ((*required, "changed", "digest"), async_generator, "async"),
                ((*required, "changed", "digest"), generator, "generator")]
        for kind, (names, wrong, text) in itertools.product(CLASSES.values(), rows):
            for name in names:
                with self.subTest(kind=kind, name=name, wrong=wrong):
                    with self.assertRaisesRegex(TypeError, f"^{name}.* {text}"):
                        kind("refused", **{**dict.fromkeys(required, len), name: wrong})

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Groups, as programs use them."""

from __future__ import annotations

import contextlib
import os
import pickle
import select
import signal
import subprocess
import sys
import threading
import time
import unittest
from collections.abc import Callable
from unittest import mock

import corosync
from corosync import Group, Membership, Message, Reason, _native
from corosync.errors import CS_ERR_INVALID_PARAM

PATIENCE = 120.0

# Sends its pid, answers each message with the same in capitals, and ends after "quit".
ECHO = """
import os, sys
from corosync import Group, Message
with Group(os.fsencode(sys.argv[1])) as group:
    for event in group:
        if isinstance(event, Message) and event.sender != group.me:
            group.send(event.data.upper())
            if event.data == b"quit":
                group.leave()
"""


def message(group: Group) -> Message:
    """Return the next message; the membership may change before it."""
    while True:
        event = group.receive(PATIENCE)
        if isinstance(event, Message):
            return event


class InterruptTest(unittest.TestCase):
    def test_an_exception_before_the_first_line_of_a_callback(self) -> None:
        def tracer(frame, event, argument):
            if frame.f_code.co_name == callback:
                raise KeyboardInterrupt

        self.addCleanup(sys.settrace, None)
        for callback in "change", "deliver":
            with Group(self.id() + callback) as group:
                group.send(b"first")
                group.send(b"second")
                with self.assertRaises(KeyboardInterrupt):
                    sys.settrace(tracer)
                    message(group)
                for _ in range(2):
                    with self.assertRaisesRegex(corosync.NoDaemonError, "event was lost"):
                        group.receive(PATIENCE)

    def test_an_exception_after_any_call_costs_a_quorum_group_no_event(self) -> None:
        def profiler(frame, event, argument):
            is_taking = frame.f_code.co_name == "take" and event == "c_return"
            if is_taking and argument.__name__ == function:
                raise KeyboardInterrupt

        self.addCleanup(sys.setprofile, None)
        with corosync.QuorumGroup(self.id()) as group:
            group.send(b"first")
            message(group)
            for function in "append", "read":
                group.send(function.encode())
                with self.assertRaises(KeyboardInterrupt):
                    sys.setprofile(profiler)
                    while True:
                        group.receive(PATIENCE)
                self.assertEqual(message(group).data, function.encode())

    def test_a_signal_in_a_callback_costs_no_event(self) -> None:
        def tracer(frame, event, argument):
            if frame.f_code.co_name == "deliver":
                signal.raise_signal(signal.SIGINT)

        self.addCleanup(signal.signal, signal.SIGINT,
                        signal.signal(signal.SIGINT, signal.default_int_handler))
        with Group(self.id()) as group:
            group.send(b"first")
            self.addCleanup(sys.settrace, None)
            with self.assertRaises(KeyboardInterrupt):
                sys.settrace(tracer)
                message(group)
            sys.settrace(None)
            self.assertEqual(message(group).data, b"first")


class GroupTest(unittest.TestCase):
    """One process, or two."""

    def test_a_library_that_refuses_the_flag_of_the_bypass(self) -> None:
        initialize = _native.cpg.model_initialize
        flags = []

        def as_corosync_3(handle, kind, model, context):
            flags.append(model._obj.flags)
            if flags[-1] > 1:
                return CS_ERR_INVALID_PARAM
            return initialize(handle, kind, model, context)

        with mock.patch.object(_native.cpg, "model_initialize", as_corosync_3):
            with Group("python.old") as group:
                self.assertIsInstance(group.receive(PATIENCE), Membership)
        self.assertEqual(flags, [0x10000, 0])

    def test_join_send_leave(self) -> None:
        with Group("python.simple") as group:
            joined = group.receive(PATIENCE)
            assert isinstance(joined, Membership)
            self.assertEqual(joined.members, (group.me,))
            self.assertEqual(joined.joined, {group.me: Reason.JOIN})
            self.assertEqual(group.me, (1, os.getpid()))
            group.send(b"a\0b")
            group.send(bytearray(b""), safe=True)
            group.send(memoryview(b"view"))
            self.assertEqual([message(group) for _ in range(3)],
                             [(group.me, b"a\0b"), (group.me, b""), (group.me, b"view")])
            self.assertEqual(corosync.groups()["python.simple"], (group.me,))
            with self.assertRaises(TimeoutError):
                group.receive(0.01)
            group.leave()
            events = list(group)
            self.assertEqual(events, [Membership((), {}, {group.me: Reason.LEAVE})])
        self.assertNotIn("python.simple", corosync.groups())

    def test_select_sees_events_that_were_kept(self) -> None:
        with Group("python.select") as group:
            group.receive(PATIENCE)
            for _ in range(30):
                group.send(bytes(10000))    # send() keeps events meanwhile.
            got = 0
            while got < 30:
                self.assertEqual(select.select([group], [], [], PATIENCE)[0], [group])
                with contextlib.suppress(TimeoutError):
                    while group.receive(0):
                        got += 1
            self.assertEqual(select.select([group], [], [], 0.01)[0], [])

    def test_only_bytes_are_sent(self) -> None:
        with Group("python.bytes") as group:
            for wrong in (5, [104, 105], "text"):
                with self.subTest(wrong=wrong), self.assertRaises(TypeError):
                    group.send(wrong)       # type: ignore[arg-type]
            group.send(b"right")
            self.assertEqual(message(group).data, b"right")

    def test_a_child_leaves_the_connection_alone(self) -> None:
        with Group("python.fork") as group:
            group.receive(PATIENCE)
            child = os.fork()
            if child == 0:
                group.close()
                os._exit(0)
            os.waitpid(child, 0)
            used = time.process_time()
            with self.assertRaises(TimeoutError):
                group.receive(0.5)
            self.assertLess(time.process_time() - used, 0.2)

    def test_close_in_a_signal_handler(self) -> None:
        group = Group("python.handler")
        before = signal.signal(signal.SIGALRM, lambda *_: group.close())
        try:
            signal.setitimer(signal.ITIMER_REAL, 0.2)
            self.assertEqual(len(list(group)), 1)
        finally:
            signal.signal(signal.SIGALRM, before)

    def test_names_that_are_not_utf8(self) -> None:
        names: list[str | bytes] = [b"caf\xe9\xff", b"zero\0inside\0", b"\n", "Grüße"]
        for name in names:
            with self.subTest(name=name), Group(name) as group:
                self.assertIn(group.name, corosync.groups())
                raw = name if isinstance(name, bytes) else name.encode()
                self.assertEqual(group.name.encode("utf-8", "surrogateescape"), raw)
                with self.assertRaises(corosync.ExistError):
                    Group(group.name)
        with self.assertRaisesRegex(ValueError, "more than 128 bytes") as refused:
            Group("ü" * 65)
        copied = pickle.loads(pickle.dumps(refused.exception))
        self.assertEqual(repr(copied), repr(refused.exception))

    def test_two_processes(self) -> None:
        with Group(b"python.\xfftwo") as group:
            group.receive(PATIENCE)
            with subprocess.Popen([sys.executable, "-c", ECHO, b"python.\xfftwo"]) as other:
                came = group.receive(PATIENCE)
                assert isinstance(came, Membership)
                member = corosync.Member(1, other.pid)
                self.assertEqual(came.joined, {member: Reason.JOIN})
                self.assertEqual(set(came.members), {group.me, member})
                large = b"x" * (3 << 20)
                for text in (b"hello", large, b"quit"):
                    group.send(text)
                    self.assertEqual(message(group), (group.me, text))
                    self.assertTrue(message(group) == (member, text.upper()))
                gone = group.receive(PATIENCE)
                assert isinstance(gone, Membership)
                self.assertEqual(gone.left, {member: Reason.LEAVE})
                self.assertEqual(other.wait(PATIENCE), 0)

    def test_a_killed_process(self) -> None:
        with Group("python.killed") as group:
            group.receive(PATIENCE)
            with subprocess.Popen([sys.executable, "-c", ECHO, "python.killed"]) as other:
                group.receive(PATIENCE)
                other.kill()
                gone = group.receive(PATIENCE)
                assert isinstance(gone, Membership)
                self.assertEqual(list(gone.left.values()), [Reason.PROCESS_DOWN])

    def test_more_than_fits(self) -> None:
        """A program that only sends, and reads later, neither hangs nor loses a message."""
        count, text = 20000, b"." * 2000
        with Group("python.pressure") as group:
            for i in range(count):
                group.send(b"%d" % i + text, timeout=PATIENCE)
            for i in range(count):
                self.assertEqual(message(group).data, b"%d" % i + text)

    def test_close_from_another_thread(self) -> None:
        group = Group("python.close")
        events: list[object] = []
        reader = threading.Thread(target=lambda: events.extend(group))
        reader.start()
        group.send(b"from the main thread")
        while len(events) < 2 and reader.is_alive():
            select.select([], [], [], 0.01)
        group.close()
        reader.join(PATIENCE)
        self.assertFalse(reader.is_alive())
        self.assertEqual(len(events), 2)
        group.close()
        calls: list[Callable[[], object]] = [group.receive, group.leave, group.fileno,
                                             lambda: group.send(b"")]
        for call in calls:
            with self.assertRaises(corosync.BadHandleError):
                call()

    def test_select(self) -> None:
        with Group("python.select") as group:
            group.receive(PATIENCE)
            self.assertEqual(select.select([group], [], [], 0)[0], [])
            group.send(b"x")
            self.assertEqual(select.select([group], [], [], PATIENCE)[0], [group])
            self.assertEqual(group.receive(0), (group.me, b"x"))

    def test_interrupt(self) -> None:
        """Ctrl-C ends a program that waits."""
        # A job in the background inherits that the signal is ignored.
        code = ECHO.replace("with Group", "import signal\n"
                            "signal.signal(signal.SIGINT, signal.default_int_handler)\n"
                            "with Group")
        with Group("python.interrupt") as group:
            group.receive(PATIENCE)
            with subprocess.Popen([sys.executable, "-c", code, "python.interrupt"],
                                  stderr=subprocess.PIPE, stdout=subprocess.DEVNULL) as other:
                group.receive(PATIENCE)
                other.send_signal(signal.SIGINT)
                _, errors = other.communicate(timeout=PATIENCE)
                self.assertIn(b"KeyboardInterrupt", errors)
            gone = group.receive(PATIENCE)
            assert isinstance(gone, Membership)
            self.assertEqual(list(gone.left.values()), [Reason.LEAVE])

    def test_errors(self) -> None:
        self.assertTrue(issubclass(corosync.NoDaemonError, ConnectionError))
        if "COROSYNC_INSTANCE" not in os.environ:
            self.skipTest("the distribution's daemon has no instances")
        environment = os.environ | {"COROSYNC_INSTANCE": "no.such.instance"}
        run = subprocess.run(
            [sys.executable, "-c", "import corosync; corosync.Group('x')"],
            env=environment, stderr=subprocess.PIPE, text=True, check=False)
        self.assertIn("NoDaemonError: group 'x': the daemon is not running, or has exited "
                      "(CS_ERR_LIBRARY)", run.stderr)

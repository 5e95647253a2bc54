#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What corosync-setup says of a denied login and of a setting, and what a closed output does.

Run it in the build tree, because the daemon reads the files.
"""
import io
import itertools
import os
import subprocess
import sys
import tempfile
import time
import unittest
from contextlib import redirect_stderr, redirect_stdout
from pathlib import Path
from unittest.mock import Mock, patch

sys.dont_write_bytecode = True
SOURCE = Path(__file__).resolve().parents[4] / "tools/setup"
sys.path.insert(0, str(SOURCE))
from corosync_setup import Failure, Places, carrier, cluster, host, reach  # noqa: E402
from corosync_setup.agent.core import Agent  # noqa: E402
from corosync_setup.commands import service, sync  # noqa: E402
from corosync_setup.commands.consequences import consequences  # noqa: E402
from corosync_setup.common.fencing import Fencing  # noqa: E402
from corosync_setup.common.waiting import until  # noqa: E402
from corosync_setup.findings import Findings  # noqa: E402
from corosync_setup.options import Options  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.settings import Node, Settings  # noqa: E402
from corosync_setup.status import census, verdict  # noqa: E402

NO_KEY, SUDO = "admin@n2: Permission denied (publickey).", "sudo: a password is required"
NO_ROUTE = "ssh: connect to host n2 port 22: Permission denied"


def node(number):
    return Node.make(f"n{number}", number, {0: f"192.0.2.{number}", 1: f"198.51.100.{number}"})


class Logins(unittest.TestCase):
    """A mock of ssh notes each login, and prints a banner and the error."""

    def setUp(self):
        home = tempfile.TemporaryDirectory()
        self.addCleanup(home.cleanup)
        self.home = Path(home.name)
        self.options = Options(places=Places("", ""), user="admin", wait=600, failover=False)
        for each in (patch.dict(os.environ, PATH=f"{self.home}:{os.environ['PATH']}"),
                     patch.multiple(host.probe, resolve=lambda name: [name],
                                    is_own=lambda _: False),
                     patch.object(carrier, "first_line", lambda _: b""),
                     patch.object(reach, "HEAD_START_S", 600), patch("os.isatty", lambda _: False)):
            each.start()
            self.addCleanup(each.stop)

    def ssh_make(self, error):
        (self.home / "logins").write_text("")
        (self.home / "ssh").write_text(f"#!/bin/sh\necho >> {self.home}/logins\n"
                                       f"printf '%s\\n' Welcome '{error}' >&2\nexit 255\n")
        (self.home / "ssh").chmod(0o755)

    def logins(self):
        return len((self.home / "logins").read_text())

    def visit(self, number):
        visitor = census.Census.__new__(census.Census)
        vars(visitor).update(options=self.options, deadline=time.monotonic() + 600, salt="",
                             visits={}, local=Findings(), found={number: Findings()})
        visitor._node_visit(node(number), False)
        return visitor.found[number]

    def test_no_further_address_is_tried_after_a_denial(self):
        for error, count in (NO_KEY, 1), (SUDO, 1), (NO_ROUTE, 3):
            for attempt in (lambda: reach.reach_all(self.options, Mock(), [node(2)]),
                            lambda: self.visit(2)):
                self.ssh_make(error)
                attempt()
                self.assertEqual(self.logins(), count, error)

    def connect(self, members):
        nodes = cluster.Cluster(self.options, Mock(nodes=[node(2), node(3)]))
        nodes.partition = lambda: (members, True)
        with redirect_stdout(io.StringIO()) as said:
            try:
                nodes.connect()
            except Failure as error:
                print(error)
        return said.getvalue()

    def test_a_command_names_the_cause_and_the_remedy_once(self):
        for error, remedy in (SUDO, "NOPASSWD"), (NO_KEY, "ssh-copy-id"):
            self.ssh_make(error)
            refusal, notes = self.connect([2, 3]), self.connect([])
            self.assertEqual([*map(refusal.count, (error, remedy, "Welcome"))], [1, 1, 0], refusal)
            self.assertEqual([*map(notes.count, (error, remedy, "Welcome"))], [2, 1, 0], notes)

    def test_slow_logins_are_awaited_together_and_named(self):
        (self.home / "ssh").write_text(
            f"#!/bin/sh\necho >> {self.home}/logins\n"
            f"for i in $(seq 600); do [ -e {self.home}/end ] || sleep 0.1; done\nexit 255\n")
        (self.home / "ssh").chmod(0o755)
        (self.home / "logins").write_text("")

        def say(text):
            until(60, "The logins have not begun", lambda: ["Too few."] * (self.logins() < 2))
            said.append(text)
            (self.home / "end").touch()

        said = []
        with patch.multiple(reach, say=say, QUIET_S=0):
            reach.reach_all(self.options, Mock(), [node(2), node(3)])
        self.assertEqual(said, ["Note: Waiting for the ssh login to n2, n3."])

    def test_status_names_the_remedy_once(self):
        self.ssh_make(SUDO)
        report = verdict.Verdict({n: node(n) for n in (2, 3)},
                                 {n: self.visit(n) for n in (2, 3)}).report()
        self.assertEqual(" ".join(report["problems"]).count("NOPASSWD"), 1)


class Here:
    name = "here"
    agent = Agent(Places(os.getcwd(), "/nonexistent"), [])

    def call(self, request, text):
        return getattr(self.agent, request)(text)


class Consequences(unittest.TestCase):
    def said(self, size, before, changes):
        old = Settings.first(Here(), "shop", [node(n + 1) for n in range(size)], False)
        old = old.assigned(before)
        return "\n".join(consequences(old, old.assigned(changes)))

    def test_each_consequence_has_one_line(self):
        pair, waits = {"quorum.two_node": "1"}, {"quorum.wait_for_all": "1"}
        for size, before, changes, expected in (
                (3, {}, {"totem.token": "300"}, r"more than [01]\.\d s .*fenced.* 5.5 s.*old time"),
                (3, {}, {"totem.token": "20000"}, r"excluded only after 31.2 s instead of 5.7 s"),
                (2, pair, {"quorum.two_node": None}, "Without two_node"),
                (2, pair, {"quorum.auto_tie_breaker": "1"}, "Without two_node"),
                (2, {}, pair, "needs fencing"),
                (2, pair, {"quorum.wait_for_all": "0"}, "wait_for_all, a node that starts alone"),
                (3, waits, {"quorum.wait_for_all": None}, "wait_for_all, a majority"),
                (3, {}, {"totem.crypto_cipher": "none", "totem.crypto_hash": "none"}, "forge")):
            self.assertRegex(self.said(size, before, changes), rf"\A.*{expected}.*\Z")

    def test_a_cluster_without_a_provider_has_no_quorum_to_lose(self):
        self.assertIn("each partition stays", self.said(3, {}, {"quorum.provider": "none"}))
        self.assertEqual(self.said(3, {}, {"quorum.provider": None}), "")

    def test_other_changes_have_none(self):
        self.assertEqual(self.said(2, {"quorum.two_node": "1"}, {"logging.debug": "on"}), "")
        self.assertEqual(self.said(3, {"quorum.two_node": "1"}, {"quorum.two_node": None}), "")


class Remedies(unittest.TestCase):
    def test_a_rollback_names_what_it_has_done(self):
        for actions, expected in (
                ([("text_write", ())], "^The old files are back.$"),
                ([("key_write", ())], "^The old files are back.$"),
                ([("service", ("start",))], "^The steps were taken back.$"),
                ([("pacemaker_service", ("start",))], "^The steps .* completes its stop on n1")):
            run, machine = Run(False), Mock()
            machine.name = "n1"
            run.way_back = [(machine, *action) for action in actions]
            with patch("signal.signal"), redirect_stderr(io.StringIO()) as output:
                run.take_back()
            self.assertRegex(output.getvalue(), expected)

    def test_start_names_a_pacemaker_that_it_leaves_stopped(self):
        for installed, managers in (True, []), (True, [1]), (False, []):
            machine, known = Mock(), Mock()
            machine.name = "n1"
            known.connect().named.return_value = {1: machine}
            known.connect().found = {1: Mock(fencing=lambda: Fencing(installed))}
            with patch.multiple(service, Cluster=lambda _: known,
                                Plan=lambda *_: Mock(**{"workload.resources": None}),
                                Join=lambda *_: Mock(managers=managers)), \
                    redirect_stdout(io.StringIO()) as output:
                service.start(Options(), Run(False))
            self.assertEqual("Pacemaker stays stopped on n1" in output.getvalue(),
                             installed and not managers)

    def test_sync_advises_add_only_for_a_host_without_a_cluster(self):
        for text, is_example in (None, False), ("", True), ("", False):
            other = Mock(text=text)
            other.name = "n1"
            known = Mock(gather=lambda nodes: {1: other}, options=Options(),
                         read=lambda *_: Mock(nodes=[], is_example=is_example))
            with redirect_stdout(io.StringIO()) as output:
                sync._collect(known, Mock(), [])
            is_free = text is None or is_example
            self.assertEqual(("corosync-setup add n1" in output.getvalue(),
                              "If this machine was removed" in output.getvalue()),
                             (is_free, not is_free))


class ClosedOutput(unittest.TestCase):
    """The command key is replaced by one that prints, and then leaves a mark."""

    PROGRAM = """if True:
        import os, sys
        sys.path.insert(0, sys.argv.pop(1))
        from corosync_setup import Places, main, run
        from corosync_setup.commands import members
        from corosync_setup.common import delays

        def key(options, _):
            with open(os.environ["MARK"], "w") as mark:
                for _ in range(1000):
                    run.say("Step: " + "long " * 20)
                    run.say("error", error=os.environ["ERRORS"] == "yes")
                if os.environ["ERRORS"] == "yes":
                    delays.report("late")
                mark.write("done")
            return "The end."

        members.key = key
        sys.exit(main.main(Places("", ""), "1"))"""

    def result(self, redirection, *words, channel=os.pipe):
        reader, writer = channel()
        os.close(reader)
        with tempfile.NamedTemporaryFile("r") as mark, open(writer) as pipe:
            done = subprocess.run(
                ["sh", "-c", f'exec "$@" {redirection}', "sh", sys.executable, "-IBc", self.PROGRAM,
                 SOURCE, *words], stdout=pipe, stderr=subprocess.PIPE, text=True, timeout=600,
                env={"MARK": mark.name, "ERRORS": "yes" if redirection else "no"})
            return done.returncode, done.stderr, mark.read()

    def test_a_change_is_completed(self):
        for redirection, channel in itertools.product(("", "2>&1", ">&- 2>&-"),
                                                      (os.pipe, os.openpty)):
            self.assertEqual(self.result(redirection, "key", channel=channel), (0, "", "done"),
                             (redirection, channel))

    def test_the_parser_keeps_its_exit_status(self):
        self.assertEqual(self.result("", "restart", "--help"), (0, "", ""))
        self.assertEqual(self.result("2>&1", "wrong"), (2, "", ""))


class ControlCharacters(unittest.TestCase):
    PROGRAM = """if True:
        import sys
        sys.path.insert(0, sys.argv.pop(1))
        from corosync_setup import Failure, Places, main, run
        from corosync_setup.commands import members
        from corosync_setup.common import delays, waiting

        def key(options, _):
            name = "n\\x1b[2J\\r\\x00\\x7f\\x9b\\u202e\\udcff\\xe9"
            run.say(f"Step: {name}")
            delays.relay(name)
            waiting.QUIET_S = -1
            waiting.until(60, "", [[], [name]].pop)
            raise Failure(name)

        members.key = key
        sys.exit(main.main(Places("", ""), "1"))"""

    def test_each_output_escapes_them(self):
        done = subprocess.run([sys.executable, "-IBXutf8", "-c", self.PROGRAM, SOURCE, "key"],
                              capture_output=True, timeout=600)
        escaped = r"n\x1b[2J\r\x00\x7f\x9b\u202e\udcff" + "\xe9\n"
        self.assertEqual([each.decode().count(escaped) for each in (done.stdout, done.stderr)],
                         [2, 2], done)


unittest.main()

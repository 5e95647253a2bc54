#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What add needs before it starts Pacemaker, and which steps of remove a failure skips."""
import os
import sys
import tempfile
import unittest
from contextlib import ExitStack, suppress
from dataclasses import replace
from pathlib import Path
from unittest.mock import MagicMock, patch

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Failure  # noqa: E402
from corosync_setup.agent import past as agent_past  # noqa: E402
from corosync_setup.commands import removal  # noqa: E402
from corosync_setup.commands.newcomer import Newcomer  # noqa: E402
from corosync_setup.common.fencing import Fencing  # noqa: E402
from corosync_setup.judge import Machine, Picture  # noqa: E402
from corosync_setup.rules import Rules  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.services import pacemaker_key  # noqa: E402
from corosync_setup.settings import Node  # noqa: E402
from corosync_setup.steps.final_leave import FinalLeave  # noqa: E402

NODE = Node.make("n3", 3, {0: "192.0.2.3"})
RULES = Rules({1: 1, 2: 1, 3: 1}, spec="S")
REMOTE = ("<cib><configuration><resources><primitive id='far' provider='pacemaker' type='remote'/>"
          "</resources></configuration></cib>")


class Host:
    def __init__(self, name, **answers):
        self.name, self.answers, self.requests = name, answers, []

    def send(self, *request):
        self.requests.append(request)

    def answer(self):
        if isinstance(answer := self.answers.get(self.requests[-1][0]), Failure):
            raise answer
        return answer

    def call(self, *request):
        self.send(*request)
        return self.answer()

    def arguments(self, name):
        return [request[1:] for request in self.requests if request[0] == name]


@patch("builtins.print", MagicMock())
class Keys(unittest.TestCase):
    def copy(self, members, new, has_rights=True):
        """Each letter is the key of a host.  With - it has none, and with ? no Pacemaker."""
        def host(key):
            return Host(key, pacemaker_key_read=None if key == "?" else {
                "key": None if key == "-" else key, "old": "older", "has_rights": has_rights})

        self.steps, hosts = Run(False), [*map(host, members + new)]
        has_key = pacemaker_key.copy(self.steps, hosts[:len(members)], hosts[len(members):])
        return has_key, [each for host in hosts for each in host.arguments("pacemaker_key_write")]

    def test_the_key_of_the_members_is_copied_if_they_agree(self):
        for members, new, result in (
                ("aa", "b", (True, [("a", "b")])), ("a?-", "-", (True, [("a", "older")])),
                ("aa", "a", (True, [])), ("ab", "c", (False, [])), ("--", "c", (False, [])),
                ("aa", "?", (False, [])), ("", "-ab", (True, [("a", "older"), ("a", "b")]))):
            self.assertEqual(self.copy(members, new), result, (members, new))

    def test_wrong_rights_are_corrected(self):
        self.assertEqual(self.copy("a", "a", has_rights=False), (True, [("a", "older")]))

    def test_a_rollback_restores_both_files(self):
        self.copy("a", "b")
        self.assertEqual([action[2] for action in self.steps.way_back], [("b", "older")])


@patch("builtins.print", MagicMock())
class Additions(unittest.TestCase):
    def add(self, *, state="active", can_fence=True, cib="<cib/>", has_key=True, is_foreign=False,
            installed=True, enabled=True, watchdogs=(0, 0, 0), has_provider=True, **facts):
        """Returns the actions on the new node's Pacemaker, and the advice."""
        hosts = {n: Host(f"n{n}", pacemaker_state=state if n < 3 else "inactive", pacemaker_cib=cib,
                         node_state_can_fence=n == 2 and can_fence) for n in RULES.votes}
        picture = Picture(RULES, "", {
            n: Machine(f"n{n}", RULES, manages=n < 3, watchdog_s=seconds,
                       sbd="" if seconds else "absent")
            for n, seconds in enumerate(watchdogs, 1)}, True, fences=True)
        plan = MagicMock(run=Run(False), state=replace(picture, **facts), members=lambda _: hosts)
        plan.cluster.found = {n: MagicMock(fencing=lambda n=n: Fencing(
            installed or n < 3, enabled and n < 3)) for n in hosts}
        plan.cluster.own = MagicMock(has_provider=has_provider, nodes=[Node.make("n1", 1, {})])
        Newcomer(plan, NODE, hosts[3], has_key, is_foreign).pacemaker_start()
        return ([action for action, in hosts[3].arguments("pacemaker_service")],
                "\n".join(plan.run.advice))

    def test_pacemaker_starts_if_nothing_is_missing(self):
        for facts in ({}, {"cib": REMOTE}, {"has_key": False},
                      {"can_fence": False, "fences": False},
                      {"can_fence": False, "watchdogs": (20, 20, 20), "wait_ms": 40000}):
            self.assertEqual(self.add(**facts), (["enable", "start"], ""), facts)

    def test_it_follows_the_members(self):
        self.assertEqual(self.add(state="inactive"), ([], ""))
        actions, advice = self.add(enabled=False)
        self.assertEqual(actions, ["start"])
        self.assertIn("does not start when n3 boots", advice)

    def test_each_obstacle_is_named(self):
        for text, facts in (
                ("Install Pacemaker", {"installed": False}),
                ("No fence device", {"can_fence": False}),
                ("were not checked. Why.", {"can_fence": Failure("Why.")}),
                ("remote nodes far", {"cib": REMOTE, "has_key": False}),
                ("no quorum provider", {"has_provider": False}),
                ("renames old to n1", {"pacemaker_names": {1: "old"}}),
                ("old CIB", {"is_foreign": True}),
                ("other nodes use sbd", {"watchdogs": (20, 20, 0)}),
                ("would exit", {"watchdogs": (20, 20, 60), "wait_ms": 40000})):
            actions, advice = self.add(**facts)
            self.assertEqual(actions, [], text)
            self.assertIn(text, advice)


STEPS = ["device", "file", "stop", "early", "disable", "retire", "retire", "verify", "key", "clear",
         "forget", "record", "idle", "witness"]


class Removals(unittest.TestCase):
    def remove(self, *failing):
        """Returns the steps that were tried, and the error."""
        tried, error = [], ""

        def step(name):
            def run(*arguments, **options):
                tried.append(name)
                if name in failing:
                    raise Failure(f"{name} has failed.")
            return run

        plan = MagicMock(do=step("key"), workload=MagicMock(recovery_await=step("idle")))
        leave = MagicMock(hosts={3: Host("n3")}, act=step("stop"), disable=step("disable"))
        with ExitStack() as patches:
            for name, function in (
                    ("device", "qdevice.stop"), ("retire", "qdevice.retire"),
                    ("file", "past.file_set_aside"), ("early", "node_state.forget_early"),
                    ("clear", "past.leave"), ("forget", "pacemaker.forget"),
                    ("record", "removal_record.delete"), ("witness", "witness.follow")):
                patches.enter_context(patch(f"{removal.__name__}.{function}", step(name)))
            try:
                removal.Removal(plan, [NODE], [], leave, MagicMock(verify=step("verify")),
                                None).finish()
            except Failure as failure:
                error = str(failure)
        return tried, error

    def test_the_order(self):
        self.assertEqual(self.remove(), (STEPS, ""))

    def test_one_failure_skips_only_what_needs_that_step(self):
        for name in set(STEPS) - {"early"}:
            skipped = {"stop": ["early"], "key": ["record", "witness"]}.get(name, [])
            tried, error = self.remove(name)
            self.assertEqual(tried, [each for each in STEPS if each not in skipped])
            self.assertRegex(error, f"^{name} has failed.\nn3 has left the cluster")

    def test_the_key_stays_while_the_leaver_may_run_with_it(self):
        for name in "device", "file":
            tried, error = self.remove(name, "stop")
            self.assertEqual(set(STEPS) - set(tried), {"early", "key", "record"})
            self.assertIn("The key was not changed", error)

    def test_the_cib_stays_until_pacemaker_has_stopped_but_the_key_does_not(self):
        for is_stopped in False, True:
            with tempfile.TemporaryDirectory() as top, suppress(Failure), patch.multiple(
                    agent_past, CIB=Path(top, "cib"),
                    pacemaker=MagicMock(is_stopped=lambda: is_stopped)):
                Path(top, "cib").mkdir()
                Path(top, "cib/cib.xml").touch()
                agent = MagicMock(directory=top, file=Path(top, "corosync.conf"))
                try:
                    agent_past._leave(agent, "", top, [None])
                finally:
                    self.assertEqual(os.listdir(f"{top}/cib"), [] if is_stopped else ["cib.xml"])
                    agent.key_write.assert_any_call(None, None)

    def test_only_a_node_that_is_known_to_lack_pacemaker_needs_no_fence(self):
        for facts, numbers in ((Fencing(), set()), (Fencing(installed=True), {3}), (None, {3}),
                               (Fencing(failed=("systemctl",)), {3})):
            plan = MagicMock()
            plan.cluster.found = {3: MagicMock(fencing=lambda: facts)}
            self.assertEqual(FinalLeave({3: Host("n3")})._with_pacemaker(plan), numbers)
        self.assertEqual(FinalLeave({}, unreached=[3])._with_pacemaker(plan), {3})


unittest.main()

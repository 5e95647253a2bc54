#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Only the steps of corosync-setup touch a daemon, and only after the plan has judged them."""
import ast
import itertools
import json
import re
import sys
import unittest
from dataclasses import replace
from pathlib import Path
from unittest.mock import MagicMock, patch

sys.dont_write_bytecode = True
PACKAGE = Path(__file__).resolve().parents[4] / "tools/setup/corosync_setup"
sys.path.insert(0, str(PACKAGE.parent))
from corosync_setup import Failure, main  # noqa: E402
from corosync_setup.agent import obstacles, units, versions  # noqa: E402
from corosync_setup.commands import restart  # noqa: E402
from corosync_setup.common.checks import Check  # noqa: E402
from corosync_setup.common.fencing import Fencing  # noqa: E402
from corosync_setup.forecast import Forecast  # noqa: E402
from corosync_setup.judge import Danger, Machine, Picture  # noqa: E402
from corosync_setup.options import Options  # noqa: E402
from corosync_setup.picture import renamings  # noqa: E402
from corosync_setup.rules import Rules  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.settings import Node  # noqa: E402
from corosync_setup.steps import plan as steps  # noqa: E402
from corosync_setup.steps.join import Join, renaming_check  # noqa: E402
from corosync_setup.steps.leave import Leave  # noqa: E402
from corosync_setup.steps.load import Load  # noqa: E402
from corosync_setup.steps.restart import Restart  # noqa: E402

REQUESTS = {"service", "start", "restart", "reload"}
QUERIES = {"show", "is-active", "is-enabled"}
RULES = Rules({1: 1, 2: 1, 3: 1}, spec="S")


def constants(nodes):
    return [each.value if isinstance(each, ast.Constant) else None for each in nodes]


def sends_request(node):
    """The name of a request is the first text in the arguments of a call, or in a tuple there."""
    if not isinstance(node, ast.Call) or not re.search(
            r"(\b|_)(call|call_all|attempt|send|do|append|insert)$", ast.unparse(node.func)):
        return False
    lists = [node.args, *(each.elts for each in node.args if isinstance(each, ast.Tuple))]
    return any(next(filter(None, constants(each)), None) in (*REQUESTS, "reboot")
               for each in lists)


def runs_program(node):
    parts = node.args if isinstance(node, ast.Call) else getattr(node, "elts", ())
    words = set(constants(parts))
    is_unit = "systemctl" in words and words & {"corosync", "corosync.service"}
    return (is_unit and not words & QUERIES) or ("corosync-cfgtool" in words
                                                 and words & {"-R", "-H", "-k"})


def sources():
    return {".".join(path.relative_to(PACKAGE).with_suffix("").parts): path.read_text()
            for path in PACKAGE.rglob("*.py")}


def modules():
    """switch keeps its own sequence."""
    return {name: ast.parse(text) for name, text in sources().items()
            if name not in ("switch.command", "agent.switch")}


def subclasses(base):
    return [each for child in base.__subclasses__() for each in (child, *subclasses(child))]


class Versions(unittest.TestCase):
    def too_old(self, running, installed):
        def command(program, *words):
            version = {"/proc/7/exe": running, "corosync": installed}.get(program, "")
            if version is None:
                raise FileNotFoundError
            return MagicMock(stdout=f"Corosync Cluster Engine, version '{version}'\n"
                             if version else "7\n")

        with patch.object(versions, "command", command):
            return versions.too_old()

    def test_only_our_releases_before_0_6_0_are_too_old(self):
        for version in "3.1.7", "3.99+0.6.0", "3.99+0.10.0", "3.99+1.2.0", None:
            self.assertEqual(self.too_old(version, version), "")
        for version, number in ("0.1.0", "0.1.0"), ("3.99+0.5.0", "0.5.0"):
            self.assertEqual(self.too_old(version, "3.99+0.6.0"), f"runs corosync {number}")
            self.assertEqual(self.too_old(None, version), f"has corosync {number} installed")


class UnitNames(unittest.TestCase):
    def test_a_quoted_name_is_read_as_systemd_means_it(self):
        name = r"app@eu\x2dwest.service"

        def systemctl(*words):
            if "--value" not in words:
                return "\n\n".join(f"Id={each}\nActiveState=active" for each in
                                   words[words.index("--") + 1:])
            return f"pacemaker.service {spelling}\n" * words[-1].startswith("corosync")

        # Older versions of systemd quote nothing.
        for spelling in r'"app@eu\\x2dwest.service"', name:
            with patch.object(units, "must", systemctl), patch.object(
                    obstacles, "command", lambda *words: MagicMock(stdout=systemctl(*words))):
                self.assertEqual([*units._units()], ["corosync", "pacemaker", name[:-8]])
                self.assertIn(name, units.related("WantedBy"))
                self.assertEqual(obstacles.show("corosync", "BoundBy"), ["pacemaker.service", name])


class Structure(unittest.TestCase):
    def test_only_steps_send_requests_to_stop_start_or_reload(self):
        self.assertEqual({name for name, tree in modules().items()
                          if any(map(sends_request, ast.walk(tree)))},
                         {"steps.leave", "steps.join", "steps.restart", "steps.load",
                          "steps.final_leave", "steps.reboot"})

    def test_no_other_request_does_that(self):
        nodes = [node for tree in modules().values() for node in ast.walk(tree)]
        known = [value.body for node in nodes if isinstance(node, ast.Dict)
                 for key, value in zip(constants(node.keys), node.values)
                 if key in REQUESTS and isinstance(value, ast.Lambda)]
        self.assertEqual(len(known), len(REQUESTS))
        self.assertCountEqual(map(ast.unparse, filter(runs_program, nodes)),
                              map(ast.unparse, known))

    def test_all_commands_and_requests_are_listed(self):
        for listed, hook in (main.COMMANDS, "commands_add"), (main.REQUESTS, "requests"):
            self.assertCountEqual(listed, [name for name, text in sources().items()
                                           if f"\ndef {hook}(" in text])

    def test_no_step_acts_unconfirmed(self):
        main.parser_make("")
        self.assertGreaterEqual(len(subclasses(steps.Step)), 6)
        for kind in subclasses(steps.Step):
            with self.subTest(kind), self.assertRaises(AssertionError):
                kind.act(object(), MagicMock(confirmed=()))


def picture(*members, answers=None):
    def ask(events):
        return json.dumps({"quorum": answers[events], "votes": 1, "needed": 2}) if answers else ""

    return Picture(RULES, "", {n: Machine(f"n{n}", RULES, is_member=n in members)
                               for n in RULES.votes}, len(members) > 1, 2, forecast=Forecast(ask))


def orders(host):
    return [call.args for call in host.send.call_args_list
            if call.args != ("pacemaker_state",)]


@patch.multiple(steps, RECOVERY_S=0, CURRENT_S=0)
@patch("builtins.print", MagicMock())
@patch("corosync_setup.services.drbd.leave_dangers", lambda *hosts: [])
class Plans(unittest.TestCase):
    def plan(self, present, *accepted):
        self.hosts = {n: MagicMock(active=n in present.members)
                      for n in RULES.votes}
        for number, host in self.hosts.items():
            host.name, host.call.return_value = f"n{number}", []
        cluster = MagicMock(hosts=self.hosts, picture=lambda others: present)
        cluster.options = Options(accepted=accepted)
        plan = steps.Plan(cluster, Run(False))
        plan.workload = MagicMock()
        return plan

    def test_an_unchecked_step_is_not_confirmed(self):
        with self.assertRaises(AssertionError):
            self.plan(picture(1, 2, 3)).confirm(Leave({}))

    def test_the_answer_of_the_daemon_counts(self):
        self.plan(picture(1, 2, answers={"leave=2": "yes"})).check(Leave({2: self.hosts[2]}))
        with self.assertRaisesRegex(Failure, "would cost quorum"):
            self.plan(picture(1, 2, 3, answers={"leave=2": "no"})).check(Leave({2: self.hosts[2]}))

    def test_the_whole_list_is_judged_first(self):
        with self.assertRaisesRegex(Failure, "stop of n3 would cost quorum"):
            self.plan(picture(1, 2, 3)).check(*(Leave({n: self.hosts[n]}) for n in (2, 3)))

    def test_a_failure_since_the_check_halts_the_command(self):
        for members, text in ((1, 2), "would cost quorum"), ((2,), "has lost quorum"):
            plan = self.plan(picture(1, 2, 3))
            plan.check(step := Leave({2: self.hosts[2]}))
            plan.cluster.picture_again.return_value = picture(*members)
            with self.assertRaisesRegex(Failure, text):
                plan.do(step)
            self.assertEqual(orders(self.hosts[2]), [])

    def test_only_its_own_name_overrides_a_check_before_and_during_a_command(self):
        others = set(Check) - {Check.QUORUM}
        with self.assertRaisesRegex(Failure, "changed. --accept quorum or --force accepts that"):
            self.plan(picture(1, 2), *others).check(Leave({2: self.hosts[2]}))
        self.plan(picture(1, 2), Check.QUORUM).check(Leave({2: self.hosts[2]}))
        for members in (1, 2), (2,):
            plan = self.plan(picture(1, 2, 3), *others)
            plan.check(step := Leave({2: self.hosts[2]}))
            plan.cluster.picture_again.return_value = picture(*members)
            with self.assertRaisesRegex(Failure, "--accept quorum or --force"):
                plan.confirm(step)
            plan.options.accepted = [Check.QUORUM]
            plan.confirm(step)

    def test_a_refusal_says_what_would_happen(self):
        with self.assertRaisesRegex(Failure, "nodes would have no quorum, so programs would have"):
            self.plan(picture(1, 2)).check(Leave({2: self.hosts[2]}))

    def warned(self, dangers, terminals=(0, 1), dry=False, pause=None):
        """Returns the pauses of a check.  Each look at the workload finds the next danger."""
        plan = self.plan(picture(1, 2, 3))
        plan.run.dry, plan.cluster.picture_again.return_value = dry, picture(1, 2, 3)
        plan.workload.leave_dangers.side_effect = [[each] for each in dangers]
        with patch("os.isatty", terminals.__contains__), \
                patch("time.sleep", side_effect=pause) as sleep:
            plan.check(Leave({2: self.hosts[2]}))
        return [call.args[0] for call in sleep.mock_calls]

    def test_only_a_terminal_gets_time_to_cancel_the_stop_of_a_resource(self):
        stop = Danger("stop", "It would stop.", None, stops_resources=True)
        self.assertEqual(self.warned([stop, stop]), [10])
        self.assertEqual(self.warned([stop._replace(stops_resources=False)]), [])
        self.assertEqual(self.warned([stop], dry=True), [])
        for terminals in (), (0,), (1,):
            self.assertEqual(self.warned([stop], terminals), [])
        with self.assertRaisesRegex(Failure, "interrupted. Nothing was changed"):
            self.warned([stop], pause=KeyboardInterrupt)
        with self.assertRaisesRegex(Failure, "It arose meanwhile"):
            self.warned([stop, Danger("new", "It arose meanwhile.", Check.LAST_INSTANCE)])

    def test_a_name_is_compared_with_that_of_pacemaker(self):
        def file(name):
            return MagicMock(nodes=[Node.make(name, 2, {})])

        known = Fencing.read(json.dumps({"nodes": ["1 n1", "2 n2", "far far"]})).node_names
        plan = self.plan(replace(picture(1, 2, 3).changed([1], manages=True),
                                 pacemaker_names=known))
        join = Join(plan, {1: self.hosts[1]})
        join.file = file("other")
        join.starting, join.managers = join.hosts, [1]
        join.files[1].difference.return_value = None
        for change in {"is_member": False}, {"manages": False}:
            with self.assertRaisesRegex(Failure, "(?s)renames n2 to other.*--accept renamed-node"):
                join.check(plan, plan.state.changed([1], **change))
        self.assertEqual(renamings(known, file("N2")), [])
        with self.assertRaisesRegex(Failure, "renames n2 to other"):
            renaming_check(plan, file("n2"), file("other"))
        for name in "n2", "other":
            renaming_check(plan, file("other"), file(name))

    def test_pacemaker_does_not_start_without_a_quorum_provider(self):
        plan = self.plan(picture(1, 2, 3))
        join = Join(plan, {1: self.hosts[1]})
        join.file, join.managers = MagicMock(nodes=[], has_provider=False), [1]
        with self.assertRaisesRegex(Failure, "(?s)no quorum provider.*--accept no-provider"):
            join.check(plan, plan.state.changed([1], manages=False))

    def test_pacemaker_starts_with_a_warning_if_no_device_can_fence_the_node(self):
        for fences, managers, answer, warning in (
                (True, [1], False, "No fence device can fence n3"), (True, [1], True, None),
                (True, [1], Failure("Why."), "not checked. Why."), (False, [1], False, None),
                (True, [], False, None), (True, [1, 3], False, None)):
            state = replace(picture(1, 2, 3).changed(managers, manages=True), fences=fences)
            plan = self.plan(state)
            self.hosts[1].answer.side_effect = [answer]
            join = Join(plan, {3: self.hosts[3]})
            with patch.multiple(join, names_check=MagicMock(), _paths_check=MagicMock()), \
                    patch("builtins.print") as said:
                join.check(plan, state)
            self.assertEqual([warning in call.args[0] for call in said.mock_calls],
                             [True] * bool(warning))

    def test_sbd_does_not_matter_to_the_restart_of_a_node_without_pacemaker(self):
        for runs, is_enabled in itertools.product((False, True), repeat=2):
            state = replace(picture(1, 2, 3).changed([1], sbd="absent", manages=runs), wait_ms=9000)
            plan = self.plan(state)
            found = plan.cluster.found[1]
            found.fencing.return_value = Fencing(True, is_enabled, runs, configured=True)
            checks = [each.check for each in Restart(plan, 1, self.hosts[1]).dangers(plan, state)]
            self.assertEqual(Check.SBD_START in checks, runs or is_enabled)

    def test_a_roll_takes_absent_nodes_first_and_promoted_resources_last(self):
        for members, places, order in (
                ((1, 2, 3), [{}] * 3, [1, 2, 3]), ((1, 2), [{1: (0, 1)}] * 3, [3, 2, 1]),
                ((1, 2, 3), [{1: (1, 0), 2: (0, 5)}] * 3, [3, 2, 1]),
                ((1, 2, 3), [{1: (1, 0)}, {3: (1, 0)}, {}], [2, 1, 3])):
            plan, done = self.plan(picture(*members)), []
            plan.check, plan.do = MagicMock(), lambda step: done.append(step.number)
            plan.workload.switchovers = lambda number: places[len(done)].get(number, (0, 0))
            with patch.object(restart, "Plan", return_value=plan):
                restart.roll(plan.cluster, plan.run, self.hosts, list)
            self.assertEqual(done, order)

    def test_the_plan_notes_what_it_has_announced(self):
        plan = self.plan(picture(1, 2, 3))
        plan.workload.leave_dangers.return_value = [Danger("only instance web", "Why.", None)]
        plan.check(Leave({2: self.hosts[2]}))
        self.assertEqual(plan.run.announced, {"only instance web"})

    def test_a_node_that_returns_is_not_removed_unchecked(self):
        plan, load = self.plan(picture(1, 2)), Load({}, leavers=[3])
        del plan.hosts[3]
        self.assertEqual(load.dangers(plan, picture(1, 2)), [])
        self.assertIn("n3 is a member now", load.dangers(plan, picture(1, 2, 3))[0].text)

    def test_a_repeated_removal_does_not_wait_for_the_removed_node(self):
        pair = Rules({1: 1, 2: 1}, spec="S")
        load = Load({1: MagicMock()}, rules=pair, leavers=[3])
        for known in RULES, pair:
            self.assertEqual(load.pictures(picture(1, 2, 3).using(known))[-1].members, [1, 2])

    def test_only_a_daemon_outside_and_without_pacemaker_is_stopped(self):
        for members, seen, has_ended, stops in (((1, 2), [3], True, 1), ((1, 2), [3], False, 0),
                                                ((1, 2), [1, 3], True, 0), ((), [3], True, 0)):
            plan = self.plan(picture(*members))
            host, plan.run.members_await = self.hosts[3], MagicMock(side_effect=Failure("late"))
            host.call = {"status": (seen, False),
                         "pacemaker_state": "inactive" if has_ended else "active"}.get
            with self.assertRaisesRegex(Failure, "late"):
                Join(plan, {3: host}).verify(plan)
            self.assertEqual(orders(host), [("service", "stop")] * stops)


unittest.main()

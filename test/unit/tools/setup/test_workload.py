#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What corosync-setup concludes about resources and replicas, and how long it waits for them.

The files in crm_mon/ were recorded from Pacemaker 2.1.5, without the operation history.  The output
of other versions is derived from them.  Time is virtual.
"""
import functools
import io
import itertools
import re
import subprocess
import sys
import time
import unittest
from pathlib import Path
from typing import Any
from unittest.mock import MagicMock, patch

sys.dont_write_bytecode = True
HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[3] / "tools/setup"))
from corosync_setup import Failure, judge  # noqa: E402
from corosync_setup.agent import pacemaker as agent_pacemaker  # noqa: E402
from corosync_setup.common.checks import Check  # noqa: E402
from corosync_setup.common.cib import Premise  # noqa: E402
from corosync_setup.common.programs import must  # noqa: E402
from corosync_setup.common.waiting import Overdue  # noqa: E402
from corosync_setup.judge import Picture  # noqa: E402
from corosync_setup.options import Options  # noqa: E402
from corosync_setup.rules import Rules  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.services import pacemaker  # noqa: E402
from corosync_setup.services.workload import Workload  # noqa: E402
from corosync_setup.settings import Node  # noqa: E402
from corosync_setup.steps.plan import Plan  # noqa: E402

HEALTHY, FAILED, BLOCKED, BANNED = ((HERE / f"crm_mon/{name}.xml").read_text()
                                    for name in ("healthy", "failed", "blocked", "banned"))
NOT_STARTED = FAILED.replace(' fail-count="1000000"', "")
NOT_PROMOTED = HEALTHY.replace('"Promoted"', '"Unpromoted"')
PENDING = HEALTHY.replace('pending="false"', 'pending="true"', 1)
SYNCING = HEALTHY.replace('value="5"', 'value="-INFINITY"', 1)
STATES = {"R": "READY", "C": "CATCHING_UP", "W": "WAITING", "S": "STOPPED"}
pacemaker.status_parse = functools.cache(pacemaker.status_parse)


def group(states: str, on_disk: bool = True, **more: object) -> dict[str, Any]:
    """Each node has a letter of STATES, or is frozen (F) or empty (-)."""
    replicas = [{"node": node, "pid": 9, "state": "UNKNOWN", "reason": "It does not answer."}
                if state == "F" else
                {"node": node, "pid": 9, "state": STATES[state], "reason": "Its reason.",
                 "voting": state == "R", "on_disk": on_disk}
                for node, state in enumerate(states, 1) if state != "-"]
    return {"groups": [{"name": "g", "expected": len(states), "durable": on_disk, "history": "1",
                        "majority": len(states) // 2 + 1, "by_nodes": False, "replicas": replicas,
                        **more}]}


class Machine:
    def __init__(self, number: int, case: "Case") -> None:
        self.name, self.case, self.request = f"n{number}", case, ""

    def send(self, request: str, *arguments: object) -> None:
        self.request = request
        self.case.requests.append(request)

    def answer(self) -> Any:
        state = self.case.script[max(at for at in self.case.script if at <= self.case.now)]
        usual = "active" if "resources" in self.case.script[0] else "inactive"
        if self.request in ("pacemaker_known", "pacemaker_unmanaged") and "error" in state:
            raise Failure(state["error"])
        return {"pacemaker_state": state.get("units", {}).get(self.name, usual),
                "pacemaker_known": None, "pacemaker_unmanaged": ["db"], "pacemaker_blocked": None,
                "pacemaker_sbd_failure": None, "pacemaker_cib": state.get("cib", "<cib/>"),
                "workload": state, "pacemaker_status": state.get("resources"),
                "workload_ends_with_daemon": state.get("is_bound"),
                "pacemaker_controller": state.get("dc", "S_IDLE") if self.name == "n2"
                else "S_NOT_DC"}[self.request]

    def call(self, request: str, *arguments: object) -> Any:
        self.send(request)
        if request == "workload_forecast":
            return self.case.forecast(*arguments)
        return self.answer()


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.output = io.StringIO()
        for each in (patch.object(time, "monotonic", lambda: self.now),
                     patch.object(time, "sleep", self.sleep), patch("sys.stdout", self.output)):
            each.start()
            self.addCleanup(each.stop)

    def sleep(self, seconds: float) -> None:
        self.now += seconds
        self.assertLess(self.now, 4000)

    def state(self, given: Any) -> Any:
        return given

    def begin(self, before: Any, count: int) -> Workload:
        self.now, self.script = 0.0, {0: self.state(before)}
        self.requests: list[str] = []
        self.members: Any = {number: Machine(number, self) for number in range(1, count + 1)}
        return Workload(self.members)

    def verdict(self, before: Any, leaving: list[int], kind: str = "stop", count: int = 2) -> str:
        return "\n".join(f"{'warn' if each.is_mild else 'refuse'}: {each.text}"
                         for each in self.begin(before, count).leave_dangers(leaving, kind))

    def waits(self, seconds: int, before: Any, script: dict[int, Any], failure: str = "",
              is_whole: bool = True, announced: str = "") -> None:
        """The script has the state from each second on."""
        workload = self.begin(before, 2)
        self.script = {at: self.state(each) for at, each in script.items()}
        said, run = "", Run(False)
        run.announced.add(announced)
        try:
            workload.recovery_await(run, self.members, is_whole)
        except Failure as error:
            said = str(error)
        self.assertRegex(said, failure or "^$")
        self.assertTrue(seconds <= self.now <= seconds + 3, self.now)


class Pacemaker21(Case):
    def shaped(self, text: str) -> str:
        return text

    def state(self, given: Any) -> Any:
        return {"resources": self.shaped(given)} if isinstance(given, str) else given

    stopping = ""
    moves = True
    is_constrained = False

    def forecast(self, names: list[str], premise: Premise) -> dict[str, str]:
        """Everything moves to a third node, except for the resource that stops."""
        stopping = "" if premise is Premise.IDEAL and not self.is_constrained else self.stopping
        text = re.sub(rf'(<resource id="{stopping}"[^>]* role=)"\w+"', r'\1"Stopped"',
                      self.script[0]["resources"])
        return {"status": text.replace(f'"{names[0]}"', '"n3"') if self.moves else text}

    def test_a_failure_halts_quickly(self) -> None:
        self.waits(2, HEALTHY, {0: FAILED}, "db ran on n1, n2, and runs on n2. It has failed on n1")
        hard = NOT_STARTED.replace('exitcode="1"', 'exitcode="5"')
        self.waits(2, HEALTHY, {0: hard}, "failed on n1")

    def test_late_recovery(self) -> None:
        for state, failure in ((NOT_STARTED, "runs on n2"), (NOT_PROMOTED, "promoted on no node"),
                               (SYNCING, "no other instance"),
                               (PENDING, "does not list n1")):
            self.waits(20, HEALTHY, {0: state, 20: HEALTHY})
            self.waits(300, HEALTHY, {0: state}, failure)

    def test_a_slow_start_leaves_time_for_the_promotion(self) -> None:
        busy = {"dc": "S_TRANSITION_ENGINE", "resources": HEALTHY}
        self.waits(950, HEALTHY, {0: busy, 900: NOT_PROMOTED, 950: HEALTHY})
        self.waits(1800, HEALTHY, {0: busy}, "n2 is running actions")

    def test_old_failures_and_deliberate_changes_block_nothing(self) -> None:
        self.waits(0, FAILED, {0: FAILED})
        self.waits(0, HEALTHY.replace('orphaned="false"', 'orphaned="true"'), {0: FAILED})
        for state in (NOT_STARTED.replace('disabled="false"', 'disabled="true"'),
                      NOT_STARTED.replace('"ocf:test:db"', '"ocf:test:db" target_role="stopped"'),
                      NOT_PROMOTED.replace("<clone ", '<clone target_role="Unpromoted" '),
                      SYNCING.replace('managed="true"', 'managed="false"'),
                      re.sub("(?s)<clone.*</clone>", "", HEALTHY),
                      HEALTHY.replace('"n1" id="1" cached', '"n2" id="2" cached', 1)):
            self.waits(0, HEALTHY, {0: state})

    def test_a_stop_fails_for_an_outage_that_it_has_not_announced(self) -> None:
        down = {0: FAILED.replace('"Started"', '"Stopped"')}
        for kind in "", "last instance db", "failed instance place":
            self.waits(2, HEALTHY, down, "^[^\n]*\nThe resource place .* no node.$", False, kind)
        for kind in "only instance place", "last instance place", "no place", "no quorum":
            self.waits(0, HEALTHY, down, "", False, kind)
        self.assertEqual(re.findall(r"Warning: The resource (\w+)", self.output.getvalue()),
                         ["place"] * 4)

    def test_a_stop_waits_for_the_promotion(self) -> None:
        self.waits(20, HEALTHY, {0: NOT_PROMOTED, 20: HEALTHY}, is_whole=False)
        self.waits(300, HEALTHY, {0: NOT_PROMOTED}, "db .* promoted on no node", is_whole=False)
        self.waits(0, HEALTHY, {0: NOT_PROMOTED}, "", False, "only instance db")

    def test_a_fence_device_is_no_service(self) -> None:
        device = HEALTHY.replace("ocf:test:place", "stonith:fence_switch")
        self.waits(0, device, {0: device.replace('"Started"', '"Stopped"')}, is_whole=False)
        self.assertEqual(self.begin(device, 2).switchovers(1), (1, 0))

    def test_promoted_and_single_resources_are_counted(self) -> None:
        for state, counts in (HEALTHY, (1, 1)), (NOT_PROMOTED, (0, 1)):
            workload = self.begin(state, 2)
            self.assertEqual([*map(workload.switchovers, (1, 2))], [counts, (0, 0)])

    def test_a_stop_does_not_lower_what_the_return_must_reach(self) -> None:
        workload = self.begin(HEALTHY, 2)
        self.script = {0: self.state(FAILED)}
        workload.recovery_await(Run(False), {2: self.members[2]}, False)
        self.assertRaises(Failure, workload.recovery_await, Run(False), self.members, True)

    def test_a_start_under_way_at_the_beginning_is_expected(self) -> None:
        workload = self.begin(NOT_STARTED, 2)
        self.script = {0: self.state(HEALTHY)}
        workload.settle(Run(False))
        self.script = {0: self.state(FAILED)}
        self.assertRaises(Failure, workload.recovery_await, Run(False), self.members, True)

    def test_the_last_instance(self) -> None:
        self.stopping = "db"
        self.assertRegex(self.verdict(FAILED, [2]), "^refuse: .*db runs only on n2.*failed on n1")
        below_threshold = FAILED.replace('fail-count="1000000"', 'fail-count="1"')
        self.assertRegex(self.verdict(below_threshold, [2]), "^refuse: .*db runs only on n2")
        self.stopping = "place"
        place = HEALTHY.replace('"db" orphan="false"', '"place" fail-count="INFINITY"')
        self.assertRegex(self.verdict(place, [1]), "^refuse: .*place runs only on n1")
        banned = BANNED.replace('"db" orphan="false"', '"place" fail-count="INFINITY"')
        maintained = re.sub('(name="n2"[^>]* maintenance=)"false"', r'\1"true"', HEALTHY)
        self.assertRegex(self.verdict(maintained, [1]), "^refuse: .*place .*standby of n2")
        self.assertRegex(self.verdict(HEALTHY, [1]), "^refuse: .*place .* would stop. To see .*=n1")
        newcomer = HEALTHY.replace("<nodes>", '<nodes><node name="n4" id="4" type="member" '
                                              'online="true" pending="true"/>')
        self.assertRegex(self.verdict(newcomer, [1]), "\nrefuse: .*place .*Pacemaker on n4")
        for kind in "member", "remote":
            third = place.replace("<nodes>", f'<nodes><node name="n4" id="4" type="{kind}" '
                                             'online="true"/>')
            self.assertRegex(self.verdict(third, [1]), "^refuse: .*place .* would stop. To see")
        self.is_constrained = True
        for state in BANNED, banned:
            self.assertRegex(self.verdict(state, [1]), "^warn: .*place .* banned from n2")
        for state in HEALTHY, newcomer:
            self.assertRegex(self.verdict(state, [1]), "^warn: .*place .* its constraints")
        self.stopping = ""
        for state in HEALTHY, FAILED:
            self.assertEqual(self.verdict(state, [1]), "")

    def test_a_node_that_was_never_probed_blocks_starts(self) -> None:
        newcomer = HEALTHY.replace("<nodes>", '<nodes><node name="n4" id="4" type="member" '
                                              'online="true" pending="true"/>')
        for kind in "stop", "remove", "restart":
            self.assertRegex(self.verdict(newcomer, [1], kind), "refuse: .*place .*Pacemaker on n4")
            self.assertEqual(self.verdict(newcomer, [4], kind), "")
        self.assertRegex(self.verdict(newcomer, [2], "restart"), "^refuse: .*db .*Pacemaker on n4")
        self.assertEqual(self.verdict(newcomer, [2]), "")
        probed = newcomer.replace("<node_history>", '<node_history><node name="n4"/>')
        self.assertEqual(self.verdict(probed, [1]), "")

    def test_a_node_is_removed_only_after_its_fence(self) -> None:
        for online, unclean, kind in itertools.product(
                ("true", "false"), ("true", "false"), ("remove", "restart", "stop")):
            status = pacemaker.status_parse(HEALTHY.replace(
                "<nodes>", f'<nodes><node name="n4" id="4" type="member" online="{online}" '
                           f'unclean="{unclean}"/>'))
            refused = [not each.is_mild for each in status.second_copies([4], kind)]
            self.assertEqual(refused, [True] * (unclean == "true" and kind == "remove"))
            self.assertEqual(list(status.second_copies([2], kind)), [])

    def test_resources_that_have_outlived_pacemaker_keep_their_node(self) -> None:
        for managed, kind in itertools.product(("true", "false"), ("remove", "stop")):
            status = pacemaker.status_parse(HEALTHY.replace('online="true"', 'online="false"')
                                            .replace('managed="true"', f'managed="{managed}"'))
            self.assertEqual([each.check for each in status.second_copies([1], kind)],
                             [Check.SECOND_COPY] * (managed == "false"))

    def test_a_resource_that_stays(self) -> None:
        self.moves = False
        self.assertRegex(self.verdict(HEALTHY, [1]), "^refuse: Pacemaker could not stop on n1")
        unmanaged = HEALTHY.replace('managed="true"', 'managed="false"')
        self.assertEqual(self.verdict(unmanaged, [1]), "")

    def test_a_failed_forecast_keeps_only_a_node_with_resources(self) -> None:
        with patch.object(self, "forecast", return_value={"error": "Why."}):
            for state, leaving in (HEALTHY, [1]), (HEALTHY, [2]), (FAILED, [2]):
                self.assertRegex(self.verdict(state, leaving), "^refuse: .*not checked.*Why")
            idle = HEALTHY.replace('"Unpromoted"', '"Stopped"')
            fence_devices = HEALTHY.replace("ocf:test:db", "stonith:fence_switch")
            for state in idle, fence_devices:
                self.assertRegex(self.verdict(state, [2]), "^warn: .*not checked.*Why")

    def test_a_stop_that_the_simulation_cannot_complete_may_hang(self) -> None:
        with patch.object(self, "forecast", return_value={"error": "Transition failed: x"}):
            said = self.verdict(HEALTHY, [1])
        self.assertRegex(said, "(?s)^refuse: .*may hang.*crm_simulate .*--node-down=n1")
        self.assertNotIn("cause", said)

    def test_the_last_promotable_instance(self) -> None:
        unscored = re.sub(r'(<node name="n2">\s*<attribute [^>]* value=)"5"', r'\1"-1"', HEALTHY)
        ban = '<bans><ban resource="db-clone" node="n2" weight="-1000000" promoted-only="true"/>'
        failed = re.sub('(?s)(.*"db" orphan="false")', r'\1 fail-count="INFINITY"', HEALTHY)
        maintained = re.sub('(name="n2"[^>]* maintenance=)"false"', r'\1"true"', HEALTHY)
        after = {"status": self.shaped(NOT_PROMOTED.replace('"n1"', '"n3"'))}
        unexplained = "^refuse: .*db is promoted only on n1, and would lose that role. To see"
        for state, expected in (
                (failed, "\nrefuse: .*failed on n2"), (maintained, "^refuse: .*standby of n2"),
                (unscored, unexplained), (HEALTHY, unexplained),
                (HEALTHY.replace("<status ", f"{ban}</bans><status "), unexplained),
                (HEALTHY.replace("<clone ", '<clone target_role="Unpromoted" '), "^$")):
            with self.subTest(expected), patch.object(self, "forecast", return_value=after):
                self.assertRegex(self.verdict(state, [1]), expected)

    def test_no_wait_for_a_start_in_maintenance(self) -> None:
        def maintained(text: str) -> str:
            return text.replace('managed="true"', 'managed="false"').replace(
                'maintenance-mode="false"', 'maintenance-mode="true"')

        def on_n1(text: str) -> str:
            return text.replace('maintenance="false"', 'maintenance="true"', 1)

        device = HEALTHY.replace("ocf:test:place", "stonith:fence_switch")
        stopped = device.replace('"Started"', '"Stopped"')
        self.waits(300, device, {0: stopped}, "place ran on n1")
        for paused in maintained, on_n1:
            self.waits(0, paused(device), {0: paused(stopped)})
        self.waits(2, maintained(HEALTHY), {0: maintained(NOT_STARTED)}, "does not manage it now")

    def test_no_wait_for_an_instance_on_a_node_in_standby(self) -> None:
        standby = NOT_STARTED.replace('standby="false"', 'standby="true"', 1)
        self.waits(2, HEALTHY, {0: standby}, "db ran on n1, n2, and runs on n2")

    def test_a_restart_in_maintenance_loses_connections_and_attributes(self) -> None:
        def verdict(text: str, node: int) -> list[tuple[Any, str]]:
            workload = self.begin({"resources": self.shaped(text), "cib": cib}, 2)
            return [(each.check, each.text) for each in workload.restart_dangers(node)]

        cib = ("<cib><status><node_state id='1'><transient_attributes><nvpair name='pingd' "
               "value='1'/><nvpair name='#feature-set' value='3'/><nvpair name='fail-count-db' "
               "value='1'/></transient_attributes></node_state></status></cib>")
        remote = HEALTHY.replace("ocf:test:place", "ocf:pacemaker:remote")
        unmanaged = remote.replace('managed="true"', 'managed="false"')
        self.assertEqual(verdict(remote, 1) + verdict(unmanaged, 2), [])
        refusal, warning = verdict(unmanaged, 1)
        self.assertEqual((refusal[0], warning[0]), (Check.REMOTE_CONNECTION, None))
        self.assertIn("remote nodes place,", refusal[1])
        self.assertIn("attributes pingd of n1", warning[1])
        cib = cib.replace("pingd", "master-db")
        only_place = re.sub('(<resource id="place"[^>]*managed=)"true"', r'\1"false"', HEALTHY)
        self.assertNotEqual(only_place, HEALTHY)
        self.assertEqual(verdict(only_place, 1), [])
        self.assertIn("attributes master-db of n1", verdict(unmanaged, 1)[1][1])

    def test_a_clone_that_has_failed_elsewhere(self) -> None:
        state = pacemaker.status_parse.__wrapped__(self.shaped(HEALTHY))
        state.online.add("n3")
        state.all["db"].failed.add("n3")
        self.assertEqual([(each.kind, each.is_mild) for each in state.leave_dangers([1])],
                         [("failed instance db", True)])

    def test_a_blocked_stop(self) -> None:
        self.assertRegex(self.verdict(BLOCKED, [1]), "^refuse: .*db blocks the stop")
        self.assertRegex(self.verdict(BLOCKED, [2]), "db on n1 may block the stop .* on n2")
        maintained = BLOCKED.replace('maintenance-mode="false"', 'maintenance-mode="true"')
        self.assertEqual(self.verdict(maintained, [1]), "")


class Pacemaker20(Pacemaker21):
    def shaped(self, text: str) -> str:
        return text.replace('"Promoted"', '"Master"').replace('"Unpromoted"', '"Slave"')


class Pacemaker3(Pacemaker21):
    """Without the deprecated attributes."""

    def shaped(self, text: str) -> str:
        return text.replace(" orphaned=", ' maintenance="false" removed=').replace(
            " orphan=", " removed=").replace(' master_only="false"', "")


class Replicas(Case):
    def test_leaving(self) -> None:
        for states, leaving, kind, expected in (
                ("RRR", [1], "remove", "^$"), ("RR-", [3], "remove", "^$"),
                ("RRRRR", [1, 2], "stop", "^$"), ("W--", [1], "restart", "^$"),
                ("RRR", [1, 2], "stop", "^refuse.*fewer nodes"),
                ("RR-", [1], "restart", "^refuse.*repair"), ("RRC", [1], "stop", "^refuse.*repair"),
                ("RRF", [1], "stop", "^refuse.*repair"), ("RRR-", [1], "remove", "^refuse.*repair"),
                ("RR", [1], "restart", "^warn.*pauses"), ("RR", [1], "stop", "^warn.*pauses"),
                ("RR", [2], "remove", "^refuse.*Stop its program on n2"),
                ("W-", [2], "remove", "^warn.*restart g")):
            with self.subTest(states=states, kind=kind):
                self.assertRegex(self.verdict(group(states), leaving, kind, len(states)), expected)
        self.assertRegex(self.verdict(group("RR"), [2], "remove", 3), "^refuse.*another node")

    def test_a_replica_fails_between_two_steps(self) -> None:
        workload = self.begin(group("RRR"), 3)
        self.now, self.script = 5, {0: group("RR-")}
        self.assertIn("lose its majority", workload.leave_dangers([1], "restart")[0].text)

    def test_the_tool_decides_the_majority(self) -> None:
        self.assertRegex(self.verdict(group("RRR", majority=3), [1], count=3), "^refuse.*needs 3")

    def test_two_replicas_of_a_node_count_once(self) -> None:
        report = group("RRRR", majority=2, by_nodes=True)
        replicas = report["groups"][0]["replicas"]
        replicas[3]["node"] = 1
        self.assertNotRegex(self.verdict(report, [1], count=3), "^refuse|^warn")
        del replicas[2]
        self.assertRegex(self.verdict(report, [2], count=3), "^refuse.*needs 2 nodes")

    def test_the_last_copy(self) -> None:
        for on_disk, is_bound, expected in ((False, True, "^refuse.*lose its state"),
                                            (False, False, "^warn"), (True, True, "^warn")):
            self.assertRegex(self.verdict({**group("R", on_disk), "is_bound": is_bound}, [1]),
                             expected)

    def test_recovery(self) -> None:
        well = group("RR")
        self.waits(900, well, {0: group("-W"), 50: group("CR"), 900: well})
        self.waits(60, well, {0: group("-W")}, "Start its program on n1")
        self.waits(60, well, {0: {"groups": []}}, "Start its program on n1, n2")
        self.waits(2, well, {0: group("SW")}, "n1: Its reason")
        self.waits(2, well, {0: group("RR", lost=True, history="2")}, "lost its state")
        self.waits(0, group("RR", lost=True), {0: group("RR", lost=True)})
        self.waits(0, group("SW"), {0: group("-W")})

    def test_a_failed_survey_only_warns(self) -> None:
        self.assertRegex(self.verdict({"groups error": "Why."}, [1]), "^warn.*not checked: Why.")

    def test_no_wait_in_an_empty_cluster_or_a_dry_run(self) -> None:
        for state, dry in ({"groups": []}, False), ({**group("RR"), "resources": HEALTHY}, True):
            self.begin(state, 2).recovery_await(Run(dry), self.members, True)
            self.assertEqual(self.requests, ["workload"] * 2 + ["pacemaker_state"] * 2)


class Waits(Case):
    WELL = {"resources": HEALTHY}

    def follow(self, script: dict[int, Any]) -> Any:
        self.begin(self.WELL, 2)
        self.script = {at: {**self.WELL, **each} for at, each in script.items()}
        return self.members[1]

    def plan(self, script: dict[int, Any], *accepted: Check) -> Plan:
        self.follow(script)
        picture = Picture(machines={number: judge.Machine(host.name, Rules(), manages=True)
                                    for number, host in self.members.items()})
        return Plan(MagicMock(hosts=self.members, options=Options(accepted=accepted),
                              picture=lambda others: picture,
                              picture_again=lambda *known: picture), Run(False))

    def test_a_pacemaker_that_is_started_meanwhile_is_awaited(self) -> None:
        workload = self.begin({**self.WELL, "units": {"n1": "inactive"}}, 2)
        self.script = {0: {"resources": PENDING}, 20: self.WELL}
        workload.recovery_await(Run(False), self.members, False)
        self.assertGreaterEqual(self.now, 20)
        self.assertIn("Still waiting. Pacemaker does not list n1", self.output.getvalue())

    def test_a_pacemaker_that_has_ended_is_not_awaited(self) -> None:
        ended = {"resources": PENDING, "units": {"n1": "inactive"}}
        self.waits(5, self.WELL, {0: {"resources": PENDING}, 5: ended}, is_whole=False)
        run = Run(False)
        run.managers.add(self.members[1])
        with self.assertRaisesRegex(Failure, "Pacemaker has exited on n1"):
            Workload(self.members).recovery_await(run, self.members, False)

    def test_a_slow_stop_names_the_node_and_the_resource(self) -> None:
        busy = HEALTHY.replace('role="Started"', 'role="Stopping" pending="Stopping"')
        host = self.follow({0: {"units": {"n1": "deactivating"}, "resources": busy}, 50: {}})
        pacemaker.stops_await(Run(False), [host])
        self.assertEqual(re.findall("Still waiting. (.*)", self.output.getvalue()),
                         ["Pacemaker is stopping on n1. Pacemaker is stopping place on n1."])
        self.assertLessEqual(self.requests.count("pacemaker_status"), 5)

    def test_a_pacemaker_that_has_just_started_is_asked_again(self) -> None:
        starting = {"error": "Could not connect to controller"}
        self.assertEqual(pacemaker.unmanaged(self.follow({0: starting, 8: {}})), ["db"])
        with self.assertRaisesRegex(Overdue, "on n1 in 30 s.\nCould not connect"):
            pacemaker.unmanaged(self.follow({0: starting}))

    def test_a_slow_stop_leaves_time_for_the_start(self) -> None:
        host = self.follow({0: {"units": {"n1": "deactivating"}}, 100: {"error": "Why."}, 125: {}})
        pacemaker.forget(Run(False), [host], Node.make("n3", 3, {}))
        self.assertGreaterEqual(self.now, 125)
        self.assertEqual(self.output.getvalue().count("wait until Pacemaker has stopped on n1"), 1)

    def test_the_checks_wait_for_elections_and_actions(self) -> None:
        starting = HEALTHY.replace('role="Started"', 'role="Starting" pending="Starting"')
        self.plan({0: {"dc": "S_ELECTION"}, 200: {"dc": "S_TRANSITION_ENGINE",
                                                  "resources": starting}, 900: {}}).rest_await()
        self.assertTrue(900 <= self.now <= 902)
        self.assertIn("Pacemaker is starting place on n1.", self.output.getvalue())
        with self.assertRaisesRegex(Failure, "(?s)in 300 s.*electing.*--accept busy-pacemaker"):
            self.plan({0: {"dc": "S_ELECTION"}}).rest_await()
        self.plan({0: {"dc": "S_ELECTION"}}, Check.BUSY_PACEMAKER).rest_await()
        self.assertEqual(self.now, 0)

    def test_the_checks_do_not_wait_for_a_fence(self) -> None:
        unclean = HEALTHY.replace('unclean="false"', 'unclean="true"', 1)
        self.plan({0: {"dc": "S_TRANSITION_ENGINE", "resources": unclean}}).rest_await()
        self.assertLess(self.now, 10)


class SilentPrograms(unittest.TestCase):
    def test_a_failure_without_output_is_explained(self) -> None:
        for code, expected in (-11, "signal 11"), (3, "exit status is 3"):
            done = subprocess.CompletedProcess(["crm_mon"], code, "", "")
            with patch("subprocess.run", return_value=done), patch("shutil.which"):
                for ask in agent_pacemaker.status_xml, lambda: must("crm_simulate"):
                    self.assertRaisesRegex(Failure, expected, ask)


class Stops(unittest.TestCase):
    def test_a_stop_lets_sbd_connect_to_a_new_pacemaker(self) -> None:
        for action, has_sbd, started_s, waited_s in (("stop", True, 99, 5), ("stop", True, 50, 0),
                                                     ("stop", True, 0, 0), ("stop", False, 99, 0),
                                                     ("start", True, 99, 0)):
            answer = MagicMock(returncode=0 if has_sbd else 3, stdout=f"{started_s * 10**6}\n")
            clock = MagicMock(**{"monotonic.return_value": 100})
            with patch.multiple(agent_pacemaker, command=MagicMock(return_value=answer),
                                must=clock.must, time=clock):
                agent_pacemaker._service(action)
            self.assertEqual(sum(call.args[0] for call in clock.sleep.call_args_list), waited_s)
            self.assertEqual(clock.mock_calls[-1].args,
                             ("systemctl", "--no-block", action, "pacemaker"))


unittest.main()

#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""corosync-setup keeps an UpToDate disk of each DRBD resource, and waits only for what will come.

The states of DRBD 8.4 are recorded.  Those of DRBD 9 are written after drbdsetup(8).
"""
import io
import re
import subprocess
import sys
import unittest
from contextlib import redirect_stdout
from pathlib import Path
from unittest.mock import MagicMock, patch

sys.dont_write_bytecode = True
HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[3] / "tools/setup"))
from corosync_setup import Failure  # noqa: E402
from corosync_setup.agent import drbd as agent  # noqa: E402
from corosync_setup.common.checks import Check  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.services import drbd  # noqa: E402
from corosync_setup.steps.join import Join  # noqa: E402
from corosync_setup.steps.restart import Restart  # noqa: E402

STATES = {part.split()[0]: {node: "\n".join(re.findall(rf"^{node} (.*)", part, re.M))
                            for node in ("n1", "n2")}
          for part in (HERE / "setup_drbd.states").read_text().split("\n== ")[1:]}
LAST = [Check.DRBD_LAST_COPY]


def primitive(kind, name, value):
    return (f'<primitive id="p" type="{kind}"><instance_attributes><nvpair name="{name}" '
            f'value="{value}"/></instance_attributes></primitive>')


AGENT = f"<clone>{primitive('drbd', 'drbd_resource', 'r0')}</clone>"


class Host:
    """Gives its reports one after the other, and then repeats the last."""

    def __init__(self, name, *reports, resources=AGENT, unmanaged=(), has_pacemaker=True):
        self.name, self.requests = name, []
        self.reports = [{"events": each} if isinstance(each, str) else each for each in reports]
        self.answers = {
            "pacemaker_is": has_pacemaker, "pacemaker_unmanaged": unmanaged, "pacemaker_cib":
            f"<cib><configuration><resources>{resources}</resources></configuration></cib>"}

    def send(self, request):
        assert request == "drbd"

    def answer(self):
        return self.reports.pop(0) if self.reports[1:] else self.reports[0]

    def call(self, request, *arguments):
        self.requests.append(request)
        return self.answers[request]


def pair(*states, **options):
    return [Host(node, *(STATES[each][node] for each in states), **options)
            for node in ("n1", "n2")]


def nine(primary, *volumes, cut=()):
    """Returns nodes with DRBD 9.  Each volume lists their disks, and "client" has none."""
    def disk(prefix, state):
        return (f"{prefix}disk:Diskless {prefix}client:yes" if state == "client"
                else f"{prefix}disk:{state} {prefix}client:no")

    def role(node):
        return "Primary" if node == primary else "Secondary"

    def lines(own):
        yield f"resource name:r0 role:{role(own)} suspended:no may_promote:no promotion_score:0"
        for number, states in enumerate(volumes):
            yield (f"device name:r0 volume:{number} minor:{number} backing_dev:/dev/vg/{number} "
                   f"{disk('', states[own - 1])} quorum:yes")
        for peer in set(nodes) - {own}:
            link, is_cut = f"name:r0 peer-node-id:{peer} conn-name:n{peer}", {own, peer} & {*cut}
            yield f"connection {link} " + ("connection:Connecting role:Unknown" if is_cut
                                           else f"connection:Connected role:{role(peer)}")
            yield f"path {link} local:ipv4:10.0.0.{own}:7788 peer:ipv4:10.0.0.{peer}:7788"
            for number, states in enumerate(volumes):
                is_target = (states[own - 1], states[peer - 1]) == ("Inconsistent", "UpToDate")
                flow = "Off" if is_cut else "SyncTarget" if is_target else "Established"
                yield (f"peer-device {link} volume:{number} replication:{flow} "
                       f"{disk('peer-', 'DUnknown' if is_cut else states[peer - 1])} "
                       f"resync-suspended:no out-of-sync:{2048 * is_target}")
        yield "-"

    nodes = range(1, len(volumes[0]) + 1)
    return [Host(f"n{own}", "".join(f"exists {line}\n" for line in lines(own))) for own in nodes]


def dangers(hosts, *leaving, kind="stop"):
    return list(drbd.leave_dangers([host for host in hosts if host.name in leaving],
                                   [host for host in hosts if host.name not in leaving], kind))


def checks(*arguments, **options):
    return [each.check for each in dangers(*arguments, **options)]


class Leave(unittest.TestCase):
    def test_only_the_last_complete_copy_must_stay(self):
        for state in STATES:
            is_harmless = state in ("down", "new", "healthy", "source-gone")
            for kind in "stop", "restart", "remove":
                with self.subTest(state=state, kind=kind):
                    self.assertEqual(checks(pair(state), "n1", kind=kind),
                                     [] if is_harmless else LAST)
                    self.assertEqual(checks(pair(state), "n2", kind=kind), [])

    def test_the_refusal_describes_the_other_disk(self):
        for state, text in {
                "resync": "r0 is Inconsistent on n2, with 4 MiB left",
                "standalone": "r0 is disconnected on n2, where it is StandAlone",
                "detached": "r0 is Diskless on n2.", "stopped": "It is down on the other"}.items():
            self.assertIn(text, dangers(pair(state), "n1")[0].text)

    def test_a_healthy_cluster_costs_no_question_to_pacemaker(self):
        hosts = pair("healthy")
        dangers(hosts, "n1")
        self.assertEqual(hosts[0].requests, [])

    def test_both_disks_may_leave_only_with_the_whole_cluster(self):
        self.assertEqual(checks(pair("resync"), "n1", "n2"), [])
        self.assertEqual(checks([*pair("healthy"), Host("n3", {})], "n1", "n2"), LAST)

    def test_a_peer_outside_the_cluster_counts(self):
        self.assertEqual(checks([pair("healthy")[0], Host("n3", {})], "n1"), [])
        self.assertEqual(checks([pair("resync")[0], Host("n3", {})], "n1"), LAST)

    def test_a_resource_that_keeps_running_is_not_refused(self):
        for options in ({"has_pacemaker": False}, {"unmanaged": ["p:0"]}, {"resources": ""},
                        {"resources": primitive("drbd", "drbd_resource", "other")}):
            self.assertEqual(checks(pair("resync", **options), "n1", kind="restart"), [])
            self.assertEqual(checks(pair("resync", **options), "n1"), [None])

    def test_pacemaker_can_use_drbd_without_its_agent(self):
        for resources in (primitive("Filesystem", "device", "/dev/drbd/by-res/r0/0"),
                          primitive("drbd@r0", "", ""), AGENT.replace("primitive", "template")):
            self.assertEqual(checks(pair("resync", resources=resources), "n1"), LAST)

    def test_an_unknown_state_is_refused_where_it_matters(self):
        for report in {"error": "timeout"}, "exists device name:r0":
            self.assertEqual(checks([Host("n1", report), Host("n2", {})], "n1"),
                             [Check.UNCHECKED_DRBD])
            self.assertEqual(checks([Host("n1", report, resources=""), Host("n2", {})], "n1"),
                             [None])
            self.assertEqual(checks([pair("healthy")[0], Host("n2", report)], "n1"), [])
            self.assertEqual(checks([pair("resync")[0], Host("n2", report)], "n1"), LAST)

    def test_any_peer_may_keep_a_volume(self):
        disks = "UpToDate", "Inconsistent", "UpToDate"
        self.assertEqual(checks(nine(1, disks), "n1"), [])
        self.assertEqual(checks(nine(1, disks), "n1", "n3"), LAST)
        self.assertEqual(checks(nine(1, disks, cut=[3]), "n1"), LAST)

    def test_each_volume_is_judged(self):
        found = dangers(nine(1, ("UpToDate", "UpToDate"), ("UpToDate", "Inconsistent")), "n1")
        self.assertEqual([each.kind for each in found], ["drbd r0/1"])

    def test_a_diskless_node_keeps_nothing(self):
        disks = "client", "UpToDate", "UpToDate"
        self.assertEqual(checks(nine(1, disks), "n1", "n2"), [])
        self.assertEqual(checks(nine(1, disks), "n2", "n3"), LAST)


class Return(unittest.TestCase):
    def wait(self, hosts, dry=False):
        """The second host has returned.  Each sleep takes six seconds."""
        def sleep(seconds):
            self.waited_s += 6

        self.waited_s = 0
        with redirect_stdout(io.StringIO()) as said, patch("time.sleep", sleep), \
                patch("time.monotonic", lambda: self.waited_s):
            disks = drbd.Return(Run(dry), hosts[1:2], hosts)
            disks.disks_await()
            disks.warn()
        return said.getvalue()

    def test_the_wait_shows_its_progress(self):
        said = self.wait(pair(*["resync"] * 4, *["resync-later"] * 4, "healthy"))
        self.assertRegex(said, r"^Step: wait until DRBD .* on n2.\n.*4 MiB.*\n.*2 MiB.*\n$")

    def test_the_wait_ends_after_half_an_hour(self):
        with self.assertRaisesRegex(Failure, r"Inconsistent on n2(.|\n)*drbdadm status"):
            self.wait(pair("resync"))
        self.assertAlmostEqual(self.waited_s, 1800, delta=20)

    def test_a_connection_gets_a_minute(self):
        hosts = [pair("standalone")[0], pair("source-standalone")[1]]
        with self.assertRaisesRegex(Failure, "disconnected on n2"):
            self.wait(hosts)
        self.assertAlmostEqual(self.waited_s, 60, delta=20)

    def test_no_wait_for_what_needs_the_administrator(self):
        for state, text in {
                "standalone": "where it is StandAlone", "source-standalone": "StandAlone on n1",
                "paused": "drbdadm resume-sync r0", "detached": "Diskless on n2",
                "source-gone": "no member has", "new": "no member has"}.items():
            self.assertRegex(self.wait(pair(state)), f"^Warning: .*{text}")
            self.assertEqual(self.waited_s, 0)

    def test_nothing_is_said_where_nothing_is_missing(self):
        for hosts in (pair("healthy"), pair("stopped"), pair("resync")[::-1],
                      pair("resync", unmanaged=["p"]), pair("resync", resources=""),
                      nine(1, ("UpToDate", "client", "UpToDate"))):
            self.assertEqual(self.wait(hosts), "")
        self.assertEqual(self.wait(pair("resync"), dry=True), "")

    def test_a_second_volume_is_awaited(self):
        with self.assertRaisesRegex(Failure, "r0/1 is Inconsistent on n2, with 2 MiB"):
            self.wait(nine(1, ("UpToDate",) * 3, ("UpToDate", "Inconsistent", "client")))


@patch("time.sleep", MagicMock())
@patch.dict(drbd.PATIENCE_S, {drbd.Prospect.RESYNC: 0.05})
class Steps(unittest.TestCase):
    def verify(self, kind, *states):
        """Returns the output, in which the waits for Pacemaker are marked."""
        hosts = dict(enumerate(pair(*states), 1))
        plan = MagicMock(run=Run(False), hosts=hosts, members=lambda picture: hosts)
        plan.workload.recovery_await = lambda *_, is_whole: print("whole" if is_whole else "idle")
        step = MagicMock(host=hosts[2], hosts={2: hosts[2]}, **{"file.has_device": False})
        with redirect_stdout(io.StringIO()) as said:
            kind.verify(step, plan)
        return said.getvalue()

    def test_restart_waits_for_the_disk_before_the_score(self):
        self.assertRegex(self.verify(Restart, "resync", "resync", "healthy"),
                         "^idle\nStep: wait until DRBD.*\nwhole\n$")

    def test_restart_also_waits_for_a_disk_that_comes_up_late(self):
        self.assertRegex(self.verify(Restart, "stopped", "stopped", "resync", "healthy"),
                         "^idle\nwhole\nStep: wait until DRBD.*\n$")

    def test_restart_without_drbd_waits_once(self):
        self.assertEqual(self.verify(Restart, "down"), "whole\n")

    def test_a_timeout_halts_restart_and_gives_start_a_warning(self):
        with self.assertRaisesRegex(Failure, "Inconsistent on n2"):
            self.verify(Restart, "resync")
        self.assertRegex(self.verify(Join, "resync"), "Warning: .* Inconsistent on n2")


class Agent(unittest.TestCase):
    def report(self, module, program, result):
        with patch.object(agent, "MODULE", module), patch("shutil.which", lambda name: program), \
                patch.object(agent, "must", side_effect=[result, "shown"]):
            return agent.report()

    def test_drbdsetup_runs_only_if_the_module_is_loaded(self):
        self.assertEqual(self.report("/", "drbdsetup", "text"), {"events": "text", "config": ""})
        self.assertEqual(self.report("/", "drbdsetup", "device quorum:yes")["config"], "shown")
        self.assertEqual(self.report("/nonexistent", "drbdsetup", "text"), {})
        self.assertEqual(self.report("/", None, "text"), {})

    def test_its_failure_is_an_answer(self):
        for error in Failure("why"), subprocess.TimeoutExpired("drbdsetup", 1):
            self.assertEqual(self.report("/", "drbdsetup", error), {"error": str(error)})


unittest.main()

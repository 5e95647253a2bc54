#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The steps of corosync-setup switch, with a fault at each request to a model of three nodes.

The exchange of files is tested with the real dpkg.  test/systemd/switch.test has real machines.
"""
import io
import itertools
import json
import mmap
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from contextlib import redirect_stderr, redirect_stdout
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock, patch
from xml.etree.ElementTree import fromstring

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Failure, carrier, cluster  # noqa: E402
from corosync_setup.agent import debs, libraries, obstacles, orphans, store  # noqa: E402
from corosync_setup.agent import switch as agent  # noqa: E402
from corosync_setup.common.checks import Check  # noqa: E402
from corosync_setup.common.programs import must  # noqa: E402
from corosync_setup.common.protocol import SURVEY_MARK  # noqa: E402
from corosync_setup.common.sides import HOME, OTHER, OURS, THEIRS  # noqa: E402
from corosync_setup.host import Unreachable  # noqa: E402
from corosync_setup.options import Options  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.switch import command as switch, packages  # noqa: E402
from corosync_setup.switch import survey as switch_checks  # noqa: E402
from corosync_setup.switch.obstacles import of_pacemaker  # noqa: E402

VERSIONS = {OURS: "3.99+1-1", THEIRS: "3.1.7-1"}
KEYS = "quorum.provider (str) = corosync_votequorum\n" + "".join(
    f"nodelist.node.{n}.nodeid (u32) = {n}\nnodelist.node.{n}.name (str) = n{n}\n"
    for n in (1, 2, 3))
UNUSED_WATCHDOG = "note: resources.watchdog_device is not used: sbd"
CONSTANTS = {
    "switch_draft": None, "switch_resume": None,
    "survey": None, "switch_silence": 5500,
    "switch_collect": None, "switch_orphans": [], "maintenance_managed": []}


class Killed(BaseException):
    pass


class Node:
    """Answers as an agent does, and asserts what would harm a real cluster."""

    def __init__(self, world, number, side):
        self.world, self.id, self.name = world, number, f"n{number}"
        self.text, self.keys = "quorum {\nprovider: corosync_votequorum\n}\n", KEYS
        self.key = "aa" if side == OURS else None
        self.remarks, self.feeds, self.quitting, self.locked_out = "", False, [], []
        self.running = self.installed = side
        self.is_up = self.manages = self.has_score = True
        self.is_stored = self.is_diverted = False
        self.journal, self.boot, self.too_old = None, "first", ""
        self.faults, self.back_obstacles, self.unmanaged = [], [], list

    def send(self, request, *arguments):
        self.world.faults.pop(next(self.world.count), lambda: None)()
        if not self.is_up:
            raise Unreachable("It is off.")
        self.result = (CONSTANTS[request] if request in CONSTANTS
                       else getattr(self, request.removeprefix("switch_") + "_do")(*arguments))

    def answer(self, overhear=None):
        for name in cluster.NEEDED_ANSWERS if overhear else ():
            overhear(SURVEY_MARK + json.dumps([name, 0, json.dumps(self.world.fencing)]).encode())
        return self.result

    def call(self, *words):
        self.send(*words)
        return self.result

    def peers(self):
        return [node for node in self.world.nodes if node.is_up and node.running
                and node.running == self.running
                and self.world.broken != ("members", node.running)]

    def facts_do(self):
        return {"journal": self.journal, "running": self.running, "boot": self.boot,
                "version": VERSIONS[self.installed], "obstacles": [], "too_old": self.too_old,
                "has_daemon": bool(self.running), "back_obstacles": self.back_obstacles}

    def keys_do(self):
        return self.keys

    def test_do(self, side):
        return self.remarks

    def feeds_do(self, device):
        return self.feeds

    def key_read_do(self, path):
        return self.key

    def key_write_do(self, path, key):
        self.key = key

    def clients_quitting_do(self):
        return self.quitting

    def clients_locked_out_do(self, admitted):
        return self.locked_out

    def unmanaged_do(self, units):
        return self.unmanaged()

    def features_do(self, side):
        return self.world.banner

    def versions_do(self, side):
        return {"corosync": VERSIONS[side]}

    def view_do(self):
        ids = [node.id for node in self.peers()]
        return {"members": ids, "votes": len(ids), "quorate": len(ids) > 1}

    def restart_restarters_do(self):
        return []

    def starting_do(self):
        return []

    def groups_do(self):
        return [["crmd", node.id] for node in self.peers()
                if node.manages and self.world.broken != ("groups", node.running)]

    def clients_do(self, node):
        return ["pacemaker.service"] * self.manages, []

    def state_do(self):
        return self.running, self.manages

    def keep_do(self, program):
        self.is_stored = True

    def journal_do(self, journal):
        assert all(node.is_stored for node in self.world.nodes)
        self.journal = journal and json.dumps(journal)

    def install_do(self, side):
        assert side == self.installed or not self.world.was_whole or any(
            node.view_do()["quorate"] for node in self.world.nodes), "Slow work needs quorum."
        self.is_diverted |= side != self.installed
        self.installed = side

    def prepare_do(self, side):
        assert not self.manages
        self.is_diverted = True

    def restart_do(self, side, units):
        assert self.journal and self.is_diverted
        assert self.world.maintenance == "true" or not self.world.managers
        assert side == THEIRS or "totem." in self.keys or (
            self.key and all(node.key == self.key for node in self.world.nodes)), "It has no key."
        self.running = side

    def start_do(self, units):
        self.manages |= "pacemaker.service" in units

    def replace_do(self, side):
        assert self.journal and not self.running
        self.installed, self.is_diverted = side, True

    def verify_do(self, side, needs_daemon):
        assert self.installed == side and needs_daemon == bool(self.running)
        return {"faults": self.faults, "stale": "", "stopped": [], "copies": []}

    def release_do(self, side):
        assert self.installed == side and self.running == (None if self.text is None else side)
        self.is_diverted = False

    def pacemaker_service_do(self, action):
        assert self.world.maintenance == "true", "Resources would stop."
        self.manages = self.has_score = False

    def pacemaker_state_do(self):
        return "active" if self.manages else "inactive"

    def pacemaker_controller_do(self):
        first = next((node for node in self.peers() if node.manages), self)
        return "S_IDLE" if self is first else "S_NOT_DC"

    def pacemaker_cib_do(self):
        assert self.manages
        return (f"<cib><configuration><crm_config><nvpair name='maintenance-mode' "
                f"value='{self.world.maintenance}'/></crm_config></configuration><status>"
                + "".join(f"<node_state id='{node.id}'><transient_attributes><nvpair name='score' "
                          "value='1'/></transient_attributes></node_state>"
                          for node in self.world.nodes if node.has_score) + "</status></cib>")

    def maintenance_attribute_do(self, name, value):
        self.has_score = True

    def maintenance_forecast_do(self):
        return self.world.plans

    def maintenance_set_do(self, value):
        assert value == "true" or all(
            node.manages and node.running == self.running
            and (node.has_score or node.boot != "first") for node in self.world.managers)
        self.world.maintenance = value


class World:
    def __init__(self, side, maintenance="false", broken=None):
        self.nodes = [Node(self, number, side) for number in (1, 2, 3)]
        self.banner = "Corosync, version '3.1.7'"
        self.fencing, self.was_whole, self.managers = {}, True, self.nodes[:]
        self.maintenance, self.broken, self.plans, self.now = maintenance, broken, [], 1.0

    def sleep(self, seconds):
        self.now += 20 * seconds

    def reach(self, *arguments):
        return ({node.id: node for node in self.nodes if node.is_up},
                {node.id: Unreachable("It is off.") for node in self.nodes if not node.is_up})

    def switch(self, side, faults=(), dry=False, accepted=()):
        self.faults, self.count = dict(faults), itertools.count()
        self.was_whole = self.was_whole if self.nodes[0].journal else all(
            len(node.peers()) == 3 for node in self.nodes)
        options = Options(packages=None, back=side == THEIRS, version="1", user=None,
                          accepted=accepted, connect=lambda name: self.nodes[0])
        with patch.multiple("time", sleep=self.sleep, monotonic=lambda: self.now), \
                patch.object(switch_checks, "reach_all", self.reach), \
                patch.object(packages, "directory_read", lambda directory: {}), \
                redirect_stdout(io.StringIO()) as self.output, redirect_stderr(io.StringIO()):
            try:
                return switch.switch(options, Run(dry))
            except (Failure, Killed, KeyboardInterrupt) as error:
                return f"failed: {error}"

    def is_on(self, side, maintenance="false"):
        return self.maintenance == maintenance and all(
            node.running == node.installed == side and node.manages
            and not node.journal and not node.is_diverted for node in self.nodes)


def raising(kind):
    def fault(world):
        raise kind()
    return fault


@patch("signal.signal", lambda *arguments: None)
@patch.object(switch_checks, "Network", lambda *arguments: SimpleNamespace(check=len))
class Steps(unittest.TestCase):
    def interrupted(self, goal, fault, **settings):
        for at in range(1000):
            world = World(OTHER[goal], **settings)
            world.switch(goal, {at: lambda: fault(world)})
            if world.faults:
                return self.assertGreater(at, 80)
            yield world
        self.fail("The switch does not end.")

    def test_second_run_finishes_or_undoes(self):
        for goal, then, kind in itertools.product(OTHER, OTHER, (Killed, KeyboardInterrupt)):
            for world in self.interrupted(goal, raising(kind)):
                self.assertNotIn("failed", world.switch(then))
                self.assertTrue(world.is_on(then))

    def test_maintenance_of_the_user_stays(self):
        for world in self.interrupted(OURS, raising(Killed), maintenance="true"):
            world.switch(OURS)
            self.assertTrue(world.is_on(OURS, "true"))

    def test_failed_check_rolls_back(self):
        for goal, check in itertools.product(OTHER, ("members", "groups")):
            world = World(OTHER[goal], broken=(check, goal))
            self.assertIn("rolled back", world.switch(goal))
            self.assertTrue(world.is_on(OTHER[goal]))

    def test_killed_rollback(self):
        for world in self.interrupted(OURS, raising(Killed), broken=("members", OURS)):
            world.switch(THEIRS)
            self.assertTrue(world.is_on(THEIRS))

    def test_power_failure(self):
        for world in self.interrupted(OURS, lambda w: setattr(w.nodes[1], "is_up", False)):
            for _ in range(2):
                self.assertEqual(world.nodes[0].groups_do(), [["crmd", 1], ["crmd", 3]])
                self.assertIn("failed", world.switch(OURS))
            world.nodes[1].is_up, world.nodes[1].boot = True, "second"
            world.switch(OURS)
            self.assertTrue(world.is_on(OURS))

    def test_harmful_plan_keeps_the_maintenance(self):
        world = World(THEIRS)
        world.plans = ["Stop shop"]
        self.assertIn("Stop shop", world.switch(OURS))
        self.assertEqual(world.maintenance, "true")

    def test_damaged_journal_causes_no_crash(self):
        journal = next(world.nodes[0].journal for world in self.interrupted(OURS, raising(Killed))
                       if world.nodes[0].journal)
        for seed in range(300):
            chance, world = random.Random(seed), World(THEIRS)
            parts = re.split(r'("[^"]*"|\d+)', journal)
            parts[chance.randrange(len(parts))] = chance.choice(["", "null", "7", "[1]", "{}"])
            for node in world.nodes:
                node.journal, node.is_stored = "".join(parts), True
            self.assertRegex(world.switch(THEIRS), "is damaged|All nodes run")

    def test_any_state(self):
        for goal, *states in itertools.product(OTHER, *[("stopped", "other", "goal")] * 3):
            world = World(OTHER[goal])
            for node, state in zip(world.nodes, states):
                if state == "goal":
                    node.running = node.installed = goal
                if state == "stopped":
                    node.running, node.manages = None, False
                    world.managers.remove(node)
            world.plans = ["Move shop"] * (states != ["other"] * 3)
            with self.subTest(goal=goal, states=states):
                self.assertIn("All nodes run", world.switch(goal))
                self.assertEqual([(node.running, node.installed, node.manages, node.journal)
                                  for node in world.nodes],
                                 [(goal, goal, state != "stopped", None) for state in states])
                self.assertEqual(world.maintenance, "false")

    def test_no_daemon_starts_beside_one_before_0_6_0(self):
        world = World(THEIRS)
        node = world.nodes[1]
        node.running, node.installed, node.too_old = OURS, OURS, "runs corosync 0.5.0"
        self.assertRegex(world.switch(OURS), "(?s)failed: n2 runs corosync 0.5.0.*0.6.0 first")
        self.assertEqual([node.installed for node in world.nodes], [THEIRS, OURS, THEIRS])
        self.assertIn("All nodes run", world.switch(THEIRS))

    def test_times_of_sbd(self):
        for watchdog_s, wait_ms, side in ((15, 20000, THEIRS), (4, 9000, THEIRS),
                                          (5, 10000, THEIRS), (5, 16000, OURS)):
            world = World(THEIRS)
            world.fencing = {"runs": True, "watchdog_s": watchdog_s, "wait_ms": wait_ms}
            world.switch(OURS)
            self.assertTrue(world.is_on(side))

    def test_damaged_node_is_no_success(self):
        for start, goal, broken in itertools.product(OTHER, OTHER, (False, True)):
            world = World(start, broken=broken and start != goal and ("members", goal))
            world.nodes[1].faults = ["The unit is missing."]
            self.assertRegex(world.switch(goal), "failed: .*\nn2: The unit is missing.")
            self.assertTrue(world.is_on(start if broken else goal))

    def test_machine_without_a_file(self):
        for goal, then, at in itertools.product(OTHER, OTHER, range(12)):
            world = World(OTHER[goal])
            node, = world.nodes = world.nodes[:1]
            node.text = None
            self.assertIn("is a node of a cluster", world.switch(goal))
            node.running = None
            world.switch(goal, {at: lambda: raising(Killed)(world)})
            self.assertNotIn("failed", world.switch(then))
            self.assertEqual((node.installed, node.journal, node.is_diverted), (then, None, False))
        self.assertLess(next(world.count), 12)

    def test_programs_that_need_our_packages(self):
        """They may start on any node while the packages are collected."""
        for goal, number, at in itertools.product(OTHER, range(3), range(0, 40, 3)):
            world = World(OTHER[goal])
            world.nodes[number].back_obstacles = reasons = []
            said = world.switch(goal, {at: lambda: reasons.append("A replica runs.")})
            self.assertEqual(f"n{number + 1}: A replica runs." in said, goal == THEIRS)
            self.assertTrue(world.is_on(OURS))
        world = World(OURS)
        node, = world.nodes = world.nodes[:1]
        node.text, node.running, node.back_obstacles = None, None, ["A replica runs."]
        self.assertIn("Nothing was changed", world.switch(THEIRS))

    def test_lasting_programs_are_named(self):
        for goal, dry in itertools.product(OTHER, (False, True)):
            world, pids = World(OTHER[goal]), itertools.count()
            world.nodes[1].unmanaged = lambda: ["'shop'", f"'tool' {next(pids)}"]
            self.assertNotIn("failed", world.switch(goal, dry=dry))
            self.assertEqual(re.findall("Warning: (.*) uses corosync", world.output.getvalue()),
                             ["n2: 'shop'"])

    def test_dry_run(self):
        world = World(THEIRS)
        self.assertNotIn("failed", world.switch(OURS, dry=True))
        self.assertTrue(world.is_on(THEIRS) and not world.nodes[0].is_stored)
        self.assertIsNone(world.nodes[0].key)

    def refusal_check(self, world, goal, text, check=None):
        """The refusal comes before any change, and only that check overrides it."""
        keys = [node.key for node in world.nodes]
        others = [each for each in Check if each != check]
        self.assertRegex(world.switch(goal, accepted=others), f"(?s){text}.*Nothing was changed")
        self.assertEqual([(node.key, node.is_stored) for node in world.nodes],
                         [(key, False) for key in keys])
        if check:
            self.assertIn("All nodes run", world.switch(goal, accepted=[check]))

    def test_key_is_checked_or_distributed(self):
        for line, *keys in itertools.product(("", "secauth (str) = on", "secauth (str) = off"),
                                             *[(None, "aa", "bb")] * 3):
            world, present = World(THEIRS), set(keys) - {None}
            for node, key in zip(world.nodes, keys):
                node.key, node.keys = key, KEYS + f"totem.{line}\n" * bool(line)
            if "off" not in line and len(present) > 1:
                self.refusal_check(world, OURS, "The keys of n. and n. differ")
            elif "= on" in line and None in keys:
                self.refusal_check(world, OURS, "The key file is missing")
            else:
                self.assertIn("All nodes run", world.switch(OURS))
                after = [node.key for node in world.nodes]
                self.assertEqual(after, keys if line else [*present, after[0]][:1] * 3)

    def test_way_back_warns_that_encryption_ends(self):
        for ciphers, warns in (None, True), ("aes256 aes128", False), ("none aes256", True):
            world = World(OURS)
            world.banner += f"\nAvailable crypto ciphers: {ciphers}\n" if ciphers else ""
            self.assertIn("All nodes run", world.switch(THEIRS))
            self.assertEqual("does not encrypt" in world.output.getvalue(), warns)

    def test_way_back_keeps_the_encryption_that_the_file_asks_for(self):
        kept = ["secauth: on", "crypto_cipher: aes128", "secauth: yes\ncrypto_cipher: aes256"]
        lost = ["secauth: yes", "secauth: on # encrypt", 'secauth: "on"', "SECAUTH: on",
                "secauth: On", "Crypto_Cipher: aes256"]
        for lines, at in itertools.product(kept + lost, range(3)):
            world = World(OURS)
            for node in world.nodes:
                node.keys += "totem.secauth (str) = on\n"
                node.text += "totem {\n%s\n}\n" % (lines if node.id == at + 1 else kept[0])
            if lines in lost:
                self.refusal_check(world, THEIRS, f"n{at + 1} asks for encryption in a spelling")
            else:
                self.assertIn("All nodes run", world.switch(THEIRS))

    def test_rollback_stops_no_pacemaker_that_elects_a_dc(self):
        def controller(node):
            if node.running == THEIRS or next(looks) > 6:
                return real(node)
            if not interruptions:
                interruptions.append(node)
                raise KeyboardInterrupt()
            return "S_ELECTION"

        def stop(node, action):
            assert node.running == THEIRS or next(looks) > 6, "The probes would time out."
            node.manages = node.has_score = False

        world, real, looks, interruptions = World(THEIRS), Node.pacemaker_controller_do, \
            itertools.count(), []
        with patch.multiple(Node, pacemaker_controller_do=controller, pacemaker_service_do=stop):
            self.assertIn("rolled back", world.switch(OURS))
        self.assertTrue(world.is_on(THEIRS))

    def test_provider_that_the_daemons_read_differently(self):
        for goal, name in itertools.product(OTHER, (None, "corosync_ykd", "none", "testquorum")):
            world = World(OTHER[goal])
            world.nodes[2].text = f"quorum {{\nprovider: {name}\n}}\n" * bool(name)
            if name in (None, "corosync_ykd"):
                self.refusal_check(world, goal, "ours uses votequorum", Check.CHANGED_PROVIDER)
            else:
                self.refusal_check(world, goal, "does not start with the quorum provider")

    def test_watchdog_is_neither_lost_nor_armed_by_surprise(self):
        for device, was_fed, is_fed in itertools.product(("off", "/run/dog"), *[(True, False)] * 2):
            world = World(THEIRS)
            node = world.nodes[1]
            node.keys += f"resources.watchdog_device (str) = {device}\n"
            node.feeds, node.remarks = was_fed, "" if is_fed else UNUSED_WATCHDOG
            if device == "off" or was_fed == is_fed:
                self.assertIn("All nodes run", world.switch(OURS))
            else:
                self.refusal_check(world, OURS, "n2 would lose" if was_fed else "/run/dog on n2",
                                   Check.WATCHDOG_DEVICE)

    def test_programs_that_would_end_or_be_locked_out(self):
        world = World(THEIRS)
        world.nodes[1].locked_out = ["'shop'"]
        self.refusal_check(world, OURS, "n2: 'shop' could not connect", Check.LOCKED_OUT)
        world = World(OURS)
        world.nodes[1].quitting = world.nodes[1].locked_out = ["'shop'"]
        self.refusal_check(world, THEIRS, "'shop' on n2 has SAM's", Check.QUITTING_PROGRAM)


class Programs(unittest.TestCase):
    def agent(self, process, group=None, kind="file", is_main=True, requires=False, installed=()):
        def show(unit, *keys):
            facts = {"Transient": "yes" if kind == "transient" else "no", "Type": "simple",
                     "MainPID": str(process.pid if is_main else os.getppid())}
            return [facts[key] for key in keys]

        return patch.multiple(
            agent, show=show, _daemon_pid=lambda: None, os=Mock(getsid=lambda pid: 1),
            _members=lambda: [(group, process.pid, 1)] * bool(group),
            _dependents=lambda: [process.unit] * requires,
            debs=Mock(installed=lambda: installed),
            libraries=Mock(processes=lambda: [process], unit_of=lambda pid: process.unit))

    def test_each_program_is_restarted_refused_or_named(self):
        for kind, group, is_main, requires in itertools.product(
                ("file", "transient", "login"), (None, "shop"), (True, False), (True, False)):
            unit = None if kind == "login" else "shop.service"
            process = libraries.Process(os.getpid(), "shop", unit, False, ())
            is_tied = bool(unit) and (is_main or requires)
            with self.subTest(kind=kind, group=group, is_main=is_main, requires=requires), \
                    self.agent(process, group, kind, is_main, bool(unit) and requires):
                units, reasons = agent._clients(1)
                self.assertEqual(bool(reasons), kind != "file" and bool(is_tied or group))
                if not reasons:
                    self.assertEqual(units, [unit] * bool(is_tied or group))
                    self.assertEqual(agent._unmanaged(units), [] if units else [str(process)])

    def test_obstacles_of_the_way_back(self):
        for package, is_installed, group in itertools.product(
                libraries.ONLY_OURS, (True, False), (None, "shop", "replica:shop")):
            process = libraries.Process(1, "shop", None, False, (package,))
            with self.agent(process, group, installed=[package] * is_installed):
                said = " ".join(agent._back_obstacles())
            self.assertEqual(package in said, is_installed)
            self.assertEqual("replica group shop" in said, group == "replica:shop")


class Files(unittest.TestCase):
    def setUp(self):
        self.root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)

    def write(self, name, text=""):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def test_obstacles_of_a_node(self):
        shown = {("sbd", "MainPID"): ["0"], ("sbd", "UnitFileState"): ["enabled"]}

        def reasons(state="active"):
            with patch.object(obstacles, "show", lambda unit, *keys:
                              shown.get((unit, *keys), ["loaded", state])):
                return " ".join(obstacles.of_node(self.root))

        self.write("proc/mounts", "/dev/a /gfs2 ext4 rw 0 0\n")
        self.assertEqual(reasons(), "")
        for value in "71", "Yes", "1min", "0s", "500ms", "no":
            self.write("etc/default/sbd", f"SBD_DELAY_START={value}\n")
            self.assertEqual("by SBD_DELAY_START" in reasons(), value in ("71", "Yes", "1min"))
        shown["corosync", "ExecStartPre"] = "{ path=/bin/sleep ; argv[]=/bin/sleep 60".split()
        self.assertIn("ExecStartPre of corosync.service", reasons())
        shown["corosync", "ExecStartPre"] = []
        self.write("etc/pve/ha/resources.cfg", "vm: 100\n")
        self.assertIn("HA is armed", reasons())
        self.assertEqual(reasons("inactive"), "")
        for state in "disarming", "disarmed":
            with patch.object(obstacles, "command") as pvesh:
                pvesh.return_value.stdout = f'[{{"armed-state":"{state}","type":"fencing"}}]'
                self.assertEqual(reasons() == "", state == "disarmed")
        self.write("run/watchdog-mux.active")
        self.assertIn("HA is armed", reasons("inactive"))
        self.write("sys/kernel/dlm/lvm_global/id")
        self.assertIn("dlm has the lockspaces lvm_global", reasons())
        self.write("proc/mounts", "/dev/a /shared gfs2 rw 0 0\n")
        self.assertIn("GFS2 is mounted on /shared", reasons())

    def test_obstacles_of_pacemaker(self):
        for resource in ("<primitive id='far' provider='pacemaker' type='remote'/>",
                         "<primitive id='far' class='systemd' type='shop'/>",
                         "<bundle id='far'><primitive/></bundle>", "<primitive><meta_attributes>"
                         "<nvpair name='remote-node' value='far'/></meta_attributes></primitive>"):
            cib = f"<cib><configuration><resources>{resource}</resources></configuration></cib>"
            self.assertIn("far", "".join(of_pacemaker(fromstring(cib), {"shop.service"})))

    def test_granted_ticket(self):
        cib = "<cib><status><tickets><ticket_state id='far' granted='%s'/></tickets></status></cib>"
        for granted, count in ("true", 1), ("false", 0):
            reasons = list(of_pacemaker(fromstring(cib % granted), set()))
            self.assertEqual(len(reasons), count)

    def package_host(self, name, has, wanted):
        """The host has some packages in its store, and succeeds if it finds all wanted ones."""
        node, sizes = store.Store(self.root / name), []
        for file, data in has.items():
            self.write(node.home / file, data)

        def collect(sources, goal, top):
            found = {file.name: file for each in sources.directories for file in each.glob("*.deb")}
            (top / THEIRS).mkdir()
            for file in found.values():
                shutil.copy(file, top / THEIRS)
            if missing := sorted(wanted - found.keys()):
                raise Failure(f"apt cannot fetch {missing[0]}.")

        def call(request, *words):
            sizes.append(len(repr(words)))
            with patch.multiple(debs, collect=collect, must=lambda *words: "amd64",
                                installed=lambda: {"corosync": ("3.1.7-1", "ii")}):
                host.answer.return_value = getattr(node, request.removeprefix("switch_"))(*words)
            return host.answer.return_value

        host = Mock(send=call, call=call, node=node, sizes=sizes)
        host.name = name
        return host

    def test_packages_travel_in_small_requests_from_any_node(self):
        files = {"given.deb": "g" * 300001, "a.deb": "a" * 140000, "b.deb": "b"}
        self.write("given.deb", files["given.deb"])
        for at, holders in enumerate(itertools.product((0, 1, 2, None), repeat=2)):
            hosts = [self.package_host(f"n{number}.{at}", {
                file: files[file] for file, holder in zip(("a.deb", "b.deb"), holders)
                if holder == number}, set(files)) for number in range(3)]
            collection = packages.Collection(Options(packages=self.root))
            with self.subTest(holders=holders), redirect_stdout(io.StringIO()):
                collection.attempt(hosts[:1])
                if None in holders:
                    with self.assertRaisesRegex(Failure, r"^n0.*fetch.*\nn1.*\nn2.*$"):
                        collection.complete(hosts)
                    continue
                collection.complete(hosts)
                for host in hosts:
                    self.assertEqual({file.name: file.read_text()
                                      for file in (host.node.top / THEIRS).iterdir()}, files)
                    self.assertLess(max(host.sizes), 180000)

    def test_a_service_without_its_program_is_disabled(self):
        top, metrics = self.root / "sbin/corosync-top", self.root / "corosync.prom"
        starts = {"metrics.service": f"{top} --metrics={metrics} --interval 15",
                  r"top@a\x2db.service": str(top), "other.service": f"/bin/other {top}"}
        shown = "\n".join(f"ExecStart={{ path={line.split()[0]} ; argv[]={line} ; ignore_errors=no "
                          f"; pid=0 }}\nId={unit}\n" for unit, line in starts.items())
        self.write(metrics)
        with patch.object(orphans, "command") as show, patch.object(orphans, "must") as act:
            show.return_value.stdout = shown
            self.assertEqual(orphans.disable(set()), [])
            self.assertTrue(metrics.exists())
            self.assertEqual(orphans.disable({top}), list(starts)[:2])
        self.assertEqual([call.args[-1] for call in act.call_args_list], list(starts)[:2])
        self.assertFalse(metrics.exists())

    def test_only_a_sample_of_dpkg_is_undone(self):
        file = self.root / "etc/corosync/corosync.conf"
        for written, kept in ("sample", "old"), ("from pmxcfs", "from pmxcfs"):
            self.write(file, "old")
            with patch.object(debs, "command") as query, debs.configuration_kept(self.root):
                query.return_value.stdout = f" {file} 5e8ff9bf55ba3508199d22e984129be6"
                file.write_text(written)
            self.assertEqual(file.read_text(), kept)

    def test_single_file(self):
        (self.root / "program").write_bytes(carrier.program("7"))
        self.assertEqual(must(sys.executable, "-I", str(self.root / "program"), "--version"),
                         "corosync-setup 7\n")

    def test_layouts_of_usr(self):
        names = "lib/systemd/system/a.service", "lib/liba.so", "sbin/a", "bin/a", "lib/corosync/a"
        for seed in range(30):
            chance, root = random.Random(seed), self.root / str(seed)
            for part in "bin", "lib", "sbin":
                (root / "usr" / part).mkdir(parents=True)
                if link := chance.choice([None, f"usr/{part}", root / "usr" / part]):
                    (root / part).symlink_to(link)
            node, shipped = store.Store(root), {}
            for side in OTHER:
                shipped[side] = {chance.choice(["", "usr/"]) + name: chance.choice([side, "same"])
                                 for name in chance.sample(names, 4)} | {"usr/sbin/corosync": side}
                for name, text in shipped[side].items():
                    self.write(node.home / side / "files" / name, text)
            for side in THEIRS, OURS, OURS, THEIRS:
                for units in True, False:
                    node.place(node.differing(side, units))
                    self.assertFalse(node.differing(side, units), seed)
                self.assertEqual({name: (root / name).read_text() for name in shipped[side]},
                                 shipped[side], seed)
                self.assertEqual(sum(len(files) for top, _, files in os.walk(root)
                                     if HOME not in top), len(shipped[side]), seed)

    def test_stale_libraries(self):
        contents = {OURS: "\0libc.so.6\0", THEIRS: "\0libqb.so.100\0"}
        for loaded, installed in itertools.product(OTHER, OTHER):
            path = self.root / "a b/libcpg.so.4.1.0"
            self.write(path, contents[loaded])
            self.write("a b/libcmap.so.4", contents[installed])
            with open(path) as file, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ), \
                    patch("os.listdir", lambda top: ["self", "0", str(os.getpid())]):
                path.unlink()
                self.assertEqual(len(list(libraries.processes())), 1)
                self.assertEqual(f"process {os.getpid()}" in libraries.stale(), loaded != installed)

    def test_packages_in_use(self):
        for package, name in (("libconfdb4", "libconfdb.so.4.1.0"),
                              ("libcorosync-client1", "libcorosync_client.so.1"),
                              ("libcorosync-replica1", "libcorosync_replica.so.1"),
                              ("python3-corosync", "_ctypes.cpython-311.so")):
            maps = "".join(f"1000-2000 r--p 00000000 08:01 7 /usr/lib/{file}\n"
                           for file in ("libcpg.so.4", name))
            with patch.object(Path, "read_bytes", lambda path: maps.encode()), \
                    patch("os.listdir", lambda top: [str(os.getpid())]):
                self.assertEqual([each.packages for each in libraries.processes()], [(package,)])

    def test_programs_stay_while_dpkg_works(self):
        if not shutil.which("dpkg"):
            return print("ok - the exchange of files # SKIP dpkg is not installed.")
        os.umask(0o022)
        node = store.Store(self.root)
        # Another package owns the directories, as on a real system.
        self.write("var/lib/dpkg/status", "Package: base\nStatus: install ok installed\n"
                   "Version: 1\nArchitecture: all\nMaintainer: none\nDescription: none\n")
        self.write("var/lib/dpkg/info/base.list", "/lib\n/lib/systemd\n/usr/lib\n"
                   "/usr/lib/systemd\n/base\n")
        (self.root / "usr/lib").mkdir(parents=True)
        (self.root / "lib").symlink_to("usr/lib")
        units = {OURS: "lib/systemd/a.service", THEIRS: "usr/lib/systemd/a.service"}
        for side, version in VERSIONS.items():
            top = node.home / side
            self.write(top / "files/DEBIAN/control", f"Package: corosync\nVersion: {version}\n"
                       "Architecture: all\nMaintainer: none\nDescription: none\n")
            for name in "corosync", side:
                self.write(top / "files/usr/sbin" / name, side)
            self.write(top / "files" / units[side], side)
            must("dpkg-deb", "-Znone", "--build", str(top / "files"), str(top))
        module = "usr/lib/python3/shop.py"
        self.write("module/DEBIAN/control", f"Package: python3-corosync\nSource: corosync\n"
                   f"Version: {VERSIONS[OURS]}\nArchitecture: all\nMaintainer: none\n"
                   "Breaks: corosync (<< 3.99~)\nDescription: none\n")
        self.write(f"module/{module}")
        must("dpkg-deb", "-Znone", "--build", str(self.root / "module"), str(node.home / OURS))

        def programs():
            return {path.name: path.read_text() for path in self.root.glob("usr/sbin/*")}

        def confined(*words):
            if words[0] == "sync":
                return ""
            at = 1 + next(i for i, word in enumerate(words) if word.startswith("dpkg"))
            more = ["--force-not-root,bad-path", "--log=/dev/null"] * (words[at - 1] == "dpkg")
            return subprocess.check_output(
                [*words[:at], f"--root={self.root}", *more, *words[at:]], text=True)

        with patch.multiple(store, must=confined, command=confined), \
                patch.multiple(debs, must=confined,
                               command=lambda *words: Mock(stdout=confined(*words))):
            for side in THEIRS, OURS, THEIRS:
                before, had_module = programs(), (self.root / module).exists()
                node.install(side)
                self.assertEqual(programs(), before)
                self.assertEqual((self.root / module).exists(), had_module or side == OURS)
                node.place(node.differing(side, True) | node.differing(side, False))
                node.release(side)
                self.assertEqual(programs(), {"corosync": side, side: side})
                self.assertEqual(debs.installed(), dict.fromkeys(
                    ["corosync", *["python3-corosync"] * (side == OURS)], (VERSIONS[side], "ii")))
                self.assertEqual(confined("dpkg-divert", "--list"), "")
                self.assertEqual((self.root / units[side]).read_text(), side)
                self.assertEqual(debs.missing(), [])
            (self.root / units[OURS]).unlink()
            self.assertEqual(debs.missing(), [f"/{units[THEIRS]}"])


unittest.main()

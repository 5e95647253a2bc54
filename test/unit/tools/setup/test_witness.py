#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What corosync-setup knows about a witness.  Run it in the build tree.

The daemon reads the files, and corosync-witness works on real ones.
"""
import io
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from argparse import ArgumentTypeError
from contextlib import redirect_stdout
from dataclasses import replace
from itertools import combinations
from pathlib import Path
from unittest.mock import Mock, patch
from xml.etree.ElementTree import fromstring

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Failure, Places, fallback, witness_advice, witness_kinds  # noqa: E402
from corosync_setup import witness_state  # noqa: E402
from corosync_setup.agent import witness as witness_node  # noqa: E402
from corosync_setup.agent.core import Agent  # noqa: E402
from corosync_setup.commands import configure, device, witness  # noqa: E402
from corosync_setup.common.sides import THEIRS  # noqa: E402
from corosync_setup.common.witness import KEYS, TOOL  # noqa: E402
from corosync_setup.findings import Findings, Member, View  # noqa: E402
from corosync_setup.judge import Machine, Picture, dangers, weigh  # noqa: E402
from corosync_setup.picture import rules_of  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.settings import Node, Settings  # noqa: E402
from corosync_setup.status import command as status  # noqa: E402
from corosync_setup.status.verdict import Verdict  # noqa: E402
from corosync_setup.steps.leave import quorum_faults  # noqa: E402
from corosync_setup.switch.survey import Survey  # noqa: E402


class Here:
    """A host whose agent runs in this process.  A test may replace its requests."""

    def __init__(self, name, directory):
        self.name, self.agent = name, Agent(Places(os.getcwd(), directory), [])
        self.requests = {"parse": self.agent.parse, **witness_node.requests(self.agent)}

    def send(self, request, *arguments):
        self.result = self.requests[request](*arguments)

    def answer(self):
        return self.result

    def call(self, *words):
        self.send(*words)
        return self.result


def node(number):
    return Node.make(f"n{number}", number, {0: f"192.0.2.{number}"})


def keys(**values):
    values = {"state": "ok", "in_effect": 1, "heirs": "1 2", "able": "1 2", **values}
    return "".join(f"{KEYS}{key} (str) = {values[key]}\n" for key in values)


def cluster(file, watchdog_s=0, **facts):
    rules = rules_of(file)
    return Picture(rules, "key", {n: Machine(f"n{n}", rules, "key", watchdog_s=watchdog_s,
                                             is_able=True) for n in rules.votes}, **facts)


def kinds(picture):
    return [danger.kind for danger in dangers(picture)]


class Case(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory(dir=".")
        self.addCleanup(directory.cleanup)
        self.directory = os.path.abspath(directory.name)
        self.path = f"{self.directory}/witness"
        self.hosts = {n: Here(f"n{n}", self.directory) for n in (1, 2)}

    def plain(self, size=2):
        return Settings.first(self.hosts[1], "shop", [node(n + 1) for n in range(size)], size == 2)

    def file(self, size=2):
        path = f"{self.path}{size}"
        id_ = self.hosts[1].call("witness_tool", "create", path,
                                 ",".join(str(n + 1) for n in range(size)))[0]
        return self.plain(size).assigned({"quorum.witness": "/shared/w", "quorum.witness_id": id_})


class Judge(Case):
    def test_a_half_needs_an_able_node(self):
        four = cluster(self.file(4)).changed([1, 2], is_able=False)
        for size in 1, 2, 3:
            for rest in combinations(four.machines, size):
                after = four.changed(four.machines.keys() - set(rest), is_member=False)
                self.assertEqual(after.has_quorum, size == 3 or (size == 2 and rest != (1, 2)))

    def test_it_replaces_two_node(self):
        pair = cluster(self.file(), 15)
        self.assertEqual(kinds(pair.changed([2], is_member=False)), [])
        self.assertEqual(kinds(pair.changed([2], is_member=False).changed([1], is_able=False)),
                         ["no quorum"])

    def test_one_of_other_nodes_does_not_count(self):
        other = self.file().assigned({"nodelist.node.1.nodeid": "3"})
        self.assertEqual(kinds(cluster(other, 15)), ["idle witness", "sbd and two_node"])

    def test_the_limits_include_its_timeout(self):
        file = self.file().assigned({"totem.silence_timeout": "4000"})
        self.assertEqual(kinds(cluster(file, 7)), ["sbd and witness"])
        self.assertEqual(kinds(cluster(file, 8, wait_ms=19000)), ["watchdog fence"])
        self.assertEqual(kinds(cluster(file, 8, wait_ms=20000, is_proxmox=True)), [])
        slow = rules_of(file.assigned({"quorum.witness_timeout": "36001"}))
        present = cluster(file, is_proxmox=True)
        self.assertEqual([danger.kind for danger in weigh(present, [present.loaded(slow)])[0]],
                         ["proxmox and witness"])
        self.assertEqual(kinds(replace(present, is_proxmox=False).loaded(slow)), [])

    def test_other_nodes_lose_its_keys(self):
        self.assertEqual(self.file().changed(node(3), True, False).witness_removal(), {})

    def test_two_node_does_not_return_beside_sbd(self):
        file = self.file()
        for watchdog_s in 0, 15:
            result = witness._without({1: file}, cluster(file, watchdog_s), False)[1]
            self.assertEqual((result.witness_removal(), result.is_on("quorum.two_node")),
                             ({}, not watchdog_s))

    def test_other_commands_refuse(self):
        file = self.file()
        with self.assertRaisesRegex(Failure, "combined with a witness"):
            device._algorithm(file, None)
        with self.assertRaisesRegex(Failure, "not support a witness"):
            Survey.check(Mock(goal=THEIRS, own=file, options=Mock(line=lambda *words: "")))
        with self.assertRaises(ArgumentTypeError):
            configure.assignment("quorum.witness_id=")

    def test_a_restart_needs_the_other_node_to_be_able(self):
        file = self.file()
        after = cluster(file).changed([2], is_member=False)
        for text, faults in (keys(able="1"), []), (keys(able="2", state="hangs", reason="why"), [
                "The witness cannot give its vote to n1, because why."]):
            self.hosts[1].requests["witness_keys"] = lambda: text
            self.assertEqual(quorum_faults(file, after, {1: self.hosts[1]}), faults)

    def test_a_trial_needs_a_claim_of_that_node(self):
        def answer(number, **more):
            return keys(able="1", number=number, claim_time=100, **more)

        requests, file = self.hosts[1].requests, self.file()
        for last, faults in (answer(48), 0), (answer(33, state="fails", reason="why"), 1):
            requests["witness_keys"] = Mock(side_effect=[answer(16), answer(33), last])
            requests["witness_claim"] = Mock(return_value=0)
            with patch("time.sleep"):
                self.assertEqual(len(witness_state.trial(file, {1: self.hosts[1]})), faults)
            self.assertEqual(requests["witness_claim"].call_count, 2)


class Storage(Case):
    def setUp(self):
        super().setUp()
        self.files = {n: Mock(host=host, keys={}) for n, host in self.hosts.items()}
        self.steps = Run(False)
        quiet = redirect_stdout(io.StringIO())
        self.output = quiet.__enter__()
        self.addCleanup(quiet.__exit__, None, None, None)

    def test_a_cache_is_found_and_the_witness_is_erased(self):
        first = []

        def cached(action, *words):
            result = self.hosts[1].call("witness_tool", action, *words)
            first.extend([result] * (action == "show"))
            return first[0] if action == "show" else result

        self.hosts[2].requests["witness_tool"] = cached
        with self.assertRaisesRegex(Failure, "n2 does not read what n1 has written"):
            witness._create(self.files, self.path, self.steps)
        for host, request, arguments in self.steps.way_back:
            host.call(request, *arguments)
        self.assertEqual(os.listdir(self.directory), [])

    def test_a_witness_is_not_reused_unless_all_nodes_reach_its_directory(self):
        def elsewhere(action, path, *words):
            moved = path.replace(self.directory, f"{self.directory}/local")
            return self.hosts[1].call("witness_tool", action, moved, *words)

        witness._create(self.files, self.path, self.steps)
        before = sorted(os.listdir(self.directory))
        witness._reuse_check(self.files, self.path, self.steps)
        self.assertEqual((sorted(os.listdir(self.directory)), len(self.steps.way_back)),
                         (before, 1))
        os.mkdir(f"{self.directory}/local")
        self.hosts[2].requests["witness_tool"] = elsewhere
        with self.assertRaisesRegex(Failure, "n1 and n2 do not read the same witness"):
            witness._reuse_check(self.files, self.path, Run(True))
        shutil.copy(self.path, f"{self.directory}/local")
        with self.assertRaisesRegex(Failure, "must be the same storage"):
            witness._reuse_check(self.files, self.path, self.steps)
        self.assertTrue(os.path.exists(self.path))

    def test_storage_that_a_node_serves_gets_a_warning(self):
        for file in self.files.values():
            file.nodes = [node(1), node(2)]
        witness._served_warn(self.files, self.path)
        nas = "nfs4 nas:/w rw addr=192.0.2.10"
        for mounts, count in ((nas, nas), 0), (("ext4 /dev/sda1 rw", nas), 1), (
                (nas[:-1],) * 2, 2), (("xfs /dev/drbd0 rw",) * 2, 3):
            for host, mount in zip(self.hosts.values(), mounts):
                host.requests["witness_mount"] = lambda path, mount=mount: mount.split()
            witness._served_warn(self.files, self.path)
            self.assertEqual(self.output.getvalue().count("seems to serve"), count)

    def test_storage_that_stalls_gets_one_warning(self):
        hosts, smb = list(self.hosts.values()), "cifs //nas/w rw cache=none actimeo=0"
        for path, mount, words in (
                (self.path, "nfs4 nas:/w rw", ""), (self.path, smb, "nolease"),
                (self.path, smb + " nolease", ""), (self.path, "ceph :/ rw", "with ceph-fuse"),
                (self.path, "fuse.ceph-fuse ceph-fuse rw", "nothing else uses"),
                ("/dev/rbd/pool/witness", "", "--image-shared"), ("/dev/sdb", "", "")):
            for host in hosts:
                host.requests["witness_mount"] = lambda path, mount=mount: mount.split()
            with redirect_stdout(io.StringIO()) as said:
                witness_kinds.warn(hosts, path)
            self.assertEqual(said.getvalue().count("Warning"), bool(words))
            self.assertIn(words, said.getvalue())

    def test_other_data_stay(self):
        Path(self.path).write_text("data")
        with self.assertRaises(Failure):
            witness._probe(self.files, self.path, None)
        self.hosts[1].call("witness_note", self.path, "0123456789abcdef")
        witness._sweep(self.files, self.steps)
        self.assertEqual(Path(self.path).read_text(), "data")

    def test_a_program_that_hangs_is_left_behind_and_forbids_the_erasure(self):
        witness._create(self.files, self.path, self.steps)
        script = Path(self.directory, TOOL)
        script.write_text("#!/bin/sh\necho\nread -r line\n")
        script.chmod(0o755)
        with open(self.path) as held, subprocess.Popen(
                [script], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                pass_fds=[held.fileno()]) as child, patch.object(witness_node, "RELEASE_S", 0):
            child.stdout.readline()
            witness._sweep(self.files, self.steps)
        self.assertIn("needs another path", self.output.getvalue())
        self.assertTrue(os.path.exists(self.path))
        with patch.object(witness_node, "STORAGE_PATIENCE_S", 0), patch("subprocess.Popen") as make:
            make().wait.side_effect = subprocess.TimeoutExpired("", 0)
            with self.assertRaisesRegex(Failure, "has not answered"):
                self.hosts[1].call("witness_tool", "show", self.path)
            make().wait.assert_called_once()


class Status(Case):
    def screen(self, file, members, quorate, *texts):
        found = {n: Findings() for n in (1, 2)}
        for number, text in zip(members, texts):
            votes = (f"Quorate: {quorate}\nExpected votes: 2\nTotal votes: {len(members)}\n"
                     "Quorum: 2\nMembership information\n"
                     + "".join(f" {n} 1 a\n" for n in members))
            found[number].file = file
            found[number].answers = {"votes": (0, votes), "witness": (0, text), "key": (0, "k"),
                                     "asked": (0, '["votes", "witness", "key"]')}
        report = Verdict({n: node(n) for n in found}, found).report()
        return "\n".join(status.screen({**report, "last_incident": None, "records_read": True}))

    def test_it_says_whether_each_half_would_stay_quorate(self):
        file, hangs = self.file(), keys(able="1", state="hangs", reason="it hangs")
        for members, quorate, texts, *parts in (
                ((1, 2), "Yes", [keys(protects=1)] * 2, "OK", "tolerates 1", "each half would"),
                ((1, 2), "Yes", [keys(able="1"), hangs], "WARNING", "tolerates no",
                 "vote to n2, because it hangs.", "only a half with n1 would"),
                ((2,), "Yes", [keys(heirs="2", able="2", has_vote=1)], "WARNING", "has its vote"),
                ((2,), "Yes", [keys(heirs="2", able="2", has_vote=1)], "WARNING", "replicas need"),
                ((1,), "No", [keys(heirs="2", able="")], "CRITICAL", "belongs to node 2,",
                 "no half of these members would stay quorate")):
            shown = self.screen(file, members, quorate, *texts)
            for part in parts:
                self.assertIn(part, shown)
        self.assertNotRegex(self.screen(self.plain(), (1, 2), "Yes", "", ""), "Witness|The witness")

    def test_the_worst_failures_are_those_of_able_nodes(self):
        members = dict.fromkeys(range(1, 5), Member(1, False, ""))
        views = [View(True, 4, 4, 3, members, frozenset(range(1, 1 + able))) for able in range(5)]
        self.assertEqual([*map(fallback.failures_borne, views)], [1, 1, 1, 2, 2])

    def test_a_tie_breaker_may_be_the_node_that_fails(self):
        view = View(True, 4, 4, 3, dict.fromkeys(range(1, 5), Member(1, False, "")))
        self.assertEqual((*(fallback.view_holds(view, rest, 1) for rest in ([1, 2], [3, 4])),
                          fallback.failures_borne(view, 1)), (True, False, 1))


class Advice(unittest.TestCase):
    def test_the_delay_follows_the_witness(self):
        def cib(delay, policy="stop"):
            return fromstring(
                f'<cib><configuration><crm_config><nvpair name="no-quorum-policy" value="{policy}"'
                '/></crm_config><resources><primitive id="ipmi" class="stonith"><nvpair '
                f'name="pcmk_delay_max" value="{delay}"/></primitive></resources></configuration>'
                "</cib>")

        self.assertIn("ipmi --delete-parameter", *witness_advice.with_witness(cib("30s")))
        self.assertIn("the fence delays", *witness_advice.with_witness(cib("30s", "ignore")))
        self.assertIn("ipmi --set-parameter", *witness_advice.with_two_node(cib("0s")))
        self.assertEqual([*witness_advice.with_witness(cib("0")),
                          *witness_advice.with_two_node(cib("30"))], [])


unittest.main()

#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The judge of corosync-setup, on known faults and on generated pictures.

Run it in the build tree, because the daemon reads the files.
"""
import ast
import itertools
import json
import os
import random
import re
import struct
import subprocess
import sys
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path
from subprocess import CompletedProcess
from unittest.mock import MagicMock, patch

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Places, fallback  # noqa: E402
from corosync_setup.agent import fencing, remarks as agent_remarks  # noqa: E402
from corosync_setup.agent.core import Agent  # noqa: E402
from corosync_setup.commands.members import promises_s  # noqa: E402
from corosync_setup.common import remarks  # noqa: E402
from corosync_setup.common.fencing import DISK_UNKNOWN, Fencing, with_options  # noqa: E402
from corosync_setup.findings import Findings  # noqa: E402
from corosync_setup.judge import Machine, Picture, dangers, device_times_ms  # noqa: E402
from corosync_setup.judge import triggered_by_leave, triggered_by_start, weigh  # noqa: E402
from corosync_setup.picture import picture_make, rules_of, witnessed  # noqa: E402
from corosync_setup.rules import Rules  # noqa: E402
from corosync_setup.settings import Node, Settings  # noqa: E402
from corosync_setup.steps.join import Join  # noqa: E402

DEVICE = {"quorum.device.model": "net", "quorum.device.votes": "1",
          "quorum.device.net.host": "192.0.2.9"}


class Here:
    name = "here"
    agent = Agent(Places(os.getcwd(), "/nonexistent"), [])

    def call(self, request, text):
        return getattr(self.agent, request)(text)


def node(number):
    return Node.make(f"n{number}", number, {0: f"192.0.2.{number}"})


def file(size, **keys):
    return Settings.first(Here(), "shop", [node(n + 1) for n in range(size)], False).assigned(keys)


def cluster(rules, watchdog_s=0, **facts):
    return Picture(rules, "key", {
        n: Machine(f"n{n}", rules, "key", device_votes=bool(rules.device), manages=True,
                   watchdog_s=watchdog_s) for n in rules.votes}, **facts)


def refused(present, *steps):
    return [danger.kind for danger in weigh(present, list(steps))[0]]


def down(picture, *numbers):
    return picture.changed(numbers, is_member=False, is_reached=False)


class Faults(unittest.TestCase):
    def reload(self, present, new):
        return refused(present, present.loaded(rules_of(new)))

    def test_a_device_must_fit_sbd(self):
        pair = cluster(rules_of(file(2)), 15)
        self.assertEqual(self.reload(pair, file(2, **DEVICE)), ["sbd and device"])
        for watchdog_s in 5, 15, 29:
            keys = zip(("quorum.device.timeout", "quorum.device.sync_timeout"),
                       map(str, device_times_ms(watchdog_s)))
            self.assertEqual(self.reload(cluster(pair.rules, watchdog_s),
                                         file(2, **DEVICE, **dict(keys))), [])
        self.assertIsNone(device_times_ms(3))

    def test_a_device_must_fit_the_disk_of_sbd(self):
        for sync_ms, expected in ("10001", ["sbd disk and device"]), ("10000", []):
            rules = rules_of(file(2, **DEVICE, **{"quorum.device.sync_timeout": sync_ms}))
            picture = cluster(rules).changed([1], disk_s=(10, 20)).changed([2], disk_s=(0, 0))
            self.assertEqual(picture.least_watchdog_s, 10)
            self.assertEqual([each.kind for each in dangers(picture)][1:], expected)

    def test_times_do_not_change_beside_an_outdated_sbd(self):
        pair = cluster(rules_of(file(2)), 35).changed([2], sbd="outdated")
        self.assertEqual(self.reload(pair, file(2, **{"logging.debug": "on"})), [])
        for keys in DEVICE, {"totem.token": "9000"}:
            [kind] = self.reload(pair, file(2, **keys))
            self.assertRegex(kind, "^sbd outdated")

    def test_each_node_needs_the_sbd_that_pacemaker_waits_for(self):
        for wait_ms, expected in (0, []), (40000, ["sbd absent"]):
            three = cluster(rules_of(file(3)), 15, fences=True, wait_ms=wait_ms)
            found = dangers(three.changed([2], sbd="absent", watchdog_s=0, manages=True))
            self.assertEqual([danger.kind for danger in found], expected)

    def test_no_step_makes_pacemaker_exit(self):
        """Each state of sbd has the watchdog that runs, and the one of the next start."""
        states = [(10, 10), (10, 12), (10, 20), (10, 30), (0, 10), (0, 0)]
        for own, other, wait_s in itertools.product(states, states[:1] + states[4:], (0, 25, 60)):
            three = cluster(rules_of(file(3)), 10, fences=True, wait_ms=1000 * wait_s)
            for number, (runs, starts) in (1, own), (2, other):
                state = "absent" if not runs else "outdated" * (runs != starts)
                three = three.changed([number], manages=True, sbd=state, watchdog_s=starts)
            with self.subTest(own=own, other=other, wait_s=wait_s):
                self.assertEqual(any(triggered_by_start(three, [1])),
                                 wait_s > 0 and not 0 < 2 * own[1] <= wait_s)
                self.assertEqual(any(triggered_by_leave(three, [1])),
                                 wait_s > 0 and own[0] > other[0])
                exempt = replace(three, has_watchdog_device=True)
                self.assertFalse(any(triggered_by_leave(exempt, [1])))

    def test_a_disk_does_not_go_with_a_wait_for_the_watchdog(self):
        for wait_ms, expected in (0, []), (40000, ["sbd disk and wait"]):
            three = cluster(rules_of(file(3)), fences=True, wait_ms=wait_ms)
            found = dangers(three.changed([2], disk_s=(10, 20)))
            self.assertEqual([danger.kind for danger in found], expected)

    def test_the_last_node_of_two_node_needs_the_disk_of_sbd(self):
        pair = cluster(rules_of(file(2, **{"quorum.two_node": "1"})), quorate=True)
        pair = pair.changed([1], disk_s=DISK_UNKNOWN).changed([2], disk_s=(10, 20))
        for stopped, expected in (1, []), (2, ["sbd alone"]):
            self.assertEqual(refused(pair, pair.changed([stopped], is_member=False)), expected)

    def test_a_node_without_the_disk_of_sbd_is_restarted_only_by_force(self):
        pair = cluster(rules_of(file(2))).changed([1], disk_s=DISK_UNKNOWN)
        pair, plan = pair.changed([2], disk_s=(10, 20)), MagicMock()
        for number, count in (1, 1), (2, 0):
            host = MagicMock(active=False, text=plan.cluster.found[number].text("file"))
            self.assertEqual([("cannot read the disk of sbd" in each.text, each.is_mild) for each in
                              Join(plan, {number: host}).dangers(plan, pair)],
                             [(True, False)] * count)

    def test_a_relay_is_not_stopped(self):
        def link(is_up):
            return {"link": 0, "enabled": True, "connected": is_up, "tx_connected": is_up}

        found = Findings()
        found.answers["links"] = 0, json.dumps({"nodes": [
            {"nodeid": number, "local": number == 1, "links": [*map(link, states)]}
            for number, states in ((1, [False]), (2, [False, True]), (3, [False, False]))]})
        self.assertEqual(found.unreached(), {3})
        for size, stopped, expected in ((3, 2, ["no relay"]), (3, 1, []), (3, 3, []), (4, 2, [])):
            present = cluster(rules_of(file(size))).changed([1], unreached=found.unreached())
            self.assertEqual(dangers(present), [])
            self.assertEqual(refused(present, present.changed([stopped], is_member=False)),
                             expected)

    def test_two_node_is_refused_only_beside_sbd(self):
        two_node = file(2, **{"quorum.two_node": "1"})
        self.assertEqual(self.reload(cluster(rules_of(file(2)), 15), two_node),
                         ["sbd and two_node"])
        self.assertEqual(self.reload(cluster(rules_of(file(2))), two_node), [])
        pair = cluster(rules_of(two_node), 15)
        self.assertEqual(refused(pair, pair.changed([2], is_member=False)), ["sbd alone"])

    def test_the_silence_must_fit_sbd(self):
        for watchdog_s in 5, 15:
            self.assertEqual(self.reload(cluster(rules_of(file(3)), watchdog_s),
                                         file(3, **{"totem.token": "30000"})), ["sbd and silence"])

    def test_the_default_of_sbd_gives_a_warning(self):
        pair = cluster(rules_of(file(2)), 5)
        new, left = weigh(pair, [pair.loaded(rules_of(file(3)))])
        self.assertEqual((new, [danger.kind for danger in left]), ([], ["sbd and silence"]))

    def test_pacemaker_must_wait_for_sbd(self):
        for silence_ms, watchdog_s, wait_ms, is_safe in (
                (4500, 15, 30000, True), (4500, 15, 29000, False), (4500, 15, 0, True),
                (4500, 10, -1, True), (4500, 9, -1, False), (1000, 3, 8000, False),
                (1000, 3, 9000, True), (1000, 15, 32000, False), (1000, 15, 33000, True)):
            rules = Rules({1: 1, 2: 1, 3: 1}, silence_ms=silence_ms)
            self.assertEqual(not dangers(cluster(rules, watchdog_s, wait_ms=wait_ms)), is_safe)

    def test_the_wait_covers_a_member_that_is_cut_off_during_its_fence(self):
        """Such a member misses the order, and keeps quorum for the silence."""
        def refusals(wait_s, **facts):
            picture = cluster(rules_of(file(3)), 5, wait_ms=1000 * wait_s, **facts)
            return [each.text.split()[-1] for each in dangers(picture) if not each.is_mild]

        for wait_s, advice in (-1, ["16s"]), (10, ["16s"]), (15, ["16s"]), (16, []):
            self.assertEqual(refusals(wait_s), advice)
        self.assertEqual(refusals(16, patience_ms=7000), ["17s"])
        self.assertEqual(self.reload(cluster(rules_of(file(3)), 15, wait_ms=30000),
                                     file(3, **{"totem.silence_timeout": "11000"})),
                         ["watchdog fence"])

    def test_the_advice_for_sbd_lets_a_fence_end(self):
        for word, watchdog_s, wait_s in itertools.product(("stonith", "fencing"), (15, 30, 47),
                                                          (20, 200)):
            options = {"stonith-watchdog-timeout": "1", "stonith-timeout": "60",
                       f"{word}-watchdog-timeout": str(wait_s), f"{word}-timeout": "60",
                       "dc-version": "3.0.2"}

            def found():
                facts = with_options(Fencing(), "<a>%s</a>" % "".join(
                    f'<nvpair name="{name}" value="{options[name]}"/>' for name in sorted(options)))
                return facts, dangers(cluster(Rules({1: 1, 2: 1, 3: 1}), watchdog_s, **{
                    name: getattr(facts, name) for name in ("wait_ms", "limit_ms", "renamed")}))

            [danger] = found()[1]
            options.update(re.findall(r"crm_attribute --name (\S+) --update (\w+)", danger.text))
            facts, left = found()
            self.assertEqual(left, [])
            self.assertLessEqual(2000 * watchdog_s, facts.wait_ms)
            self.assertLessEqual(facts.wait_ms, facts.limit_ms)

    def test_each_danger_about_fencing_has_a_scene(self):
        """advice.test follows the remedies.  Four dangers have none, and one needs Proxmox.

        setup_pacemaker.test follows the remedy for a node that is not fenced yet.
        """
        top, made = Path(__file__).resolve().parents[4], []
        for path in top.glob("tools/setup/corosync_setup/**/*.py"):
            for call in ast.walk(ast.parse(path.read_text())):
                is_danger = isinstance(call, ast.Call) and ast.unparse(call.func) == "Danger"
                if is_danger and re.search(r"(?i)fenc|stonith|sbd|watchdog|twice|\block",
                                           ast.unparse(call)):
                    made.append(re.sub(r"^f?'|( \{machine.name\})?'$", "",
                                       ast.unparse(call.args[0])))
        kinds = set(made)
        self.assertCountEqual(made, kinds, "A danger with the kind of another one has no scene.")
        worst = cluster(Rules({1: 1}, silence_ms=9000, has_usual_times=False, has_witness=True),
                        patience_ms=20000).changed([1], disk_s=(5, 5))
        kinds = kinds - {"sbd disk and {kind}", "sbd outdated {times_ms}"} | {"sbd outdated"} | {
            each.kind for each in dangers(worst) if each.kind.startswith("sbd")}
        rows = re.findall(r"^\w+\t\d (.*?):",
                          (top / "test/cluster/setup/advice.test").read_text(), re.M)
        self.assertEqual(kinds, {*rows, "sbd alone", "sbd disk unknown", "start without sbd disk",
                                 "restart that fences", "proxmox and witness", "unfenced {node}"})

    def test_no_remedy_changes_the_times_beside_an_outdated_sbd(self):
        """The command set would be refused, and its advice is the restart that was refused."""
        slow = Rules({1: 1, 2: 1}, silence_ms=9000, has_usual_times=False)
        for rules, facts in ((slow, {"watchdog_s": 8}), (slow, {"disk_s": (8, 15)}),
                             (Rules({1: 1, 2: 1}, device=1), {"watchdog_s": 8})):
            pair = cluster(rules).changed([1, 2], sbd="outdated", **facts)
            [danger] = triggered_by_start(pair, [1])
            self.assertNotIn("corosync-setup set", danger.text)
            self.assertIn("corosync-setup restart", danger.text)

    def test_pacemaker_waits_longer_before_the_watchdog_grows(self):
        """Pacemaker ends, and sbd resets the node, if the wait is shorter than the watchdog."""
        [danger] = dangers(cluster(Rules({1: 1}, silence_ms=40000), 5, wait_ms=50000))
        self.assertRegex(danger.text, "SBD_WATCHDOG_TIMEOUT=43 .* stonith-timeout --update 106s && "
                         ".* stonith-watchdog-timeout --update 88s && corosync-setup restart$")

    def test_msgwait_must_fit_stonith_timeout(self):
        for limit_ms, expected in (0, ["disk fence timeout"]), (144000, []):
            picture = cluster(Rules({1: 1}), fences=True, limit_ms=limit_ms)
            found = dangers(picture.changed([1], disk_s=(60, 120)))
            self.assertEqual([danger.kind for danger in found], expected)

    def test_a_node_must_be_off_when_msgwait_ends(self):
        def kinds(disk, make=rules_of, **keys):
            present = cluster(rules_of(file(2))).changed([1, 2], disk_s=disk, is_able=True)
            self.assertEqual(dangers(present), [])
            return refused(present, present.loaded(make(file(2, **keys))))

        for disk, ms, expected in (((5, 10), 3000, []), ((5, 10), 4000, []), ((20, 40), 15000, []),
                                   ((5, 10), 4001, ["sbd disk and witness"]),
                                   ((5, 10), 15000, ["sbd disk and witness"])):
            self.assertEqual(kinds(disk, witnessed, **{"quorum.witness_timeout": str(ms)}),
                             expected)
        self.assertEqual(kinds((5, 10), witnessed, **{"totem.silence_timeout": "3000"}), [])
        self.assertEqual(kinds((5, 10), **{"totem.token": "30000"}), ["sbd disk and silence"])
        self.assertEqual(kinds((60, 120), **{"totem.token": "30000"}), [])

    def test_msgwait_must_exceed_the_watchdog_also_with_default_times(self):
        for disk, expected in ((5, 5), ["sbd disk and watchdog"]), ((5, 6), []):
            found = dangers(cluster(rules_of(file(3))).changed([1], disk_s=disk))
            self.assertEqual([danger.kind for danger in found], expected)

    def test_patience_and_unknown_times_of_a_disk_only_warn(self):
        three = cluster(rules_of(file(3)))
        known = three.changed([1], disk_s=(5, 10))
        self.assertEqual(dangers(known), [])
        for after, kind in ((replace(known, patience_ms=45000), "sbd disk and patience"),
                            (three.changed([1], disk_s=DISK_UNKNOWN), "sbd disk unknown")):
            new, left = weigh(three, [after])
            self.assertEqual((new, [danger.kind for danger in left]), ([], [kind]))

    def test_a_new_vote_waits_for_the_promises_of_patience(self):
        times = ("runtime.patience.usual_silence (u32) = 3000\n"
                 "runtime.patience.long_silence (u32) = {}\n")
        short = file(4, **{"totem.token": "30000", "totem.silence_timeout": "3000"})
        self.assertGreater(promises_s(short, times.format(46950)), 48)
        self.assertLess(promises_s(short, times.format(3000)), 4)

    def test_an_absent_node_must_not_get_quorum_with_old_files(self):
        links = {f"nodelist.node.{n}.ring1_addr": f"198.51.100.{n + 1}" for n in range(2)}
        pair = down(cluster(rules_of(file(2, **DEVICE, **links))), 2)
        self.assertEqual(refused(pair, pair.loaded(pair.rules, "new")), ["absent nodes"])
        self.assertEqual(self.reload(pair, file(2, **DEVICE)), ["absent nodes"])
        self.assertEqual(self.reload(pair, file(2, **DEVICE, **links, **{"totem.token": "900"})),
                         [])
        three = down(cluster(rules_of(file(3))), 2)
        self.assertEqual(refused(three, three.loaded(three.rules, "new")), [])

    def test_a_pair_with_one_expected_vote_grows(self):
        grown = file(2, **{"quorum.two_node": "1", "quorum.expected_votes": "1"})
        for number in 3, 4:
            self.assertEqual(dangers(cluster(rules_of(grown))), [])
            grown = grown.changed(node(number), True, False)
        self.assertEqual(fallback.votes_needed(rules_of(grown)), 3)
        self.assertEqual(self.reload(cluster(rules_of(grown)), grown.assigned(
            {"quorum.expected_votes": "3"})), ["expected votes"])

    def test_a_stop_needs_the_device_of_the_other_node(self):
        pair = cluster(rules_of(file(2, **DEVICE))).changed([1], device_votes=False)
        self.assertEqual(refused(pair, pair.changed([2], is_member=False)), ["no quorum"])
        self.assertEqual(refused(pair, pair.changed([1], is_member=False)), [])

    def test_resources_need_a_node(self):
        three = cluster(Rules({1: 1, 2: 1, 3: 1}), has_resources=True).changed([1], is_standby=True)
        self.assertEqual(refused(three, three.changed([2], manages=False)), [])
        self.assertEqual(refused(three, three.changed([2, 3], manages=False)), ["no place"])

    def test_a_start_must_not_fence_a_stopped_node(self):
        off = cluster(Rules({1: 1, 2: 1, 3: 1}), fences=True).changed(
            [1, 2, 3], is_member=False, manages=False, is_unclean=True)
        for nodes, kinds in ([1], []), ([1, 2], ["fence of n3"]), ([1, 2, 3], []):
            self.assertEqual(refused(off, off.changed(nodes, is_member=True, manages=True)), kinds)

    def test_a_start_must_not_fence_a_node_that_only_a_cib_has(self):
        extras = {'id="3" uname="n3"': True, 'id="3" uname="n3" type="member"': True,
                  'id="2" uname="old"': False, 'id="3" uname="N2"': False,
                  'id="7" uname="7" type="remote"': False}
        for extra, holder in itertools.product(extras, (1, 2)):
            found = {number: Findings() for number in (1, 2)}
            for number, each in found.items():
                with tempfile.NamedTemporaryFile("w") as cib, \
                        patch.multiple(fencing, CIB_FILE=cib.name, SBD_FILES=[]):
                    print('<cib><configuration><nodes><node id="1" uname="n1"/>',
                          f"<node {extra}/>" * (number == holder),
                          "</nodes></configuration></cib>", file=cib, flush=True)
                    facts = fencing.look(lambda *words: CompletedProcess(
                        words, 0, "LoadState=loaded ActiveState=inactive"))
                each.answers["fencing"], each.file = (0, json.dumps(facts._asdict())), file(2)
            off = picture_make({1: "n1", 2: "n2"}, found, Findings().view(), 1)
            with self.subTest(extra=extra, holder=holder):
                self.assertEqual(refused(off, off.changed([1, 2], is_member=True, manages=True)),
                                 ["fence of unlisted node"] * extras[extra])


class Readers(unittest.TestCase):
    def test_an_enabled_sbd_must_run_beside_pacemaker(self):
        def run(*words):
            is_active = words[-1] in active
            return CompletedProcess(words, 0, "UnitFileState=enabled ActiveState="
                                    + ("active" if is_active else "inactive"))

        with patch.multiple(fencing, SBD_FILES=["/etc/passwd"], SBD_PID_FILE="/nonexistent"):
            for active, expected in (["pacemaker"], "absent"), ([], ""), (["pacemaker", "sbd"], ""):
                self.assertEqual(fencing.look(run).sbd, expected)

    def test_file_of_sbd(self):
        for text, seconds in (("", 5), ("#SBD_DEVICE=/dev/a\nSBD_WATCHDOG_TIMEOUT=15", 15),
                              ('SBD_DEVICE=""\r\nSBD_WATCHDOG_TIMEOUT="20" # long\r\n', 20),
                              ("SBD_DEVICE='/dev/a;/dev/b'", 0), ("SBD_OPTS=-d /dev/a", 0),
                              ('SBD_OPTS="-v -1 9"\nSBD_WATCHDOG_TIMEOUT=15', 9)):
            self.assertEqual(fencing.watchdog_s(text), seconds, text)

    def test_disks_of_sbd(self):
        with tempfile.TemporaryDirectory() as at, patch.object(fencing, "DISK_PATIENCE_S", 30):
            for name, watchdog_s, msgwait_s in ("a", 5, 10), ("b", 300, 600):
                Path(at, name).write_bytes(b"SBD_SBD_\2\xff\0\0" + struct.pack(
                    ">5I", 512, watchdog_s, 2, 1, msgwait_s) + bytes(480))
            Path(at, "empty").write_bytes(bytes(512))
            for text, times in (("", ()), (f"SBD_DEVICE={at}/a", (5, 10)),
                                (f'SBD_OPTS="-v -d {at}/b"', (300, 600)),
                                (f'SBD_DEVICE="{at}/a; {at}/none;{at}/b;"', (300, 10)),
                                (f"SBD_DEVICE={at}/a\nSBD_PACEMAKER=no", ()),
                                (f"SBD_DEVICE={at}/empty", DISK_UNKNOWN)):
                self.assertEqual(fencing.disk_s(text), times, text)
            os.mkfifo(f"{at}/hangs")
            fencing.DISK_PATIENCE_S = 0.1
            self.assertEqual(fencing.disk_s(f"SBD_DEVICE={at}/hangs"), DISK_UNKNOWN)

    def test_times_of_pacemaker(self):
        for name, (value, ms) in itertools.product(("stonith", "fencing"), (
                ("10", 10000), ("10s", 10000), ("2min", 120000), ("500 ms", 500), ("-1", -1000))):
            section = f'<crm_config><nvpair name="{name}-watchdog-timeout" value="{value}"/>'
            self.assertEqual(with_options(Fencing(), section + "</crm_config>",
                                          "3.0.2").wait_ms, ms)

    def test_examples_of_the_manual(self):
        """The parser of Proxmox takes only one word as a value."""
        top, whole, count = Path(__file__).resolve().parents[4], file(2).text, 0
        for page in *top.glob("docs/*.md"), *top.glob("man/*.[0-9]"):
            for found in re.finditer(r"^( *)\w+ \{\n(?:\1(?:\s.*|\w+ \{|\})\n|\n)*\1\}$",
                                     page.read_text(), re.M):
                with self.subTest(page=page.name, example=found[0]):
                    text = found[0].replace("\\-", "-") + "\n"
                    if "nodelist {" not in text:    # A part completes a whole file.
                        text += re.sub(r"quorum \{.*?\}", "", whole, flags=re.S)
                    keys = Settings(Here(), text).all
                    for name, value in re.findall(r"^\s*(\w+): *(.*)$", found[0], re.M):
                        self.assertRegex(value, r"^\S+$")
                        self.assertTrue(any(key.endswith(f".{name}") or key.startswith(
                            f"uidgid.config.{name}.") for key in keys), name)
                count += 1
        self.assertGreaterEqual(count, 8)

    def test_corosync_3_tells_only_whether_it_starts(self):
        for status in 0, 1:
            def run(*words):
                return CompletedProcess(words, 1 if "--json" in words else status, "", "")

            self.assertEqual(remarks.Remarks.read(agent_remarks.ask(run, "file")),
                             (status == 0, 0, 0, [], {}))


def quorate(rules, nodes, with_device):
    """The rule of votequorum(5), without a tie breaker."""
    total = sum(rules.votes.values()) + rules.device
    expected = max(rules.expected, total) if rules.device or not rules.expected else rules.expected
    return 2 * (sum(rules.votes[n] for n in nodes) + rules.device * with_device) > expected


class Generated(unittest.TestCase):
    def test_verdicts_agree_with_a_trial_of_all_partitions(self):
        for seed in range(2000):
            chance = random.Random(seed)
            votes = {n + 1: chance.choice([1, 1, 1, 2]) for n in range(chance.randint(2, 5))}
            rules = Rules(votes, device=chance.choice([0, 0, 1, len(votes) - 1]))
            present = down(cluster(rules), *chance.sample([*votes], chance.randrange(len(votes))))
            absent = votes.keys() - set(present.members)
            new = replace(rules, expected=chance.choice([0, 0, chance.randint(1, 9)]))
            key = chance.choice(["key", "new"])
            after = present.loaded(new, key)
            kinds = {danger.kind for danger in dangers(after)}
            with self.subTest(seed):
                self.assertEqual("no quorum" in kinds, not quorate(new, present.members, True))
                self.assertEqual("absent nodes" in kinds,
                                 key == "new" and bool(absent) and quorate(rules, absent, True))
                if any(quorate(new, part, True) and quorate(new, votes.keys() - set(part), False)
                       for size in votes for part in itertools.combinations(votes, size)):
                    self.assertIn("expected votes", kinds)
                self.assertEqual(refused(after, after), [])
                self.assertEqual(set(refused(present, after)),
                                 kinds - {danger.kind for danger in dangers(present)})
                self.assertEqual(dangers(cluster(rules).loaded(rules, key)), [])

    def test_the_fallback_agrees_with_the_daemons(self):
        """corosync-vqsim runs the engine of the daemon, and splits the whole cluster in two."""
        compared = set()
        for seed in range(int(os.environ.get("SETUP_FILES", 40))):
            chance = random.Random(seed)
            made = generated_file(chance)
            made.quorum = fallback.quorum_of(made)
            rules, ids = rules_of(made, 0), sorted(made.votes)
            # The daemons have met, so they expect all votes even if the file names fewer.
            met = replace(rules, expected=max(rules.expected, rules.total))
            needed = fallback.votes_needed(met)
            lost = chance.sample(ids, chance.randint(1, len(ids) - 1))
            rest = [number for number in ids if number not in lost]
            # A device or a witness votes for the rest.
            lines = [f"{'down' if rules.has_witness else 'split'} 1:{','.join(map(str, lost))}"]
            lines += [f"qdevice on {','.join(map(str, rest))}"] * bool(rules.device)
            with tempfile.NamedTemporaryFile("w") as written:
                print(made.text, file=written, flush=True)
                shown = subprocess.run(["./corosync-vqsim", "-c", written.name], text=True,
                                       input="\n".join([*lines, "show\n"]), check=True,
                                       capture_output=True).stdout.replace("+device", "")
            verdicts = dict(re.findall(r"^\d+: nodes? ([\d ]+);.*?(NOT |)quorate", shown, re.M))
            for side in [rest] if rules.has_witness else [rest, lost]:
                holds = fallback.holds(rules, side, side is rest,
                                       needed * (0 < rules.expected < rules.total))
                with self.subTest(seed):
                    self.assertEqual(holds, not verdicts[" ".join(map(str, sorted(side)))],
                                     f"{made.votes} {made.keys}\n{shown}")
                compared.add((holds, 2 * sum(map(made.votes.get, side)) == rules.total))
        self.assertEqual(len(compared), 4)


def generated_file(chance):
    size, kind = chance.randint(2, 6), chance.choice(["plain", "pair", "tie", "device", "witness"])
    if kind == "witness":
        size += size % 2
        return file(size, **{"quorum.witness": "/witness", "quorum.two_node": str(int(size == 2)),
                             "quorum.witness_id": "0123456789" + fallback.witness_suffix(
                                 [*range(1, size + 1)])})
    size = 2 if kind == "pair" else size
    keys = {f"nodelist.node.{n}.quorum_votes": str(chance.randrange(1, 4))
            for n in range(size) if chance.random() < 0.2}
    if chance.random() < 0.25:
        keys["quorum.expected_votes"] = str(chance.randint(1, size + 2))
    if kind == "pair":
        keys["quorum.two_node"] = "1"
    if kind == "tie" or (kind == "pair" and chance.random() < 0.3):
        keys["quorum.auto_tie_breaker"] = "1"
        keys["quorum.auto_tie_breaker_node"] = chance.choice(["lowest", "highest", "9 2 1"])
    if kind == "device":
        keys.update({**DEVICE, "quorum.device.votes": str(chance.choice([1, size - 1]))})
    return file(size, **keys)


unittest.main()

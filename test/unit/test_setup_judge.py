#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The judge of corosync-setup, on known faults and on generated pictures.

Run it in the build tree, because the daemon reads the files.
"""
import itertools
import os
import random
import sys
import unittest
from dataclasses import replace
from pathlib import Path
from subprocess import CompletedProcess

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools/setup"))
from corosync_setup import Places, fencing, remarks  # noqa: E402
from corosync_setup.agent import Agent, command  # noqa: E402
from corosync_setup.judge import (Machine, Picture, Rules, dangers, device_times_ms,  # noqa: E402
                                  weigh)
from corosync_setup.picture import rules_of  # noqa: E402
from corosync_setup.settings import Node, Settings  # noqa: E402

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
        rules = Rules({1: 1, 2: 1, 3: 1})
        for watchdog_s, wait_ms, is_safe in ((15, 30000, True), (15, 29000, False), (15, 0, True),
                                             (3, 7000, False), (3, -1, False), (5, -1, True)):
            self.assertEqual(not dangers(cluster(rules, watchdog_s, wait_ms=wait_ms)), is_safe)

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
        self.assertEqual(rules_of(grown).needed, 3)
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


class Readers(unittest.TestCase):
    def test_file_of_sbd(self):
        for text, seconds in (("", 5), ("#SBD_DEVICE=/dev/a\nSBD_WATCHDOG_TIMEOUT=15", 15),
                              ('SBD_DEVICE=""\r\nSBD_WATCHDOG_TIMEOUT="20" # long\r\n', 20),
                              ("SBD_DEVICE='/dev/a;/dev/b'", 0), ("SBD_OPTS=-d /dev/a", 0),
                              ('SBD_OPTS="-v -1 9"\nSBD_WATCHDOG_TIMEOUT=15', 9)):
            self.assertEqual(fencing.watchdog_s(text), seconds, text)

    def test_times_of_pacemaker(self):
        for name, (value, ms) in itertools.product(("stonith", "fencing"), (
                ("10", 10000), ("10s", 10000), ("2min", 120000), ("500 ms", 500), ("-1", -1000))):
            section = f'<crm_config><nvpair name="{name}-watchdog-timeout" value="{value}"/>'
            self.assertEqual(fencing.with_options(fencing.Fencing(), section + "</crm_config>")
                             .wait_ms, ms)

    def test_sentences_say_the_same_as_json(self):
        def older(*words):
            return CompletedProcess(words, 1, "", "") if "--json" in words else command(*words)

        samples = sorted(Path(__file__).parent.glob("stock/*.conf"))
        self.assertTrue(samples)
        for sample in samples:
            new, old = (remarks.Remarks.read(remarks.ask(run, str(sample)))
                        for run in (command, older))
            self.assertEqual(new[:3], old[:3])
            self.assertCountEqual(new.reports, old.reports)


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


unittest.main()

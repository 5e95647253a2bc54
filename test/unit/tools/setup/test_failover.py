#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Checks what corosync-setup status --failover concludes from the answers of the nodes."""
from __future__ import annotations

import json
import random
import sys
import unittest
from pathlib import Path
from typing import Any, Sequence
from unittest import mock
from xml.etree import ElementTree

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import findings, settings  # noqa: E402
from corosync_setup.agent import fence_delays  # noqa: E402
from corosync_setup.status import command as status, failover, verdict  # noqa: E402

WEEK_S, BEGIN_MS = failover.WEEK_S, 1798000000000
DEVICE = {"quorum.device.model": "net"}
PIECES = [*'[]{}",:=-.019 \n\0²', "", "null", "9" * 19, "9" * 5000]
# The observer, the kind, the node, the length, the beginning and the cause.
Entry = tuple[int, str, int, int, int, str]


def paused(node: int, ms: int, at: int = 0, kind: str = "survived") -> list[Entry]:
    return [(n, kind, node, ms - 60 * (n == node), at + 400 * n,
             "paging" if n == node else "unknown") for n in (1, 2, 3)]


def cib(devices: str = "", options: str = "", levels: str = "") -> ElementTree.Element:
    """The devices are like "a:delay=1,pcmk_delay_max=2 b:"."""
    def pairs(text: str) -> str:
        return "".join('<nvpair name="{}" value="{}"/>'.format(*pair.split("="))
                       for pair in text.split(",") if pair)

    return ElementTree.fromstring(
        f"<configuration><crm_config><cluster_property_set>{pairs(options)}"
        "</cluster_property_set></crm_config><resources>" + "".join(
            f'<primitive id="{word[0]}" class="stonith"><instance_attributes>{pairs(word[2:])}'
            "</instance_attributes></primitive>" for word in devices.split())
        + f'</resources><fencing-level devices="{levels}"/></configuration>')


class Cluster:
    def __init__(self, entries: Sequence[Entry] = (), watched_s: int = WEEK_S, count: int = 3,
                 keys: dict[str, str] | None = None, **times: int) -> None:
        ids = range(1, count + 1)
        keys = {"quorum.provider": "corosync_votequorum", **(keys or {})}
        for n in ids:
            keys.update({f"nodelist.node.{n}.nodeid": str(n), f"nodelist.node.{n}.name": f"n{n}"})
        self.file = settings.Settings(mock.Mock(), "", "".join(
            f"{key} (str) = {value}\n" for key, value in keys.items()))
        times = {"usual_silence": 45000, "long_silence": 45000, "heartbeat_interval": 100,
                 "token": 30000, "consensus": 36000, **times}
        self.answers = {own: {
            "file": "totem {\n}\n", "key": "", "installed": "version '3.99+0.6.0'", "links": "{}",
            "fencing": "{}", "votes": f"Node ID: {own}\nQuorate: Yes\nMembership information\n"
            + "".join(f" {n} 1 A,V,NMW 10.0.0.{n}\n" for n in ids),
            "witness": "runtime.votequorum.witness.able (str) = 1 2 3 4",
            "test": json.dumps({"starts": True, "silence_ms": times["usual_silence"], "reports": [],
                                "excluded_ms": times["usual_silence"] + 200, "changes": {}}),
            "times": "".join(f"runtime.patience.{key} (u32) = {n}\n" for key, n in times.items()),
            "silences": "".join(
                f"stats.silences.000 (str) = {kind} node={node} length={ms} "
                f"end={BEGIN_MS + at + ms} cause={cause}\n"
                for observer, kind, node, ms, at, cause in entries if observer == own)
            + f"stats.silences.watched (u64) = {watched_s + own - 1}\n"} for own in ids}

    def pacemaker(self, tree: ElementTree.Element, **facts: object) -> Cluster:
        for each in self.answers.values():
            each["delays"] = json.dumps(fence_delays.delays_of(tree)._asdict())
            each["fencing"] = json.dumps({"runs": True, "configured": True, "fences": True,
                                          **facts})
        return self

    def report(self) -> Any:
        found = {number: findings.Findings() for number in self.answers}
        for number, each in found.items():
            each.answers = {name: (0, text) for name, text in self.answers[number].items()}
            each.file = self.file if each.answers else None
        judged = verdict.Verdict(dict(zip(found, self.file.nodes)), found)
        report = judged.report()
        report = {**report, "failover": failover.Failover(judged, report["nodes"]).report()}
        self.screen = "\n".join(status.screen({**report, "last_incident": None,
                                               "records_read": False}))
        return json.loads(json.dumps(report["failover"]))

    def rows(self) -> list[tuple[Any, ...]]:
        return [(each["length_ms"], *each["nodes"], each["outcome"], each["cause"].split(";")[0])
                for each in self.report()["silences"]]

    def value(self) -> Any:
        return self.report()["suggestion"]["silence_ms"]


class Parts(unittest.TestCase):
    def total(self, cluster: Cluster, ms: int | None, text: str) -> None:
        self.assertEqual(cluster.report()["total_ms"], ms)
        self.assertIn(text, cluster.screen)

    def test_without_pacemaker(self) -> None:
        self.total(Cluster(), 45200, "Pacemaker does not run")
        self.total(Cluster(usual_silence=3000), 3200, "can extend it to 45.0 s")
        self.total(Cluster(usual_silence=3000, until=1798000000), 3200, "45.2 s  while the")
        self.total(Cluster(usual_silence=3000, silence_timeout=45000), 3200, "45.2 s  a shorter")

    def test_a_device_counts_where_quorum_needs_it(self) -> None:
        self.total(Cluster(count=2, keys=DEVICE, usual_silence=3000), 12300, "9.1 s")
        self.total(Cluster(count=2, keys=DEVICE), 45200, "Quorum device")
        self.total(Cluster(count=4, keys={**DEVICE, "quorum.device.votes": "1"},
                           usual_silence=3000), 3200, "(9.1 s)")

    def test_a_witness_counts_in_a_pair(self) -> None:
        with mock.patch.object(settings.Settings, "has_witness", True):
            self.total(Cluster(count=2), 48200, "witness_timeout")
            self.total(Cluster(count=4), 45200, "have quorum without it")
            slow = Cluster(count=2)
            slow.answers[2]["witness"] += "\nruntime.votequorum.witness.claim_time (u32) = 2500"
            self.total(slow, 52200, "claims of 2.5 s")

    def test_a_time_is_named_only_if_quorum_remains(self) -> None:
        pair = Cluster(count=2)
        self.total(pair, None, "If n1 or n2 fails, the cluster loses quorum")
        self.assertRegex(pair.screen, "^WARNING")
        self.assertNotIn("cost 1.2 s", pair.screen)
        self.total(Cluster(count=2, keys={"quorum.auto_tie_breaker": "1"}), 45200,
                   "A failover from a failed host other than n1 takes")
        with mock.patch.object(settings.Settings, "has_witness", True):
            pair.answers[1]["witness"] = pair.answers[2]["witness"] = ""
            self.total(pair, None, "stops the cluster")

    def test_pacemaker(self) -> None:
        tree = cib("a:pcmk_delay_max=30", "priority-fencing-delay=15,transition-delay=1s")
        self.total(Cluster(count=2, keys={"quorum.two_node": "1"}).pacemaker(tree), 91200,
                   "pcmk_delay_max of a")
        self.total(Cluster().pacemaker(tree, wait_ms=20000), 76200, "only if no device fences")
        self.total(Cluster().pacemaker(tree, fences=False), 46200, "does not fence")
        self.total(Cluster().pacemaker(cib(), wait_ms=-1, watchdog_s=60), 165200, "TIMEOUT 60 s")
        silent = Cluster().pacemaker(tree)
        for each in silent.answers.values():
            del each["delays"]
        self.total(silent, 45200, "which has not answered")

    def test_delays(self) -> None:
        for devices, levels, ms in (
                ("a:", "", 0), ("a:pcmk_delay_base=n1:0s;n2:5s", "", 5000),
                ("a:pcmk_delay_base=5,pcmk_delay_max=1min,delay=2", "", 62000),
                ("a:pcmk_delay_max=PT1M30S", "", 90000), ("a:delay=-1 b:delay=x", "", 0),
                ("a:delay=3 b:pcmk_delay_base=500ms", "b", 3000),
                ("a:delay=3 b:pcmk_delay_base=500ms", "a,b,c", 3500)):
            found = fence_delays.delays_of(cib(devices, "", levels))
            self.assertEqual(found.device_ms, ms, devices)


class Evidence(unittest.TestCase):
    def test_each_silence_is_shown_once_with_its_cause(self) -> None:
        self.assertEqual(
            Cluster([*paused(2, 1500), *paused(3, 1400, 1600), *paused(2, 1450, 3200)]).rows(),
            [(1500, "n2", "survived", "paging"), (1450, "n2", "survived", "paging"),
             (1400, "n3", "survived", "paging")])

    def test_an_outage_belongs_to_the_node_that_was_cut_off(self) -> None:
        def outage(count: int, *pairs: tuple[int, int]) -> list[tuple[Any, ...]]:
            return Cluster([(observer, "survived", node, 900, 0, "unknown")
                            for observer, node in pairs], count=count).rows()

        rest = "survived", "the node did not pause"
        self.assertEqual(outage(3, (1, 3), (2, 3), (3, 0)), [(900, "n3", *rest)])
        self.assertEqual(outage(2, (1, 2), (2, 1)), [(900, "n1", "n2", *rest)])
        self.assertEqual(outage(3, (1, 0), (2, 0), (3, 0)), [(900, "n1", "n2", "n3", *rest)])

    def test_an_exclusion_and_its_return_are_one(self) -> None:
        self.assertEqual(Cluster([*paused(2, 9000, kind="returned"),
                                  (1, "excluded", 2, 3200, 400, "unknown")]).rows(),
                         [(9000, "n2", "returned", "paging")])

    def test_nodes_without_evidence_are_named(self) -> None:
        for change, text in (({"silences": ""}, "n3, which has an older version"),
                             (None, "No outage records from n3, which has not answered")):
            cluster = Cluster(paused(3, 700))
            cluster.answers[3] = {**cluster.answers[3], **change} if change else {}
            self.assertEqual(cluster.rows(), [(700, "n3", "survived", "unknown")])
            self.assertIsNone(cluster.value())
            self.assertIn(text, cluster.screen)


class Suggestion(unittest.TestCase):
    def suggests(self, cluster: Cluster, ms: int | None, text: str) -> None:
        self.assertEqual(cluster.value(), ms)
        self.assertIn(text, " ".join(cluster.screen.split()))

    def test_it_needs_a_week_of_each_node(self) -> None:
        self.suggests(Cluster(paused(2, 1420), WEEK_S - 1), None, "in 6 days of observation")
        self.suggests(Cluster(paused(2, 1420)), 2900, "would be fenced")

    def test_floors(self) -> None:
        self.suggests(Cluster(), 1000, "For 45.0 s after the change, a failover can still take")
        self.suggests(Cluster(), 1000, "No member was unresponsive in 7 days")
        self.suggests(Cluster(heartbeat_interval=900), 3600, "heartbeat_interval")
        self.suggests(Cluster(keys={**DEVICE, "quorum.device.timeout": "30000"}), 6300, "device")

    def test_limits(self) -> None:
        self.suggests(Cluster(paused(2, 34000)), None, "token plus consensus")
        self.suggests(Cluster(paused(2, 1800001), token=3600000), None, "accepts at most")
        for ms, value in (2450, 4900), (2500, None):
            self.suggests(Cluster(paused(2, ms)).pacemaker(cib(), watchdog_s=5), value, "SBD_")
        proxmox = Cluster(paused(2, 21000))
        proxmox.answers[1]["proxmox"] = ""
        self.suggests(proxmox, None, "Proxmox")

    def test_silences_that_were_announced_or_not_survived(self) -> None:
        for kind, ms, value, text in (
                ("announced", 40000, 1400, "40.0 s needs 'corosync-cfgtool --patience'"),
                ("returned", 9000, 18000, "excluded, came back"),
                ("returned", 600000, 1400, "n2 was excluded for an outage of 600.0 s"),
                ("excluded", 3200, 1400, "If it had only paused")):
            self.suggests(Cluster([*paused(1, 700), *paused(2, ms, 10 ** 6, kind)]), value, text)

    def test_an_outage_that_most_nodes_have_survived_counts(self) -> None:
        entries = [(n, "survived", 0, 20000, 0, "unknown") for n in (1, 2, 3)]
        self.suggests(Cluster([*entries, (4, "returned", 0, 600000, 0, "unknown")], count=4),
                      40000, "(20000 ms)")

    def test_the_key_may_shorten_the_long_silence(self) -> None:
        self.suggests(Cluster(paused(2, 42000, kind="announced"), consensus=5000), 1000,
                      "be only 35.0 s")

    def test_any_answer_gives_a_report(self) -> None:
        rng = random.Random(1)
        for _ in range(300):
            cluster = Cluster([*paused(1, 700), *paused(2, 9000, 0, "returned")], keys=DEVICE)
            for each in cluster.pacemaker(cib("a:delay=1")).answers.values():
                for name in "times", "silences", "delays":
                    while rng.random() < 0.5:
                        at, cut = rng.randrange(len(each[name]) + 1), rng.choice([0, 1, 4, 999])
                        each[name] = each[name][:at] + rng.choice(PIECES) + each[name][at + cut:]
            self.assertGreaterEqual(cluster.value() or 1000, 1000)


if __name__ == "__main__":
    unittest.main()

#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""corosync-setup status is OK only after all checks, and names the cause otherwise.

The real survey runs with mock programs, so each of its answers is covered.
"""
from __future__ import annotations

import io
import itertools
import json
import random
import re
import socket
import sys
import tempfile
import threading
import unittest
from contextlib import redirect_stdout
from pathlib import Path
from subprocess import CompletedProcess, TimeoutExpired
from typing import Any
from unittest.mock import Mock, patch
from xml.etree import ElementTree

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Places, fallback, findings, host, settings, witness_advice  # noqa: E402
from corosync_setup.agent import fencing, survey  # noqa: E402
from corosync_setup.agent.server import _lines  # noqa: E402
from corosync_setup.common import delays, probe  # noqa: E402
from corosync_setup.common.fencing import Fencing, with_options  # noqa: E402
from corosync_setup.options import Options  # noqa: E402
from corosync_setup.status import census, command as status, verdict  # noqa: E402

IDS = 1, 2
BLAME = r"corosync\.conf|corosync -t|files|differ|has no |not loaded|stopped|The key|fencing"
PAIR = {"quorum.two_node": "1"}
TIE = {"quorum.auto_tie_breaker": "1"}
WITNESS = {settings.WITNESS: "/w", settings.WITNESS_ID: "1" * 10 + fallback.witness_suffix([*IDS])}
TESTED = {"starts": True, "silence_ms": 4500, "excluded_ms": 4750, "reports": [], "changes": {}}
STOPPED = {"pacemaker": (0, "LoadState=loaded ActiveState=inactive")}
# The exit status and the output, by a part of the command line.  None: the program hangs.
Programs = dict[str, tuple[int, str] | None]


def crm_config(options: dict[str, str]) -> str:
    return "<crm_config>%s</crm_config>" % "".join(
        f'<nvpair name="{name}" value="{value}"/>' for name, value in options.items())


DEVICE = ('<primitive id="switch" class="stonith"><instance_attributes>'
          '<nvpair name="pcmk_host_list" value="n1 n2"/>%s</instance_attributes></primitive>')
RANDOM_DELAY = '<nvpair name="pcmk_delay_max" value="30"/>'
BASE_DELAY = '<nvpair name="pcmk_delay_base" value="30"/>'


def cib(options: dict[str, str], delay: str = RANDOM_DELAY, resources: str = "") -> Programs:
    return {"cibadmin": (0, f'<cib have-quorum="1"><configuration>{crm_config(options)}<resources>'
                         f'{DEVICE % delay}{resources}</resources></configuration><status>'
                         '<node_state id="1" uname="n1"/></status></cib>')}


def known_nodes(*attributes: str, resources: str = "") -> Programs:
    """n1 is online in any case, because all hosts have its id."""
    nodes = "".join(f"<node type='member' {each}/>" for each in ("name='n1' online='true'",
                                                                 *attributes))
    return {"crm_mon": (0, f"<a><summary><current_dc present='true'/></summary><nodes>{nodes}"
                        f"</nodes><resources>{resources}</resources></a>")}


def running(name: str, agent: str, node: str) -> str:
    return (f'<resource id="{name}" resource_agent="{agent}" role="Started" managed="true" '
            f'active="true"><node name="{node}"/></resource>')


SWITCH = running("switch", "stonith:fence_ipmilan", "n2")


class Pair:
    def __init__(self, keys: dict[str, str]) -> None:
        keys = {"totem.crypto_hash": "sha256", "quorum.provider": "corosync_votequorum", **keys}
        for n in IDS:
            keys.update({f"nodelist.node.{n}.nodeid": str(n), f"nodelist.node.{n}.name": f"n{n}"})
        printed = "".join(f"{key} (str) = {value}\n" for key, value in keys.items())
        self.file = settings.Settings(Mock(), "totem {\n}\n", printed)
        witness = "".join(f"runtime.votequorum.witness.{line}\n" for line in (
            "state (str) = ok", "able (str) = 1 2") if settings.WITNESS in keys)
        has_two_node = keys.keys() & {*PAIR, *TIE} == PAIR.keys()
        votes = "Expected votes: 2\nTotal votes: 2\nQuorum: " + (
            "1\nFlags: 2Node" if has_two_node else "2")
        self.programs: Programs = {part: (0, text) for part, text in {
            "quorumtool": f"Quorate: Yes\n{votes}\nMembership information\n1 1 NR a\n2 1 NR b",
            "cfgtool": '{"nodes": []}', "qdevice": "State: Connected", "witness": witness,
            "corosync -v": "3.99+0.6.0", "exe -v": "3.99+0.6.0", "MainPID": "7", "--print": printed,
            "patience": "a (u32) = 1", "stats": "a (u32) = 1", "-t -c": json.dumps(TESTED),
            "pacemaker": "LoadState=loaded ActiveState=active", "this_node_id": "id (u32) = 1",
            "crm_node": "1 n1 member\n2 n2 member\n", "crm_simulate":
            "<a><revised_cluster_status><resources>" + SWITCH + running("web", "ocf", "n2")
            + "</resources></revised_cluster_status></a>"}.items()}
        self.programs.update(**cib({}), **known_nodes(resources=SWITCH))
        self.disk = Mock(f_bfree=1000, f_frsize=4096, f_files=9, f_ffree=9)
        self.good = self.lines({})

    def lines(self, changed: Programs) -> list[bytes]:
        def run(*words: str) -> CompletedProcess[str]:
            [result] = [result for part, result in {**self.programs, **changed}.items()
                        if part in " ".join(words)]
            if result is None:
                raise TimeoutExpired(words, 0)
            for word in words:
                if word.startswith("--save-"):
                    Path(word.partition("=")[2]).write_text("<a/>")
            return CompletedProcess(words, *result, "")

        with tempfile.TemporaryDirectory() as home, redirect_stdout(io.StringIO()) as output, \
                patch.object(survey.Survey, "run", staticmethod(run)), \
                patch.object(survey.libraries, "stale", lambda: ""), \
                patch("os.statvfs", lambda path: self.disk), \
                patch.multiple(fencing, SBD_FILES=[], SYSTEMD=home, CIB_FILE=f"{home}/none"):
            for name in "corosync.conf", "authkey":
                Path(home, name).write_text(self.file.text)
            survey._take(Mock(file=Path(home, "corosync.conf"), directory=Path(home)), "salt", 600,
                         False, True)
        return output.getvalue().encode().splitlines()

    def whole_report(self, sent: dict[int, list[bytes]]) -> verdict.Report:
        found = {number: findings.Findings() for number in IDS}
        for number, each in found.items():
            for line in sent.get(number, self.good):
                each.take(line)
            each.file = self.file if each.text("file") else None
        return verdict.Verdict(dict(zip(IDS, self.file.nodes)), found).report()

    def report(self, sent: dict[int, list[bytes]]) -> str:
        report = self.whole_report(sent)
        return " ".join([report["status"], *report["problems"], *report.get("not_checked", [])])

    def with_both(self, changed: Programs) -> str:
        return self.report(dict.fromkeys(IDS, self.lines(changed)))


class Answers(unittest.TestCase):
    def each_node(self, pair: Pair, lines: list[bytes], cause: str) -> None:
        for numbers in [1], [2], IDS:
            said = pair.report(dict.fromkeys(numbers, lines))
            self.assertRegex(said, f"^unknown .*n{numbers[0]}.*{cause}")
            self.assertNotRegex(said, BLAME)

    def test_each_answer_is_lost_or_cut_short(self) -> None:
        for pair in map(Pair, (PAIR, WITNESS)):
            self.assertEqual(pair.report({}), "ok")
            needed = [line for line in pair.good if b'["space",' not in line]
            for line, rest in itertools.product(needed, (0, -3)):
                with self.subTest(line=line, rest=rest):
                    self.each_node(pair, [each[:rest] if each == line else each
                                          for each in pair.good], "in time")

    def test_each_program_hangs_dies_or_prints_nonsense(self) -> None:
        pair = Pair(WITNESS)
        for part, result in itertools.product(pair.programs, (None, (-9, ""), (0, "?"))):
            with self.subTest(part=part, result=result):
                self.each_node(pair, pair.lines({part: result}),
                               "no readable answer" if result else "in time")

    def test_each_tool_times_out_by_itself(self) -> None:
        pair = Pair(WITNESS)
        for part in "quorumtool", "cfgtool", "witness", "patience", "stats":
            self.each_node(pair, pair.lines({part: (1, delays.TOOL_TIMEOUT)}), "in time")

    def test_what_cannot_be_checked_is_a_remark(self) -> None:
        foreign = {"corosync -v": (0, "3.1.7"), "exe -v": (0, "3.1.7"), "cfgtool": (1, "usage"),
                   "--print": (1, "usage"), "-t -c": (0, "")}
        for changed, text in (({"MainPID": (127, ""), "pacemaker": (127, "")}, "systemctl is not"),
                              ({"exe -v": (126, "")}, "running version"), (foreign, "The links"),
                              (STOPPED, "Fencing, because Pacemaker does not run")):
            self.assertRegex(Pair(PAIR).with_both(changed), f"^ok .*{text}")

    def test_resources_need_the_tools_of_pacemaker(self) -> None:
        for program in "crm_mon", "cibadmin", "crm_simulate":
            self.assertRegex(Pair(PAIR).with_both({program: (127, "")}), "^unknown .*resources")

    def test_a_missing_answer_hides_no_known_problem(self) -> None:
        pair = Pair(PAIR)
        known = pair.lines(cib({"maintenance-mode": "true"}))
        for lost in [[], *([each for each in pair.good if each != line] for line in pair.good)]:
            self.assertRegex(pair.report({1: known, 2: lost}), "^warning .*maintenance mode")
        late = {"quorumtool": None, **cib({"stonith-enabled": "false"}, resources="<bundle/>")}
        down = {"quorumtool": (1, ""), "cfgtool": (1, ""), "exe -v": (127, ""), **STOPPED}
        self.assertRegex(pair.report({1: pair.lines(late), 2: pair.lines(down)}),
                         "^unknown .*not running on n2.*without fencing")

    def test_no_set_of_late_answers_gives_a_warning(self) -> None:
        rng = random.Random(1)
        for pair in map(Pair, (PAIR, WITNESS)):
            for share in (0.1, 0.5, 0.9) * 100:
                sent = {n: [line for line in pair.good if rng.random() > share] for n in IDS}
                has_all = all(line in sent[n] for n in IDS for line in pair.good
                              if b'["space",' not in line)
                self.assertRegex(pair.report(sent), "^ok" if has_all else "^unknown")
                self.assertNotRegex(pair.report(sent), BLAME + "|not running")


class Warnings(unittest.TestCase):
    def test_two_node_needs_fencing(self) -> None:
        for changed in cib({"stonith-enabled": "false"}), known_nodes():
            self.assertRegex(Pair(PAIR).with_both(changed), "^warning .*has no fencing")
            self.assertEqual(Pair(WITNESS).with_both(changed), "ok")

    def test_resources_need_fencing(self) -> None:
        web = '<primitive id="web" class="ocf"/>'
        for changed, expected in (
                (cib({"stonith-enabled": "false"}, resources=web), "resources without fencing"),
                ({**cib({}, resources=web), **known_nodes()}, "no fencing device")):
            self.assertRegex(Pair(WITNESS).with_both(changed), f"^warning .*{expected}")

    def test_a_pair_needs_a_delay_that_decides_the_race(self) -> None:
        served = known_nodes(resources=SWITCH + running("web", "ocf", "n1"))
        for (keys, policy), (first, second, decides) in itertools.product(
                ((PAIR, "stop"), (WITNESS, "ignore"), (WITNESS, "stop")),
                (("", "", False), (RANDOM_DELAY, "", True), (RANDOM_DELAY, RANDOM_DELAY, True),
                 (BASE_DELAY, BASE_DELAY, False), (BASE_DELAY, "", True))):
            pair = Pair(keys)
            said = pair.report({number: pair.lines({**served, **cib({"no-quorum-policy": policy},
                                                                    delay)})
                                for number, delay in zip(IDS, (first, second))})
            is_safe = decides or (keys, policy) == (WITNESS, "stop")
            self.assertRegex(said, "^ok$" if is_safe else "^warning .*fence each other")

    def test_forced_quorum_is_named(self) -> None:
        for keys, expected, votes, is_forced in (
                ({}, 1, 1, True), ({}, 4, 3, True), (PAIR, 2, 1, False), (PAIR, 1, 1, False),
                (WITNESS, 2, 1, False), (WITNESS, 1, 1, True), (TIE, 2, 1, False)):
            pair = Pair(keys)
            report = pair.whole_report({2: [], 1: pair.lines({"quorumtool": (
                0, f"Quorate: Yes\nExpected votes: {expected}\nTotal votes: {votes}\nQuorum: 1\n"
                f"Membership information\n 1 {votes} NR a\n")})})
            self.assertEqual((report["status"], report["quorum"]["forced"],
                              "Quorum is forced" in report["problems"][0]),
                             ("warning", is_forced, is_forced), (keys, report["problems"]))

    def test_a_pair_must_survive_each_failure(self) -> None:
        for keys, expected in (({}, "^warning If n1 or n2 fails.*witness"), (PAIR, "^ok$"),
                               (TIE, "^warning If n1 fails"), (WITNESS, "^ok$")):
            self.assertRegex(Pair(keys).with_both({}), expected)
        revoted = "Quorate: Yes\nExpected votes: 1\nQuorum: 1\nMembership information\n"
        self.assertRegex(Pair(PAIR).with_both({"quorumtool": (0, revoted + "1 1 NR a\n2 0 NR b")}),
                         "^warning If n1 fails.* votes in use differ")

    def test_sync_is_advised_only_if_a_node_has_a_key(self) -> None:
        pair = Pair(PAIR)
        lacking = [survey.SURVEY_MARK + b'["key", 1, ""]' if b'["key",' in line else line
                   for line in pair.good]
        for numbers, advice in ([1], "sync"), (IDS, "key"):
            said = pair.report(dict.fromkeys(numbers, lacking))
            self.assertEqual(re.findall(r"corosync-setup (\w+)", said), [advice], said)

    def test_the_preferred_node_needs_pacemaker(self) -> None:
        for preferred, keys in (1, {}), (2, {settings.WITNESS_PREFERRED: "2"}):
            pair = Pair({**WITNESS, **keys})
            self.assertEqual(pair.with_both(STOPPED), "ok")
            for stopped in IDS:
                said = pair.report({stopped: pair.lines(STOPPED)})
                self.assertEqual("The witness prefers" in said, stopped == preferred)

    def test_two_node_without_effect_needs_no_fencing(self) -> None:
        for changed in known_nodes(), STOPPED:
            self.assertNotRegex(Pair({**PAIR, **TIE}).with_both(changed), "[Ff]encing")

    def test_the_preferred_node_must_not_be_in_standby(self) -> None:
        for standby, expected in ((1, "^warning The witness prefers n1, which is in standby.*"
                                   "witness --preferred n2 /w'"), (2, "^ok$")):
            self.assertRegex(Pair(WITNESS).with_both(known_nodes(
                f'id="{standby}" name="n{standby}" standby="true"')), expected)

    def test_the_maintenance_of_one_node_is_named(self) -> None:
        nodes = known_nodes('id="1" name="n1"', 'id="2" name="n2" maintenance="true"')
        self.assertRegex(Pair(WITNESS).with_both(nodes), "^warning .* in maintenance on n2, ")
        whole = {**nodes, **cib({"maintenance-mode": "true"})}
        self.assertEqual(Pair({}).with_both(whole).count("maintenance"), 1)

    def test_a_stopping_pacemaker_is_not_called_stopped(self) -> None:
        for pair in map(Pair, (PAIR, WITNESS)):
            said = pair.report({1: pair.lines({
                "pacemaker": (0, "LoadState=loaded ActiveState=deactivating")})})
            self.assertRegex(said, "^warning Pacemaker is still stopping on n1")
            self.assertNotIn("stopped", said)

    def test_pacemaker_must_know_the_names_of_the_file(self) -> None:
        for nodes, expected in ((['id="2" name="N2"', 'id="far" name="far"'], "^ok$"),
                                (['id="2" name="old"'], "^warning .*renames old to n2")):
            self.assertRegex(Pair(WITNESS).with_both(known_nodes(*nodes)), expected)

    def test_pacemaker_must_know_no_further_node(self) -> None:
        for is_unclean, fences in itertools.product(("true", "false"), repeat=2):
            said = Pair({}).with_both({
                **known_nodes('id="1" name="n1"', f'id="3" name="n3" unclean="{is_unclean}"'),
                **cib({"stonith-enabled": fences})})
            self.assertEqual(said.count("crm_node --force --remove=n3"), fences == "true", said)

    def test_sync_is_advised_with_a_source_if_it_needs_one(self) -> None:
        for version, needs_source in ("1", False), ("2", True), ("3", False):
            pairs = (Pair({**PAIR, "totem.config_version": "2"}),
                     Pair({**PAIR, "totem.config_version": version, "totem.token": "4000"}))
            found = {number: findings.Findings() for number in IDS}
            for each, pair in zip(found.values(), pairs):
                for line in pair.good:
                    each.take(line)
                each.file = pair.file
            report = verdict.Verdict(dict(zip(IDS, pairs[0].file.nodes)), found).report()
            [problem] = report["problems"]
            self.assertEqual("sync --from NODE" in problem, needs_source, problem)

    def test_no_controller_may_keep_an_old_name(self) -> None:
        pair = Pair(PAIR)
        for result, expected in (((0, "1 n1 member\n2 old member\n0 n2\n"), "^warning .*old to n2"),
                                 ((102, "Could not connect"), "^ok$")):
            self.assertRegex(pair.report({1: pair.lines({"crm_node": result})}), expected)

    def test_wait_for_all_is_named_with_the_risk_of_its_remedy(self) -> None:
        pair = Pair(PAIR)
        for waits in 1, 0:
            report = pair.whole_report({2: [], 1: pair.lines({
                "quorumtool": (2, "Quorate: No\nExpected votes: 2\nTotal votes: 1\nQuorum: 1\n"
                               "Flags: 2Node WaitForAll\nMembership information\n 1 1 a\n"),
                "patience": (0, f"runtime.votequorum.wait_for_all_status (u8) = {waits}\n")})})
            shown = "\n".join(status.screen({**report, "last_incident": None, "records_read": 1}))
            self.assertEqual(report["status"], "critical")
            for part in ("1 needed; wait_for_all waits for n2", "split brain",
                         "quorum.cancel_wait_for_all u8 1"):
                self.assertEqual(part in shown, bool(waits), shown)

    def test_a_start_and_a_reload_must_agree(self) -> None:
        def plan(own: str, peer: str) -> object:
            return {"nodeid": 1, "links": [{
                "link": 0, "local": [{"address": each, "port": 1} for each in own],
                "paths": [{"nodeid": 2, "to": {"address": each, "port": 1}} for each in peer]}]}

        for own, peer, said in (("a", "b", "^ok$"), ("ac", "bd", "^ok$"), ("", "b", "no address"),
                                ("ca", "b", "c port 1 for node 1"), ("a", "d", "for node 2")):
            tested = {**TESTED, "addresses": {"start": plan(own, peer), "reload": plan("a", "b")}}
            self.assertRegex(Pair(PAIR).with_both({"-t -c": (0, json.dumps(tested))}), said)

    def test_only_a_new_pacemaker_knows_the_new_names(self) -> None:
        for version, knows in (("", False), ("2.1.10-a", False), ("3.0.1-3", False),
                               ("3.0.2-a", True), ("3.0.10", True), ("3.1.0", True)):
            section = crm_config({"dc-version": version, "fencing-enabled": "false",
                                  "fencing-watchdog-timeout": "9", "stonith-watchdog-timeout": "1"})
            facts = with_options(Fencing(), section)
            advice = [*witness_advice.with_witness(ElementTree.fromstring(section))]
            self.assertEqual((facts.wait_ms, facts.fences, bool(facts.renamed), bool(advice)),
                             (9000 if knows else 1000, not knows, knows, knows))

    def test_units_of_sbd(self) -> None:
        for text, seconds in (("1min", 60), ("7900ms", 7), ("'2.5 Minutes'", 120), ("9000000us", 9),
                              ("1h", 3600), ("8sec", 8), ("9days", 5), ("-9", 5)):
            self.assertEqual(fencing.watchdog_s(f"SBD_WATCHDOG_TIMEOUT={text}"), seconds)


def tested(**fields: object) -> Programs:
    return {"-t -c": (0, json.dumps({**TESTED, **fields}))}


class Advice(unittest.TestCase):
    THREE: Programs = {"quorumtool": (0, "Quorate: Yes\nMembership information\n"
                                      " 1 1 NR a\n 2 1 NR b\n 3 1 NR c\n")}

    def test_an_edit_is_loaded_by_a_command_with_checks(self) -> None:
        for need, command in ("reload", "sync"), ("restart", "restart"):
            said = Pair({}).with_both(tested(changes={"totem.token": need}))
            self.assertIn("n1 has not loaded totem.token from its corosync.conf. Run: "
                          f"corosync-setup {command}", said)

    def test_a_file_that_lacks_a_member_is_a_danger(self) -> None:
        said = Pair({}).with_both({**self.THREE, **tested(changes={"nodelist.node.2": "reload"})})
        self.assertRegex(said, "^warning .*lacks the member node 3.*would fence.*sync --from n1")
        self.assertNotRegex(said, "has not loaded [^ ]* from its corosync.conf. Run")

    def test_a_member_that_no_file_lists_is_visited(self) -> None:
        pair, found = Pair({}), findings.Findings()
        for line in pair.lines(self.THREE):
            found.take(line)
        visitor = Mock(local=found, deadline=0, options=Mock(wait=5))
        visitor.parsed = {found.text("file"): Mock(exception=lambda: None,
                                                   result=lambda: pair.file)}
        self.assertEqual([node.names[0] for node in census.Census._nodes_of(visitor, found)],
                         ["n1", "n2", "c"])

    def test_the_dangers_of_an_unloaded_edit_are_named(self) -> None:
        pair, loaded = Pair({"quorum.expected_votes": "1"}), Pair({}).programs["--print"]
        assert loaded
        printed = json.dumps({**TESTED, "addresses": {"start": None}}) + "\n" + loaded[1]
        with patch.object(survey.loaded, "read", lambda *_: ("totem {\n}\n", printed)):
            said = pair.with_both(tested(changes={"quorum.expected_votes": "reload"}))
        self.assertRegex(said, "corosync.conf would lead to this: .*two partitions")
        self.assertNotIn("corosync-setup sync", said)

    def test_pacemaker_needs_a_quorum_provider(self) -> None:
        self.assertRegex(Pair({"quorum.provider": ""}).with_both({}),
                         "^(?!ok|OK).*no quorum provider, which Pacemaker needs")
        self.assertNotIn("which Pacemaker needs", Pair({}).with_both({}))

    def test_stopped_services_are_started_by_the_command(self) -> None:
        pair, down = Pair({}), {"quorumtool": (1, ""), "cfgtool": (1, ""), "exe -v": (127, "")}
        self.assertIn("running on n1, n2. Run: corosync-setup start n1 n2", pair.with_both(down))
        self.assertIn("stopped on n2. Run: corosync-setup start n2",
                      pair.report({2: pair.lines(STOPPED)}))

    def test_on_proxmox_only_the_danger_is_named(self) -> None:
        edited = tested(changes={"totem.token": "reload"})
        for keys, changed, danger in ((PAIR, edited, "n2 has not loaded totem.token"),
                                      (PAIR, {**self.THREE, **edited}, "lacks the member"),
                                      ({"quorum.expected_votes": "1"}, self.THREE, "two part")):
            with patch.object(survey.os, "listdir", lambda _: ["pve"]):
                said = Pair(keys).with_both(changed)
            self.assertIn(danger, said)
            self.assertNotRegex(said, "corosync-|Run|Restore")


class Remarks(unittest.TestCase):
    def remarks(self, pair: Pair, changed: Programs) -> str:
        report = pair.whole_report(dict.fromkeys(IDS, pair.lines(changed)))
        self.assertEqual(report["status"], "ok")
        shown = status.screen({**report, "last_incident": None, "records_read": True})
        return "\n".join(line for line in shown if line.startswith("Remark:"))

    def test_the_notes_of_the_daemon(self) -> None:
        reports = [{"kind": "note", "text": "f:3: frames are encrypted with aes256, which also"},
                   {"kind": "warning", "text": "f:9: unknown key {} quorum.two_nodes"}, 7, {}]
        self.assertRegex(self.remarks(Pair(PAIR), tested(reports=reports)),
                         r"\ARemark: +corosync -t on n1, n2: .*f:9: unknown key {} \S*nodes\Z")

    def test_many_notes_fit_the_screen(self) -> None:
        said = self.remarks(Pair(PAIR), tested(reports=[{"kind": "note", "text": f"{n}"}
                                                        for n in range(30)]))
        self.assertLess(said.count("\n"), 5)
        self.assertIn("--json lists all 30 remarks", said)

    def test_a_full_state_disk(self) -> None:
        for blocks, inodes, free_inodes, is_full in ((0, 9, 9, True), (999, 9, 0, True),
                                                     (999, 0, 0, False), (999, 9, 1, False)):
            pair = Pair(PAIR)
            pair.disk = Mock(f_bfree=blocks, f_frsize=4096, f_files=inodes, f_ffree=free_inodes)
            self.assertEqual("/var/lib/corosync is full on n1, n2" in self.remarks(pair, {}),
                             is_full)

    def test_risky_settings(self) -> None:
        for keys, expected in (({}, "^$"), ({"totem.crypto_hash": "none"}, "is unencrypted"),
                               ({"quorum.provider": "none"}, "no quorum provider")):
            self.assertRegex(self.remarks(Pair({**PAIR, **keys}), STOPPED), expected)

    def test_standby_is_named(self) -> None:
        nodes = known_nodes('id="2" name="n2" standby="true"', resources=SWITCH)
        self.assertRegex(self.remarks(Pair(PAIR), nodes), "on n2, because of standby")


class Waits(unittest.TestCase):
    def setUp(self) -> None:
        self.end = threading.Event()
        self.addCleanup(self.end.set)
        delays.output = self.said = Mock()

    def hang(self, *arguments: object, **options: object) -> Any:
        self.end.wait()
        raise socket.gaierror(socket.EAI_AGAIN, "")

    def test_an_overloaded_machine_does_not_blame_the_file(self) -> None:
        def visit(name: str, found: findings.Findings, *more: object) -> None:
            found.answers["file"] = 0, "totem {\n}\n"
            self.hang()

        options = Options(places=Places("", ""), user=None, wait=1, json=False)
        with patch.object(census.Census, "_visit", staticmethod(visit)), \
                patch.object(census.Reader, "settings", self.hang), \
                patch.object(census, "carrier"), patch.object(status, "say") as say, \
                patch.object(status, "_began", status.time.monotonic):
            self.assertEqual(status.status(options, Mock()), 3)
        self.assertRegex(say.call_args[0][0], "timeout|in time")
        self.assertNotRegex(say.call_args[0][0], BLAME)

    def test_a_silent_name_server_is_named_and_asked_once(self) -> None:
        with patch.object(probe, "LOOKUP_S", 0):
            first = probe._lookups["silent"] = probe.Lookup("silent", self.hang)
            with patch.object(probe, "MEMORY_S", float("inf")):
                self.assertEqual(probe.lookups_start(["silent"]), [first])
                self.assertEqual(probe.resolve("silent"), [])
                self.assertIn("name server", probe.unresolved("silent"))
        self.assertIn("name server does not respond", self.said.call_args[0][0])

    def test_a_silent_host_is_named_before_the_timeout(self) -> None:
        self.assertLess(max(host.OVERDUE_S, 2 * probe.LOOKUP_S), 15)
        for program in b"", bytes(1 << 20):     # The second one does not fit into the pipe.
            self.said.reset_mock()
            with patch.multiple(host, OVERDUE_S=0, PATIENCE_S=0.05, is_local=lambda name: False), \
                    patch.object(host.Host, "command_make", lambda _: ["sleep", "600"]), \
                    patch.object(host.carrier, "first_line", lambda _: program), \
                    self.assertRaisesRegex(host.TimedOut, "n1 has not answered in time"):
                host.Host("n1", None, Places("", ""), asks=False).call("look")
            self.assertIn("n1 has not answered within", self.said.call_args[0][0])

    def test_a_large_request_keeps_the_agent_alive(self) -> None:
        lines = [bytes(1 << 20) + b"\n", b"\n"]
        with patch.object(sys, "stdin", Mock(buffer=io.BytesIO(b"".join(lines)))), \
                patch("signal.alarm") as alarm:
            self.assertEqual(list(_lines(Mock(silence_s=30))), lines)
        self.assertEqual(alarm.call_args_list, [((30,),)] * 16)


unittest.main()

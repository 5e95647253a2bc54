#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Checks what corosync-setup status concludes, and fuzzes its input:  fuzz_status.py [COUNT [SEED]]

Whatever the hosts answer, there is a report, and it has no secret.  No program is started.
"""
import json
import random
import sys
from itertools import combinations
from pathlib import Path
from typing import Any
from unittest import mock

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools/setup"))
from corosync_setup import fallback, findings, settings  # noqa: E402
from corosync_setup.common.protocol import SURVEY_MARK  # noqa: E402
from corosync_setup.status import command as status, verdict  # noqa: E402

IDS = 1, 2, 3
KEYS = "quorum.provider (str) = corosync_votequorum\n"
KEYS += "totem.crypto_hash (str) = sha256\nquorum.device.model (str) = net\n" + "".join(
    f"nodelist.node.{n}.nodeid (u32) = {n}\nnodelist.node.{n}.name (str) = n{n}\n" for n in IDS)
FILE = settings.Settings(mock.Mock(call=lambda *_: KEYS), "")
PIECES = [*'[]{}",:\\-.e019 \n\r\0\udcff', "", "null", "NaN", "1e999", "9" * 5000, "[" * 5000]
Answers = dict[str, tuple[int, str]]


def remarks(**changes: str) -> str:
    return json.dumps({"starts": True, "silence_ms": 5500, "excluded_ms": 5700, "changes": changes,
                       "reports": [{"kind": "note", "text": "a note"}]})


def answers(own: int, members: tuple[int, ...] = IDS, quorate: bool = True, **link: Any) -> Answers:
    votes = (f"Node ID: {own}\nQuorate: {'Yes' if quorate else 'No'}\nExpected votes: 5\n"
             f"Total votes: {len(members) + 2}\nQuorum: 3\nMembership information\n"
             + "".join(f"  {n}  1  A,V,NMW 10.0.0.{n}\n" for n in members) + "  0  2  Qdevice\n")
    links = [{"link": 0, "enabled": True, "connected": True, "loss_permille": 0, **link}]
    texts = {"votes": votes, "file": "totem {\n}\n", "key": "SECRET", "test": remarks(),
             "fencing": json.dumps({"installed": True, "runs": True, "standby": ["2"],
                                    "nodes": ["2 n2"]}),
             "device": "State:\tConnected", "installed": "version '3.99+0.2.0'",
             "links": json.dumps({"nodes": [{"nodeid": 1, "local": own == 1, "links": links}]})}
    texts["names"], texts["recovery"] = "{}", '{"unchecked": ["a text"], "fence_ms": [0, 1]}'
    texts["asked"] = json.dumps([*texts])
    return {name: (0, text) for name, text in texts.items()}


def lines(given: Answers) -> list[str]:
    return [f"$ {SURVEY_MARK.decode()}{json.dumps([name, *given[name]])}" for name in given]


def screen(*hosts: list[str]) -> str:
    found = {number: findings.Findings() for number in IDS}
    for each, sent in zip(found.values(), hosts):
        each.file = FILE if sent else None
        for line in sent:
            each.take(line.encode(errors="surrogateescape"))
    report = verdict.Verdict(dict(zip(IDS, FILE.nodes)), found).report()
    assert "SECRET" not in json.dumps(report, allow_nan=False)
    return "\n".join(status.screen({**report, "last_incident": None, "records_read": True}))


def cases_check() -> None:
    good, alone = answers(3), answers(3, (3,), False, connected=False)
    for members, third, level, text in (
            (IDS, good, "OK", "tolerates 2 node failures"),
            (IDS, {}, "UNKNOWN", "n3 is a member, but cannot be asked"),
            (IDS, answers(2), "UNKNOWN", "leads to node 2"),
            (IDS, {"installed": good["installed"]}, "UNKNOWN", "n3 does not respond"),
            (IDS, answers(3, connected=False), "WARNING", "link 0 down (n3 -> n1)"),
            (IDS, answers(3, loss_permille=300), "WARNING", "loses 30 %"),
            (IDS, {**good, "running": (0, "0.1.0")}, "WARNING", "still runs 0.1.0"),
            (IDS, {**good, "file": (0, "totem {\nkey: SECRET2\n}")}, "WARNING", "key of n3"),
            (IDS, {**good, "test": (0, remarks(token="reload"))}, "WARNING", "loaded"),
            (IDS, {**good, "device": (0, "State:\tConnect failed")}, "WARNING", "disconnected"),
            (IDS, {**good, "fencing": (0, '{"installed": true}')}, "WARNING", "stopped on n3"),
            (IDS, {**good, "fencing": (0, '{"runs": true, "in_maintenance": true}')}, "WARNING",
             "in maintenance"),
            (IDS, {**good, "switch": (0, "")}, "WARNING", "A switch is not finished"),
            ((1, 2), answers(3, (3,), False), "WARNING", "n3 is in a separate partition"),
            ((1, 2), {**alone, "key": (0, "SECRET3")}, "WARNING", "it has another secret key"),
            ((1, 2), {**alone, "installed": (0, "3.1.7")}, "WARNING", "it runs corosync 3.1.7"),
            ((1, 2), {}, "WARNING", "n3 is not a member"),
            ((1, 2), answers(3, (3,)), "CRITICAL", "a second partition has quorum")):
        shown = screen(*map(lines, (answers(1, members), answers(2, members), third)))
        assert shown.startswith(level) and text in shown, (text, shown)
    assert screen(*[lines({"file": good["file"]})] * 3).startswith("UNKNOWN")


def failures_check(rng: random.Random) -> None:
    """Compares the number of failures with a trial of all sets of survivors."""
    members = [findings.Member(rng.randrange(4), rng.random() < 0.6, "") for _ in range(5)]
    device = rng.randrange(5)

    def votes(rest: Any) -> int:
        return int(sum(m.votes for m in rest) + device * any(m.has_device_vote for m in rest))

    needed = rng.randint(0, votes(members))
    least = next(n for n in range(1, 6) if min(map(votes, combinations(members, n))) >= needed)
    view = findings.View(True, votes(members), None, needed, dict(enumerate(members, 1)))
    assert fallback.failures_borne(view) == 5 - least, view


def damaged(rng: random.Random, text: str) -> str:
    while rng.random() < 0.3:
        at = rng.randrange(len(text) + 1)
        text = text[:at] + rng.choice(PIECES) + text[at + rng.choice([0, 1, 4, len(text)]):]
    return text


def main(count: int = 300, seed: int = 1) -> None:
    cases_check()
    rng = random.Random(seed)
    witness = {"witness": (0, "".join(f"runtime.votequorum.witness.{key} (str) = {value}\n" for
                                      key, value in (("state", "ok"), ("heirs", "1 2"),
                                                     ("able", "1"), ("protects", "0"))))}
    for _ in range(count):
        failures_check(rng)
        screen(*([damaged(rng, line) for line in lines({
            name: (int(rng.random() < 0.1), damaged(rng, text))
            for name, (_, text) in {**answers(own), **witness}.items()})] for own in IDS))
    print(f"{count} executions")


main(*map(int, sys.argv[1:]))

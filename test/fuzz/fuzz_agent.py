#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Fuzzes the lines between corosync-setup and its agent:  fuzz_agent.py [COUNT [SEED]]

Each execution gives one line to the agent and one to the command.  The agent answers a line or
skips it.  The command gets the facts of the host, or has a message for the administrator.  No
program is started, and the only request does nothing.
"""
import json
import random
import sys
from pathlib import Path
from typing import Any
from unittest import mock

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools/setup"))
from corosync_setup import Failure, Places, host  # noqa: E402
from corosync_setup.agent.server import reply_make  # noqa: E402
from corosync_setup.common.protocol import MARK  # noqa: E402

FACTS = {"hostname": "one", "ssh_address": None, "text": "f\udcfcnf\n", "text_before": None,
         "mode": 0o644, "active": True, "enabled": False}
VALUES = [None, True, 1, 2, 1.5, "", "echo", "abc", [], [1], [1, 2, 3], {}, dict.fromkeys("abc")]
PIECES = [*(bytes([byte]) for byte in b'[]{}",:\\-.e1 \r\0\xff'), b"", b"NaN", MARK]
HUGE = [b"[" * 5000, b"1" * 5000]


class Fed(host.Host):
    """Its agent has sent the line, and then a good answer."""

    process = mock.Mock()

    def __init__(self, line: bytes) -> None:
        self.number = 1
        good = MARK + json.dumps([1, None, FACTS]).encode()
        self.received = bytearray(line + b"\n" + good + b"\n")
        super().__init__("one", None, Places("", ""))
        self.begin()

    def start(self) -> None:
        pass

    def send(self, request: str, *arguments: object) -> None:
        pass


def line_make(rng: random.Random, message: list[Any], damages: int) -> bytes:
    changes = rng.randint(0, damages)
    for _ in range(changes):
        message[rng.randrange(3)] = rng.choice(VALUES)
    line = json.dumps(rng.choice(VALUES) if changes == 3 else message).encode()
    for _ in range(damages - changes):
        at = rng.randrange(len(line) + 1)
        piece = rng.choice(HUGE if rng.random() < 0.01 else PIECES)
        line = line[:at] + piece + line[at + rng.choice([0, 1, 2, len(line)]):]
    return line


def request_check(line: bytes, intact: bool) -> None:
    reply = reply_make({"echo": lambda word: word}, line)
    assert not intact or reply == MARK + b'[1, null, "abc"]\n'
    if reply:
        assert reply.startswith(MARK) and reply.index(b"\n") == len(reply) - 1
        _, error, result = json.loads(reply[len(MARK):])
        assert error is None or (isinstance(error, str) and result is None)


def answer_check(line: bytes, intact: bool) -> None:
    try:
        fed = Fed(b"Welcome\n$ " + MARK + line)
    except Failure as error:
        assert not intact and str(error).startswith("one")
        return
    assert not intact or all(getattr(fed, key) == value for key, value in FACTS.items())


def main(count: int = 10000, seed: int = 1) -> None:
    rng = random.Random(seed)
    for _ in range(count):
        damages = rng.randrange(4)
        for check, message in ((answer_check, [1, None, FACTS]),
                               (request_check, [1, "echo", ["abc"]])):
            line = line_make(rng, list(message), damages)
            try:
                check(line, damages == 0)
            except Exception:
                print(f"FAIL: with the line {line!r}")
                raise
    print(f"{count} executions")


with mock.patch.object(host, "is_local", lambda name: False):
    main(*map(int, sys.argv[1:]))

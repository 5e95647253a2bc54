#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Three machines become a cluster in 15 s of virtual time.  Run it in the build tree.

The daemons take the 10 s that `vc --times` allows them, and each request takes 50 ms.
"""
import json
import os
import sys
import unittest
from pathlib import Path
from time import sleep as real_sleep
from unittest.mock import patch

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Places  # noqa: E402
from corosync_setup.agent.core import Agent  # noqa: E402
from corosync_setup.commands import members as commands  # noqa: E402
from corosync_setup.run import Run  # noqa: E402

PLACES = Places(os.getcwd(), "/nonexistent")
now = 0.0


def sleep(seconds):
    global now
    now += seconds


def addresses_of(own):
    """The real daemon finds none of these addresses on this machine."""
    ends = {number: {"address": f"192.0.2.{number}", "port": 5405} for number in (1, 2, 3)}
    paths = [{"nodeid": number, "from": ends[own], "to": ends[number]}
             for number in ends if number != own]
    return {"nodeid": own, "links": [{"link": 0, "local": [ends[own]], "paths": paths}]}


class Machine:
    text = text_before = None
    mode, active, enabled = 0o644, True, False
    quorate_at = float("inf")

    def __init__(self, name, *how):
        self.name = name

    def begin(self, greeting):
        pass

    def send(self, request, *arguments):
        self.answer_at = now + 0.05
        self.result = None
        if request == "parse":
            # The wait for a real process must not move the virtual clock.
            with patch("time.sleep", real_sleep):
                said, _, keys = Agent(PLACES, []).parse(*arguments).partition("\n")
            addresses = {"start": addresses_of(int(self.name[1])), "reload": None}
            self.result = json.dumps({**json.loads(said), "addresses": addresses}) + "\n" + keys
        elif request in ("resolve", "is_own"):
            self.result = arguments
        elif request == "past_set_aside":
            self.result = []
        elif request == "exchange":
            self.result = arguments[1]
        elif request == "status":
            self.result = [1, 2, 3], now >= self.quorate_at
        elif (request, *arguments) == ("service", "start"):
            self.quorate_at = now + 10

    def answer(self, overhear=len):
        for name in "votes", "links", "test", "loaded", "fencing":
            overhear(b'corosync-setup survey ["%s", 0, ""]' % name.encode())
        sleep(max(0, self.answer_at - now))
        return self.result

    def call(self, *words):
        self.send(*words)
        return self.answer()


class Times(unittest.TestCase):
    @patch("time.sleep", sleep)
    @patch("time.monotonic", lambda: now)
    @patch.object(commands.Options, "host_class", Machine)
    def test_init(self):
        hosts = [(f"n{i}", [f"192.0.2.{i}"]) for i in (1, 2, 3)]    # Nothing is sent to them.
        commands.init(commands.Options(places=PLACES, hosts=hosts, links=[], name="shop", user=None,
                                       two_node=False), Run(False))
        print(f"The command took {now:.2f} s.")
        self.assertTrue(10 <= now <= 15)


unittest.main()

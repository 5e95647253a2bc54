#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The port probes of corosync-setup pass where the traffic of daemons passes.

Two hosts are two addresses in a network namespace that the test makes.
"""
import itertools
import os
import socket
import subprocess
import sys
import unittest
from contextlib import ExitStack
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup.agent.probes import Probes  # noqa: E402

UNSHARE = ["unshare", "--map-root-user", "--net"]
ENDS = {"ip": [("127.0.0.1", 5406), ("127.0.0.2", 5407)],
        "ip6": [("fd00::1", 5406), ("fd00::2", 5406)]}
# The set stands for connection tracking, which the two hosts would share.
TABLE = """flush ruleset; table IP t {
    set sent { typeof IP saddr . udp sport . udp dport; flags dynamic; }
    chain o { type filter hook output priority 0; add @sent { IP saddr . udp sport . udp dport }; }
    chain i { type filter hook input priority 0; RULES; }
}"""
REPLIES = "IP daddr . udp dport . udp sport @sent accept"


def lost(family: str, rules: str, daemons: tuple[bool, ...], rounds: int) -> set[int]:
    """Returns the hosts that have not heard the other one."""
    ends, hosts, waiting = ENDS[family], [Probes(), Probes()], {0, 1}
    table = TABLE.replace("RULES", rules).replace("IP", family).replace("SECOND", ends[1][0])
    subprocess.run(["nft", table], check=True)
    with ExitStack() as stack:
        def bound(end: tuple[str, int]) -> socket.socket:
            sock = socket.socket(socket.AF_INET6 if family == "ip6" else socket.AF_INET,
                                 socket.SOCK_DGRAM)
            stack.enter_context(sock).bind(end)
            return sock

        for i, host in enumerate(hosts):
            stack.callback(host.close)
            if daemons[i]:
                bound(ends[i])
            host.listen(*ends[i], [ends[1 - i][0]], daemons[i])
            traffic = bound((ends[1 - i][0], 0))
            for _ in range(1000):
                traffic.sendto(b"other traffic", ends[i])
        for host, end, other, i in zip(hosts, ends, ends[::-1], (1, 0)):
            host.exchange([(end[0], *other, f"to {i}")], [])
        for _, i in itertools.product(range(rounds), (0, 1)):
            sends = [(ends[i][0], *ends[1 - i], f"to {1 - i}")] * (1 - i in waiting)
            if hosts[i].exchange(sends, [f"to {i}"] * (i in waiting)):
                waiting.remove(i)
    return waiting


class Paths(unittest.TestCase):
    def check(self, rules: str, rounds: int, expected: set[int]) -> None:
        for family, daemons in itertools.product(ENDS, itertools.product((False, True), repeat=2)):
            with self.subTest(family=family, daemons=daemons):
                self.assertEqual(lost(family, rules, daemons, rounds), expected)

    def test_busy_ports_lose_no_probe(self) -> None:
        self.check("accept", 1, set())

    def test_only_the_source_ports_of_daemons(self) -> None:
        self.check("udp sport != 5406-5407 drop", 2, set())

    def test_only_replies(self) -> None:
        self.check(f"{REPLIES}; drop", 2, set())

    def test_only_replies_on_one_host(self) -> None:
        self.check(f"{REPLIES}; IP daddr SECOND drop", 2, set())

    def test_closed_direction(self) -> None:
        self.check("IP daddr SECOND drop", 2, {1})


if "PROBE_TEST_INSIDE" not in os.environ:
    if subprocess.run([*UNSHARE, "nft", "list", "ruleset"]).returncode != 0:
        print("1..0 # SKIP needs nft and a network namespace")
        sys.exit(77)
    os.execvp("unshare", [*UNSHARE, "env", "PROBE_TEST_INSIDE=1", sys.executable, *sys.argv])
for line in "link set lo up", *(f"address add {end[0]} dev lo nodad" for end in ENDS["ip6"]):
    subprocess.run(["ip", *line.split()], check=True)
unittest.main()

#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Which CIB a new host may bring, and how lost Pacemakers, programs and host keys are found."""
import sys
import unittest
from pathlib import Path
from unittest.mock import Mock, patch

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Failure, Places, host, reach  # noqa: E402
from corosync_setup.agent.server import reply_make  # noqa: E402
from corosync_setup.common.cib import Cib  # noqa: E402
from corosync_setup.common.programs import must  # noqa: E402
from corosync_setup.options import Options  # noqa: E402
from corosync_setup.past import harm  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.services import pacemaker  # noqa: E402
from corosync_setup.settings import Node  # noqa: E402


def cib(epoch, nodes, resources=("ip", "switch"), cluster="shop", admin_epoch=0):
    return Cib([admin_epoch, epoch], cluster, {n: f"n{n}" for n in nodes}, [*resources])


OURS = cib(20, "123")
# The CIB of the new host n4, that of the cluster, that of another new host, and the harm.
CASES = {
    "own and older": (cib(10, "1239"), OURS, None, None),
    "own and newer, with the same nodes": (cib(30, "123"), OURS, None, None),
    "changed after its removal": (cib(30, "1234"), OURS, None, "would replace"),
    "prepared and never used": (cib(1, ""), OURS, None, None),
    "prepared for all new hosts": (cib(1, ""), None, cib(1, ""), None),
    "empty and older": (cib(5, "4", ()), OURS, None, None),
    "empty and as old": (cib(20, "4", ()), OURS, None, "could replace"),
    "empty with an admin_epoch": (cib(5, "4", (), admin_epoch=1), OURS, None, "could replace"),
    "empty beside an empty one": (cib(9, "9", ()), cib(5, "123", ()), None, None),
    "empty beside a new host's": (cib(9, "4", ()), None, cib(5, "1"), "could replace"),
    "older with other resources": (cib(5, "4", ["web"]), OURS, None, "could replace"),
    "of a twin with the same names": (cib(5, "12", cluster="test"), OURS, None, "could replace"),
    "of another cluster": (cib(5, "489"), OURS, None, "would fence n8, n9"),
    "of two that left together": (cib(5, "349"), None, cib(5, "349"), "would fence n9"),
    "of the same machines": (cib(6, "1234"), None, cib(5, "1234"), None),
}


class Past(unittest.TestCase):
    def test_cibs(self):
        for name, (new, ours, rival, words) in CASES.items():
            with self.subTest(name):
                said = harm(new, {"n1", "n2", "n3", "n4"}, ours, rival)
                self.assertIn(words, said) if words else self.assertIsNone(said)

    def test_no_wait_for_a_pacemaker_that_has_ended(self):
        answers = {"pacemaker_sbd_failure": None}
        dead = Mock(**{"answer.return_value": "failed", "call.side_effect": answers.get})
        dead.name = "n1"
        with patch.object(pacemaker, "PATIENCE_S", 0), self.assertRaisesRegex(Failure, "exited on"):
            pacemaker.settle(Run(False), [dead])

    def test_a_missing_program_is_named(self):
        reply = reply_make({"run": must}, b'[1, "run", ["crm_absent"]]')
        self.assertIn(b"The program crm_absent is missing. Install it.", reply)

    @patch.object(host, "is_local", lambda name: True)
    @patch.object(host.Host, "command_make", lambda self: ["python_absent"])
    def test_a_missing_program_of_the_login_is_named(self):
        with self.assertRaisesRegex(Failure, "python_absent: not found. Install that program."):
            host.Host("n1", None, Places("", "")).begin()

    @patch.object(host, "is_local", lambda name: False)
    @patch.object(host.Host, "start", Mock())
    @patch.object(host.Host, "call", Mock())
    @patch("os.path.exists", "/etc/pve/nodes/pve1/ssh_known_hosts".__eq__)
    def test_proxmox_has_the_host_key_under_the_name(self):
        options = Options(places=Places("", ""), user=None)
        node = Node.make("pve1", 1, {0: "192.0.2.1"})   # Nothing is sent there.
        reached = reach._attempt(options, node, "192.0.2.1", False)
        self.assertIn("HostKeyAlias=pve1", reached.ssh)


unittest.main()

#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""How corosync-setup copies uidgid.d.  Run it in the build tree."""
import io
import json
import os
import sys
import tempfile
import unittest
from contextlib import redirect_stdout
from pathlib import Path
from typing import Any
from unittest.mock import patch

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Places, uidgid  # noqa: E402
from corosync_setup.agent import uidgid as agent_uidgid  # noqa: E402
from corosync_setup.agent.core import Agent  # noqa: E402
from corosync_setup.run import Run  # noqa: E402


class Machine:
    def __init__(self, users: dict[str, str]) -> None:
        self.name, self.home = "host", tempfile.TemporaryDirectory()
        unittest.addModuleCleanup(self.home.cleanup)
        self.requests = agent_uidgid.requests(Agent(Places(os.getcwd(), self.home.name), []))
        self.directory = Path(self.home.name, "uidgid.d")
        for name, user in users.items():
            self.directory.mkdir(exist_ok=True)
            (self.directory / name).write_text(f"uidgid {{\n\tuid: {user}\n}}\n")

    def call(self, request: str, *arguments: object) -> Any:
        return self.requests[request](*json.loads(json.dumps(arguments)))

    def users(self) -> dict[str, str]:
        return {path.name: path.read_text().split()[3] for path in self.directory.glob("*")}


def copy(run: Run, source: Any, target: Any) -> str:
    with redirect_stdout(io.StringIO()) as output:
        uidgid.copy(run, source, [source, target])
    return output.getvalue()


class Copy(unittest.TestCase):
    def test_dry_run_copy_and_rollback(self) -> None:
        for offered, own, added, said in (
                ({}, {"a": "1"}, {}, "^$"), ({"a": "1", ".b": "2"}, {"a": "1"}, {}, "^$"),
                ({"a": "root"}, {}, {"a": "root"}, "add files"),
                ({"a": "1", "b": "2"}, {"a": "3", "c": "4"}, {"b": "2"}, "keeps its own"),
                ({"a": "no-such", "b": "2"}, {}, {"b": "2"}, "has no user 'no-such'")):
            with self.subTest(offered=offered, own=own), patch("signal.signal"):
                source, target, run = Machine(offered), Machine(own), Run(False)
                self.assertRegex(copy(Run(True), source, target), said)
                self.assertEqual(target.users(), own)
                self.assertRegex(copy(run, source, target), said)
                self.assertEqual(target.users(), {**own, **added})
                run.take_back()
                self.assertEqual((source.users(), target.users()), (offered, own))

    def test_dangling_link_of_the_target_stays(self) -> None:
        target = Machine({"b": "2"})
        (target.directory / "a").symlink_to("absent")
        self.assertIn("keeps its own", copy(Run(False), Machine({"a": "1"}), target))
        self.assertEqual(sorted(os.listdir(target.directory)), ["a", "b"])


unittest.main()

#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The packages of corosync-setup keep their layers, are installed, and travel to the hosts."""
import ast
import importlib.util
import json
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
TOP = Path(__file__).resolve().parents[4]
PACKAGE = TOP / "tools/setup/corosync_setup"
sys.path.insert(0, str(PACKAGE.parent))
from corosync_setup import Places, carrier  # noqa: E402
from corosync_setup.common.protocol import MARK  # noqa: E402

ROOT_NAMES = {"Failure", "Places"}


def imported(path):
    """Returns the packages and top-level modules that a file imports, also inside functions."""
    package, names = ".".join(path.relative_to(PACKAGE.parent).parts[:-1]), []
    for node in ast.walk(ast.parse(path.read_text())):
        if isinstance(node, ast.Import):
            names += [each.name for each in node.names]
        elif isinstance(node, ast.ImportFrom):
            base = importlib.util.resolve_name("." * node.level + (node.module or ""), package)
            names += [f"{base}.{each.name}" for each in node.names]
    return {name.split(".")[1] for name in names if name.startswith("corosync_setup.")} - ROOT_NAMES


def imported_by(package):
    return {name for path in (PACKAGE / package).rglob("*.py") for name in imported(path)}


class Layout(unittest.TestCase):
    def test_the_agent_imports_nothing_of_the_command(self):
        self.assertEqual(imported_by("agent"), {"agent", "common"})
        self.assertEqual(imported_by("common"), {"common"})

    def test_the_command_reaches_the_agent_by_requests(self):
        """main starts the agent, and status lets the local daemon parse the files of all nodes."""
        users = {str(path.relative_to(PACKAGE)) for path in PACKAGE.rglob("*.py")
                 if path.parent.name != "agent" and "agent" in imported(path)}
        self.assertEqual(users, {"main.py", "status/census.py"})

    def test_each_module_is_installed_into_its_package(self):
        makefile = (TOP / "tools/setup/local.mk").read_text().replace("\\\n", "")
        listed = [(name, TOP / file) for name, files in
                  re.findall(r"^dist_setup(\w+)_DATA \+?=(.*)", makefile, re.M)
                  for file in files.split()]
        self.assertCountEqual(listed, [("modules" if path.parent == PACKAGE else path.parent.name,
                                        path) for path in PACKAGE.rglob("*.py")])

    def agent_check(self, first_line):
        """An unknown request makes the agent import all its modules."""
        done = subprocess.run([sys.executable, *carrier.AGENT[1:]], capture_output=True, timeout=60,
                              input=first_line + b'[1, "unknown", []]\n')
        self.assertEqual(done.stderr, b"")
        self.assertIn("does not know the request", json.loads(done.stdout.removeprefix(MARK))[1])

    def test_the_agent_needs_no_installation(self):
        self.agent_check(carrier.first_line(Places("", "")))

    def test_the_single_file_sends_the_agent_too(self):
        script = ("import sys; sys.path.insert(0, sys.argv[1]); "
                  "from corosync_setup import Places, carrier; "
                  "sys.stdout.buffer.write(carrier.first_line(Places('', '')))")
        with tempfile.NamedTemporaryFile(buffering=0) as file:
            file.write(carrier.program("1"))
            self.agent_check(subprocess.check_output([sys.executable, "-IBc", script, file.name]))


unittest.main()

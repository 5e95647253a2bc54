#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The checks of corosync-setup agree with the manual page, the options and the completion."""
import io
import re
import subprocess
import sys
import unittest
from contextlib import redirect_stderr, redirect_stdout
from pathlib import Path

sys.dont_write_bytecode = True
TOP = Path(__file__).resolve().parents[4]
sys.path.insert(0, str(TOP / "tools/setup"))
from corosync_setup import Failure, main  # noqa: E402
from corosync_setup.common.checks import ALL, Check  # noqa: E402
from corosync_setup.options import Options  # noqa: E402

OVERRIDABLE = [check for check in Check if check.is_overridable]
SOURCES = {path: path.read_text() for path in TOP.glob("tools/setup/corosync_setup/**/*.py")}
PARSER = main.parser_make("")


def parse(*words):
    return PARSER.parse_args(words, Options())


class Checks(unittest.TestCase):
    def test_the_manual_has_the_same_list(self):
        page = (TOP / "man/corosync-setup-checks.7").read_text().replace("\\-", "-")
        rows = re.findall(r"^\.TP\n\\fB(\S+)\\fR \((final; )?(.*)\)\n(.*)$", page, re.M)
        self.assertCountEqual(rows, [
            (str(check), "" if check.is_overridable else "final; ",
             "all" if check.commands == ALL else ", ".join(sorted(check.commands)), check.refuses)
            for check in Check])

    def test_each_command_has_a_page(self):
        installed = (TOP / "man/setup.mk").read_text().split()
        for command in ALL | {"status"}:
            path = f"man/corosync-setup-{command}.8"
            self.assertIn(path, installed)
            self.assertTrue((TOP / path).exists(), path)

    def test_the_code_makes_each_check(self):
        used = {name for text in SOURCES.values() for name in re.findall(r"\bCheck\.(\w+)", text)}
        self.assertEqual(used, {check.name for check in Check})

    def test_no_refusal_asks_for_force_alone(self):
        self.assertEqual({path.name for path in SOURCES if re.search(r"\.force\b", SOURCES[path])},
                         {"options.py", "plan.py"})

    def test_the_options_override_what_they_name(self):
        for words, accepted in (([], []), (["--force"], OVERRIDABLE),
                                (["--accept", "paths", "--accept=quorum"],
                                 [Check.QUORUM, Check.PATHS])):
            self.assertCountEqual(filter(parse("restart", *words).accepts, Check), accepted)

    def test_an_accepted_failure_is_a_warning(self):
        options = parse("key", "--accept", "paths")
        with redirect_stdout(io.StringIO()) as said, options.checking(Check.PATHS):
            raise Failure("Why.")
        self.assertEqual(said.getvalue(), "Warning: Why.\n")
        with self.assertRaisesRegex(Failure, "--accept host-names or --force"), \
                options.checking(Check.HOST_NAMES):
            raise Failure("Why.")

    def test_other_names_are_usage_errors(self):
        for name in "", "QUORUM", "unknown", str(Check.LAST_NODE):
            with redirect_stderr(io.StringIO()) as said, self.assertRaises(SystemExit) as end:
                parse("key", "--accept", name)
            self.assertEqual(end.exception.code, 2)
            self.assertCountEqual(said.getvalue().partition("are: ")[2].strip().split(", "),
                                  map(str, OVERRIDABLE))

    def test_bash_completes_the_names_of_a_command(self):
        script = """. "$1"; help=$2 expected=$3; COMP_WORDS=(corosync-setup $3 --accept '')
            corosync-setup() { [ "$*" = "$expected --help" ] && echo "$help"; }
            COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _corosync_setup; echo "${COMPREPLY[@]}" """
        for command in sorted(ALL):
            words = [command, "add"] if command in ("link", "device") else [command]
            with redirect_stdout(io.StringIO()) as shown, self.assertRaises(SystemExit):
                parse(*words, "--help")
            names = subprocess.check_output(
                ["bash", "-c", script, "bash", TOP / "tools/setup/completion/corosync-setup",
                 shown.getvalue(), " ".join(words)], text=True).split()
            self.assertEqual(names, [str(each) for each in OVERRIDABLE if command in each.commands])


unittest.main()

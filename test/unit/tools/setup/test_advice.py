#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The advice of corosync-setup names its own commands, because only these run the checks."""
import ast
import re
import sys
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
PACKAGE = Path(__file__).resolve().parents[4] / "tools/setup/corosync_setup"
sys.path.insert(0, str(PACKAGE.parent))
from corosync_setup.common.checks import ALL, Check  # noqa: E402

# These calls make a text that names a step or an option, or a command that the tool runs itself.
NO_ADVICE = re.compile(r"\b(step|do|add|add_argument|_with_units|compile)$")
BARE = re.compile(r"cfgtool +-R|systemctl( +--\S+)* +([a-z-]*restart|reload|start|enable --now)\b"
                  r"|(^|[.:] )(Restart|Reload) |\b(and|or|then|[Ff]irst) (restart|reload)\b"
                  r"|\b(restart|reload) [^.]*helps")
EXCEPTIONS = {
    "Restart it.": "It is a program of the user.",
    "Restart your own programs": "They are programs of the user.",
    "restart one node after the other first": "Before a switch, the nodes lack this package.",
    "systemctl start corosync-qnetd": "The tool runs this line on the host of the device.",
}


def text_of(node):
    """Joins the parts of a text.  A call of line() becomes its command, and other code {}."""
    if isinstance(node, ast.Constant) and isinstance(node.value, str):
        return node.value
    if isinstance(node, ast.JoinedStr):
        return "".join(map(text_of, node.values))
    if isinstance(node, ast.FormattedValue):
        return text_of(node.value)
    if isinstance(node, ast.BinOp) and isinstance(node.op, ast.Add):
        return text_of(node.left) + text_of(node.right)
    if isinstance(node, ast.Call) and re.search(r"\bline$", ast.unparse(node.func)):
        return " ".join(["corosync-setup", *map(text_of, node.args)])
    return "{}"


def texts(node):
    is_docstring = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
    if is_docstring or isinstance(node, ast.Call) and NO_ADVICE.search(ast.unparse(node.func)):
        return
    if " " in (text := text_of(node)):
        yield text
    for child in ast.iter_child_nodes(node):
        yield from texts(child)


TEXTS = {(path.name, text) for path in PACKAGE.rglob("*.py")
         for text in texts(ast.parse(path.read_text()))}


class Texts(unittest.TestCase):
    def test_the_search_finds_bare_commands(self):
        for source in ('say(f"Run on {a}: corosync-cfgtool -R")', 'x = "Edit it, and reload."',
                       'x = "Run there: systemctl " + "restart corosync"', 'f("Restart the node.")',
                       'f(f"{a}: systemctl enable --now pacemaker")'):
            self.assertTrue(any(map(BARE.search, texts(ast.parse(source)))), source)

    def test_no_text_advises_a_bare_reload_or_start(self):
        bare = [(name, text) for name, text in sorted(TEXTS) if BARE.search(text)]
        self.assertEqual([each for each in bare if not any(map(each[1].count, EXCEPTIONS))], [])

    def test_each_exception_is_needed(self):
        for words in EXCEPTIONS:
            self.assertTrue(any(words in text for _, text in TEXTS), words)

    def test_no_text_builds_the_name_of_a_tool(self):
        """The search could not see which tool that is."""
        self.assertEqual([each for each in TEXTS if "corosync-{}" in each[1]], [])

    def test_force_is_only_offered_after_the_narrow_override(self):
        self.assertEqual({name for name, text in TEXTS if re.search(r"--force\b(?!-)", text)},
                         {"checks.py"})

    def test_the_advised_commands_and_checks_exist(self):
        overridable = {str(check): check.commands for check in Check if check.is_overridable}
        advised = [found for _, text in TEXTS for found in re.findall(
            r"(?:^|['/]|: |&& )corosync-setup ([a-z]+)([^'&]*)", text)]
        self.assertGreater(len(advised), 50)
        no_commands = {"cannot", "does", "begins", "delay", "answer", "finding"}
        for command, rest in advised:
            self.assertIn(command, {*ALL, "status", *no_commands})
            for name in re.findall(r"--accept ([a-z-]+)", rest):
                self.assertIn(command, overridable[name])


unittest.main()

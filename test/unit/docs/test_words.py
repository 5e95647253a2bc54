#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Messages, guides and manual pages use the terms of docs/concepts.md, and no retired words.

A message is a string literal of the product with more than one word, so the names of options, keys
and metrics are not checked.  Neither are comments, docstrings and the pages for developers.
"""
import ast
import re
import unittest
from collections.abc import Callable, Iterator
from pathlib import Path

TOP = Path(__file__).resolve().parents[3]

# Each pattern has the term that replaces it.
RETIRED = {
    r"tolerated silence|may be silent for": "failure timeout",
    r"long silence|(with|during|without) patience": "extended timeout",
    r"(is|was|are|were|fell|been) silent|silent (node|member)s?": "unresponsive",
    r"(holds?|held|holding) up the ring|sick (node|member)s?|(is|was) sick": "degraded",
    r"loses most packets|lossy (node|member)s?": "packet loss",
    r"too far away": "high latency",
    r"condemn(s|ed)?|(was|were) given up": "excluded",
    r"stay(s|ed)? (outside|out of the (cluster|ring))": "quarantined, or cannot join",
    r"go(es)? on|went on": "continues, or stays quorate",
    r"passes them on|(is|are|been) bridged": "relay",
    r"last words": "crash notification",
    r"in clear": "unencrypted",
    r"(was|were) ended|ended (by signal|without notice)": "exited, or was killed",
    r"(stopped|stops|shut down) in order": "stopped cleanly",
    r"bears? (\d+|no|one)": "tolerates",
    r"(earlier|previous|last|next) li(fe|ves)": "earlier run",
    r"(is|are|was|were|been|be|not|last|still) heard|(not|cannot) hear": "received from",
    r"mend(s|ed)?": "repair",
    r"(stay|stays|stayed|are|were|remain) apart": "in separate partitions",
    r"(an|no|the|its) heirs?": "the last members that claimed the witness",
    r"deaf|mute": "cannot receive, cannot send",
    r"this corosync": "the cluster executive",
}
PATTERNS = {re.compile(rf"(?<![\w-])({words})(?![\w-])", re.I): term
            for words, term in RETIRED.items()}

# Flight records store these words as values or as names of events, so they cannot change.
OLD_TEXTS = {
    "exec/log/record_sites.c": "held up the ring",
    "tools/fplay/explain/read.c": "held up the ring",
    "exec/engines/votequorum/votequorum_witness.c": "no heir",
    "tools/fplay/explain/witness.c": "no heir",
    "docs/diagnosis.md": "condemned",
}

Texts = Iterator[tuple[int, str]]
C_TOKEN = re.compile(r"""/\*.*?\*/|//[^\n]*|'(?:\\.|[^'\\\n])'|static_assert\(.*?\);"""
                     r"""|((?:"(?:\\.|[^"\\\n])*"(?:\s|\\\n|PRI\w+)*)+|`[^`]*`)""", re.S)


def c_texts(source: str) -> Texts:
    """Joins adjacent literals.  JavaScript is similar enough."""
    for token in C_TOKEN.finditer(source):
        if token[1]:
            text = re.sub(r'"(\s|\\\n|PRI\w+)*"|\\[nt]', lambda part: " " * (part[0][0] != '"'),
                          token[1])
            yield source.count("\n", 0, token.start()) + 1, text


def python_texts(source: str) -> Texts:
    nodes = [*ast.walk(ast.parse(source))]
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    for node in nodes:
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            if node not in docstrings:
                yield node.lineno, node.value


def page_texts(source: str) -> Texts:
    """Yields paragraphs without the targets of their links, so a phrase may span two lines."""
    for paragraph in re.finditer(r"(?:[^\n]+\n?)+", source):
        yield (source.count("\n", 0, paragraph.start()) + 1,
               re.sub(r"\]\([^)]*\)|[][*]|\\f[BIRP]", "", paragraph[0]))


READERS: dict[Callable[[str], Texts], tuple[str, ...]] = {
    c_texts: ("exec/**/*.[ch]", "lib/**/*.[ch]", "tools/**/*.[ch]", "tools/**/*.js"),
    python_texts: ("tools/**/*.py", "python/corosync/*.py"),
    page_texts: ("README.md", "docs/*.md", "man/*.[0-9]", "conf/monitoring/*.rules.yml",
                 "conf/monitoring/*.json"),
}


def findings(texts: Texts) -> Iterator[tuple[int, str, str]]:
    """Yields the line on which a text begins, its retired words, and the term to use."""
    for line, text in texts:
        words = text.split()
        for pattern, term in PATTERNS.items() if len(words) > 1 else ():
            for found in pattern.finditer(" ".join(words)):
                yield line, found[0], term


class Words(unittest.TestCase):
    def test_the_product_has_no_retired_words(self) -> None:
        found = []
        for read, globs in READERS.items():
            for glob in globs:
                paths = sorted(TOP.glob(glob))
                self.assertTrue(paths, glob)
                for path in paths:
                    name = str(path.relative_to(TOP))
                    found += [f"{name}:{line}: '{words}'; write: {term}" for line, words, term
                              in findings(read(path.read_text(encoding="utf-8")))
                              if words != OLD_TEXTS.get(name)]
        self.assertFalse(bool(found), "\n" + "\n".join(found))

    def test_only_messages_are_read(self) -> None:
        for read, source in (
                (c_texts, '/* "in clear" */ f(\'"\', "mute");\ng("%" PRIu32 " in "\n"clear\\n");'),
                (python_texts, '"""It goes on."""  # in clear\nsay(f"{x} in " "clear")'),
                (page_texts, "\nIt is sent [in\nclear](#last-words).")):
            self.assertEqual([*findings(read(source))], [(2, "in clear", "unencrypted")])


if __name__ == "__main__":
    unittest.main()

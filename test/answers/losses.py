# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""usage: losses.py GUIDE THEIRS OURS

Finds in two records of ask.py what works with the distribution and fails or is missing with us.
Each such loss needs a row among the differences of the guide that names it and says what to do.
A row names functions, errors and keys in backquotes.  A key may be a pattern of the shell.
"""
from __future__ import annotations

import re
import sys
from collections import Counter
from fnmatch import fnmatchcase

from compare import differences, record_read


def is_loss(field: str, their: str, our: str) -> bool:
    if field == "result":
        return their == "success" or our == "crash"
    if field == "status":
        return their == "0"
    if field == "order":
        return bool(Counter(their.split()) - Counter(our.split()))
    return our == "missing"


def terms(what: str, field: str, our: str) -> tuple[str, ...]:
    """Returns what a row must name.  Words without backquotes are a part of its text."""
    if what.startswith("key "):
        return (f"`{what.split()[1]}`",)
    if what == "supervisor":
        return "`sam_register()`", f"status {our}"
    if what.endswith(" callback"):
        node = re.search(r"node(\d+)$", field)
        return f"`{what.split()[0]}_dispatch()`", f"node {node[1]}" if node else "no callback"
    keys = re.findall(r'^cmap_[^"]*"([^"]*)"', what)
    errors = [f"CS_ERR_{our}"] if field == "result" and our.isupper() else []
    return tuple(f"`{term}`" for term in [what.partition("(")[0] + "()", *keys, *errors])


def rows_read(path: str) -> list[str]:
    """Returns the rows of the differences whose fourth cell says what to do."""
    with open(path) as file:
        return re.findall(r"(?m)^(?:\|[^|\n]+){3}\| \w[^|\n]*\|$", file.read())


def row_has(row: str, term: str) -> bool:
    return term in row or any(fnmatchcase(term, quoted) for quoted in re.findall("`[^`]+`", row))


def main() -> bool:
    rows = rows_read(sys.argv[1])
    losses = {}
    for question, their, our in differences(*map(record_read, sys.argv[2:])):
        what, _, field = question.partition(": ")[2].rpartition(" ")
        if is_loss(field, their, our):
            losses[terms(what, field, our)] = f"{question}: theirs [{their}], ours [{our}]"
    unlisted = [loss for loss in losses
                if not any(all(row_has(row, term) for term in loss) for row in rows)]
    for loss in unlisted:
        print(f"# The guide lacks a row with {' and '.join(loss)}, for {losses[loss]}")
    print(f"# {len(losses)} things work only with the distribution; {len(unlisted)} are unlisted")
    return bool(unlisted)


sys.exit(main())

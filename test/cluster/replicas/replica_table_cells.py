# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The cells of replica_table.test: few enough to run, and with each possible pair of values."""
from fnmatch import fnmatchcase
from itertools import combinations, product
from typing import NamedTuple


class Cell(NamedTuple):
    callback: str
    fault: str
    role: str           # of the replica that has the fault
    situation: str
    language: str

    @property
    def name(self):
        return "/".join(self)


FACTORS = Cell(callback=("apply", "snapshot", "restore", "changed", "digest"),
               fault=("slow", "failing", "raising", "exiting"),
               role=("leader", "voter"),
               situation=("first", "join", "deployment", "backup"),
               language=("c", "threads", "asyncio"))

# Each of these excludes three values together, and leaves all their pairs possible.
IMPOSSIBLE = {
    "apply/failing/*/*/threads": "In Python each result of apply() is valid.",
    "apply/failing/*/*/asyncio": "In Python each result of apply() is valid.",
    "changed/failing/*/*/c": "In C changed() has no result.",
    "snapshot/*/voter/first/*": "The replica that makes the first snapshot is the first leader.",
    "snapshot/*/leader/join/*": "A voter is the donor.",
    "snapshot/*/leader/deployment/*": "A voter is the donor.",
    "restore/*/leader/join/*": "A replica that fetches the state does not lead.",
    "restore/*/leader/deployment/*": "A replica that starts again does not lead.",
    "changed/*/leader/join/*": "The status of the leader need not change.",
}

POSSIBLE = [cell for cell in map(Cell._make, product(*FACTORS))
            if not any(fnmatchcase(cell.name, pattern) for pattern in IMPOSSIBLE)]


def pairs_of(cell):
    return set(combinations(cell, 2))


def pairs_missing(cells):
    wanted = {pair for factors in combinations(FACTORS, 2) for pair in product(*factors)}
    return wanted.difference(*map(pairs_of, cells))


def table_make():
    """Takes the first cell with the most new pairs, until no cell has one."""
    table = []
    while True:
        missing = pairs_missing(table)
        best = max(POSSIBLE, key=lambda cell: len(pairs_of(cell) & missing))
        if not pairs_of(best) & missing:
            return table
        table.append(best)

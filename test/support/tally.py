# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Counts the runs that reach each check, and those that use each exemption, as tally.h does."""
from __future__ import annotations


class Tally:
    def __init__(self, checks: tuple[str, ...], exemptions: tuple[str, ...]) -> None:
        self.runs = 0
        self.counts = {("checked", name): 0 for name in checks}
        self.counts.update({("excused", name): 0 for name in exemptions})
        self.counted: set[tuple[str, str]] = set()

    def run_begin(self) -> None:
        self.runs += 1
        self.counted.clear()

    def count(self, key: tuple[str, str]) -> None:
        """A name that the constructor did not get raises KeyError."""
        self.counts[key] += key not in self.counted
        self.counted.add(key)

    def checked(self, name: str) -> None:
        self.count(("checked", name))

    def excused(self, name: str) -> bool:
        self.count(("excused", name))
        return True

    def lines(self) -> list[str]:
        return [f"{verb} in {count:6} of {self.runs} runs: {name}"
                for (verb, name), count in sorted(self.counts.items())]

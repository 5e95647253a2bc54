# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The daemon's remarks about a file."""
from __future__ import annotations

import json
from contextlib import suppress
from typing import Iterator, NamedTuple

# The daemon notes this for each encrypted cluster.
USUAL_NOTE = "frames are encrypted with"


class Remarks(NamedTuple):
    """The object of `corosync -t --json`."""

    starts: bool
    silence_ms: int
    excluded_ms: int
    reports: list[dict[str, str]]
    changes: dict[str, str]

    def notable(self) -> Iterator[tuple[str, str]]:
        """Yields the kind and the text of warnings and notes.  An error may quote a secret."""
        for report in self.reports:
            if not isinstance(report, dict) or report.get("kind") not in ("warning", "note"):
                continue
            if USUAL_NOTE not in (text := str(report.get("text"))):
                yield report["kind"], text

    @classmethod
    def read(cls, text: str) -> Remarks | None:
        with suppress(ValueError, TypeError, LookupError, RecursionError):
            data = json.loads(text)
            result = cls(*(data[name] for name in cls._fields))
            if [*map(type, result)] == [bool, int, int, list, dict]:
                return result
        return None

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The daemon's remarks about a file."""
from __future__ import annotations

import json
from contextlib import suppress
from typing import NamedTuple


class Remarks(NamedTuple):
    """The object of `corosync -t --json`."""

    starts: bool
    silence_ms: int
    excluded_ms: int
    reports: list[dict[str, str]]
    changes: dict[str, str]

    @classmethod
    def read(cls, text: str) -> Remarks | None:
        with suppress(ValueError, TypeError, LookupError, RecursionError):
            data = json.loads(text)
            result = cls(*(data[name] for name in cls._fields))
            if [*map(type, result)] == [bool, int, int, list, dict]:
                return result
        return None

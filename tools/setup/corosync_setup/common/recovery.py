# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Whether Pacemaker serves now, and whether it would recover from the failure of one host."""
from __future__ import annotations

import json
from contextlib import suppress
from typing import NamedTuple


class Recovery(NamedTuple):
    """A host's answer about the present, or about its failure.  {} stands for that node."""

    problems: tuple[str, ...] = ()
    remarks: tuple[str, ...] = ()
    unchecked: tuple[str, ...] = ()
    fence_ms: tuple[int, ...] = ()      # the least and the most delay until a device fences it

    @classmethod
    def read(cls, text: str) -> Recovery | None:
        with suppress(ValueError, TypeError, AttributeError, RecursionError):
            result = cls(**{name: tuple(value) if isinstance(value, list) else value
                            for name, value in json.loads(text).items()})
            sentences = result.problems + result.remarks + result.unchecked
            if ([*map(type, result)] == [*map(type, cls())] and {*map(type, sentences)} <= {str}
                    and [*map(type, result.fence_ms)] in ([], [int, int])):
                return result
        return None

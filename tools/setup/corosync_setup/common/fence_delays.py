# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The times that Pacemaker's configuration adds to a fence."""
from __future__ import annotations

import json
from contextlib import suppress
from typing import NamedTuple


class Delays(NamedTuple):
    devices: int = 0            # that switch a node off, so not the watchdog
    device_ms: int = 0          # the longest delay of the devices for one fence
    device_keys: str = ""       # the settings that make it
    priority_ms: int = 0        # priority-fencing-delay
    transition_ms: int = 0      # transition-delay

    @classmethod
    def read(cls, text: str) -> Delays | None:
        with suppress(ValueError, TypeError, RecursionError):
            result = cls(**json.loads(text))
            if [*map(type, result)] == [*map(type, cls())] and all(
                    0 <= value < 2 ** 53 for value in result if isinstance(value, int)):
                return result
        return None

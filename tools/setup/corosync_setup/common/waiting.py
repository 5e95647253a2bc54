# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Waits for a condition."""
from __future__ import annotations

import time
from typing import Callable

from .. import Failure


def until(seconds: float, what: str, faults_find: Callable[[], list[str]]) -> None:
    """Waits until there are no faults.  `what` begins the message if some remain."""
    began = time.monotonic()
    while faults := faults_find():
        waited = time.monotonic() - began
        if waited > seconds:
            raise Failure("\n".join([f"{what} in {seconds:.0f} s.", *faults]))
        time.sleep(min(1, 0.1 + waited / 10))

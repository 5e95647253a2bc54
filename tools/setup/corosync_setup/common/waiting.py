# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The one loop in which all steps wait."""
import time
from contextlib import suppress
from typing import Callable, NamedTuple

from .. import Failure

QUIET_S = 10        # a longer wait is explained


class Delay(NamedTuple):
    """Says in complete sentences what is still missing, and for how long that is acceptable.

    Each sentence names its node or resource.  `details` is called only for a message.
    """

    patience_s: float
    faults: list[str]
    details: Callable[[], list[str]] = list


NO_DELAY = Delay(0, [])


class Overdue(Failure):
    """A wait has timed out.  Unless the command has better advice, main says how to continue."""


def wait(what: str, look: Callable[[], Delay]) -> bool:
    """Waits until there are no faults, and returns whether there were any.

    `what` begins the message if some remain.  Each value of `patience_s` is a time budget of its
    own, so that a state which alternates between two delays also ends the wait.
    """
    spent: dict[float, float] = {}
    told: list[str] = []
    began = last = told_at = time.monotonic()
    while (delay := look()).faults:
        now = time.monotonic()
        spent[delay.patience_s] = spent.get(delay.patience_s, 0) + now - last
        last = now
        if spent[delay.patience_s] > delay.patience_s:
            total_s = sum(min(budget, used) for budget, used in spent.items())
            raise Overdue("\n".join([f"{what} in {total_s:.0f} s.", *delay.faults,
                                     *delay.details()]))
        if now - told_at > QUIET_S:
            earlier, told, told_at = told, [*delay.faults, *delay.details()], now
            with suppress(OSError):
                if told != earlier:
                    print(f"Note: Still waiting. {' '.join(told)}", flush=True)
        time.sleep(min(1, 0.1 + (now - began) / 10))
    return bool(spent)


def until(seconds: float, what: str, faults_find: Callable[[], list[str]]) -> None:
    """A wait with only one kind of delay."""
    wait(what, lambda: Delay(seconds, faults_find()))

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Says which differences the stalls of the machine excuse.  A stall is its begin and its end."""
from compare import TOLERATED_S
from counters import tally

STALLED_SECONDS_MAX = 5


def are_many(stalls):
    """Many stalls can hide a difference."""
    return len({round(begin) for begin, _ in stalls}) > STALLED_SECONDS_MAX


def unexplained(history, stalls, findings):
    """Returns the findings that no stall can have caused.

    A stall is a silence of all nodes, so both daemons have dealt with it after the same time as
    with an injected one.  A difference that it has caused can cause the next one in the same way.
    A command that meets either may leave other votes or settings behind, and these last.
    """
    commands = [at for at, step, *_ in history.steps if step == "run"]
    disturbed, left = list(stalls), []
    for finding in sorted(findings):
        earlier = [(begin, end) for begin, end in disturbed if begin < finding.begin + TOLERATED_S]
        if any(finding.begin <= end + history.noticed_s() for _, end in earlier):
            tally.excused("a stall can have caused the difference")
            disturbed.append((finding.begin, finding.end))
        elif any(begin - TOLERATED_S <= at <= end + TOLERATED_S
                 for begin, end in earlier for at in commands):
            tally.excused("a stall has disturbed an earlier command")
        else:
            left.append(finding)
    return left


def verdict(history, sides, faults):
    """`sides` has the stalls of each side, and `faults` the findings that have no reason."""
    if unexplained(history, [stall for stalls in sides for stall in stalls], faults):
        return "worse"
    if faults:
        return "undecided"
    if any(map(are_many, sides)):
        tally.excused("the machine has stalled often")
        return "undecided"
    return ""

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The order and the loop of the commands that take one node after the other."""
from typing import Callable, TypeVar

from .. import Failure
from ..host import Host
from ..run import reason, say
from ..steps.plan import Plan
from ..steps.restart import Restart

Step = TypeVar("Step", bound=Restart)


def rank(plan: Plan, step: Restart) -> tuple[int, ...]:
    """An absent node comes first, because the others may need its vote.

    A resource that leaves a late node can move to one that is done, and then stays there.
    """
    return step.number in plan.present.members, *plan.workload.switchovers(step.number)


def steps_roll(plan: Plan, steps: list[Step], order: Callable[[Step], tuple[int, ...]],
               resumption: Callable[[list[str]], str],
               prepare: Callable[[Host], object] | None = None) -> None:
    """Sorts again before each step, because resources move.  `resumption` advises on the rest."""
    say("Step: check that the cluster can run without each node, and that the node can rejoin.")
    left = sorted(steps, key=order)
    plan.check(*left)
    try:
        plan.workload.settle(plan.run)
        while left:
            left.sort(key=order)
            if prepare:
                prepare(left[0].host)
                plan.workload.recovery_await(plan.run, plan.members(plan.state), is_whole=True)
            plan.do(left[0])
            left.pop(0)
    except (Failure, KeyboardInterrupt) as error:
        raise Failure(f"{reason(error)}\n{resumption([each.host.name for each in left])}") from None

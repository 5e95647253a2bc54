# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command restart."""
from typing import Callable, TypeVar

from .. import Failure
from ..cluster import Cluster
from ..host import Host
from ..options import Commands, Options
from ..run import Run, names, reason, say
from ..settings import Settings
from ..steps.plan import Plan
from ..steps.restart import Restart

Step = TypeVar("Step", bound=Restart)


def pending(file: Settings) -> dict[str, str]:
    """Returns the keys that the daemon of the host cannot reload, each with what it needs."""
    return {key: need for key, need in file.remarks.changes.items() if need != "reload"}


def _rank(plan: Plan, step: Restart) -> tuple[int, ...]:
    """An absent node comes first, because the others may need its vote.

    A resource that leaves a late node can move to one that is done, and then stays there.
    """
    return step.number in plan.present.members, *plan.workload.switchovers(step.number)


def steps_roll(plan: Plan, steps: list[Step], rank: Callable[[Step], tuple[int, ...]],
               resumption: Callable[[list[str]], str],
               prepare: Callable[[Host], object] | None = None) -> None:
    """Does the steps by their rank, which follows the resources.  `resumption` advises the rest."""
    left = sorted(steps, key=lambda step: step.number in plan.present.members)
    plan.check(*left)
    try:
        plan.workload.settle(plan.run)
        while left:
            left.sort(key=rank)
            if prepare:
                prepare(left[0].host)
                plan.workload.recovery_await(plan.run, plan.members(plan.state), is_whole=True)
            plan.do(left[0])
            left.pop(0)
    except (Failure, KeyboardInterrupt) as error:
        raise Failure(f"{reason(error)}\n{resumption([each.host.name for each in left])}") from None


def roll(cluster: Cluster, run: Run, chosen: dict[int, Host],
         resumption: Callable[[list[str]], list[str]],
         prepare: Callable[[Host], object] | None = None) -> None:
    """Restarts these nodes in turn.  `resumption` gives the words that do the named rest."""
    plan = Plan(cluster, run)
    say("Step: check that the cluster can run without each node, and that the node can rejoin.")
    steps_roll(plan, [Restart(plan, number, host) for number, host in chosen.items()],
               lambda step: _rank(plan, step),
               lambda left: "systemd completes a restart that has begun. To continue, run: "
               + cluster.options.line(*resumption(left)), prepare)


def restart(options: Options, run: Run) -> str:
    cluster = Cluster(options).connect()
    running = cluster.running(needs_quorum=False)
    chosen = cluster.named() or running
    for number, host in chosen.items():
        if number not in running and not host.active:
            raise Failure(f"The cluster has no member {host.name!r}. Run: "
                          + options.line("start", host.name))
    roll(cluster, run, chosen, lambda left: ["restart", *left])
    return f"corosync was restarted on {names(list(chosen.values()))}."


def commands_add(commands: Commands) -> None:
    parser = commands.add("restart", restart, "restart one node after the other",
                          "or of the loss of quorum")
    parser.add_argument("nodes", nargs="*", metavar="NODE", help="only these nodes")

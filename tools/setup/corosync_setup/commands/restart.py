# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command restart."""
from typing import Callable

from .. import Failure
from ..cluster import Cluster
from ..host import Host
from ..options import Commands, Options
from ..run import Run, names, reason, say
from ..settings import Settings
from ..steps.plan import Plan
from ..steps.restart import Restart


def pending(file: Settings) -> dict[str, str]:
    """Returns the keys that the daemon of the host cannot reload, each with what it needs."""
    return {key: need for key, need in file.remarks.changes.items() if need != "reload"}


def roll(cluster: Cluster, run: Run, chosen: dict[int, Host],
         resumption: Callable[[list[str]], list[str]],
         prepare: Callable[[Host], object] | None = None) -> None:
    """Restarts these nodes in turn.  `resumption` gives the words that do the named rest."""
    plan = Plan(cluster, run)
    say("Step: check that each node can be spared, and can come back.")
    # A node outside the cluster comes first, because the others may need its vote.
    steps = [Restart(plan, number, chosen[number])
             for number in sorted(chosen, key=lambda number: number in plan.present.members)]
    plan.check(*steps)
    left = [step.host.name for step in steps]
    try:
        plan.workload.settle(run)
        for step in steps:
            if prepare:
                prepare(step.host)
                plan.workload.recovery_await(run, plan.members(plan.state), is_whole=True)
            plan.do(step)
            left.pop(0)
    except (Failure, KeyboardInterrupt) as error:
        raise Failure(f"{reason(error)}\nsystemd completes a restart that has begun. To go on, "
                      f"run: {cluster.options.line(*resumption(left))}") from None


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

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command restart."""
from typing import Callable

from .. import Failure
from ..cluster import Cluster
from ..host import Host
from ..options import Commands, Options, seconds
from ..run import Run, names
from ..settings import Settings
from ..steps.plan import Plan
from ..steps.restart import Restart
from .reboot import reboot
from .rolling import rank, steps_roll

REBOOT_S = 600


def pending(file: Settings) -> dict[str, str]:
    """Returns the keys that the daemon of the host cannot reload, each with what it needs."""
    return {key: need for key, need in file.remarks.changes.items() if need != "reload"}


def roll(cluster: Cluster, run: Run, chosen: dict[int, Host],
         resumption: Callable[[list[str]], list[str]],
         prepare: Callable[[Host], object] | None = None) -> None:
    """Restarts these nodes in turn.  `resumption` gives the words that do the named rest."""
    plan = Plan(cluster, run)
    steps_roll(plan, [Restart(plan, number, host) for number, host in chosen.items()],
               lambda step: rank(plan, step),
               lambda left: "systemd completes a restart that has begun. To continue, run: "
               + cluster.options.line(*resumption(left)), prepare)


def restart(options: Options, run: Run) -> str:
    if options.reboot:
        return reboot(options, run)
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
    parser = commands.add("restart", restart, "restart or reboot one node after the other",
                          "or of the loss of quorum")
    parser.add_argument("--reboot", action="store_true",
                        help="reboot the machines, and this one last")
    parser.add_argument("--wait", type=seconds, default=REBOOT_S, metavar="SECONDS",
                        help=f"how long a reboot may take (default: {REBOOT_S})")
    parser.add_argument("nodes", nargs="*", metavar="NODE", help="only these nodes")

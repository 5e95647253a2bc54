# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The commands stop and start, for the maintenance of nodes."""
from contextlib import contextmanager
from typing import Iterator

from .. import Failure
from ..cluster import Cluster
from ..common.checks import Check, Refusal, offer
from ..options import Commands, Options
from ..run import Run, names, say
from ..services import leftovers
from ..steps.join import Join
from ..steps.leave import Leave
from ..steps.plan import Plan
from ..steps.restart import Restart


@contextmanager
def _resumable(options: Options, command: str) -> Iterator[None]:
    try:
        yield
    except Failure as error:
        raise Failure(f"{error}\nTo continue when that is resolved, run: "
                      + options.line(command, *options.nodes)) from None


def stop(options: Options, run: Run) -> str:
    cluster = Cluster(options).connect()
    chosen, plan = cluster.named(), Plan(cluster, run)
    say("Step: check that the cluster can run without these nodes.")
    ends_all = plan.present.has_quorum and chosen.keys() >= set(plan.present.members)
    steps = [Leave({number: host}, is_judged=not ends_all) for number, host in chosen.items()]
    for number, host in () if ends_all else chosen.items():
        leftovers.stop_check(host, number, plan.workload.resources, options)
    plan.check(*steps)
    together = Leave(chosen)
    if not ends_all:
        together.takeover_check(plan)
    if ends_all and not options.accepts(Check.WHOLE_CLUSTER):
        raise Refusal(Check.WHOLE_CLUSTER,
                      "This would stop the whole cluster, with all its resources. Nothing was "
                      f"changed. {offer(Check.WHOLE_CLUSTER)} does that.")
    try:
        for number, host in chosen.items():
            Restart(plan, number, host).names_check(plan)
    except Failure as error:
        say(f"Warning: {error}")
    cluster.members_note(run)
    # All Pacemakers stop together, so that no resource moves twice.
    together.prepare(plan)
    with _resumable(options, "stop"):
        together.takeover_await(plan)
    for step in steps:
        plan.confirm(step)
        step.act(plan)
        step.verify(plan)
    run.advice.append(f"To start them, reboot or run: {options.line('start', *options.nodes)}")
    return f"The cluster's services are stopped on {names(list(chosen.values()))}."


def start(options: Options, run: Run) -> str:
    cluster = Cluster(options).connect()
    chosen, plan = cluster.named(), Plan(cluster, run)
    say("Step: check that the nodes can join.")
    plan.check(step := Join(plan, chosen))
    with _resumable(options, "start"):
        plan.do(step)
    run.keep()
    resources = plan.workload.resources if step.managers and not run.dry else None
    if resources and (failures := resources.failed_starts(chosen)):
        raise Failure("\n".join([f"The cluster's services run on {names([*chosen.values()])}.",
                                 *failures]))
    unused = [host for number, host in chosen.items() if number not in step.managers
              and (facts := cluster.found[number].fencing()) and facts.installed and not facts.runs]
    if unused:
        say(f"Note: Pacemaker stays stopped on {names(unused)}, because it is disabled and has no "
            "CIB. To use it, run 'systemctl enable pacemaker' there, and repeat this command.")
    return f"The cluster's services run on {names(list(chosen.values()))}." + (
        " They wait for quorum." * (not plan.state.has_quorum))


def commands_add(commands: Commands) -> None:
    for word, command, text in (("stop", stop, "move the resources away, and stop the services"),
                                ("start", start, "start the services of nodes")):
        commands.add(word, command, text).add_argument("nodes", nargs="+", metavar="NODE")

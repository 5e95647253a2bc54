# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command restart --reboot."""
import time

from .. import Failure
from ..cluster import Cluster, node_names
from ..common import probe
from ..host import Host, call_all
from ..options import Options
from ..reboot_journal import Journal
from ..run import Run, names, reason, say
from ..settings import Node
from ..steps.plan import Plan
from ..steps.reboot import Reboot, boot_await
from .rolling import rank, steps_roll


def _advice(options: Options, journal: Journal | None, left: list[str]) -> str:
    text = "To continue, run the same command again. It reboots no node twice."
    if journal and journal.current is not None and left[1:]:
        text += f" To skip {left[0]}, run: {options.line('restart', '--reboot', *left[1:])}"
    return text


def _current_await(cluster: Cluster, node: Node) -> None:
    """The machine that an interrupted command has rebooted may still be down."""
    options, name = cluster.options, node.names[0]
    if any(probe.is_own(own) for each in node.addresses.values() for own in probe.resolve(each)):
        return
    say(f"Step: wait until {name} answers, because an earlier command has begun its reboot.")
    routes = [options.start(each, False, name)
              for each in dict.fromkeys([name, *node.addresses.values()])]
    try:
        boot_await(name, routes, None, options.wait)
    finally:
        for host in routes:
            host.close()


def _boots(hosts: dict[int, Host]) -> dict[int, str]:
    states = dict(zip(hosts, call_all([*hosts.values()], "reboot_state")))
    if stopping := [hosts[number] for number, (_, is_stopping) in states.items() if is_stopping]:
        raise Failure(f"A shutdown is under way on {names(stopping)}. Repeat the command when it "
                      "has completed.")
    return {number: boot for number, (boot, _) in states.items()}


def _journal_begin(request: list[int], boots: dict[int, str], earlier: Journal | None) -> Journal:
    """Another request keeps the services that an interrupted command has stopped on a node."""
    number = earlier and earlier.current
    if earlier and number and boots.get(number) == earlier.boots[number]:
        earlier.request, earlier.boots = request, boots
        earlier.rest = [each for each in boots if each != number]
        return earlier
    return Journal(request, boots, earlier.written if earlier else 0, rest=[*boots])


def _current_complete(cluster: Cluster, run: Run, journal: Journal, boots: dict[int, str]) -> None:
    number = journal.current
    if number is None or boots.get(number) == journal.boots[number]:
        return
    if number not in cluster.hosts:
        raise cluster.errors[number]
    plan = Plan(cluster, run)
    Reboot(plan, number, cluster.hosts[number], journal).resume(plan)
    cluster.states.clear()


def _connect(cluster: Cluster, run: Run) -> tuple[Journal, dict[int, str]]:
    """Returns the journal and the present boot ids, after completing an interrupted reboot."""
    options, nodes = cluster.options, {node.id: node for node in cluster.own.nodes}
    request = sorted({node.id for node in map(cluster.own.node, options.nodes) if node})

    def continued(journal: Journal | None) -> Journal | None:
        is_same = journal and journal.request == request and journal.boots.keys() <= nodes.keys()
        return journal if is_same else None

    journal = continued(Journal.fetch([cluster.local]))
    try:
        if journal and journal.current is not None:
            _current_await(cluster, nodes[journal.current])
        cluster.connect().running(needs_quorum=False)
        boots, earlier = _boots(cluster.named() or cluster.hosts), Journal.fetch(
            cluster.hosts.values())
        if not (journal := continued(earlier)):
            return _journal_begin(request, boots, earlier), boots
        say("Note: This continues the reboots that were interrupted at "
            f"{time.strftime('%F %T', time.localtime(journal.written))}.")
        _current_complete(cluster, run, journal, boots)
        return journal, boots
    except (Failure, KeyboardInterrupt) as error:
        if not journal or journal.current is None:
            raise
        raise Failure(f"{reason(error)}\n" + _advice(options, journal, [
            nodes[number].names[0] for number in [journal.current, *journal.rest]])) from None


def reboot(options: Options, run: Run) -> str:
    cluster = Cluster(options)
    journal, boots = _connect(cluster, run)
    chosen = {number: cluster.hosts[number] for number in journal.boots if number in boots}
    left = {number: host for number, host in chosen.items()
            if boots[number] == journal.boots[number]}
    if done := [host for number, host in chosen.items() if number not in left]:
        say(f"Note: That command has already rebooted {names(done)}.")
    if cluster.absent and not options.nodes:
        say(f"Warning: ssh does not reach {node_names(cluster.absent)}, so the command reboots "
            "only the other nodes.")
    if left:
        plan = Plan(cluster, run)
        steps_roll(plan, [Reboot(plan, number, host, journal) for number, host in left.items()],
                   lambda step: (step.is_local, step.number != journal.current, *rank(plan, step)),
                   lambda rest: _advice(options, journal, rest))
    remote = [host for host in chosen.values() if host is not cluster.local]
    if cluster.local not in left.values():
        Journal.delete([] if run.dry else cluster.hosts.values())
        return f"The reboot is complete on {names([*chosen.values()])}."
    run.advice.append(f"When {cluster.local.name} is back, check the result with: "
                      + options.line("status"))
    return (f"The reboot is complete on {names(remote)}. " * bool(remote)
            + f"This machine, {cluster.local.name}, reboots now, and starts its services again.")

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The commands stop and start, for the maintenance of nodes."""
from __future__ import annotations

from contextlib import suppress

from . import Failure, network, pacemaker, qdevice, restart
from .cluster import Cluster
from .host import Host, call_all
from .options import Commands, Options
from .run import Run, names, say, until
from .settings import WITNESS
from .witness_state import Content


def stop(options: Options, run: Run) -> str:
    cluster = Cluster(options).connect()
    chosen, present, running = cluster.named(), cluster.picture(), cluster.members()
    hosts = list(chosen.values())
    say("Step: check that the others can go on.")
    for host in hosts:
        restart.harm_check(host)
    staying = {number: host for number, host in running.items() if number not in chosen}
    if staying and present.has_quorum:
        restart.votes_check(cluster, running)
    if staying or not present.has_quorum:
        vacated = present.changed(chosen, manages=False)
        cluster.judge(present, vacated, vacated.changed(chosen, is_member=False),
                      loads_untested=False)
    elif not options.force:
        raise Failure("This would stop the whole cluster, with all its resources. Nothing was "
                      "changed. --force does that.")
    needs_witness = (present.rules.has_witness and present.has_quorum and staying != running
                     and not present.rules.holds(staying, False))
    # The picture has the files, but the daemons may use other votes.
    is_unloaded = any(cluster.found[number].has_unloaded_votes() for number in running)
    must_ask = needs_witness or (is_unloaded and present.has_quorum and staying != running)
    if must_ask and not options.force and (
            faults := restart.quorum_faults(cluster.own, running, *running.keys() & chosen)):
        raise Failure(f"The stop would cost quorum: {faults[0]} --force accepts that.")
    with network.forcible(True):
        network.start_check(cluster.own, staying, chosen)
    cluster.members_note(run)
    pacemaker.vacate(run, hosts)
    pacemaker.settle(run, pacemaker.running([h for h in running.values() if h not in hosts]))
    for number, host in chosen.items():
        needs_device = not present.rules.holds(running.keys() - {number}, False, present.needed)
        if number in running and present.has_quorum and needs_device:
            restart.spare_await(cluster, running, number)
        run.service("stop", "start", [host])
        running.pop(number, None)
    run.advice.append(f"To start them, reboot or run: {options.line('start', *options.nodes)}")
    return f"The cluster's services are stopped on {names(hosts)}."


def _heirs(cluster: Cluster, host: Host) -> frozenset[int]:
    """Returns the nodes to whose half a witness would give its vote."""
    with suppress(Failure):
        if cluster.own.has_witness:
            return Content.fetch(host, cluster.own.keys[WITNESS]).heirs
    return frozenset()


def start(options: Options, run: Run) -> str:
    cluster = Cluster(options).connect()
    chosen, present, running = cluster.named(), cluster.picture(), cluster.members()
    hosts, everyone = list(chosen.values()), {**running, **chosen}
    say("Step: check that the nodes can join.")
    restart.start_check(cluster, everyone, {n: chosen[n] for n in chosen if not chosen[n].active})
    is_used = bool(pacemaker.running(list(running.values())))
    managers = {number: host for number, host in chosen.items()
                if (facts := cluster.found[number].fencing()) and facts.installed
                and (is_used or facts.configured or facts.enabled)}
    joined = present.changed(chosen, is_member=True, device_votes=cluster.own.has_device)
    if not joined.has_quorum:
        joined = joined.changed(_heirs(cluster, hosts[0]) & chosen.keys(), is_able=True)
    cluster.judge(present, joined, joined.changed(managers, manages=True), loads_untested=False)
    starting = [host for host in hosts if not host.active]
    run.do("start corosync", starting, ("start",))
    until(pacemaker.STOP_PATIENCE_S, "corosync has not started", lambda: [
        f"It waits on {host.name}." for host, units in zip(starting, call_all(
            starting, "restart_units")) if units["corosync"]["Job"]])
    run.members_await(cluster.own, everyone, needs_quorum=False)
    if cluster.own.has_device:
        run.do(f"start {qdevice.UNIT}", hosts, ("device_service", "start"))
    pacemaker.start(run, [host for host in managers.values() if not host.pacemaker])
    if any(machine.device_votes for machine in present.machines.values()):
        qdevice.votes_await(run, hosts)
    if joined.has_quorum:
        run.members_await(cluster.own, everyone)
    pacemaker.settle(run, [host for number, host in everyone.items()
                           if host.pacemaker or number in managers])
    return f"The cluster's services run on {names(hosts)}." + (
        " They wait for quorum." * (not joined.has_quorum))


def commands_add(commands: Commands) -> None:
    for word, command, text in (("stop", stop, "move the resources away, and stop the services"),
                                ("start", start, "start the services of nodes")):
        commands.add(word, command, text).add_argument("nodes", nargs="+", metavar="NODE")

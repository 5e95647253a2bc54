# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command restart.

The restart of a node is one job of systemd, which stops the services that require corosync before
it and starts them afterwards.  So the node comes back whatever happens to the command.
"""
from __future__ import annotations

import json
import re
from dataclasses import replace
from pathlib import Path
from typing import Any, Callable

from . import Failure, network, pacemaker, witness_state
from .agent import Agent, Requests, command, must
from .cluster import Cluster, equal_check, keys_read, node_names
from .fencing import DISK_UNKNOWN, Fencing
from .findings import Member, View, has_open_votes
from .host import Host, call_all
from .options import Commands, Options
from .run import Run, names, reason, say, until
from .settings import Settings

STOP_ALL = ("Run 'systemctl stop pacemaker' on all nodes that have it, and then 'systemctl stop "
            "corosync' on all.")
VOTES_PATIENCE_S = 60


def _units() -> dict[str, dict[str, str]]:
    """Returns the state of corosync, and of the services that restart with it."""
    others = must("systemctl", "show", "--value", "--property=RequiredBy,BoundBy,ConsistsOf",
                  "corosync").split()
    shown = must("systemctl", "show", "--property=Id,ActiveState,Job", "--", "corosync", *others)
    units = [dict(re.findall(r"(\w+)=(.*)", part)) for part in shown.split("\n\n")]
    return {unit["Id"].removesuffix(".service"): unit for unit in units}


def _votes() -> Any:
    try:
        return json.loads(command("corosync-quorumtool", "-s", "--json").stdout)
    except ValueError:
        return {"quorate": False, "members": []}


def requests(agent: Agent) -> Requests:
    return {"restart": lambda: must("systemctl", "--no-block", "restart", "corosync"),
            "start": lambda: must("systemctl", "--no-block", "start", "corosync"),
            "restart_check": lambda: must("corosync", "-t", "-c", str(agent.file)),
            "restart_units": _units, "restart_votes": _votes,
            "restart_lockspaces": lambda: [path.name for path in Path("/sys/kernel/dlm").glob("*")]}


def pending(file: Settings) -> dict[str, str]:
    """Returns the keys that the daemon of the host cannot reload, each with what it needs."""
    return {key: need for key, need in file.remarks.changes.items() if need != "reload"}


def _active(host: Host) -> list[str]:
    units = host.call("restart_units")
    return [name for name in units if units[name]["ActiveState"] == "active"]


def _view(votes: Any) -> View:
    """A node can rely only on its own device."""
    members = {each["nodeid"]: Member(each.get("votes", 0), bool(
        each["local"] and each.get("device", {}).get("votes")), "") for each in votes["members"]}
    return View(votes["quorate"], votes.get("total_votes"), votes.get("expected_votes"),
                votes.get("quorum"), members)


def quorum_faults(file: Settings, hosts: dict[int, Host], *numbers: int) -> list[str]:
    """Asks each other member whether it keeps quorum without these nodes."""
    others = {n: host for n, host in hosts.items() if n not in numbers}
    faults = [] if others else [f"{hosts[numbers[0]].name} is the only member."]
    tried: dict[frozenset[int], list[str]] = {}
    for host, view in zip(others.values(), map(_view, call_all([*others.values()],
                                                               "restart_votes"))):
        rest = frozenset(view.members.keys() - numbers)
        has_old_tie = file.tie_node and any(
            "tie_breaker" in key for key in pending(Settings(host, file.text)))
        if not view.quorate:
            faults.append(f"{host.name} has no quorum.")
        elif view.holds(rest, 0 if has_old_tie else file.tie_node):
            continue
        elif file.has_witness and replace(view, able=rest).holds(rest):
            if rest not in tried:
                tried[rest] = witness_state.trial(file, {n: others[n] for n in others if n in rest})
            faults += tried[rest]
        else:
            left = sum(view.members[n].votes for n in rest) + view.device_votes * any(
                view.members[n].has_device_vote for n in rest)
            faults.append(f"{host.name} would have {left} of the {view.needed} votes needed.")
    return [*dict.fromkeys(faults)]


def votes_check(cluster: Cluster, running: dict[int, Host]) -> None:
    if has_open_votes([cluster.found[n] for n in running]) and not cluster.options.force:
        raise Failure("The members have not all loaded the same votes from their files, so this "
                      "could cost quorum. Run 'corosync-setup sync' first. --force accepts that.")


def harm_check(host: Host) -> None:
    """Refuses if the node would be fenced or would reset itself when its daemon stops."""
    active = _active(host)
    unmanaged = host.pacemaker and host.call("pacemaker_unmanaged")
    if unmanaged and "sbd" in active:
        raise Failure(f"sbd would reset {host.name}, because Pacemaker does not manage "
                      f"{', '.join(unmanaged)} now. End the maintenance first.")
    lockspaces = host.call("restart_lockspaces")
    if lockspaces and (unmanaged or not host.pacemaker
                       or pacemaker.cib(host).find(".//primitive[@type='controld']") is None):
        raise Failure(f"dlm would have {host.name} fenced, because Pacemaker does not release its "
                      f"lockspaces {', '.join(lockspaces)}. Unmount GFS2 and stop lvmlockd there.")


def start_check(cluster: Cluster, hosts: dict[int, Host], chosen: dict[int, Host]) -> None:
    """Refuses unless the chosen hosts can start with their files, and join the others."""
    equal_check([cluster.files[host] for host in hosts.values()])
    if len(set(keys_read(cluster.files[host] for host in hosts.values()))) > 1:
        raise Failure("The nodes do not all have the same key file. Run 'corosync-setup sync'.")
    call_all(list(chosen.values()), "restart_check")
    with network.forcible(cluster.options.force):
        network.start_check(cluster.own, hosts, chosen)


def _return_check(cluster: Cluster, running: dict[int, Host], chosen: list[Host]) -> None:
    """Refuses if a node would not come back."""
    for number, host in running.items():
        lacks_disk = (cluster.found[number].fencing() or Fencing()).disk_s == DISK_UNKNOWN
        if host in chosen and lacks_disk and not cluster.options.force:
            raise Failure(f"{host.name} cannot read the disk of sbd, so sbd would not start again. "
                          "--force accepts that.")
    for host in chosen:
        if not host.active:
            raise Failure(f"The daemon of {host.name} is not an active service of systemd.")
        for key, need in pending(cluster.files[host]).items():
            if need == "together":
                raise Failure(f"With its new {key}, {host.name} could not join the others. "
                              f"{STOP_ALL} Then start the services.")


def _cost_check(cluster: Cluster, running: dict[int, Host], number: int) -> None:
    host = running[number]
    missing = node_names([node for node in cluster.own.nodes if node.id not in running])
    if faults := quorum_faults(cluster.own, running, number):
        raise Failure(f"The restart of {host.name} would cost quorum: {faults[0]} "
                      + f"Bring back {missing} first. " * bool(missing) + "--force accepts that.")
    if missing and pacemaker.running(list(running.values())) == [host]:
        raise Failure(f"Pacemaker runs only on {host.name}, and would fence {missing} at its "
                      "start. --force accepts that.")


def _node_restart(host: Host, run: Run) -> None:
    active = _active(host)
    run.do(f"restart {', '.join(active)}", [host], ("restart",))
    until(pacemaker.STOP_PATIENCE_S, f"{host.name} has not restarted", lambda: [
        f"{name} is {unit['ActiveState']}." for name, unit in host.call("restart_units").items()
        if name in active and unit["Job"]])
    until(VOTES_PATIENCE_S, f"{host.name} has not come back", lambda: [
        f"'journalctl -u {name}' there shows why that service does not run."
        for name in set(active) - set(_active(host))])


def spare_await(cluster: Cluster, running: dict[int, Host], number: int) -> None:
    """The quorum device of the node before may not vote yet, or another node has failed."""
    until(VOTES_PATIENCE_S, f"The cluster could not spare {running[number].name}",
          lambda: [] if cluster.options.force else quorum_faults(cluster.own, running, number))


def roll(cluster: Cluster, run: Run, chosen: dict[int, Host], prepare: Callable[[Host], object],
         resumption: Callable[[list[str]], list[str]]) -> None:
    """Restarts these members in turn.  `resumption` gives the words that do the named rest."""
    options = cluster.options
    running = cluster.running(needs_quorum=not options.force)
    managers, present = pacemaker.running(list(running.values())), cluster.picture()
    say("Step: check that each node can be spared, and can come back.")
    start_check(cluster, running, chosen)
    _return_check(cluster, running, list(chosen.values()))
    votes_check(cluster, running)
    for number, host in chosen.items():
        harm_check(host)
        if not options.force:
            _cost_check(cluster, running, number)
    cluster.judge(present, *(present.changed([n], is_member=False) for n in chosen), present)
    left = [host.name for host in chosen.values()]
    try:
        for number, host in chosen.items():
            prepare(host)
            pacemaker.settle(run, managers)
            spare_await(cluster, running, number)
            _node_restart(host, run)
            run.members_await(cluster.own, running, present.has_quorum)
            left.pop(0)
    except (Failure, KeyboardInterrupt) as error:
        raise Failure(f"{reason(error)}\nsystemd completes a restart that has begun. To go on, "
                      f"run: {options.line(*resumption(left))}") from None
    pacemaker.settle(run, managers)


def restart(options: Options, run: Run) -> str:
    cluster = Cluster(options).connect()
    running = cluster.running(needs_quorum=not options.force)
    chosen = cluster.named() or running
    if outside := [chosen[number].name for number in chosen if number not in running]:
        raise Failure(f"The cluster has no member {outside[0]!r}.")
    roll(cluster, run, chosen, lambda host: None, lambda left: ["restart", *left])
    return f"corosync was restarted on {names(list(chosen.values()))}."


def commands_add(commands: Commands) -> None:
    parser = commands.add("restart", restart, "restart one node after the other",
                          "or of the loss of quorum")
    parser.add_argument("nodes", nargs="*", metavar="NODE", help="only these nodes")

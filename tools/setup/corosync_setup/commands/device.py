# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The commands device add and device remove.

The votes of a device are expected from the reload on, and corosync-qdevice can start only after
it.  So both commands demand that the running nodes have quorum without the device.
"""
import argparse
import re
from typing import Callable

from .. import Failure, network, options as kinds
from ..cluster import Cluster, changes_show, equal_check, node_names, pair_note
from ..common import probe
from ..common.checks import Check, Refusal, offer
from ..common.constants import QDEVICE
from ..common.edit import Text
from ..host import Host, call_all
from ..judge import Picture, device_times_ms
from ..options import Commands, Options
from ..run import Run, reason, say
from ..services import qdevice
from ..services.qnetd import Qnetd
from ..settings import WAS_TWO_NODE, WITNESS, Settings, without_two_node_comment
from ..steps.load import Load
from ..steps.plan import Plan
from .restart import pending

NET = "quorum.device.net"
EXCLUDED = "last_man_standing", "auto_tie_breaker", "allow_downscale"
WAITING = {"totem.cluster_name", *(f"quorum.{key}" for key in EXCLUDED)}
RENAME = "First run 'corosync-setup set totem.cluster_name=NAME', and 'corosync-setup restart'."


def _times(present: Picture) -> dict[str, str]:
    """sbd trusts only a device that decides within the time of the watchdog."""
    least_s = present.least_watchdog_s or 30
    times = device_times_ms(least_s) if least_s < 30 else None
    return dict(zip(("quorum.device.timeout", "quorum.device.sync_timeout"), map(str, times or ())))


def _with(file: Settings, net: dict[str, str], times: dict[str, str]) -> Settings:
    if file.has_device:
        return file
    result = file.assigned({"quorum.two_node": None, "quorum.device.model": "net",
                            "quorum.device.votes": "1" if net["algorithm"] == "ffsplit" else None,
                            **times, **{f"{NET}.{key}": value for key, value in net.items()}})
    if file.is_on("quorum.two_node"):
        newline = Text(result.text).newline
        result.text += newline * (not result.text.endswith(newline)) + WAS_TWO_NODE + newline
    return result


def _without(file: Settings, two_node: bool) -> Settings:
    changes = file.device_removal()
    if two_node:
        changes["quorum.two_node"] = "1"
    result = file.assigned(changes)
    result.text = without_two_node_comment(result.text)
    return result


def _files(cluster: Cluster, change: Callable[[Settings], Settings]) -> dict[int, Settings]:
    files = {number: change(file) for number, file in cluster.numbered().items()}
    equal_check(list(files.values()))
    return files


def _missing(cluster: Cluster, running: dict[int, Host]) -> str:
    return node_names([node for node in cluster.own.nodes if node.id not in running])


def _algorithm(file: Settings, wanted: str | None) -> str:
    """Refuses a cluster that cannot have a device."""
    file.list_check()
    if len(file.nodes) < 2:
        raise Refusal(Check.DEVICE_SETTINGS,
                      "A single node has no use for a quorum device. Add another node first.")
    if WITNESS in file.keys:
        raise Refusal(Check.DEVICE_SETTINGS,
                      "A quorum device cannot be combined with a witness. First run "
                      "'corosync-setup witness remove'.")
    for key in EXCLUDED:
        if file.is_on(f"quorum.{key}"):
            raise Refusal(Check.DEVICE_SETTINGS,
                          f"A quorum device cannot be combined with {key}. First run "
                          f"'corosync-setup set quorum.{key}=', and 'corosync-setup restart'.")
    if (file.keys.get("quorum.provider") != "corosync_votequorum"
            or "totem.cluster_name" not in file.keys or set(file.votes.values()) != {1}):
        raise Refusal(Check.DEVICE_SETTINGS,
                      "A quorum device needs a cluster_name, the provider corosync_votequorum, "
                      "and one vote for each node.")
    return wanted or ("lms" if len(file.nodes) % 2 else "ffsplit")


def _is_node(cluster: Cluster, address: str) -> bool:
    return any(call_all(list(cluster.files), "is_own", address)) or any(
        address in probe.resolve(name) for node in cluster.absent for name in node.names)


def _address(cluster: Cluster, qnetd: Qnetd, given: list[str]) -> str:
    """The file gets an address, so that the vote depends on no name server."""
    known = [*given, *probe.resolve(qnetd.name), *filter(None, [qnetd.ssh_address])]
    address = next(filter(network.is_usable, known), None)
    if not qnetd.ssh or (address and _is_node(cluster, address)):
        raise Failure(f"{qnetd.name} is a node. The quorum device needs a machine outside the "
                      "cluster.")
    if not address or len(given) > 1:
        raise Failure(f"{qnetd.name} needs one address. Give it as {qnetd.name}=ADDRESS.")
    for file in cluster.files.values():
        had = file.keys.get(f"{NET}.host", "")
        is_same = cluster.options.algorithm in (None, file.keys.get(f"{NET}.algorithm", "ffsplit"))
        if file.has_device and not (is_same and set(probe.resolve(had)) & set(given or known)):
            raise Failure(f"The cluster has another quorum device, on {had}. First run: "
                          + cluster.options.line("device", "remove"))
    return address


def _certify(cluster: Cluster, qnetd: Qnetd, authority: str, run: Run) -> None:
    """Certificates from before the device was configured may be those of another name."""
    hosts, name = list(cluster.files), cluster.own.keys["totem.cluster_name"]
    # NSS puts such a name in quotes before it compares it with that of the cluster.
    if sign := re.search(r'[,=+<>#;"\\]|  ', name):
        raise Refusal(Check.DEVICE_SETTINGS,
                      f"corosync-qnetd accepts no cluster name with {sign[0]!r}. {RENAME}")
    good = [host for host in qdevice.having(hosts, "certified")
            if cluster.files[host].has_device and qdevice.trusts(host, authority)]
    if not good:
        good = hosts[:1]
        qdevice.certificate_make(run, good[0], qnetd, authority, name)
    qdevice.certificates_copy(run, good[0], [host for host in hosts if host not in good])


def _qnetd_use(cluster: Cluster, qnetd: Qnetd, address: str, run: Run) -> dict[str, str]:
    """Prepares the connections, and returns their keys for the section net."""
    if not qnetd.prepare(run):
        _certify(cluster, qnetd, "", run)
        return {"host": address, "tls": "required"}
    name = cluster.own.keys["totem.cluster_name"]
    port, authority, clients = qnetd.service(name)
    others = [client for client in clients if not _is_node(cluster, client)]
    if others and not cluster.own.has_device:
        raise Refusal(Check.DEVICE_SETTINGS,
                      f"{qnetd.name} serves another cluster with the name {name!r}, at "
                      f"{', '.join(others)}, and would treat both as one cluster. {RENAME}")
    say(f"Step: check that the nodes reach {qnetd.name}.")
    qdevice.port_check(list(cluster.files), address, port)
    if authority:
        _certify(cluster, qnetd, authority, run)
    else:
        say(f"Note: corosync-qnetd on {qnetd.name} runs without TLS.")
    return {"host": address, "port": port, "tls": "required" if authority else "off"}


def _apply(plan: Plan, load: Load) -> None:
    changes_show(plan.run, load.file.host.text, load.file.text)
    plan.do(load)


def add(options: Options, run: Run) -> str:
    cluster = Cluster(options)
    net = {"algorithm": _algorithm(cluster.own, options.algorithm)}
    cluster.connect()
    hosts, running = list(cluster.files), cluster.running(needs_quorum=not cluster.own.has_device)
    qdevice.installed_check(hosts)
    for host in running.values():
        if waiting := WAITING & set(pending(cluster.files[host])):
            raise Failure(f"{host.name} does not use its new {min(waiting)} yet. First run: "
                          + options.line("restart"))
    plan = Plan(cluster, run)
    present, times = plan.present, _times(plan.present)
    load = Load({number: _with(file, net, times) for number, file in cluster.numbered().items()})
    if _missing(cluster, running) and load.costs_quorum(present):
        raise Refusal(Check.LOST_VOTES,
                      "The cluster would have no quorum until the device votes. First start "
                      f"{_missing(cluster, running)}, or use 'corosync-setup remove'.")
    plan.check(load)
    if times and not cluster.own.has_device:
        say("Note: The quorum device gets timeouts that fit sbd's watchdog of "
            f"{present.least_watchdog_s} s.")
    say(f"Step: connect to {options.host[0]}.")
    qnetd = Qnetd(options.host[0], options.user, options.places)
    net.update(_qnetd_use(cluster, qnetd, _address(cluster, qnetd, options.host[1]), run))
    load.files = _files(cluster, lambda file: _with(file, net, times))
    _apply(plan, load)
    qdevice.start(run, hosts, [host for host in running.values() if host not in plan.launched])
    qdevice.votes_await(run, list(running.values()))
    return f"The quorum device on {qnetd.name} votes."


def remove(options: Options, run: Run) -> str:
    cluster = Cluster(options)
    is_pair = len(cluster.own.nodes) == 2
    if options.two_node and not is_pair:
        raise Failure(f"--two-node does not suit a cluster of {len(cluster.own.nodes)} nodes.")
    cluster.connect()
    hosts, running, plan = list(cluster.files), cluster.members(), Plan(cluster, run)
    was_two_node = any(WAS_TWO_NODE in f"{host.text}" for host in hosts)
    two_node = is_pair and (options.two_node or (was_two_node and not plan.present.watchdogs_s))
    missing = _missing(cluster, running)
    load = Load(_files(cluster, lambda file: _without(file, two_node)), loss=missing
                and f"Without the device, the cluster would lose quorum. First start {missing}.")
    load.minority, load.allows_minority = Check.MINORITY, load.file.is_majority(cluster.hosts)
    absent = [node.id for node in cluster.absent]
    has_rival = any(old.has_device and old.is_majority(absent)
                    for old in [*plan.in_use.values(), *cluster.files.values()])
    if has_rival and not options.accepts(Check.SECOND_QUORUM):
        raise Refusal(Check.SECOND_QUORUM,
                      f"With the old file and the device, {node_names(cluster.absent)} could have "
                      "a second quorum (split brain). Start the missing machines first. Use "
                      f"{offer(Check.SECOND_QUORUM)} only if they or corosync-qnetd stay off until "
                      "'corosync-setup sync' can reach them.")
    plan.check(load)
    if is_pair:
        pair_note(load.file)
    # corosync-qnetd would give its vote to nodes that do not take part in the reload.
    run.do(f"stop {QDEVICE}",
           [host for host in qdevice.having(hosts, "active") if host not in running.values()],
           ("device_service", "stop"), ("device_service", "start"))
    _apply(plan, load)
    run.keep()
    try:
        qdevice.retire(run, hosts)
    except (Failure, KeyboardInterrupt) as error:
        raise Failure(f"{reason(error)}\nThe quorum device's votes no longer count. Run the same "
                      "command again to complete its removal.") from None
    return "The cluster has no quorum device. corosync-qnetd stays, because it may serve others."


def commands_add(commands: Commands) -> None:
    group = commands.group("device", "add or remove a quorum device")
    more = group.add("add", add, "let a machine with corosync-qnetd vote")
    more.add_argument("host", type=kinds.host, metavar="HOST", help="[USER@]HOST[=ADDRESS]")
    more.add_argument("--algorithm", choices=("ffsplit", "lms"),
                      help="by default ffsplit for an even number of nodes, and otherwise lms")
    # --accept would make this abbreviation ambiguous.
    more.add_argument("--a", dest="algorithm", choices=("ffsplit", "lms"), help=argparse.SUPPRESS)
    less = group.add("remove", remove, "remove the quorum device", "or although nodes are missing")
    less.add_argument("--two-node", action="store_true",
                      help="one of two nodes keeps quorum alone; this needs fencing")

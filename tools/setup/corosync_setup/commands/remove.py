# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command remove, up to its reload.  All named nodes leave in that one reload."""
from .. import Failure, fallback, ids, past
from ..cluster import NO_QUORUM, Cluster, node_names
from ..common.checks import Check, Refusal, offer
from ..common.quorum import DEVICE, NO, WITNESS
from ..forecast import event
from ..host import Host, call_all
from ..judge import Picture
from ..options import Options
from ..picture import rules_of
from ..run import Run, say
from ..services import leftovers, qdevice
from ..settings import Node, Settings
from ..steps.final_leave import FinalLeave
from ..steps.load import KeyChange, Load
from ..steps.plan import Plan
from . import dissolve, node_list, removal_record, witness
from .removal import Removal

CLEAR_FIRST = ("Clear the removed machines before they boot into a network: add 'nocluster' to the "
               "kernel command line, or disconnect them.")


def leaver_names(options: Options) -> list[str]:
    return [name.rpartition("@")[2] for name, _ in options.hosts]


def former(cluster: Cluster, nodes: list[Node]) -> list[Node]:
    """Returns those of the nodes that the node list lacks, also under another id."""
    return [old for old in nodes if not any(
        old.id == node.id or set(old.names) & set(node.names) for node in cluster.own.nodes)]


def _leavers(cluster: Cluster, names: list[str], recorded: list[Node]) -> list[Node]:
    """After an interrupted run, only the record or the file from before may still have a node."""
    olds, nodes = former(cluster, [*recorded, *cluster.nodes_before()]), {}
    for name in names:
        node = cluster.own.node(name) or next((old for old in olds if name in old.names), None)
        if not node:
            raise Failure(f"The node list has no node {name!r}.")
        nodes[node.id] = node
    if all(node.id in nodes for node in cluster.own.nodes):
        raise Refusal(Check.LAST_NODE, "The last node cannot be removed. To destroy the cluster, "
                      "run: " + cluster.options.line("remove", "--dissolve"))
    return [*nodes.values()]


def _connect(cluster: Cluster, nodes: list[Node]) -> dict[int, Host]:
    """Returns the hosts of the leavers.  The cluster gets only those that stay."""
    numbers = {node.id for node in nodes}
    hosts = cluster.gather([node for node in cluster.own.nodes if node.id not in numbers] + nodes)
    cluster.hosts = {number: host for number, host in hosts.items() if number not in numbers}
    cluster.absent = [node for node in cluster.absent if node.id not in numbers]
    cluster.files_read()
    return {number: host for number, host in hosts.items() if number in numbers}


def _last_file(cluster: Cluster, node: Node, host: Host | None) -> Settings | None:
    """Returns its file, unless the host cannot be reached or has joined another cluster since."""
    def is_member() -> bool:
        return any(node.id in members for members, _ in call_all([*cluster.files], "status"))

    if not host:
        check = Check.UNCHECKED_MEMBER
        if is_member() and not cluster.options.accepts(check):
            raise Refusal(check, f"{cluster.errors[node.id]}\n{node.names[0]} is still a member. "
                          f"{offer(check)} removes it without checking what runs there.")
        return None
    file = dissolve.last_file(cluster, host)
    if file and any(other.addresses == ours.addresses for ours in cluster.own.nodes
                    for other in file.nodes if ours != node):
        return file
    if is_member():
        return file or cluster.read(host, cluster.own.text)
    say(f"Note: {host.name} has no corosync.conf of this cluster, so nothing is changed there.")
    return None


def _quorum_check(plan: Plan, nodes: list[Node], after: Picture) -> None:
    """Nothing overrides this.  A reload also ends forced quorum, so only the new file counts."""
    if after.has_quorum:
        return
    missing = ", ".join(each.name for each in after.machines.values() if not each.is_member)
    remedy = qdevice.loss_text(plan.present) or missing and (
        f"First start {missing}. If they are gone for good, remove all dead nodes in one command.")
    raise Refusal(Check.LOST_VOTES, f"Without {node_names(nodes)}, the remaining nodes would have "
                  f"no quorum (votes: {after.answer.votes} present, {after.answer.needed} "
                  f"needed). {remedy}".strip())


def _rivals_check(plan: Plan, unreached: list[Node]) -> None:
    """Machines that the command cannot reach keep the old file, in which they still have votes."""
    cluster, check = plan.cluster, Check.SECOND_QUORUM
    rivals = [*unreached, *cluster.absent]
    numbers = {node.id for node in rivals}
    olds = [rules_of(file) for file in (cluster.own, *plan.in_use.values())
            if file.has_provider and any(node.id in file.votes for node in unreached)]
    answers = {(plan.present.forecast.after(event("resume", numbers & old.votes.keys(), old.spec))
                or fallback.start_answer(old, numbers)).quorum for old in olds}
    # A witness remembers the members that have quorum, and gives no vote to others.
    if not answers - ({NO, WITNESS} if plan.present.has_quorum else {NO}):
        return
    helper = " and the quorum device" * (DEVICE in answers)
    text = (f"With the old corosync.conf{helper}, {node_names(rivals)} could have a second quorum "
            f"after a boot, fence the other nodes and run the same resources. {CLEAR_FIRST}")
    if not cluster.options.accepts(check):
        raise Refusal(check, f"{text}\nNothing was changed. If they are off, use {offer(check)}.")
    plan.run.advice.append(text)


def _is_loaded(plan: Plan, nodes: list[Node]) -> bool:
    """Whether an earlier run has got as far as its reload."""
    files = [*plan.cluster.files.values(), *plan.in_use.values()]
    known = {*plan.present.members, *(node.id for file in files for node in file.nodes)}
    return known.isdisjoint(node.id for node in nodes)


def nodes_remove(cluster: Cluster, nodes: list[Node], run: Run, is_recorded: bool,
                 may_begin: bool = True) -> str:
    """A recorded removal that has been loaded has passed the checks of its Leave."""
    options, reached = cluster.options, _connect(cluster, nodes)
    if not may_begin and any(file.has(node) for file in cluster.files.values() for node in nodes):
        raise Failure("Not all nodes have got the new corosync.conf.")
    last_files = {node.id: file for node in nodes
                  if (file := _last_file(cluster, node, reached.get(node.id)))}
    unreached = [node for node in nodes if node.id not in reached]
    cluster.running(needs_quorum=False)
    files = node_list.changed(cluster, nodes, False, options.two_node, run)
    file, numbers = next(iter(files.values())), [node.id for node in nodes]
    node_list.two_nodes_check(file, options)
    leavers = {number: each.host for number, each in last_files.items()}
    plan = Plan(cluster, run, leavers)
    is_loaded = _is_loaded(plan, nodes)
    leave = FinalLeave(leavers, is_judged=not (is_loaded and is_recorded),
                       unreached=set(numbers) - leavers.keys())
    load = Load(files, minority=Check.MINORITY, leavers=numbers)
    rotation = KeyChange(files, Check.MINORITY, numbers)
    if not is_loaded:
        check = Check.INQUORATE_REMOVAL
        if not cluster.partition()[1] and not options.accepts(check):
            raise Refusal(check, f"{NO_QUORUM} If {node_names(nodes)} will stay off, use "
                          f"{offer(check)}.")
        _quorum_check(plan, nodes, load.pictures(plan.present)[0])
        _rivals_check(plan, unreached)
        # A machine that has lost its corosync.conf gets no Leave, but may still run resources.
        if not options.accepts(Check.FAILED_SERVICE):
            for number in reached.keys() - leavers.keys():
                leftovers.removal_check(reached[number], is_vacated=False)
    # An interrupted change of the key may have left different keys, which only a new one repairs.
    loads = [] if is_loaded and file.has_key_file else [load]
    plan.check(leave, *loads, *[rotation] * file.has_key_file)
    run.advice += [f"{node.names[0]} keeps the cluster's configuration, with any fence devices. If "
                   f"it returns, run there: {past.BY_HAND}" for node in unreached]
    leave.prepare(plan)
    ids.store(run, [*cluster.files], [*nodes, *file.nodes])
    removal_record.write(run, cluster.files, nodes)
    witness.prepare(cluster, file, run)
    load.prepare(plan)
    plan.confirm(leave, *loads)
    if not is_loaded:
        _quorum_check(plan, nodes, plan.state)
    for each in loads:
        each.act(plan)
    run.keep()
    Removal(plan, nodes, [*last_files.values()], leave, load, rotation).finish()
    return node_names(nodes) + (" is no longer a node" if len(nodes) == 1 else
                                " are no longer nodes") + " of the cluster."


def remove(options: Options, run: Run) -> str:
    if options.dissolve:
        return dissolve.dissolve(options, run)
    if not (names := leaver_names(options)):
        raise Failure("Name the nodes that shall be removed.")
    cluster = Cluster(options, leavers=names)
    cluster.own.list_check()
    recorded = removal_record.read(cluster.local)
    nodes = _leavers(cluster, names, recorded)
    return nodes_remove(cluster, nodes, run,
                        {node.id for node in nodes} <= {node.id for node in recorded})

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command remove --dissolve."""
from .. import Failure, past
from ..cluster import Cluster, node_names
from ..common.checks import Check, Refusal, offer
from ..host import Host, call_all
from ..options import Options
from ..run import Run, names, reason
from ..services import qdevice
from ..settings import WITNESS, WITNESS_ID, Settings
from ..steps.final_leave import FinalLeave
from ..steps.plan import Plan
from . import removal_record


def last_file(cluster: Cluster, host: Host) -> Settings | None:
    """An interrupted run may have set the file aside already."""
    text = host.text or host.text_before
    return cluster.read(host, text) if text else None


def _unlisted_check(cluster: Cluster, hosts: list[Host]) -> None:
    """Refuses if the node list on disk lacks a running member, which would not be stopped.

    That happens when an older corosync.conf is put back after a node was added.
    """
    members = {number for numbers, _ in call_all(hosts, "status") for number in numbers}
    unlisted = sorted(members - {node.id for node in cluster.own.nodes})
    with cluster.options.checking(Check.PARTIAL_DISSOLVE):
        if unlisted:
            raise Failure(f"The node list lacks the member with the id {unlisted[0]}, which would "
                          "keep running. Restore the previous file, and run: "
                          + cluster.options.line("sync", "--from", "NODE"))


def _files(cluster: Cluster, run: Run) -> list[Settings]:
    """This machine may have been removed while it was off, and must not end the others' cluster."""
    own, hosts = cluster.own, cluster.gather(cluster.own.nodes)
    if cluster.local not in hosts.values():
        raise Failure("None of the addresses in the node list belongs to this machine. Run the "
                      "command on a member.")
    files = [file for host in hosts.values() if (file := last_file(cluster, host))
             and len(file.nodes) == len(own.nodes) and all(map(own.has, file.nodes))]
    if others := [host for host in hosts.values() if all(host is not f.host for f in files)]:
        raise Refusal(Check.OTHER_CLUSTER,
                      f"The node list of this machine is not that of {names(others)}. Run "
                      "'corosync-setup sync' or 'remove' on a member first. To clear only this "
                      f"machine, run: {past.BY_HAND}")
    _unlisted_check(cluster, list(hosts.values()))
    if absent := node_names(cluster.absent):
        if not cluster.options.accepts(Check.PARTIAL_DISSOLVE):
            raise Refusal(Check.PARTIAL_DISSOLVE,
                          f"{absent} would keep the cluster's configuration, and could start its "
                          "resources. Start the missing machines, or use "
                          f"{offer(Check.PARTIAL_DISSOLVE)}.")
        run.advice.append(f"Run on {absent}: {past.BY_HAND}")
    # The command can be repeated as long as this machine has its file.
    return sorted(files, key=lambda file: file.host is cluster.local)


def dissolve(options: Options, run: Run) -> str:
    cluster = Cluster(options)
    own = cluster.own
    if any([own.node(name.rpartition("@")[2])] != own.nodes for name, _ in options.hosts):
        raise Failure("--dissolve destroys the whole cluster, so only the last node may be named.")
    files = _files(cluster, run)
    hosts = [file.host for file in files]
    plan, leave = Plan(cluster, run), FinalLeave(dict(enumerate(hosts)), is_judged=False)
    plan.check(leave)
    leave.prepare(plan)
    run.keep()
    try:
        plan.confirm(leave)
        leave.act(plan)
        leave.disable(plan)
        if own.has_device:
            qdevice.retire(run, hosts)
        removal_record.delete(run, hosts)
        past.leave(run, files)
    except (Failure, KeyboardInterrupt) as error:
        raise Failure(f"{reason(error)}\nRun the same command again to finish dissolving the "
                      "cluster.") from None
    if WITNESS in own.keys:
        run.advice.append("The witness stays. When no node runs any more, erase it with: "
                          f"corosync-witness erase {own.keys[WITNESS]} "
                          + own.keys.get(WITNESS_ID, "ID"))
    return f"The cluster is dissolved on {names(hosts)}."

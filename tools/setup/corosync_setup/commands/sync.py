# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command sync, which brings the file and the key to nodes that have missed a change."""
from .. import Failure, ids, network, past, uidgid
from ..cluster import Cluster, changes_show, keys_read, node_names, survey
from ..common.checks import Check, Refusal
from ..host import Host, Unreachable
from ..options import Commands, Options
from ..run import Run, names, say
from ..services import pacemaker, qdevice
from ..settings import Node, Settings
from ..steps.load import Load
from ..steps.plan import Plan
from .restart import pending


def _collect(cluster: Cluster, known: Settings, nodes: list[Node]) -> None:
    """A machine that has left for another cluster neither gives nor gets a file."""
    for number, host in cluster.gather(nodes).items():
        try:
            file = None if host.text is None else cluster.read(host, host.text)
        except Unreachable:
            raise
        except Failure as error:
            say(f"Note: {error}")
            cluster.hosts[number] = host
            continue
        if file and (host is cluster.local
                     or any(known.has(node) for node in file.nodes if node.id != number)):
            cluster.hosts[number], cluster.files[host] = host, file
        elif file and not file.is_example:
            say(f"Note: The node list of {host.name} lacks this machine. If {host.name} has left "
                f"the cluster, run '{cluster.options.line('remove', host.name)}'. If this machine "
                f"was removed while it was down, run here: {past.BY_HAND}")
        else:
            say(f"Note: {host.name} has no file of this cluster. If it shall be a node, run: "
                + cluster.options.line("add", host.name))


def _key(file: Settings) -> str | None:
    return keys_read([file])[0]


def _newer_keys(cluster: Cluster, source: Settings) -> list[Host]:
    """Returns the hosts whose keys were written after that of the source."""
    def written(file: Settings) -> float:
        return float(file.host.call("key_time", file.key_path))

    key = _key(source)
    return [host for host, file in cluster.files.items()
            if key and _key(file) not in (None, key) and written(file) > written(source)]


def _unlisted_member(cluster: Cluster, name: str) -> Node | None:
    """Looks for a member in the node lists that the daemons have loaded, and connects to it."""
    for number, found in survey(cluster.hosts, cluster.options).items():
        found.host = cluster.hosts[number]
        node = loaded.node(name) if (loaded := found.loaded()) else None
        if node and node.id in cluster.partition()[0]:
            if node.id not in cluster.hosts:
                _collect(cluster, cluster.own, [node])
            return node
    return None


def _named_source(cluster: Cluster, name: str) -> Settings:
    node = cluster.own.node(name) or _unlisted_member(cluster, name)
    if not node or cluster.hosts.get(node.id) not in cluster.files:
        raise Failure(f"No node {name!r} with a valid file of this cluster was reached.")
    return cluster.files[cluster.hosts[node.id]]


def _newest_source(cluster: Cluster) -> Settings:
    """Returns the newest file.  Where that is in doubt, the administrator decides."""
    version = max((file.version for file in cluster.files.values()), default=0)
    newest = [file for file in cluster.files.values() if file.version == version]
    members, quorate = cluster.partition()
    trusted = [f for f in newest if not quorate or f.host in map(cluster.hosts.get, members)]
    if not trusted:
        doubt = "The newest corosync.conf is only on nodes outside the quorate partition."
    elif other := next((file for file in newest if file.difference(newest[0], True)), None):
        doubt = (f"{newest[0].host.name} and {other.host.name} have the same config_version, but "
                 f"differ in {other.difference(newest[0], True)}.")
    elif len(set(map(_key, trusted)) - {None}) > 1:
        doubt = f"The keys of {names([file.host for file in trusted])} are not all the same."
    elif newer := _newer_keys(cluster, source := next(filter(_key, trusted), trusted[0])):
        doubt = f"The key of {names(newer)} is newer than that of {source.host.name}."
    else:
        return source
    raise Refusal(Check.UNCLEAR_SOURCE, f"{doubt} Name the node whose files are right: "
                  + cluster.options.line("sync", "--from", "NODE"))


def _survey(cluster: Cluster) -> Settings:
    """This machine may be the outdated one, so the node list of the source decides."""
    _collect(cluster, cluster.own, cluster.own.nodes)
    name = cluster.options.source
    source = _named_source(cluster, name) if name else _newest_source(cluster)
    if more := [node for node in source.nodes
                if not cluster.own.has(node) and cluster.hosts.get(node.id) is not source.host]:
        _collect(cluster, source, more)
        source = source if name else _newest_source(cluster)
    cluster.hosts = {n.id: cluster.hosts[n.id] for n in source.nodes if n.id in cluster.hosts}
    cluster.absent = [node for node in cluster.absent if source.has(node)]
    if cluster.local not in cluster.hosts.values():
        raise Failure(f"The file of {source.host.name} does not list this machine. Stop corosync "
                      "here, delete corosync.conf, and run 'corosync-setup add' on a member.")
    return source


def _source_check(plan: Plan, number: int, source: Settings) -> None:
    """The file may have been edited by hand, so no command has checked it yet."""
    if source.has_key_file and not _key(source):
        raise Failure(f"{source.host.name} has no key file. Run 'corosync-setup key'.")
    # Only this check reads the real key and uidgid.d, which are copied too.
    if plan.cluster.found[number].is_invalid():
        source.host.call("restart_check")
    # Each member is compared, because a line without effect counts as loaded on its own node.
    for member, loaded in plan.in_use.items():
        if member in plan.present.members:
            source.validity_check(loaded)
    for kind, text in source.remarks.notable():
        say(f"{kind.capitalize()}: corosync -t on {source.host.name}: {text}")


def _advise(cluster: Cluster, files: dict[int, Settings], running: dict[int, Host], run: Run
            ) -> None:
    for number, host in cluster.hosts.items():
        if number not in running:
            run.advice.append(f"corosync is not running on {host.name}. Run: "
                              + cluster.options.line("start", host.name))
        elif needs := pending(files[number]):
            run.advice.append(f"{host.name} uses the old {', '.join(needs)} until you run: "
                              + cluster.options.line("restart", host.name))


def sync(options: Options, run: Run) -> str:
    cluster = Cluster(options)
    source = _survey(cluster)
    hosts = list(cluster.hosts.values())
    behind = [host for host in hosts if options.source or host not in cluster.files
              or source.difference(cluster.files[host], is_strict=True)]
    gone = {node.id: node for file in cluster.files.values() for node in file.nodes
            if all(node.id != listed.id for listed in source.nodes)}
    files = {node.id: cluster.read(host, network.text_for(source, host, node)) if host in behind
             else cluster.files[host]
             for node in source.nodes if (host := cluster.hosts.get(node.id))}
    for old, new in {(file.host.text, file.text) for file in files.values() if file.host in behind}:
        changes_show(run, old, new)
    plan = Plan(cluster, run)
    first = next(number for number, host in cluster.hosts.items() if host is source.host)
    _source_check(plan, first, source)
    load = Load({first: source, **files}, plan.present.machines[first].key,
                minority=Check.MINORITY, merges=True, mode=source.host.mode)
    plan.check(load)
    inside = plan.members(plan.present).values()
    # A Pacemaker that was outside would bring the removed nodes back, and have them fenced.
    paused = [host for host in pacemaker.running(behind) if gone and host not in inside]
    pacemaker.vacate(run, paused)
    resumption = run.way_back[:]
    if key := _key(source):
        run.key_write({host: source if host in behind else cluster.files[host] for host in hosts},
                      key)
    uidgid.copy(run, source.host, hosts)
    load.prepare(plan)
    ids.store(run, hosts, [*source.nodes, *gone.values()])
    plan.confirm(load)
    if not any(host in inside for host in behind):
        # A node may join at any moment now, and its old files would be of no use to it.
        run.way_back = resumption[:]
    load.act(plan)
    run.way_back = resumption
    running = plan.members(plan.state)
    _advise(cluster, files, running, run)
    load.verify(plan)
    qdevice.follow(run, source, hosts, running.values(), plan.launched)
    qdevice.retire(run, [host for host in hosts if host in cluster.files
                         and cluster.files[host].has_device and not source.has_device])
    for node in gone.values():
        pacemaker.forget(run, hosts, node)
    pacemaker.start(run, paused)
    run.keep()
    if missing := [node for node in source.nodes if node.id not in cluster.hosts]:
        raise Failure("\n".join([f"{node_names(missing)} could not be brought up to date. Run the "
                                 "command again later.", *run.advice]))
    return f"All nodes have the files of {source.host.name}."


def commands_add(commands: Commands) -> None:
    commands.add("sync", sync, "copy corosync.conf and the key to outdated nodes").add_argument(
        "--from", dest="source", metavar="NODE", help="copy the files of this node, not the newest")

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The commands init, add and key, and the command line of remove.

Each one works out the state that it wants, and does only the steps that are missing.  So a second
run completes an interrupted one without a journal.
"""
import secrets
import socket
import time
from contextlib import nullcontext
from itertools import count

from .. import Failure, ids, network, options as kinds, past, uidgid
from ..cluster import Cluster, changes_show, equal_check, keys_read
from ..common import probe
from ..common.checks import Check, Refusal
from ..host import Host, call_all
from ..options import HOST_HELP, Commands, Options
from ..picture import rules_of
from ..run import Run, names, reason, say
from ..services import node_state, pacemaker, pacemaker_key, qdevice
from ..settings import Node, Settings
from ..status import failover
from ..steps.join import FirstJoin
from ..steps.load import KEY_BYTES, KeyChange, Load
from ..steps.plan import Plan
from . import node_list, witness
from .newcomer import Newcomer
from .remove import remove

GROW = "To add a machine to that cluster, run 'corosync-setup add HOST' on a member."
CATCH_UP = "If it has only missed a change of this cluster, run 'corosync-setup sync'."


def _is_fresh(host: Host, wanted: Settings, advice: str) -> bool:
    """Whether the host still needs the file.  A host of another cluster is refused."""
    if host.text is not None:
        file = Settings(host, host.text)
        if not file.difference(wanted):
            return False
        if not file.is_example:
            raise Refusal(Check.OTHER_CLUSTER,
                          f"{host.name} has the configuration of a cluster already "
                          f"({file.keys.get('totem.cluster_name', 'without a name')}). {advice}\n"
                          "If that configuration is no longer needed, stop corosync there and "
                          "delete corosync.conf.")
    return True


def _node_make(host: Host, number: int, addresses: dict[int, str]) -> Node:
    if len(set(addresses.values())) < len(addresses):
        raise Failure(f"{host.name} does not have an address of its own for each link.")
    is_address = ":" in host.name or host.name.replace(".", "").isdigit()
    return Node.make(host.hostname if is_address else host.name, number, addresses)


def _first_file(options: Options, hosts: list[Host], given: list[list[str]]) -> Settings:
    lists = [network.addresses_given(host, words, options.links)
             or [*filter(None, [network.address_by_name(host)])]
             for host, words in zip(hosts, given)]
    # If no name has a usable address, the default route decides.  Nothing is sent there.
    known = next((addresses[0] for addresses in lists if addresses), network.FAR_AWAY)
    nodes = [_node_make(host, number, dict(enumerate(
             addresses or [network.address_towards(host, 0, known)])))
             for number, host, addresses in zip(count(1), hosts, lists)]
    if len({len(node.addresses) for node in nodes}) > 1:
        raise Failure("All hosts need the same number of addresses.")
    return Settings.first(hosts[0], options.name, nodes, options.two_node)


def init(options: Options, run: Run) -> str:
    given = options.hosts or [(socket.gethostname(), [])]
    say(f"Step: connect to {', '.join(name for name, _ in given)}.")
    hosts = [options.connect(name) for name, _ in given]
    try:
        file = _first_file(options, hosts, [words for _, words in given])
    except Failure as error:
        for host in hosts:
            if host.text is not None and not Settings(host, host.text).is_example:
                raise Failure(f"{error}\n{host.name} is in a cluster already. {GROW}") from None
        raise
    node_list.two_nodes_check(file, options)
    fresh = [host for host in hosts if _is_fresh(host, file, GROW)]
    keys = set(call_all([host for host in hosts if host not in fresh], "key_read", None)) - {None}
    if len(keys) > 1:
        raise Refusal(Check.DIFFERENT_KEYS,
                      "The hosts have different keys. Run 'corosync-setup sync'.")
    if fresh:
        past.check(file, fresh, [host for host in hosts if host not in fresh], options)
    files = {number: Settings(host, file.text) for number, host in enumerate(hosts, 1)}
    cluster = Cluster(options, file)
    cluster.hosts = {number: each.host for number, each in files.items() if each.host not in fresh}
    cluster.files = {host: files[number] for number, host in cluster.hosts.items()}
    plan, join = Plan(cluster, run, dict(enumerate(hosts, 1))), FirstJoin(files, files, fresh)
    plan.check(join)
    changes_show(run, None, file.text)
    if managers := [host.name for host in pacemaker.running(fresh)]:
        run.advice.append("To start Pacemaker again, run: " + options.line("start", *managers))
    # In this order, a host that has the file also has the key, and no daemon with an older file.
    join.prepare(plan)
    past.set_aside(run, file, fresh)
    run.key_write(dict.fromkeys(hosts, file), keys.pop() if keys else secrets.token_hex(KEY_BYTES))
    pacemaker_key.copy(run, [host for host in hosts if host not in fresh], fresh)
    run.texts_write({host: file.text for host in fresh})
    ids.store(run, hosts, file.nodes)
    plan.confirm(join)
    join.act(plan)
    if not fresh:
        run.advice.append(f"The cluster existed already. {GROW}")
    join.verify(plan)
    return f"The cluster runs with quorum on {names(hosts)}."


def _newcomer(cluster: Cluster, host: Host, running: dict[int, Host], placeholder: Node | None
              ) -> Node:
    model = next(node for node in cluster.own.nodes if node.id in running)
    options, used = cluster.options, running[model.id].call("addresses")
    addresses = network.addresses_given(host, options.hosts[0][1], options.links) or [
        network.address_towards(host, link, used.get(str(link))) for link in model.addresses]
    if len(addresses) != len(model.addresses):
        raise Failure(f"{host.name} needs one address for each of {len(model.addresses)} links.")
    if placeholder:
        say(f"Note: {host.name} gets the entry of node {placeholder.id}, which has no address.")
        number = placeholder.id
    else:
        known = ids.highest(list(cluster.files), cluster.own.nodes + cluster.nodes_before())
        number = max(known, *cluster.partition()[0]) + 1    # The files may lack a member.
    return _node_make(host, number, dict(zip(model.addresses, addresses)))


def _listed(file: Settings, host: Host) -> Node | None:
    """Returns the node that the host is, whatever it is called."""
    return next((node for node in file.nodes for name in node.addresses.values()
                 for address in probe.resolve(name)
                 if network.is_usable(address) and host.call("is_own", address)), None)


def _waits_for_vote(plan: Plan, node: Node) -> bool:
    """Whether the members would lose quorum if they expected the vote before the node joins."""
    cluster, own = plan.cluster, plan.cluster.own
    if any(file.has(node) for file in cluster.files.values()):
        # An interrupted run has just added it.
        before = cluster.nodes_before() if own.has(node) else own.nodes
        return (node.keys.get("quorum_votes") == "0" and bool(before)
                and all(node.id != old.id for old in before))
    needs_vote = len(own.nodes) > 1 and (own.has_device or "quorum.last_man_standing" in own.keys)
    return not (needs_vote or plan.present.loaded(rules_of(own.changed(node, True, False))
                                                  ).has_quorum)


def _voted(file: Settings, node: Node, two_node: bool) -> Settings:
    changes: dict[str, str | None] = {f"nodelist.node.{file.nodes.index(node)}.quorum_votes": None}
    if expected := int(file.keys.get("quorum.expected_votes", 0)):
        changes["quorum.expected_votes"] = str(expected + 1)
    if two_node:
        changes["quorum.two_node"] = "1"
    return file.assigned(changes)


def promises_s(file: Settings, times: str) -> float:
    """Returns for how long a daemon that starts for the first time may be bound to absent nodes.

    It cannot know what an earlier one has promised, so it assumes the leases of patience.
    """
    keys = {name: int(value) for name, value in failover.KEY.findall(times)}
    usual_ms = file.remarks.excluded_ms
    if keys.get("long_silence", 0) <= keys.get("usual_silence", 0):
        return usual_ms / 1000
    long_ms = max(keys["long_silence"], keys.get("token", 0) + 1000)
    return (long_ms * 1.01 + 2000) / 1000


def _vote_give(plan: Plan, files: dict[int, Settings], vote: Load) -> None:
    """While a node is absent, the vote of a new one counts only after its promises."""
    plan.run.keep()
    new = [*files.values()][-1]
    if len(new.nodes) > 2 and plan.run.step("wait until the vote of the new node can count",
                                            [new.host]):
        time.sleep(promises_s(new, new.host.call("survey_times")))
    for file in files.values():
        if file.host.text != file.text:
            file.host.text_before, file.host.text = file.host.text, file.text
    plan.do(vote)


def _candidate(cluster: Cluster, host: Host) -> tuple[Node, bool]:
    """Connects to the other nodes.  Returns the node of the host, and whether a file lists it."""
    placeholder = next((node for node in cluster.own.nodes if node.is_placeholder), None)
    cluster.connect(_listed(cluster.own, host) or placeholder)
    listed = next(filter(None, (_listed(file, host) for file in cluster.files.values())), None)
    running = cluster.running(needs_quorum=listed is None)
    node = listed or _newcomer(cluster, host, running, placeholder)
    if not listed and cluster.own.node(node.names[0]):
        raise Failure(f"Another node has the name {node.names[0]} already.")
    return node, listed is not None


def add(options: Options, run: Run) -> str:
    cluster = Cluster(options)
    cluster.own.list_check()
    host = options.connect(options.hosts[0][0])
    node, is_listed = _candidate(cluster, host)
    plan, others = Plan(cluster, run, {node.id: host}), list(cluster.files)
    if votes_later := _waits_for_vote(plan, node):
        node.keys["quorum_votes"] = "0"
    load = Load(node_list.changed(cluster, [node], True, options.two_node and not votes_later, run),
                allows_minority=is_listed, newcomers=[node.id],
                loss=qdevice.loss_text(plan.present))
    file = load.file
    fresh = [host] * _is_fresh(host, file, CATCH_UP)
    starters = [host] * (not pacemaker.in_use([host]))
    has_foreign_cib = past.check(file, starters, others, options)
    keys = set(keys_read(load.files.values())) if file.has_key_file else set()
    if len(keys) > 1 or None in keys:
        raise Refusal(Check.DIFFERENT_KEYS,
                      "The nodes do not all have the same key file. Run 'corosync-setup sync'.")
    qdevice.newcomer_check(file, host, plan.present)
    if load.loss and load.costs_quorum(plan.present):
        raise Refusal(Check.LOST_VOTES, load.loss)
    own = Settings(host, network.text_for(file, host, node))
    files = {**load.files, node.id: own}
    join = FirstJoin(files, [node.id], fresh)
    votes = [Load({n: _voted(each, node, options.two_node) for n, each in files.items()},
                  mode=file.host.mode)] if votes_later else []
    node_list.two_nodes_check([load, *votes][-1].file, options)
    plan.check(load, join, *votes)
    if votes_later:
        say(f"Note: {host.name} gets its vote only after it has joined, so that the cluster "
            "stays quorate.")
    join.prepare(plan)
    past.set_aside(run, file, fresh)
    for secret in keys:
        run.key_write({host: own}, secret)
    has_key = pacemaker_key.copy(run, [each for each in others if each is not host], [host])
    uidgid.copy(run, file.host, [host])
    witness.prepare(cluster, file, run)
    members = dict(sorted(plan.members(plan.present).items(),
                          key=lambda item: item[1] is not cluster.local))
    is_unused = not is_listed and not pacemaker.runs(host)
    with node_state.recorded_down(run, node, members, others) if is_unused else nullcontext():
        load.prepare(plan)
        run.texts_write({new: own.text for new in fresh}, file.host.mode)
        ids.store(run, [*others, host], file.nodes)
        plan.confirm(load, join)
        # The new vote is expected from the reload on, so the start comes first.
        join.act(plan)
        load.act(plan)
    if pacemaker.running(others):
        # Pacemaker may know the node by now, and would fence it if it were taken away again.
        run.keep()
    try:
        load.verify(plan)
        qdevice.follow(run, file, [*others, host], plan.members(plan.state).values(), plan.launched)
        for vote in votes:
            _vote_give(plan, files, vote)
    except (Failure, KeyboardInterrupt) as error:
        raise Failure(f"{reason(error)}\nRun the same command again to complete the addition."
                      ) from None
    witness.follow(plan, file, plan.hosts)
    try:
        Newcomer(plan, node, host, has_key, has_foreign_cib).pacemaker_start()
    except (Failure, KeyboardInterrupt) as error:
        raise Failure(f"{reason(error)}\n{host.name} has been added. To start Pacemaker there, or "
                      "to wait for it, run: " + options.line("start", node.names[0])) from None
    return f"{host.name} is node {node.id} of the cluster."


def key(options: Options, run: Run) -> str:
    cluster = Cluster(options)
    if not cluster.own.has_key_file:
        raise Failure("The cluster uses no key file. corosync.conf needs 'crypto_cipher: aes256', "
                      "'crypto_hash: sha256' and no totem.key on all nodes; then this command "
                      "makes the file.")
    cluster.connect()
    equal_check(list(cluster.files.values()))
    cluster.running(needs_quorum=False)
    plan, load = Plan(cluster, run), KeyChange(cluster.numbered())
    plan.check(load)
    plan.do(load)
    return "The cluster uses a new key."


def commands_add(commands: Commands) -> None:
    first = commands.add("init", init, "create an encrypted cluster, and start it")
    more = commands.add("add", add, "add a machine to this cluster")
    less = commands.add("remove", remove, "remove nodes, and change the key",
                        "also if the cluster has no quorum, or ssh does not reach a member")
    commands.add("key", key, "give all nodes a new key")
    first.add_argument("hosts", nargs="*", type=kinds.host, metavar="HOST", help=HOST_HELP)
    first.add_argument("--name", type=kinds.name, default="cluster", help="the name of the cluster")
    more.add_argument("hosts", nargs=1, type=kinds.host, metavar="HOST", help=HOST_HELP)
    less.add_argument("hosts", nargs="*", type=kinds.host, metavar="HOST",
                      help="the name or address of a node; name all dead nodes together")
    less.add_argument("--dissolve", action="store_true",
                      help="remove all nodes, which stops the resources and destroys the cluster")
    for each in first, more:
        each.add_argument("--link", type=kinds.network, action="append", default=[], dest="links",
                          metavar="NETWORK",
                          help="the network of the next link, such as 10.1.0.0/24")
    for each in first, more, less:
        each.add_argument("--two-node", action="store_true",
                          help="set two_node, so that one of two nodes is quorate; needs fencing")

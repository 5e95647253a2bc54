# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command witness, and what add and remove do about a witness.

A witness is tested before any file names it, and erased only when no daemon uses it any more.
"""
import argparse
import secrets

from .. import Failure, witness_advice, witness_kinds
from ..cluster import Cluster, changes_show, equal_check, node_names, pair_note
from ..common.checks import Check, Refusal
from ..common.waiting import until
from ..common.witness import leftover
from ..host import Host, Unreachable, call_all
from ..judge import Picture
from ..options import Commands, Options
from ..picture import witnessed
from ..run import Run, reason, say
from ..services import pacemaker
from ..settings import WITNESS, WITNESS_ID, WITNESS_PREFERRED, WITNESS_TIMEOUT, Settings
from ..steps.load import GONE_FOR_GOOD, Load
from ..steps.plan import Plan
from ..witness_state import Content, faults, states

PATIENCE_S = 30
PROXMOX_FILE = "/etc/pve/corosync.conf"
Files = dict[int, Settings]     # by the id of the node


def _hosts(files: Files) -> list[Host]:
    return [file.host for file in files.values()]


def _named(files: Files) -> dict[str, str]:
    """Returns the path and the id.  After an interrupted run, the files may have several."""
    return {file.keys[WITNESS]: file.keys.get(WITNESS_ID, "").lower()
            for file in files.values() if WITNESS in file.keys}


def _assigned(files: Files, changes: dict[str, str | None]) -> Files:
    """A file that an interrupted run has changed already may need the next version too."""
    result = {number: file.assigned(changes) for number, file in files.items()}
    version = max(file.version for file in result.values())
    result.update({number: file.assigned({"totem.config_version": str(version)})
                   for number, file in result.items() if file.version < version})
    equal_check(list(result.values()))
    return result


def _load(files: Files, plan: Plan) -> None:
    """The plan has checked the final state, before the id of a new witness was known."""
    load = Load(files)
    changes_show(plan.run, load.file.host.text, load.file.text)
    load.inherit(plan)
    plan.do(load)


def _reread(hosts: dict[int, Host]) -> Files:
    for host in hosts.values():
        host.begin("look")
    return {number: Settings(host, host.text or "") for number, host in hosts.items()}


def _loosen(files: Files, run: Run) -> None:
    """Notes the witness of these files, before they lose its keys."""
    keeper = _hosts(files)[0]
    for path, id_ in {} if run.dry else _named(files).items():
        run.way_back.append((keeper, "witness_note", (path, None)))
        keeper.call("witness_note", path, id_)


def _loose(files: Files) -> list[tuple[Host, str, str]]:
    """Returns the host with the note, the path and the id."""
    return [(host, path, id_) for host in _hosts(files)
            for path, id_ in host.call("witness_loose").items()]


def _sweep(files: Files, run: Run) -> None:
    """Erases the witnesses that the files have named before.  The files are those of all nodes."""
    for keeper, path, id_ in _loose(files):
        try:
            if _named(files).get(path) != id_ and run.step(f"erase the witness {path}", [keeper]):
                call_all(_hosts(files), "witness_release", path)
                keeper.call("witness_tool", "erase", path, id_)
        except Unreachable:
            raise
        except Failure as error:
            say(f"Warning: {error}\n{leftover(path, id_)}")
        if not run.dry:
            keeper.call("witness_note", path, None)


def _retirement_await(hosts: list[Host], run: Run) -> None:
    hosts = run.step("wait until the witness no longer counts", hosts)
    until(PATIENCE_S, "The quorum settings in use have not changed", lambda: [
        f"{host.name} still counts the witness."
        for host, state in zip(hosts, states(hosts)) if state.state])


def _probe(files: Files, path: str, old_id: str | None) -> None:
    """The hosts take turns, because each opens a device exclusively."""
    say(f"Step: check {path} on all nodes.")
    said = [host.call("witness_tool", "probe", path, *filter(None, [old_id]))[1]
            for host in _hosts(files)]
    for line in dict.fromkeys("\n".join(filter(None, said)).splitlines()):
        say(f"Warning: {line.removeprefix('corosync-witness: ').removeprefix('warning: ')}")


def _served_warn(files: Files, path: str) -> None:
    """A node that serves a directory sees another type of file system, or is named in the mount."""
    mounts = [host.call("witness_mount", path) for host in _hosts(files)]
    signs = {f"addr={address}" for file in files.values() for node in file.nodes
             for address in node.addresses.values()}
    if len({kind for kind, *_ in mounts}) > 1 or any(
            word in signs or word.startswith("/dev/drbd") for words in mounts for word in words):
        say(f"Warning: A node of this cluster seems to serve {path}. The witness helps only if its "
            "storage survives the failure of either half of the nodes.")


def _sharing_check(files: Files, path: str, id_: str) -> None:
    """The second round finds a cache that still answers with the first."""
    say("Step: check that each node reads what the others write to the witness.")
    # After the probe, a client of NFS remembers the file as missing until it opens the directory.
    call_all(_hosts(files), "witness_list", path)
    for count in 1, 2:
        for number, file in files.items():
            file.host.call("witness_tool", "mark", path, id_, str(number), str(count))
        for host in _hosts(files):
            content = Content.fetch(host, path)
            for number, file in files.items():
                if content.id != id_ or content.writes.get(number) != count:
                    raise Failure(f"{host.name} does not read what {file.host.name} has written.")


def _unshared(error: object, path: str) -> Refusal:
    return Refusal(Check.WITNESS_STORAGE, f"{error}\n{path} must be the same storage on all nodes, "
                   "and the nodes must not cache it.")


def _create(files: Files, path: str, run: Run) -> str:
    """Returns the id of a new witness that has passed the test."""
    keeper = _hosts(files)[0]
    run.step(f"make the witness {path}", [keeper])
    call_all(_hosts(files), "witness_release", path)
    run.way_back.append((keeper, "witness_discard", (path,)))
    id_: str = keeper.call("witness_create", path, ",".join(map(str, sorted(files))))
    try:
        _sharing_check(files, path, id_)
    except Unreachable:
        raise
    except Failure as error:
        raise _unshared(error, path) from None
    return id_


def _content(host: Host, path: str) -> Content:
    """The id is empty if the host finds no witness there."""
    try:
        return Content.fetch(host, path)
    except Unreachable:
        raise
    except Failure:
        return Content("", frozenset(), {})


def _reuse_check(files: Files, path: str, run: Run) -> None:
    """Refuses while the old witness still exists, if a new one would fail its test.

    Only the daemons may write to the old one.  They may do so at any time, so the first host reads
    it before and after the others.
    """
    keeper, *others = _hosts(files)
    say(f"Step: check that all nodes reach the same {path}.")
    first, *contents, last = (_content(host, path) for host in (keeper, *others, keeper))
    for host, content in zip(others, contents):
        is_current = all(first.writes.get(node, 0) <= count <= last.writes.get(node, count)
                         for node, count in content.writes.items())
        if content.id != first.id or not is_current:
            raise _unshared(f"{keeper.name} and {host.name} do not read the same witness. Check "
                            "the mounts. Nothing was erased.", path)
    if not run.dry and not path.startswith("/dev/"):
        # A directory has room for a second witness, with which the nodes can test their writes.
        sample = f"{path}.{secrets.token_hex(4)}"
        _create(files, sample, run)
        keeper.call("witness_discard", sample)
        run.way_back.remove((keeper, "witness_discard", (sample,)))


def _faults(files: Files) -> list[str]:
    return faults({number: file.host for number, file in files.items()})


def _record_await(files: Files, path: str, run: Run) -> None:
    """The keys of the daemons may still be those of the witness before, so the storage is read."""
    hosts = run.step("wait until the witness has recorded all nodes", _hosts(files))
    until(PATIENCE_S, "The witness has not come into use", lambda: _faults(files) or [
        "It has no record of all nodes."] * (Content.fetch(hosts[0], path).heirs != set(files)))


def _install(files: Files, path: str, keys: dict[str, str | None], plan: Plan) -> None:
    run = plan.run
    if run.dry:
        run.step(f"make and test the witness {path}, write corosync.conf and reload", _hosts(files))
        return
    new = _assigned(files, {WITNESS: path, WITNESS_ID: _create(files, path, run), **keys})
    erasure = run.way_back[-1]
    try:
        _loosen(files, run)
        _load(new, plan)
        _record_await(new, path, run)
    finally:
        # On the way back, the daemons give up the witness before it is erased.
        run.way_back.remove(erasure)
        run.way_back.insert(0, erasure)
    run.keep()
    _sweep(new, run)


def _withdraw(old: Files, new: Files, plan: Plan) -> None:
    _loosen(old, plan.run)
    _load(new, plan)
    _retirement_await(list(plan.members(plan.state).values()), plan.run)
    plan.run.keep()


def _without(files: Files, present: Picture, two_node: bool) -> Files:
    """sbd without a disk would reset the node that is left alone with two_node."""
    changes = dict.fromkeys(key for file in files.values() for key in file.witness_removal())
    if two_node or (changes and present.watchdogs_s):
        changes["quorum.two_node"] = "1" if two_node else None
    return _assigned(files, changes)


def _connected(options: Options, run: Run) -> tuple[Cluster, Files, Plan]:
    options.greeting = "enter"
    cluster = Cluster(options)
    cluster.own.list_check()
    cluster.connect()
    if cluster.local not in cluster.files:
        raise Failure("None of the addresses in the node list belongs to this machine. Run the "
                      "command on a member.")
    return cluster, cluster.numbered(), Plan(cluster, run)


def _preference(cluster: Cluster) -> dict[str, str | None]:
    if not (name := cluster.options.preferred):
        return {}
    if not (node := cluster.own.node(name)):
        raise Failure(f"The node list has no node {name!r}.")
    return {WITNESS_PREFERRED: str(node.id)}


def _tuning(cluster: Cluster) -> dict[str, str | None]:
    """Returns the keys that a new witness takes over from the old one."""
    old = cluster.own.keys
    return {key: old[key] for key in (WITNESS_PREFERRED, WITNESS_TIMEOUT) if key in old}


def _suitability_check(cluster: Cluster) -> None:
    if obstacle := cluster.own.witness_obstacle():
        raise Refusal(Check.WITNESS_SETTINGS, obstacle)
    running = cluster.running(needs_quorum=True)
    if missing := [node for node in cluster.own.nodes if node.id not in running]:
        raise Refusal(Check.WITNESS_SETTINGS,
                      f"A new witness must be tested from all nodes. Start {node_names(missing)} "
                      "first.")


def _works(files: Files, path: str) -> bool:
    return (len({(file.keys.get(WITNESS), file.keys.get(WITNESS_ID))
                 for file in files.values()}) == 1 and path in _named(files)
            and not any(key in (WITNESS, WITNESS_ID)
                        for file in files.values() for key in file.remarks.changes)
            and not _faults(files))


def _proxmox_lines(verb: str, keys: dict[str, str | None]) -> str:
    return "\n".join([f"{verb} the section quorum of {PROXMOX_FILE}, and raise config_version:",
                      *(f"    {key.removeprefix('quorum.')}: {keys[key]}" for key in keys)])


def _keep(files: Files, path: str, keys: dict[str, str | None], plan: Plan) -> str:
    """The witness works already, so at most the preferred node changes."""
    run, new = plan.run, _assigned(files, keys)
    if any(new[number].text != file.text for number, file in files.items()):
        if plan.present.is_proxmox:
            run.advice.append(_proxmox_lines("Write this line into", keys))
        else:
            _load(new, plan)
            run.keep()
    _sweep(files, run)
    return f"The witness {path} works already."


def _path_clear(files: Files, path: str, plan: Plan) -> Files:
    """Checks the path, and frees it of this cluster's earlier witness.  Returns the files then."""
    run, present = plan.run, plan.present
    loose = {place: id_ for _, place, id_ in _loose(files)}
    old_id = {**loose, **_named(files)}.get(path)
    _probe(files, path, old_id)
    if old_id is not None:
        _reuse_check(files, path, run)
    if not path.startswith("/dev/"):
        _served_warn(files, path)
    witness_kinds.warn(_hosts(files), path)
    if path in _named(files):
        new = _without(files, present, False)
        _race_warn(file := next(iter(new.values())), _hosts(files))
        _withdraw(files, new, plan)
        files = files if run.dry else _reread({n: file.host for n, file in files.items()})
        say("Note: The cluster has no witness until the new one is in use."
            + " Until then two_node counts." * file.is_on("quorum.two_node"))
    elif not _named(files) and any(each.state for each in states(_hosts(files))):
        _withdraw(files, files, plan)
    _sweep(files, run)
    return files


def _make(options: Options, run: Run) -> str:
    cluster, files, plan = _connected(options, run)
    present = plan.present
    path, keys = options.path, _preference(cluster)
    _suitability_check(cluster)
    _without(files, present, False)     # This compares the other keys of the files.
    plan.check(Load(files, rules=witnessed(cluster.own)))
    if managers := pacemaker.running(_hosts(files)):
        run.advice += witness_advice.with_witness(pacemaker.cib(managers[0]))
    run.advice.append("A witness does not help replicas, which need their own majority.")
    if _works(files, path):
        return _keep(files, path, keys, plan)
    if present.is_proxmox and _named(files):
        raise Failure("The cluster has a witness. First run: " + options.line("witness", "remove"))
    keys = {**_tuning(cluster), **keys}
    files = _path_clear(files, path, plan)
    if not present.is_proxmox:
        _install(files, path, keys, plan)
        return f"The witness {path} lets either half of the nodes stay quorate."
    if run.dry:
        run.step(f"make and test the witness {path}", _hosts(files))
    else:
        keys = {WITNESS: path, WITNESS_ID: _create(files, path, run), **keys}
        run.advice.insert(0, _proxmox_lines("Add these lines to", keys))
    return f"The witness {path} is made and tested, but is not in use yet."


def _race_warn(file: Settings, hosts: list[Host]) -> None:
    """The delay of fencing may have been deleted because of the witness."""
    for host in pacemaker.running(hosts)[:1] if file.is_on("quorum.two_node") else ():
        for line in witness_advice.with_two_node(pacemaker.cib(host)):
            say(f"Warning: {line}")


def _remove(options: Options, run: Run) -> str:
    cluster, files, plan = _connected(options, run)
    present = plan.present
    own, running = cluster.own, cluster.running(needs_quorum=False)
    if options.two_node and len(own.nodes) != 2:
        raise Failure(f"--two-node does not suit a cluster of {len(own.nodes)} nodes.")
    if not own.is_majority(running):
        raise Refusal(Check.MINORITY_CHANGE,
                      "A witness can be removed only while more than half of the nodes run. Start "
                      f"{node_names([node for node in own.nodes if node.id not in running])} "
                      f"first. {GONE_FOR_GOOD}")
    new = _without(files, present, options.two_node)
    file = next(iter(new.values()))
    plan.check(Load(new))
    if len(file.nodes) == 2:
        pair_note(file)
    _race_warn(file, list(running.values()))
    if not present.is_proxmox:
        _withdraw(files, new, plan)
    elif _named(files):
        _loosen(files, run)
        if options.two_node and not own.is_on("quorum.two_node"):
            run.advice.append("In the same change, add the line 'two_node: 1' there.")
        run.advice.append(f"Then erase the witness with: {options.line('witness', 'remove')}")
        return _proxmox_lines("Delete these lines from", {
            key: value for key, value in own.keys.items()
            if key.startswith("quorum.") and key not in file.keys})
    else:
        _retirement_await(list(running.values()), run)
    _erase(cluster, new, run)
    return "The cluster has no witness."


def _erase(cluster: Cluster, files: Files, run: Run) -> None:
    if not cluster.absent:
        _sweep(files, run)
    elif _loose(files):
        run.advice.append("When all nodes are back and have their files, erase the witness with: "
                          + cluster.options.line("witness", "remove"))


def prepare(cluster: Cluster, file: Settings, run: Run) -> None:
    """Comes before the nodes get this file, which has another node list."""
    if WITNESS in cluster.own.keys and WITNESS not in file.keys:
        say("Note: A witness belongs to one set of nodes, so this change removes it.")
        _race_warn(file, list(cluster.files))
        _loosen(cluster.numbered(), run)


def _renew(files: Files, plan: Plan) -> None:
    old, keys = plan.cluster.own.keys, _tuning(plan.cluster)
    if old.get(WITNESS_PREFERRED, "") not in map(str, files):
        keys[WITNESS_PREFERRED] = None
    _probe(files, old[WITNESS], None)
    _install(files, old[WITNESS], keys, plan)


def follow(plan: Plan, file: Settings, hosts: dict[int, Host]) -> None:
    """Comes after that change, which stays.  An even number of nodes gets the witness anew."""
    cluster, run, members = plan.cluster, plan.run, plan.members(plan.state)
    path = cluster.own.keys.get(WITNESS)
    if run.dry or WITNESS in file.keys or not (path or _loose(cluster.numbered())):
        return
    run.keep()
    again = cluster.options.line("witness", path or "PATH")
    try:
        files = _reread(hosts)
        _retirement_await(list(members.values()), run)
        _erase(cluster, files, run)
        if path and not file.witness_obstacle() and len(members) == len(file.nodes):
            _renew(files, plan)
        else:
            run.advice.append("The cluster has no witness any more. With an even number of nodes "
                              f"that all run, make a new one with: {again}")
    except (Failure, KeyboardInterrupt) as error:
        raise Failure(f"{reason(error)}\nThe nodes have changed, but they have no witness. To "
                      f"make one, run: {again}") from None


def witness(options: Options, run: Run) -> str:
    is_removal = options.path == "remove"
    if options.preferred if is_removal else options.two_node:
        raise Failure("--preferred belongs to 'witness PATH', and --two-node to 'witness remove'.")
    return _remove(options, run) if is_removal else _make(options, run)


def commands_add(commands: Commands) -> None:
    def path(word: str) -> str:
        if word != "remove" and not (word.startswith("/") and word.isprintable()):
            raise argparse.ArgumentTypeError(f"{word!r} is neither an absolute path nor 'remove'")
        return word

    parser = commands.add("witness", witness, "let a shared disk or file break a tie between two "
                          "halves of the cluster")
    parser.add_argument("path", type=path, metavar="PATH|remove",
                        help="a new file or an empty block device that all nodes share")
    parser.add_argument("--preferred", metavar="NODE",
                        help="the half with this node wins after a network split; by default the "
                             "node with the lowest id")
    parser.add_argument("--two-node", action="store_true",
                        help="with remove: one of two nodes keeps quorum alone; this needs fencing")

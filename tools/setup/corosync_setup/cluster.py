# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The nodes of this machine's cluster, and the connections to them."""
from __future__ import annotations

import difflib
import json
import re
import secrets
import socket
from contextlib import suppress
from typing import Callable, Collection, Iterable, Mapping

from . import Failure
from .common import probe
from .common.checks import Check, Refusal, offer
from .common.fencing import Fencing
from .common.questions import NEEDED_ANSWERS
from .findings import Findings, best
from .forecast import Forecast
from .host import Denied, Host, Unreachable, call_all
from .judge import Danger, Machine, Picture, weigh
from .options import Options
from .picture import picture_make
from .reach import reach_all
from .run import Run, names, say
from .settings import Node, Settings

SURVEY_S = 60
MEMBERS_FILE = "last-members"
NO_QUORUM = ("The cluster has no quorum. Start the missing nodes first, with 'corosync-setup "
             "start'. If they run but have missed a change, run 'corosync-setup sync'.")
State = tuple[list[int], bool]      # the members, and whether they have quorum


class Cluster:
    """The nodes that the file of this machine lists."""

    def __init__(self, options: Options, first: Settings | None = None,
                 leavers: Collection[str] = (), local: Host | None = None) -> None:
        """With a first file, the cluster does not exist yet.  `leavers` are about to be removed."""
        self.options, self.is_new = options, first is not None
        self.local = first.host if first else local or options.connect(socket.gethostname())
        self.own = first or _leaver_file(self.local, leavers) or _own_file(self.local)
        self.states: dict[int, State] = {}      # as last seen
        self.hosts: dict[int, Host] = {}
        self.absent: list[Node] = []
        self.errors: dict[int, Failure] = {}
        self.files: dict[Host, Settings] = {}
        self.found: dict[int, Findings] = {}

    def members_note(self, run: Run) -> None:
        if not self.own.has_list:
            members = [(node.id, [*node.addresses.values()]) for node in self.own.nodes]
            run.file_write("save the list of members", dict.fromkeys(self.files, MEMBERS_FILE),
                           json.dumps(members).encode().hex())

    def read(self, host: Host, text: str) -> Settings:
        is_own = host is self.local and text == self.own.text
        return self.own if is_own else Settings(host, text, members=self.own.members)

    def numbered(self) -> dict[int, Settings]:
        """Returns the files by the ids of their nodes."""
        return {number: self.files[host] for number, host in self.hosts.items()
                if host in self.files}

    def nodes_before(self) -> list[Node]:
        """Returns the nodes of corosync.conf.old, if that is a file of this cluster."""
        with suppress(Failure):
            if self.local.text_before is not None:
                nodes = Settings(self.local, self.local.text_before).nodes
                if any(map(self.own.has, nodes)):
                    return nodes
        return []

    def connect(self, *left_out: Node | None) -> Cluster:
        return self.hosts_reach(*left_out).files_read()

    def hosts_reach(self, *left_out: Node | None) -> Cluster:
        """Nodes that are down become `absent`."""
        self.hosts = self._reach_all([node for node in self.own.nodes if node not in left_out])
        return self

    def files_read(self) -> Cluster:
        for host in self.hosts.values():
            if host.text is None:
                raise Failure(f"{host.name} has no corosync.conf. Add it again, or remove it.")
            self.files[host] = self.read(host, host.text)
        members = self.partition()[0] if self.absent else []
        for node in self.absent:
            if node.id in members:
                error = self.errors[node.id]
                remedy = "" if isinstance(error, Denied) else " Repair ssh, or stop corosync there."
                raise Refusal(Check.UNREACHABLE_MEMBER, f"{error}\n{node.names[0]} is a member, so "
                              f"the command must reach it.{remedy}")
        self._denials_note(self.absent)
        return self

    def gather(self, nodes: list[Node]) -> dict[int, Host]:
        hosts = self._reach_all(nodes)
        self._denials_note(nodes)
        return hosts

    def _denials_note(self, nodes: list[Node]) -> None:
        errors = [error for node in nodes if isinstance(error := self.errors.get(node.id), Denied)]
        for text in [*(error.cause for error in errors), *{error.remedy for error in errors}]:
            say(f"Note: {text}")

    def _reach_all(self, nodes: list[Node]) -> dict[int, Host]:
        say(f"Step: connect to {node_names(nodes)}.")
        hosts, errors = reach_all(self.options, self.local, nodes)
        self.errors.update(errors)
        for node in nodes:
            if error := errors.get(node.id):
                if not isinstance(error, Unreachable):
                    raise error
                if not isinstance(error, Denied):
                    say(f"Note: {str(error).splitlines()[0]}")
                self.absent.append(node)
        return hosts

    def named(self) -> dict[int, Host]:
        chosen = {}
        for name in self.options.nodes:
            if not (node := self.own.node(name)):
                raise Failure(f"The node list has no node {name!r}.")
            if node.id not in self.hosts:
                raise self.errors[node.id]
            chosen[node.id] = self.hosts[node.id]
        return chosen

    def partition(self) -> State:
        """Returns the members of the partition with quorum, or else those of the largest one."""
        if self.states.keys() != self.hosts.keys():
            self.states = dict(zip(self.hosts, call_all(list(self.hosts.values()), "status")))
        return max(self.states.values(), key=lambda state: (state[1], len(state[0])),
                   default=([], False))

    def members(self) -> dict[int, Host]:
        """Returns the hosts of that partition, which may be none."""
        members = self.partition()[0]
        return {number: host for number, host in self.hosts.items() if number in members}

    def running(self, needs_quorum: bool) -> dict[int, Host]:
        """Returns the same hosts, but refuses a cluster that does not run."""
        members, quorate = self.partition()
        if not members:
            hosts = list(self.hosts.values())
            raise Failure(f"corosync does not run on {names(hosts)}. First run: "
                          + self.options.line("start", *(host.name for host in hosts)))
        if needs_quorum and not quorate:
            raise Refusal(Check.INQUORATE, NO_QUORUM)
        return {number: host for number, host in self.hosts.items() if number in members}

    def picture(self, others: Mapping[int, Host] | None = None) -> Picture:
        """The other hosts come or go, so their files and daemons may be of another cluster."""
        hosts = {**self.hosts, **(others or {})}
        self.found = survey(hosts, self.options)
        for number, host in self.hosts.items():
            self.found[number].file, self.found[number].host = self.files.get(host), host
        return self._picture(hosts, {node.id: node.names[0] for node in self.own.nodes})

    def picture_again(self, hosts: Mapping[int, Host], machines: Mapping[int, Machine]) -> Picture:
        """Asks only for what changes by itself while a command runs."""
        hosts = {number: hosts[number] for number in hosts if number in machines}
        for number, host in hosts.items():
            is_installed = (self.found[number].fencing() or Fencing()).installed
            host.send("survey_again", SURVEY_S, is_installed or machines[number].manages,
                      self.found[number].witness().state != "" or machines[number].is_able)
        states = {number: host.answer(self.found[number].take) for number, host in hosts.items()}
        self.states = {number: states.get(number, ([], False)) for number in self.hosts}
        return self._picture(hosts, {number: each.name for number, each in machines.items()})

    def _picture(self, hosts: Mapping[int, Host], listed: Mapping[int, str]) -> Picture:
        # While the device has not voted for a new ring, the quorum engine shows the old one.
        members = self.partition()[0]
        inside = [number for number in self.hosts if number in members]
        view = best([self.found[number].view() for number in inside])
        view.members = {n: view.members[n] for n in view.members if n in members}
        source = max(self.hosts, default=0, key=lambda number: (
            number in view.members and self.found[number].loaded() is not None,
            self.hosts[number] in self.files, not self.found[number].pending()))
        names = {**{number: f"node {number}" for number in view.members},
                 **{number: host.name for number, host in hosts.items()}, **listed}
        # A daemon that gives no answer is not asked again.
        asked = [self.hosts[n] for n in inside] or [self.hosts.get(source, self.local)]

        def ask(events: str) -> str:
            while asked and not (text := asked[0].call("predict", events)):
                asked.pop(0)
            return str(text) if asked else ""

        return picture_make(names, self.found, view, source, Forecast(
            ask, "join" if view.members else "start" if self.is_new else "resume"))


def _leaver_file(local: Host, leavers: Collection[str]) -> Settings | None:
    """An interrupted removal of this machine has moved its file aside, but has left its key."""
    if not leavers or local.text is not None or local.text_before is None:
        return None
    with suppress(Failure):
        file = Settings(local, local.text_before)
        addresses = [each for node in map(file.node, leavers) if node
                     for each in node.addresses.values()]
        is_here = any(probe.is_own(own) for each in addresses for own in probe.resolve(each))
        if is_here and any(keys_read([file])):
            return file
    return None


def _own_file(local: Host) -> Settings:
    try:
        own = None if local.text is None else Settings(local, local.text)
    except Failure as error:
        raise Failure(f"{error}\nCorrect the file, or run on a node that has a valid one: "
                      "corosync-setup sync --from NODE") from None
    if own is None or own.is_example:
        raise Failure("This machine is in no cluster. Run the command on a member, or begin with "
                      "'corosync-setup init'.")
    own = own if own.has_list else Settings(local, own.text, members=_met(own))
    machines_check(own)
    return own


def _met(own: Settings) -> list[Node]:
    """Without a node list, only the daemon knows the nodes.  The command stop notes them."""
    with suppress(ValueError, TypeError, LookupError):
        if members := own.host.call("members") or json.loads(
                bytes.fromhex(own.host.call("key_read", MEMBERS_FILE))):
            return [Node.make(probe.name_of(addresses[0]), number, dict(enumerate(addresses)))
                    for number, addresses in members]
    raise Failure(f"The cluster has no node list, and {own.place('totem.interface.0')} names only "
                  "a network. Start corosync here, or run the command on a member.")


def machines_check(file: Settings) -> None:
    """A machine has one service and one corosync.conf, so it can be only one node."""
    seen: set[str] = set()
    for node in file.nodes:
        own = {re.sub(r"^(127\..*|::1)$", "localhost", name) for name in node.addresses.values()}
        if own & seen:
            raise Refusal(Check.SHARED_MACHINE,
                          "Two nodes of the node list are on one machine, which corosync-setup "
                          f"does not support; see {file.place(f'nodeid of node {node.id}')}.")
        seen |= own


def keys_read(files: Iterable[Settings]) -> list[str | None]:
    return [file.host.call("key_read", file.key_path) if file.has_key_file else None
            for file in files]


def survey(hosts: Mapping[int, Host], options: Options) -> dict[int, Findings]:
    found, salt = {number: Findings() for number in hosts}, secrets.token_hex(16)
    for host in hosts.values():
        host.send("survey", salt, SURVEY_S, False, False, False)
    for number, host in hosts.items():
        host.answer(found[number].take)
        if NEEDED_ANSWERS - found[number].answers.keys() and not options.accepts(Check.UNANSWERED):
            raise Refusal(Check.UNANSWERED,
                          f"corosync or Pacemaker on {host.name} has not answered in time, so the "
                          f"safety checks are incomplete. {offer(Check.UNANSWERED)} accepts that.")
        for program in (found[number].fencing() or Fencing()).failed[:1]:
            say(f"Warning: {program} has failed on {host.name}, so Pacemaker and sbd were not "
                "fully checked there.")
    return found


def unaccepted(dangers: Iterable[Danger], options: Options) -> dict[Danger, Check]:
    return {each: each.check for each in dangers if each.check and not options.accepts(each.check)}


def dangers_refuse(present: Picture, steps: list[Picture], options: Options,
                   more: Collection[Danger]) -> None:
    if refused := unaccepted([*more, *weigh(present, steps)[0]], options):
        raise Failure("\n".join([
            "The command would lead to this:", *(f"  {danger.text}" for danger in refused),
            f"Nothing was changed. {offer(*refused.values())} accepts that."]))


def dangers_check(present: Picture, steps: list[Picture], options: Options,
                  more: Collection[Danger] = ()) -> bool:
    """Refuses or warns.  Returns whether it has warned that the command stops a resource."""
    dangers_refuse(present, steps, options, more)
    new, left = weigh(present, steps)
    new[:0] = dict.fromkeys(each for each in more if not each.is_mild)
    left += dict.fromkeys(each for each in more if each.is_mild)
    warned = [danger for danger in new + left if danger in new or steps[-1].members]
    for danger in warned:
        say(f"Warning: {danger.text}")
    return any(each.stops_resources for each in warned if each in new or each in more)


def node_names(nodes: list[Node]) -> str:
    return ", ".join(node.names[0] for node in nodes)


def pair_note(file: Settings) -> None:
    say("Note: With two_node, one node keeps quorum when the other fails. That needs fencing."
        if file.is_on("quorum.two_node") else "Note: Two nodes have quorum only while both run. A "
        "witness or a quorum device lets one keep quorum alone. So does two_node, which needs a "
        "fence device or sbd with a disk: corosync-setup set quorum.two_node=1")


def equal_check(files: list[Settings],
                difference: Callable[[Settings, Settings], str | None] = Settings.difference
                ) -> None:
    for file in files:
        if key := difference(files[0], file):
            choice = " --from NODE" * (file.version == files[0].version)
            remedy = ("Repeat the command that was interrupted, or run "
                      f"'corosync-setup sync{choice}'.")
            if file.text == files[0].text:
                remedy = ("The text of the files is the same, but the installed versions have "
                          "different defaults. Write that key on all nodes; see NEWS.md.")
            raise Refusal(Check.DIFFERENT_FILES,
                          f"The files of {files[0].host.name} and {file.host.name} differ in "
                          f"{key}; see {file.place(key)}. {remedy}")


def changes_show(run: Run, old: str | None, new: str) -> None:
    """Only changed lines appear, because another one could hold a secret key."""
    if run.dry:
        for line in difflib.ndiff((old or "").splitlines(), new.splitlines()):
            if line[0] in "+-" and not re.search(r"\bkey\W*[:\s]", line, re.I):
                say("    " + line)

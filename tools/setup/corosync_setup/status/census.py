# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Collects the surveys of all nodes.  Whatever can hang runs in a thread that nobody waits for."""
import json
import os
import re
import secrets
import socket
import subprocess
import time
import zlib
from base64 import b64decode
from concurrent.futures import FIRST_COMPLETED, Future, wait
from contextlib import ExitStack
from typing import Any, cast

from .. import Failure, carrier
from ..agent.core import Agent
from ..common import probe
from ..denial import denial_find
from ..findings import TOO_SLOW, Findings
from ..host import DESTINATION, Host, TimedOut, Unreachable, is_local
from ..options import Options
from ..reach import background
from ..settings import Node, Settings

RECORDS_MAX = 8     # nodes; each sends some tens of megabytes
TICK_S = 0.05
CHATTER = re.compile(r"debug\d:|Authenticated to |Transferred: |Bytes per second: |$")


class Visit(Host):
    """With an alias, ssh expects the host key that it knows under that name."""

    def __init__(self, name: str, alias: str, options: Options) -> None:
        self.alias = alias
        super().__init__(name, options.user, options.places, asks=False, alias=alias)

    def command_make(self) -> list[str]:
        if self.ssh:
            self.ssh[1:1] = "-o", "LogLevel=DEBUG"
        if self.ssh and DESTINATION.fullmatch(self.alias):
            self.ssh[1:1] = "-o", f"HostKeyAlias={self.alias}"
        return super().command_make()

    def log(self) -> str:
        return os.pread(self.errors.fileno(), 1 << 20, 0).decode(errors="replace")

    def read(self, found: Findings, *arguments: object) -> None:
        try:
            self.send("survey", *arguments)
            self.answer(found.take)
        except TimedOut:
            found.error = TOO_SLOW
        except Unreachable:
            errors = [text for text in self.log().splitlines() if not CHATTER.match(text)]
            if denial := denial_find("\n".join(errors)):
                errors = [denial.line]
            found.error = errors[-1] if errors else "The ssh connection was closed."


class Reader(Agent):
    """Lets the daemon of this machine read the files of all nodes, which needs no rights."""

    def call(self, request: str, text: str) -> str:
        """The name server may hang, so it is asked only if an id comes from an address."""
        keys = self.check(text, RES_OPTIONS=probe.NO_NAME_SERVER)
        nodes = set(re.findall(r"^nodelist\.node\.\d+", keys, re.M))
        return keys if all(f"{node}.nodeid " in keys for node in nodes) else self.parse(text)

    def settings(self, text: str) -> Settings:
        file = Settings(cast(Host, self), text)
        file.flat()     # This fails if an id is still missing.
        return file


def _members(found: Findings) -> list[Node]:
    return [Node({"nodeid": str(number), "name": member.address})
            for number, member in found.view().members.items()]


def _unlisted(found: Findings, file: Settings) -> list[Node]:
    """Returns the members that the file lacks, with the names that the daemon has loaded."""
    listed = {node.id for node in file.nodes}
    unlisted = [node for node in _members(found) if node.id not in listed]
    if not unlisted or "loaded" not in found.answers:
        return []
    known = {node.id: node for node in (found.loaded() or file).nodes}
    return [known.get(node.id, node) for node in unlisted]


class Census:
    """Hosts may answer until `deadline`, and their records are read until `end`."""

    def __init__(self, options: Options, deadline: float, end: float) -> None:
        self.end, self.explained = end, 0
        self.explanations: list[Future[list[dict[str, Any]]]] = []
        self.options, self.deadline, self.salt = options, deadline, secrets.token_hex(16)
        self.reader = Reader(options.places, [])
        carrier.first_line(options.places)
        self.parsed: dict[str, Future[Settings]] = {}
        self.nodes: dict[int, Node] = {}
        self.found: dict[int, Findings] = {}
        self.visits: dict[str, Visit] = {}
        self.local = Findings()
        self.work = [background(self._visit, socket.gethostname(), self.local, True)]

    def _visit(self, name: str, found: Findings, with_records: bool, alias: str = "") -> None:
        try:
            visit = self.visits[name] = Visit(name, alias, self.options)
            visit.read(found, self.salt, self.deadline - time.monotonic(),
                       with_records and not self.options.failover, self.options.failover)
        except (Failure, OSError) as error:
            found.error = str(error)

    def _is_greeted(self, name: str) -> bool:
        """If sshd has answered, further logins would only slow a busy machine."""
        return name in self.visits and "Remote protocol version" in self.visits[name].log()

    def _node_visit(self, node: Node, with_records: bool) -> None:
        """Tries the name, and a little later all addresses.  The first answer counts."""
        first = node.names[0]
        found = {first: self.found[node.id]}

        def attempt(name: str) -> None:
            if is_local(name):
                found[name] = self.local
                wait(self.work[:1])
            else:
                self._visit(name, found[name], with_records)
                if name != first and "Host key verification" in found[name].error:
                    self._visit(name, found[name], with_records, first)

        attempts = {first: background(attempt, first)}
        later = time.monotonic() + self.options.wait / 5
        while time.monotonic() < self.deadline:
            have_ended = all(each.done() for each in attempts.values())
            has_failed = attempts[first].done()
            if winner := next((name for name in attempts if found[name].answers), None):
                self.found[node.id] = found[winner]
                return attempts[winner].result()
            # The daemon knows the address of a member also without a name server.
            member = self.local.view().members.get(node.id)
            untried = {*node.names, member.address if member else first} - set(attempts)
            if denied := [name for name in attempts if denial_find(found[name].error)]:
                self.found[node.id], untried = found[denied[0]], set()
            if have_ended and not untried:
                return
            is_stuck = time.monotonic() > later and not self._is_greeted(first)
            for name in untried if has_failed or is_stuck else ():
                found[name] = Findings()
                attempts[name] = background(attempt, name)
            time.sleep(TICK_S)

    def _nodes_of(self, found: Findings) -> list[Node]:
        """Without a node list that can be read, the members are all that is known."""
        text = found.text("file")
        if text and text not in self.parsed:
            self.parsed[text] = background(self.reader.settings, text)
        is_read = text and self.parsed[text].done()
        has_time = time.monotonic() < self.deadline - self.options.wait / 3
        if text and not is_read and has_time:
            return []
        if is_read and (error := self.parsed[text].exception()):
            if not isinstance(error, subprocess.TimeoutExpired):
                found.answers["parsed"] = 1, ""
        elif is_read:
            found.file = self.parsed[text].result()
            if found.file.nodes:
                is_ours = found is self.local or any(map(found.file.has, self.nodes.values()))
                return [*found.file.nodes, *_unlisted(found, found.file)] if is_ours else []
        if found is self.local and found.failed("parsed"):
            if "loaded" not in found.answers and has_time:
                return []
            if (loaded := found.loaded()) and loaded.nodes:
                return loaded.nodes
        return _members(found)

    def take(self) -> None:
        """This machine may have an outdated list, so the lists of the others count too."""
        while time.monotonic() < self.deadline:
            work: list[Future[Any]] = [*self.work, *self.parsed.values()]
            ended = {each for each in work if each.done()}
            for found in [self.local, *self.found.values()]:
                for node in self._nodes_of(found):
                    if node.id not in self.nodes:
                        self.nodes[node.id], self.found[node.id] = node, Findings()
                        self.work.append(background(self._node_visit, node,
                                                    len(self.nodes) <= RECORDS_MAX))
            if len(ended) == len(self.work) + len(self.parsed):
                return
            if self._has_all_records() or self.deadline - time.monotonic() < self.options.wait / 2:
                self._explain_anew()
            # The file of a host arrives before its visit ends, so this also needs a timeout.
            work = [*self.work, *self.parsed.values()]
            wait(set(work) - ended, TICK_S, FIRST_COMPLETED)

    def _has_all_records(self) -> bool:
        asked = [*self.found.values()][:RECORDS_MAX]
        return bool(asked) and all("records" in found.answers for found in asked)

    def _explain_anew(self) -> None:
        """Works on the records that have come.  Each further one needs a new run."""
        records = {found.text("records") for found in [self.local, *self.found.values()]} - {""}
        if len(records) > self.explained and all(each.done() for each in self.explanations):
            self.explained = len(records)
            self.explanations.append(background(_explain, records, self.end))

    def incidents(self) -> list[dict[str, Any]] | None:
        """Returns the best explanation that is ready in time, or None."""
        for _ in range(2):
            self._explain_anew()
            wait(self.explanations, max(0, self.end - time.monotonic()))
        return next((each.result() for each in reversed(self.explanations)
                     if each.done() and not each.exception()), None)


def _explain(records: set[str], end: float) -> list[dict[str, Any]]:
    """The files have no names, so none stays behind when the time is up."""
    with ExitStack() as stack:
        numbers = [os.memfd_create("records") for _ in records]
        for number, data in zip(numbers, records):
            stack.enter_context(open(number, "wb", 0)).write(zlib.decompress(b64decode(data)))
        done = subprocess.run(
            ["corosync-fplay", "--explain", "--json", *(f"/dev/fd/{n}" for n in numbers)],
            stdin=subprocess.DEVNULL, capture_output=True, pass_fds=numbers, check=True,
            timeout=end - time.monotonic())
    return [json.loads(line.decode(errors="replace")) for line in done.stdout.splitlines()]

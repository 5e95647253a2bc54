# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Carries out a history of edits on one side, and notes what the nodes have at each check.

The administrator believes corosync-cfgtool: a refused edit is taken back, and the old network is
removed after an accepted one.  So the files of the two sides can differ.
"""
from __future__ import annotations

import copy
import pathlib
import time
from typing import Callable, Iterable

from configuration import TOKEN_MS, Configuration, Entry, Link
from edits import Edits
from outcomes import Check, State, is_lacking
from record import NO_VIEW, Record

POLL_S = 0.25
JOIN_S = 10         # for nodes that need not join; too short a wait only demands less of us
SETTLE_S = 20       # for rings that need not work
LIMIT_S = 45        # This only ends a history that has failed.
LINK_S = 3          # The distribution's daemon uses a new link only after some pings.
RELOAD_S = 1.5      # Right after a reload, a message may still take the old paths.


class Administrator:
    """`side` runs a step of the script of that name, and returns its answer."""

    def __init__(self, history: Edits, directory: pathlib.Path, side: Callable[..., str],
                 theirs: list[Check]) -> None:
        self.history, self.directory, self.side, self.theirs = history, directory, side, theirs
        self.file = self.previous = history.first
        self.wanted = history.first         # the latest edit, also if it was refused
        self.on_disk: dict[int, Configuration] = {}
        self.loaded: dict[int, Configuration] = {}
        self.started: set[int] = set()
        self.outdated: set[int] = set()
        self.entries: set[tuple[int, Entry]] = set()
        self.addresses = {(n, Entry(0, n).address()) for n in history.machines}
        self.closed: set[str] = set()       # ADDRESS or ADDRESS:PORT
        self.isolated = self.step = 0
        self.is_refused = self.has_failed = False
        self.reloaded: list[int] = []
        self.records = {n: Record([]) for n in history.machines}
        self.read_bytes = dict.fromkeys(history.machines, 0)
        self.checks: list[Check] = []

    def play(self) -> list[Check]:
        """Ends at the first lasting failure, because later steps would only repeat it."""
        for self.step, (name, *arguments) in enumerate(self.history.steps):
            self.note(f"{self.step} {name} {' '.join(map(str, arguments))}".strip())
            getattr(self, f"step_{name}")(*arguments)
            if self.has_failed:
                break
        return self.checks

    def note(self, text: str) -> None:
        with open(self.directory / "journal", "a") as journal:
            print(time.strftime("%T", time.gmtime()), text, file=journal)

    # Files

    def step_edit(self, name: str, *arguments: object) -> None:
        self.previous, self.file = self.file, copy.deepcopy(self.file)
        getattr(self.file, f"edit_{name}")(*arguments)
        self.wanted = self.file

    def step_version(self, change: int) -> None:
        if self.file.version:
            self.file.version += change

    def step_undo(self) -> None:
        self.file = copy.deepcopy(self.previous)
        self.step_version(2)

    def step_restore_if_refused(self) -> None:
        if self.is_refused:
            refused, self.file = self.file, self.previous
            self.step_copy(*(n for n, file in self.on_disk.items() if file is refused))

    def step_copy(self, *nodes: int) -> None:
        (self.directory / f"{self.step}.conf").write_text(self.file.text())
        for node in nodes:
            self.side("files", node, f"{self.step}.conf", self.file.key)
            self.on_disk[node] = self.file

    # The network

    def step_equip(self, *nodes: int) -> None:
        """All machines learn the names of the file, and these nodes get their addresses."""
        for owner, entry in sorted(self.file.entries() - self.entries):
            for node in self.history.machines:
                if line := entry.hosts_line(node == owner):
                    self.side("host", node, line)
        self.entries |= self.file.entries()
        for node, address in sorted(self.file.addresses() - self.addresses):
            if node in nodes:
                self.side("address", node, "add", address)
                self.addresses.add((node, address))

    def close(self, destinations: Iterable[str]) -> None:
        if (closed := set(destinations)) != self.closed:
            self.closed = closed
            self.side("close", *sorted(closed))

    def step_close_new(self, *nodes: int) -> None:
        self.close(self.file.sockets(nodes) - self.previous.sockets(nodes))

    def step_close_old_links(self) -> None:
        """Spares only the newest link, also if its reload was refused."""
        time.sleep(LINK_S)
        spared = self.wanted.links[-1].addresses()
        self.close({address for _, address in self.addresses} - spared)

    def step_open(self) -> None:
        self.close(())

    def step_retire(self) -> None:
        """Removes the addresses and closes the ports that all nodes claim to have left."""
        if any(self.loaded[n] != self.file for n in self.started):
            return
        for node, address in sorted(self.addresses - self.file.addresses()):
            self.side("address", node, "delete", address)
        self.addresses &= self.file.addresses()
        self.close(self.previous.sockets(self.started) - self.file.sockets(self.started))
        if self.file != self.previous:
            self.reloaded = sorted(self.started)

    def step_isolate(self, node: int) -> None:
        self.isolated = node
        self.side("cut", *(f"{node}-{n}" for n in self.history.machines if n != node))

    def step_heal(self) -> None:
        self.isolated = 0
        self.side("cut")

    # Daemons

    def newest_version(self) -> int:
        return max(self.loaded[n].version for n in self.started)

    def step_start(self, *nodes: int) -> None:
        for node in nodes:
            self.side("start", node)
            self.started.add(node)
            self.loaded[node] = self.on_disk[node]
            if self.loaded[node].version < self.newest_version():
                self.outdated.add(node)

    def step_stop(self, node: int) -> None:
        self.side("shut_down", node)
        self.started.remove(node)
        self.outdated.discard(node)

    def step_reload(self, node: int) -> None:
        self.records_read()
        members = self.records[node].views[-1].members & self.started
        self.is_refused = self.side("reload", node) != "0"
        self.note((self.directory / "reload").read_text(errors="replace").strip())
        if self.is_refused:
            return
        self.loaded.update({n: self.on_disk[n] for n in members})
        self.reloaded = sorted(members & self.on_disk[node].votes.keys())
        self.outdated = {n for n in self.outdated if self.loaded[n].version < self.newest_version()}

    def step_repair(self) -> None:
        """Restarts a cluster that has fallen apart, so that the next episode can be compared."""
        self.step_open()
        self.wanted = self.file
        if not self.is_whole(self.checks[-1]):
            nodes = sorted(self.started)
            for node in nodes:
                self.step_stop(node)
            self.step_copy(*nodes)
            self.step_start(*nodes)

    # Checks

    def records_read(self) -> None:
        for node in self.loaded:
            with open(self.directory / f"n{node}.observer", "a+b") as log:
                log.seek(self.read_bytes[node])
                lines = [line.decode() for line in log if line.endswith(b"\n")]
            self.read_bytes[node] += sum(map(len, lines))
            self.records[node].extend(lines)

    def neighbours(self, node: int) -> set[int]:
        return {node} if node == self.isolated else self.started - {self.isolated}

    def ring_works(self, node: int, since: float) -> bool:
        """All members are in the same ring, and each has sent and received a new message in it."""
        view = self.records[node].views[-1]
        if not view.members or not view.members <= self.neighbours(node):
            return False
        return all(self.records[n].views[-1].members == view.members
                   and self.records[n].has_delivered_since(max(since, view.at))
                   for n in view.members)

    def link_works(self, link: Link, nodes: set[int]) -> bool:
        return all(entry.form != "unknown" and (n, entry.address()) in self.addresses
                   and not {entry.address(), link.socket(n)} & self.closed
                   for n, entry in link.entries.items() if n in nodes)

    def alike(self) -> list[int]:
        nodes = {n for n in self.started - {self.isolated} if self.loaded[n] == self.file}
        nodes &= self.file.votes.keys()
        has_path = any(self.link_works(link, nodes) for link in self.file.links)
        return sorted(nodes) if has_path else []

    def state(self, node: int, since: float, running: set[int]) -> State:
        if node not in self.loaded:
            return State()
        state = State(votes=sorted(self.loaded[node].votes.items()),
                      votes_on_disk=sorted(self.on_disk[node].votes.items()),
                      is_outdated=node in self.outdated, has_exited=node in self.started - running)
        if node not in running or not self.ring_works(node, since):
            return state
        record = self.records[node]
        before = record.view(self.checks[-1].end) if self.checks else NO_VIEW
        views = [view for view in record.views if view.at > before.at]
        return state._replace(
            members=sorted(record.views[-1].members), has_quorum=record.quorate(time.monotonic()),
            lost_members=sorted({n for view in views for n in before.members - view.members}),
            has_lost_quorum=before.quorate and not all(view.quorate for view in views))

    def look(self, since: float) -> Check:
        running, now = set(map(int, self.side("running").split())), time.monotonic()
        self.records_read()
        return Check(self.step, self.checks[-1].end if self.checks else 0, now,
                     {n: self.state(n, since, running) for n in self.history.machines},
                     self.reloaded, self.alike(), bool(self.isolated),
                     sorted(self.loaded.keys() - self.file.votes.keys()))

    def is_whole(self, check: Check) -> bool:
        return all(set(check.nodes[n].members) == self.neighbours(n) for n in self.started)

    def is_settled(self, check: Check, since: float) -> bool:
        if self.is_whole(check):
            return True
        is_first_start = not self.checks
        if is_first_start:
            return False
        if check.end > since + SETTLE_S:
            return True
        return check.end > since + JOIN_S and all(
            check.nodes[n].members or check.nodes[n].has_exited for n in self.started)

    def step_outlast_leases(self) -> None:
        time.sleep(3 * TOKEN_MS / 1000)

    def step_check(self) -> None:
        """Waits until the rings work, and on our side also until they have all that they must."""
        if self.reloaded:
            time.sleep(RELOAD_S)
        since = time.monotonic()
        for _ in range(round(LIMIT_S / POLL_S)):
            time.sleep(POLL_S)
            check = self.look(since)
            self.has_failed = bool(self.theirs) and is_lacking(self.theirs[len(self.checks)], check)
            if self.is_settled(check, since) and not self.has_failed:
                break
        self.checks.append(check)
        self.reloaded = []
        self.note("  " + ", ".join(f"{n}: {list(state.members)}{' quorate' * state.has_quorum}"
                                   for n, state in check.nodes.items() if n in self.started))

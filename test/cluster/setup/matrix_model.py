# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Predicts the harm that a command does to a disturbed cluster, for matrix.test.

The rules come from votequorum(5) and corosync-setup(8).  No code is shared with the product.
matrix.bash builds the same clusters from real machines.
"""
from __future__ import annotations

from dataclasses import dataclass, replace
from itertools import combinations
from typing import Callable, NamedTuple


class Reason(NamedTuple):
    text: str
    pattern: str        # A refusal for this reason has one of these words.


# A command must refuse for these reasons.
NO_QUORUM = Reason("the members lose quorum", "quorum|majority|whole cluster")
NO_PATH = Reason("a path does not work", "reach|link|port|addr")
SECOND_QUORUM = Reason("an absent node can get its own quorum", "quorum")
LEFT_BEHIND = Reason("a node keeps the cluster", "would keep")
NO_MEMBER = Reason("a node that it needs is down", "member|cannot run on|not run|Start n2")
LOST_EDIT = Reason("it cannot know which file is right", "--from")
TAKEN = Reason("the node is in a cluster", "already")
SECOND_COPY = Reason("Pacemaker forgets a resource that still runs", "second copy")
UNMANAGED = Reason("Pacemaker does not start a resource again", "does not manage")
NO_PLACE = Reason("no other node can take a resource", "would stop|No node is left")
BLOCKED_STOP = Reason("Pacemaker cannot stop a resource", "could not stop")
DELETED_MEMBER = Reason("a reload ends the daemon of a member", "lacks n")
OLD_FILE = Reason("a node cannot join with an older file", "could not join")
TWO_NAMES = Reason("Pacemaker gets two names for one node", "n2.*n8|n8.*n2")
INCOMPLETE_COPY = Reason("only an incomplete copy of the data is left", "UpToDate")

# A command may refuse for these reasons, although the model sees no harm.
FILES_DIFFER = Reason("the manual demands equal files", "differ")
NAMES_DIFFER = Reason("the manual demands that names resolve alike", "resolve|look for")
MINORITY = Reason("the manual demands that a majority gets a change", "majority")
MISSED_LINK = Reason("the manual demands all links for an absent node with a device", "cannot join")
RETURNS_APART = Reason("at its next boot, the node would compete for the device", "cannot join")
RUNS_OUTSIDE = Reason("start has no effect on a daemon that runs outside", "runs outside")
UNLISTED = Reason("the file does not have the node", "has no node")
SINGLE_NODE = Reason("the file has only one node", "single node|cluster has 1|has no node")


class Link(NamedTuple):
    network: int        # 77 means 10.77.0.0/24.
    port: int


LINKS = (Link(77, 5405), Link(78, 5406))
CLOSED_NETWORKS = (81, 82)
DISTURBED = 2
# With these disturbances, each member that is not in standby runs an instance of a clone.
CLONED = {"managed", "maintenance", "standby", "renamed", "mirrored", "resyncing"}


@dataclass(frozen=True)
class File:
    nodes: frozenset[int]
    two_node: bool = False
    device_votes: int = 0
    expected_votes: int = 0
    links: tuple[Link, ...] = LINKS
    key: str = "first"

    def votes_needed(self) -> int:
        expected = max(self.expected_votes, len(self.nodes) + self.device_votes)
        return 1 if self.two_node and expected == 2 else expected // 2 + 1

    def voters(self) -> tuple[object, ...]:
        return self.nodes, self.device_votes, self.expected_votes

    def with_voters(self, nodes: frozenset[int], device_votes: int) -> File:
        """expected_votes follows the node list, and is deleted together with a device."""
        expected = self.expected_votes and self.expected_votes + len(nodes) - len(self.nodes)
        return replace(self, nodes=nodes, device_votes=device_votes, two_node=False,
                       expected_votes=0 if device_votes < self.device_votes else expected)

    def with_ports(self, first: int) -> File:
        return replace(self, links=tuple(Link(link.network, port)
                                         for port, link in enumerate(self.links, first)))


Change = Callable[[File], File]
SHAPES = {"pair": File(frozenset({1, 2}), two_node=True),
          "device": File(frozenset({1, 2}), device_votes=1),
          "three": File(frozenset({1, 2, 3}))}
REVERTED = {"pair": File(frozenset({1})), "device": SHAPES["pair"], "three": SHAPES["pair"]}
EDITS: dict[str, Change] = {
    "votes": lambda file: replace(file, expected_votes=4),
    "port": lambda file: file.with_ports(5600),
    "address": lambda file: replace(file, links=tuple(
        Link(network, link.port) for network, link in zip(CLOSED_NETWORKS, file.links)))}


class Cluster:
    def __init__(self, shape: str, disturbances: str) -> None:
        self.first = SHAPES[shape]
        self.faults = set(disturbances.split("+"))
        self.files = dict.fromkeys(sorted(self.first.nodes), self.first)    # where ssh works
        self.members = dict(self.files)         # with the files that they have loaded
        self.voteless: set[int] = set()
        self.harms: set[Reason] = set()
        self.excuses: set[Reason] = set()
        if "revoted" in self.faults and shape == "device":
            self.members = dict.fromkeys(self.members, EDITS["votes"](self.first))
        elif "revoted" in self.faults:
            self.voteless.add(DISTURBED)
        if self.faults & {"absent", "stopped", "outside"}:
            del self.members[DISTURBED]
        if "absent" in self.faults:
            del self.files[DISTURBED]
        if "reverted" in self.faults:
            self.files = dict.fromkeys(self.files, REVERTED[shape])
        for kind, _, place in (fault.partition("@") for fault in self.faults):
            for node, file in self.files.items():
                if place in ("all", str(node)):
                    self.files[node] = EDITS[kind](file)
        self.staying = set(self.members)

    def command_end(self) -> None:
        """The next command begins with the result of this one."""
        self.staying = set(self.members)
        self.harms.clear()
        self.excuses.clear()
        if DISTURBED in self.members:
            self.faults.discard("outside")

    def places(self) -> set[int]:
        """Returns the members that may run resources."""
        return self.members.keys() - ({DISTURBED} if "standby" in self.faults else set())

    def instance_count(self) -> int | None:
        return len(self.places()) if self.faults & CLONED else None

    def verdict(self) -> str:
        if self.harms:
            return "refuse"
        return "either" if self.excuses else "accept"

    def expectation(self) -> list[str]:
        """Returns the fields that follow the arguments in a line of matrix_cells.py."""
        count = self.instance_count()
        return [self.verdict(),
                ", and ".join(sorted(reason.text for reason in self.harms or self.excuses)),
                "|".join(sorted(reason.pattern for reason in self.harms | self.excuses)),
                *(" ".join(map(str, sorted(nodes))) for nodes in (self.staying, self.members)),
                "" if count is None else str(count)]

    def unlisted(self) -> set[int]:
        """Returns the members that the file of the command's machine lacks."""
        return self.members.keys() - self.files[1].nodes

    def name_look_up(self, node: int) -> None:
        if node in self.unlisted():
            self.excuses.add(UNLISTED)

    def is_open(self, link: Link, *ends: int) -> bool:
        if link.network in CLOSED_NETWORKS:
            return False
        if DISTURBED not in ends:
            return True
        if "closed" in self.faults:
            return link == LINKS[1]
        return "blocked" not in self.faults

    def files_differ(self) -> bool:
        return len(set(self.files.values())) > 1

    def files_compare(self) -> None:
        if self.files_differ():
            self.excuses.add(FILES_DIFFER)

    def names_compare(self) -> None:
        if "names" in self.faults:
            self.excuses.add(NAMES_DIFFER)

    def quorum_check(self) -> None:
        if not self.members:
            self.harms.add(NO_QUORUM)
        for file in self.members.values():
            # A new device votes only some time after the reload.
            device_votes = min(file.device_votes, self.first.device_votes)
            if len(self.members.keys() - self.voteless) + device_votes < file.votes_needed():
                self.harms.add(NO_QUORUM)

    def paths_check(self) -> None:
        """Any two members need a working link, and each new path must work."""
        for ends in combinations(self.members, 2):
            one, other = (set(self.members[node].links) for node in ends)
            working = {link for link in one & other if self.is_open(link, *ends)}
            old = set(LINKS) if self.first.nodes.issuperset(ends) else set()
            if not working or (one | other) - old - working:
                self.harms.add(NO_PATH)

    def absent_check(self) -> None:
        new = self.files[1]
        if not self.first.device_votes:
            if 2 * len(self.files) <= len(new.nodes):
                self.excuses.add(MINORITY)
            return
        is_heard = new.key == self.first.key and not set(new.links).isdisjoint(LINKS)
        if not is_heard or not new.device_votes:
            self.harms.add(SECOND_QUORUM)
        elif not set(new.links).issuperset(LINKS):
            self.excuses.add(MISSED_LINK)

    def maintenance_check(self, node: int) -> None:
        if "maintained" in self.faults and node == DISTURBED:
            self.harms.add(SECOND_COPY)
        if "cornered" in self.faults and node == DISTURBED:
            self.harms.add(NO_PLACE)
        if "chained" in self.faults and node == DISTURBED:
            self.harms.add(BLOCKED_STOP)

    # The three steps.

    def leave(self, node: int) -> None:
        self.name_look_up(node)
        self.maintenance_check(node)
        self.members.pop(node, None)
        self.staying.discard(node)
        self.quorum_check()
        if "standby" in self.faults and not self.places():
            self.harms.add(NO_PLACE)
        if "resyncing" in self.faults and node == 1:
            self.harms.add(INCOMPLETE_COPY)

    def join(self, node: int) -> None:
        self.files_compare()
        self.names_compare()
        if "reverted" in self.faults and self.files[node] not in self.members.values():
            self.harms.add(OLD_FILE)
        if "renamed" in self.faults:
            self.harms.add(TWO_NAMES)
        # The merged ring has no vote of the device at first.
        is_unloaded = any(file.voters() != self.files[node].voters()
                          for file in self.members.values())
        if is_unloaded and self.files[node].votes_needed() > len(self.members) + 1:
            self.harms.add(NO_QUORUM)
        self.members[node] = self.files[node]
        if node == DISTURBED and "names" in self.faults:
            self.members[node] = EDITS["address"](self.files[node])
        self.paths_check()
        self.quorum_check()

    def load(self, change: Change) -> None:
        if self.files[1] == REVERTED["pair"] and self.unlisted():
            self.excuses.add(SINGLE_NODE)
        self.files = {node: change(file) for node, file in self.files.items()}
        self.files_compare()
        if self.unlisted() & self.first.nodes:
            self.harms.add(DELETED_MEMBER)
        self.members = {node: self.files[node] for node in self.members}
        if self.files[1].voters() != self.first.voters():
            self.voteless.clear()
        if not set(self.files[1].links) <= set(LINKS):
            self.names_compare()
        if "absent" in self.faults:
            self.absent_check()
        self.paths_check()
        self.quorum_check()
        # The daemon outside reloads too, but its vote comes too late to save the others' quorum.
        if "outside" in self.faults and DISTURBED in self.files:
            self.members[DISTURBED] = self.files[DISTURBED]

    # The commands that are more than one step.

    def stop(self, node: int) -> None:
        if self.first.device_votes and self.files[node].links != LINKS:
            self.excuses.add(RETURNS_APART)
        if "maintenance" in self.faults:
            self.harms.add(SECOND_COPY)
        self.leave(node)

    def start(self, node: int) -> None:
        self.name_look_up(node)
        if node not in self.files:
            self.harms.add(NO_MEMBER)
        elif "outside" in self.faults:
            self.excuses.add(RUNS_OUTSIDE)
        elif node in self.members:
            self.files_compare()
        else:
            self.join(node)

    def restart(self, *nodes: int) -> None:
        for node in nodes or list(self.members):
            if node in self.members or "outside" in self.faults:
                self.leave(node)
                self.join(node)
            else:
                self.harms.add(NO_MEMBER)

    def reboot(self, *nodes: int) -> None:
        """corosync is enabled, so an absent node that ssh reaches comes back too."""
        for node in nodes or sorted(self.files, key=lambda node: (node == 1, node in self.members)):
            if node not in self.files:
                self.harms.add(NO_MEMBER)
                continue
            if "maintenance" in self.faults or ("maintained" in self.faults and node == DISTURBED):
                self.harms.add(UNMANAGED)
            self.leave(node)
            self.join(node)

    def add(self, node: int) -> None:
        def grown(file: File) -> File:
            return file.with_voters(file.nodes | {node}, file.device_votes)

        # New voters replace the votes that a command has set.
        self.voteless.clear()
        # Without a device, the new node can join first and get its vote afterwards.
        votes_later = not self.first.device_votes
        self.load((lambda file: replace(file, two_node=False)) if votes_later else grown)
        self.files[node] = self.files[1]
        self.join(node)
        self.load(grown)

    def remove(self, node: int) -> None:
        self.name_look_up(node)
        self.maintenance_check(node)
        if self.faults & {"unmanaged", "maintenance"}:
            self.harms.add(SECOND_COPY)
        self.files.pop(node, None)
        self.members.pop(node, None)
        self.staying.discard(node)
        self.load(lambda file: replace(file.with_voters(file.nodes - {node}, 0), key="new"))

    def sync(self, node: int | None = None) -> None:
        if self.files_differ() and not node:
            self.harms.add(LOST_EDIT)
        source = self.files[node or 1]
        self.load(lambda file: source)
        self.excuses.discard(MINORITY)

    def witness(self) -> None:
        if self.members.keys() != self.first.nodes:
            self.harms.add(NO_MEMBER)
        self.voteless.clear()
        self.load(lambda file: replace(file, two_node=False))

    def dissolve(self) -> None:
        if "absent" in self.faults or self.unlisted():
            self.harms.add(LEFT_BEHIND)
        self.members.clear()
        self.staying.clear()

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Judges a history of edits by what each side had at each check, and had kept since the last."""
from __future__ import annotations

from typing import Any, Iterator, NamedTuple, Sequence

import compare
from configuration import TOKEN_MS
from counters import edits_tally as tally
from record import Record


class State(NamedTuple):
    """A node at a check.  Unless its ring delivers messages, it has no members and no quorum."""

    members: Sequence[int] = ()
    has_quorum: bool = False
    lost_members: Sequence[int] = ()    # at any moment since the previous check
    has_lost_quorum: bool = False
    has_exited: bool = False            # without being stopped
    votes: Sequence[Sequence[int]] = ()     # the nodes and votes of the file that it last loaded
    is_outdated: bool = False           # It started with a lower config_version than others use.
    votes_on_disk: Sequence[Sequence[int]] = ()


class Check(NamedTuple):
    step: int
    begin: float                    # the end of the previous check
    end: float
    nodes: dict[int, State]
    reloaded: Sequence[int] = ()    # the listed members of a ring that has accepted a reload
    alike: Sequence[int] = ()       # nodes that have loaded the same file, whose paths work
    is_split: bool = False          # A node is isolated.
    deleted: Sequence[int] = ()     # from the node list, and so declared to be off

    @classmethod
    def from_json(cls, fields: list[Any]) -> Check:
        check = cls(*fields)
        return check._replace(nodes={int(n): State(*state) for n, state in check.nodes.items()})


class Finding(NamedTuple):
    verdict: str
    text: str
    exemption: str = ""


def is_outdated_only_here(node: int, theirs: Check, ours: Check) -> bool:
    """They have refused the edit, so their node could not miss it.

    This is a known bug in docs/known-bugs.md.  Admitting the node would not allow two quorums.
    """
    return ours.nodes[node].is_outdated and not theirs.nodes[node].is_outdated


def lead(members: Sequence[int], votes: dict[int, int]) -> int:
    """Returns how many more votes the members have than all other nodes."""
    return 2 * sum(votes.get(n, 0) for n in members) - sum(votes.values())


def lacks_old_majority(node: int, ours: Check) -> bool:
    """Whether absent nodes with other votes in their files could have a second quorum."""
    def votes_of(owner: int) -> dict[int, int]:
        return {n: votes for n, votes in ours.nodes[owner].votes if n not in ours.deleted}

    members, own = ours.nodes[node].members, votes_of(node)
    if not members:
        return False
    for absent in own.keys() - members:
        old = votes_of(absent)
        if not old or old == own:
            continue
        if lead(members, old) < 0:
            return True
        # The other half could have added a node, too.
        if lead(members, old) == 0 and own.keys() - old.keys():
            return True
    return False


def lacks_next_majority(node: int, ours: Check) -> bool:
    """Whether absent nodes could have a second quorum by starting with a file they have not loaded.

    Corosync 3 keeps counting the votes that such a node has last announced.
    """
    members = ours.nodes[node].members
    absent = [ours.nodes[n] for n, _ in ours.nodes[node].votes if n not in members]
    return bool(members) and any(state.votes_on_disk != state.votes
                                 and lead(members, dict(state.votes_on_disk)) < 0
                                 for state in absent)


def waits_for_equal_votes(node: int, ours: Check) -> bool:
    """Each of their nodes loads and counts for itself, while our ring does both as a whole.

    Both of their rules allow two quorums where ours allow one:

    - Counting: node 1 of three restarts with a file that adds node 4 with four votes.  Node 4
      starts with that file in another partition.  Both partitions are quorate.
    - Loading: five nodes split into 1 2 and 3 4 5.  Only the file of node 2 lacks nodes 3 and 4,
      and node 1 requests a reload.  Both partitions are quorate.

    The exemption covers the rules, also in a history where no second quorum arises.
    """
    if ours.nodes[node].has_lost_quorum:
        return False
    members = ours.nodes[node].members
    states = [ours.nodes[n] for n in members]
    files_differ = any(state.votes != states[0].votes
                       or state.votes_on_disk != states[0].votes_on_disk for state in states)
    return files_differ and any(lead(members, dict(state.votes)) <= 0 for state in states)


def member_exemption(node: int, member: int, theirs: Check, ours: Check) -> str:
    if any(is_outdated_only_here(n, theirs, ours) for n in (node, member)):
        return "a node has started without an edit that only we accept"
    return ""


def quorum_exemption(node: int, theirs: Check, ours: Check) -> str:
    if is_outdated_only_here(node, theirs, ours):
        return "a node has started without an edit that only we accept"
    if lacks_old_majority(node, ours) or lacks_next_majority(node, ours):
        return "the members have no majority by the votes of an absent node"
    if waits_for_equal_votes(node, ours):
        return "a ring without quorum has files with different votes"
    return ""


def lacks(theirs: Check, ours: Check) -> Iterator[Finding]:
    """Yields what our side does not have at the check.  It may still get that."""
    for node, state in ours.nodes.items():
        for member in sorted(set(theirs.nodes[node].members) - {node, *state.members}):
            yield Finding("worse", f"node {node} lacks member {member}",
                          member_exemption(node, member, theirs, ours))
        if theirs.nodes[node].has_quorum and not state.has_quorum:
            yield Finding("worse", f"node {node} lacks quorum",
                          quorum_exemption(node, theirs, ours))
    for verdict, nodes, cause in (("excluded", ours.reloaded, "after an accepted reload"),
                                  ("apart", ours.alike, "with the same correct file")):
        for node in nodes:
            if missing := sorted(set(nodes) - set(ours.nodes[node].members)):
                yield Finding(verdict, f"node {node} lacks {missing} {cause}")


def losses(theirs: Check, ours: Check) -> Iterator[Finding]:
    """Yields what our side has lost since the previous check, and lacks() does not show."""
    for node, state in ours.nodes.items():
        their = theirs.nodes[node]
        if state.has_exited:
            yield Finding("crashed", f"the daemon of node {node} has exited")
        for member in sorted(set(state.lost_members) & set(state.members)):
            text = f"node {node} has lost member {member} for a while"
            if node in ours.reloaded and member in ours.reloaded:
                yield Finding("excluded", f"{text} after an accepted reload")
            elif member in their.members and member not in their.lost_members:
                yield Finding("worse", text)
        they_kept_quorum = their.has_quorum and not their.has_lost_quorum
        if they_kept_quorum and state.has_quorum and state.has_lost_quorum:
            yield Finding("worse", f"node {node} has lost quorum for a while")


def is_lacking(theirs: Check, ours: Check) -> bool:
    return any(not finding.exemption for finding in lacks(theirs, ours))


def two_quorums(check: Check, overlaps: list[compare.Finding]) -> Iterator[Finding]:
    is_split_pair = len(check.nodes) == 2 and check.is_split
    for overlap in overlaps:
        if check.begin <= overlap.begin < check.end:
            yield Finding("two sides", f"node {overlap.node} and {overlap.what} have two quorums",
                          "two_node allows two quorums in a partition" if is_split_pair else "")


def has_stalled(check: Check, stalls: list[list[float]]) -> bool:
    """Only a stall that comes near the failure timeout can cost a member."""
    return any(end - begin > TOKEN_MS / 1000 and begin < check.end and end > check.begin
               for begin, end in stalls)


def checks_count(theirs: Check, ours: Check) -> None:
    for name, is_reached in (
            ("members", any(len(state.members) > 1 for state in theirs.nodes.values())),
            ("quorum", any(state.has_quorum for state in theirs.nodes.values())),
            ("an accepted reload excludes no listed member", len(ours.reloaded) > 1),
            ("nodes with the same correct file are together", len(ours.alike) > 1),
            ("one quorum in a partition", ours.is_split)):
        if is_reached:
            tally.checked(name)


def judge(theirs: list[Check], ours: list[Check], records: dict[int, Record],
          stalls: list[list[float]]) -> tuple[str, list[str]]:
    """Returns the verdict and its lines.  The records and stalls are those of our side."""
    overlaps, verdicts, lines = compare.all_overlaps(records), set(), []
    for their, our in zip(theirs, ours):
        checks_count(their, our)
        found = [*two_quorums(our, overlaps), *lacks(their, our)]
        for loss in losses(their, our):
            is_by_stall = loss.verdict != "crashed" and has_stalled(our, stalls)
            found.append(loss._replace(exemption="the machine has stalled for a token time")
                         if is_by_stall else loss)
        for verdict, text, exemption in dict.fromkeys(found):
            if exemption:
                tally.excused(exemption)
            verdicts.add("excused" if exemption else verdict)
            lines.append(f"step {our.step}: {text}{exemption and ', because '}{exemption}.")
    for verdict in "two sides", "crashed", "excluded", "worse", "apart":
        if verdict in verdicts:
            return verdict, lines
    if not any(state.has_quorum for check in theirs for state in check.nodes.values()):
        return "undecided", ["The distribution's side never had quorum."]
    return "excused" if verdicts else "equal", lines

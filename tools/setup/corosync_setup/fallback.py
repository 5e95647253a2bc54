# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The rules for which no daemon can be asked.

That applies beside Corosync 3, to a file without a node list, and during a rollback.  This copy is
frozen, so a new rule belongs into the daemon.
"""
from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Collection, Iterable

from .common.quorum import DEVICE, NO, WITNESS, YES, Answer
from .rules import Rules

if TYPE_CHECKING:
    from .findings import Findings, View
    from .settings import Node, Settings

VOTES_KEY = re.compile(r"nodeid|votes|two_node|tie_breaker|witness(_id)?$|device\.model")
WITNESS_NODES_MAX = 16


def witness_suffix(ids: list[int]) -> str:
    """Returns the last digits in the id of a witness for these nodes, as witness_id_make() does."""
    value = 0xcbf29ce484222325
    for number in ids:
        value = (value ^ number) * 0x100000001b3 % 2 ** 64
    return f"{value % 0xffffff + 1:06x}"


def _witness_obstacle(file: Settings, votes: dict[int, int]) -> str | None:
    count = len(votes)
    if count % 2 or not 0 < count <= WITNESS_NODES_MAX:
        return "count"
    shrinks = file.is_on("quorum.last_man_standing") or file.is_on("quorum.allow_downscale")
    if file.has_device or shrinks:
        return "setting"
    is_plain = set(votes.values()) == {1} and file.expected in (0, count)
    return None if file.has_provider and is_plain else "votes"


def _tie_node(file: Settings, ids: list[int]) -> int:
    if not file.is_on("quorum.auto_tie_breaker"):
        return 0
    choice = file.keys.get("quorum.auto_tie_breaker_node", "").lower()
    named = [int(word) for word in re.findall("[0-9]+", choice) if int(word) in ids]
    return [*named, *ids[::-1 if choice == "highest" else 1], 0][0]


def quorum_of(file: Settings) -> dict[str, Any]:
    """Returns what `corosync -t --json` has under "quorum"."""
    usual = file.number("quorum.votes", 1)
    votes = {node.id: node.number("quorum_votes", usual) for node in file.nodes}
    obstacle = _witness_obstacle(file, votes)
    fits = not obstacle and re.fullmatch("[0-9a-f]{10}" + witness_suffix(sorted(votes)),
                                         file.keys.get("quorum.witness_id", "").lower())
    witness = "none" if "quorum.witness" not in file.keys else "counts" if fits else "idle"
    pair_waits = (file.is_on("quorum.two_node") and file.number("quorum.expected_votes") != 1
                  and "quorum.wait_for_all" not in file.keys and witness != "counts")
    return {"spec": "", "spec_witnessed": "", "allows_two_sides": None, "votes": votes,
            "device_votes": file.has_device * file.number("quorum.device.votes",
                                                          max(1, len(votes) - 1)),
            "tie_node": 0 if witness == "counts" else _tie_node(file, sorted(votes)),
            "wait_for_all": pair_waits or file.is_on("quorum.wait_for_all"),
            "witness": witness, "witness_obstacle": obstacle,
            "witness_timeout_ms": file.number("quorum.witness_timeout", 3000),
            "device_sync_timeout_ms": file.number("quorum.device.sync_timeout", 30000)}


def port(file: Settings, link: int, node: Node) -> int:
    """Link 0 uses the section with the lowest number if it has none."""
    sections = [int(found[1]) for key in file.keys
                if (found := re.match(r"totem\.interface\.(\d+)\.", key))]
    section = link or min(sections, default=0)
    return node.number("port", file.number(f"totem.interface.{section}.mcastport", 5405 + link))


def _is_pair(rules: Rules) -> bool:
    return ("two_node" in rules.options and len(rules.votes) == 2 and not rules.device
            and not rules.tie_node and rules.expected <= max(rules.total, 2))


def _expected_votes(rules: Rules) -> int:
    is_floor = rules.device or "allow_downscale" in rules.options or not rules.expected
    return max(rules.expected, rules.total * bool(is_floor))


def votes_needed(rules: Rules) -> int:
    return 1 if _is_pair(rules) else _expected_votes(rules) // 2 + 1


def allows_two_sides(rules: Rules) -> bool:
    return 2 * votes_needed(rules) <= rules.total and not _is_pair(rules)


def holds(rules: Rules, nodes: Iterable[int], has_help: bool, needed: int = 0) -> bool:
    """Whether these nodes keep quorum.  The help is the vote of a device or a witness."""
    ids = set(nodes)
    wins_tie = rules.tie_node in ids or (rules.has_witness and has_help)
    votes = sum(rules.votes.get(n, 0) for n in ids) + rules.device * has_help
    # A running daemon expects at least the votes that it has seen.
    whole = max(_expected_votes(rules), rules.total * bool(needed))
    return bool(ids) and (not rules.votes or votes >= (needed or votes_needed(rules))
                          or (0 < 2 * votes == whole and wins_tie))


def answer(rules: Rules, nodes: Collection[int], needed: int = 0) -> Answer:
    helper = WITNESS if rules.has_witness else DEVICE
    return Answer(YES if holds(rules, nodes, False, needed) else
                  helper if holds(rules, nodes, True, needed) else NO,
                  sum(rules.votes.get(n, 0) for n in nodes), needed or votes_needed(rules))


def start_answer(rules: Rules, nodes: Collection[int]) -> Answer:
    """These nodes start by themselves."""
    return answer(rules, () if _is_pair(rules) and "wait_for_all" in rules.options else nodes)


def waits_for_all(rules: Rules, members: Collection[int]) -> bool:
    """The members have had no quorum so far."""
    return "wait_for_all" in rules.options and set(members) < set(rules.votes)


def _printed_rules(view: View, tie_node: int) -> Rules:
    return Rules({number: member.votes for number, member in view.members.items()},
                 view.expected or 0, view.device_votes, tie_node=tie_node,
                 has_witness=bool(view.able))


def view_holds(view: View, rest: Collection[int], tie_node: int = 0) -> bool:
    """Whether these members would keep quorum without the others."""
    has_help = any(n in view.able or view.members[n].has_device_vote for n in rest)
    return view.quorate and (not view.needed
                             or holds(_printed_rules(view, tie_node), rest, has_help, view.needed))


def needs_device(view: View) -> bool:
    return bool(view.needed and not holds(_printed_rules(view, 0), view.members, False,
                                          view.needed))


def failures_borne(view: View, tie_node: int = 0) -> int:
    """The worst failures are those with the most votes, or those that take a further one."""
    heavy = sorted(view.members, key=view.members.__getitem__, reverse=True)
    orders = (heavy, sorted(heavy, key=lambda n: not view.members[n].has_device_vote),
              sorted(heavy, key=lambda n: n != tie_node and n not in view.able))
    return sum(all(view_holds(view, order[count:], tie_node) for order in orders)
               for count in range(1, len(heavy)))


def has_open_votes(members: Collection[Findings]) -> bool:
    """A ring needs quorum in each file that a member has loaded, and no tool shows these."""
    written = {frozenset(item for item in each.file.flat().items() if VOTES_KEY.search(item[0]))
               for each in members if each.file}
    return len(written) > 1 or any(VOTES_KEY.search(key) and need == "reload"
                                   for each in members for key, need in each.pending().items())

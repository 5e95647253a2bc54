# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Sums up what a sickness has cost one side, and compares the costs of several runs.

Single waits under random loss are chance, so the sides are not compared moment by moment.
"""
import collections
import itertools
import math
import statistics
from typing import Iterator, Optional, Sequence

from bounds import (Side, Span, could_have_quorum, deadline_s, exclusions, is_within_bound, lives,
                    runs)
from compare import PROBATION_S, TICKS, TOLERATED_S
from counters import tally
from record import Record
from sickness import Sickness

EVENT_S = 0.2   # The event of a change may come so long after the messages that it has released.
RETURN_S = 2    # A node that was rightly excluded may need so long to return, and ten round trips.

Costs = dict[tuple[str, str], float]    # by the name of the figure, and whose it is


def crashes(history: Sickness, side: Side, stalls: Sequence[Span] = ()) -> list[str]:
    """`stalls` has, for each step that was late, when it was due and when it was done."""
    def is_former_daemon(node: int, at: float) -> bool:
        return any((due, "start", node) in history.steps and due <= at < done
                   for due, done in stalls) and tally.excused("a restart has come late")

    tally.checked("crashes")
    return [f"{at:.1f} s: the daemon of node {node} has ended." for node in side
            for at in side[node].ends
            if runs(history, node, at, at + 0.1) and not is_former_daemon(node, at)]


def is_rightly_out(history: Sickness, node: int, at: float) -> bool:
    """The node has been silent for too long.  A delay lengthens each silence."""
    if not (ill := history.sick.get(node)):
        return False
    limit_s = history.silence_s - ill.round_trip_s
    return any(end - begin > limit_s
               and begin + limit_s - 0.5 <= at <= end + RETURN_S + 10 * ill.round_trip_s
               for begin, end in ill.silences)


def is_in_service(history: Sickness, side: Side, node: int, at: float) -> bool:
    """The node has quorum, and no other has quorum without it."""
    views = [side[n].view(at + EVENT_S) for n in side if runs(history, n, at, at + EVENT_S)]
    own = side[node].view(at + EVENT_S)
    return own.quorate and not any(
        view.quorate and node not in view.members
        and (view.ring > own.ring or history.kind == "two_node") for view in views)


def waits(history: Sickness, side: Side, node: int, begin: float, end: float) -> Iterator[Span]:
    """A wait ends when a message returns on a node that is in service."""
    record, since = side[node], begin
    for (_, back), (sent, _) in zip(record.messages, record.messages[1:] + [(end, end)]):
        if begin < back < end and is_in_service(history, side, node, back):
            yield since, back
            since = min(sent, back + TOLERATED_S, end)
    yield since, end


def spared(history: Sickness, found: list[Span]) -> list[float]:
    """Returns the lengths of the longest waits within the bounds, one for each sick node."""
    lengths = sorted(end - begin for begin, end in found if is_within_bound(history, begin, end))
    for length in (lengths := lengths[-len(history.sick):]):
        if length > TOLERATED_S:
            tally.excused("one wait for each sick node is within the bound")
        if length > deadline_s(history):
            tally.excused("a slow member, a device or a later fault prolongs the deadline")
    return lengths


def is_price_of_keeping(history: Sickness, theirs: Record, begin: float, end: float) -> bool:
    """The bounds keep a member through a short fault, and a slow one while the ring runs.  The
    distribution has no such waits after it has excluded that member.
    """
    for ill in history.sick.values():
        if ill.node in theirs.view(begin).members or not ill.begin <= begin < history.end:
            continue
        more_s = ill.round_trip_s + TOLERATED_S
        if end - begin <= more_s:
            return True
        if any(until - since < history.silence_s and since - more_s <= begin
               and end <= until + more_s for since, until in ill.silences):
            return True
    return False


def is_quorum_due(history: Sickness, node: int, at: float) -> bool:
    def suffices(nodes: set[int]) -> bool:
        return node in nodes and could_have_quorum(history, nodes)

    present = {n for n in history.nodes if runs(history, n, at, at)}
    if not suffices(present):
        return False
    if not suffices({n for n in present if not is_rightly_out(history, n, at)}):
        return not tally.excused("the sick node was silent for too long")
    return True


def quorum_lost_s(history: Sickness, record: Record, node: int, span: Span,
                  unnoticed: list[Span]) -> float:
    """The time until a starting node first has quorum is a wait, and no loss."""
    def is_starting(at: float) -> bool:
        if record.view(at).at >= span[0] and record.quorate(at):
            return False
        return tally.excused("a starting node has no quorum yet")

    def is_lost(at: float) -> bool:
        if not record.quorate(at):
            return True
        if any(begin <= at < end for begin, end in unnoticed):
            return tally.excused("they notice a loss of quorum late")
        return False

    ticks = (tick / TICKS for tick in range(round(span[0] * TICKS), round(span[1] * TICKS)))
    if span[0] > history.begin:
        ticks = itertools.dropwhile(is_starting, ticks)
    return sum(is_quorum_due(history, node, at) for at in ticks if is_lost(at)) / TICKS


def node_costs(history: Sickness, side: Side, node: int, until: float,
               theirs: Optional[Side]) -> dict[str, float]:
    def is_excused(begin: float, end: float) -> bool:
        if theirs is None or end - begin <= 1:
            return False
        peer = node if node not in history.sick else min(side.keys() - history.sick.keys())
        return is_price_of_keeping(history, theirs[peer], begin, end) and tally.excused(
            "the bounds keep a member that they have excluded")

    record, is_ours = side[node], theirs is not None
    spans = [(max(begin, history.begin), min(end, until)) for begin, end in lives(history, node)]
    found = [wait for span in spans for wait in waits(history, side, node, *span)
             if not is_excused(*wait)]
    lengths = [0.0] + [end - begin for begin, end in found]
    for length in spared(history, found) if is_ours else []:
        lengths.remove(length)
    # The distribution's daemon may notice only at the end of a wait that it has lost quorum.
    unnoticed = [wait for wait in found if not is_ours and not record.has_kept_quorum(*wait)]
    return {"longest wait": max(lengths),
            "sum of waits": sum(length for length in lengths if length > 1),
            "time without quorum": sum(quorum_lost_s(history, record, node, span, unnoticed)
                                       for span in spans)}


def relapses(history: Sickness, node: int, excluded: list[float]) -> list[float]:
    """Returns the outages that begin soon after the node has returned from its first exclusion."""
    if node not in history.sick or not excluded:
        return []
    outages = history.sick[node].silences
    return [begin for (_, end), (begin, _) in zip(outages, outages[1:])
            if excluded[0] < begin < end + PROBATION_S]


def side_costs(history: Sickness, side: Side, theirs: Optional[Side] = None) -> Costs:
    """Our side comes with `theirs`.  It is spared some waits within the bounds, and exclusions
    after too long a silence.

    A node that loses most probes or flaps returns with a back-off.  So on our side its first
    exclusion counts, but the time that it spends outside does not.
    """
    costs: Costs = collections.defaultdict(float)

    def cost_raise(name: str, value: float, *nodes: int) -> None:
        key = name, "the sick node" if history.sick.keys() & nodes else "healthy nodes"
        costs[key] = max(costs[key], value)

    def is_silent(pair: tuple[int, ...], at: float) -> bool:
        return any(is_rightly_out(history, node, at) for node in pair)

    lossy = {node for node, ill in history.sick.items()
             if math.prod(1 - percent / 100 for percent in ill.lost) < 0.5}
    out_at = dict.fromkeys(side, math.inf)
    for pair in itertools.permutations(side, 2):
        times = list(exclusions(history, side, *pair))
        if theirs is not None:
            for node in lossy.intersection(pair):
                if not history.sick.keys() >= set(pair):
                    out_at[node] = min([out_at[node], *times])
            if pair[0] not in history.sick and history.kind != "two_node":
                out_at[pair[1]] = min([out_at[pair[1]], *relapses(history, pair[1], times)])
            if any(is_silent(pair, at) for at in times):
                tally.excused("the sick node was silent for too long")
            times = [at for at in times if not is_silent(pair, at)]
        cost_raise("exclusions", len(times), *pair)
    if min(out_at.values()) < math.inf:
        tally.excused("the sick node returns with a back-off")
    for node in side:
        for name, value in node_costs(history, side, node, out_at[node], theirs).items():
            cost_raise(name, value, node)
    return costs


def is_better(history: Sickness, theirs: Side, ours: Side) -> bool:
    """The healthy nodes have waited less by more than a second, and our side is spared nothing."""
    their_s, our_s = (side_costs(history, side)["sum of waits", "healthy nodes"]
                      for side in (theirs, ours))
    return our_s + TOLERATED_S < their_s


def flapping_judge(history: Sickness, theirs: Side, ours: Side) -> tuple[str, list[str]]:
    """Our side is spared nothing."""
    their_s, our_s = (side_costs(history, side)["sum of waits", "healthy nodes"]
                      for side in (theirs, ours))
    lines = [f"The healthy nodes wait {our_s:.1f} s against {their_s:.1f} s."]
    if abs(our_s - their_s) <= TOLERATED_S:
        return "equal", lines
    return "better" if our_s < their_s else "worse", lines


def differences(theirs: list[Costs], ours: list[Costs]) -> list[str]:
    """Names each figure whose median in our runs is above that of all the distribution's runs."""
    def text(plays: list[Costs], key: tuple[str, str]) -> str:
        return ", ".join(f"{round(costs[key], 1):g}" for costs in plays)

    def is_higher(key: tuple[str, str]) -> bool:
        median = statistics.median(costs[key] for costs in ours)
        most = max(costs[key] for costs in theirs)
        if key[0] != "exclusions" and most < median <= most + TOLERATED_S:
            return not tally.excused("a cost is higher by at most a second")
        return median > most

    tally.checked("costs of a sickness")
    return [f"{' of '.join(key)}: {text(ours, key)} against {text(theirs, key)}"
            for key in ours[0] if is_higher(key)]
